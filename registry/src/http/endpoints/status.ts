/** `/v1/status/`: the leader and the voters. Works without a leader. */
import type { Endpoints } from '../endpoint.ts'
import { json } from '../response.ts'

export const statusEndpoints: Endpoints = {
  'GET /v1/status/leader': {
    summary: "Returns the leader's address.",
    permission: 'open',
    datacenter: 'checked',
    answer: (call) => json(call, call.api.leader()),
  },
  'GET /v1/status/peers': {
    summary: 'Lists the addresses of the voters.',
    permission: 'open',
    datacenter: 'checked',
    answer: (call) => json(call, call.api.peers()),
  },
}
