/** Describes a value in words. */
import { count } from '../../../lib/counts.ts'
import type { ValueText } from './value-text.ts'

/** `12 lines of text in UTF-8, with Windows line breaks`. */
export function formatOf({ text, encoding, hasMark }: ValueText): string {
  const breaks = new Set(text.match(/\r\n|\r|\n/g))
  const details = [
    ...(hasMark ? ['a byte-order mark'] : []),
    ...(breaks.size > 1 ? ['mixed line breaks'] : breaks.has('\r\n') ? ['Windows line breaks'] : []),
    ...(breaks.size > 0 && !/[\r\n]$/.test(text) ? ['no line break at the end'] : []),
  ]
  return `${count(linesIn(text), 'line')} in ${encoding}${details.length > 0 ? `, with ${details.join(' and ')}` : ''}`
}

export function linesIn(text: string): number {
  const breaks = text.match(/\r\n|\r|\n/g)?.length ?? 0
  return /[\r\n]$/.test(text) || text === '' ? breaks : breaks + 1
}
