/** `FUZZ=n` sets the number of packets, and prints the memory that they take. */
import assert from 'node:assert/strict'
import { env, memoryUsage } from 'node:process'
import { storeWithCatalog } from '../../test/api/catalog-store.ts'
import { responderOf } from '../../test/api/dns-responder.ts'
import { fuzzedDnsPacket } from '../../test/api/fuzzed-dns.ts'
import { damaged } from '../../test/damage.ts'
import { decode, encode } from '../formats/dns/codec.ts'
import type { Message } from '../formats/dns/message.ts'
import { Random } from '../io/random.ts'
import { dnsDefaults, dnsSettings } from './dns-options.ts'
import { Recursors } from './recursors/recursors.ts'

const inputs = Number(env.FUZZ ?? 10_000)
const store = storeWithCatalog(
  Array.from({ length: 60 }, (_, at) => ({
    Node: `host${at}`,
    Address: `10.0.0.${at}`,
    NodeMeta: { zone: 'a' },
    Service: { Service: 'web', Port: 80 },
  })),
)

describe('fuzzed DNS', () => {
  it('whatever comes, answers are to questions alone, and no larger than who asked said it takes', () => {
    const random = new Random(Number(env.SEED ?? 1))
    const responder = responderOf(store)
    const seen = { answers: 0, records: 0, largest: 0, settled: 0 }
    for (let done = 1; done <= inputs; done++) {
      const packet = fuzzedDnsPacket(random)
      const reply = responder.respond(packet, 'udp', '10.0.0.1')
      const shown = () => Buffer.from(packet).toString('hex')
      if (packet.length < 12 || (packet[2]! & 0x80) !== 0) assert.equal(reply, undefined, shown())
      else {
        assert.ok(reply instanceof Uint8Array, shown())
        const taken = reply.length <= 512 ? 512 : (decode(packet)?.edns?.size ?? 512)
        assert.ok(reply.length <= Math.min(taken, 8192), `${reply.length} octets to ${shown()}`)
        assert.ok(reply[0] === packet[0] && reply[1] === packet[1] && (reply[2]! & 0x80) !== 0, shown())
        seen.answers++
        if (reply[7]! > 0) seen.records++
        seen.largest = Math.max(seen.largest, reply.length)
      }
      if (done % 1_000_000 === 0) {
        const resident = Math.round(memoryUsage.rss() / 2 ** 20)
        if (done * 2 >= inputs && seen.settled === 0) seen.settled = resident
        console.log(`      ${done} packets, ${seen.answers} answers, ${seen.records} with records, ${resident} MiB`)
      }
    }
    // Questions were reached, and not only the first check.
    assert.ok(seen.answers > inputs / 2 && seen.records > inputs / 20 && seen.largest > 4096, JSON.stringify(seen))
    const resident = Math.round(memoryUsage.rss() / 2 ** 20)
    if (seen.settled > 0) assert.ok(resident < seen.settled + 50, `${seen.settled} MiB after half, ${resident} MiB now`)
  })

  it('whatever a recursor says, the client gets an answer to its question, or SERVFAIL', async () => {
    const random = new Random(3)
    const settings = dnsSettings({ ...dnsDefaults, recursors: ['192.0.2.1'] })
    const recursors = new Recursors({
      servers: () => settings.recursorAddresses,
      timeout: 2000,
      exchange: async ({ packet, isReply }) => {
        const query = decode(packet) as Message
        const reply = damaged(encode({ ...query, response: true, answers: records(query) }), random)
        if (!isReply(reply)) throw new Error('not a reply')
        return reply
      },
      nextId: () => 4711,
      clock: { now: () => 0, wall: () => 0 },
      log: () => {},
    })
    const responder = responderOf(aliases, {}, { settings, recursors })
    for (let done = 0; done < Math.min(inputs, 1_000_000) / 10; done++) {
      const name = random.pick([
        ['example', 'com'],
        ['alias', 'node', 'consul'],
      ]) as string[]
      const question = { name, type: 1, class: 1 }
      const reply = await responder.respond(encode({ ...plain, id: done & 0xffff, questions: [question] }), 'udp')
      const shown = () => Buffer.from(reply ?? []).toString('hex')
      assert.ok(reply !== undefined && reply.length <= 512, shown())
      assert.equal((reply[0]! << 8) | reply[1]!, done & 0xffff, shown())
      assert.equal(
        Buffer.from(reply).indexOf(`\x07example\x03com`, 12, 'latin1') === 12,
        name[0] === 'example',
        shown(),
      )
    }
  })
})

const aliases = storeWithCatalog([{ Node: 'alias', Address: 'host.example.com' }])

const plain: Message = {
  id: 0,
  response: false,
  opcode: 0,
  authoritative: false,
  truncated: false,
  recursionDesired: true,
  recursionAvailable: false,
  authenticData: false,
  checkingDisabled: false,
  rcode: 0,
  questions: [],
  answers: [],
  authority: [],
  additional: [],
  edns: undefined,
}

const records = ({ questions }: Message): Message['answers'] => [
  { name: questions[0]!.name, class: 1, ttl: 60, data: { type: 'CNAME', target: ['www', 'example', 'com'] } },
  { name: ['www', 'example', 'com'], class: 1, ttl: 60, data: { type: 'A', address: '203.0.113.7' } },
]
