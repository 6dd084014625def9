import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Writer } from './bytes.ts'
import {
  decodeConfiguration,
  decodeMessage,
  decodeSnapshotMark,
  encodeConfiguration,
  encodeMessage,
  encodeSnapshotMark,
  entryLength,
  Malformed,
} from './codec.ts'
import type { Configuration, Entry, Message } from './message.ts'

const number = fc.maxSafeNat()
const round = fc.bigInt(0n, 2n ** 52n - 1n).map(Number)
const text = fc.string({ unit: 'grapheme', maxLength: 20 })
const configuration: fc.Arbitrary<Configuration> = fc.record({
  cluster: text,
  servers: fc.uniqueArray(fc.record({ id: text.filter((id) => id !== ''), address: text, voter: fc.boolean() }), {
    selector: ({ id }) => id,
    maxLength: 5,
  }),
})
const mark = fc
  .record({ index: number, term: number, configuration, configurationIndex: number })
  .map((made) => ({ ...made, configurationIndex: Math.min(made.index, made.configurationIndex) }))
const bytes = fc.uint8Array({ maxLength: 50 })
const contents = fc.oneof(
  fc.record({ kind: fc.constantFrom('command' as const, 'empty' as const), data: bytes }),
  configuration.map((made) => ({ kind: 'configuration' as const, data: encodeConfiguration(made) })),
)
/** Entries with terms that never fall, and indexes without a gap. */
const append = fc
  .record({
    previousIndex: fc.nat(),
    previousTerm: fc.nat(),
    steps: fc.array(fc.tuple(fc.nat(3), contents)),
    commit: number,
    round,
  })
  .map(({ previousIndex, previousTerm, steps, commit, round }): Message => {
    let term = previousTerm
    const entries = steps.map(([step, content], at): Entry => {
      term += step
      return { index: previousIndex + 1 + at, term, ...content }
    })
    return { type: 'append', term, previousIndex, previousTerm, entries, commit, round }
  })
const message: fc.Arbitrary<Message> = fc.oneof(
  append,
  fc.record({
    type: fc.constant('vote' as const),
    term: number,
    pre: fc.boolean(),
    lastIndex: number,
    lastTerm: number,
    transfer: fc.boolean(),
  }),
  fc.record({
    type: fc.constant('voteReply' as const),
    term: number,
    pre: fc.boolean(),
    granted: fc.boolean(),
    heardLeader: fc.boolean(),
  }),
  fc.record({
    type: fc.constant('appendReply' as const),
    term: number,
    success: fc.boolean(),
    round,
    match: number,
    refused: number,
    hintIndex: number,
    hintTerm: number,
  }),
  fc.record({ type: fc.constant('snapshot' as const), term: number, mark, round: number }),
  fc.record({ type: fc.constant('timeoutNow' as const), term: number }),
)

/** fast-check's records have no prototype; decoded objects have one. */
function plain<T>(value: T): T {
  return structuredClone(value)
}

