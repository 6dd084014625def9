/**
 * Freezes containers through their cgroups. `docker pause` would mark a container as unhealthy until its next health check, which takes it out
 * of DNS and Traefik. Docker does not know of this freeze, so three things end it: this file, a guard in another container, and the next start.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { composeIdentity } from 'rollcall-core/model/labels'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { Helper } from 'rollcall-core/protocol/helper-container'
import type { RecoveryContext } from '../host/context.ts'
import { waitsOnlyForShare } from './share-waits.ts'

export class PauseTooLong extends Error {
  readonly limit: Millis

  constructor(limit: Millis) {
    super()
    this.limit = limit
  }
}

/** The guard thaws this much later than the limit. */
const guardDelay: Millis = 500
/** Docker's defaults. */
const defaultProbe = { interval: 30_000, retries: 3 }
const probeMargin: Millis = 100
const probeWaitMax: Millis = 15_000
/** The checks of several containers may leave no gap, and one failed check does no harm to a container with retries. */
const sparedProbeWait: Millis = 2000
/** How often a freeze that does not finish looks for the cause. */
const shareWaitInterval: Millis = 200

class Cgroup {
  /** The file that freezes and thaws. */
  readonly file: string
  readonly #root: string
  readonly #container: ContainerDetails

  constructor(root: string, container: ContainerDetails) {
    const { Id, Name, State } = container
    this.#root = root
    this.#container = container
    const lines = readFileSync(`${root}/proc/${State.Pid}/cgroup`, 'utf8')
    // A container with its own init system runs in a cgroup below the container's cgroup.
    const pathOf = (controller: string): string | undefined =>
      new RegExp(`^\\d+:${controller}:(/.*?${Id}[^/\\n]*)`, 'm').exec(lines)?.[1]
    const first = pathOf('freezer')
    const second = pathOf('')
    this.file = `${root}/sys/fs/cgroup${first ? `/freezer${first}/freezer.state` : `${second}/cgroup.freeze`}`
    if (!existsSync(this.file))
      throw new Error(
        `cannot freeze ${Name.slice(1)}, because its cgroup has no freezer. Set the label rollcall.backup.max-pause to 0`,
      )
  }

