/** The owner's end of the connection to a mirror. The standby answers the calls in their order. */
import type { Duplex } from 'node:stream'
import { type Reply, type Result, resultOf } from 'rollcall-core/protocol/calls'
import { Channel, ChannelClosed } from 'rollcall-core/protocol/channel'
import type { RoomNeed } from '../trees/room-need.ts'
import { OutgoingPass } from './pass-frames.ts'
import type { Greeting, MirrorOperations, PassHeader, StandbyReport } from './round-protocol.ts'

/** The link has failed, or the unit has cancelled the round. */
export class RoundInterrupted extends Error {}

export class MirrorConnection {
  readonly #socket: Duplex
  readonly #channel: Channel
  readonly #standby: string
  readonly #closing = new AbortController()
  #lastWrite: Promise<void> = Promise.resolve()
  #lastReply: Promise<unknown> = Promise.resolve()
  /** False for a standby of release 0.9.0. */
  #answersForRoom = true
  #acceptsZstd = false

  constructor(socket: Duplex, standby: string) {
    this.#socket = socket.on('error', () => {})
    this.#channel = new Channel(socket, socket)
    this.#standby = standby
  }

  /** Fires at `close`. */
  get signal(): AbortSignal {
    return this.#closing.signal
  }

  call<N extends keyof MirrorOperations>(
    name: N,
    ...args: Parameters<MirrorOperations[N]>
  ): Promise<Result<MirrorOperations, N>> {
    this.#write(() => this.#channel.send([name, ...args]))
    // The standby answers nothing after an error, so the later calls fail with that error.
    const reply = this.#lastReply.then(() => this.#resultOf<N>())
    this.#lastReply = reply
    reply.catch(() => {})
    return reply
  }

  async greet(greeting: Greeting): Promise<StandbyReport> {
    const report = await this.call('greet', greeting)
    if (typeof report === 'object' && report !== null) {
      this.#acceptsZstd = report.acceptsZstd === true
      return report
    }
    this.#answersForRoom = false
    return { moment: report ?? undefined }
  }

  /** The caller may ignore the result. @param changes the whole pass @returns why the standby has no room for the pass */
  sendPass(part: number, changes: readonly Buffer[], header: PassHeader): Promise<string | undefined> {
    const pass = new OutgoingPass(changes, { offset: header.offset, compresses: this.#acceptsZstd })
    const reply = this.call('change', part, header)
    this.#write(() => pass.send(this.#channel))
    return reply
  }

  /** @returns why the standby has no such room */
  async askForRoom(needs: RoomNeed[]): Promise<string | undefined> {
    return this.#answersForRoom ? this.call('findShortage', needs) : undefined
  }

  close(): void {
    this.#closing.abort(new RoundInterrupted('the round was cancelled'))
    this.#socket.destroy()
  }

  /** The missing reply reports a failure. */
  #write(work: () => Promise<void>): void {
    this.#lastWrite = this.#lastWrite.then(work).catch(() => {})
  }

  async #resultOf<N extends keyof MirrorOperations>(): Promise<Result<MirrorOperations, N>> {
    const reply = await this.#channel.receive<Reply>().catch((error) => {
      if (!(error instanceof ChannelClosed)) throw error
      this.signal.throwIfAborted()
      throw new RoundInterrupted(`the connection to ${this.#standby} has failed (${error.message})`, { cause: error })
    })
    return resultOf(reply)
  }
}
