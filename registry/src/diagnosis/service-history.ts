/**
 * When a service answered, failed or was absent, from the log of events and the present catalog. Relies on the view for access: events
 * and instances that a token may not read are not there.
 *
 * The log has gaps (`store/cluster-events.ts`), and some changes make no event: a restore, a new check without a result. So each event is compared
 * with the one before it, and the last one with the catalog. Where they do not fit, the time between them is unknown. So is any time
 * in which the cluster had no leader to record events.
 */
import type { ReadResult } from '../agent/agent-api.ts'
import { containerPhase, isStarting } from '../api/container-meta.ts'
import { isCrash, isRename, outageMin, outageStart, removedInstances } from '../api/event-causes.ts'
import { isMaintenance } from '../health/worst-status.ts'
import { type Check, type ClusterEvent, type Index, type Instance, type Millis, serfHealthId } from '../model.ts'
import { caseFolded } from '../store/table.ts'
import type { EventReads } from '../store/view.ts'
import { isStart } from './event-sentence.ts'

/** `partly`: some instances failed, or one did on and off. `absent`: none ran, or they were starting, stopping or in maintenance. */
export type Condition = 'answered' | 'partly' | 'failed' | 'absent' | 'unknown'

/** A period lasts until the next one. Wall clock; the first is from -Infinity, Infinity means "now, since an unknown time". */
export interface Period {
  from: Millis
  condition: Condition
  /** The condition is unknown because the cluster had no leader. */
  isOutage?: true
}

/** A change of one subject: a check, or the registration of an instance. */
interface Change {
  at: Millis
  /** A status of checks, or `absent`, `starting`, `draining`, `maintenance`. */
  status: string
  /** The subject cannot have had this status before. */
  notAfter?: string | undefined
  /** The event stands for several, of which only the last is known. */
  repetitions?: Period | undefined
  /** The instance is new, and so are its checks. */
  isNew?: boolean
  /** Before this change, the container waited for its first health check. */
  endsStart?: boolean
}

/** A new check is critical without an event until its first result, which may take this long. */
const firstResultWithin: Millis = 300_000
/** A short failure that begins within this time after the registration counts as the program's start. */
const startWithin: Millis = 60_000

export class ServiceHistories {
  /** The time from which the log has all events; undefined while it is empty. */
  readonly since: Millis | undefined
  /** The events, the oldest first, as in all lists here. */
  readonly #events: ClusterEvent[]
  readonly #byService: Map<string, ClusterEvent[]>
  readonly #byHost: Map<string, ClusterEvent[]>
  readonly #skipped: ClusterEvent[]
  /** The times without a leader. */
  readonly #outages: { since: Millis; at: Millis }[]
  readonly #hostPeriods = new Map<string, Period[]>()
  /** Instances that are older than the log and went with their host: no event names their service. */
  readonly #unnamed: Period[]
  readonly #onlyPassing: boolean

