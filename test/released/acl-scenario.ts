/** An agent with access control from its configuration: tokens, policies, roles and logins. */
import { generateKeyPairSync, sign } from 'node:crypto'
import { command, fromFile, type Json, request, type Scenario, type Step, waitFor } from './scenario.ts'

const id = ({ ID }: Json): string => ID
/** Lists are ordered by random ids. */
const named = (name: string) => ({
  pick: (list: Json[]) => list.filter(({ Name, Description }) => Name === name || Description === name),
})
const rules = 'key_prefix "app/" { policy = "read" }'

const policies: Step[] = [
  command('acl bootstrap -format=json', { define: { token: ({ SecretID }) => SecretID } }),
  request('PUT /v1/acl/bootstrap'),
  request('PUT /v1/acl/policy', { body: { Name: 'reader', Rules: rules }, define: { policy: id } }),
  request('PUT /v1/acl/policy/$policy', {
    body: { Name: 'reader', Description: 'reads', Rules: rules, Datacenters: ['dc1'] },
  }),
  request('GET /v1/acl/policy/$policy'),
  request('GET /v1/acl/policy/name/reader'),
  request('GET /v1/acl/policies', named('reader')),
  command('acl policy read -format=json -name=reader'),
  command('acl policy read -name=absent'),
  request('PUT /v1/acl/role', { body: { Name: 'team', Policies: [{ Name: 'reader' }] }, define: { role: id } }),
  request('PUT /v1/acl/role/$role', {
    body: { Name: 'team', Policies: [{ ID: '$policy' }], NodeIdentities: [{ NodeName: 'host1', Datacenter: 'dc1' }] },
  }),
  request('GET /v1/acl/role/$role'),
  request('GET /v1/acl/role/name/team'),
  request('GET /v1/acl/roles?policy=$policy'),
  request('GET /v1/acl/roles?policy=00000000-0000-0000-0000-000000000001', { pick: (list) => list.length }),
  command('acl role list -format=json'),
]

const count = { pick: (list: Json[]) => list.length }
const tokens: Step[] = [
  request('PUT /v1/acl/token', {
    body: { Description: 'app', Policies: [{ Name: 'reader' }], ExpirationTTL: '1h' },
    define: { accessor: ({ AccessorID }) => AccessorID, secret: ({ SecretID }) => SecretID },
  }),
  request('PUT /v1/acl/token/$accessor', {
    body: { Description: 'app', Roles: [{ Name: 'team' }], ServiceIdentities: [{ ServiceName: 'web' }] },
  }),
  request('GET /v1/acl/token/$accessor'),
  request('GET /v1/acl/token/$accessor?expanded=true', { pick: Object.keys }),
  request('GET /v1/acl/token/self', { token: '$secret' }),
  request('GET /v1/acl/tokens', named('app')),
  request('GET /v1/acl/tokens?role=$role', count),
  request('GET /v1/acl/tokens?policy=$policy', count),
  request('PUT /v1/acl/token/$accessor/clone', { body: { Description: 'copy' } }),
  command('acl token create -format=json -description=other -policy-name=reader'),
  command('acl token read -format=json -self', { token: '$secret' }),
  request('PUT /v1/kv/app/color', { body: 'blue' }),
  request('PUT /v1/kv/app/color', { when: 'not allowed', body: 'red', token: '$secret' }),
  request('GET /v1/kv/app/color?token=$secret', { token: '' }),
  request('GET /v1/kv/app/color', { when: 'unknown token', token: 'unknown' }),
  waitFor('/v1/catalog/nodes', /host1/),
  request('GET /v1/catalog/nodes', { token: '' }),
  command('kv get app/color', { token: '' }),
  command('kv get -token=$secret app/color', { token: '' }),
  request('POST /v1/internal/acl/authorize', {
    body: [{ Resource: 'key', Segment: 'app/color', Access: 'read' }],
    token: '$secret',
  }),
  command('acl why -format=json -id=$accessor GET /v1/kv/app/color'),
  command('acl why -format=json -id=$accessor PUT /v1/kv/app/color'),
  request('GET /v1/rollcall/acl/why?request=GET%20/v1/kv/other&accessor=$accessor'),
  request('GET /v1/rollcall/acl/why?name=web.service.consul'),
  request('POST /v1/rollcall/acl/why?request=PUT%20/v1/agent/service/register', {
    body: { Name: 'web' },
    token: '$secret',
  }),
  request('PUT /v1/agent/token/agent', { body: { Token: '$token' } }),
  request('GET /v1/acl/replication'),
]

