/** A node with access control, and shorthands for auth methods, binding rules and logins. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: bind names have this syntax
import assert from 'node:assert/strict'
import { SigningKey } from './jwt-issuer.ts'
import { SingleNode, type SingleNodeOptions } from './single-node.ts'

export const management = 'ffffffff-aaaa-bbbb-cccc-000000000001'
/** The current time in seconds. */
export const now = 1_800_000_000
export const key = new SigningKey('key')
export const mappings = { ClaimMappings: { sub: 'sub', '/nest/team': 'team' }, ListClaimMappings: { groups: 'groups' } }
export const withKey = { JWTValidationPubKeys: [key.pem] }

export async function guardedNode(options: SingleNodeOptions = {}) {
  const node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' }, ...options })
  node.options.clock.wall = () => now * 1000
  await node.request('PUT', '/v1/acl/bootstrap', JSON.stringify({ BootstrapSecret: management }))
  const ask = async (request: string, body?: unknown, secret = management) => {
    const [verb = '', path = ''] = request.split(' ')
    const { status, text, json } = await node.request(verb, path, JSON.stringify(body), { 'X-Consul-Token': secret })
    return { status, json, said: `${status} ${text}` }
  }
  const method = (Config: object, more = {}) =>
    ask('PUT /v1/acl/auth-method', { Name: 'ci', Type: 'jwt', Config: { ...mappings, ...Config }, ...more })
  const rule = (BindType: string, BindName: string, more = {}) =>
    ask('PUT /v1/acl/binding-rule', { AuthMethod: 'ci', BindType, BindName, ...more })
  const send = (BearerToken: string, more = {}) =>
    ask('POST /v1/acl/login', { AuthMethod: 'ci', BearerToken, ...more }, '')
  const login = (claims: object = {}, by = key) => send(by.jwt({ iat: now, exp: now + 86_400, sub: 'web', ...claims }))
  return { node, ask, method, rule, send, login }
}

/** With a method, and a rule that makes `sub` a service. */
export async function nodeWithLogins(config: object = withKey, more = {}) {
  const guarded = await guardedNode()
  assert.match((await guarded.method(config, more)).said, /^200/)
  assert.match((await guarded.rule('service', '${value.sub}')).said, /^200/)
  return guarded
}

export function assertBegins({ said }: { said: string }, expected: string): void {
  assert.equal(said.slice(0, expected.length), expected, said)
}
