/** Agents that are kept out: `status` gives the true reason, and the problem ends when its advice is followed. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { Agent } from '../../src/agent/agent.ts'
import type { ClusterStatusShape } from '../../src/api/shapes.ts'
import { clusterStatusSteps } from '../../src/diagnosis/cluster-status.ts'
import { hostAddress } from '../../src/diagnosis/links.ts'
import { Random } from '../../src/io/random.ts'
import { hasCode } from '../../src/lib/message-codes.ts'
import { Ledger } from './agent-ledger.ts'
import { openScene, type Scene } from './agent-scene.ts'
import { Agents, type Place } from './agents.ts'

const server = { server: true, expect: 3 }
const servers = { s1: server, s2: server, s3: server }
const agentOf = (agents: Agents, name: string): Agent => agents.station(name).life!.agent

function status(agents: Agents, name: string): ClusterStatusShape {
  const clock = { now: () => 0, wall: () => 0 }
  return [...clusterStatusSteps(agentOf(agents, name), { clock })].at(-1) as ClusterStatusShape
}

/** A line for each problem. */
const problems = (agents: Agents, name: string): string =>
  status(agents, name)
    .Problems.map(({ Title, Detail, Next }) => `${Title} | ${Detail} | ${Next.Node}> ${Next.Command}`)
    .join('\n')

/** The id and the next step of each problem. */
const steps = (agents: Agents, name: string): string[] =>
  status(agents, name).Problems.map(({ ID, Next }) => `${ID} ${Next.Node}> ${Next.Command}`)

const untilSilent = ({ until }: Scene, ...all: Agents[]) =>
  until(
    'no problem anywhere',
    () =>
      all.every((agents) => [...agents.stations.values()].every(({ name, life }) => life && !problems(agents, name))),
    240_000,
  )

async function begun(scene: Scene): Promise<Scene> {
  for (const name of scene.agents.stations.keys()) scene.agents.start(name)
  await scene.until('a cluster', () => scene.allFollow() && scene.voters('s1') === 3, 20_000)
  await scene.world.runFor(6_000)
  return scene
}

/** One server that is a cluster of its own, beside those of the scene. Its datacenter may change between its starts. */
function loneServer({ world }: Scene, name: string, place: Place, expect = 1): Agents {
  const agents = new Agents({
    world,
    ledger: new Ledger(),
    random: new Random(7),
    replica: {},
    fail: assert.ifError,
    place,
  })
  agents.add(name, { server: true, expect })
  agents.start(name)
  return agents
}

/** Resolves to the error of the join; '' if it succeeds. */
async function join(scene: Scene, agent: Agent, address: string, pool: 'lan' | 'wan'): Promise<string> {
  let outcome: string | undefined
  agent.join([address], pool).then(
    () => (outcome = ''),
    (error: Error) => (outcome = error.message),
  )
  await scene.until('the end of the join', () => outcome !== undefined, 40_000)
  // The first frame finds the connection to a former process.
  return outcome?.includes('was lost') ? join(scene, agent, address, pool) : (outcome as string)
}

describe('a host that missed a change of the gossip key', () => {
  it('says so alone, as do its requests and the other hosts, until it has the key', async () => {
    const [first, second] = [1, 2].map((byte) => Buffer.alloc(32, byte).toString('base64')) as [string, string]
    let key = first
    const scene = await begun(openScene({ ...servers, c1: { server: false, expect: 0 } }, { encrypt: () => ({ key }) }))
    const { agents, world, until } = scene
    const absent = ['s3', 'c1']
    for (const name of absent) agents.down(name, true)
    await world.runFor(120_000)
    for (const [method, body] of [
      ['POST', second],
      ['PUT', second],
      ['DELETE', first],
    ] as const) {
      const answer = agents.request('s1', method, '/v1/operator/keyring', JSON.stringify({ Key: body }))
      await world.runFor(13_000)
      assert.equal((await answer)?.status, 200)
    }
    await world.runFor(60_000)
    key = second
    agents.start('c1')
    await world.runFor(500)
    const answer = agents.request('c1', 'GET', '/v1/kv/a')
    await world.runFor(8_000)
    assertMentions(
      (await answer)?.text ?? '',
      /^No cluster leader: this agent\b/,
      /10\.0\.0\.\d:8301/,
      'No installed keys',
    )
    // These two let each other in.
    agents.start('s3')
    await world.runFor(2_000)
    assert.equal(scene.said(/-encrypt.*serf\/local\.keyring.*serf\/remote\.keyring/).length, 1)
    assert.deepEqual(steps(agents, 's3'), ['refused-10.0.0.1:8301 10.0.0.1> registry keyring -list'])
    matchSnapshot(problems(agents, 's3'))
    const isRefused = () => steps(agents, 's1').includes(`silent/${hostAddress('s3')} s3> registry status`)
    const problemOfS3 = () => status(agents, 's1').Problems.find(({ ID }) => ID === `silent/${hostAddress('s3')}`)
    await until('the reason on the others', isRefused, 300_000)
    matchSnapshot([problemOfS3()?.Title, problemOfS3()?.Detail])

    for (const name of absent) agents.down(name, true)
    await until('silence', () => problemOfS3() !== undefined && !isRefused(), 300_000)
    for (const name of absent) {
      const disk = world.nodes.get(name)!.disk.open()
      for (const file of ['local', 'remote']) await disk.remove(`serf/${file}.keyring`)
      agents.start(name)
    }
    await untilSilent(scene, agents)
  })
})

