/**
 * The mirror of one project on its standby.
 *
 * A round counts from the write of the record that names the round. All its changes are in journals on the disk before that write, and each
 * use of the mirror first applies those journals. A power cut at any time therefore leaves the moment of the record. Only an incomplete
 * mirror, whose record has no moment, gets its changes without a journal.
 *
 * An unconfirmed round and a description rely on the present content of the copies, so any other change of the copies ends both.
 */
import fs from 'node:fs'
import { messageOf } from 'rollcall-core/model/errors'
import { SerialQueues } from 'rollcall-core/model/serial-queues'
import type { RecoveryContext } from '../host/context.ts'
import { type MirrorMoment, type MirrorRecord, MirrorRecords } from '../host/mirror-records.ts'
import { allEnded, removePaths } from '../system/programs.ts'
import type { CopyDescription } from './copy-description.ts'
import { IncomingRound } from './incoming-round.ts'
import { MirrorCopy } from './mirror-copy.ts'

/** The journal of the confirmed round is intact, but does not fit on the disk. */
export class NoRoomForJournal extends Error {}

export class Mirror {
  readonly project: string
  readonly records: MirrorRecords
  readonly #context: RecoveryContext
  readonly #queues = new SerialQueues()
  /** Why the last round could not be applied; '' otherwise. */
  #failure = ''
  #unconfirmed: IncomingRound | undefined
  #description: CopyDescription | undefined

  constructor(context: RecoveryContext, project: string) {
    this.project = project
    this.records = new MirrorRecords(context.files, project)
    this.#context = context
  }

  /** The moment from which a takeover could start. Waits for no other work. */
  get moment(): MirrorMoment | undefined {
    const record = this.records.mirror
    const isUsable = !record.takeover && this.#failure === '' && this.#copiesOf(record).every(({ exists }) => exists)
    return isUsable ? record.moment : undefined
  }

  get hasFailed(): boolean {
    return this.#failure !== ''
  }

  /** Runs one piece of work at a time. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#queues.run('', work)
  }

  /** Call in turn. Applies the confirmed round. A mirror that does not fit its journal becomes incomplete. */
  async settle(): Promise<void> {
    const { host, log } = this.#context
    const record = this.records.mirror
    const { moment } = record
    try {
      if (moment && !record.takeover && !this.#copiesOf(record).every(({ exists }) => exists))
        throw new Error('a part of the mirror has vanished')
      // The owner may continue an unconfirmed round, unless its journal is in the way.
      if (moment ? this.hasFailed || this.#isDiskFull(record) : !this.#unconfirmed) await this.#removeJournals()
      if (moment) await allEnded(this.#copiesOf(record).map((copy) => copy.applyJournal(moment.id)))
      this.#failure = ''
    } catch (error) {
      this.#failure = `${host} cannot apply a round to its mirror: ${messageOf(error)}`
      if (/no space left|quota exceeded/i.test(this.#failure))
        throw new NoRoomForJournal(`${this.#failure}. Free some space`, { cause: error })
      if (!moment) throw new Error(this.#failure, { cause: error })
      log('error', `${this.project}: ${this.#failure}. The next round compares all files`)
      this.invalidate()
      throw new Error(this.#failure, { cause: error })
    }
  }

  get unconfirmed(): IncomingRound | undefined {
    return this.#unconfirmed
  }

  get description(): CopyDescription | undefined {
    return this.#description
  }

  /** Call in turn, for a mirror that is settled. Discards any other unconfirmed round. */
  async beginRound(): Promise<IncomingRound> {
    await this.discardUnconfirmed()
    this.#unconfirmed = new IncomingRound(this.records.mirror.moment !== undefined)
    return this.#unconfirmed
  }

  /** Call in turn, for a mirror that is settled. Also finds the round of an earlier process. */
  findRound(id: string): IncomingRound | undefined {
    const record = this.records.mirror
    if (record.moment) this.#unconfirmed ??= IncomingRound.find(id, this.#copiesOf(record))
    return this.#unconfirmed?.id === id ? this.#unconfirmed : undefined
  }

  /** Call in turn. Makes the unconfirmed round count, unless the signal fires first. */
  async confirm(moment: MirrorMoment, signal: AbortSignal): Promise<void> {
    await this.records.saveMoment(moment, signal)
    this.#unconfirmed = undefined
  }

  /** Call in turn, for a mirror that is settled. */
  async beginDescription(description: CopyDescription): Promise<void> {
    await this.discardUnconfirmed()
    this.#description = description
  }

  /** Call in turn. Frees the room of the unconfirmed round, and ends the description. */
  discardUnconfirmed(): Promise<void> {
    this.stopReading()
    return this.#removeJournals()
  }

  stopReading(): void {
    this.#description?.cancel()
    this.#description = undefined
  }

  /** Keeps the files, so that the next round sends only the differences. */
  invalidate(): void {
    this.stopReading()
    this.#unconfirmed = undefined
    const record = this.records.mirror
    if (record.moment) this.records.saveMirror({ ...record, moment: undefined })
  }

  /** Call in turn. @param isKept by the path of the data */
  async removeCopies(isKept: (path: string) => boolean = () => false): Promise<void> {
    const all = Object.entries(this.records.mirror.copies)
    const kept = all.filter(([path]) => isKept(path))
    const removed = all.filter(([path]) => !isKept(path)).map(([, { directory }]) => this.#context.root + directory)
    if (removed.length === 0) return
    this.invalidate()
    await removePaths(removed.filter((directory) => fs.existsSync(directory)))
    this.records.saveMirror(kept.length === 0 ? undefined : { copies: Object.fromEntries(kept) })
    this.#failure = ''
  }

  #isDiskFull(record: MirrorRecord): boolean {
    return this.#copiesOf(record).some(({ directory, exists }) => exists && this.#context.usableSpace(directory) <= 0)
  }

  async #removeJournals(): Promise<void> {
    const record = this.records.mirror
    this.#unconfirmed = undefined
    for (const copy of this.#copiesOf(record)) await copy.removeJournals([record.moment?.id])
  }

  #copiesOf({ copies }: MirrorRecord): MirrorCopy[] {
    return Object.values(copies).map(({ directory }) => new MirrorCopy(this.#context, directory))
  }
}
