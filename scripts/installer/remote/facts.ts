/** Examines hosts without changing them. */
import { type InterfaceAddress, isOuterInterface, parseInterfaceAddress, routeField } from '../lib/addresses.ts'
import { command, when } from '../lib/command.ts'
import { parseEnv, type Values } from '../lib/env-file.ts'
import { Failure, fail } from '../lib/errors.ts'
import { clusterAnswer, clusterCommand } from '../lib/programs.ts'
import type { AnswerTo, ArgumentsOf, Question } from '../lib/questions.ts'
import { hostTexts } from '../lib/scripts.ts'
import { lastLine, linesOf } from '../lib/text.ts'
import type { Machine } from './machine.ts'

/** A text is empty if the host lacks the thing. */
export interface HostFacts {
  name: string
  /** The user who has logged in. */
  user: string
  isInDockerGroup: boolean
  /** ID and ID_LIKE of /etc/os-release. */
  system: string
  hasDocker: boolean
  dockerError: string
  hasCompose: boolean
  architecture: string
  /** Where Rollcall's files are, or belong. */
  folder: string
  isFolderWritable: boolean
  /** The directory that has scripts/leave.sh. */
  installation: string
  isClone: boolean
  settings: Values
  /** The ID of the agent's container. */
  agent: string
  isAgentRunning: boolean
  /** The agent was created with another JOIN_IP than `settings` has, so the next run of join.sh restarts the agent. */
  hasFormerJoinIp: boolean
  cluster: string
  hasTunnel: boolean
  /** A firewall that `init` can open. `iptables` stands for saved rules that end by rejecting everything. */
  firewall: 'ufw' | 'iptables' | ''
  addresses: InterfaceAddress[]
  /** The host's end of the SSH connection. */
  sshAddress: string
  defaultDevice: string
  /** The output of `ss -Hlntup`, and the names and ports of the containers. */
  listeners: string[]
  containers: string[]
  /** The least free space for Rollcall's files and for Docker's data. */
  freeMegabytes: number
}

export type ExaminedHost = HostFacts & { machine: Machine }

export interface Privileges {
  /** The option or command that requires root. */
  rootOption: string
  /** Asks for the password of sudo. */
  askPassword?: ((prompt: string) => Promise<string>) | undefined
}

async function factsOf(machine: Machine, topic: 'privileges' | 'host'): Promise<(key: string) => string> {
  const outcome = await machine.run(command`bash --norc -c ${hostTexts.examine} examine ${topic}`)
  if (outcome.status === 127)
    fail(`cannot run bash on the host (on Alpine, run: apk add bash): ${lastLine(outcome.all)}`)
  const lines = linesOf(machine.check('gather facts', outcome))
  return (key) =>
    lines.flatMap((line) => (line.startsWith(`fact ${key} `) ? line.slice(key.length + 6) : [])).join('\n')
}

const sshAddresses = new WeakMap<Machine, string>()

/** Connects, and decides whether commands need sudo. */
export async function logIn(machine: Machine, { rootOption, askPassword }: Privileges): Promise<void> {
  await machine.connect()
  if (machine.sudo) return
  const fact = await factsOf(machine, 'privileges')
  // sudo removes the variable that has this address.
  sshAddresses.set(machine, fact('connection').split(' ')[2] ?? '')
  const user = fact('user')
  const isEnough = !rootOption && fact('docker')
  if (fact('root') || (isEnough && fact('writable'))) return
  machine.sudo = {}
  if ((await machine.run(command`true`)).ok) return
  if (askPassword && fact('sudo')) {
    machine.sudo = { password: await askPassword(`Password for sudo on ${machine.label}: `) }
    if ((await machine.run(command`true`)).ok) return
    machine.sudo = undefined
    fail(`sudo did not accept the password of ${user}, or ${user} may not use sudo; try again, or log in as root`)
  }
  machine.sudo = undefined
  if (rootOption)
    fail(`${rootOption} requires root, but sudo is not installed or prompts ${user} for a password; log in as root`)
  if (!isEnough)
    fail(
      `${user} does not have permission to use Docker, and sudo is not installed or prompts for a password; log in as root, or run this on that host: sudo usermod -aG docker ${user}`,
    )
}

