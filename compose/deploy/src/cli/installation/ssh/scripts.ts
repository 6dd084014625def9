/** Runs the installer's scripts on a host. A member's scripts may be of release 0.9.0, which lacks --allow-from and --copy-tokens. */
import { printError } from 'registrator/print'
import { type Command, command, when } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import type { ExaminedHost } from 'rollcall-installer/remote/facts'
import type { Contact, JoinRequest } from '../host-machine.ts'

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

/** With `-`, the script reads the join token from its input. */
export function joinArguments(request: JoinRequest): Command {
  const { allowFrom } = request
  return command`${when(allowFrom !== undefined, '--allow-from', allowFrom || 'none')} ${goalArguments(request)}`
}

function goalArguments(request: JoinRequest): Command {
  if (request.kind === 'create')
    return command`${request.isInTunnel ? ['--tunnel'] : ['--secure', '--network']} --name ${request.name} --public-ip ${request.address}`
  if (request.kind === 'complete')
    return command`${when(request.isSecure, '--secure')} ${request.address ? ['--public-ip', request.address] : []}`
  const { name, role, contact } = request
  const projects = role.projects === undefined ? [] : ['--projects', role.projects]
  const vote = role.votes === undefined ? [] : [role.votes ? '--vote' : '--no-vote']
  return command`--name ${name} ${projects} ${vote} ${contactArguments(contact)}`
}

/** A member keeps its role. */
export function roleVariables(request: JoinRequest): string[] {
  if (request.kind === 'complete') return []
  const { isWitness } = request.kind === 'create' ? request : request.role
  return [`JOIN_WITNESS=${isWitness ? 'yes' : 'no'}`]
}

function contactArguments(contact: Contact): Command {
  if (contact.way === 'tunnel') return command`--tunnel ${contact.memberAddress}:${contact.port} -`
  if (contact.way === 'forwarded') return command`--tunnel --public-ip ${contact.address} 127.0.0.1:${contact.port} -`
  const { address, hasNetwork, memberAddress, isSecure } = contact
  return command`--public-ip ${address} ${when(hasNetwork, '--network')} ${memberAddress} ${isSecure ? ['-', '--secure'] : '--insecure'}`
}
