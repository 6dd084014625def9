/**
 * `get-or-empty` in transactions: reads a key that may be missing. The log has only reads that fail when the key is
 * missing, and checks that fail when it exists. For each such key we send the one that fits this node's store, and
 * retry with the other one when it fails. So servers of any version apply the same operations.
 */
import { BadRequest, Busy } from '../../errors.ts'
import type { KvPair } from '../../model.ts'
import type { Applied } from '../../store/command.ts'
import { emptyValue } from '../../store/kv/value-encoding.ts'
import type { Operation, OperationError, OperationResult, ReadOperation } from '../../store/operation.ts'
import type { StoreView } from '../../store/view.ts'

/** Returns an empty pair when the key does not exist. */
export interface OptionalRead {
  type: 'kv.optional'
  key: string
}

/** Limits the retries for keys that are created and deleted all the time. */
const triesMax = 10

/** A transaction that only reads. */
export function readTransaction(view: StoreView, operations: readonly (ReadOperation | OptionalRead)[]): Applied {
  if (!operations.some(({ type }) => type === 'kv.optional')) return view.transaction(operations as ReadOperation[])
  const results: OperationResult[] = []
  const errors: OperationError[] = []
  for (const [operation, each] of operations.entries()) {
    if (each.type === 'kv.optional') {
      const { value, leftOut } = view.kv(each.key)
      // Like other reads, without a result where the token may not read the key.
      if (leftOut !== true) results.push({ type: 'kv', pair: value ?? emptyPair(each.key) })
      continue
    }
    const done = view.transaction([each])
    for (const result of done.results ?? []) results.push(result)
    for (const { what } of done.errors ?? []) errors.push({ operation, what })
  }
  return errors.length === 0 ? { value: true, results } : { value: false, errors }
}

/**
 * A transaction that also writes.
 * @param view this node's store, which may be behind the leader's
 * @throws BadRequest, Busy, and what `write` throws
 */
export async function writeTransaction(
  view: Pick<StoreView, 'kv'>,
  operations: readonly (Operation | OptionalRead)[],
  write: (operations: Operation[]) => Promise<Applied>,
): Promise<Applied> {
  const isOptional = (position: number) => operations[position]?.type === 'kv.optional'
  if (!operations.some(({ type }) => type === 'kv.optional')) return write(operations as Operation[])
  // The results are matched to operations by position, and only `get-tree` has an unknown number of them.
  if (operations.some(({ type }) => type === 'kv.tree')) {
    throw new BadRequest(
      'a transaction that writes cannot contain both get-or-empty and get-tree; send two transactions',
    )
  }
  const missing = new Set<number>()
  for (const [position, each] of operations.entries()) {
    if (each.type !== 'kv.optional') continue
    const { value, leftOut } = view.kv(each.key)
    if (value === undefined && leftOut !== true) missing.add(position)
  }
  for (let tries = 0; tries < triesMax; tries++) {
    const done = await write(
      operations.map((each, position) => {
        if (each.type !== 'kv.optional') return each
        return { type: missing.has(position) ? 'kv.absent' : 'kv.get', key: each.key }
      }),
    )
    if (done.value) return { ...done, results: [...withEmptyPairs(operations, missing, done.results ?? [])] }
    const errors = done.errors ?? []
    const others = errors.filter(({ operation }) => !isOptional(operation))
    if (others.length > 0) return { value: false, errors: others }
    for (const { operation } of errors) if (!missing.delete(operation)) missing.add(operation)
  }
  throw new Busy('the keys in this transaction keep changing; try again')
}

function* withEmptyPairs(
  operations: readonly (Operation | OptionalRead)[],
  missing: ReadonlySet<number>,
  results: readonly OperationResult[],
): Generator<OperationResult> {
  const rest = [...results]
  for (const [position, each] of operations.entries()) {
    if (each.type === 'kv.optional' && missing.has(position)) yield { type: 'kv', pair: emptyPair(each.key) }
    else if (rest[0] !== undefined && isResultOf(each, rest[0])) yield rest.shift() as OperationResult
  }
}

/** Conditions and deletions have no results, nor have reads that the token is denied. */
function isResultOf(operation: Operation | OptionalRead, result: OperationResult): boolean {
  if (operation.type === 'kv.absent' || operation.type.endsWith('.delete')) return false
  if (result.type === 'kv') return 'key' in operation && operation.key === result.pair.key
  return operation.type.startsWith(`${result.type}.`)
}

function emptyPair(key: string): KvPair {
  return { key, value: emptyValue, flags: '0', lockIndex: 0, createIndex: 0, modifyIndex: 0 }
}
