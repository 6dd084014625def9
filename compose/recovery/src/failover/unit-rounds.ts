/** Decides when the owner of a unit sends its rounds, and what the owner publishes about them. The worker does the rounds. */
import type { Millis } from 'registry/model'
import type { MirrorProblem, MirrorState } from 'registry/ownership'
import { unitNameOf } from 'rollcall-core/model/failover/failover-plan'
import type { RoundOutcome, RoundRequest } from '../mirror/mirror-sender.ts'
import type { PlanWithData } from '../mirror/unit-parts.ts'
import {
  BacklogMeter,
  backlogInterval,
  LossMeter,
  retryDelay,
  roundInterval,
  smoothed,
} from '../model/round-schedule.ts'
import type { CallWorker } from '../worker/worker-process.ts'
import type { BackgroundSteps } from './background-steps.ts'
import type { FailoverContext } from './failover-context.ts'

export type RoundTarget = Pick<RoundRequest, 'epoch' | 'swaps' | 'standby'>

/** @returns the ID of the confirmed round */
export type SendRound = () => Promise<string>

interface RoundServices {
  callWorker: CallWorker
  steps: BackgroundSteps
  /** The processor time of each unit's rounds, smoothed, by project. All units of the host share this map. */
  roundCosts: Map<string, Millis>
}

const problemLengthMax = 600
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
  /** Smoothed. */
  #pause: Millis | undefined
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
    return { ...this.#pairing, loss, problem: this.#problem, backlog: this.#backlogMeter.backlog }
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
    if (!this.#isHeld && this.#context.clock() >= this.#dueAt) steps.attempt('sendRound', () => this.#send('scheduled'))
  }

  /** Runs the work while no scheduled round begins. */
  async whileHeld<T>(work: (send: SendRound) => Promise<T>): Promise<T> {
    const send = async (): Promise<string> => {
      await this.#services.steps.settled('sendRound')
      const { confirmed, problem } = await this.#send('handover')
      if (confirmed) return confirmed.id
      throw new Error(problem?.text)
    }
    if (this.#isHeld) throw new Error('another handover is under way')
    this.#isHeld = true
    return work(send).finally(() => {
      this.#isHeld = false
    })
  }

  async #send(occasion: 'scheduled' | 'handover'): Promise<RoundOutcome> {
    const { clock } = this.#context
    const { callWorker, roundCosts } = this.#services
    const plan = this.#plan
    const target = this.#target
    if (target === undefined) throw new Error('the standby does not accept rounds')
    const start = clock()
    this.#unconfirmedSince ??= start
    const outcome = await callWorker('sendRound', {
      ...target,
      plan,
      mayCheck: occasion === 'scheduled',
      isThorough: occasion === 'handover',
    })
    const { confirmed, pause, cost, hasProgressed, problem } = outcome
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
    // A round that had to catch up says little about the next round.
    const duration = cost === undefined ? pause : now - start
    if (cost !== undefined) roundCosts.set(plan.project, smoothed(roundCosts.get(plan.project) ?? 0, cost))
    this.#pause = smoothed(this.#pause, pause)
    const interval = roundInterval(
      { lossMax: plan.data.lossMax, mirrorInterval: plan.unit?.mirrorInterval },
      { duration, pause: this.#pause, cost: roundCosts.get(plan.project) ?? 0, hostCosts: [...roundCosts.values()] },
    )
    const moment = now - confirmed.age
    this.#dueAt = (cost === undefined ? moment : start) + Math.max(interval, 2 * pause)
    this.#meter.confirm(moment, this.#dueAt - moment + duration, now, this.#failures > 0 || this.#isInterrupted)
    this.#forgetFailures()
    this.#isInterrupted = false
    return outcome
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
    const text = problem?.text.replace(/\.$/, '').slice(0, problemLengthMax) ?? ''
    this.#problem = problem && { kind: problem.kind, text, since: isSameKind && before ? before.since : now() }
    this.#problemNotedAt = clock()
    if (problem && problem.kind !== 'repaired' && text !== before?.text)
      log('warn', `${unitNameOf(this.#plan)}: cannot send a round, retrying: ${text}`)
  }
}
