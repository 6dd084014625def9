/** Clones large files during a pause, where reflinks work, so that a pass can read them after the pause. */
import fs from 'node:fs'
import { posix } from 'node:path'
import { toBuffer } from 'rollcall-core/files/byte-paths'
import { pathOfDescriptor } from './walk.ts'

/** @param ready as in `PassTarget` */
export type ReadClone = (clone: number, ready: () => Promise<void>) => Promise<void>

const O_TMPFILE = 0o20000000 | fs.constants.O_DIRECTORY
/** To read a smaller file takes less time than to clone it. */
const clonedSizeMin = 4e6
const clonesMax = 500

export class Clones {
  readonly #clones: { file: number; read: ReadClone }[] = []

  /**
   * The clone has no name, so no container sees it, and no crash leaves it behind.
   * @param path of the file in this container, as a string of bytes
   * @returns false if the file must be read at once
   */
  async add(path: string, file: number, size: number, read: ReadClone): Promise<boolean> {
    if (size < clonedSizeMin || this.#clones.length >= clonesMax) return false
    let clone: number | undefined
    try {
      // btrfs clones only between files that agree in the attribute C, which a new file inherits from its directory.
      clone = fs.openSync(toBuffer(posix.dirname(path)), O_TMPFILE | fs.constants.O_RDWR, 0o600)
      await fs.promises.copyFile(pathOfDescriptor(file), pathOfDescriptor(clone), fs.constants.COPYFILE_FICLONE_FORCE)
      this.#clones.push({ file: clone, read })
      return true
    } catch {
      if (clone !== undefined) fs.closeSync(clone)
      return false
    }
  }

  /** Call after the pause. */
  async readAll(ready: () => Promise<void>): Promise<void> {
    for (const { file, read } of this.#clones) await read(file, ready)
  }

  close(): void {
    for (const { file } of this.#clones.splice(0)) fs.closeSync(file)
  }
}
