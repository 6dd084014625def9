/** `/v1/acl/role` and `/v1/acl/roles`: policies and identities that several tokens share. */

import type { AclRoleShape } from '../../../api/acl-shapes.ts'
import { BadRequest, Refused } from '../../../errors.ts'
import { always, type EndpointCall, type Endpoints } from '../../endpoint.ts'
import { empty, type HttpResponse, json } from '../../response.ts'
import { grantFields, grantsOf } from './acl-grants.ts'
import {
  aclBody,
  aclId,
  aclRead,
  aclWrite,
  decoding,
  expectAclName,
  readAcl,
  refuseFilter,
  writeAcl,
} from './acl-requests.ts'
import { roleShape } from './acl-shapes.ts'

const lookup = 'failed acl role lookup'
/** An unknown role is a 404, unlike an unknown policy. */
const noRole = () => empty(404)

const changes = { ...aclWrite, changesShared: always } as const
const put = decoding('Role decoding failed', write)

export const aclRoleEndpoints: Endpoints = {
  'GET /v1/acl/roles': { summary: 'Lists roles. `?policy=` filters by policy.', ...aclRead, answer: list },
  'PUT /v1/acl/role': { summary: 'Creates a role.', ...changes, answer: put },
  'GET /v1/acl/role/:role': { summary: 'Returns a role by ID.', ...aclRead, answer: (call) => read(call, 'ID') },
  'GET /v1/acl/role/name/:name': {
    summary: 'Returns a role by name.',
    ...aclRead,
    answer: (call) => read(call, 'Name'),
  },
  'PUT /v1/acl/role/:role': { summary: 'Updates a role.', ...changes, answer: put },
  'DELETE /v1/acl/role/:role': { summary: 'Deletes a role.', ...changes, answer: remove },
}

function list(call: EndpointCall): Promise<HttpResponse<AclRoleShape[]>> {
  refuseFilter(call)
  const policy = call.query.get('policy') ?? ''
  return readAcl(call, (view) => {
    const rows = view.roles().filter(({ policies }) => policy === '' || policies.includes(policy))
    return { body: rows.map((role) => roleShape(role, view, call.api.acl.digest)) }
  })
}

function read(call: EndpointCall, by: 'ID' | 'Name'): Promise<HttpResponse<AclRoleShape>> {
  const { name, api } = call
  if (name === '') throw new BadRequest(`Missing role ${by}`)
  return readAcl(call, (view) => {
    const role = by === 'ID' ? view.role(aclId(name, lookup)) : view.roleByName(name)
    return role === undefined ? noRole : { body: roleShape(role, view, api.acl.digest) }
  })
}

/** Creates a role, or replaces the one in the path. */
async function write(call: EndpointCall): Promise<HttpResponse<AclRoleShape>> {
  const { api } = call
  const fields = await aclBody<keyof AclRoleShape>(call, ['ID', 'Name', 'Description', ...grantFields])
  const given = fields.text('ID')
  if (given !== '' && given !== call.name) {
    throw new BadRequest('Role ID in URL and payload do not match')
  }
  const name = fields.text('Name')
  expectAclName('Role', name)
  const create = call.name === ''
  const id = create ? call.services.random.uuid() : roleId(call.name)
  const { acl: view } = (await api.read('default')).view
  const role = { id, name, description: fields.text('Description'), ...grantsOf(fields, view, 'role') }
  await writeAcl(call, { type: 'acl.role.set', role, create })
  const written = api.view.acl.role(id) ?? { ...role, createIndex: 0, modifyIndex: 0 }
  return json(call, roleShape(written, api.view.acl, api.acl.digest))
}

function roleId(text: string): string {
  try {
    return aclId(text, lookup)
  } catch (error) {
    throw new Refused('Role ID invalid UUID', { cause: error })
  }
}

async function remove(call: EndpointCall): Promise<HttpResponse> {
  if (call.name === '') throw new BadRequest('Missing role ID')
  await writeAcl(call, { type: 'acl.role.delete', id: aclId(call.name, lookup) })
  return json(call, true)
}
