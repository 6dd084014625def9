/** `operator raft transfer-leader` without an id. The change of leader that it causes makes the asked agent repeat the request. */
import assert from 'node:assert/strict'
import { openScene } from './agent-scene.ts'

describe('a transfer of leadership to any server', () => {
  it('happens once beside a slow disk, whichever agent is asked', async () => {
    const server = { server: true, expect: 2 }
    const stations = { s1: server, s2: server, c1: { server: false, expect: 0 } }
    const { world, agents, until, allFollow, said } = openScene(stations)
    const leader = () => ['s1', 's2'].find((name) => agents.station(name).life!.agent.isLeader)
    const elections = () => said(/Election won/).length
    for (const name of Object.keys(stations)) agents.start(name)
    await until('a cluster', allFollow, 30_000)
    await world.runFor(5_000)
    // The successor saves its term before the leader hears of it, so the reply comes late.
    world.nodes.get('s1')!.diskFaults = { delayMin: 200, delayMax: 200, failure: 0 }

    for (const asked of ['s1', 's1', 'c1', 'c1']) {
      const before = { leader: leader(), elections: elections() }
      const answer = agents.request(asked, 'POST', '/v1/operator/raft/transfer-leader', '')
      await world.runFor(10_000)
      assert.equal(elections() - before.elections, 1, `asked at ${asked} while ${before.leader} led`)
      assert.notEqual(leader(), before.leader)
      assert.equal((await answer)?.status, 200)
    }
  })
})
