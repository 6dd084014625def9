/** The schedule of an owner, with a worker whose rounds take simulated time. `test/mirrors.test.ts` runs real rounds. */
import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import type { MirrorMethod } from 'registry/ownership'
import type { RoundOutcome } from '../mirror/mirror-sender.ts'
import { BackgroundSteps } from './background-steps.ts'
import { type RoundTarget, UnitRounds } from './unit-rounds.ts'

const second = 1000
const target: RoundTarget = { epoch: 1, swaps: 0, standby: { name: 'host2', address: '' } }

interface SampleRound {
  duration: number
  pause: number
  cost: number | undefined
  /** The time from the moment to the confirmation. */
  age: number
}

const usual: SampleRound = { duration: 0, pause: 4, cost: 15, age: 0 }
const firstCopy: SampleRound = { duration: 120 * second, pause: 2 * second, cost: undefined, age: 20 * second }

class Owner {
  now = 0
  method: MirrorMethod = { kind: 'tracking' }
  hasChanges = true
  isFailing = false
  /** The rounds after these are like `routine`. */
  upcoming: SampleRound[] = []
  routine = usual
  /** When the rounds have begun. */
  starts: number[] = []
  /** Each change of the published loss, in seconds. */
  losses: number[] = []
  readonly rounds: UnitRounds
  #running: { endsAt: number; end: () => void } | undefined

  constructor(mirrorInterval?: number) {
    const context = { clock: () => this.now, now: () => this.now, log: () => {} } as never
    const worker: Record<string, () => unknown> = {
      sendRound: () => this.#sendRound(),
      mayHaveChanges: () => this.hasChanges,
      roundProgress: () => ({ waiting: 0, delivered: 0 }),
      cancelRound: () => {},
    }
    const callWorker = (async (name: string) => worker[name]!()) as never
    const services = { callWorker, steps: new BackgroundSteps(context, 'shop'), roundCosts: new Map() }
    const plan = { project: 'shop', service: '_data', data: { lossMax: 900 * second }, unit: { mirrorInterval } }
    this.rounds = new UnitRounds(context, services, plan as never)
  }

  /** The different times between the beginnings of two rounds, in seconds. */
  get intervals(): number[] {
    return [...new Set(this.starts.slice(1).map((start, index) => (start - this.starts[index]!) / second))]
  }

  async pass(seconds: number): Promise<void> {
    for (const end = this.now + seconds * second; this.now < end; this.now += 250) {
      if (this.#running && this.now >= this.#running.endsAt) this.#running.end()
      await setImmediate()
      this.rounds.follow(target)
      await setImmediate()
      const loss = (this.rounds.state?.loss ?? 0) / second
      if (loss > 0 && loss !== this.losses.at(-1)) this.losses.push(loss)
    }
  }

  /** Passes the time, and forgets what has happened in it. */
  async skip(seconds: number): Promise<void> {
    await this.pass(seconds)
    this.starts = []
    this.losses = []
  }

  async #sendRound(): Promise<RoundOutcome> {
    const { duration, pause, cost, age } = this.upcoming.shift() ?? this.routine
    this.starts.push(this.now)
    if (this.isFailing) return { pause: 0, problem: { kind: 'failing', text: 'the disk is full' } }
    if (duration > 0)
      await new Promise<void>((end) => {
        this.#running = { endsAt: this.now + duration, end }
      })
    return { confirmed: { id: `${this.now}`, age }, pause, cost, method: this.method }
  }
}

describe('the rounds of an owner', () => {
  let owner: Owner
  beforeEach(() => {
    owner = new Owner()
  })

  it('follow each other every second with tracking, and publish one loss', async () => {
    await owner.pass(120)
    assert.deepEqual(owner.intervals, [1])
    assert.deepEqual(owner.losses, [2])
    assert.deepEqual(owner.rounds.state?.method, { kind: 'tracking' })
  })

  it('follow each other every ten seconds without tracking, even without changes', async () => {
    owner.method = { kind: 'reading', reason: 'the data is on XFS' }
    owner.hasChanges = false
    await owner.pass(120)
    assert.deepEqual(owner.intervals, [10])
    assert.deepEqual(owner.losses, [15])
    assert.deepEqual(owner.rounds.state?.method, owner.method)
  })

  it('follow mirror-interval', async () => {
    owner = new Owner(4 * second)
    await owner.pass(30)
    assert.deepEqual(owner.intervals, [4])
  })

  it('forget the first copy, and the rounds that send what has changed meanwhile', async () => {
    const catchUp = { duration: 8 * second, pause: second, cost: undefined, age: second }
    owner.upcoming = [firstCopy, catchUp]
    await owner.skip(130)
    await owner.pass(30)
    assert.deepEqual(owner.intervals, [1])
    assert.deepEqual(owner.losses, [2])
  })

  it('keep their interval after one slow round', async () => {
    await owner.skip(30)
    owner.upcoming = [{ ...usual, pause: 400, cost: 3 * second }]
    await owner.pass(30)
    assert.deepEqual(owner.intervals, [1])
  })

  it('keep the budgets if all rounds are costly', async () => {
    for (const [routine, interval] of [
      [{ ...usual, pause: 100 }, 5],
      [{ ...usual, cost: 600 }, 3],
      [{ ...usual, pause: 200, cost: undefined }, 10],
    ] as const) {
      owner.routine = routine
      await owner.skip(250)
      await owner.pass(30)
      assert.deepEqual(owner.intervals, [interval])
    }
  })

  it('publish the age that a late round has let the mirror reach, for 15 minutes', async () => {
    await owner.skip(30)
    owner.upcoming = [{ ...usual, duration: 2 * second, age: 2 * second }]
    await owner.skip(10)
    await owner.pass(880)
    assert.deepEqual(owner.losses, [4])
    await owner.pass(30)
    assert.deepEqual(owner.losses, [4, 2])
  })

  describe('without changes', () => {
    beforeEach(async () => {
      owner.hasChanges = false
      await owner.skip(5)
    })

    it('are sent every ten seconds, and the loss stays low', async () => {
      assert.deepEqual(owner.rounds.unchanged, { round: '0', duration: 4 * second })
      await owner.pass(60)
      assert.deepEqual(owner.intervals, [10])
      assert.deepEqual(owner.losses, [2])
    })

    it('resume within a second of a change', async () => {
      owner.hasChanges = true
      await owner.pass(1)
      assert.deepEqual(owner.starts, [5 * second])
    })

    it('are not left out after a failure', async () => {
      owner.isFailing = true
      await owner.pass(10)
      assert.deepEqual(owner.intervals, [1, 2])
      assert.equal(owner.rounds.unchanged, undefined)
    })

    it('are not left out after the standby has been away', async () => {
      owner.rounds.follow(undefined)
      await owner.pass(1)
      assert.deepEqual(owner.starts, [5 * second])
    })
  })
})
