/** The events that the page's address selects, and the same selection for the API and the command line. */

import { startedCause, startingOutput } from '../../../api/container-meta.ts'
import { isCrash } from '../../../api/event-causes.ts'
import { isStart } from '../../../diagnosis/event-sentence.ts'
import { address } from '../../../diagnosis/links.ts'
import { isContainerEvent } from '../../../diagnosis/projects/container-stories.ts'
import { parseDuration } from '../../../formats/duration.ts'
import { parseRfc3339, rfc3339Time } from '../../../formats/go-time.ts'
import { shellWord } from '../../../lib/shell-word.ts'
import { type ClusterEventKind, clusterEventKinds } from '../../../model.ts'
import { concerns, type LoggedEvent } from '../../../store/event-log.ts'
import { caseFolded } from '../../../store/table.ts'
import type { TimeZone } from '../../time-zone.ts'

interface EventGroup {
  title: string
  kinds?: readonly ClusterEventKind[]
  /** An API filter expression, where kinds alone cannot select the group. */
  filter?: string
}

/** Groups of events, by their names in the address. */
export const eventGroups = {
  '': { title: 'All' },
  failures: {
    title: 'Failures',
    filter: [
      'Kind == "member-failed" or Kind == "lock-lost" or Kind == "container-failed" or Kind == "container-unhealthy"',
      'Kind matches "^project-" and Status matches "failed|interrupted"',
      'Kind == "member-returned" and Count != 1',
      `Kind == "check-changed" and (Status == "critical" or Count != 1) and Cause != "${startingOutput}" and Cause != "${startedCause}"`,
      'Cause matches "exited with code [1-9]" and Cause not matches "code (130|143) "',
    ].join(' or '),
  },
  services: {
    title: 'Services',
    kinds: [
      'service-registered',
      'service-changed',
      'service-deregistered',
      'draining',
      'maintenance',
      'maintenance-ended',
    ],
  },
  containers: { title: 'Containers', kinds: clusterEventKinds.filter(isContainerEvent) },
  deployments: {
    title: 'Deployments',
    kinds: ['project-deployment', 'project-move', 'project-drain', 'project-restore', 'project-failover'],
  },
  checks: { title: 'Checks', kinds: ['check-changed'] },
  hosts: {
    title: 'Hosts',
    kinds: [
      'member-joined',
      'member-failed',
      'member-returned',
      'member-left',
      'tunnel-joined',
      'tunnel-changed',
      'tunnel-left',
    ],
  },
  servers: { title: 'Servers', kinds: ['leader-elected', 'server-added', 'server-removed', 'server-outage'] },
  locks: { title: 'Locks', kinds: ['lock-lost'] },
  access: {
    title: 'Access',
    kinds: [
      ...(['token-created', 'token-changed', 'token-deleted', 'token-expired'] as const),
      ...(['policy-created', 'policy-changed', 'policy-deleted'] as const),
      ...(['role-created', 'role-changed', 'role-deleted'] as const),
      ...(['method-created', 'method-changed', 'method-deleted', 'login', 'logout'] as const),
      ...(['device-added', 'device-removed'] as const),
    ],
  },
} satisfies Record<string, EventGroup>

export type EventGroupName = keyof typeof eventGroups

/** Whether the event tells of a failure, even one that is over. */
export function isFailure(event: LoggedEvent): boolean {
  const { kind, status, count } = event
  if (event.deployment !== undefined && (status === 'failed' || status === 'interrupted')) return true
  if (isCrash(event) || kind === 'container-failed' || kind === 'container-unhealthy') return true
  if (kind === 'check-changed') return (status === 'critical' || count > 1) && !isStart(event)
  return kind === 'member-failed' || kind === 'lock-lost' || (kind === 'member-returned' && count > 1)
}

export interface EventSelection {
  service: string
  host: string
  what: EventGroupName
  /** A duration or a time, as the API takes it; '' for all. */
  since: string
  /** The moment to look at. */
  at: number | undefined
  /** Selects only events with a lower id: the next page. */
  before: number | undefined
}

export function selectionOf(query: URLSearchParams, zone: TimeZone): EventSelection {
  const text = (name: string) => (query.get(name) ?? '').trim()
  const [what, since, before] = [text('what'), text('since'), Number(text('before'))]
  return {
    service: text('service'),
    host: text('host'),
    what: Object.hasOwn(eventGroups, what) ? (what as EventGroupName) : '',
    since: sinceTime(since, 0) === undefined ? '' : since,
    at: zone.parse(text('at')),
    before: before > 0 ? before : undefined,
  }
}

/** @param now wall clock */
function sinceTime(since: string, now: number): number | undefined {
  if (since === '') return undefined
  const time = parseRfc3339(since)
  if (time !== undefined) return time
  try {
    return now - parseDuration(since)
  } catch {
    return undefined
  }
}

export function addressOf({ service, host, what, since, at, before }: EventSelection): string {
  // The next full second, so that an event at this moment comes after it.
  const moment = at === undefined ? undefined : rfc3339Time(1000 * Math.ceil(at / 1000))
  return address('events', { service, host, what, since, at: moment, before })
}

/** Matches events by the whole selection, except for the position in the list. */
export function matcherOf(selection: EventSelection, now: number): (event: LoggedEvent) => boolean {
  const { what } = selection
  const [service, host] = [caseFolded(selection.service), caseFolded(selection.host)]
  const { kinds }: EventGroup = eventGroups[what]
  const since = sinceTime(selection.since, now) ?? Number.NEGATIVE_INFINITY
  return (event) =>
    event.at >= since &&
    concerns(event, service, host) &&
    (what === 'failures' ? isFailure(event) : kinds === undefined || kinds.includes(event.kind))
}

/** The API address for the selected events, from this agent's copy. */
export function apiAddress({ service, host, what, since }: EventSelection): string {
  const { kinds, filter }: EventGroup = eventGroups[what]
  return address('/v1/rollcall/events', { service, node: host, kind: kinds?.join(), filter, since, stale: 'true' })
}

/** The command that lists the selected events. */
export function commandOf({ service, host, what, since }: EventSelection): string {
  const { kinds, filter = '' }: EventGroup = eventGroups[what]
  const options = Object.entries({ since, service, node: host, kind: kinds?.join() ?? '', filter })
  const args = options.filter(([, value]) => value !== '').map(([name, value]) => shellWord(`-${name}=${value}`))
  return ['registry events', ...args].join(' ')
}
