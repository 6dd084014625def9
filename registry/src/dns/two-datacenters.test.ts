/** Two datacenters, each with its catalog: answers of an agent in the first to names that lead to the second, and back. */
import assert from 'node:assert/strict'
import { type Registration, storeWithCatalog } from '../../test/api/catalog-store.ts'
import { recordText } from '../../test/api/dig.ts'
import { dnsQuestion } from '../../test/api/dns-question.ts'
import { responderOf } from '../../test/api/dns-responder.ts'
import { preparedQuery } from '../../test/store/samples.ts'
import type { ForwardedQuery } from '../agent/agent-api.ts'
import { lookUp } from '../agent/datacenters/lookup.ts'
import { decodeQueryResult, executeForwardedQuery } from '../agent/queries/forwarded-queries.ts'
import { Queries } from '../agent/queries/queries.ts'
import { decode } from '../formats/dns/codec.ts'
import { rcodes, types } from '../formats/dns/message.ts'
import { Random } from '../io/random.ts'
import { encodeCommand, type Store } from '../store/store.ts'
import { PreparedQueries } from './prepared-queries.ts'
import { RemoteDatacenters } from './remote-datacenters.ts'

type ServiceFields = Partial<NonNullable<Registration['Service']>>

const instance = (name: string, fields: ServiceFields = {}, node: Partial<Registration> = {}): Registration => ({
  Node: 'foo',
  Address: '10.0.0.1',
  TaggedAddresses: { wan: '198.18.0.1' },
  ...node,
  Service: { Service: name, ...fields },
})

function two(here: Registration[], there: Registration[], translateWanAddresses = false) {
  const [home, other]: [Store, Store] = [storeWithCatalog(here), storeWithCatalog(there)]
  const random = new Random(1)
  const io = { random, clock: { now: () => 0, wall: () => 0 }, log: () => {} }
  const none = {
    knows: () => false,
    lookUp: () => assert.fail(),
    executeQuery: () => assert.fail(),
    names: async () => [],
  }
  const executing = new Queries({ view: () => other, io, datacenter: 'dc2', datacenters: none })
  let asked = 0
  const datacenters = {
    knows: (datacenter: string) => datacenter === 'dc2',
    lookUp: async (_datacenter: string, sought: Parameters<typeof lookUp>[1]) => {
      asked++
      return lookUp(other, sought, random)
    },
    executeQuery: async (_datacenter: string, errand: ForwardedQuery) =>
      decodeQueryResult(await executeForwardedQuery(executing, errand)),
    names: async () => ['dc1', 'dc2'],
  }
  const remoteDatacenters = new RemoteDatacenters(datacenters, () => {})
  const queries = new Queries({ view: () => home, io, datacenter: 'dc1', datacenters })
  const preparedQueries = new PreparedQueries(queries, 'n1', remoteDatacenters, () => {})
  const options = { translateWanAddresses, nodeMetaTxt: false }
  const responder = responderOf(home, options, { random, remoteDatacenters, preparedQueries })
  const ask = async (name: string, type: number = types.A) => {
    const reply = decode((await responder.respond(dnsQuestion(name, 7, type), 'udp')) as Uint8Array)!
    const text = (records: typeof reply.answers) => records.map(recordText).map((line) => line.replace(' 0 IN ', ' '))
    return { rcode: reply.rcode, answers: text(reply.answers), additional: text(reply.additional) }
  }
  const define = (name: string, service: string) => {
    const query = preparedQuery(name, { service: { service, failover: { nearest: 0, datacenters: ['dc2'] } } })
    const result = home.apply(home.index + 1, encodeCommand({ type: 'query.set', query, create: true }))
    assert.ok('value' in result, JSON.stringify(result))
  }
  return { ask, define, asked: () => asked }
}

