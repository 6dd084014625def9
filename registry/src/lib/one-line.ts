/**
 * Makes text from outside safe for a log: it cannot start a new line or move the cursor of a terminal. Control characters are
 * escaped as in JSON.
 */
export function oneLine(text: string): string {
  return text.replaceAll(/[\r\n]+\s*/g, ' | ').replaceAll(/(?!\t)\p{Cc}/gu, escaped)
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}

/** The value of a field in a log line, quoted if necessary. */
export function fieldText(value: unknown): string {
  const text = typeof value === 'string' ? value : value instanceof Error ? value.message : JSON.stringify(value)
  return text === undefined ? '' : /[\s"=]/.test(text) || text === '' ? JSON.stringify(text) : text
}
