/** Fields of services and checks that Consul gained after 1.8, as 1.14.11 and the newest Go library have them; and those that are not kept. */
import assert from 'node:assert/strict'
import { pack } from 'msgpackr/pack'
import { StateReader } from '../../src/http/state-records.ts'
import { newerApiLevel } from '../../src/levels.ts'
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

function situation(level = newerApiLevel) {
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
      const ports = (reason: string, received: string) => `Invalid Ports: ${reason}, received ${received}`
      const plain = { ...http, Default: false }
      const refused: [object, string][] = [
        [{ Ports: [http, { Port: 81 }] }, ports('give each port a Name', 'http:8080 (Default), :81')],
        [{ Ports: [{ Name: 'a' }] }, ports('expected each Port to be from 1 to 65535', 'a:0 (Default)')],
        [
          { Ports: [{ Name: 'a', Port: 65_536 }] },
          ports('expected each Port to be from 1 to 65535', 'a:65536 (Default)'),
        ],
        [
          { Ports: [http, { Name: 'HTTP', Port: 1 }] },
          ports('give each port another Name, as DNS ignores case', 'http:8080 (Default), HTTP:1'),
        ],
        [{ Ports: [plain, metrics] }, ports('mark exactly one port as Default', 'http:8080, metrics:9090')],
        [
          { Ports: [http, { ...metrics, Default: true }] },
          ports('mark exactly one port as Default', 'http:8080 (Default), metrics:9090 (Default)'),
        ],
        [{ Port: 80, Ports: [http] }, ports('Port 80 is not the Default one; leave it out', 'http:8080 (Default)')],
        [
          { Kind: 'connect-proxy', Proxy: { DestinationServiceName: 'db' } },
          'Kind "connect-proxy" is not supported by this version',
        ],
        [{ Kind: 'api-gateway' }, 'Kind "api-gateway" is not supported by this version'],
      ]
      for (const [fields, words] of refused) {
        const { status, text } = await ways[way](fields)
        assert.deepEqual([status, text], [400, words])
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
      assert.deepEqual(
        warnings(),
        Object.keys(lost).map((name) => `${name} of a service was registered and is not kept: it has no meaning here`),
      )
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
    assert.deepEqual(
      warnings().map((line) => line.split(' was ')[0]),
      [
        'Connect of a service',
        'Locality of a node',
        'ExposedPort of a check',
        'Definition.SessionName of a check',
        'Namespace of a check',
      ],
    )
  })

  it('are accepted below their level, where a write to the catalog says what it loses', async () => {
    const { get, ways, warnings } = situation(newerApiLevel - 1)
    for (const way of [ways.catalog, ways.txn]) assert.equal((await way({ Ports: newer.Ports })).status, 200)
    const [{ Service }] = await get('health/service/web')
    assert.deepEqual([Service.Port, Service.Ports], [8080, undefined])
    assert.equal(warnings().length, 1)
    assert.match(
      warnings().join(),
      /^Ports of a service was registered and is not kept: the catalog has it from level 7 on/,
    )
  })

  it('come back from an archive; below their level the restore says what it leaves out', async () => {
    const { node, ways } = situation()
    await ways.agent({ ...newer, Check: { TCP: '127.0.0.1:1', Interval: '10s' } })
    const body = await (await node.fetch('/v1/snapshot')).arrayBuffer()
    const [now, early] = [situation(), situation(newerApiLevel - 1)]
    for (const each of [now, early])
      assert.equal((await each.node.fetch('/v1/snapshot', { method: 'PUT', body })).status, 200)
    const [{ Service, Checks }] = await now.get('health/service/web')
    assert.deepEqual([newerOf(Service), Checks.at(-1).Interval, now.warnings()], [expected, '10s', []])
    assert.equal((await early.get('catalog/service/web'))[0].ServicePort, 8080)
    assert.match(
      early.warnings().join('\n'),
      /^the snapshot has Ports, SocketPath or Locality of services, .*left out$/m,
    )
  })

  it('of a proxy in an archive are counted, and the service is restored', () => {
    const reader = new StateReader('dc1', String)
    const record = { Node: 'n', Address: '10.0.0.1', Service: { Service: 'web-proxy', Kind: 'connect-proxy' } }
    assert.deepEqual([...reader.add(Buffer.concat([{ LastIndex: 1 }, 0, record].map((each) => pack(each))))], [])
    assert.deepEqual(
      reader.finish().rows.map((row) => 'service' in row && row.service?.name),
      ['web-proxy'],
    )
    assert.deepEqual([...reader.skipped], [['mesh settings of services (these become ordinary ones)', 1]])
  })
})
