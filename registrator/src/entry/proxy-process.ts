/** Traefik's sidecar, in a network that only the two containers share. Only the entry hook needs a quorum. */
import { nextIndex } from 'registry/client'
import { entryMeta, entryNotices, entryService, proxyContainer } from 'registry/entry-point'
import type { Millis } from 'registry/model'
import { type Condition, NoticeDebouncer } from 'registry/notice-debouncer'
import { roleOf } from './active-host.ts'
import { hostNetwork } from './certificates/name-target.ts'
import { placeholderProvider, providerPort } from './certificates/placeholder-provider.ts'
import { challengeRelay, relayPort } from './challenge-relay.ts'
import { type EntryContext, repeat, watchWait } from './context.ts'
import { DeployedSites } from './deployed-sites.ts'
import { fallbackPages, fallbackPort } from './fallback-pages.ts'
import { runHook, saveHookResult } from './hook.ts'
import { type ProxyAddress, ProxyHealth } from './proxy-request.ts'
import { register } from './registration.ts'
import { rejectedRouters, type TraefikApi } from './rejected-routers.ts'
import { checkSite, findSites } from './site-checks.ts'

interface ProxySettings {
  hasHttps: boolean
  /** The path of the entry hook. */
  hook: string | undefined
  /** Undefined if the sidecar cannot use Traefik's API. */
  api: Pick<TraefikApi, 'basePath' | 'resolvers'> | undefined
}

const ownProxy: ProxyAddress = { host: proxyContainer, port: 80 }
const ownSecureProxy: ProxyAddress = { host: proxyContainer, port: 443 }
const healthInterval: Millis = 1_000
const reportInterval: Millis = 10_000
const siteIntervals = { usual: 15_000, afterFailure: 3_000 }
/** A site must fail twice in a row. */
const siteGracePeriod: Millis = 2_000
/** After a partition, the address could otherwise stay with a host that is no longer active. */
const hookIntervals = { usual: 60_000, afterFailure: 10_000 }
const checkId = `service:${entryService}`

export async function runProxyCompanion(context: EntryContext, settings: ProxySettings): Promise<void> {
  const companion = new ProxyCompanion(context, settings)
  challengeRelay(() => companion.proxies).listen(relayPort)
  const clock = (): Millis => performance.now()
  placeholderProvider({ ...context, clock, proxy: ownSecureProxy, network: hostNetwork }).listen(providerPort)
  const sites = new DeployedSites(context.client, clock)
  fallbackPages(sites).listen(fallbackPort)
  void repeat(context, 'read the deployed sites', () => sites.refresh().then(() => siteIntervals.usual))
  // The loops may be waiting for a response or for the hook.
  void companion.run()
  await new Promise((resolve) => context.signal.addEventListener('abort', resolve))
  // Another host then runs the hook at once.
  if (settings.hook) await context.client.agent.updateCheck(checkId, 'critical', 'The host is stopping').catch(() => {})
}

class ProxyCompanion {
  readonly #context: EntryContext
  readonly #settings: ProxySettings
  readonly #health = new ProxyHealth(ownProxy)
  readonly #debouncer = new NoticeDebouncer(siteGracePeriod)
  /** Only remembers when each reported condition has begun. */
  readonly #startTimes = new NoticeDebouncer(0)
  readonly #routerDebouncer = new NoticeDebouncer(siteGracePeriod)
  #otherProxies: ProxyAddress[] = []
  #siteConditions: Condition[] = []
  #routerConditions: Condition[] = []
  /** null until the catalog has been read: the claim of the previous process may still count. */
  #claim: string | undefined | null = null
  #hookFailure: string | undefined
  #hookDueAt: Millis = 0
  #reported = { state: '', at: 0 }

  constructor(context: EntryContext, settings: ProxySettings) {
    this.#context = context
    this.#settings = settings
  }

