/** Suggestions for a name that was not found. */
import { nearestWord } from '../lib/nearest-word.ts'

const nearMax = 5

/** The name that was probably mistyped, then those that contain `name` or are contained in it. */
export function nearNames(name: string, all: readonly string[]): string[] {
  const wanted = name.toLowerCase()
  const nearest = nearestWord(wanted, all)
  const contained = all.filter((each) => {
    const other = each.toLowerCase()
    return wanted !== '' && other !== wanted && (other.includes(wanted) || (other.length > 2 && wanted.includes(other)))
  })
  return [...new Set(nearest === undefined ? contained : [nearest, ...contained])].slice(0, nearMax)
}
