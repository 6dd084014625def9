/** Non-voting servers: a rented server that votes, and hosts at home behind a connection that fails. */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { AutopilotStateShape, ClusterStatusShape } from '../../src/api/shapes.ts'
import type { WhatIfShape } from '../../src/api/what-if-shape.ts'
import { openScene, type SceneOptions } from './agent-scene.ts'
import { instancesIn } from './agent-services.ts'
import { type NewStation, votersOf } from './agents.ts'

const voter = (expect = 0): NewStation => ({ server: true, expect })
const replica = (expect = 0): NewStation => ({ server: true, expect, readReplica: true })

function start(stations: Record<string, NewStation>, options: SceneOptions = {}) {
  const scene = openScene(stations, options)
  const { agents, until } = scene
  for (const name of Object.keys(stations)) agents.start(name)
  const life = (name: string) => agents.station(name).life!
  const nameOf = (id: string) => agents.servers().find((each) => each.id === id)?.name ?? id
  /** The Raft configuration on the leader, like `vps (mini nas)`: the voters, then the other servers. */
  const servers = () => {
    const leader = agents.leader()?.life
    if (leader === undefined) return ''
    const others = [...(leader.agent.statistics().raft?.latest_configuration ?? '').matchAll(/Nonvoter ID:(\S+)/g)]
    const names = (ids: string[]) => ids.map(nameOf).sort().join(' ')
    return `${names(votersOf(leader))} (${names(others.map(([, id]) => id!))})`
  }
  const finished = async <T>(what: string, action: Promise<T>): Promise<T> => {
    let isDone = false
    const result = action.finally(() => {
      isDone = true
    })
    await until(what, () => isDone, 15_000)
    return result
  }
  const request = async (name: string, method: string, path: string, body = '') =>
    (await finished(path, agents.request(name, method, path, body)))!
  return {
    ...scene,
    life,
    servers,
    request,
    finished,
    get: async <T>(name: string, path: string): Promise<T> => JSON.parse((await request(name, 'GET', path)).text),
    untilServers: (expected: string) => until(`the servers ${expected}`, () => servers() === expected, 60_000),
    inDns: (at: string) =>
      (agents.ask(at, 'web.service.consul.', 'SRV')?.answers ?? [])
        .flatMap(({ data }) => (data.type === 'SRV' ? [data.target[0]] : []))
        .sort()
        .join(' '),
    restart: async (name: string, readReplica = agents.station(name).readReplica) => {
      await finished(`the stop of ${name}`, agents.stop(name))
      agents.station(name).readReplica = readReplica
      agents.start(name)
      await until(`the start of ${name}`, () => agents.station(name).life !== undefined, 5000)
    },
  }
}

/** Each host has an instance of `web`. No host at home has the address of `vps` in its options. */
async function vpsAndHome(options: SceneOptions = {}) {
  const scene = start(
    { vps: voter(1), nas: { ...replica(), joins: ['mini'] }, mini: { ...replica(), joins: ['nas'] } },
    options,
  )
  const { world, until, untilServers, request, inDns } = scene
  await untilServers('vps (mini nas)')
  for (const name of ['vps', 'nas', 'mini']) await request(name, 'PUT', '/v1/agent/service/register', '{"Name":"web"}')
  await until('all instances', () => inDns('nas') === 'mini nas vps', 10_000)
  await world.runFor(15_000)
  const cutHome = async () => {
    world.network.partition([['vps'], ['nas', 'mini']])
    const haveFailed = () => instancesIn(scene.life('vps').store, 'web').length === 1
    await until('only the instance on vps', () => inDns('vps') === 'vps' && haveFailed(), 20_000)
  }
  const healHome = async () => {
    world.network.heal()
    await until('all instances', () => inDns('vps') === 'mini nas vps' && scene.allFollow(), 90_000)
    await untilServers('vps (mini nas)')
    await scene.put('back', 'nas')
  }
  return { ...scene, cutHome, healHome }
}

