/**
 * `/v1/rollcall/security`: how far the cluster is protected, and how hosts join. `registry secure` uses it. Join tokens
 * and the secrets that a new host gets are in responses only, never in a log.
 */

import { SecretAttempts } from '../../../acl/secret-attempts.ts'
import type { RotationStatus } from '../../../api/plugin/rotation.ts'
import type { JoinTokenRequest, SecurityShape } from '../../../api/shapes.ts'
import { BadRequest, PermissionDenied, TooManyRequests } from '../../../errors.ts'
import { formatDuration, parseDuration } from '../../../formats/duration.ts'
import { type SecurityStage, securityStages } from '../../../store/cluster-security.ts'
import { readBody } from '../../body.ts'
import { always, type EndpointCall, type Endpoints } from '../../endpoint.ts'
import type { HttpServices } from '../../http-options.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import { needs } from '../../permissions.ts'
import { type HttpResponse, json } from '../../response.ts'
import { tunnelHostRequest } from './network-peers.ts'

const joinTokenLifeDefault = '1h'
const joinTokenLifeMax = 30 * 86_400_000

/** Other agents do not have the authority's key, nor the hashes of join tokens. */
const atServer = { needsServer: always, datacenter: 'checked' } as const

export const securityEndpoints: Endpoints = {
  'GET /v1/rollcall/security': {
    summary: 'Returns the progress of securing the cluster, and what blocks the next stage.',
    permission: needs('operator', 'read'),
    ...atServer,
    answer: status,
  },
  'PUT /v1/rollcall/security': {
    summary: 'Secures the cluster, like `registry secure`.',
    permission: needs('acl', 'write'),
    ...atServer,
    answer: protect,
  },
  'PUT /v1/rollcall/security/join-token': {
    summary: 'Creates a join token, which a host needs to join a secured cluster.',
    permission: needs('acl', 'write'),
    ...atServer,
    answer: addJoinToken,
  },
  'GET /v1/rollcall/security/rotation': {
    summary:
      "Returns the phase of the rotation of the cluster's secrets, the hosts that it waits for, and the lost servers.",
    permission: 'rows',
    ...atServer,
    answer: rotation,
  },
  'PUT /v1/rollcall/security/rotation': {
    summary: "Begins a rotation of the CA, the gossip key and the hosts' tokens, unless one is running.",
    permission: needs('acl', 'write'),
    ...atServer,
    answer: (call) => call.api.security.rotation.begin().then(() => rotation(call)),
  },
  'PUT /v1/rollcall/security/rotation/retire': {
    summary: "Retires the old CA, gossip keys and hosts' tokens, after every host has switched to the new ones.",
    permission: needs('acl', 'write'),
    ...atServer,
    answer: (call) => call.api.security.rotation.retire().then(() => rotation(call)),
  },
  'POST /v1/rollcall/security/join': {
    summary: "Exchanges a join token for the host's certificate, keys and ACL tokens.",
    permission: 'open',
    needsServer: always,
    answer: (call) => join(call, false),
  },
  'POST /v1/rollcall/security/join-tunnel': {
    summary:
      'Like `join`, but also adds the host in `Tunnel` to the tunnel, and returns the hosts of the private network.',
    permission: 'open',
    needsServer: always,
    answer: (call) => join(call, true),
  },
}

async function fieldsOf<Field extends string = string>(call: EndpointCall): Promise<JsonFields<Field>> {
  const body = await readBody(call)
  return new JsonFields(body.length === 0 ? {} : parseJson(body), '')
}

async function status(call: EndpointCall): Promise<HttpResponse<SecurityShape>> {
  const { stage, target, obstacles, authority, tokenless } = await call.api.security.status()
  return json(call, {
    Stage: stage,
    Target: target,
    Obstacles: obstacles,
    Authority: authority,
    ClientsWithoutToken: tokenless.map(({ node, address, program, requests }) => ({
      Node: node,
      Address: address,
      Program: program,
      Requests: requests,
    })),
  })
}

/** `Target`: 4 for tokens that need not be shown yet, 5 for those that must. */
async function protect(call: EndpointCall): Promise<HttpResponse<SecurityShape>> {
  const target = (await fieldsOf(call)).integer('Target')
  if (!Object.values(securityStages).includes(target as SecurityStage)) {
    throw new BadRequest(`Target: expected a stage from 1 to 5, received ${target}`)
  }
  await call.api.security.protect(target as SecurityStage)
  return status(call)
}

async function rotation(call: EndpointCall): Promise<HttpResponse<RotationStatus>> {
  return json(call, await call.api.security.rotation.status())
}

async function addJoinToken(call: EndpointCall): Promise<HttpResponse> {
  const fields = await fieldsOf<keyof JoinTokenRequest>(call)
  const role = fields.text('Role') || 'server'
  if (role !== 'server' && role !== 'client')
    throw new BadRequest(`Role: expected server or client, received "${role}"`)
  const lasts = parseDuration(fields.text('TTL') || joinTokenLifeDefault)
  if (!(lasts > 0 && lasts <= joinTokenLifeMax)) {
    throw new BadRequest(`TTL: expected more than 0 and at most ${formatDuration(joinTokenLifeMax)}`)
  }
  const uses = fields.integer('Uses') || 1
  if (uses < 1) throw new BadRequest(`Uses: expected at least 1, received ${uses}`)
  const token = await call.api.security.addJoinToken({ role, uses, expires: call.services.clock.wall() + lasts })
  return json(call, { Token: token, Role: role, Uses: uses, TTL: formatDuration(lasts) })
}

const joinAttempts = ({ clock }: HttpServices) => new SecretAttempts(clock)

/** Open to everybody, so a client with wrong join tokens has to wait. */
async function join(call: EndpointCall, isTunnel: boolean): Promise<HttpResponse> {
  const attempts = call.once(joinAttempts)
  const { client, forwardedBy } = call.request
  const from = client.address ?? forwardedBy ?? ''
  const pause = Math.ceil(attempts.pause(from) / 1000)
  if (pause > 0) {
    throw new TooManyRequests(`too many invalid join tokens from your address; try again in ${pause} seconds`)
  }
  const fields = await fieldsOf(call)
  const [secret, node, publicKey] = [fields.text('Secret'), fields.text('Node'), fields.text('PublicKey')]
  if (secret === '' || node === '' || publicKey === '') throw new BadRequest('Secret, Node and PublicKey are required')
  const tunnel = isTunnel ? tunnelHostRequest(node, fields.object('Tunnel')) : undefined
  const request = { secret, node, publicKey, addresses: fields.texts('Addresses'), tunnel }
  const admission = await call.api.security.admit(request).catch((error: unknown) => {
    if (error instanceof PermissionDenied) attempts.countWrong(from)
    throw error
  })
  return json(call, {
    Role: admission.role,
    Stage: admission.stage,
    Datacenter: admission.datacenter,
    Domain: admission.domain,
    Authority: admission.authority,
    Certificate: admission.certificate,
    GossipKeys: admission.gossipKeys,
    Tokens: admission.tokens,
    ...(admission.rotationStep && { RotationStep: admission.rotationStep }),
    Peers: call.api.peers(),
    ...(admission.network && { Network: admission.network }),
  })
}
