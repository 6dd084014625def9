/** A living server that an operator removes from the Raft configuration. */
import assert from 'node:assert/strict'
import { openScene } from './agent-scene.ts'

describe('a living server that an operator removes', () => {
  it('is added again after some seconds, and no sooner when the leader has other work', async () => {
    const server = { server: true, expect: 3 }
    const { world, agents, until, follows, voters } = openScene({
      s1: server,
      s2: server,
      s3: server,
      c1: { server: false, expect: 0 },
    })
    const names = ['s1', 's2', 's3']
    const agent = (name: string) => agents.station(name).life!.agent
    for (const name of names) agents.start(name)
    await until('a cluster', () => names.every(follows), 30_000)
    const leader = names.find((name) => agent(name).isLeader)!
    const removed = agent(names.find((name) => name !== leader)!)
    void agents.request(leader, 'DELETE', `/v1/operator/raft/peer?id=${removed.identity.id}`, '')
    await until('its removal', () => voters(leader) === 2, 5_000)

    agents.start('c1')
    await world.runWhile(() => voters(leader) === 2, 8_000, 50)
    assert.ok(agent(leader).view.node('c1').value !== undefined)
    assert.equal(voters(leader), 2)
    await until('its return', () => voters(leader) === 3, 5_000)
  })
})
