/**
 * The model of Consul's KV store, with indexes: one sequential object, where keys that no transaction connects are
 * independent. The answer to a write does not have its index; a read returns that of the value. So the index of a state
 * is known exactly or only as a lower bound: each change has a higher index than the one before.
 *
 * Writing the present value changes nothing (Consul 1.8). Deleting an absent key succeeds with any index; but index 0
 * never matches in a deletion. A transaction runs its operations in order, each on the result of those before it. It
 * continues after a failed operation, and changes nothing if any failed; all its writes have the same index.
 */
import { type Operation, Recorder } from './history.ts'
import type { Model } from './model.ts'

export type KvInput =
  | { type: 'get'; key: string }
  /** `at`: the index of the write, if known. Values include everything that a write sets, such as flags. */
  | { type: 'put'; key: string; value: string; at?: number }
  | { type: 'cas'; key: string; value: string; index: number; at?: number }
  | { type: 'delete'; key: string }
  | { type: 'delete-cas'; key: string; index: number }
  | { type: 'txn'; operations: readonly TxnInput[]; at?: number }

/** An operation of a transaction, with its verb in `/v1/txn`. */
export type TxnInput =
  | { type: 'get'; key: string }
  | { type: 'put'; key: string; value: string }
  | { type: 'cas'; key: string; value: string; index: number }
  | { type: 'delete'; key: string }
  | { type: 'delete-cas'; key: string; index: number }
  | { type: 'check-index'; key: string; index: number }
  | { type: 'check-not-exists'; key: string }

export interface Found {
  value: string
  modifyIndex: number
  createIndex?: number
}

export type KvOutput =
  /** `index`: that of the answer, not below the key's last change. */
  | { type: 'read'; found: Found | undefined; index?: number }
  /** `done` false: the check-and-set did not match. `index`: that of the write, if the answer has it. */
  | { type: 'written'; done: boolean; index?: number }
  /** For each operation whose verb returns something: what it read or wrote (then without a value). */
  | { type: 'txn'; done: true; results: readonly (TxnFound | undefined)[] }
  /** The transaction had no effect: the operations at these positions failed. */
  | { type: 'txn'; done: false; failed: readonly number[] }

/** `value` undefined: the answer does not contain it, as for writes and checks. */
export type TxnFound = Omit<Found, 'value'> & { value: string | undefined }

export type KvOperation = Operation<KvInput, KvOutput>

export class KvRecorder extends Recorder<KvInput, KvOutput> {}

/** The knowledge about an index: exactly `least`, or at least `least` and none of `not`. */
interface Place {
  least: number
  exact: boolean
  not: readonly number[]
}

interface KeyState {
  /** Undefined: the key is absent. */
  value: string | undefined
  /** The index of the last change, including deletions. */
  changed: Place
  /** The index of the write that created the key; undefined: the same as the last change. */
  created: Place | undefined
}

/** Keys that are not in it were never written. */
export type KvState = ReadonlyMap<string, KeyState>

const absent: KeyState = { value: undefined, changed: { least: 0, exact: true, not: [] }, created: undefined }

/** The value of an open write that no read has ever returned: which write it was does not matter. */
const unseen = '\u0000unseen'

export const kvModel: Model<KvState, KvInput, KvOutput> = {
  initial: new Map(),
  keys: (input) => keysOf(input),
  step: (state, input, output) => {
    if (input.type === 'txn') {
      if (output === undefined || output.type === 'txn') return transact(state, input, output)
      return []
    }
    const key = state.get(input.key) ?? absent
    return stepKey(key, input, output).map((next) => (next === key ? state : new Map(state).set(input.key, next)))
  },
  stateKey: (state) => {
    if (state.size === 1) return [...state].map(([key, value]) => `${key} ${keyText(value)}`)[0] as string
    return [...state]
      .map(([key, value]) => `${key} ${keyText(value)}`)
      .sort()
      .join('\n')
  },
  prepare,
  ranks,
  openClass: (input) => {
    switch (input.type) {
      case 'put':
        return input.value === unseen ? `${input.key} put` : undefined
      case 'cas':
        return input.value === unseen ? `${input.key} cas ${input.index}` : undefined
      case 'delete':
        return `${input.key} delete`
      case 'delete-cas':
        return `${input.key} delete ${input.index}`
      default:
        return undefined
    }
  },
  describe,
  describeState: (state) => [...state].map(([key, value]) => `${key} ${keyWords(value)}`).join(', ') || 'nothing yet',
}

