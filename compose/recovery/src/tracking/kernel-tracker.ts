/** Opens watches on the file systems that can be tracked, and remembers why the others cannot. */
import fs from 'node:fs'
import { dirname } from 'node:path'
import { messageOf } from 'rollcall-core/model/errors'
import type { Place } from '../moves/survey.ts'
import { distrustClause, storeDistrust, storedDistrust } from './distrusted-kernels.ts'
import { EventFeed } from './event-feed.ts'
import { blockSize } from '../trees/block-sums.ts'
import { completeRule, type Rule } from './rule.ts'
import { removeInstance, TraceInstance } from './trace-instance.ts'
import { Obstacle, obstacleOfPlace, openScratchFile, trackedDiskOf } from './tracked-disk.ts'
import type { Tracker, Watch } from './watch.ts'

export interface TrackerOptions {
  /** Where the host's root directory is mounted. */
  root: string
  /** Where tracefs is mounted. */
  tracefs: string
  /** The recovery directory. Two trackers on one kernel need different directories. */
  directory: string
  log(level: 'info' | 'warn' | 'error', message: string): void
  /** Tests leave out parts of the rule. */
  rule?: Rule
  /** Tests find out what an incomplete rule would miss. */
  skipsSelfTest?: boolean
  /** A monotonic clock. */
  clock?: () => number
}

/** How long an obstacle and a passed self-test hold. */
const verdictLifetime = 5 * 60_000
const tracefsType = 0x74726163

export class KernelTracker implements Tracker {
  readonly #options: TrackerOptions
  readonly #clock: () => number
  /** By device. */
  readonly #obstacles = new Map<number, { clause: string; until: number }>()
  #starting: Promise<EventFeed> | undefined
  #feed: EventFeed | undefined
  /** Why nothing is tracked any longer, or ''. */
  #end: string

  constructor(options: TrackerOptions) {
    this.#options = options
    this.#clock = options.clock ?? (() => performance.now())
    this.#end = storedDistrust(options.directory)
    removeTraceInstance(options)
  }

  async watch(place: Place): Promise<Watch | { obstacle: string }> {
    const known = this.#obstacles.get(place.device)
    const obstacle = this.#end || obstacleOfPlace(place) || (known && known.until > this.#clock() ? known.clause : '')
    if (obstacle) return { obstacle }
    try {
      const watch = await this.#open(place)
      this.#obstacles.delete(place.device)
      return this.#end ? { obstacle: this.#end } : watch
    } catch (error) {
      if (this.#end) return { obstacle: this.#end }
      const clause = error instanceof Obstacle ? error.message : `tracking could not start (${messageOf(error)})`
      if (clause !== this.#obstacles.get(place.device)?.clause)
        this.#options.log('info', `the changes in ${place.path} are not tracked, because ${clause}`)
      this.#obstacles.set(place.device, { clause, until: this.#clock() + verdictLifetime })
      return { obstacle: clause }
    }
  }

  distrust(): void {
    if (this.#end === distrustClause()) return
    this.#end = distrustClause()
    try {
      storeDistrust(this.#options.directory)
    } catch (error) {
      this.#options.log('error', `tracking is off only until the next restart: ${messageOf(error)}`)
    }
    this.#feed?.close()
  }

  close(): void {
    this.#end ||= 'tracking has ended'
    this.#feed?.close()
    removeTraceInstance(this.#options)
  }

  async #open(place: Place): Promise<Watch> {
    const { root, directory } = this.#options
    // Containers with remapped users pass through the directory of all projects.
    fs.mkdirSync(dirname(directory), { recursive: true })
    fs.mkdirSync(directory, { recursive: true, mode: 0o700 })
    const disk = trackedDiskOf(place, root, directory)
    this.#starting ??= this.#start().catch((error) => {
      this.#starting = undefined
      throw error
    })
    const feed = await this.#starting
    return feed.watch(disk, () => openScratchFile(disk, place))
  }

  async #start(): Promise<EventFeed> {
    const { tracefs, rule = completeRule } = this.#options
    if (!fs.existsSync(tracefs) || fs.statfsSync(tracefs).type !== tracefsType)
      throw new Obstacle('tracefs is not mounted (run "mount -t tracefs tracefs /sys/kernel/tracing" on the host)')
    removeTraceInstance(this.#options)
    const instance = await TraceInstance.create(instancePathOf(this.#options)).catch((error) => {
      if (!['EACCES', 'EPERM', 'EROFS', 'ENOENT'].includes(error.code)) throw error
      throw new Obstacle(`the kernel's lockdown or a security policy closes tracefs (${error.code})`)
    })
    try {
      if (this.#end) throw new Obstacle(this.#end)
      if (instance.pageSize !== blockSize)
        throw new Obstacle(`the kernel has pages of ${instance.pageSize} bytes, not of ${blockSize}`)
      this.#feed = new EventFeed(instance, rule, () => this.#end)
      return this.#feed
    } catch (error) {
      instance.close()
      throw error
    }
  }
}

/** Removes what a killed process has left in the kernel. */
export function removeTraceInstance(paths: Pick<TrackerOptions, 'tracefs' | 'directory'>): void {
  if (fs.existsSync(paths.directory)) removeInstance(instancePathOf(paths))
}

/** The hosts of scripts/hosts.sh share one kernel. That script knows this name. */
function instancePathOf({ tracefs, directory }: Pick<TrackerOptions, 'tracefs' | 'directory'>): string {
  const { dev, ino } = fs.statSync(directory, { bigint: true })
  return `${tracefs}/instances/rollcall-${dev}-${ino}`
}