  /**
   * @param onlyPassing DNS leaves out warnings, too
   * @param leaderLostAt the result of `leaderLostAt`
   */
  constructor(view: EventReads, onlyPassing: boolean, leaderLostAt?: Millis) {
    const { value, completeSince } = view.clusterEvents()
    const events = [...value].reverse()
    const ofHosts = events.filter(({ service, node }) => service === '' && node !== '')
    this.since = completeSince
    this.#onlyPassing = onlyPassing
    this.#events = events
    this.#byService = Map.groupBy(events, ({ service }) => caseFolded(service))
    this.#byHost = Map.groupBy(ofHosts, ({ node }) => caseFolded(node))
    this.#skipped = events.filter(({ kind }) => kind === 'events-skipped')
    this.#outages = events
      .filter(({ kind }) => kind === 'server-outage')
      .map((event) => ({ since: Math.min(outageStart(event), event.at), at: event.at }))
    if (leaderLostAt !== undefined) {
      this.#outages.push({ since: Math.max(leaderLostAt, events.at(-1)?.at ?? -Infinity), at: Infinity })
    }
    const departures = [...this.#byHost.values()].flatMap((own) => {
      const first = own.find(({ kind }) => kind === 'member-joined' || kind === 'member-left')
      return first !== undefined && removedInstances(first) ? first.at : []
    })
    this.#unnamed = [period(-Infinity, 'unknown'), period(Math.max(-Infinity, ...departures), 'absent')]
  }

  /** The history of a service; the last period is the present. @param instances all that it has now */
  of(name: string, instances: readonly Instance[]): Period[] {
    const reported = Map.groupBy(this.#byService.get(caseFolded(name)) ?? [], ({ node, instance }) =>
      keyOf(node, instance),
    )
    const present = new Map(instances.map((each) => [keyOf(each.node.name, each.service.id), each]))
    const all = [...new Set([...reported.keys(), ...present.keys()])].map((key) =>
      this.#ofInstance(reported.get(key) ?? [], present.get(key)),
    )
    const known = merged([...all, this.#unnamed], (has) => {
      if (has('partly') || (has('failed') && (has('answered') || has('unknown')))) return 'partly'
      return firstOf(has, 'answered', 'failed', 'unknown') ?? 'absent'
    })
    const gaps = [{ since: -Infinity, at: this.since ?? Infinity }, ...this.#skipped].map(gap)
    const outages = this.#outages.map((each) => gap(each).filter(({ from }) => from < Infinity))
    const periods = merged(
      [known, ...gaps, ...outages],
      (has) => firstOf(has, 'unknown', 'absent', 'failed', 'partly') ?? 'answered',
    )
    for (const { since } of this.#outages) {
      const during = periods.findLast(({ from }) => from <= since)
      if (during?.condition === 'unknown') during.isOutage = true
    }
    return periods
  }

  #ofInstance(events: readonly ClusterEvent[], present: Instance | undefined): Period[] {
    const host = caseFolded(present?.node.name ?? (events[0] as ClusterEvent).node)
    const ofHost = this.#byHost.get(host) ?? []
    const checks = (isOwn: boolean) => present?.checks.filter(({ serviceId }) => (serviceId !== '') === isOwn)
    const key = keyOf(host, String(present !== undefined))
    const hostHealth = this.#hostPeriods.get(key) ?? this.#health(ofHost, checks(false))
    this.#hostPeriods.set(key, hostHealth)
    const health = merged([hostHealth, this.#health(events, checks(true))], worstOfChecks)
    const departures = ofHost.filter(({ kind }) => kind === 'member-left')
    const presence = this.#presence([...events, ...departures].sort(byId), present)
    return merged([presence, health], (has) => firstOf(has, 'absent', 'unknown', 'failed', 'partly') ?? 'answered')
  }

  #presence(events: readonly ClusterEvent[], present: Instance | undefined): Period[] {
    const changes = events.flatMap((event) => presenceChange(event) ?? [])
    const [first] = changes
    // The instance's registration is older than the log, unless it was skipped.
    const wasThere = first?.notAfter === 'absent' && !this.#skipped.some(({ since }) => since <= first.at)
    const before = wasThere ? 'passing' : first?.repetitions === undefined ? 'absent' : 'unknown'
    const status = present === undefined ? 'absent' : 'passing'
    return this.#periods(before, changes, { status, index: present?.service.createIndex ?? Infinity })
  }

  /** The periods of an instance's or a host's checks. @param present undefined if unknown, as the instance is gone */
  #health(events: readonly ClusterEvent[], present: readonly Check[] | undefined): Period[] {
    const checks = new Map(present?.map((check) => [isMaintenance(check.id) ? maintenance : check.id, check]))
    const bySubject = Map.groupBy(events, subjectOf)
    const resets = bySubject.get(reset) ?? []
    const subjects = [...new Set([...bySubject.keys(), ...checks.keys()])].filter(
      (each) => each !== reset && each !== '',
    )
    const all = subjects.map((subject) => {
      const changes = [...resets, ...(bySubject.get(subject) ?? [])].sort(byId).map(checkChange)
      const check = checks.get(subject)
      return this.#periods(
        'passing',
        changes,
        present && { status: statusOf(check), index: check?.modifyIndex ?? Infinity },
      )
    })
    return merged(all, worstOfChecks)
  }

  /** @param present the status in the catalog, and the latest write with which it can have begun */
  #periods(
    before: string,
    reported: readonly Change[],
    present: { status: string; index: Index } | undefined,
  ): Period[] {
    const last = reported.at(-1)?.status ?? before
    const isUnreported = present !== undefined && present.status !== last
    const changes = isUnreported
      ? [...reported, { at: this.#timeOf(present.index), status: present.status, notAfter: last }]
      : reported
    const periods = [period(-Infinity, this.#conditionOf(before))]
    for (const [at, change] of changes.entries()) {
      const [previous, next] = [changes[at - 1], changes[at + 1]]
      const { status, notAfter, repetitions } = change
      const age = previous?.isNew ? change.at - previous.at : Infinity
      const isFirstFailure = status === 'critical' && age < firstResultWithin
      const isSoonOver = next?.notAfter === 'passing' && next.at - change.at < firstResultWithin
      const isSlowStart = isFirstFailure && age < startWithin && isSoonOver
      const open = periods.at(-1) as Period
      if (isSlowStart || (previous?.isNew && (change.endsStart || status === 'starting'))) open.condition = 'absent'
      else if (notAfter === (previous?.status ?? before) || isFirstFailure) open.condition = 'unknown'
      if (repetitions !== undefined) {
        while ((periods.at(-1) as Period).from > repetitions.from) periods.pop()
        periods.push({ ...repetitions })
      }
      // Clocks of agents differ.
      periods.push(period(Math.max(change.at, open.from), isSlowStart ? 'absent' : this.#conditionOf(status)))
    }
    return periods
  }

  #conditionOf(status: string): Condition {
    if (status === 'unknown') return status
    if (['absent', 'starting', 'draining', 'maintenance'].includes(status)) return 'absent'
    return status === 'critical' || (this.#onlyPassing && status !== 'passing') ? 'failed' : 'answered'
  }

  /** The latest time at which this write was made: that of the first event that is not older. */
  #timeOf(index: Index): Millis {
    let [low, high] = [0, this.#events.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#events[middle] as ClusterEvent).index < index) low = middle + 1
      else high = middle
    }
    return this.#events[low]?.at ?? Infinity
  }
}

/** Since when this agent has had no leader; -Infinity if it has had none since its start. Undefined unless that is an outage. */
export function leaderLostAt(read: Omit<ReadResult, 'view'> | undefined, now: Millis): Millis | undefined {
  if (read === undefined || read.knownLeader || read.lastContact <= outageMin) return undefined
  return 1000 * Math.round((now - read.lastContact) / 1000)
}

const gap = ({ since, at }: { since: Millis; at: Millis }) => [period(since, 'unknown'), period(at, 'answered')]
const period = (from: Millis, condition: Condition): Period => ({ from, condition })
const keyOf = (node: string, instance: string) => `${caseFolded(node)}\0${instance}`
const byId = (one: ClusterEvent, other: ClusterEvent) => one.id - other.id

function presenceChange(event: ClusterEvent): Change | undefined {
  const { kind, at, count, since } = event
  const isEnd = kind === 'service-deregistered' || kind === 'member-left'
  if (!isEnd && !kind.startsWith('service-')) return undefined
  const status = isEnd ? 'absent' : 'passing'
  if (kind === 'member-left') return { at, status }
  if (count > 1) return { at, status, repetitions: period(since, isCrash(event) ? 'partly' : 'unknown') }
  const isNew = kind === 'service-registered' || isRename(event)
  return { at, status, notAfter: isNew ? 'passing' : 'absent' }
}

/** Subjects other than check ids. At a `reset`, all checks of an instance or a host begin anew. */
const [reset, maintenance] = ['\0reset', '\0maintenance']

/** '' for events that say nothing about health. */
function subjectOf({ kind, check }: ClusterEvent): string {
  if (kind === 'service-registered' || kind === 'member-joined' || kind === 'member-left') return reset
  if (kind === 'member-failed' || kind === 'member-returned') return serfHealthId
  return kind.startsWith('maintenance') ? maintenance : check
}

function checkChange(event: ClusterEvent): Change {
  const { kind, at, count, since } = event
  if (subjectOf(event) === reset) return { at, status: 'passing', isNew: kind === 'service-registered' }
  const isOnPurpose = kind === 'draining' || kind === 'maintenance'
  const status = isOnPurpose ? kind : kind === 'member-failed' ? 'critical' : event.status || 'passing'
  if (count === 1) return { at, status, notAfter: status, endsStart: isStart(event) }
  return {
    at,
    status,
    repetitions: period(since, isOnPurpose || kind === 'maintenance-ended' || isStart(event) ? 'unknown' : 'partly'),
  }
}

function statusOf(check: Check | undefined): string {
  if (check === undefined || check.status === 'passing') return 'passing'
  if (isStarting(check)) return 'starting'
  return isMaintenance(check.id) ? 'maintenance' : containerPhase(check) === 'draining' ? 'draining' : check.status
}

type Has = (condition: Condition) => boolean

const firstOf = (has: Has, ...conditions: Condition[]) => conditions.find(has)
const worstOfChecks = (has: Has) => firstOf(has, 'absent', 'failed', 'partly', 'unknown') ?? 'answered'

/** One list of periods from several. @param combined gets the conditions that they have at one time */
function merged(lists: readonly (readonly Period[])[], combined: (has: Has) => Condition): Period[] {
  const steps = lists.flatMap((list) => list.map((each, at) => ({ ...each, ended: list[at - 1]?.condition })))
  steps.sort((one, other) => (one.from === other.from ? 0 : one.from - other.from))
  const counts = { answered: 0, partly: 0, failed: 0, absent: 0, unknown: 0 }
  const periods: Period[] = []
  for (const [at, { from, condition, ended }] of steps.entries()) {
    counts[condition]++
    if (ended !== undefined) counts[ended]--
    if (steps[at + 1]?.from === from) continue
    const next = combined((each) => counts[each] > 0)
    if (next !== periods.at(-1)?.condition) periods.push(period(from, next))
  }
  return periods.length > 0 ? periods : [period(-Infinity, 'answered')]
}
