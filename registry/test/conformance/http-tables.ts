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

const areas: readonly [title: string, path: RegExp][] = [
  ['Key/value store', /^\/v1\/kv/],
  ['Catalog', /^\/v1\/catalog/],
  ['Health', /^\/v1\/health/],
  ['Agent', /^\/v1\/agent/],
  ['Sessions', /^\/v1\/session/],
  ['Transactions, events, prepared queries', /^\/v1\/(txn|event|query)/],
  ['Status, operators, coordinates, snapshots', /^\/v1\/(status|operator|coordinate|snapshot)/],
  ['Everything else', /^/],
]

/** The row of requests that are for no endpoint. */
const none = 'An unsupported method, `OPTIONS` or an unknown path'

interface Row {
  endpoint: string
  path: string
  answers: number
  parameters: Set<string>
  differing: Difference[]
}

/** The page with the new tables of `npm run conformance -- KIND --write`. @throws Error when it has no marks for them */
export function pageWith(page: string, kind: string, made: string): string {
  const begins = `<!-- made by npm run conformance -- ${kind} --write -->`
  const from = page.indexOf(begins)
  const to = page.indexOf(ends, from)
  if (from < 0 || to < 0) throw new Error(`expected "${begins}" and later "${ends}" in the page of compatibility`)
  return `${page.slice(0, from + begins.length)}\n${made}\n${page.slice(to)}`
}

export function httpTables(): string {
  const rows = new Map<string, Row>()
  const all = profiles.flatMap((profile) => recordings(profile).map((recording) => ({ profile, recording })))
  for (const { profile, recording } of all) add(rows, recording, `${profile}/${recording.id}`)
  const left = new Set(rows.values())
  const lines = areas.flatMap(([title, path], at) => {
    const isHere = (row: Row) => (row.endpoint === none ? at === areas.length - 1 : path.test(row.path))
    const here = [...left].filter(isHere).sort((one, other) => (one.path < other.path ? -1 : 1))
    for (const row of here) left.delete(row)
    return [
      '',
      `**${title}**`,
      '',
      '| Endpoint | Parameters | Responses | Rollcall |',
      '|---|---|---|---|',
      ...here.map(line),
    ]
  })
  const absent = differences.filter(isAbsence).length
  const counted =
    `Of ${all.length} recorded responses, ${all.length - differences.length} are the same in Rollcall. ` +
    `Intentional differences account for ${differences.length - absent}, and unsupported endpoints for ${absent}.`
  return [counted, ...lines].join('\n')
}

function add(rows: Map<string, Row>, { request, response }: Recording, id: string): void {
  const [path = '', query = ''] = request.path.split('?')
  const name = nameOf(path)
  const status = 'status' in response ? response.status : 0
  const isNone = request.method === 'OPTIONS' || status === 405 || (status === 404 && name === path)
  const endpoint = isNone || !/^\/(v1\/\w|ui|$|debug)/.test(path) ? none : `\`${request.method} ${name}\``
  const row = rows.get(endpoint) ?? { endpoint, path: name, answers: 0, parameters: new Set(), differing: [] }
  rows.set(endpoint, row)
  row.answers++
  for (const parameter of new URLSearchParams(query).keys()) row.parameters.add(parameter)
  const difference = differences.find((each) => each.id === id)
  if (difference !== undefined) row.differing.push(difference)
}

function nameOf(path: string): string {
  const known = endpoints.find((endpoint) => {
    const [before = '', after = ''] = endpoint.split(/:\w+/)
    return endpoint.includes(':') ? path.startsWith(before) && path.endsWith(after) : path === endpoint
  })
  return known ?? path
}

const isAbsence = ({ answer, later }: Difference) => answer === '404 ' && !later

function line({ endpoint, parameters, answers, differing }: Row): string {
  const reasons = [...new Set(differing.map(({ reason }) => reason))].join('; ')
  const absent = differing.length > 0 && differing.every(isAbsence)
  const verdict = absent ? 'Not supported' : differing.length < answers ? 'Same, except' : 'Differs'
  const here = differing.length === 0 ? 'Same.' : `${verdict}: ${reasons}.`
  const named = [...parameters].sort().map((name) => `\`${name}\` `)
  return `| ${endpoint} | ${named.join('')}| ${answers} | ${here} |`
}
