/**
 * Auth methods and binding rules make tokens for logins by Kubernetes, JWT or OIDC. They are not supported: there are none, and
 * requests to make a method or to use one say so.
 */

import { AclNotFound, Refused } from '../errors.ts'
import { aclRead, aclWrite, readAcl } from './acl-requests.ts'
import { readBody } from './body.ts'
import { JsonFields, parseJson } from './decode-json.ts'
import type { EndpointCall, Endpoints } from './endpoint.ts'
import { empty, json } from './response.ts'

const instead = 'logins are not supported here; make a token with PUT /v1/acl/token'

const list = { ...aclRead, answer: (call: EndpointCall) => readAcl(call, () => ({ body: [] })) }
const read = { ...aclRead, answer: (call: EndpointCall) => readAcl(call, () => () => empty(404)) }
const setMethod = { ...aclWrite, answer: () => Promise.reject(new Refused(instead)) }
const setRule = { ...aclWrite, answer: refuseRule }
const remove = { ...aclWrite, answer: (call: EndpointCall) => json(call, true) }
const refuseLogin = () => Promise.reject(new AclNotFound(`ACL not found: ${instead}`))
const use = { permission: 'open', needsAcl: true, answer: refuseLogin } as const

export const aclLoginEndpoints: Endpoints = {
  'GET /v1/acl/auth-methods': { summary: 'An empty list of ways to log in.', ...list },
  'PUT /v1/acl/auth-method': { summary: 'Refused: tokens are made with `PUT /v1/acl/token`.', ...setMethod },
  'GET /v1/acl/auth-method/:name': { summary: 'Not found.', ...read },
  'PUT /v1/acl/auth-method/:name': {
    summary: 'Refused: tokens are made with `PUT /v1/acl/token`.',
    ...setMethod,
  },
  'DELETE /v1/acl/auth-method/:name': { summary: 'Done: there is none.', ...remove },
  'GET /v1/acl/binding-rules': { summary: 'An empty list of rules for logins.', ...list },
  'PUT /v1/acl/binding-rule': { summary: 'Refused: there is no way to log in.', ...setRule },
  'GET /v1/acl/binding-rule/:id': { summary: 'Not found.', ...read },
  'PUT /v1/acl/binding-rule/:id': { summary: 'Refused: there is no way to log in.', ...setRule },
  'DELETE /v1/acl/binding-rule/:id': { summary: 'Done: there is none.', ...remove },
  'POST /v1/acl/login': { summary: 'Refused: tokens are made with `PUT /v1/acl/token`.', ...use },
  'POST /v1/acl/logout': { summary: 'Refused: there are no logins.', ...use },
  'POST /v1/acl/oidc/:path': { summary: 'Refused: tokens are made with `PUT /v1/acl/token`.', ...use },
}

/** In Consul's words, which are true: there is no method that a rule could be for. */
async function refuseRule(call: EndpointCall): Promise<never> {
  const body = await readBody(call)
  const method = body.length === 0 ? '' : new JsonFields(parseJson(body), '').text('AuthMethod')
  throw new Refused(`cannot find auth method with name ${JSON.stringify(method)}`)
}
