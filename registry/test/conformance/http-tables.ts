/**
 * The tables of HTTP endpoints in docs/compatibility/endpoints.md, made from the recordings and the known differences. `conformance.test.ts`
 * checks both.
 */
import { profiles, type Recording, recordings } from './recordings.ts'
import { type Difference, differences } from './replay.ts'

const ends = '<!-- made until here -->'

/** Paths with their parameters named as in the documentation; the first match counts. */
const endpoints: readonly string[] = [
  '/v1/kv/:key',
  '/v1/catalog/service/:service',
  '/v1/catalog/connect/:service',
  '/v1/catalog/gateway-services/:gateway',
  '/v1/catalog/node/:node',
  '/v1/catalog/node-services/:node',
  '/v1/health/service/:service',
  '/v1/health/connect/:service',
  '/v1/health/ingress/:service',
  '/v1/health/checks/:service',
  '/v1/health/node/:node',
  '/v1/health/state/:state',
  '/v1/agent/service/register',
  '/v1/agent/service/deregister/:id',
  '/v1/agent/service/maintenance/:id',
  '/v1/agent/service/:id',
  '/v1/agent/check/register',
  '/v1/agent/check/deregister/:id',
  '/v1/agent/check/pass/:id',
  '/v1/agent/check/warn/:id',
  '/v1/agent/check/fail/:id',
  '/v1/agent/check/update/:id',
  '/v1/agent/health/service/name/:service',
  '/v1/agent/health/service/id/:id',
  '/v1/agent/join/:address',
  '/v1/agent/force-leave/:node',
  '/v1/agent/token/:kind',
  '/v1/session/info/:session',
  '/v1/session/node/:node',
  '/v1/session/renew/:session',
  '/v1/session/destroy/:session',
  '/v1/event/fire/:name',
  '/v1/query/:query/execute',
  '/v1/query/:query/explain',
  '/v1/query/:query',
  '/v1/coordinate/node/:node',
  '/v1/internal/ui/node/:node',
  '/v1/acl/:any',
  '/v1/config/:kind',
]

/** The name for requests that are for no endpoint. */
const none = 'an unsupported method, `OPTIONS` or an unknown path'

/** The page with the new tables of `npm run conformance -- KIND --write`. @throws Error when it has no marks for them */
export function pageWith(page: string, kind: string, made: string): string {
  const begins = `<!-- made by npm run conformance -- ${kind} --write -->`
  const from = page.indexOf(begins)
  const to = page.indexOf(ends, from)
  if (from < 0 || to < 0) throw new Error(`expected "${begins}" and later "${ends}" in the page of compatibility`)
  return `${page.slice(0, from + begins.length)}\n${made}\n${page.slice(to)}`
}

export function httpTables(): string {
  const all = profiles.flatMap((profile) =>
    recordings(profile).map((recording) => ({
      endpoint: endpointOf(recording),
      reason: differences.find(({ id }) => id === `${profile}/${recording.id}`)?.reason,
    })),
  )
  const differing = all.filter(({ reason }) => reason !== undefined)
  const matching = all.filter(({ endpoint }) => !differing.some((each) => each.endpoint === endpoint))
  const namesOf = (responses: typeof all) => [...new Set(responses.map(({ endpoint }) => endpoint))].sort().join(', ')
  const absent = differences.filter(isAbsence).length
  return [
    `Of ${all.length} recorded responses, ${all.length - differences.length} are the same in Rollcall. ` +
      `Intentional differences account for ${differences.length - absent}, and unsupported endpoints for ${absent}.`,
    '',
    '| Endpoints | Difference |',
    '|---|---|',
    ...[...Map.groupBy(differing, ({ reason }) => reason)].map(([reason, same]) => `| ${namesOf(same)} | ${reason} |`),
    '',
    `All recorded responses of these endpoints match: ${namesOf(matching)}.`,
  ].join('\n')
}

function endpointOf({ request, response }: Recording): string {
  const [path = ''] = request.path.split('?')
  const name = nameOf(path)
  const status = 'status' in response ? response.status : 0
  const isNone = request.method === 'OPTIONS' || status === 405 || (status === 404 && name === path)
  return isNone || !/^\/(v1\/\w|ui|$|debug)/.test(path) ? none : `\`${request.method} ${name}\``
}

function nameOf(path: string): string {
  const known = endpoints.find((endpoint) => {
    const [before = '', after = ''] = endpoint.split(/:\w+/)
    return endpoint.includes(':') ? path.startsWith(before) && path.endsWith(after) : path === endpoint
  })
  return known ?? path
}

const isAbsence = ({ answer, later }: Difference) => answer === '404 ' && !later
