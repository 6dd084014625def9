/**
 * How the mirror and the backups learn from the kernel what may have changed.
 *
 * A block stops being suspect only after these steps, in this order:
 * 1. The writers are frozen after its event. The freeze proves that the call behind the event has returned.
 * 2. If the block is hot, its file is flushed. The flush makes the next store through a mapping cause an event again.
 * 3. The block is read.
 *
 * No event names a new file, or the last block that a file had before its size has changed. The reader adds both.
 */
import type { Place } from '../moves/survey.ts'
import type { Writers } from '../trees/direct-writes.ts'
import type { Suspects } from './suspects.ts'

/** One for each worker. */
export interface Tracker {
  /**
   * Never fails. Waits for the self-test, unless the file system has just passed or failed that test.
   * @returns a watch that has no `obstacle`, or why the data cannot be tracked
   */
  watch(place: Place): Promise<Watch | { obstacle: string }>
  /** Turns tracking off for this kernel, also in later processes. Every watch gets an obstacle. */
  distrust(): void
}

/** Collects the events of a whole file system for one reader. */
export interface Watch {
  /** Why this watch must no longer be used, as a clause in lower case; otherwise ''. */
  readonly obstacle: string
  /** While this is set, the watch forgets the events of other inodes. */
  filter: ((inode: number) => boolean) | undefined
  /** False if an asynchronous direct write can end without an event. A file with direct writes must then be read as a whole in the pause. */
  readonly seesEndOfDirectWrites: boolean
  /**
   * Starts no program and touches no disk, and so may be called in a pause.
   * @returns all events until now that no earlier call has returned. Undefined if events were lost meanwhile, or if the watch has an obstacle
   */
  take(): Suspects | undefined
  /** Writes to a scratch file. Unless that write causes its event, the next `take` reports a loss. Never call this during a pause. */
  probe(): void
  /** Finds the files that were mapped before the first event, or during a loss. Call before a full reading, and never during a pause. */
  noteMappings(writers: Writers): Promise<void>
  /** Whether stores through a mapping may reach the file. All its blocks are hot until the file is flushed. */
  isMapped(inode: number): boolean
  /** Whether the file has had direct writes. */
  isDirect(inode: number): boolean
  close(): void
}
