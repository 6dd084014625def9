import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { readBase64 } from './base64.ts'

describe('base64 in JSON', () => {
  it('of any bytes is read as it was written, with line ends anywhere', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), fc.nat(), (bytes, place) => {
        const value = Buffer.from(bytes)
        const text = value.toString('base64')
        assert.deepEqual(readBase64(text), { value })
        const at = place % (text.length + 1)
        assert.deepEqual(readBase64(`${text.slice(0, at)}\r\n${text.slice(at)}`), { value })
      }),
    )
  })

  // The results of Go's encoding/base64 for the same texts.
  const illegal: [string, number][] = [
    ['!!!', 0],
    ['aGk', 0],
    ['aGkaGk', 4],
    ['a', 0],
    ['aGk=x', 4],
    ['aG=k', 2],
    ['aG=', 3],
    ['a===', 1],
    ['=', 0],
    ['aGk=aGk=', 4],
    ['_-_-', 0],
    ['aGé=', 2],
    ['aG k', 2],
    ['aGk==', 4],
  ]
  for (const [text, place] of illegal) {
    it(`${JSON.stringify(text)} is illegal at ${place}`, () => assert.deepEqual(readBase64(text), { illegal: place }))
  }

  it('bits that say nothing are dropped', () => {
    assert.deepEqual(readBase64('aGl='), { value: Buffer.from('hi') })
  })
})
