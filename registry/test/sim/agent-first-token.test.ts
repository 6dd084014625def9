/** The token of `acl.tokens.initial_management`, used at the first moment at which an agent names a leader. */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import type { Millis } from '../../src/model.ts'
import { openScene, type Scene } from './agent-scene.ts'

const management = '6a1f9a0e-4d1b-4c53-8f3c-0a5f6f7a1b2c'
const acl = { enabled: true, defaultPolicy: 'deny' } as const
const server = { server: true, expect: 3 }
const stations = { s1: server, s2: server, s3: server, c1: { server: false, expect: 0 } }
const names = Object.keys(stations)

/** Starts the agents. @returns for each the status of a request with the token, and how long it took */
async function firstAnswers({ world, agents, follows }: Scene) {
  for (const name of names) agents.start(name)
  const answers = new Map<string, { status: number | undefined; duration: Millis } | undefined>()
  const askNew = () => {
    for (const name of names.filter((each) => follows(each) && !answers.has(each))) {
      const began = world.now
      answers.set(name, undefined)
      void agents.request(name, 'GET', `/v1/acl/token/self?token=${management}`).then((answer) => {
        answers.set(name, { status: answer?.status, duration: world.now - began })
      })
    }
    return names.some((name) => answers.get(name) === undefined)
  }
  assert.ok(await world.runWhile(askNew, 30_000, 1))
  return names.map((name) => answers.get(name)!)
}

describe('the first token', () => {
  it('works at each agent as soon as that names a leader, also at one without the option', async () => {
    for (const seed of byEffort([1], [1, 2, 3])) {
      const access = (name: string) => (name === 'c1' ? {} : { acl: { ...acl, initialManagement: management } })
      const answers = await firstAnswers(openScene(stations, { seed, access }))
      assert.deepEqual(
        answers.map(({ status }) => status),
        [200, 200, 200, 200],
      )
    }
  })

  it('is not the only thing that works then: a write that needs the newest level waits for it', async () => {
    const { world, agents, follows } = openScene(stations)
    for (const name of names) agents.start(name)
    assert.ok(await world.runWhile(() => !names.some(follows), 30_000, 1))
    let answer: { status: number } | undefined
    const entry = JSON.stringify({ Kind: 'service-defaults', Name: 'web' })
    void agents.request(names.find(follows)!, 'PUT', '/v1/config', entry).then((given) => (answer = given))
    assert.ok(await world.runWhile(() => answer === undefined, 30_000, 1))
    assert.equal(answer?.status, 200)
  })

  it('is not waited for in a cluster that has none', async () => {
    for (const { status, duration } of await firstAnswers(openScene(stations, { access: () => ({ acl }) }))) {
      assert.equal(status, 403)
      assert.ok(duration < 2_000, `after ${duration} ms`)
    }
  })

  it('is waited for only once by a server whose leader does not make it', async () => {
    const access = (name: string) => ({ acl: { ...acl, ...(name === 's4' && { initialManagement: management }) } })
    const scene = openScene({ ...stations, s4: { server: true, expect: 0 } }, { access })
    await firstAnswers(scene)
    scene.agents.start('s4')
    await scene.until('a leader', () => scene.follows('s4'), 30_000)
    const durations: Millis[] = []
    for (const count of [1, 2]) {
      const began = scene.world.now
      void scene.agents.request('s4', 'GET', '/v1/status/leader').then(() => durations.push(scene.world.now - began))
      await scene.until('an answer', () => durations.length === count, 6_000)
    }
    assert.deepEqual(
      durations.map((each) => Math.round(each / 1000)),
      [5, 0],
    )
  })
})
