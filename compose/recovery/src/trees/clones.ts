/** Clones large files during a pause, where reflinks work, so that a pass can read them after the pause. */
import fs from 'node:fs'
import { posix } from 'node:path'
import { toBuffer } from 'rollcall-core/files/byte-paths'
import { findDirectWrites, type Writers } from './direct-writes.ts'
import type { ListedEntry } from './tree.ts'
import { pathOfDescriptor } from './walk.ts'

/** @param original undefined if its page cache must not be used @param ready as in `PassTarget` */
export type ReadClone = (clone: number, original: number | undefined, ready: () => Promise<void>) => Promise<void>

const { O_RDONLY, O_NONBLOCK, O_DIRECTORY } = fs.constants
const O_TMPFILE = 0o20000000 | O_DIRECTORY
/** To read a smaller file takes less time than to clone it. */
const clonedSizeMin = 4e6
const clonesMax = 500

export class Clones {
  readonly #clones: { clone: number; original: number; listed: ListedEntry; read: ReadClone }[] = []

  /**
   * The clone has no name, so no container sees it, and no crash leaves it behind.
   * @param path of the file in this container, as a string of bytes
   * @returns false if the file must be read at once
   */
  async add(path: string, file: number, listed: ListedEntry, read: ReadClone): Promise<boolean> {
    if (listed.size < clonedSizeMin || this.#clones.length >= clonesMax) return false
    let clone: number | undefined
    try {
      // btrfs clones only between files that agree in the attribute C, which a new file inherits from its directory.
      clone = fs.openSync(toBuffer(posix.dirname(path)), O_TMPFILE | fs.constants.O_RDWR, 0o600)
      await fs.promises.copyFile(pathOfDescriptor(file), pathOfDescriptor(clone), fs.constants.COPYFILE_FICLONE_FORCE)
      this.#clones.push({ clone, original: fs.openSync(pathOfDescriptor(file), O_RDONLY | O_NONBLOCK), listed, read })
      return true
    } catch {
      if (clone !== undefined) fs.closeSync(clone)
      return false
    }
  }

  /** Call after the pause. */
  async readAll(writers: Writers, ready: () => Promise<void>): Promise<void> {
    if (this.#clones.length === 0) return
    // A cached reading beside a direct write can leave outdated pages in the cache.
    const mayWriteDirectly = await findDirectWrites(writers)
    for (const { clone, original, listed, read } of this.#clones)
      await read(clone, mayWriteDirectly(listed) ? undefined : original, ready)
  }

  close(): void {
    for (const { clone, original } of this.#clones.splice(0)) {
      fs.closeSync(clone)
      fs.closeSync(original)
    }
  }
}
