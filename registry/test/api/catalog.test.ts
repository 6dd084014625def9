/** Details of the catalog and of keys, each found by comparing random calls to Consul 1.8.7 with calls to ours. */
import assert from 'node:assert/strict'
import { SingleNode } from './single-node.ts'

describe('registrations through the catalog', () => {
  let node: SingleNode
  beforeEach(() => {
    node = new SingleNode()
  })
  const register = (body: object) =>
    node.request('PUT', '/v1/catalog/register', JSON.stringify({ Node: 'n', Address: '10.0.0.1', ...body }))

  it('of two checks with one id, `Check` is the one that stays', async () => {
    await register({ Check: { CheckID: 'c', Name: 'single' }, Checks: [{ CheckID: 'c', Name: 'of many' }] })
    const checks = (await node.request('GET', '/v1/health/node/n')).json() as { Name: string }[]
    assert.deepEqual(
      checks.map(({ Name }) => Name),
      ['single'],
    )
  })

  it('a check has a type when it has an interval', async () => {
    const tcp = { TCP: 'x:1' }
    const Checks = [
      { CheckID: 'a', Definition: tcp },
      { CheckID: 'b', Definition: { ...tcp, Interval: '30s' } },
    ]
    await register({ Checks })
    const checks = (await node.request('GET', '/v1/health/node/n')).json() as { Type: string }[]
    assert.deepEqual(
      checks.map(({ Type }) => Type),
      ['', 'tcp'],
    )
  })

  it('the port of a service is a number', async () => {
    assert.equal((await register({ Service: { Service: 'web', Port: '80' } })).status, 400)
  })

  const everything = {
    Interval: '10s',
    OutputMaxSize: 5,
    Timeout: '1s',
    HTTP: 'h',
    ScriptArgs: ['a'],
    DockerContainerID: 'c',
    Shell: 's',
    GRPC: 'g',
    GRPCUseTLS: true,
    AliasNode: 'n',
    AliasService: 's',
    TTL: 5_000_000_000,
    TLSServerName: 't',
    TCPUseTLS: true,
    UDP: 'u',
    OSService: 'o',
    DisableRedirects: true,
    H2PING: 'p',
    H2PingUseTLS: true,
  }

  it('the definition of a check keeps every field, in a transaction too', async () => {
    await register({ Check: { CheckID: 'c', Definition: everything } })
    const [check] = (await node.request('GET', '/v1/health/node/n')).json() as { Definition: object }[]
    assert.equal(JSON.stringify(check?.Definition), JSON.stringify(everything))
    const { Interval, ...rest } = everything
    const Check = { Node: 'n', CheckID: 't', Definition: { ...rest, IntervalDuration: 10e9 } }
    const done = await node.request('PUT', '/v1/txn', JSON.stringify([{ Check: { Verb: 'set', Check } }]))
    assert.deepEqual(done.json().Results[0].Check.Definition, everything)
  })

  const types: [definition: object, type: string][] = [
    [everything, 'grpc'],
    [{ Interval: '1s', TTL: '1s', TCP: 't' }, 'ttl'],
    [{ TTL: '1s' }, 'ttl'],
    [{ AliasService: 's' }, 'alias'],
    [{ Interval: '1s', ScriptArgs: ['a'] }, 'script'],
    [{ Interval: '1s', ScriptArgs: ['a'], DockerContainerID: 'c' }, 'docker'],
    [{ Interval: '1s', DockerContainerID: 'c' }, ''],
    [{ GRPC: 'g' }, ''],
  ]
  for (const [Definition, type] of types) {
    it(`a check is of type "${type}" with ${Object.keys(Definition).slice(0, 3)}`, async () => {
      await register({ Check: { CheckID: 'c', Definition } })
      assert.equal((await node.request('GET', '/v1/health/node/n')).json()[0].Type, type)
    })
  }

  it('a bad id is named before an address that is missing', async () => {
    const { status, text } = await register({ ID: 'abc', Address: '' })
    assert.deepEqual([status, text], [500, 'Bad node ID: uuid string is wrong length'])
  })

  it('services of a node that has none are null, and a list that a filter leaves empty is empty', async () => {
    await register({})
    const services = async (path: string) =>
      ((await node.request('GET', path)).json() as { Services: unknown }).Services
    assert.equal(await services('/v1/catalog/node-services/n'), null)
    assert.deepEqual(await services('/v1/catalog/node-services/n?filter=Port==80'), [])
    assert.deepEqual(await services('/v1/catalog/node-services/golden?filter=Port==80'), [])
  })

  it('services of a node are in the order of their ids, capitals first', async () => {
    for (const Service of ['web', 'Db', 'api']) await register({ Service: { Service } })
    const { Services } = (await node.request('GET', '/v1/catalog/node/n')).json() as { Services: object }
    assert.deepEqual(Object.keys(Services), ['Db', 'api', 'web'])
  })

  it('a transaction that reads a node by an invalid id reports that', async () => {
    const get = { Node: { Verb: 'get', Node: { Node: 'n', ID: 'abc' } } }
    const { status, text } = await node.request('PUT', '/v1/txn', JSON.stringify([get]))
    assert.equal(status, 409)
    assert.match(text, /node lookup by ID failed, wrong UUID: uuid string is wrong length for 'abc'/)
  })
})

