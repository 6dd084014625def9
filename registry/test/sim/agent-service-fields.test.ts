/** Named ports and the times of checks in a cluster. */
import assert from 'node:assert/strict'
import { cluster, servers } from './server-trio.ts'

describe('newer fields of a registration', () => {
  it('outlast a restart', async () => {
    const { agents, agent, ask, settled, during, lookUp } = await cluster()
    const Ports = [
      { Name: 'http', Port: 8080, Default: true },
      { Name: 'metrics', Port: 9090 },
    ]
    const Check = { TCP: '10.9.9.9:1', Interval: '1000h', Status: 'passing' }
    assert.equal((await ask('s2', 'PUT', '/v1/agent/service/register', { Name: 'web', Ports })).status, 200)
    await ask('s2', 'PUT', '/v1/agent/service/register', { Name: 'db', Check })
    for (const name of servers) {
      await settled(agents.stop(name))
      agents.start(name)
      await during(() => true, 10_000)
    }
    const state = () => [
      lookUp('s1', 'web'),
      lookUp('s1', 'metrics.port.web'),
      agent('s1').view.serviceChecks('db').value[0]?.interval,
    ]
    assert.deepEqual(state(), ['8080', '9090', '1000h0m0s'])
  })
})
