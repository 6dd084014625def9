/** `/v1/event/…`: fires user events into the gossip of this datacenter, and lists those that this agent received. */
import type { EventShape } from '../../api/shapes.ts'
import { BadRequest } from '../../errors.ts'
import type { Millis, UserEvent } from '../../model.ts'
import { readBody } from '../body.ts'
import type { EndpointCall, Endpoints } from '../endpoint.ts'
import { permissionsOnName } from '../permissions.ts'
import { type HttpResponse, json } from '../response.ts'
import { expectLocalDatacenter, isUint64, parseReadOptions, waitForChange } from '../store-reads.ts'

export const eventEndpoints: Endpoints = {
  'PUT /v1/event/fire/:event': {
    summary:
      'Fires a user event with the request body as its payload. `?node=`, `?service=` and `?tag=` limit it to matching agents.',
    permission: permissionsOnName('event', 'write'),
    answer: fire,
  },
  'GET /v1/event/list': {
    summary: 'Lists the user events that the agent received recently. `?name=` filters by name.',
    permission: 'rows',
    datacenter: 'ignored',
    answer: list,
  },
}

async function fire(call: EndpointCall): Promise<HttpResponse<EventShape>> {
  const { api, name, query } = call
  if (name === '') throw new BadRequest('Missing name')
  expectLocalDatacenter(call)
  const event = api.events.fire({
    name,
    payload: await readBody(call),
    nodeFilter: query.get('node') ?? '',
    serviceFilter: query.get('service') ?? '',
    tagFilter: query.get('tag') ?? '',
  })
  // Consul's answer has no Lamport time yet: its servers assign it.
  return json(call, eventShape({ ...event, ltime: 0 }))
}

/**
 * The index identifies the last event and has no order: a blocking query returns as soon as the index differs. Only
 * events that pass the filter `name` count. (As in Consul, `node`, `service` and `tag` have no effect here.)
 */
async function list(call: EndpointCall): Promise<HttpResponse<EventShape[]>> {
  const { api, query } = call
  const read = parseReadOptions(call)
  const name = query.get('name') ?? ''
  const known = knownIndex(query.get('index') ?? '')
  const look = () => {
    const events = name === '' ? api.events.list : api.events.list.filter((event) => event.name === name)
    return { events, index: eventIndex(events) }
  }
  const waits = {
    waitForChange: (_: unknown, wait: Millis, abandoned?: AbortSignal) => api.events.waitForEvent(wait, abandoned),
  }
  const found =
    known === 0n
      ? look()
      : await waitForChange({ ...call, api: waits }, read.wait, [], (over) => {
          const now = look()
          return over || now.index !== known ? now : undefined
        })
  return json(call, found.events.map(eventShape), { 'X-Consul-Index': String(found.index) })
}

/** 0 means: answer at once. `parseReadOptions` has rejected what is no number; all 64 bits count here. */
function knownIndex(text: string): bigint {
  return isUint64(text) ? BigInt(text) : 0n
}

/** As in Consul, the XOR of the two halves of the last event's id; never 0, which would not block. */
export function eventIndex(events: readonly UserEvent[]): bigint {
  const digits = events.at(-1)?.id.replaceAll('-', '') ?? ''
  if (!/^[0-9a-f]{32}$/i.test(digits)) return 1n
  return BigInt(`0x${digits.slice(0, 16)}`) ^ BigInt(`0x${digits.slice(16)}`)
}

function eventShape({ id, name, payload, nodeFilter, serviceFilter, tagFilter, ltime }: UserEvent): EventShape {
  return {
    ID: id,
    Name: name,
    Payload: payload.length === 0 ? null : Buffer.from(payload).toString('base64'),
    NodeFilter: nodeFilter,
    ServiceFilter: serviceFilter,
    TagFilter: tagFilter,
    Version: 1,
    LTime: ltime,
  }
}