describe('a filter', () => {
  let node: SingleNode
  before(async () => {
    node = new SingleNode()
    const register = (Node: string, Service: object, rack = 'r1') =>
      node.request(
        'PUT',
        '/v1/catalog/register',
        JSON.stringify({ Node, Address: '10.0.0.1', NodeMeta: { rack }, Service }),
      )
    await register('n1', { Service: 'web', Tags: ['prod', 'v1'], Meta: { team: 'a' } })
    await register('n2', { Service: 'web', Tags: ['test'] }, 'r2')
    await register('n2', { Service: 'db', Tags: ['prod'] }, 'r2')
  })
  const services = (query: string) => node.request('GET', `/v1/catalog/services?${query}`)

  const table: [filter: string, services: object][] = [
    ['ServiceName == web', { web: ['prod', 'v1', 'test'] }],
    ['ServiceName matches "^(web|db)$" and prod in ServiceTags', { db: ['prod'], web: ['prod', 'v1'] }],
    ['NodeMeta.rack == r2', { db: ['prod'], web: ['test'] }],
    ['ServiceMeta.team == a', { web: ['prod', 'v1'] }],
    ['ServiceName == nothing', {}],
  ]
  for (const [filter, expected] of table) {
    it(`of the names of services is about their instances: ${filter}`, async () => {
      const { status, json } = await services(new URLSearchParams({ filter }).toString())
      assert.deepEqual([status, json()], [200, expected])
    })
  }

  it('of the names of services goes together with node-meta', async () => {
    assert.deepEqual((await services('node-meta=rack:r2&filter=ServiceName==web')).json(), { web: ['test'] })
    assert.deepEqual((await services('node-meta=rack:r1')).json(), { web: ['prod', 'v1'] })
  })

  it('of the names of services that cannot be is refused', async () => {
    const { status, text } = await services('filter=Nothing==web')
    assert.deepEqual(
      [status, text],
      [500, 'Failed to create boolean expression evaluator: Selector "Nothing" is not valid'],
    )
  })

  it('of the names of services wakes a waiting read when an instance changes', async () => {
    const query = 'filter=ServiceMeta.team==b'
    const before = await services(query)
    assert.deepEqual(before.json(), {})
    const waiting = services(`${query}&wait=30s&index=${before.headers.get('X-Consul-Index')}`)
    const db = { Service: 'db', Meta: { team: 'b' } }
    await node.request('PUT', '/v1/catalog/register', JSON.stringify({ Node: 'n2', SkipNodeUpdate: true, Service: db }))
    assert.deepEqual((await waiting).json(), { db: [] })
  })

  it('chooses members', async () => {
    const names = async (filter: string) =>
      (
        (await node.request('GET', `/v1/agent/members?filter=${encodeURIComponent(filter)}`)).json() as {
          Name: string
        }[]
      ).map(({ Name }) => Name)
    assert.deepEqual(await names('Tags.dc == dc1 and Status == 1'), ['golden'])
    assert.deepEqual(await names('Name != golden'), [])
    assert.equal((await node.request('GET', '/v1/agent/members?filter=Node==golden')).status, 500)
  })
})

describe('what a peer has', () => {
  const nothing: [path: string, body: unknown][] = [
    ['health/service/consul', []],
    ['health/state/any', []],
    ['health/node/golden', []],
    ['catalog/service/consul', []],
    ['catalog/nodes', []],
    ['catalog/services', {}],
    ['catalog/node/golden', null],
  ]
  for (const [path, body] of nothing) {
    it(`is nothing, for no cluster has peers: ${path}`, async () => {
      const node = new SingleNode()
      const { status, json, headers } = await node.request('GET', `/v1/${path}?peer=east`)
      assert.deepEqual([status, json(), headers.get('X-Consul-Index')], [200, body, '1'])
      assert.notDeepEqual((await node.request('GET', `/v1/${path}?peer=`)).json(), body)
    })
  }
})

describe('the separator of a list of keys', () => {
  for (const [query, keys] of [
    ['separator=/', ['a/']],
    ['seperator=/', ['a/']],
    ['separator=&seperator=/', ['a/b/c']],
    ['seperator=b&separator=/', ['a/']],
  ] as const) {
    it(`may be misspelt as Consul once did: ${query}`, async () => {
      const node = new SingleNode()
      await node.request('PUT', '/v1/kv/a/b/c', 'x')
      assert.deepEqual((await node.request('GET', `/v1/kv/?keys&${query}`)).json(), keys)
    })
  }
})

describe('deleting a key by its index', () => {
  it('a key that is not there matches any, 0 too; one that is there does not match 0', async () => {
    const node = new SingleNode()
    const gone = async (cas: number) => (await node.request('DELETE', `/v1/kv/a?cas=${cas}`)).text
    assert.deepEqual([await gone(0), await gone(7)], ['true', 'true'])
    await node.request('PUT', '/v1/kv/a', 'x')
    assert.equal(await gone(0), 'false')
  })
})

describe('a session that names checks in both ways', () => {
  it('lives by none when `NodeChecks` is null or empty, whatever `Checks` says', async () => {
    for (const NodeChecks of [null, []]) {
      const body = JSON.stringify({ Checks: ['nothing'], NodeChecks })
      assert.equal((await new SingleNode().request('PUT', '/v1/session/create', body)).status, 200)
    }
  })
})

it('a service is registered with its agent without a check when all fields of its check are empty', async () => {
  const node = new SingleNode()
  const Check = { Name: '', HTTP: '', TTL: '0s', Interval: '', Header: null, TLSSkipVerify: false }
  const answer = await node.request('PUT', '/v1/agent/service/register', JSON.stringify({ Name: 'web', Check }))
  assert.equal(answer.status, 200, answer.text)
  assert.deepEqual((await node.request('GET', '/v1/agent/checks')).json(), {})
})
