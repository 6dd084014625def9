/** `FUZZ=n` runs this many damaged frames, and prints the memory that they take. */
import assert from 'node:assert/strict'
import { env, memoryUsage } from 'node:process'
import { Random } from '../io/random.ts'
import { Malformed } from '../raft/codec.ts'
import type { Message } from '../raft/message.ts'
import { decodeFrame, encodeFrame, type FrameHeader, type ReplicaFrame, type SnapshotMessage } from './frames.ts'

const header: FrameHeader = { to: 'b', from: 'a', address: '10.0.0.1:8300', cluster: 'c' }
const message: SnapshotMessage = {
  type: 'snapshot',
  term: 3,
  round: 9,
  mark: { index: 5, term: 2, configuration: { cluster: 'c', servers: [] }, configurationIndex: 1 },
}
const frames: ReplicaFrame[] = [
  { kind: 'message', message: { type: 'timeoutNow', term: 4 } },
  { kind: 'message', message: { type: 'vote', term: 4, pre: true, lastIndex: 5, lastTerm: 2, transfer: false } },
  { kind: 'chunk', transfer: 0xfedcba98, message, size: 100, offset: 90, bytes: new Uint8Array(10).fill(7) },
  { kind: 'chunkReply', transfer: 1, offset: 2 ** 40, state: 'refused' },
]
const append: Message = {
  type: 'append',
  term: 3,
  previousIndex: 4,
  previousTerm: 2,
  commit: 4,
  round: 1,
  entries: [
    { index: 5, term: 3, kind: 'command', data: Uint8Array.of(1, 2, 3) },
    { index: 6, term: 3, kind: 'empty', data: new Uint8Array(0) },
  ],
}

describe('frames between replicas', () => {
  it('read back as they were written, and begin with 1', () => {
    for (const frame of frames) {
      const bytes = encodeFrame(header, frame)
      assert.equal(bytes[0], 1)
      assert.deepEqual(decodeFrame(bytes), { header, frame })
      for (const cluster of ['', 'another']) {
        assert.deepEqual(decodeFrame(encodeFrame({ ...header, cluster }, frame)).header.cluster, cluster)
      }
    }
  })

  it('are malformed when they are cut off, and when their parts contradict each other', () => {
    for (const frame of frames) {
      const bytes = encodeFrame(header, frame)
      for (let length = 0; length < bytes.length; length++) {
        // A shorter chunk is valid as well.
        if (frame.kind === 'chunk' && length > bytes.length - frame.bytes.length) continue
        assert.throws(() => decodeFrame(bytes.subarray(0, length)), Malformed, `${frame.kind} of ${length} bytes`)
      }
    }
    const beyond: ReplicaFrame = { kind: 'chunk', transfer: 1, message, size: 5, offset: 0, bytes: new Uint8Array(10) }
    assert.throws(() => decodeFrame(encodeFrame(header, beyond)), Malformed)
  })

  it('never do anything but throw Malformed, whatever bytes arrive', () => {
    const random = new Random(Number(env.SEED ?? 11))
    const inputs = Number(env.FUZZ ?? 20_000)
    const whole = [...frames, { kind: 'message', message: append } as const].map((frame) => encodeFrame(header, frame))
    let understood = 0
    for (let run = 1; run <= inputs; run++) {
      let bytes = Uint8Array.from(random.pick(whole)!)
      if (random.chance(0.1)) {
        // The beginning of one and the end of another.
        const other = random.pick(whole)!
        const end = other.subarray(random.between(0, other.length))
        bytes = Uint8Array.from([...bytes.subarray(0, random.between(0, bytes.length)), ...end])
      }
      for (let flips = bytes.length === 0 ? 0 : random.between(0, 5); flips > 0; flips--) {
        bytes[random.between(0, bytes.length - 1)] = random.chance(0.5)
          ? random.word() & 0xff
          : random.pick([0, 1, 255])!
      }
      try {
        decodeFrame(bytes)
        understood++
      } catch (error) {
        assert.ok(error instanceof Malformed, String(error))
      }
      if (run % 1_000_000 === 0)
        console.log(`      ${run} inputs, ${Math.round(memoryUsage.rss() / 2 ** 20)} MiB resident`)
    }
    assert.ok(understood > inputs / 20 && understood < inputs, `${understood} understood`)
  })
})
