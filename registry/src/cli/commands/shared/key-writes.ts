/**
 * Writes many keys in transactions, several at a time. A transaction is written as a whole or not at all; all of them together are
 * not.
 */
import type { KvOperation } from '../../../api/shapes.ts'
import { type Client, UnexpectedAnswer } from '../../../client/client.ts'
import { timing } from '../../../client/node/command-timing.ts'
import { fitsInPath } from '../../../client/path.ts'
import type { Millis } from '../../../model.ts'

interface FailedWrite {
  /** The key, or the first and last key of a transaction: `a to b`. */
  key: string
  reason: string
}

interface WriteOptions {
  /** How many transactions may be in flight. With 1 they are written in order, and none after a failure. Default: 8. */
  parallel?: number
  /** Called in the order of the operations. */
  onWritten?: (batch: readonly KvOperation[]) => void
  /** Waits before the retry of a transaction that an agent's rate limit has refused. */
  pause?: (wait: Millis) => Promise<unknown>
}

const limitInterval: Millis = 1_000

/** Stops at the first failure. @param operations may name no key twice @returns what failed @throws Unreachable */
export async function writeKeys(
  client: Client,
  operations: readonly KvOperation[],
  { parallel = 8, onWritten = () => {}, pause = timing.pause }: WriteOptions = {},
): Promise<FailedWrite[]> {
  const failures: FailedWrite[] = []
  const errors: unknown[] = []
  const onTheirWay: { batch: readonly KvOperation[]; outcome: Promise<FailedWrite[] | { error: unknown }> }[] = []
  const awaitFirst = async () => {
    const { batch, outcome } = onTheirWay.shift()!
    const result = await outcome
    if ('error' in result) errors.push(result.error)
    else if (result.length > 0) failures.push(...result)
    else onWritten(batch)
  }
  for (const batch of transactionBatches(operations)) {
    if (onTheirWay.length === parallel) await awaitFirst()
    if (failures.length + errors.length > 0) break
    onTheirWay.push({ batch, outcome: write(client, batch, pause).catch((error: unknown) => ({ error })) })
  }
  while (onTheirWay.length > 0) await awaitFirst()
  if (errors.length > 0) throw errors[0]
  return failures
}

/** Consul's limits for a transaction: operations, and bytes of the body. */
const operationsMax = 64

const bodyMax = 512 * 1024

/** Bytes of an operation beside key and value. */
const overhead = 120

/** Keeps the order. An operation that is too large for a transaction is alone in its batch, and sent as a plain request. */
export function* transactionBatches(operations: readonly KvOperation[]): Generator<KvOperation[]> {
  let batch: KvOperation[] = []
  let size = 0
  for (const operation of operations) {
    const own = sizeOf(operation)
    if (batch.length > 0 && (batch.length === operationsMax || size + own > bodyMax)) {
      yield batch
      batch = []
      size = 0
    }
    batch.push(operation)
    size += own
  }
  if (batch.length > 0) yield batch
}

const sizeOf = ({ Key, Value = '' }: KvOperation) => Buffer.byteLength(JSON.stringify(Key)) + Value.length + overhead

/** @throws Unreachable */
async function write(
  client: Client,
  batch: readonly KvOperation[],
  pause: (wait: Millis) => Promise<unknown>,
): Promise<FailedWrite[]> {
  for (;;) {
    try {
      return await writeOnce(client, batch)
    } catch (error) {
      if (!(error instanceof UnexpectedAnswer)) throw error
      if (error.status === 429) await pause(limitInterval)
      else {
        const [first, last] = [batch[0]?.Key, batch.at(-1)?.Key]
        return [{ key: first === last ? `${first}` : `${first} to ${last}`, reason: error.message }]
      }
    }
  }
}

/** @throws Unreachable, UnexpectedAnswer */
async function writeOnce(client: Client, batch: readonly KvOperation[]): Promise<FailedWrite[]> {
  const [first] = batch as [KvOperation]
  if (batch.length === 1 && fitsInPath(first.Key) && ['set', 'cas'].includes(first.Verb)) {
    const value = new Uint8Array(Buffer.from(first.Value ?? '', 'base64'))
    const cas = first.Verb === 'cas' ? { cas: first.Index ?? 0 } : {}
    const isWritten = await client.kv.put(first.Key, value, { flags: first.Flags ?? '0', ...cas })
    return isWritten ? [] : [{ key: first.Key, reason: staleIndex }]
  }
  const answer = await client.kv.transact(batch)
  if (!('errors' in answer)) return []
  return answer.errors.map(({ OpIndex, What }) => ({ key: batch[OpIndex]?.Key ?? '', reason: What }))
}

/** The reason that a transaction gives for a failed check-and-set. */
const staleIndex = 'index is stale'

/** Whether somebody else has changed the key since it was read. */
export const isConflict = ({ reason }: FailedWrite): boolean => reason.includes(staleIndex)
