/**
 * Makes ssh try key files first, and explains a failed login.
 *
 * ssh offers the agent's keys before a key file, and a server disconnects after six wrong keys. IdentitiesOnly prevents that, but hides
 * the agent's keys. So a first login has the key files, and after a refusal, a second login has only the user's own configuration.
 */
import { shellQuoted } from '../lib/text.ts'

export interface KeyFiles {
  usable: readonly string[]
  /** Why further files cannot be used. */
  problems: readonly string[]
}

/** ssh's options for each login to try. */
export function keyAttempts(files: readonly string[]): string[][] {
  if (files.length === 0) return [[]]
  // `-i` looks for the file before it expands "%%", so it cannot name a path with "%".
  const identities = files.map((file) => `IdentityFile="${file.replaceAll('%', '%%').replaceAll('"', '\\"')}"`)
  // The agent's keys get their turn before a prompt for a password.
  const settings = [...identities, 'IdentitiesOnly=yes', 'PasswordAuthentication=no']
  return [settings.flatMap((setting) => ['-o', setting]), []]
}

/** Like `keyAttempts`, for the login to a jump host, to which `-J` passes no option. */
export function jumpAttempts(jump: string, files: readonly string[]): string[][] {
  if (!jump) return [[]]
  const quoted = (word: string): string => shellQuoted(word).replaceAll('%', '%%')
  return keyAttempts(files).map((options) =>
    options.length === 0
      ? ['-J', jump]
      : ['-o', `ProxyCommand=ssh ${options.map(quoted).join(' ')} -W '[%h]:%p' -- ${quoted(jump)}`],
  )
}

export const isKeyRefusal = (message: string): boolean => /Permission denied \(|authentication failures/.test(message)

/** @param keyFiles undefined for a command without `--identity` */
export function withKeyAdvice(message: string, keyFiles: KeyFiles | undefined): string {
  const hasTooManyKeys = message.includes('authentication failures')
  if (!hasTooManyKeys && !(keyFiles && /Permission denied \(.*publickey/.test(message))) return message
  const { usable = [], problems = [] } = keyFiles ?? {}
  const configuration = 'IdentityFile and "IdentitiesOnly yes" for this host in ~/.ssh/config.'
  return [
    message.replace(/\.?$/, '.'),
    ...(usable.length > 0
      ? [`The login also failed with ${usable.join(', ')}. If a key has a passphrase, load the key with ssh-add.`]
      : []),
    ...problems.map((problem) => `Note that ${problem}.`),
    keyFiles
      ? `Pass the right key with --identity FILE to init, connect or host add, or set ${configuration}`
      : `Set ${configuration}`,
  ].join(' ')
}

/** The last two lines, because "Disconnected" follows the line with the reason. */
export const reasonIn = (output: string): string =>
  output
    .split(/[\r\n]+/)
    .filter((line) => line !== '' && !/^(channel \d+: open failed|Warning: Permanently added)/.test(line))
    // These lines follow the actual message of a jump host.
    .filter(
      (line, index) =>
        index === 0 ||
        line.startsWith('Received disconnect') ||
        !/UNKNOWN port 65535|^kex_exchange_identification: Connection closed/.test(line),
    )
    .slice(-2)
    .join(' ')
