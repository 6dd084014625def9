/** `status` at an agent with access control that has reached no server. */
import assert from 'node:assert/strict'
import { Cluster, until } from '../processes/cluster.ts'
import { typed } from '../processes/typed.ts'

describe('status before the agent has reached a server', () => {
  const cluster = new Cluster(1)
  after(() => cluster.end())

  it('exits with status 2, also with -datacenter', async () => {
    const host = cluster.host(1)
    const status = (...args: string[]) =>
      typed(['status', '-token=unverified', ...args], `${host.address}:8500`, '', { calledAs: 'registry' })
    host.start('-hcl=acl { enabled = true, default_policy = "deny" }', '-hcl=performance { rpc_hold_timeout = "10ms" }')
    await until('the agent responds', async () => (await status()).code === 2)
    for (const args of [[], ['-format=json']])
      assert.deepEqual(await status('-datacenter=dc1', ...args), await status(...args))
  })
})
