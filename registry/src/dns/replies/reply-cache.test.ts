import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { type Registration, register, storeWithCatalog } from '../../../test/api/catalog-store.ts'
import { digQuery, recordText } from '../../../test/api/dig.ts'
import { responderOf } from '../../../test/api/dns-responder.ts'
import { decode, encode } from '../../formats/dns/codec.ts'
import { encodeCommand } from '../../store/store.ts'
import type { StoreView } from '../../store/view.ts'
import type { Responder } from '../responder.ts'

const node = {
  Node: fc.constantFrom('n1', 'N1', 'n2', 'web'),
  Address: fc.constantFrom('10.0.0.1', '10.0.0.2', 'fd00::1'),
  NodeMeta: fc.constantFrom({}, { zone: 'a' }, { zone: 'b', 'rfc1035-x': 'y' }),
}
const id = fc.constantFrom('s1', 's2', 's3')
const service = fc.record({
  ID: id,
  Service: fc.constantFrom('web', 'Web', 'db', 'consul'),
  Address: fc.constantFrom('', '10.9.0.1', 'fd00::9', 'n2.node.consul'),
  Port: fc.constantFrom(1, 2),
  Tags: fc.constantFrom([], ['blue'], ['green', 'Blue']),
})
const check = fc.record({ Name: fc.constant('c'), Status: fc.constantFrom('passing', 'warning', 'critical') })
const registration = fc.oneof(
  fc.record(node),
  fc.record({ ...node, Service: service }),
  fc.record({ ...node, Service: service, Check: check }),
  fc.record({ ...node, Check: check }),
)
const gone = fc.record({ node: node.Node, service: fc.option(id, { nil: undefined }) })

const questions = [
  ...['web.service.consul', 'web.service.consul AAAA', 'WEB.service.consul SRV', '_web._blue.service.consul SRV'],
  ...[
    'blue.web.service.consul ANY',
    'db.service.consul',
    'n1.node.consul ANY',
    'n2.node.consul',
    'web.node.consul TXT',
  ],
  ...['consul. NS', '-x 10.0.0.1', '-x 10.9.0.1', '-x fd00::9'],
]

describe('a cached reply', () => {
  it('is the same as a new one, whatever has changed in the catalog', async () => {
    const changes = fc.array(fc.oneof({ weight: 3, arbitrary: registration }, gone), { minLength: 1, maxLength: 12 })
    await fc.assert(
      fc.property(changes, (changes) => {
        const store = storeWithCatalog([])
        const anew = () => responderOf(store)
        const keeping = anew()
        const ask = (responder: Responder, dig: string) => {
          const message = decode(responder.respond(encode(digQuery(dig).query), 'tcp') as Uint8Array)
          assert.ok(message !== undefined)
          assert.ok(message.answers.findIndex(({ data }) => data.type === 'CNAME') <= 0, 'an alias comes first')
          const [answers, additional] = [message.answers, message.additional].map((all) => all.map(recordText).sort())
          return { rcode: message.rcode, answers, additional }
        }
        for (const change of changes) {
          if ('Node' in change) register(store, change as Registration)
          else store.apply(store.index + 1, encodeCommand({ type: 'catalog.deregister', ...change }))
          for (const dig of questions) {
            const expected = ask(anew(), dig)
            // Kept at the second time, and given from there at the third.
            for (let times = 0; times < 3; times++) assert.deepEqual(ask(keeping, dig), expected, dig)
          }
        }
      }),
      { numRuns: 15 },
    )
  })

  it('is made from the second query on, and after a change at once', () => {
    const web = (port: number) => ({ Node: 'n1', Address: '10.0.0.1', Service: { Service: 'web', Port: port } })
    const store = storeWithCatalog([web(1)])
    let reads = 0
    const view: StoreView = new Proxy(store, {
      get: (from, name) => {
        if (name === 'instances') reads++
        const value = Reflect.get(from, name, from)
        return typeof value === 'function' ? value.bind(from) : value
      },
    })
    const responder = responderOf(view)
    const readsOf = (queries: number) => {
      reads = 0
      for (let at = 0; at < queries; at++) responder.respond(encode(digQuery('web.service.consul SRV').query), 'tcp')
      return reads
    }
    assert.equal(readsOf(5), 2)
    register(store, web(2))
    assert.equal(readsOf(5), 1)
  })
})
