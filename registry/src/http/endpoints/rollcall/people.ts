/**
 * `/v1/rollcall/people`: the tokens of laptops and of read-only colleagues, for `docker rollcall connect` and `access`. Besides a
 * management token, a server accepts its own agent token (`agent/security/people-tokens.ts`).
 */
import type { AclToken, AclTokenDefinition } from '../../../acl/model.ts'
import { isOwnServerToken, personWith } from '../../../agent/security/people-tokens.ts'
import {
  isPersonName,
  type Person,
  type PersonGrant,
  type PersonPolicy,
  type PersonRequest,
  type PersonShape,
  personKinds,
  personNameRule,
} from '../../../api/plugin/people.ts'
import { BadRequest, NoLeader, NotFound } from '../../../errors.ts'
import { parseDuration } from '../../../formats/duration.ts'
import { rfc3339Time } from '../../../formats/go-time.ts'
import type { Millis } from '../../../model.ts'
import type { AclCommand } from '../../../store/acl/acl-commands.ts'
import { always, type EndpointCall, type Endpoints } from '../../endpoint.ts'
import type { Permission } from '../../permissions.ts'
import { accessOf } from '../../request-token.ts'
import { type HttpResponse, json } from '../../response.ts'
import { aclBody } from '../acl/acl-requests.ts'

const isFromOwnHost = (call: EndpointCall): boolean => isOwnServerToken(call.api, accessOf(call))

const permission: Permission = (call) =>
  call.api.acl.enabled && isFromOwnHost(call) ? 'rows' : { resource: 'acl', access: 'write', name: '' }

const atServer = { permission, needsAcl: true, needsServer: always, datacenter: 'checked' } as const

export const peopleEndpoints: Endpoints = {
  'GET /v1/rollcall/people': {
    summary: "Lists the laptops and the read-only colleagues. A server also accepts its own agent's token.",
    ...atServer,
    answer: list,
  },
  'PUT /v1/rollcall/people': {
    summary:
      'Returns the token of the person with `Name`, `Kind` (`laptop` or `read-only`) and an optional `TTL`, and creates the token if necessary. A read-only token is returned only once.',
    ...atServer,
    answer: grant,
  },
  'DELETE /v1/rollcall/people/:name': {
    summary: 'Deletes the token of a laptop or of a read-only colleague.',
    ...atServer,
    takesId: true,
    answer: revoke,
  },
}

interface Holder extends Person {
  token: AclToken
}

const lifetimeMax: Millis = 365 * 86_400_000

/** The leader deletes an expired token a moment later. */
function holders({ api, services }: EndpointCall): Holder[] {
  const { acl } = api.view
  return acl.tokens().flatMap((token) => {
    const person = personWith(token, acl)
    const hasExpired = token.expires !== 0 && token.expires <= services.clock.wall()
    return person === undefined || hasExpired ? [] : { ...person, token }
  })
}

/** Without a leader, lists this server's own copy. */
async function list(call: EndpointCall): Promise<HttpResponse<PersonShape[]>> {
  await call.api.acl.catchUp()
  const shapes = holders(call).map(({ Name, Kind, token }) => ({
    Name,
    Kind,
    CreateTime: rfc3339Time(token.created),
    ...(token.expires !== 0 && { ExpirationTime: rfc3339Time(token.expires) }),
  }))
  return json(
    call,
    shapes.sort((one, other) => one.Name.localeCompare(other.Name, 'en')),
  )
}

