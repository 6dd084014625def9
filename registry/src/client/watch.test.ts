import assert from 'node:assert/strict'
import { mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { type ClientLink, SimulatedClients } from '../../test/api/simulated-clients.ts'
import { Random } from '../io/random.ts'
import { Client, type Fetch } from './client.ts'
import { type WatchResult, watch } from './watch.ts'
import { type WatchParameters, watchTarget } from './watch-target.ts'

interface Answer {
  status?: number
  index?: string
  hash?: string
  body?: unknown
}

/** Runs a watch against an agent that gives these answers in turn, then ends it. 'gone': the connection fails. */
async function watched(parameters: WatchParameters, answers: (Answer | 'gone')[]) {
  const asked: string[] = []
  const waits: number[] = []
  const ending = new AbortController()
  const left = [...answers]
  const fetch: Fetch = async (url) => {
    const answer = left.shift()
    if (answer === undefined) {
      ending.abort()
      throw new Error('over')
    }
    asked.push(url.replace('http://agent', ''))
    if (answer === 'gone') throw new Error('connection refused')
    const { status = 200, index, hash, body } = answer
    const headers = new Map([
      ['X-Consul-Index', index],
      ['X-Consul-ContentHash', hash],
    ])
    const text = typeof body === 'string' ? body : JSON.stringify(body ?? null)
    return { status, headers: { get: (name) => headers.get(name) ?? null }, text: async () => text }
  }
  const client = new Client({ base: 'http://agent', fetch })
  const seen: WatchResult[] = []
  const options = {
    signal: ending.signal,
    pause: async (wait: number) => void waits.push(wait),
    onError: () => {},
  }
  for await (const each of watch(client, watchTarget(parameters), options)) seen.push(each)
  return { asked, waits, seen: seen.map(({ index, value }) => `${index} ${JSON.stringify(value)}`) }
}

const key = { type: 'key', key: 'a/b' }
const pair = (value: string) => [{ Key: 'a/b', Flags: 0, Value: value }]
const shown = (index: string, value: string) => `${index} {"Session":"","Key":"a/b","Flags":0,"Value":"${value}"}`

describe('a watch', () => {
  it('gives each state once, and waits for the next from where it was', async () => {
    const { asked, seen } = await watched(key, [
      { status: 404, index: '3' },
      { index: '5', body: pair('MQ==') },
      { index: '5', body: pair('MQ==') },
      { index: '9', body: pair('MQ==') },
      { index: '10', body: pair('Mg==') },
    ])
    assert.deepEqual(seen, ['3 null', shown('5', 'MQ=='), shown('10', 'Mg==')])
    assert.deepEqual(asked.slice(0, 3), [
      '/v1/kv/a%2Fb',
      '/v1/kv/a%2Fb?index=3&wait=60000ms',
      '/v1/kv/a%2Fb?index=5&wait=60000ms',
    ])
  })

  it('begins anew when the index went back, and does not tell again what it told', async () => {
    const { asked, seen } = await watched(key, [
      { index: '50', body: pair('MQ==') },
      { index: '7', body: pair('MQ==') },
      { index: '7', body: pair('MQ==') },
      { index: '8', body: pair('Mg==') },
    ])
    assert.deepEqual(seen, [shown('50', 'MQ=='), shown('8', 'Mg==')])
    assert.deepEqual(asked.slice(2), ['/v1/kv/a%2Fb', '/v1/kv/a%2Fb?index=7&wait=60000ms'])
  })

  it('waits longer each time for an agent that is gone, and tells what changed meanwhile', async () => {
    const { waits, asked, seen } = await watched(key, [
      { index: '50', body: pair('MQ==') },
      'gone',
      { status: 500, body: 'No cluster leader' },
      'gone',
      { index: '50', body: pair('MQ==') },
      'gone',
      { index: '3', body: pair('Mg==') },
      ...Array.from({ length: 9 }, () => 'gone' as const),
    ])
    assert.deepEqual(seen, [shown('50', 'MQ=='), shown('3', 'Mg==')])
    assert.deepEqual(waits.slice(0, 4), [500, 1_000, 2_000, 500])
    assert.equal(waits.at(-1), 30_000)
    assert.equal(asked[4], '/v1/kv/a%2Fb', 'not from the old index: it may be another agent')
  })

  it('of events gives each once, also when the agent forgot them', async () => {
    const event = (id: string) => ({ ID: id, Name: 'deploy' })
    const { asked, seen } = await watched({ type: 'event', name: 'deploy' }, [
      { index: '1', body: [] },
      { index: '17850060731525550637', body: [event('a'), event('b')] },
      { index: '12', body: [event('a'), event('b'), event('c')] },
      'gone',
      { index: '12', body: [event('a'), event('b'), event('c')] },
      'gone',
      { index: '1', body: [] },
      { index: '4', body: [event('d')] },
    ])
    assert.deepEqual(seen, [
      '1 []',
      `17850060731525550637 ${JSON.stringify([event('a'), event('b')])}`,
      `12 ${JSON.stringify([event('c')])}`,
      `4 ${JSON.stringify([event('d')])}`,
    ])
    assert.equal(asked[2], '/v1/event/list?name=deploy&index=17850060731525550637&wait=60000ms')
  })

  it('follows a service of the agent by the hash of its content', async () => {
    const { asked, seen } = await watched({ type: 'agent_service', service_id: 'web' }, [
      { hash: 'aa', body: { ID: 'web', Port: 80 } },
      { hash: 'bb', body: { ID: 'web', Port: 81 } },
    ])
    assert.deepEqual(seen, [' {"ID":"web","Port":80}', ' {"ID":"web","Port":81}'])
    assert.equal(asked[1], '/v1/agent/service/web?hash=aa&wait=60000ms')
  })

  it('looks every few seconds for a service that the agent does not have', async () => {
    const absent = { status: 404, body: 'unknown service ID: web' }
    const { waits } = await watched({ type: 'agent_service', service_id: 'web' }, Array(6).fill(absent))
    assert.deepEqual(waits, [500, 1_000, 2_000, 4_000, 4_000, 4_000])
  })

  it('hands on numbers of 64 bits with all their digits', async () => {
    const body = '[{"Key":"a/b","Flags":18446744073709551615}]'
    assert.match((await watched(key, [{ index: '5', body }])).seen[0] ?? '', /"Flags":18446744073709551615/)
  })

  it('does not repeat a request at once when the answer has no index to wait with', async () => {
    const { waits } = await watched(key, [{ body: pair('MQ==') }])
    assert.deepEqual(waits, [500])
  })

  it('ends with what its owner makes of a failure', async () => {
    const client = new Client({ base: 'http://agent', fetch: () => Promise.reject(new Error('refused')) })
    const onError = (error: Error) => {
      throw error
    }
    const { signal } = new AbortController()
    const all = watch(client, watchTarget(key), { signal, pause: async () => {}, onError })
    await assert.rejects(all.next(), { name: 'Unreachable', message: /refused/ })
  })
})

describe('a watch whose agent comes and goes', () => {
  for (const seed of [1, 2, 3])
    it(`tells the last state in the end, none twice in a row, and each event once (seed ${seed})`, async () => {
      const clients = new SimulatedClients()
      const random = new Random(seed)
      const link: ClientLink = { is: 'there' }
      const over = new AbortController()
      const { signal } = over
      const follow = async (parameters: WatchParameters, report: (value: unknown) => void) => {
        const options = { signal, pause: (wait: number) => clients.timing.pause(wait, signal), onError: () => {} }
        for await (const { value } of watch(clients.client(link), watchTarget(parameters), options)) {
          report(value)
          // A handler that takes some time.
          await clients.timing.pause(random.between(0, 5_000), signal).catch(() => {})
        }
      }
      const states: string[] = []
      const events: string[] = []
      const watches = [
        follow(key, (value) => states.push(JSON.stringify(value))),
        follow({ type: 'event' }, (value) =>
          events.push(...(value as { Payload: string }[]).map((each) => each.Payload)),
        ),
      ]
      const fired: string[] = []
      const agent = clients.client()
      let last = ''
      for (let step = 0; step < 400; step++) {
        if (random.chance(0.05)) link.is = random.pick(['there', 'there', 'gone', 'silent', 'deaf'])!
        if (random.chance(0.1)) {
          last = btoa(String(random.between(0, 3)))
          await agent.kv.put('a/b', atob(last))
        }
        if (random.chance(0.1)) {
          fired.push(btoa(`event ${step}`))
          await agent.event.fire('deploy', `event ${step}`)
        }
        await clients.advance(500)
      }
      link.is = 'there'
      for (let step = 0; step < 400; step++) await clients.advance(500)
      over.abort()
      await clients.advanceUntil(Promise.all(watches))
      assert.equal(JSON.parse(states.at(-1) ?? '').Value, last)
      assert.ok(states.every((state, at) => state !== states[at - 1]))
      assert.deepEqual(events, fired)
    })
})

describe('what can be watched', () => {
  /** The second column has the text of Consul, or the name of the parameter. */
  const wrong: [WatchParameters, string][] = [
    [{}, 'Watch type must be specified'],
    [{ type: 'bogus' }, 'Unsupported watch type: bogus'],
    [{ type: 'constructor' }, 'Unsupported watch type: constructor'],
    [{ type: 'key' }, 'Must specify a single key to watch'],
    [{ type: 'key', key: ['a', 'b'] }, 'key'],
    [{ type: 'keyprefix' }, 'Must specify a single prefix to watch'],
    [{ type: 'service', passingonly: true }, 'Must specify a single service to watch'],
    [{ type: 'service', service: 'a', passingonly: 'yes' }, 'passingonly'],
    [{ type: 'service', service: 'a', tag: [1] }, 'tag'],
    [{ type: 'checks', service: 'a', state: 'passing' }, 'Cannot specify service and state'],
    [{ type: 'nodes', service: 'web', tag: 'x' }, 'Invalid parameters: [service tag]'],
  ]
  for (const [parameters, fact] of wrong)
    it(`refuses ${JSON.stringify(parameters)}`, () => {
      assert.throws(
        () => watchTarget(parameters),
        (error: Error) => error.name === 'BadRequest' && mentions(error, fact) && matchSnapshot(error.message),
      )
    })

  it('leaves out a slash before a key, as Consul does', () => {
    assert.equal(watchTarget({ type: 'key', key: '/app/a' }).path, '/v1/kv/app%2Fa')
    assert.equal(watchTarget({ type: 'keyprefix', prefix: '/app/' }).path, '/v1/kv/app%2F')
    assert.equal(watchTarget({ type: 'keyprefix', prefix: '/' }).path, '/v1/kv/')
  })

  it('names a service of the agent by any id', () => {
    const target = (service_id: string) => watchTarget({ type: 'agent_service', service_id })
    assert.deepEqual([target('a/b').path, target('a/b').query], ['/v1/agent/service/a%2Fb', {}])
    assert.deepEqual([target('/a').path, target('/a').query], ['/v1/agent/service/', { id: '/a' }])
  })

  it('asks for all tags of a service', () => {
    const { path, query } = watchTarget({ type: 'service', service: ['we b'], tag: ['a', 'b'], passingonly: true })
    assert.deepEqual([path, query], ['/v1/health/service/we%20b', { tag: ['a', 'b'], passing: '1' }])
  })
})
