/**
 * `/v1/rollcall/events`: what happened in the cluster, the newest last. A blocking query returns what came after its index and
 * nothing else, so a client that passes the index on gets each event once: `docs/reference/events.md`.
 */

import { shownCause } from '../../../api/secrets.ts'
import type { ClusterEventShape } from '../../../api/shapes.ts'
import { BadRequest } from '../../../errors.ts'
import { parseDuration } from '../../../formats/duration.ts'
import { parseRfc3339, rfc3339Time } from '../../../formats/go-time.ts'
import { clusterEventKinds, type Index } from '../../../model.ts'
import { concerns, eventLog, eventLogTopics, type LoggedEvent, publicId } from '../../../store/event-log.ts'
import { caseFolded } from '../../../store/table.ts'
import type { Indexed, StoreView } from '../../../store/view.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import type { FilterSchema } from '../../json/filter-selector.ts'
import { inSlices, listResponse } from '../../json/list-response.ts'
import type { HttpResponse } from '../../response.ts'
import { parseReadOptions, readStore } from '../../store-reads.ts'

export const clusterEventEndpoints: Endpoints = {
  'GET /v1/rollcall/events': {
    summary:
      'Lists cluster events and their causes, oldest first. Filter with `?limit=`, `?since=`, `?kind=`, `?service=` and `?node=`.',
    permission: 'rows',
    isRedacted: true,
    answer: list,
  },
}

async function list(call: EndpointCall): Promise<HttpResponse<ClusterEventShape[]>> {
  const read = parseReadOptions(call)
  const limit = limitOf(call.query)
  const matches = matcherOf(call.query, call.services.clock.wall())
  await inSlices(call, call.api.view.parseHistory())
  const found = await readStore(call, {
    topics: [...eventLogTopics],
    filterSchema: eventSchema,
    // `?filter` applies to all events, so the limit must come after it.
    read: (view) =>
      changesSince(read.index, view, matches, call.query.has('filter') ? Number.POSITIVE_INFINITY : limit),
  })
  const order = (newestFirst: LoggedEvent[]) => newestFirst.slice(0, limit).reverse()
  return listResponse(call, { rows: found.value, order, toJson: eventShape, filterSchema: eventSchema }, found.headers)
}

type Matcher = (event: LoggedEvent) => boolean

/** The events since `index`, newest first. Only a matching event raises the index and so ends a blocking query. */
function changesSince(index: Index, view: StoreView, matches: Matcher, max: number): Indexed<Iterable<LoggedEvent>> {
  const all = eventLog(view)
  const [newest] = selected(all, index, matches, 1)
  const { leftOut } = view.clusterEvents()
  return {
    index: newest?.index ?? Math.max(1, Math.min(index, view.index)),
    value: selected(all, index, matches, max),
    ...(leftOut && { leftOut }),
  }
}

function* selected(newestFirst: Iterable<LoggedEvent>, after: Index, matches: Matcher, max: number) {
  let count = 0
  for (const event of newestFirst) {
    if (event.index <= after || count === max) return
    if (!matches(event)) continue
    count++
    yield event
  }
}

function limitOf(query: URLSearchParams): number {
  const text = query.get('limit')
  if (text === null) return Number.POSITIVE_INFINITY
  if (!/^0*[1-9]\d{0,8}$/.test(text)) throw invalid('limit', text, 'a number greater than 0')
  return Number(text)
}

/** @throws BadRequest */
function matcherOf(query: URLSearchParams, now: number): Matcher {
  const since = sinceOf(query, now)
  const kinds = new Set<string>(query.getAll('kind').flatMap((text) => text.split(',')))
  for (const kind of kinds) {
    if (clusterEventKinds.some((known) => known === kind)) continue
    throw invalid('kind', kind, `one of ${clusterEventKinds.join(', ')}`)
  }
  const [service, node] = [caseFolded(query.get('service') ?? ''), caseFolded(query.get('node') ?? '')]
  return (event) => event.at >= since && (kinds.size === 0 || kinds.has(event.kind)) && concerns(event, service, node)
}

function sinceOf(query: URLSearchParams, now: number): number {
  const text = query.get('since')
  if (text === null) return Number.NEGATIVE_INFINITY
  const time = parseRfc3339(text)
  if (time !== undefined) return time
  try {
    return now - parseDuration(text)
  } catch {
    throw invalid('since', text, 'a duration such as 1h30m, or a time such as 2026-01-31T03:00:00Z')
  }
}

function invalid(name: string, text: string, expected: string): BadRequest {
  return new BadRequest(`Invalid ${name} ${JSON.stringify(text)}: expected ${expected}`)
}

function eventShape(event: LoggedEvent): ClusterEventShape {
  return {
    ID: publicId(event),
    Index: event.index,
    Time: time(event.at),
    Kind: event.kind,
    Node: event.node,
    ServiceName: event.service,
    ServiceID: event.instance,
    CheckID: event.check,
    CheckName: event.checkName,
    Key: event.key,
    Status: event.status,
    Cause: shownCause(event.cause),
    Count: event.count,
    Since: time(event.since),
    By: event.by,
    ACLID: event.acl,
    ACLName: event.aclName,
    ...(event.project !== undefined && { Project: event.project }),
    ...(event.deployment !== undefined && { Deployment: event.deployment }),
  }
}

/** RFC 3339 in UTC, with milliseconds. */
function time(wall: number): string {
  return rfc3339Time(wall).replace('Z', `.${String(wall % 1000).padStart(3, '0')}Z`)
}

const eventSchema: FilterSchema = {
  fields: {
    ID: 'whole',
    Index: 'whole',
    Time: 'text',
    Kind: 'text',
    Node: 'text',
    ServiceName: 'text',
    ServiceID: 'text',
    CheckID: 'text',
    CheckName: 'text',
    Key: 'text',
    Status: 'text',
    Cause: 'text',
    Count: 'whole',
    Since: 'text',
    By: 'text',
    ACLID: 'text',
    ACLName: 'text',
  },
}