describe('read replicas whose connection is down', () => {
  it('answer names, also after a restart, while the voter accepts writes and keeps them in the cluster', async () => {
    const { world, put, has, inDns, servers, restart, cutHome, healHome, until } = await vpsAndHome()
    await cutHome()
    await put('during', 'vps')
    assert.equal(inDns('nas'), 'mini nas')
    await restart('nas')
    await restart('vps')
    await world.runFor(180_000)
    assert.equal(inDns('nas'), 'mini nas')
    assert.equal(inDns('vps'), 'vps')
    assert.equal(servers(), 'vps (mini nas)')
    await put('later', 'vps')
    await healHome()
    await until('the missed writes', () => has('nas', 'during') && has('mini', 'later'), 5000)
  })

  it('leave the cluster healthy, and are not counted as voters in status and what-if', async () => {
    const { world, get, request, cutHome } = await vpsAndHome()
    const writes = async (host: string) =>
      (await get<WhatIfShape>('nas', `/v1/rollcall/what-if?host=${host}`)).Consequences.find(
        ({ Topic }) => Topic === 'writes',
      )?.Text
    const status = async (at: string) => {
      const { Servers, Problems } = await get<ClusterStatusShape>(at, '/v1/rollcall/status')
      return { Servers, Problems: Problems.map(({ Title, Detail }) => `${Title.replace(/ \(for .*/, '')}: ${Detail}`) }
    }
    const before = { status: await status('vps'), withoutMini: await writes('mini'), withoutVps: await writes('vps') }
    await cutHome()
    await world.runFor(10_000)
    assert.equal((await request('vps', 'GET', '/v1/operator/autopilot/health')).status, 200)
    const state = await get<AutopilotStateShape>('vps', '/v1/operator/autopilot/state')
    const rows = Object.values(state.Servers).map((each) => [each.Name, each.NodeType, each.ReadReplica, each.Healthy])
    assert.deepEqual(rows.sort(), [
      ['mini', 'read-replica', true, false],
      ['nas', 'read-replica', true, false],
      ['vps', 'voter', false, true],
    ])
    assert.deepEqual([state.Healthy, state.Voters.length, state.ReadReplicas?.length], [true, 1, 2])
    matchSnapshot({ before, onVps: await status('vps'), atHome: await status('nas') })
  })

  it('are removed by force-leave, and come back automatically', async () => {
    const { request, untilServers, cutHome, healHome } = await vpsAndHome()
    await cutHome()
    await request('vps', 'PUT', '/v1/agent/force-leave/nas?prune')
    await untilServers('vps (mini)')
    await healHome()
  })

  it('are removed when gossip forgets them, and come back automatically, also after a restart', async () => {
    const scene = await vpsAndHome({
      gossip: { lan: { failedReapTimeout: 60_000 }, wan: { failedReapTimeout: 60_000 } },
    })
    const { world, life, restart, untilServers, cutHome, healHome } = scene
    await cutHome()
    await world.runFor(150_000)
    await untilServers('vps ()')
    assert.equal(life('nas').agent.members('lan').length, 2)
    for (const name of ['nas', 'mini']) await restart(name)
    await world.runFor(200_000)
    await healHome()
  })
})

