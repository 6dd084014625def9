/** Keeps rest-server running while other hosts send backups to this host. Uploads never take the last free space of the disk. */
import { existsSync, mkdirSync } from 'node:fs'
import { readdir, rm } from 'node:fs/promises'
import type { ReceivedBackup } from 'rollcall-core/model/backups/recovery-plan'
import { repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import type { RecoveryContext } from '../host/context.ts'
import { type RestServer, restServerPort } from '../restic/rest-server.ts'

/** A full disk accepts uploads again with this many bytes to spare, so that the server does not restart all the time. */
export const resumeSpace = 5e6

export class Receiver {
  readonly #context: RecoveryContext
  #server: RestServer | undefined
  #users = ''
  #isFull = false
  #refused = ''

  constructor(context: RecoveryContext) {
    this.#context = context
  }

  /** Calls must not overlap. @param refused the names of the repositories that get no uploads */
  async serve(received: readonly ReceivedBackup[], refused: readonly string[]): Promise<void> {
    const { files, address, usableSpace, startRestServer } = this.#context
    if (received.length === 0) return this.stop()
    if (!existsSync(files.repositories)) mkdirSync(files.repositories, { recursive: true, mode: 0o700 })
    const users = Object.fromEntries(
      received.flatMap((each) => (each.credential ? [[repositoryNameOf(each), each.credential]] : [])),
    )
    const isFull = usableSpace(files.repositories) <= (this.#isFull ? resumeSpace : 0)
    // The restart ends the open requests of a refused sender. The other senders repeat their requests.
    if (isFull !== this.#isFull || refused.join() !== this.#refused || !this.#server?.isRunning()) await this.stop()
    this.#isFull = isFull
    this.#refused = refused.join()
    if (this.#server === undefined) await this.#removePartialFiles(received)
    if (this.#server === undefined)
      this.#server = await startRestServer({
        directory: files.repositories,
        address,
        port: restServerPort,
        users,
        isFull,
        refused,
      })
    else if (JSON.stringify(users) !== this.#users) await this.#server.setUsers(users)
    this.#users = JSON.stringify(users)
  }

  async stop(): Promise<void> {
    await this.#server?.stop()
    this.#server = undefined
  }

  /** A stopped server leaves the files of its open requests, and restic's prune ignores them. */
  async #removePartialFiles(received: readonly ReceivedBackup[]): Promise<void> {
    for (const set of received) {
      const directory = `${this.#context.files.repositories}/${repositoryNameOf(set)}`
      if (!existsSync(directory)) continue
      // The verification reports a repository that cannot be read.
      const paths = await readdir(directory, { recursive: true }).catch(() => [])
      const partial = paths.filter((path) => path.includes('.rest-server-temp'))
      await Promise.allSettled(partial.map((path) => rm(`${directory}/${path}`)))
    }
  }
}
