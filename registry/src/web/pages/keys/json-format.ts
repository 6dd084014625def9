/**
 * JSON indented for reading. Its words stay as they were typed: a parser would round long numbers, put keys that are numbers first
 * and drop all but the last of equal keys.
 */
import { parseJsonText } from '../../../formats/json-text.ts'
import { jsonTokens } from '../../../formats/json-tokens.ts'

/** Undefined if the text is not a JSON object or array, or is nested too deeply. */
export function formattedJson(text: string): string | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined
  try {
    parseJsonText(text)
  } catch {
    return undefined
  }
  let result = ''
  let depth = 0
  const line = () => `\n${'  '.repeat(depth)}`
  const tokens = Array.from(jsonTokens(text), (token) => token.text)
  for (const [at, token] of tokens.entries()) {
    const isOpened = '[{'.includes(tokens[at - 1] ?? ' ')
    if (token === '}' || token === ']') {
      depth--
      result += isOpened ? token : line() + token
      continue
    }
    if (isOpened) result += line()
    if (token === ',') result += token + line()
    else result += token === ':' ? ': ' : token
    if (token === '{' || token === '[') depth++
  }
  return result
}
