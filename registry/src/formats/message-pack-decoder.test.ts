import assert from 'node:assert/strict'
import { mentioning } from '../../../test/mentions.ts'
import { MessagePackDecoder } from './message-pack-decoder.ts'

describe('records of a state', () => {
  it('may come in pieces, but only up to a limit: decoding a piece blocks all other requests', () => {
    const records = new MessagePackDecoder()
    records.add(Buffer.of(0x92, 1))
    assert.equal(records.next(), undefined)
    records.add(Buffer.of(2))
    assert.deepEqual(records.next(), [1, 2])
    // A list of four billion numbers.
    records.add(Buffer.of(0xdd, 0xff, 0xff, 0xff, 0xff))
    assert.equal(records.next(), undefined)
    records.add(Buffer.alloc(200_000, 1))
    assert.throws(() => records.next(), mentioning(100_000))
  })
})