export async function examine(machine: Machine): Promise<ExaminedHost> {
  const fact = await factsOf(machine, 'host')
  const is = (key: string): boolean => fact(key) !== ''
  const valuesOf = (key: string): Values => parseEnv(Buffer.from(fact(key), 'base64'), 'compose/.env').values
  const settings = valuesOf('settings')
  const agentJoinIp = /^JOIN_IP=(.*)/m.exec(fact('environment'))?.[1]
  return {
    machine,
    // A host may still have a vote after its containers are gone.
    name:
      /^NODE_NAME=(.*)/m.exec(fact('environment'))?.[1] ||
      settings.NODE_NAME ||
      valuesOf('installed-settings').NODE_NAME ||
      fact('hostname'),
    user: fact('user'),
    isInDockerGroup: fact('groups').split(' ').includes('docker'),
    system: fact('system'),
    hasDocker: is('docker'),
    dockerError: lastLine(fact('docker-error')),
    hasCompose: is('compose'),
    architecture: fact('architecture'),
    folder: fact('folder'),
    isFolderWritable: is('writable'),
    installation: fact('installation'),
    isClone: is('clone'),
    settings,
    agent: fact('agent'),
    isAgentRunning: is('running'),
    hasFormerJoinIp: agentJoinIp !== undefined && agentJoinIp !== (settings.JOIN_IP ?? ''),
    cluster: fact('cluster'),
    hasTunnel: is('tunnel'),
    firewall: is('ufw') ? 'ufw' : is('rejecting-rules') ? 'iptables' : '',
    addresses: linesOf(fact('addresses')).map(parseInterfaceAddress).filter(isOuterInterface),
    sshAddress: sshAddresses.get(machine) ?? '',
    defaultDevice: routeField(fact('route'), 'dev'),
    listeners: linesOf(fact('listeners')),
    containers: linesOf(fact('containers')),
    freeMegabytes: Math.min(...linesOf(fact('free')).map((kibibytes) => Math.floor(Number(kibibytes) / 1024))),
  }
}

/**
 * Fails with the obstacles of all hosts. The logins take turns, because each may ask a question. The checks run in parallel.
 * @param compare gets each host with the hosts before it
 */
export async function examineAll<Host>(
  machines: readonly Machine[],
  privileges: Privileges,
  check: (machine: Machine) => Promise<Host>,
  compare: (host: Host, earlier: Host[]) => void = () => {},
): Promise<Host[]> {
  const checks: Promise<Host>[] = []
  for (const machine of machines) {
    const login = logIn(machine, privileges)
    const result = login.then(() => check(machine))
    checks.push(result)
    void result.catch(() => {})
    await login.catch(reasonOfRefusal)
  }
  const hosts: Host[] = []
  const obstacles: string[] = []
  for (const [index, result] of checks.entries()) {
    try {
      compare(await result, hosts)
      hosts.push(await result)
    } catch (error) {
      obstacles.push(`${machines[index]?.label}: ${reasonOfRefusal(error)}`)
    }
  }
  failForObstacles(obstacles)
  return hosts
}

export function failForObstacles(obstacles: readonly string[]): void {
  if (obstacles.length > 0) fail(`no host was changed, because some hosts are not ready:\n  ${obstacles.join('\n  ')}`)
}

function reasonOfRefusal(error: unknown): string {
  if (error instanceof Failure && error.message) return error.message
  throw error
}

export async function checkRequirementsOn(machine: Machine, wantsNetwork: boolean): Promise<void> {
  const { ROLLCALL_SKIP_REQUIREMENTS = '', NODE_IMAGE = '' } = process.env
  const { ok, all } =
    await machine.run(command`env ROLLCALL_SKIP_REQUIREMENTS=${ROLLCALL_SKIP_REQUIREMENTS} NODE_IMAGE=${NODE_IMAGE}
    sh -c ${hostTexts.requirements} sh ${when(wantsNetwork, '--network')}`)
  if (!ok) fail(lastLine(all) || 'checking the host failed without an error message')
}

/** The command gets CONSUL_HTTP_TOKEN from the first line of its input, so that no list of processes shows the token. */
export const withToken = command`sh -c 'read -r CONSUL_HTTP_TOKEN; export CONSUL_HTTP_TOKEN; exec "$@"' sh`

/** Resolves to `undefined` if the agent does not answer. @param token replaces the agent's own token */
export async function askAgent<Q extends Question>(
  { machine, agent }: Pick<ExaminedHost, 'machine' | 'agent'>,
  question: Q,
  args: ArgumentsOf<Q>,
  token = '',
): Promise<AnswerTo<Q> | undefined> {
  const program = command`${withToken} ${clusterCommand(agent, question, args)}`
  return clusterAnswer<Q>(await machine.run(program, { input: `${token}\n${hostTexts.cluster}` }))
}
