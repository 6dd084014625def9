/**
 * Codes for messages that programs act on. Refused joins, RPC errors, HTTP errors and log lines travel as plain text, so the code is
 * part of the text: `[name-taken 10.0.0.1:8301]`. A code never changes, and this build ignores the sentence around it.
 * The host scripts look for `dns-ready`, `leave-incomplete` and `name-taken`.
 */

export type MessageCode =
  | 'body-required'
  | 'dns-ready'
  | 'duplicate-datacenter'
  | 'duplicate-node-id'
  | 'format-level'
  | 'leave-incomplete'
  | 'name-taken'
  | 'no-server'
  | 'other-datacenter'
  | 'same-node-id'
  | 'unknown-request'

/** The text to append to a message. @param value must not contain spaces */
export const codeText = (code: MessageCode, value?: string): string => `[${code}${value ? ` ${value}` : ''}]`

/** The value of the code ('' if it has none) and the text that follows. Undefined if the message does not have the code. */
export function findCode(message: string, code: MessageCode): { value: string; rest: string } | undefined {
  const found = new RegExp(`\\[${code}(?: (\\S+))?\\]`).exec(message)
  return found ? { value: found[1] ?? '', rest: message.slice(found.index + found[0].length) } : undefined
}

export const hasCode = (message: string, code: MessageCode): boolean => findCode(message, code) !== undefined

/** Cuts a message to `maxBytes` bytes of UTF-8, and keeps a code at its end. */
export function truncateKeepingCode(message: string, maxBytes: number): string {
  const [code = ''] = / \[[a-z-]+(?: \S+)?\]$/.exec(message) ?? []
  const encoder = new TextEncoder()
  if (encoder.encode(message).length <= maxBytes) return message
  const room = Math.max(0, maxBytes - encoder.encode(code).length)
  const { read } = encoder.encodeInto(message, new Uint8Array(room))
  return message.slice(0, read) + code
}
