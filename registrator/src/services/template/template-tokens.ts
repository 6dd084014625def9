/** The tokenizer of templates: splits the text into plain text and the tokens of its actions (`{{…}}`). */
import { BadTemplate, type Value } from './template-values.ts'

export type Token = { text: string; spaced: boolean } & (
  | { kind: 'constant'; value: Value }
  | { kind: 'dot' | 'field' | 'variable' | 'word' | 'pipe' | 'open' | 'close' | 'comma' | 'assign' }
)

/** Returns plain text as strings and actions as lists of tokens; a comment gives an empty list. @throws BadTemplate */
export function tokenize(text: string): (string | Token[])[] {
  const parts: (string | Token[])[] = []
  let at = 0
  let trims = false
  while (at < text.length) {
    const open = text.indexOf('{{', at)
    let plain = text.slice(at, open === -1 ? undefined : open)
    if (trims) plain = plain.trimStart()
    if (open === -1) {
      parts.push(plain)
      break
    }
    const before = /^\{\{-\s/.test(text.slice(open, open + 4))
    parts.push(before ? plain.trimEnd() : plain)
    const action = readAction(text, open + (before ? 3 : 2))
    parts.push(action.tokens)
    at = action.end
    trims = action.trims
  }
  return parts
}

const lexemes: readonly [Token['kind'] | 'space' | 'comment' | 'raw' | 'quoted' | 'character' | 'number', RegExp][] = [
  ['comment', /\/\*[\s\S]*?\*\//y],
  ['space', /\s+/y],
  ['raw', /`[^`]*`/y],
  ['quoted', /"(?:[^"\\\n]|\\.)*"/y],
  ['character', /'(?:[^'\\\n]|\\.)'/y],
  ['number', /[+-]?(?:0x[0-9a-f]+|\d+(?:\.\d+)?(?:e[+-]?\d+)?)/iy],
  ['field', /\.[\p{L}_][\p{L}\p{N}_]*/uy],
  ['dot', /\./y],
  ['variable', /\$[\p{L}\p{N}_]*/uy],
  ['word', /[\p{L}_][\p{L}\p{N}_]*/uy],
  ['assign', /:?=/y],
  ['pipe', /\|/y],
  ['open', /\(/y],
  ['close', /\)/y],
  ['comma', /,/y],
]

function readAction(text: string, from: number): { tokens: Token[]; end: number; trims: boolean } {
  const tokens: Token[] = []
  let at = from
  let spaced = true
  for (;;) {
    if (text.startsWith('}}', at)) return { tokens, end: at + 2, trims: false }
    if (spaced && text.startsWith('-}}', at)) return { tokens, end: at + 3, trims: true }
    const found = lexemes.flatMap(([kind, pattern]) => {
      pattern.lastIndex = at
      const match = pattern.exec(text)?.[0]
      return match === undefined ? [] : [{ kind, text: match }]
    })[0]
    if (found === undefined) {
      if (at >= text.length) throw new BadTemplate('an action is not closed: }} is missing')
      throw new BadTemplate(`unexpected "${text.slice(at, at + 10)}" in an action`)
    }
    at += found.text.length
    const word = tokenOf(found.kind, found.text, spaced)
    if (word !== undefined) tokens.push(word)
    spaced = found.kind === 'space'
  }
}

function tokenOf(kind: (typeof lexemes)[number][0], text: string, spaced: boolean): Token | undefined {
  switch (kind) {
    case 'space':
    case 'comment':
      return undefined
    case 'raw':
      return { kind: 'constant', text, spaced, value: text.slice(1, -1) }
    case 'quoted':
      return { kind: 'constant', text, spaced, value: unquoted(text.slice(1, -1)) }
    case 'character':
      return { kind: 'constant', text, spaced, value: unquoted(text.slice(1, -1)).codePointAt(0) }
    case 'number':
      return { kind: 'constant', text, spaced, value: Number(text) }
    case 'field':
      return { kind, text: text.slice(1), spaced }
    case 'constant':
      throw new BadTemplate(`unexpected "${text}"`)
    default:
      return { kind, text, spaced }
  }
}

const escapes: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }

function unquoted(text: string): string {
  return text.replace(/\\(?:x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|(.))/g, (whole, byte, unit, letter: string) => {
    if (letter === undefined) return String.fromCharCode(Number.parseInt(byte ?? unit, 16))
    if (/["'\\]/.test(letter)) return letter
    const meant = escapes[letter]
    if (meant === undefined) throw new BadTemplate(`unknown escape ${whole}`)
    return meant
  })
}
