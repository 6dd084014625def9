/**
 * Leaves out each part of the tracking, and runs histories until the mirror differs from its original. The product must then have a defence
 * of its own: the self-test refuses the rule, or the comparison repairs and reports the miss. Needs root. Exits with status 1 otherwise.
 *
 *   node test/soak/tracking-bugs.ts [SEEDS [PATTERN OF THE NAMES]]      default: 1-10, and all parts
 */
import { readerBugs, ruleOmissions, ruleWithout } from '../../compose/test/tracking/omissions.ts'
import type { MissedChange, TrackingSettings } from '../../compose/test/tracking/tracking-history.ts'
import { plantBugs, plugin } from './planted-modules.ts'
import { parseSeeds } from './seed-list.ts'

const seeds = parseSeeds(process.argv[2] || '1-10')
const wanted = new RegExp(process.argv[3] ?? '')
plantBugs(Object.values(readerBugs))

async function failureOf(mark: string, seed: number, settings: Partial<TrackingSettings>): Promise<Error | undefined> {
  const { runTrackingHistory } = await import(`${plugin}test/tracking/tracking-history.ts${mark}`)
  return runTrackingHistory(seed, { rounds: 1, hasDirectWrites: true, skipsSelfTest: true, ...settings }).catch(
    (error: Error) => error,
  )
}

/** @returns what the product has made of the first miss, or undefined if no history had a miss */
async function hunt(name: string, mark: string, settings: Partial<TrackingSettings>): Promise<string | undefined> {
  for (const seed of seeds) {
    const failure = await failureOf(mark, seed, settings)
    const { aftermath } = (failure?.cause ?? {}) as Partial<MissedChange>
    const line = failure?.message.split('\n')[0]?.slice(0, 200)
    if (failure) console.log(`${name}: ${aftermath ? 'found by' : 'fails for another reason with'} ${line}`)
    if (aftermath) return aftermath
  }
  console.log(`${name}: NOT FOUND`)
  return undefined
}

const undefended: string[] = []
for (const [name, opening] of Object.entries(ruleOmissions)) {
  if (!wanted.test(name)) continue
  const rule = ruleWithout(name)
  const aftermath = await hunt(name, '', { rule, opening })
  const refusal = await failureOf('', 1, { rule, rounds: 0, skipsSelfTest: false })
  const isRefused = /was not tracked.*self-test/.test(refusal?.message ?? '')
  console.log(`${name}: ${isRefused ? 'fails' : 'passes'} the self-test`)
  if (aftermath === undefined || !(isRefused || aftermath === 'repaired and reported')) undefended.push(name)
}
for (const [number, [name, { opening, isTransient }]] of Object.entries(readerBugs).entries()) {
  if (!wanted.test(name)) continue
  const aftermath = await hunt(name, `?${number}`, { opening })
  if (aftermath !== (isTransient ? 'gone after a round' : 'repaired and reported')) undefended.push(name)
}
console.log(undefended.length === 0 ? 'all found' : `not found, or without a defence: ${undefended.join(', ')}`)
// The programs of a stopped owner may still wait for work.
process.exit(Number(undefended.length > 0))
