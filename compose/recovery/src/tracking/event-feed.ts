/** Applies the rule to the events of one trace instance, and passes the suspects to the watches. The events are on only while a watch is open. */
import fs from 'node:fs'
import { FileSystemEvents } from './file-system-events.ts'
import { type KernelAbilities, KernelWatch } from './kernel-watch.ts'
import { completeRule, type Rule, type RulePart } from './rule.ts'
import type { FieldReader, TraceInstance } from './trace-instance.ts'
import { Obstacle, type TrackedDisk } from './tracked-disk.ts'

interface ScratchFile {
  descriptor: number
  inode: number
}

interface WatchedDisk extends TrackedDisk {
  events: FileSystemEvents
  watches: Set<KernelWatch>
  scratch: ScratchFile
  /** Whether the next drain must have a write to the scratch file. */
  isProbed: boolean
}

/** The time in which 400,000 events a second fill a kilobyte of a buffer. */
const idleIntervalPerKilobyte = 0.06
const busyInterval = 20
const idlePagesMax = 8

export class EventFeed {
  readonly #instance: TraceInstance
  readonly #obstacle: () => string
  readonly #parts = new Map<string, RulePart>()
  readonly #abilities: KernelAbilities
  #disks: WatchedDisk[] = []
  #timer: NodeJS.Timeout | undefined
  /** The latest change of the kernel's settings. */
  #settings: Promise<void> = Promise.resolve()
  #isClosed = false

  /** @param obstacle why no watch may be used any longer, or '' @throws Obstacle */
  constructor(instance: TraceInstance, rule: Rule, obstacle: () => string) {
    const isOffered = ({ events }: RulePart): boolean => events.every((event) => instance.has(event))
    this.#instance = instance
    this.#obstacle = obstacle
    this.#abilities = {
      seesMappings: isOffered(completeRule.fault) && isOffered(completeRule.faultAround),
      seesEndOfDirectWrites: isOffered(completeRule.endOfDirectWrite),
      seesInodesOfAttributes: isOffered(completeRule.attributes),
    }
    for (const newest of Object.values(rule)) {
      const part = isOffered(newest) ? newest : { ...newest, ...newest.older }
      for (const event of part.events) this.#handle(event, part)
    }
  }

  isWatched(device: number): boolean {
    return this.#disks.some((disk) => disk.device === device)
  }

  /** @returns a watch that gets all events from now on */
  async watch(tracked: TrackedDisk, openScratchFile: () => ScratchFile): Promise<KernelWatch> {
    if (this.#isClosed) throw new Obstacle(this.#obstacle())
    const disk = this.#disks.find(({ device }) => device === tracked.device) ?? this.#add(tracked, openScratchFile())
    const watch = new KernelWatch({
      device: disk.device,
      events: disk.events,
      ...this.#abilities,
      obstacle: this.#obstacle,
      drain: () => this.#drain(),
      probe: () => this.#probe(disk),
      release: (closed) => this.#release(disk, closed),
    })
    disk.watches.add(watch)
    try {
      await this.#settings
    } catch (error) {
      watch.close()
      throw error
    }
    watch.take()
    return watch
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    clearTimeout(this.#timer)
    for (const watch of this.#disks.flatMap(({ watches }) => [...watches])) watch.close()
    this.#instance.close()
    // A change of the settings that is under way keeps the instance in the kernel.
    this.#settings.finally(() => this.#instance.close()).catch(() => {})
  }

  #handle(event: string, part: RulePart): void {
    if (!this.#instance.has(event)) throw new Obstacle(`this kernel lacks the trace event ${event}`)
    const none: FieldReader = () => 0
    const deviceOf = this.#instance.readerOf(event, part.device)
    const readers = part.fields.map((name) => this.#instance.readerOf(event, name))
    const [inodeOf = none, first = none, second = none] = readers
    const isByQueue = part.device === 'name'
    this.#parts.set(event, part)
    this.#instance.handle(event, (at) => {
      const device = deviceOf(at)
      for (const disk of this.#disks)
        if ((isByQueue ? disk.queue : disk.device) === device)
          part.apply(disk.events, inodeOf(at), first(at), second(at))
    })
  }

  #add(tracked: TrackedDisk, scratch: ScratchFile): WatchedDisk {
    const disk = {
      ...tracked,
      events: new FileSystemEvents(),
      watches: new Set<KernelWatch>(),
      scratch,
      isProbed: false,
    }
    this.#disks.push(disk)
    this.#updateSettings()
    return disk
  }

  #release(disk: WatchedDisk, watch: KernelWatch): void {
    disk.watches.delete(watch)
    if (disk.watches.size > 0) return
    this.#disks = this.#disks.filter((other) => other !== disk)
    // The closing deletes the file, which may wait for the disk.
    fs.close(disk.scratch.descriptor, () => {})
    this.#updateSettings()
  }

  #updateSettings(): void {
    const write = async (): Promise<void> => {
      for (const [event, part] of this.#parts) {
        if (this.#isClosed) return
        if (this.#disks.length === 0) await this.#instance.disable(event)
        else await this.#instance.enable(event, filterOf(part, this.#disks))
      }
    }
    this.#settings = this.#settings.then(write, write)
    this.#settings.catch(() => this.#loseAll())
  }

  #probe(disk: WatchedDisk): void {
    // The event of an earlier probe must not answer this probe.
    if (disk.isProbed) this.#drain()
    disk.isProbed = true
    try {
      fs.writeSync(disk.scratch.descriptor, '.', 0)
    } catch {}
  }

  #drain(): void {
    clearTimeout(this.#timer)
    if (this.#disks.length === 0) return
    let interval = idleIntervalPerKilobyte * this.#instance.kilobytes
    try {
      for (const { events, watches } of this.#disks)
        events.keepsAllDirtyFolios = watches.values().some((watch) => watch.isEveryFileMapped)
      const { pages, isComplete } = this.#instance.drain()
      if (pages > idlePagesMax) interval = busyInterval
      if (!isComplete) this.#loseAll()
      for (const disk of this.#disks) this.#distribute(disk)
    } catch {
      this.#loseAll()
    }
    this.#timer = setTimeout(() => this.#drain(), interval).unref()
  }

  #distribute(disk: WatchedDisk): void {
    const drained = disk.events.endDrain()
    const { inode } = disk.scratch
    if (disk.isProbed && !drained.suspects.get(inode)?.blocks.has(0)) {
      this.#loseAll()
      // Another program may have turned the events off.
      this.#updateSettings()
    }
    disk.isProbed = false
    drained.suspects.delete(inode)
    drained.dirtyFolios.delete(inode)
    for (const watch of disk.watches) watch.receive(drained)
  }

  #loseAll(): void {
    for (const { watches } of this.#disks) for (const watch of watches) watch.lose()
  }
}

function filterOf({ device: field, condition }: RulePart, disks: readonly TrackedDisk[]): string {
  const devices = disks.map(({ device, queueName }) => `${field} == ${field === 'name' ? `"${queueName}"` : device}`)
  return condition ? `(${devices.join(' || ')}) && ${condition}` : devices.join(' || ')
}
