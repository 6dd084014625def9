/**
 * The registrator's model of a container, and its conversion from Docker's inspect response. Engines omit fields that do not apply,
 * or set them to null (no environment, no published port); the type of the response allows for both.
 */
import type { Mount } from 'registry/container-reports'
import type { Millis } from 'registry/model'
import { type Phase, splitPhase } from 'registry/replacements'
import { signalNumber } from './signals.ts'

/** Docker's default, in seconds. */
const stopTimeoutDefault = 10

export type Protocol = 'tcp' | 'udp' | 'sctp'

export interface ExposedPort {
  containerPort: number
  protocol: Protocol
}
export interface Binding {
  /** The host's address; '' for all of them. */
  address: string
  hostPort: number
}
export interface PublishedPort extends ExposedPort {
  /** The port's bindings, never empty; IPv4 before IPv6, then by port. */
  bindings: Binding[]
}

/** An address is '' if the network assigned none. */
export interface Network {
  name: string
  id: string
  address: string
  address6: string
  /** The host's address in this network, or a router's. */
  gateway?: string
  /** Whether `docker rollcall` has created the network on several hosts. Set only for a deployed site that publishes a port. */
  spansHosts?: boolean
}

/** The state of a container that does not run. */
interface EndState {
  /** Known only from events: `stopped` by `docker stop` or a signal to stop, or `alone`, which includes `docker kill`. */
  end?: 'stopped' | 'alone'
  finishedAt?: string
  /** The container's restart policy will start it again. */
  restarting?: boolean
  outOfMemory?: boolean
}

export interface Container {
  id: string
  /** The name without Docker's leading slash, and without the suffix of a phase. */
  name: string
  /** Set while `docker rollcall` replaces the container, or replaces another container with it. */
  phase?: Phase
  /** The host name inside the container; '' if it shares the host's. */
  hostname: string
  /** The image as given to `docker run`: name, tag, digest or id. */
  image: string
  /** The arguments of the container's entry point. */
  command?: string[]
  env: string[]
  labels: Record<string, string>
  /**
   * `running` is false while a container waits for its restart: its ports are closed. `stopping`: it got a stop signal and has not
   * exited; known only from the event.
   */
  state: { running: boolean; paused: boolean; exitCode: number; stopping?: boolean } & EndState
  hasRestartPolicy?: boolean
  /** How often the restart policy has started the container again. */
  restarts?: number
  createdAt?: string
  /** Volumes and bind mounts, sorted by their path in the container. */
  mounts?: Mount[]
  /** Distinguishes a restarted container from its earlier run. */
  startedAt: string
  /** The signal of `docker stop`, and the time until the container is killed; may be infinite. */
  stop: { signal: number | undefined; timeout: Millis }
  exposed: ExposedPort[]
  /** TCP ports that Compose has passed on from `expose:` as they were written, without a protocol. */
  bareExposed?: number[]
  published: PublishedPort[]
  /** The ports that starting a stopped container would publish, with the container's numbers for the host's. */
  requested?: PublishedPort[]
  /** bridge, host, none, container:ID, or a network's name or id. */
  networkMode: string
  networks: Network[]
  /** Status of the container's HEALTHCHECK and the output of its last probe; undefined: no HEALTHCHECK. */
  health: { status: 'starting' | 'healthy' | 'unhealthy'; output: string } | undefined
  /** The whole inspect response, for templates of tags. */
  inspected?: object
}

interface InspectedHealth {
  Status: string
  Log?: { Output: string }[] | null
}

export interface InspectResponse {
  Id: string
  Name: string
  Created?: string
  RestartCount?: number
  Mounts?: { Type?: string; Name?: string; Source?: string; Destination: string; RW?: boolean }[] | null
  State: {
    StartedAt?: string
    FinishedAt?: string
    OOMKilled?: boolean
    Status: string
    Running: boolean
    Paused?: boolean
    Restarting?: boolean
    ExitCode: number
    Health?: InspectedHealth | null
  }
  Config: {
    Hostname?: string
    Image: string
    Cmd?: string[] | null
    Env?: string[] | null
    Labels?: Record<string, string> | null
    ExposedPorts?: Record<string, object> | null
    StopSignal?: string
    /** The stop timeout in seconds; negative: no timeout. */
    StopTimeout?: number | null
  }
  HostConfig: {
    NetworkMode?: string
    RestartPolicy?: { Name?: string } | null
    PortBindings?: Record<string, { HostIp?: string }[] | null> | null
    PublishAllPorts?: boolean
  }
  NetworkSettings: {
    IPAddress?: string
    Ports?: Record<string, { HostIp: string; HostPort: string }[] | null> | null
    Networks?: Record<
      string,
      { NetworkID?: string; IPAddress: string; GlobalIPv6Address?: string; Gateway?: string } | null
    > | null
  }
}

