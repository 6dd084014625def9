/** AES-GCM by OpenSSL; the simulator uses it, too. */
import { createCipheriv, createDecipheriv, createSecretKey, hash, type KeyObject } from 'node:crypto'
import type { Cipher } from './io.ts'

const nonceLength = 12
const tagLength = 16
/** Random bytes are fetched for many nonces at once: a call for twelve bytes takes as long as one for all of these. */
const nonceBytes = nonceLength * 512
const algorithms = new Map([
  [16, 'aes-128-gcm' as const],
  [24, 'aes-192-gcm' as const],
  [32, 'aes-256-gcm' as const],
])

/** @param fillRandom fills the buffer with unpredictable bytes; a simulation passes its seeded generator */
export function aesGcm(fillRandom: (bytes: Uint8Array) => void): Cipher {
  const chance = Buffer.alloc(nonceBytes)
  let used = nonceBytes
  const nonce = () => {
    if (used === nonceBytes) {
      fillRandom(chance)
      used = 0
    }
    used += nonceLength
    return chance.subarray(used - nonceLength, used)
  }
  // Preparing a key takes OpenSSL longer than encrypting a packet, and an agent has few keys, which never change.
  const prepared = new WeakMap<Uint8Array, KeyObject>()
  const keyOf = (bytes: Uint8Array) => {
    let key = prepared.get(bytes)
    if (key === undefined) {
      key = createSecretKey(bytes)
      prepared.set(bytes, key)
    }
    return key
  }
  return {
    sha256: (text) => hash('sha256', text),
    randomBytes(length) {
      const bytes = new Uint8Array(length)
      fillRandom(bytes)
      return bytes
    },
    seal(key, plain, context) {
      const iv = nonce()
      const cipher = createCipheriv(algorithmOf(key), keyOf(key), iv, { authTagLength: tagLength })
      cipher.setAAD(context)
      return Buffer.concat([iv, cipher.update(plain), cipher.final(), cipher.getAuthTag()])
    },
    open(key, sealed, context) {
      const end = sealed.length - tagLength
      if (end < nonceLength) return undefined
      const iv = sealed.subarray(0, nonceLength)
      const decipher = createDecipheriv(algorithmOf(key), keyOf(key), iv, { authTagLength: tagLength })
      decipher.setAAD(context)
      decipher.setAuthTag(sealed.subarray(end))
      const plain = decipher.update(sealed.subarray(nonceLength, end))
      try {
        // Verifies the tag, and throws if it is wrong; in this mode it returns no bytes.
        decipher.final()
      } catch {
        return undefined
      }
      return plain
    },
  }
}

/** @throws RangeError for any other length: keys are validated where they are configured */
function algorithmOf(key: Uint8Array) {
  const algorithm = algorithms.get(key.length)
  if (algorithm === undefined) throw new RangeError(`expected a key of 16, 24 or 32 bytes, received ${key.length}`)
  return algorithm
}
