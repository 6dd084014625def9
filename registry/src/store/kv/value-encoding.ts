import type { Base64 } from '../../model.ts'
import type { Result } from '../command.ts'
import { malformedField } from '../command-validation.ts'
import { migratedValue } from '../migrations/base64-values.ts'
import type { OperationResult } from '../operation.ts'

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

/** A result that was received or loaded, with values that can be kept for long. */
export function readResult(result: Result): Result {
  if (!hasPairs(result)) return result
  const results = result.results.map((each) =>
    each.type === 'kv' ? { ...each, pair: { ...each.pair, value: compact(readValue(each.pair.value)) } } : each,
  )
  return { ...result, results }
}

function hasPairs(result: Result): result is { value: boolean; results: OperationResult[] } {
  return 'results' in result && result.results !== undefined
}
