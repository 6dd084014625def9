/** `/debug/pprof/`: Consul 1.8 keeps the profiles of Go behind access control. There are none here. */
import type { Endpoints } from './endpoint.ts'
import { needs } from './permissions.ts'
import { empty } from './response.ts'

const none = {
  summary: 'Not found.',
  permission: needs('operator', 'read'),
  needsAcl: true,
  answer: () => empty(404),
} as const

export const profilingEndpoints: Endpoints = {
  'GET /debug/pprof/:profile': none,
  'PUT /debug/pprof/:profile': none,
  'POST /debug/pprof/:profile': none,
  'DELETE /debug/pprof/:profile': none,
}
