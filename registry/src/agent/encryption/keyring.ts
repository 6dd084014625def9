/**
 * The keys of one gossip pool. The first one, the primary, encrypts what this agent sends; any of them decrypts what it receives.
 * So keys can be rotated member by member without interruption: install the new key everywhere, use it everywhere, remove the old
 * one. A removed key still decrypts for a moment, for packets that are under way.
 */
import { BadRequest, Refused } from '../../errors.ts'
import type { Cipher } from '../../io/io.ts'
import type { Millis } from '../../model.ts'
import type { KeyChange } from '../agent-api.ts'

interface Key {
  /** The key in Base64, as displayed and stored. */
  readonly text: string
  readonly bytes: Uint8Array
}

/** The most keys in a keyring: an invalid packet costs one attempt per key. */
const keysMax = 16
/** How long a removed key still decrypts. A frame may wait in a connection for as long as a peer may be silent. */
const retiredKeyTtl: Millis = 5_000

export class Keyring {
  #keys: readonly Key[]
  #retired: readonly (Key & { until: Millis })[] = []

  /** @param texts base64, the primary first. @throws BadRequest naming what is wrong with a key */
  constructor(texts: readonly string[]) {
    if (texts.length === 0) throw new BadRequest('expected at least one key')
    this.#keys = texts.map(parseKey)
  }

  /** The keys in Base64, the primary first. */
  get texts(): string[] {
    return this.#keys.map(({ text }) => text)
  }

  seal(cipher: Cipher, plain: Uint8Array, context: Uint8Array): Uint8Array {
    return cipher.seal((this.#keys[0] as Key).bytes, plain, context)
  }

  /** Decrypts a packet; undefined when no key fits. */
  open(cipher: Cipher, sealed: Uint8Array, context: Uint8Array, now: Millis): Uint8Array | undefined {
    for (const { bytes } of this.#keys) {
      const plain = cipher.open(bytes, sealed, context)
      if (plain !== undefined) return plain
    }
    for (const { bytes, until } of this.#retired) {
      const plain = now < until ? cipher.open(bytes, sealed, context) : undefined
      if (plain !== undefined) return plain
    }
    return undefined
  }

  /**
   * The keys after a change, the primary first; the keyring itself stays as it is. Installing an existing key and removing a
   * missing one are not errors. @throws Refused with Consul's messages
   */
  withChange(change: KeyChange, text: string): string[] {
    const texts = this.texts
    const canonical = canonicalKey(text)
    const known = canonical !== undefined && texts.includes(canonical)
    switch (change) {
      case 'install':
        if (canonical === undefined) throw new Refused(keySizes)
        if (known) return texts
        if (texts.length === keysMax) {
          throw new Refused(
            `the limit of ${keysMax} installed keys has been reached; remove the keys that are no longer in use`,
          )
        }
        return [...texts, canonical]
      case 'use':
        if (!known) throw new Refused('Requested key is not in the keyring')
        return [canonical, ...texts.filter((other) => other !== canonical)]
      case 'remove':
        if (texts[0] === canonical) throw new Refused('Removing the primary key is not allowed')
        return texts.filter((other) => other !== canonical)
      default:
        return change satisfies never
    }
  }

  /** @throws BadRequest as the constructor does */
  replace(texts: readonly string[], now: Millis): void {
    const keys = texts.map(parseKey)
    const removed = this.#keys.filter(({ text }) => !texts.includes(text))
    const stillValid = this.#retired.filter(({ text, until }) => now < until && !texts.includes(text))
    this.#retired = [...stillValid, ...removed.map((key) => ({ ...key, until: now + retiredKeyTtl }))]
    this.#keys = keys
  }
}

const keySizes = 'key size must be 16, 24 or 32 bytes'

/** @throws BadRequest with Consul's messages */
export function parseKey(text: string): Key {
  const bytes = base64(text)
  if (typeof bytes === 'number') throw new BadRequest(`illegal base64 data at input byte ${bytes}`)
  if (bytes.length !== 16 && bytes.length !== 24 && bytes.length !== 32) throw new BadRequest(keySizes)
  return { text: bytes.toString('base64'), bytes }
}

export function canonicalKey(text: string): string | undefined {
  try {
    return parseKey(text).text
  } catch {
    return undefined
  }
}

const alphabet = /^[A-Za-z0-9+/]$/

/** The bytes, or the position that Go's base64.StdEncoding reports for an error: it reads groups of four and skips line ends. */
function base64(text: string): Buffer | number {
  let at = 0
  const skipLineEnds = () => {
    while (text[at] === '\n' || text[at] === '\r') at++
  }
  for (;;) {
    let taken = 0
    while (taken < 4) {
      skipLineEnds()
      const character = text[at]
      if (character === undefined) {
        if (taken === 0) return Buffer.from(text, 'base64')
        return at - taken
      }
      at++
      if (alphabet.test(character)) {
        taken++
        continue
      }
      if (character !== '=' || taken < 2) return at - 1
      if (taken === 2) {
        skipLineEnds()
        if (at === text.length) return text.length
        if (text[at] !== '=') return at - 1
        at++
      }
      skipLineEnds()
      return at < text.length ? at : Buffer.from(text, 'base64')
    }
  }
}
