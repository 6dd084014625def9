/**
 * Docker networks that span hosts, which `docker rollcall` creates. Such a network has the same subnet on all its hosts. Each host has a
 * part, a local bridge network whose containers get their addresses from the host's slice of the subnet. A host announces its parts, their
 * containers and its routes in the Meta of its entry. Pure.
 */
import { parseIpv4 } from '../lib/ip.ts'
import type { NodeName } from '../model.ts'
import { type Meta, metaCapacity, textAsMeta, textInMeta } from './meta-text.ts'

/** Prefix lengths: a network has up to 16 hosts. */
export const subnetBits = 21
export const sliceBits = 25

/** Labels of a part: the network's ID for clients, and the host's slice. */
export const partLabels = { id: 'rollcall.network.id', slice: 'rollcall.network.slice' } as const
/** Every deployed container has this label. Its value lists the name servers that the client asked for, separated by commas. */
export const nameserversLabel = 'rollcall.dns'
/** Docker answers with local containers alone if it knows a name. It therefore gets the aliases of replicas with this suffix. */
export const replicaSuffix = '.rollcall-replica'

export const clientAlias = (alias: string): string =>
  alias.endsWith(replicaSuffix) ? alias.slice(0, -replicaSuffix.length) : alias

export interface NetworkPart {
  /** The first twelve digits of the network's ID. Two parts belong together only if they have the same ID. */
  id: string
  /** The first twelve digits of Docker's ID on this host. */
  localId: string
  /** As `publishedName` returns it. */
  name: string
  /** `10.216.8.128/25` */
  slice: string
}

/** A container in one network. */
export interface NetworkEndpoint {
  /** The `id` of the part. */
  network: string
  /** '' while the container does not run. */
  address: string
  /** The first twelve digits of the container's id. */
  id: string
  name: string
  /** '' for a container that Compose did not create. */
  project: string
  /** In lower case, beginning with the Compose service. */
  aliases: readonly string[]
  /** The container is starting or stopping in a replacement, so its name and aliases do not resolve to it. */
  isWithdrawn?: true
}

/** The addresses that lead to a container that has replaced another container, in one network. */
export interface AddressClaim {
  /** The `id` of the part. */
  network: string
  /** The first twelve digits of the container's id. */
  container: string
  /** Among the claims to an address, the highest generation wins. 0 for a container that must not displace any running container. */
  generation: number
  /** The container's own address, or its predecessor's address until the container is ready. */
  target: string
  /** The first is the container's own address. */
  addresses: readonly string[]
}

export interface HostNetworks {
  /** The MTU of the tunnel. */
  mtu: number
  /** The name servers that containers ask if the DNS listener does not answer. The first is the agent. */
  nameservers: readonly string[]
  /** Ranges that the host reaches outside Docker, which a new subnet must avoid. */
  ranges: readonly string[]
  /** The Compose projects with deployed containers on the host. */
  projects: readonly string[]
  /** Whether the host's release knows the label `rollcall.publish`. */
  forwardsPorts?: true
  parts: readonly NetworkPart[]
  /** The parts of other hosts to which the host has routes, as `routeKey` returns them. */
  routed: readonly string[]
  claims: readonly AddressClaim[]
  /** The claims of all hosts, including this host, that the host has applied, as `claimKey` returns them. */
  forwarded: readonly string[]
}

/** Differs between the phases of a container. */
export const claimKey = ({ container, generation, target, addresses }: AddressClaim): string =>
  `${container}.${generation}@${target}/${addresses.length}`

export const routeKey = ({ id, slice }: Pick<NetworkPart, 'id' | 'slice'>): string => `${id}@${slice}`

export function networksMeta(networks: HostNetworks): Meta {
  const { mtu, nameservers, ranges, projects, forwardsPorts, parts, routed, forwarded } = networks
  const lines = [
    [mtu, nameservers, ranges, projects, ...(forwardsPorts ? ['ports'] : [])].join(' '),
    ...parts.map(({ id, localId, name, slice }) => [id, localId, name, slice].join(' ')),
  ]
  const claims = networks.claims.map(({ network, container, generation, target, addresses }) =>
    [network, container, generation, target, ...addresses].join(' '),
  )
  const meta: Meta = {}
  for (const [prefix, list] of Object.entries({ networks: lines, routed, claims, forwarded }))
    Object.assign(meta, textAsMeta(prefix, fitting(list, meta)))
  return meta
}

