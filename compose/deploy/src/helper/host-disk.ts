/** The plugin's access to the files of one host. One helper container serves all requests. No request may overlap `copyTo`. */

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import type { Host } from 'rollcall-core/engine/hosts'
import { PluginError } from 'rollcall-core/model/errors'
import { operationsFlag } from 'rollcall-core/protocol/file-sync'
import { createHelper, type Helper, missingImage, startHelper } from 'rollcall-core/protocol/helper-container'
import type { Operations, TransferItem } from 'rollcall-recovery/helper/serve-operations'
import { HelperClient } from './helper-client.ts'

/** How long a host gets to report the failure for which it has closed the connection to the other host. */
const explanationTimeout = 10_000

export class HostDisk extends HelperClient<Operations> {
  /** The helper that is connected to the helper of another host. */
  #linkedHelper: Promise<Helper> | undefined

  /** Ends any helper of the same name. Hold the project's lock, or choose a unique name. */
  static of(host: Host, name: string, NetworkMode: 'none' | 'host' = 'none'): HostDisk {
    return new HostDisk(async () => {
      const id = await createHelper(host, {
        name,
        replacesPredecessor: true,
        // The image's own entry point limits Node's memory, which slows the transfer.
        program: ['node', '--disable-sigusr1', '/usr/local/lib/rollcall/registrator.mjs', 'files', operationsFlag],
        NetworkMode,
        Binds: ['/:/host'],
        // For device files, file capabilities, and extended attributes in the namespace `trusted`.
        capabilities: ['MKNOD', 'SETFCAP', 'SYS_ADMIN'],
      }).catch((error) => {
        throw error.status === 404 ? missingImage(host) : error
      })
      return startHelper(host, id)
    })
  }

  /** Tries to connect the two helpers, so that `copyTo` bypasses this machine. @param address the target's address in the cluster */
  async linkTo(target: HostDisk, address: string): Promise<boolean> {
    const key = randomBytes(32).toString('hex')
    const port = await target.call('listen', address, key)
    const isLinked = port !== 0 && (await this.call('connect', address, port, key))
    this.#linkedHelper = isLinked ? this.open() : undefined
    return isLinked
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
        this.#linkedHelper === this.open() ? this.#sendTo(target, item, advance) : this.#relayTo(target, item, advance),
        cancellation,
      ])
    } catch (error) {
      // Both helpers may be in the middle of the archive.
      for (const disk of [this, target]) disk.kill(error)
      throw error
    } finally {
      done.abort()
    }
  }

  async #sendTo(target: HostDisk, item: TransferItem, advance: (bytes: number) => void): Promise<void> {
    const receiving = target.call('receiveFromPeer', item)
    const sending = this.converse(async (channel) => {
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
    const [sender, receiver] = await Promise.all([this.open(), target.open()])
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
}
