import assert from 'node:assert/strict'
import { session, sessionUuid } from '../../../test/store/samples.ts'
import type { Session, Term } from '../../model.ts'
import type { LockDelay } from '../../store/kv/locks.ts'
import { SessionTimers } from './session-timers.ts'

const one = sessionUuid(1)
const two = sessionUuid(2)

/** A clock, ticked every 100 ms, and what it found to be over. */
class Ticked {
  readonly clock = new SessionTimers()
  now = 5000
  term: Term | undefined = 1
  sessions: Session[] = []
  lockDelays: LockDelay[] = []
  readonly over: { at: number; what: string }[] = []

  constructor() {
    this.tick(0)
  }

  add(number: number, lasts: number): void {
    this.sessions.push({ ...session(number, { lasts }), createIndex: number, modifyIndex: number })
    this.clock.changed()
  }

  end(id: string): void {
    this.sessions = this.sessions.filter((each) => each.id !== id)
    this.clock.changed()
    this.clock.expiryWritten(id)
  }

  tick(gap: number): void {
    this.now += gap
    const due = this.clock.tick(this.now, this.term, () => this)
    for (const id of due.sessions) this.over.push({ at: this.now, what: id })
    for (const { key, index } of due.delays) this.over.push({ at: this.now, what: `${key} ${index}` })
  }

  until(moment: number): void {
    while (this.now < moment) this.tick(Math.min(100, moment - this.now))
  }
}

describe('session timers', () => {
  it('expire each session once, after twice its TTL', () => {
    const ticked = new Ticked()
    ticked.add(1, 10_000)
    ticked.add(2, 0)
    ticked.until(60_000)
    assert.deepEqual(ticked.over, [{ at: 25_100, what: one }])
  })

  it('restart when the session is renewed', () => {
    const ticked = new Ticked()
    ticked.add(1, 10_000)
    ticked.until(24_900)
    ticked.clock.renew(one)
    ticked.clock.renew(two)
    ticked.until(44_800)
    assert.deepEqual(ticked.over, [])
    ticked.until(45_000)
    assert.deepEqual(ticked.over, [{ at: 44_900, what: one }])
  })

  it('restart with every term, and expire nothing while this server is not the leader', () => {
    const ticked = new Ticked()
    ticked.add(1, 10_000)
    ticked.until(24_000)
    ticked.term = undefined
    ticked.until(90_000)
    ticked.term = 3
    ticked.until(109_900)
    assert.deepEqual(ticked.over, [])
    ticked.term = 5
    ticked.until(129_900)
    assert.deepEqual(ticked.over, [])
    ticked.until(130_100)
    assert.equal(ticked.over.length, 1)
  })

  it('count a long gap between ticks as half a second, so that a stall expires nothing', () => {
    const ticked = new Ticked()
    ticked.add(1, 10_000)
    ticked.until(10_000)
    ticked.tick(60_000)
    assert.deepEqual(ticked.over, [])
    ticked.clock.renew(one)
    ticked.until(89_900)
    assert.deepEqual(ticked.over, [])
    ticked.until(90_100)
    assert.equal(ticked.over.length, 1)
  })

  it('ignore a clock that steps back', () => {
    const ticked = new Ticked()
    ticked.add(1, 10_000)
    ticked.until(10_000)
    ticked.tick(-8000)
    ticked.until(17_000)
    assert.deepEqual(ticked.over, [])
    ticked.until(17_300)
    assert.equal(ticked.over.length, 1)
  })

  it('are due again after a second when the expiry could not be written, unless the session was renewed', () => {
    const ticked = new Ticked()
    ticked.add(1, 10_000)
    ticked.add(2, 10_000)
    ticked.until(25_100)
    assert.equal(ticked.over.length, 2)
    ticked.until(30_000)
    assert.equal(ticked.over.length, 2)
    ticked.clock.expiryWritten(one)
    ticked.clock.expiryWritten(two)
    ticked.clock.renew(two)
    ticked.until(40_000)
    assert.deepEqual(ticked.over.slice(2), [{ at: 31_000, what: one }])
  })

  it('limit the number of expiries that are being written', () => {
    const ticked = new Ticked()
    for (let number = 0; number < 1000; number++) ticked.add(number, 10_000)
    ticked.until(26_000)
    assert.equal(ticked.over.length, 256)
    for (const { what } of [...ticked.over]) ticked.end(what)
    ticked.tick(100)
    assert.equal(ticked.over.length, 512)
  })

  it('end lock-delays after their time in this term, and a new one after its own', () => {
    const ticked = new Ticked()
    ticked.lockDelays = [{ key: 'a', index: 7, lasts: 2e9 }]
    ticked.clock.changed()
    ticked.until(6000)
    ticked.lockDelays = [
      { key: 'a', index: 9, lasts: 2e9 },
      { key: 'b', index: 8, lasts: 1e9 },
    ]
    ticked.clock.changed()
    ticked.until(8000)
    assert.deepEqual(ticked.over, [{ at: 7100, what: 'b 8' }])
    ticked.term = 2
    ticked.until(9900)
    assert.deepEqual(ticked.over.slice(1), [{ at: 9100, what: 'b 8' }])
    ticked.lockDelays = ticked.lockDelays.slice(0, 1)
    ticked.clock.changed()
    ticked.until(10_500)
    assert.deepEqual(ticked.over.slice(2), [{ at: 10_100, what: 'a 9' }])
  })

  it('count a lock-delay from the change that began it, and never end it early', () => {
    const ticked = new Ticked()
    ticked.lockDelays = [{ key: 'a', index: 7, lasts: 0.25e9 }]
    ticked.clock.changed(5040)
    ticked.until(6000)
    assert.deepEqual(ticked.over, [{ at: 5300, what: 'a 7' }])
    // The earlier of two counts from the later one, for nobody knows which of them was which.
    ticked.lockDelays = [{ key: 'b', index: 8, lasts: 0.25e9 }]
    ticked.clock.changed(6010)
    ticked.clock.changed(6090)
    ticked.until(7000)
    assert.deepEqual(ticked.over.slice(1), [{ at: 6400, what: 'b 8' }])
  })
})
