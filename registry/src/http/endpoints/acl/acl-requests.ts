/** Shared by the endpoints under `/v1/acl/`: permissions, reading the tables, decoding bodies, and writing. */

import type { Access } from '../../../acl/access.ts'
import type { AclView } from '../../../acl/model.ts'
import { BadRequest, PermissionDenied, Refused } from '../../../errors.ts'
import type { AclCommand } from '../../../store/acl/acl-commands.ts'
import { parseUuid } from '../../../store/uuid.ts'
import type { StoreView } from '../../../store/view.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, EndpointHandler } from '../../endpoint.ts'
import { JsonFields, parseJson } from '../../json/decode-json.ts'
import { rejectUnknownFields } from '../../json/unknown-fields.ts'
import { needs } from '../../permissions.ts'
import { accessOf } from '../../request-token.ts'
import { type HttpResponse, json, text } from '../../response.ts'
import { readStore } from '../../store-reads.ts'

/** The fields of the rows that read the tables. */
export const aclRead = { permission: needs('acl', 'read'), needsAcl: true, failsWithIndex: true } as const
/** The fields of the rows that change the tables. */
export const aclWrite = { permission: needs('acl', 'write'), needsAcl: true } as const

/** While a read waits, its token may be deleted or lose the right. @throws PermissionDenied, AclNotFound */
export function expectAcl(call: EndpointCall, access: Access): void {
  if (!mayAcl(call, access)) throw new PermissionDenied(undefined, { resource: 'acl', access, name: '' })
}

/** @throws AclNotFound */
export function mayAcl(call: EndpointCall, access: Access): boolean {
  return accessOf(call).authorizer.allows('acl', access, '')
}

/** A response, given the headers of the read. */
type Respond = (headers: Record<string, string>) => HttpResponse<never>

/**
 * Answers a read of the tables, which takes `acl:read` and may block like every other (`?index`).
 * @param look returns the body, or makes a response of its own
 * @throws FailedRead
 */
export async function readAcl<Json>(
  call: EndpointCall,
  look: (view: AclView) => { body: Json } | Respond,
  needed: Access | 'nothing' = 'read',
): Promise<HttpResponse<Json>> {
  const question = {
    topics: [{ kind: 'acl' as const }],
    read: ({ acl }: StoreView) => {
      if (needed !== 'nothing') expectAcl(call, needed)
      return { index: acl.index, value: look(acl) }
    },
  }
  const { value, headers } = await readStore(call, question)
  return typeof value === 'function' ? value(headers) : json(call, value.body, headers)
}

/**
 * The JSON object of a request. Like Consul, refuses unknown fields, but not empty ones: a misspelled `Datacenters` would make a
 * policy count everywhere.
 * @param known names of fields; those that clients send back unchanged are known as well
 * @throws BadRequest
 */
export async function aclBody<Field extends string>(
  call: EndpointCall,
  known: readonly Field[],
): Promise<JsonFields<Field>> {
  const value = parseJson(await readBody(call))
  const fields = new JsonFields<Field>(value, '')
  rejectUnknownFields(value, [...known, ...returned])
  return fields
}

/** Fields of responses, which clients send back with a change. Namespaces and partitions are of Consul Enterprise. */
const returned = ['Hash', 'CreateTime', 'CreateIndex', 'ModifyIndex', 'Namespace', 'Partition']

/** Errors about the body get Consul's beginning: `Policy decoding failed: EOF`. */
export function decoding(failure: string, handle: (call: EndpointCall) => Promise<HttpResponse>): EndpointHandler {
  const general = /^Request decode failed: /
  return async (call) => {
    try {
      return await handle(call)
    } catch (error) {
      if (!(error instanceof BadRequest && general.test(error.message))) throw error
      throw new BadRequest(error.message.replace(general, `${failure}: `), { cause: error })
    }
  }
}

/** Consul ignores `?filter` here, and a program that deletes what it is given would delete all. @throws BadRequest */
export function refuseFilter({ query }: EndpointCall): void {
  if (!query.get('filter')) return
  const instead = 'to filter tokens, use ?policy=, ?role=, ?servicename= or ?authmethod='
  throw new BadRequest(`ACL list endpoints do not support ?filter=; ${instead}`)
}

/** The response for a row that does not exist. */
export const notFound: Respond = (headers) => text(403, 'ACL not found', headers)

const validAclName = /^[A-Za-z0-9\-_]{1,128}$/

/** @param kind `Role` @throws Refused in Consul's words */
export function expectAclName(kind: string, name: string): void {
  if (name === '') throw new Refused(`Invalid ${kind}: no Name is set`)
  if (!validAclName.test(name)) {
    throw new Refused(`Invalid ${kind}: invalid Name. Only alphanumeric characters, '-' and '_' are allowed`)
  }
}

/** The stored form of an id. @param lookup `failed acl policy lookup` @throws Refused in Consul's words */
export function aclId(text: string, lookup: string): string {
  const found = parseUuid(text)
  if ('error' in found) throw new Refused(`${lookup}: index error: ${found.error}`)
  return found.id
}

/** @throws as  `AgentApi.write` */
export async function writeAcl({ api }: EndpointCall, command: AclCommand): Promise<void> {
  await api.write(command)
}
