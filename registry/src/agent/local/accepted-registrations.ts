/**
 * The services and node checks of this agent that the leader has accepted, each as a digest of the accepted form. Only
 * for these does the agent's own token replace an expired or deleted one, so a token without permission gains nothing
 * by expiring. Saved over restarts: the catalog loses the rows when the agent leaves, or a snapshot is restored.
 */
import type { Io } from '../../io/io.ts'
import type { Millis } from '../../model.ts'
import { WriteBehindFile } from '../storage/write-behind-file.ts'

const file = 'services/accepted'

export class AcceptedRegistrations {
  readonly #io: Pick<Io, 'clock' | 'disk' | 'log'>
  readonly #file: WriteBehindFile
  #digests = new Set<string>()
  #isLoaded = false

  constructor(io: Pick<Io, 'clock' | 'disk' | 'log'>) {
    this.#io = io
    this.#file = new WriteBehindFile(io, file, 'the list of accepted registrations', () => [...this.#digests])
  }

  /** Reads the file at the first call. Drops digests that no registration has any more. @throws TooNew */
  async keepOnly(present: ReadonlySet<string>): Promise<void> {
    if (!this.#isLoaded) {
      const loaded = await WriteBehindFile.load(
        this.#io,
        file,
        'services that are missing from the catalog will need their own tokens',
      )
      this.#digests = new Set(Array.isArray(loaded) ? loaded : [])
      this.#isLoaded = true
    }
    for (const digest of this.#digests) if (!present.has(digest)) this.set(digest, false)
  }

  has(digest: string): boolean {
    return this.#digests.has(digest)
  }

  set(digest: string, isAccepted: boolean): void {
    if (isAccepted === this.has(digest)) return
    if (isAccepted) this.#digests.add(digest)
    else this.#digests.delete(digest)
    this.#file.markChanged()
  }

  tick(now: Millis): void {
    this.#file.tick(now)
  }

  flush(): Promise<void> {
    return this.#file.flush()
  }
}
