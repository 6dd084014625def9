/**
 * Runs random sequences of `init` and `host` commands on the doubles. Exits with status 1 if a seed fails.
 *
 *   node scripts/soak/host-sequences.ts [SEEDS]      default: 1-200
 */
import { runSequence } from '../../compose/deploy/test/hosts/sequence.ts'
import { parseSeeds } from './seed-list.ts'

const seeds = parseSeeds(process.argv[2] ?? '1-200')
const totals: Record<string, number> = {}
let failures = 0
for (const seed of seeds) {
  try {
    for (const [event, count] of Object.entries(await runSequence(seed))) totals[event] = (totals[event] ?? 0) + count
  } catch (error) {
    failures++
    const { message } = error as Error
    console.log(seeds.length === 1 ? message : message.split('\n')[0])
  }
}
for (const [event, count] of Object.entries(totals).sort()) console.log(`${event}: ${count}`)
process.stdout.write(`${seeds.length - failures} passed, ${failures} failed\n`, () =>
  process.exit(Number(failures > 0)),
)
