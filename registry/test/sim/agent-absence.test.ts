/** Hosts whose rows in the catalog nobody keeps true: they stay off after a power cut, or run and reach no server. */

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { ChangeTimes, clusterStateSteps } from '../../src/diagnosis/cluster-state.ts'
import { hostAddress } from '../../src/diagnosis/links.ts'
import { plainText } from '../../src/diagnosis/plain-text.ts'
import { clusterProblems } from '../../src/diagnosis/problems/problems.ts'
import { completed } from '../completed.ts'
import { openScene } from './agent-scene.ts'
import { instancesIn } from './agent-services.ts'

/** Three servers and some other agents, each with an instance of `web`. */
async function cluster(clients = ['c1']) {
  const scene = openScene({
    ...Object.fromEntries(['s1', 's2', 's3'].map((name) => [name, { server: true, expect: 3 }])),
    ...Object.fromEntries(clients.map((name) => [name, { server: false, expect: 0 }])),
  })
  const { agents, world, until } = scene
  const names = [...agents.stations.keys()]
  for (const name of names) agents.start(name)
  await until('a cluster', () => scene.allFollow() && scene.voters('s1') === 3, 20_000)
  for (const name of names) void agents.request(name, 'PUT', '/v1/agent/service/register', '{"Name":"web","Port":80}')
  const agent = (name: string) => agents.station(name).life!.agent
  const inDns = (at = 's1') =>
    (agents.ask(at, 'web.service.consul.', 'SRV')?.answers ?? [])
      .flatMap(({ data }) => (data.type === 'SRV' ? [data.target[0]] : []))
      .sort()
      .join(' ')
  await world.runFor(6000)
  assert.equal(inDns(), names.toSorted().join(' '))
  const problems = (at = 's1') =>
    clusterProblems(completed(clusterStateSteps(agent(at))), new ChangeTimes(agent(at).view), 0)
  const powerCut = async (back: readonly string[]) => {
    for (const name of names) agents.down(name, false)
    for (const name of back) agents.start(name)
    await until('a leader', () => agents.leader() !== undefined, 15_000)
  }
  /** Gossip goes on. */
  const cutOff = (...cut: string[]) => {
    world.network.isBlocked = (from, channel) => channel === 'rpc' && cut.includes(from)
  }
  return { ...scene, cutOff, agent, inDns, problems, powerCut }
}

describe('after a power cut of all hosts', () => {
  it('those that stay off leave DNS within seconds, stay known as failed, and come back by themselves', async () => {
    const { agents, world, until, agent, inDns, problems, powerCut } = await cluster()
    await powerCut(['s1', 's2'])
    const hasOnlyRunningHosts = (at: string) => inDns(at) === 's1 s2' && instancesIn(agent(at).view, 'web').length === 2
    await until('the hosts that run, alone', () => ['s1', 's2'].every(hasOnlyRunningHosts), 6000)
    const expectFailed = () => {
      for (const at of ['s1', 's2']) {
        const members = agent(at).members('lan')
        assert.equal(
          members.map(({ name, status }) => `${name} ${status}`).join(),
          'c1 failed,s1 alive,s2 alive,s3 failed',
        )
        assert.deepEqual(
          problems(at).map(({ host }) => host),
          ['c1', 's3'],
        )
      }
    }
    expectFailed()
    await powerCut(['s1', 's2'])
    await world.runFor(130_000)
    expectFailed()
    for (const name of ['s3', 'c1']) agents.start(name)
    await until('all hosts', () => inDns() === 'c1 s1 s2 s3' && problems().length === 0, 5000)
  })

  it('a host that is a few seconds slower has never failed', async () => {
    const { agents, world, said, powerCut } = await cluster()
    await powerCut(['s1', 's2'])
    await world.runFor(3000)
    for (const name of ['s3', 'c1']) agents.start(name)
    await world.runFor(10_000)
    assert.deepEqual(said(/marking health critical/), [])
  })
})

describe('in a cluster that runs', () => {
  it('restarts of each leader in turn make no host fail', async () => {
    const { agents, world, until, said } = await cluster()
    for (let turn = 0; turn < 4; turn++) {
      await until('a leader', () => agents.leader() !== undefined, 10_000)
      const { name } = agents.leader()!
      agents.down(name, true)
      agents.start(name)
      await world.runFor(10_000)
    }
    assert.deepEqual(said(/marking health critical/), [])
  })
})

describe('an agent that runs and reaches no server', () => {
  it('has its instances out of DNS after a minute, also when it or the leader starts again, until it writes again', async () => {
    const { agents, world, until, inDns, problems, cutOff } = await cluster()
    cutOff('c1')
    await world.runFor(55_000)
    assert.equal(inDns(), 'c1 s1 s2 s3')
    await until('its instance to leave', () => inDns() === 's1 s2 s3', 15_000)
    assert.deepEqual(
      problems().map(({ id }) => id),
      [`unsynced/${hostAddress('c1')}`],
    )
    matchSnapshot(problems().map(({ title, detail }) => `${plainText(title)}: ${plainText(detail)}`))
    for (const name of ['c1', agents.leader()!.name]) {
      agents.down(name, true)
      agents.start(name)
    }
    await world.runFor(10_000)
    assert.equal(inDns(), 's1 s2 s3')
    cutOff()
    await until('its return', () => inDns() === 'c1 s1 s2 s3' && problems().length === 0, 5000)
  })

  it('is named, and stays in DNS, when the others reach none either', async () => {
    const { world, inDns, problems, cutOff } = await cluster(['c1', 'c2'])
    cutOff('c1', 'c2')
    await world.runFor(80_000)
    assert.equal(inDns(), 'c1 c2 s1 s2 s3')
    assert.deepEqual(
      problems().map(({ host }) => host),
      ['c1', 'c2'],
    )
  })

  it('stays in DNS when there was no leader for minutes', async () => {
    const { world, until, agent, problems, allFollow, cutOff } = await cluster()
    const checkIndexes = () => ['s1', 's2', 's3', 'c1'].map((name) => agent('s1').view.nodeChecks(name).index)
    const before = checkIndexes()
    cutOff('s1', 's2', 's3')
    await world.runFor(100_000)
    cutOff()
    await until('a leader', allFollow, 10_000)
    await world.runFor(35_000)
    assert.deepEqual([checkIndexes(), problems()], [before, []])
  })
})
