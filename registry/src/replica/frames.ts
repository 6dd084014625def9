/**
 * The frames between replicas on the rpc channel: a Raft message, a chunk of a snapshot, or its acknowledgement. Each
 * frame names its receiver, because an address may come to belong to another server. It has the sender's address,
 * because the sender may not be in the receiver's configuration yet. And it has the sender's cluster: a server from
 * before a recovery, with the abandoned history, must neither lead nor vote.
 *
 *   1 · kind 1 · part 1 · to text · from text · address text · cluster text (part 2) · the kind's own bytes
 *
 * `part`: 0, the sender belongs to no cluster; 2, to the named one.
 */
import { Malformed, Reader, textLength, Writer } from '../raft/bytes.ts'
import { decodeMessage, messageLength, writeMessage } from '../raft/codec.ts'
import type { Message, ServerId } from '../raft/message.ts'

/** The first byte of all frames between replicas; the agents' own requests have others. */
const replicaFrameByte = 1

export interface FrameHeader {
  to: ServerId
  from: ServerId
  /** `host:port` of the sender's rpc channel. */
  address: string
  /** The sender's cluster; '': it belongs to none. */
  cluster: string
}

export type SnapshotMessage = Extract<Message, { type: 'snapshot' }>

export type ReplicaFrame =
  | { kind: 'message'; message: Message }
  /** `transfer` is a random id of the attempt. The receiver's core gets `message` when all `size` bytes have arrived. */
  | { kind: 'chunk'; transfer: number; message: SnapshotMessage; size: number; offset: number; bytes: Uint8Array }
  /**
   * Everything before `offset` has arrived. `refused`: the receiver does not know this transfer; or, with `offset` at
   * the end, the snapshot is complete and fails its checksum. `done`: complete and verified.
   */
  | { kind: 'chunkReply'; transfer: number; offset: number; state: 'more' | 'done' | 'refused' }

const kinds = ['message', 'chunk', 'chunkReply'] as const
const states = ['more', 'done', 'refused'] as const

export function encodeFrame(header: FrameHeader, frame: ReplicaFrame): Uint8Array {
  const { to, from, address, cluster } = header
  const named = cluster === '' ? 0 : textLength(cluster)
  const headerLength = 3 + textLength(to) + textLength(from) + textLength(address) + named
  const message = frame.kind === 'chunkReply' ? 0 : messageLength(header.from, frame.message)
  const writer = new Writer(headerLength + fieldsLength(frame) + message)
  writer.byte(replicaFrameByte)
  writer.byte(kinds.indexOf(frame.kind))
  writer.byte(cluster === '' ? 0 : 2)
  writer.text(to)
  writer.text(from)
  writer.text(address)
  if (named > 0) writer.text(cluster)
  switch (frame.kind) {
    case 'message':
      writeMessage(writer, header.from, frame.message)
      break
    case 'chunk':
      writer.word(frame.transfer)
      writer.number(frame.size)
      writer.number(frame.offset)
      writer.word(message)
      writeMessage(writer, header.from, frame.message)
      writer.raw(frame.bytes)
      break
    case 'chunkReply':
      writer.word(frame.transfer)
      writer.number(frame.offset)
      writer.byte(states.indexOf(frame.state))
      break
    default:
      frame satisfies never
  }
  return writer.done()
}

/** The length of the fields other than the message. */
function fieldsLength(frame: ReplicaFrame): number {
  switch (frame.kind) {
    case 'message':
      return 0
    case 'chunk':
      return 4 + 8 + 8 + 4 + frame.bytes.length
    case 'chunkReply':
      return 4 + 8 + 1
    default:
      return frame satisfies never
  }
}

/** Payloads are views into the frame, not copies. @throws Malformed */
export function decodeFrame(bytes: Uint8Array): { header: FrameHeader; frame: ReplicaFrame } {
  const reader = new Reader(bytes)
  const first = reader.byte('frame')
  if (first !== replicaFrameByte) throw new Malformed(`frame: expected ${replicaFrameByte}, received ${first}`)
  const kind = kinds[reader.byte('frame kind')]
  const part = reader.byte('part of a cluster')
  if (part !== 0 && part !== 2) throw new Malformed(`part of a cluster: expected 0 or 2, received ${part}`)
  const [to, from, address] = [reader.text('to'), reader.text('from'), reader.text('address')]
  const cluster = part === 0 ? '' : reader.text('cluster')
  const header: FrameHeader = { to, from, address, cluster }
  return { header, frame: readFrame(reader, kind, header.from) }
}

function readFrame(reader: Reader, kind: ReplicaFrame['kind'] | undefined, sender: ServerId): ReplicaFrame {
  const message = (length: number) => {
    const decoded = decodeMessage(reader.raw(length, 'message'))
    if (decoded.from !== sender) throw new Malformed(`message: expected sender ${sender}, received ${decoded.from}`)
    return decoded.message
  }
  switch (kind) {
    case 'message':
      return { kind, message: message(reader.remaining) }
    case 'chunk': {
      const transfer = reader.word('transfer')
      const size = reader.number('size')
      const offset = reader.number('offset')
      const snapshot = message(reader.word('message length'))
      if (snapshot.type !== 'snapshot')
        throw new Malformed(`chunk: expected a snapshot message, received ${snapshot.type}`)
      const bytes = reader.raw(reader.remaining, 'bytes')
      if (offset + bytes.length > size || bytes.length === 0) {
        throw new Malformed(`chunk: expected bytes within ${size}, received ${bytes.length} at ${offset}`)
      }
      return { kind, transfer, message: snapshot, size, offset, bytes }
    }
    case 'chunkReply': {
      const transfer = reader.word('transfer')
      const offset = reader.number('offset')
      const state = states[reader.byte('state')]
      reader.end('chunk reply')
      if (state === undefined) throw new Malformed('chunk reply: unknown state')
      return { kind, transfer, offset, state }
    }
    case undefined:
      throw new Malformed('frame kind: unknown')
    default:
      return kind satisfies never
  }
}
