/**
 * Collects the bytes of the pass that is arriving: in memory, and beyond a limit in a file. One object serves all passes of a round, because
 * a new buffer for each pass would keep the garbage collector busy.
 */
import fs from 'node:fs'
import { posix } from 'node:path'

export class ArrivingPass {
  readonly #memoryMax: number
  #path = ''
  #buffer = Buffer.alloc(0)
  #inMemory = 0
  #inFile = 0

  /** @param memoryMax in bytes */
  constructor(memoryMax: number) {
    this.#memoryMax = memoryMax
  }

  get size(): number {
    return this.#inFile + this.#inMemory
  }

  /** Undefined if the pass has outgrown the memory. Valid until `clear`. */
  get content(): Buffer | undefined {
    return this.#inFile === 0 ? this.#buffer.subarray(0, this.#inMemory) : undefined
  }

  /** Begins a pass, or continues it. */
  open(path: string): void {
    if (this.size > 0 && path !== this.#path) throw new Error('the beginning of the pass belongs to another part')
    this.#path = path
  }

  add(bytes: Buffer): void {
    if (this.#inMemory + bytes.length > this.#memoryMax) this.writeFile()
    const length = this.#inMemory + bytes.length
    if (length > this.#buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(length, Math.min(4 * length, this.#memoryMax)))
      this.#buffer.copy(larger, 0, 0, this.#inMemory)
      this.#buffer = larger
    }
    this.#inMemory += bytes.copy(this.#buffer, this.#inMemory)
  }

  /** Afterwards, the file has exactly the bytes so far. */
  writeFile(): void {
    fs.mkdirSync(posix.dirname(this.#path), { recursive: true, mode: 0o700 })
    const file = fs.openSync(this.#path, 'a', 0o600)
    try {
      const { size } = fs.fstatSync(file)
      if (size < this.#inFile) throw new Error('the beginning of the pass has vanished')
      // An earlier process has left these bytes.
      if (size > this.#inFile) fs.ftruncateSync(file, this.#inFile)
      fs.writeFileSync(file, this.#buffer.subarray(0, this.#inMemory))
    } finally {
      fs.closeSync(file)
    }
    this.#inFile += this.#inMemory
    this.#inMemory = 0
  }

  /** Leaves the file to the caller. */
  clear(): void {
    this.#inMemory = 0
    this.#inFile = 0
  }
}
