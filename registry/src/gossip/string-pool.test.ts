import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { StringPool } from './string-pool.ts'

const encode = (text: string) => new TextEncoder().encode(text)

describe('the string pool', () => {
  it('returns the string of the bytes, whatever else is in the pool', async () => {
    const strings = new StringPool(4)
    await fc.assert(
      fc.property(fc.string({ maxLength: 80, unit: 'grapheme' }), fc.nat(5), (text, begin) => {
        const bytes = encode('-'.repeat(begin) + text)
        const found = strings.intern(bytes, begin, bytes.length)
        const ascii = bytes.every((byte) => byte < 128)
        assert.equal(found, ascii && bytes.length - begin <= 64 ? text : undefined)
      }),
      { seed: 1, numRuns: 2_000 },
    )
  })

  it('leaves strings that are long or not ASCII to the caller', () => {
    const strings = new StringPool()
    assert.equal(strings.intern(encode('x'.repeat(65)), 0, 65), undefined)
    assert.equal(strings.intern(encode('Zürich'), 0, 7), undefined)
    assert.equal(strings.intern(encode(''), 0, 0), '')
  })
})
