import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { Readable, Writable } from 'node:stream'
import zlib from 'node:zlib'
import { Channel } from 'rollcall-core/protocol/channel'
import { passSize } from '../trees/pass-writer.ts'
import { frameSizeMax, OutgoingPass, receivePass } from './pass-frames.ts'

const rows = (size: number): Buffer => Buffer.alloc(size, 'a row of a table, ')

/** @returns what a link of unlimited speed has carried */
async function sent(pass: OutgoingPass): Promise<Buffer> {
  const chunks: Buffer[] = []
  const link = new Writable({
    write(chunk, _encoding, done) {
      chunks.push(chunk)
      done()
    },
  })
  await pass.send(new Channel(Readable.from([]), link))
  return Buffer.concat(chunks)
}

const channelOf = (bytes: Buffer): Channel => new Channel(Readable.from([bytes]), new Writable())

async function received(bytes: Buffer): Promise<Buffer> {
  const chunks: Buffer[] = []
  await receivePass(channelOf(bytes), (chunk) => chunks.push(chunk))
  return Buffer.concat(chunks)
}

describe('the frames of a pass', () => {
  it('continue at any byte, with a mix of compressed and plain frames', async () => {
    const chunks = [rows(10), rows(1.5 * frameSizeMax), randomBytes(2 * frameSizeMax), rows(7), rows(50_000)]
    const whole = Buffer.concat(chunks)
    for (const offset of [0, 3, 10, frameSizeMax + 1, whole.length - 1, whole.length]) {
      const bytes = await received(await sent(new OutgoingPass(chunks, { offset, compresses: true })))
      assert.ok(bytes.equals(whole.subarray(offset)), `the bytes from ${offset} differ`)
    }
  })

  it('are plain for a standby that does not accept zstd', async () => {
    const pass = new OutgoingPass([rows(5000), rows(100)], { offset: 0, compresses: false })
    const frames = await Array.fromAsync(channelOf(await sent(pass)).frames())
    assert.deepEqual(Buffer.concat(frames), Buffer.concat([rows(5000), rows(100)]))
  })

  it('begin plain instead of making an idle link wait for the compression of a full pass', async () => {
    const bytes = await sent(new OutgoingPass([rows(passSize)], { offset: 0, compresses: true }))
    assert.equal(await channelOf(bytes).receive(), frameSizeMax)
  })

  describe('are refused', () => {
    function receiveFrame(content: Buffer, sizes: object): Promise<Buffer> {
      const header = JSON.stringify({ compressedSize: content.length, ...sizes })
      return received(Buffer.concat([Buffer.from(`${header}\n`), content, Buffer.from('null\n')]))
    }

    it('with a size beyond the limit', async () => {
      const content = zlib.zstdCompressSync(rows(100))
      for (const sizes of [{ size: frameSizeMax + 1 }, { size: 100, compressedSize: 1e12 }, { size: -1 }, {}])
        await assert.rejects(receiveFrame(content, sizes), /expected 1 to 1048576 bytes/)
    })

    it('if the content is larger than announced', () =>
      assert.rejects(receiveFrame(zlib.zstdCompressSync(rows(500_000)), { size: 100 }), {
        code: 'ERR_BUFFER_TOO_LARGE',
      }))

    it('if the content is smaller than announced', () =>
      assert.rejects(receiveFrame(zlib.zstdCompressSync(rows(99)), { size: 100 }), /99 bytes; expected 100/))
  })
})
