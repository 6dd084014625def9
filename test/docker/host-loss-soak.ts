/** The times that visitors see while each host fails in each way, and loaded cores: `scripts/soak.sh host-loss`. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { OutageProject } from './deploy/outage-project.ts'
import { EntryCluster } from './host-loss/entry-cluster.ts'
import { faults, loseHost, outcomeText } from './host-loss/faults.ts'
import { ordinarySiteTests } from './host-loss/ordinary-site.ts'
import {
  backUpAndArm,
  deploySingleServices,
  loseHostForGood,
  ownersOf,
  untilRowsServed,
} from './host-loss/single-services.ts'
import { names } from './hosts.ts'

/** In seconds. */
const limits = { worker: 3, entry: 5, request: 15 }

describe('a replicated site under 50 visitors a second', () => {
  const cluster = new EntryCluster('host-loss')
  before(async () => {
    await cluster.join()
    await cluster.deployBlog()
  })
  after(() => cluster.stop())

  // host1 holds the address, and the other hosts are workers.
  for (const fault of faults)
    for (const host of names)
      it(`survives a ${fault} of ${host}`, async () => {
        await cluster.moveAddressTo('host1')
        const role = host === 'host1' ? 'entry' : 'worker'
        const isLeader = cluster.hosts.leader(host) === host
        const outcome = await loseHost(cluster, host, fault)
        console.log(`      ${role}${isLeader ? ' and leader' : ''}: ${outcomeText(outcome)}`)
        assert.deepEqual(outcome.failed.afterReturn, [])
        if (fault === 'clean reboot') assert.deepEqual(outcome.failed.during, [])
        assert.ok(outcome.lastFailure <= limits[role] && outcome.longest <= limits.request, outcomeText(outcome))
      })

  describe('with a single worker and PostgreSQL', () => {
    before(() => deploySingleServices(cluster))

    for (const host of names)
      it(`returns without any command after the loss of ${host}, with every row up to its last backup`, async () => {
        console.log(`      ${await loseHostForGood(cluster, host)}`)
      })

    it('has no takeover, resets no connection and fails no request on fully loaded cores', async () => {
      const project = new OutageProject(cluster)
      await project.launch()
      await backUpAndArm(cluster)
      const owners = ownersOf(cluster)
      const visits = await cluster.withVisitors(async () => {
        const loops = Array.from({ length: 2 * availableParallelism() }, () =>
          spawn('sh', ['-c', 'while :; do :; done']),
        )
        await pause(Number(process.env.BUSY_SECONDS) * 1000)
        for (const loop of loops) loop.kill()
      })
      console.log(`      ${visits.length} requests`)
      assert.deepEqual(ownersOf(cluster), owners)
      await untilRowsServed(cluster)
      assert.deepEqual([project.logged('closed'), visits.filter(({ failure }) => failure !== '')], [[], []])
    })
  })
})

describe('an ordinary site with one setting', () => {
  const cluster = new EntryCluster('gallery')
  before(() => cluster.join())
  after(() => cluster.stop())
  ordinarySiteTests(cluster, Number(process.env.MEGABYTES ?? 1000))
})
