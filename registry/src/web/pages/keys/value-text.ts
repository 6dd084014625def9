/**
 * Values as text. A value is bytes; most are UTF-8, and files that were saved on Windows may be UTF-16 or begin with a
 * byte-order mark. Anything else is binary: guessing an encoding would damage it with the next edit.
 */

type Encoding = 'UTF-8' | 'UTF-16 LE' | 'UTF-16 BE'

export interface ValueText {
  /** The text without the byte-order mark. Line breaks are as they are stored. */
  text: string
  encoding: Encoding
  hasMark: boolean
}

const marks: readonly [Encoding, readonly number[]][] = [
  ['UTF-8', [0xef, 0xbb, 0xbf]],
  ['UTF-16 LE', [0xff, 0xfe]],
  ['UTF-16 BE', [0xfe, 0xff]],
]

const labels: Readonly<Record<Encoding, string>> = {
  'UTF-8': 'utf-8',
  'UTF-16 LE': 'utf-16le',
  'UTF-16 BE': 'utf-16be',
}

/** Undefined if the bytes are not text. @param isCut the last character may be incomplete, and is then left out */
export function textOf(value: Uint8Array, isCut = false): ValueText | undefined {
  const [encoding, mark] = marks.find(([, mark]) => mark.every((byte, at) => value[at] === byte)) ?? ['UTF-8', []]
  let text: string
  try {
    const decoder = new TextDecoder(labels[encoding], { fatal: true, ignoreBOM: true })
    text = decoder.decode(value.subarray(mark.length), { stream: isCut })
  } catch {
    return undefined
  }
  return isBinary(text) ? undefined : { text, encoding, hasMark: mark.length > 0 }
}

/** The bytes of a text in the encoding of another one. */
export function bytesOf(text: string, { encoding, hasMark }: Omit<ValueText, 'text'>): Uint8Array {
  const marked = hasMark ? `\ufeff${text}` : text
  if (encoding === 'UTF-8') return Buffer.from(marked)
  const bytes = Buffer.from(marked, 'utf16le')
  return encoding === 'UTF-16 BE' ? bytes.swap16() : bytes
}

/** Control characters other than tab and line breaks. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are counted
const controls = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f]/g

/** Short numbers and packed structures are often valid UTF-8. Some control characters are in texts, too: colours of terminals. */
function isBinary(text: string): boolean {
  return (text.match(controls)?.length ?? 0) > text.length * 0.3
}

/** The beginning of a value for a list, in one line; undefined if it is not text. */
export function excerptOf(value: Uint8Array, length: number): string | undefined {
  // A character has at most four bytes.
  const isCut = value.length > 4 * length
  const text = textOf(isCut ? value.subarray(0, 4 * length) : value, isCut)
    ?.text.trim()
    .replace(/\s+/g, ' ')
  if (text === undefined || (text.length <= length && !isCut)) return text
  return `${text.slice(0, length).replace(/[\ud800-\udbff]$/, '')}…`
}
