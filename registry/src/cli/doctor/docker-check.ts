/** Are the containers of this host registered, and does the registrator run? */
import { readdirSync, statSync } from 'node:fs'
import type { AgentServiceShape } from '../../client/client.ts'
import { transport } from '../../client/node/transport.ts'
import { readableText } from '../../config/readable-text.ts'
import type { Millis } from '../../model.ts'
import { problemsAbout, withAgent } from './cluster-problems.ts'
import { type DoctorCheck, type DoctorContext, type Finding, ok, skipped } from './finding.ts'

/** An element of Docker's container list. */
interface ListedContainer {
  Id: string
  Names: string[] | null
  Image: string
  State: string
  Labels: Record<string, string> | null
  Ports: { IP?: string; PublicPort?: number }[] | null
  HostConfig?: { NetworkMode?: string }
}

interface ContainerFacts {
  id: string
  name: string
  image: string
  isRunning: boolean
  /** A port is published where other hosts may reach it, and not for other containers in its network, as by a VPN. */
  isPublished: boolean
  /** Names of the SERVICE_ variables and labels that have a value; known of running containers without a service. */
  settings: readonly string[]
}

interface RegistratorProcess {
  pid: number
  /** The registrator's user and groups allow it to use Docker's socket. */
  mayUseSocket: boolean
  /** The registrator's options leave out containers that others register, or rename the variables. */
  hasOwnRules: boolean
}

interface DockerFacts {
  socket: { path: string; group: number }
  /** Why Docker could not be asked; undefined if it answered. */
  failure: string | undefined
  containers: readonly ContainerFacts[]
  registrators: readonly RegistratorProcess[]
  /** Ids of containers that have a service. */
  registered: ReadonlySet<string>
}

export const dockerCheck: DoctorCheck = {
  name: 'docker',
  run: (context) =>
    withAgent(context, async (answer) => {
      const path = socketPath(context)
      const problems = problemsAbout('docker', answer)
      if (path === undefined)
        return [...problems, skipped('DOCKER_HOST is not a Unix socket, so the Docker daemon was not checked')]
      const socket = statSync(path, { throwIfNoEntry: false })
      if (socket === undefined)
        return [...problems, ok(`there is no Docker socket at ${path}, so there are no containers to check`)]
      const services = Object.values((await context.client.agent.services()).value)
      return [
        ...problems,
        ...judgeDocker(await dockerFacts({ path, group: socket.gid, mode: socket.mode, user: socket.uid }, services)),
      ]
    }),
}

function socketPath({ environment }: Pick<DoctorContext, 'environment'>): string | undefined {
  const { DOCKER_HOST: host = '' } = environment
  if (host !== '' && !host.startsWith('unix://')) return undefined
  return host.slice('unix://'.length) || '/var/run/docker.sock'
}

interface SocketFile {
  path: string
  group: number
  user: number
  mode: number
}

async function dockerFacts(socket: SocketFile, services: readonly AgentServiceShape[]): Promise<DockerFacts> {
  const registered = new Set(services.flatMap(({ Meta }) => Meta?.['registrator-container'] ?? []))
  const facts = { socket, registrators: registrators(socket), registered }
  try {
    const listed = (await ask(socket.path, '/containers/json?all=1')) as ListedContainer[]
    const unknown = listed.filter(({ Id, State }) => State === 'running' && !registered.has(Id))
    const settings = new Map<string, string[]>()
    for (const { Id, Labels } of unknown.slice(0, inspectionsMax)) {
      const { Config } = (await ask(socket.path, `/containers/${Id}/json`)) as { Config?: { Env?: string[] | null } }
      const labels = Object.entries(Labels ?? {}).map(([name, value]) => `${name}=${value}`)
      const given = [...labels, ...(Config?.Env ?? [])].flatMap((text) => /^(SERVICE_\w+)=./.exec(text)?.[1] ?? [])
      settings.set(Id, given)
    }
    const modes = new Set(listed.map(({ HostConfig }) => HostConfig?.NetworkMode))
    const containers = listed.map((each) => containerFacts(each, settings.get(each.Id) ?? [], modes))
    return { ...facts, failure: undefined, containers }
  } catch (error) {
    return { ...facts, failure: (error as Error).message, containers: [] }
  }
}

/** Loopback, and the host's usual addresses in Docker's networks. */
const ownAddress = /^127\.|^::1$|^172\.(1[7-9]|2\d|3[01])\.0\.1$/

