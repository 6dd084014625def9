/**
 * Tells why Traefik has no route for a request: the site lacks a container, or there is no such site. All reads work without a leader.
 *
 * A site is deployed while a container of a project or an instance in the catalog has its rule, even if that container is stopped or
 * its host has failed. In a handover, a move or a restore, no host may have such a container, so the site stays while its project changes.
 */
import type { Client } from 'registry/client'
import { lockPrefix } from 'registry/deployments'
import { siteName, sitesInTags } from 'registry/entry-point'
import type { Index, Millis } from 'registry/model'
import { ownershipPrefix, parseOwnership } from 'registry/ownership'
import { isReady, routedServices } from './routed-services.ts'

interface DeployedSite {
  /** Undefined for a site that only the catalog has. */
  project?: string | undefined
  /** A service with a ready instance, and the time at which its index was first seen. */
  ready?: { service: string; index: Index; since: Millis }
  /** The time at which the site was first found to be removed. */
  removedAt?: Millis
}

/** Visitors cause at most one read of all sites in this time. */
const listAgeMax: Millis = 2_000
/** The time in which a host reports a new container, and in which Traefik loads the container's route. */
const settlingTime: Millis = 5_000

export class DeployedSites {
  readonly #client: Client
  readonly #clock: () => Millis
  /** By `siteName`. Undefined until the agent has answered. */
  #sites: Map<string, DeployedSite> | undefined
  #reading: Promise<void> = Promise.resolve()
  #readingDueAt: Millis = Number.NEGATIVE_INFINITY

  constructor(client: Client, clock: () => Millis) {
    this.#client = client
    this.#clock = clock
  }

  /** Reads the sites, unless the last read is recent or still running. */
  refresh(): Promise<void> {
    if (this.#clock() < this.#readingDueAt) return this.#reading
    this.#readingDueAt = Number.POSITIVE_INFINITY
    this.#reading = this.#read().finally(() => {
      this.#readingDueAt = this.#clock() + listAgeMax
    })
    return this.#reading
  }

  /** Whether a request that has found no route belongs to a site without a container. True while the sites are not known. */
  async isUnavailable(host: string, path: string): Promise<boolean> {
    const refreshed = this.refresh().catch(() => {})
    // The visitors of a known site do not wait for the list.
    if (this.#sitesAt(host, path).length === 0) await refreshed
    if (this.#sites === undefined) return true
    const routed = await Promise.all(this.#sitesAt(host, path).map((site) => this.#isRouted(site)))
    return routed.includes(false)
  }

  #sitesAt(host: string, path: string): DeployedSite[] {
    return [...(this.#sites ?? [])].flatMap(([name, site]) =>
      name === host || (name.startsWith(`${host}/`) && `${host}${path}`.startsWith(name)) ? site : [],
    )
  }

  /** Whether Traefik must have the site's route. The request has then failed another condition of the rule, such as `Path` or `ClientIP`. */
  async #isRouted({ ready }: DeployedSite): Promise<boolean> {
    if (ready === undefined || this.#clock() - ready.since < settlingTime) return false
    const current = await this.#client.health.service(ready.service, { stale: true }).catch(() => undefined)
    return current?.index === ready.index
  }

  async #read(): Promise<void> {
    const projects = (await this.#client.operator.projects({ stale: true })).value
    const services = await routedServices(this.#client)
    const now = this.#clock()
    const sites = new Map<string, DeployedSite>()
    for (const { Name, URLs } of projects) for (const url of URLs) sites.set(siteName(url), { project: Name })
    for (const { name: service, index, instances } of services)
      for (const instance of instances)
        for (const name of sitesInTags(instance.Service.Tags ?? []).map(siteName)) {
          const former = this.#sites?.get(name)
          const site = sites.get(name) ?? { project: former?.project }
          const since = former?.ready?.index === index ? former.ready.since : now
          if (isReady(instance)) site.ready ??= { service, index, since }
          sites.set(name, site)
        }
    for (const [name, { project, removedAt }] of this.#sites ?? []) {
      if (sites.has(name)) continue
      if (removedAt === undefined && project !== undefined && (await this.#isChanging(project)))
        sites.set(name, { project })
      else if (now - (removedAt ?? now) < settlingTime) sites.set(name, { project, removedAt: removedAt ?? now })
    }
    this.#sites = sites
  }

  /** Whether a command has locked the project, or a host is taking over one of its units. */
  async #isChanging(project: string): Promise<boolean> {
    const { kv } = this.#client
    if ((await kv.get(lockPrefix + project, { stale: true })).value?.Session) return true
    const { value: units } = await kv.list(`${ownershipPrefix}${project}/`, { stale: true })
    return units.some(({ Value }) => parseOwnership(Buffer.from(Value ?? '', 'base64').toString())?.isStarting)
  }
}
