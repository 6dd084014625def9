/**
 * `/v1/agent/`: this node alone. Its registered services and checks (anti-entropy copies them into the catalog), the
 * members as gossip reports them, and operations on the agent itself: join, leave, reload.
 */

import type { AgentApi, SelfApi, StateApi } from '../../../agent/agent-api.ts'
import { hostTokenAccessors } from '../../../agent/security/host-tokens.ts'
import type { AgentServiceShape, CheckShape, MemberShape, SelfShape } from '../../../api/shapes.ts'
import { BadRequest, NotFound, PermissionDenied, Refused } from '../../../errors.ts'
import { encode } from '../../../formats/encode-json.ts'
import { typedTruth } from '../../../formats/typed-values.ts'
import { isMaintenance } from '../../../health/worst-status.ts'
import { BoundedCache } from '../../../lib/bounded-cache.ts'
import { type CheckStatus, isLive, noBuildDate } from '../../../model.ts'
import { hasPeersOf, isSameName } from '../../../store/network/network-peers.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { expectRoomForChecks, registeredAtAgent } from '../../json/check-limits.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import { filterOf } from '../../json/filter.ts'
import { checkSchema, memberSchema, serviceSchema } from '../../json/filter-selector.ts'
import { filteredRows } from '../../json/list-response.ts'
import {
  checkRegistration,
  dnsWarnings,
  remoteScriptsDisabled,
  type ScriptPolicy,
  serviceRegistration,
} from '../../json/registration.ts'
import { agentCheck, agentService, consulMember } from '../../json/response-shapes.ts'
import { needs, permissionsOnAgent, permissionsOnLocalService } from '../../permissions.ts'
import { empty, type HttpResponse, json, text } from '../../response.ts'
import { leftOutHeader, parseReadOptions, waitForChange } from '../../store-reads.ts'
import { consulCoordinate } from '../catalog/coordinates.ts'
import { logDroppedFields } from '../catalog/dropped-fields.ts'
import { writeCause } from '../catalog/write-cause.ts'
import { localServices, ofLocalState, sortedById, sortedServices, unknownIdMessage } from './local-services.ts'

const readsAgent = { permission: permissionsOnAgent('agent', 'read'), datacenter: 'agent' } as const
const changesAgent = { permission: permissionsOnAgent('agent', 'write'), datacenter: 'agent' } as const
const ofRows = { permission: 'rows', ...ofLocalState } as const
const ofOneRow = { ...ofRows, takesId: true } as const

export const agentEndpoints: Endpoints = {
  'GET /v1/agent/self': {
    summary: "Returns the agent's configuration, member information and network coordinate.",
    ...readsAgent,
    answer: (call) => json(call, selfShape(call.api)),
  },
  'GET /v1/agent/version': {
    summary: "Returns the agent's version.",
    ...readsAgent,
    answer: (call) => json(call, version(call.api)),
  },
  'GET /v1/agent/members': {
    summary: 'Lists the members of the gossip pool. `?wan=1` lists the servers of all datacenters.',
    permission: 'rows',
    datacenter: 'agent',
    answer: members,
  },
  'PUT /v1/agent/join/:address': {
    summary: "Joins the agent to another agent's cluster. `?wan=1` joins a server in another datacenter.",
    ...changesAgent,
    answer: join,
  },
  'PUT /v1/agent/leave': { summary: 'Makes the agent leave the cluster and exit.', ...changesAgent, answer: leave },
  'PUT /v1/agent/force-leave/:node': {
    summary:
      'Marks a failed member as having left. `?prune` removes the member immediately. `?wan` applies only to the WAN pool.',
    permission: needs('operator', 'write'),
    datacenter: 'agent',
    answer: forceLeave,
  },
  'PUT /v1/agent/reload': {
    summary: "Reloads the agent's configuration files.",
    ...changesAgent,
    answer: reload,
  },
}

export const refusalEndpoints: Endpoints = {
  'GET /v1/rollcall/refusal': {
    summary:
      'Returns why the agent rejected the last registration of the service `?id=`, or an empty string if it was not rejected.',
    ...readsAgent,
    answer: (call) => json(call, call.once(refusals).get(call.query.get('id') ?? '') ?? ''),
  },
}

