/**
 * Values of keys as base64 text, the form of level 1. The log, the results of writes and snapshots may still have it. So may a write
 * from an agent of release 0.9.0 that has not yet learned the level of its cluster.
 */

/** The bytes of a value in a command, a result or a row. Anything other than text is returned unchanged. */
export function migratedValue(stored: unknown): unknown {
  return typeof stored === 'string' ? Buffer.from(stored, 'base64') : stored
}

/** This bit in the `kind` of a packed pair (`kv/pair-bytes.ts`) marks text that was not canonical, and so was stored undecoded. */
const undecodedBit = 0x40

/** The bytes of the value of a packed pair. */
export function migratedPairValue(kind: number, stored: Buffer): Buffer {
  return (kind & undecodedBit) === 0 ? stored : Buffer.from(stored.toString(), 'base64')
}
