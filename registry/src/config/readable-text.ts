import { readFileSync } from 'node:fs'

/** The text of a file; '' if there is none, or if this user may not read it. */
export function readableText(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
