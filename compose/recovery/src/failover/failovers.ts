/** The units that this host runs or stands by for. */
import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { nextIndex, textOf } from 'registry/client'
import type { Index, Millis } from 'registry/model'
import { dataUnit, ownershipKey, ownershipPrefix, withSwappedHosts } from 'registry/ownership'
import { parsePlannedWork, plannedWorkKey } from 'registry/planned-work'
import { removePlaceholders } from 'rollcall-core/engine/placeholders'
import type { BackupChange } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf } from 'rollcall-core/model/errors'
import { isHandedOverAtShutdown } from 'rollcall-core/model/failover/failover-plan'
import type { FailoverContext } from './failover-context.ts'
import type { UnitServices } from './failover-parts.ts'
import { FailoverUnit } from './failover-unit.ts'
import type { Handover } from './handover.ts'
import type { HeartbeatLink } from './heartbeats.ts'
import { RunningHosts } from './running-hosts.ts'

const watchWait: Millis = 30_000
const stopTimeout: Millis = 3000
const swapTimeout: Millis = 8000
/** The unit of scripts/installer/host/systemd-units.ts waits five minutes. The last minute is for the last round and the start. */
const shutdownTimeouts = { copy: 230_000, total: 290_000 }

type SharedServices = Omit<UnitServices, 'link' | 'hosts' | 'wake' | 'isShuttingDown' | 'roundCosts'>

export class Failovers {
  readonly #context: FailoverContext
  readonly #services: SharedServices
  readonly #units = new Map<string, FailoverUnit>()
  readonly #roundCosts = new Map<string, Millis>()
  /** The handovers that are under way, by the name of the unit. */
  readonly #handovers = new Map<string, Handover>()
  readonly #hosts: RunningHosts
  #link: HeartbeatLink | undefined
  #watch: AbortController | undefined
  /** The shutdown may be cancelled, so the state expires. */
  #shutdownEndsAt: Millis = 0

  constructor(context: FailoverContext, services: SharedServices) {
    this.#context = context
    this.#services = services
    this.#hosts = new RunningHosts(() => context.clock())
  }

