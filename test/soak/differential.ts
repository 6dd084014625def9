/**
 * Runs generated Compose projects on one Docker engine and split over two hosts, and compares what their containers see of each other.
 * Prints the differences of each seed, and exits with status 1 if there are any.
 *
 *   node test/soak/differential.ts [--seeds 1-10] [--keep]      as root; ROLLCALL_ENGINE=system for that engine
 *
 * --seeds takes numbers and ranges, such as 3,20-25. --keep leaves the cluster running, and the next run uses it.
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { assertSameAsOneEngine } from '../docker/differential/comparison.ts'
import { hostByHost, onOneEngine } from '../docker/differential/deployment.ts'
import { generateProject } from '../docker/differential/project.ts'
import { PrivateHosts } from '../docker/private-hosts.ts'
import { startPublicResolver } from '../docker/public-resolver.ts'
import { parseSeeds } from './seed-list.ts'

const { values } = parseArgs({ options: { seeds: { type: 'string', default: '1-10' }, keep: { type: 'boolean' } } })
const projects = parseSeeds(values.seeds).map(generateProject)
const network = new PrivateHosts('differential')
const splitHosts = ['host1', 'host2'] as const

let resolver: { kill(): void } | undefined
try {
  const isJoined = network.resume()
  if (!isJoined) network.up()
  resolver = await startPublicResolver(network.hosts.set)
  const listing = `--projects "${projects.map(({ name }) => name).join(' ')}"`
  if (!isJoined) await network.join('', { host1: listing, host2: listing })
  else await Promise.all(splitHosts.map((host) => network.type(host, network.script(host, `join.sh ${listing}`))))
  console.log(`Docker ${network.hosts.engineRelease()}`)
  for (const project of projects) {
    try {
      const plain = onOneEngine(network, project, 'host3')
      const count = await assertSameAsOneEngine(project, plain, hostByHost(network, project, splitHosts))
      console.log(`seed ${project.seed}: all ${count} facts are the same`)
    } catch (error) {
      console.log(error instanceof assert.AssertionError ? error.message : `seed ${project.seed}: ${error}`)
      process.exitCode = 1
    }
  }
} finally {
  resolver?.kill()
  if (!values.keep) network.down()
}
