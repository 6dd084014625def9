/** The limits of docs/reference/limits.md, without processes. `processes/limits.test.ts` measures the delays that remain. */
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { mock } from 'node:test'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { until } from '../../../test/until.ts'
import { historyEntry } from '../sample-deployments.ts'
import { deepJson, endpointRows, repeated } from './past-limits.ts'
import { SingleNode } from './single-node.ts'

const token = 'ffffffff-aaaa-bbbb-cccc-000000000001'
const list = <T>(count: number, each: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => each(at))

function agent(node = new SingleNode()) {
  const ask = async (method: string, path: string, body?: unknown): Promise<string> => {
    const sent = typeof body === 'string' ? body : JSON.stringify(body)
    const { status, text } = await node.request(method, path, sent, { 'X-Consul-Token': token })
    return `${status} ${text}`
  }
  const ok = async (method: string, path: string, body?: unknown) => assert.match(await ask(method, path, body), /^200/)
  return { node, ask, ok }
}

describe('every endpoint', () => {
  const { ask, ok } = agent(new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } }))
  before(() => ok('PUT', '/v1/acl/bootstrap', { BootstrapSecret: token }))

  it('rejects more than 1000 parameters', async () => {
    const query = repeated(1001, () => 'name=a')
    const responses = new Set<string>()
    for (const { method, path } of endpointRows) responses.add(await ask(method, `${path}?${query}`))
    matchSnapshot([...responses])
    await ok('GET', `/v1/catalog/nodes?${repeated(1000, () => 'name=a')}`)
  })

  it('that reads JSON rejects deep nesting and an oversized body', async () => {
    const wrong: string[] = []
    let readers = 0
    for (const { title, method, path, bodyMax } of endpointRows.filter(({ method }) => method !== 'GET')) {
      const url = `${path}?source=a&destination=b`
      if (!/^400 .*(JSON|EOF)/.test(await ask(method, url, '{"a":'))) continue
      readers++
      const deep = await ask(method, url, deepJson(5000))
      const large = await ask(method, url, ' '.repeat(bodyMax + 1))
      if (!/^400 .*64 levels/.test(deep) || !large.startsWith('413')) wrong.push(`${title}: ${deep}; ${large}`)
    }
    assert.deepEqual(wrong, [])
    assert.ok(readers >= 35, `only ${readers} endpoints read JSON`)
  })
})

describe('intentions', () => {
  const match = '/v1/connect/intentions/match?by=destination'
  const entry = (Name: string, count: number, Description = '') => ({
    Kind: 'service-intentions',
    Name,
    Sources: list(count, (at) => ({ Name: `s${at}`, Action: 'allow', Description })),
  })
  afterEach(() => mock.restoreAll())

  it('are parsed once, however many names and requests match them', async () => {
    const { ask, ok } = agent()
    for (const name of ['a', 'b', 'c']) await ok('PUT', '/v1/config', entry(name, 2))
    const parse = mock.method(JSON, 'parse')
    for (const _ of [1, 2]) await ok('GET', `${match}&${repeated(100, (at) => `name=n${at}`)}`)
    assert.equal(parse.mock.callCount(), 3)
    await ok('DELETE', '/v1/config/service-intentions/a')
    assert.equal(await ask('GET', `${match}&name=a`), '200 {"a":[]}')
  })

  it('are not repeated without limit for many names', async () => {
    const { ask, ok } = agent()
    await ok('PUT', '/v1/config', entry('*', 200))
    matchSnapshot(await ask('GET', `${match}&${repeated(501, (at) => `name=n${at}`)}`))
  })

  it('do not grow in steps beyond an entry that can be written back', async () => {
    const { ask, ok } = agent()
    const add = (SourceName: string) =>
      ask('POST', '/v1/connect/intentions', {
        SourceName,
        DestinationName: 'db',
        Action: 'deny',
        Description: 'x'.repeat(300_000),
      })
    assert.match(await add('a'), /^200/)
    matchSnapshot(await add('b'))
    await ok('PUT', '/v1/config', (await ask('GET', '/v1/config/service-intentions/db')).slice(4))
    assert.match(await ask('PUT', '/v1/config', entry('web', 1, '<'.repeat(100_000))), /^413/)
  })

  it('of an oversized entry from an older agent can be read and removed, but not added', async () => {
    const { node, ask, ok } = agent()
    const json = JSON.stringify(entry('db', 4, 'x'.repeat(300_000)))
    node.apply({ type: 'config.set', entry: { kind: 'service-intentions', name: 'db', json } })
    const exact = '/v1/connect/intentions/exact?destination=db&source='
    await ok('GET', `${exact}s0`)
    await ok('DELETE', `${exact}s0`)
    assert.match(await ask('PUT', `${exact}new`, { Action: 'deny' }), /^413/)
    await ok('DELETE', '/v1/config/service-intentions/db')
    assert.equal(await ask('GET', '/v1/connect/intentions'), '200 []')
  })
})

