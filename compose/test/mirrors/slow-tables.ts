/**
 * The tables of a database on a slow disk, where one write takes about a second. Each write gives its table a ctime when it begins.
 *
 * A copy may have any part of a write that was in flight at the copy's moment. The copy must have each write that had ended, and no later write.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import type { Millis } from 'registry/model'
import type { Random } from '../../../registry/src/io/random.ts'
import { DiskLimit } from './disk-limit.ts'
import { PythonProcess } from './python-process.ts'

/** The names of functions in `slow-writer.py`. */
const writeKinds = ['asynchronous', 'direct', 'buffered'] as const

interface Write {
  kind: (typeof writeKinds)[number]
  position: number
  bytes: Buffer
  beganAt: Millis
  /** When the history has learned of the end. Infinity until then. */
  endedAt: Millis
}

interface Table {
  name: string
  firstContent: Buffer
  /** A write begins only after the end of the former write. */
  writes: Write[]
}

const container = ['unshare', '--pid', '--mount-proc', '--kill-child']
const bytesPerSecond = 400_000
const pageSize = 16_384
/** Only the last table is large enough to be cloned in the pause. */
const pageCounts = [64, 64, 64, 260]

export class SlowTables {
  readonly #directory: string
  readonly #random: Random
  readonly #clock: () => Millis
  readonly #process: PythonProcess
  readonly #limit: DiskLimit
  readonly #tables: Table[]

  /** @param base gets the pipes @param directory gets the tables, and its parent the sources of the writes @param device has that directory */
  constructor(base: string, directory: string, device: string, random: Random, clock: () => Millis) {
    this.#directory = directory
    this.#random = random
    this.#clock = clock
    fs.mkdirSync(directory)
    this.#tables = pageCounts.map((pages, number) => this.#create(`table${number}`, pages * pageSize))
    this.#limit = new DiskLimit(device, bytesPerSecond)
    this.#process = new PythonProcess('slow-writer.py', [], base, [...this.#limit.wrapper, ...container])
  }

  /** Like the process of a container, this process has its own `/proc`. */
  get pid(): number {
    return this.#process.pid
  }

  /** @returns what has happened */
  beginWrite(): string[] {
    const random = this.#random
    const table = random.pick(this.#tables) as Table
    const kind = random.pick(writeKinds) as Write['kind']
    const pages = random.between(16, 40)
    const position = random.between(0, table.firstContent.length / pageSize - pages) * pageSize
    const ended = table.writes.at(-1)?.endedAt === Infinity ? this.collectWrites('all') : []
    const bytes = randomBytes(pages * pageSize)
    const source = `${this.#directory}-source-of-${table.name}`
    fs.writeFileSync(source, bytes, { flush: true })
    this.#process.call('begin', kind, `${this.#directory}/${table.name}`, position, source)
    table.writes.push({ kind, position, bytes, beganAt: this.#clock(), endedAt: Infinity })
    return [...ended, `begin a write to ${table.name} (${kind})`]
  }

  /** @param which `all` waits for the writes in flight @returns what has happened */
  collectWrites(which: 'all' | 'ended'): string[] {
    const paths = this.#process.call<string[]>('collect', which === 'all')
    const tables = this.#tables.filter(({ name }) => paths.includes(`${this.#directory}/${name}`))
    for (const { writes } of tables) (writes.at(-1) as Write).endedAt = this.#clock()
    return tables.map(({ name }) => `the write to ${name} has ended`)
  }

  /** @param title of the copy, such as "the mirror" */
  assertHasMoment(directory: string, at: Millis, title: string): void {
    for (const { name, firstContent, writes } of this.#tables) {
      const found = fs.readFileSync(`${directory}/${name}`)
      const ended = writes.filter(({ endedAt }) => endedAt <= at)
      const begun = writes.filter(({ beganAt }) => beganAt <= at)
      const oldest = contentAfter(firstContent, ended)
      if (found.equals(oldest)) continue
      assert.equal(found.length, oldest.length, `${name} in ${title} has another size`)
      const newest = contentAfter(firstContent, begun)
      const wrong = found.findIndex((byte, index) => byte !== oldest[index] && byte !== newest[index])
      if (wrong < 0) continue
      const lost = ended.findLast(({ position, bytes }) => position <= wrong && wrong < position + bytes.length)
      const cause = lost ? `, and lacks the ${lost.kind} write of time ${lost.beganAt}` : ''
      assert.fail(`${name} in ${title} differs from time ${at} at byte ${wrong}${cause}`)
    }
  }

  async close(): Promise<void> {
    await this.#process.close()
    this.#limit.remove()
  }

  /** The end of a table is a hole. */
  #create(name: string, size: number): Table {
    const written = randomBytes(size - 8 * pageSize)
    fs.writeFileSync(`${this.#directory}/${name}`, written, { flush: true })
    fs.truncateSync(`${this.#directory}/${name}`, size)
    return { name, firstContent: Buffer.concat([written], size), writes: [] }
  }
}

function contentAfter(firstContent: Buffer, writes: readonly Write[]): Buffer {
  const content = Buffer.from(firstContent)
  for (const { bytes, position } of writes) bytes.copy(content, position)
  return content
}
