/** What a user can do about the copies of a backup that need too much time or room. Searches the data, so never call this during a pause. */
import { formatDuration } from 'registry/duration'
import type { Millis } from 'registry/model'
import { crowdedMountOf, writeOnceRemedyOf } from '../data/crowded-mounts.ts'
import { holdsDatabase } from '../data/database-search.ts'
import type { RecoveryContext } from '../host/context.ts'
import type { KeptCopy } from './kept-copies.ts'
import type { StagedWriteOnce } from './links/staged-write-once.ts'

export class CopyAdvice {
  readonly #context: RecoveryContext
  readonly #writeOnce: readonly StagedWriteOnce[]

  /** @param writeOnce the data of this backup that has the mode already */
  constructor(context: RecoveryContext, writeOnce: readonly StagedWriteOnce[]) {
    this.#context = context
    this.#writeOnce = writeOnce
  }

  /** The whole message. */
  async forLongPause(copies: readonly KeptCopy[], limit: Millis): Promise<string> {
    const failure = `copying the changed files would pause the service for more than ${formatDuration(limit)}, so the backup was cancelled`
    const remedy = 'the label rollcall.backup.max-pause, or keep the data on XFS or btrfs'
    const crowding = (await Promise.all(copies.map((copy) => this.crowdingOf(copy, limit)))).find(Boolean)
    return crowding
      ? `${failure}: ${crowding}. Otherwise raise ${remedy}`
      : `${failure}. Raise ${remedy}${await this.forCostliest(copies, ({ content }) => content.cost.duration)}`
  }

  /** A further sentence about the copy with the highest cost; '' for a database or a single file. */
  async forCostliest(copies: readonly KeptCopy[], costOf: (copy: KeptCopy) => number): Promise<string> {
    const copy = copies.reduce((one, other) => (costOf(other) > costOf(one) ? other : one))
    const { item, project } = copy
    const marked = this.#writeOnce.find((data) => data.copy === copy)
    if (marked) return marked.wholeCopyReason && `. Note that ${marked.wholeCopyReason}`
    if (item.place.type !== 'directory' || (await holdsDatabase(this.#context, item))) return ''
    return `. If the files in ${item.title} are added and deleted, but not edited, ${writeOnceRemedyOf(this.#context, project, item)}`
  }

  async crowdingOf(copy: KeptCopy, pause: Millis): Promise<string | undefined> {
    const { item, project, content } = copy
    if (this.#writeOnce.some((data) => data.copy === copy)) return undefined
    return crowdedMountOf(this.#context, project, [{ item, ...content.cost }], pause)
  }
}
