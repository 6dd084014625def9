/**
 * Address and port under which clients reach each port of a container, with the rule that chose them (shown by `registrator explain`).
 * Pure. The rules are those of gliderlabs/registrator, except where its address could not work; the test against its recorded
 * results lists these cases.
 */

import { hostIn, typedHost } from 'registry/typed-values'
import type { Binding, Container, ExposedPort, Network } from '../docker/container.ts'
import { isPrivateNetwork } from '../docker/private-address.ts'
import { portRanges, rangeReason } from './known-ports.ts'
import { isTrue, type Metadata, metadataOf, namedPorts } from './metadata.ts'
import type { Neighbours } from './neighbours.ts'
import type { LabelProgram } from './program-labels.ts'
import { traefikPorts } from './traefik-labels.ts'

export interface AddressRules {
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
export interface Endpoint extends ExposedPort {
  metadata: Metadata
  /** '' is the node's address. */
  address: string
  reachablePort: number
  /** The addresses of both families, when the container has both in one network. */
  dualStack: { ipv4: string; ipv6: string } | undefined
  /** Where containers of the private network reach a port that is published, too. */
  privateAddress: string | undefined
  addressRule: string
  /** Index among the bindings of a port that is published several times. */
  binding: number
  /** The port was published, which implies that a program listens there. Other ports are known from the image. */
  isPublished: boolean
  /** The port is known from `bareExposed` alone. Names by image do not count it, or an upgrade would change them. */
  isBare?: boolean
  /** Why clients on other hosts would not reach this container there. */
  unreachable: string | undefined
}

interface ContainerEndpoints {
  /** Includes ports that settings ignore: their number decides whether service names get the port as a suffix. */
  endpoints: Endpoint[]
  /** Why ports have no address. */
  warnings: string[]
}

/** Ranges of this many ports or more would keep the agent busy for minutes, and are no services under any scheme. */
const hugeRangeMin = 1000

export function endpointsOf(container: Container, neighbours: Neighbours, rules: AddressRules): ContainerEndpoints {
  const holder = neighbours.networkHolderOf(container)
  if (container.networkMode === 'none' || holder === undefined || !holder.state.running)
    return { endpoints: [], warnings: [] }
  const warnings = new Set<string>()
  const place: EndpointContext = {
    container,
    holder,
    rules,
    gateways: neighbours.gateways,
    warn: (text) => warnings.add(text),
  }
  const endpoints = withoutHugeRanges(portsOf(place), place).flatMap(({ range, ...exposed }) => {
    const metadata = metadataOf(container, exposed, rules.prefix)
    const found =
      holder.networkMode === 'host' ? hostNetworkEndpoints(place, exposed) : bridgeEndpoints(place, exposed, metadata)
    if (typeof found === 'string') warnings.add(found)
    return typeof found === 'string'
      ? []
      : found.map((each) => ({
          ...withAddressOverride(place, { ...exposed, ...each }, metadata),
          ...(range && { unreachable: range }),
        }))
  })
  return { endpoints, warnings: [...warnings] }
}

/** Replaces each huge range by its first port, with the reason why it is no service. Ports with own names stay. */
function withoutHugeRanges(
  ports: ExposedPort[],
  { container, rules }: EndpointContext,
): (ExposedPort & { range?: string })[] {
  const ranges = portRanges(ports, hugeRangeMin)
  if (ranges.length === 0) return ports
  const named = new Set(namedPorts(container, rules.prefix).map(({ port }) => port))
  const dropped = new Set(ranges.flat().filter(({ port }) => !named.has(port)))
  const firsts = new Map(ranges.map((range) => [range.find((port) => dropped.has(port)), range]))
  return ports.flatMap((port) => {
    const range = firsts.get(port)
    if (range === undefined) return dropped.has(port) ? [] : port
    return { ...port, range: rangeReason(range, rules.prefix, port) }
  })
}

interface EndpointContext {
  container: Container
  /** The container that owns the network: another one with `--network=container:…`, else `container` itself. */
  holder: Container
  rules: AddressRules
  gateways: ReadonlySet<string>
  warn(warning: string): void
}

type EndpointAddress = Pick<Endpoint, 'address' | 'reachablePort' | 'addressRule'> &
  Partial<Pick<Endpoint, 'dualStack' | 'privateAddress' | 'binding' | 'isPublished' | 'unreachable'>>

function hostNetworkEndpoints({ rules }: EndpointContext, { port }: ExposedPort): EndpointAddress[] {
  // In the host's network every exposed port is a port of the host.
  if (rules.internal)
    return [{ address: '', reachablePort: port, addressRule: "the node's, for it has the host's network" }]
  return [{ ...addressOfHost(rules), reachablePort: port }]
}

/** A string is the reason why the port has no address although its settings ask for one. */
function bridgeEndpoints(
  { container, holder, rules, gateways }: EndpointContext,
  exposed: ExposedPort,
  { values }: Metadata,
): EndpointAddress[] | string {
  const wanted =
    values.get('network') || (rules.internal ? (proxyNetwork(container, rules) ?? rules.network) : undefined)
  const bindings = bindingsOf(holder, exposed)
  const inside = rules.internal || wanted !== undefined
  const privateNetwork = holder.networks.find(isPrivateNetwork)
  if (!inside && bindings.length > 0) {
    // Each host has a loopback and a docker0 of its own, so that clients elsewhere would reach themselves.
    const isOwn = (address: string) => isLoopback(address) || address === rules.bridgeAddress || gateways.has(address)
    const hostAddress = rules.ip ?? rules.hostAddress
    const isOnlyHere = ({ address }: Binding) => isOwn(address) && address !== hostAddress && !isLoopback(hostAddress)
    const first = bindings.find((binding) => !isOnlyHere(binding)) ?? (bindings[0] as Binding)
    return (isTrue(values.get('all_bindings')) ? bindings : [first]).map((published, binding) => ({
      ...(published.address === ''
        ? addressOfHost(rules)
        : { address: published.address, addressRule: 'it is published at this address' }),
      reachablePort: published.port,
      privateAddress: privateNetwork?.address,
      binding,
      isPublished: true,
      unreachable: isOnlyHere(published)
        ? `it is published at ${published.address}, which only this host reaches; ${rules.prefix}IP gives it another address`
        : undefined,
    }))
  }
  if (!inside && privateNetwork !== undefined) {
    const addressRule = `its address in the private network ${privateNetwork.name}`
    return [{ address: privateNetwork.address, reachablePort: exposed.port, addressRule }]
  }
  if (!inside && holder === container) return []
  const network = networkOf(holder, wanted)
  if (network === undefined) {
    // An address from a label works without a network.
    if (addressFromLabel(container, rules) !== undefined)
      return [{ address: '', reachablePort: exposed.port, addressRule: '' }]
    return wanted === undefined ? [] : `it is not in the network ${wanted}`
  }
  const { name, address: ipv4, address6: ipv6 } = network
  const address = (rules.ipv6 && ipv6) || ipv4 || ipv6
  const whose = holder === container ? 'its address' : `the address of ${holder.name}, whose network it shares,`
  const dualStack = ipv4 !== '' && ipv6 !== '' ? { ipv4, ipv6 } : undefined
  // The port stays in the list, since the names of images depend on the number of ports.
  const unreachable = inside ? undefined : `${holder.name}, whose network it shares, does not publish it`
  const addressRule = `${whose} in the network ${name}`
  return [
    { address, reachablePort: exposed.port, dualStack, addressRule, isPublished: bindings.length > 0, unreachable },
  ]
}

function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1'
}

