/**
 * Tags for Traefik's Consul catalog provider, from the labels that its Docker provider reads. Both understand the same keys, with two
 * differences. The Docker provider sees a container with all its ports; in the catalog each port is an instance of its own, and gets
 * the routers and services that lead to it. And labels name ports of the container, while the catalog has the ports that other hosts
 * reach: a service without a port gets the port of its instance, so the label is passed on with an empty value.
 *
 * Traefik skips a service of the catalog on all hosts if one instance has a switch that it cannot read; such a container gets no tags.
 */
import { typedText } from 'registry/typed-values'
import { byPortAndProtocol, type Container, type ExposedPort, portText } from '../docker/container.ts'

/** A port of a container that is registered, with the port under which clients reach it. */
export interface RegisteredPort extends ExposedPort {
  reachablePort: number
}

/** Ports that labels name. Traefik's Docker provider needs no others, so images for it may expose none. */
export function traefikPorts(labels: Container['labels']): ExposedPort[] {
  const numbers = Object.keys(labels).flatMap((key) => {
    const [element] = key.startsWith(prefix) ? elementOf(key, labels[key] as string) : []
    if (element?.kind !== 'services') return []
    const port = Number(settingOf([element], 'loadbalancer.server.port'))
    return Number.isInteger(port) && port > 0 && port <= 65535
      ? [{ containerPort: port, protocol: transportOf(element.protocol) }]
      : []
  })
  return [...new Map(numbers.map((port) => [portText(port), port])).values()]
}

interface TraefikTags {
  tagsOf: (port: ExposedPort) => string[]
  /** Labels that have no effect, with the reason. */
  warnings: string[]
  /** The container is a site without a port that other hosts reach, as is usual behind its own host's Traefik. */
  isLocalSite: boolean
}

type Protocol = 'http' | 'tcp' | 'udp'

/** `traefik.<protocol>.<kind>.<name>.<property>` */
interface ElementLabel {
  key: string
  /** The key without the property. */
  element: string
  protocol: Protocol
  kind: string
  /** The name in lower case, as Traefik compares names without regard to case. */
  name: string
  property: string
  value: string
}

const prefix = 'traefik.'
const switchPattern = /^traefik\.(enable|consulcatalog\.(?:canary|connect))$/i
const elementPattern = /^traefik\.(http|tcp|udp)\.([^.]+)\.([^.]+)\.(.+)$/i

/** The only tag of a container that Traefik is not to serve. */
export const hiddenTag = 'traefik.enable=false'

export const isRoutingTag = (tag: string): boolean => tag !== hiddenTag && tag.startsWith(prefix)

const addressTagPrefix = 'rollcall.address='

export const isAddressTag = (tag: string): boolean => tag.startsWith(addressTagPrefix)

/**
 * With `watch`, Traefik reads the catalog again only when the checks, or the names and tags of the services, have changed.
 * The address tag is unique, so Traefik also notices when an instance starts, stops or changes its address.
 * A canary gets no such tag, because Traefik names the service of a canary after a hash of all tags.
 */
export function withAddressTag(tags: string[], authority: string): string[] {
  const isCanary = tags.some((tag) => tag.toLowerCase() === 'traefik.consulcatalog.canary=true')
  return tags.some(isRoutingTag) && !isCanary ? [...tags, addressTagPrefix + authority] : tags
}

/**
 * @param ports the container's registered ports
 * @param namesServices routers without a service get one of their own. Otherwise Traefik gives them all instances of the catalog's
 * service, which may be those of other sites. All hosts of a cluster have to agree on it: Traefik drops a router that has two services
 */
