/** Opens watches on the file systems that can be tracked, and remembers why the others cannot. */
import fs from 'node:fs'
import { open } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { messageOf } from 'rollcall-core/model/errors'
import type { Place } from '../moves/survey.ts'
import { blockSize } from '../trees/block-sums.ts'
import { distrustClause, storeDistrust, storedDistrust } from './distrusted-kernels.ts'
import { EventFeed } from './event-feed.ts'
import type { KernelWatch } from './kernel-watch.ts'
import { pathOf, startPerlCalls } from './perl-calls.ts'
import { completeRule, type Rule } from './rule.ts'
import { runSelfTest } from './self-test.ts'
import { removeInstance, TraceInstance } from './trace-instance.ts'
import { Obstacle, obstacleOfPlace, openScratchFile, type TrackedDisk, trackedDiskOf } from './tracked-disk.ts'
import type { Tracker, Watch } from './watch.ts'

interface TrackerOptions {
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

interface SelfTest {
  /** @throws Obstacle */
  outcome: Promise<void>
  until: number
}

/** How long an obstacle and the outcome of a self-test hold. A passed test also holds while the file system has a watch. */
const verdictLifetime = 5 * 60_000
const tracefsType = 0x74726163
const FS_ENCRYPT_FL = 0x800

export class KernelTracker implements Tracker {
  readonly #options: TrackerOptions
  readonly #clock: () => number
  /** By path. */
  readonly #obstacles = new Map<string, { clause: string; until: number }>()
  /** By the kernel's number for the device. */
  readonly #selfTests = new Map<number, SelfTest>()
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
    const known = this.#obstacles.get(place.path)
    const obstacle = this.#end || obstacleOfPlace(place) || (known && known.until > this.#clock() ? known.clause : '')
    if (obstacle) return { obstacle }
    try {
      const watch = await this.#open(place)
      this.#obstacles.delete(place.path)
      return this.#end ? { obstacle: this.#end } : watch
    } catch (error) {
      if (this.#end) return { obstacle: this.#end }
      const clause = error instanceof Obstacle ? error.message : `tracking could not start (${messageOf(error)})`
      if (clause !== this.#obstacles.get(place.path)?.clause)
        this.#options.log('info', `the changes in ${place.path} are not tracked, because ${clause}`)
      this.#obstacles.set(place.path, { clause, until: this.#clock() + verdictLifetime })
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
    await refuseEncryption(root, place)
    const openWatch = (): Promise<KernelWatch> => feed.watch(disk, () => openScratchFile(disk, place))
    const known = this.#selfTests.get(disk.device)
    if (known && known.until <= this.#clock() && !feed.isWatched(disk.device)) this.#selfTests.delete(disk.device)
    const watch = await openWatch()
    try {
      if (!this.#options.skipsSelfTest)
        await this.#selfTests.getOrInsertComputed(disk.device, () => this.#startSelfTest(disk, openWatch)).outcome
    } catch (error) {
      watch.close()
      throw error
    }
    // The events and losses of the self-test do not concern the reader.
    watch.take()
    return watch
  }

  #startSelfTest({ scratchParent }: TrackedDisk, openWatch: () => Promise<KernelWatch>): SelfTest {
    const run = async (): Promise<void> => {
      const scratchPath = `${scratchParent}/.${basename(instancePathOf(this.#options))}-self-test`
      const watch = await openWatch()
      await runSelfTest(watch, scratchPath).finally(() => watch.close())
    }
    const selfTest: SelfTest = {
      until: Infinity,
      outcome: run().finally(() => {
        selfTest.until = this.#clock() + verdictLifetime
      }),
    }
    return selfTest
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

/** An encrypted directory passes its flag on. Misses the directories that are encrypted further down. */
async function refuseEncryption(root: string, { path, existing, type }: Place): Promise<void> {
  if (type === 'other') throw new Obstacle(`${path} is neither a file nor a directory`)
  await using handle = await open(root + existing, fs.constants.O_NONBLOCK)
  using perl = startPerlCalls()
  if ((await perl.call('flags', pathOf(handle))) & FS_ENCRYPT_FL) throw new Obstacle(`ext4 encrypts ${path}`)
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
