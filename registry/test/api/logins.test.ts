/** Auth methods, binding rules, login and logout over HTTP. Answers begin as those of Consul 1.14.11. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: bind names have this syntax
import assert from 'node:assert/strict'
import { createHmac } from 'node:crypto'
import { assertMentions, mentioning } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { checkCommand } from '../../src/agent/acl/command-check.ts'
import { nodeIssuers } from '../../src/io/node-issuers.ts'
import { newerApiFormat } from '../../src/store/migrations/log-levels.ts'
import { certificateFile, encoded, JwtIssuer, SigningKey } from './jwt-issuer.ts'
import { assertBegins, guardedNode, key, management, mappings, nodeWithLogins, now, withKey } from './login-node.ts'

describe('auth methods and binding rules', () => {
  it('are given back as they were written, and methods in lists without their configuration', async () => {
    const { ask, method, rule } = await guardedNode()
    const more = { Description: 'd', DisplayName: 'CI', MaxTokenTTL: '5m', TokenLocality: 'local' }
    const made = (await method({ ...withKey, JWTSupportedAlgs: 'ES256', OIDCScopes: null }, more)).json()
    const { Config, ...stub } = made
    const indexes = { CreateIndex: made.CreateIndex, ModifyIndex: made.CreateIndex }
    assert.deepEqual(stub, { Name: 'ci', Type: 'jwt', ...more, MaxTokenTTL: '5m0s', ...indexes })
    assert.deepEqual(Config, { ...mappings, ...withKey, JWTSupportedAlgs: 'ES256', OIDCScopes: null })
    assert.deepEqual((await ask('GET /v1/acl/auth-method/ci')).json(), made)
    assert.deepEqual((await ask('GET /v1/acl/auth-methods')).json(), [stub])
    const bound = (await rule('role', 'ops', { ID: '', CreateIndex: 0 })).json()
    assert.deepEqual((await ask('GET /v1/acl/binding-rules?authmethod=ci')).json(), [bound])
    assert.equal((await ask('GET /v1/acl/binding-rules?authmethod=other')).said, '200 []')
    const changed = (await ask(`PUT /v1/acl/binding-rule/${bound.ID}`, { BindType: 'node', BindName: 'n' })).json()
    assert.deepEqual(changed, { ...bound, BindType: 'node', BindName: 'n', ModifyIndex: bound.ModifyIndex + 1 })
    await ask(`DELETE /v1/acl/binding-rule/${bound.ID}`)
    assert.equal((await ask(`GET /v1/acl/binding-rule/${bound.ID}`)).said, '404 ')
    const replaced = (await ask('PUT /v1/acl/auth-method/ci', { Config: withKey })).json()
    assert.deepEqual(Object.keys(replaced), ['Name', 'Type', 'Config', 'CreateIndex', 'ModifyIndex'])
  })

  it('of type kubernetes are stored without their secret, and their rules and logins are refused in words', async () => {
    const { ask, rule, login } = await guardedNode()
    const Config = { Host: 'https://cluster.test', ServiceAccountJWT: 'secret' }
    await ask('PUT /v1/acl/auth-method', { Name: 'ci', Type: 'kubernetes', Config })
    assert.deepEqual((await ask('GET /v1/acl/auth-method/ci')).json().Config, { Host: Config.Host })
    for (const { said } of [await rule('service', 'web'), await login()])
      assertMentions(said, /^500 /, 'kubernetes', 'jwt')
  })

  it('are refused with the reason', async () => {
    const { method, rule } = await guardedNode()
    const invalid = '500 Invalid Auth Method: '
    const methods: [object, object, string][] = [
      [withKey, { Name: '' }, `${invalid}no Name is set`],
      [withKey, { Type: 'oidc' }, `${invalid}Type should be one of: [jwt]`],
      [withKey, { MaxTokenTTL: '1s' }, '500 MaxTokenTTL 1s cannot be less than 1m0s'],
      [withKey, { MaxTokenTTL: '48h' }, '500 MaxTokenTTL 48h0m0s cannot be more than 24h0m0s'],
      [withKey, { TokenLocality: 'x' }, `${invalid}TokenLocality should be one of`],
      [{}, {}, `${invalid}exactly one of`],
      [{ JWTValidationPubKeys: ['x'] }, {}, `${invalid}error parsing public key JWTValidationPubKeys[0]`],
      [{ JWTValidationPubKeys: [certificateFile('server-key.pem')] }, {}, `${invalid}error parsing public key`],
      [{ JWKSURL: 'localhost/keys' }, {}, `${invalid}error checking JWKSURL`],
      [{ JWKSURL: 'https://127.0.0.1:0', JWKSCACert: 'x' }, {}, `${invalid}error checking JWKSCACert`],
      [
        { ...withKey, BoundIsuer: 'a' },
        {},
        `${invalid}error decoding config: 1 error(s) decoding:\n\n* '' has invalid keys: BoundIsuer`,
      ],
      [{ ...withKey, ClockSkewLeeway: '60s' }, {}, `${invalid}error decoding config`],
      [{ ...withKey, JWTSupportedAlgs: ['HS256'] }, {}, `${invalid}Invalid supported algorithm: HS256`],
      [
        { ...withKey, ClaimMappings: { a: 'x', b: 'x' } },
        {},
        `${invalid}ClaimMappings contains multiple mappings for key "x"`,
      ],
    ]
    for (const [config, more, expected] of methods) assertBegins(await method(config, more), expected)
    assertBegins(await rule('role', 'a'), '500 cannot find auth method with name "ci"')
    await method(withKey)
    const rules: [string, string, object, string][] = [
      ['bogus', 'a', {}, 'unknown BindType "bogus"'],
      ['service', 'Web', {}, 'invalid BindName'],
      ['role', '${value.nope}', {}, 'invalid BindName: unknown variable accessed: value.nope'],
    ]
    for (const [type, name, more, expected] of rules) {
      assertBegins(await rule(type, name, more), `500 Invalid Binding Rule: ${expected}`)
    }
    for (const [type, name, more] of [
      ['role', '${value.sub', {}],
      ['role', 'a', { BindVars: { Name: 'a' } }],
      ['templated-policy', 'builtin/${value.sub}', {}],
      ['templated-policy', 'builtin/service', {}],
    ] as const) {
      const answer = await rule(type, name, more)
      assertBegins(answer, '500 Invalid Binding Rule: ')
      matchSnapshot(answer.said)
    }
    matchSnapshot((await method({ JWKSURL: 'localhost/keys' })).said)
    assertBegins(await rule('role', 'a', { Selector: 'other.x == a' }), '500 invalid Binding Rule: Selector is invalid')
  })

  it('are absent below their level, where deleting one is no error', async () => {
    const { ask, login } = await guardedNode({ level: newerApiFormat - 1 })
    assert.equal((await ask('DELETE /v1/acl/auth-method/ci')).said, '200 true')
    assert.equal((await login()).said, '403 ACL not found: auth method "ci" not found')
  })

  it('are in archives', async () => {
    const { node, ask, rule } = await nodeWithLogins({ ...withKey, ClockSkewLeeway: 30e9 }, { MaxTokenTTL: '1h' })
    await rule('templated-policy', 'builtin/node', { BindVars: { Name: '${value.sub}' }, Selector: 'value.sub == a' })
    const headers = { 'X-Consul-Token': management }
    const archive = new Uint8Array(await (await node.fetch('/v1/snapshot', { headers })).arrayBuffer())
    const other = await guardedNode()
    assert.equal((await other.node.request('PUT', '/v1/snapshot', archive, headers)).status, 200)
    for (const path of ['auth-method/ci', 'binding-rules']) {
      const read = async (at: typeof ask) => (await at(`GET /v1/acl/${path}`)).said.replaceAll(/Index":\d+/g, '')
      assert.equal(await read(other.ask), await read(ask))
    }
    assertBegins(await other.login(), '200')
  })
})

describe('a login', () => {
  it('makes a token that may do what its rules give, until it logs out', async () => {
    const { node, ask, send } = await nodeWithLogins(withKey, { MaxTokenTTL: '5m' })
    const jwt = key.jwt({ iat: now, sub: 'Web' })
    const token = (await send(jwt, { Meta: { pod: 'p1', a: 'b' } })).json()
    assert.equal(token.Description, 'token created via login: {"a":"b","pod":"p1"}')
    assert.deepEqual([token.Local, token.AuthMethod], [true, 'ci'])
    assert.equal(Date.parse(token.ExpirationTime), (now + 300) * 1000)
    const register = async (Name: string) => ask('PUT /v1/agent/service/register', { Name }, token.SecretID)
    assertBegins(await register('web'), '200')
    assertBegins(await register('other'), '403 Permission denied')
    assertBegins(await ask('POST /v1/acl/logout'), "403 Permission denied: token wasn't created via login")
    assert.equal((await ask('POST /v1/acl/logout', undefined, token.SecretID)).said, '200 true')
    assertBegins(await register('web'), '403 ACL not found')
    assertBegins(await ask('POST /v1/acl/logout', undefined, token.SecretID), '403 ACL not found')
    for (const secret of [jwt, token.SecretID]) assert.ok(!JSON.stringify(node.logged).includes(secret))
    assertMentions((await send(jwt, { Meta: { a: 'x'.repeat(5000) } })).said, /^400 /, 'Meta', 4096)
  })

  it('gets what all matching rules give, each once', async () => {
    const { node, ask, rule, login } = await nodeWithLogins()
    const role = (await ask('PUT /v1/acl/role', { Name: 'team-Blue' })).json().ID
    const policy = (await ask('PUT /v1/acl/policy', { Name: 'ops' })).json().ID
    await rule('service', 'web')
    await rule('node', 'n-${value.sub}', { Selector: '"team" in value' })
    await rule('role', 'team-${value.team}')
    await rule('role', 'absent')
    await rule('policy', 'ops', { Selector: '"ops" in list.groups' })
    await rule('policy', 'global-management', { Selector: '"admins" in list.groups' })
    await rule('templated-policy', 'builtin/service', { BindVars: { Name: '${value.team}' } })
    const { AccessorID } = (await login({ nest: { team: 'Blue' }, groups: 'ops' })).json()
    const { policies, roles, serviceIdentities, nodeIdentities, templatedPolicies } = node.store.acl.token(AccessorID)!
    assert.deepEqual([policies, roles], [[policy], [role]])
    assert.deepEqual(serviceIdentities, [{ service: 'web', datacenters: [] }])
    assert.deepEqual(nodeIdentities, [{ node: 'n-web', datacenter: 'dc1' }])
    assert.deepEqual(templatedPolicies, [{ template: 'builtin/service', name: 'blue', datacenters: [] }])
  })

  it('is refused when no rule gives anything', async () => {
    const { method, rule, login } = await guardedNode()
    await method(withKey)
    await rule('role', 'absent')
    await rule('service', 'a', { Selector: 'value.team == ""' })
    const { said } = await login()
    assertMentions(said, /^403 Permission denied/, '"ci"')
    matchSnapshot(said)
  })

  it('is refused when a claim is more than a name', async () => {
    const { login } = await nodeWithLogins()
    for (const sub of ['', '-x', 'a b', 'a" { policy = "write" }', '${value.team}', '\u212aey', 'a\n', null]) {
      assertBegins(
        await login({ sub, nest: { team: 'x' } }),
        '500 computed "service" bind name for bind target is invalid',
      )
    }
    for (const sub of [['a'], { a: 1 }, 2 ** 53]) assertBegins(await login({ sub }), "500 error converting claim 'sub'")
  })

  it('needs the signature of a known key, by an algorithm of the method', async () => {
    const rsa = new SigningKey('rsa', 'RS256')
    const { send, login, method } = await nodeWithLogins({ JWTValidationPubKeys: [rsa.pem, key.pem] })
    assertBegins(await login({}, rsa), '200')
    const unsigned = '500 no known key successfully validated the token signature'
    assertBegins(await login({}, new SigningKey('key')), unsigned)
    const claims = encoded({ iat: now, sub: 'web' })
    assertBegins(await send(`${encoded({ alg: 'none' })}.${claims}.`), unsigned)
    const shared = `${encoded({ alg: 'HS256' })}.${claims}`
    assertBegins(await send(`${shared}.${createHmac('sha256', rsa.pem).update(shared).digest('base64url')}`), unsigned)
    assertBegins(await send(key.jwt({ iat: now, sub: 'other' }).replace(/\..*\./, `.${claims}.`)), unsigned)
    assertBegins(await send(''), '500 missing jwt')
    for (const text of ['a.b', 'a.b.c']) assertBegins(await send(text), '500 error parsing token')
    await method({ JWTValidationPubKeys: [rsa.pem, key.pem], JWTSupportedAlgs: ['RS256'] })
    assertBegins(await login(), unsigned)
  })

  it('needs the issuer, an audience and the times of the method', async () => {
    const { login, method } = await nodeWithLogins()
    const absent = { iat: undefined, exp: undefined }
    const cases: [object, RegExp][] = [
      [{ exp: now - 30 }, /^200/],
      [{ exp: now - 100 }, /token is expired \(exp\)/],
      [{ exp: 'never' }, /^500 .*\b1970\b/],
      [{ nbf: now + 100 }, /token not valid yet \(nbf\)/],
      [{ nbf: now, iat: now + 100 }, /token issued in the future \(iat\)/],
      [{ ...absent, nbf: now - 200 }, /^200/],
      [{ ...absent, nbf: now - 220 }, /token is expired/],
      [{ ...absent, exp: now + 200 }, /^200/],
      [{ ...absent, exp: now + 220 }, /token not valid yet/],
      [absent, /no issue time, notbefore, or expiration time/],
      [{ aud: 'a' }, /audience claim found in JWT but no audiences are bound/],
    ]
    for (const [claims, expected] of cases) assert.match((await login(claims)).said, expected)
    await method({ ...withKey, BoundIssuer: 'i', BoundAudiences: ['a', 'b'], ClockSkewLeeway: -1 })
    assertBegins(await login({ iss: 'i', aud: ['x', 'b'] }), '200')
    assert.match((await login({ iss: 'j', aud: 'a' })).said, /invalid issuer claim/)
    for (const aud of ['ab', undefined]) assert.match((await login({ iss: 'i', aud })).said, /does not match any bound/)
    assert.match((await login({ iss: 'i', aud: 'a', exp: now - 1 })).said, /token is expired/)
  })

  it('makes one token, however often an agent repeats it, and never takes over another one', async () => {
    const { node } = await nodeWithLogins()
    const [accessor, secret, other] = [1, 2, 3].map(() => node.acl.newSecret()) as [string, string, string]
    const request = { method: 'ci', jwt: key.jwt({ iat: now, sub: 'web' }), meta: '', accessor, secret }
    await Promise.all([request, request].map((each) => node.api.logins.login(each)))
    assert.equal(node.store.acl.tokens().filter(({ authMethod }) => authMethod).length, 1)
    await assert.rejects(node.api.logins.login({ ...request, secret: other }), /AccessorID is already in use/)
  })

  it('makes a token that may delete itself and nothing else, and that nobody without it can end', async () => {
    const { node, ask, login } = await nodeWithLogins()
    const [own, other, plain] = [
      (await login()).json(),
      (await login()).json(),
      (await ask('PUT /v1/acl/token', {})).json(),
    ]
    const check =
      (asker: typeof own, { AccessorID }: typeof own) =>
      () => {
        const command = { type: 'acl.token.delete', accessor: AccessorID, logout: true } as const
        checkCommand(command, node.acl.signInKey(asker.SecretID), node.acl, node.store)
      }
    check(own, own)()
    assert.throws(check(own, other), { name: 'PermissionDenied' })
    assert.throws(check(plain, plain), { name: 'PermissionDenied' })
    await node.acl.setAgentToken('default', own.SecretID)
    assertBegins(await ask('POST /v1/acl/logout', undefined, ''), '403 ACL not found')
  })

  it('is one event with many others, and its token ends with its method', async () => {
    const { node, ask, login } = await nodeWithLogins()
    for (let times = 0; times < 10; times++)
      await ask('POST /v1/acl/logout', undefined, (await login()).json().SecretID)
    const { SecretID } = (await login()).json()
    await ask('DELETE /v1/acl/auth-method/ci')
    assertBegins(await ask('GET /v1/acl/token/self', undefined, SecretID), '403 ACL not found')
    const events = async (secret: string) =>
      ((await ask('GET /v1/rollcall/events', undefined, secret)).json() as Record<string, string>[])
        .filter(({ ACLName }) => ACLName === 'ci')
        .map(({ Kind, Count, Cause }) => `${Kind} ${Count} ${Cause}`)
    const found = (await events(management)).sort()
    assert.deepEqual(
      found.map((event) => event.split(' ', 2).join(' ')),
      ['login 11', 'logout 10', 'method-changed 1', 'method-created 1', 'method-deleted 1'],
    )
    matchSnapshot(found)
    assert.deepEqual(await events(''), [])
    assert.deepEqual(node.store.acl.bindingRules(), [])
  })
})

describe('keys from a URL', () => {
  let issuer: JwtIssuer
  beforeEach(() => {
    issuer = new JwtIssuer()
    issuer.keys = [key]
  })
  afterEach(() => issuer.close())
  const fromUrl = async () => nodeWithLogins({ JWKSURL: `${(await issuer.open()).url}/keys` })

  it('are fetched once, again for a new key, and when they are old', async () => {
    const { node, login } = await fromUrl()
    for (const answer of await Promise.all([login(), login(), login()])) assertBegins(answer, '200')
    // One of them was for the creation of the method.
    assert.equal(issuer.fetches, 2)
    const next = new SigningKey('next')
    issuer.keys = [key, next]
    assertBegins(await login({}, next), '200')
    issuer.keys = [next]
    assertBegins(await login(), '200')
    await node.advance(601_000)
    assertBegins(await login(), '500 no known key')
  })

  it('are fetched five times and then every ten seconds, however many logins have unknown keys', async () => {
    const { node, login } = await fromUrl()
    const unknown = new SigningKey('unknown')
    for (let times = 0; times < 30; times++) assertBegins(await login({}, unknown), '500 no known key')
    assert.equal(issuer.fetches, 1 + 5)
    assertBegins(await login(), '200')
    issuer.keys = [unknown]
    await node.advance(10_000)
    assertBegins(await login({}, unknown), '200')
  })

  it('go on working while the URL does not answer', async () => {
    const { node, login, method } = await fromUrl()
    await login()
    issuer.answer = (_, response) => response.writeHead(503).end()
    await node.advance(601_000)
    assertBegins(await login(), '200')
    assertMentions((await login({}, new SigningKey('new'))).said, /^500 /, 503)
    assert.equal(node.logged.filter(({ message }) => message.startsWith('auth method:')).length, 1)
    assertBegins(await method({ JWKSURL: `${issuer.url}/keys` }), '500 Invalid Auth Method: error checking JWKSURL')
  })

  it('do not count for a method that was changed during the fetch', async () => {
    const { login, method } = await fromUrl()
    issuer.answer = async (request, response) => {
      await method({ JWTValidationPubKeys: [new SigningKey('other').pem] })
      issuer.answerAsUsual(request, response)
    }
    assertBegins(await login(), '500 no known key')
  })

  it('are found by discovery, over HTTPS with the authority of the method', async () => {
    const { url } = await issuer.open('https')
    const config = { OIDCDiscoveryURL: url, OIDCDiscoveryCACert: certificateFile('authority.pem') }
    const { login, method } = await nodeWithLogins(config)
    assertBegins(await login({ iss: url }), '200')
    assert.match((await login({ iss: 'other' })).said, /invalid issuer claim/)
    assert.match((await method({ OIDCDiscoveryURL: url })).said, /x509: certificate signed by unknown authority/)
    const otherIssuer = await method({ ...config, OIDCDiscoveryURL: `${url}/other` })
    assertBegins(otherIssuer, '500 ')
    matchSnapshot(otherIssuer.said.replaceAll(url, '<url>'))
    issuer.answer = (_, response) =>
      response.end(JSON.stringify({ issuer: url, jwks_uri: url.replace('https', 'http') }))
    assertMentions((await method(config)).said, /^500 /, 'jwks_uri', 'https://')
  })

  it('have limits of size and time', async () => {
    const { url } = await issuer.open()
    issuer.answer = (_, response) => response.end(' '.repeat(2 ** 20 + 1))
    await assert.rejects(nodeIssuers().document(url, ''), mentioning(1_048_576))
    issuer.answer = (_, response) => void response.write('{')
    await assert.rejects(nodeIssuers(undefined, 50).document(url, ''), mentioning(/\b50 ?ms/))
  })
})
