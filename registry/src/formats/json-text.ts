/**
 * Parses JSON written by hand, and reports mistakes with their line. For request bodies see `http/json/decode-json.ts`, whose errors
 * are worded like Go's.
 */
import { BadRequest } from '../errors.ts'
import { lineAt } from '../lib/text-file.ts'
import { endOf, isScalar, type JsonToken, jsonTokens, tooDeep, tooDeepAt } from './json-tokens.ts'

/** @throws BadRequest `line 3: “ is a typographic quotation mark; write " instead` */
export function parseJsonText(text: string, reviver?: Parameters<typeof JSON.parse>[1]): unknown {
  const deepAt = tooDeepAt(text)
  if (deepAt !== undefined) throw new BadRequest(`line ${lineAt(text, deepAt)}: ${tooDeep}`)
  try {
    return JSON.parse(text, reviver)
  } catch (error) {
    const { message } = error as Error
    const validationError = firstError(text)
    // Every token is valid and only their order is wrong: the engine's message already says what it expected, and where.
    const engine = /at position \d/.test(message) ? message : `line ${lineAt(text, text.trimEnd().length)}: ${message}`
    const words =
      validationError === undefined ? engine : `line ${lineAt(text, validationError.at)}: ${validationError.words}`
    throw new BadRequest(words, { cause: error })
  }
}

/** Errors are logged: they do not repeat the values of these names. */
const ofSecret = /token|secret|master|password|encrypt|authorization/i

/** The first invalid token, or the first that cannot follow the one before it. */
function firstError(text: string): { at: number; words: string } | undefined {
  let before = ''
  /** The names of the current value and of those that enclose it. */
  const names = ['']
  for (const token of jsonTokens(text)) {
    const { text: found, at } = token
    if (!isSound(token, text.charAt(endOf(token)))) {
      const message = describeError(text.slice(at))
      return { at, words: names.some((name) => ofSecret.test(name)) ? message.replace(/, received .*/s, '') : message }
    }
    if (found === '{') names.push('')
    else if (found === '}') names.pop()
    else if (found === ':') names[names.length - 1] = before
    if (before === ',' && /^[}\]]/.test(found)) return { at, words: `remove the comma before "${found}"` }
    if (/^[[:,]/.test(before) && /^[}:,]/.test(found)) return { at, words: `expected a value, received "${found}"` }
    before = found
  }
  return undefined
}

/** `12px` and `nullable` are one mistake, not a value and a mistake. */
function isSound(token: JsonToken, following: string): boolean {
  if (!isScalar(token)) return '{}[]:,'.includes(token.text)
  if (token.unfinished !== undefined) return false
  return token.text.startsWith('"') || !(/\d$/.test(token.text) ? /[\w.]/ : /\w/).test(following)
}

/**
 * Names that occur several times in one object; `JSON.parse` keeps the last of them.
 * @param text valid JSON
 * @returns `"service" on line 7`, in order of appearance
 */
export function duplicateNames(text: string): string[] {
  const repeated: string[] = []
  const open: Set<string>[] = []
  let before = ''
  for (const { text: found, at } of jsonTokens(text)) {
    if (found === '{') open.push(new Set())
    else if (found === '}') open.pop()
    else if (found === ':') {
      const names = open.at(-1)
      if (names?.has(before)) repeated.push(`${before} on line ${lineAt(text, at)}`)
      names?.add(before)
    }
    before = found
  }
  return repeated
}

/** Explains why the text does not begin with a JSON token. */
function describeError(text: string): string {
  const [first = ''] = text
  const quote = quoteError(first)
  if (quote !== undefined) return quote
  if (/^(\/[/*]|#)/.test(text)) return 'JSON does not allow comments; remove this comment'
  if (first === '"')
    return `expected a string that ends on the same line and uses "\\\\" for a backslash, received ${shown(text)}`
  return `expected JSON, received ${shown(/^[\w.+-]+/.exec(text)?.[0] ?? first)}`
}

/** Undefined unless the character is a quotation mark that neither JSON nor HCL has. */
export function quoteError(character: string): string | undefined {
  if (/[“”„‟«»‘’‚‛]/u.test(character)) return `${character} is a typographic quotation mark; write " instead`
  return character === "'" ? `strings must be in double quotes; write " instead of '` : undefined
}

const shown = (text: string) => JSON.stringify(/^[^\r\n]{0,40}/.exec(text)?.[0])
