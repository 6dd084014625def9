/**
 * Checks what whole agents must never do, from outside. The ledger is the common history of all stores: every entry as
 * the first store applied it, and a store of its own that has applied all of them. The answers to clients are compared
 * with it. A violation throws at once.
 */

import { createHash, hash } from 'node:crypto'
import { witnessMark } from '../../src/api/witnesses.ts'
import { type FormatVersion, firstFormat } from '../../src/format-versions.ts'
import type { Index, Term } from '../../src/model.ts'
import { type Command, decodeCommand, type Result } from '../../src/store/command.ts'
import { canHaveSecrets, commandWithoutSecrets } from '../../src/store/secrets.ts'
import { Store } from '../../src/store/store.ts'
import type { OriginId } from '../../src/store/write-deduplication.ts'
import { expectIndexesToMove } from './agent-indexes.ts'
import { Violation } from './checkers.ts'
import { LockHolders } from './lock-holders.ts'
import { nextFormat } from './next-format.ts'

export { Violation } from './checkers.ts'

const sha256 = (text: string) => hash('sha256', text)

/** A key from this index on; undefined: absent. */
interface Change {
  index: Index
  value: string | undefined
}

/** A key as a client read it. */
export interface Found {
  value: string
  index: Index
}

type KvSet = Extract<Command, { type: 'kv.set' }>
type KvWrite = Extract<Command, { type: 'kv.set' | 'kv.lock' | 'kv.unlock' | 'kv.delete' }>

const kvWrites: ReadonlySet<string> = new Set(['kv.set', 'kv.lock', 'kv.unlock', 'kv.delete'])

const checkpointEvery = 200

export class Ledger {
  readonly #leaders = new Map<Term, string>()
  readonly #entries = new Map<Index, { data: Uint8Array; node: string }>()
  readonly #checkpoints: { index: Index; chunks: Uint8Array[] }[] = []
  readonly #digests = new Map<Index, Digests>()
  readonly #changes = new Map<string, Change[]>()
  /** For each value written by a client, its index, and whether the write took effect (a check-and-set may not). */
  readonly #writes = new Map<string, { index: Index; effect: boolean; from: string | undefined }>()
  readonly #refused = new Set<string>()
  /** For each run of an agent that has written anything, its newest command. */
  readonly #lastOf = new Map<OriginId, Uint8Array>()
  /** The state at the end of the log, and the results of repeating those commands. */
  #end: { index: Index; digests: Digests; repeated: string } | undefined
  /** From which index on the cluster has which level. */
  readonly #levels: { index: Index; level: FormatVersion }[] = [{ index: 0, level: firstFormat }]
  /** Called once for each entry, before the first store applies it. */
  readonly before: ((command: Command) => void)[] = []
  /** A store with all entries so far. */
  readonly model = new Store(nextFormat)
  /** Nodes that a restore has taken out of the catalog, and that nobody has registered since. */
  readonly droppedNodes = new Set<string>()
  readonly #holders = new LockHolders()
  /** Everything up to here was visible to a client, in an acknowledged write or a linearizable read. */
  shown: Index = 0
  cluster = ''
  acknowledged = 0
  reads = 0
  /** The number of entries about coordinates. */
  measured = 0

  get entries(): number {
    return this.#entries.size
  }

  get terms(): number {
    return this.#leaders.size
  }

  get last(): Index {
    return this.#end?.index ?? this.model.index
  }

  led(node: string, term: Term): void {
    const other = this.#leaders.get(term)
    if (other !== undefined && other !== node) throw new Violation(`${other} and ${node} both lead in term ${term}`)
    this.#leaders.set(term, node)
  }

  /** There must be a single cluster. */
  belongs(node: string, cluster: string): void {
    if (cluster === '') return
    if (this.cluster === '') this.cluster = cluster
    if (cluster !== this.cluster) throw new Violation(`${node} is in cluster ${cluster}, the others in ${this.cluster}`)
  }

  /** A store is about to apply an entry. Agents that are no servers get those with secrets without them. */
  applies(node: string, index: Index, data: Uint8Array, isServer: boolean): void {
    const known = this.#entries.get(index)
    if (known !== undefined) {
      if (Buffer.compare(known.data, data) === 0) return
      const isBare = !isServer && canHaveSecrets(known.data)
      if (isBare && Buffer.compare(commandWithoutSecrets(known.data, sha256), data) === 0) return
      throw new Violation(`at index ${index} ${node} applies another entry than ${known.node} did`)
    }
    if (index <= this.last) throw new Violation(`${node} applies ${index}, which no command had up to ${this.last}`)
    const copy = new Uint8Array(data)
    this.#entries.set(index, { data: copy, node })
    const command = decodeCommand(copy)
    if (command.type === 'coordinates.update') this.measured++
    for (const look of this.before) look(command)
    expectIndexesToMove(this.model, command, index, () => this.#record(index, copy))
    this.#recordLevel(index)
    if (aboutLocks(command)) this.#holders.look(index, this.model)
    if (command.from !== undefined) this.#lastOf.set(command.from[0], copy)
    if (this.#entries.size % checkpointEvery === 0) {
      this.#checkpoints.push({ index, chunks: [...this.model.snapshot()] })
    }
  }

  #recordLevel(index: Index): void {
    const { level } = this.model
    const before = this.#levels.at(-1)!.level
    if (level < before) throw new Violation(`the level falls from ${before} to ${level} at index ${index}`)
    if (level > before) this.#levels.push({ index, level })
  }