describe('a read replica', () => {
  it('is removed when it leaves', async () => {
    const { agents, finished, untilServers } = await vpsAndHome()
    await finished('the leave', agents.leave('mini'))
    await untilServers('vps (nas)')
  })

  it('is named in a warning when the only voter leaves, and follows that voter again when it returns', async () => {
    const { agents, world, finished, said, healHome } = await vpsAndHome()
    await finished('the leave', agents.leave('vps'))
    assert.equal(said(/recover -non-voter.*\[leave-incomplete\]/).length, 1)
    await world.runFor(60_000)
    agents.station('vps').joins = []
    agents.start('vps')
    await healHome()
  })

  it('replaces its damaged log, although the cluster has a single voter', async () => {
    const { agents, world, said, healHome } = await vpsAndHome()
    agents.down('nas', false)
    assert.ok(world.nodes.get('nas')!.disk.rot())
    agents.start('nas')
    await world.runFor(1000)
    assert.equal(said(/the Raft log is damaged/).length, 1)
    await healHome()
  })

  it('keeps a voter that lost its disk from creating an empty cluster', async () => {
    const { agents, world, wipe, clusterOf } = await vpsAndHome()
    wipe('vps')
    agents.start('vps')
    await world.runFor(60_000)
    assert.equal(clusterOf('vps'), '')
  })

  it('is not counted by -bootstrap-expect', async () => {
    const { agents, world, clusters, untilServers } = start({ a: replica(3), b: voter(3), c: voter(3), d: replica() })
    await world.runFor(60_000)
    assert.equal(clusters().size, 0)
    agents.add('e', voter(3))
    agents.start('e')
    await untilServers('b c e (a d)')
  })

  it('does not create a cluster, and logs why', async () => {
    const { world, clusters, said, get } = start({ solo: replica(1) })
    await world.runFor(30_000)
    assert.equal(clusters().size, 0)
    assert.equal(said(/the first server of a cluster must vote/).length, 1)
    assert.match((await get<ClusterStatusShape>('solo', '/v1/rollcall/status')).Summary, /-read-replica.*solo/)
  })

  it('does not replace a dead voter', async () => {
    const { agents, world, servers, untilServers } = start({ a: voter(3), b: voter(3), c: voter(3), r: replica() })
    await untilServers('a b c (r)')
    agents.down('b', true)
    await world.runFor(120_000)
    assert.equal(servers(), 'a b c (r)')
  })
})

describe('a voter that restarts with -read-replica', () => {
  for (const seed of byEffort([1], [1, 2, 3])) {
    it(`is demoted, and is promoted again without the flag (seed ${seed})`, async () => {
      const { life, restart, untilServers, put } = start({ a: voter(3), b: voter(3), c: voter(3) }, { seed })
      const meta = () => life('c').store.node('a').value?.services[0]?.meta?.non_voter
      await untilServers('a b c ()')
      await restart('a', true)
      await untilServers('b c (a)')
      await restart('b', true)
      await untilServers('c (a b)')
      await put('alone', 'a')
      assert.equal(meta(), 'true')
      await restart('a', false)
      await untilServers('a c (b)')
      assert.equal(meta(), 'false')
    })
  }

  it('keeps the last vote, and transfers leadership when another server votes', async () => {
    const { world, restart, servers, untilServers, put, get, said } = await vpsAndHome()
    await restart('vps', true)
    await world.runFor(60_000)
    assert.equal(servers(), 'vps (mini nas)')
    await put('kept', 'mini')
    const { Problems } = await get<ClusterStatusShape>('nas', '/v1/rollcall/status')
    matchSnapshot(Problems.map(({ Title, Detail }) => `${Title}: ${Detail}`))
    await restart('nas', false)
    await untilServers('nas (mini vps)')
    assert.equal(said(/transferring leadership to/).length, 1)
  })

  it('keeps its vote while the other voters have no quorum', async () => {
    const { agents, world, restart, servers, untilServers, put } = start({ a: voter(3), b: voter(3), c: voter(3) })
    await untilServers('a b c ()')
    await world.runFor(5000)
    agents.down('b', true)
    await restart('a', true)
    await world.runFor(90_000)
    assert.equal(servers(), 'a b c ()')
    await put('needed', 'a')
    agents.start('b')
    await untilServers('b c (a)')
  })

  it('keeps its vote if all voters have the flag', async () => {
    const { agents, world, servers, untilServers } = start({ a: voter(3), b: voter(3), c: voter(3) })
    await untilServers('a b c ()')
    await world.runFor(5000)
    for (const station of agents.servers()) {
      agents.down(station.name, true)
      station.readReplica = true
    }
    for (const { name } of agents.servers()) agents.start(name)
    await world.runFor(90_000)
    assert.equal(servers(), 'a b c ()')
  })
})
