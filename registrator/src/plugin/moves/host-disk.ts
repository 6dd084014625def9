/** The plugin's access to the files of one host during a move. One helper container serves all requests, which must not overlap. */
import type { Host } from '../engines/hosts.ts'
import type { Channel } from '../files/channel.ts'
import { createHelper, type Helper, startHelper, tooOld } from '../files/helper-container.ts'
import { moveFlag } from '../files/protocol.ts'
import type { Operations } from './host/serve-move.ts'
import type { MovedItem } from './move-record.ts'

type Name = keyof Operations
type Result<N extends Name> = Awaited<ReturnType<Operations[N]>>

/** The helper exits if it hears nothing for two minutes. */
const heartbeatInterval = 20_000

export class HostDisk {
  readonly #start: () => Promise<Helper>
  #helper: Promise<Helper> | undefined
  #heartbeat: NodeJS.Timeout | undefined

  constructor(start: () => Promise<Helper>) {
    this.#start = start
  }

  /** The caller must hold the project's lock, because this ends the helper of an earlier command. */
  static of(host: Host, name: string): HostDisk {
    return new HostDisk(async () => {
      const id = await createHelper(host, {
        name,
        replacesPredecessor: true,
        // The image's own entry point limits Node's memory, which slows the transfer.
        program: ['node', '--disable-sigusr1', '/usr/local/lib/rollcall/registrator.mjs', 'files', moveFlag],
        Binds: ['/:/host'],
        // For device files, file capabilities, and extended attributes in the namespace `trusted`.
        capabilities: ['MKNOD', 'SETFCAP', 'SYS_ADMIN'],
      }).catch((error) => {
        throw error.status === 404 ? tooOld(host) : error
      })
      return startHelper(host, id)
    })
  }

  async call<N extends Name>(name: N, ...args: Parameters<Operations[N]>): Promise<Result<N>> {
    await this.#converse((channel) => channel.send([name, ...args]))
    return (await this.#converse((channel) => channel.receive<{ result: Result<N> }>())).result
  }

  /** For an operation that sends frames before its result. */
  async *frames<N extends Name>(name: N, ...args: Parameters<Operations[N]>): AsyncGenerator<Buffer, object> {
    await this.#converse((channel) => channel.send([name, ...args]))
    for (;;) {
      const message = await this.#converse((channel) => channel.receive<number | object>())
      if (typeof message !== 'number') return message
      yield await this.#converse((channel) => channel.read(message))
    }
  }

  /** Returns when the target has verified the copy and written it to its disk. @param advance may throw to cancel */
  async copyTo(target: HostDisk, item: MovedItem, advance: (bytes: number) => void): Promise<void> {
    try {
      await target.#converse((channel) => channel.send(['receive', item]))
      const frames = this.frames('send', item)
      let next = await frames.next()
      for (; !next.done; next = await frames.next()) {
        const frame = next.value
        await target.#converse((channel) => channel.sendFrame(frame))
        advance(frame.length)
      }
      await target.#converse((channel) => channel.send(next.value).then(() => channel.receive()))
    } catch (error) {
      // Both helpers may be in the middle of the archive.
      for (const disk of [this, target]) void disk.close()
      throw error
    }
  }

  /** Never fails. A later request starts another helper. */
  async close(): Promise<void> {
    const helper = this.#helper
    this.#helper = undefined
    clearInterval(this.#heartbeat)
    await helper?.then((each) => each.close()).catch(() => {})
  }

  async #converse<T>(work: (channel: Channel) => Promise<T>): Promise<T> {
    if (this.#helper === undefined) {
      this.#helper = this.#start()
      const beat = () => this.#helper?.then(({ channel }) => channel.write('\n')).catch(() => {})
      this.#heartbeat = setInterval(beat, heartbeatInterval).unref()
    }
    try {
      return await (await this.#helper).converse(work)
    } catch (error) {
      void this.close()
      throw error
    }
  }
}