  /** Reads the plans again, and removes what a former plan has left. Calls must not overlap. */
  async reload(): Promise<void> {
    const context = this.#context
    const { failoverFiles: files, fences, log } = context
    for (const name of new Set([...(await files.units()), ...this.#units.keys()])) {
      try {
        const plan = await files.plan(name)
        const present = this.#units.get(name)
        if (plan !== undefined && plan.id === present?.plan.id) continue
        this.#units.delete(name)
        await present?.end()
        const stored = await files.role(name)
        if (plan !== undefined) {
          this.#link ??= context.openHeartbeatLink((datagram) =>
            [...this.#units.values()].some((unit) => unit.receive(datagram)),
          )
          const services = {
            ...this.#services,
            link: this.#link,
            hosts: this.#hosts,
            roundCosts: this.#roundCosts,
            isShuttingDown: () => context.clock() < this.#shutdownEndsAt,
            wake: () => this.#units.get(name)?.tick(),
          }
          this.#units.set(name, new FailoverUnit(context, services, plan, stored))
          continue
        }
        const [project = '', ...service] = name.split('.')
        await removePlaceholders(context, { project, service: service.join('.') })
        if (`${service}` === dataUnit) await this.#services.callWorker('forgetUnit', project)
        if (stored?.hasFence) await fences.remove(name)
        await files.saveRole(name, undefined)
      } catch (error) {
        log('error', `cannot apply the failover plan ${name}: ${messageOf(error)}`)
      }
    }
    this.#watch?.abort()
  }

  tick(): void {
    for (const unit of this.#units.values()) unit.tick()
  }

  /** Waits for a change of an owner or of the plans. @returns the index for the next call */
  async follow(index: Index): Promise<Index> {
    const watch = new AbortController()
    this.#watch = watch
    if (this.#units.size === 0) return once(watch.signal, 'abort').then(() => 0)
    const hasRead = [...this.#units.values()].every(({ machine }) => machine.index > 0)
    return this.read(hasRead ? index : 0, watch.signal)
  }

  /** @returns the index for the next call */
  async read(index: Index = 0, signal = new AbortController().signal): Promise<Index> {
    const units = [...this.#units.values()]
    const requestedAt = this.#context.clock()
    const options = { consistent: true, index, wait: watchWait, signal }
    const result = await this.#services.withAgent(({ kv }) =>
      kv.list(ownershipPrefix, options).catch((error) => (signal.aborted ? undefined : Promise.reject(error))),
    )
    if (result === undefined) return 0
    const work = result.value.find(({ Key }) => Key === plannedWorkKey)
    this.#hosts.rebootingHost = work && parsePlannedWork(textOf(work), work.Session)?.currentHost
    for (const unit of units) {
      const key = ownershipKey(unit.plan.project, unit.plan.service)
      unit.key.observe(
        result.value.find(({ Key }) => Key === key),
        result.index,
        requestedAt,
      )
    }
    this.tick()
    return nextIndex(index, result.index)
  }

  backupChanges(): BackupChange[] {
    return [...this.#units.values()].flatMap(({ backups }) => backups)
  }

  /** Resolves when the standby is the owner of the unit. */
  async handOverUnit(name: string, deadline: Millis = Infinity): Promise<void> {
    const unit = this.#units.get(name)
    if (unit === undefined) throw new Error(`${this.#context.host} has no plan. Run "docker rollcall protect"`)
    const handover = await unit.prepareHandover(deadline)
    const running = this.#handovers.get(name)
    // A shutdown hurries the first handover. Any other second handover fails, and must not hide the first.
    if (running) return deadline === Infinity ? handover.run() : running.finishBy(deadline)
    this.#handovers.set(name, handover)
    await handover.run().finally(() => this.#handovers.delete(name))
  }

  /** What the handover of the unit is waiting for; '' if that needs no explanation. */
  handoverProgress(name: string): string {
    return this.#handovers.get(name)?.progress ?? ''
  }

  /** Before a shutdown, passes units to their standbys. Resolves when the standbys have started them. Any other unit waits for this host. */
  async handOver(): Promise<void> {
    const { clock, log } = this.#context
    const start = clock()
    this.#shutdownEndsAt = start + shutdownTimeouts.total
    const handovers = [...this.#units]
      .filter(([, { plan, owner }]) => isHandedOverAtShutdown(plan) && plan.peers.length > 0 && owner.isInCharge)
      .map(([name, unit]) =>
        this.handOverUnit(name, start + shutdownTimeouts.copy).then(
          () => unit.owner.until(() => !unit.machine.current?.isStarting || clock() > this.#shutdownEndsAt),
          (error) => log('warn', `${name} waits for this host, because its handover has failed: ${messageOf(error)}`),
        ),
      )
    await Promise.all([...handovers, this.#swapPlainUnits()])
  }

  /** These services may run twice. */
  async #swapPlainUnits(): Promise<void> {
    const units = [...this.#units.values()].filter(({ plan, machine }) => !plan.isExclusive && machine.isOwner)
    await Promise.allSettled(
      units.map((unit) => {
        const { current, index } = unit.machine
        return current?.isArmed ? unit.key.write({ ownership: withSwappedHosts(current), index }) : undefined
      }),
    )
    await this.#until(swapTimeout, () => units.every(({ machine }) => !machine.current?.isStarting))
  }

  /** Asks the standbys to wait for this process's successor. */
  async prepareStop(): Promise<void> {
    for (const { machine } of this.#units.values()) machine.isStopping = true
    await this.#until(stopTimeout, () => [...this.#units.values()].every(({ mayStop }) => mayStop))
  }

  async settled(): Promise<void> {
    for (const unit of this.#units.values()) await unit.settled()
  }

  close(): void {
    this.#watch?.abort()
    this.#link?.close()
  }

  async #until(timeout: Millis, isDone: () => boolean): Promise<void> {
    for (const start = performance.now(); !isDone() && performance.now() - start < timeout; await pause(50)) this.tick()
  }
}
