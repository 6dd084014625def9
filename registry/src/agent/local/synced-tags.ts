/**
 * For services with `enableTagOverride`: the tags that this agent last wrote to the catalog. Other clients may change the tags
 * there, and anti-entropy keeps such a change, until the service is registered again or with other tags here. Saved over
 * restarts, so that tags which the catalog does not have yet are still written.
 */
import { isDeepStrictEqual } from 'node:util'
import type { Io } from '../../io/io.ts'
import type { Millis, ServiceDefinition, ServiceId } from '../../model.ts'
import { WriteBehindFile } from '../storage/write-behind-file.ts'

const file = 'services/told-tags'

type Registered = Pick<ServiceDefinition, 'id' | 'tags' | 'enableTagOverride'>

export class SyncedTags {
  readonly #synced: Map<ServiceId, readonly string[]>
  readonly #file: WriteBehindFile
  /** The file did not exist, so nothing is known about tags that were synced before. */
  readonly isNewFile: boolean

  private constructor(io: Pick<Io, 'clock' | 'disk' | 'log'>, synced: Map<ServiceId, readonly string[]> | undefined) {
    this.isNewFile = synced === undefined
    this.#synced = synced ?? new Map()
    this.#file = new WriteBehindFile(io, file, 'the list of tags written to the catalog', () => [...this.#synced])
    // Written even if it is empty, so that the next start finds a file.
    if (this.isNewFile) this.#file.markChanged()
  }

  static async open(io: Pick<Io, 'clock' | 'disk' | 'log'>): Promise<SyncedTags> {
    return new SyncedTags(
      io,
      parse(await WriteBehindFile.load(io, file, 'tags that were changed in the catalog will be kept')),
    )
  }

  /** Whether the tags of this service must replace those in the catalog, even if another client changed them there. */
  differ({ id, tags }: Registered): boolean {
    return !isDeepStrictEqual(this.#synced.get(id), tags)
  }

  /** The catalog has the tags of this service. */
  record({ id, tags, enableTagOverride }: Registered): void {
    if (!enableTagOverride || isDeepStrictEqual(this.#synced.get(id), tags)) return
    this.#synced.set(id, tags)
    this.#file.markChanged()
  }

  /** The service was removed, or registered again: its next tags replace those in the catalog. */
  forget(id: ServiceId): void {
    if (this.#synced.delete(id)) this.#file.markChanged()
  }

  tick(now: Millis): void {
    this.#file.tick(now)
  }

  flush(): Promise<void> {
    return this.#file.flush()
  }
}

function parse(loaded: unknown): Map<ServiceId, readonly string[]> | undefined {
  if (!Array.isArray(loaded)) return undefined
  const isEntry = (each: unknown): each is [ServiceId, string[]] =>
    Array.isArray(each) && typeof each[0] === 'string' && Array.isArray(each[1])
  return new Map(loaded.filter(isEntry))
}
