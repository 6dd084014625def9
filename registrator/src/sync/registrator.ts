/**
 * The registrator of one Docker engine: keeps the services at an agent in line with the engine's containers.
 *
 * The problem: containers come and go, events get lost, engine and agent restart at any time. Reacting to each event with
 * one registration would leave wrong services behind. So this is a reconciler (level-triggered): an event only marks its
 * container as changed and wakes the loop, which compares desired with actual services. From event to registration:
 *
 *     docker.ts            event stream of the engine
 *     container-watch.ts   inspects the changed containers, keeps the last known state of all
 *     service-sync.ts      one reconciliation; calls the three below
 *     desired-services.ts  containers and options → services that should be registered (pure)
 *     plan.ts              desired and registered services → steps (pure)
 *     execute-steps.ts     steps → requests to the agent
 *
 * This file decides when: at once after an event, every few seconds without one, with back-off after a failure. A second loop
 * sends the heartbeats of `-ttl`, a third the notices (`container-notices.ts`).
 * After a lost connection to the engine all containers are inspected again.
 */
import type { Millis } from 'registry/model'
import { Reconciler, type ReconcilerOptions } from 'registry/reconciler'
import { Metrics } from '../metrics.ts'
import { RegistryRefusal, ServiceSync, type SyncOptions, type SyncResult } from './service-sync.ts'

export interface RegistratorOptions extends SyncOptions {
  /** The interval between two reconciliations when no event arrives. */
  reconcileInterval: Millis
  /** The interval between two inspections of all containers; 0: only after a lost connection. */
  resync: Millis
  ttlRefresh: Millis
  random: ReconcilerOptions['random']
  /** Called when `isIdle` may have ended. */
  onActivity?: () => void
}

/** Permissions in Consul's notation. */
const tokenAdvice = 'CONSUL_HTTP_TOKEN must be a token with service:write, and also agent:read unless you pass -ip'

export class Registrator {
  readonly metrics = new Metrics()
  readonly #options: RegistratorOptions
  readonly #sync: ServiceSync
  readonly #reconciler: Reconciler
  readonly #heartbeat: Reconciler
  readonly #notices: Reconciler
  #now: Millis = 0
  #resyncAt: Millis | undefined
  readonly #startedAt: Millis
  #namingAskedAt: Millis = 0
  #failure: string | undefined

  constructor(options: RegistratorOptions) {
    this.#options = options
    this.#startedAt = options.clock()
    const { random, rules } = options
    this.#sync = new ServiceSync(options, this.metrics, () => this.#reconcileNow())
    this.#reconciler = new Reconciler({
      work: () => this.#reconcile(),
      every: options.reconcileInterval,
      backOffMin: 200,
      backOffMax: 1000,
      random,
      onFailure: (error) => this.#logFailure((error as Error).message),
      onIdle: () => this.#reconciler.tick(options.clock()),
    })
    this.#heartbeat = new Reconciler({
      work: () => this.#sync.sendHeartbeats(),
      every: rules.ttl > 0 ? options.ttlRefresh : Number.POSITIVE_INFINITY,
      backOffMin: 200,
      backOffMax: 2000,
      random,
      // The reconciler logs the agent's failure and registers services that the agent has lost.
      onFailure: () => this.#reconciler.wake(),
    })
    this.#notices = new Reconciler({
      work: () => this.#sync.tellNotices(),
      every: 1000,
      backOffMin: 2000,
      backOffMax: 30_000,
      random,
      onFailure: (error) => options.log('debug', `cannot send notices to the agent: ${(error as Error).message}`),
    })
  }

  /** Nothing is under way, so one `tick` in a second is enough. */
  get isIdle(): boolean {
    const isWaiting = this.#failure !== undefined || this.#sync.awaitsNaming
    return this.#sync.isQuiet && !isWaiting && this.#options.rules.ttl === 0
  }

  tick(now: Millis): void {
    const { resync, rules } = this.#options
    this.#now = now
    this.#sync.tick(now)
    this.#resyncAt ??= now + resync
    if (resync > 0 && now >= this.#resyncAt) {
      this.#resyncAt = now + resync
      this.#sync.requestFullScan()
      this.#reconciler.wake()
    }
    // After a reboot the services wait for this answer. A host without a cluster is asked less and less often.
    if (
      this.#sync.awaitsNaming &&
      now - this.#namingAskedAt > Math.min(Math.max(200, (now - this.#startedAt) / 10), 3000)
    ) {
      this.#namingAskedAt = now
      this.#reconciler.wake()
    }
    this.#reconciler.tick(now)
    if (rules.ttl > 0 && !this.#options.dryRun) this.#heartbeat.tick(now)
    this.#notices.tick(now)
  }

  /**
   * @param deregister removes this registrator's services; otherwise they stay for the next registrator
   * @param lastEvents resolves when the engine has had the time to tell that it stops other containers, too
   */
  async stop({ deregister, lastEvents }: { deregister: boolean; lastEvents?: Promise<unknown> }): Promise<void> {
    const stopped = Promise.all([this.#reconciler.stop(), this.#heartbeat.stop(), this.#notices.stop()])
    try {
      // Withdraw before the reconciliation ends: it may be waiting for the engine.
      if (!deregister) await Promise.resolve(lastEvents).then(() => this.#sync.withdrawIfEngineStops())
    } finally {
      this.#sync.close()
    }
    await stopped
    if (deregister) await this.#sync.deregisterAll()
  }

  /** Takes the services out of DNS and Traefik before Docker signals their containers. */
  expectShutdown(): void {
    this.#sync.expectShutdown()
  }

  /** Result of the last reconciliation; undefined before the first. */
  get lastResult(): SyncResult | undefined {
    return this.#sync.lastResult
  }

  /** Does not wait for the next tick: DNS clients notice each millisecond after a container has started or ended. */
  #reconcileNow(): void {
    this.#options.onActivity?.()
    this.#reconciler.wake()
    // Events that arrive together share one reconciliation.
    queueMicrotask(() => this.#reconciler.tick(this.#options.clock()))
  }

  async #reconcile(): Promise<void> {
    const { clock, log } = this.#options
    const startedAt = clock()
    try {
      await this.#sync.run()
      if (this.#failure !== undefined) log('info', 'synchronization succeeded again')
      this.#failure = undefined
      this.metrics.inSyncAt = this.#now
      this.metrics.answeredAt = this.#now
    } catch (error) {
      // Retried with the next reconciliation. A back-off would delay the services that the registry does accept.
      if (!(error instanceof RegistryRefusal)) throw error
      this.metrics.answeredAt = this.#now
      this.#logFailure(error.message)
    } finally {
      this.metrics.reconciliations++
      this.metrics.reconcileTime += clock() - startedAt
    }
  }

  #logFailure(message: string): void {
    if (message === this.#failure) return
    this.#failure = message
    this.#options.log(
      'error',
      `synchronization failed, retrying: ${message}${/ code: 403 /.test(message) ? `; ${tokenAdvice}` : ''}`,
    )
  }
}
