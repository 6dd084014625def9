/** Fields of services and checks that Consul gained after 1.8, as 1.14.11 and the newest Go library have them; and those that are not kept. */
import assert from 'node:assert/strict'
import { pack } from 'msgpackr/pack'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { newestFormat } from '../../src/format-versions.ts'
import { StateReader } from '../../src/http/endpoints/snapshot/state-records.ts'
import { SingleNode } from './single-node.ts'

const http = { Name: 'http', Port: 8080, Default: true }
const metrics = { Name: 'metrics', Port: 9090, Default: false }
const newer = { Ports: [http, metrics], SocketPath: '/run/web.sock', Locality: { Region: 'eu', Zone: 'eu-1' } }
const newerOf = ({ Port, Ports, SocketPath, Locality }: Record<string, unknown>) => ({
  Port,
  Ports,
  SocketPath,
  Locality,
})
const expected = { ...newer, Port: 8080 }

function situation(level = newestFormat) {
  const node = new SingleNode({ level })
  const put = (path: string, body: object) => node.request('PUT', `/v1/${path}`, JSON.stringify(body))
  const get = async (path: string) => (await node.request('GET', `/v1/${path}`)).json()
  const ways = {
    agent: (fields: object) => put('agent/service/register', { Name: 'web', ...fields }),
    catalog: (fields: object) =>
      put('catalog/register', { Node: 'golden', SkipNodeUpdate: true, Service: { Service: 'web', ...fields } }),
    txn: (fields: object) =>
      put('txn', [{ Service: { Verb: 'set', Node: 'golden', Service: { Service: 'web', ...fields } } }]),
  }
  const warnings = () => node.logged.filter(({ level }) => level === 'warn').map(({ message }) => message)
  return { node, put, get, ways, warnings }
}

for (const way of ['agent', 'catalog', 'txn'] as const) {
  describe(`a service that is registered by ${way}`, () => {
    it('has ports, socket and locality in every answer, and the default port as its port', async () => {
      const { put, get, ways, warnings } = situation()
      assert.equal((await ways[way](newer)).status, 200)
      const read = await put('txn', [{ Service: { Verb: 'get', Node: 'golden', Service: { ID: 'web' } } }])
      const [row] = await get('catalog/service/web')
      const answers = [
        (await get('health/service/web'))[0].Service,
        (await get('catalog/node/golden')).Services.web,
        read.json().Results[0].Service,
        {
          Port: row.ServicePort,
          Ports: row.ServicePorts,
          SocketPath: row.ServiceSocketPath,
          Locality: row.ServiceLocality,
        },
      ]
      for (const answer of answers) assert.deepEqual(newerOf(answer), expected)
      // As a client does that changes one field.
      assert.equal((await ways[way](answers[0])).status, 200)
      assert.deepEqual(warnings(), [])
    })

    it('is refused in words for invalid ports, and as a part of the mesh', async () => {
      const { get, ways } = situation()
      const refused: [fields: object, received: string][] = [
        [{ Ports: [http, { Port: 81 }] }, ':81'],
        [{ Ports: [{ Name: 'a' }] }, 'a:0'],
        [{ Ports: [{ Name: 'a', Port: 65_536 }] }, 'a:65536'],
        [{ Ports: [http, { Name: 'HTTP', Port: 1 }] }, 'HTTP:1'],
        [{ Ports: [{ ...http, Default: false }, metrics] }, 'metrics:9090'],
        [{ Ports: [http, { ...metrics, Default: true }] }, 'metrics:9090'],
        [{ Port: 80, Ports: [http] }, 'http:8080'],
        [{ Kind: 'connect-proxy', Proxy: { DestinationServiceName: 'db' } }, '"connect-proxy"'],
        [{ Kind: 'api-gateway' }, '"api-gateway"'],
      ]
      for (const [fields, received] of refused) {
        const { status, text } = await ways[way](fields)
        assert.equal(status, 400, text)
        assertMentions(text, received)
        if (way === 'agent') matchSnapshot(text)
        else assert.equal(text, (await ways.agent(fields)).text)
      }
      assert.deepEqual(await get('catalog/service/web'), [])
    })

    it('loses no field without one line in the log', async () => {
      const { ways, warnings } = situation()
      await ways[way]({
        Namespace: 'default',
        Partition: '',
        Proxy: { Mode: '', Expose: {} },
        Connect: { Native: false },
      })
      assert.deepEqual(warnings(), [])
      const lost = {
        Namespace: 'a',
        Partition: 'b',
        PeerName: 'c',
        Kind: 'd',
        Proxy: { LocalServicePort: 1 },
        AI: { Role: 'e' },
      }
      for (const _ of [1, 2]) assert.equal((await ways[way](lost)).status, 200)
      assert.equal(warnings().length, Object.keys(lost).length)
      for (const [at, name] of Object.keys(lost).entries()) assertMentions(warnings()[at], name)
    })
  })
}

