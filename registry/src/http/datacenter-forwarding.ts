/**
 * `?dc=`: a request for another datacenter is forwarded whole, handled by an agent there as if it had come there (the
 * dispatcher's `dispatchForwarded`), and its response returned as it is. A datacenter that is not known is left to the
 * endpoint, which refuses it in Consul's order. An agent that is no server forwards in the same way, to a server of its
 * own datacenter, the requests that need secrets.
 */
import type { ForwardedRequest, ForwardedResponse } from '../agent/agent-api.ts'
import { Refused } from '../errors.ts'
import type { Millis } from '../model.ts'
import { readBody } from './body.ts'
import type { EndpointCall, Step, Verb } from './endpoint.ts'
import { ClientDisconnected, emptyBody } from './request.ts'
import { accessOf, requestSecret, tokenKeyHeader } from './request-token.ts'
import type { HttpResponse } from './response.ts'
import { FailedRead, parseReadOptions } from './store-reads.ts'
import { withWanAddresses } from './wan-addresses.ts'

const forwardedHeaders = ['x-consul-token', 'authorization', 'cache-control', 'content-type']

export const forwardToDatacenter: Step = (call, next) => {
  const datacenter = otherDatacenter(call)
  if (datacenter === undefined) return next(call)
  return call.endpoint.forward?.(call, datacenter) ?? forwarded(call, { datacenter })
}

/** Whether another datacenter answers the whole request: then its rules alone count, which may allow the token more than ours. */
export function isAnsweredElsewhere(call: EndpointCall): boolean {
  return otherDatacenter(call) !== undefined && call.endpoint.forward === undefined
}

function otherDatacenter(call: EndpointCall): string | undefined {
  const datacenter = call.query.get('dc')
  const { datacenter: meaning } = call.endpoint
  if (datacenter === null || meaning === 'ignored' || meaning === 'agent') return undefined
  return isForwarded(call, datacenter) ? datacenter : undefined
}

/** Whether this datacenter is another one that is known. A forwarded request is not forwarded again. */
export function isForwarded({ api, request }: EndpointCall, datacenter: string): boolean {
  return (
    datacenter !== '' &&
    datacenter !== api.identity.datacenter &&
    request.forwardedBy === undefined &&
    api.datacenters.knows(datacenter) !== false
  )
}

export const forwardToServer: Step = (call, next) => {
  const { endpoint, request, api } = call
  if (endpoint.needsServer === undefined || request.forwardedBy !== undefined) return next(call)
  const { server, datacenter } = api.identity
  const respond = (isNeeded: boolean) => (isNeeded ? forwarded(call, { datacenter }) : next(call))
  const isNeeded = !server && endpoint.needsServer(call)
  return isNeeded instanceof Promise ? isNeeded.then(respond) : respond(isNeeded)
}

/** Marks a request that a secondary datacenter forwards to the primary one, which must not forward it again. */
const primaryHeader = 'x-rollcall-to-primary'

/** Tokens, policies and roles that all datacenters share are changed in the primary one, with the token of the request. */
export const forwardToPrimary: Step = (call, next) => {
  const { endpoint, request, api } = call
  const { changesShared } = endpoint
  const primary = changesShared && api.acl.primary
  if (changesShared === undefined || primary === undefined) return next(call)
  return readBody(call).then((body) => {
    const whole = { ...call, request: { ...request, body } }
    if (!changesShared(whole)) return next(whole)
    if (request.headers[primaryHeader] === undefined)
      return forwarded(whole, { datacenter: primary.datacenter, toPrimary: true })
    throw new Refused(
      `the request treats "${api.identity.datacenter}" as the primary datacenter, but that datacenter is ` +
        `configured to use "${primary.datacenter}"; set the same primary_datacenter everywhere`,
    )
  })
}

interface ForwardOptions {
  datacenter: string
  /** The method; by default that of the call. */
  method?: Verb
  /** The decoded path; by default that of the call. */
  path?: string
  /** The body, if it was read already. */
  body?: Uint8Array
  toPrimary?: boolean
}

async function forwarded(call: EndpointCall, forward: ForwardOptions): Promise<HttpResponse> {
  const { endpoint, request, settings, api } = call
  // Parsed here as well, to wait as long as a blocking query may take there.
  const read = request.method === 'GET' ? parseReadOptions(call) : undefined
  const wait = read === undefined || read.index === 0 ? 0 : (read.wait * 17) / 16
  try {
    const response = await forwardRequest(call, forward, endpoint.hasArchive ? archiveWait : wait)
    const isTranslated = settings.translateWanAddresses && endpoint.hasWanAddresses?.(call)
    return isTranslated ? withWanAddresses(response, api.identity.datacenter) : response
  } catch (error) {
    if (!endpoint.failsWithIndex || error instanceof ClientDisconnected) throw error
    throw new FailedRead('the read failed', { cause: error })
  }
}

/** Timeout for forwarding the archive of a large state. */
const archiveWait: Millis = 4 * 60_000

/** @throws as `DatacentersApi.http`; ClientDisconnected */
export async function forwardRequest(
  call: EndpointCall,
  forward: ForwardOptions,
  wait: Millis = 0,
): Promise<ForwardedResponse> {
  const { api, request, pretty } = call
  const { datacenter, method = request.method, path = call.route.path + call.name } = forward
  const body = forward.body ?? (method === 'GET' ? emptyBody : await readBody(call))
  const headers: Record<string, string> = forward.toPrimary === true ? { [primaryHeader]: '1' } : {}
  for (const name of forwardedHeaders) {
    const value = request.headers[name]
    if (value !== undefined) headers[name] = value
  }
  if (api.acl.enabled && requestSecret(call.query, request.headers) === '') {
    headers[tokenKeyHeader] = accessOf(call).key
  }
  const query = new URLSearchParams(call.query)
  query.delete('dc')
  // Distances are between nodes of one datacenter: this agent is no node there.
  if (query.get('near') === '_agent') query.delete('near')
  const forwarded: ForwardedRequest = {
    method,
    path,
    query: String(query),
    headers,
    body,
    pretty,
    node: api.identity.name,
  }
  // A half-closed connection may still want its response, but not that of a blocking query.
  const disconnected = method === 'GET' && wait === 0 ? undefined : request.client.signal
  try {
    return await api.datacenters.http(datacenter, forwarded, wait, disconnected)
  } catch (error) {
    if (disconnected?.aborted) throw new ClientDisconnected('the client disconnected while waiting', { cause: error })
    throw error
  }
}
