/** `-format=json`: the response of the HTTP API instead of lines for people. */
import { jsonText } from '../client/client.ts'
import type { Flag } from '../formats/flags.ts'
import type { Invocation } from './command.ts'

export const formatFlag: Flag = {
  name: 'format',
  takes: 'value',
  value: 'pretty|json',
  oneOf: ['pretty', 'json'],
  help: 'Lines for people, or what the HTTP API answers. Default: pretty.',
}

/** Prints the value as JSON if `-format=json` is given. @returns whether it did */
export function printedAsJson({ flagValues, out }: Pick<Invocation, 'flagValues' | 'out'>, value: unknown): boolean {
  if (flagValues.get('format') !== 'json') return false
  out(jsonText(value, 4))
  return true
}
