/**
 * Traefik 3's configuration for a catalog, by the rules of its Consul catalog provider (`pkg/provider/consulcatalog`):
 * it reads the names of all services with their tags, then the instances of each, and merges what the tags of the
 * instances say. Middlewares, certificates and entry points have no part in this.
 */

interface Router {
  rule: string
  service: string
}

/** Routers and services by protocol. */
export interface TraefikConfiguration {
  http: { routers: Record<string, Router>; servers: Record<string, string[]> }
  tcp: { routers: Record<string, Router>; servers: Record<string, string[]> }
  udp: { routers: Record<string, Router>; servers: Record<string, string[]> }
}

interface Instance {
  Node: { Address: string }
  Service: { Service: string; Address: string; Port: number; Tags: string[] }
  Checks: { Status: string }[]
}

type Labels = ReadonlyMap<string, string>
type Element = Record<string, string>

/** @param get parsed response of an agent to a GET of this path */
export async function traefikConfiguration(
  get: (path: string) => unknown,
  exposedByDefault = false,
): Promise<TraefikConfiguration> {
  const merged = { routers: new Map<string, string>(), servers: new Map<string, string[]>(), options: new Map() }
  const conflicts = new Set<string>()
  const add = <Value>(values: Map<string, Value>, key: string, value: Value) => {
    if (JSON.stringify(values.get(key) ?? value) !== JSON.stringify(value)) conflicts.add(key)
    values.set(key, value)
  }
  const names = (await get('/v1/catalog/services')) as Record<string, string[]>
  for (const [name, tags] of Object.entries(names)) {
    if (!isEnabled(labelsOf(tags), exposedByDefault)) continue
    const query = exposedByDefault ? '' : '?tag=traefik.enable%3Dtrue'
    for (const instance of (await get(`/v1/health/service/${name}${query}`)) as Instance[]) {
      const labels = labelsOf(instance.Service.Tags)
      const isHealthy = instance.Checks.every(({ Status }) => Status === 'passing' || Status === 'warning')
      if (!isHealthy || !isEnabled(labels, exposedByDefault)) continue
      const others = ['tcp', 'udp'].filter((protocol) => hasKeys(labels, `traefik.${protocol}.`))
      for (const protocol of others.length === 0 || hasKeys(labels, 'traefik.http.') ? [...others, 'http'] : others) {
        const { routers, services } = configurationOf(instance, labels, protocol)
        for (const [id, router] of routers) add(merged.routers, `${protocol} ${id}`, JSON.stringify(router))
        for (const [id, { server, ...options }] of services) {
          const key = `${protocol} ${id}`
          add(merged.options, key, options)
          merged.servers.set(key, [...(merged.servers.get(key) ?? []), server as string])
        }
      }
    }
  }
  const of = <Value>(values: Map<string, Value>, protocol: string) =>
    [...values]
      .filter(([key]) => key.startsWith(`${protocol} `) && !conflicts.has(key))
      .map(([key, value]) => [key.slice(protocol.length + 1), value] as const)
  const section = (protocol: string) => ({
    routers: Object.fromEntries(of(merged.routers, protocol).map(([key, text]) => [key, JSON.parse(text) as Router])),
    servers: Object.fromEntries(of(merged.servers, protocol)),
  })
  return { http: section('http'), tcp: section('tcp'), udp: section('udp') }
}

function configurationOf({ Node, Service }: Instance, labels: Labels, protocol: string) {
  const name = Service.Service.split(/[^\p{L}\p{N}]+/u)
    .filter((part) => part !== '')
    .join('-')
  const services = elementsOf(labels, `traefik.${protocol}.services.`)
  if (services.size === 0) services.set(name, {})
  for (const service of services.values()) {
    const { [`${balancer}.server.port`]: port, [`${balancer}.server.scheme`]: scheme } = service
    const address = Service.Address || Node.Address
    const place = `${address.includes(':') ? `[${address}]` : address}:${port || Service.Port}`
    for (const key of ['port', 'scheme']) delete service[`${balancer}.server.${key}`]
    service.server = protocol === 'http' ? `${scheme || 'http'}://${place}` : place
  }
  const routers = elementsOf(labels, `traefik.${protocol}.routers.`)
  if (protocol === 'http' && routers.size === 0 && services.size === 1) routers.set(name, {})
  for (const [id, router] of routers) {
    if (!router.service && services.size > 1) routers.delete(id)
    router.service ||= services.keys().next().value as string
    if (protocol === 'http') router.rule ||= `Host(\`${name}\`)`
  }
  return { routers, services }
}

const balancer = 'loadbalancer'

/** Settings of each router or service by its name; keys in lower case. */
function elementsOf(labels: Labels, prefix: string): Map<string, Element> {
  const elements = new Map<string, Element>()
  for (const [key, value] of labels) {
    if (!key.toLowerCase().startsWith(prefix)) continue
    const [name = '', ...property] = key.slice(prefix.length).split('.')
    elements.set(name, { ...elements.get(name), [property.join('.').toLowerCase()]: value })
  }
  return elements
}

function hasKeys(labels: Labels, prefix: string): boolean {
  return [...labels.keys()].some((key) => key.toLowerCase().startsWith(prefix))
}

/** A later tag of the same key counts. */
function labelsOf(tags: readonly string[]): Labels {
  return new Map(
    tags.flatMap((tag) => {
      const [, key, value] = /^(traefik[^=]*)=(.*)$/s.exec(tag) ?? []
      return key === undefined ? [] : [[key, value as string] as const]
    }),
  )
}

/** A switch that Traefik cannot read disables the service, too. */
function isEnabled(labels: Labels, byDefault: boolean): boolean {
  const value = labels.get('traefik.enable')
  return value === undefined ? byDefault : ['1', 't', 'T', 'TRUE', 'true', 'True'].includes(value)
}
