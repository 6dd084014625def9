/**
 * What the owner knows of the mirror: the trees that the mirror has after all passes so far, and the passes that are still on their way.
 * The baseline outlasts the connection. Only if it no longer matches the standby must both hosts read all their data again.
 */
import { randomBytes } from 'node:crypto'
import type { RecoveryContext } from '../host/context.ts'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import { coarseSums } from '../trees/block-sums.ts'
import { CopyTree } from '../trees/copy-tree.ts'
import { metadataOf } from '../trees/tree.ts'
import { YoungFiles } from '../trees/young-files.ts'
import type { MirrorConnection } from './mirror-connection.ts'
import type { Original } from './originals.ts'
import { Outbox } from './outbox.ts'
import type { InterruptedWork, StandbyReport } from './round-protocol.ts'
import { UnitTracking } from './tracked/unit-tracking.ts'

export interface PartBaseline {
  tree: CopyTree
  /** Only for write-once data. */
  young: YoungFiles | undefined
  /** An estimate of the bytes that the last scan has found, and that no pass has read yet. */
  unreadBytes: number
}

export class Baseline {
  readonly seed = randomBytes(8).toString('hex')
  /** Changes with the parts and their modes. */
  readonly keys: string
  /** In the order of the originals. */
  readonly parts: readonly PartBaseline[]
  readonly outbox: Outbox
  readonly tracking: UnitTracking
  readonly #context: RecoveryContext
  #describedEntries = 0
  /** The ID of the round that the mirror has. Undefined while the mirror is incomplete. */
  #moment: string | undefined
  /** The next page of the standby's description. Undefined once the trees are complete. */
  #nextPage: { part: number; page: number } | undefined = { part: 0, page: 0 }
  /** The unconfirmed round. Without its ID, the round cannot continue. A standby of release 0.9.0 tells no ID. */
  #round: { id: string | undefined } | undefined

  constructor(context: RecoveryContext, keys: string, originals: readonly Original[], { moment }: StandbyReport) {
    this.#context = context
    this.keys = keys
    this.parts = originals.map(({ mode }) => ({
      tree: new CopyTree(),
      young: mode === 'write-once' ? new YoungFiles() : undefined,
      unreadBytes: 0,
    }))
    this.outbox = new Outbox(context)
    this.tracking = new UnitTracking(context, this.seed, this.parts)
    this.#moment = moment
  }

  /** An estimate, in bytes. */
  get memory(): number {
    return this.parts.reduce((sum, { tree, young }) => sum + tree.memory + (young?.memory ?? 0), 0)
  }

  /** An estimate of the bytes that have yet to reach the standby. */
  get waiting(): number {
    return this.parts.reduce((sum, { unreadBytes }) => sum + unreadBytes, this.outbox.waiting)
  }

  /** Changes whenever the link has carried something that stays useful. */
  get progress(): number {
    return this.#describedEntries + this.outbox.delivered
  }

  get interruptedWork(): InterruptedWork {
    return this.#nextPage ? { seed: this.seed } : { round: this.#round?.id }
  }

  get isMirrorComplete(): boolean {
    return this.#moment !== undefined
  }

  /** Whether the trees are exactly those of this round. */
  isAt(round: string): boolean {
    return this.#moment === round && !this.#round && !this.#nextPage
  }

  /** For a new connection. @returns false if the baseline has become useless */
  follow({ moment, received, isDescribing }: StandbyReport): boolean {
    if (this.#nextPage) return isDescribing === true
    // Only the reply to `commit` was lost.
    if (moment !== undefined && moment === this.#round?.id) this.confirm(moment)
    if (moment !== this.#moment) return false
    if (received && this.outbox.resume(received)) return true
    return moment !== undefined && this.#takeBackRound()
  }

  /** Fills the trees with what the mirror has on its disk, unless they are complete. @param onPage may end the work with an error */
  async describe(connection: MirrorConnection, onPage: () => void): Promise<void> {
    for (let next = this.#nextPage; next; next = this.#nextPage) {
      const { tree, young } = this.parts[next.part] as PartBaseline
      if (next.page === 0) await connection.call('describe', next.part, this.seed, { isCoarse: young !== undefined })
      const entries = await connection.call('nextEntries', next.page)
      for (const [paths, metadata, sums] of entries) {
        if (isTurnOver()) await nextTurn()
        const unknown = { inode: '', birth: 0, stamp: '', links: 0 }
        tree.set(paths, { ...metadataOf(metadata), sums: young ? coarseSums(sums) : sums, ...unknown })
      }
      this.#describedEntries += entries.length
      if (entries.length > 0) this.#nextPage = { part: next.part, page: next.page + 1 }
      else this.#nextPage = next.part + 1 < this.parts.length ? { part: next.part + 1, page: 0 } : undefined
      onPage()
    }
  }

  /** Continues the unconfirmed round, or begins a new round. */
  async begin(connection: MirrorConnection): Promise<void> {
    const continued = this.#round?.id
    const id = await connection.call('begin', continued ?? null)
    this.#round = { id }
    if (continued !== undefined) return
    this.outbox.begin(this.parts.length, this.#moment !== undefined)
    if (this.#moment !== undefined) for (const { tree } of this.parts) tree.confirm()
  }

  confirm(round: string): void {
    this.#moment = round
    this.#round = undefined
    this.outbox.clear()
    for (const part of this.parts) {
      part.tree.confirm()
      part.unreadBytes = 0
    }
  }

  /** After this call, the next connection does not continue the unconfirmed round. */
  giveUpRound(): void {
    if (this.#round) this.#round = { id: undefined }
    this.outbox.clear()
  }

  /** Takes back the passes of the unconfirmed round. @returns false if the trees cannot return to the mirror's moment */
  #takeBackRound(): boolean {
    if (this.#round === undefined) return true
    if (!this.parts.every(({ tree }) => tree.canRollBack)) return false
    this.#round = undefined
    this.outbox.clear()
    for (const { tree, young } of this.parts) {
      const paths = tree.rollBack()
      if (paths.length > 0) this.tracking.lose()
      young?.noteRollback(tree, paths, this.#context.clock())
    }
    return true
  }
}
