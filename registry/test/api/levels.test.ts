/** `/v1/rollcall/levels`: the formats of the cluster and the builds of its agents. */
import assert from 'node:assert/strict'
import { newestFormat } from '../../src/format-versions.ts'
import { SingleNode } from './single-node.ts'

describe('/v1/rollcall/levels', () => {
  it('shows the level of the cluster and the build of each agent', async () => {
    const { status, json } = await new SingleNode({ level: 1 }).request('GET', '/v1/rollcall/levels')
    assert.equal(status, 200)
    assert.deepEqual(json(), {
      Level: 1,
      NewestLevel: newestFormat,
      Obstacles: [],
      Agents: [
        { Name: 'golden', Status: 'alive', Server: true, Build: '0.2.0', Level: newestFormat, KnowsWitnesses: true },
      ],
    })
  })

  it('is shown without a leader only with ?stale: members are listed with their builds then, too', async () => {
    const node = new SingleNode({ hasLeader: false })
    assert.equal((await node.request('GET', '/v1/rollcall/levels')).status, 500)
    assert.equal((await node.request('GET', '/v1/rollcall/levels?stale')).status, 200)
  })

  it('is raised by a PUT', async () => {
    const node = new SingleNode({ level: 1 })
    const { status, text } = await node.request('PUT', '/v1/rollcall/levels/raise')
    assert.deepEqual([status, text], [200, `{"Level":${newestFormat}}`])
    assert.equal(node.store.level, newestFormat)
  })

  it('is that of this datacenter', async () => {
    for (const [verb, path] of [
      ['GET', '/v1/rollcall/levels?dc=dc9'],
      ['PUT', '/v1/rollcall/levels/raise?dc=dc9'],
    ] as const) {
      const { status, text } = await new SingleNode().request(verb, path)
      assert.deepEqual([status, text], [500, 'No path to datacenter'], path)
    }
  })
})
