import assert from 'node:assert/strict'
import { findCode, type MessageCode } from '../src/lib/message-codes.ts'

/** Asserts that a message has the code, and that agents and scripts of 0.5.0, which match the wording, read the same value from it. */
export function assertReleasedWording(message: string | undefined, code: MessageCode): void {
  const { value } = findCode(message ?? '', code) ?? assert.fail(`expected the code ${code} in: ${message}`)
  const withoutCode = message?.replace(`[${code}`, '') ?? ''
  assert.equal(findCode(withoutCode, code)?.value, value, `0.5.0 would not recognize: ${message}`)
}
