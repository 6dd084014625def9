/**
 * Runs random histories of a mirror, and continues after a failed seed. Exits with status 1 if a seed has failed.
 *
 *   node scripts/soak/mirrors.ts [--seeds 1-200] [--rounds 20] [--on ext4|xfs]      --on needs root
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { runMirrorHistory } from '../../compose/deploy/test/mirrors/mirror-history.ts'
import { parseSeeds } from './seed-list.ts'

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '1-200' },
    rounds: { type: 'string', default: '20' },
    on: { type: 'string' },
  },
})
const fileSystem = values.on
const rounds = Number(values.rounds)
assert.ok(
  fileSystem === undefined || fileSystem === 'ext4' || fileSystem === 'xfs',
  `--on: expected ext4 or xfs, received "${fileSystem}"`,
)
assert.ok(rounds >= 1, `--rounds: expected a positive number, received "${values.rounds}"`)

const seeds = parseSeeds(values.seeds)
let failed = 0
for (const seed of seeds) {
  const start = performance.now()
  try {
    await runMirrorHistory(seed, { rounds, fileSystem })
    console.log(`seed ${seed} passed in ${Math.round(performance.now() - start)} ms`)
  } catch (error) {
    failed++
    console.log((error as Error).message)
  }
}
console.log(`${seeds.length - failed} passed, ${failed} failed`)
process.exitCode = Number(failed > 0)
