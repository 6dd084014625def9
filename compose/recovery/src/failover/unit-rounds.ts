/** Decides when the owner of a unit sends its rounds, and what the owner publishes about them. The worker does the rounds. */
import type { Millis } from 'registry/model'
import type { MirrorMethod, MirrorProblem, MirrorState } from 'registry/ownership'
import { unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import type { RoundOutcome, RoundRequest } from '../mirror/mirror-sender.ts'
import type { UnchangedData } from '../mirror/standby-data.ts'
import type { PlanWithData } from '../mirror/unit-parts.ts'
import {
  BacklogMeter,
  backlogInterval,
  type EndedRound,
  idleInterval,
  LossMeter,
  type MeasuredRound,
  retryDelay,
  roundInterval,
  smoothed,
  TrackedLoad,
} from '../model/round-schedule.ts'
import type { CallWorker } from '../worker/worker-process.ts'
import type { BackgroundSteps } from './background-steps.ts'
import type { FailoverContext } from './failover-context.ts'

export type RoundTarget = Pick<RoundRequest, 'epoch' | 'swaps' | 'standby'>

/** What a round does besides sending the changes. */
type RoundDuties = Pick<RoundRequest, 'isThorough' | 'comparesAll'>

/** Rejects unless the standby has confirmed the round. */
export type SendRound = (duties: RoundDuties) => Promise<{ id: string; isComparing: boolean }>

/** The last confirmed round, while tracking can tell whether the data has changed since. */
interface TrackedRound {
  id: string
  moment: Millis
  /** The last time at which the data was still the same. */
  unchangedAt: Millis
}

interface RoundServices {
  callWorker: CallWorker
  steps: BackgroundSteps
  /** The processor time of each unit's rounds, smoothed, by project. All units of the host share this map. */
  roundCosts: Map<string, Millis>
}

const clauseLengthMax = 600
/** The text of a failure may have changing figures, and each new text is a write to the key. */
const problemTextLifetime: Millis = 300_000

export class UnitRounds {
  readonly #context: FailoverContext
  readonly #services: RoundServices
  readonly #plan: PlanWithData
  /** Undefined while no round may run. */
  #target: RoundTarget | undefined
  /** What the measurements belong to. */
  #pairing = { epoch: 0, standby: '' }
  #meter = new LossMeter()
  #backlogMeter = new BacklogMeter()
  /** When the first round since the last confirmation has begun. */
  #unconfirmedSince: Millis | undefined
  #problem: MirrorProblem | undefined
  #problemNotedAt: Millis = 0
  #method: MirrorMethod | undefined
  /** Smoothed, of the rounds without tracking. */
  #pause: Millis | undefined
  readonly #trackedLoad = new TrackedLoad()
  #tracked: TrackedRound | undefined
  #failures = 0
  /** The failures in a row in which the standby has received nothing. */
  #fruitlessFailures = 0
  #failedAt: Millis = 0
  #isInterrupted = false
  #dueAt: Millis = 0
  #isHeld = false

  constructor(context: FailoverContext, services: RoundServices, plan: PlanWithData) {
    this.#context = context
    this.#services = services
    this.#plan = plan
  }

  /** Undefined until the first round has begun. */
  get state(): MirrorState | undefined {
    if (this.#pairing.standby === '') return undefined
    // The agents add the time since the first failure.
    const loss = this.#meter.loss(this.#failures > 0 ? this.#failedAt : this.#context.clock())
    return { ...this.#pairing, loss, problem: this.#problem, backlog: this.#backlogMeter.backlog, method: this.#method }
  }

  /** Undefined unless the data has stayed the same after the last round. */
  get unchanged(): UnchangedData | undefined {
    const { id = '', moment = 0, unchangedAt = 0 } = this.#tracked ?? {}
    return unchangedAt > moment ? { round: id, duration: Math.floor(unchangedAt - moment) } : undefined
  }

  /** Why the standby must not be armed; '' if the rounds have not stopped. */
  get obstacle(): string {
    return this.#problem?.kind === 'replaced' ? `The rounds have stopped, because ${this.#problem.text}` : ''
  }

  /** Call at each tick. @param target undefined unless this host runs the unit, and its standby accepts rounds */
  follow(target: RoundTarget | undefined): void {
    const { callWorker, steps, roundCosts } = this.#services
    if (this.#target && JSON.stringify(target) !== JSON.stringify(this.#target)) {
      callWorker('cancelRound', this.#plan.project).catch(() => {})
      roundCosts.delete(this.#plan.project)
      this.#isInterrupted = true
      this.#tracked = undefined
      this.#target = undefined
    }
    this.#measureBacklog()
    if (target === undefined || steps.isRunning('sendRound')) return
    this.#target ??= target
    if (target.epoch !== this.#pairing.epoch || target.standby.name !== this.#pairing.standby) {
      this.#pairing = { epoch: target.epoch, standby: target.standby.name }
      this.#meter = new LossMeter()
      this.#dueAt = 0
      this.#forgetFailures()
      if (this.#problem?.kind === 'failing') this.#problem = undefined
    }
    if (!this.#isHeld && this.#context.clock() >= this.#dueAt) steps.attempt('sendRound', () => this.#sendIfNeeded())
  }

  /** Runs the work while no scheduled round begins. */
  async whileHeld<T>(work: (send: SendRound) => Promise<T>): Promise<T> {
    const send: SendRound = async (duties) => {
      await this.#services.steps.settled('sendRound')
      const { confirmed, isComparing = false, problem } = await this.#send({ ...duties, mayCheck: false })
      if (confirmed) return { id: confirmed.id, isComparing }
      throw new Error(problem?.text)
    }
    if (this.#isHeld) throw new Error('another handover is under way')
    this.#isHeld = true
    return work(send).finally(() => {
      this.#isHeld = false
    })
  }

  /** A project without changes needs no round to keep its loss low. */
  async #sendIfNeeded(): Promise<void> {
    const { clock } = this.#context
    const tracked = this.#tracked
    const askedAt = clock()
    if (tracked === undefined || askedAt >= tracked.moment + idleInterval)
      return void (await this.#send({ mayCheck: true }))
    const mayHaveChanges = await this.#services.callWorker('mayHaveChanges', this.#plan.project)
    // The rounds were cancelled meanwhile.
    if (tracked !== this.#tracked) return
    if (mayHaveChanges) return void (await this.#send({ mayCheck: true }))
    tracked.unchangedAt = askedAt
    this.#trackedLoad.note({ duration: 0, pause: 0, cost: 0 })
    const interval = this.#trackedInterval(0)
    this.#dueAt = Math.min(askedAt + interval, tracked.moment + idleInterval)
    this.#meter.confirm(askedAt, interval, clock(), false)
  }

  async #send(duties: RoundDuties & Pick<RoundRequest, 'mayCheck'>): Promise<RoundOutcome> {
    const { clock } = this.#context
    const { callWorker } = this.#services
    const plan = this.#plan
    const target = this.#target
    if (target === undefined) throw new Error('the standby does not accept rounds')
    const start = clock()
    this.#unconfirmedSince ??= start
    this.#tracked = undefined
    const outcome = await callWorker('sendRound', { ...target, plan, ...duties })
    const { confirmed, pause, cost, hasProgressed, method, problem } = outcome
    const now = clock()
    // The round was cancelled.
    if (target !== this.#target && !confirmed) {
      this.#dueAt = now + retryDelay(1, pause)
      return outcome
    }
    this.#note(problem)
    if (confirmed === undefined) {
      if (this.#failures++ === 0) this.#failedAt = now
      // A user who accepts the data, or puts it back, should not wait for long.
      this.#fruitlessFailures = problem?.kind === 'replaced' ? 3 : hasProgressed ? 1 : this.#fruitlessFailures + 1
      this.#dueAt = now + retryDelay(this.#fruitlessFailures, pause, cost)
      return outcome
    }
    const moment = now - confirmed.age
    const isTracked = method?.kind === 'tracking'
    const round = { duration: now - start, pause, cost }
    // A round that had to catch up says little about the next round.
    const duration = cost === undefined ? pause : round.duration
    const counts = isTracked ? duties.mayCheck && this.#trackedLoad.note(round) : cost !== undefined
    const interval = isTracked
      ? Math.max(this.#trackedInterval(duration), counts ? 2 * pause : 0)
      : Math.max(this.#readingInterval({ duration, pause, cost }), 2 * pause)
    this.#dueAt = (cost === undefined ? moment : start) + interval
    const isCatchUp = !counts || this.#failures > 0 || this.#isInterrupted
    this.#meter.confirm(moment, this.#dueAt - moment + duration, now, isCatchUp)
    this.#method = method?.kind === 'reading' ? { ...method, reason: clauseOf(method.reason) } : method
    if (isTracked && target === this.#target) this.#tracked = { id: confirmed.id, moment, unchangedAt: moment }
    this.#forgetFailures()
    this.#isInterrupted = false
    return outcome
  }

  #trackedInterval(duration: Millis): Millis {
    const { pause, cost } = this.#trackedLoad.average
    this.#pause = undefined
    return this.#interval({ isTracked: true, duration, pause, cost })
  }

  #readingInterval({ duration, pause, cost }: EndedRound): Millis {
    const before = this.#services.roundCosts.get(this.#plan.project) ?? 0
    this.#pause = smoothed(this.#pause, pause)
    return this.#interval({ duration, pause: this.#pause, cost: cost === undefined ? before : smoothed(before, cost) })
  }

  /** Also enters the cost in the budget of the host. */
  #interval(round: Omit<MeasuredRound, 'hostCosts'>): Millis {
    const { roundCosts } = this.#services
    const { project, data, unit } = this.#plan
    roundCosts.set(project, round.cost)
    const limits = { lossMax: data.lossMax, mirrorInterval: unit?.mirrorInterval }
    return roundInterval(limits, { ...round, hostCosts: [...roundCosts.values()] })
  }

  #forgetFailures(): void {
    this.#failures = 0
    this.#fruitlessFailures = 0
    this.#unconfirmedSince = undefined
    this.#backlogMeter = new BacklogMeter()
  }

  #measureBacklog(): void {
    const { clock } = this.#context
    const { callWorker, steps } = this.#services
    const meter = this.#backlogMeter
    if (clock() - (this.#unconfirmedSince ?? Infinity) >= backlogInterval)
      steps.attempt('measureBacklog', async () =>
        meter.note(await callWorker('roundProgress', this.#plan.project), clock()),
      )
  }

  #note(problem: RoundOutcome['problem']): void {
    const { now, clock, log } = this.#context
    const before = this.#problem
    const isSameKind = problem?.kind === before?.kind
    if (isSameKind && clock() - this.#problemNotedAt < problemTextLifetime) return
    const text = clauseOf(problem?.text ?? '')
    this.#problem = problem && { kind: problem.kind, text, since: isSameKind && before ? before.since : now() }
    this.#problemNotedAt = clock()
    if (problem && problem.kind !== 'repaired' && text !== before?.text)
      log('warn', `${unitNameOf(this.#plan)}: cannot send a round, retrying: ${text}`)
  }
}

const clauseOf = (text: string): string => text.replace(/\.$/, '').slice(0, clauseLengthMax)
