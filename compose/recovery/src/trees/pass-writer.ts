/**
 * Divides the changes for a copy into passes of a few megabytes, so that a failure costs little, and neither host holds much in memory.
 *
 * The tree changes only when a pass is complete. At any time, the tree therefore describes the copy after all passes so far.
 */
import { parentOf } from 'rollcall-core/files/byte-paths'
import { blockSize, type ChangedBlocks } from './block-sums.ts'
import { type Change, encodeChange, type Source } from './changes.ts'
import type { CopyTree } from './copy-tree.ts'
import { noNeed, type RoomNeed } from './room-need.ts'
import { type Entry, isDirectory, type Metadata, metadataOf } from './tree.ts'

export interface PassTarget {
  /** Takes a complete pass. @throws Error if the pass is not taken */
  add(changes: readonly Buffer[], need: RoomNeed): void
  /** Resolves when the target is ready for another pass. */
  ready(): Promise<void>
}

/** In bytes. */
export const passSize = 8e6

export class PassWriter {
  readonly #tree: CopyTree
  readonly #target: PassTarget
  #chunks: Buffer[] = []
  #need: RoomNeed = { ...noNeed }
  #updates: (() => void)[] = []
  /** The directories whose time the changes disturb, and the directories whose metadata the changes set. */
  readonly #disturbedDirectories = new Set<string>()
  readonly #putDirectories = new Set<string>()
  /** The file to which further blocks would go, and the end of its last blocks. */
  #file: { metadata: Metadata; end: number } | undefined

  constructor(tree: CopyTree, target: PassTarget) {
    this.#tree = tree
    this.#target = target
  }

  /** Deletions count too, so that a full disk gets them before the next content. */
  get isFull(): boolean {
    const { bytes, freedBytes, freedEntries } = this.#need
    return bytes + freedBytes + freedEntries * blockSize >= passSize
  }

  /** Call at the beginning of a pass. The pass must not end before each of the files has its new name. */
  hold(paths: string[]): void {
    this.#add(['hold', paths])
    for (const path of paths) this.#countFreed(path, -1)
  }

  /** Also removes the paths below. */
  remove(path: string): void {
    this.#disturbParentOf(path)
    this.#add(['remove', path])
    for (const each of this.#tree.pathsFrom(path)) this.#countFreed(each, 1)
    this.#updates.push(() => this.#tree.remove(path))
  }

  put(path: string, metadata: Metadata, source: Source): void {
    if (source !== 'kept') this.#disturbParentOf(path)
    if (source === 'new') this.#need.entries++
    if (source === 'new' && (isDirectory(metadata) || metadata.detail !== '')) this.#need.pieces++
    if (metadata.attributes !== '') this.#need.pieces++
    if (isDirectory(metadata)) this.#putDirectories.add(path)
    this.#add(['put', path, metadataOf(metadata), source])
    this.#file = { metadata, end: -1 }
  }

  link(path: string, existing: string): void {
    this.#disturbParentOf(path)
    this.#add(['link', path, existing])
  }

  /** @param metadata the same object for all blocks of one file */
  write(path: string, metadata: Metadata, { position, length, bytes }: ChangedBlocks): void {
    if (this.#file?.metadata !== metadata) this.put(path, metadata, 'kept')
    if (bytes && this.#file?.end !== position) this.#need.pieces++
    this.#add([bytes ? 'blocks' : 'zeros', position, length], bytes)
    this.#file = { metadata, end: bytes ? position + length : -1 }
  }

  /** Notes what the copy has after this pass. @param paths all names of the entry */
  set(paths: readonly string[], entry: Entry): void {
    this.#updates.push(() => this.#tree.set(paths, entry))
  }

  /** Ends the pass, and begins the next pass. After a failure, discard this object. */
  async cut(): Promise<void> {
    for (const path of this.#disturbedDirectories.difference(this.#putDirectories))
      this.put(path, this.#tree.get(path) as Entry, 'kept')
    const { freedBytes, freedEntries } = this.#need
    const need = { ...this.#need, freedBytes: Math.max(0, freedBytes), freedEntries: Math.max(0, freedEntries) }
    if (this.#chunks.length > 0) this.#target.add(this.#chunks, need)
    for (const update of this.#updates) update()
    this.#chunks = []
    this.#need = { ...noNeed }
    this.#updates = []
    this.#disturbedDirectories.clear()
    this.#putDirectories.clear()
    this.#file = undefined
    await this.#target.ready()
  }

  #add(change: Change, bytes?: Buffer): void {
    for (const chunk of [encodeChange(change), ...(bytes ? [bytes] : [])]) {
      this.#chunks.push(chunk)
      this.#need.bytes += chunk.length
    }
    this.#file = undefined
  }

  #countFreed(path: string, sign: 1 | -1): void {
    this.#need.freedBytes += sign * (this.#tree.get(path)?.size ?? 0)
    this.#need.freedEntries += sign
  }

  #disturbParentOf(path: string): void {
    if (path !== '') this.#disturbedDirectories.add(parentOf(path))
  }
}