export function keysOf(input: KvInput): readonly string[] {
  return input.type === 'txn' ? [...new Set(input.operations.map(({ key }) => key))] : [input.key]
}

/** The values it may write and that reads can return. */
export function valuesOf(input: KvInput): readonly { key: string; value: string }[] {
  const parts = input.type === 'txn' ? input.operations : [input]
  return parts.flatMap((part) => ('value' in part ? [{ key: part.key, value: part.value }] : []))
}

/** The facts that the answer shows about keys; `wrote`: the value is from this operation, at that index. */
export function foundBy({ input, output }: KvOperation): readonly { key: string; found: TxnFound; wrote: boolean }[] {
  if (output?.type === 'read' && input.type === 'get') {
    return output.found === undefined ? [] : [{ key: input.key, found: output.found, wrote: false }]
  }
  if (output?.type !== 'txn' || !output.done || input.type !== 'txn') return []
  return input.operations.flatMap(({ type, key }, at) => {
    const found = output.results[at]
    return found === undefined ? [] : [{ key, found, wrote: type === 'put' || type === 'cas' }]
  })
}

/**
 * The index of a key only grows. So a write with a known index comes before the reads that returned it, and both come
 * before the next write. Writes of several keys have the order of the log, too; but a read of one key need not come
 * before a write of another.
 */
function ranks(operations: readonly KvOperation[]): (number | undefined)[] {
  const several = new Set(operations.flatMap(({ input }) => keysOf(input))).size > 1
  return operations.map(({ input, output }) => {
    if (input.type === 'get') {
      const index = output?.type === 'read' && !several ? output.found?.modifyIndex : undefined
      return index === undefined ? undefined : 2 * index + 1
    }
    const failed = (output?.type === 'written' || output?.type === 'txn') && !output.done
    return 'at' in input && input.at !== undefined && !failed ? 2 * input.at : undefined
  })
}

function keyText({ value, changed, created }: KeyState): string {
  return `${placeKey(changed)} ${created === undefined ? '' : placeKey(created)} ${value === undefined ? '-' : `"${value}`}`
}

function keyWords({ value, changed: { least, exact } }: KeyState): string {
  const what = value === undefined ? 'absent' : value === unseen ? 'something nobody saw' : `"${value}"`
  return `${what} ${exact ? 'at' : 'at or after'} ${least}`
}

type OneKey = Exclude<KvInput, { type: 'txn' }>

function stepKey(state: KeyState, input: OneKey, output: KvOutput | undefined): readonly KeyState[] {
  if (input.type === 'get') return output?.type === 'read' ? read(state, output) : []
  if (output !== undefined && output.type !== 'written') return []
  const at = ('at' in input ? input.at : undefined) ?? output?.index
  return write(state, input, output?.done ?? true, at)
}

/**
 * `before`: what is known about the state at the start of the transaction; `now`: the result of its operations. A key
 * that none has written is equal in both. Without an answer the transaction took effect, so each operation succeeded.
 */
function transact(
  state: KvState,
  { operations, at }: Extract<KvInput, { type: 'txn' }>,
  output: Extract<KvOutput, { type: 'txn' }> | undefined,
): readonly KvState[] {
  const failed = new Set(output?.done === false ? output.failed : [])
  if (output?.done === false && failed.size === 0) return []
  let before = state
  let now = state
  const written = new Set<string>()
  for (const [place, operation] of operations.entries()) {
    const { key } = operation
    const found = output?.done === true ? output.results[place] : undefined
    // Lower bounds never leave two possibilities open here: each step narrows them, or the order is invalid.
    const done = !failed.has(place)
    const former = now.get(key) ?? absent
    const [next] = stepPart(former, operation, { done, at, found, again: written.has(key) })
    if (next === undefined) return []
    now = new Map(now).set(key, next)
    if (next.value !== former.value) written.add(key)
    if (!written.has(key)) before = new Map(before).set(key, next)
  }
  return output?.done === false ? [before] : atOneIndex(now, written)
}

