/**
 * Runs random histories of a mirror, and continues after a failed seed. Exits with status 1 if a seed has failed.
 *
 *   node test/soak/mirrors.ts [--seeds 1-200] [--rounds 20] [--on ext4|xfs|btrfs|mixed] [--data ordinary|modes]     --on needs root
 *
 * Each seed runs both kinds of history, unless `--data` names one.
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { mirrorHistories } from '../../compose/test/mirrors/history-kinds.ts'
import { fileSystems } from '../../compose/test/mirrors/loop-disk.ts'
import { parseSeeds } from './seed-list.ts'

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '1-200' },
    rounds: { type: 'string', default: '20' },
    on: { type: 'string' },
    data: { type: 'string' },
  },
})
const fileSystem = [...fileSystems, 'mixed' as const].find((each) => each === values.on)
const rounds = Number(values.rounds)
assert.ok(fileSystem === values.on, `--on: expected ext4, xfs, btrfs or mixed, received "${values.on}"`)
assert.ok(rounds >= 1, `--rounds: expected a positive number, received "${values.rounds}"`)
const kinds = Object.entries(mirrorHistories).filter(([kind]) => kind === (values.data ?? kind))
assert.ok(kinds.length > 0, `--data: expected ordinary or modes, received "${values.data}"`)

const seeds = parseSeeds(values.seeds)
let failed = 0
for (const seed of seeds)
  for (const [kind, run] of kinds) {
    const start = performance.now()
    try {
      await run(seed, { rounds, fileSystem })
      console.log(`${kind}, seed ${seed} passed in ${Math.round(performance.now() - start)} ms`)
    } catch (error) {
      failed++
      console.log(`${kind}, ${(error as Error).message}`)
    }
  }
console.log(`${seeds.length * kinds.length - failed} passed, ${failed} failed`)
process.exitCode = Number(failed > 0)
