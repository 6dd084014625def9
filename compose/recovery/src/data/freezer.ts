/**
 * Freezes containers through their cgroups. `docker pause` would mark a container as unhealthy until its next health check, which takes it out
 * of DNS and Traefik. Docker does not know of this freeze, so three things end it: this file, a guard in another container, and the next start.
 */
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import { composeIdentity } from 'rollcall-core/model/labels'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { RecoveryContext } from '../host/context.ts'
import { withPrecedence } from '../system/turns.ts'
import { prepareSystemCalls } from '../trees/system-calls.ts'
import { Cgroup, FreezeInterrupted } from './cgroup.ts'
import { HealthProbes, type Probe } from './health-probes.ts'
import { ThawGuard } from './thaw-guard.ts'

export { FreezeInterrupted }

export class PauseTooLong extends Error {
  readonly limit: Millis

  constructor(limit: Millis) {
    super()
    this.limit = limit
  }
}

const probeMargin: Millis = 100
const probeWaitMax: Millis = 15_000
/** The checks of several containers may leave no gap, and one failed check does no harm to a container with retries. */
const sparedProbeWait = { long: 2000, brief: 300 }
/** The time in which runc has started a check, even on a busy host. A brief pause does not harm a check that is running. */
const probeStartMax: Millis = 1000
/** Longer than the lowest limit that a health check sets. */
const briefPause: Millis = 150
/**
 * How long the attempts at a brief pause wait for the containers to freeze. A freeze waits for every running fsync, while all other processes
 * already stand still. The attempt after these waits until the limit.
 */
const patiences: readonly Millis[] = [15, 30, 60, 120]
/** Most freezes finish within this time, for which timers are too coarse. */
const fastPollingMax: Millis = 10
/** How often a freeze that does not finish looks for the cause. */
const shareWaitInterval: Millis = 200

interface Freeze {
  /** Running, and not paused by Docker. */
  containers: readonly ContainerDetails[]
  limit: Millis
  /** How long the pause will probably be. Default: the limit, or a fraction of a second with `isBrief`. */
  expected?: Millis
  /** Whether to lower the limit, so that the pause ends before the health check that would make a container unhealthy. */
  keepsHealth?: boolean
  /** Whether the work usually takes a few milliseconds, and recurs about every second. All other work then waits at its next turn. */
  isBrief?: boolean
}

type Work = (signal: AbortSignal) => Promise<void>

/** `slow` means that the containers did not freeze in time. The work runs only in the attempt that is `done`. */
type Attempt = { outcome: 'postponed' } | { outcome: 'slow' | 'done'; length: Millis }

/** Freezes each container for one caller at a time. Long pauses also wait for each other, because they would share the disk. */
export class Freezer {
  readonly #root: string
  readonly #queues = new SerialQueues()
  readonly #guard: ThawGuard
  readonly #probes: HealthProbes

  constructor(context: RecoveryContext) {
    this.#root = context.root
    this.#guard = new ThawGuard(() => context.startThawGuard())
    this.#probes = new HealthProbes(context.engine)
  }

  /**
   * @param work runs at most once. Its signal fires at the limit
   * @returns the length of the pause, including the attempts that were given up
   * @throws PauseTooLong, FreezeInterrupted
   */
  async whileFrozen(freeze: Freeze, work: Work): Promise<Millis> {
    const { containers, isBrief } = freeze
    // The common order prevents a deadlock.
    const keys = [...(isBrief ? [] : ['long']), ...new Set(containers.map(({ Id }) => Id).sort())]
    const remainingPatiences = isBrief ? [...patiences] : []
    const start = performance.now()
    let total = 0
    // The waits between the attempts must not hold up other pauses.
    for (;;) {
      const patience = remainingPatiences[0] ?? Infinity
      const attempt = await this.#exclusively(keys, () => this.#attempt(freeze, start, patience, work))
      if (attempt.outcome === 'postponed') await pause(isBrief ? 40 : 100)
      else total += attempt.length
      if (attempt.outcome === 'done') return total
      if (attempt.outcome === 'slow') await pause(remainingPatiences.shift())
    }
  }

