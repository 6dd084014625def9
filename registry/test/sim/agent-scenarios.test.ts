/** Failures found by random runs, each reduced to the shortest scenario that shows it. */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { newestFormat } from '../../src/format-versions.ts'
import { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { Ledger } from './agent-ledger.ts'
import { Agents, votersOf } from './agents.ts'
import { nextFormat } from './next-format.ts'
import { World } from './world.ts'

/** Three servers with a leader, all of them voters, and one other agent. */
async function cluster(seed = 1) {
  const world = new World(seed)
  const ledger = new Ledger()
  let failure: Error | undefined
  const fail = (error: Error) => {
    failure ??= error
  }
  const agents = new Agents({ world, ledger, random: new Random(seed), replica: {}, fail })
  world.onHalt = (_name, reason) => fail(reason)
  for (const name of ['s1', 's2', 's3']) agents.add(name, { server: true, expect: name === 's1' ? 3 : 0 })
  agents.add('c1', { server: false, expect: 0 })
  for (const station of agents.stations.values()) {
    agents.start(station.name)
  }
  const until = async (what: string, condition: () => boolean, within: Millis) => {
    const came = await world.runWhile(() => failure === undefined && !condition(), within, 50)
    if (failure !== undefined) throw failure
    assert.ok(came, `waited ${within} ms for: ${what}`)
  }
  const votes = (name: string) => {
    const leader = agents.leader()
    return leader !== undefined && votersOf(leader.life).includes(agents.station(name).id)
  }
  await until(
    'a cluster',
    () => agents.running().every(({ life }) => life.agent.leader() !== '') && votes('s3'),
    15_000,
  )
  const followers = agents.servers().filter(({ name }) => name !== agents.leader()?.name)
  const [follower, other] = followers.map(({ name }) => name) as [string, string]
  return { world, agents, until, votes, follower, other, leader: () => agents.leader()!.name }
}

describe('scenarios of whole agents', () => {
  it('a server that leaves and returns at once is soon a voter again', async () => {
    const { world, agents, until, votes, follower } = await cluster()
    void agents.leave(follower)
    await until('its end', () => !agents.isUp(follower), 5000)
    agents.start(follower)
    await until('its vote', () => agents.station(follower).life !== undefined && votes(follower), 6000)
    await world.runFor(40_000)
    assert.ok(votes(follower))
  })

  it('of three servers each leader leaves as soon as it leads: the last one goes on alone', async () => {
    for (let seed = 1; seed <= byEffort(1, 3); seed++) {
      const { agents, until, leader } = await cluster(seed)
      for (const left of [2, 1]) {
        const name = leader()
        void agents.leave(name)
        await until('its end', () => !agents.isUp(name), 8000)
        const voters = () => agents.leader()?.life.agent.peers().length
        await until('those that are left, with a leader', () => voters() === left, 10_000)
      }
      void agents.request('c1', 'PUT', '/v1/kv/kept', 'yes')
      await until('a key', () => agents.station(leader()).life?.store.kv('kept').value !== undefined, 5000)
    }
  })

  it('agents whose servers all left find the first one that returns, even if it has no address to join', async () => {
    const { world, agents, until } = await cluster()
    for (const { name } of agents.servers()) {
      void agents.leave(name)
      await until(`the end of ${name}`, () => !agents.isUp(name), 8000)
    }
    await world.runFor(60_000)
    const last = agents.servers().find(({ name }) => name === 's3')!
    agents.start(last.name)
    // The agent waits 10 s for the two that are gone, and begins again 20 s later.
    await until('its being followed', () => agents.station('c1').life?.agent.leader() === `${last.host}:8300`, 35_000)
  })

  it('a server that did not answer when it came back is asked again soon', async () => {
    const { world, agents, until, votes, follower, leader } = await cluster()
    void agents.leave(follower)
    await until('its end', () => !agents.isUp(follower), 5000)
    await world.runFor(40_000)
    agents.start(follower)
    const members = () => agents.station(leader()).life!.agent.members('lan')
    await until('news of it', () => members().some(({ name, status }) => name === follower && status === 'alive'), 5000)
    world.nodes.get(follower)!.pausedUntil = world.now + 1300
    await until('its vote', () => votes(follower), 5000)
  })

  it('a server that did not answer when it had moved is asked again soon', async () => {
    const { world, agents, until, follower, leader } = await cluster()
    agents.down(follower, true)
    agents.move(follower)
    world.network.cut(leader(), follower)
    agents.start(follower)
    const { agent } = agents.station(leader()).life!
    const { host } = agents.station(follower)
    await until('news of it', () => agent.members('lan').some(({ address }) => address.host === host), 20_000)
    await world.runFor(1300)
    world.network.heal()
    await until('its new address among those that vote', () => agent.peers().includes(`${host}:8300`), 5000)
  })

  it('an agent soon restores its registrations after its node was deregistered', async () => {
    const { agents, until } = await cluster()
    const { agent, store } = agents.station('c1').life!
    const listed = () =>
      store
        .node('c1')
        .value?.services.map(({ id }) => id)
        .join() ?? 'no node'
    const body = JSON.stringify({ Name: 'web', Port: 80 })
    void agents.request('c1', 'PUT', '/v1/agent/service/register', body)
    await until('its service', () => listed() === 'web', 5000)
    void agents.request('s1', 'PUT', '/v1/catalog/deregister', JSON.stringify({ Node: 'c1' }))
    await until('its absence', () => listed() === 'no node', 5000)
    await until('its return', () => listed() === 'web', 3000)
    assert.equal(agent.local.services().length, 1)
  })

  it('servers that all return at other addresses find each other by gossip, and go on', async () => {
    const { world, agents, until, votes, leader } = await cluster()
    void agents.request('c1', 'PUT', '/v1/kv/kept', 'yes')
    // Until they have saved their members: no other agent could tell this one where they are.
    await world.runFor(6000)
    for (const { name } of agents.servers()) {
      agents.down(name, true)
      agents.move(name)
      world.after(100, () => agents.start(name))
    }
    const addresses = () => agents.servers().map(({ host }) => `${host}:8300`)
    await until('a leader', () => agents.leader() !== undefined, 15_000)
    await until('their votes', () => agents.servers().every(({ name }) => votes(name)), 15_000)
    // Before an agent accepts that another has moved, the old address must have failed, which alone takes 24 s.
    await until(
      'their new addresses in the configuration',
      () => agents.station(leader()).life?.agent.peers().sort().join() === addresses().sort().join(),
      40_000,
    )
    const followed = () => addresses().includes(agents.station('c1').life?.agent.leader() ?? '')
    await until('the other agent', followed, 40_000)
    assert.deepEqual(agents.station(leader()).life?.store.kv('kept').value?.value, Buffer.from('yes'))
  })

  it('a server that lost its disk and its address does not remain a voter', async () => {
    const { world, agents, until, votes, follower, leader } = await cluster(2)
    const former = agents.station(follower).id
    agents.down(follower, true)
    world.nodes.get(follower)!.disk.wipe()
    agents.move(follower)
    // The catalog forgets whose id that was before the new one may be taken in.
    void agents.request(leader(), 'PUT', '/v1/catalog/deregister', JSON.stringify({ Node: follower }))
    await world.runFor(500)
    agents.start(follower)
    await until('its vote', () => agents.station(follower).life !== undefined && votes(follower), 20_000)
    const { life } = agents.station(leader())
    await until('three that vote', () => life !== undefined && votersOf(life).length === 3, 60_000)
    assert.ok(!votersOf(life!).includes(former))
  })

  it('a server leaves and comes back while another is dead for good: those that are left are a majority still', async () => {
    const { agents, until, follower, other, leader } = await cluster()
    void agents.request('c1', 'PUT', '/v1/kv/kept', 'yes')
    const kept = () => agents.station(leader()).life?.store.kv('kept').value !== undefined
    await until('a key', kept, 5000)
    agents.down(other, false)
    // The others do not know yet that one server is dead. If this one left, only one of the two remaining would be alive.
    void agents.leave(follower)
    await until('its end', () => !agents.isUp(follower), 8000)
    agents.start(follower)
    const led = () => agents.leader() !== undefined && agents.station(follower).life?.agent.leader() !== ''
    await until('a leader', led, 30_000)
    void agents.request('c1', 'PUT', '/v1/kv/kept', 'still')
    const value = () => String(agents.station(follower).life?.store.kv('kept').value?.value)
    await until('another value', () => value() === 'still', 30_000)
  })

  it('a dead server is removed from four servers, but not from three', async () => {
    const { world, agents, until, votes, follower, other, leader } = await cluster()
    agents.add('s4', { server: true, expect: 0 })
    agents.start('s4')
    await until('its vote', () => agents.station('s4').life !== undefined && votes('s4'), 10_000)
    agents.down(other, false)
    await until('its end', () => !votes(other), 60_000)
    const status = () =>
      agents
        .station(leader())
        .life!.agent.members('lan')
        .find(({ name }) => name === other)?.status
    assert.equal(status(), 'left')
    agents.down(follower, false)
    await world.runFor(90_000)
    assert.ok(votes(follower))
    for (const name of [other, follower]) agents.start(name)
    await until(
      'all votes',
      () => [other, follower, 's4'].every((name) => agents.station(name).life !== undefined && votes(name)),
      60_000,
    )
  })

  it("an agent's state does not go back when restarted servers do not know their commit index yet", async () => {
    const { world, agents, until, leader } = await cluster()
    const { store } = agents.station('c1').life!
    for (let count = 0; count < 100; count++) {
      void agents.request(leader(), 'PUT', `/v1/kv/k/${count}`, `v${count}`)
      await world.runFor(5)
    }
    const reached = store.index
    const servers = agents.servers().map(({ name }) => name)
    for (const name of servers) agents.down(name, false)
    const disks = (delay: Millis) => {
      for (const name of servers) world.nodes.get(name)!.diskFaults = { delayMin: delay, delayMax: delay, failure: 0 }
    }
    disks(100)
    for (const name of servers) agents.start(name)
    await until('a leader', () => agents.leader() !== undefined, 30_000)
    // It knows what is committed only when an entry of its own is, which takes these disks long.
    disks(3000)
    const progress = () => agents.running().every(({ life }) => life.store.index >= reached)
    await until(
      'its going back, or the servers',
      () => store.index < reached || (agents.leader() !== undefined && progress()),
      40_000,
    )
    assert.ok(store.index >= reached, `it went from ${reached} to ${store.index}`)
  })

  it('a higher level is asked for at an agent that has not seen yet that it rose', async () => {
    const { world, agents, until, leader } = await cluster()
    for (const station of agents.stations.values()) {
      void agents.stop(station.name)
      await until(`the end of ${station.name}`, () => !agents.isUp(station.name), 5000)
      station.formatMax = nextFormat
      agents.start(station.name)
      await until(
        `${station.name} again`,
        () => station.life !== undefined && station.life.agent.leader() !== '',
        10_000,
      )
    }
    const levels = () => agents.running().map(({ life }) => life.store.level)
    const answers: string[] = []
    const raise = (name: string) =>
      void agents
        .request(name, 'PUT', '/v1/rollcall/levels/raise')
        .then((answer) => answers.push(`${answer?.status} ${answer?.text}`))
    await world.runFor(2000)
    for (const { name } of agents.servers()) world.network.cut(name, 'c1')
    raise(leader())
    await until(
      'the level of the servers',
      () => levels().join() === [...Array(3).fill(nextFormat), newestFormat].join(),
      5000,
    )
    world.network.heal()
    raise('c1')
    await until('both answers', () => answers.length === 2, 10_000)
    assert.deepEqual(answers, Array(2).fill(`200 {"Level":${nextFormat}}`))
  })
})