describe('a host with another datacenter', () => {
  it('has the words of the log, as have the others, until it is started with theirs', async () => {
    const place = { datacenter: 'dc1', network: '10.1', wan: [] }
    const scene = await begun(openScene(servers))
    const other = loneServer(scene, 's4', place, 0)
    await scene.world.runFor(100)
    await join(scene, agentOf(other, 's4'), '10.0.0.1', 'lan')
    await scene.world.runFor(30_000)
    const restart = async (datacenter: string) => {
      other.down('s4', true)
      await scene.world.runFor(10_000)
      place.datacenter = datacenter
      other.start('s4')
    }
    await restart('home')
    await scene.world.runFor(2_000)
    // The first join may miss s1; the next one follows after five seconds.
    await scene.until(
      'a refusal by s1',
      () => scene.said(/ s1 \[warn\] serf: .*"home".*\[other-datacenter\]/).length > 0,
      5_000,
    )
    assert.match(steps(other, 's4').join('\n'), /^refused-\S+ \S+> registry members$/)
    assert.deepEqual(steps(scene.agents, 's1'), [`silent/${hostAddress('s4')} s4> registry status`])
    const texts = [problems(other, 's4').replaceAll(/10\.0\.0\.\d/g, 'SERVER'), problems(scene.agents, 's1')]
    for (const text of texts) assertMentions(text, '"home"', '[other-datacenter]', '-datacenter=dc1')
    assert.ok(hasCode(texts[0] ?? '', 'other-datacenter'), texts[0])
    matchSnapshot(texts)
    await restart('dc1')
    await untilSilent(scene, scene.agents, other)
  })

  it('is not told to wait for more servers when it is new, and a join typed by mistake leaves no problem in a cluster', async () => {
    const scene = await begun(openScene(servers))
    const other = loneServer(scene, 'x1', { datacenter: 'cd1', network: '10.1', wan: [] }, 3)
    await scene.world.runFor(100)
    await join(scene, agentOf(other, 'x1'), '10.0.0.1', 'lan')
    assert.deepEqual(steps(other, 'x1'), ['refused-10.0.0.1:8301 10.0.0.1> registry members'])
    matchSnapshot(status(other, 'x1').Headline)
    assertMentions(problems(other, 'x1'), '"cd1"', '[other-datacenter]')
    assert.match(await join(scene, agentOf(scene.agents, 's1'), '10.1.0.1', 'lan'), /\[other-datacenter\]/)
    assert.equal(problems(scene.agents, 's1'), '')
  })
})

describe('machines made from one image', () => {
  const copy = ({ world }: Scene, from: string, to: string) => {
    const { disk } = world.nodes.get(from)!
    for (const file of disk.files()) world.nodes.get(to)!.disk.poke(file, disk.peek(file)!)
  }

  it('take ids of their own and begin a cluster, if the image has no log', async () => {
    const scene = openScene(servers)
    const { agents, world } = scene
    agents.start('s1')
    await world.runFor(1_000)
    agents.down('s1', true)
    for (const name of ['s2', 's3']) copy(scene, 's1', name)
    await begun(scene)
    assert.equal(new Set(agents.servers().map(({ id }) => id)).size, 3)
    await untilSilent(scene, agents)
  })

  it('keep the id of a server that has a log, and say what to delete', async () => {
    const scene = await begun(openScene(servers, { severalClusters: true }))
    const { agents, world } = scene
    agents.add('s4', server)
    copy(scene, 's3', 's4')
    world.network.isBlocked = (from, channel) => from === 's4' && channel === 'rpc'
    agents.start('s4')
    await world.runFor(150_000)
    assert.equal(agents.station('s4').id, agents.station('s3').id)
    assert.match(steps(agents, 's4').join('\n'), /^refused-\S+ \S+> registry members -detailed$/)
    assertMentions(problems(agents, 's4'), '"s3"', '[duplicate-node-id ', 'node.json', 'raft/')
    agents.down('s4', true)
    const { disk } = world.nodes.get('s4')!
    for (const file of disk.files().filter((each) => /^(node\.json|raft\/)/.test(each))) await disk.open().remove(file)
    world.network.isBlocked = () => false
    agents.start('s4')
    await untilSilent(scene, agents)
  })
})

