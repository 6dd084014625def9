/** The plugin's access to the files of one host. One helper container serves all requests, which must not overlap. */

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import type { Host } from '../engine/hosts.ts'
import { PluginError } from '../model/errors.ts'
import type { Channel } from './channel.ts'
import { createHelper, type Helper, startHelper, tooOld } from './helper-container.ts'
import type { OperationsVersion } from './operation-versions.ts'
import { operationsFlag } from './operation-versions.ts'
import type { Operations, TransferItem } from './serve-operations.ts'

type Name = keyof Operations
type Result<N extends Name> = Awaited<ReturnType<Operations[N]>>

/** The helper exits if it hears nothing for two minutes. */
const heartbeatInterval = 20_000
/** How long a host gets to report the failure for which it has closed the connection to the other host. */
const explanationTimeout = 10_000

export class HostDisk {
  readonly #start: () => Promise<Helper>
  #helper: Promise<Helper> | undefined
  #heartbeat: NodeJS.Timeout | undefined
  #isLinked = false

  constructor(start: () => Promise<Helper>) {
    this.#start = start
  }

  /** Ends any helper of the same name. Hold the project's lock, or choose a unique name. */
  static of(host: Host, name: string, NetworkMode: 'none' | 'host' = 'none', version: OperationsVersion = 1): HostDisk {
    return new HostDisk(async () => {
      const id = await createHelper(host, {
        name,
        replacesPredecessor: true,
        // The image's own entry point limits Node's memory, which slows the transfer.
        program: [
          'node',
          '--disable-sigusr1',
          '/usr/local/lib/rollcall/registrator.mjs',
          'files',
          operationsFlag(version),
        ],
        NetworkMode,
        Binds: ['/:/host'],
        // For device files, file capabilities, and extended attributes in the namespace `trusted`.
        capabilities: ['MKNOD', 'SETFCAP', 'SYS_ADMIN'],
      }).catch((error) => {
        throw error.status === 404 ? tooOld(host) : error
      })
      return startHelper(host, id)
    })
  }

  call<N extends Name>(name: N, ...args: Parameters<Operations[N]>): Promise<Result<N>> {
    return this.#converse<Result<N>>(async (channel): Promise<Result<N>> => {
      await channel.send([name, ...args])
      return (await channel.receive<{ result: Result<N> }>()).result
    })
  }

  /** Calls an operation that receives frames. */
  feed<N extends Name>(frames: AsyncIterable<Buffer>, name: N, ...args: Parameters<Operations[N]>): Promise<Result<N>> {
    return this.#converse<Result<N>>(async (channel): Promise<Result<N>> => {
      await channel.send([name, ...args])
      for await (const frame of frames) await channel.sendFrame(frame)
      return (await channel.receive<{ result: Result<N> }>()).result
    })
  }

  /** Calls an operation that sends frames. */
  async *stream<N extends Name>(name: N, ...args: Parameters<Operations[N]>): AsyncIterable<Buffer> {
    await this.#converse((channel) => channel.send([name, ...args]))
    for (;;) {
      const message = await this.#converse((channel) => channel.receive<number | object>())
      if (typeof message !== 'number') return
      yield await this.#converse((channel) => channel.read(message))
    }
  }

  /** Starts the helper ahead of its first request, which reports any failure. */
  prepare(): void {
    this.#open().catch(() => {})
  }

  /** Tries to connect the two helpers, so that `copyTo` bypasses this machine. @param address the target's address in the cluster */
  async linkTo(target: HostDisk, address: string): Promise<boolean> {
    const key = randomBytes(32).toString('hex')
    const port = await target.call('listen', address, key)
    this.#isLinked = port !== 0 && (await this.call('connect', address, port, key))
    return this.#isLinked
  }

  /** Returns when the target has verified the copy and written it to its disk. */
  async copyTo(
    target: HostDisk,
    item: TransferItem,
    advance: (bytes: number) => void,
    signal: AbortSignal,
  ): Promise<void> {
    signal.throwIfAborted()
    const done = new AbortController()
    const cancellation = once(signal, 'abort', done).then(() => signal.throwIfAborted())
    try {
      await Promise.race([
        this.#isLinked ? this.#sendTo(target, item, advance) : this.#relayTo(target, item, advance),
        cancellation,
      ])
    } catch (error) {
      // Both helpers may be in the middle of the archive.
      for (const disk of [this, target]) disk.#kill(error)
      throw error
    } finally {
      done.abort()
    }
  }

  async #sendTo(target: HostDisk, item: TransferItem, advance: (bytes: number) => void): Promise<void> {
    const receiving = target.call('receiveFromPeer', item)
    const sending = this.#converse(async (channel) => {
      await channel.send(['sendToPeer', item])
      for (;;) {
        const message = await channel.receive<number | { result: boolean }>()
        if (typeof message !== 'number') return message.result
        advance(message)
      }
    })
    const lost = async (): Promise<never> => {
      await pause(explanationTimeout, undefined, { ref: false })
      throw new PluginError(503, 'the connection between the two hosts was lost')
    }
    await Promise.all([sending, receiving].map(async (isComplete) => (await isComplete) || lost()))
  }

  async #relayTo(target: HostDisk, item: TransferItem, advance: (bytes: number) => void): Promise<void> {
    const [sender, receiver] = await Promise.all([this.#open(), target.#open()])
    await sender.converse((channel) => channel.send(['send', item]))
    await receiver.converse((channel) => channel.send(['receive', item]))
    for (;;) {
      const message = await sender.converse((channel) => channel.receive<number | object>())
      if (typeof message !== 'number')
        return receiver.converse((channel) => channel.send(message).then(() => channel.receive<void>()))
      const frame = await sender.converse((channel) => channel.read(message))
      await receiver.converse((channel) => channel.sendFrame(frame))
      advance(message)
    }
  }

  /** Never fails. A later request starts another helper. */
  async close(): Promise<void> {
    await this.#detach()
      ?.then((helper) => helper.close())
      .catch(() => {})
  }

  #kill(reason: unknown): void {
    this.#detach()
      ?.then((helper) => helper.converse(() => Promise.reject(reason)))
      .catch(() => {})
  }

  #detach(): Promise<Helper> | undefined {
    const helper = this.#helper
    this.#helper = undefined
    this.#isLinked = false
    clearInterval(this.#heartbeat)
    return helper
  }

  #open(): Promise<Helper> {
    if (this.#helper === undefined) {
      this.#helper = this.#start()
      const beat = () => this.#helper?.then(({ channel }) => channel.write('\n')).catch(() => {})
      this.#heartbeat = setInterval(beat, heartbeatInterval).unref()
    }
    return this.#helper
  }

  async #converse<T>(work: (channel: Channel) => Promise<T>): Promise<T> {
    const helper = this.#open()
    try {
      return await (await helper).converse(work)
    } catch (error) {
      if (this.#helper === helper) this.#detach()
      throw error
    }
  }
}
