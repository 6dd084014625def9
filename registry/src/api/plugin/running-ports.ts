/** Finds the guarded ports that a host's running containers offer to strangers without consent. */
import { nameserversLabel, partLabels } from '../spanning-networks.ts'
import { type GuardedPort, guardedPortsOf, type HostPort, hasConsent, type Program } from './guarded-ports.ts'
import { publishLabel } from './port-lists.ts'

/** Sends a GET request to Docker. */
export type ReadEngine = (path: string) => Promise<unknown>

export interface RunningPort extends GuardedPort {
  container: string
  /** '' for a container that Compose did not create. */
  project: string
}

/** A row of Docker's `GET /containers/json`. */
interface ListedContainer {
  Id: string
  Names: string[]
  Image?: string
  Command?: string
  Labels?: Record<string, string> | null
  HostConfig?: { NetworkMode?: string }
  Ports: { IP?: string; PrivatePort: number; PublicPort?: number; Type?: string }[] | null
  NetworkSettings?: { Networks: Record<string, unknown> | null } | null
}

interface InspectedContainer {
  Config?: { Env?: string[] | null }
  HostConfig: { PortBindings: PortBindings }
}

type PortBindings = Record<string, { HostIp?: string; HostPort?: string }[] | null> | null | undefined

/** @param isPublic whether the port would answer at a public address if no address were named */
export async function findPublicPorts(
  read: ReadEngine,
  isPublic: (port: GuardedPort) => boolean,
): Promise<RunningPort[]> {
  const found: RunningPort[] = []
  for (const listed of (await read('/containers/json')) as ListedContainer[]) {
    const program = programOf(listed)
    const suspects = guardedPortsOf(program).filter(
      (port) => (port.kind === 'relay' || isPublic(port)) && !hasConsent(port, program.labels),
    )
    const container = listed.Names[0]?.slice(1) ?? ''
    const project = program.labels['com.docker.compose.project'] ?? ''
    for (const port of suspects) {
      // The container may have been removed since.
      if (await isConfirmed(read, listed, port).catch(() => false)) found.push({ ...port, container, project })
    }
  }
  // Docker lists a port for each address family and each protocol.
  return [...new Map(found.map((port) => [`${port.kind} ${port.container} ${port.hostPort}`, port])).values()]
}

/** Assumes what the list does not tell: that a deployed container's network spans hosts, and that the user has named no wildcard address. */
function programOf(listed: ListedContainer): Program {
  const labels = { ...listed.Labels }
  const isDeployed = nameserversLabel in labels
  if (!isDeployed) delete labels[publishLabel]
  return {
    image: listed.Image ?? '',
    command: listed.Command ?? '',
    labels,
    usesHostNetwork: listed.HostConfig?.NetworkMode === 'host',
    publishedPorts: listedPortsOf(listed).map((port) => ({
      ...port,
      address: port.address.replace(/^(0\.0\.0\.0|::)$/, ''),
    })),
    exposedPorts: (listed.Ports ?? []).flatMap(({ PrivatePort, Type = 'tcp' }) => (Type === 'tcp' ? PrivatePort : [])),
    isInSpanningNetwork: isDeployed,
  }
}

/** Checks the assumptions of `programOf`. */
async function isConfirmed(read: ReadEngine, listed: ListedContainer, port: GuardedPort): Promise<boolean> {
  if (port.kind === 'relay' || port.usesHostNetwork) return true
  const { HostConfig, Config } = (await read(`/containers/${listed.Id}/json`)) as InspectedContainer
  const requested = requestedPortsOf(HostConfig.PortBindings).filter(
    ({ containerPort, protocol, hostPort }) =>
      containerPort === port.containerPort &&
      protocol === port.protocol &&
      (hostPort === port.hostPort || !(Number(hostPort) > 0)),
  )
  // `docker run -P` requests no single port.
  if (requested.length > 0 && requested.every(({ address }) => address !== '')) return false
  if (port.kind === 'database') return true
  // With SERVICE_IP, Traefik uses the published port.
  if ([...Object.keys(listed.Labels ?? {}), ...(Config?.Env ?? [])].some((key) => /^SERVICE_(\d+_)?IP(=.|$)/.test(key)))
    return false
  const networks = (await read('/networks')) as { Name: string; Labels?: Record<string, string> | null }[]
  return networks.some(
    ({ Name, Labels }) =>
      Name in (listed.NetworkSettings?.Networks ?? {}) &&
      (Name === 'rollcall' || Labels?.[partLabels.id] !== undefined),
  )
}

/** The ports of a running container. Docker lists 0.0.0.0 and :: for a port without an address. */
export const listedPortsOf = ({ Ports }: Pick<ListedContainer, 'Ports'>): HostPort[] =>
  (Ports ?? []).flatMap(({ IP = '', PrivatePort, PublicPort, Type = 'tcp' }) =>
    PublicPort ? { address: IP, hostPort: `${PublicPort}`, containerPort: PrivatePort, protocol: Type } : [],
  )

/** The ports as the user has written them. */
export const requestedPortsOf = (bindings: PortBindings): HostPort[] =>
  Object.entries(bindings ?? {}).flatMap(([target, list]) => {
    const [port, protocol = 'tcp'] = target.split('/')
    return (list ?? []).map(({ HostIp = '', HostPort = '' }) => ({
      address: HostIp,
      hostPort: HostPort,
      containerPort: Number(port),
      protocol,
    }))
  })
