/** `/v1/acl/policy` and `/v1/acl/policies`. */

import { expectNoIgnoredDenial } from '../../../acl/ignored-denials.ts'
import { managementPolicyId, readOnlyPolicyId } from '../../../acl/model.ts'
import { readPolicy } from '../../../acl/policy-rules.ts'
import type { AclPolicyShape } from '../../../api/acl-shapes.ts'
import { BadRequest, Refused } from '../../../errors.ts'
import { always, type EndpointCall, type Endpoints } from '../../endpoint.ts'
import { type HttpResponse, json } from '../../response.ts'
import {
  aclBody,
  aclId,
  aclRead,
  aclWrite,
  decoding,
  notFound,
  readAcl,
  refuseFilter,
  writeAcl,
} from './acl-requests.ts'
import { policyShape } from './acl-shapes.ts'

const lookup = 'failed acl policy lookup'

const changes = { ...aclWrite, changesShared: always } as const
const put = decoding('Policy decoding failed', write)

export const aclPolicyEndpoints: Endpoints = {
  'GET /v1/acl/policies': { summary: 'Lists policies.', ...aclRead, answer: list },
  'PUT /v1/acl/policy': { summary: 'Creates a policy.', ...changes, answer: put },
  'GET /v1/acl/policy/:policy': { summary: 'Returns a policy by ID.', ...aclRead, answer: (call) => read(call, 'ID') },
  'GET /v1/acl/policy/name/:name': {
    summary: 'Returns a policy by name.',
    ...aclRead,
    answer: (call) => read(call, 'Name'),
  },
  'PUT /v1/acl/policy/:policy': { summary: 'Updates a policy.', ...changes, answer: put },
  'DELETE /v1/acl/policy/:policy': { summary: 'Deletes a policy.', ...changes, answer: remove },
}

function list(call: EndpointCall): Promise<HttpResponse<AclPolicyShape[]>> {
  refuseFilter(call)
  const { digest } = call.api.acl
  return readAcl(call, (view) => ({ body: view.policies().map((policy) => policyShape(policy, digest, false)) }))
}

function read(call: EndpointCall, by: 'ID' | 'Name'): Promise<HttpResponse<AclPolicyShape>> {
  const { name, api } = call
  if (name === '') throw new BadRequest(`Missing policy ${by}`)
  return readAcl(call, (view) => {
    const policy = by === 'ID' ? view.policy(aclId(name, lookup)) : view.policyByName(name)
    return policy === undefined ? notFound : { body: policyShape(policy, api.acl.digest, true) }
  })
}

/** Creates a policy, or replaces the one in the path. */
async function write(call: EndpointCall): Promise<HttpResponse<AclPolicyShape>> {
  const fields = await aclBody<keyof AclPolicyShape>(call, ['ID', 'Name', 'Description', 'Rules', 'Datacenters'])
  const create = call.name === ''
  const given = fields.text('ID')
  if (create && given !== '') throw new BadRequest('Cannot specify the ID when creating a new policy')
  if (given !== '' && given !== call.name) {
    throw new BadRequest('Policy ID in URL and payload do not match')
  }
  const [name, rules, datacenters] = [fields.text('Name'), fields.text('Rules'), fields.texts('Datacenters')]
  expectPolicyName(name, call.name === readOnlyPolicyId)
  const id = create ? call.services.random.uuid() : policyId(call.name)
  if (id === managementPolicyId && datacenters.length > 0) {
    throw new Refused('Changing the Datacenters of the builtin global-management policy is not permitted')
  }
  if (id === readOnlyPolicyId && datacenters.length > 0) {
    throw new Refused('Changing the Datacenters of the builtin/global-read-only policy is not permitted')
  }
  const warnings = warningsAbout(rules)
  expectNoIgnoredDenial({ rules, datacenters }, call.api.view.acl.policy(id))
  const policy = { id, name, description: fields.text('Description'), rules, datacenters }
  await writeAcl(call, { type: 'acl.policy.set', policy, create })
  const written = call.api.view.acl.policy(id) ?? { ...policy, createIndex: 0, modifyIndex: 0 }
  const shape = policyShape(written, call.api.acl.digest, true)
  // Consul stores such rules without a warning.
  return json(call, warnings.length === 0 ? shape : { ...shape, Warnings: warnings })
}

/** @throws Refused in Consul's words */
function expectPolicyName(name: string, isBuiltin: boolean): void {
  const invalid = (why: string) => new Refused(`Invalid Policy: invalid Name. ${why}`)
  if (name === '') throw new Refused('Invalid Policy: no Name is set')
  if (name.length > 128) throw invalid('Length must be greater than 0 and less than 128')
  if (name.startsWith('/') || (!isBuiltin && /^builtin\//i.test(name))) {
    throw invalid("Names cannot be prefixed with '/' or 'builtin/'")
  }
  if (!/^[\w-]+(?:\/[\w-]*)?$/.test(name)) {
    throw invalid("Only alphanumeric characters, a single '/', '-' and '_' are allowed")
  }
}

function policyId(text: string): string {
  try {
    return aclId(text, lookup)
  } catch (error) {
    throw new Refused('Policy ID invalid UUID', { cause: error })
  }
}

/** @throws Refused: Consul answers 500 to invalid rules */
function warningsAbout(rules: string): string[] {
  try {
    return readPolicy(rules, '').warnings
  } catch (error) {
    throw new Refused((error as BadRequest).message, { cause: error })
  }
}

async function remove(call: EndpointCall): Promise<HttpResponse> {
  if (call.name === '') throw new BadRequest('Missing policy ID')
  await writeAcl(call, { type: 'acl.policy.delete', id: aclId(call.name, lookup) })
  return json(call, true)
}
