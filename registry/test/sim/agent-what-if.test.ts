/** `what-if` in the seconds between the death of a host and its detection by gossip. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import type { WhatIfShape } from '../../src/api/what-if-shape.ts'
import { openScene } from './agent-scene.ts'

/** Three servers and a client, with `web` on s1 and s2. */
async function cluster() {
  const server = { server: true, expect: 3 }
  const scene = openScene({ s1: server, s2: server, s3: server, c1: { server: false, expect: 0 } })
  const { agents, world, until } = scene
  for (const name of agents.stations.keys()) agents.start(name)
  await until('a cluster', () => scene.allFollow() && scene.voters('s1') === 3, 20_000)
  for (const name of ['s1', 's2']) void agents.request(name, 'PUT', '/v1/agent/service/register', '{"Name":"web"}')
  await world.runFor(6000)
  // Loading the module takes real time, which the simulated clock does not wait for.
  await import('../../src/diagnosis/what-if.ts')
  const withoutS2 = async (at: string): Promise<WhatIfShape> => {
    let text: string | undefined
    void agents.request(at, 'GET', '/v1/rollcall/what-if?host=s2').then((answer) => {
      text = answer?.text
    })
    await until('an answer', () => text !== undefined, 1500)
    return JSON.parse(text as string)
  }
  return { ...scene, withoutS2 }
}

describe('what-if', () => {
  for (const at of ['s2', 'c1']) {
    it(`on ${at} does not count on a host that has just died, and names the host`, async () => {
      const { agents, withoutS2 } = await cluster()
      assert.equal((await withoutS2(at)).Servers.Answering, 2)
      agents.down('s1', false)
      const { Servers, Services, Consequences } = await withoutS2(at)
      assert.deepEqual([Servers.Answering, Services], [1, [{ Name: 'web', Elsewhere: [] }]])
      assertMentions(Consequences.find(({ Topic }) => Topic === 'hosts')?.Text, 's1')
    })
  }

  it('counts on hosts that are reachable over TCP only', async () => {
    const { world, withoutS2 } = await cluster()
    world.network.faults = { ...world.network.faults, loss: 1 }
    const { Servers, Services } = await withoutS2('s2')
    assert.deepEqual([Servers.Answering, Services], [2, [{ Name: 'web', Elsewhere: ['s1'] }]])
  })
})
