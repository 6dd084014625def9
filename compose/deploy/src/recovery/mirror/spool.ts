/** Holds the changes that a pass finds during a pause, because the pause must not wait for the network. What does not fit in memory goes to a file without a name. */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { sizeText } from '../../model/data-places.ts'
import type { RecoveryContext } from '../context.ts'
import type { Sink } from '../trees/changes.ts'

const chunkSize = 256 * 1024

export class Spool {
  readonly #context: RecoveryContext
  readonly #spareMemory: { bytes: number }
  readonly #chunks: Buffer[] = []
  #file: number | undefined
  #fileSize = 0

  /** @param spareMemory the spools of one pause share it */
  constructor(context: RecoveryContext, spareMemory: { bytes: number }) {
    this.#context = context
    this.#spareMemory = spareMemory
  }

  readonly add: Sink = async (bytes) => {
    const { files, host, usableSpace } = this.#context
    if (this.#file === undefined && bytes.length <= this.#spareMemory.bytes) {
      this.#spareMemory.bytes -= bytes.length
      return void this.#chunks.push(bytes)
    }
    if (usableSpace(files.directory) < bytes.length)
      throw new Error(`${host} has no room for more than ${sizeText(this.#fileSize)} of changes. Free some space`)
    if (this.#file === undefined) {
      const path = `${files.directory}/spool-${randomBytes(8).toString('hex')}`
      this.#file = fs.openSync(path, 'wx+', 0o600)
      fs.unlinkSync(path)
    }
    fs.writeFileSync(this.#file, bytes)
    this.#fileSize += bytes.length
  }

  async drainTo(sink: Sink): Promise<void> {
    for (const chunk of this.#chunks.splice(0)) await sink(chunk)
    for (let position = 0; this.#file !== undefined && position < this.#fileSize;) {
      const chunk = Buffer.allocUnsafe(chunkSize)
      const length = fs.readSync(this.#file, chunk, 0, chunkSize, position)
      position += length
      await sink(chunk.subarray(0, length))
    }
  }

  close(): void {
    if (this.#file !== undefined) fs.closeSync(this.#file)
    this.#file = undefined
  }
}
