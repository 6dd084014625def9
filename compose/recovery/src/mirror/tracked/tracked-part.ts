/**
 * What tracking knows about one original between the passes and the rounds. While `extent` is `suspects`, the tree differs from the
 * original only in the suspects, in the `unexamined` paths, and in the events that the log has yet to collect.
 */
import type { Millis } from 'registry/model'
import { SuspectLog } from '../../tracking/suspect-log.ts'
import type { Suspects } from '../../tracking/suspects.ts'
import type { Watch } from '../../tracking/watch.ts'
import type { CopyTree } from '../../trees/copy-tree.ts'
import { Doubts } from './doubts.ts'

/** What the next pass examines: only the suspects, also all names, or also the content of each file without a settled stamp. */
type PassExtent = 'suspects' | 'names' | 'content'

/** Each loss costs a full reading, so after this many losses without a round between them that had none, the fallback is cheaper. */
const lossesMax = 4
const lossBreak: Millis = 600_000

export class TrackedPart {
  readonly watch: Watch
  readonly log: SuspectLog
  readonly doubts: Doubts
  extent: PassExtent = 'suspects'
  /** The paths that have vanished during their pass. No event may name them, because a directory above them may have moved and returned. */
  readonly unexamined = new Set<string>()
  /** The inodes of the files that were read only in part since the comparison has last begun. */
  readonly written = new Set<number>()
  readonly #isOwn: (inode: number) => boolean
  readonly #clock: () => Millis
  #obstacle = { text: '', until: -Infinity }
  #losses = { count: 0, isInRound: false }

  constructor(watch: Watch, tree: CopyTree, clock: () => Millis) {
    this.watch = watch
    this.log = new SuspectLog(watch)
    this.doubts = new Doubts(watch, this.log.due, clock)
    this.#clock = clock
    this.#isOwn = (inode) => tree.hasInode(inode)
  }

  /** Why the rounds must read the changed files in full, or ''. */
  get obstacle(): string {
    return this.#obstacle.text || this.watch.obstacle
  }

  /** Whether a new watch would meet the same obstacle. */
  get hasGivenUp(): boolean {
    return this.#clock() < this.#obstacle.until
  }

  /** Whether a pass has work that needs no further freeze. */
  get hasWork(): boolean {
    return this.extent !== 'suspects' || this.log.due.size > 0 || this.unexamined.size > 0
  }

  /** Whether only a pause can give the mirror a present moment. */
  get needsPause(): boolean {
    return this.log.hasPending(this.#isOwn) || this.hasWork || this.doubts.areOpen
  }

  /** Call while the writers are frozen. @returns the argument for `SuspectLog.putBack` */
  collect(): Suspects | undefined {
    const collected = this.log.collect(this.#isOwn)
    this.doubts.judge(collected, this.unexamined)
    if (collected) return collected
    this.extent = 'content'
    this.#losses = { count: this.#losses.count + 1, isInRound: true }
    if (this.#losses.count >= lossesMax && this.obstacle === '')
      this.giveUp(
        "the kernel's events keep getting lost, as with other programs that write much to the same disk",
        lossBreak,
      )
    return undefined
  }

  /** For a change that no event has named, such as a rollback of the tree. The next round reads all unsettled files. */
  lose(): void {
    this.log.putBack(undefined)
  }

  giveUp(text: string, duration: Millis = Infinity): void {
    this.#obstacle = { text, until: this.#clock() + duration }
    this.watch.close()
  }

  beginRound(): void {
    this.log.resume()
    if (this.obstacle === '') this.watch.probe()
  }

  /** Call after a confirmed round. The next round does the remaining work before its first freeze, and so needs all events. */
  endRound(): void {
    this.#losses = { count: this.#losses.isInRound ? this.#losses.count : 0, isInRound: false }
    if (!this.hasWork) this.log.rest(this.#isOwn)
  }
}