export function traefikTags(
  labels: Container['labels'],
  ports: readonly RegisteredPort[],
  namesServices = false,
): TraefikTags {
  const tags = new Map<string, string[]>()
  const warnings: string[] = []
  const result = { tagsOf: (port: ExposedPort) => tags.get(portText(port)) ?? [], warnings, isLocalSite: false }
  const own = Object.keys(labels)
    .filter((key) => key.startsWith(prefix))
    .sort()
  const switches: string[] = []
  for (const key of own.filter((each) => switchPattern.test(each))) {
    const value = goBoolean(typedText(labels[key] as string))
    if (value === undefined) {
      warnings.push(`its Traefik labels have no effect: ${key} must be true or false, got "${labels[key]}"`)
      return result
    }
    switches.push(`${key.toLowerCase()}=${value}`)
  }
  if (switches.includes(hiddenTag)) {
    for (const port of ports) tags.set(portText(port), [hiddenTag])
    return result
  }
  const elements = own.flatMap((key) => elementOf(key, labels[key] as string))
  if (elements.length === 0 && !switches.includes('traefik.enable=true')) return result
  const first = lowestPort(ports, 'http') ?? lowestPort(ports, 'udp')
  if (first === undefined) return { ...result, isLocalSite: true }
  const claims = (['http', 'tcp', 'udp'] as const).flatMap((protocol) => {
    const section = elements.filter((element) => element.protocol === protocol)
    return section.length === 0
      ? []
      : claimsOf(namesServices ? withService(section) : section, ports, protocol, warnings)
  })
  const certificates = own.filter((key) => /^traefik\.tls\./i.test(key)).map((key) => `${key}=${labels[key]}`)
  // Without routers and services Traefik makes a router by its default rule.
  for (const port of elements.length === 0 ? [first] : claims.map((claim) => claim.port)) {
    const claimed = claims.filter((claim) => claim.port === port).flatMap((claim) => claim.tags)
    tags.set(portText(port), [...switches, ...claimed.sort(), ...certificates])
  }
  return result
}

/** Adds a service named after the first router that needs one: a site's containers may be in any projects. */
function withService(section: readonly ElementLabel[]): readonly ElementLabel[] {
  const routers = Map.groupBy(ofKind(section, 'routers'), ({ name }) => name)
  const [router] = [...routers.values()].find((labels) => !settingOf(labels, 'service')) ?? []
  if (router === undefined || ofKind(section, 'services').length > 0) return section
  return [...section, ...elementOf(`traefik.${router.protocol}.services.${router.name}.loadbalancer.server.port`, '')]
}

/** The labels of one protocol that belong to one port. */
interface Claim {
  port: RegisteredPort
  tags: string[]
}

function claimsOf(
  elements: readonly ElementLabel[],
  ports: readonly RegisteredPort[],
  protocol: Protocol,
  warnings: string[],
): Claim[] {
  const first = lowestPort(ports, protocol)
  const services = Map.groupBy(ofKind(elements, 'services'), ({ name }) => name)
  const portOf = new Map<string, RegisteredPort>()
  for (const [name, service] of services) {
    const named = settingOf(service, 'loadbalancer.server.port')
    const port = named ? portNamed(ports, protocol, named) : first
    if (port !== undefined) portOf.set(name, port)
    else warnings.push(`traefik.${protocol}.services.${name} ${unreached(protocol, named)}`)
  }
  const routers: { labels: ElementLabel[]; service: string | undefined }[] = []
  for (const [name, labels] of Map.groupBy(ofKind(elements, 'routers'), (element) => element.name)) {
    const service = withoutProvider(settingOf(labels, 'service') ?? '').toLowerCase()
    if (service !== '' || services.size <= 1) {
      routers.push({ labels, service: service || services.keys().next().value })
    } else {
      const problem = `the router must specify one of the ${services.size} services`
      warnings.push(`traefik.${protocol}.routers.${name} has no effect: ${problem}`)
    }
  }
  // Traefik makes a router for an instance that has services and no router. So a service without a router goes where others are.
  const isRouted = (name: string) => routers.some(({ service }) => service === name)
  const home = [...portOf].find(([name]) => isRouted(name))?.[1] ?? portOf.values().next().value ?? first
  const claims: Claim[] = []
  for (const [name, port] of portOf) {
    const labels = services.get(name) as ElementLabel[]
    const instance = isRouted(name) ? port : (home as RegisteredPort)
    const location = instance === port ? '' : port.reachablePort
    const tags = serviceTags(labels, port, ports, protocol, warnings)
    claims.push({ port: instance, tags: [...tags, `${labels[0]?.element}.loadbalancer.server.port=${location}`] })
  }
  for (const { labels, service } of routers) {
    const port = service !== undefined && services.has(service) ? portOf.get(service) : home
    if (port !== undefined) claims.push({ port, tags: labels.map(tagOf) })
    // Otherwise its service has the warning.
    else if (services.size === 0) {
      warnings.push(`traefik.${protocol}.routers.${labels[0]?.name} ${unreached(protocol)}`)
    }
  }
  // Middlewares and other elements that routers name go with each port: Traefik drops everything of a failing instance.
  const others = elements.filter(({ kind }) => !['services', 'routers'].includes(kind)).map(tagOf)
  const claimed = new Set(claims.length > 0 ? claims.map(({ port }) => port) : home && [home])
  return others.length === 0 ? claims : [...claims, ...[...claimed].map((port) => ({ port, tags: others }))]
}

