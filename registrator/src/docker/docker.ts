/**
 * `Engine` over Docker's API, with dockerode: a few requests and the event stream. Each request has its own deadline, because
 * dockerode never settles a request whose connection breaks in the middle of the body. Keeps no state of containers.
 */

import { once } from 'node:events'
import { existsSync, readFileSync, statSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { connect } from 'node:net'
import { join } from 'node:path'
import Docker from 'dockerode'
import type { Millis } from 'registry/model'
import { partLabels } from 'registry/spanning-networks'
import { type Container, containerFromInspect, type InspectResponse, type Protocol } from './container.ts'
import { EarlyPasses, earlyPassEvent } from './early-passes.ts'
import {
  type ContainerSummary,
  type Engine,
  EngineTimeout,
  InspectError,
  type Subscription,
  usualSetUp,
} from './engine.ts'
import { signalNumber } from './signals.ts'
import type { SwarmService } from './swarm.ts'
import { isDeployedSite } from './traefik-site.ts'

const callDeadline: Millis = 10_000

/** TCP keep-alive, to detect a dead connection to a remote engine. */
const keepAliveAfter: Millis = 30_000

/** Default sockets, in order of preference: the path that users of gliderlabs/registrator mount, then Docker's own. */
const sockets = ['/tmp/docker.sock', '/var/run/docker.sock']

/** Subscribes only to events that can change a registration. */
const events = {
  type: ['container', 'network', 'service'],
  event: [
    ...['start', 'kill', 'die', 'stop', 'pause', 'unpause', 'health_status', earlyPassEvent],
    ...['rename', 'destroy', 'update', 'connect', 'disconnect'],
  ],
}

/**
 * @param host like DOCKER_HOST: `unix:///path` or `tcp://host:port`, with the docker command's TLS variables; undefined: a default socket
 * @param deadline the timeout of each request
 * @param moreEvents container events to subscribe to besides those that can change a registration
 * @throws Error when `host` has another form, or a file of DOCKER_CERT_PATH cannot be read
 */
export function dockerEngine(
  host: string | undefined,
  deadline: Millis = callDeadline,
  moreEvents: readonly string[] = [],
): Engine {
  const address = engineAddressOf(host)
  const docker = dockerAt(address)
  const earlyPasses = new EarlyPasses()
  const inTime = <T>(call: Call<T>) => withDeadline(deadline, call)
  /** The network may have been removed since, and a proxy may refuse the request. */
  async function spansHosts(networkId: string): Promise<boolean> {
    try {
      const { Labels } = await inTime(() => docker.getNetwork(networkId).inspect())
      return Labels?.[partLabels.id] !== undefined
    } catch (error) {
      if (statusOf(error) === 403 || statusOf(error) === 404) return false
      throw error
    }
  }
  return {
    async identity() {
      // dockerode's types lack the options of this method.
      type Info = { ID: string; Name: string }
      const ask = () => inTime((abortSignal) => docker.info({ abortSignal } as never) as unknown as Promise<Info>)
      const [{ ID, Name }, again] = await Promise.all([ask(), ask()])
      // Podman returns a new id with each response. The mark on registrations needs a stable one.
      return { id: ID === again.ID ? ID : Name, name: Name }
    },
    async setUp() {
      type Info = { LiveRestoreEnabled?: boolean; BuildahVersion?: string; ServerVersion?: string }
      const [info, bridge] = await Promise.all([
        inTime((abortSignal) => docker.info({ abortSignal } as never) as unknown as Promise<Info>).catch(
          () => undefined,
        ),
        inTime(() => docker.getNetwork('bridge').inspect()).catch(() => undefined),
      ])
      return {
        bridgeAddress: bridge?.IPAM?.Config?.[0]?.Gateway ?? usualSetUp.bridgeAddress,
        keepsContainers: info === undefined || info.LiveRestoreEnabled === true || info.BuildahVersion !== undefined,
        isLocal: address.socketPath !== undefined,
        ...(info?.ServerVersion !== undefined && { release: Number.parseInt(info.ServerVersion, 10) }),
      }
    },
    async ping() {
      await inTime((abortSignal) => docker.ping({ abortSignal } as never) as unknown as Promise<unknown>).catch(
        (error) => {
          // A proxy may refuse this path.
          if (statusOf(error) !== 403 && statusOf(error) !== 404) throw error
        },
      )
    },
    async list() {
      const containers = await inTime((abortSignal) => docker.listContainers({ all: true, abortSignal }))
      return new Map(containers.map((container) => [container.Id, summaryOf(container)]))
    },
    async inspect(id): Promise<Container | undefined> {
      try {
        const inspected = await inTime((abortSignal) => docker.getContainer(id).inspect({ abortSignal }))
        const container = containerFromInspect(inspected as unknown as InspectResponse)
        const { health, startedAt } = container
        if (health) health.status = earlyPasses.statusOf(container.id, startedAt, health.status)
        if (container.published.length > 0 && isDeployedSite(container.labels))
          for (const network of container.networks) network.spansHosts = await spansHosts(network.id)
        return container
      } catch (error) {
        if (statusOf(error) === 404) return undefined
        throw inspectErrorIfReachable(error)
      }
    },
    async service(id) {
      try {
        return serviceOf((await inTime(() => docker.getService(id).inspect())) as InspectedService)
      } catch (error) {
        if (statusOf(error) === 404) return 'gone'
        // 503: no swarm manager, or not in a swarm. A manager that is starting or has lost its quorum also returns 503.
        if (statusOf(error) === 503 && !/Manager is being prepared/.test((error as Error).message)) return undefined
        throw inspectErrorIfReachable(error)
      }
    },
    async subscribe(onChange, onEnd): Promise<Subscription> {
      const filters = JSON.stringify({ ...events, event: [...events.event, ...moreEvents] })
      const stream = (await inTime((abortSignal) => docker.getEvents({ filters, abortSignal }))) as IncomingMessage
      let ended = false
      const end = (reason: Error) => {
        if (ended) return
        ended = true
        stream.destroy()
        onEnd(reason)
      }
      stream.socket.setKeepAlive(true, keepAliveAfter)
      stream.setEncoding('utf8')
      let partialLine = ''
      // Never pause the stream: the engine drops events when the client does not read for 100 ms.
      stream.on('data', (text: string) => {
        const lines = (partialLine + text).split('\n')
        partialLine = lines.pop() ?? ''
        for (const event of lines.filter((line) => line.trim() !== '').map(parseEvent)) {
          if (event === undefined) continue
          earlyPasses.note(event.id, event.action, () => onChange(event.id))
          onChange(event.id, event.signal, event.exitCode, event.isStop)
        }
      })
      stream.on('error', (error: Error) => end(error))
      stream.on('end', () => end(new Error('the event stream ended')))
      stream.on('close', () => end(new Error('the event stream was closed')))
      return {
        close() {
          ended = true
          stream.destroy()
        },
      }
    },
  }
}

/** An element of Docker's container list. Fields may be null or missing, even the name while a container is being removed. */
interface ListedContainer {
  Id: string
  Names?: string[] | null
  State: string
  /** Text like `Up 3 minutes (healthy)`; the only place in the list that shows the health. */
  Status: string
  Ports?: { IP?: string; PublicPort?: number; PrivatePort: number; Type: string }[] | null
  NetworkSettings?: { Networks?: Record<string, { IPAddress?: string } | null> | null } | null
}

function summaryOf({ Id, Names, State, Status, Ports, NetworkSettings }: ListedContainer): ContainerSummary {
  const name = (Names?.[0] ?? Id).replace(/^\//, '')
  const health = /\((?:healthy|unhealthy|health: starting)\)$/.exec(Status)?.[0] ?? ''
  const ports = (Ports ?? []).map(
    ({ IP, PublicPort, PrivatePort, Type }) => `${IP}:${PublicPort}:${PrivatePort}/${Type}`,
  )
  const networks = Object.entries(NetworkSettings?.Networks ?? {}).map(([each, there]) => `${each}:${there?.IPAddress}`)
  return { name, fingerprint: [name, State, health, ...ports.sort(), ...networks.sort()].join(' ') }
}

interface InspectedService {
  ID: string
  Spec: { Name: string; Labels?: Record<string, string> | null }
  Endpoint?: {
    Ports?: { Protocol: Protocol; TargetPort: number; PublishedPort?: number; PublishMode: string }[] | null
  }
}

function serviceOf({ ID, Spec, Endpoint }: InspectedService): SwarmService {
  const published = (Endpoint?.Ports ?? []).flatMap(({ Protocol, TargetPort, PublishedPort, PublishMode }) =>
    PublishMode !== 'ingress' || !PublishedPort
      ? []
      : [{ containerPort: TargetPort, protocol: Protocol, bindings: [{ address: '', hostPort: PublishedPort }] }],
  )
  return { id: ID, name: Spec.Name, labels: Spec.Labels ?? {}, published }
}

/** Path of the engine's socket: from DOCKER_HOST, else the first default that exists. @throws Error when DOCKER_HOST is no socket */
export function socketOf(host: string | undefined): string {
  const path = /^unix:\/\/(.*)$/.exec(host || 'unix://')?.[1]
  if (path === undefined) throw new Error(`DOCKER_HOST must be unset or a socket such as unix:///path, got "${host}"`)
  return path || (sockets.find(existsSync) ?? sockets[1]!)
}

/** Whether the socket's file was deleted and lives on only as a mount: a restarted engine listens at a new socket. */
function isUnlinkedSocket(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.nlink === 0
}

/** An unlinked socket where nothing listens. If only the file was deleted, the engine still answers there. */
export async function isStaleSocket(path: string): Promise<boolean> {
  try {
    if (!isUnlinkedSocket(path)) return false
  } catch {
    // No permission to read the file's status; requests to the engine report the reason.
    return false
  }
  const connection = connect(path)
  try {
    await once(connection, 'connect')
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED'
  } finally {
    connection.destroy()
  }
}

/** @param host like DOCKER_HOST @throws Error when it has another form */
export const dockerAtHost = (host: string | undefined): Docker => dockerAt(engineAddressOf(host))

type EngineAddress = Pick<Docker.DockerOptions, 'socketPath' | 'host' | 'port' | 'protocol' | 'ca' | 'cert' | 'key'>

/** @throws Error when `host` has another form than DOCKER_HOST */
function engineAddressOf(host: string | undefined): EngineAddress {
  if (!host || host.startsWith('unix://')) return { socketPath: socketOf(host) }
  const url = URL.parse(host)
  if (url === null || !['tcp:', 'http:', 'https:'].includes(url.protocol) || url.hostname === '') {
    throw new Error(
      `the Docker address (DOCKER_HOST or -docker) must be unix:///path or tcp://host:port, got "${host}"`,
    )
  }
  const { DOCKER_TLS_VERIFY: verify, DOCKER_CERT_PATH: folder } = process.env
  const secure = Boolean(verify) || url.protocol === 'https:' || url.port === '2376'
  const address: EngineAddress = {
    host: url.hostname,
    port: url.port || (secure ? 2376 : 2375),
    protocol: secure ? 'https' : 'http',
  }
  if (!secure || !folder) return address
  const [ca, cert, key] = ['ca.pem', 'cert.pem', 'key.pem'].map((name) => certificate(join(folder, name)))
  return { ...address, ca, cert, key } as EngineAddress
}

function certificate(path: string): Buffer {
  try {
    return readFileSync(path)
  } catch (error) {
    throw new Error(
      `to connect to Docker over TLS, DOCKER_CERT_PATH must contain ca.pem, cert.pem and key.pem: ${(error as Error).message}`,
    )
  }
}

/** dockerode parses DOCKER_HOST even when it gets an address, and throws if the variable is invalid. So hide the variable. */
function dockerAt(address: EngineAddress): Docker {
  const { DOCKER_HOST: before } = process.env
  delete process.env.DOCKER_HOST
  try {
    return new Docker(address)
  } finally {
    if (before !== undefined) process.env.DOCKER_HOST = before
  }
}

/** The container or swarm service that an event is about. Network events name the container in their attributes. */
function parseEvent(
  line: string,
): { id: string; action: string; signal?: number | undefined; exitCode?: number; isStop?: true } | undefined {
  type Attributes = { container?: string; signal?: string; exitCode?: string }
  let event: { Type?: string; Action?: string; Actor?: { ID?: string; Attributes?: Attributes } }
  try {
    event = JSON.parse(line)
  } catch {
    return undefined
  }
  const { container, signal, exitCode } = event.Actor?.Attributes ?? {}
  const id = event.Type === 'network' ? container : event.Actor?.ID
  if (id === undefined) return undefined
  return {
    id,
    action: event.Action ?? '',
    // Check the action too: the attributes include the container's labels, which may have the same names.
    ...(event.Action === 'kill' && signal !== undefined ? { signal: signalNumber(signal) } : {}),
    ...(event.Action === 'die' && exitCode !== undefined ? { exitCode: Number(exitCode) } : {}),
    ...(event.Action === 'stop' ? { isStop: true } : {}),
  }
}

type Call<T> = (abort: AbortSignal) => Promise<T>

/** For `catch`: a container or network that does not exist becomes undefined. */
export function ignoreNotFound(error: unknown): undefined {
  if (statusOf(error) !== 404) throw error
}

/** HTTP status of a failed request; undefined: no response. */
function statusOf(error: unknown): number | undefined {
  return (error as { statusCode?: number }).statusCode
}

/** In an inspection, an HTTP error or a timeout concerns one container only; other errors mean that the engine is unreachable. */
function inspectErrorIfReachable(error: unknown): unknown {
  if (statusOf(error) === undefined && !(error instanceof EngineTimeout)) return error
  return new InspectError((error as Error).message.trim(), { cause: error })
}

async function withDeadline<T>(deadline: Millis, call: Call<T>): Promise<T> {
  const abort = new AbortController()
  const answer = call(abort.signal)
  // After the deadline the call may still reject; avoid an unhandled rejection.
  answer.catch(() => {})
  let timer: NodeJS.Timeout | undefined
  const end = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new EngineTimeout(`Docker did not respond within ${deadline} ms`))
      abort.abort()
    }, deadline)
  })
  try {
    return await Promise.race([answer, end])
  } catch (error) {
    throw withAdvice(error as NodeJS.ErrnoException)
  } finally {
    clearTimeout(timer)
  }
}