export function containerFromInspect(inspected: InspectResponse): Container {
  const { State, Config, HostConfig, NetworkSettings } = inspected
  const restarting = State.Restarting === true || State.Status === 'restarting'
  const running = State.Running && !restarting
  const { name, phase } = splitPhase(inspected.Name)
  return {
    id: inspected.Id,
    name,
    ...(phase && { phase }),
    hostname: Config.Hostname ?? '',
    image: Config.Image,
    command: Config.Cmd ?? [],
    env: Config.Env ?? [],
    labels: Config.Labels ?? {},
    state: {
      running,
      paused: State.Paused === true || State.Status === 'paused',
      exitCode: State.ExitCode,
      ...(!running && { finishedAt: State.FinishedAt ?? '', restarting, outOfMemory: State.OOMKilled === true }),
    },
    hasRestartPolicy: (HostConfig.RestartPolicy?.Name || 'no') !== 'no',
    ...(!running && { requested: requestedPorts(inspected) }),
    restarts: inspected.RestartCount ?? 0,
    createdAt: inspected.Created ?? '',
    mounts: mountsOf(inspected),
    startedAt: State.StartedAt ?? '',
    stop: { signal: signalNumber(Config.StopSignal || 'TERM'), timeout: stopTimeoutOf(Config.StopTimeout) },
    exposed: portsOf(Config.ExposedPorts),
    bareExposed: Object.keys(Config.ExposedPorts ?? {})
      .filter((key) => /^\d+$/.test(key))
      .map(Number),
    published: portsOf(NetworkSettings.Ports).flatMap((exposed) => {
      const bindings = bindingsOf(NetworkSettings.Ports?.[portText(exposed)] ?? [])
      return bindings.length === 0 ? [] : [{ ...exposed, bindings }]
    }),
    networkMode: networkModeOf(HostConfig.NetworkMode),
    networks: networksOf(NetworkSettings),
    health: healthOf(State.Health),
    inspected: phase ? { ...inspected, Name: `/${name}` } : inspected,
  }
}

function mountsOf({ Mounts }: InspectResponse): Mount[] {
  const mounts = (Mounts ?? []).flatMap(({ Type, Name = '', Source = '', Destination: target, RW }): Mount[] => {
    const isWritable = RW !== false
    if (Type === 'bind') return [{ type: 'bind', source: Source, target, isWritable }]
    const type = /^[0-9a-f]{64}$/.test(Name) ? 'anonymous' : 'volume'
    return Type === 'volume' ? [{ type, source: Name, target, isWritable }] : []
  })
  return mounts.sort((one, other) => (one.target < other.target ? -1 : 1))
}

function requestedPorts({ Config, HostConfig: { PortBindings, PublishAllPorts } }: InspectResponse): PublishedPort[] {
  return portsOf({ ...(PublishAllPorts && Config.ExposedPorts), ...PortBindings }).map((port) => {
    const given = PortBindings?.[portText(port)] ?? []
    const HostPort = String(port.containerPort)
    const listed = (given.length > 0 ? given : [{}]).map(({ HostIp = '' }) => ({ HostIp, HostPort }))
    return { ...port, bindings: bindingsOf(listed) }
  })
}

/** For a container without `--network`, older engines say `default`. */
function networkModeOf(given = 'default'): string {
  return given === 'default' ? 'bridge' : given
}

function stopTimeoutOf(given: number | null | undefined): Millis {
  const seconds = given ?? stopTimeoutDefault
  return seconds < 0 ? Number.POSITIVE_INFINITY : seconds * 1000
}

function healthOf(health: InspectedHealth | null | undefined): Container['health'] {
  const status = health?.Status
  if (status !== 'starting' && status !== 'healthy' && status !== 'unhealthy') return undefined
  return { status, output: health?.Log?.at(-1)?.Output.trim() ?? '' }
}

/** Parses keys like `53/udp`; sorts by port, then protocol. */
function portsOf(keyed: Record<string, unknown> | null | undefined): ExposedPort[] {
  const ports: ExposedPort[] = []
  for (const key of Object.keys(keyed ?? {})) {
    const match = /^(\d+)\/(tcp|udp|sctp)$/.exec(key)
    if (match !== null) ports.push({ containerPort: Number(match[1]), protocol: match[2] as Protocol })
  }
  return ports.sort(byPortAndProtocol)
}

export const portText = ({ containerPort, protocol }: ExposedPort): string => `${containerPort}/${protocol}`

export const byPortAndProtocol = (one: ExposedPort, other: ExposedPort): number =>
  one.containerPort - other.containerPort || (one.protocol < other.protocol ? -1 : 1)

function bindingsOf(listed: { HostIp: string; HostPort: string }[]): Binding[] {
  const isIpv6 = ({ HostIp }: { HostIp: string }) => HostIp.includes(':')
  const bindings = listed
    .filter(({ HostPort }) => HostPort !== '' && HostPort !== '0')
    .sort((one, other) => Number(isIpv6(one)) - Number(isIpv6(other)) || Number(one.HostPort) - Number(other.HostPort))
    .map(({ HostIp, HostPort }) => ({
      address: ['0.0.0.0', '::'].includes(HostIp) ? '' : HostIp,
      hostPort: Number(HostPort),
    }))
  // Engines list `0.0.0.0` and `::` separately; both became ''.
  return [...new Map(bindings.map((binding) => [`${binding.address} ${binding.hostPort}`, binding])).values()]
}

function networksOf(settings: InspectResponse['NetworkSettings']): Container['networks'] {
  const networks = Object.entries(settings.Networks ?? {}).flatMap(([name, network]) =>
    network === null
      ? []
      : [
          {
            name,
            id: network.NetworkID ?? '',
            address: network.IPAddress,
            address6: network.GlobalIPv6Address ?? '',
            ...(network.Gateway && { gateway: network.Gateway }),
          },
        ],
  )
  // Engines before 1.9 have one network and no map.
  if (networks.length === 0 && settings.IPAddress) {
    networks.push({ name: 'bridge', id: '', address: settings.IPAddress, address6: '' })
  }
  return networks.sort((one, other) => (one.name < other.name ? -1 : 1))
}
