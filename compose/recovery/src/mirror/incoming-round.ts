/**
 * The passes that the standby has received of a round that is not confirmed yet. The round outlasts its connection, and a large round with a
 * journal also outlasts this process, so that the owner can continue. The passes of a small round reach the disk together, at its end.
 */
import { randomBytes } from 'node:crypto'
import { allEnded, flushFileSystem } from '../system/programs.ts'
import { isTurnOver, nextTurn } from '../system/turns.ts'
import { passSize } from '../trees/pass-writer.ts'
import { ArrivingPass } from './arriving-pass.ts'
import type { MirrorCopy } from './mirror-copy.ts'
import { frameSizeMax } from './pass-frames.ts'
import type { ReceivedChanges } from './round-protocol.ts'

/** Passes the bytes of a pass to `take`, and resolves at the end of the pass. */
export type PassSource = (take: (bytes: Buffer) => void) => Promise<void>

/** In bytes. With much more unflushed data, the kernel would stall this thread's writes, and the flushes of other programs. */
const flushStep = 64e6

export class IncomingRound {
  readonly id: string
  /** False for an incomplete mirror, which applies each pass at once. */
  readonly hasJournal: boolean
  /** The size of the complete passes. */
  bytes = 0
  readonly #arriving: ArrivingPass
  #passes = 0
  /** By the directory of the copy: the numbers of the complete passes that are not in the journal yet. */
  readonly #unkept = new Map<string, { copy: MirrorCopy; numbers: number[] }>()
  /** Without a journal: the flush that runs beside the next passes, and the size of the round at its start. */
  #flush = { ended: Promise.resolve(), bytes: 0 }

  constructor(hasJournal: boolean, id = randomBytes(8).toString('hex')) {
    this.hasJournal = hasJournal
    this.id = id
    this.#arriving = new ArrivingPass(hasJournal ? frameSizeMax : 1.5 * passSize)
  }

  /** Undefined unless the journals have the round's passes without a gap. */
  static find(id: string, copies: readonly MirrorCopy[]): IncomingRound | undefined {
    const passes = /^[\da-f]{16}$/.test(id) ? copies.flatMap((copy) => copy.passesOf(id)) : []
    if (passes.length === 0 || passes.some(({ number }) => number > passes.length)) return undefined
    const round = new IncomingRound(true, id)
    round.#passes = passes.length
    round.bytes = passes.reduce((sum, { size }) => sum + size, 0)
    // The earlier process may have ended before it has flushed the names of its passes.
    for (const copy of copies) if (copy.passesOf(id).length > 0) round.#unkeptOf(copy)
    return round
  }

  get received(): ReceivedChanges {
    return { passes: this.#passes, bytes: this.#arriving.size }
  }

  /** @param source without the first `offset` bytes */
  async receive(copy: MirrorCopy, source: PassSource, offset: number): Promise<void> {
    const arriving = this.#arriving
    const number = this.#passes + 1
    if (offset !== arriving.size) throw new Error(`pass ${number} has ${arriving.size} bytes; expected ${offset}`)
    arriving.open(copy.arrivingPassOf(this.id, number))
    await source((bytes) => arriving.add(bytes))
    this.bytes += arriving.size
    if (isTurnOver()) await nextTurn()
    if (this.hasJournal) await this.#store(copy, number)
    else await this.#apply(copy, number)
    this.#passes = number
    arriving.clear()
  }

  /** Returns when the journals have all complete passes on the disk. Without a journal, the caller then flushes the file systems. */
  async flush(): Promise<void> {
    await this.#flush.ended
    await allEnded([...this.#unkept.values()].map(({ copy, numbers }) => copy.keep(this.id, numbers)))
    this.#unkept.clear()
  }

  async #store(copy: MirrorCopy, number: number): Promise<void> {
    this.#arriving.writeFile()
    this.#unkeptOf(copy).push(number)
    if (this.bytes >= passSize) await this.flush()
  }

  async #apply(copy: MirrorCopy, number: number): Promise<void> {
    const { content } = this.#arriving
    if (content === undefined) this.#arriving.writeFile()
    await copy.applyAtOnce(this.id, number, content)
    if (this.bytes < this.#flush.bytes + flushStep) return
    await this.#flush.ended
    this.#flush = { ended: flushFileSystem(copy.directory), bytes: this.bytes }
    // The next wait reports the failure.
    this.#flush.ended.catch(() => {})
  }

  #unkeptOf(copy: MirrorCopy): number[] {
    return this.#unkept.getOrInsert(copy.directory, { copy, numbers: [] }).numbers
  }
}