  /** The level is the same at the same index everywhere. */
  expectFormat(node: string, { index, level }: Pick<Store, 'index' | 'level'>): void {
    const expected = this.#levels.findLast((each) => each.index <= index)!.level
    if (level !== expected) throw new Violation(`at index ${index} ${node} has level ${level}, the log ${expected}`)
  }

  /** A store has restored a snapshot: it must equal the state after these entries. */
  restored(node: string, store: Store, isServer: boolean): void {
    const { index } = store
    if (index === 0) return
    if (!this.#entries.has(index)) throw new Violation(`${node} restores a state at ${index}, which nobody applied`)
    const expected = this.#digestsAt(index)
    if (digestOf(store) !== expected[isServer ? 'whole' : 'bare'])
      throw new Violation(`the state that ${node} restores at ${index} is another`)
  }

  /** A write that began when `before` was visible was answered with "done" (`effect`) or "did not match". */
  acknowledge(value: string, before: Index, effect: boolean): void {
    const write = this.#writes.get(value)
    if (write === undefined) throw new Violation(`${value} was acknowledged, but nobody has applied it`)
    if (write.effect !== effect) throw new Violation(`${value} was answered ${effect}, but the state says otherwise`)
    if (write.index <= before)
      throw new Violation(`${value} is at ${write.index}, though ${before} had been shown before`)
    this.shown = Math.max(this.shown, write.index)
    this.acknowledged++
  }

  /** A write was answered with "certainly no effect". */
  refuse(value: string): void {
    if (this.#writes.has(value)) throw new Violation(`${value} was refused, but it is in the log`)
    this.#refused.add(value)
  }

  /** A linearizable read that began when everything up to `before` was visible was answered from a store at `index`. */
  answeredFrom(node: string, index: Index, before: Index): void {
    if (index < before)
      throw new Violation(`${node} answers from a store at ${index}, though ${before} had been shown before`)
  }

  /** A client has seen the state at this index. */
  show(index: Index): void {
    this.shown = Math.max(this.shown, index)
  }

  /** The index of an acknowledged value. */
  indexOf(value: string): Index {
    return this.#writes.get(value)!.index
  }

  /**
   * A read returned these keys together, so there must be a moment at which they had these values: at or after index
   * `from`, and before `to`.
   * @returns the lowest such index
   */
  readTogether(
    node: string,
    found: readonly (readonly [key: string, found: Found | undefined])[],
    { from, to = Number.POSITIVE_INFINITY }: { from: Index; to?: Index },
  ): Index {
    this.reads++
    // The ranges in which all keys had their values: from the first index to before the second.
    let possible: (readonly [Index, Index])[] = [[from, to]]
    for (const [key, state] of found) {
      possible = overlap(possible, this.#times(key, state, from))
      if (possible.length > 0) continue
      const history = this.#changes.get(key)?.slice(-5) ?? []
      const changes = history.map(({ index, value }) => `${index} "${value}"`)
      const what = state === undefined ? 'nothing' : `"${state.value}" (${state.index})`
      throw new Violation(
        `${node} says of ${key} ${what}, which was not so at any time from ${from} to ${to} at which the keys before it ` +
          `were as it says; its last changes: ${changes.join(', ')}`,
      )
    }
    return possible[0]![0]
  }

  /** The ranges of indexes in which a key had this value, in the order of the log, without those that end before `least`. */
  #times(key: string, found: Found | undefined, least: Index): [Index, Index][] {
    const changes = this.#changes.get(key) ?? []
    const times: [Index, Index][] = []
    let end = Number.POSITIVE_INFINITY
    for (let at = changes.length - 1; at >= -1 && end > least; at--) {
      const { index, value } = changes[at] ?? { index: 0, value: undefined }
      const fits = found === undefined ? value === undefined : index === found.index && value === found.value
      if (fits) times.unshift([index, end])
      end = index
    }
    return times
  }

  /**
   * At the end every store must equal the state of the whole log, also in its later behaviour: repeated writes must
   * change nothing and get the same results as before. The store cannot be used after this.
   */
  final(node: string, store: Store, isServer: boolean): void {
    this.#end ??= { index: this.last, digests: digestsOf(this.model), repeated: this.#repeat(this.model) }
    const { index, digests, repeated } = this.#end
    if (store.index !== index) throw new Violation(`${node} ends at ${store.index}, the log at ${index}`)
    if (digestOf(store) !== digests[isServer ? 'whole' : 'bare'])
      throw new Violation(`the state of ${node} is not what the log makes`)
    if (this.#repeat(store) !== repeated) {
      throw new Violation(`${node} answers writes that are sent once more in another way than the log does`)
    }
  }

  /** All results, and the state after them. */
  #repeat(store: Store): string {
    const answers: Result[] = []
    // Applied to the store alone: these commands are not in the log.
    const { apply } = Store.prototype
    for (const data of this.#lastOf.values()) answers.push(apply.call(store, store.index + 1, data))
    return `${JSON.stringify(answers)} ${digestsOf(store).bare}`
  }

  #record(index: Index, data: Uint8Array): void {
    const command = decodeCommand(data)
    const operations = operationsOf(command)
    const keys = new Set(operations.flatMap((operation) => keysOf(operation, this.model)))
    const before = new Map([...keys].map((key) => [key, this.model.kv(key).value?.modifyIndex]))
    const all = command.type === 'replacement.take' ? this.model.kvKeys('').value : []
    for (const key of all) before.set(key, this.model.kv(key).value?.modifyIndex)
    if (command.type === 'replacement.take')
      for (const { name } of this.model.nodes().value) this.droppedNodes.add(name)
    const result = this.model.apply(index, data)
    for (const name of this.droppedNodes) if (this.model.node(name).value !== undefined) this.droppedNodes.delete(name)
    if (command.type === 'replacement.take')
      for (const key of this.model.kvKeys('').value) before.set(key, before.get(key))
    for (const [key, modifyIndex] of before) {
      const after = this.model.kv(key).value
      if (after?.modifyIndex === modifyIndex) continue
      const changes = this.#changes.get(key)
      const change = { index, value: after === undefined ? undefined : textOf(after.value) }
      if (changes === undefined) this.#changes.set(key, [change])
      else changes.push(change)
    }
    const effect = 'value' in result && result.value
    const from = command.from?.slice(0, 2).join(' ')
    for (const operation of operations) {
      if (operation.type === 'kv.set') this.#recordWrite(index, operation, effect, from)
    }
  }

  #recordWrite(index: Index, { key, value: bytes }: KvSet, effect: boolean, from: string | undefined): void {
    const value = textOf(bytes)
    // The leader writes this value, and no client.
    if (value === witnessMark) return
    const first = this.#writes.get(value)
    if (first !== undefined) {
      // A repeated write may be in the log several times, but takes effect once.
      if (from === undefined || first.from !== from) {
        throw new Violation(`${value} is in the log twice, at ${first.index} and ${index}`)
      }
      if (this.model.kv(key).value?.modifyIndex === index)
        throw new Violation(`${value} took effect twice, at ${first.index} and ${index}`)
      return
    }
    if (this.#refused.has(value)) throw new Violation(`${value} is in the log at ${index}, but it was refused`)
    this.#writes.set(value, { index, effect, from })
  }

  #digestsAt(index: Index): Digests {
    const known = this.#digests.get(index)
    if (known !== undefined) return known
    const store = new Store(nextFormat)
    const checkpoint = this.#checkpoints.findLast((each) => each.index <= index)
    if (checkpoint !== undefined) store.restore(checkpoint.chunks)
    for (const [at, { data }] of this.#entries) if (at > store.index && at <= index) store.apply(at, data)
    const digests = digestsOf(store)
    this.#digests.set(index, digests)
    return digests
  }
}

/** Digests of the state as servers have it, and as all other agents do. */
interface Digests {
  whole: string
  bare: string
}

function digestsOf(store: Store): Digests {
  return { whole: digestOf(store), bare: digestOf(store, store.snapshotWithoutSecrets(sha256)) }
}

export function digestOf(store: Store, snapshot = store.snapshot()): string {
  const hash = createHash('md5')
  for (const chunk of snapshot) hash.update(chunk)
  return hash.digest('base64')
}

/** Whether it may change lock holders: sessions also end with their nodes and checks. */
function aboutLocks(command: Command): boolean {
  const [write] = operationsOf(command)
  return write === undefined
    ? command.type !== 'tombstones.reap'
    : write.type !== 'kv.set' || write.key.startsWith('lock/')
}

/** The operations of a command on keys, in order. */
function operationsOf(command: Command): KvWrite[] {
  if (command.type === 'txn') return command.operations.filter(({ type }) => kvWrites.has(type)) as KvWrite[]
  return kvWrites.has(command.type) ? [command as KvWrite] : []
}

function keysOf(operation: KvWrite, model: Store): string[] {
  if (operation.type === 'kv.delete' && operation.recurse) return model.kvKeys(operation.key).value
  return [operation.key]
}

/** The intersection of both, in order. */
function overlap(ones: readonly (readonly [Index, Index])[], others: readonly [Index, Index][]): [Index, Index][] {
  return ones.flatMap(([from, to]) =>
    others.flatMap(([start, end]): [Index, Index][] => {
      const both: [Index, Index] = [Math.max(from, start), Math.min(to, end)]
      return both[0] < both[1] ? [both] : []
    }),
  )
}

function textOf(value: Uint8Array): string {
  return Buffer.from(value).toString('utf8')
}
