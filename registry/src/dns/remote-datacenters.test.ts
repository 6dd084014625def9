import assert from 'node:assert/strict'
import { dnsQuestion } from '../../test/api/dns-question.ts'
import { responderOf } from '../../test/api/dns-responder.ts'
import type { LookupResult } from '../agent/agent-api.ts'
import { DatacenterLost, NoPath } from '../errors.ts'
import { decode } from '../formats/dns/codec.ts'
import { rcodes } from '../formats/dns/message.ts'
import { Store } from '../store/store.ts'
import { RemoteDatacenters } from './remote-datacenters.ts'

type Find = () => Promise<LookupResult>

function responder(lookUp: Find, knows: boolean | undefined = true) {
  const store = new Store()
  const remoteDatacenters = new RemoteDatacenters(
    { knows: () => knows, lookUp, executeQuery: () => assert.fail('asked for a query') },
    () => {},
  )
  return responderOf(store, {}, { remoteDatacenters })
}

const node = (name: string, address: string): LookupResult => ({
  index: 7,
  instances: [],
  node: {
    id: '',
    name,
    address,
    datacenter: 'dc2',
    taggedAddresses: null,
    meta: null,
    createIndex: 1,
    modifyIndex: 1,
  },
})

describe('a question about another datacenter', () => {
  it('that many ask at once is asked there once, and each has the answer in its own letters', async () => {
    let asked = 0
    let answer = (_found: LookupResult) => {}
    const dns = responder(() => {
      asked++
      return new Promise((resolve) => {
        answer = resolve
      })
    })
    const replies = ['h1.node.dc2.consul', 'H1.node.DC2.consul', 'h1.node.dc2.consul'].map((name, at) =>
      dns.respond(dnsQuestion(name, at), 'udp'),
    )
    answer(node('h1', '10.0.0.1'))
    const seen = (await Promise.all(replies)).map((reply) => decode(reply!)!)
    assert.equal(asked, 1)
    assert.deepEqual(
      seen.map(({ id, answers }) => [id, answers[0]?.name.join('.'), answers[0]?.data]),
      [
        [0, 'h1.node.dc2.consul', { type: 'A', address: '10.0.0.1' }],
        [1, 'H1.node.DC2.consul', { type: 'A', address: '10.0.0.1' }],
        [2, 'h1.node.dc2.consul', { type: 'A', address: '10.0.0.1' }],
      ],
    )
  })

  it('is asked anew every time: it may have changed there', async () => {
    const addresses = ['10.0.0.1', '10.0.0.2']
    const dns = responder(async () => node('h1', addresses.shift()!))
    for (const address of ['10.0.0.1', '10.0.0.2']) {
      const reply = decode((await dns.respond(dnsQuestion('h1.node.dc2.consul', 1), 'udp'))!)!
      assert.deepEqual(reply.answers[0]?.data, { type: 'A', address })
    }
  })

  const outcomes: [string, Find, number][] = [
    ['that is lost is SERVFAIL', () => Promise.reject(new DatacenterLost('gone')), rcodes.SERVFAIL],
    ['whose server never had a leader is SERVFAIL', async () => ({ ...node('h1', ''), index: 0 }), rcodes.SERVFAIL],
    ['that no server knows is NXDOMAIN', () => Promise.reject(new NoPath()), rcodes.NXDOMAIN],
  ]
  for (const [words, find, rcode] of outcomes) {
    it(words, async () => {
      const reply = decode((await responder(find, undefined).respond(dnsQuestion('h1.node.dc2.consul', 1), 'udp'))!)!
      assert.equal(reply.rcode, rcode)
      assert.equal(reply.authority.length, rcode === rcodes.NXDOMAIN ? 1 : 0)
    })
  }

  it('that does not exist is NXDOMAIN at once, and is not cached', async () => {
    let known = false
    const store = new Store()
    const remote = {
      knows: () => known,
      lookUp: async () => node('h1', '10.0.0.1'),
      executeQuery: () => assert.fail('asked for a query'),
    }
    const dns = responderOf(store, {}, { remoteDatacenters: new RemoteDatacenters(remote, () => {}) })
    const early = dns.respond(dnsQuestion('h1.node.dc2.consul', 1), 'udp')
    assert.ok(early instanceof Uint8Array)
    assert.equal(decode(early)?.rcode, rcodes.NXDOMAIN)
    known = true
    const late = decode((await dns.respond(dnsQuestion('h1.node.dc2.consul', 1), 'udp'))!)
    assert.equal(late?.answers.length, 1)
  })
})
