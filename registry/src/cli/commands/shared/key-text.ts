/**
 * Keys and values as plain text, which people edit and `kv import` reads: a line `KEY = VALUE` each. Values with several lines
 * stand below their key, between two marks. The text is exact: reading it gives the same bytes.
 */
import type { KvOperation, KvPairShape } from '../../../api/shapes.ts'
import { readBase64 } from '../../../formats/base64.ts'
import { keyError } from './key-names.ts'

export const keyTextRules = `# Write one key per line: KEY = VALUE. The value is taken literally, unless it is in double quotes (a JSON string).
# Put a multi-line value between KEY = <<END and END. Write binary data as KEY = base64:…
# Lines that start with "#" are comments.
`

/** The pairs as text, with a line end after each line. */
export function keyText(pairs: readonly Pick<KvPairShape, 'Key' | 'Value' | 'Flags'>[]): string {
  return pairs.map(({ Key, Value, Flags }) => `${keyName(Key)}${flagsText(Flags)} = ${valueText(Value)}\n`).join('')
}

const flagsText = (flags: string) => (String(flags) === '0' ? '' : ` (flags ${flags})`)

/** Also quotes what `kv import` would take for the beginning of JSON, or for a mistaken slash. */
function keyName(key: string): string {
  return isPlain(key) && !/^["#[{/]|=|\(flags \d+\)$/.test(key) ? key : quoted(key)
}

/** A value behind the `=`, in one line or several. */
function valueText(base64: string | null): string {
  const bytes = Buffer.from(base64 ?? '', 'base64')
  const text = textIn(bytes)
  if (text === undefined) return `base64:${bytes.toString('base64')}`
  if (isPlain(text) && !/^(?:"|<<|base64:)/.test(text)) return text
  const lines = text.split('\n')
  if (lines.length === 1 || !lines.every((line) => !control.test(line))) return quoted(text)
  const mark = freeMark(lines)
  return `<<${mark}\n${text}\n${mark}`
}

/** A summary of a value in one short line. */
export function valueSummary(base64: string | null, longest = 60): string {
  const bytes = Buffer.from(base64 ?? '', 'base64')
  const text = textIn(bytes)
  if (text === undefined) return `${bytes.length.toLocaleString('en-US')} bytes`
  const line = isPlain(text) ? text : quoted(text)
  if (line.length <= longest) return line
  const lines = text.replace(/\n$/, '').split('\n').length
  return lines > 1 ? `${lines} lines` : `${line.slice(0, longest)}…`
}

/** Undefined for bytes that are not UTF-8. */
function textIn(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes)
  } catch {
    return undefined
  }
}

/** Characters that editors change, hide or take for the end of a line. A tab is text. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the ones
const control = /[\u0000-\u0008\u000a-\u001f\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/

const isPlain = (text: string) => text !== '' && text.trim() === text && !control.test(text)

function quoted(text: string): string {
  const escaped = (letter: string) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`
  return JSON.stringify(text).replace(new RegExp(control, 'g'), escaped)
}

function freeMark(lines: readonly string[]): string {
  const taken = new Set(lines.map((line) => line.trimEnd()))
  for (let number = 1; ; number++) {
    const mark = number === 1 ? 'END' : `END${number}`
    if (!taken.has(mark)) return mark
  }
}

export interface KeyOperations {
  operations: KvOperation[]
  errors: string[]
}

const longestFlags = 2n ** 64n

/** Lines may end in CR LF, too. Never throws: each mistake is named with its line. */
export function parseKeyText(text: string, prefix = ''): KeyOperations {
  const lines = text.split(/\r\n|\r|\n/)
  const operations: KvOperation[] = []
  const errors: string[] = []
  const seen = new Map<string, number>()
  for (let at = 0; at < lines.length; at++) {
    const line = (lines[at] as string).trim()
    if (line === '' || line.startsWith('#')) continue
    const number = at + 1
    const wrong = (what: string) => errors.push(`line ${number}: ${what}`)
    const head = /^(?<name>"(?:[^"\\]|\\.)*"|[^"=][^=]*?)\s*(?:\(flags (?<flags>\d+)\)\s*)?=\s*(?<rest>.*)$/.exec(line)
    const { name = '', flags = '0', rest = '' } = head?.groups ?? {}
    const block = /^<<(?<mark>\w+)$/.exec(rest)?.groups?.mark
    let value: string | { mistake: string } = ''
    if (block === undefined) value = valueIn(rest)
    else {
      let end = number
      while (end < lines.length && lines[end]?.trimEnd() !== block) end++
      if (end === lines.length) {
        wrong(`"<<${block}" has no closing "${block}" line`)
        break
      }
      value = Buffer.from(lines.slice(at + 1, end).join('\n')).toString('base64')
      at = end
    }
    const key = name.startsWith('"') ? unquoted(name) : name
    const keyMistake = keyError(prefix + key, name.startsWith('"') && !prefix.startsWith('/'))
    if (head === null) wrong(`expected KEY = VALUE, received ${JSON.stringify(line.slice(0, 60))}`)
    else if (key === undefined) wrong(`expected the quoted key to be a valid JSON string, received ${name}`)
    else if (BigInt(flags) >= longestFlags) wrong(`expected flags from 0 to 2^64-1, received ${flags}`)
    else if (typeof value === 'object') wrong(value.mistake)
    else if (seen.has(key)) wrong(`${key} is already defined on line ${seen.get(key)}`)
    else if (keyMistake !== undefined) wrong(keyMistake)
    else operations.push({ Verb: 'set', Key: prefix + key, Value: value, Flags: BigInt(flags).toString() })
    if (key !== undefined && !seen.has(key)) seen.set(key, number)
  }
  return { operations, errors }
}

/** Base64 of the value in one line. */
function valueIn(text: string): string | { mistake: string } {
  if (text.startsWith('base64:')) {
    const read = readBase64(text.slice('base64:'.length).trim())
    if ('illegal' in read) return { mistake: `illegal base64 data at input byte ${read.illegal}` }
    return Buffer.from(read.value).toString('base64')
  }
  if (text.startsWith('<<'))
    return { mistake: `expected <<END, received ${text}; if the value itself starts with <<, put it in double quotes` }
  const value = text.startsWith('"') ? unquoted(text) : text
  if (value === undefined) return { mistake: `expected the quoted value to be a valid JSON string, received ${text}` }
  return Buffer.from(value).toString('base64')
}

function unquoted(text: string): string | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'string' && value.isWellFormed() ? value : undefined
  } catch {
    return undefined
  }
}