  get #isVersion2(): boolean {
    return this.file.endsWith('/cgroup.freeze')
  }

  get isThawed(): boolean {
    return ['0', 'THAWED'].includes(readFileSync(this.file, 'utf8').trim())
  }

  get isFrozen(): boolean {
    if (!this.#isVersion2) return readFileSync(this.file, 'utf8').trim() === 'FROZEN'
    return !this.isThawed && /^frozen 1$/m.test(readFileSync(this.file.replace(/freeze$/, 'events'), 'utf8'))
  }

  get waitsForShare(): boolean {
    return waitsOnlyForShare(this.#root, this.#container)
  }

  freeze(): void {
    writeFileSync(this.file, this.#isVersion2 ? '1' : 'FROZEN')
  }

  thaw(): void {
    // The cgroup vanishes with its container.
    if (existsSync(this.file)) writeFileSync(this.file, this.#isVersion2 ? '0' : 'THAWED')
  }
}

interface Freeze {
  /** Running, and not paused by Docker. */
  containers: readonly ContainerDetails[]
  limit: Millis
  /** How long the pause will probably be. Default: the limit. */
  expected?: Millis
  /** Whether to lower the limit, so that the pause ends before the health check that would make a container unhealthy. */
  keepsHealth?: boolean
  /** Whether the work usually takes a few milliseconds, and recurs about every second. */
  isBrief?: boolean
}

/** Freezes for one caller at a time. */
export class Freezer {
  readonly #context: RecoveryContext
  readonly #queues = new SerialQueues()
  /** Runs until this process ends. */
  #guard: Helper | undefined

  constructor(context: RecoveryContext) {
    this.#context = context
  }

  /**
   * @param work its signal fires at the limit
   * @returns the length of the pause
   * @throws PauseTooLong
   */
  async whileFrozen(freeze: Freeze, work: (signal: AbortSignal) => Promise<void>): Promise<Millis> {
    const { containers, limit, expected = limit, keepsHealth } = freeze
    const cgroups = containers.map((each) => new Cgroup(this.#context.root, each))
    // The wait for a health check must not hold up the pauses of other projects.
    for (const start = performance.now(); ; await pause(100)) {
      const length = await this.#queues.run('', async () => {
        this.#guard ??= await this.#context.startThawGuard()
        const probes = await probesOf(this.#context, containers)
        const waited = performance.now() - start
        const isWorthWaiting = ({ spareFailures }: Probe): boolean =>
          waited <
          (keepsHealth && spareFailures > 0 ? Math.min(probeWaitMax, expected + sparedProbeWait) : probeWaitMax)
        if (probes.some((probe) => isNear(probe, expected) && isWorthWaiting(probe))) return undefined
        if (!cgroups.every(({ isThawed }) => isThawed)) throw new Error('a container was paused just before the copy')
        const allowed = keepsHealth ? Math.min(limit, ...probes.map(harmlessPauseOf)) : limit
        await this.#armGuard(cgroups, allowed)
        return freezeFor(cgroups, allowed, work).finally(() => this.#guard?.channel.write('\n').catch(() => {}))
      })
      if (length !== undefined) return length
    }
  }

  /** Replaces a guard that has ended, for example with a restart of Docker. */
  async #armGuard(cgroups: readonly Cgroup[], limit: Millis): Promise<void> {
    const line = `${[(limit + guardDelay) / 1000, ...cgroups.map(({ file }) => file)].join('\t')}\n`
    const arm = async (): Promise<void> => {
      const guard = this.#guard ?? (await this.#context.startThawGuard())
      this.#guard = undefined
      await guard.converse((channel) => channel.write(line).then(() => channel.receive()))
      this.#guard = guard
    }
    await arm().catch(arm)
  }
}

async function freezeFor(
  cgroups: readonly Cgroup[],
  limit: Millis,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<Millis> {
  const deadline = new AbortController()
  const start = performance.now()
  let isFreezing = true
  const thaw = (): void => {
    for (const cgroup of isFreezing ? cgroups : []) cgroup.thaw()
    isFreezing = false
  }
  const timer = setTimeout(() => {
    thaw()
    deadline.abort(new PauseTooLong(limit))
  }, limit)
  process.on('exit', thaw)
  try {
    const blocked = await freezeAll(cgroups, deadline.signal)
    await work(deadline.signal)
    if (performance.now() - start > limit) throw new PauseTooLong(limit)
    if (!cgroups.every((each) => (blocked.includes(each) ? !each.isThawed : each.isFrozen)))
      throw new Error('another program has ended the freeze during the copy')
    return performance.now() - start
  } finally {
    clearTimeout(timer)
    thaw()
    process.off('exit', thaw)
  }
}

/** @returns the cgroups that cannot freeze completely, because they wait for the server of a share */
async function freezeAll(cgroups: readonly Cgroup[], signal: AbortSignal): Promise<readonly Cgroup[]> {
  let examinedAt = performance.now()
  for (let waiting = cgroups; waiting.length > 0; waiting = waiting.filter(({ isFrozen }) => !isFrozen)) {
    signal.throwIfAborted()
    if (performance.now() - examinedAt >= shareWaitInterval) {
      if (waiting.every(({ waitsForShare }) => waitsForShare)) return waiting
      examinedAt = performance.now()
    }
    // With cgroup v1, a process that was busy freezes only at another write.
    for (const cgroup of waiting) cgroup.freeze()
    await pause(1)
  }
  return []
}

/** A health check fails in a frozen container. */
interface Probe {
  interval: Millis
  /** Negative while the check is running. */
  dueIn: Millis
  /** How many further checks may fail without making the container unhealthy. */
  spareFailures: number
}

async function probesOf({ engine }: RecoveryContext, containers: readonly ContainerDetails[]): Promise<Probe[]> {
  const checked = containers.filter(({ State }) => State.Health)
  const details = await Promise.all(checked.map(({ Id }) => engine.containers.inspect(Id)))
  return details.flatMap(({ Config, State }) => {
    const { Status, FailingStreak = 0, Log } = State.Health ?? {}
    const interval = (Config.Healthcheck?.Interval ?? 0) / 1e6 || defaultProbe.interval
    const dueIn = interval - (Date.now() - Date.parse(Log?.at(-1)?.End ?? ''))
    const retries = Config.Healthcheck?.Retries || defaultProbe.retries
    const spareFailures = Status === 'healthy' ? retries - FailingStreak - 1 : Infinity
    return Number.isNaN(dueIn) ? [] : { interval, dueIn, spareFailures }
  })
}

/** If a check is due soon, the freeze begins just after that check. */
const isNear = ({ interval, dueIn }: Probe, expected: Millis): boolean => dueIn < Math.min(expected, interval * 0.7)

const harmlessPauseOf = ({ interval, dueIn, spareFailures }: Probe): Millis =>
  Math.round(Math.max(probeMargin, Math.max(0, dueIn) + spareFailures * interval - probeMargin))

/** Thaws the containers that a killed process has left frozen. */
export async function thawLeftovers({ root, engine, log }: RecoveryContext): Promise<void> {
  for (const { Id, State, Labels } of await engine.containers.list({})) {
    const details = State === 'running' ? await engine.containers.find(Id) : undefined
    try {
      const cgroup = details?.State.Status === 'running' ? new Cgroup(root, details) : undefined
      if (cgroup === undefined || cgroup.isThawed) continue
      cgroup.thaw()
      log('warn', `thawed ${details?.Name.slice(1)}, which an interrupted copy had left frozen`)
    } catch (error) {
      if (composeIdentity(Labels))
        log('warn', `cannot tell whether ${details?.Name.slice(1)} is frozen: ${(error as Error).message}`)
    }
  }
}
