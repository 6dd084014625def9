/**
 * Invalid DNS packets: random bytes, and real queries that are damaged, truncated, concatenated or full of pointers.
 */
import { encode } from '../../src/formats/dns/codec.ts'
import type { Random } from '../../src/io/random.ts'
import { damaged, noise } from '../damage.ts'
import { digQuery } from './dig.ts'

const questions = [
  'web.service.consul',
  'web.service.consul SRV +edns',
  'web.service.consul SRV +edns +bufsize=65535',
  '_web._tcp.service.consul SRV',
  'host1.node.consul ANY',
  'host1.node.consul TXT +edns +dnssec',
  '-x 10.0.0.1',
  '-x 2001:db8::1',
  '0a000001.addr.consul',
  'consul. SOA',
  'consul. NS +edns',
  'nope.service.consul',
  'example.com AAAA +edns +cookie',
  'web.service.consul +edns +subnet=10.2.0.0/24',
  'web.service.consul +opcode=notify',
].map((dig) => encode(digQuery(dig).query))

const headerLength = 12

export function fuzzedDnsPacket(random: Random): Uint8Array {
  const question = random.pick(questions) as Uint8Array
  switch (random.between(0, 9)) {
    case 0:
      return noise(random.between(0, 600), random)
    case 1: {
      // A valid header with small counts before random bytes, so that the parser reads on.
      const bytes = noise(random.between(headerLength, 200), random)
      bytes.set([0, 1, 1, 0, 0, random.between(0, 2), 0, random.between(0, 2), 0, 0, 0, random.between(0, 2)])
      return bytes
    }
    case 2:
      return question.subarray(0, random.between(0, question.length))
    case 3: {
      const other = random.pick(questions) as Uint8Array
      return Buffer.concat([question, other.subarray(random.between(headerLength, other.length))])
    }
    case 4: {
      const bytes = Uint8Array.from(question)
      for (let place = random.between(headerLength, bytes.length - 2); place < bytes.length - 1; place += 2) {
        bytes.set([0xc0, random.between(0, bytes.length)], place)
      }
      return bytes
    }
    case 5: {
      // A response: answering it could start an endless loop.
      const bytes = damaged(question, random)
      if (bytes.length > 2) bytes[2] = (bytes[2] as number) | 0x80
      return bytes
    }
    default:
      return damaged(question, random)
  }
}
