/** `-format=json`: the response of the HTTP API instead of lines for people. */
import { jsonText } from '../client/client.ts'
import { stringFlag } from '../formats/typed-flags.ts'
import type { InvocationWith } from './command.ts'

export const formatFlag = {
  ...stringFlag(
    'format',
    'pretty|json',
    'Output format: human-readable text (pretty) or the HTTP API response (json). Default: pretty.',
  ),
  oneOf: ['pretty', 'json'],
}

export type FormatInvocation = InvocationWith<[typeof formatFlag]>

/** Prints the value as JSON if `-format=json` is given. @returns whether it did */
export function printedAsJson(
  { flags, outJson }: Pick<FormatInvocation, 'flags' | 'outJson'>,
  value: unknown,
): boolean {
  if (flags.format !== 'json') return false
  outJson(jsonText(value, 4))
  return true
}