describe('a regular expression in a filter', () => {
  afterEach(() => mock.restoreAll())

  it('is compiled once for a request that overlaps no other', async () => {
    const { RE2JS, RE2Set } = createRequire(import.meta.url)('re2js')
    const parsers = [mock.method(RE2JS, 'compile'), mock.method(RE2Set.prototype, 'add')]
    const { ok } = agent()
    for (const count of [1, 2]) {
      await ok('GET', `/v1/catalog/nodes?filter=${encodeURIComponent('Node matches "^web"')}`)
      assert.equal(parsers.flatMap((parser) => parser.mock.calls).length, count)
    }
  })
})

describe('the history of a project', () => {
  afterEach(() => mock.restoreAll())

  it('is parsed once for each change', async () => {
    const { node, ok } = agent()
    const parse = mock.method(JSON, 'parse')
    for (const By of ['ann', 'bob']) {
      const [key, value] = historyEntry('blog', 1, { By })
      await ok('PUT', `/v1/kv/${key}`, value)
      parse.mock.resetCalls()
      for (const _ of [1, 2]) assert.equal(node.store.deployments()[0]?.deployment.By, By)
      assert.equal(parse.mock.callCount(), 1)
    }
  })

  it('can be parsed one entry at a time', async () => {
    const { node, ok } = agent()
    for (const minute of [1, 2, 3]) {
      const [key, value] = historyEntry('steps', minute, {})
      await ok('PUT', `/v1/kv/${key}`, value)
    }
    const parse = mock.method(JSON, 'parse')
    const counts = Array.from(node.store.parseHistory(), () => parse.mock.callCount())
    assert.deepEqual(counts, [1, 2, 3])
    assert.deepEqual([...node.store.parseHistory()], [])
    assert.equal(node.store.deployments().filter(({ deployment }) => deployment.Project === 'steps').length, 3)
    assert.equal(parse.mock.callCount(), 3)
  })
})

describe('the checks of a service', () => {
  const Tags = ['t'.repeat(450_000)]
  const checks = (count: number, from = 0) =>
    list(count, (at) => ({ CheckID: `c${from + at}`, Name: 'c', ServiceID: 'web', TTL: '1h' }))
  const node = { Node: 'n', Address: '10.0.0.1' }
  type Registration = (service: object | undefined, checks: object[]) => [path: string, body: unknown]
  const ways: Record<string, Registration> = {
    agent: (service, Checks) =>
      service
        ? ['/v1/agent/service/register', { Name: 'web', ...service, Checks }]
        : ['/v1/agent/check/register', Checks[0]],
    catalog: (service, Checks) => [
      '/v1/catalog/register',
      { ...node, Service: service && { Service: 'web', ...service }, Checks },
    ],
    transaction: (service, all) => [
      '/v1/txn',
      [
        { Node: { Verb: 'set', Node: node } },
        service && { Service: { Verb: 'set', Node: 'n', Service: { Service: 'web', ...service } } },
        ...all.map((check) => ({ Check: { Verb: 'set', Check: { Node: 'n', ...check } } })),
      ],
    ],
  }

  for (const [way, registration] of Object.entries(ways)) {
    it(`do not multiply its tags, at once or in steps: ${way}`, async () => {
      const refusal = /^400 each of 10 checks/
      const [first, second] = [agent(), agent()]
      assert.match(await first.ask('PUT', ...registration({ Tags }, checks(10))), refusal)
      await first.ok('PUT', ...registration({ Tags }, []))
      for (const check of checks(9)) await first.ok('PUT', ...registration(undefined, [check]))
      await first.ok('PUT', ...registration(undefined, checks(1)))
      assert.match(await first.ask('PUT', ...registration(undefined, checks(1, 9))), refusal)
      await second.ok('PUT', ...registration({}, checks(10)))
      assert.match(await second.ask('PUT', ...registration({ Tags }, [])), refusal)
    })
  }

  it('are limited in one registration', async () => {
    const { ask } = agent()
    const responses = new Set<string>()
    for (const registration of [ways.agent!, ways.catalog!])
      responses.add(await ask('PUT', ...registration({}, checks(1001))))
    matchSnapshot([...responses, await ask('PUT', ...ways.agent!({ Tags }, checks(10)))])
  })
})