  get proxies(): ProxyAddress[] {
    return [ownProxy, ...this.#otherProxies]
  }

  run(): Promise<unknown> {
    const context = this.#context
    const { hook, api, hasHttps } = this.#settings
    const indexes = { proxies: 0, role: 0 }
    return Promise.all([
      repeat(context, 'report to the agent', async () => {
        await this.#health.check()
        await this.#report()
        return healthInterval
      }),
      repeat(context, 'find the other proxies', async () => {
        const { value, index } = await context.client.catalog.service(entryService, {
          stale: true,
          index: indexes.proxies,
          wait: watchWait,
        })
        indexes.proxies = nextIndex(indexes.proxies, index)
        this.#otherProxies = value.flatMap(({ Node, Address }) =>
          Node === context.host ? [] : { host: Address, port: 80 },
        )
        return 0
      }),
      repeat(context, 'check the sites', () => this.#checkSites()),
      api && repeat(context, 'check the routers', () => this.#checkRouters({ ...ownProxy, ...api, hasHttps })),
      hook &&
        repeat(context, 'choose the host that runs the entry hook', async () => {
          indexes.role = await this.#followRole(hook, indexes.role)
          return 0
        }),
    ])
  }

  /** A site's failure is reported only after a second check has confirmed the failure. */
  async #checkSites(): Promise<Millis> {
    const { client } = this.#context
    const ports = {
      host: ownProxy.host,
      http: ownProxy.port,
      https: this.#settings.hasHttps ? ownSecureProxy.port : undefined,
    }
    const sites = this.#health.isUp ? await findSites(client) : []
    const found = (await Promise.all(sites.map((site) => checkSite(site, ports, Date.now())))).flat()
    this.#siteConditions = this.#debouncer.update(found, performance.now(), Date.now())
    const isUnsettled = !this.#health.isUp || found.some(({ kind }) => kind === entryNotices.site)
    return siteIntervals[isUnsettled ? 'afterFailure' : 'usual']
  }

  async #checkRouters(api: TraefikApi): Promise<Millis> {
    const found = this.#health.isUp ? await rejectedRouters(this.#context.client, api) : []
    this.#routerConditions = this.#routerDebouncer.update(found, performance.now(), Date.now())
    return siteIntervals[found.length > 0 ? 'afterFailure' : 'usual']
  }

  async #report(): Promise<void> {
    const { client, signal } = this.#context
    const { isUp } = this.#health
    const conditions = [
      ...(isUp ? [...this.#siteConditions, ...this.#routerConditions] : [{ kind: entryNotices.proxy }]),
      ...(this.#hookFailure ? [{ kind: entryNotices.hook, reason: this.#hookFailure }] : []),
    ]
    const state = JSON.stringify([conditions, this.#claim])
    const now = performance.now()
    if (signal.aborted || (state === this.#reported.state && now - this.#reported.at < reportInterval)) return
    const registered = async () => (await client.agent.services()).value[entryService]?.Meta?.[entryMeta.activeSince]
    const claim = this.#claim === null ? await registered() : this.#claim
    const { hook, hasHttps } = this.#settings
    const Meta = {
      ...(hasHttps && { [entryMeta.hasHttps]: 'yes' }),
      ...(hook && { [entryMeta.hasHook]: 'yes', ...(claim && { [entryMeta.activeSince]: claim }) }),
    }
    const status = isUp ? 'passing' : 'critical'
    await register(client, {
      Name: entryService,
      Port: 80,
      Meta,
      Check: { Name: 'Traefik', TTL: '40s', Status: status },
    })
    await client.agent.updateCheck(checkId, status, isUp ? 'Traefik responds' : 'Traefik does not respond')
    await client.agent.tellNotices('entry', this.#startTimes.update(conditions, now, Date.now()))
    this.#reported = { state, at: now }
  }

  /** A consistent read proves that this host reaches a quorum. @returns the index for the next call */
  async #followRole(hook: string, before: number): Promise<number> {
    const { client, host, log } = this.#context
    const { value, index } = await client.health.service(entryService, { consistent: true, index: before, wait: 2_000 })
    const { claim, isActive } = roleOf(host, value, index)
    const hasChanged = claim !== this.#claim
    this.#claim = claim
    if (hasChanged) await this.#report()
    if (!isActive) {
      this.#hookDueAt = 0
      this.#hookFailure = undefined
      const isOtherActive = value.some(({ Node }) => roleOf(Node.Node, value, index).isActive)
      if (isOtherActive) await saveHookResult()
    } else if (performance.now() >= this.#hookDueAt) {
      if (this.#hookDueAt === 0) log('info', 'this host is now the active entry host; running the entry hook')
      this.#hookFailure = await runHook(hook)
      if (this.#hookFailure) log('error', `the entry hook ${this.#hookFailure}`)
      this.#hookDueAt = performance.now() + hookIntervals[this.#hookFailure ? 'afterFailure' : 'usual']
      await saveHookResult(this.#hookFailure)
    }
    return nextIndex(before, index)
  }
}
