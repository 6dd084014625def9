/** Stored data for `outRaw`: exact where a program reads it, and with control characters escaped at a terminal. */
import { linesOf, withEscapedControls } from '../lib/one-line.ts'
import type { Invocation } from './command.ts'

type Output = Pick<Invocation, 'isTerminal'>

export const shownData = ({ isTerminal }: Output, text: string): string =>
  isTerminal ? linesOf(text).map(withEscapedControls).join('\n') : text

/** Also escapes line breaks. */
export const shownName = ({ isTerminal }: Output, name: string): string =>
  isTerminal ? withEscapedControls(name).replaceAll('\n', '\\u000a') : name
