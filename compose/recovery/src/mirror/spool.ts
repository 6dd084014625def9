/** Holds the passes of a pause, because the pause must not wait for the network. What does not fit in memory goes to a file without a name. */
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { sizeText } from 'registry/size-text'
import type { RecoveryContext } from '../host/context.ts'

/** The bytes themselves, or their place in the file. */
export type Spooled = { chunks: readonly Buffer[]; length: number } | { position: number; length: number }

const inMemoryMax = 32e6

export class Spool {
  readonly #context: RecoveryContext
  #inMemory = 0
  #file: number | undefined
  #fileSize = 0

  constructor(context: RecoveryContext) {
    this.#context = context
  }

  add(chunks: readonly Buffer[], length: number): Spooled {
    const { files, host, usableSpace } = this.#context
    if (this.#inMemory + length <= inMemoryMax) {
      this.#inMemory += length
      return { chunks, length }
    }
    if (usableSpace(files.directory) < length)
      throw new Error(
        `${host} has no room for more than ${sizeText(this.#fileSize + inMemoryMax)} of changes. Free some space`,
      )
    if (this.#file === undefined) {
      const path = `${files.directory}/spool-${randomBytes(8).toString('hex')}`
      this.#file = fs.openSync(path, 'wx+', 0o600)
      fs.unlinkSync(path)
    }
    const bytes = Buffer.concat(chunks)
    const position = this.#fileSize
    for (let done = 0; done < bytes.length;)
      done += fs.writeSync(this.#file, bytes, done, bytes.length - done, position + done)
    this.#fileSize += bytes.length
    return { position, length: bytes.length }
  }

  read(spooled: Spooled): readonly Buffer[] {
    if ('chunks' in spooled) return spooled.chunks
    const bytes = Buffer.allocUnsafe(spooled.length)
    if (fs.readSync(this.#file as number, bytes, 0, bytes.length, spooled.position) < bytes.length)
      throw new Error('the file with the changes of the pause is damaged')
    return [bytes]
  }

  /** Call in the order of `add`. */
  release(spooled: Spooled): void {
    if ('chunks' in spooled) this.#inMemory -= spooled.length
    else if (spooled.position + spooled.length === this.#fileSize) this.#closeFile()
  }

  clear(): void {
    this.#inMemory = 0
    this.#closeFile()
  }

  #closeFile(): void {
    if (this.#file !== undefined) fs.closeSync(this.#file)
    this.#file = undefined
    this.#fileSize = 0
  }
}
