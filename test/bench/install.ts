/**
 * Times `docker-rollcall init` against the join.sh of the previous release, for three hosts that have the base image. Then upgrades, shrinks and
 * extends the release's cluster from the laptop. Needs root.
 *
 *   scripts/node.sh node test/bench/install.ts [ROUNDS]
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { names } from '../docker/hosts.ts'
import { LaptopCluster } from '../docker/laptop-cluster.ts'
import { previousRelease } from '../released/releases.ts'

const [rounds = '3'] = process.argv.slice(2)
const { commit } = previousRelease
const cluster = new LaptopCluster('install')
const { hosts, folder } = cluster
const times: Record<'init' | 'join' | 'npm', number[]> = { init: [], join: [], npm: [] }
const median = (values: number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN

async function time(name: keyof typeof times, work: () => unknown): Promise<void> {
  const start = performance.now()
  await work()
  times[name].push((performance.now() - start) / 1000)
  console.log(`${name}: ${times[name].at(-1)?.toFixed(1)} s`)
}

try {
  cluster.setUp()
  await cluster.type('npm install --global ./rollcall-*.tgz')
  // join.sh logs in from host1.
  writeFileSync(`${folder}/user.pub`, readFileSync(`${folder}/user.pub`, 'utf8').replace(/^from=\S+ /, ''))
  for (let round = 0; round < Number(rounds); round++) {
    if (round > 0) for (const host of names) cluster.wipe(host)
    await time('init', () => cluster.operate('docker-rollcall init --yes root@host1 root@host2 root@host3'))
    for (const host of names) cluster.wipe(host)
    const clone = `${hosts.disk('host1')}/clone`
    hosts.must(['sh', '-ec', 'mkdir "$0"; git archive "$1" | tar -xC "$0"', clone, commit])
    // join.sh would do this itself, but the hosts reach no npm registry.
    await time('npm', () => hosts.must(['sh', '-c', 'cd "$0" && scripts/node.sh npm ci', clone]))
    await time('join', () => {
      const output = hosts.type(
        'host1',
        `PATH=${folder}/bin:$PATH ${clone}/scripts/join.sh --secure --network root@host2 root@host3`,
      )
      cluster.network.managementToken = /Management token.*: (\S+)/.exec(output)?.[1] ?? ''
    })
  }
  console.log(
    `init / (npm ci + join.sh of ${commit}): ${(median(times.init) / (median(times.npm) + median(times.join))).toFixed(2)}`,
  )
  for (const words of [
    'connect root@host1',
    'host upgrade --yes',
    'host remove --yes --purge host3',
    'host add --yes --token-file token root@host3',
  ])
    await cluster.operate(`docker rollcall ${words}`)
} finally {
  cluster.stop()
}
