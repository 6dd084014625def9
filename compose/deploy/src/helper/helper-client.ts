/** Calls the operations of the program in one helper container, which starts with the first request. Requests must not overlap. */

import { PluginError } from '../model/errors.ts'
import type { Channel } from './channel.ts'
import type { Helper } from './helper-container.ts'

type Operation = (...args: never[]) => unknown
type Result<O extends Operation> = Awaited<ReturnType<O>>
/** After an `error`, the program continues. */
type Reply<T> = { result: T; error?: string }

/** The helper exits if it hears nothing for two minutes. */
const heartbeatInterval = 20_000

function resultOf<T>({ result, error }: Reply<T>): T {
  if (error !== undefined) throw new PluginError(500, error)
  return result
}

export class HelperClient<Operations extends Record<string, Operation>> {
  readonly #start: () => Promise<Helper>
  #helper: Promise<Helper> | undefined
  #heartbeat: NodeJS.Timeout | undefined

  constructor(start: () => Promise<Helper>) {
    this.#start = start
  }

  async call<N extends keyof Operations>(name: N, ...args: Parameters<Operations[N]>): Promise<Result<Operations[N]>> {
    const reply = await this.converse(async (channel) => {
      await channel.send([name, ...args])
      return channel.receive<Reply<Result<Operations[N]>>>()
    })
    return resultOf(reply)
  }

  /** Calls an operation that receives frames. */
  feed<N extends keyof Operations>(
    frames: AsyncIterable<Buffer>,
    name: N,
    ...args: Parameters<Operations[N]>
  ): Promise<Result<Operations[N]>> {
    return this.converse<Result<Operations[N]>>(async (channel): Promise<Result<Operations[N]>> => {
      await channel.send([name, ...args])
      for await (const frame of frames) await channel.sendFrame(frame)
      return (await channel.receive<{ result: Result<Operations[N]> }>()).result
    })
  }

  /** Calls an operation that sends frames. */
  async *stream<N extends keyof Operations>(name: N, ...args: Parameters<Operations[N]>): AsyncIterable<Buffer> {
    await this.converse((channel) => channel.send([name, ...args]))
    for (;;) {
      const message = await this.converse((channel) => channel.receive<number | Reply<unknown>>())
      if (typeof message !== 'number') return void resultOf(message)
      yield await this.converse((channel) => channel.read(message))
    }
  }

  /** Starts the helper ahead of its first request, which reports any failure. */
  prepare(): void {
    this.open().catch(() => {})
  }

  /** Never fails. A later request starts another helper. */
  async close(): Promise<void> {
    await this.#detach()
      ?.then((helper) => helper.close())
      .catch(() => {})
  }

  protected kill(reason: unknown): void {
    this.#detach()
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

  protected async converse<T>(work: (channel: Channel) => Promise<T>): Promise<T> {
    const helper = this.open()
    try {
      return await (await helper).converse(work)
    } catch (error) {
      if (this.#helper === helper) this.#detach()
      throw error
    }
  }
}
