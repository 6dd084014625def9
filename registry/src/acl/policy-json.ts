/**
 * Reads policies in JSON, as forgiving as HashiCorp's parser: a policy that a Consul has stored must count here, too. It accepts
 * missing brackets at the end, and ignores everything after a mistake; we say so. The result has the form of `parseHcl`'s.
 */
import { type HclObject, type HclValue, hclDepthMax, putHclMember } from '../formats/hcl.ts'
import { endOf, type JsonToken, jsonToken } from '../formats/json-tokens.ts'
import { lineAt } from '../lib/text-file.ts'

interface PolicyJson {
  value: HclObject
  /** Where the text stops being JSON: `line 3: expected "," or "}", received the end`. Undefined: it is sound. */
  fault: string | undefined
  /** The text that was not read because of the fault. */
  ignoredText: string
}

/** @throws Error for what that parser refuses */
export function parsePolicyJson(text: string): PolicyJson {
  return new Reader(text).document()
}

const isString = ({ text }: JsonToken) => text.length > 1 && text.startsWith('"')
const isWord = ({ text }: JsonToken) => /^[\w.+-]/.test(text)

class Reader {
  readonly #text: string
  #token: JsonToken = { text: '', at: 0, unfinished: undefined }
  #problem: string | undefined
  #depth = 0

  constructor(text: string) {
    this.#text = text
  }

  document(): PolicyJson {
    this.#advance()
    const value = this.#object()
    if (!this.#is('')) this.#report('the end of the input')
    return { value, fault: this.#problem, ignoredText: this.#text.slice(this.#token.at) }
  }

  /** Reads an object, from `{` to after `}`. */
  #object(): HclObject {
    this.#advance()
    const found: HclObject = {}
    while (this.#hasKey()) {
      const name = this.#string()
      if (!this.#is(':')) {
        this.#report('":"')
        break
      }
      this.#advance()
      const value = this.#value()
      if (value === undefined) break
      // A list of objects is the same as the objects one by one.
      const isBlocks = Array.isArray(value) && value.length > 0 && value.every((each) => typeof each === 'object')
      for (const each of isBlocks ? value : [value]) if (each !== null) putHclMember(found, name, each)
      if (!this.#is(',')) break
      this.#advance()
    }
    if (this.#is('}')) this.#advance()
    else this.#report('"," or "}"')
    return found
  }

  #hasKey(): boolean {
    if (isString(this.#token)) return true
    if (this.#is('}') || this.#is('')) return false
    throw this.#error('a quoted key')
  }

  /** Undefined: there is none. */
  #value(): HclValue | null | undefined {
    const { text } = this.#token
    if (isString(this.#token)) return this.#string()
    if (text === '{' || text === '[') {
      if (this.#depth === hclDepthMax) throw this.#error(`at most ${hclDepthMax} levels of nesting`)
      this.#depth++
      const inside = text === '{' ? this.#object() : this.#list()
      this.#depth--
      return inside
    }
    if (isWord(this.#token)) return this.#word()
    this.#report('a value')
    return undefined
  }

  #list(): HclValue[] {
    this.#advance()
    const items: HclValue[] = []
    while (!this.#is(']')) {
      const item = this.#value()
      if (item === undefined) throw new Error(this.#problem)
      if (item !== null) items.push(item)
      if (this.#is(',')) this.#advance()
      else if (!this.#is(']')) throw this.#error('"," or "]"')
    }
    this.#advance()
    return items
  }

  #word(): boolean | number | null {
    const { text } = this.#token
    const value: unknown = /^(?:true|false|null|-?\d[\d.eE+-]*)$/.test(text) ? Number(text) : undefined
    if (value === undefined) throw this.#error('a value (strings must be quoted)')
    this.#advance()
    if (text === 'null') return null
    return text === 'true' || text === 'false' ? text === 'true' : (value as number)
  }

  #string(): string {
    const { text } = this.#token
    let value: string
    try {
      value = JSON.parse(text)
    } catch {
      throw this.#error('a valid JSON string')
    }
    this.#advance()
    return value
  }

  #is(mark: string): boolean {
    return this.#token.text === mark
  }

  #advance(): void {
    const token = jsonToken(this.#text, endOf(this.#token), 'lenient')
    this.#token = token
    if (!isString(token) && !isWord(token) && !'{}[],:'.includes(token.text)) throw this.#error('JSON')
  }

  /** The first mistake counts: those after it follow from it. */
  #report(expected: string): void {
    this.#problem ??= this.#error(expected).message
  }

  #error(expected: string): Error {
    const { text, at } = this.#token
    const received = text === '' ? 'the end of the input' : JSON.stringify(text)
    return new Error(`line ${lineAt(this.#text, at)}: expected ${expected}, received ${received}`)
  }
}
