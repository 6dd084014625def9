/**
 * Parses HCL 1, the language of Consul's configuration files. As in HashiCorp's parser, every object is in a list, because a
 * block may be repeated; `config-files.ts` unwraps single ones. The npm package with HashiCorp's parser hides syntax errors
 * (`a =` is an empty file there), hence our own.
 */
import { quoteError } from './json-text.ts'

export type HclValue = boolean | number | string | HclValue[] | HclObject
export interface HclObject {
  [key: string]: HclValue
}

export class HclError extends Error {
  override name = 'HclError'
}

/** Makes the value of a top-level block with one label, such as `service "web" { … }`, in place of `{ web: [body] }`. */
export type LabelledBlock = (label: string, body: HclObject) => HclObject

/** @throws HclError with line and column, from 1 */
export function parseHcl(text: string, labelled?: LabelledBlock): HclObject {
  // Old Mac files end lines with CR alone; a comment would extend to the end of the file.
  return new Reader(text.replaceAll(/\r(?!\n)/g, '\n'), labelled).members('the end')
}

const blank = /(?:\s+|#[^\n]*|\/\/[^\n]*|\/\*.*?\*\/)+/sy
const identifier = /[\p{L}_][\p{L}\p{Nd}_.-]*/uy
/** A word may follow without a blank if it begins the next member; `5m` alone is an unquoted string. */
const number = /-?(?:0x[\da-f]+|\d+(?:\.\d+)?(?:e[+-]?\d+)?)(?:(?![\w.])|(?=[a-df-z_][\w.-]*\s*[={"]))/iy
const hereDocument = /<<(?<indented>-?)(?<marker>[\p{L}\p{Nd}_]+)\r?\n/uy
const word = /[^\s,{}[\]=]+/y
const escapes: Record<string, string> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }
const numericEscape = /x([\da-f]{2})|u([\da-f]{4})|U([\da-f]{8})|([0-7]{3})/iy

export const unclosedBlock = 'expected "}", received the end of the file'

/** The deepest nesting of blocks and lists; configurations and policies need five levels. */
export const hclDepthMax = 64

class Reader {
  readonly #text: string
  readonly #labelled: LabelledBlock | undefined
  #at = 0
  #depth = 0

  constructor(text: string, labelled: LabelledBlock | undefined) {
    this.#text = text
    this.#labelled = labelled
  }

  /** Reads to the end, including `}`. */
  members(end: '}' | 'the end'): HclObject {
    const found: HclObject = {}
    for (;;) {
      this.#skip()
      if (this.#at === this.#text.length) {
        if (end === 'the end') return found
        throw this.#error(unclosedBlock)
      }
      if (end === '}' && this.#take('}')) return found
      this.#member(found)
      this.#skip()
      this.#take(',')
    }
  }

  #member(found: HclObject): void {
    const keys = [this.#key()]
    for (;;) {
      this.#skip()
      const next = this.#text[this.#at]
      if (next === '{') break
      if (next === '=') {
        if (keys.length > 1) throw this.#error(`expected "{" after ${keys.join(' ')}, received "="`)
        this.#at++
        this.#skip()
        putHclMember(found, keys[0]!, this.#value())
        return
      }
      keys.push(this.#key())
    }
    // `service "web" { … }` is `service { web { … } }`.
    let value = this.#value()
    const isLabelled = this.#depth === 0 && keys.length === 2
    const block = isLabelled ? this.#labelled?.(keys[1]!, value as HclObject) : undefined
    if (block === undefined) for (const key of keys.slice(1).reverse()) value = { [key]: [value] }
    putHclMember(found, keys[0]!, block ?? value)
  }

  #key(): string {
    const found = this.#text[this.#at] === '"' ? this.#string() : this.#token(identifier)
    if (found !== undefined) return found
    // Callers take a text that begins with a bracket for JSON; this one has a comment before it.
    const isJson = this.#at > 0 && this.#text.slice(0, this.#at + 1).replace(new RegExp(blank), '') === '{'
    const remedy = isJson
      ? 'JSON does not allow comments; remove the comments above this line'
      : quoteError(this.#text[this.#at] ?? '')
    throw this.#error(`expected a key, "=" or "{", received ${this.#received()}${remedy ? `; ${remedy}` : ''}`)
  }

  #value(): HclValue {
    const bracket = this.#text[this.#at]
    if (bracket === '{' || bracket === '[') {
      if (this.#depth === hclDepthMax) throw this.#error(`expected at most ${hclDepthMax} levels of brackets`)
      this.#at++
      this.#depth++
      const inside = bracket === '{' ? this.members('}') : this.#list()
      this.#depth--
      return inside
    }
    if (this.#text[this.#at] === '"') return this.#string()
    const document = this.#match(hereDocument)?.groups as { indented: string; marker: string } | undefined
    if (document !== undefined) return this.#document(document.marker, document.indented === '-')
    const digits = this.#token(number)
    if (digits !== undefined) return numberOf(digits)
    const start = this.#at
    const bare = this.#token(identifier)
    if (bare === 'true' || bare === 'false') return bare === 'true'
    this.#at = start
    const remedy = quoteError(this.#text[start] ?? '') ?? 'put strings in double quotes'
    throw this.#error(`expected a value, received ${this.#received()}; ${remedy}`)
  }

  #list(): HclValue[] {
    const items: HclValue[] = []
    for (;;) {
      this.#skip()
      if (this.#take(']')) return items
      items.push(this.#value())
      this.#skip()
      if (this.#take(',')) continue
      if (this.#take(']')) return items
      // HashiCorp's parser accepts a missing comma before an object.
      if (this.#text[this.#at] === '{') continue
      throw this.#error(`expected "," or "]", received ${this.#received()}`)
    }
  }

  #string(): string {
    const start = this.#at++
    let value = ''
    // Text in ${ } stays unchanged, including quotes and line ends.
    let depth = 0
    for (;;) {
      const char = this.#text[this.#at]
      if (char === undefined || (char === '\n' && depth === 0)) {
        this.#at = start
        throw this.#error('unterminated string: expected a closing quotation mark on the same line')
      }
      this.#at++
      if (depth === 0 && char === '"') return value
      if (depth === 0 && char === '\\') {
        value += this.#escaped()
        continue
      }
      value += char
      if (char === '$' && this.#text[this.#at] === '{') {
        value += '{'
        this.#at++
        depth++
      } else if (depth > 0 && char === '{') depth++
      else if (depth > 0 && char === '}') depth--
    }
  }

  #escaped(): string {
    const code = this.#match(numericEscape)
    if (code !== undefined) {
      const [, ...kinds] = code
      const digits = kinds.find((found) => found !== undefined) ?? ''
      const point = Number.parseInt(digits, kinds[3] === undefined ? 16 : 8)
      if (point <= 0x10ffff) return String.fromCodePoint(point)
    }
    const char = this.#text[this.#at] ?? ''
    this.#at++
    if (char === '"' || char === '\\') return char
    const known = escapes[char]
    if (known !== undefined) return known
    this.#at -= 2
    throw this.#error(`invalid escape sequence "\\${char}"; write "\\\\" for a backslash`)
  }

  /** Reads up to the line with the marker alone. `<<-` removes the indentation of that line if all lines have it. */
  #document(marker: string, indented: boolean): string {
    const ends = new RegExp(`^([ \\t]*)${marker}[ \\t]*\\r?$`, 'mgu')
    ends.lastIndex = this.#at
    const end = ends.exec(this.#text)
    if (end === null) throw this.#error(`unterminated heredoc: expected a line that contains only ${marker}`)
    const body = this.#text.slice(this.#at, end.index)
    this.#at = ends.lastIndex
    const indent = end[1] ?? ''
    const lines = body.split('\n')
    if (!indented) return body + indent
    const all = lines.every((line, nth) => line.startsWith(indent) || (line === '' && nth === lines.length - 1))
    return all ? lines.map((line) => line.slice(indent.length)).join('\n') : body
  }

  #skip(): void {
    let next = this.#text.charCodeAt(this.#at)
    while (next === 0x20 || next === 0x0a || next === 0x09) next = this.#text.charCodeAt(++this.#at)
    // Neither a blank nor a comment begins with an ASCII character after `/`, or with a quotation mark.
    if ((next > 0x2f && next < 0x7f) || next === 0x22) return
    this.#token(blank)
    if (this.#text.startsWith('/*', this.#at)) throw this.#error('unterminated comment: expected "*/"')
  }

  #take(char: string): boolean {
    if (this.#text[this.#at] !== char) return false
    this.#at++
    return true
  }

  /** Returns only the matched text. Faster than `#match`, which allocates an array. */
  #token(pattern: RegExp): string | undefined {
    const start = this.#at
    pattern.lastIndex = start
    if (!pattern.test(this.#text)) return undefined
    this.#at = pattern.lastIndex
    return this.#text.slice(start, this.#at)
  }

  #match(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.#text)
    if (found === null) return undefined
    this.#at = pattern.lastIndex
    return found
  }

  #received(): string {
    if (this.#at === this.#text.length) return 'the end of the file'
    const start = this.#at
    const found = this.#token(word) ?? this.#text[start]
    this.#at = start
    return JSON.stringify(found)
  }

  #error(message: string): HclError {
    const before = this.#text.slice(0, this.#at).split('\n')
    return new HclError(`At ${before.length}:${(before.at(-1) ?? '').length + 1}: ${message}`)
  }
}

/** Collects the objects of a key in a list; of other values the last one wins. */
export function putHclMember(found: HclObject, key: string, value: HclValue): void {
  const isBlock = typeof value === 'object' && !Array.isArray(value)
  const before = isBlock && Object.hasOwn(found, key) ? found[key] : undefined
  // In place: a copy for each of ten thousand blocks would block the agent for seconds.
  if (Array.isArray(before)) {
    before.push(value)
    return
  }
  // Without an own property of this name, the assignment would replace the prototype.
  if (key === '__proto__') Object.defineProperty(found, key, { writable: true, enumerable: true, configurable: true })
  found[key] = isBlock ? [value] : value
}

function numberOf(digits: string): number {
  const octal = /^(-?)0([0-7]+)$/.exec(digits)
  if (octal !== null) return Number(`${octal[1]}1`) * Number.parseInt(octal[2]!, 8)
  return digits.startsWith('-') ? -Number(digits.slice(1)) : Number(digits)
}