export const localEndpoints: Endpoints = {
  'GET /v1/agent/services': {
    summary: 'Lists the services that are registered with the agent.',
    ...ofRows,
    answer: services,
  },
  'GET /v1/agent/service/:service_id': {
    summary: 'Returns a service that is registered with the agent.',
    ...ofOneRow,
    permission: permissionsOnLocalService('read'),
    answer: service,
  },
  'PUT /v1/agent/service/register': {
    summary: "Registers a service and its checks. `?replace-existing-checks=true` removes the service's other checks.",
    ...ofRows,
    answer: registerService,
  },
  'PUT /v1/agent/service/deregister/:service_id': {
    summary: 'Deregisters a service and its checks.',
    ...ofOneRow,
    answer: deregisterService,
  },
  'GET /v1/agent/checks': {
    summary: 'Lists the checks that are registered with the agent.',
    ...ofRows,
    answer: checks,
  },
  'PUT /v1/agent/check/register': {
    summary: 'Registers a node check or a service check.',
    ...ofRows,
    answer: registerCheck,
  },
  'PUT /v1/agent/check/deregister/:check_id': { summary: 'Deregisters a check.', ...ofOneRow, answer: deregisterCheck },
  'PUT /v1/agent/check/pass/:check_id': {
    summary: 'Sets a TTL check to `passing`. `?note=` sets its output.',
    ...ofOneRow,
    answer: (call) => updateTtl(call, 'passing'),
  },
  'PUT /v1/agent/check/warn/:check_id': {
    summary: 'Sets a TTL check to `warning`. `?note=` sets its output.',
    ...ofOneRow,
    answer: (call) => updateTtl(call, 'warning'),
  },
  'PUT /v1/agent/check/fail/:check_id': {
    summary: 'Sets a TTL check to `critical`. `?note=` sets its output.',
    ...ofOneRow,
    answer: (call) => updateTtl(call, 'critical'),
  },
  'PUT /v1/agent/check/update/:check_id': {
    summary: "Sets a TTL check's status and output from the request body.",
    ...ofOneRow,
    answer: updateCheck,
  },
}

function selfShape(api: AgentApi) {
  const { identity } = api
  const own = api.ownMember()
  const configuration = api.configuration()
  return {
    Config: {
      Datacenter: identity.datacenter,
      PrimaryDatacenter: String(configuration.PrimaryDatacenter ?? identity.datacenter),
      NodeName: identity.name,
      NodeID: identity.id,
      Revision: '',
      Server: identity.server,
      Version: identity.version,
      BuildDate: noBuildDate,
    },
    DebugConfig: { ...configuration, NodeID: identity.id },
    Coord: consulCoordinate(api.coordinates.own),
    Member: own === undefined ? null : consulMember(own),
    Stats: api.statistics(),
    Meta: identity.meta,
  } satisfies Omit<SelfShape, 'Member'> & Record<'Coord' | 'Member', unknown>
}

/** The version endpoint of Consul 1.11 and later. There is no build date or commit: the agent runs from source. */
function version({ identity }: SelfApi): unknown {
  return { SHA: '', BuildDate: noBuildDate, HumanVersion: identity.version, FIPS: '' }
}

async function members(call: EndpointCall): Promise<HttpResponse<MemberShape[]>> {
  const { api, query } = call
  const segment = query.get('segment') ?? ''
  if (segment !== '' && segment !== '_all') {
    throw new Refused('Network segments are not supported in this version of Consul')
  }
  // As in Consul 1.8, `?wan` without a value selects the LAN.
  const pool = query.get('wan') ? 'wan' : 'lan'
  const keep = filterOf(call, memberSchema)
  const all = api.members(pool).map(consulMember)
  // This agent is a member itself: without any, the token may read none.
  const headers = pool === 'lan' && all.length === 0 ? leftOutHeader({ leftOut: true }) : {}
  return json(call, await filteredRows(call, all, keep), headers)
}

async function services(call: EndpointCall): Promise<HttpResponse<Record<string, AgentServiceShape>>> {
  const keep = filterOf(call, serviceSchema)
  const all = sortedServices(call.api).map((each) => agentService(each, call.api.identity.datacenter))
  const kept = await filteredRows(call, all, keep)
  return json(call, Object.fromEntries(kept.map((each) => [each.ID, each])), hiddenRowsHeader(call, 'services', all))
}

async function checks(call: EndpointCall): Promise<HttpResponse<Record<string, CheckShape>>> {
  const { api } = call
  let keep: ReturnType<typeof filterOf>
  try {
    keep = filterOf(call, checkSchema)
  } catch (error) {
    // On this path alone, Consul leaves out the prefix of the message.
    throw new Refused((error as Error).message.replace(/^Failed to create boolean expression evaluator: /, ''))
  }
  const services = localServices(api)
  const all = sortedById(api.local.checks()).map((check) =>
    agentCheck(api.identity.name, check, services.get(check.result.serviceId)),
  )
  const kept = await filteredRows(call, all, keep)
  return json(call, Object.fromEntries(kept.map((each) => [each.CheckID, each])), hiddenRowsHeader(call, 'checks', all))
}

