import { mentions } from '../mentions.ts'

/** The lines of a long output that each contain all facts. */
export function linesMentioning(
  output: string,
  ...facts: [string | number | RegExp, ...(string | number | RegExp)[]]
): string[] {
  return output.split('\n').filter((line) => mentions(line, ...facts))
}
