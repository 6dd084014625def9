/**
 * The state machine of the simulated replicas: the real store. After every entry it is compared with a simple model,
 * and through it with all other nodes. Snapshots at the same index must have the same bytes everywhere.
 */
import { createHash } from 'node:crypto'
import { type FormatVersion, firstFormat } from '../../src/format-versions.ts'
import type { Index } from '../../src/model.ts'
import type { StateMachine } from '../../src/replica/state-machine.ts'
import { type Command, decodeCommand, type Result } from '../../src/store/command.ts'
import { Store } from '../../src/store/store.ts'
import type { WriteId } from '../../src/store/write-deduplication.ts'
import { Violation } from './checkers.ts'
import { answerText, PlainStore, textOf } from './plain-store.ts'

interface Applied {
  index: Index
  /** The bytes of the entry: nodes with the same model state at an index have applied the same entries. */
  data: Uint8Array
  command: Command & { from?: WriteId }
  answer: string
  node: string
}

/** All applied entries, from the first node that applied each, with the expected results. */
export class Reference {
  readonly plain = new PlainStore()
  /** The applied commands by index; other entries leave holes. */
  readonly #applied: Applied[] = []
  readonly #snapshots = new Map<Index, { hash: string; node: string }>()
  /** The index of the last command. */
  index: Index = 0
  snapshots = 0

  /** @throws Violation when another node has applied something else there, or after it */
  applied(node: string, index: Index, data: Uint8Array, before: Index): Applied {
    const known = this.#applied[index]
    if (known !== undefined) {
      if (!same(known.data, data)) {
        throw new Violation(`at index ${index} ${node} applied other entries than ${known.node}`)
      }
      return known
    }
    if (index <= this.index)
      throw new Violation(`at index ${index} ${node} applied an entry that nobody else has there`)
    if (before !== this.index) {
      throw new Violation(`${node} applies ${index} after ${before}, but ${this.index} was applied before`)
    }
    const command = decodeCommand(data)
    let answer: string
    try {
      answer = this.plain.apply(index, command)
    } catch (error) {
      throw new Violation((error as Error).message)
    }
    const applied = { index, data: data.slice(), command, answer, node }
    this.#applied[index] = applied
    this.index = index
    return applied
  }

  /** The index of the command before `index`; 0: there is none. */
  before(index: Index): Index {
    let at = index - 1
    while (at > 0 && this.#applied[at] === undefined) at--
    return Math.max(0, at)
  }

  has(index: Index): boolean {
    return index === 0 || this.#applied[index] !== undefined
  }

  snapshot(node: string, index: Index, hash: string): void {
    this.snapshots++
    const first = this.#snapshots.get(index)
    if (first === undefined) this.#snapshots.set(index, { hash, node })
    else if (first.hash !== hash) {
      throw new Violation(`the snapshots at ${index} of ${first.node} and ${node} are not the same bytes`)
    }
  }
}

export class Keys implements StateMachine {
  readonly store = new Store()
  readonly #node: string
  readonly #reference: Reference
  readonly #formatOf: (data: Uint8Array) => FormatVersion

  /** @param formatOf default: all commands are of the first level */
  constructor(node: string, reference: Reference, formatOf: (data: Uint8Array) => FormatVersion = () => firstFormat) {
    this.#node = node
    this.#reference = reference
    this.#formatOf = formatOf
  }

  formatOf(data: Uint8Array): FormatVersion {
    return this.#formatOf(data)
  }

  /** The index of the last applied command. */
  get index(): Index {
    return this.store.index
  }

  apply(index: Index, data: Uint8Array, read?: Command): Result {
    const before = this.store.index
    const expected = this.#reference.applied(this.#node, index, data, before)
    if (expected.node !== this.#node && this.#reference.before(index) !== before) {
      throw new Violation(`${this.#node} applies ${index} after ${before}, and left out what is between`)
    }
    const result = this.store.apply(index, data, read)
    const answer = answerText(expected.command, result)
    if (answer !== expected.answer) {
      throw new Violation(`at index ${index} ${this.#node} answers "${answer}", expected "${expected.answer}"`)
    }
    const { command } = expected
    if ('key' in command) this.#compare(command.key, index)
    else if (command.type === 'txn')
      for (const each of command.operations) if ('key' in each) this.#compare(each.key, index)
    return result
  }

  snapshot(): Iterable<Uint8Array> {
    return this.#hashed(this.store.index, this.store.snapshot())
  }

  *#hashed(index: Index, chunks: Iterable<Uint8Array>): Iterable<Uint8Array> {
    const hash = createHash('md5')
    for (const chunk of chunks) {
      hash.update(chunk)
      yield chunk
    }
    this.#reference.snapshot(this.#node, index, hash.digest('base64'))
  }

  restore(chunks: Iterable<Uint8Array>): void {
    this.store.restore(chunks)
    this.#restored()
  }

  beginRestore(): { add(chunk: Uint8Array): void; finish(): void } {
    const restoring = this.store.beginRestore()
    return {
      add: (chunk) => restoring.add(chunk),
      finish: () => {
        restoring.finish()
        this.#restored()
      },
    }
  }

  #restored(): void {
    const { index } = this.store
    if (!this.#reference.has(index)) throw new Violation(`${this.#node} restores a state at ${index}, where none was`)
    for (const key of this.#reference.plain.keys()) this.#compare(key, index)
  }

  /** @throws Violation when a key, or one of its indexes, differs from the model at `index` */
  #compare(key: string, index: Index): void {
    const { value: pair } = this.store.kv(key)
    const expected = this.#reference.plain.at(key, index)
    if (
      (pair && textOf(pair.value)) === expected?.value &&
      pair?.modifyIndex === expected?.modifyIndex &&
      pair?.createIndex === expected?.createIndex
    )
      return
    throw new Violation(
      `at index ${index} ${key} is ${JSON.stringify(pair)} at ${this.#node}, expected ${JSON.stringify(expected)}`,
    )
  }
}

function same(one: Uint8Array, other: Uint8Array): boolean {
  return Buffer.compare(one, other) === 0
}
