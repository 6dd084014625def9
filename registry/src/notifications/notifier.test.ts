import assert from 'node:assert/strict'
import { emptyState, type NotificationState, type ReportedProblem } from './notification-state.ts'
import { Notifier } from './notifier.ts'

const second = 1_000
const minute = 60_000
const redis: ReportedProblem = { id: 'dead/redis', status: 'critical', title: 'redis does not answer', detail: '' }
const disk: ReportedProblem = { id: 'disk', status: 'warning', title: 'the disk is nearly full', detail: '' }

/** One agent that tells everything, with a clock that the test moves and a receiver that is there or not. */
class Teller {
  state: NotificationState = emptyState
  /** `minute: new dead/redis ×3`. */
  readonly told: string[] = []
  readonly ids: string[] = []
  isAway = false
  covered = new Set<string>()
  /** How far the wall clock is ahead. */
  clockAhead = 0
  #now = 0
  readonly #notifier = new Notifier({ node: 'host1', pause: () => minute, newId: () => `m${++this.#count}` })
  #count = 0

  /** Lets `duration` pass with these problems. */
  pass(duration: number, ...problems: ReportedProblem[]): void {
    for (const until = this.#now + duration; this.#now < until; this.#now += 5 * second) {
      const moment = { now: this.#now, wall: this.#now + this.clockAhead }
      this.#notifier.observe(moment, problems, (id) => this.covered.has(id))
      this.state = this.#notifier.next(moment, this.state) ?? this.state
      const message = this.#notifier.due(moment, this.state)
      if (message === undefined) continue
      this.ids.push(message.id)
      this.#notifier.sent(moment, message, !this.isAway)
      if (this.isAway) continue
      const news = message.news.map(
        ({ state, id, times, since, until }) =>
          `${state} ${id}${times > 1 ? ` ×${times}` : ''}${until === undefined ? '' : ` after ${(until - since) / second} s`}`,
      )
      this.told.push(news.join(', '))
    }
  }
}

describe('messages about problems', () => {
  it('say nothing of what is over within the pause', () => {
    const teller = new Teller()
    teller.pass(20 * second, redis)
    teller.pass(10 * minute)
    assert.deepEqual(teller.told, [])
    assert.deepEqual(teller.state, emptyState)
  })

  it('tell of a problem once, and of its end with how long it lasted', () => {
    const teller = new Teller()
    teller.pass(14 * minute, redis)
    assert.deepEqual(teller.told, ['new dead/redis'])
    teller.pass(10 * minute)
    assert.deepEqual(teller.told, ['new dead/redis', 'over dead/redis after 840 s'])
    assert.deepEqual(teller.state, emptyState)
  })

  it('say how long it lasted, also when the clock was put back meanwhile', () => {
    const teller = new Teller()
    teller.pass(14 * minute, redis)
    teller.clockAhead = -60 * minute
    teller.pass(10 * minute)
    assert.deepEqual(teller.told, ['new dead/redis', 'over dead/redis after 840 s'])
  })

  it('are one for what comes at about the same time', () => {
    const teller = new Teller()
    teller.pass(20 * second, redis)
    teller.pass(5 * minute, redis, disk)
    teller.pass(20 * second, disk)
    teller.pass(5 * minute)
    assert.deepEqual(teller.told, ['new dead/redis, new disk', 'over dead/redis after 320 s, over disk after 320 s'])
  })

  it('tell of what comes and goes as one problem, however short each time is', () => {
    const teller = new Teller()
    for (let at = 0; at < 30; at++) {
      teller.pass(20 * second, redis)
      teller.pass(30 * second)
    }
    assert.deepEqual(teller.told, ['new dead/redis ×4'])
    teller.pass(10 * minute)
    assert.equal(teller.told.length, 2)
    assert.match(teller.told[1] ?? '', /^over dead\/redis ×30 after/)
  })

  it('become rare where a problem returns again and again', () => {
    const teller = new Teller()
    for (let at = 0; at < 60; at++) {
      teller.pass(2 * minute, redis)
      teller.pass(2 * minute)
    }
    assert.ok(teller.told.length <= 5, `${teller.told.length} messages in four hours`)
    teller.pass(3 * 60 * minute)
    assert.match(teller.told.at(-1) ?? '', /^over/)
  })

  it('tell again of a problem that has become worse', () => {
    const teller = new Teller()
    teller.pass(5 * minute, disk)
    teller.pass(5 * minute, { ...disk, status: 'critical' })
    assert.deepEqual(teller.told, ['new disk', 'new disk'])
  })

  it('do not say that a problem is over while a greater one hides it', () => {
    const teller = new Teller()
    const lost = { ...redis, id: 'silent/hosts/host3' }
    teller.pass(5 * minute, redis)
    teller.covered.add(redis.id)
    teller.pass(10 * minute, lost)
    teller.covered.clear()
    teller.pass(5 * minute)
    assert.deepEqual(teller.told, [
      'new dead/redis',
      'new silent/hosts/host3',
      'over dead/redis after 900 s, over silent/hosts/host3 after 600 s',
    ])
  })

  it('do not say so either after the process that told of it has begun anew', () => {
    const former = new Teller()
    const lost = { ...redis, id: 'silent/hosts/host3' }
    former.pass(5 * minute, redis)
    const teller = new Teller()
    teller.state = former.state
    teller.covered.add(redis.id)
    teller.pass(10 * minute, lost)
    assert.deepEqual(teller.told, ['new silent/hosts/host3'])
    teller.covered.clear()
    teller.pass(5 * minute)
    assert.match(
      teller.told[1] ?? '',
      /^over silent\/hosts\/host3 .*, over dead\/redis|^over dead\/redis .*, over silent/,
    )
  })

  it('leave out a problem that was hidden behind another problem, and ends soon after it', () => {
    const teller = new Teller()
    teller.pass(5 * second, redis)
    teller.covered.add(redis.id)
    teller.pass(10 * minute, { ...redis, id: 'silent/hosts/host3' })
    teller.covered.clear()
    teller.pass(10 * second, redis)
    teller.pass(5 * minute)
    assert.deepEqual(teller.told, ['new silent/hosts/host3', 'over silent/hosts/host3 after 600 s'])
  })

  it('wait for a receiver that is away, with growing pauses, and lose nothing', () => {
    const teller = new Teller()
    teller.isAway = true
    teller.pass(5 * minute, redis)
    teller.pass(60 * minute, disk)
    teller.pass(60 * minute)
    assert.ok(teller.ids.length < 25, `${teller.ids.length} attempts in two hours`)
    assert.deepEqual([...new Set(teller.ids)], ['m1'])
    assert.equal(teller.state.messages.length, 2)
    teller.isAway = false
    teller.pass(15 * minute)
    assert.deepEqual(teller.told, ['new dead/redis', 'over dead/redis after 300 s, over disk after 3600 s'])
  })

  it('need a bounded room while they wait, and say how many found none', () => {
    const teller = new Teller()
    teller.isAway = true
    teller.pass(2 * minute, redis)
    const many = Array.from({ length: 100 }, (_, at) => ({ ...redis, id: `dead/service${at}` }))
    teller.pass(5 * minute, ...many)
    assert.equal(teller.state.messages.length, 2)
    const [, { news, more } = assert.fail()] = teller.state.messages
    assert.equal(news.length, 40)
    assert.equal(more, 61)
  })
})

describe('a receiver that asks to be left alone', () => {
  it('is, for ten minutes at most, and for no less than usual', () => {
    const notifier = new Notifier({ node: 'host1', pause: () => 0, newId: () => 'id' })
    const wait = (asked: number) =>
      notifier.sent({ now: 0, wall: 0 }, { id: 'id', at: 0, by: 'host1', news: [] }, false, asked)
    assert.deepEqual([90 * second, 86_400 * second, second].map(wait), [90 * second, 600 * second, 30 * second])
  })
})
