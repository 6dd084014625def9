/** The owner's end of the connection to a mirror. Calls must not overlap. */
import type { Duplex } from 'node:stream'
import { type Reply, type Result, resultOf } from '../../helper/calls.ts'
import { Channel, ChannelClosed } from '../../helper/channel.ts'
import { coarseSums } from '../trees/block-sums.ts'
import type { Sink } from '../trees/changes.ts'
import { type Entry, entryOf, type Tree } from '../trees/tree.ts'
import type { MirrorOperations } from './round-protocol.ts'

export class MirrorConnection {
  readonly #socket: Duplex
  readonly #channel: Channel
  readonly #standby: string
  readonly #closing = new AbortController()

  constructor(socket: Duplex, standby: string) {
    this.#socket = socket.on('error', () => {})
    this.#channel = new Channel(socket, socket)
    this.#standby = standby
  }

  /** Fires at `close`. */
  get signal(): AbortSignal {
    return this.#closing.signal
  }

  async call<N extends keyof MirrorOperations>(
    name: N,
    ...args: Parameters<MirrorOperations[N]>
  ): Promise<Result<MirrorOperations, N>> {
    const [result] = await Promise.all([this.#resultOf<N>(name), this.#channel.send([name, ...args]).catch(() => {})])
    return result
  }

  /** Sends the changes of one pass, unless there are none. */
  async sendChanges(part: number, write: (sink: Sink) => Promise<void>): Promise<void> {
    let reply: Promise<void> | undefined
    let failure: unknown
    await write(async (bytes) => {
      // The standby may refuse before the end.
      reply ??= this.call('change', part).catch((error) => {
        failure = error
      })
      await this.#channel.sendFrame(bytes).catch(() => reply)
      if (failure) throw failure
    })
    if (reply === undefined) return
    await this.#channel.send(null).catch(() => {})
    await reply
    if (failure) throw failure
  }

  /** What the mirror has on its disk. @param seed null leaves the checksums empty */
  async describe(part: number, seed: string | null, isCoarse = false): Promise<Tree> {
    const tree = new Map<string, Entry>()
    await this.call('describe', part, seed)
    for (let page = await this.call('nextEntries'); page.length > 0; page = await this.call('nextEntries'))
      for (const [paths, metadata, sums] of page) {
        const entry = entryOf(metadata, { sums: isCoarse ? coarseSums(sums) : sums, inode: '', stamp: '', links: 0 })
        for (const path of paths) tree.set(path, entry)
      }
    return tree
  }

  close(): void {
    this.#closing.abort(new Error('the round was cancelled'))
    this.#socket.destroy()
  }

  async #resultOf<N extends keyof MirrorOperations>(name: N): Promise<Result<MirrorOperations, N>> {
    const reply = await this.#channel.receive<Reply>().catch((error) => {
      if (!(error instanceof ChannelClosed)) throw error
      this.signal.throwIfAborted()
      throw new Error(`the connection to ${this.#standby} has failed (${error.message})`, { cause: error })
    })
    return resultOf(name, reply)
  }
}
