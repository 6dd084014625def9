/** `/debug/pprof/`: Consul has the profiles of Go there, behind access control. There are none here. */
import type { Endpoints } from '../../endpoint.ts'
import { needs } from '../../permissions.ts'
import { text } from '../../response.ts'

const none = {
  summary: 'Not found.',
  permission: needs('operator', 'read'),
  answer: () =>
    text(404, 'There are no profiles here: /debug/pprof/ belongs to the runtime of Go, and Rollcall runs on Node.js'),
} as const

export const profilingEndpoints: Endpoints = {
  'GET /debug/pprof/:profile': none,
  'PUT /debug/pprof/:profile': none,
  'POST /debug/pprof/:profile': none,
  'DELETE /debug/pprof/:profile': none,
}
