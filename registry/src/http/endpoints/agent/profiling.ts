/** `/debug/pprof/`: Consul has the profiles of Go there, behind access control. There are none here. */
import type { Endpoints } from '../../endpoint.ts'
import { needs } from '../../permissions.ts'
import { text } from '../../response.ts'

const none = {
  summary: 'Returns 404.',
  permission: needs('operator', 'read'),
  answer: () =>
    text(404, 'Profiling is not supported: /debug/pprof/ is part of the Go runtime, and Rollcall runs on Node.js'),
} as const

export const profilingEndpoints: Endpoints = {
  'GET /debug/pprof/:profile': none,
  'PUT /debug/pprof/:profile': none,
  'POST /debug/pprof/:profile': none,
  'DELETE /debug/pprof/:profile': none,
}
