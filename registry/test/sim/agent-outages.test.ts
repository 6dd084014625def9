/** Times in which the cluster had no leader, as the history of a service shows them. */
import assert from 'node:assert/strict'
import { ServiceHistories } from '../../src/diagnosis/service-history.ts'
import type { Millis } from '../../src/model.ts'
import { openScene } from './agent-scene.ts'

const minute = 60_000

/** A cluster in which `web` has been healthy for five minutes. */
async function cluster(names = ['s1', 's2', 's3']) {
  const scene = openScene(Object.fromEntries(names.map((name) => [name, { server: true, expect: names.length }])))
  const { agents, world, until } = scene
  const start = async () => {
    for (const name of names) agents.start(name)
    await until('a cluster', () => scene.allFollow() && scene.voters('s1') === names.length, 20_000)
    await world.runFor(5000)
  }
  await start()
  void agents.request('s1', 'PUT', '/v1/agent/service/register', '{"Name":"web"}')
  await world.runFor(5 * minute)
  const store = () => agents.station('s1').life!.store
  /** @param at simulated time */
  const conditionAt = (at: Millis) =>
    new ServiceHistories(store(), false)
      .of('web', store().instances('web').value)
      .findLast(({ from }) => from <= 1_700_000_000_000 + at)?.condition
  /** Resolves to the time at which the power failed. */
  const powerCut = async (length: Millis) => {
    const began = world.now
    for (const name of names) agents.down(name, false)
    await world.runFor(length)
    await start()
    return began
  }
  const outages = () => [...store().clusterEvents().value].filter(({ kind }) => kind === 'server-outage')
  return { ...scene, start, store, conditionAt, powerCut, outages }
}

describe('the history of a service', () => {
  it('is unknown during a power cut of all servers, and for at most a minute before it', async () => {
    const { world, conditionAt, powerCut } = await cluster()
    const cut = await powerCut(77_000)
    const times = [cut - minute - 1000, cut, cut + 77_000, world.now]
    assert.deepEqual(times.map(conditionAt), ['answered', 'unknown', 'unknown', 'answered'])
  })

  it('is unknown during each of several power cuts whose events are merged', async () => {
    const { conditionAt, powerCut, outages } = await cluster(['s1'])
    const cuts = []
    for (let round = 0; round < 4; round++) cuts.push(await powerCut(20_000))
    assert.equal(outages().length, 1)
    assert.deepEqual(new Set(cuts.map((cut) => conditionAt(cut + 1000))), new Set(['unknown']))
  })

  it('is unknown while running servers have no quorum', async () => {
    const { world, conditionAt } = await cluster()
    const cut = world.now
    world.network.isBlocked = (_from, channel) => channel === 'rpc'
    await world.runFor(30_000)
    world.network.isBlocked = () => false
    await world.runFor(15_000)
    const times = [cut - 2000, cut + 5000, world.now]
    assert.deepEqual(times.map(conditionAt), ['answered', 'unknown', 'answered'])
  })

  it('has no gap for an ordinary election', async () => {
    const { agents, world, outages } = await cluster()
    const leader = ['s1', 's2', 's3'].find((name) => agents.leads(agents.station(name))) as string
    agents.down(leader, false)
    await world.runFor(30_000)
    agents.start(leader)
    await world.runFor(15_000)
    assert.deepEqual(outages(), [])
  })

  it('needs no Raft writes while the cluster is idle', async () => {
    const { world, store } = await cluster(['s1'])
    const { index } = store()
    await world.runFor(5 * minute)
    assert.equal(store().index, index)
  })

  it('has no gap for a quick restart of the only server', async () => {
    const { agents, world, start, outages } = await cluster(['s1'])
    await world.runFor(30_000)
    void agents.stop('s1')
    await world.runFor(1000)
    await start()
    assert.deepEqual(outages(), [])
  })
})
