/** Calls the operations of the program in one helper container, which starts with the first request. Overlapping requests take turns. */

import { during } from 'rollcall-core/engine/activities'
import { PluginError } from 'rollcall-core/model/errors'
import { exchange, type OperationTable, type Reply, type Result, resultOf } from 'rollcall-core/protocol/calls'
import type { Channel } from 'rollcall-core/protocol/channel'
import type { Helper } from 'rollcall-core/protocol/helper-container'

/** The helper exits if it hears nothing for two minutes. */
const heartbeatInterval = 20_000

export class HelperClient<Operations extends OperationTable<Operations>> {
  readonly #start: () => Promise<Helper>
  #helper: Promise<Helper> | undefined
  #heartbeat: NodeJS.Timeout | undefined
  /** `last` resolves when the latest request has ended. Closing the client replaces the queue. */
  #queue = { last: Promise.resolve() }

  constructor(start: () => Promise<Helper>) {
    this.#start = start
  }

  call<N extends keyof Operations>(name: N, ...args: Parameters<Operations[N]>): Promise<Result<Operations, N>> {
    return this.feed(undefined, name, ...args)
  }

  /** Calls an operation that receives frames. The frames must not come from this client. */
  async feed<N extends keyof Operations>(
    frames: AsyncIterable<Buffer> | undefined,
    name: N,
    ...args: Parameters<Operations[N]>
  ): Promise<Result<Operations, N>> {
    const endTurn = await this.#takeTurn()
    return resultOf(
      await during("Waiting for a host's disk", () =>
        this.converse((channel) => exchange(channel, [name, ...args], frames)),
      ).finally(endTurn),
    )
  }

  /** Like `call`, for a helper that has the operation `withProgress`, which sends texts before its reply. */
  async follow<N extends keyof Operations>(
    onProgress: (text: string) => void,
    name: N,
    ...args: Parameters<Operations[N]>
  ): Promise<Result<Operations, N>> {
    const endTurn = await this.#takeTurn()
    const reply = await this.converse(async (channel) => {
      let message: Reply | string = await exchange(channel, ['withProgress', [name, ...args]])
      for (; typeof message === 'string'; message = await channel.receive<Reply | string>()) onProgress(message)
      return resultOf<Reply>(message)
    }).finally(endTurn)
    return resultOf(reply)
  }

  /** Calls an operation that sends frames. Other requests wait until the reader has finished. */
  async *stream<N extends keyof Operations>(name: N, ...args: Parameters<Operations[N]>): AsyncIterable<Buffer> {
    const endTurn = await this.#takeTurn()
    const helper = this.open()
    let message: number | Reply = 0
    try {
      await this.converse((channel) => channel.send([name, ...args]), helper)
      for (;;) {
        message = await this.converse((channel) => channel.receive<number | Reply>(), helper)
        if (typeof message !== 'number') return void resultOf(message)
        yield await this.converse((channel) => channel.read(message as number), helper)
      }
    } finally {
      // The next request would take the remaining frames for its reply.
      if (typeof message === 'number' && this.#helper === helper) await this.#abort(new Error('the reader has stopped'))
      endTurn()
    }
  }

  /** Starts the helper ahead of its first request, which reports any failure. */
  prepare(): void {
    this.open().catch(() => {})
  }

  /** Never fails, but the waiting requests do. A later request starts another helper. */
  async close(): Promise<void> {
    this.#queue = { last: Promise.resolve() }
    await this.#detach()
      ?.then((helper) => helper.close())
      .catch(() => {})
  }

  protected kill(reason: unknown): void {
    this.#queue = { last: Promise.resolve() }
    void this.#abort(reason)
  }

  /** @returns the function that ends the turn */
  async #takeTurn(): Promise<() => void> {
    const queue = this.#queue
    const predecessor = queue.last
    let endTurn = (): void => {}
    queue.last = new Promise((resolve) => {
      endTurn = resolve
    })
    await predecessor
    if (queue === this.#queue) return endTurn
    endTurn()
    throw new PluginError(500, 'the helper container was closed before the request began')
  }

  async #abort(reason: unknown): Promise<void> {
    await this.#detach()
      ?.then((helper) => helper.converse(() => Promise.reject(reason)))
      .catch(() => {})
  }

  #detach(): Promise<Helper> | undefined {
    const helper = this.#helper
    this.#helper = undefined
    clearInterval(this.#heartbeat)
    return helper
  }

  protected open(): Promise<Helper> {
    if (this.#helper === undefined) {
      this.#helper = this.#start()
      const beat = () => this.#helper?.then(({ channel }) => channel.write('\n')).catch(() => {})
      this.#heartbeat = setInterval(beat, heartbeatInterval).unref()
    }
    return this.#helper
  }

  protected async converse<T>(
    work: (channel: Channel) => Promise<T>,
    helper: Promise<Helper> = this.open(),
  ): Promise<T> {
    try {
      return await (await helper).converse(work)
    } catch (error) {
      if (this.#helper === helper) this.#detach()
      throw error
    }
  }
}
