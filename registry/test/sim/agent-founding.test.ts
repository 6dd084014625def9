/** A server that may bootstrap alone, and others with its address: whatever the order of their starts, they form one cluster. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { openScene } from './agent-scene.ts'

/** s1 bootstraps alone (`-bootstrap-expect=1`), the others join; each has `-retry-join` with all other servers. */
function place(servers = ['s1', 's2', 's3'], observers: string[] = []) {
  return openScene({
    ...Object.fromEntries(servers.map((name) => [name, { server: true, expect: name === 's1' ? 1 : 0 }])),
    ...Object.fromEntries(observers.map((name) => [name, { server: false, expect: 0 }])),
  })
}

async function three() {
  const placed = place()
  for (const name of placed.agents.stations.keys()) placed.agents.start(name)
  await placed.until('a cluster of three', () => placed.allFollow(), 30_000)
  await placed.until('its voters', () => placed.agents.leader()?.life.agent.peers().length === 3, 30_000)
  await placed.put('kept')
  return placed
}

describe('the first server, wiped', () => {
  it('returns into its cluster, though its first attempts to join find no other agent', async () => {
    for (const cut of [50, 20_000]) {
      const { world, agents, until, allFollow, has, wipe } = await three()
      wipe('s1')
      agents.move('s1')
      world.network.partition([['s1'], ['s2', 's3']])
      agents.start('s1')
      await world.runFor(cut)
      world.network.heal()
      await until('one cluster', allFollow, 60_000)
      await until('the key at s1', () => has('s1', 'kept'), 10_000)
    }
  })

  it('waits for the others when it starts first after a power failure of all servers', async () => {
    const { world, agents, until, clusters, allFollow, has, wipe } = await three()
    for (const name of ['s2', 's3']) agents.down(name, false)
    wipe('s1')
    agents.start('s1')
    await world.runFor(30_000)
    assert.equal(clusters().size, 0)
    for (const name of ['s2', 's3']) agents.start(name)
    await until('one cluster', allFollow, 60_000)
    await until('the key at s1', () => has('s1', 'kept'), 10_000)
  })

  it('waits for servers that other agents report as failed', async () => {
    const { world, agents, until, clusters, allFollow, has, put, wipe } = place(['s1', 's2', 's3'], ['c1'])
    for (const name of agents.stations.keys()) agents.start(name)
    await until('a cluster of three', () => allFollow() && agents.leader()?.life.agent.peers().length === 3, 30_000)
    await put('kept')
    for (const name of ['s2', 's3']) agents.down(name, false)
    await world.runFor(30_000)
    wipe('s1')
    agents.start('s1')
    // Only the observer is running.
    await until('its company', () => agents.station('s1').life?.agent.members('lan').length === 4, 60_000)
    await world.runFor(10_000)
    assert.equal(clusters().size, 1, 'that of the observer')
    assert.equal(agents.station('s1').life?.agent.identity.cluster, '')
    for (const name of ['s2', 's3']) agents.start(name)
    await until('one cluster', allFollow, 60_000)
    await until('the key at s1', () => has('s1', 'kept'), 10_000)
  })
})

describe('the first server of a new cluster', () => {
  it('listens for three seconds when it has no addresses of other servers, and bootstraps', async () => {
    const { world, agents, until, follows } = place(['s1'])
    agents.start('s1')
    await world.runFor(2900)
    assert.equal(follows('s1'), false)
    await until('a leader', () => follows('s1'), 500)
  })

  it('bootstraps as soon as the others report that they have no cluster either', async () => {
    const { agents, until, allFollow } = place()
    for (const name of agents.stations.keys()) agents.start(name)
    await until('a cluster', allFollow, 10_000)
  })

  it('waits a minute for servers that do not exist yet, logs the reason, and bootstraps', async () => {
    const { world, agents, until, follows, said } = place()
    agents.start('s1')
    await world.runFor(55_000)
    assert.equal(follows('s1'), false)
    const [line, ...more] = said(/ consul: .*-retry-join/)
    assertMentions(line, '10.0.0.2:8301', '10.0.0.3:8301', 60)
    matchSnapshot(line?.split(' consul: ')[1])
    assert.deepEqual(more, [])
    await until('a leader', () => follows('s1'), 15_000)
  })
})
