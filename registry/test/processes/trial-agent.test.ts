import assert from 'node:assert/strict'
import { until } from '../../../test/until.ts'
import { Cluster, Process } from './cluster.ts'

describe('an agent with -dev', () => {
  const cluster = new Cluster(1)
  after(() => cluster.end())

  it('has other indexes after a restart, so that a client which waits sees a changed value', async () => {
    const host = cluster.hosts[0]!
    const indexes: number[] = []
    for (let start = 0; start < 3; start++) {
      host.process = new Process(['agent', '-dev', `-bind=${host.address}`, `-client=${host.address}`])
      await until('a leader', async () => (await host.leader()) !== '')
      await host.put('color', `value ${start}`)
      const { headers } = await fetch(`http://${host.address}:8500/v1/kv/color`, { headers: { connection: 'close' } })
      indexes.push(Number(headers.get('x-consul-index')))
      await host.process.signal('SIGINT')
    }
    // The writes of the agent itself shift them by a few.
    assert.ok(Math.max(...indexes) - Math.min(...indexes) > 10, indexes.join())
  })
})
