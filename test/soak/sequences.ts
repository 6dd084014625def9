/**
 * Runs random command sequences with plain Compose and through the plugin, on one cluster. Continues after a failed seed, and then exits
 * with status 1.
 *
 *   node test/soak/sequences.ts [--seeds 1-30] [--oldest] [--keep]      as root
 *
 * --seeds takes numbers and ranges, such as 3,20-25. --oldest uses Compose 2.26 and the system's engine.
 * --keep leaves the cluster running, and the next run uses it, with the plugin that the cluster has.
 */
import { parseArgs } from 'node:util'
import { DeployCluster } from '../docker/deploy/cluster.ts'
import { compareSequence } from '../docker/sequences/comparison.ts'
import { SequenceLab } from '../docker/sequences/lab.ts'
import { parseSeeds } from './seed-list.ts'

const { values } = parseArgs({
  options: { seeds: { type: 'string', default: '1-30' }, oldest: { type: 'boolean' }, keep: { type: 'boolean' } },
})
const seeds = parseSeeds(values.seeds)
const cluster = new DeployCluster('sequences', values.oldest ? 'oldest' : 'current')
const lab = new SequenceLab(cluster)
const failedSeeds: number[] = []

try {
  if (cluster.network.resume()) cluster.installCompose()
  else await cluster.startConnected()
  cluster.useEngineSockets()
  await lab.start()
  console.log(`Docker ${cluster.hosts.engineRelease()}, ${await cluster.type('docker compose version')}`)
  for (const seed of seeds) {
    const began = performance.now()
    try {
      const { comparedCommands, shortcuts, refusals, usedRules } = await compareSequence(lab, seed)
      const seconds = Math.round((performance.now() - began) / 1000)
      console.log(
        `seed ${seed}: ${comparedCommands} commands agree, ${shortcuts} without Compose, ${refusals.length} refused, ${seconds} s`,
      )
      for (const refusal of refusals) console.log(`  refused: ${refusal}`)
      for (const rule of usedRules) console.log(`  documented: ${rule}`)
    } catch (error) {
      console.log(`FAILED ${(error as Error).message}`)
      failedSeeds.push(seed)
    }
  }
} finally {
  await lab.stop().finally(() => values.keep || cluster.stop())
}
if (failedSeeds.length > 0) console.log(`To repeat the failed seeds: scripts/soak.sh sequences ${failedSeeds}`)
console.log(`${seeds.length - failedSeeds.length} passed, ${failedSeeds.length} failed`)
// A kept cluster's name server would keep this process alive.
process.stdout.write('', () => process.exit(failedSeeds.length > 0 ? 1 : 0))
