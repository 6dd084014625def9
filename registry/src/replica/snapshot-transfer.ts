/**
 * Transfers snapshots from the leader's disk to a follower's, in chunks with acknowledgements. At most `window` bytes
 * are unacknowledged, so that heartbeats on the same connection never wait long behind them. Chunks may be lost with a
 * connection; the sender then goes back to the last acknowledged offset.
 */
import { Corrupt } from '../errors.ts'
import type { Disk } from '../io/io.ts'
import type { Index, Millis } from '../model.ts'
import type { ServerId } from '../raft/message.ts'
import { asNoSpace, NoSpace } from './disk-errors.ts'
import type { ReplicaFrame, SnapshotMessage } from './frames.ts'
import type { SnapshotFile, SnapshotStore } from './snapshot-store.ts'

const chunkBytes = 256 * 1024
const window = 2 * chunkBytes
/** Unacknowledged bytes are sent again after this time without progress. */
const resendAfter = 1000
const giveUpAfter = 30_000

type Chunk = Extract<ReplicaFrame, { kind: 'chunk' }>
type ChunkReply = Extract<ReplicaFrame, { kind: 'chunkReply' }>

interface OutgoingTransfer {
  to: ServerId
  transfer: number
  snapshot: SnapshotFile
  message: SnapshotMessage
  acknowledged: number
  sent: number
  progressAt: Millis
  sentAt: Millis
  reading: boolean
}

interface SnapshotSenderOptions {
  snapshots: SnapshotStore
  send(to: ServerId, frame: Chunk): void
  /** The transfer ended. `ok`: the follower has the snapshot on disk. `damaged`: it got all bytes, and they fail the checksum. */
  ended(to: ServerId, ok: boolean, snapshot: SnapshotFile, damaged: boolean): void
  /** The disk failed. */
  failed(error: unknown): void
}

/** The leader's side: one transfer per follower. */
export class SnapshotSender {
  readonly #options: SnapshotSenderOptions
  readonly #sending = new Map<ServerId, OutgoingTransfer>()

  constructor(options: SnapshotSenderOptions) {
    this.#options = options
  }

  /** The files that are being sent. */
  get files(): string[] {
    return [...this.#sending.values()].map(({ snapshot }) => snapshot.file)
  }

  /**
   * Sends the newest snapshot, which must cover at least the one in `message`. A running transfer that does so goes on
   * instead.
   */
  start(to: ServerId, message: SnapshotMessage, transfer: number, now: Millis): void {
    const current = this.#sending.get(to)
    if (
      current !== undefined &&
      current.message.term === message.term &&
      current.snapshot.mark.index >= message.mark.index
    ) {
      return
    }
    const snapshot = this.#options.snapshots.newest
    if (snapshot === undefined || snapshot.mark.index < message.mark.index) {
      throw new Error(
        `the core sends a snapshot at ${message.mark.index}, the newest is at ${snapshot?.mark.index ?? 'none'}`,
      )
    }
    const sending: OutgoingTransfer = {
      to,
      transfer,
      snapshot,
      message: { ...message, mark: snapshot.mark },
      acknowledged: 0,
      sent: 0,
      progressAt: now,
      sentAt: now,
      reading: false,
    }
    this.#sending.set(to, sending)
    this.#pump(sending, now)
  }

  reply(from: ServerId, { transfer, offset, state }: ChunkReply, now: Millis): void {
    const sending = this.#sending.get(from)
    if (sending?.transfer !== transfer) return
    if (state !== 'more') {
      this.#end(sending, state === 'done', state === 'refused' && offset === sending.snapshot.size)
    } else if (offset > sending.acknowledged) {
      sending.acknowledged = offset
      sending.sent = Math.max(sending.sent, offset)
      sending.progressAt = now
      sending.sentAt = now
      this.#pump(sending, now)
    }
  }

  tick(now: Millis): void {
    for (const sending of [...this.#sending.values()]) {
      if (now - sending.progressAt > giveUpAfter) {
        this.#end(sending, false)
      } else if (now - sending.sentAt > resendAfter && !sending.reading) {
        sending.sent = sending.acknowledged
        // Everything is acknowledged, and only the follower's verdict is missing: sending the last chunk again asks for
        // it.
        if (sending.sent === sending.snapshot.size) sending.sent = Math.max(0, sending.snapshot.size - chunkBytes)
        this.#pump(sending, now)
      }
    }
  }

  /** Ends all transfers: this server no longer leads. */
  stop(): void {
    this.#sending.clear()
  }

  #end(sending: OutgoingTransfer, ok: boolean, damaged = false): void {
    this.#sending.delete(sending.to)
    this.#options.ended(sending.to, ok, sending.snapshot, damaged)
  }

  #pump(sending: OutgoingTransfer, now: Millis): void {
    sending.sentAt = now
    if (!sending.reading) this.#read(sending).catch((error) => this.#options.failed(error))
  }

