/**
 * The endpoint of Traefik's HTTP provider, which has the placeholder certificate. Traefik asks every second, and each request advances
 * the orders. Nothing is therefore held back for a Traefik that does not ask.
 */
import { createServer, type Server } from 'node:http'
import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from 'registry/client'
import { entryNotices } from 'registry/entry-point'
import type { Index, Millis } from 'registry/model'
import type { ProxyAddress } from '../proxy-request.ts'
import { routedServices } from '../routed-services.ts'
import { checkSite } from '../site-checks.ts'
import { CertificateOrders, type OrderIo } from './certificate-orders.ts'
import { type NameNetwork, nameTarget } from './name-target.ts'
import { type OrderingRouter, orderingRouters } from './ordering-routers.ts'
import { createPlaceholder, type Placeholder, servedCertificate } from './placeholders.ts'

interface ProviderOptions extends Pick<OrderIo, 'clock' | 'log'> {
  client: Client
  /** The HTTPS port of this host's Traefik. */
  proxy: ProxyAddress
  network: NameNetwork
}

/** Also in `scripts/installer/join/traefik.ts`. No router leads to this port. */
export const providerPort = 8082
/** The result of a slower step goes into a later response. */
const stepWait: Millis = 500

export function placeholderProvider({ client, proxy, network, clock, log }: ProviderOptions): Server {
  const catalog = new CatalogReader(client)
  const orders = new CertificateOrders({
    clock,
    log,
    routers: (needsHealth) => catalog.routers(needsHealth),
    servedCertificate: (name) => servedCertificate(proxy, name),
    hasRoute: (url) => hasRoute(proxy, url),
    nameTarget: (name) => nameTarget(name, network),
  })
  // A new placeholder for the same names would be a change of Traefik's configuration.
  let current: { names: string[]; placeholder: Promise<Placeholder> } | undefined
  async function configuration(): Promise<object> {
    const names = orders.heldNames
    if (names.length === 0 || catalog.hasTlsStore) return {}
    if (current === undefined || `${names}` !== `${current.names}`)
      current = { names, placeholder: createPlaceholder(names, Date.now()) }
    return { tls: { stores: { default: { defaultCertificate: await current.placeholder } } } }
  }
  return createServer(async (_, response) => {
    // A step fails only without the agent, which the other loops of the sidecar report.
    await Promise.race([orders.step().catch(() => {}), pause(stepWait)])
    response.setHeader('Content-Type', 'application/json')
    response.end(JSON.stringify(await configuration()))
  })
}

async function hasRoute({ host, port }: ProxyAddress, url: string): Promise<boolean> {
  const conditions = await checkSite({ url, service: '', setting: '' }, { host, http: port, https: port }, Date.now())
  return !conditions.some(({ kind }) => kind === entryNotices.route)
}

/** Needs one request while the catalog's services are unchanged. */
class CatalogReader {
  /** Whether the labels of a container define a TLS store. Traefik drops a store that two providers define. */
  hasTlsStore = false
  readonly #client: Client
  #known: { index: Index; routers: Map<string, OrderingRouter> } | undefined

  constructor(client: Client) {
    this.#client = client
  }

  async routers(needsHealth: boolean): Promise<Map<string, OrderingRouter>> {
    const { value, index } = await this.#client.catalog.services({ stale: true })
    this.hasTlsStore = Object.values(value).some((tags) => tags.some((tag) => /^traefik\.tls\.stores\./i.test(tag)))
    if (needsHealth || this.#known?.index !== index) {
      const services = await routedServices(this.#client)
      this.#known = { index, routers: orderingRouters(services.flatMap(({ instances }) => instances)) }
    }
    return this.#known.routers
  }
}