function addressOfHost({ ip, hostAddress }: AddressRules): Pick<Endpoint, 'address' | 'addressRule'> {
  if (ip !== undefined) return { address: ip, addressRule: 'the option -ip' }
  return { address: hostAddress, addressRule: "the host's address, as the agent has it" }
}

/** An address from a setting (`SERVICE_IP`) or from the label of `-useIpFromLabel` overrides the computed one. */
function withAddressOverride(
  { container, rules, warn }: EndpointContext,
  found: ExposedPort & EndpointAddress,
  metadata: Metadata,
): Endpoint {
  const endpoint: Endpoint = {
    dualStack: undefined,
    privateAddress: undefined,
    binding: 0,
    isPublished: false,
    unreachable: undefined,
    ...found,
    metadata,
  }
  const at = (address: string, addressRule: string) => ({
    ...endpoint,
    address,
    addressRule,
    dualStack: undefined,
    unreachable: undefined,
  })
  const said = metadata.values.get('ip')
  // `0.0.0.0` is meant for the program, as the address to listen at.
  const host = said && !['0.0.0.0', '::'].includes(said) ? hostIn(said) : undefined
  if (host !== undefined) return at(host, `${rules.prefix}IP`)
  if (said)
    warn(
      `${rules.prefix}IP ${typedHost(said).mistake ?? `must be an address that others reach, got "${said}"`}; it is left out`,
    )
  const label = addressFromLabel(container, rules)
  return label === undefined ? endpoint : at(label, `the label ${rules.ipLabel}`)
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

/** The wanted network; without one, the network the container was started in, else the first by name with an address. */
function networkOf({ networkMode, networks }: Container, wanted: string | undefined): Network | undefined {
  const candidates = networks.filter(({ address, address6 }) => address !== '' || address6 !== '')
  const named = (which: string) => candidates.find(({ name, id }) => name === which || id === which)
  if (wanted !== undefined) return named(wanted)
  return named(networkMode) ?? candidates[0]
}

function bindingsOf(holder: Container, { port, protocol }: ExposedPort): readonly Binding[] {
  return holder.published.find((each) => each.port === port && each.protocol === protocol)?.bindings ?? []
}

/** Exposed and published ports, or else those that labels and settings name, sorted by port, then protocol. */
function portsOf({ container, holder, rules }: EndpointContext): ExposedPort[] {
  const { exposed, published, labels } = container
  const named: ExposedPort[] = []
  if (exposed.length + published.length === 0) {
    if (rules.labels.has('traefik')) named.push(...traefikPorts(labels))
    const hasNoPublishing = holder.networkMode === 'host' || holder !== container
    if (named.length === 0 && hasNoPublishing) named.push(...namedPorts(container, rules.prefix))
  }
  const ports = new Map<string, Pick<Endpoint, 'port' | 'protocol' | 'isBare'>>()
  for (const port of container.bareExposed ?? []) ports.set(`${port}/tcp`, { port, protocol: 'tcp', isBare: true })
  for (const { port, protocol } of [...exposed, ...published, ...named])
    ports.set(`${port}/${protocol}`, { port, protocol })
  return [...ports.values()].sort((one, other) => one.port - other.port || (one.protocol < other.protocol ? -1 : 1))
}
