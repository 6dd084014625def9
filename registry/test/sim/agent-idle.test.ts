/** Agents without work leave ticks out, and still meet their deadlines within one tick. */
import assert from 'node:assert/strict'
import type { Millis } from '../../src/model.ts'
import { openScene, type Scene } from './agent-scene.ts'

const first = { server: true, expect: 1, joins: [] }
const joining = { server: true, expect: 0, joins: ['s1'] }
/** Each lets an agent become calm, and ends at another point between two of its ticks. */
const calmPeriods = [5_000, 5_110, 5_220, 5_330, 5_440]

async function loneServer(): Promise<Scene> {
  const scene = openScene({ s1: first })
  scene.agents.start('s1')
  await scene.until('a leader', scene.allFollow, 30_000)
  return scene
}

async function cluster(): Promise<Scene & { leader: string; follower: string }> {
  const scene = openScene({ s1: first, s2: joining, s3: joining, o1: { ...joining, server: false } })
  const { agents, world } = scene
  for (const name of agents.stations.keys()) agents.start(name)
  await scene.until('three voters', () => scene.allFollow() && scene.voters('s1') === 3, 30_000)
  await world.runFor(30_000)
  const leader = ['s1', 's2', 's3'].find((name) => agents.leads(agents.station(name))) as string
  return { ...scene, leader, follower: leader === 's2' ? 's3' : 's2' }
}

/** The ticks of this agent from now on: when each was, and how many ticks were left out before it. */
function recordTicks({ agents, world }: Scene, name: string): { at: Millis; leftOut: number }[] {
  const { agent } = agents.station(name).life!
  const tick = agent.tick.bind(agent)
  const ticks: { at: Millis; leftOut: number }[] = []
  agent.tick = () => {
    ticks.push({ at: world.now, leftOut: Math.round((world.now - (ticks.at(-1)?.at ?? world.now - 100)) / 100) - 1 })
    tick()
  }
  return ticks
}

/** The simulated time until the condition holds. */
async function timeUntil({ world }: Scene, condition: () => boolean): Promise<Millis> {
  const begun = world.now
  assert.ok(await world.runWhile(() => !condition(), 10_000, 1))
  return world.now - begun
}

/** Sends a request to s1, and returns when it is answered. */
async function ask(scene: Scene, method: string, path: string, body?: object): Promise<string> {
  let text: string | undefined
  void scene.agents.request('s1', method, path, JSON.stringify(body)).then((answer) => {
    assert.equal(answer?.status, 200)
    text = answer.text
  })
  await timeUntil(scene, () => text !== undefined)
  return text as string
}

function assertAbout(time: Millis, least: Millis, most: Millis): void {
  assert.ok(time >= least && time <= most, `expected ${least} to ${most} ms, received ${time}`)
}

describe('an agent without work', () => {
  it('leaves out three of four ticks as a lone server', async () => {
    const scene = await loneServer()
    await scene.world.runFor(10_000)
    const ticks = recordTicks(scene, 's1')
    await scene.world.runFor(60_000)
    assert.ok(ticks.length < 180, `${ticks.length} ticks`)
    assert.equal(Math.max(...ticks.map(({ leftOut }) => leftOut)), 3)
  })

  it('leaves out most ticks as a follower or observer, and none as the leader of others', async () => {
    const scene = await cluster()
    const [leader, ...others] = [scene.leader, scene.follower, 'o1'].map((name) => recordTicks(scene, name))
    await scene.world.runFor(60_000)
    assert.ok(leader!.length > 590 && leader!.every(({ leftOut }) => leftOut === 0))
    for (const ticks of others) assert.ok(ticks.length < 300, `${ticks.length} ticks`)
  })

  it('leaves out no tick once its leader has been silent for an election timeout', async () => {
    const scene = await cluster()
    const ticks = recordTicks(scene, scene.follower)
    const { agent } = scene.agents.station(scene.follower).life!
    scene.world.network.partition([[scene.leader], [...scene.agents.stations.keys()].filter((n) => n !== scene.leader)])
    const timeoutAt = scene.world.now - agent.lastContact + 1_000
    await scene.world.runFor(2_500)
    const late = ticks.filter(({ at }) => at > timeoutAt + 100)
    assert.ok(late.length > 10 && late.every(({ leftOut }) => leftOut === 0))
  })

  it('ends a wait within a tick of its deadline', async () => {
    const scene = await loneServer()
    const { agent } = scene.agents.station('s1').life!
    for (const wait of [20, 1_000]) {
      for (const period of calmPeriods) {
        await scene.world.runFor(period)
        let isOver = false
        void agent.waitForChange([{ kind: 'sessions' }], wait).then(() => {
          isOver = true
        })
        assertAbout(await timeUntil(scene, () => isOver), wait, wait + 105)
      }
    }
  })

  it('brings the report of a check, and the end of its TTL, into the catalog at the next tick', async () => {
    const scene = await loneServer()
    const { store } = scene.agents.station('s1').life!
    const status = () => store.nodeChecks('s1').value.find(({ id }) => id === 'beat')?.status
    await ask(scene, 'PUT', '/v1/agent/check/register', { Name: 'beat', TTL: '3050ms' })
    for (const period of calmPeriods) {
      await scene.world.runFor(period)
      await ask(scene, 'PUT', '/v1/agent/check/pass/beat')
      const untilPassing = await timeUntil(scene, () => status() === 'passing')
      assertAbout(untilPassing, 0, 130)
      assertAbout(untilPassing + (await timeUntil(scene, () => status() === 'critical')), 3_020, 3_180)
    }
  })

  it('probes at the interval of a check, and brings each new result into the catalog at the next tick', async () => {
    const scene = await loneServer()
    const { store } = scene.agents.station('s1').life!
    const status = () => store.nodeChecks('s1').value.find(({ id }) => id === 'port')?.status
    let probes = 0
    const outcome = () => (probes % 2 === 0 ? 'passing' : 'warning')
    scene.world.probe = () => {
      probes++
      return { status: outcome(), output: '' }
    }
    await ask(scene, 'PUT', '/v1/agent/check/register', { Name: 'port', TCP: '10.0.0.1:80', Interval: '3050ms' })
    await scene.world.runFor(10_000)
    const times: Millis[] = []
    for (let round = 0; round < 4; round++) {
      const before = probes
      await timeUntil(scene, () => probes > before)
      times.push(scene.world.now)
      assertAbout(await timeUntil(scene, () => status() === outcome()), 0, 130)
    }
    for (const [at, time] of times.slice(1).entries()) assertAbout(time - times[at]!, 3_050, 3_155)
  })

  it('ends a session within a tick of twice its TTL', async () => {
    const scene = await loneServer()
    const { store } = scene.agents.station('s1').life!
    for (const period of calmPeriods) {
      await scene.world.runFor(period)
      const { ID } = JSON.parse(await ask(scene, 'PUT', '/v1/session/create', { TTL: '3s' }))
      await scene.world.runFor(period - 1_000)
      await ask(scene, 'PUT', `/v1/session/renew/${ID}`)
      assertAbout(await timeUntil(scene, () => store.sessions().value.length === 0), 5_890, 6_130)
    }
  })
})
