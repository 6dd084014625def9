/**
 * Reads and changes a .env file as Docker Compose understands it: with a byte order mark, CRLF, `export`, quotes, comments and variables.
 * The text is kept as bytes, so that a comment in another encoding survives a change.
 */
import { fail } from './errors.ts'

export type Values = Partial<Record<string, string>>

export interface EnvFile {
  values: Values
  /** Keys whose notation docker-compose 1.29 reads differently, such as `KEY: value`. `values` follows Compose 2. */
  ambiguous: Set<string>
  /** The unchanged text, with the key that each piece sets. */
  pieces: { text: string; key?: string }[]
}

const statement = /^[ \t]*(?:export[ \t]+)?([A-Za-z_][\w.]*)[ \t]*([=:])[ \t]*/
const quotedValue = /^(["'])((?:\\.|(?!\1)[^\\])*)\1([^\n]*)\n?/s

/** @param environment has the variables that the file uses without setting them */
export function parseEnv(content: Buffer, name: string, environment: Values = {}): EnvFile {
  let rest = content.toString('latin1').replace(/^\xef\xbb\xbf/, '')
  if (/^(\xff\xfe|\xfe\xff)/.test(rest) || content.includes(0))
    fail(`${name} is not UTF-8 text, so Docker Compose cannot read it; save it as UTF-8`)
  if (/\r[ \t]*(export[ \t]+)?[A-Za-z_][\w.]*[ \t]*=/.test(rest))
    fail(`${name} has lines that end with a carriage return (CR) alone; save it with LF or CRLF line endings`)
  const file: EnvFile = { values: {}, ambiguous: new Set(), pieces: [] }
  while (rest !== '') {
    const piece = readPiece(rest, file, environment)
    file.pieces.push(piece)
    rest = rest.slice(piece.text.length)
  }
  return file
}

function readPiece(rest: string, { values, ambiguous }: EnvFile, environment: Values): EnvFile['pieces'][number] {
  const line = rest.slice(0, rest.indexOf('\n') + 1 || undefined)
  const [head = '', key, separator] = statement.exec(line) ?? []
  const [whole, quote, inner = '', tail = ''] = quotedValue.exec(rest.slice(head.length)) ?? []
  // No version of Compose reads a value whose quote is never closed.
  if (key === undefined || (!quote && /["']/.test(line.charAt(head.length)))) return { text: line }
  const raw = quote
    ? inner.replaceAll(`\\${quote}`, quote)
    : line
        .slice(head.length)
        .replace(/[ \t]#.*/s, '')
        .replace(/[ \t\r\n]+$/, '')
  const value = Buffer.from(raw, 'latin1').toString()
  const hasOddVariable = (quote === "'" ? /\$/ : /\$(?!\{)/).test(value)
  if (separator === ':' || inner.includes('\\') || !/^\s*(#|$)/.test(tail) || hasOddVariable) ambiguous.add(key)
  else ambiguous.delete(key)
  const expand = (_: string, braced = '', fallback = '', bare = ''): string =>
    values[braced + bare] || environment[braced + bare] || fallback
  values[key] =
    quote === "'" ? value : value.replaceAll(/\$(?:\{([A-Za-z_]\w*)(?::?-([^}]*))?\}|([A-Za-z_]\w*))/g, expand)
  return { key, text: quote ? head + whole : line }
}

/** Every other line stays as it is. If several lines set a key, the last line counts. */
export function withValues({ pieces }: EnvFile, changes: Record<string, string>): Buffer {
  const texts = pieces.map(({ text }) => text)
  const end = texts[0]?.endsWith('\r\n') ? '\r\n' : '\n'
  if (texts.at(-1)?.endsWith('\n') === false) texts[texts.length - 1] += end
  for (const [key, value] of Object.entries(changes)) {
    const index = pieces.findLastIndex((piece) => piece.key === key)
    texts[index < 0 ? texts.length : index] = Buffer.from(`${key}=${value}${end}`).toString('latin1')
  }
  return Buffer.from(texts.join(''), 'latin1')
}

/** The profiles of the user's own files keep their letter case. */
export const parseProfiles = (text: string): string[] =>
  (text.match(/[^\s,;“”„"']+/g) ?? []).map((name) =>
    /^(app|client|socket-proxy)$/i.test(name) ? name.toLowerCase() : name,
  )

/** What a value of COMPOSE_FILE enables. */
export const featuresOf = (composeFile = ''): { isSecure: boolean; usesHostNetwork: boolean; hasNetwork: boolean } => ({
  isSecure: composeFile.includes('secure.yml'),
  usesHostNetwork: composeFile.includes('host-network.yml'),
  hasNetwork: /(^|:)(on-host-)?network\.yml(:|$)/.test(composeFile),
})
