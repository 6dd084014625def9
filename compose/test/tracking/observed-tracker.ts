/** The real tracker of an owner, on a tracefs of its own. The faults of the owner's process do not reach the tracker's file operations. */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import type { Place } from 'rollcall-recovery/moves/survey'
import { KernelTracker } from 'rollcall-recovery/tracking/kernel-tracker'
import type { Tracker, Watch } from 'rollcall-recovery/tracking/watch'
import type { MirrorHost } from '../mirrors/mirror-pair.ts'
import { outsideOfProcesses } from '../mirrors/watched-process.ts'

type TrackerOptions = ConstructorParameters<typeof KernelTracker>[0]
export type RuleChanges = Pick<TrackerOptions, 'rule' | 'skipsSelfTest'>

const smallBufferKilobytes = 16

export class ObservedTracker implements Tracker {
  /** How often a watch has reported lost events. */
  losses = 0
  isDistrusted = false
  /** Known after the first watch. */
  seesEndOfDirectWrites = true
  /** Runs when a watch has returned its events. */
  afterTake: (watch: Watch) => void = () => {}
  readonly #options: TrackerOptions
  #tracker: KernelTracker

  /** @param base gets the mount point */
  constructor(base: string, { root, logs }: MirrorHost, changes: RuleChanges) {
    const tracefs = `${base}/tracefs`
    fs.mkdirSync(tracefs)
    execFileSync('mount', ['-t', 'tracefs', 'tracefs', tracefs])
    this.#options = { root, tracefs, directory: `${root}/tracker`, log: (_, text) => logs.push(text), ...changes }
    this.#tracker = new KernelTracker(this.#options)
  }

  async watch(place: Place): Promise<Watch | { obstacle: string }> {
    const watch = await outside(() => this.#tracker.watch(place))
    if (!('take' in watch)) return watch
    const take = watch.take.bind(watch)
    const probe = watch.probe.bind(watch)
    this.seesEndOfDirectWrites = watch.seesEndOfDirectWrites
    watch.probe = () => outside(probe)
    watch.take = () =>
      outside(() => {
        const suspects = take()
        if (suspects === undefined) this.losses++
        this.afterTake(watch)
        return suspects
      })
    return watch
  }

  distrust(): void {
    this.isDistrusted = true
    this.#tracker.distrust()
  }

  /** As a new process of the owner does. */
  restart(whileDown: () => void): void {
    this.#tracker.close()
    whileDown()
    this.#tracker = new KernelTracker(this.#options)
  }

  /** Lets a few thousand events overflow the kernel's buffers, which nobody drains during the work. */
  withSmallBuffers(work: () => void): void {
    const { dev, ino } = fs.statSync(this.#options.directory, { bigint: true })
    const file = `${this.#options.tracefs}/instances/rollcall-${dev}-${ino}/buffer_size_kb`
    const size = fs.readFileSync(file)
    fs.writeFileSync(file, `${smallBufferKilobytes}`)
    work()
    fs.writeFileSync(file, size)
  }

  close(): void {
    this.#tracker.close()
    execFileSync('umount', ['--lazy', this.#options.tracefs])
  }
}

function outside<T>(work: () => T): T {
  let result: T | undefined
  outsideOfProcesses(() => {
    result = work()
  })
  return result as T
}
