import assert from 'node:assert/strict'
import { storeWithCatalog } from '../../../test/api/catalog-store.ts'
import { digQuery } from '../../../test/api/dig.ts'
import { responderOf } from '../../../test/api/dns-responder.ts'
import { decode, encode } from '../../formats/dns/codec.ts'
import type { Message } from '../../formats/dns/message.ts'
import { DnsMetrics } from '../dns-metrics.ts'
import { Recursors } from '../recursors/recursors.ts'

const store = storeWithCatalog([{ Node: 'a', Address: '10.0.0.1' }])
const clock = { now: () => 0, wall: () => 0 }
const recursors = new Recursors({
  servers: () => [{ host: '192.0.2.1', port: 53 }],
  timeout: 2000,
  exchange: async ({ packet }) => encode({ ...(decode(packet) as Message), response: true }),
  nextId: () => 7,
  clock,
  log: () => {},
})

describe('the metrics of DNS', () => {
  for (const lastContactAtTick of [0, 60_000]) {
    it(`count our answers, and no recursor's, when the leader was heard ${lastContactAtTick} ms ago`, async () => {
      const metrics = new DnsMetrics('a', () => 0)
      const leader = {
        lastContactAtTick,
        read: async () => ({ view: store, knownLeader: true, lastContact: 0 }),
        waitForChange: () => new Promise<void>(() => {}),
      }
      const responder = responderOf(store, { maxStale: 1000 }, { recursors, leader, counting: { metrics, clock } })
      for (const dig of ['a.node.consul', '-x 10.0.0.1', '-x 192.0.2.9', 'example.com']) {
        assert.ok((await responder.respond(encode(digQuery(dig).query), 'udp')) instanceof Uint8Array)
      }
      const counted = [...metrics.readings()].find(({ name }) => name === 'dns.answers')
      assert.deepEqual(counted, { type: 'counter', name: 'dns.answers', labels: { rcode: 'NOERROR' }, total: 2 })
    })
  }
})
