/**
 * Freezes containers through their cgroups. `docker pause` would mark a container as unhealthy until its next health check, which takes it out
 * of DNS and Traefik. Docker does not know of this freeze, so three things end it: this file, a guard in another container, and the next start.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import type { Millis } from 'registry/model'
import type { ContainerDetails } from '../model/docker-shapes.ts'
import { composeIdentity } from '../model/labels.ts'
import type { RecoveryContext } from './context.ts'

export class PauseTooLong extends Error {}

/** The guard thaws this much later than the limit. */
const guardDelay: Millis = 500
/** Docker's default. */
const defaultProbeInterval: Millis = 30_000
const probeWaitMax: Millis = 15_000

class Cgroup {
  /** The file that freezes and thaws. */
  readonly file: string

  constructor(root: string, { Id, Name, State }: ContainerDetails) {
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

  freeze(): void {
    writeFileSync(this.file, this.#isVersion2 ? '1' : 'FROZEN')
  }

  thaw(): void {
    // The cgroup vanishes with its container.
    if (existsSync(this.file)) writeFileSync(this.file, this.#isVersion2 ? '0' : 'THAWED')
  }
}

/**
 * @param containers running, and not paused by Docker
 * @param work its signal fires at the limit
 * @returns the length of the pause
 * @throws PauseTooLong
 */
export async function whileFrozen(
  context: RecoveryContext,
  containers: readonly ContainerDetails[],
  limit: Millis,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<Millis> {
  const cgroups = containers.map((each) => new Cgroup(context.root, each))
  const guard = await context.startThawGuard([`${(limit + guardDelay) / 1000}`, ...cgroups.map(({ file }) => file)])
  const deadline = new AbortController()
  let isFreezing = false
  let timer: NodeJS.Timeout | undefined
  const thaw = (): void => {
    for (const cgroup of isFreezing ? cgroups : []) cgroup.thaw()
    isFreezing = false
  }
  process.on('exit', thaw)
  try {
    await afterHealthChecks(context, containers, limit)
    await guard.converse((channel) => channel.write('\n').then(() => channel.receive()))
    const start = performance.now()
    timer = setTimeout(() => {
      thaw()
      deadline.abort(new PauseTooLong())
    }, limit)
    isFreezing = true
    for (let waiting = cgroups; waiting.length > 0; waiting = waiting.filter(({ isFrozen }) => !isFrozen)) {
      deadline.signal.throwIfAborted()
      // With cgroup v1, a process that was busy freezes only at another write.
      for (const cgroup of waiting) cgroup.freeze()
      await pause(1)
    }
    await work(deadline.signal)
    if (performance.now() - start > limit) throw new PauseTooLong()
    if (!cgroups.every(({ isFrozen }) => isFrozen))
      throw new Error('another program has ended the freeze during the copy')
    return performance.now() - start
  } finally {
    clearTimeout(timer)
    thaw()
    process.off('exit', thaw)
    await guard.close()
  }
}

/** A health check fails in a frozen container. If a check is due soon, the freeze begins just after that check. */
async function afterHealthChecks(
  { engine }: RecoveryContext,
  containers: readonly ContainerDetails[],
  limit: Millis,
): Promise<void> {
  const isCheckNear = ({ Config, State }: ContainerDetails): boolean => {
    const interval = (Config.Healthcheck?.Interval ?? 0) / 1e6 || defaultProbeInterval
    const elapsed = Date.now() - Date.parse(State.Health?.Log?.at(-1)?.End ?? '')
    return interval - elapsed < Math.min(limit, interval * 0.7)
  }
  const checked = containers.filter(({ State }) => State.Health)
  for (const start = performance.now(); performance.now() - start < probeWaitMax; await pause(100))
    if (!(await Promise.all(checked.map(({ Id }) => engine.containers.inspect(Id)))).some(isCheckNear)) return
}

/** Thaws the containers that a killed process has left frozen. */
export async function thawLeftovers({ root, engine, log }: RecoveryContext): Promise<void> {
  for (const { Id, State, Labels } of await engine.containers.list({})) {
    const details = State === 'running' ? await engine.containers.find(Id) : undefined
    try {
      const cgroup = details?.State.Status === 'running' ? new Cgroup(root, details) : undefined
      if (cgroup === undefined || cgroup.isThawed) continue
      cgroup.thaw()
      log('warn', `thawed ${details?.Name.slice(1)}, which an interrupted backup had left frozen`)
    } catch (error) {
      if (composeIdentity(Labels))
        log('warn', `cannot tell whether ${details?.Name.slice(1)} is frozen: ${(error as Error).message}`)
    }
  }
}
