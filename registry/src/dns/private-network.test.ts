import assert from 'node:assert/strict'
import { storeWithCatalog } from '../../test/api/catalog-store.ts'
import { digQuery } from '../../test/api/dig.ts'
import { responderOf } from '../../test/api/dns-responder.ts'
import { decode, encode } from '../formats/dns/codec.ts'
import { type Message, rcodes } from '../formats/dns/message.ts'
import { recordText } from './explain/presentation.ts'

const redis = {
  Service: 'redis',
  Address: '10.0.77.17',
  Port: 32768,
  TaggedAddresses: { rollcall: { Address: '10.210.3.2', Port: 6379 } },
}
const site = {
  Service: 'site',
  Address: '10.216.8.2',
  Port: 80,
  TaggedAddresses: { published: { Address: '10.0.77.16', Port: 8080 } },
}
const store = storeWithCatalog([
  { Node: 'host3', Address: '10.0.77.17', Service: redis },
  { Node: 'host2', Address: '10.0.77.16', Service: { Service: 'web', Port: 80 } },
  { Node: 'host2', Address: '10.0.77.16', Service: site },
])

describe('DNS for containers of the private network', () => {
  const ask = (dig: string, privateNetwork: boolean): Message => {
    const responder = responderOf(store, { privateNetwork }, {})
    const reply = responder.respond(encode(digQuery(dig).query), 'udp')
    assert.ok(reply instanceof Uint8Array)
    return decode(reply) as Message
  }
  const answers = (dig: string, privateNetwork = true) =>
    ask(dig, privateNetwork).answers.map((record) => recordText(record).split(/\s+/).slice(4).join(' '))

  it('finds a service at its own address and port there, and everybody else at what is published', () => {
    assert.deepEqual(answers('redis.service.consul'), ['10.210.3.2'])
    assert.deepEqual(answers('redis.service.consul', false), ['10.0.77.17'])
    assert.deepEqual(answers('redis.service.consul SRV'), ['1 1 6379 0ad20302.addr.dc1.consul.'])
    assert.deepEqual(answers('redis.service.consul SRV', false), ['1 1 32768 0a004d11.addr.dc1.consul.'])
  })

  it('finds services that are in no such network where they are', () => {
    assert.deepEqual(answers('web.service.consul'), ['10.0.77.16'])
  })

  it('finds a site at its published port, and not at the address for Traefik', () => {
    for (const isPrivate of [true, false]) {
      assert.deepEqual(answers('site.service.consul', isPrivate), ['10.0.77.16'])
      assert.deepEqual(answers('site.service.consul SRV', isPrivate), ['1 1 8080 0a004d10.addr.dc1.consul.'])
    }
  })

  it('takes a name without a domain for a service; other names of this kind are for a recursor', () => {
    assert.deepEqual(answers('redis'), ['10.210.3.2'])
    assert.equal(ask('redis', false).rcode, rcodes.REFUSED)
    assert.equal(ask('printer', true).rcode, rcodes.REFUSED)
  })
})
