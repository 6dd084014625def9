/** A cluster of the previous release gets today's, host by host, while clients use it. `test/bench/upgrades.ts` measures the same. */
import assert from 'node:assert/strict'
import type { Host } from '../../registry/test/processes/cluster.ts'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { previousAgent } from './program.ts'
import { UpgradedCluster, type UpgradeReport } from './rolling-upgrade.ts'

function expectNothingNoticed({ lost, doubleLocks, failed, dnsFailed, missedChange }: UpgradeReport): void {
  const noticed = [...failed, ...dnsFailed].filter(([what]) => !what.includes('at a stopping agent'))
  assert.deepEqual(
    { lost, doubleLocks, noticed, missedChange },
    { lost: [], doubleLocks: 0, noticed: [], missedChange: [] },
  )
}

describe('a cluster of the present build', () => {
  let cluster: UpgradedCluster
  before(async () => {
    cluster = new UpgradedCluster(3, 1)
    await cluster.begin(presentAgent)
  })
  after(() => cluster.end())

  it('is restarted host by host, and even what a stopping agent had taken is answered', async () => {
    const leader = await cluster.leader()
    const others = cluster.hosts.filter((host) => host !== leader)
    async function* order() {
      for (const host of [leader, ...others]) yield { host, bundle: presentAgent }
    }
    const report = await cluster.upgrade(order())
    expectNothingNoticed(report)
    // A client may use an idle connection in the moment in which it closes; no server can prevent that.
    assert.deepEqual(
      [...report.failed].filter(([what]) => !what.includes('on a connection that was used before')),
      [],
    )
  })
})

describe('three servers of the previous release get the present build while clients use them', () => {
  let cluster: UpgradedCluster
  beforeEach(async () => {
    cluster = new UpgradedCluster(3, 0)
    await cluster.begin(previousAgent())
  })
  afterEach(() => cluster.end())

  /** The first leader, and the other two. */
  async function roles(): Promise<[Host, Host, Host]> {
    const leader = await cluster.leader()
    const [one, other] = cluster.hosts.filter((host) => host !== leader) as [Host, Host]
    return [leader, one, other]
  }

  async function* replacing(hosts: readonly Host[]) {
    for (const host of hosts) yield { host, bundle: presentAgent }
  }

  it('the leader first', async () => {
    const [leader, one, other] = await roles()
    expectNothingNoticed(await cluster.upgrade(replacing([leader, one, other])))
  })

  it('the leader between the others', async () => {
    const [leader, one, other] = await roles()
    expectNothingNoticed(await cluster.upgrade(replacing([one, leader, other])))
  })

  it('the leader last, after one host was rolled back and upgraded again', async () => {
    const [leader, one, other] = await roles()
    async function* order() {
      yield { host: one, bundle: presentAgent }
      yield { host: one, bundle: previousAgent() }
      yield* replacing([one, other, leader])
    }
    expectNothingNoticed(await cluster.upgrade(order()))
  })
})