function hiddenRowsHeader(
  { api }: EndpointCall,
  list: 'services' | 'checks',
  readable: readonly unknown[],
): Record<string, string> {
  return (api.local.unfilteredCount?.(list) ?? 0) > readable.length ? leftOutHeader({ leftOut: true }) : {}
}

/** One service; with `?hash=`, waits until its content hash differs. */
async function service(call: EndpointCall): Promise<HttpResponse<AgentServiceShape>> {
  const { api, name, query } = call
  const look = () => {
    const found = localServices(api).get(name)
    if (found === undefined) throw new NotFound(`unknown service ID: ${name}`)
    const shaped = agentService(found, api.identity.datacenter)
    return { shaped, hash: contentHash(encode(shaped)) }
  }
  const read = parseReadOptions(call)
  const known = query.get('hash') ?? ''
  let found = look()
  if (known === found.hash) {
    // A local registration wakes this wait when anti-entropy has written it to the catalog.
    const topics = [{ kind: 'node' as const, node: api.identity.name }]
    found = await waitForChange(call, read.wait, topics, (over) => {
      const now = look()
      return over || now.hash !== known ? now : undefined
    })
  }
  const { shaped, hash } = found
  return json(call, { ...shaped, ContentHash: hash }, { 'X-Consul-Contenthash': hash })
}

/** FNV-1a, 64 bits: detects changes, is no protection against forgery. */
function contentHash(content: string): string {
  let hash = 0xcbf29ce484222325n
  for (const byte of Buffer.from(content)) hash = ((hash ^ BigInt(byte)) * 0x100000001b3n) & 0xffff_ffff_ffff_ffffn
  return hash.toString(16).padStart(16, '0')
}

/** Why the last registration with each id was refused. */
const refusals = () => new BoundedCache<string, string>(256 * 1024)

async function registerService(call: EndpointCall): Promise<HttpResponse> {
  const body = parseJson(await readBody(call))
  const { ID: id } = (body ?? {}) as { ID?: unknown }
  try {
    const { service, checks } = serviceRegistration(body, scriptsOf(call))
    expectRoomForChecks(registeredAtAgent(call.api.local), [service], checks)
    for (const warning of dnsWarnings(service)) call.services.log('warn', 'agent', warning)
    const replace = typedTruth(call.query.get('replace-existing-checks') ?? '').value === true
    await call.api.local.registerService(service, checks, replace, writeCause(call))
    call.once(refusals).delete(service.id)
    logDroppedFields(call, body, 'service')
    return empty()
  } catch (error) {
    const { message } = error as Error
    if (typeof id === 'string') call.once(refusals).set(id, message, 100 + id.length + message.length)
    throw error
  }
}

function scriptsOf({ settings }: EndpointCall): ScriptPolicy {
  return settings.remoteScripts ? 'allowed' : remoteScriptsDisabled
}

/** As in Consul 1.8, an unknown id is no error: clients often deregister twice when they stop. */
async function deregisterService(call: EndpointCall): Promise<HttpResponse> {
  const { api, name } = call
  if (name === '') throw new Refused('ServiceID missing')
  await ignoreNotFound(api.local.deregisterService(name, writeCause(call)))
  return empty()
}

async function registerCheck(call: EndpointCall): Promise<HttpResponse> {
  const body = parseJson(await readBody(call))
  const check = checkRegistration(body, scriptsOf(call))
  expectRoomForChecks(registeredAtAgent(call.api.local), [], [check])
  await call.api.local.registerCheck(check)
  logDroppedFields(call, body, 'check')
  return empty()
}

async function deregisterCheck({ api, name }: EndpointCall): Promise<HttpResponse> {
  if (name === '') throw new Refused('CheckID missing')
  await ignoreNotFound(api.local.deregisterCheck(name))
  return empty()
}

async function ignoreNotFound(done: Promise<void>): Promise<void> {
  try {
    await done
  } catch (error) {
    if (!(error instanceof NotFound)) throw error
  }
}

async function updateCheck(call: EndpointCall): Promise<HttpResponse> {
  const fields = new JsonFields(parseJson(await readBody(call)), 'checkUpdate')
  const status = fields.text('Status')
  if (status !== 'passing' && status !== 'warning' && status !== 'critical') {
    throw new BadRequest(`Invalid check status: '${status}'`)
  }
  return updateTtl(call, status, fields.text('Output'))
}