/** Adds advice to the errors of common mistakes with sockets and certificates; returns other errors unchanged. */
export function withAdvice(error: NodeJS.ErrnoException & { address?: string }): Error {
  const { code, address, message } = error
  const advice = address?.startsWith('/') ? adviceOnSocket(code, address) : adviceOnTls(code)
  return advice === undefined ? error : new Error(`${message}: ${advice}`, { cause: error })
}

function adviceOnTls(code: string | undefined): string | undefined {
  switch (code) {
    case 'SELF_SIGNED_CERT_IN_CHAIN':
    case 'DEPTH_ZERO_SELF_SIGNED_CERT':
    case 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY':
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
      return "ca.pem in DOCKER_CERT_PATH must contain the CA that signed the Docker daemon's certificate"
    case 'EPROTO':
      return 'the Docker daemon does not use TLS at this address, or does not accept this certificate; check DOCKER_TLS_VERIFY and DOCKER_CERT_PATH'
    default:
      return undefined
  }
}

function adviceOnSocket(code: string | undefined, path: string): string | undefined {
  switch (code) {
    case 'ENOENT':
      return `the socket does not exist; in a container, mount it with -v /var/run/docker.sock:${path}, or set DOCKER_HOST`
    case 'EACCES':
      return (
        'this user does not have permission to use the socket; add the group of the socket with docker run --group-add "$(stat -c %g ' +
        '/var/run/docker.sock)", or with Compose, set DOCKER_GID in .env to that group ID. With SELinux, also add --security-opt label=disable'
      )
    case 'ECONNREFUSED':
      if (isUnlinkedSocket(path)) {
        return (
          'the Docker daemon was stopped or restarted, and this container still has the old socket mounted; restart this container ' +
          '(a restart policy does this automatically), or mount the directory that contains the socket'
        )
      }
      return statSync(path, { throwIfNoEntry: false })?.isDirectory()
        ? 'this path is a directory, which Docker creates when you mount a socket that does not exist. Remove the directory on the host, start ' +
            'the Docker daemon and recreate this container, or mount the directory that contains the socket'
        : 'the Docker daemon is not running'
    default:
      return undefined
  }
}
