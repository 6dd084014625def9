/** Makes text from outside safe for a terminal or a log: it cannot start a new line, move the cursor or reorder the text after it. */

/** All control characters except tab and line feed, Unicode's line separators, and the characters that override the direction of writing. */
const controls = /(?![\t\n])[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu

/** Line breaks become ` | `. Other control characters are escaped as in JSON. */
export function oneLine(text: string): string {
  return withEscapedControls(text.replaceAll(/[\r\n]+\s*/g, ' | '))
}

/** Keeps line feeds. If the text is JSON, the result is JSON with the same value. */
export const withEscapedControls = (text: string): string => text.replaceAll(controls, escaped)

/** The lines of a text whose line breaks are intended, such as the rules of a policy. */
export const linesOf = (text: string): string[] => text.split(/\r?\n/)

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}

/** The value of a field in a log line, quoted if necessary. */
export function fieldText(value: unknown): string {
  const text = typeof value === 'string' ? value : value instanceof Error ? value.message : JSON.stringify(value)
  return text === undefined ? '' : /[\s"=]/.test(text) || text === '' ? JSON.stringify(text) : text
}
