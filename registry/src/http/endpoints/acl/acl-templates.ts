/** `/v1/acl/templated-policy` and `/v1/acl/templated-policies`. Templates belong to the build, so these requests never wait. */
import { templatePolicy } from '../../../acl/implied-policies.ts'
import { type PolicyTemplate, policyTemplate, policyTemplates, templateError } from '../../../acl/policy-templates.ts'
import type { AclPolicyShape, PolicyTemplateShape } from '../../../api/acl-shapes.ts'
import { BadRequest } from '../../../errors.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { parseJson } from '../../json/decode-json.ts'
import { needs } from '../../permissions.ts'
import { type HttpResponse, json } from '../../response.ts'
import { templateVariable } from './acl-grants.ts'
import { refuseFilter } from './acl-requests.ts'
import { impliedPolicyShape } from './acl-shapes.ts'

const reads = { permission: needs('acl', 'read'), needsAcl: true } as const

export const aclTemplateEndpoints: Endpoints = {
  'GET /v1/acl/templated-policies': { summary: 'Lists policy templates by name.', ...reads, answer: list },
  'GET /v1/acl/templated-policy/name/:name': { summary: 'Returns a policy template by name.', ...reads, answer: read },
  'POST /v1/acl/templated-policy/preview/:name': {
    summary:
      'Returns the policy that a template generates. Pass the template\'s variable in the body, for example `{"Name":"web"}`.',
    ...reads,
    answer: preview,
  },
}

function list(call: EndpointCall): HttpResponse<Record<string, PolicyTemplateShape>> {
  refuseFilter(call)
  return json(call, Object.fromEntries(policyTemplates.map((each) => [each.name, templateShape(each)])))
}

function read(call: EndpointCall): HttpResponse<PolicyTemplateShape> {
  const found = policyTemplate(call.name)
  if (found === undefined) throw new BadRequest(`${templateError({ template: call.name, name: '' })}`)
  return json(call, templateShape(found))
}

async function preview(call: EndpointCall): Promise<HttpResponse<AclPolicyShape>> {
  const body = await readBody(call)
  const use = { template: call.name, name: body.length === 0 ? '' : templateVariable(parseJson(body)), datacenters: [] }
  const problem = templateError(use)
  if (problem !== undefined) throw new BadRequest(problem)
  const { digest } = call.api.acl
  return json(call, impliedPolicyShape(templatePolicy(use), digest))
}

/** JSON Schema of the variables. */
const schema = { type: 'object', properties: { name: { type: 'string', minLength: 1 } }, required: ['name'] }

function templateShape({ name, description, hasVariable, rules }: PolicyTemplate): PolicyTemplateShape {
  const Schema = hasVariable ? JSON.stringify(schema, undefined, '\t') : ''
  return { TemplateName: name, Schema, Template: rules, Description: description }
}