describe('an instance of another datacenter, with translate_wan_addrs', () => {
  const wan = { Address: '198.18.0.6', Port: 8080 }
  const cases: [string, ServiceFields, address: string, port: number][] = [
    ['at its node', {}, '198.18.0.1', 0],
    ['at an address of its own', { Address: '10.0.0.5', Port: 80 }, '10.0.0.5', 80],
    ['with a WAN address', { Address: '10.0.0.6', Port: 80, TaggedAddresses: { wan } }, '198.18.0.6', 8080],
    ['with a WAN address and none for the LAN', { Port: 80, TaggedAddresses: { wan } }, '198.18.0.6', 8080],
  ]
  for (const [what, fields, address, port] of cases) {
    it(`${what}, is at the same place by name and by prepared query`, async () => {
      const { ask, define } = two([], [instance('db', fields)], true)
      define('failing-over', 'db')
      const digits = address.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))
      const target = `${digits.join('')}.addr.dc2.consul.`
      for (const name of ['db.service.dc2.consul', 'failing-over.query.consul']) {
        assert.deepEqual((await ask(name)).answers, [`${name}. A ${address}`])
        const located = await ask(name, types.SRV)
        assert.deepEqual(located.answers, [`${name}. SRV 1 1 ${port} ${target}`])
        assert.deepEqual(located.additional, [`${target} A ${address}`])
      }
    })
  }

  it('has its named ports at the WAN address, where the port tagged `wan` stands for the default one', async () => {
    const Ports = [
      { Name: 'sql', Port: 80, Default: true },
      { Name: 'admin', Port: 81 },
    ]
    const { ask } = two(
      [],
      [instance('db', { Port: 80, Ports, TaggedAddresses: { wan } }), instance('db', { ID: 'plain' })],
      true,
    )
    for (const [port, number] of Object.entries({ sql: 8080, admin: 81 })) {
      const name = `${port}.port.db.service.dc2.consul`
      assert.deepEqual((await ask(name, types.SRV)).answers, [`${name}. SRV 1 1 ${number} c6120006.addr.dc2.consul.`])
    }
  })

  it('keeps the name of its node where that has no other address from here', async () => {
    const { ask } = two([], [instance('db', { Port: 1 }, { TaggedAddresses: { wan: '10.0.0.1' } })], true)
    assert.deepEqual((await ask('db.service.dc2.consul', types.SRV)).answers, [
      'db.service.dc2.consul. SRV 1 1 1 foo.node.dc2.consul.',
    ])
  })
})

describe('a name that an instance has for an address', () => {
  const to = (address: string) => instance('alias', { Address: address, Port: 1 })

  it('in another datacenter, leads where it leads here', async () => {
    const { ask } = two([instance('db', { Address: '10.1.0.1' })], [to('db.service.consul')])
    assert.deepEqual((await ask('alias.service.dc2.consul')).answers, [
      'alias.service.dc2.consul. CNAME db.service.consul.',
      'db.service.consul. A 10.1.0.1',
    ])
    assert.deepEqual((await ask('alias.service.dc2.consul', types.SRV)).additional, ['db.service.consul. A 10.1.0.1'])
  })

  it('leads to another datacenter, or to what a prepared query finds', async () => {
    for (const name of ['db.service.dc2.consul', 'foo.node.dc2.consul', 'any.query.consul']) {
      const { ask, define } = two([to(name)], [instance('db')])
      define('any', 'db')
      const { answers } = await ask('alias.service.consul')
      assert.deepEqual(answers, [`alias.service.consul. CNAME ${name}.`, `${name}. A 10.0.0.1`])
      assert.deepEqual((await ask('alias.service.consul', types.SRV)).additional, [`${name}. A 10.0.0.1`])
    }
  })

  it('in a circle through two datacenters, ends', async () => {
    const { ask, asked } = two([to('alias.service.dc2.consul')], [to('alias.service.consul')])
    const { rcode, answers } = await ask('alias.service.consul')
    assert.equal(rcode, rcodes.NOERROR)
    assert.equal(answers[0], 'alias.service.consul. CNAME alias.service.dc2.consul.')
    assert.ok(asked() <= 3, `${asked()}`)
  })
})

describe('a name with others below it, in another datacenter', () => {
  it('is no data, and NXDOMAIN when there is no such datacenter', async () => {
    const { ask } = two([], [])
    for (const name of ['dc2.consul', 'dc2.dc.consul', 'service.dc2.consul', 'node.dc2.dc.consul']) {
      assert.equal((await ask(name)).rcode, rcodes.NOERROR, name)
      assert.equal((await ask(name.replace('dc2', 'dc9'))).rcode, rcodes.NXDOMAIN, name)
    }
  })
})
