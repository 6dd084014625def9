/**
 * Transactions: either all operations take effect, at one index, or none does. They run in order on the state itself, so each
 * sees the effects of those before it. If an operation can fail after another one has written, copy-on-write clones are taken
 * first and restored on failure; plain sets and deletes do not need them. As in Consul 1.8, all failing operations are
 * reported, with its error texts.
 */
import type { Check, Index, KvPair, Node, NodeName, Service } from '../model.ts'
import type { Catalog } from './catalog/catalog.ts'
import type { Applied, Command, Result } from './command.ts'
import type { Coordinates } from './coordinates.ts'
import type { Kv } from './kv/kv.ts'
import { missingSession, normalizedId, type Sessions } from './kv/sessions.ts'
import { base64Length, compact, emptyValue } from './kv/value-encoding.ts'
import type { Operation, OperationError, OperationResult, ReadOperation } from './operation.ts'
import type { PreparedQueryTable } from './prepared-queries.ts'

/**
 * The limit for results of a transaction that went through the log: they travel to the agent that sent it, and are stored until
 * it confirms them. Well below the longest frame, whatever the characters are.
 */
export const resultCharactersMax = 2 * 1024 * 1024

type Registration = Extract<Command, { type: 'catalog.register' }>

interface TransactionState {
  readonly kv: Kv
  readonly sessions: Sessions
  readonly catalog: Catalog
  readonly coordinates: Coordinates
  readonly queries: PreparedQueryTable
}

/** Marks the watchers of what it wrote even if it fails: the caller must then forget them. */
export function applyTransaction(state: TransactionState, index: Index, operations: readonly Operation[]): Applied {
  const delayed = delays(state, operations)
  if (delayed.length > 0) return { value: false, errors: delayed }
  const restore = savepoint(state, operations)
  const answered = run(operations, (operation) => perform(state, index, operation), resultCharactersMax)
  if (!answered.value) for (const back of restore) back()
  return answered
}

/** Checked before all operations and on the state before them, as Consul's leader does. */
function delays({ kv }: TransactionState, operations: readonly Operation[]): OperationError[] {
  return operations.flatMap((each, operation) =>
    each.type === 'kv.lock' && kv.isDelayed(each.key)
      ? [{ operation, what: `failed to lock key ${quoted(each.key)} due to lock delay` }]
      : [],
  )
}

/** Runs a read-only transaction. It changes nothing, and the size of the results is not limited. */
export function readTransaction(state: TransactionState, operations: readonly ReadOperation[]): Applied {
  return run(operations, (operation) => read(state, operation), Number.POSITIVE_INFINITY)
}

/** The results of an operation, or why it failed. */
type Outcome = readonly OperationResult[] | string

function run<Kind>(operations: readonly Kind[], each: (operation: Kind) => Outcome, charactersMax: number): Applied {
  const results: OperationResult[] = []
  const errors: OperationError[] = []
  let characters = 0
  for (const [position, operation] of operations.entries()) {
    let outcome = each(operation)
    if (typeof outcome !== 'string' && charactersMax !== Number.POSITIVE_INFINITY) {
      for (const result of outcome) characters += sizeOf(result)
      if (characters > charactersMax) {
        outcome = `results of a transaction that writes must not exceed ${charactersMax} characters: read before, or apart`
        characters = 0
      }
    }
    if (typeof outcome === 'string') errors.push({ operation: position, what: outcome })
    else for (const result of outcome) results.push(result)
  }
  return errors.length === 0 ? { value: true, results } : { value: false, errors }
}

function sizeOf(result: OperationResult): number {
  return result.type === 'kv'
    ? pairSize(result.pair.key, base64Length(result.pair.value))
    : JSON.stringify(result).length
}

/** Counts a value as base64 text: every version must refuse the same transactions. */
function pairSize(key: string, valueLength: number): number {
  return key.length + valueLength + 100
}

/** Functions that restore the current state; none when no operation can fail or write. */
function savepoint(state: TransactionState, operations: readonly Operation[]): (() => void)[] {
  const { kv, sessions, catalog, coordinates, queries } = state
  if (operations.every(alwaysSucceeds) && echoed(operations) <= resultCharactersMax) return []
  // Removing catalog rows can end sessions, which releases keys and deletes prepared queries; removing a node deletes its
  // coordinates.
  if (operations.some(writesCatalog)) {
    return [catalog, sessions, kv, coordinates, queries].map((table) => table.savepoint())
  }
  return operations.some(writesKv) ? [kv.savepoint()] : []
}

