/** `/v1/rollcall/suspected-hosts`: the hosts whose instances this agent's DNS avoids (`agent/members/suspected-hosts.ts`). */
import type { Millis, NodeName } from '../../../model.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { type HttpResponse, json } from '../../response.ts'
import { leftOutHeader, parseReadOptions, waitForChange } from '../../store-reads.ts'

export const suspectedHostEndpoints: Endpoints = {
  'GET /v1/rollcall/suspected-hosts': {
    summary:
      'Lists the names of the nodes that this agent suspects of having failed. Supports blocking queries, with an index that is local to the agent.',
    permission: 'rows',
    datacenter: 'ignored',
    answer: list,
  },
}

/** A blocking query returns as soon as the index differs: the client's index may come from before a restart. */
async function list(call: EndpointCall): Promise<HttpResponse<NodeName[]>> {
  const { suspects } = call.api
  const read = parseReadOptions(call)
  const api = {
    waitForChange: (_: unknown, wait: Millis, signal?: AbortSignal) => suspects.waitForChange(wait, signal),
  }
  await waitForChange({ ...call, api }, read.wait, [], (isOver) => isOver || suspects.index !== read.index || undefined)
  return json(call, [...suspects.hosts].sort(), {
    'X-Consul-Index': String(suspects.index),
    ...leftOutHeader(suspects),
  })
}
