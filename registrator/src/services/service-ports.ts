/**
 * Address and port under which clients reach each port of a container, with the rule that chose them (shown by `registrator explain`).
 * Pure. The rules are those of gliderlabs/registrator, except where its address could not work; the test against its recorded
 * results lists these cases.
 */

import { isLoopback } from 'registry/ip'
import { hostIn, typedHost } from 'registry/typed-values'
import { composeServiceOf } from '../docker/compose-labels.ts'
import { type Binding, byPortAndProtocol, type Container, type ExposedPort, type Network } from '../docker/container.ts'
import { isPrivateNetwork } from '../docker/private-address.ts'
import { isDeployedSite } from '../docker/traefik-site.ts'
import { portRanges, rangeReason } from './known-ports.ts'
import { isTrue, type Metadata, metadataOf, namedPorts } from './metadata.ts'
import type { Neighbours } from './neighbours.ts'
import type { LabelProgram } from './program-labels.ts'
import { traefikPorts } from './traefik-labels.ts'

export interface AddressRules {
  /** Whether the cluster runs Rollcall's Traefik, which alone reaches all private addresses and serves the blocking routers. */
  hasEntryPoint?: boolean
  /** The address of ports that are published on all of the host's addresses. '' registers the node's address. */
  hostAddress: string
  /** The option `-ip`, which overrides `hostAddress`. */
  ip: string | undefined
  /** The address of docker0. */
  bridgeAddress: string
  /** Register exposed ports at the container's address. */
  internal: boolean
  /** The network for `internal`, by name or id; undefined: the network the container was started in. */
  network: string | undefined
  /** Prefer IPv6 to IPv4, where a container has both. */
  ipv6: boolean
  /** A label whose value is the address to register. */
  ipLabel: string | undefined
  /** Prefix of the settings in environment and labels. */
  prefix: string
  /** Programs whose labels are registered, too. */
  labels: ReadonlySet<LabelProgram>
}

/** A port of a container, and the address under which clients reach it. */
export interface ServicePort extends ExposedPort {
  metadata: Metadata
  /** '' is the node's address. */
  address: string
  reachablePort: number
  /** The addresses of both families, when the container has both in one network. */
  dualStack: { ipv4: string; ipv6: string } | undefined
  /** Where containers of the private network reach a port that is published, too. */
  privateAddress: string | undefined
  /** The container's network in which Traefik reaches a published port without leaving the private network. */
  siteNetwork?: Network | undefined
  addressRule: string
  /** Index among the bindings of a port that is published several times. */
  binding: number
  /** The port was published, which implies that a program listens there. Other ports are known from the image. */
  isPublished: boolean
  /** The port is known from `bareExposed` alone. Names by image do not count it, or an upgrade would change them. */
  isBare?: boolean
  /** The address is reachable only within its network, so the agent cannot check it. */
  isIsolated?: boolean
  /** Why clients on other hosts would not reach this container there. */
  unreachable: string | undefined
}

interface ContainerPorts {
  /** Includes ports that settings ignore: their number decides whether service names get the port as a suffix. */
  ports: ServicePort[]
  /** Why ports have no address. */
  warnings: string[]
}

/** Ranges of this many ports or more would keep the agent busy for minutes, and are no services under any scheme. */
const hugeRangeMin = 1000

export function servicePortsOf(container: Container, neighbours: Neighbours, rules: AddressRules): ContainerPorts {
  const holder = neighbours.networkHolderOf(container)
  if (container.networkMode === 'none' || holder === undefined || !holder.state.running)
    return { ports: [], warnings: [] }
  const warnings = new Set<string>()
  const warn = (text: string) => warnings.add(text)
  const context: PortContext = { container, holder, rules, gateways: neighbours.gateways, warn }
  const ports = withoutHugeRanges(portsOf(context), context).flatMap(({ range, ...exposed }) => {
    const metadata = metadataOf(container, exposed, rules.prefix)
    const endpointsOf = holder.networkMode === 'host' ? hostNetworkEndpoints : bridgeEndpoints
    const { endpoints, warning } = endpointsOf(context, exposed, metadata)
    if (warning !== undefined) warn(warning)
    return endpoints.map((endpoint) => ({
      ...withAddressOverride(context, { ...exposed, ...endpoint }, metadata),
      ...(range && { unreachable: range }),
    }))
  })
  return { ports, warnings: [...warnings] }
}

/** Replaces each huge range by its first port, with the reason why it is no service. Ports with own names stay. */
function withoutHugeRanges(
  ports: ExposedPort[],
  { container, rules }: PortContext,
): (ExposedPort & { range?: string })[] {
  const ranges = portRanges(ports, hugeRangeMin)
  if (ranges.length === 0) return ports
  const named = new Set(namedPorts(container, rules.prefix).map(({ containerPort }) => containerPort))
  const dropped = new Set(ranges.flat().filter(({ containerPort }) => !named.has(containerPort)))
  const firsts = new Map(ranges.map((range) => [range.find((port) => dropped.has(port)), range]))
  return ports.flatMap((port) => {
    const range = firsts.get(port)
    if (range === undefined) return dropped.has(port) ? [] : port
    return { ...port, range: rangeReason(range, rules.prefix, port) }
  })
}

