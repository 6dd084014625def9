/**
 * Values of keys in commands and results, as they are sent and stored. Inside the process they are bytes. Release 0.1.0 knows
 * them only as base64 text, so they are written as text while the cluster is at level 1. Both forms are read at every level.
 */
import type { FormatVersion } from '../../format-versions.ts'
import type { Base64 } from '../../model.ts'
import { aclFormat } from '../acl/acl-commands.ts'
import { eventsFormat } from '../cluster-events.ts'
import type { Command, Result } from '../command.ts'
import { malformedField } from '../command-validation.ts'
import { migratedValue } from '../migrations/base64-values.ts'
import type { OperationResult } from '../operation.ts'

/** From this level on, values are written as bytes. */
export const bytesFormat: FormatVersion = 2

export const emptyValue: Uint8Array = Buffer.alloc(0)

/** A copy for short-lived use: a small one shares its memory with other buffers. */
export function copyOf(value: Uint8Array): Uint8Array {
  const copy = Buffer.allocUnsafe(value.length)
  copy.set(value)
  return copy
}

/** False for a value that keeps much else in memory: it may be a part of a request, of the log or of a table. */
export function isCompact({ buffer, length }: Uint8Array): boolean {
  return buffer.byteLength <= length + 128
}

/** The same value in a form that can be kept for long (see `isCompact`). */
export function compact(value: Uint8Array): Uint8Array {
  if (isCompact(value)) return value
  const copy = Buffer.allocUnsafeSlow(value.length)
  copy.set(value)
  return copy
}

export function base64Of(value: Uint8Array): Base64 {
  return (readValue(value) as Buffer).toString('base64')
}

/** The length of the text that `base64Of` returns. */
export function base64Length(value: Uint8Array): number {
  return Math.ceil(value.length / 3) * 4
}

/** Always a Buffer, and not a copy where bytes are given. @throws BadRequest when it is not a value */
export function readValue(written: unknown): Uint8Array {
  const value = migratedValue(written)
  if (Buffer.isBuffer(value)) return value
  if (value instanceof Uint8Array) return Buffer.from(value.buffer, value.byteOffset, value.length)
  throw malformedField('value', 'bytes', written)
}

/** The command as it is written at this level. */
export function writtenCommand(given: Command, level: FormatVersion): object {
  const command = level < aclFormat ? withOlderOccasion(given, level) : given
  if (level >= bytesFormat) return command
  switch (command.type) {
    case 'kv.set':
    case 'kv.lock':
    case 'kv.unlock':
      return withText(command)
    case 'txn':
      return {
        ...command,
        operations: command.operations.map((each) => ('value' in each ? withText(each) : each)),
      }
    case 'replacement.add':
      return { ...command, pairs: command.pairs.map(([key, value, ...rest]) => [key, base64Of(value), ...rest]) }
    default:
      return command
  }
}

/** The command without the `Occasion` fields that this level lacks. The other fields keep their order. */
function withOlderOccasion(command: Command, level: FormatVersion): Command {
  if (!('at' in command || 'cause' in command || 'by' in command)) return command
  const { by, ...rest } = command
  if (level >= eventsFormat) return rest as Command
  const { at, cause, ...decision } = rest
  return decision as Command
}

/** The result as it is sent to the agent that wrote, and stored in snapshots, at this level. */
export function writtenResult(result: Result, level: FormatVersion): unknown {
  if (level >= bytesFormat || !hasPairs(result)) return result
  const results = result.results.map((each) => (each.type === 'kv' ? { ...each, pair: withText(each.pair) } : each))
  return { ...result, results }
}

/** Reads what `writtenResult` returned, at any level. */
export function readResult(written: unknown): Result {
  const result = written as Result
  if (!hasPairs(result)) return result
  const results = result.results.map((each) =>
    each.type === 'kv' ? { ...each, pair: { ...each.pair, value: compact(readValue(each.pair.value)) } } : each,
  )
  return { ...result, results }
}

function hasPairs(result: Result): result is { value: boolean; results: OperationResult[] } {
  return 'results' in result && result.results !== undefined
}

/** The fields keep their order: equal commands and states have equal bytes. */
function withText<Row extends { value: Uint8Array }>(row: Row): Omit<Row, 'value'> & { value: Base64 } {
  return { ...row, value: base64Of(row.value) }
}
