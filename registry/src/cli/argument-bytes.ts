/** Detects arguments that are not UTF-8: Node decodes them with U+FFFD in place of invalid bytes. */
import { readFileSync } from 'node:fs'

/** The first argument that Node changed. Undefined also where the system does not show the bytes. */
export function invalidUtf8Arg(args: readonly string[]): string | undefined {
  const doubtful = args.find((arg) => arg.includes('\ufffd'))
  if (doubtful === undefined) return undefined
  let bytes: Uint8Array
  try {
    bytes = readFileSync('/proc/self/cmdline')
  } catch {
    return undefined
  }
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes)
    return undefined
  } catch {
    return doubtful
  }
}