interface PortContext {
  container: Container
  /** The container that owns the network: another one with `--network=container:…`, else `container` itself. */
  holder: Container
  rules: AddressRules
  gateways: ReadonlySet<string>
  warn(warning: string): void
}

type PortAddress = Pick<ServicePort, 'address' | 'reachablePort' | 'addressRule'> &
  Partial<
    Pick<
      ServicePort,
      'dualStack' | 'privateAddress' | 'siteNetwork' | 'binding' | 'isPublished' | 'isIsolated' | 'unreachable'
    >
  >

/** `warning`: why the port has no address although its settings ask for one. */
type PortEndpoints = { endpoints: PortAddress[]; warning?: string }

/** In the host's network every exposed port is a port of the host. */
function hostNetworkEndpoints({ rules }: PortContext, { containerPort }: ExposedPort): PortEndpoints {
  const ofNode = { address: '', addressRule: "the node's address, because the container uses the host network" }
  return { endpoints: [{ ...(rules.internal ? ofNode : addressOfHost(rules)), reachablePort: containerPort }] }
}

function bridgeEndpoints(
  { container, holder, rules, gateways }: PortContext,
  exposed: ExposedPort,
  { values }: Metadata,
): PortEndpoints {
  const reachablePort = exposed.containerPort
  const wanted =
    values.get('network') || (rules.internal ? (proxyNetwork(container, rules) ?? rules.network) : undefined)
  const bindings = bindingsOf(holder, exposed)
  const inside = rules.internal || wanted !== undefined
  const privateNetwork = holder.networks.find(isPrivateNetwork)
  const isOpen = bindings.some(({ address }) => !isLoopback(address))
  const shared = inside || isOpen ? undefined : deployedProxyNetwork(container, holder, rules)
  if (shared !== undefined && !isPrivateNetwork(shared)) {
    const addressRule = `the container's address in the network ${shared.name}, for Traefik`
    return { endpoints: [{ address: shared.address, reachablePort, addressRule, isIsolated: true }] }
  }
  // The network `rollcall` remains for a site whose port is published only on loopback.
  if (!inside && bindings.length > 0 && shared === undefined) {
    const siteNetwork = rules.hasEntryPoint ? spanningProxyNetwork(container, holder, rules) : undefined
    // Each host has a loopback and a docker0 of its own, so that clients elsewhere would reach themselves.
    const isOwn = (address: string) => isLoopback(address) || address === rules.bridgeAddress || gateways.has(address)
    const hostAddress = rules.ip ?? rules.hostAddress
    const isOnlyHere = ({ address }: Binding) => isOwn(address) && address !== hostAddress && !isLoopback(hostAddress)
    const first = bindings.find((binding) => !isOnlyHere(binding)) ?? (bindings[0] as Binding)
    const endpoints = (isTrue(values.get('all_bindings')) ? bindings : [first]).map((published, binding) => ({
      ...(published.address === ''
        ? addressOfHost(rules)
        : { address: published.address, addressRule: 'the address on which the port is published' }),
      reachablePort: published.hostPort,
      privateAddress: privateNetwork?.address,
      siteNetwork,
      binding,
      isPublished: true,
      unreachable: isOnlyHere(published)
        ? `the port is published on ${published.address}, which other hosts cannot reach; set ${rules.prefix}IP to register another address`
        : undefined,
    }))
    return { endpoints }
  }
  if (!inside && privateNetwork !== undefined) {
    const addressRule = `the container's address in the private network ${privateNetwork.name}`
    return { endpoints: [{ address: privateNetwork.address, reachablePort, addressRule }] }
  }
  if (!inside && holder === container) return { endpoints: [] }
  const network = networkOf(holder, wanted)
  if (network === undefined) {
    // An address from a label works without a network.
    if (addressFromLabel(container, rules) !== undefined)
      return { endpoints: [{ address: '', reachablePort, addressRule: '' }] }
    return wanted === undefined
      ? { endpoints: [] }
      : { endpoints: [], warning: `it is not attached to the network ${wanted}` }
  }
  const { name, address: ipv4, address6: ipv6 } = network
  const address = (rules.ipv6 && ipv6) || ipv4 || ipv6
  const whose =
    holder === container ? "the container's address" : `the address of ${holder.name}, whose network it shares,`
  const dualStack = ipv4 !== '' && ipv6 !== '' ? { ipv4, ipv6 } : undefined
  // The port stays in the list, since the names of images depend on the number of ports.
  const unreachable = inside
    ? undefined
    : `this container shares the network of ${holder.name}, which does not publish the port`
  const addressRule = `${whose} in the network ${name}`
  const isPublished = bindings.length > 0
  return { endpoints: [{ address, reachablePort, dualStack, addressRule, isPublished, unreachable }] }
}

