/** Reaches hosts with a shell, and runs the installer's scripts there. */
import { isatty } from 'node:tty'
import { printError } from 'registrator/print'
import { type Command, command } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import { readLine } from 'rollcall-installer/lib/prompt'
import { hostTexts } from 'rollcall-installer/lib/scripts'
import { type ExaminedHost, examine, examineAll, type Privileges } from 'rollcall-installer/remote/facts'
import { Machine } from 'rollcall-installer/remote/machine'
import { lendTerminal } from '../../engine/activities.ts'
import { parseSshUrl } from '../access/host-access.ts'
import { keyFilesOf } from '../access/key-files.ts'
import { engineUrl } from '../access/settings.ts'
import { UsageError } from '../command-line.ts'

/** `chosenName` is empty unless the user has named the host. */
interface ServerAddress {
  url: string
  chosenName: string
}

export type Server = ExaminedHost & ServerAddress

export const namesOf = (hosts: readonly { name: string }[]): string => hosts.map(({ name }) => name).join(', ')

/** @param word `[NAME=][USER@]HOST[:PORT]` */
export function parseServerAddress(word: string): ServerAddress {
  const [, chosenName = '', target = ''] = /^(?:([^=?]*)=)?(.*)$/s.exec(word) ?? []
  try {
    const url = engineUrl(target)
    if (url.startsWith('ssh://')) return { url, chosenName }
  } catch {
    // The message of that function names forms that these commands do not accept.
  }
  throw new UsageError(`expected a host as [NAME=][USER@]HOST[:PORT], received "${word}"`)
}

export function machineAt(url: string): Machine {
  const { destination, jump } = parseSshUrl(url)
  return url.startsWith('ssh://')
    ? new Machine(destination, { jump, keyFiles: keyFilesOf(process.env) })
    : new Machine('')
}

/** Undefined without a terminal. */
export const askSecret = isatty(0)
  ? (prompt: string): Promise<string> =>
      lendTerminal('exclusive', async () => readLine(prompt, { isSecret: true }).line)
  : undefined

export const privilegesFor = (rootOption: string): Privileges => ({ rootOption, askPassword: askSecret })

/** Fails with the obstacles of all hosts. @param rootOption what requires root, if anything does */
export function examineServers(
  addresses: readonly ServerAddress[],
  rootOption: string,
  check?: (host: ExaminedHost) => Promise<unknown>,
): Promise<Server[]> {
  const machines = new Map(addresses.map((each) => [machineAt(each.url), each]))
  return lendTerminal('exclusive', () =>
    examineAll([...machines.keys()], privilegesFor(rootOption), async (machine) => {
      const host = await examine(machine)
      await check?.(host)
      return { ...host, ...(machines.get(machine) as ServerAddress) }
    }),
  )
}

export const refresh = async (host: ExaminedHost): Promise<unknown> =>
  Object.assign(host, await examine(host.machine), { name: host.name })

export const prepareCommand = (...args: string[]): Command =>
  command`bash --norc -c ${hostTexts.prepare} prepare-host ${args}`

interface ScriptOptions {
  /** Runs the script, such as `env` with variables. */
  launcher?: Command
  input?: string
}

/** Waits for the script of an earlier run whose connection was lost. */
export async function runScript(
  { machine, folder, name }: ExaminedHost,
  script: 'join' | 'leave',
  args: Command,
  { launcher, input }: ScriptOptions = {},
): Promise<void> {
  const locked = command`sh -c 'exec 9<"$0"; ! command -v flock >/dev/null || flock 9; exec "$@"' ${folder}`
  const onLine = (line: string): void => {
    if (line.trim() && !line.startsWith('  …')) printError(`  ${name}: ${line.replace(/^(join|leave|upgrade): /, '')}`)
  }
  const outcome = await machine.run(
    command`${locked} env JOIN_OVER_SSH=plugin ${launcher ?? []} bash ${folder}/scripts/${script}.sh ${args}`,
    { input, onLine },
  )
  if (outcome.status === 1) fail(`${folder}/scripts/${script}.sh failed on ${name}; see the error above`)
  machine.check(`run scripts/${script}.sh`, { ...outcome, all: '' })
}
