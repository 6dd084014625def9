/** Named ports and the times of checks in a cluster that is upgraded to their level. */
import assert from 'node:assert/strict'
import { newerApiFormat } from '../../src/format-versions.ts'
import { cluster, servers } from './server-trio.ts'

describe('newer fields of a registration', () => {
  it('outlast a restart, and arrive in the catalog when the level rises', async () => {
    const { agents, agent, ask, settled, during, lookUp } = await cluster(newerApiFormat - 1)
    const Ports = [
      { Name: 'http', Port: 8080, Default: true },
      { Name: 'metrics', Port: 9090 },
    ]
    const Check = { TCP: '10.9.9.9:1', Interval: '1000h', Status: 'passing' }
    assert.equal((await ask('s2', 'PUT', '/v1/agent/service/register', { Name: 'web', Ports })).status, 200)
    await ask('s2', 'PUT', '/v1/agent/service/register', { Name: 'db', Check })
    for (const name of servers) {
      await settled(agents.stop(name))
      agents.station(name).formatMax = undefined
      agents.start(name)
      await during(() => true, 10_000)
    }
    const state = () => [
      lookUp('s1', 'web'),
      lookUp('s1', 'metrics.port.web'),
      agent('s1').view.serviceChecks('db').value[0]?.interval,
    ]
    assert.deepEqual(state(), ['8080', 'NXDOMAIN', undefined])
    await ask('s1', 'PUT', '/v1/rollcall/levels/raise')
    // Sooner than the next full comparison.
    await during(() => true, 3_000)
    assert.deepEqual(state(), ['8080', '9090', '1000h0m0s'])
  })
})
