/** A watch whose events the test gives, for the code that reads what the kernel names. */
import fs from 'node:fs'
import { Suspects } from 'rollcall-recovery/tracking/suspects'
import type { Watch } from 'rollcall-recovery/tracking/watch'

export class FakeWatch implements Watch {
  obstacle = ''
  filter: Watch['filter']
  seesEndOfDirectWrites = true
  isClosed = false
  readonly directInodes = new Set<number>()
  /** Undefined after a loss. */
  #events: Suspects | undefined = new Suspects()

  /** @param blocks the first block, and the block after the last */
  report(path: string, ...blocks: [first: number, end: number][]): void {
    const suspect = this.#events?.of(fs.lstatSync(path).ino)
    for (const [first, end] of blocks) suspect?.blocks.add(first, end)
  }

  loseEvents(): void {
    this.#events = undefined
  }

  take(): Suspects | undefined {
    const events = this.#events
    this.#events = new Suspects()
    return this.obstacle === '' ? events : undefined
  }

  probe(): void {}

  async noteMappings(): Promise<void> {}

  isMapped(): boolean {
    return false
  }

  isDirect(inode: number): boolean {
    return this.directInodes.has(inode)
  }

  close(): void {
    this.isClosed = true
  }
}