async function grant(call: EndpointCall): Promise<HttpResponse<PersonGrant>> {
  const { Name, Kind, expires } = await readRequest(call)
  try {
    await call.api.read('default')
  } catch (error) {
    const known = error instanceof NoLeader && Kind === 'laptop' ? grantWithoutLeader(call, Name) : undefined
    if (known === undefined) throw error
    return json(call, known)
  }
  const known = holders(call).find((each) => each.Name === Name)
  if (known !== undefined && (known.Kind !== 'laptop' || Kind !== 'laptop'))
    throw new BadRequest(`"${Name}" has access already; choose another name, or revoke that access first`)
  const token = known?.token ?? (await newToken(call, { Name, Kind }))
  if (known === undefined || token.expires !== expires) {
    const { createIndex: _created, modifyIndex: _modified, ...definition } = token as AclToken
    await write(call, { type: 'acl.token.set', create: known === undefined, token: { ...definition, expires } })
  }
  return json(call, { SecretID: token.secret ?? '', IsBorrowed: false })
}

/** A new laptop must be able to show the status, and to recover the cluster, while no token can be created. */
function grantWithoutLeader(call: EndpointCall, name: string): PersonGrant | undefined {
  const deployers = holders(call).filter(({ Kind }) => Kind !== 'read-only')
  const holder = deployers.find(({ Name }) => Name === name) ?? deployers[0]
  return holder && { SecretID: holder.token.secret ?? '', IsBorrowed: holder.Name !== name }
}

/** @throws BadRequest */
async function readRequest(call: EndpointCall): Promise<Person & { expires: Millis }> {
  const fields = await aclBody<keyof PersonRequest>(call, ['Name', 'Kind', 'TTL'])
  const Name = fields.text('Name')
  if (!isPersonName(Name)) throw new BadRequest(`Name: expected ${personNameRule}, received ${JSON.stringify(Name)}`)
  const Kind = fields.text('Kind')
  if (Kind !== 'laptop' && Kind !== 'read-only')
    throw new BadRequest(`Kind: expected laptop or read-only, received ${JSON.stringify(Kind)}`)
  const ttl = fields.text('TTL')
  if (ttl === '') return { Name, Kind, expires: 0 }
  const lifetime = parseDuration(ttl)
  if (!(lifetime > 0 && lifetime <= lifetimeMax))
    throw new BadRequest(`TTL: expected more than 0 and at most a year, received ${JSON.stringify(ttl)}`)
  return { Name, Kind, expires: Math.round(call.services.clock.wall() + lifetime) }
}

async function newToken(call: EndpointCall, { Name, Kind }: Person): Promise<AclTokenDefinition> {
  const { api, services } = call
  const { prefix, policy } = personKinds[Kind]
  const secret = api.acl.newSecret()
  return {
    accessor: services.random.uuid(),
    secret,
    hash: api.acl.digest(secret),
    description: prefix + Name,
    policies: [await policyId(call, policy)],
    roles: [],
    serviceIdentities: [],
    nodeIdentities: [],
    local: false,
    created: Math.round(services.clock.wall()),
    expires: 0,
  }
}

/** An existing policy keeps its rules, which an operator may have changed. */
async function policyId(call: EndpointCall, policy: PersonPolicy): Promise<string> {
  const knownId = (): string | undefined => call.api.view.acl.policyByName(policy.name)?.id
  const id = knownId() ?? call.services.random.uuid()
  if (id === knownId()) return id
  try {
    await write(call, { type: 'acl.policy.set', create: true, policy: { id, ...policy, datacenters: [] } })
    return id
  } catch (error) {
    // Another laptop may be connecting at the same moment.
    await call.api.acl.catchUp()
    return knownId() ?? Promise.reject(error)
  }
}

async function revoke(call: EndpointCall): Promise<HttpResponse<Person>> {
  await call.api.read('default')
  // Concurrent requests can have created several tokens with one name.
  const found = holders(call).filter(({ Name }) => Name === call.name)
  const [first] = found
  if (first === undefined) throw new NotFound(`no laptop or colleague has the name ${JSON.stringify(call.name)}`)
  for (const { token } of found) await write(call, { type: 'acl.token.delete', accessor: token.accessor })
  return json(call, { Name: first.Name, Kind: first.Kind })
}

async function write(call: EndpointCall, command: AclCommand): Promise<void> {
  await (isFromOwnHost(call) ? call.api.writeAclAsServer(command) : call.api.write(command))
}
