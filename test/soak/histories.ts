/**
 * Runs random histories of a project with backups. Continues after a failed seed, and then exits with status 1.
 *
 *   node test/soak/histories.ts [--seeds 1-200] [--steps 10] [--on restic|doubles|docker] [--failover | --settings] [--clones]
 *
 * `restic` is the doubles with the real restic. `docker` needs root, and runs all seeds on one cluster.
 * `--failover` gives the project `x-rollcall: {failover: true}`, and compares power cuts with the promises of `status`.
 * `--clones` adds steps that make, replace, test and delete clones, and that interrupt those commands.
 * `--settings` drops and changes the keys of `x-rollcall`, and requires an explicit value for each loss of protection.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { parseArgs } from 'node:util'
import { BenchDriver } from '../../compose/test/histories/bench-driver.ts'
import { FailoverDriver } from '../../compose/test/histories/failover-driver.ts'
import {
  runCloneHistory,
  runFailoverCloneHistory,
  runFailoverHistory,
  runHistory,
  runSettingsHistory,
} from '../../compose/test/histories/history.ts'
import { SettingsDriver } from '../../compose/test/histories/settings-driver.ts'
import { HistoryHosts } from '../docker/backups/history-driver.ts'
import { parseSeeds } from './seed-list.ts'

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '1-200' },
    steps: { type: 'string', default: '10' },
    on: { type: 'string', default: 'restic' },
    failover: { type: 'boolean', default: false },
    clones: { type: 'boolean', default: false },
    settings: { type: 'boolean', default: false },
  },
})
const { on, steps, failover, settings, clones } = values
assert.match(on, /^(restic|doubles|docker)$/, `--on: expected restic, doubles or docker, received "${on}"`)
assert.match(steps, /^[1-9]\d*$/, `--steps: expected a positive number, received "${steps}"`)
assert.ok(!failover || on !== 'docker', '--failover: expected --on restic or --on doubles, received docker')
assert.ok(
  !settings || (on !== 'docker' && !failover),
  '--settings: expected --on restic or --on doubles, and no --failover',
)
assert.ok(
  !clones || (on !== 'docker' && !settings),
  '--clones: expected --on restic or --on doubles, and no --settings',
)
const seeds = parseSeeds(values.seeds)
const hosts = on === 'docker' ? new HistoryHosts() : undefined
const failedSeeds: number[] = []
const totals: Record<string, number> = {}
// A bench replaces `console.log` during a command, which may hang.
const { log } = console

function run(seed: number): Promise<Record<string, number>> {
  if (clones && failover) return runFailoverCloneHistory(new FailoverDriver(on === 'restic'), seed, Number(steps))
  if (clones) return runCloneHistory(new BenchDriver(on === 'restic'), seed, Number(steps))
  if (failover) return runFailoverHistory(new FailoverDriver(on === 'restic'), seed, Number(steps))
  if (settings) return runSettingsHistory(new SettingsDriver(on === 'restic'), seed, Number(steps))
  return runHistory(hosts?.driverFor(seed) ?? new BenchDriver(on === 'restic'), seed, Number(steps))
}

if (on === 'restic')
  process.env.PATH = `${execFileSync('scripts/tools/peer-restic.sh', { encoding: 'utf8' }).trim()}:${process.env.PATH}`
try {
  await hosts?.start()
  for (const seed of seeds) {
    const began = performance.now()
    try {
      const counts = await run(seed)
      for (const [name, count] of Object.entries(counts)) totals[name] = (totals[name] ?? 0) + count
      const takeovers = failover ? `${counts['checked takeovers'] ?? 0} takeovers, ` : ''
      log(
        `seed ${seed}: ${takeovers}${counts['checked restores'] ?? 0} restores, ${Math.round((performance.now() - began) / 1000)} s`,
      )
    } catch (error) {
      log(`FAILED ${(error as Error).message}`)
      failedSeeds.push(seed)
    }
  }
} finally {
  hosts?.stop()
}
log(
  `In the seeds that passed: ${Object.entries(totals)
    .sort()
    .map((pair) => pair.join(' '))
    .join(', ')}`,
)
if (failedSeeds.length > 0)
  log(
    `To repeat the failed seeds: scripts/soak.sh histories ${failedSeeds} --on ${on} --steps ${steps}${failover ? ' --failover' : ''}${settings ? ' --settings' : ''}${clones ? ' --clones' : ''}`,
  )
log(`${seeds.length - failedSeeds.length} passed, ${failedSeeds.length} failed`)
process.stdout.write('', () => process.exit(failedSeeds.length > 0 ? 1 : 0))
