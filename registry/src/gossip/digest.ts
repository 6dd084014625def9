/**
 * A 64-bit digest of a whole table: two members compare digests to see whether their tables are equal. It protects
 * against chance, not against an attacker, who could simply repeat our digest.
 */
export type Digest = readonly [number, number]

export const emptyDigest: Digest = [0, 0]

/** The digest of one row: two FNV-1a hashes with different primes, each finished as in MurmurHash. */
export function hashOf(fields: readonly (string | number)[]): Digest {
  let low = 0x811c9dc5
  let high = 0x9747b28c
  for (const field of fields) {
    const text = String(field)
    low = Math.imul(low ^ text.length, 0x01000193)
    high = Math.imul(high ^ text.length, 0x5bd1e995) + 0x85ebca6b
    for (let offset = 0; offset < text.length; offset++) {
      const code = text.charCodeAt(offset)
      low = Math.imul(low ^ code, 0x01000193)
      high = Math.imul(high ^ code, 0x5bd1e995) + 0x85ebca6b
    }
  }
  return [mixBits(low), mixBits(high)]
}

/** Adds a row to the digest of a table, in any order, or removes it again. */
export function xorDigests(digest: Digest, row: Digest): Digest {
  return [(digest[0] ^ row[0]) >>> 0, (digest[1] ^ row[1]) >>> 0]
}

function mixBits(hash: number): number {
  let rest = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  rest = Math.imul(rest ^ (rest >>> 13), 0xc2b2ae35)
  return (rest ^ (rest >>> 16)) >>> 0
}
