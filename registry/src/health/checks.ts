/**
 * The state of each check registered on this node: when its next probe is due, how results change its status, when its
 * TTL expires. Does no I/O: the owner runs the probes that are due, reports their outcomes, and asks for changes. The
 * rules are those of Consul 1.8 (`agent/checks`), except where a comment says otherwise.
 *
 * The default check of a container's port (`defaultCheckId`) is one that nobody has asked for, so it must not take a working service out
 * of DNS. It passes with `notAnsweredYetOutput` until the port has answered, and again when the agent cannot reach the port at all.
 */
import { isDeepStrictEqual } from 'node:util'
import { type CheckKind, runsProgram } from '../api/check-types.ts'
import { containerPhase, defaultCheckId, notAnsweredYetOutput } from '../api/container-meta.ts'
import { withoutUrlSecrets } from '../api/secrets.ts'
import type { ProbeOutcome, ProbeRequest } from '../io/io.ts'
import type { Random } from '../io/random.ts'
import type { CheckId, CheckStatus, Millis, ServiceId } from '../model.ts'
import type { CheckDefinition } from './check-definition.ts'

/** A probe to start now. Its outcome is reported with `run`. */
interface DueProbe {
  id: CheckId
  request: ProbeRequest
  run: number
}

export interface CheckState {
  definition: CheckDefinition
  status: CheckStatus
  output: string
}

/** A check is first probed within this time, whatever its interval is. In Consul that takes up to an interval. */
const firstProbeWithin: Millis = 3000
/** The shortest interval between two probes, whatever the definition asks for. */
const intervalMin: Millis = 1000
/** The timeout of a probe whose definition has none. */
export const timeoutDefault: Millis = 10_000
/** The timeout of a check that runs a program, if its definition has none. */
const programTimeoutDefault: Millis = 30_000
/** The minimum of `deregisterServiceAfter`. */
export const deregisterAfterMin: Millis = 60_000
/** After a failure a default check is repeated this soon, so that a program that is back is not out of DNS for a whole interval. */
const defaultCheckRetry: Millis = 5_000
/**
 * How long a default check holds its connection. Briefly while the port answers, since an idle connection blocks a server with one thread.
 * Longer before the check begins to vouch for the port, since Docker's proxy may be slow to close it on a busy host.
 */
const staysOpenFor = { answering: 100, otherwise: 1000 }
/** How much of a check's output is stored. */
export interface OutputLimits {
  /** The size limit of an output, in bytes; a check may set a lower one. */
  max: number
  /** Stores the status only. */
  discard: boolean
}
const outputLimitsDefault: OutputLimits = { max: 4096, discard: false }

interface LastStatus {
  id: CheckId
  serviceId: ServiceId
  status: CheckStatus
  output: string
}

interface TrackedCheck extends CheckState {
  definedAt: Millis
  /** When the next probe may start; never for a TTL check. */
  dueAt: Millis
  /** A random moment of the first interval: the second probe starts then, or an interval later if that is too soon. */
  secondDueAt: Millis
  /** The running probe. `outdated`: this process stood still meanwhile, so the outcome will be ignored. */
  probe: { run: number; outdated: boolean } | undefined
  /** When a TTL check expires; infinite after that, until it is refreshed. */
  expiresAt: Millis
  /** The output of a TTL check's last report. */
  lastOutput: string
  /** Consecutive results. A count that begins at its threshold lets the first result count at once. */
  successes: number
  failures: number
  /** The check existed before the agent restarted, and has had no result since. */
  isRestarted: boolean
  /** The time of the first critical result in a row. The initial status `critical` is not a result. */
  criticalSince: Millis | undefined
}

export class Checks {
  readonly #random: Random
  readonly #outputs: OutputLimits
  readonly #checks = new Map<CheckId, TrackedCheck>()
  readonly #changed = new Set<CheckId>()
  readonly #failed = new Set<CheckId>()
  #runs = 0

