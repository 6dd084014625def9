/** Probable mistakes in a key or a value. They are shown once; the user can then save anyway. */
import type { Draft } from './draft.ts'
import { isPath } from './key-commands.ts'

export function warningsAbout({ key, before, text }: Draft): string[] {
  return [...(before === undefined ? warningsAboutName(key) : []), ...syntaxErrors(key, text, before)]
}

function warningsAboutName(key: string): string[] {
  const parts = key.split('/')
  const warnings: string[] = []
  if (parts.some((part) => part !== part.trim())) warnings.push('A segment of the name starts or ends with whitespace.')
  if (!isPath(key))
    warnings.push(
      'Most applications cannot read a key with this name, because empty segments and the segments "." and ".." are removed from request paths.',
    )
  return warnings
}

/** By the key's ending, or because the value was JSON so far. */
function syntaxErrors(key: string, text: string, before: Uint8Array | undefined): string[] {
  // YAML in flow style looks like JSON.
  if (text.trim() === '' || /\.ya?ml$/i.test(key)) return []
  const wasJson = before !== undefined && isJsonObject(Buffer.from(before).toString())
  // A new value that begins like an object.
  const isLikeJson = before === undefined && /^\s*\{\s*"/.test(text)
  if (!/\.json$/i.test(key) && !wasJson && !isLikeJson) return []
  try {
    JSON.parse(text)
    return []
  } catch (error) {
    const reason = (error as Error).message.replace(
      / in JSON at position \d+ \(line (\d+) column (\d+)\)/,
      ' in line $1, column $2',
    )
    return [`This is not valid JSON: ${reason}.`]
  }
}

function isJsonObject(text: string): boolean {
  if (!/^\s*[[{]/.test(text)) return false
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}
