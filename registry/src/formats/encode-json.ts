/**
 * JSON as Go's encoder writes it, byte for byte where clients can see it: `<`, `>` and `&` escaped, 64-bit numbers
 * exact.
 */

/** Matches an escaped backslash as a whole, so that the character after it is not taken for an escape. */
const special = /[<>&\u2028\u2029]|\\[\\bf]/g
const shortEscapes: Readonly<Record<string, string>> = { '\\b': '\\u0008', '\\f': '\\u000c', '\\\\': '\\\\' }

/** Compact JSON on one line. Keeps the order of map keys: sort them first (`sorted`). */
export function encode(value: unknown): string {
  if (typeof value === 'boolean') return String(value)
  return escaped(JSON.stringify(value))
}

/** Escapes what Go's encoder escapes. */
export function escaped(json: string): string {
  return json.replace(
    special,
    (found) => shortEscapes[found] ?? `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

/** A number of any size from its decimal digits, for `encode`. */
export function exact(decimal: string): unknown {
  // Up to fifteen digits are always below 2^53.
  if (decimal.length <= 15) return Number(decimal)
  return (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(decimal)
}

/** A copy with its keys in the order of their UTF-16 code units, which is Go's for ASCII keys. */
export function sorted<T>(map: Readonly<Record<string, T>>): Record<string, T> {
  // fromEntries defines every key as an own property, `__proto__` too.
  return Object.fromEntries(Object.entries(map).sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)))
}

/** Indents compact JSON with four spaces a level; `{}` and `[]` stay on one line. */
export function indented(json: string): string {
  return new Indenting().add(json)
}

/**
 * Like `indented`, for JSON in pieces, which may be cut anywhere except within a string or right after `{` or `[`.
 * Works on the text, so that numbers keep all their digits.
 */
export class Indenting {
  #depth = 0
  /** A line break and the indentation, by depth. */
  readonly #lineStarts: string[] = []

  add(json: string): string {
    let out = ''
    let from = 0
    let inText = false
    const line = () => {
      this.#lineStarts[this.#depth] ??= `\n${'    '.repeat(this.#depth)}`
      return this.#lineStarts[this.#depth]
    }
    for (let at = 0; at < json.length; at++) {
      const character = json[at]
      if (inText) {
        if (character === '\\') at++
        else if (character === '"') inText = false
        continue
      }
      switch (character) {
        case '"':
          inText = true
          break
        case '{':
        case '[': {
          const next = json[at + 1]
          if (next === '}' || next === ']') {
            at++
            break
          }
          this.#depth++
          out += json.slice(from, at + 1) + line()
          from = at + 1
          break
        }
        case '}':
        case ']':
          this.#depth--
          out += json.slice(from, at) + line()
          from = at
          break
        case ',':
          out += json.slice(from, at + 1) + line()
          from = at + 1
          break
        case ':':
          out += `${json.slice(from, at)}: `
          from = at + 1
          break
      }
    }
    return out + json.slice(from)
  }
}
