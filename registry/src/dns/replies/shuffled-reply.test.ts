import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { decode, encode } from '../../formats/dns/codec.ts'
import { type Message, type Name, queryMessage, type ResourceRecord, record, types } from '../../formats/dns/message.ts'
import { Random } from '../../io/random.ts'
import { encodeShuffled, encodeToFit, type ReplyLimits } from './truncation.ts'

const name = ['web', 'service', 'consul']
const everything = { size: 65535, answers: Number.POSITIVE_INFINITY, flagLimit: false, compress: true }

/** Instances on these hosts, with a text beside each address if there is one. */
function answerOf(type: 'A' | 'SRV', hosts: readonly number[], text: string, hasEdns: boolean): Message {
  const edns = hasEdns ? { size: 1232, dnssec: false, options: [] } : undefined
  const question = { name, type: types[type], class: 1 }
  const query = queryMessage({ question, recursionDesired: true, checkingDisabled: false, edns }, 7)
  const hostName = (host: number): Name => [`${'h'.repeat(1 + (host % 5))}${host}`, 'node', 'dc1', 'consul']
  const address = (host: number) => ({ type: 'A', address: `10.0.0.${host}` }) as const
  const answers = hosts.map((host, at) => {
    const srv = { type: 'SRV', priority: 1, weight: 1, port: at, target: hostName(host) } as const
    return record(name, 5, type === 'SRV' ? srv : { type: 'A', address: `10.1.${at}.${host}` })
  })
  const additional = [...new Set(hosts)].flatMap((host) => [
    record(hostName(host), 5, address(host)),
    ...(text === '' ? [] : [record(hostName(host), 5, { type: 'TXT', texts: [text] })]),
  ])
  return { ...query, response: true, answers, additional: type === 'SRV' ? additional : [] }
}

const sorted = (records: readonly ResourceRecord[]) => records.map((each) => JSON.stringify(each)).toSorted()

describe('an answer in another order each time', () => {
  it('is what would have been encoded for that order', async () => {
    const hosts = fc.array(fc.integer({ min: 0, max: 20 }), { minLength: 2, maxLength: 40 })
    const limit = fc.oneof(fc.integer({ min: 1, max: 8 }), fc.constant(Number.POSITIVE_INFINITY))
    await fc.assert(
      fc.property(
        fc.constantFrom('A' as const, 'SRV' as const),
        hosts,
        fc.constantFrom('', 'zone=a', 'x'.repeat(60)),
        fc.boolean(),
        fc.record({ size: fc.integer({ min: 512, max: 2000 }), answers: limit, flagLimit: fc.boolean() }),
        (type, hosts, text, hasEdns, given) => {
          const limits: ReplyLimits = { ...given, compress: true }
          const message = answerOf(type, hosts, text, hasEdns)
          const moving = encodeShuffled(message, limits, new Random(1))
          assert.ok(moving !== undefined)
          for (let times = 0; times < 5; times++) {
            const packet: Uint8Array = moving.packet()
            const read = decode(packet)
            assert.ok(read !== undefined && packet.length <= limits.size)
            const wanted = Math.min(hosts.length, limits.answers)
            const isCut = read.answers.length < wanted
            assert.equal(read.truncated, isCut || (limits.flagLimit && wanted < hosts.length))
            const left = message.answers.filter((each) => !sorted(read.answers).includes(JSON.stringify(each)))
            assert.equal(left.length, hosts.length - read.answers.length)
            // Texts stay when there is room for all.
            const isWhole = left.length === 0 && encode(message).length <= limits.size
            const additional = message.additional.filter(({ data }) => isWhole || data.type !== 'TXT')
            const first = (answers: readonly ResourceRecord[]) =>
              encodeToFit(
                { ...message, answers: [...answers, ...left], additional },
                { ...everything, answers: answers.length },
              )
            const expected = first(read.answers)
            assert.equal(packet.length, expected.length)
            assert.deepEqual(sorted(read.additional), sorted(decode(expected)?.additional ?? []))
            assert.deepEqual(read.edns, message.edns)
            if (isCut) assert.ok(left.some((next) => first([...read.answers, next]).length > limits.size))
          }
        },
      ),
    )
  })

  it('may have thousands of addresses, and as many targets as pointers can lead to', () => {
    const hosts = Array.from({ length: 250 }, (_, at) => at)
    const addresses = hosts.flatMap((host) =>
      answerOf('A', hosts.slice(0, 16), '', false).answers.map((each, at) => {
        return { ...each, data: { type: 'A', address: `10.${host}.0.${at}` } as const }
      }),
    )
    const message = { ...answerOf('A', [], '', true), answers: addresses }
    const moving = encodeShuffled(message, everything, new Random(1))
    assert.deepEqual(sorted(decode(moving?.packet() ?? new Uint8Array())?.answers ?? []), sorted(addresses))
    assert.ok(encodeShuffled(answerOf('SRV', hosts, '', false), everything, new Random(1)) !== undefined)
    const twice = answerOf('SRV', [...hosts, ...hosts], '', false)
    assert.equal(encodeShuffled(twice, everything, new Random(1)), undefined)
  })

  it('is not made of records that lead to one another', () => {
    const message = answerOf('SRV', [1, 2], '', false)
    const target = ['www', 'example', 'com']
    const alias = record(['h1', 'node', 'dc1', 'consul'], 0, { type: 'CNAME', target })
    const address = record(target, 0, { type: 'A', address: '192.0.2.1' })
    assert.equal(encodeShuffled({ ...message, additional: [alias, address] }, everything, new Random(1)), undefined)
  })
})