  async #read(sending: OutgoingTransfer): Promise<void> {
    const { snapshot, to, transfer, message } = sending
    sending.reading = true
    try {
      while (
        this.#sending.get(to) === sending &&
        sending.sent < Math.min(snapshot.size, sending.acknowledged + window)
      ) {
        const offset = sending.sent
        const bytes = await this.#options.snapshots.bytes(
          snapshot,
          offset,
          Math.min(chunkBytes, snapshot.size - offset),
        )
        if (this.#sending.get(to) !== sending) return
        if (bytes === undefined || bytes.length === 0) {
          this.#end(sending, false)
          return
        }
        if (sending.sent !== offset) continue
        sending.sent += bytes.length
        this.#options.send(to, { kind: 'chunk', transfer, message, size: snapshot.size, offset, bytes })
      }
    } finally {
      sending.reading = false
    }
  }
}

interface IncomingTransfer {
  from: ServerId
  transfer: number
  term: number
  file: string
  /** The number of bytes accepted, and of those written to disk. */
  accepted: number
  written: number
  done: boolean
}

interface SnapshotReceiverOptions {
  disk: Disk
  snapshots: SnapshotStore
  send(to: ServerId, frame: ChunkReply): void
  /** The commit index here: a snapshot up to it is not needed. */
  committed(): Index
  /** The snapshot is complete, verified and durable: pass the message to the core. */
  arrived(from: ServerId, message: SnapshotMessage): void
  failed(error: unknown): void
}

/** The follower's side: one transfer at a time, the newest. */
export class SnapshotReceiver {
  readonly #options: SnapshotReceiverOptions
  #receiving: IncomingTransfer | undefined
  #writes: Promise<void> = Promise.resolve()

  constructor(options: SnapshotReceiverOptions) {
    this.#options = options
  }

  receive(from: ServerId, chunk: Chunk): void {
    const { transfer, message, offset, bytes, size } = chunk
    let receiving = this.#receiving
    if (message.mark.index <= this.#options.committed() && receiving?.transfer !== transfer) {
      this.#options.send(from, { kind: 'chunkReply', transfer, offset: size, state: 'done' })
      this.#options.arrived(from, message)
      return
    }
    if (receiving === undefined || receiving.transfer !== transfer || receiving.from !== from) {
      if (offset !== 0 || (receiving !== undefined && receiving.term > message.term)) {
        this.#options.send(from, { kind: 'chunkReply', transfer, offset: 0, state: 'refused' })
        return
      }
      const before = receiving
      if (before !== undefined && !before.done) this.#enqueue(() => this.#options.snapshots.discard(before.file))
      const file = this.#options.snapshots.temporaryFile()
      receiving = { from, transfer, term: message.term, file, accepted: 0, written: 0, done: false }
      this.#receiving = receiving
    }
    const mine = receiving
    if (offset === mine.accepted) {
      mine.accepted += bytes.length
      this.#enqueue(() => this.#write(mine, chunk))
    } else {
      this.#acknowledge(mine)
    }
  }

  /** Resolves when no write is running. */
  idle(): Promise<void> {
    return this.#writes
  }

  #enqueue(step: () => Promise<void>): void {
    this.#writes = this.#writes.then(step).catch((error) => this.#options.failed(error))
  }

  async #write(receiving: IncomingTransfer, chunk: Chunk): Promise<void> {
    // An earlier chunk found the disk full.
    if (this.#receiving !== receiving || chunk.offset !== receiving.written) return
    try {
      await this.#take(receiving, chunk)
    } catch (error) {
      if (!(error instanceof NoSpace)) throw error
      // Without an acknowledgement the sender repeats this chunk later.
      receiving.written = chunk.offset
      receiving.accepted = chunk.offset
    }
  }

  async #take(receiving: IncomingTransfer, { offset, bytes, size, message }: Chunk): Promise<void> {
    await asNoSpace(this.#options.disk.write(receiving.file, offset, [bytes]))
    receiving.written = offset + bytes.length
    if (receiving.written < size) {
      this.#acknowledge(receiving)
      return
    }
    try {
      await this.#options.snapshots.adopt(receiving.file)
    } catch (error) {
      if (!(error instanceof Corrupt)) throw error
      // Damaged during the transfer or on the leader's disk: discard all of it.
      this.#receiving = undefined
      await this.#options.snapshots.discard(receiving.file)
      this.#options.send(receiving.from, {
        kind: 'chunkReply',
        transfer: receiving.transfer,
        offset: size,
        state: 'refused',
      })
      return
    }
    receiving.done = true
    this.#acknowledge(receiving)
    this.#options.arrived(receiving.from, message)
  }

  #acknowledge({ from, transfer, written, done }: IncomingTransfer): void {
    this.#options.send(from, { kind: 'chunkReply', transfer, offset: written, state: done ? 'done' : 'more' })
  }
}
