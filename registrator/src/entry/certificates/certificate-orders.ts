/**
 * Decides for which names Traefik may order a certificate.
 *
 * By itself, Traefik orders each missing certificate whenever its configuration changes, and never in between. This class lets the first
 * order begin, and then holds further orders back with a placeholder. To take a name off the placeholder is a change, and thus causes one retry.
 * The state is in memory, so a restart of the sidecar causes a retry, too.
 */
import type { Millis } from 'registry/model'
import type { Log } from '../../log.ts'
import type { NameTarget } from './name-target.ts'
import type { OrderingRouter } from './ordering-routers.ts'
import type { ServedCertificate } from './placeholders.ts'
import { RetrySchedule } from './retry-schedule.ts'

export interface OrderIo {
  clock(): Millis
  log: Log
  /** @param needsHealth whether `isReady` must be current */
  routers(needsHealth: boolean): Promise<ReadonlyMap<string, OrderingRouter>>
  servedCertificate(name: string): Promise<ServedCertificate>
  /** Whether a request for the URL finds a router in Traefik. */
  hasRoute(url: string): Promise<boolean>
  nameTarget(name: string): Promise<NameTarget>
}

type OrderState =
  /** `since` is set while the router is ready. */
  { phase: 'open'; since?: Millis } | { phase: 'held'; since: Millis; missingNames: string[] } | { phase: 'issued' }

interface Order {
  router: OrderingRouter
  state: OrderState
  schedule: RetrySchedule
  dueAt: Millis
  isBusy: boolean
}

/** Traefik begins the order when it loads the router. Without a sign of the router, Traefik gets this time. */
const loadingTime: Millis = 20_000
const intervals = { open: 0, held: 15_000, issued: 60_000 } satisfies Record<OrderState['phase'], Millis>

export class CertificateOrders {
  readonly #io: OrderIo
  readonly #orders = new Map<string, Order>()

  constructor(io: OrderIo) {
    this.#io = io
  }

  /** The names of the placeholder. */
  get heldNames(): string[] {
    const orders = [...this.#orders.values()]
    const held = orders.flatMap(({ state }) => (state.phase === 'held' ? state.missingNames : []))
    const open = orders.flatMap(({ state, router }) => (state.phase === 'open' && router.isReady ? router.names : []))
    return [...new Set(held)].filter((name) => !open.includes(name)).sort()
  }

  /** Call this every second. Calls may overlap, so that a slow name delays no other name. */
  async step(): Promise<void> {
    const isDue = ({ dueAt, isBusy }: Order): boolean => !isBusy && this.#io.clock() >= dueAt
    const needsHealth = [...this.#orders.values()].some((order) => order.state.phase === 'open' && isDue(order))
    const routers = await this.#io.routers(needsHealth)
    // A held order outlasts its router, which is missing for a moment whenever the only container is replaced.
    for (const [key, { state }] of this.#orders)
      if (!routers.has(key) && state.phase !== 'held') this.#orders.delete(key)
    for (const [key, router] of routers) {
      const order = this.#orders.get(key)
      if (order) order.router = router
      else
        this.#orders.set(key, {
          router,
          state: { phase: 'open' },
          schedule: new RetrySchedule(),
          dueAt: 0,
          isBusy: false,
        })
    }
    await Promise.all([...this.#orders.values()].filter(isDue).map((order) => this.#advance(order)))
  }

  async #advance(order: Order): Promise<void> {
    order.isBusy = true
    try {
      const next = await this.#nextState(order)
      order.state = next ?? order.state
      order.dueAt = this.#io.clock() + intervals[next?.phase ?? 'held']
    } finally {
      order.isBusy = false
    }
  }

  /** Undefined while Traefik does not show its certificates. */
  async #nextState({ router, state, schedule }: Order): Promise<OrderState | undefined> {
    const { clock, log, servedCertificate, hasRoute, nameTarget } = this.#io
    const startedAt = clock()
    const served = await Promise.all(router.names.map(servedCertificate))
    if (served.includes('unknown')) return undefined
    const missingNames = router.names.filter((_, at) => served[at] !== 'real')
    if (missingNames.length === 0) return { phase: 'issued' }
    if (state.phase === 'held') {
      const targets = await Promise.all(missingNames.map(nameTarget))
      if (!schedule.takeRetry(targets, state.since, clock())) return { ...state, missingNames }
      log('info', `letting Traefik order the certificate for ${missingNames.join(', ')} again`)
      return { phase: 'open' }
    }
    if (state.phase === 'issued' || !router.isReady || served.includes('placeholder')) return { phase: 'open' }
    const { since = startedAt } = state
    const hasBegun =
      startedAt - since >= loadingTime || (router.checkedUrl !== undefined && (await hasRoute(router.checkedUrl)))
    return hasBegun ? { phase: 'held', since: startedAt, missingNames } : { phase: 'open', since }
  }
}