/** The Meta of a host that could not apply its routes and forwards. */
export const withoutRouted = (meta: Meta): Meta =>
  Object.fromEntries(Object.entries(meta).filter(([key]) => !/^(routed|forwarded)-/.test(key)))

/** Undefined if the host cannot join networks that span hosts. Invalid lines are skipped. */
export function readNetworks(meta: Meta | null | undefined): HostNetworks | undefined {
  const [header = '', ...lines] = textInMeta('networks', meta).split(';')
  const [mtu, ...lists] = header.split(' ')
  if (!(Number(mtu) > 0)) return undefined
  const [nameservers = [], ranges = [], projects = [], features = []] = lists.map((list) =>
    list.split(',').filter(Boolean),
  )
  const parts = lines.flatMap((line) => {
    const [, id, localId = '', name = '', slice = ''] = /^(\w{12}) (\w{12}) (\S+) ([\d.]+\/\d+)( |$)/.exec(line) ?? []
    return id === undefined ? [] : { id, localId, name, slice }
  })
  const linesOf = (prefix: string) => textInMeta(prefix, meta).split(';').filter(Boolean)
  const claims = linesOf('claims').flatMap((line) => {
    const [network = '', container = '', generation, target = '', ...addresses] = line.split(' ')
    const isValid = Number(generation) >= 0 && [target, ...addresses].every((each) => parseIpv4(each) !== undefined)
    return isValid ? { network, container, generation: Number(generation), target, addresses } : []
  })
  const [routed, forwarded] = [linesOf('routed'), linesOf('forwarded')]
  const networks = { mtu: Number(mtu), nameservers, ranges, projects, parts, routed, claims, forwarded }
  return features.includes('ports') ? { ...networks, forwardsPorts: true } : networks
}

/** Adds as many endpoints to the Meta as fit. */
export function withEndpoints(meta: Meta, endpoints: readonly NetworkEndpoint[]): Meta {
  return { ...meta, ...textAsMeta('endpoints', fitting(endpoints.map(endpointLine), meta)) }
}

export const endpointLine = ({ network, address, id, name, project, aliases, isWithdrawn }: NetworkEndpoint): string =>
  [network, isWithdrawn ? `!${address}` : address, id, name, project, ...aliases].join(' ')

/** @param text lines of `endpointLine`, separated by semicolons. Invalid lines are skipped. */
export function parseEndpoints(text: string): NetworkEndpoint[] {
  return text.split(';').flatMap((line) => {
    const [network = '', marked = '', id = '', name = '', project = '', ...aliases] = line.split(' ')
    const address = marked.replace(/^!/, '')
    const isValid = /^\w+ \S* \w+ [\w.-]+ [\w. -]*$/.test(line) && (address === '' || parseIpv4(address) !== undefined)
    return isValid
      ? { network, address, id, name, project, aliases, ...(marked !== address && { isWithdrawn: true }) }
      : []
  })
}

export const readEndpoints = (meta: Meta | null | undefined): NetworkEndpoint[] =>
  parseEndpoints(textInMeta('endpoints', meta))

export interface NetworkOverview {
  name: string
  hosts: { host: NodeName; slice: string; endpoints: NetworkEndpoint[]; claims: AddressClaim[] }[]
}

/** The networks of these hosts, sorted by name. */
export function networkOverviews(hosts: readonly { host: NodeName; meta: Meta | null }[]): NetworkOverview[] {
  const parts = hosts.flatMap(({ host, meta }) => {
    const endpoints = Map.groupBy(readEndpoints(meta), ({ network }) => network)
    const { parts = [], claims = [] } = readNetworks(meta) ?? {}
    return parts.map((part) => ({
      ...part,
      host,
      endpoints: endpoints.get(part.id) ?? [],
      claims: claims.filter(({ network }) => network === part.id),
    }))
  })
  return [...Map.groupBy(parts, ({ id }) => id).values()]
    .map((hosts) => ({ name: hosts[0]?.name ?? '', hosts }))
    .sort((one, other) => (one.name < other.name ? -1 : 1))
}

/** The first lines, as many as fit beside `used`. */
function fitting(lines: readonly string[], used: Meta): string {
  const text = lines.map((line) => `${line};`).join('')
  return text.slice(0, text.lastIndexOf(';', metaCapacity(used) - 1) + 1)
}
