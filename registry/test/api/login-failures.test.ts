/** What an operator learns about logins that fail, and the limits of logins. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { Logins } from '../../src/agent/acl/logins.ts'
import { OwnNotices } from '../../src/agent/own-notices.ts'
import type { ClusterProblemShape } from '../../src/api/shapes.ts'
import { JwtIssuer, SigningKey } from './jwt-issuer.ts'
import { assertBegins, guardedNode, key, management, nodeWithLogins, now, withKey } from './login-node.ts'
import type { SingleNode } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

const warnings = ({ logged }: SingleNode) =>
  logged
    .filter(({ level }) => level === 'warn')
    .map(({ message, fields }) => `${message} ${JSON.stringify(fields ?? {})}`)

describe('a refused credential', () => {
  it('of a login is logged with the method and the reason, and without the JWT', async () => {
    const { node, method, rule, login, send } = await guardedNode()
    await method(withKey)
    await rule('service', 'web', { Selector: 'value.sub == web' })
    await login({ exp: now - 100 })
    await login({ sub: 'forged' }, new SigningKey('other'))
    await login({ sub: 'stranger' })
    const jwt = key.jwt({ iat: now })
    await send(`${jwt}.`)
    for (const AuthMethod of ['cj', jwt, management]) await send(jwt, { AuthMethod })
    await method({ ...withKey, BoundAudiences: ['rollcall'] })
    await login({ aud: 'other\n\u001b[31m' })
    for (const secret of [jwt.split('.')[1]!, management, 'forged']) assert.ok(!warnings(node).join().includes(secret))
    matchSnapshot(warnings(node))
  })

  it('is logged once a minute, with a count', async () => {
    const { node, login } = await nodeWithLogins()
    for (let times = 0; times < 5; times++) await login({ exp: now - 100 })
    assert.equal(warnings(node).length, 1)
    await node.advance(60_000)
    await (node.api.logins as Logins).tick(node.now)
    assertMentions(warnings(node)[1], '"ci"', 'expired', 4)
  })

  it('is logged by the other endpoints that need no permission', async () => {
    const { node, ask } = await guardedNode()
    for (const request of ['PUT /v1/acl/bootstrap', 'POST /v1/acl/logout', 'POST /v1/acl/oidc/auth-url']) {
      const before = warnings(node).length
      const { status, said } = await ask(request, {})
      await ask(request, {})
      assert.deepEqual([status, warnings(node).length - before], [403, 1])
      assertMentions(warnings(node).at(-1), request, said.slice('403 '.length))
    }
  })
})

describe('while the issuer is unreachable', () => {
  let issuer: JwtIssuer
  beforeEach(async () => {
    issuer = new JwtIssuer()
    issuer.keys = [key]
    await issuer.open()
  })
  afterEach(() => issuer.close())
  const fail = () => {
    issuer.answer = (_, response) => response.writeHead(503).end()
  }

  it('a changed method keeps its keys, unless their URL has changed', async () => {
    const { node, method, login } = await nodeWithLogins({ JWKSURL: `${issuer.url}/keys` })
    await login()
    await method({ JWKSURL: `${issuer.url}/keys` }, { Description: 'new' })
    fail()
    assertBegins(await login(), '200')
    const config = JSON.stringify({ JWKSURL: `${issuer.url}/other` })
    node.apply({ type: 'acl.method.set', method: { ...node.store.acl.authMethod('ci')!, config } })
    assertBegins(await login(), '500 no known key')
  })

  it('a leader without keys is a problem, which starts and ends without a login', async () => {
    const { node, ask } = await nodeWithLogins({ JWKSURL: `${issuer.url}/keys` })
    const logins = node.api.logins as Logins
    const { clock } = node.options
    const notices = new OwnNotices({
      ...{ clock, logins, notices: node.api.notices, acl: node.acl, refusedWrites: () => [], diskWrites: [] },
    })
    const problemsAfter = async (seconds: number, secret?: string) => {
      await node.advance(seconds * 1000)
      await logins.tick(node.now)
      notices.tick(node.now)
      const { Problems } = (await ask('GET /v1/rollcall/status', undefined, secret)).json()
      return (Problems as ClusterProblemShape[])
        .filter(({ Topic }) => Topic === 'access')
        .map(({ Title, Detail, Next }) => [Title, Detail, Next.Command].join('\n').replace(issuer.url, '<url>'))
    }
    fail()
    assert.deepEqual(await problemsAfter(0), [])
    matchSnapshot(await problemsAfter(30))
    addToken(node, 'reader', 'node_prefix "" { policy = "read" }')
    matchSnapshot(await problemsAfter(0, 'reader'))
    issuer.answer = undefined
    assert.deepEqual(await problemsAfter(15), [])
  })
})

describe('the limits of logins', () => {
  const names = (length: number) => Array.from({ length }, (_, at) => `n${at}`)
  const mapping = (length: number) => Object.fromEntries(names(length).map((name) => [name, name]))

  it('apply to the Config of a method that is written, but not of one that is stored', async () => {
    const { node, method, login } = await nodeWithLogins()
    const lists: [string, number, (length: number) => unknown][] = [
      ['JWTValidationPubKeys', 64, (length) => Array(length).fill(key.pem)],
      ['BoundAudiences', 256, names],
      ['JWTSupportedAlgs', 256, (length) => Array(length).fill('ES256')],
      ['ClaimMappings', 256, (length) => ({ sub: 'sub', ...mapping(length - 1) })],
      ['ListClaimMappings', 256, mapping],
    ]
    for (const [field, max, value] of lists) {
      assertBegins(await method({ ...withKey, [field]: value(max) }), '200')
      assertMentions((await method({ ...withKey, [field]: value(max + 1) })).said, /^500 /, field, max)
    }
    assertMentions((await method({ ...withKey, BoundIssuer: 'x'.repeat(262_144) })).said, /^500 /, 'Config', 262_144)
    matchSnapshot((await method({ ...withKey, BoundAudiences: names(257) })).said)
    const config = JSON.stringify({ ...withKey, ClaimMappings: { sub: 'sub', ...mapping(300) } })
    node.apply({ type: 'acl.method.set', method: { ...node.store.acl.authMethod('ci')!, config } })
    assertBegins(await login(), '200')
    assertMentions((await login({ more: 'x'.repeat(65_536) })).said, /^400 /, 'BearerToken', 65_536)
  })

  it('apply to the regular expressions of all rules of a method together', async () => {
    const { rule, login } = await nodeWithLogins()
    const write = (patterns: number) =>
      rule('service', 'web', { Selector: Array(patterns).fill('value.team matches "a{1000}"').join(' or ') })
    assertBegins(await write(9), '200')
    assertBegins(await login({ nest: { team: 'b'.repeat(700) } }), '200')
    assertBegins(await write(9), '200')
    matchSnapshot((await login({ nest: { team: 'b'.repeat(700) } })).said)
    for (let times = 0; times < 3; times++) assertBegins(await write(9), '200')
    assertMentions((await write(9)).said, /^500 /, 'regular expressions')
  })

  it('leave a Config that is nested too deeply to the common reader', async () => {
    const { node } = await guardedNode()
    const body = `{"Name": "ci", "Type": "jwt", "Config": {"a": ${'['.repeat(5000)}${']'.repeat(5000)}}}`
    const { status, text } = await node.request('PUT', '/v1/acl/auth-method', body, { 'X-Consul-Token': management })
    assertMentions(`${status} ${text}`, /^400 /, 64)
  })

  it('apply to the number of rules of a method, and to the length of their selectors', async () => {
    const { node, ask, rule } = await nodeWithLogins()
    const long = { Selector: `value.sub == "${'x'.repeat(50_000)}"` }
    for (const status of ['200', '200']) assertBegins(await rule('service', 'web', long), status)
    matchSnapshot((await rule('service', 'web', long)).said)
    const [first] = node.store.acl.bindingRules()
    for (let count = 3; count < 999; count++) {
      const copy = { ...first!, selector: '', id: node.options.random.uuid() }
      node.apply({ type: 'acl.rule.set', rule: copy, create: true })
    }
    assertBegins(await rule('service', 'web'), '200')
    assertMentions((await rule('service', 'web')).said, /^500 /, 1000)
    assertBegins(await ask(`PUT /v1/acl/binding-rule/${first!.id}`, { BindType: 'node', BindName: 'n' }), '200')
  })
})