type PlainWrite = Extract<Operation, { type: 'kv.set' | 'kv.delete' }>

/** Whether this single operation cannot fail. The results of all operations together may still be too long. */
function alwaysSucceeds(operation: Operation): operation is PlainWrite {
  return (operation.type === 'kv.set' || operation.type === 'kv.delete') && operation.cas === undefined
}

/** Sets return the pair without its value. */
function echoed(operations: readonly PlainWrite[]): number {
  return operations.reduce((sum, { type, key }) => sum + (type === 'kv.set' ? pairSize(key, 0) : 0), 0)
}

function writesKv({ type }: Operation): boolean {
  return type === 'kv.set' || type === 'kv.delete' || type === 'kv.lock' || type === 'kv.unlock'
}

function writesCatalog({ type }: Operation): boolean {
  return !type.startsWith('kv.') && !type.endsWith('.get')
}

function read({ kv, catalog: { rows } }: TransactionState, operation: ReadOperation): Outcome {
  switch (operation.type) {
    case 'kv.get': {
      const pair = kv.pair(operation.key).value
      return pair === undefined ? `key ${quoted(operation.key)} doesn't exist` : [{ type: 'kv', pair }]
    }
    case 'kv.tree':
      return kv.withPrefix(operation.key).value.map((pair) => ({ type: 'kv', pair }))
    case 'kv.check': {
      const { key, index } = operation
      const pair = kv.pair(key).value
      if (pair === undefined) return `failed to check index, key ${quoted(key)} doesn't exist`
      if (pair.modifyIndex === index) return [withoutValue(pair)]
      return `failed index check for key ${quoted(key)}, current modify index ${pair.modifyIndex} != ${index}`
    }
    case 'kv.session': {
      const { key, session } = operation
      const pair = kv.pair(key).value
      if (pair === undefined) return `failed to check session, key ${quoted(key)} doesn't exist`
      const holder = pair.session ?? ''
      if (holder === normalizedId(session)) return [withoutValue(pair)]
      return `failed session check for key ${quoted(key)}, current session ${quoted(holder)} != ${quoted(session)}`
    }
    case 'kv.absent':
      return kv.pair(operation.key).value === undefined ? [] : `key ${quoted(operation.key)} exists`
    case 'node.get': {
      const { name, id } = operation
      const node = id === '' ? rows.node(name) : rows.nodeById(id)
      return node === undefined ? `node ${quoted(name)} doesn't exist` : [{ type: 'node', node }]
    }
    case 'service.get': {
      const service = rows.service(operation.node, operation.id)
      if (service !== undefined) return [{ type: 'service', service }]
      return `service ${quoted(operation.id)} on node ${quoted(operation.node)} doesn't exist`
    }
    case 'check.get': {
      const check = rows.check(operation.node, operation.id)
      if (check !== undefined) return [{ type: 'check', check }]
      return `check ${quoted(operation.id)} on node ${quoted(operation.node)} doesn't exist`
    }
  }
}

