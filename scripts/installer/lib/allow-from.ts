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
  const invalid = sources.find((source) => !isSource(source))
  if (invalid !== undefined)
    fail(
      `--allow-from: expected an IP address, a range such as 203.0.113.0/24, or "none" to clear the list, received "${invalid}"`,
    )
  return sources.join()
}

function isSource(text: string): boolean {
  const [, address = '', prefixLength = '0'] = /^([^/%]+)(?:\/(0|[1-9]\d*))?$/.exec(text) ?? []
  const family = isIP(address)
  return family !== 0 && Number(prefixLength) <= (family === 4 ? 32 : 128)
}
