/**
 * Runs random histories of a tracked mirror, and continues after a failed seed. Needs root. Exits with status 1 if a seed has failed.
 *
 *   node test/soak/tracking.ts [--seeds 1-40] [--rounds 28] [--no-direct-writes] [--no-attributes] [--no-occasions] [--verbose]
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { completeRounds, runTrackingHistory } from '../../compose/test/tracking/tracking-history.ts'
import { parseSeeds } from './seed-list.ts'

const { values } = parseArgs({
  allowNegative: true,
  options: {
    seeds: { type: 'string', default: '1-40' },
    rounds: { type: 'string', default: `${2 * completeRounds}` },
    'direct-writes': { type: 'boolean', default: true },
    attributes: { type: 'boolean', default: true },
    occasions: { type: 'boolean', default: true },
    verbose: { type: 'boolean', default: false },
  },
})
const rounds = Number(values.rounds)
assert.ok(rounds >= 1, `--rounds: expected a positive number, received "${values.rounds}"`)

const seeds = parseSeeds(values.seeds)
let failed = 0
for (const seed of seeds) {
  const start = performance.now()
  const seconds = (): string => ((performance.now() - start) / 1000).toFixed(1)
  const report = (line: string): void => void (values.verbose && console.log(`${seconds().padStart(7)} ${line}`))
  try {
    await runTrackingHistory(seed, {
      rounds,
      hasDirectWrites: values['direct-writes'],
      hasAttributes: values.attributes,
      hasOccasions: values.occasions,
      report,
    })
    console.log(`seed ${seed} passed ${rounds} rounds in ${seconds()} s`)
  } catch (error) {
    failed++
    console.log((error as Error).message)
  }
}
console.log(`${seeds.length - failed} passed, ${failed} failed`)
// The programs of a stopped owner may still wait for work.
process.exit(Number(failed > 0))