function addressOfHost({ ip, hostAddress }: AddressRules): Pick<ServicePort, 'address' | 'addressRule'> {
  if (ip !== undefined) return { address: ip, addressRule: 'the -ip option' }
  return { address: hostAddress, addressRule: "the host's address, as reported by the agent" }
}

/** An address from a setting (`SERVICE_IP`) or from the label of `-useIpFromLabel` overrides the computed one. */
function withAddressOverride(
  { container, rules, warn }: PortContext,
  found: ExposedPort & PortAddress,
  metadata: Metadata,
): ServicePort {
  const port: ServicePort = {
    dualStack: undefined,
    privateAddress: undefined,
    binding: 0,
    isPublished: false,
    unreachable: undefined,
    ...found,
    metadata,
  }
  const at = (address: string, addressRule: string) => ({
    ...port,
    address,
    addressRule,
    dualStack: undefined,
    siteNetwork: undefined,
    unreachable: undefined,
  })
  const said = metadata.values.get('ip')
  // `0.0.0.0` is meant for the program, as the address to listen at.
  const host = said && !['0.0.0.0', '::'].includes(said) ? hostIn(said) : undefined
  if (host !== undefined) return at(host, `${rules.prefix}IP`)
  if (said)
    warn(
      `${rules.prefix}IP ${typedHost(said).mistake ?? `must be an address that other hosts can reach, got "${said}"`}; the setting is ignored`,
    )
  const label = addressFromLabel(container, rules)
  return label === undefined ? port : at(label, `the label ${rules.ipLabel}`)
}

/** The label may hold an address with a prefix length, like `10.0.0.5/24`. */
function addressFromLabel({ labels }: Container, { ipLabel }: AddressRules): string | undefined {
  return ipLabel === undefined ? undefined : hostIn(labels[ipLabel] ?? '')
}

/** The network in which Traefik reaches the container, if it is in that one. */
function proxyNetwork({ labels, networks }: Container, rules: AddressRules): string | undefined {
  const label = rules.labels.has('traefik') ? labels['traefik.docker.network'] : undefined
  return networks.find(({ name }) => name === label)?.name
}

/**
 * The network in which Traefik reaches a container of `docker rollcall` with Traefik's labels. Without a label that names the network,
 * the guess is `rollcall`, then a network that does not belong to the project, then the container's first network.
 */
function deployedProxyNetwork(container: Container, holder: Container, rules: AddressRules): Network | undefined {
  const { labels } = container
  if (!(rules.labels.has('traefik') && isDeployedSite(labels))) return undefined
  if (holder.networkMode === 'bridge') return undefined
  const networks = holder.networks.filter(({ address }) => address !== '')
  const project = composeServiceOf(container)?.project
  return (
    networks.find(({ name }) => name === labels['traefik.docker.network']) ??
    networks.find(isPrivateNetwork) ??
    networks.find(({ name }) => !name.startsWith(`${project}_`)) ??
    networkOf(holder, undefined)
  )
}

/** The network that spans hosts in which Traefik reaches a container of `docker rollcall`, although the container publishes the port. */
function spanningProxyNetwork(container: Container, holder: Container, rules: AddressRules): Network | undefined {
  const networks = holder.networks.filter((network) => network.spansHosts || isPrivateNetwork(network))
  return deployedProxyNetwork(container, { ...holder, networks }, rules)
}

/** The wanted network; without one, the network the container was started in, else the first by name with an address. */
function networkOf({ networkMode, networks }: Container, wanted: string | undefined): Network | undefined {
  const candidates = networks.filter(({ address, address6 }) => address !== '' || address6 !== '')
  const named = (which: string) => candidates.find(({ name, id }) => name === which || id === which)
  if (wanted !== undefined) return named(wanted)
  return named(networkMode) ?? candidates[0]
}

function bindingsOf(holder: Container, { containerPort, protocol }: ExposedPort): readonly Binding[] {
  const port = holder.published.find((each) => each.containerPort === containerPort && each.protocol === protocol)
  return port?.bindings ?? []
}

/** Exposed and published ports, or else those that labels and settings name, sorted by port, then protocol. */
function portsOf({ container, holder, rules }: PortContext): ExposedPort[] {
  const { exposed, published, labels } = container
  const named: ExposedPort[] = []
  if (exposed.length + published.length === 0) {
    if (rules.labels.has('traefik')) named.push(...traefikPorts(labels))
    const hasNoPublishing = holder.networkMode === 'host' || holder !== container
    if (named.length === 0 && hasNoPublishing) named.push(...namedPorts(container, rules.prefix))
  }
  const ports = new Map<string, ExposedPort & Pick<ServicePort, 'isBare'>>()
  for (const port of container.bareExposed ?? [])
    ports.set(`${port}/tcp`, { containerPort: port, protocol: 'tcp', isBare: true })
  for (const { containerPort, protocol } of [...exposed, ...published, ...named])
    ports.set(`${containerPort}/${protocol}`, { containerPort, protocol })
  return [...ports.values()].sort(byPortAndProtocol)
}
