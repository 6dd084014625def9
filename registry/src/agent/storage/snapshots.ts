/**
 * Restores the state of the cluster from an archive. The archive is first written to this agent's disk, because it has to be read
 * twice: only its end shows whether it is complete. Then its parts go through the log like other writes
 * (`store/replacement.ts`), and take effect together with the last one. An aborted restore changes nothing.
 */
import type { Io } from '../../io/io.ts'
import type { Index, Millis, Term } from '../../model.ts'
import type { Command } from '../../store/command.ts'
import type { ReplacementProgress } from '../../store/replacement.ts'
import type { SnapshotsApi, SpooledFile, StateSource, WriteResult } from '../agent-api.ts'
import type { Replication } from '../rpc/replication.ts'

type Write = (command: Command) => Promise<Pick<WriteResult, 'index'>>

interface SnapshotsOptions {
  io: Pick<Io, 'disk' | 'random' | 'log'>
  replication: Pick<Replication, 'term'>
  write(command: Command): Promise<WriteResult>
}

const folder = 'restore'
const readBytes = 256 * 1024

export class Snapshots implements SnapshotsApi {
  readonly #options: SnapshotsOptions

  constructor(options: SnapshotsOptions) {
    this.#options = options
  }

  /** Removes the files that an earlier process has left. */
  static async clear({ disk }: Pick<Io, 'disk'>): Promise<void> {
    for (const name of await disk.list(folder)) await disk.remove(`${folder}/${name}`)
  }

  get term(): Term {
    return this.#options.replication.term
  }

  async spool(bytes: AsyncIterable<Uint8Array>): Promise<SpooledFile> {
    const { disk, random } = this.#options.io
    const file = `${folder}/${random.uuid()}.part`
    const remove = () => disk.remove(file)
    let size = 0
    try {
      for await (const piece of bytes) {
        await disk.write(file, size, [piece])
        size += piece.length
      }
    } catch (error) {
      await remove()
      throw error
    }
    async function* read(): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < size;) {
        const piece = await disk.read(file, at, Math.min(readBytes, size - at))
        if (piece === undefined || piece.length === 0) throw new Error(`${file} is truncated at ${at} of ${size} bytes`)
        at += piece.length
        yield piece
      }
    }
    return { read, remove }
  }

  async restore(give: StateSource, write: Write = this.#options.write): Promise<Index> {
    const { io } = this.#options
    const id = io.random.uuid()
    let parts = 0
    try {
      await give(async ({ rows, pairs }) => {
        await write({ type: 'replacement.add', id, part: parts++, rows, pairs })
      })
      const { index } = await write({ type: 'replacement.take', id, parts })
      io.log('info', 'consul', 'replaced the cluster state with a restored snapshot', { index })
      return index
    } catch (error) {
      // If this is lost, the leader drops the restore later (`AbandonedRestores`).
      write({ type: 'replacement.drop', id }).catch(() => {})
      throw error
    }
  }
}

/** A restore counts as abandoned after this time without a part: longer than the timeout of any write. */
const idleMax: Millis = 60_000

/** On the leader: finds restores that were begun and never finished. */
export class AbandonedRestores {
  #last: (ReplacementProgress & { since: Millis }) | undefined

  /** The id of the current restore when no part of it has arrived for a minute. */
  due(now: Millis, progress: ReplacementProgress | undefined): string | undefined {
    if (progress === undefined) {
      this.#last = undefined
      return undefined
    }
    const same = this.#last?.id === progress.id && this.#last.parts === progress.parts
    if (this.#last === undefined || !same) this.#last = { ...progress, since: now }
    if (now - this.#last.since < idleMax) return undefined
    // Leaves time for the command that drops it.
    this.#last.since = now
    return progress.id
  }

  /** Starts over, in a new term. */
  reset(): void {
    this.#last = undefined
  }
}
