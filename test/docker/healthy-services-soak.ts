/** Faults that must cause no takeover and close no fence: `scripts/soak.sh healthy-services`. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { DeployCluster } from './deploy/cluster.ts'
import { CountingProject } from './failover/counting-project.ts'
import { withHangingMounts } from './failover/neighbours.ts'

/** Longer than the interval of the backups, so that a backup meets the fault. */
const faultDuration = 70_000

describe('healthy services with failover', () => {
  const cluster = new DeployCluster('healthy')
  const { hosts } = cluster
  const shop = new CountingProject(cluster, 'shop')
  before(async () => {
    await cluster.startConnected()
    await shop.up('plain', 'exclusive', 'db')
  })
  beforeEach(() => shop.backUpAndArm())
  after(() => cluster.stop())

  for (const host of ['host2', 'host3'] as const)
    it(`are undisturbed while the whole disk of ${host} stalls`, async () => {
      const disk = hosts.disk(host)
      assert.notEqual(statSync(disk).dev, statSync(`${disk}/..`).dev, 'expected ROLLCALL_HOSTS_DISKS=own')
      console.log(`      the leader is ${hosts.leader('host1')}; ${JSON.stringify(shop.layout())}`)
      await shop.assertUndisturbed(async () => {
        hosts.must(['fsfreeze', '--freeze', disk])
        await pause(faultDuration)
        hosts.must(['fsfreeze', '--unfreeze', disk])
        await cluster.untilRecovered()
      })
    })

  it('are undisturbed while a network mount hangs', () =>
    shop.assertUndisturbed(() => withHangingMounts(cluster, () => pause(faultDuration))))

  it('are undisturbed on fully loaded cores', () =>
    shop.assertUndisturbed(async () => {
      const loops = Array.from({ length: 2 * availableParallelism() }, () => spawn('sh', ['-c', 'while :; do :; done']))
      await pause(Number(process.env.BUSY_SECONDS) * 1000)
      for (const loop of loops) loop.kill()
    }))
})
