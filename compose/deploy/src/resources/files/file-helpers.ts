/** The helper containers of `protocol/file-sync.ts`. While a project is locked, each helper serves all conversations that need its mounts. */
import { during } from 'rollcall-core/engine/activities'
import type { Host } from 'rollcall-core/engine/hosts'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import {
  type Conversation,
  createHelper,
  type Helper,
  type HelperContainer,
  missingImage,
  startHelper,
} from 'rollcall-core/protocol/helper-container'

/** A helper exits if it hears nothing for two minutes. */
const idleTimeMax = 90_000

export class FileHelpers {
  readonly #queues = new SerialQueues()
  /** By host and name. */
  readonly #idle = new Map<string, { helper: Helper; binds: string; since: number }>()
  readonly lockedProjects = new Set<string>()

  /** @returns the function that closes the helpers, and never fails */
  keep(project: string): () => Promise<void> {
    this.lockedProjects.add(project)
    return async () => {
      this.lockedProjects.delete(project)
      await Promise.all([...this.#idle.keys()].map((key) => this.#close(key)))
    }
  }

  converse<T>(host: Host, container: HelperContainer, conversation: Conversation<T>): Promise<T> {
    const key = `${host.name} ${container.name}`
    const work = async (): Promise<T> => {
      const binds = `${container.Binds}`
      // A move or a restore can replace the source of one of `Mounts`.
      const isReusable = !container.Mounts?.length
      const idle = this.#idle.get(key)
      const kept =
        isReusable && idle?.binds === binds && Date.now() - idle.since < idleTimeMax ? idle.helper : undefined
      if (kept) this.#idle.delete(key)
      else await this.#close(key)
      const helper = kept ?? (await start(host, container))
      const result = await helper.converse(conversation)
      // Other projects would wait for a shared name.
      if (isReusable && [...this.lockedProjects].some((project) => container.name.endsWith(`-${project}`)))
        this.#idle.set(key, { helper, binds, since: Date.now() })
      else await helper.close()
      return result
    }
    return during(`Checking the files on ${host.name}`, () => this.#queues.run(key, work))
  }

  /** Frees the name for another container. */
  close(host: Host, name: string): Promise<void> {
    return this.#close(`${host.name} ${name}`)
  }

  async #close(key: string): Promise<void> {
    const idle = this.#idle.get(key)
    this.#idle.delete(key)
    await idle?.helper.close()
  }
}

async function start(host: Host, container: HelperContainer): Promise<Helper> {
  const id = await createHelper(host, container).catch((error) => {
    throw error.status === 404 ? missingImage(host) : error
  })
  return startHelper(host, id)
}