describe('the codec', () => {
  it('brings every message back as it was', async () => {
    await fc.assert(
      fc.property(text, message, (from, sent) => {
        const received = decodeMessage(encodeMessage(from, sent))
        assert.deepEqual(plain(received), plain({ from, message: sent }))
      }),
    )
  })

  it('marks the round of an append with the bit of the short lease', () => {
    const append = { type: 'append', term: 4, previousIndex: 9, previousTerm: 4, commit: 9, round: 37 } as const
    const marked = new Writer(8)
    marked.number(2 ** 52 + 37)
    assert.ok(Buffer.from(encodeMessage('a', { ...append, entries: [] })).includes(Buffer.from(marked.done())))
  })

  it('brings entries, hard states, configurations and snapshot marks back as they were', async () => {
    await fc.assert(
      fc.property(number, number, contents, configuration, mark, (index, term, content, made, marked) => {
        const entry: Entry = { index, term, ...content }
        const append = { type: 'append', term, previousIndex: 0, previousTerm: 0, commit: 0, round: 0 } as const
        const bytes = (entries: Entry[]) => encodeMessage('a', { ...append, entries }).length
        assert.equal(bytes([entry]) - bytes([]), entryLength(entry))
        assert.deepEqual(plain(decodeConfiguration(encodeConfiguration(made))), plain(made))
        assert.deepEqual(plain(decodeSnapshotMark(encodeSnapshotMark(marked))), plain(marked))
      }),
    )
  })

  it('refuses every message that is cut short or too long', async () => {
    await fc.assert(
      fc.property(text, message, fc.nat(), (from, sent, cut) => {
        const whole = encodeMessage(from, sent)
        assert.throws(() => decodeMessage(whole.subarray(0, cut % whole.length)), Malformed)
        assert.throws(() => decodeMessage(Uint8Array.from([...whole, 0])), Malformed)
      }),
    )
  })

  it('takes or refuses any bytes, and never fails otherwise', async () => {
    await fc.assert(
      fc.property(text, message, fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 4 }), (from, sent, changes) => {
        const damaged = encodeMessage(from, sent)
        for (const [at, value] of changes) damaged[at % damaged.length] = value
        for (const decode of [decodeMessage, decodeConfiguration, decodeSnapshotMark]) {
          try {
            decode(damaged)
          } catch (error) {
            assert(error instanceof Malformed, `${error}`)
          }
        }
      }),
      { numRuns: 500 },
    )
  })

  const good: Message = {
    type: 'append',
    term: 3,
    previousIndex: 4,
    previousTerm: 2,
    commit: 4,
    round: 1,
    entries: [{ index: 5, term: 3, kind: 'command', data: Uint8Array.of(1, 2) }],
  }

  /** The valid message with some bytes replaced. */
  function with_(at: number, ...values: number[]): Uint8Array {
    const made = encodeMessage('a', good)
    made.set(values, at)
    return made
  }

  it('reports the reason', () => {
    // version 1 · kind 1 · 'a' 3 · term 8 · previous 8 + 8 · commit 8 · round 8 · count 4 · entry
    const count = 2 + 3 + 8 * 5
    const damaged = [
      new Uint8Array(0),
      with_(0, 9),
      with_(1, 6),
      with_(2, 255, 255),
      with_(4, 0xff),
      with_(5, 0xff),
      with_(count, 0x7f),
      with_(count + 4 + 7, 7),
      with_(count + 4 + 15, 1),
      with_(count + 4 + 15, 4),
      with_(count + 4 + 16, 3),
      with_(count + 4 + 16, 1),
      with_(count + 4 + 17, 0x7f),
    ]
    for (const bytes of damaged) {
      assert.throws(
        () => decodeMessage(bytes),
        (error) => error instanceof Malformed && matchSnapshot(error),
      )
    }
  })

  it('refuses a configuration that names a server twice or not at all', () => {
    const server = { id: 'a', address: 'a:1', voter: true }
    const twice = encodeConfiguration({ cluster: 'x', servers: [server, server] })
    assert.throws(() => decodeConfiguration(twice), matchSnapshot)
    assert.throws(
      () => decodeConfiguration(encodeConfiguration({ cluster: 'x', servers: [{ ...server, id: '' }] })),
      Malformed,
    )
  })

  it('does not copy payloads', () => {
    const received = encodeMessage('a', good)
    const { message: decoded } = decodeMessage(received)
    assert(decoded.type === 'append')
    assert.equal(decoded.entries[0]?.data.buffer, received.buffer)
  })

  it('refuses to encode what could not be decoded', () => {
    assert.throws(() => encodeMessage('a', { type: 'timeoutNow', term: -1 }), RangeError)
    assert.throws(() => encodeMessage('x'.repeat(70_000), { type: 'timeoutNow', term: 1 }), RangeError)
  })
})
