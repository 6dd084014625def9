/**
 * Decodes text files as editors save them: UTF-8, or UTF-16 as some Windows programs write it, with or without a byte-order
 * mark. Anything else is refused, because a wrong guess would put wrong letters into names and keys.
 */
import { BadRequest } from '../errors.ts'

const remedy = 'save the file as UTF-8'

/**
 * The text without its byte-order mark; line ends are unchanged.
 * @param file prefix of the error message; undefined when the caller names the file itself
 * @throws BadRequest `web.json: invalid UTF-8 on line 6: …; save the file as UTF-8`
 */
export function decodeTextFile(bytes: Uint8Array, file?: string): string {
  const where = file === undefined ? '' : `${file}: `
  const encoding = encodingOf(bytes)
  const decoder = new TextDecoder(encoding, { fatal: true, ignoreBOM: true })
  let text: string
  try {
    text = decoder.decode(bytes)
  } catch {
    throw new BadRequest(
      `${where}invalid ${encoding.toUpperCase()} on ${describeFirstError(bytes, encoding)}; ${remedy}`,
    )
  }
  const zero = text.indexOf('\0')
  if (zero >= 0) {
    throw new BadRequest(`${where}not a text file: line ${lineAt(text, zero)} contains a null byte; ${remedy}`)
  }
  // A file concatenated from several can have several marks.
  return text.replace(/^\ufeff+/, '')
}

/** The line that position `at` of the text is in, from 1. Lines end with LF, CR LF or CR. */
export function lineAt(text: string, at: number): number {
  return text.slice(0, at).split(/\r\n|\r|\n/).length
}

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be'

/** The encoding, by byte-order mark. Without one, zero bytes in the first two characters mean UTF-16 (RFC 4627 §3). */
function encodingOf(bytes: Uint8Array): Encoding {
  const [first, second, third, fourth] = bytes
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  if (first && second === 0 && third && fourth === 0) return 'utf-16le'
  if (first === 0 && second && third === 0 && fourth) return 'utf-16be'
  return 'utf-8'
}

/** The position of the first invalid bytes, and the word before them. */
function describeFirstError(bytes: Uint8Array, encoding: Encoding): string {
  const begun = (length: number) =>
    new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes.subarray(0, length), { stream: true })
  // Binary search for the longest valid prefix.
  let sound = 0
  let unsound = bytes.length + 1
  while (unsound - sound > 1) {
    const middle = (sound + unsound) >> 1
    try {
      begun(middle)
      sound = middle
    } catch {
      unsound = middle
    }
  }
  const before = begun(sound)
  const at = encoding === 'utf-8' ? Buffer.byteLength(before) : before.length * 2
  const byte = `byte 0x${(bytes[at] ?? 0).toString(16).padStart(2, '0')}`
  const word = /[^\s"]{0,20}$/.exec(before)?.[0] ?? ''
  return `line ${lineAt(before, before.length)}: ${byte}${word === '' ? '' : ` after ${JSON.stringify(word)}`}`
}
