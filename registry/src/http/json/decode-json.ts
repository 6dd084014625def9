/**
 * Decodes request bodies as Go's JSON decoder does: field names match without regard to case (and to underscores, so
 * that snake_case works), only the first value is read, and errors have Go's messages. Unlike Consul 1.8, unknown
 * fields are skipped: newer clients send many.
 */
import { BadRequest } from '../../errors.ts'
import { parseDuration } from '../../formats/duration.ts'
import { endOf, isScalar, jsonToken, tooDeep, tooDeepAt } from '../../formats/json-tokens.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import type { Millis } from '../../model.ts'
import { isUint64 } from '../store-reads.ts'

const utf8 = new TextDecoder('utf-8', { fatal: true })
const anyBytes = new TextDecoder()

/** @throws BadRequest `Request decode failed: …` */
export function parseJson(bytes: Uint8Array): unknown {
  return decoded(bytes, (text) => parse(text, undefined))
}

/** Like `parseJson`, with integers from 2^53 to 2^64 as a bigint, which keeps their digits. */
export function parseJsonExactly(bytes: Uint8Array): unknown {
  // Such a number has at least 16 digits in a row. This test is much cheaper than a reviver.
  return decoded(bytes, (text) => parse(text, /\d{16}/.test(text) ? keepDigits : undefined))
}

/**
 * Clients also send files: with byte-order marks, or in UTF-16. Go replaces invalid UTF-8 with U+FFFD. We accept that
 * only in descriptive fields, such as the output of a program; in a name it would change the name.
 */
function decoded(bytes: Uint8Array, read: (text: string) => unknown): unknown {
  if (isUtf16(bytes)) return read(textOfBody(bytes))
  let text: string
  try {
    text = utf8.decode(bytes)
  } catch {
    const value = read(anyBytes.decode(bytes))
    return hasReplacement(value) ? read(textOfBody(bytes)) : value
  }
  return read(text)
}

/** Detected by its byte-order mark, or by the zero byte in the first character of JSON. */
function isUtf16([first, second]: Uint8Array): boolean {
  return first === 0xff || first === 0xfe || first === 0 || second === 0
}

/** @throws BadRequest */
function textOfBody(bytes: Uint8Array): string {
  try {
    return decodeTextFile(bytes)
  } catch (error) {
    throw decodeError((error as BadRequest).message)
  }
}

/** Fields in which U+FFFD is acceptable: better a service without an umlaut than no service. */
const describing = /^(?:output|notes|(?:node|service)?_?meta|(?:service)?_?tags)$/i

function hasReplacement(value: unknown): boolean {
  if (typeof value === 'string') return value.includes('\ufffd')
  if (typeof value !== 'object' || value === null) return false
  return Object.entries(value).some(
    ([name, member]) => name.includes('\ufffd') || (!describing.test(name) && hasReplacement(member)),
  )
}

function keepDigits(_name: string, value: unknown, context?: { source?: string }): unknown {
  return typeof value === 'number' && !Number.isSafeInteger(value) && isUint64(context?.source ?? '')
    ? BigInt(context?.source ?? '')
    : value
}

function parse(text: string, reviver: Reviver): unknown {
  if (tooDeepAt(text) !== undefined) throw decodeError(tooDeep)
  try {
    return JSON.parse(text, reviver)
  } catch {
    // As in Go, text after the first value is ignored.
    return JSON.parse(text.slice(0, endOfValue(text)), reviver)
  }
}

type Reviver = Parameters<typeof JSON.parse>[1]

export function decodeError(reason: string): BadRequest {
  return new BadRequest(`Request decode failed: ${reason}`)
}

/**
 * A JSON object with typed access to its members. A missing member, or null, is the zero value of its type. `Field` is the keys of
 * a request's type in `api/`, where there is one: no other field can be read then.
 */
export class JsonFields<Field extends string = string> {
  readonly #where: string
  readonly #value: Readonly<Record<string, unknown>>
  readonly #names: readonly string[]

