/** Runs a seeded sequence for each seed of the command line, prints the totals of its events, and exits with status 1 if a seed fails. */
import { parseSeeds } from './seed-list.ts'

export async function runSeeds(run: (seed: number) => Promise<Record<string, number>>): Promise<void> {
  const seeds = parseSeeds(process.argv[2] ?? '1-200')
  const totals: Record<string, number> = {}
  let failures = 0
  for (const seed of seeds) {
    try {
      for (const [event, count] of Object.entries(await run(seed))) totals[event] = (totals[event] ?? 0) + count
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
}
