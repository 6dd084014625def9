/** A tracker whose events the test tells, so that the test can also keep an event back. */
import fs from 'node:fs'
import { Suspects } from 'rollcall-recovery/tracking/suspects'
import type { Tracker, Watch } from 'rollcall-recovery/tracking/watch'

export class ToldTracker implements Tracker, Watch {
  obstacle = ''
  filter: Watch['filter']
  seesEndOfDirectWrites = true
  readonly mapped = new Set<number>()
  readonly direct = new Set<number>()
  /** Runs before each `take`. */
  onTake = () => {}
  #events: Suspects | undefined = new Suspects()

  /** Without blocks, the event names only the inode. */
  tell(path: string, first = 0, end = 0): void {
    const inode = fs.lstatSync(path).ino
    const suspect = this.#events?.of(inode)
    suspect?.blocks.add(first, end)
    if (this.mapped.has(inode)) suspect?.hotBlocks.add(first, end)
  }

  loseEvents(): void {
    this.#events = undefined
  }

  async watch() {
    return this.obstacle === '' ? this : { obstacle: this.obstacle }
  }

  distrust(): void {
    this.obstacle = 'the kernel has missed a change'
  }

  take() {
    this.onTake()
    const events = this.#events
    this.#events = new Suspects()
    return this.obstacle === '' ? events : undefined
  }

  isMapped = (inode: number) => this.mapped.has(inode)
  isDirect = (inode: number) => this.direct.has(inode)
  probe() {}
  async noteMappings() {}
  close() {}
}