describe('a response that is too long to share', () => {
  it('reaches every client whole, also at the end of a blocking query without a change', async () => {
    const { node, ok } = agent()
    await ok('PUT', '/v1/catalog/register', { Node: 'n', Address: '10.0.0.1', NodeMeta: { a: 'a'.repeat(450_000) } })
    const set = (at: number) => ({ Service: { Verb: 'set', Node: 'n', Service: { Service: 'web', ID: `${at}` } } })
    await ok('PUT', '/v1/txn', list(20, set))
    const path = '/v1/catalog/service/web'
    const polls = list(3, () => `${path}?index=${node.index}&wait=1s`)
    const responses = []
    for (const [at, poll] of polls.entries()) {
      responses.push(node.request('GET', poll))
      await until('the query to wait', () => node.parked === at + 1)
    }
    await node.advance(2000)
    const all = [...(await Promise.all(responses)), await node.request('GET', path), await node.request('GET', path)]
    assert.deepEqual(
      all.map((response) => response.json().length),
      [20, 20, 20, 20, 20],
    )
    assert.equal(node.parked, 0)
  })
})

describe('a request that multiplies its work', () => {
  const filter = (count: number, term: string) => `filter=${encodeURIComponent(repeated(count, () => term, ' or '))}`

  it('with conditions of a filter is rejected', async () => {
    const { ask, ok } = agent()
    await ok('PUT', '/v1/agent/service/register', { Name: 'web', Tags: list(20_000, () => 't') })
    await ok('GET', `/v1/catalog/nodes?${filter(100, 'Node matches a')}`)
    matchSnapshot([
      await ask('GET', `/v1/catalog/nodes?${filter(101, 'Node matches a')}`),
      await ask('GET', `/v1/agent/services?${filter(501, 'x in Tags')}`),
    ])
  })

  it('with character classes is rejected before they are compiled', async () => {
    const { ask, ok } = agent()
    const matching = (pattern: string) => `/v1/catalog/nodes?${filter(1, `Node matches \`${pattern}\``)}`
    await ok('GET', matching('(?i)^[\\pL\\pNà-ÿ]+$'))
    for (const pattern of [`(?i)${'[b-\\x{1e942}]'.repeat(20)}`, `[${'\\pL'.repeat(400)}]`, `[${'a'.repeat(50_000)}]`])
      assert.match(await ask('GET', matching(pattern)), /expression too large/)
  })

  it('with overlapping trees in a transaction is rejected', async () => {
    const { ask, ok } = agent()
    const trees = (keys: string[]) => keys.map((Key) => ({ KV: { Verb: 'get-tree', Key } }))
    await ok('PUT', '/v1/txn', trees(list(128, (at) => `a/${at}/`)))
    matchSnapshot(await ask('PUT', '/v1/txn', trees(['a', 'a/', 'a/b', 'a/b', 'a/b/c'])))
  })

  it('with the variables of a query template is rejected', async () => {
    const { ask, ok } = agent()
    const Service = { Service: `\${name.full}`.repeat(2000) }
    await ok('POST', '/v1/query', { Template: { Type: 'name_prefix_match' }, Service })
    assert.match(await ask('GET', `/v1/query/${'a'.repeat(1000)}/execute`), /^500 .*inserts more than 1048576/)
  })
})

describe('too many notices of one program', () => {
  it('are dropped with one warning, however often the program repeats them', async () => {
    const node = new SingleNode()
    const warningsAfter = async (count: number) => {
      const notices = Array(count).fill({ Kind: 'test', Since: '2026-01-01T00:00:00Z' })
      assert.equal((await node.request('PUT', '/v1/rollcall/notices/mine', JSON.stringify(notices))).status, 200)
      return node.logged.filter(({ level }) => level === 'warn').map(({ message }) => message)
    }
    assert.deepEqual(await warningsAfter(50), [])
    const warnings = await warningsAfter(51)
    assert.match(warnings.join(), /mine.* 51 .* 50/)
    assert.deepEqual(await warningsAfter(52), warnings)
  })
})
