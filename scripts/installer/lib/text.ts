/** Takes the output of commands apart, and writes commands for the user. */
import { createHash } from 'node:crypto'

export const linesOf = (text: string): string[] => text.split(/\r?\n/).filter((line) => line !== '')
export const wordsOf = (text: string): string[] => text.match(/\S+/g) ?? []
export const lastLine = (text: string): string => linesOf(text).at(-1) ?? ''
export const sha256 = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex')

export const shellQuoted = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
