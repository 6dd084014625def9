/** Polls the free space on the disk of the data directory. */
import { statfs } from 'node:fs/promises'
import type { DiskSpace } from '../diagnosis/own-facts.ts'
import type { Millis } from '../model.ts'

const lookEvery: Millis = 30_000

/** The space of the disk that holds the folder. @throws the error of the system */
export async function diskSpace(folder: string): Promise<DiskSpace> {
  const { bsize, blocks, bavail } = await statfs(folder)
  return { free: bavail * bsize, size: blocks * bsize }
}

export class DiskSpaceWatch {
  readonly #folder: string
  readonly #timer: NodeJS.Timeout
  #isLooking = false
  /** The last measurement; undefined while there is none. */
  space: DiskSpace | undefined

  constructor(folder: string) {
    this.#folder = folder
    this.#timer = setInterval(() => void this.#look(), lookEvery).unref()
    void this.#look()
  }

  close(): void {
    clearInterval(this.#timer)
  }

  async #look(): Promise<void> {
    // A network file system may not answer.
    if (this.#isLooking) return
    this.#isLooking = true
    try {
      this.space = await diskSpace(this.#folder)
    } catch {
      this.space = undefined
    } finally {
      this.#isLooking = false
    }
  }
}