function unreached(protocol: Protocol, port = ''): string {
  const text = `${transportOf(protocol)} port${port === '' ? '' : ` ${port}`}`
  return `has no effect, because other hosts cannot reach ${port === '' ? 'any ' : ''}${text} of this container; publish the port`
}

/** The options of a service, without its own port. */
function serviceTags(
  service: readonly ElementLabel[],
  port: RegisteredPort,
  ports: readonly RegisteredPort[],
  protocol: Protocol,
  warnings: string[],
): string[] {
  const named = settingOf(service, healthCheckPort)
  const checked = named ? portNamed(ports, protocol, named) : port
  if (checked === undefined) {
    warnings.push(
      `Traefik cannot check the health of this container, because other hosts cannot reach its port ${named}`,
    )
  }
  return service.flatMap((label) => {
    const property = label.property.toLowerCase()
    if (property === 'loadbalancer.server.port') return []
    if (!property.startsWith('loadbalancer.healthcheck.')) return tagOf(label)
    if (checked === undefined || (property === healthCheckPort && checked === port)) return []
    return property === healthCheckPort ? `${label.key}=${checked.reachablePort}` : tagOf(label)
  })
}

const healthCheckPort = 'loadbalancer.healthcheck.port'

function elementOf(key: string, value: string): ElementLabel[] {
  const [, protocol, kind, name, property] = elementPattern.exec(key) ?? []
  if (!protocol || !kind || !name || !property) return []
  const lower = (text: string) => text.toLowerCase()
  const element = key.slice(0, -property.length - 1)
  return [
    { key, element, protocol: lower(protocol) as Protocol, kind: lower(kind), name: lower(name), property, value },
  ]
}

function ofKind(elements: readonly ElementLabel[], kind: string): ElementLabel[] {
  return elements.filter((element) => element.kind === kind)
}

/** @param property in lower case */
function settingOf(labels: readonly ElementLabel[], property: string): string | undefined {
  return labels.find((label) => label.property.toLowerCase() === property)?.value.trim()
}

function tagOf({ key, property, value }: ElementLabel): string {
  return `${key}=${/(^|\.)(service|middlewares)$/i.test(property) ? withoutProvider(value) : value}`
}

/** `auth@docker` is in the catalog now. A name without a provider is looked up in the one that has the router. */
function withoutProvider(names: string): string {
  return names.replace(/@(docker|swarm)(?=\s*(,|$))/g, '')
}

function lowestPort(ports: readonly RegisteredPort[], protocol: Protocol): RegisteredPort | undefined {
  return ports.filter((port) => carries(port, protocol)).sort(byPortAndProtocol)[0]
}

function portNamed(ports: readonly RegisteredPort[], protocol: Protocol, text: string): RegisteredPort | undefined {
  return ports.find((port) => carries(port, protocol) && String(port.containerPort) === text)
}

function carries(port: ExposedPort, protocol: Protocol): boolean {
  return port.protocol === transportOf(protocol)
}

function transportOf(protocol: Protocol): 'tcp' | 'udp' {
  return protocol === 'udp' ? 'udp' : 'tcp'
}

/** The spellings that Traefik understands: with others, its Docker provider does not serve the container either. */
function goBoolean(text: string): boolean | undefined {
  if (['1', 't', 'T', 'TRUE', 'true', 'True'].includes(text)) return true
  return ['0', 'f', 'F', 'FALSE', 'false', 'False'].includes(text) ? false : undefined
}
