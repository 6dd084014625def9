/**
 * Simulates 120 days of backups for each seed. Continues after a failed seed, and then exits with status 1.
 *
 *   node test/soak/backup-months.ts [SEEDS]      default: 1-200
 *
 * A failure shows its last events. With ALL_EVENTS=1, it shows all events.
 */
import { simulateMonths } from '../../compose/test/backup-months/simulation.ts'
import { parseSeeds } from './seed-list.ts'

const seeds = parseSeeds(process.argv[2] ?? '1-200')
const failedSeeds: number[] = []
const totals: Record<string, number> = {}

for (const seed of seeds) {
  const began = performance.now()
  try {
    const counts = await simulateMonths(seed)
    for (const [name, count] of Object.entries(counts)) totals[name] = (totals[name] ?? 0) + count
    console.log(`seed ${seed}: ${counts.steps} steps, ${Math.round((performance.now() - began) / 1000)} s`)
  } catch (error) {
    console.log(`FAILED ${(error as Error).message}`)
    failedSeeds.push(seed)
  }
}
const situations = Object.entries(totals).map((pair) => pair.join(' '))
console.log(`In the seeds that passed: ${situations.sort().join(', ')}`)
if (failedSeeds.length > 0) console.log(`To repeat the failed seeds: scripts/soak.sh backup-months ${failedSeeds}`)
console.log(`${seeds.length - failedSeeds.length} passed, ${failedSeeds.length} failed`)
process.exitCode = Number(failedSeeds.length > 0)
