/**
 * The passes of the unconfirmed round that the standby has not received yet. They outlast the connection and the failure of a round, so that
 * the next round continues with the very next byte.
 */
import type { RecoveryContext } from '../host/context.ts'
import { passSize } from '../trees/pass-writer.ts'
import { noNeed, type RoomNeed, sumOfNeeds } from '../trees/room-need.ts'
import type { MirrorConnection } from './mirror-connection.ts'
import type { ReceivedChanges } from './round-protocol.ts'
import { Spool, type Spooled } from './spool.ts'

interface Pass {
  part: number
  changes: Spooled
  /** What the standby must have for each part before it receives this pass. */
  needs: RoomNeed[]
  /** Set once the pass is on the present connection. Resolves with the standby's refusal. */
  reply?: Promise<string | undefined> | undefined
}

export class NoRoomOnStandby extends Error {
  /** Set if the refusal has ended the round: what all of its passes would have needed. */
  readonly roundNeeds: RoomNeed[] | undefined

  constructor(message: string, roundNeeds?: RoomNeed[]) {
    super(message)
    this.roundNeeds = roundNeeds
  }
}

/** The owner prepares a pass while the pass before travels, and the standby stores a third pass. All three fit in the spool's memory. */
const windowSize = 2.5 * passSize

export class Outbox {
  /** The bytes of the passes that wait. */
  waiting = 0
  /** The bytes that the standby has received in all rounds. */
  delivered = 0
  readonly #spool: Spool
  #passes: Pass[] = []
  #received: ReceivedChanges = { passes: 0, bytes: 0 }
  /** Whether the standby applies the passes only after the round. */
  #hasJournal = false
  /** Whether an earlier connection has left passes of this round. */
  #isResumed = false
  /** By part: the sum of the round's passes, and the size of the largest pass. */
  #totals: { need: RoomNeed; largest: number }[] = []

  constructor(context: RecoveryContext) {
    this.#spool = new Spool(context)
  }

  /** Forgets all passes. */
  clear(): void {
    this.#spool.clear()
    this.#passes = []
    this.#received = { passes: 0, bytes: 0 }
    this.#totals = []
    this.#isResumed = false
    this.waiting = 0
  }

  begin(partCount: number, hasJournal: boolean): void {
    this.clear()
    this.#hasJournal = hasJournal
    this.#totals = Array.from({ length: partCount }, () => ({ need: noNeed, largest: 0 }))
  }

  /** For a new connection. @returns false if the standby has lost passes */
  resume(received: ReceivedChanges): boolean {
    const count = received.passes - this.#received.passes
    if (count < 0 || count > this.#passes.length) return false
    for (let at = 0; at < count; at++) this.#acknowledge()
    for (const pass of this.#passes) pass.reply = undefined
    this.delivered += Math.max(0, received.bytes - this.#received.bytes)
    this.#received = received
    this.#isResumed = received.passes + this.#passes.length > 0
    return true
  }

  /** Waits for no network, and so may be called during a pause. */
  add(part: number, chunks: readonly Buffer[], need: RoomNeed): void {
    const changes = this.#spool.add(chunks, need.bytes)
    const before = this.#totals[part] ?? { need: noNeed, largest: 0 }
    this.#totals[part] = { need: sumOfNeeds(before.need, need), largest: Math.max(before.largest, need.bytes) }
    this.#passes.push({ part, changes, needs: this.#needsWith(part, need) })
    this.waiting += changes.length
  }

  /** Resolves when another pass may be added. */
  sendMost(connection: MirrorConnection): Promise<void> {
    return this.#send(connection, windowSize)
  }

  /** Resolves when the standby has all passes. */
  async sendAll(connection: MirrorConnection): Promise<void> {
    if (this.waiting > windowSize && this.#passes.every(({ reply }) => reply === undefined)) {
      const needs = this.remainingNeeds
      for (const { part, changes } of this.#passes) needs[part] = withBytes(needs[part] as RoomNeed, changes.length)
      const refusal = await connection.askForRoom(needs)
      if (refusal !== undefined) throw this.#refused(refusal)
    }
    await this.#send(connection, 0)
  }

  /**
   * Asks before much data travels. A refusal ends the round only if its journal is from an earlier connection, and so may have outdated passes.
   * @param growth what the next passes of the part will probably add
   */
  async requireRoom(connection: MirrorConnection, part: number, growth: RoomNeed): Promise<void> {
    const { bytes, entries, freedBytes, freedEntries } = growth
    // Without a journal, the deletions take effect first.
    const net = this.#hasJournal
      ? growth
      : { ...growth, bytes: Math.max(0, bytes - freedBytes), entries: Math.max(0, entries - freedEntries) }
    const needs = this.remainingNeeds
    const need = sumOfNeeds(needs[part] as RoomNeed, { ...net, pieces: net.entries })
    const refusal = await connection.askForRoom(needs.with(part, withBytes(need, Math.min(net.bytes, passSize))))
    if (refusal === undefined) return
    if (!this.#hasJournal || !this.#isResumed) throw new NoRoomOnStandby(refusal)
    const roundNeeds = this.#roundNeeds
    throw new NoRoomOnStandby(refusal, roundNeeds.with(part, sumOfNeeds(roundNeeds[part] as RoomNeed, growth)))
  }

  /**
   * What the standby needs beside its journal in order to apply the passes so far. It deletes each pass after applying it, so the content
   * of only one pass is on its disk twice.
   */
  get remainingNeeds(): RoomNeed[] {
    return this.#totals.map(({ need, largest }) => (this.#hasJournal ? { ...need, bytes: largest } : noNeed))
  }

  #needsWith(part: number, need: RoomNeed): RoomNeed[] {
    const needs = this.remainingNeeds
    return needs.with(part, withBytes(this.#hasJournal ? (needs[part] as RoomNeed) : need, need.bytes))
  }

  /** @param waitingMax in bytes */
  async #send(connection: MirrorConnection, waitingMax: number): Promise<void> {
    for (;;) {
      let onTheWay = 0
      for (const pass of this.#passes) {
        if (onTheWay >= windowSize) break
        const { part, changes, needs } = pass
        const offset = pass === this.#passes[0] ? this.#received.bytes : 0
        pass.reply ??= connection.sendPass(part, this.#spool.read(changes), { offset, needs })
        onTheWay += changes.length
      }
      if (this.waiting <= waitingMax) return
      const refusal = await this.#passes[0]?.reply
      if (refusal !== undefined) throw this.#refused(refusal)
      this.#acknowledge()
    }
  }

  #acknowledge(): void {
    const { changes } = this.#passes.shift() as Pass
    this.#spool.release(changes)
    this.waiting -= changes.length
    this.delivered += changes.length - this.#received.bytes
    this.#received = { passes: this.#received.passes + 1, bytes: 0 }
  }

  get #roundNeeds(): RoomNeed[] {
    return this.#totals.map(({ need, largest }) => withBytes(need, largest))
  }

  #refused(refusal: string): NoRoomOnStandby {
    // An incomplete mirror keeps the passes that it has received.
    return new NoRoomOnStandby(refusal, this.#hasJournal ? this.#roundNeeds : (this.#passes[0]?.needs ?? []))
  }
}

const withBytes = (need: RoomNeed, bytes: number): RoomNeed => ({ ...need, bytes: need.bytes + bytes })
