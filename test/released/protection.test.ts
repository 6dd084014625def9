/** A running open cluster of a released build becomes a protected one, while clients use it. */
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { run } from '../../registry/test/processes/cluster.ts'
import { presentAgent } from '../../registry/test/processes/program.ts'
import { releasedAgent } from './program.ts'
import { UpgradedCluster } from './rolling-upgrade.ts'

describe('a cluster of 4f57c02', () => {
  let former: string
  const cluster = new UpgradedCluster(3, 0)
  before(async () => {
    former = releasedAgent('4f57c02')
    await cluster.begin(former)
  })
  after(async () => {
    await cluster.end()
    rmSync(dirname(former), { recursive: true, force: true })
  })

  const secure = () => run(['secure'], undefined, { CONSUL_HTTP_ADDR: `${cluster.hosts[0]?.address}:8500` })
  async function* replacing(from: number, to: number) {
    for (const host of cluster.hosts.slice(from, to)) yield { host, bundle: presentAgent }
  }

  it('stays open while one host has the former build, and says which', async () => {
    await cluster.upgrade(replacing(0, 2))
    const { code, output } = await secure()
    assert.equal(code, 1)
    assert.match(output, /protection needs level 4, and the cluster stays at level 1: .*host3/)
  })

  it('is protected once all have the present one, and no client notices', async () => {
    await cluster.upgrade(replacing(2, 3))
    const clients = cluster.startClients()
    const { code, output } = await secure()
    const { lost, doubleLocks, failed, dnsFailed, missedChange } = await clients.end()
    assert.equal(code, 0, output)
    assert.match(output, /4 of 5/)
    assert.deepEqual(
      { lost, doubleLocks, failed: [...failed, ...dnsFailed], missedChange },
      { lost: [], doubleLocks: 0, failed: [], missedChange: [] },
    )
  })
})