  constructor(random: Random, outputs = outputLimitsDefault) {
    this.#random = random
    this.#outputs = outputs
  }

  /**
   * Adds a check, or does nothing if it has this definition already. After a change of the definition the check starts
   * over, and a running probe no longer counts.
   * @param restored the status and output that were stored on disk, instead of the initial ones
   * @param isRestarted the agent starts: `resume` may give the check its last status
   */
  set(
    definition: CheckDefinition,
    now: Millis,
    restored?: { status: CheckStatus; output: string },
    isRestarted = false,
  ): void {
    const existing = this.#checks.get(definition.id)
    if (existing !== undefined && isDeepStrictEqual(existing.definition, definition)) return
    const { how } = definition
    // A default check is defined anew for each start of its container, and former results do not count.
    const isDefault = isDefaultCheck(definition)
    const awaitsStatus = isRestarted || (existing?.isRestarted === true && !isDefault)
    const status = isDefault ? 'passing' : (restored?.status ?? definition.initialStatus)
    const output = this.#outputs.discard ? '' : (restored?.output ?? definition.initialOutput)
    // Thresholds count from a status that was given or found. Neither is the default, nor the one that `resume` will replace.
    const hasStatus = !awaitsStatus && (status !== 'critical' || definition.isCriticalGiven === true)
    // A random delay keeps checks that were registered together from always running together.
    const phase = isProbed(how) ? this.#random.fraction() : 0
    this.#checks.set(definition.id, {
      definition,
      definedAt: now,
      status,
      output: isDefault ? notAnsweredYetOutput : output,
      dueAt: isProbed(how) ? now + phase * Math.min(intervalOf(how), firstProbeWithin) : Number.POSITIVE_INFINITY,
      secondDueAt: isProbed(how) ? now + phase * intervalOf(how) : now,
      probe: undefined,
      expiresAt: how.type === 'ttl' ? now + how.ttl : Number.POSITIVE_INFINITY,
      lastOutput: '',
      successes: hasStatus && status !== 'passing' ? 0 : definition.successesBeforePassing,
      failures: hasStatus && status !== 'critical' ? 0 : definition.failuresBeforeCritical,
      isRestarted: awaitsStatus && (isProbed(how) || how.type === 'alias'),
      criticalSince: undefined,
    })
    this.#changed.add(definition.id)
  }

  /**
   * After a restart of the agent: a check without a result goes on with the status that it had before. This differs from
   * Consul, where it begins as critical, so that a restart takes services away from their clients.
   */
  resume({ id, serviceId, status, output }: LastStatus): void {
    const check = this.#checks.get(id)
    if (check?.isRestarted !== true || check.definition.serviceId !== serviceId) return
    Object.assign(check, { isRestarted: false, status, output, successes: 0, failures: 0 })
    this.#changed.add(id)
  }

  /** @returns whether there was one. */
  remove(id: CheckId): boolean {
    this.#changed.delete(id)
    this.#failed.delete(id)
    return this.#checks.delete(id)
  }

  /** Handles a report of a TTL check. It is valid for the TTL. Long outputs are truncated. */
  reportTtl(id: CheckId, status: CheckStatus, output: string, now: Millis): 'ok' | 'unknown' | 'notTtl' {
    const check = this.#checks.get(id)
    if (check === undefined) return 'unknown'
    const { how } = check.definition
    if (how.type !== 'ttl') return 'notTtl'
    check.lastOutput = truncateOutput(withoutUrlSecrets(output), this.#outputMax(how))
    check.expiresAt = now + how.ttl
    this.#update(check, status, check.lastOutput, now)
    return 'ok'
  }

  /** Sets the result of an alias check. Other checks are not affected. */
  reportAlias(id: CheckId, { status, output }: { status: CheckStatus; output: string }, now: Millis): void {
    const check = this.#checks.get(id)
    if (check?.definition.how.type === 'alias') this.#update(check, status, output, now)
  }

  /** Returns the probes to start now. Their checks are not due again before `reportProbe`. */
  startDueProbes(now: Millis): DueProbe[] {
    const due: DueProbe[] = []
    for (const [id, check] of this.#checks) {
      const { how } = check.definition
      if (!isProbed(how) || check.probe !== undefined || now < check.dueAt) continue
      this.#runs++
      check.probe = { run: this.#runs, outdated: false }
      const request = this.#requestOf(how)
      if (request.kind === 'tcp' && isDefaultCheck(check.definition)) {
        const isAnswering = check.status === 'passing' && check.failures === 0 && !awaitsAnswer(check)
        request.staysOpenFor = isAnswering ? staysOpenFor.answering : staysOpenFor.otherwise
      }
      due.push({ id, request, run: this.#runs })
    }
    return due
  }

  /** Handles the outcome of a probe. Ignored if the check was removed or replaced meanwhile. */
  reportProbe(id: CheckId, run: number, outcome: ProbeOutcome, now: Millis): void {
    const check = this.#checks.get(id)
    if (check?.probe?.run !== run || !isProbed(check.definition.how)) return
    const { outdated } = check.probe
    check.probe = undefined
    if (outdated) {
      check.dueAt = now
      return
    }
    // A warning counts as a success here: only critical results are failures.
    const failed = outcome.status === 'critical'
    const interval = intervalOf(check.definition.how)
    const isDefault = isDefaultCheck(check.definition)
    if (isDefault && (outcome.status === 'warning' || (failed && awaitsAnswer(check)))) {
      // No result: `resume` may still tell that the port has answered before the agent restarted.
      // Soon while the program may be starting, since `registry wait` waits for it; seldom for a port at which nothing ever listens.
      check.dueAt = now + Math.min(interval, Math.max(intervalMin, (now - check.definedAt) / 4))
      this.#update(check, 'passing', notAnsweredYetOutput, now)
      return
    }
    check.isRestarted = false
    // A check that is about to turn critical gets whole intervals: its program may still be starting.
    const shift = failed && check.status !== 'critical' ? 0 : Math.max(0, check.secondDueAt - now)
    check.dueAt = now + (shift >= intervalMin ? shift : interval + shift)
    if (isDefault && failed) check.dueAt = now + Math.min(interval, defaultCheckRetry)
    check.successes = failed ? 0 : check.successes + 1
    check.failures = failed ? check.failures + 1 : 0
    const { successesBeforePassing, failuresBeforeCritical, failuresBeforeWarning } = check.definition
    if (failed ? check.failures >= failuresBeforeCritical : check.successes >= successesBeforePassing) {
      this.#update(check, outcome.status, outcome.output, now)
    } else if (check.status !== 'critical' && check.failures >= (failuresBeforeWarning ?? Number.POSITIVE_INFINITY)) {
      this.#update(check, 'warning', outcome.output, now)
    }
  }

  /** When the next probe begins or the next TTL ends; infinite if neither will. */
  get dueAt(): Millis {
    let first = Number.POSITIVE_INFINITY
    for (const { probe, dueAt, expiresAt } of this.#checks.values()) {
      if (probe === undefined) first = Math.min(first, dueAt, expiresAt)
    }
    return first
  }

  /** TTL checks that were not refreshed in time become critical. Their last output is kept in the new one. */
  tick(now: Millis): void {
    for (const check of this.#checks.values()) {
      if (now < check.expiresAt) continue
      check.expiresAt = Number.POSITIVE_INFINITY
      const said = check.lastOutput === '' ? '' : ` (last output before timeout follows): ${check.lastOutput}`
      this.#update(check, 'critical', `TTL expired${said}`, now)
    }
  }

  /**
   * This process stood still for `gap`. TTL checks could not be refreshed meanwhile, and a running probe may have
   * failed for that reason alone. So deadlines move by the gap, and running probes are repeated.
   */
  stall(gap: Millis): void {
    for (const check of this.#checks.values()) {
      check.dueAt += gap
      check.expiresAt += gap
      if (check.criticalSince !== undefined) check.criticalSince += gap
      if (check.probe !== undefined) check.probe.outdated = true
    }
  }

  /**
   * Services with a check that has been critical for longer than its `deregisterServiceAfter`. They are returned again
   * until their checks are removed. Consul checks every 30 s; this may be called at any time.
   */
  servicesToDeregister(now: Millis): ServiceId[] {
    const services = new Set<ServiceId>()
    for (const { definition, criticalSince } of this.#checks.values()) {
      const { serviceId, deregisterServiceAfter } = definition
      if (serviceId === '' || deregisterServiceAfter <= 0 || criticalSince === undefined) continue
      if (now - criticalSince > Math.max(deregisterServiceAfter, deregisterAfterMin)) services.add(serviceId)
    }
    return [...services]
  }

  /** The checks whose status or output changed since the last call, including new checks. */
  takeChanges(): CheckId[] {
    const changed = [...this.#changed]
    this.#changed.clear()
    return changed
  }

  /** The checks that became critical by a result since the last call. */
  takeFailures(): CheckState[] {
    const failed = [...this.#failed].flatMap((id) => this.get(id) ?? [])
    this.#failed.clear()
    return failed
  }

  get(id: CheckId): CheckState | undefined {
    const check = this.#checks.get(id)
    return check === undefined ? undefined : stateOf(check)
  }

  /** All checks, in the order of registration. */
  list(): CheckState[] {
    return [...this.#checks.values()].map(stateOf)
  }

  #outputMax({ outputMax = this.#outputs.max }: { outputMax?: number }): number {
    return Math.min(outputMax, this.#outputs.max)
  }

  #requestOf(how: ProbedKind): ProbeRequest {
    const { type: kind, interval: _, ...rest } = how
    const otherwise = runsProgram(how) ? programTimeoutDefault : timeoutDefault
    const limit =
      how.type === 'http' || how.type === 'script' || how.type === 'docker' ? { outputMax: this.#outputMax(how) } : {}
    return { kind, ...rest, ...limit, timeout: how.timeout > 0 ? how.timeout : otherwise } as ProbeRequest
  }

  #update(check: TrackedCheck, status: CheckStatus, said: string, now: Millis): void {
    const output =
      this.#outputs.discard && containerPhase({ output: said }) !== 'unanswered' ? '' : withoutUrlSecrets(said)
    if (status !== 'critical') check.criticalSince = undefined
    else if (check.criticalSince === undefined) {
      check.criticalSince = now
      this.#failed.add(check.definition.id)
    }
    if (check.status === status && check.output === output) return
    check.status = status
    check.output = output
    this.#changed.add(check.definition.id)
  }
}

function stateOf({ definition, status, output }: TrackedCheck): CheckState {
  return { definition, status, output }
}

const isDefaultCheck = ({ id, serviceId, how }: CheckDefinition) =>
  how.type === 'tcp' && id === defaultCheckId(serviceId)

/** Whether the port has not answered yet. Recorded only in the output, which the catalog keeps across restarts. */
const awaitsAnswer = (check: CheckState) => containerPhase(check) === 'unanswered'

type ProbedKind = Extract<CheckKind, { interval: Millis }>

function isProbed(how: CheckKind): how is ProbedKind {
  return 'interval' in how
}

function intervalOf(how: ProbedKind): Millis {
  return Math.max(intervalMin, how.interval)
}

/** At most `max` bytes of UTF-8, without partial characters, and Consul's note about the full length. */
function truncateOutput(output: string, max: number): string {
  const bytes = new TextEncoder().encode(output)
  if (bytes.length <= max) return output
  // Streaming mode drops a partial character at the end instead of replacing it.
  const kept = new TextDecoder().decode(bytes.subarray(0, max), { stream: true })
  return `${kept} ... (captured ${max} of ${bytes.length} bytes)`
}
