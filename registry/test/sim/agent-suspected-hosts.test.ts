/** DNS avoids the instances on a host that has stopped responding, long before the catalog marks the host as failed. */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { type Millis, serfHealthId } from '../../src/model.ts'
import { openScene, type SceneOptions } from './agent-scene.ts'

const servers = ['s1', 's2', 's3']
const hosts = [...servers, 'o1', 'o2']
const seeds = Array.from({ length: byEffort(1, 10) }, (_, at) => at + 1)

/** Three servers and two observers. Each host has an instance of `web`, and the only instance of `only-HOST`. */
async function cluster(options: SceneOptions = {}) {
  const joining = { server: true, expect: 0, joins: ['s1'] }
  const observer = { ...joining, server: false }
  const stations = { s1: { server: true, expect: 1, joins: [] }, s2: joining, s3: joining, o1: observer, o2: observer }
  const scene = openScene(stations, options)
  const { agents, world } = scene
  for (const name of hosts) agents.start(name)
  await scene.until('three voters', () => scene.allFollow() && scene.voters('s1') === 3, 30_000)
  for (const name of hosts) {
    for (const Name of ['web', `only-${name}`])
      void agents.request(name, 'PUT', '/v1/agent/service/register', JSON.stringify({ Name, Port: 8080 }))
  }
  const life = (name: string) => agents.station(name).life!
  const addresses = (at: string, service = 'web') =>
    agents.ask(at, `${service}.service.consul`, 'A')!.answers.map(({ data }) => (data.type === 'A' ? data.address : ''))
  await scene.until('all instances', () => hosts.every((name) => addresses(name).length === hosts.length), 10_000)
  await world.runFor(3_000 + 37 * (options.seed ?? 0))
  const leader = agents.leader()!.name
  return {
    ...scene,
    leader,
    follower: servers.findLast((name) => name !== leader)!,
    addresses,
    suspects: (at: string) => [...life(at).agent.suspects.hosts].sort(),
    answersWith: (at: string, host: string) => addresses(at).includes(agents.station(host).host),
    hasFailed: (at: string, host: string) =>
      life(at)
        .store.nodeChecks(host)
        .value.some(({ id, status }) => id === serfHealthId && status === 'critical'),
    pause(name: string, duration: Millis) {
      world.nodes.get(name)!.pausedUntil = world.now + duration
    },
    /** The simulated time until the condition holds. */
    async timeUntil(condition: () => boolean): Promise<Millis> {
      const begun = world.now
      assert.ok(await world.runWhile(() => !condition(), 40_000, 20), 'the condition never held')
      return world.now - begun
    },
  }
}

const without = (host: string) => hosts.filter((name) => name !== host)

