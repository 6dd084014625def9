/** Prepared queries between datacenters: checks a received query and executes it. Results travel as bytes, in chunks if they are long. */
import { pack } from 'msgpackr/pack'
import { unpack } from 'msgpackr/unpack'
import { BadRequest } from '../../errors.ts'
import type { Millis, PreparedQueryService } from '../../model.ts'
import { expectRecord, validatePreparedQueryService } from '../../store/command-validation.ts'
import type { QueryParameters, QueryResult } from '../agent-api.ts'
import { parseFields } from '../rpc/parse-fields.ts'
import type { Queries } from './queries.ts'

/** How long a query by name may search other datacenters from here. */
const failoverTimeout: Millis = 5_000

interface Reply {
  /** The result in MessagePack. */
  body: Uint8Array
}

/** Answers a query from another datacenter. @throws BadRequest, Refused */
export async function executeForwardedQuery(queries: Queries, query: object): Promise<Reply> {
  const found = 'name' in query ? await byName(queries, query) : byService(queries, query)
  return { body: pack(found ?? null) }
}

/** Undefined: there is no such query. @throws BadRequest for a malformed reply, as from another version */
export function decodeQueryResult(reply: unknown): QueryResult | undefined {
  const { body } = (reply ?? {}) as Partial<Reply>
  const found = body instanceof Uint8Array ? (unpack(body) as QueryResult | null) : undefined
  if (found === null) return undefined
  if (typeof found?.datacenter !== 'string' || !Array.isArray(found.instances)) {
    throw new BadRequest('expected the result of a prepared query')
  }
  return found
}

function byName(queries: Queries, query: object): Promise<QueryResult | undefined> {
  const { name, asked } = parseFields<{ name: string; asked: object }>(query, { name: 'string', asked: 'object' })
  const whole = parseFields<QueryParameters>(asked, {
    near: 'string',
    ip: 'string',
    agent: 'string',
    limit: 'number',
    connect: 'boolean',
  })
  return queries.execute(name, whole, failoverTimeout)
}

function byService(queries: Queries, query: object): QueryResult {
  const { service, limit, connect } = parseFields<{ service: object; limit: number; connect: boolean }>(query, {
    service: 'object',
    limit: 'number',
    connect: 'boolean',
  })
  validatePreparedQueryService(expectRecord(service, 'service'))
  return queries.executeForFailover(service as PreparedQueryService, limit, connect)
}
