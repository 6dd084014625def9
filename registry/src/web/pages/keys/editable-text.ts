/**
 * Values in a text field and back. A browser sends each line break as CRLF, and pages show control characters as symbols; a value
 * that somebody edits keeps its own line breaks, control characters, encoding and byte-order mark nevertheless.
 */
import { diffArrays } from 'diff'
import { bytesOf, textOf } from './value-text.ts'

/** The symbols that `html` shows for control characters. */
const symbols = /[\u2400-\u241f\u2421]/g
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are looked for
const controls = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/
/** Control characters that have no symbols. */
const otherControls = /[\x80-\x9f\u202d\u202e]/

/** The value as text with LF; undefined if editing would not preserve it. */
export function editableText(value: Uint8Array): string | undefined {
  const text = textOf(value)?.text
  if (text === undefined || otherControls.test(text)) return undefined
  if (controls.test(text) && text.search(symbols) >= 0) return undefined
  return withLineFeeds(text)
}

/** The typed text, with line breaks as the browser sends them, as a new version of `before`. */
export function editedValue(typed: string, before: Uint8Array | undefined): Uint8Array {
  const text = withLineFeeds(typed)
  const known = before && textOf(before)
  if (known === undefined) return Buffer.from(text)
  const exact = controls.test(known.text) ? text.replace(symbols, controlOf) : text
  return bytesOf(withBreaksOf(known.text, exact), known)
}

export const withLineFeeds = (text: string) => text.replace(/\r\n?/g, '\n')

const controlOf = (symbol: string) =>
  symbol === '\u2421' ? '\x7f' : String.fromCharCode(symbol.charCodeAt(0) - 0x2400)

/** The comparison of two versions gives up after this many differences. */
const differencesMax = 400

/** Lines that are in both texts keep their breaks; new ones get the most frequent break. */
function withBreaksOf(known: string, text: string): string {
  const breaks = known.match(/\r\n|\r|\n/g) ?? []
  const counts = new Map<string, number>()
  for (const each of breaks) counts.set(each, (counts.get(each) ?? 0) + 1)
  const [[usual] = ['\n']] = [...counts].sort(([, one], [, other]) => other - one)
  if (counts.size < 2) return usual === '\n' ? text : text.replaceAll('\n', usual)
  const lines = text.split('\n')
  const changes = diffArrays(known.split(/\r\n|\r|\n/), lines, { maxEditLength: differencesMax }) ?? []
  let result = ''
  let knownAt = 0
  let at = 0
  const add = (lineBreak: string) => {
    result += lines[at] + (at < lines.length - 1 ? lineBreak : '')
    at++
  }
  for (const { added, removed, count } of changes) {
    if (removed) knownAt += count
    else if (added) for (let each = 0; each < count; each++) add(usual)
    else for (let each = 0; each < count; each++) add(breaks[knownAt++] ?? usual)
  }
  while (at < lines.length) add(usual)
  return result
}