  /**
   * @param where name of the Go struct for messages; '' for an anonymous one
   * @param type the same with its package, where a message has that
   * @throws BadRequest when `value` is neither an object nor null
   */
  constructor(value: unknown, where: string, type = where) {
    this.#where = where
    this.#value = {}
    this.#names = []
    if (value === null || value === undefined) return
    if (typeof value !== 'object' || Array.isArray(value)) {
      throw decodeError(`json: cannot unmarshal ${kindOf(value)} into Go value of type ${type || 'struct'}`)
    }
    this.#value = value as Record<string, unknown>
    this.#names = Object.keys(value)
  }

  has(name: Field): boolean {
    return this.#get(name) !== undefined
  }

  text(name: Field): string {
    const value = this.#get(name)
    if (value === undefined) return ''
    if (typeof value !== 'string') throw this.#mismatch(value, name, 'string')
    return value
  }

  boolean(name: Field): boolean {
    const value = this.#get(name)
    if (value === undefined) return false
    if (typeof value !== 'boolean') throw this.#mismatch(value, name, 'bool')
    return value
  }

  /** @param digits also accepts a string of digits: old clients send ports that way */
  integer(name: Field, digits: 'digits' | 'numbers' = 'numbers'): number {
    const value = this.#get(name)
    if (value === undefined) return 0
    if (digits === 'digits' && typeof value === 'string' && /^-?\d{1,9}$/.test(value)) return Number(value)
    if (typeof value !== 'number' || !Number.isSafeInteger(value)) throw this.#mismatch(value, name, 'int')
    return value
  }

  /** The value as it was sent; undefined when missing or null. */
  any(name: Field): unknown {
    return this.#get(name)
  }

  /** Any finite number. */
  float(name: Field): number {
    return this.#float(this.#get(name) ?? 0, name)
  }

  floats(name: Field): number[] {
    return this.list(name).map((value) => this.#float(value ?? 0, name))
  }

  /** An integer up to 2^64; above 2^53 a bigint, for which the body must be parsed with `parseJsonExactly`. */
  unsigned(name: Field, type = 'uint64'): number | bigint {
    const value = this.#get(name)
    if (value === undefined) return 0
    if (typeof value === 'bigint') return value
    if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < 0) {
      // Go includes the number when it is out of range.
      const received = typeof value === 'number' ? `number ${value}` : kindOf(value)
      throw this.#mismatched(received, name, type)
    }
    return value
  }

  /** Go's syntax, or nanoseconds as a number. '' is 0. */
  duration(name: Field): Millis {
    const value = this.#get(name)
    if (value === undefined || value === '') return 0
    if (typeof value === 'number') return Math.trunc(value) / 1e6
    if (typeof value !== 'string') throw this.#mismatch(value, name, 'time.Duration')
    try {
      return parseDuration(value)
    } catch (error) {
      throw decodeError((error as BadRequest).message)
    }
  }

  texts(name: Field): string[] {
    return this.list(name).map((value) => {
      if (value === null) return ''
      if (typeof value !== 'string') throw this.#mismatch(value, name, 'string')
      return value
    })
  }

  list(name: Field): unknown[] {
    const value = this.#get(name)
    if (value === undefined) return []
    if (!Array.isArray(value)) throw this.#mismatch(value, name, '[]interface {}')
    return value
  }

  /** Null when missing: Consul distinguishes that from an empty map. Keys keep their spelling. */
  map<T>(name: Field, read: (value: unknown, key: string) => T): Record<string, T> | null {
    const value = this.#get(name)
    if (value === undefined) return null
    if (typeof value !== 'object' || Array.isArray(value)) throw this.#mismatch(value, name, 'map[string]string')
    return Object.fromEntries(Object.entries(value as object).map(([key, member]) => [key, read(member, key)]))
  }

