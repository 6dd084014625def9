import assert from 'node:assert/strict'
import { BuildResults } from './build-results.ts'

function field(number: number, ...parts: (Buffer | string)[]): Buffer {
  const value = Buffer.concat(parts.map((part) => Buffer.from(part)))
  const length = value.length < 128 ? [value.length] : [0x80 | (value.length % 128), value.length >> 7]
  return Buffer.from([number * 8 + 2, ...length, ...value])
}
const message = (bytes: Buffer) => Buffer.from([0, 0, 0, bytes.length >> 8, bytes.length, ...bytes])
const frame = (stream: number, data: Buffer) =>
  Buffer.from([0, data.length >> 8, data.length, 0, 0, 0, 0, 0, stream, ...data])

describe('the results of builds', () => {
  it('are found in interleaved streams with any chunks, but not within other messages', () => {
    const entries = { long: 'x'.repeat(300), 'image.name': 'app:1,app:2', 'containerimage.digest': 'sha256:1' }
    const result = Buffer.concat(
      Object.entries(entries).map(([key, value]) => field(1, field(1, key), field(2, value))),
    )
    const bytes = Buffer.concat([
      Buffer.from('HTTP/1.1 101 Switching Protocols\r\nUpgrade: h2c\r\n\r\n'),
      frame(1, message(result).subarray(0, 3)),
      frame(3, message(field(2, result))),
      frame(1, message(result).subarray(3)),
    ])
    for (const size of [1, 7, bytes.length]) {
      const results = new BuildResults()
      const found = []
      for (let at = 0; at < bytes.length; at += size) found.push(...results.read(bytes.subarray(at, at + size)))
      assert.deepEqual(found, [{ names: ['app:1', 'app:2'], digests: ['sha256:1'] }])
    }
  })
})