function perform(state: TransactionState, index: Index, operation: Operation): Outcome {
  const { kv, catalog } = state
  const { rows } = catalog
  switch (operation.type) {
    case 'kv.set': {
      const done = kv.set(index, operation)
      if (!succeeded(done)) return `failed to set key ${quoted(operation.key)}, index is stale`
      return [withoutValue(kv.pair(operation.key).value as KvPair)]
    }
    case 'kv.lock': {
      const { key, session } = operation
      const holder = state.sessions.lockSession(session)
      if ('error' in holder) return holder.error
      if (!succeeded(kv.lock(index, operation, holder.id))) {
        return `failed to lock key ${quoted(key)}, lock is already held`
      }
      return [withoutValue(kv.pair(key).value as KvPair)]
    }
    case 'kv.unlock': {
      const { key, session } = operation
      if (session === '') return missingSession
      if (!succeeded(kv.unlock(index, operation, normalizedId(session)))) {
        return `failed to unlock key ${quoted(key)}, lock isn't held, or is held by another session`
      }
      return [withoutValue(kv.pair(key).value as KvPair)]
    }
    case 'kv.delete': {
      const { key, cas, recurse } = operation
      const done = recurse === true ? kv.deletePrefix(index, key) : kv.delete(index, key, cas)
      return succeeded(done) ? [] : `failed to delete key ${quoted(key)}, index is stale`
    }
    case 'node.set': {
      const { node, cas } = operation
      if (staleSet(cas, rows.node(node.name))) return `failed to set node ${quoted(node.name)}, index is stale`
      const done = catalog.register(index, { type: 'catalog.register', node, checks: [] })
      if ('error' in done) return reasonOf(done.error)
      return [{ type: 'node', node: rows.node(node.name) as Node }]
    }
    case 'node.delete': {
      const { node, cas } = operation
      if (staleDelete(cas, rows.node(node))) return `failed to delete node ${quoted(node)}, index is stale`
      catalog.deregister(index, { type: 'catalog.deregister', node })
      return []
    }
    case 'service.set': {
      const { service, cas } = operation
      if (staleSet(cas, rows.service(operation.node, service.id))) {
        return `failed to set service ${quoted(service.id)} on node ${quoted(operation.node)}, index is stale`
      }
      const failed = registerOn(catalog, index, operation.node, { service, checks: [] })
      return failed ?? [{ type: 'service', service: rows.service(operation.node, service.id) as Service }]
    }
    case 'service.delete': {
      const { node, id, cas } = operation
      if (staleDelete(cas, rows.service(node, id))) {
        return `failed to delete service ${quoted(id)} on node ${quoted(node)}, index is stale`
      }
      catalog.deregister(index, { type: 'catalog.deregister', node, serviceId: id })
      return []
    }
    case 'check.set': {
      const { check, cas } = operation
      if (staleSet(cas, rows.check(operation.node, check.id))) {
        return `failed to set check ${quoted(check.id)} on node ${quoted(operation.node)}, index is stale`
      }
      const failed = registerOn(catalog, index, operation.node, { checks: [check] })
      return failed ?? [{ type: 'check', check: rows.check(operation.node, check.id) as Check }]
    }
    case 'check.delete': {
      const { node, id, cas } = operation
      if (staleDelete(cas, rows.check(node, id))) {
        return `failed to delete check ${quoted(id)} on node ${quoted(node)}, index is stale`
      }
      catalog.deregister(index, { type: 'catalog.deregister', node, checkId: id })
      return []
    }
    default:
      return compactResults(read(state, operation))
  }
}

/** Results of a command are a part of the state until its sender confirms them. */
function compactResults(outcome: Outcome): Outcome {
  if (typeof outcome === 'string') return outcome
  return outcome.map((each) =>
    each.type === 'kv' ? { ...each, pair: { ...each.pair, value: compact(each.pair.value) } } : each,
  )
}

/** Registers on an existing node without changing it. Returns undefined, or why it failed. */
function registerOn(
  catalog: Catalog,
  index: Index,
  name: NodeName,
  what: Pick<Registration, 'service' | 'checks'>,
): string | undefined {
  const node = catalog.rows.node(name)
  if (node === undefined) return 'Missing node registration'
  const done = catalog.register(index, { type: 'catalog.register', node, skipNodeUpdate: true, ...what })
  return 'error' in done ? reasonOf(done.error) : undefined
}

function succeeded(result: Result): boolean {
  return 'value' in result && result.value
}

/** As in `Kv.set`, 0 matches a missing row. */
function staleSet(cas: Index | undefined, row: { modifyIndex: Index } | undefined): boolean {
  return cas !== undefined && cas !== (row?.modifyIndex ?? 0)
}

/** Unlike for keys, no index matches a missing row. */
function staleDelete(cas: Index | undefined, row: { modifyIndex: Index } | undefined): boolean {
  return cas !== undefined && cas !== row?.modifyIndex
}

function withoutValue(pair: KvPair): OperationResult {
  return { type: 'kv', pair: { ...pair, value: emptyValue } }
}

/** Removes the prefixes that the catalog adds for registrations. */
function reasonOf(error: string): string {
  return error
    .replace(/^failed inserting \w+: /, '')
    .replace(/^(Missing service registration|.*: object missing primary index) on node .*$/, '$1')
}

function quoted(name: string): string {
  return JSON.stringify(name)
}
