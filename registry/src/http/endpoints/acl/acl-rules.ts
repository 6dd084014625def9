/** `POST /v1/internal/acl/authorize` checks a token's permissions; `/v1/acl/rules/translate` updates old rules. */

import { type Access, type Resource, resources } from '../../../acl/access.ts'
import { translatedRules } from '../../../acl/legacy-rules.ts'
import { isNameless } from '../../../acl/rules.ts'
import { BadRequest } from '../../../errors.ts'
import { decodeTextFile } from '../../../lib/text-file.ts'
import { readBody } from '../../body.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import { decodeError, JsonFields, parseJson } from '../../json/decode-json.ts'
import { needs } from '../../permissions.ts'
import { accessOf } from '../../request-token.ts'
import { type HttpResponse, json, text } from '../../response.ts'
import { aclId, aclRead, decoding, notFound, readAcl } from './acl-requests.ts'

/** Limit of questions in one request, as in Consul. */
const questionsMax = 64

export const aclRuleEndpoints: Endpoints = {
  'POST /v1/internal/acl/authorize': {
    summary: "Checks whether the request's token has each of up to 64 permissions.",
    permission: 'rows',
    needsAcl: true,
    answer: decoding('Failed to decode request body', answerQuestions),
  },
  'POST /v1/acl/rules/translate': {
    summary: 'Translates legacy rules (before Consul 1.4) to the current syntax.',
    permission: needs('acl', 'read'),
    needsAcl: true,
    answer: translate,
  },
  'GET /v1/acl/rules/translate/:accessor': {
    summary: "Translates a legacy token's rules to the current syntax.",
    ...aclRead,
    answer: translateToken,
  },
}

/** Any token may ask about itself: `[{"Resource":"key","Segment":"app/a","Access":"write"}]` gets `Allow` added. */
async function answerQuestions(call: EndpointCall): Promise<HttpResponse> {
  const questions = parseJson(await readBody(call))
  if (!Array.isArray(questions))
    throw decodeError('expected a list of permissions to check, such as [{"Resource":"key","Access":"read"}]')
  if (questions.length > questionsMax) {
    throw new BadRequest('Refusing to process more than 64 authorizations at once')
  }
  const { authorizer } = accessOf(call)
  const answers = questions.map((question) => {
    const fields = new JsonFields(question, 'ACLAuthorizationRequest')
    const segment = fields.text('Segment')
    const [resource, access] = askedAccess(fields.text('Resource'), fields.text('Access'))
    const allowed = authorizer.allows(resource, access, isNameless(resource) ? '' : segment)
    return { Resource: resource, ...(segment !== '' && { Segment: segment }), Access: access, Allow: allowed }
  })
  return json(call, answers)
}

/** @throws BadRequest in Consul's words */
function askedAccess(resource: string, access: string): [Resource, Access] {
  if (!resources.includes(resource as Resource)) {
    throw new BadRequest(`Invalid ACL resource requested: ${JSON.stringify(resource)}`)
  }
  if (access !== 'read' && access !== 'write' && !(access === 'list' && resource === 'key')) {
    throw new BadRequest(`Invalid access level for ${resource} resource: ${access}`)
  }
  return [resource as Resource, access]
}

async function translate(call: EndpointCall): Promise<HttpResponse> {
  return text(200, translatedRules(decodeTextFile(await readBody(call))))
}

/** Translates the embedded rules of a token from before Consul 1.4. */
async function translateToken(call: EndpointCall): Promise<HttpResponse> {
  if (call.name === '') throw new BadRequest('Missing token ID')
  return readAcl(call, (view) => {
    const token = view.token(aclId(call.name, 'failed acl token lookup'))
    return token === undefined ? notFound : (headers) => text(200, translatedRules(token.legacy?.rules ?? ''), headers)
  })
}
