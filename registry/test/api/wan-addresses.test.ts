/** `translate_wan_addrs`, compared with answers of Consul 1.8.7 in `dc1` about these three nodes in `dc2`. */
import assert from 'node:assert/strict'
import type { DatacentersApi } from '../../src/agent/agent-api.ts'
import { lookUp } from '../../src/agent/datacenters/lookup.ts'
import { answerRemote } from '../../src/dns/answer.ts'
import { dnsDefaults, dnsSettings } from '../../src/dns/dns-options.ts'
import { types } from '../../src/formats/dns/message.ts'
import { Random } from '../../src/io/random.ts'
import { SingleNode } from './single-node.ts'

const registrations = [
  {
    Node: 'a',
    Address: '10.0.0.1',
    TaggedAddresses: { lan: '10.0.0.1', wan: '1.1.1.1' },
    Service: {
      Service: 'web',
      Address: '10.0.1.1',
      Port: 80,
      TaggedAddresses: { wan: { Address: '2.2.2.2', Port: 8080 } },
    },
  },
  {
    Node: 'b',
    Address: '10.0.0.2',
    TaggedAddresses: { lan_ipv4: '10.0.0.22', wan: '1.1.1.2', wan_ipv4: '1.1.1.22', wan_ipv6: 'fe80::1' },
    Service: { Service: 'web', Port: 81 },
  },
  {
    Node: 'c',
    Address: '10.0.0.3',
    TaggedAddresses: { lan_ipv4: '10.0.0.33', wan: '1.1.1.3' },
    Service: {
      Service: 'web',
      Address: '10.0.1.3',
      Port: 82,
      TaggedAddresses: { lan_ipv4: { Address: '10.9.9.9', Port: 1 }, wan: { Address: '3.3.3.3', Port: 0 } },
    },
  },
]

describe('translate_wan_addrs', () => {
  let there: SingleNode
  let here: SingleNode

  before(async () => {
    const place = { id: '38502396-82fb-bb58-6aeb-e90dac4376ea', name: 'golden2', host: '127.0.0.41', port: 8300 }
    there = new SingleNode({ identity: { ...place, datacenter: 'dc2' } })
    for (const each of registrations) {
      assert.equal((await there.request('PUT', '/v1/catalog/register', JSON.stringify(each))).text, 'true')
    }
    const remote: Partial<DatacentersApi> = {
      knows: (datacenter) => datacenter === 'dc2',
      http: (_datacenter, request, _waits, abandoned = new AbortController().signal) =>
        there.dispatcher.dispatchForwarded(request, abandoned),
    }
    here = new SingleNode({ remote, translateWanAddresses: true })
  })

  it('shows nodes and services of other datacenters where they are reached from here', async () => {
    const ask = async (path: string) => {
      const { headers, json } = await here.request('GET', `/v1/${path}`)
      assert.equal(headers.get('X-Consul-Translate-Addresses'), 'true', path)
      return json()
    }
    const nodes: { Address: string }[] = await ask('catalog/nodes?dc=dc2')
    assert.deepEqual(
      nodes.map(({ Address }) => Address),
      ['1.1.1.1', 'fe80::1', '10.0.0.33', '127.0.0.41'],
    )
    const services: Record<string, unknown>[] = await ask('catalog/service/web?dc=dc2')
    const expected = [
      ['1.1.1.1', '2.2.2.2', 8080],
      ['fe80::1', '', 81],
      ['10.0.0.33', '10.9.9.9', 82],
    ]
    assert.deepEqual(
      services.map(({ Address, ServiceAddress, ServicePort }) => [Address, ServiceAddress, ServicePort]),
      expected,
    )
    const instances: { Node: { Address: string }; Service: { Address: string; Port: number } }[] = await ask(
      'health/service/web?dc=dc2&pretty',
    )
    assert.deepEqual(
      instances.map(({ Node, Service }) => [Node.Address, Service.Address, Service.Port]),
      expected,
    )
    const { Node, Services } = await ask('catalog/node/c?dc=dc2')
    assert.deepEqual([Node.Address, Services.web.Address, Services.web.Port], expected[2])
    assert.equal((await ask('internal/ui/nodes?dc=dc2'))[0].Address, '10.0.0.1')
    // The other datacenter applies the filter, to its own addresses.
    assert.deepEqual(await ask(`catalog/nodes?dc=dc2&filter=${encodeURIComponent('Address == "1.1.1.1"')}`), [])
  })

  it('is the same for DNS, by the family that is asked for', () => {
    const random = new Random(1)
    const settings = dnsSettings({ ...dnsDefaults, translateWanAddresses: true })
    const ask = (text: string, type: number) => {
      const name = text.split('.')
      const sought = name[1] === 'node' ? { node: name[0]! } : { service: name[0]!, tag: undefined, onlyPassing: false }
      const found = lookUp(there.store, sought, random)
      const question = { name, type, class: 1 }
      const { answers } = answerRemote(question, { datacenter: 'dc2', found }, here.store, random, settings)
      return answers.map(({ data }) => ('address' in data ? data.address : 'port' in data ? data.port : '')).sort()
    }
    assert.deepEqual(ask('web.service.dc2.consul', types.A), ['1.1.1.22', '10.9.9.9', '2.2.2.2'])
    assert.deepEqual(ask('web.service.dc2.consul', types.AAAA), ['fe80::1'])
    assert.deepEqual(ask('web.service.dc2.consul', types.SRV), [80, 81, 82].with(0, 8080).sort())
    assert.deepEqual(ask('b.node.dc2.consul', types.A), ['1.1.1.22'])
    assert.deepEqual(ask('b.node.dc2.consul', types.AAAA), ['fe80::1'])
    assert.deepEqual(ask('c.node.dc2.consul', types.A), ['10.0.0.33'])
  })
})