/** The writes of a transaction, with the index from one of their answers; none: the answers contradict each other. */
function atOneIndex(state: KvState, written: ReadonlySet<string>): readonly KvState[] {
  const told = [...written].map((key) => state.get(key)!.changed).find(({ exact }) => exact)
  if (told === undefined) return [state]
  const placed = new Map(state)
  for (const key of written) {
    const each = state.get(key)!
    const changed = placedAt(each.changed, told.least)
    if (changed === undefined) return []
    placed.set(key, { ...each, changed })
  }
  return [placed]
}

function stepPart(
  state: KeyState,
  part: TxnInput,
  { done, at, found, again }: { done: boolean; at: number | undefined; found: TxnFound | undefined; again: boolean },
): readonly KeyState[] {
  switch (part.type) {
    case 'get':
      if (!done) return state.value === undefined ? [state] : []
      if (found === undefined) return state.value === undefined ? [] : [state]
      return shown(state, found)
    case 'check-index': {
      if (!done) return state.value === undefined ? [state] : unmatched(state, part.index)
      const matched = present(state, part.index)
      return matched === undefined ? [] : found === undefined ? [matched] : shown(matched, found)
    }
    case 'check-not-exists':
      return (state.value === undefined) === done ? [state] : []
    case 'delete-cas':
      return write(state, part, done, again ? 'same' : at)
    default: {
      const after = write(state, part, done, again ? 'same' : at)
      return found === undefined ? after : after.flatMap((each) => shown(each, found))
    }
  }
}

/** The key exists as the answer describes it. */
function shown(state: KeyState, { value, ...indexes }: TxnFound): readonly KeyState[] {
  if (state.value === undefined) return []
  return read(state, { type: 'read', found: { ...indexes, value: value ?? state.value } })
}

const placeKey = ({ least, exact, not }: Place) => `${least}${exact ? '' : `+${not.join()}`}`

function read(state: KeyState, { found, index }: Extract<KvOutput, { type: 'read' }>): readonly KeyState[] {
  if (found === undefined) {
    const fits = state.value === undefined && (index === undefined || index >= state.changed.least)
    return fits ? [state] : []
  }
  const { value, modifyIndex, createIndex } = found
  if (state.value !== value) return []
  const changed = placedAt(state.changed, modifyIndex)
  if (changed === undefined) return []
  if (createIndex === undefined) return [{ ...state, changed }]
  if (state.created === undefined) return createIndex === modifyIndex ? [{ ...state, changed }] : []
  const created = createIndex < modifyIndex ? placedAt(state.created, createIndex) : undefined
  return created === undefined ? [] : [{ ...state, changed, created }]
}

function write(state: KeyState, input: Exclude<OneKey, { type: 'get' }>, done: boolean, at: At): readonly KeyState[] {
  switch (input.type) {
    case 'put':
      return done ? set(state, input.value, at) : []
    case 'cas': {
      if (!done) return unmatched(state, input.index)
      const matched = input.index === 0 ? onlyAbsent(state) : present(state, input.index)
      return matched === undefined ? [] : set(matched, input.value, at)
    }
    case 'delete':
      return !done ? [] : state.value === undefined ? [state] : gone(state, at)
    case 'delete-cas': {
      if (state.value === undefined) return done ? [state] : []
      if (!done) return unmatched(state, input.index)
      const matched = present(state, input.index)
      return matched === undefined ? [] : gone(matched, at)
    }
    default:
      return input satisfies never
  }
}

/** The index is known to be `index`; undefined: that is impossible. */
function placedAt(place: Place, index: number): Place | undefined {
  if (place.exact) return place.least === index ? place : undefined
  return index >= place.least && !place.not.includes(index) ? { least: index, exact: true, not: [] } : undefined
}

const onlyAbsent = (state: KeyState) => (state.value === undefined ? state : undefined)

function present(state: KeyState, index: number): KeyState | undefined {
  const changed = state.value === undefined ? undefined : placedAt(state.changed, index)
  return changed && { ...state, changed }
}

/** A check-and-set on `index` did not match. */
function unmatched(state: KeyState, index: number): readonly KeyState[] {
  if (state.value === undefined) return index === 0 ? [] : [state]
  const { changed } = state
  if (placedAt(changed, index) === undefined) return [state]
  if (changed.exact) return []
  return [{ ...state, changed: { ...changed, not: [...changed.not, index].sort((one, other) => one - other) } }]
}

