/**
 * The differences that the continuous comparison has found while the services ran. Most of them are writes since the last round, whose
 * events the next freeze brings. A difference without an event is a miss of the tracking.
 */
import type { Millis } from 'registry/model'
import type { Suspects } from '../../tracking/suspects.ts'
import type { Watch } from '../../tracking/watch.ts'

export interface Doubt {
  path: string
  inode: number
  /** The differing blocks. Without blocks, the metadata, the names or the entry itself differ. */
  blocks: number[]
  /** For an entry that has left its path, the inodes of the directories above that path. */
  ancestors?: number[]
}

/** A direct write can take this long on a slow disk, and its first event may be from before the last round. */
const directWriteMax: Millis = 60_000

export class Doubts {
  /** The paths of the misses. */
  readonly missed = new Set<string>()
  readonly #watch: Watch
  readonly #due: Suspects
  readonly #clock: () => Millis
  #open: Doubt[] = []
  /** The mirror has these blocks by now, but their event may still come. */
  #waiting: { doubt: Doubt; until: Millis }[] = []

  constructor(watch: Watch, due: Suspects, clock: () => Millis) {
    this.#watch = watch
    this.#due = due
    this.#clock = clock
  }

  /** Whether a doubt waits for the next freeze. */
  get areOpen(): boolean {
    return this.#open.length > 0 || this.#waiting.some(({ until }) => until <= this.#clock())
  }

  concern(path: string): boolean {
    return this.#open.some((doubt) => doubt.path === path)
  }

  add(doubt: Doubt): void {
    const rest = unexplained(doubt, this.#due)
    if (rest) this.#open.push(rest)
  }

  /**
   * Call at each freeze. Makes each difference suspect, so that the round repairs the mirror.
   * @param collected the new events; undefined after a loss, which explains everything
   * @param unexamined gets the paths to repair
   */
  judge(collected: Suspects | undefined, unexamined: Set<string>): void {
    const now = this.#clock()
    const waiting = this.#waiting.splice(0)
    const open = this.#open.splice(0)
    if (collected === undefined) return
    for (const doubt of open.flatMap((each) => unexplained(each, collected) ?? [])) {
      const { path, inode, blocks } = doubt
      unexamined.add(path)
      for (const block of blocks) this.#due.of(inode).blocks.add(block, block + 1)
      const mayBeInFlight = blocks.length > 0 && this.#watch.isDirect(inode)
      waiting.push({ doubt, until: mayBeInFlight ? now + directWriteMax : now })
    }
    for (const { doubt, until } of waiting) {
      const rest = unexplained(doubt, collected)
      if (rest && until <= now) this.missed.add(rest.path)
      else if (rest) this.#waiting.push({ doubt: rest, until })
    }
  }
}

/** @returns the part of the doubt that these suspects do not cover */
function unexplained(doubt: Doubt, suspects: Suspects): Doubt | undefined {
  const { inode, ancestors = [] } = doubt
  if (doubt.blocks.length === 0) return [inode, ...ancestors].some((each) => suspects.has(each)) ? undefined : doubt
  const suspect = suspects.get(inode)
  const blocks = doubt.blocks.filter((block) => !suspect?.blocks.has(block))
  return blocks.length > 0 ? { ...doubt, blocks } : undefined
}