  #exclusively<T>([key, ...others]: readonly string[], work: () => Promise<T>): Promise<T> {
    return key === undefined ? work() : this.#queues.run(key, () => this.#exclusively(others, work))
  }

  /** @param start when the caller began to wait */
  async #attempt(freeze: Freeze, start: Millis, patience: Millis, work: Work): Promise<Attempt> {
    const { containers, isBrief } = freeze
    const cgroups = containers.map((each) => new Cgroup(this.#root, each))
    const probes = (await this.#probes.of(containers)).filter(({ isFirst }) => isBrief || !isFirst)
    const isProbeNear = (): boolean => probes.some((probe) => mustAwait(probe, freeze, performance.now() - start))
    const run = async (): Promise<Attempt> => {
      await prepareSystemCalls()
      // The guard and other pauses may have taken some time.
      if (isProbeNear()) return { outcome: 'postponed' }
      if (!cgroups.every(({ isThawed }) => isThawed))
        throw new FreezeInterrupted('a container was paused just before the copy')
      return freezeFor(cgroups, limitOf(freeze, probes), patience, work)
    }
    if (isProbeNear()) return { outcome: 'postponed' }
    const files = cgroups.map(({ file }) => file)
    return this.#guard.protect(files, limitOf(freeze, probes), isBrief ? () => withPrecedence(run) : run)
  }
}

async function freezeFor(cgroups: readonly Cgroup[], limit: Millis, patience: Millis, work: Work): Promise<Attempt> {
  const deadline = new AbortController()
  const start = performance.now()
  let isFreezing = true
  let thawedAt = start
  const thaw = (): void => {
    for (const cgroup of isFreezing ? cgroups : []) {
      // The write may hand this core to the woken processes.
      thawedAt = performance.now()
      cgroup.thaw()
    }
    isFreezing = false
  }
  const timer = setTimeout(() => {
    thaw()
    deadline.abort(new PauseTooLong(limit))
  }, limit)
  process.on('exit', thaw)
  try {
    const blocked = await freezeAll(cgroups, patience, deadline.signal)
    if (blocked === undefined) return { outcome: 'slow', length: performance.now() - start }
    await work(deadline.signal)
    deadline.signal.throwIfAborted()
    if (performance.now() - start > limit) throw new PauseTooLong(limit)
    if (!cgroups.every((each) => (blocked.includes(each) ? !each.isThawed : each.isFrozen)))
      throw new FreezeInterrupted('another program has ended the freeze during the copy')
    thaw()
    return { outcome: 'done', length: thawedAt - start }
  } finally {
    clearTimeout(timer)
    thaw()
    process.off('exit', thaw)
  }
}

/** @returns the cgroups that cannot freeze completely, because they wait for the server of a share. Undefined when the patience is over */
async function freezeAll(
  cgroups: readonly Cgroup[],
  patience: Millis,
  signal: AbortSignal,
): Promise<readonly Cgroup[] | undefined> {
  const start = performance.now()
  let examinedAt = start
  for (let waiting = cgroups; waiting.length > 0; waiting = waiting.filter(({ isFrozen }) => !isFrozen)) {
    signal.throwIfAborted()
    const waited = performance.now() - start
    if (waited > patience) return undefined
    if (performance.now() - examinedAt >= shareWaitInterval) {
      if (waiting.every(({ waitsForShare }) => waitsForShare)) return waiting
      examinedAt = performance.now()
    }
    // With cgroup v1, a process that was busy freezes only at another write.
    for (const cgroup of waiting) cgroup.freeze()
    if (patience < Infinity && waited < fastPollingMax) sleep(0.05 + waited / 10)
    else await pause(1)
  }
  return []
}

/** Unlike a busy loop, this leaves the processor to the processes, which must run in order to freeze. */
const sleep = (duration: Millis): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, duration)

/** If a check is due soon, the freeze begins just after that check. */
function mustAwait({ interval, dueAt, isCritical }: Probe, freeze: Freeze, waited: Millis): boolean {
  const { limit, keepsHealth, isBrief } = freeze
  const dueIn = dueAt - performance.now()
  // Without `keepsHealth`, only the distance from the check protects against brief work that turns out long.
  const expected = freeze.expected ?? (isBrief && (keepsHealth || !isCritical) ? briefPause : limit)
  const isSpared = !isCritical && (keepsHealth || isBrief)
  const waitMax = isSpared ? expected + sparedProbeWait[isBrief ? 'brief' : 'long'] : Infinity
  if (isBrief && dueIn < -probeStartMax) return false
  return dueIn < Math.min(expected, interval * 0.7) && waited < Math.min(waitMax, probeWaitMax)
}

const limitOf = ({ limit, keepsHealth }: Freeze, probes: readonly Probe[]): Millis =>
  keepsHealth ? Math.min(limit, ...probes.map(harmlessPauseOf)) : limit

const harmlessPauseOf = ({ interval, dueAt, spareFailures }: Probe): Millis =>
  Math.round(Math.max(probeMargin, Math.max(0, dueAt - performance.now()) + spareFailures * interval - probeMargin))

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