describe('an instance on a frozen host', () => {
  for (const seed of seeds) {
    for (const role of ['follower', 'leader'] as const) {
      it(`leaves DNS within about two seconds on a ${role}, and stays out until the host has failed (seed ${seed})`, async () => {
        const scene = await cluster({ seed })
        const frozen = scene[role]
        const others = without(frozen)
        scene.pause(frozen, 60_000)
        const time = await scene.timeUntil(() => others.every((at) => !scene.answersWith(at, frozen)))
        assert.ok(time < (role === 'leader' ? 2_100 : 1_700), `${time} ms`)
        assert.ok(!others.some((at) => scene.hasFailed(at, frozen)))
        await scene.timeUntil(() => {
          for (const at of others) {
            assert.ok(!scene.answersWith(at, frozen), `${at} answers with ${frozen} again`)
            assert.equal(scene.addresses(at).length, others.length)
            assert.equal(scene.addresses(at, `only-${frozen}`).length, scene.hasFailed(at, frozen) ? 0 : 1)
          }
          return others.every((at) => scene.hasFailed(at, frozen))
        })
      })

      it(`returns within a second after the ${role} has resumed (seed ${seed})`, async () => {
        const scene = await cluster({ seed })
        const frozen = scene[role]
        scene.pause(frozen, 2_500)
        await scene.world.runFor(2_490)
        for (const at of without(frozen)) assert.deepEqual(scene.suspects(at), [frozen])
        const time = await scene.timeUntil(() => {
          assert.deepEqual(scene.suspects(frozen), [], 'the paused agent draws no conclusion from its pause')
          return hosts.every((at) => scene.answersWith(at, frozen))
        })
        assert.ok(time < 1_000, `${time} ms`)
      })
    }
  }

  it('leaves DNS when gossip suspects a frozen observer, and stays out until the host has failed', async () => {
    const scene = await cluster()
    const others = without('o2')
    scene.pause('o2', 60_000)
    await scene.timeUntil(() => others.every((at) => !scene.answersWith(at, 'o2')))
    const lead = await scene.timeUntil(() => {
      assert.ok(others.every((at) => !scene.answersWith(at, 'o2')))
      return others.every((at) => scene.hasFailed(at, 'o2'))
    })
    assert.ok(lead > 2_000, `${lead} ms`)
    await scene.timeUntil(() => others.every((at) => scene.suspects(at).length === 0))
  })

  it('stays in DNS until the host has failed if the option is off, and the host fails at the same time', async () => {
    const timesToFail: Millis[] = []
    for (const avoidSuspectedHosts of [true, false]) {
      const scene = await cluster({ access: (name) => (name === 'o1' ? {} : { avoidSuspectedHosts }) })
      const { leader, follower } = scene
      scene.pause(follower, 60_000)
      await scene.world.runFor(1_700)
      assert.ok(!scene.answersWith('o1', follower), 'servers report silence whatever their own option says')
      const hasFailed = () => {
        if (scene.hasFailed(leader, follower)) return true
        assert.equal(scene.answersWith(leader, follower), !avoidSuspectedHosts)
        assert.deepEqual(scene.suspects(leader), avoidSuspectedHosts ? [follower] : [])
        return false
      }
      timesToFail.push(1_700 + (await scene.timeUntil(hasFailed)))
    }
    assert.equal(timesToFail[0], timesToFail[1])
    assert.ok(timesToFail[0]! > 4_000, "gossip's shortest suspicion lasts four seconds")
  })
})

describe('the silence of a server', () => {
  /** Gossip that notices nothing during a test. */
  const gossip = { lan: { probeInterval: 600_000 } }

  it('does not count during a pause of one second, or after a transfer of leadership', async () => {
    const scene = await cluster({ gossip })
    const indexes = () => hosts.map((name) => scene.agents.station(name).life!.agent.suspects.index)
    const before = indexes()
    for (const name of [...servers, ...servers]) {
      scene.pause(name, 1_000)
      await scene.world.runFor(3_030)
    }
    const { name } = scene.agents.leader()!
    void scene.agents.request(name, 'POST', '/v1/operator/raft/transfer-leader')
    await scene.world.runFor(4_000)
    assert.notEqual(scene.agents.leader()!.name, name)
    assert.deepEqual(indexes(), before)
  })

  it('is forgotten when the leader that reported it has lost its quorum', async () => {
    const scene = await cluster({ gossip })
    const { leader, follower } = scene
    const other = servers.find((name) => name !== leader && name !== follower)!
    scene.pause(follower, 60_000)
    await scene.timeUntil(() => scene.suspects('o1').includes(follower))
    scene.pause(other, 60_000)
    const time = await scene.timeUntil(() => [leader, 'o1', 'o2'].every((at) => scene.suspects(at).length === 0))
    assert.ok(time < 6_000, `${time} ms`)
  })

  it('is forgotten by an observer that reaches no server', async () => {
    const scene = await cluster({ gossip })
    scene.pause(scene.follower, 60_000)
    await scene.timeUntil(() => scene.suspects('o1').length > 0)
    scene.world.network.partition([['o1'], without('o1')])
    const time = await scene.timeUntil(() => scene.suspects('o1').length === 0)
    assert.ok(time < 3_500, `${time} ms`)
  })
})
