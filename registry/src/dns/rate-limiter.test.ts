import assert from 'node:assert/strict'
import { digQuery } from '../../test/api/dig.ts'
import { decode, encode } from '../formats/dns/codec.ts'
import { DnsMetrics } from './dns-metrics.ts'
import { RateLimiter } from './rate-limiter.ts'
import type { Responder } from './responder.ts'

const packet = encode(digQuery('web.service.consul +edns').query)

function limited(max: number) {
  const time = { now: 0 }
  const counts = new DnsMetrics('a', () => 0)
  const answered = Buffer.from('answered')
  const responder: Responder = { respond: () => answered }
  const allowance = new RateLimiter(max, { now: () => time.now, wall: () => 0 }, responder, counts)
  const isAnswered = (from: string, transport: 'udp' | 'tcp' = 'udp') =>
    allowance.respond(packet, transport, from) === answered
  return { allowance, counts, time, isAnswered }
}

describe('the rate limit of a client', () => {
  it('is a number of queries a second, counted for each client', () => {
    const { isAnswered, time, counts } = limited(2)
    assert.deepEqual(
      [1, 2, 3, 4].map(() => isAnswered('10.0.0.1')),
      [true, true, false, false],
    )
    assert.ok(isAnswered('10.0.0.2'))
    assert.equal(counts.rateLimited, 2)
    time.now = 1000
    assert.ok(isAnswered('10.0.0.1'))
  })

  it('does not apply over TCP, where addresses cannot be forged', () => {
    const { isAnswered } = limited(1)
    assert.deepEqual(
      [1, 2, 3].map(() => isAnswered('10.0.0.1', 'tcp')),
      [true, true, true],
    )
  })

  it('is for a whole IPv6 network of 64 bits, however its addresses are written', () => {
    const { isAnswered } = limited(1)
    assert.ok(isAnswered('2001:db8:0:1::1'))
    assert.ok(!isAnswered('2001:db8:0:1:ffff::2'))
    assert.ok(isAnswered('2001:db8:0:2::1'))
    assert.ok(isAnswered('2001:db8::3'))
    assert.ok(!isAnswered('2001:db8::ffff:0:0:4'))
  })

  it('ends with an answer no larger than the question, which says to come over TCP', () => {
    const { allowance } = limited(0)
    const reply = allowance.respond(packet, 'udp', '10.0.0.1') as Uint8Array
    const message = decode(reply)
    assert.deepEqual([message?.response, message?.truncated, message?.id], [true, true, 54321])
    assert.deepEqual(message?.questions, digQuery('web.service.consul').query.questions)
    assert.ok(reply.length <= packet.length)
  })

  it('says nothing to answers and to what is no question', () => {
    const { allowance } = limited(0)
    const answer = encode({ ...digQuery('web.service.consul').query, response: true })
    for (const odd of [answer, Buffer.alloc(0), Buffer.alloc(11), packet.subarray(0, 20)]) {
      assert.equal(allowance.respond(odd, 'udp', '10.0.0.1'), undefined)
    }
  })

  it('is nothing for those who come when too many others did', () => {
    const { isAnswered } = limited(1)
    for (let at = 0; at < 100_000; at++) isAnswered(`10.${at >> 16}.${(at >> 8) & 255}.${at & 255}`)
    assert.ok(!isAnswered('192.0.2.1'))
  })
})
