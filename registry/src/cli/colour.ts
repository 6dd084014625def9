/**
 * How output looks at a terminal. Health is a mark, a word and a colour, never a colour alone. A program that reads the output gets the
 * word by itself.
 */
import type { Environment } from '../client/node/connect-options.ts'
import type { Tone } from '../diagnosis/health.ts'

/** The styles for the text of one stream. */
export interface TextStyle {
  /** `✓ passing`, in green. */
  health: (tone: Tone, word: string) => string
  strong: (text: string) => string
  /** Dims less important text. */
  soft: (text: string) => string
}

const marks: Readonly<Record<Tone, string>> = { good: '✓', warn: '!', bad: '✕' }

/** Codes from the 16 colours that every terminal has, so its own theme keeps them readable. */
const codes = { good: 32, warn: 33, bad: 31, strong: 1, soft: 2 } as const

export const plainStyle: TextStyle = { health: (_, word) => word, strong: (text) => text, soft: (text) => text }

export function styleFor(isTerminal: boolean, environment: Environment): TextStyle {
  const hasColour = takesColour(isTerminal, environment)
  if (!isTerminal && !hasColour) return plainStyle
  const paint = (code: number, text: string) => (hasColour ? `\u001b[${code}m${text}\u001b[0m` : text)
  return {
    health: (tone, word) => paint(codes[tone], `${marks[tone]} ${word}`),
    strong: (text) => paint(codes.strong, text),
    soft: (text) => paint(codes.soft, text),
  }
}

/** Follows https://no-color.org and https://force-color.org; turning colours off wins. */
function takesColour(isTerminal: boolean, { NO_COLOR, FORCE_COLOR, CLICOLOR_FORCE, TERM }: Environment): boolean {
  if (NO_COLOR) return false
  if (FORCE_COLOR) return !['0', 'false'].includes(FORCE_COLOR)
  if (CLICOLOR_FORCE) return CLICOLOR_FORCE !== '0'
  return isTerminal && TERM !== 'dumb'
}
