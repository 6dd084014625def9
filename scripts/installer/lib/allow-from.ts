/** The option --allow-from, which join.sh and `docker rollcall` share. */
import { isIP } from 'node:net'
import { fail } from './errors.ts'

/**
 * @param values one for each use of the option. Blanks or commas separate the sources.
 * @returns the value of ALLOW_FROM, which is empty for `none`
 */
export function parseAllowFrom(values: readonly string[]): string {
  const sources = [...new Set(values.flatMap((value) => value.match(/[^\s,]+/g) ?? ['']))]
  if (sources.join() === 'none') return ''
  if (sources.includes('none')) fail('--allow-from: "none" clears the list, and cannot be combined with addresses')
  return parseSources(sources, '--allow-from').join()
}

/** Fails unless each word is an address or a range. @param origin names the option or the setting */
export function parseSources(words: string[], origin: string): string[] {
  const invalid = words.find((word) => !isSource(word))
  if (invalid !== undefined)
    fail(`${origin}: expected an IP address or a range such as 203.0.113.0/24, received "${invalid}"`)
  return words
}

function isSource(text: string): boolean {
  const [, address = '', prefixLength = '0'] = /^([^/%]+)(?:\/(0|[1-9]\d*))?$/.exec(text) ?? []
  const family = isIP(address)
  return family !== 0 && Number(prefixLength) <= (family === 4 ? 32 : 128)
}
