/** Judges the history of keys that clients saw. */
import { check, type Verdict } from './check.ts'
import { indexOrder } from './indexes.ts'
import { type KvOperation, kvModel } from './kv.ts'

/** @returns the verdict on a history of all keys: first the order of indexes, then the operations on each key */
export function checkHistory(operations: readonly KvOperation[]): Verdict {
  return indexOrder(operations) ?? check(kvModel, operations)
}