  textMap(name: Field): Record<string, string> | null {
    return this.map(name, (value) => {
      if (value === null) return ''
      if (typeof value !== 'string') throw this.#mismatch(value, name, 'string')
      return value
    })
  }

  object(name: Field, where = this.#path(name)): JsonFields {
    return new JsonFields(this.#get(name), where)
  }

  #float(value: unknown, name: string): number {
    if (!Number.isFinite(value)) throw this.#mismatch(value, name, 'float64')
    return value as number
  }

  /** Among several spellings the last one wins, unless it is null. */
  #get(name: string): unknown {
    let found: unknown
    for (const given of this.#names) {
      if (given !== name && !sameFieldName(given, name)) continue
      const member = this.#value[given]
      if (member !== null) found = member
    }
    return found
  }

  #path(name: string): string {
    return this.#where === '' ? name : `${this.#where}.${name}`
  }

  #mismatch(value: unknown, name: string, type: string): BadRequest {
    return this.#mismatched(kindOf(value), name, type)
  }

  #mismatched(received: string, name: string, type: string): BadRequest {
    return decodeError(`json: cannot unmarshal ${received} into Go struct field ${this.#where}.${name} of type ${type}`)
  }
}

/** Compares without regard to case and underscores. */
export function sameFieldName(given: string, name: string): boolean {
  // Called for every member of every operation of a transaction: most names differ in length or first letter.
  if (!given.includes('_') && !name.includes('_')) {
    if (given.length !== name.length) return false
    const first = given.charCodeAt(0)
    if (first < 0x80 && (first | 0x20) !== (name.charCodeAt(0) | 0x20)) return false
  }
  return normalizedName(given) === normalizedName(name)
}

/** The name of a field as it is compared: without case and underscores. */
export const normalizedName = (name: string): string => name.toLowerCase().replaceAll('_', '')

function kindOf(value: unknown): string {
  if (Array.isArray(value)) return 'array'
  if (typeof value === 'bigint') return `number ${value}`
  if (typeof value === 'number') return Number.isSafeInteger(value) ? 'number' : `number ${value}`
  return typeof value === 'boolean' ? 'bool' : typeof value
}

/**
 * The end of the first JSON value in the text.
 * @throws BadRequest with Go's message about the first illegal character
 */
function endOfValue(text: string): number {
  let token = jsonToken(text, 0)
  if (token.text === '') throw decodeError('EOF')
  let end = 0
  const illegal = (at: number, context: string) =>
    decodeError(at >= text.length ? 'unexpected EOF' : `invalid character ${quoted(text[at]!)} ${context}`)
  /** Passes the token if it fits; otherwise throws, if there is a context for the message. */
  const take = (fits: boolean, context?: string): boolean => {
    if (!fits && context !== undefined) throw illegal(token.at, context)
    if (!fits) return false
    end = endOf(token)
    if (token.unfinished !== undefined) throw illegal(end, token.unfinished)
    token = jsonToken(text, end)
    return true
  }
  const closers: ('}' | ']')[] = []
  do {
    if (closers.at(-1) === '}') {
      take(token.text.startsWith('"'), 'looking for beginning of object key string')
      take(token.text === ':', 'after object key')
    }
    const closer = token.text === '{' ? '}' : token.text === '[' ? ']' : undefined
    take(closer !== undefined || isScalar(token), 'looking for beginning of value')
    if (closer !== undefined && !take(token.text === closer)) closers.push(closer)
    else {
      while (closers.length > 0 && !take(token.text === ',')) {
        const due = closers.pop()
        take(token.text === due, due === '}' ? 'after object key:value pair' : 'after array element')
      }
    }
  } while (closers.length > 0)
  return end
}

/** A character in the quotes of Go's messages. */
function quoted(character: string): string {
  if (character === "'") return `'\\''`
  if (character === '"') return `'"'`
  return `'${JSON.stringify(character).slice(1, -1)}'`
}
