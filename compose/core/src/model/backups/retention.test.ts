import assert from 'node:assert/strict'
import { afterReading, certainAge, type UnseenTime } from '../../../../recovery/src/model/unseen-time.ts'
import { defaultKeepFor, inOrderOfArrival, type RetentionFacts, retentionOf } from './retention.ts'
import type { Snapshot } from './snapshots.ts'

const minute = 60_000
const hour = 60 * minute
const day = 24 * hour
const year = 365 * day
/** A Monday. */
const start = Date.parse('2027-01-04T12:00:00Z')
const dataWith = (id: string) => ({ data: { key: 'shop_data', id, isNew: true } })

/** One repository, whose clocks show the true time plus their errors. */
class History {
  snapshots: Snapshot[] = []
  time = start
  senderError = 0
  facts: Partial<RetentionFacts> = {}
  /** Of the next uploads. */
  tags: Partial<Snapshot> = {}
  readonly #trueTimes = new Map<string, number>()
  #receiverError = 0
  #unseen: UnseenTime = []

  /** The true ages, the oldest first. */
  get ages(): number[] {
    return this.snapshots.map(({ id }) => this.time - this.#trueTimes.get(id)!)
  }

  get retention() {
    const ageOf = (time: number) => certainAge(this.#unseen, time, this.time + this.#receiverError)
    return retentionOf(this.snapshots, { cluster: 'own', keepFor: defaultKeepFor, ageOf, ...this.facts })
  }

  setReceiverError(error: number): void {
    this.#unseen = afterReading(this.#unseen, this.time + this.#receiverError, this.time + error)
    this.#receiverError = error
  }

  upload(tags: Partial<Snapshot> = {}): Snapshot {
    const counter = this.#trueTimes.size + 1
    const snapshot = {
      ...{ id: `${counter}`, counter, epoch: 1, isNew: true, revision: 1, rootOwner: '0.0', sizes: {} },
      ...{ host: 'host1', cluster: 'own', data: dataWith('a') },
      ...{ at: this.time + this.senderError, arrivedAt: this.time + this.#receiverError },
      ...this.tags,
      ...tags,
    }
    this.#trueTimes.set(snapshot.id, this.time)
    this.snapshots.push(snapshot)
    return snapshot
  }

  thin(): void {
    const { expired } = this.retention
    this.snapshots = this.snapshots.filter((each) => !expired.includes(each))
  }

  /** Thins after each hour, or after each backup if these are rarer. */
  run(duration: number, interval = hour): this {
    for (const end = this.time + duration; this.time < end;) {
      this.time += interval
      this.upload()
      if (interval >= hour || this.time % hour === 0) this.thin()
    }
    return this
  }
}

const longestGap = (ages: number[]) => Math.max(...ages.slice(1).map((age, at) => ages[at]! - age))

describe('the retention of backups', () => {
  it('keeps all backups of the last hour, and then the first of each hour, day and week', () => {
    const history = new History().run(42 * day, 6 * hour).run(2 * day, 20 * minute)
    const times = history.snapshots.map(({ at }) => new Date(at).toISOString().slice(5, 16))
    assert.deepEqual(times.slice(0, 5), ['01-18T00:00', '01-25T00:00', '02-01T00:00', '02-08T00:00', '02-10T00:00'])
    assert.deepEqual(times.slice(10, 13), ['02-16T00:00', '02-16T12:00', '02-16T13:00'])
    assert.deepEqual(times.slice(-5), ['02-17T10:00', '02-17T11:00', '02-17T11:20', '02-17T11:40', '02-17T12:00'])
    assert.equal(times.length, 38)
  })

  for (const days of [1, 10, 30, 100])
    it(`always has a backup that is ${days} days old, and none that is much older`, () => {
      const history = new History()
      history.facts.keepFor = days * day
      history.run((days + 40) * day, 12 * hour)
      const period = days > 30 ? 31 : days > 7 ? 7 : 1
      for (let step = 0; step < 80; step++) {
        const [oldest = 0] = history.run(12 * hour, 12 * hour).ages
        assert.ok(oldest >= days * day && oldest <= (days + period) * day, `${oldest / day} days`)
      }
    })

  it('has a backup from shortly before any damage of the last month', () => {
    const history = new History().run(45 * day, 4 * hour)
    for (let step = 0; step < 14; step++) {
      const { ages } = history.run(12 * hour)
      for (const [noticed, lost] of [
        [3 * hour, hour],
        [3 * day, day],
        [21 * day, 7 * day],
        [30 * day, 7 * day],
      ] as const)
        assert.ok(ages.findLast((age) => age >= noticed)! - noticed <= lost, `${noticed / hour} hours`)
    }
  })

  it('thins the dense backups although no newer backup arrives', () => {
    const history = new History()
    for (let count = 0; count < 300; count++, history.time += 2 * minute) history.upload()
    history.time += 7 * day
    history.thin()
    assert.deepEqual(
      history.snapshots.map(({ counter }) => counter),
      [1, 298, 299, 300],
    )
  })

  it('keeps a week of days and a month of weeks through a long time without backups', () => {
    const history = new History().run(40 * day, 12 * hour)
    history.time += year
    const ages = history.run(3 * hour).ages.filter((age) => age > year)
    assert.equal(ages.filter((age) => age < year + 7 * day).length, 6)
    assert.ok(ages[0]! > year + 14 * day)
  })

  it('thins the backups of former data, but never deletes their last backup', () => {
    const history = new History().run(2 * day)
    const last = history.snapshots.at(-1)
    history.tags = { data: dataWith('b') }
    assert.equal(history.run(3 * day).snapshots.filter(({ data }) => data?.data?.id === 'a').length, 4)
    assert.deepEqual(
      history.run(120 * day, day).snapshots.filter(({ data }) => data?.data?.id === 'a'),
      [last],
    )
  })

  it('stays small with a handover each week', () => {
    const history = new History()
    for (let epoch = 1; epoch <= 20; epoch++) {
      history.tags = { epoch, host: `host${epoch % 2}` }
      history.run(7 * day, 3 * hour)
    }
    assert.ok(history.snapshots.length < 30, `${history.snapshots.length}`)
    assert.ok(history.ages[0]! < 37 * day)
  })

  it('keeps the last backup before a restore, and before a mount became disposable', () => {
    const history = new History().run(day)
    const beforeRestore = history.snapshots.at(-1)!
    history.tags = { epoch: 2 }
    const beforeMode = history.run(day).snapshots.at(-1)!
    history.tags = { epoch: 3, data: dataWith(''), disposable: ['data'] }
    assert.deepEqual(history.run(90 * day, day).snapshots.slice(0, 2), [beforeRestore, beforeMode])
  })

  it('keeps the last five backups before updates, the last verified backup, and those of other clusters', () => {
    const history = new History().run(hour)
    const foreign = history.upload({ cluster: 'other' })
    const verified = history.upload()
    history.facts.verifiedId = verified.id
    const beforeUpdates = Array.from({ length: 7 }, () => history.upload({ isBeforeUpdate: true }))
    const old = history.run(60 * day, day).snapshots.filter(({ at }) => at < start + day)
    assert.deepEqual(old, [foreign, verified, ...beforeUpdates.slice(2)])
  })

  it('keeps the highest counters, whatever their times', () => {
    const history = new History().run(3 * day)
    const misdated = history.upload({ at: start - year, arrivedAt: start + 90 * minute })
    assert.ok(!history.retention.expired.includes(misdated))
  })

  it('offers the dense backups to make room, but no daily or older backup, and not the newest three', () => {
    const history = new History().run(40 * day, 6 * hour).run(2 * day, 10 * minute)
    const { dense } = history.retention
    assert.deepEqual(
      dense.slice(0, 4).map(({ at }) => (history.time - at) / minute),
      [50, 40, 30, 24 * 60],
    )
    history.snapshots = history.snapshots.filter((each) => !dense.includes(each))
    assert.deepEqual(history.ages.slice(-5), [36 * hour, 12 * hour, 20 * minute, 10 * minute, 0])
    assert.equal(longestGap(history.ages.filter((age) => age < 8 * day)), day)
    assert.ok(history.ages[0]! >= 30 * day)
  })
})

describe('the retention of backups, with wrong times,', () => {
  const month = () => new History().run(40 * day, 6 * hour).run(day)
  const idsOf = ({ snapshots }: History) => snapshots.map(({ id }) => id)

  for (const [title, sender, receiver] of [
    ["the sender's clock jumps ahead", year, 0],
    ["the sender's clock jumps back", -year, 0],
    ["the receiver's clock jumps ahead", 0, year],
    ["the receiver's clock jumps back", 0, -year],
    ['both clocks jump ahead by a year', year, year],
    ['both clocks jump ahead by three days', 3 * day, 3 * day],
    ['both clocks jump back', -year, -year],
  ] as const)
    it(`deletes nothing early when ${title}, or when the clocks are corrected`, () => {
      const steady = month()
      const jumping = month()
      const earlier = idsOf(steady)
      for (const factor of [1, 0]) {
        jumping.senderError = factor * sender
        jumping.setReceiverError(factor * receiver)
        const kept = idsOf(jumping.run(5 * hour))
        const missing = idsOf(steady.run(5 * hour)).filter((id) => earlier.includes(id) && !kept.includes(id))
        assert.deepEqual(missing, [])
      }
      assert.ok(jumping.run(80 * day, 12 * hour).snapshots.length < 60, 'the thinning has stopped')
      assert.ok(jumping.ages.some((age) => age >= 30 * day && age < 38 * day))
    })

  it("keeps a backup of each true day while the receiver's clock repeats three days", () => {
    const history = month()
    history.setReceiverError(-3 * day)
    assert.equal(longestGap(history.run(4 * day).ages.filter((age) => age < 7 * day)), day)
  })

  it('thins the backups that arrived while the clock of the receiver was ahead', () => {
    const history = month()
    history.setReceiverError(10 * year)
    history.run(2 * day, 20 * minute).setReceiverError(0)
    const last = history.run(45 * day, 12 * hour).snapshots.at(-1)
    assert.ok(history.ages[0]! < 40 * day)
    assert.equal(history.snapshots.filter(({ arrivedAt }) => arrivedAt! > history.time).length, 0)
    assert.equal(inOrderOfArrival(history.snapshots, (time) => history.time - time).at(-1), last)
  })

  it('lets no sender claim afterwards that former data has passed to another host', () => {
    const history = new History().run(day)
    const last = history.snapshots.at(-1)!
    history.tags = { epoch: 2, data: dataWith('b') }
    history.run(day).upload({ epoch: 1, host: 'other', data: { other: dataWith('a').data } })
    assert.ok(history.run(60 * day, day).snapshots.includes(last))
  })

  it('lets no sender displace its history with false dates and counters', () => {
    const honest = month()
    const lying = month()
    for (let hours = 0; hours < 40 * 24; hours += 6) lying.upload({ at: lying.time - hours * hour - 1000 })
    lying.upload({ at: lying.time + year, epoch: 99 })
    const earlier = idsOf(honest)
    const kept = idsOf(lying.run(25 * hour))
    assert.deepEqual(
      idsOf(honest.run(25 * hour)).filter((id) => earlier.includes(id) && !kept.includes(id)),
      [],
    )
  })

  it('lets no sender displace the last backup of former data', () => {
    const history = new History().run(day)
    const last = history.snapshots.at(-1)!
    history.tags = { data: dataWith('b') }
    history.run(day).upload({ data: dataWith('a') })
    assert.ok(history.run(60 * day, day).snapshots.includes(last))
  })

  it('lets no copied history displace the backups that were there before', () => {
    const history = month()
    const earlier = idsOf(history)
    const forged = history.snapshots.map(({ at }) => ({ at, arrivedAt: at, counter: 0 }))
    history.snapshots.reverse()
    history.facts.imports = [forged.map((tags) => history.upload(tags).id)]
    history.thin()
    assert.deepEqual(
      earlier.filter((id) => !idsOf(history).includes(id)),
      [],
    )
  })

  it('keeps the history after a copy of the repository has lost the times of its files', () => {
    const history = month()
    const before = idsOf(history)
    history.snapshots = history.snapshots.map((each) => ({ ...each, arrivedAt: history.time - 2 * hour }))
    history.thin()
    assert.deepEqual(idsOf(history), before)
  })
})

describe('the certain age', () => {
  it('leaves out a jump, and the time in which the process was not running', () => {
    const unseen = afterReading(afterReading([], 10 * hour, 15 * hour), 20 * hour, 100 * hour)
    assert.equal(certainAge(unseen, 0, 101 * hour), 16 * hour)
    assert.equal(certainAge(unseen, 50 * hour, 101 * hour), hour)
    assert.equal(certainAge(unseen, 102 * hour, 101 * hour), -hour)
  })

  it('advances again after the correction of a clock that was ahead', () => {
    const corrected = afterReading(afterReading([], 10 * hour, year), year + hour, 11 * hour)
    assert.equal(certainAge(corrected, 0, 14 * hour), 13 * hour)
  })

  it('needs limited room after any number of restarts', () => {
    let unseen: UnseenTime = []
    for (let days = 1; days <= 300; days++) unseen = afterReading(unseen, days * day, days * day + hour)
    assert.equal(unseen.length, 200)
    assert.equal(certainAge(unseen, 290 * day, 301 * day), 11 * 23 * hour)
  })
})
