/** `/v1/operator/keyring`: lists and changes the keys of gossip encryption on all members. */

import type { AgentApi, KeyChange, KeyOperation, KeyReport } from '../../agent/agent-api.ts'
import type { KeyringShape } from '../../api/shapes.ts'
import { BadRequest, Refused } from '../../errors.ts'
import { readBody } from '../body.ts'
import type { EndpointCall, Endpoints } from '../endpoint.ts'
import { JsonFields, parseJson } from '../json/decode-json.ts'
import { needs } from '../permissions.ts'
import { empty, type HttpResponse, json } from '../response.ts'

const relayFactorMax = 5

const changesKeys = {
  permission: needs('keyring', 'write'),
  datacenter: 'ignored',
} as const

export const keyringEndpoints: Endpoints = {
  'GET /v1/operator/keyring': {
    summary: 'Lists the gossip encryption keys and the number of members that have each key.',
    permission: needs('keyring', 'read'),
    datacenter: 'ignored',
    answer: list,
  },
  'POST /v1/operator/keyring': {
    summary: 'Installs a new gossip encryption key on all members.',
    ...changesKeys,
    answer: (call) => change(call, 'install'),
  },
  'PUT /v1/operator/keyring': {
    summary: 'Sets the primary gossip encryption key, which all members use to encrypt.',
    ...changesKeys,
    answer: (call) => change(call, 'use'),
  },
  'DELETE /v1/operator/keyring': {
    summary: 'Removes a gossip encryption key from all members.',
    ...changesKeys,
    answer: (call) => change(call, 'remove'),
  },
}

async function change(call: EndpointCall, type: KeyChange): Promise<HttpResponse> {
  const key = await keyOf(call)
  checkRelayFactor(call.query)
  if (isLocalOnly(call.query)) {
    throw new BadRequest('Invalid use of local-only: local-only can only be set for list requests')
  }
  await runKeyOperation(call.api, { type, key })
  return empty()
}

async function list(call: EndpointCall): Promise<HttpResponse<KeyringShape[]>> {
  checkRelayFactor(call.query)
  const pools = await runKeyOperation(call.api, { type: 'list', localOnly: isLocalOnly(call.query) })
  return json(call, pools.map(poolShape))
}

/** @throws Refused in Consul's words when a member rejected the operation or did not answer */
async function runKeyOperation(api: AgentApi, operation: KeyOperation): Promise<KeyReport[]> {
  const pools = await api.keys.operate(operation)
  const errors = pools.flatMap(({ wan, datacenter, error, failures }) => {
    if (error === '') return []
    const pool = wan ? 'WAN' : `${datacenter} (LAN)`
    return [`${pool} error: ${error}`, ...failures.map(({ name, reason }) => `${name}: ${reason}`)]
  })
  if (errors.length > 0) {
    const lines = errors.map((error) => `\t* ${error}\n`).join('')
    throw new Refused(`${errors.length} ${errors.length === 1 ? 'error' : 'errors'} occurred:\n${lines}\n`)
  }
  return pools
}

function poolShape({ wan, datacenter, keys, primaryKeys, members }: KeyReport): KeyringShape {
  const counts = (of: Record<string, number>) =>
    Object.fromEntries(Object.entries(of).sort(([one], [other]) => (one < other ? -1 : 1)))
  return {
    WAN: wan,
    Datacenter: datacenter,
    Segment: '',
    Keys: counts(keys),
    PrimaryKeys: counts(primaryKeys),
    NumNodes: members,
  }
}

async function keyOf(call: EndpointCall): Promise<string> {
  const body = parseJson(await readBody(call))
  // Go's messages name the type with its package, and a field without it.
  new JsonFields(body, 'agent.keyringArgs')
  return new JsonFields(body, 'keyringArgs').text('Key')
}

/** Only validated: replies return on the connection of the request, so there is nothing to relay. */
function checkRelayFactor(query: URLSearchParams): void {
  const given = query.get('relay-factor') ?? ''
  if (given === '') return
  if (!/^[+-]?\d+$/.test(given)) {
    const quoted = JSON.stringify(given)
    throw new BadRequest(`Error parsing relay factor: strconv.Atoi: parsing ${quoted}: invalid syntax`)
  }
  if (Number(given) < 0 || Number(given) > relayFactorMax) {
    throw new BadRequest('Invalid relay-factor: Relay factor must be in range: [0, 5]')
  }
}

function isLocalOnly(query: URLSearchParams): boolean {
  const given = query.get('local-only') ?? ''
  if (/^(1|t|T|true|TRUE|True)$/.test(given)) return true
  if (given === '' || /^(0|f|F|false|FALSE|False)$/.test(given)) return false
  const quoted = JSON.stringify(given)
  throw new BadRequest(`Error parsing local-only: strconv.ParseBool: parsing ${quoted}: invalid syntax`)
}
