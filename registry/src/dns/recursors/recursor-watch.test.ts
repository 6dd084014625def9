import assert from 'node:assert/strict'
import type { Notice } from '../../api/notices.ts'
import { decode, encode } from '../../formats/dns/codec.ts'
import { type Message, type Question, types } from '../../formats/dns/message.ts'
import { RecursorWatch } from './recursor-watch.ts'
import { Recursors } from './recursors.ts'

/** An agent with one recursor, which answers the names that `answers` accepts. The root is ''. */
function agent(isConfigured: boolean) {
  const server = { host: '192.0.2.1', port: 53 }
  const world = { answers: (_name: string): boolean => true, queries: 0, notices: [] as Notice[] }
  const ask = (question: Question) =>
    recursors.forward({ question, recursionDesired: true, checkingDisabled: false, edns: undefined }, 'udp')
  const servers = () => [server]
  const report = (notices: Notice[]) => Object.assign(world, { notices })
  const watch = new RecursorWatch({ isConfigured, servers, ask, report, wall: () => 0 })
  const recursors: Recursors = new Recursors({
    servers,
    timeout: 2000,
    exchange: async ({ packet }) => {
      const query = decode(packet) as Message
      world.queries++
      if (!world.answers(query.questions[0]?.name.join() ?? '')) throw new Error('no reply in 2000 ms')
      return encode({ ...query, response: true })
    },
    nextId: () => world.queries,
    onOutcome: (question, isAnswered) => watch.note(question, isAnswered),
    clock: { now: () => 0, wall: () => 0 },
    log: () => {},
  })
  return {
    world,
    lookUp: (name: string) => ask({ name: [name], type: types.A, class: 1 }),
    async factsAfter(looks: number) {
      for (let look = 0; look < looks; look++) await watch.look()
      return world.notices.map(({ facts }) => facts)
    },
  }
}

describe('recursors that do not answer', () => {
  it('are a notice after five looks, which ends without a query of a client', async () => {
    const { world, lookUp, factsAfter } = agent(false)
    await lookUp('shop')
    assert.deepEqual([await factsAfter(100), world.queries], [[], 1])
    world.answers = () => false
    await lookUp('shop')
    assert.deepEqual([await factsAfter(4), await factsAfter(1)], [[], [{ servers: '192.0.2.1', origin: 'host' }]])
    world.answers = () => true
    assert.deepEqual(await factsAfter(1), [])
  })

  it('are none where one domain is down, or where they know the names of their site alone', async () => {
    for (const answers of [(name: string) => name !== 'broken', (name: string) => name === 'nas']) {
      const { world, lookUp, factsAfter } = agent(false)
      world.answers = answers
      await lookUp('nas')
      await lookUp('broken')
      assert.deepEqual(await factsAfter(100), [])
    }
  })

  it('are a notice from the start only where the operator has named them', async () => {
    for (const isConfigured of [false, true]) {
      const { world, lookUp, factsAfter } = agent(isConfigured)
      world.answers = () => false
      await lookUp('shop')
      assert.deepEqual(await factsAfter(5), isConfigured ? [{ servers: '192.0.2.1', origin: 'configuration' }] : [])
    }
  })
})
