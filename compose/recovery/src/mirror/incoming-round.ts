/**
 * The passes that the standby has received of a round that is not confirmed yet. The round outlasts its connection, and a round with a
 * journal also outlasts this process, so that the owner can continue.
 */
import { randomBytes } from 'node:crypto'
import type { MirrorCopy } from './mirror-copy.ts'
import type { ReceivedChanges } from './round-protocol.ts'

export class IncomingRound {
  readonly id: string
  /** False for an incomplete mirror, which applies each pass at once. */
  readonly hasJournal: boolean
  /** The size of the complete passes. */
  bytes = 0
  #received: ReceivedChanges = { passes: 0, bytes: 0 }

  constructor(hasJournal: boolean, id = randomBytes(8).toString('hex')) {
    this.hasJournal = hasJournal
    this.id = id
  }

  /** Undefined unless the journals have the round's passes without a gap. */
  static find(id: string, copies: readonly MirrorCopy[]): IncomingRound | undefined {
    const passes = /^[\da-f]{16}$/.test(id) ? copies.flatMap((copy) => copy.passesOf(id)) : []
    if (passes.length === 0 || passes.some(({ number }) => number > passes.length)) return undefined
    const round = new IncomingRound(true, id)
    round.#received = { passes: passes.length, bytes: 0 }
    round.bytes = passes.reduce((sum, { size }) => sum + size, 0)
    return round
  }

  get received(): ReceivedChanges {
    return { ...this.#received }
  }

  /** Returns when the pass is on the disk, or is applied. @param changes without the first `offset` bytes */
  async receive(copy: MirrorCopy, changes: AsyncIterable<Buffer>, offset: number): Promise<void> {
    const received = this.#received
    const number = received.passes + 1
    if (offset !== received.bytes) throw new Error(`pass ${number} has ${received.bytes} bytes; expected ${offset}`)
    await copy.receive(this.id, number, changes, offset, (size) => {
      received.bytes = size
    })
    if (this.hasJournal) await copy.keep(this.id, number)
    else await copy.applyAtOnce(this.id, number)
    this.bytes += received.bytes
    this.#received = { passes: number, bytes: 0 }
  }
}
