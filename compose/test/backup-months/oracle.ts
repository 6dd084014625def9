/**
 * The rules for the history of one project. The oracle knows the true time of each arrival, and imports nothing of the product.
 * Each arrival creates promises, which say until when that backup must stay.
 */
import assert from 'node:assert/strict'
import { day, hour, timeText, week } from './time.ts'

export interface Arrival {
  /** The ID of the first snapshot, which its copies also name. */
  id: string
  /** The true time. */
  at: number
  isClockRight: boolean
  isHonest: boolean
  isBeforeUpdate: boolean
  /** Changes when the data is replaced, or passes to another host. */
  epoch: number
}

interface Promised {
  rule: string
  /** One of these must stay. The periods of a wrong clock begin at other times, so an earlier backup may stand in. */
  candidates: Arrival[]
  until: number
  /** Whether the backup may go to make room. */
  isDense: boolean
}

interface Period {
  name: string
  length: number
  numberOf(time: number): number
  /** How long the first backup of each period stays. */
  span(keepFor: number): number
}

const periods: Period[] = [
  { name: 'hour', length: hour, numberOf: (time) => Math.floor(time / hour), span: () => day },
  { name: 'day', length: day, numberOf: (time) => Math.floor(time / day), span: (keepFor) => Math.min(keepFor, week) },
  {
    name: 'week',
    length: week,
    numberOf: (time) => Math.floor(time / day) - ((new Date(time).getUTCDay() + 6) % 7),
    span: (keepFor) => (keepFor > week ? Math.min(keepFor, 30 * day) : 0),
  },
  {
    name: 'month',
    length: 31 * day,
    numberOf: (time) => new Date(time).getUTCFullYear() * 12 + new Date(time).getUTCMonth(),
    span: (keepFor) => (keepFor > 30 * day ? keepFor : 0),
  },
]
const keptUpdates = 5
const newestCount = 3

export class Oracle {
  readonly #keepFor: number
  readonly #arrivals: Arrival[] = []
  readonly #byId = new Map<string, Arrival>()
  readonly #updates: Arrival[] = []
  #promises: Promised[] = []
  #verified: Arrival | undefined
  #wrongClockAt = -Infinity
  #hasLied = false

  constructor(keepFor: number) {
    this.#keepFor = keepFor
  }

  get hasLied(): boolean {
    return this.#hasLied
  }

  get newest(): Arrival | undefined {
    return this.#arrivals.at(-1)
  }

  /** Call for each backup of this cluster that a receiver has stored. */
  arrive(arrival: Arrival): void {
    const { at } = arrival
    const previous = this.newest
    this.#arrivals.push(arrival)
    this.#byId.set(arrival.id, arrival)
    this.#hasLied ||= !arrival.isHonest
    if (!arrival.isClockRight) this.#wrongClockAt = at
    if (arrival.isBeforeUpdate) this.#updates.push(arrival)
    this.#promises.push({ rule: 'a backup of the last hour', candidates: [arrival], until: at + hour, isDense: true })
    for (const { name, length, numberOf, span } of periods) {
      if (previous && numberOf(previous.at) === numberOf(at)) continue
      const candidates = arrival.isClockRight && at - this.#wrongClockAt > length ? [arrival] : this.#since(at - length)
      const until = (candidates[0] as Arrival).at + span(this.#keepFor)
      this.#promises.push({ rule: `the first backup of its ${name}`, candidates, until, isDense: name === 'hour' })
    }
  }

  /** Call when other data replaces the project's data. An earlier lie may already have claimed that the data has ended. */
  replaceData(): void {
    const last = this.newest
    if (last && !this.#hasLied)
      this.#promises.push({
        rule: 'the last backup of former data',
        candidates: [last],
        until: Infinity,
        isDense: false,
      })
  }

  /** Call when the receiver has verified these snapshots. */
  verify(ids: readonly string[]): void {
    this.#verified = this.#known(ids).at(-1)
  }

  /**
   * @param ids the snapshots on all hosts
   * @returns the rules that hold, and the first missing backup that may have gone to make room
   */
  check(ids: ReadonlySet<string>, now: number): { rules: Set<string>; thinned: string | undefined } {
    const rules = new Set<string>()
    let thinned: string | undefined
    this.#promises = this.#promises.filter(({ until }) => now < until)
    for (const { rule, candidates, isDense } of [...this.#promises, ...this.#standingPromises()]) {
      if (candidates.some(({ id }) => ids.has(id))) rules.add(rule)
      else {
        const text = `${rule} is missing: ${candidates.map(({ id }) => id)} from ${timeText(candidates.at(-1)!.at)}`
        assert.ok(isDense, text)
        thinned ??= text
      }
    }
    if (now - (this.#arrivals[0]?.at ?? now) >= this.#keepFor) {
      const reach = now - (this.oldestOf(ids) ?? now)
      assert.ok(reach >= this.#keepFor, `the backups reach back ${reach / day} days; expected ${this.#keepFor / day}`)
      rules.add('the reach')
    }
    return { rules, thinned }
  }

  /** The true time of the oldest of these backups. */
  oldestOf(ids: Iterable<string>): number | undefined {
    return this.#known(ids)[0]?.at
  }

  /**
   * Limits the backups that a daily thinning has had time to remove.
   * @param extraClocks how many further clocks may have given times, each of which has its own periods
   */
  checkLimit(ids: ReadonlySet<string>, now: number, extraClocks: number): void {
    const lasts = new Set(this.#arrivals.filter(({ epoch }, at) => epoch !== this.#arrivals[at + 1]?.epoch))
    const special = new Set(this.#standingPromises().flatMap(({ candidates }) => candidates))
    const old = this.#known(ids).filter((each) => now - each.at > 3 * day && !lasts.has(each) && !special.has(each))
    const firsts = periods
      .slice(1)
      .map(({ length, span }) => (span(this.#keepFor) > 0 ? Math.ceil(span(this.#keepFor) / length) + 2 : 0))
      .reduce((sum, each) => sum + each)
    const limit = firsts * (1 + extraClocks)
    assert.ok(
      old.length <= limit,
      `${old.length} old backups remain; expected at most ${limit}: ${old.map(({ id }) => id)}`,
    )
  }

  #standingPromises(): Promised[] {
    const promise = (rule: string) => (arrival: Arrival) => ({
      rule,
      candidates: [arrival],
      until: Infinity,
      isDense: false,
    })
    // If both the sender and the receiver's clock have been wrong, nobody can know the order.
    if (this.#hasLied && this.#wrongClockAt > 0) return []
    return [
      ...this.#arrivals.slice(-newestCount).map(promise('one of the newest three backups')),
      ...(this.#verified ? [this.#verified] : []).map(promise('the last verified backup')),
      // A sender may call any backup a backup before an update.
      ...(this.#hasLied ? [] : this.#updates.slice(-keptUpdates)).map(promise('a backup before an update')),
    ]
  }

  /** The oldest first. */
  #known(ids: Iterable<string>): Arrival[] {
    return [...ids].flatMap((id) => this.#byId.get(id) ?? []).sort((one, other) => one.at - other.at)
  }

  #since(time: number): Arrival[] {
    return this.#arrivals.slice(this.#arrivals.findLastIndex(({ at }) => at < time) + 1)
  }
}