describe('datacenters', () => {
  /** The scene's dc1, joined by `x1` of dc2. */
  async function two() {
    const scene = await begun(openScene(servers, { severalClusters: true }))
    const dc2 = loneServer(scene, 'x1', { datacenter: 'dc2', network: '10.2', wan: ['10.0.0.1:8302'] })
    await scene.world.runFor(10_000)
    const wanOf = (agents: Agents, name: string) =>
      agentOf(agents, name)
        .members('wan')
        .flatMap((member) => (member.status === 'alive' ? [member.name] : []))
        .join()
    return { scene, dc2, wanOf }
  }

  it('a second cluster of one name is not joined, from whichever side', async () => {
    const { scene, dc2, wanOf } = await two()
    const place = { datacenter: 'dc1', network: '10.3', wan: [] }
    const twin = loneServer(scene, 'b1', place)
    await scene.world.runFor(10_000)
    const [b1, x1, s1] = [agentOf(twin, 'b1'), agentOf(dc2, 'x1'), agentOf(scene.agents, 's1')]
    for (const [agent, address] of [
      [x1, '10.3.0.1'],
      [s1, '10.3.0.1'],
      [b1, '10.2.0.1'],
      [b1, '10.0.0.1'],
    ] as const) {
      assertMentions(await join(scene, agent, address, 'wan'), 'two clusters', 'dc1', '-datacenter')
    }
    await scene.world.runFor(70_000)
    assert.deepEqual([wanOf(twin, 'b1'), wanOf(dc2, 'x1')], ['b1.dc1', 's1.dc1,s2.dc1,s3.dc1,x1.dc2'])
    assert.match(steps(twin, 'b1').join('\n'), /^refused-\S+ \S+> registry members -wan$/)
    assertMentions(problems(twin, 'b1'), 'two clusters', 'dc1')
    twin.down('b1', true)
    place.datacenter = 'dc3'
    twin.start('b1')
    await scene.world.runFor(5_000)
    assert.equal(await join(scene, agentOf(twin, 'b1'), '10.2.0.1', 'wan'), '')
    await untilSilent(scene, scene.agents, dc2, twin)
  })

  it('two that came into the pool before one had a cluster are named everywhere, until one is renamed', async () => {
    const { scene, dc2 } = await two()
    const place = { datacenter: 'dc1', network: '10.3', wan: ['10.2.0.1:8302'] }
    const twin = loneServer(scene, 'b1', place, 0)
    await scene.world.runFor(100)
    await join(scene, agentOf(twin, 'b1'), '10.2.0.1', 'wan')
    await scene.world.runFor(40_000)
    for (const [agents, name] of [
      [twin, 'b1'],
      [scene.agents, 's2'],
    ] as const) {
      assert.deepEqual(steps(agents, name), ['namesakes-dc1 > registry members -wan'])
      assertMentions(problems(agents, name), 'b1.dc1', '10.3.0.1:8302', /s\d\.dc1/)
    }
    matchSnapshot(
      problems(twin, 'b1')
        .replace(/s\d\.dc1/, 'SERVER')
        .replace(/10\.0\.0\.\d/, 'ADDRESS'),
    )
    twin.down('b1', true)
    place.datacenter = 'dc3'
    twin.start('b1')
    await untilSilent(scene, scene.agents, dc2)
  })

  it('a recovered cluster comes back into the pool at once', async () => {
    const { scene, dc2 } = await two()
    const { agents, world, until } = scene
    const before = scene.clusterOf('s1')
    for (const name of agents.stations.keys()) agents.down(name, true)
    world.nodes.get('s1')!.disk.poke('raft/peers.json', Buffer.from('["10.0.0.1:8300"]'))
    agents.start('s1')
    await until('a leader', () => scene.follows('s1'), 10_000)
    assert.notEqual(scene.clusterOf('s1'), before)
    assert.equal(await join(scene, agentOf(agents, 's1'), '10.2.0.1', 'wan'), '')
    assert.equal(await join(scene, agentOf(dc2, 'x1'), '10.0.0.1', 'wan'), '')
  })

  it('one that cannot be reached is one problem, until it is back or forced to leave', async () => {
    const { scene, dc2 } = await two()
    const { agents, world, until } = scene
    const isLost = () => steps(agents, 's1').join() === 'datacenter-dc2 > registry members -wan'
    world.network.partition([['s1', 's2', 's3'], ['x1']])
    await until('the problem', isLost, 240_000)
    assertMentions(problems(agents, 's1'), 'registry force-leave x1.dc2')
    matchSnapshot(problems(agents, 's1'))
    world.network.heal()
    await untilSilent(scene, agents, dc2)
    dc2.down('x1', true)
    await until('the problem', isLost, 240_000)
    void agentOf(agents, 's1').forceLeave('x1.dc2', false)
    await untilSilent(scene, agents)
  })
})