const legacyTokens: Step[] = [
  request('PUT /v1/acl/create', {
    body: { Name: 'old', Type: 'client', Rules: 'key "" { policy = "read" }' },
    define: { old: id },
  }),
  request('PUT /v1/acl/update', {
    body: { ID: '$old', Name: 'older', Type: 'client', Rules: 'key "a" { policy = "read" }' },
  }),
  request('GET /v1/acl/info/$old'),
  request('GET /v1/acl/list', named('older')),
  request('GET /v1/acl/token/self', {
    when: 'legacy',
    token: '$old',
    define: { legacy: ({ AccessorID }) => AccessorID },
  }),
  request('GET /v1/acl/rules/translate/$legacy', { pick: (text) => text.includes('key_prefix') }),
  request('POST /v1/acl/rules/translate', {
    body: 'key "" { policy = "read" }',
    pick: (text) => text.includes('key_prefix'),
  }),
  request('PUT /v1/acl/clone/$old'),
  request('PUT /v1/acl/destroy/$old'),
]

const issuer = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const claims = [{ alg: 'ES256' }, { sub: 'job', aud: 'rollcall', iat: 1_700_000_000, exp: 4_000_000_000 }]
  .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
  .join('.')
const jwt = `${claims}.${sign('sha256', Buffer.from(claims), { key: issuer.privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`
const method = {
  Name: 'ci',
  Type: 'jwt',
  Config: {
    JWTValidationPubKeys: [issuer.publicKey.export({ type: 'spki', format: 'pem' })],
    JWTSupportedAlgs: ['ES256'],
    BoundAudiences: ['rollcall'],
    ClaimMappings: { sub: 'name' },
  },
}
const rule = { AuthMethod: 'ci', BindType: 'role', BindName: 'team' }

const logins: Step[] = [
  request('GET /v1/acl/tokens?servicename=web', count),
  request('GET /v1/acl/templated-policies', { pick: Object.keys }),
  request('GET /v1/acl/templated-policy/name/builtin/service'),
  request('POST /v1/acl/templated-policy/preview/builtin/service', { body: { Name: 'web' }, pick: Object.keys }),
  request('PUT /v1/acl/auth-method', { body: method }),
  request('PUT /v1/acl/auth-method/ci', { body: { ...method, MaxTokenTTL: '10m' } }),
  request('GET /v1/acl/auth-method/ci'),
  request('GET /v1/acl/auth-methods'),
  request('PUT /v1/acl/binding-rule', { body: rule, define: { rule: id } }),
  request('PUT /v1/acl/binding-rule/$rule', { body: { ...rule, Selector: 'value.name==job' } }),
  request('GET /v1/acl/binding-rule/$rule'),
  request('GET /v1/acl/binding-rules?authmethod=ci'),
  request('GET /v1/acl/binding-rules?authmethod=absent', count),
  request('POST /v1/acl/login', {
    body: { AuthMethod: 'ci', BearerToken: jwt },
    token: '',
    define: { login: ({ SecretID }) => SecretID },
  }),
  request('GET /v1/acl/tokens?authmethod=ci', count),
  request('POST /v1/acl/logout', { token: '$login' }),
  request('POST /v1/acl/oidc/auth-url', { body: {} }),
  command('login -method=ci -bearer-token-file=jwt -token-sink-file=sink', { token: '' }),
  fromFile('sink', 'sink'),
  command('CONSUL_HTTP_TOKEN_FILE=sink logout', { token: '' }),
  request('DELETE /v1/acl/binding-rule/$rule'),
  request('DELETE /v1/acl/auth-method/ci'),
]

const end: Step[] = [
  request('DELETE /v1/acl/token/$accessor'),
  request('DELETE /v1/acl/role/$role'),
  request('DELETE /v1/acl/policy/$policy'),
]

export const aclScenario: Scenario = {
  flags: ['-hcl=acl { enabled = true, default_policy = "deny" }'],
  files: { jwt },
  steps: [...policies, ...tokens, ...legacyTokens, ...logins, ...end],
}
