import assert from 'node:assert/strict'
import { type Registration, storeWithCatalog } from '../../test/api/catalog-store.ts'
import { dnsQuestion } from '../../test/api/dns-question.ts'
import { responderOf } from '../../test/api/dns-responder.ts'
import { preparedQuery } from '../../test/store/samples.ts'
import { Queries } from '../agent/queries/queries.ts'
import { decode } from '../formats/dns/codec.ts'
import { type Message, types } from '../formats/dns/message.ts'
import { Random } from '../io/random.ts'
import { encodeCommand } from '../store/store.ts'
import { instanceReasons } from './explain/instance-reasons.ts'
import { PreparedQueries } from './prepared-queries.ts'
import { RemoteDatacenters } from './remote-datacenters.ts'

function instance(Node: string, Address: string, Status = 'passing', Tags = ['blue']): Registration {
  return { Node, Address, Service: { Service: 'web', Port: 80, Tags }, Check: { Name: 'up', Status, ServiceID: 'web' } }
}

const nas = instance('nas', '10.4.0.7')
const vps = instance('vps', '10.4.0.9')

/** An agent that suspects `nas`. The datacenter dc2 has the same catalog. */
function agent(...registrations: Registration[]) {
  const store = storeWithCatalog(registrations)
  store.apply(store.index + 1, encodeCommand({ type: 'query.set', query: preparedQuery('site', {}), create: true }))
  const datacenters = {
    knows: (datacenter: string) => datacenter === 'dc2',
    lookUp: async () => ({ index: 1, instances: [...store.instances('web').value], node: undefined }),
    names: async () => ['dc1', 'dc2'],
    executeQuery: () => assert.fail('asked another datacenter'),
  }
  const io = { random: new Random(1), clock: { now: () => 0, wall: () => 0 }, log: () => {} }
  const remoteDatacenters = new RemoteDatacenters(datacenters, io.log)
  const queries = new Queries({ view: () => store, io, datacenter: 'dc1', datacenters })
  const preparedQueries = new PreparedQueries(queries, 'vps', remoteDatacenters, io.log)
  const suspects = { hosts: new Set(['nas']) }
  const responder = responderOf(store, { privateNetwork: true }, { suspects, preparedQueries, remoteDatacenters })
  const ask = async (name: string, type: number): Promise<Message> =>
    decode((await responder.respond(dnsQuestion(name, 1, type), 'udp')) as Uint8Array)!
  return {
    suspects,
    async addresses(name = 'web.service.consul', type: number = types.A): Promise<string[]> {
      const { answers, additional } = await ask(name, type)
      return [...answers, ...additional].flatMap(({ data }) => ('address' in data ? [data.address] : [])).sort()
    },
    async reasons(): Promise<string[]> {
      const facts = { type: types.A, tag: undefined, onlyPassing: false, suspectedHosts: suspects.hosts }
      const message = await ask('web.service.consul', types.A)
      return instanceReasons(store.instances('web').value, facts, message).map(({ leftOutBy = 'none' }) => leftOutBy)
    },
  }
}

describe('an instance on a suspected host', () => {
  for (const [name, type] of [
    ['web.service.consul', 'A'],
    ['web.service.dc1.consul', 'ANY'],
    ['blue.web.service.consul', 'SRV'],
    ['_web._tcp.service.consul', 'SRV'],
    ['web', 'A'],
    ['site.query.consul', 'A'],
  ] as const) {
    it(`is left out of ${name} ${type}, also after the reply was cached, and returns`, async () => {
      const { addresses, suspects } = agent(nas, vps)
      for (const isSuspected of [false, true, false]) {
        suspects.hosts = new Set(isSuspected ? ['nas'] : [])
        const expected = isSuspected ? [vps.Address] : [nas.Address, vps.Address]
        for (let round = 0; round < 3; round++) assert.deepEqual(await addresses(name, types[type]), expected)
      }
    })
  }

  it('stays if it is the last healthy instance of the service, of the tag or of the address family', async () => {
    assert.deepEqual(await agent(nas, instance('vps', '10.4.0.9', 'critical')).addresses(), [nas.Address])
    const tagged = agent(nas, instance('vps', '10.4.0.9', 'passing', ['green']))
    assert.deepEqual(await tagged.addresses('blue.web.service.consul'), [nas.Address])
    const mixed = agent(nas, instance('vps', 'fd00::9'))
    assert.deepEqual(await mixed.addresses(), [nas.Address])
    assert.deepEqual(await mixed.addresses('web.service.consul', types.SRV), ['fd00::9'])
  })

  it('stays if the other instances have only host names, which may not resolve', async () => {
    assert.deepEqual(await agent(nas, instance('vps', 'vps.example.org')).addresses(), [nas.Address])
  })

  it('stays if all hosts are suspected', async () => {
    const { addresses, suspects } = agent(nas, vps)
    suspects.hosts = new Set(['nas', 'vps'])
    assert.deepEqual(await addresses(), [nas.Address, vps.Address])
  })

  it('is replaced by an instance with a warning only if it has a warning itself', async () => {
    const warning = instance('vps', '10.4.0.9', 'warning')
    assert.deepEqual(await agent(nas, warning).addresses(), [nas.Address, vps.Address])
    assert.deepEqual(await agent(instance('nas', '10.4.0.7', 'warning'), warning).addresses(), [vps.Address])
  })

  it('has no effect on the name of the node, or on a node of the same name in another datacenter', async () => {
    const { addresses } = agent(nas, vps)
    assert.deepEqual(await addresses('nas.node.consul'), [nas.Address])
    assert.deepEqual(await addresses('web.service.dc2.consul'), [nas.Address, vps.Address])
  })

  it('is explained as suspected only while it is left out for that reason', async () => {
    assert.deepEqual(await agent(nas, vps).reasons(), ['suspicion', 'none'])
    assert.deepEqual(await agent(nas, instance('vps', 'fd00::9')).reasons(), ['none', 'question'])
    assert.deepEqual(await agent(instance('nas', '10.4.0.7', 'critical'), vps).reasons(), ['check', 'none'])
  })
})
