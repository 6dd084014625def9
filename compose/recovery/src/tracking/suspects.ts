/** The entries of one file system that may have changed, by the number of the inode. Pure. */
import { BlockRanges } from '../trees/block-ranges.ts'

/** Without blocks, only the metadata or the names in a directory may have changed. */
export interface Suspect {
  blocks: BlockRanges
  /** The blocks, among `blocks`, that can change again without an event until the file is flushed. */
  hotBlocks: BlockRanges
}

export class Suspects extends Map<number, Suspect> {
  /** Adds the inode, if it is not suspect yet. */
  of(inode: number): Suspect {
    return this.getOrInsertComputed(inode, () => ({ blocks: new BlockRanges(), hotBlocks: new BlockRanges() }))
  }

  /** Copies the ranges. */
  addAll(other: Suspects, isWanted: (inode: number) => boolean = () => true): void {
    for (const [inode, { blocks, hotBlocks }] of other) {
      if (!isWanted(inode)) continue
      const own = this.of(inode)
      own.blocks.addAll(blocks)
      own.hotBlocks.addAll(hotBlocks)
    }
  }
}