describe('newer fields of services and checks', () => {
  it('are in the answers of the agent, with its datacenter, and each changes the content hash', async () => {
    const { get, ways } = situation()
    const hashes = new Set<string>()
    for (const fields of [{ Port: 8080 }, { Ports: newer.Ports }, { ...newer, Locality: null }, newer]) {
      await ways.agent(fields)
      hashes.add((await get('agent/service/web')).ContentHash)
    }
    assert.equal(hashes.size, 4)
    const answers = [
      (await get('agent/services')).web,
      await get('agent/service/web'),
      (await get('agent/health/service/id/web')).Service,
    ]
    for (const answer of answers) assert.deepEqual([newerOf(answer), answer.Datacenter], [expected, 'dc1'])
  })

  it('say how often a check runs', async () => {
    const { put, get, ways } = situation()
    const tcp = '127.0.0.1:1'
    await ways.agent({
      Checks: [{ TCP: tcp, Interval: '90s', Timeout: '1500ms' }, { TCP: tcp, Interval: '10s' }, { TTL: '5s' }],
    })
    const times = (checks: Record<string, unknown>[]) =>
      checks.map(({ Interval, Timeout, ExposedPort }) => [Interval, Timeout, ExposedPort])
    for (const path of ['agent/checks', 'health/checks/web']) {
      assert.deepEqual(times(Object.values(await get(path))), [
        ['1m30s', '1.5s', 0],
        ['10s', '', 0],
        ['', '', 0],
      ])
    }
    await put('catalog/register', { Node: 'n', Address: '10.0.0.1', Check: { Name: 'c', Interval: '7s', Timeout: 5 } })
    assert.deepEqual(times(await get('health/node/n')), [['7s', '', 0]])
  })

  it('can be selected by filters', async () => {
    const { get, ways } = situation()
    await ways.agent({ ...newer, Check: { TCP: '127.0.0.1:1', Interval: '10s' } })
    await ways.agent({ ID: 'other', Check: { TTL: '10s' } })
    for (const [path, filter] of [
      ['agent/services', 'SocketPath == "/run/web.sock"'],
      ['agent/checks', 'Interval == "10s" and Timeout == "" and ExposedPort == 0'],
      ['health/service/web', 'Service.Ports.Name == metrics and Service.Locality.Zone == "eu-1"'],
      ['catalog/service/web', 'ServicePorts.Port == 9090 and ServiceSocketPath != "" and ServiceLocality.Region == eu'],
    ] as const) {
      assert.equal(Object.keys(await get(`${path}?${new URLSearchParams({ filter })}`)).length, 1, path)
    }
  })

  it('that are not kept are named in the log, also those of nodes and checks', async () => {
    const { put, ways, warnings } = situation()
    assert.equal((await ways.catalog({ Connect: { Native: true } })).status, 200)
    const Checks = [{ Name: 'c', ExposedPort: 1, Definition: { SessionName: 's', Interval: '1s' } }]
    await put('catalog/register', { Node: 'n', Address: '10.0.0.1', Locality: newer.Locality, Checks })
    await put('agent/check/register', { Name: 'c', TTL: '1s', Namespace: 'a' })
    const names = ['Connect', 'Locality', 'ExposedPort', 'Definition.SessionName', 'Namespace']
    assert.equal(warnings().length, names.length)
    for (const [at, name] of names.entries()) assertMentions(warnings()[at], name)
    matchSnapshot(warnings())
  })

  it('come back from an archive', async () => {
    const { node, ways } = situation()
    await ways.agent({ ...newer, Check: { TCP: '127.0.0.1:1', Interval: '10s' } })
    const body = await (await node.fetch('/v1/snapshot')).arrayBuffer()
    const now = situation()
    assert.equal((await now.node.fetch('/v1/snapshot', { method: 'PUT', body })).status, 200)
    const [{ Service, Checks }] = await now.get('health/service/web')
    assert.deepEqual([newerOf(Service), Checks.at(-1).Interval, now.warnings()], [expected, '10s', []])
  })

  it('of a proxy in an archive are counted, and the service is restored', () => {
    const reader = new StateReader('dc1', String)
    const record = { Node: 'n', Address: '10.0.0.1', Service: { Service: 'web-proxy', Kind: 'connect-proxy' } }
    assert.deepEqual([...reader.add(Buffer.concat([{ LastIndex: 1 }, 0, record].map((each) => pack(each))))], [])
    assert.deepEqual(
      reader.finish().rows.map((row) => 'service' in row && row.service?.name),
      ['web-proxy'],
    )
    assert.deepEqual([...reader.skipped.values()], [1])
    matchSnapshot([...reader.skipped.keys()])
  })
})