async function updateTtl(
  { api, name: id, query }: EndpointCall,
  status: CheckStatus,
  output = query.get('note') ?? '',
): Promise<HttpResponse> {
  const withoutTtl = `CheckID ${JSON.stringify(id)} does not have associated TTL`
  if (isMaintenance(id)) throw new Refused(withoutTtl)
  try {
    await api.local.updateTtl(id, status, output, query.get('reason') ?? undefined)
  } catch (error) {
    if (!(error instanceof NotFound || error instanceof BadRequest)) throw error
    // Clients register again upon the status and the words of Consul 1.8, and npm's `consul` drops texts of 80 characters or more.
    // So the hint of later Consuls follows only where it names the mistake.
    const isName = api.local.checks().some(({ definition }) => [definition.name, definition.serviceId].includes(id))
    const isMistaken = error instanceof NotFound && id !== '' && isName
    throw new Refused(isMistaken ? `${withoutTtl}. ${unknownIdMessage('check', id)}` : withoutTtl)
  }
  return empty()
}

async function join({ api, name, query }: EndpointCall): Promise<HttpResponse> {
  const pool = query.get('wan') ? 'wan' : 'lan'
  if (pool === 'wan' && !api.identity.server) throw new Refused('Must be a server to join WAN cluster')
  if (name === '') throw joinFailed(['Failed to resolve : lookup : no such host'])
  try {
    await api.join([name], pool)
  } catch (error) {
    const host = name.replace(/^\[(.*)\](:\d+)?$|^([^:]*):\d+$/, '$1$3')
    const causes: unknown[] = error instanceof AggregateError ? error.errors : [error]
    throw joinFailed(
      causes.map((cause) => {
        const reason = cause instanceof Error ? cause.message : String(cause)
        return reason.startsWith('Failed to') ? reason : `Failed to join ${host}: ${reason}`
      }),
    )
  }
  return empty()
}

/** Errors in the format of Go's multierror, which ends with an empty line. */
function joinFailed(reasons: string[]): Refused {
  const count = reasons.length === 1 ? '1 error' : `${reasons.length} errors`
  return new Refused(`${count} occurred:\n${reasons.map((reason) => `\t* ${reason}\n`).join('')}\n`)
}

async function reload({ services }: EndpointCall): Promise<HttpResponse> {
  if (services.reload === undefined) return empty(404)
  await services.reload()
  return empty()
}

async function leave({ api }: EndpointCall): Promise<HttpResponse> {
  await api.leave(true)
  return empty()
}

async function forceLeave({ api, name, query }: EndpointCall): Promise<HttpResponse> {
  const onlyWan = query.has('wan')
  const isRemoval = query.has('prune') && !onlyWan
  const tokens = isRemoval ? hostTokenAccessors(name, api.view.acl) : []
  const peers = api.view.networkPeers()
  const hasPeers = isRemoval && hasPeersOf(peers.value, name)
  try {
    const done = await api.forceLeave(name, query.has('prune'), onlyWan)
    // Consul's answer is empty, and clients ignore the body.
    if (done === 'stays') {
      return text(
        200,
        `${name} is still alive, so it remains a member; run "registry leave" on that host, or stop its agent and try again`,
      )
    }
  } catch (error) {
    if (!(error instanceof NotFound)) throw error
    // The node's tokens and its row in the table of network peers may outlast its gossip entry.
    if (tokens.length === 0 && !hasPeers) throw new Refused(`agent: No node found with name '${name}'`)
  }
  if (api.members('lan').some((member) => isSameName(member.name, name) && isLive(member))) {
    if (tokens.length === 0 && !hasPeers) return empty()
    const kept = tokens.length === 0 ? 'it remains in the private network' : 'its tokens were not revoked'
    return text(200, `${name} is not marked as failed yet, so ${kept}; try again once it is marked as failed`)
  }
  // The token may be unable to read the row.
  if (hasPeers || (isRemoval && peers.leftOut))
    await api.write({ type: 'network.host.delete', name, cause: 'removed with force-leave' })
  return removeTokens(api, name, tokens)
}

/** Deletes the tokens that the cluster gave to a host that is gone. */
async function removeTokens(api: StateApi, host: string, accessors: readonly string[]): Promise<HttpResponse> {
  try {
    for (const accessor of accessors) await api.write({ type: 'acl.token.delete', accessor })
  } catch (error) {
    if (!(error instanceof PermissionDenied)) throw error
    return text(
      200,
      `${host} was removed from the cluster, but its tokens remain valid; revoking them requires acl:write`,
    )
  }
  return empty()
}
