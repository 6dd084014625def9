/**
 * Messages while leaders change at the worst moments. Agents share one state, of which a leader that was replaced without noticing sees an
 * old copy; its writes fail, and what it sends arrives. In most runs one of the agents has no receiver.
 */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { Random } from '../io/random.ts'
import { emptyState, type NotificationMessage, type NotificationState } from './notification-state.ts'
import { Notifier } from './notifier.ts'

const second = 1_000
const pause = 30 * second

class Cluster {
  readonly random: Random
  state: NotificationState = emptyState
  now = 0
  leader = 0
  /** Believes to lead, with the state as it was when it did. */
  deposed: { agent: number; state: NotificationState } | undefined
  readonly received: NotificationMessage[] = []
  #ids = 0
  /** Has no receiver. */
  readonly mute: number
  readonly #agents = [0, 1, 2].map((agent) => this.#notifier(agent))

  constructor(seed: number) {
    this.random = new Random(seed)
    this.mute = seed % 4
  }

  step(present: readonly string[]): void {
    this.now += 2 * second
    const problems = present.map((id) => ({ id, status: 'critical' as const, title: id, detail: '' }))
    for (const agent of this.#agents) agent.observe(this.#moment, problems, () => false)
    if (this.random.chance(0.05)) this.#elect()
    // A process that begins anew knows only what is in the state.
    if (this.random.chance(0.02)) {
      const again = this.random.between(0, 2)
      this.#agents[again] = this.#notifier(again)
    }
    if (this.deposed !== undefined) this.#act(this.deposed.agent, this.deposed.state, () => {})
    for (const agent of this.#agents.keys()) {
      // It may be lost on the way.
      this.#act(agent, this.state, (next) => {
        if (this.random.chance(0.8)) this.state = next
      })
    }
  }

  get #moment() {
    return { now: this.now, wall: this.now }
  }

  #notifier(agent: number): Notifier {
    return new Notifier({ node: `host${agent}`, pause: () => pause, newId: () => `m${++this.#ids}` })
  }

  #elect(): void {
    this.deposed = this.random.chance(0.5) ? { agent: this.leader, state: this.state } : undefined
    this.leader = (this.leader + this.random.between(1, 2)) % 3
  }

  #act(agent: number, state: NotificationState, write: (next: NotificationState) => void): void {
    if (agent === this.mute) return
    const notifier = this.#agents[agent] as Notifier
    const turn = { delay: ((agent - this.leader + 3) % 3) * 2 * pause, first: `host${this.leader}` }
    const next = notifier.next(this.#moment, state, turn)
    if (next !== undefined) {
      write(next)
      return
    }
    const message = notifier.due(this.#moment, state, turn)
    if (message === undefined) return
    const arrives = this.random.chance(0.7)
    if (arrives) this.received.push(message)
    // The answer may be lost.
    notifier.sent(this.#moment, message, arrives && this.random.chance(0.8))
  }
}

describe('messages while leaders change', () => {
  it('arrive at least once, with one id however often they are sent, and in order', () => {
    let repeated = 0
    for (let seed = 1; seed <= byEffort(50, 200); seed++) {
      const cluster = new Cluster(seed)
      const expected: string[] = []
      for (const id of ['host3', 'redis', 'host3']) {
        for (let at = 0; at < 200; at++) cluster.step([id])
        for (let at = 0; at < 300; at++) cluster.step([])
        expected.push(`new ${id}`, `over ${id}`)
      }
      for (let at = 0; at < 1_000; at++) cluster.step([])
      const contents = new Map<string, string>()
      for (const { id, news } of cluster.received) {
        const text = JSON.stringify(news)
        assert.equal(contents.get(id) ?? text, text, `seed ${seed}: two messages have the id ${id}`)
        if (contents.has(id)) repeated++
        contents.set(id, text)
      }
      const reported = [...contents.values()].flatMap((text) =>
        (JSON.parse(text) as NotificationMessage['news']).map(({ state, id }) => `${state} ${id}`),
      )
      // A problem that ends before its first message could be sent is reported only as over.
      const missed = expected.filter(
        (each) => !reported.includes(each) && !reported.includes(each.replace('new', 'over')),
      )
      assert.deepEqual(missed, [], `seed ${seed}`)
      const once = reported.filter((each) => each.endsWith('redis'))
      assert.ok(once.length <= 2, `seed ${seed}: ${reported}`)
      const order = [...contents.keys()].map((id) => Number(id.slice(1)))
      assert.deepEqual(
        order,
        order.toSorted((a, b) => a - b),
        `seed ${seed}`,
      )
      assert.deepEqual(cluster.state, emptyState, `seed ${seed}`)
    }
    assert.ok(repeated > 100, 'hardly anything was sent twice')
  })
})

describe('agents with another one before them that tells nothing', () => {
  it('take over after their patience, which counts once', () => {
    const sentAt: number[] = []
    const notifier = new Notifier({ node: 'host2', pause: () => pause, newId: () => `m${sentAt.length}` })
    const turn = { delay: 60 * second, first: 'host0' }
    let state: NotificationState = emptyState
    for (let now = 0; now < 600 * second; now += 2 * second) {
      const moment = { now, wall: now }
      const isThere = now < 300 * second
      notifier.observe(moment, isThere ? [{ id: 'x', status: 'critical', title: 'x', detail: '' }] : [], () => false)
      state = notifier.next(moment, state, turn) ?? state
      const message = notifier.due(moment, state, turn)
      if (message === undefined) continue
      notifier.sent(moment, message, true)
      sentAt.push(now)
    }
    // An agent reports the end of the problems that it has reported.
    assert.deepEqual(sentAt, [pause + 60 * second, 300 * second + pause])
  })
})

describe('agents that do not see the same', () => {
  /** The messages of two agents in ten hours; the first one leads. */
  function tellings(seen: readonly [string[], string[]]): string[] {
    const agents = [0, 1].map(
      (agent) => new Notifier({ node: `host${agent}`, pause: () => pause, newId: () => `m${agent}` }),
    )
    let state: NotificationState = emptyState
    const reported: string[] = []
    for (let now = 0; now < 36_000 * second; now += 2 * second) {
      for (const [at, notifier] of agents.entries()) {
        const moment = { now, wall: now }
        const problems = (seen[at] ?? []).map((id) => ({ id, status: 'critical' as const, title: id, detail: '' }))
        notifier.observe(moment, problems, () => false)
        const next = notifier.next(moment, state, { delay: at * 2 * pause, first: 'host0' })
        if (next === undefined) continue
        reported.push(...next.messages.flatMap(({ news }) => news.map(({ state, id }) => `host${at}: ${state} ${id}`)))
        state = { ...next, messages: [] }
      }
    }
    return reported
  }

  it('do not contradict each other for ever', () => {
    assert.deepEqual(tellings([['x'], []]), ['host0: new x'])
    assert.deepEqual(tellings([[], ['x']]), ['host1: new x', 'host0: over x'])
  })
})
