/** Keeps the events of one file system for one reader, in bounded memory. */
import { findDirectWrites, type Writers } from '../trees/direct-writes.ts'
import type { DrainedEvents, FileSystemEvents } from './file-system-events.ts'
import { findMappedInodes } from './mappings.ts'
import { Suspects } from './suspects.ts'
import type { Watch } from './watch.ts'

/** What older kernels lack. */
export interface KernelAbilities {
  seesMappings: boolean
  seesEndOfDirectWrites: boolean
  seesInodesOfAttributes: boolean
}

/** What a watch needs from its tracker. */
interface WatchSource extends KernelAbilities {
  /** The kernel's number for the device. */
  device: number
  events: FileSystemEvents
  obstacle(): string
  /** Passes all events until now to `receive`. Never throws. */
  drain(): void
  probe(): void
  release(watch: KernelWatch): void
}

const inodesMax = 200_000
const rangesMax = 1_000_000

export class KernelWatch implements Watch {
  filter: ((inode: number) => boolean) | undefined
  /** If set, collects the blocks that the ends of direct writes have named. */
  endedWrites: Suspects | undefined
  readonly seesEndOfDirectWrites: boolean
  /** If false, each change of an extended attribute on the file system is a loss. */
  readonly seesInodesOfAttributes: boolean
  readonly #source: WatchSource
  /** Undefined after a loss. */
  #suspects: Suspects | undefined = new Suspects()
  #ranges = 0
  #hasUnknownMappings = false
  #wasOpenForDirectWrites: (inode: number) => boolean = () => false
  #isClosed = false

  constructor(source: WatchSource) {
    this.#source = source
    this.seesEndOfDirectWrites = source.seesEndOfDirectWrites
    this.seesInodesOfAttributes = source.seesInodesOfAttributes
  }

  get obstacle(): string {
    return this.#source.obstacle() || (this.#isClosed ? 'tracking has ended' : '')
  }

  get isEveryFileMapped(): boolean {
    return this.#hasUnknownMappings || !this.#source.seesMappings
  }

  take(): Suspects | undefined {
    if (this.obstacle) return undefined
    this.drain()
    const suspects = this.#suspects
    this.#suspects = new Suspects()
    this.#ranges = 0
    return suspects
  }

  drain(): void {
    this.#source.drain()
  }

  probe(): void {
    if (!this.obstacle) this.#source.probe()
  }

  async noteMappings(writers: Writers): Promise<void> {
    const { device, events, seesMappings } = this.#source
    const inodes = seesMappings ? await findMappedInodes(writers, device) : []
    for (const inode of inodes ?? []) events.markMapped(inode)
    this.#hasUnknownMappings = inodes === undefined
    const mayWriteDirectly = await findDirectWrites(writers)
    this.#wasOpenForDirectWrites = (inode) => mayWriteDirectly({ inode: `${device} ${inode}`, size: 0 })
  }

  isMapped(inode: number): boolean {
    return this.isEveryFileMapped || this.#source.events.isMapped(inode)
  }

  isDirect(inode: number): boolean {
    return this.#source.events.isDirect(inode) || this.#wasOpenForDirectWrites(inode)
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#suspects = undefined
    this.#source.release(this)
  }

  receive({ suspects, dirtyFolios, endedWrites, isComplete }: DrainedEvents): void {
    if (!isComplete) this.lose()
    this.#add(suspects)
    if (this.isEveryFileMapped) this.#add(dirtyFolios)
    this.endedWrites?.addAll(endedWrites, this.filter)
  }

  lose(): void {
    this.#suspects = undefined
  }

  #add(added: Suspects): void {
    const suspects = this.#suspects
    if (!suspects) return
    for (const [inode, { blocks, hotBlocks }] of added) {
      if (this.filter?.(inode) === false) continue
      const own = suspects.of(inode)
      this.#ranges -= own.blocks.count + own.hotBlocks.count
      own.blocks.addAll(blocks)
      own.hotBlocks.addAll(hotBlocks)
      this.#ranges += own.blocks.count + own.hotBlocks.count
    }
    if (suspects.size > inodesMax || this.#ranges > rangesMax) this.lose()
  }
}
