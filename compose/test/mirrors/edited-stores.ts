/**
 * Files that an application keeps among its uploads, and overwrites in place: a ledger, and databases with SQLite's header.
 *
 * A copy must have each database and its log as they were at the copy's moment. The same holds for the ledger, once a round has noticed an edit.
 */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dirname } from 'node:path'
import type { Millis } from 'registry/model'
import type { Random } from '../../../registry/src/io/random.ts'

const ledger = '/books/ledger'
const databases = ['/app.db', '/1/2/index', '/deep/er/still/data.bin']
const header = 'SQLite format 3\0'
const logOf = (database: string): string => `${database}-wal`

/** By the path below the top. */
type Contents = ReadonlyMap<string, string>

export class EditedStores {
  /** Each begins with a slash. */
  static readonly paths = [ledger, ...databases, ...databases.map(logOf)]
  readonly #directory: string
  readonly #random: Random
  readonly #clock: () => Millis
  readonly #versions: { at: Millis; contents: Contents }[] = []
  readonly #contents = new Map<string, string>()
  /** What the former round has left in the mirror, unless that round had a fault. */
  #mirroredLedger: string | undefined
  #noticedAt: Millis = Infinity

  constructor(directory: string, random: Random, clock: () => Millis) {
    this.#directory = directory
    this.#random = random
    this.#clock = clock
  }

  /** One transaction. @returns what has happened */
  write(): string[] {
    const random = this.#random
    const database = random.pick(databases) as string
    const page = `version ${this.#versions.length} `.padEnd(4096, '.')
    const actions = [this.#put(ledger, page + page)]
    if (this.#contents.has(database) && random.chance(0.05)) actions.push(...this.#remove(logOf(database), database))
    else if (this.#contents.has(database) && random.chance(0.5))
      actions.push(this.#put(logOf(database), (this.#contents.get(logOf(database)) ?? '') + page))
    else
      actions.push(this.#put(database, (header + page).slice(0, page.length) + page), ...this.#remove(logOf(database)))
    this.#versions.push({ at: this.#clock(), contents: new Map(this.#contents) })
    return actions
  }

  /** If two rounds in a row bring different ledgers, the second has seen an edit. @param copy undefined after a fault */
  noteRound(copy: string | undefined): void {
    const found = copy === undefined ? undefined : contentOf(copy + ledger)
    if (found && this.#mirroredLedger && found !== this.#mirroredLedger)
      this.#noticedAt = Math.min(this.#noticedAt, this.#clock())
    this.#mirroredLedger = found
  }

  /** For a change of the mode. */
  forgetRounds(): void {
    this.#mirroredLedger = undefined
    this.#noticedAt = Infinity
  }

  /** @param title of the copy, such as "the mirror" */
  assertHasMoment(copy: string, at: Millis, title: string): void {
    const contents = this.#versions.findLast((version) => version.at <= at)?.contents ?? new Map()
    const paths = databases.filter((path) => contents.has(path)).flatMap((path) => [path, logOf(path)])
    for (const path of at >= this.#noticedAt ? [...paths, ledger] : paths) {
      const found = contentOf(copy + path)
      const expected = contents.get(path)
      if (found === expected) continue
      assert.fail(`${path} in ${title} has ${summaryOf(found)}, but had ${summaryOf(expected)} at time ${at}`)
    }
  }

  /** Never shortens the file. */
  #put(path: string, content: string): string {
    const exists = this.#contents.has(path)
    fs.mkdirSync(dirname(this.#directory + path), { recursive: true })
    fs.writeFileSync(this.#directory + path, content, { flag: exists ? 'r+' : 'wx' })
    this.#contents.set(path, content)
    return `${exists ? 'overwrite' : 'create'} ${path}`
  }

  #remove(...paths: string[]): string[] {
    const removed = paths.filter((path) => this.#contents.delete(path))
    for (const path of removed) fs.unlinkSync(this.#directory + path)
    return removed.map((path) => `remove ${path}`)
  }
}

const contentOf = (path: string): string | undefined =>
  fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : undefined

const summaryOf = (content: string | undefined): string =>
  content === undefined ? 'no file' : `${content.length} bytes (${content.match(/version \d+/g)?.join(', ')})`
