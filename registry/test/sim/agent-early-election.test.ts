/** How whole agents replace a leader that refuses connections. All times are simulated. */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { openScene } from './agent-scene.ts'

const names = ['s1', 's2', 's3']

/** Three servers that have been idle for long enough to leave out ticks. */
async function idleCluster(seed: number) {
  const scene = openScene(Object.fromEntries(names.map((name) => [name, { server: true, expect: 3 }])), { seed })
  const { agents, world } = scene
  for (const name of names) agents.start(name)
  await scene.until('three voters', () => scene.allFollow() && names.every((name) => scene.voters(name) === 3), 30_000)
  await world.runFor(6000 + 37 * seed)
  const leader = agents.leader()!.name
  const followers = names.filter((name) => name !== leader)
  const agent = (name: string) => agents.station(name).life!.agent
  const electionsBefore = scene.said(/entering Candidate state/).length
  return {
    ...scene,
    leader,
    followers,
    agent,
    candidacies: () => scene.said(/entering Candidate state/).length - electionsBefore,
    /** The duration of a write through a follower. */
    timeWrite: async () => {
      const began = world.now
      await scene.put('after', followers[seed % 2])
      return world.now - began
    },
  }
}

describe('a leader that refuses connections', () => {
  for (let seed = 1; seed <= byEffort(2, 30); seed++) {
    it(`is replaced within 350 ms and by one candidate after its process is killed, seed ${seed}`, async () => {
      const { agents, leader, timeWrite, candidacies } = await idleCluster(seed)
      agents.down(leader, true)
      const gap = await timeWrite()
      assert.ok(gap <= 350.001, `${gap} ms`)
      assert.equal(candidacies(), 1)
    })

    it(`has no lease when its successor is elected, if a firewall refuses for it, seed ${seed}`, async () => {
      const { world, agent, leader, followers } = await idleCluster(seed)
      world.nodes.get(leader)!.rate = 0.5
      world.network.partition([[leader], followers], true)
      assert.notEqual(agent(leader).readNow('default'), undefined)
      assert.ok(await world.runWhile(() => !followers.some((name) => agent(name).isLeader), 400, 1))
      assert.ok(agent(leader).isLeader)
      assert.equal(agent(leader).readNow('default'), undefined)
    })
  }

  it('is replaced after the election timeout if its host is down, because nothing refuses', async () => {
    const { agents, leader, timeWrite } = await idleCluster(4)
    agents.down(leader, false)
    assert.ok((await timeWrite()) >= 900)
  })

  it('stays while one follower reaches it', async () => {
    const { world, agents, leader, followers, candidacies } = await idleCluster(5)
    world.network.partition([[leader], followers.slice(1)], true)
    await world.runFor(5000)
    assert.deepEqual([agents.leader()?.name, candidacies()], [leader, 0])
  })
})

describe('the lease of a leader', () => {
  it('has no gap between heartbeats on a LAN', async () => {
    const { world, agent, leader } = await idleCluster(6)
    assert.equal(await world.runWhile(() => agent(leader).readNow('default') !== undefined, 2000, 1), false)
  })

  it('is not needed for default reads when it is shorter than a round trip', async () => {
    const { world, agent, until, candidacies } = await idleCluster(7)
    world.network.way = () => 150
    await world.runFor(1000)
    let answers = 0
    for (const name of names)
      void agent(name)
        .read('default')
        .then(() => answers++)
    await until('three answers', () => answers === 3, 1000)
    assert.equal(candidacies(), 0)
  })
})
