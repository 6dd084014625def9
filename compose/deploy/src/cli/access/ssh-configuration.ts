/** Asks ssh what the user has configured for a destination. */
import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'

/** By lowercase keyword. `identityfile` has one line for each file. */
type SshConfiguration = Record<string, string | undefined>

/** In seconds. */
const defaultPersistence = 180

/** Empty if ssh fails. */
export async function sshConfiguration(destination: string): Promise<SshConfiguration> {
  return parse((await outputOf('ssh', '-G', '--', destination)) ?? '')
}

/** Also tells for how many seconds a login may stay open after a command. */
export async function loginConfiguration(destination: string): Promise<[SshConfiguration, persistence: number]> {
  const result = await promisify(execFile)('ssh', ['-G', '-vvv', '--', destination]).catch(() => undefined)
  return result ? [parse(result.stdout), await persistenceOf(destination, result.stderr).catch(() => 0)] : [{}, 0]
}

/** ssh prints `ControlPersist no` whether or not the user has written that line. So ssh reads the same files again, followed by other defaults. */
async function persistenceOf(destination: string, log: string): Promise<number> {
  const files = log.match(/(?<=Reading configuration data )[^\r\n]+/g) ?? []
  if (!files.some((file) => /^\s*Control/im.test(readFileSync(file, 'latin1')))) return defaultPersistence
  const includes = files.flatMap((file) =>
    log.includes(`Including file ${file} depth`) ? [] : `Include "${resolve(file)}"`,
  )
  const defaults = ['Match all', `ControlPersist ${defaultPersistence}`, 'ControlMaster auto', 'ControlPath default']
  const directory = mkdtempSync(join(tmpdir(), 'rollcall-'))
  writeFileSync(join(directory, 'config'), [...includes, ...defaults].join('\n'))
  const output = await outputOf('ssh', '-G', '-F', join(directory, 'config'), '--', destination)
  rmSync(directory, { recursive: true })
  const { controlmaster = '', controlpath, controlpersist } = parse(output ?? '')
  if (!controlpath || !['auto', 'true'].includes(controlmaster) || controlpersist === 'no') return 0
  return Number(controlpersist) || defaultPersistence
}

function parse(output: string): SshConfiguration {
  const configuration: SshConfiguration = {}
  for (const [, keyword = '', value] of output.matchAll(/^(\S+) (.*)$/gm))
    configuration[keyword] =
      keyword === 'identityfile' && keyword in configuration ? `${configuration[keyword]}\n${value}` : value
  return configuration
}

/** Whether one of the key files belongs to a FIDO device. */
export async function hasSecurityKey(
  { identityfile = '' }: SshConfiguration,
  keyFiles: readonly string[],
): Promise<boolean> {
  const configured = identityfile.replace(/^(~|%d)(?=\/)/gm, () => userInfo().homedir).split('\n')
  const files = [...keyFiles, ...configured]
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