function set(state: KeyState, value: string, at: At): readonly KeyState[] {
  if (state.value === value) return [state]
  const changed = changedAfter(state.changed, at)
  if (changed === undefined) return []
  if (state.value === undefined) return [{ value, changed, created: undefined }]
  // The transaction has created and changed the key: both have its index.
  return [{ value, changed, created: at === 'same' ? state.created : (state.created ?? state.changed) }]
}

function gone(state: KeyState, at: At): readonly KeyState[] {
  const changed = changedAfter(state.changed, at)
  return changed === undefined ? [] : [{ value: undefined, changed, created: undefined }]
}

/** The index of a write; undefined: unknown. `same`: the transaction has written this key before. */
type At = number | 'same' | undefined

function changedAfter(place: Place, at: At): Place | undefined {
  if (at === 'same') return place
  const { least } = place
  if (at !== undefined && at <= least) return undefined
  return { least: at ?? least + 1, exact: at !== undefined, not: [] }
}

/**
 * Clients write each value once, so a read identifies the write that it saw. That reveals the index of the write; and
 * for an open write, that it took effect before the first such read returned. Values that two operations wrote are left
 * as they are. Reads without an answer reveal nothing.
 */
function prepare(operations: readonly KvOperation[]): KvOperation[] {
  const writers = new Map<string, number>()
  const seen = new Map<string, { index: number; return: number }>()
  for (const operation of operations) {
    for (const each of valuesOf(operation.input)) writers.set(nameOf(each), (writers.get(nameOf(each)) ?? 0) + 1)
    const { return: end } = operation
    if (end === undefined) continue
    for (const { key, found, wrote } of foundBy(operation)) {
      if (wrote || found.value === undefined) continue
      const name = nameOf({ key, value: found.value })
      const earlier = seen.get(name)
      seen.set(name, { index: earlier?.index ?? found.modifyIndex, return: Math.min(end, earlier?.return ?? end) })
    }
  }
  return operations.flatMap((operation): KvOperation[] => {
    const { input } = operation
    const open = operation.return === undefined
    if (input.type === 'get') return open ? [] : [operation]
    const own = valuesOf(input)
    if (own.length === 0 || own.some((each) => writers.get(nameOf(each)) !== 1)) return [operation]
    const found = own.map((each) => seen.get(nameOf(each))).find((each) => each !== undefined)
    const at = toldIndex(operation) ?? found?.index
    const known = at === undefined ? operation : { ...operation, input: { ...input, at } as KvInput }
    if (found === undefined) {
      return open && 'value' in input ? [{ ...operation, input: { ...input, value: unseen } }] : [known]
    }
    return [open ? { ...known, return: Math.max(operation.call, found.return) } : known]
  })
}

export const nameOf = ({ key, value }: { key: string; value: string }) => `${key} ${value}`

/** The index of the write, if its answer has it. */
export function toldIndex(operation: KvOperation): number | undefined {
  const { output, input } = operation
  if (output?.type === 'written') return output.index
  if (input.type !== 'txn') return undefined
  return foundBy(operation).find(({ wrote }) => wrote)?.found.modifyIndex
}

export function describe(input: KvInput, output: KvOutput | undefined): string {
  const what = input.type === 'txn' ? `txn [${input.operations.map(words).join(', ')}]` : words(input)
  if (output === undefined) return `${what} -> ?`
  if (output.type === 'written') return `${what} -> ${output.done}`
  if (output.type === 'txn') {
    if (!output.done) return `${what} -> failed at ${output.failed.join(', ')}`
    return `${what} -> [${output.results.map((found) => (found === undefined ? '' : foundWords(found))).join(', ')}]`
  }
  return `${what} -> ${output.found === undefined ? `absent (${output.index ?? ''})` : foundWords(output.found)}`
}

const foundWords = ({ value, modifyIndex }: TxnFound) => `${value === undefined ? '' : `"${value}" `}(${modifyIndex})`

function words(input: OneKey | TxnInput): string {
  const value = 'value' in input ? (input.value === unseen ? ' something nobody saw' : `="${input.value}"`) : ''
  return `${input.type} ${input.key}${value}${'index' in input ? ` if ${input.index}` : ''}`
}
