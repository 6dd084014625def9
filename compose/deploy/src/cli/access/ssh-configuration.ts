/** Asks ssh what the user has configured for a destination. */
import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { userInfo } from 'node:os'
import { promisify } from 'node:util'

/** By lowercase keyword. `identityfile` has one line for each file. */
type SshConfiguration = Record<string, string | undefined>

/** Empty if ssh fails. */
export async function sshConfiguration(destination: string): Promise<SshConfiguration> {
  const configuration: SshConfiguration = {}
  const output = (await outputOf('ssh', '-G', '--', destination)) ?? ''
  for (const [, keyword = '', value] of output.matchAll(/^(\S+) (.*)$/gm))
    configuration[keyword] =
      keyword === 'identityfile' && keyword in configuration ? `${configuration[keyword]}\n${value}` : value
  return configuration
}

/** Whether one of the key files belongs to a FIDO device. */
export async function hasSecurityKey({ identityfile = '' }: SshConfiguration): Promise<boolean> {
  const files = identityfile.replace(/^(~|%d)(?=\/)/gm, () => userInfo().homedir).split('\n')
  const keys = await Promise.all(files.filter(existsSync).map((file) => outputOf('ssh-keygen', '-l', '-f', file)))
  return keys.some((key) => /-SK(-CERT)?\)$/m.test(key ?? ''))
}

/** Whether a ControlMaster of the user is logged in to the destination. */
export const hasOpenConnection = async (destination: string): Promise<boolean> =>
  (await outputOf('ssh', '-O', 'check', '--', destination)) !== undefined

const outputOf = (file: string, ...args: string[]): Promise<string | undefined> =>
  promisify(execFile)(file, args).then(
    ({ stdout }) => stdout,
    () => undefined,
  )
