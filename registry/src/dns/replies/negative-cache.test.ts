import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { register, storeWithCatalog } from '../../../test/api/catalog-store.ts'
import { digQuery } from '../../../test/api/dig.ts'
import { responderOf } from '../../../test/api/dns-responder.ts'
import { encode } from '../../formats/dns/codec.ts'

const options = { alternateDomain: 'alt' }
const storeWith = () =>
  storeWithCatalog([
    { Node: 'service', Address: '10.0.0.1', Service: { Service: 'web', Tags: ['blue', 'web'], Port: 80 } },
    { Node: 'b', Address: '10.0.0.2', Service: { Service: 'Service', Port: 80 } },
  ])

/** The reply of a server without a cache. */
const uncached = (store: ReturnType<typeof storeWith>, packet: Uint8Array) =>
  responderOf(store, options).respond(packet, 'udp')

describe('a name that does not exist', () => {
  it('has the answer it would have had alone, whatever was asked before', async () => {
    const label = fc.constantFrom(
      'web',
      'WEB',
      'blue',
      'nope',
      'nopE',
      'dc1',
      'dc2',
      'service',
      'node',
      '_web',
      '_tcp',
      'é',
      'a.b',
    )
    const rest = fc.constantFrom(
      ...[
        'service.consul',
        'web.service.consul',
        'service.dc1.consul',
        'service.dc2.consul',
        'Service.consul',
        'service.alt',
      ],
      ...['_tcp.consul', '_tcp.service.consul', 'node.consul', 'query.consul', 'consul', 'example.com'],
      ...['dc.consul', 'dc1.dc.consul', 'service.dc1.dc.consul'],
    )
    const flags = fc.constantFrom('', ' SRV', ' +edns', ' +norec', ' TXT', ' CH')
    const question = fc.tuple(label, rest, flags, fc.integer({ min: 0, max: 65535 }))
    await fc.assert(
      fc.property(fc.array(question, { minLength: 2, maxLength: 30 }), (questions) => {
        const store = storeWith()
        const responder = responderOf(store, options)
        for (const [label, rest, flags, id] of questions) {
          const { query } = digQuery(`x.${rest}${flags}`)
          const name = [Buffer.from(label).toString('latin1'), ...(query.questions[0]?.name.slice(1) ?? [])]
          const packet = encode({ ...query, id, questions: query.questions.map((each) => ({ ...each, name })) })
          assert.deepEqual(responder.respond(packet, 'udp'), uncached(store, packet), `${label}.${rest}${flags}`)
        }
      }),
      {
        numRuns: 300,
        examples: [
          [
            [
              ['_web', 'consul', ' TXT', 0],
              ['node', 'consul', ' TXT', 0],
            ],
          ],
        ],
      },
    )
  })

  it('exists as soon as it is registered', () => {
    const store = storeWith()
    const responder = responderOf(store, options)
    const ask = (name: string) => {
      const packet = encode(digQuery(`${name}.service.consul`).query)
      assert.deepEqual(responder.respond(packet, 'udp'), uncached(store, packet))
    }
    for (const name of ['one', 'two', 'new']) ask(name)
    register(store, { Node: 'b', Address: '10.0.0.2', Service: { Service: 'new', Port: 80 } })
    for (const name of ['one', 'new', 'two', 'new']) ask(name)
  })
})