function containerFacts(
  listed: ListedContainer,
  settings: string[],
  networkModes: ReadonlySet<unknown>,
): ContainerFacts {
  const { Id, Names, Image, State, Ports } = listed
  const name = (Names?.[0] ?? Id.slice(0, 12)).replace(/^\//, '')
  const hasGuests = [Id, name].some((each) => networkModes.has(`container:${each}`))
  const isPublished =
    !hasGuests && (Ports ?? []).some(({ IP = '', PublicPort }) => PublicPort !== undefined && !ownAddress.test(IP))
  return { id: Id, name, image: Image ?? '', isRunning: State === 'running', isPublished, settings }
}

const inspectionsMax = 20
const answerTimeout: Millis = 3_000

async function ask(path: string, request: string): Promise<unknown> {
  const send = transport({ socketPath: path })
  const answer = await send(`http://docker${request}`, {
    method: 'GET',
    headers: {},
    signal: AbortSignal.timeout(answerTimeout),
  })
  if (answer.status !== 200) throw new Error(`Docker responded with status ${answer.status}`)
  return JSON.parse(await answer.text())
}

/** The registrator processes of this host, in containers or not. */
function registrators({ group, user, mode }: SocketFile): RegistratorProcess[] {
  return readdirSync('/proc').flatMap((name): RegistratorProcess[] => {
    const command = /^\d+$/.test(name) ? readableText(`/proc/${name}/cmdline`).split('\0').slice(0, -1) : []
    if (!isRegistrator(command)) return []
    const status = readableText(`/proc/${name}/status`)
    const numbers = (field: string) =>
      (new RegExp(`^${field}:\\s*(.*)$`, 'm').exec(status)?.[1] ?? '').trim().split(/\s+/).map(Number)
    const [, uid] = numbers('Uid')
    const groups = [...numbers('Gid'), ...numbers('Groups')]
    const isAllowed =
      uid === 0 ||
      !usesSocket(name) ||
      (uid === user && (mode & 0o200) !== 0) ||
      (groups.includes(group) && (mode & 0o020) !== 0) ||
      (mode & 0o002) !== 0
    const hasOwnRules = command.some((word) => /^--?(?:explicit|prefix)\b/.test(word))
    return [{ pid: Number(name), mayUseSocket: isAllowed, hasOwnRules }]
  })
}

/** Whether the process uses Docker's socket and not a TCP proxy, as far as this user may see. */
function usesSocket(pid: string): boolean {
  const environment = readableText(`/proc/${pid}/environ`)
  return environment !== '' && !/(?:^|\0)DOCKER_HOST=(?!unix:|\0)/.test(environment)
}

/** Whether this is the running registrator, not one of its one-shot commands or the shell that started it. */
export function isRegistrator(command: readonly string[]): boolean {
  const at = command.findIndex((word) =>
    /(?:^|\/)registrator(?:\.m?js)?$|(?:^|\/)registrator\/src\/main\.ts$/.test(word),
  )
  const [first = ''] = command
  return (
    at >= 0 &&
    !/(?:^|\/)(?:ba|da)?sh$/.test(first) &&
    !['explain', 'ready', 'socket-proxy', 'network'].includes(command[at + 1] ?? '')
  )
}

export function judgeDocker(facts: DockerFacts): Finding[] {
  const { socket, failure, containers, registrators, registered } = facts
  const barred = registrators.find(({ mayUseSocket }) => !mayUseSocket)
  if (barred !== undefined) {
    return [
      {
        status: 'error',
        text: `the registrator (process ${barred.pid}) does not have permission to use ${socket.path}, which is owned by group ${socket.group}`,
        advice: `Start the registrator with that group: set DOCKER_GID=${socket.group} in compose/.env, or use docker run --group-add=${socket.group}.`,
      },
    ]
  }
  if (failure !== undefined) {
    return [
      skipped(
        `cannot list Docker containers: ${failure}${/permission denied/.test(failure) ? '; run this command as root' : ''}`,
      ),
    ]
  }
  const found: Finding[] = []
  if (registrators.length === 0) {
    if (registered.size === 0) return [skipped('no registrator is running on this host')]
    found.push(deadRegistrator(containers, registered.size))
  }
  const unregistered = containers.filter(({ id, isRunning }) => isRunning && !registered.has(id))
  const isJudged = registrators.length > 0 && !registrators.some(({ hasOwnRules }) => hasOwnRules)
  for (const { name, isPublished, settings } of isJudged ? unregistered : []) {
    if (settings.some((each) => /^SERVICE_(\d+_)?IGNORE$/.test(each))) continue
    if (isPublished) {
      const text = `the container ${name} publishes a port but is not registered`
      found.push({ status: 'warning', text, ...explaining(containers, name) })
    } else if (settings.some((each) => /^SERVICE_(\d+_)?NAME$/.test(each))) {
      found.push({
        status: 'warning',
        text: `the container ${name} has a SERVICE_NAME but does not publish a port, so it is not registered`,
        advice: 'Publish a port with -p PORT, or with "ports:" in the Compose file.',
      })
    }
  }
  return found.length > 0 ? found : [ok(`registered containers: ${registered.size}`)]
}

function deadRegistrator(containers: readonly ContainerFacts[], count: number): Finding {
  const stopped = containers.find(({ name, image, isRunning }) => !isRunning && /registrator/.test(`${image} ${name}`))
  return {
    status: 'error',
    text: `the registrator is not running on this host, so ${count === 1 ? 'its service is' : `its ${count} services are`} no longer updated`,
    advice:
      stopped === undefined
        ? 'Start the registrator: registrator consul://127.0.0.1:8500'
        : 'Use "docker logs" to see why the registrator stopped. To start it, run:',
    ...(stopped === undefined ? {} : { command: `docker start ${stopped.name}` }),
  }
}

function explaining(containers: readonly ContainerFacts[], name: string): Partial<Finding> {
  const registrator = containers.find(({ image, isRunning }) => isRunning && /registrator/.test(image))
  const command = `registrator explain ${name}`
  return {
    advice: 'To find out why, run:',
    command: registrator === undefined ? command : `docker exec ${registrator.name} ${command}`,
  }
}
