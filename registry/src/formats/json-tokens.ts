/**
 * Splits JSON into tokens, for callers that need more than `JSON.parse` tells: where a mistake is, or how a value was typed.
 * The caller checks the order of the tokens.
 */

export interface JsonToken {
  /** A text with its quotes, a number, a word, or any single character; '' at the end. */
  text: string
  at: number
  /** Set if the token breaks off: what was being read, in the words of Go's decoder, such as `in string literal`. */
  unfinished: string | undefined
}

// Each pattern matches as much as could begin a token. Only one way leads through a text: otherwise an unterminated one would take
// time that doubles with each character.
const quoted = /"[ !#-[\]-\uffff]*(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})[ !#-[\]-\uffff]*)*("|\\u[\da-fA-F]*|\\|)/
const number = /-?(?:0|[1-9]\d*)(?:\.(?!\d)|(?:\.\d+)?(?:[eE][+-]?\d*)?)/
const word = /t(?:r(?:ue?)?)?|f(?:a(?:l(?:se?)?)?)?|n(?:u(?:ll?)?)?/

const dialects = {
  strict: new RegExp(String.raw`[ \t\r\n]*(${quoted.source}|${number.source}|${word.source}|.|$)`, 'sy'),
  /** As HashiCorp's parser splits: any white space, anything between quotes, any run of letters and digits. */
  lenient: /\s*("[^"\\\n]*(?:\\.[^"\\\n]*)*"|[\w.+-]+|\S|$)/y,
}

/** The first token from `from` on. */
export function jsonToken(json: string, from: number, dialect: keyof typeof dialects = 'strict'): JsonToken {
  const pattern = dialects[dialect]
  pattern.lastIndex = from
  const { 1: text = '', 2: endOfText } = pattern.exec(json)!
  const unfinished = dialect === 'strict' ? unfinishedPart(text, endOfText) : undefined
  return { text, at: pattern.lastIndex - text.length, unfinished }
}

export function* jsonTokens(json: string): Generator<JsonToken> {
  for (let token = jsonToken(json, 0); token.text !== ''; token = jsonToken(json, endOf(token))) yield token
}

export const endOf = ({ at, text }: JsonToken) => at + text.length

/** Whether the token is a text, a number, `true`, `false` or `null`, or the beginning of one. */
export const isScalar = ({ text }: JsonToken) => /^["\dtfn-]/.test(text)

const words: Readonly<Record<string, string>> = { t: 'true', f: 'false', n: 'null' }

function unfinishedPart(token: string, endOfText: string | undefined): string | undefined {
  if (endOfText === '"') return undefined
  if (endOfText === '') return 'in string literal'
  if (endOfText !== undefined)
    return endOfText === '\\' ? 'in string escape code' : 'in \\u hexadecimal character escape'
  const whole = words[token.charAt(0)]
  if (whole !== undefined)
    return token === whole ? undefined : `in literal ${whole} (expecting '${whole[token.length]}')`
  if (token === '-') return 'in numeric literal'
  if (token.length < 2 || /\d$/.test(token)) return undefined
  return token.endsWith('.') ? 'after decimal point in numeric literal' : 'in exponent of numeric literal'
}

/** The deepest nesting of JSON from users. Code that walks or encodes a parsed value is recursive. */
const jsonDepthMax = 64
export const tooDeep = `brackets must not be nested more than ${jsonDepthMax} levels deep`

/** The position of the first bracket that nests too deeply in the first value; undefined if there is none. The JSON may be invalid. */
export function tooDeepAt(json: string): number | undefined {
  let depth = 0
  for (let at = 0; at < json.length; at++) {
    const character = json[at]
    if (character === '"') at = closingQuote(json, at)
    else if ((character === '[' || character === '{') && ++depth > jsonDepthMax) return at
    else if ((character === ']' || character === '}') && --depth <= 0) break
  }
  return undefined
}

/** The length of the text if the string has no end. */
function closingQuote(json: string, opening: number): number {
  for (let at = json.indexOf('"', opening + 1); at >= 0; at = json.indexOf('"', at + 1)) {
    let backslashes = 0
    while (json[at - 1 - backslashes] === '\\') backslashes++
    if (backslashes % 2 === 0) return at
  }
  return json.length
}
