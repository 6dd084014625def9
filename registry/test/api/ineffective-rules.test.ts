/** Security rules that can never see their input: rejected by the API, and reported if they are already stored. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: bind names have this syntax
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { ClusterProblemShape } from '../../src/api/shapes.ts'
import { assertBegins, guardedNode, mappings, withKey } from './login-node.ts'
import { addToken } from './token-with-rules.ts'

const id = 'aaaaaaaa-0000-0000-0000-000000000001'

async function nodeWithMethod(config: object = {}) {
  const guarded = await guardedNode()
  assertBegins(await guarded.method({ ...withKey, ...config }), '200')
  /** Stores a rule without validation, as an older release or a snapshot does. */
  const store = (selector: string, bindName = 'web') => {
    const rule = { id, method: 'ci', description: '', selector, bindType: 'service', bindName, bindVariable: '' }
    guarded.node.apply({ type: 'acl.rule.set', rule, create: !guarded.node.store.acl.bindingRule(id) })
  }
  const problems = async (secret?: string): Promise<ClusterProblemShape[]> =>
    (await guarded.ask('GET /v1/rollcall/status', undefined, secret))
      .json()
      .Problems.filter(({ Topic }: ClusterProblemShape) => Topic === 'access')
  return { ...guarded, store, problems }
}

const problemText = ({ Title, Detail, Next }: ClusterProblemShape) => [Title, Detail, Next.Command].join('\n')

describe('a selector that cannot see its claim', () => {
  /** Each was true for a member of the team `guests`. */
  const blind = [
    'value.taem != "guests"',
    'not value.taem == "guests"',
    'not (value.sub == "web" and value["taem"] matches "guests")',
    'value.groups not contains "guests"',
    '"guests" not in list.team',
    'list.gruops is empty',
    '"taem" not in value',
    'value.team != value.sub',
    'value.team not in list.groups',
    'value.team != "${value.sub}"',
  ]
  const guest = { nest: { team: 'guests' }, groups: ['guests'] }

  it('is rejected', async () => {
    const { rule } = await nodeWithMethod()
    const write = (Selector: string) => rule('service', 'web', { Selector })
    for (const selector of blind) assertBegins(await write(selector), '500 invalid Binding Rule: Selector is invalid')
    for (const selector of [blind[0]!, blind[4]!, blind[7]!]) matchSnapshot((await write(selector)).said)
    for (const selector of ['"team" in value', 'value.sub == "value.team"', 'value.sub == list.example.com'])
      assertBegins(await write(selector), '200')
  })

  it('grants nothing if it is stored, and is a problem until it is corrected', async () => {
    const { node, ask, store, login, problems } = await nodeWithMethod()
    for (const selector of [...blind, 'value.team !=']) {
      store(selector)
      assertBegins(await login(guest), '403 Permission denied')
      assertMentions((await problems()).map(problemText), `binding-rule update -id=${id} -selector=`)
    }
    store(blind[0]!)
    matchSnapshot((await problems()).map(problemText))
    addToken(node, 'reader', 'node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }')
    assert.deepEqual(await problems('reader'), [])
    await ask(`PUT /v1/acl/binding-rule/${id}`, { BindType: 'service', BindName: 'web', Selector: 'value.team != a' })
    assert.deepEqual(await problems(), [])
  })

  it('still matches if the result of that comparison does not matter', async () => {
    const { store, login } = await nodeWithMethod()
    for (const selector of ['value.sub == web or value.taem != a', 'not (value.sub != web and value.taem == a)']) {
      store(selector)
      assertBegins(await login(), '200')
      assertBegins(await login({ sub: 'other' }), '403')
    }
  })
})

describe('a claim mapping', () => {
  it('cannot be removed while a rule uses it', async () => {
    const { store, method, problems } = await nodeWithMethod()
    const withoutTeam = { ...withKey, ClaimMappings: { sub: 'sub' } }
    store('', 'a${value.team}')
    assertMentions((await method(withoutTeam)).said, /^500 /, id)
    store('value.team != "guests"')
    matchSnapshot((await method(withoutTeam)).said)
    assertBegins(await method({ ...withKey, ListClaimMappings: {} }), '200')
    store('', 'a${value.app}')
    assertBegins(await method(withoutTeam), '200')
    assertMentions((await problems()).map(problemText), 'value.app', '-bind-name=')
    await method({ ...withKey, ClaimMappings: { ...mappings.ClaimMappings, app: 'app' } })
    assert.deepEqual(await problems(), [])
  })

  it('of a nested claim without a JSON pointer grants nothing, and the log has the pointer', async () => {
    const cases = [
      ['google.engine.name', { google: { engine: { name: 'guests' } } }, '/google/engine/name'],
      ['kubernetes.io.namespace', { 'kubernetes.io': { namespace: 'guests' } }, '/kubernetes.io/namespace'],
      ['a/b', { a: { b: 'guests' } }, '/a/b'],
      ['$.a.0', { a: ['guests'] }, '/a/0'],
      ['/https://acme.test/team', { 'https://acme.test/team': 'guests' }, '/https:~1~1acme.test~1team'],
    ] as const
    for (const [claim, claims, pointer] of cases) {
      const { node, store, login } = await nodeWithMethod({ ClaimMappings: { [claim]: 'team' } })
      store('value.team not matches "guests"')
      assertBegins(await login(claims), '403')
      assertMentions(
        node.logged.map(({ message }) => message),
        `"${pointer}"`,
      )
      store('', 'web${value.team}')
      assertMentions((await login(claims)).said, /^500 /, `"${pointer}"`)
    }
  })

  it('can name a claim with dots, and a JWT without the claim passes != unless the selector requires it', async () => {
    const claim = 'https://acme.test/team'
    const { node, store, login } = await nodeWithMethod({ ClaimMappings: { [claim]: 'team' } })
    store('value.team != "guests"')
    assertBegins(await login({ [claim]: 'guests' }), '403')
    assertBegins(await login({ groups: [] }), '200')
    assert.equal(node.logged.findLast(({ message }) => message === 'Login')?.fields?.missing, 'value.team')
    store('"team" in value and value.team != "guests"')
    assertBegins(await login(), '403')
    assertBegins(await login({ [claim]: 'ops' }), '200')
  })
})

describe('an auth method that accepts no JWT', () => {
  it('is rejected if it requires two issuers', async () => {
    const { method } = await guardedNode()
    matchSnapshot((await method({ OIDCDiscoveryURL: 'http://127.0.0.1:0', BoundIssuer: 'other' })).said)
  })

  it('is a problem if it is stored, and can be replaced', async () => {
    const { node, method, problems } = await nodeWithMethod()
    const config = JSON.stringify({ ...withKey, BoundClaims: { team: 'ops' } })
    node.apply({ type: 'acl.method.set', method: { ...node.store.acl.authMethod('ci')!, config } })
    matchSnapshot((await problems()).map(problemText))
    assertBegins(await method(withKey), '200')
    assert.deepEqual(await problems(), [])
  })
})

describe('a deny rule that would be ignored', () => {
  const denial = 'key_prefix "secret/" { policy = "deny" }'
  const ignored: [rules: string, datacenters?: string[]][] = [
    ['key_prefx "secret/" { policy = "deny" }'],
    ['service "db" { policy = "write" intention = "deny" }'],
    ['operator_prefix "" { policy = "DENY" }'],
    ['mesh { policy = "deny" }'],
    [`namespace "default" { ${denial} }`],
    ['{"key_prefix": {"": {"policy": "read"}}}, "key": {"a": {"policy": "deny"}}}'],
    [denial, ['dc1,dc2']],
    [denial, ['DC1']],
  ]

  it('is rejected', async () => {
    const { ask } = await guardedNode()
    const write = (Rules: string, Datacenters?: string[]) =>
      ask('PUT /v1/acl/policy', { Name: 'p', Rules, Datacenters })
    for (const each of ignored) assertMentions((await write(...each)).said, /^500 /, 'deny')
    for (const each of [ignored[0]!, ignored[6]!]) matchSnapshot((await write(...each)).said)
    assertMentions((await ask('PUT /v1/acl/create', { Rules: denial })).said, /^500 /, 'key_prefix')
    assertBegins(await write(`${denial} peering = "deny" sevice "deny" { policy = "read" }`, ['dc9']), '200')
  })

  it('is a problem if it is stored, and the other rules keep working', async () => {
    const { node, ask, problems } = await nodeWithMethod()
    const accessor = addToken(node, 'old', `${ignored[0]![0]} key_prefix "" { policy = "write" }`, { description: 'a' })
    addToken(node, 'older', '', { accessor: id, legacy: { type: 'client', rules: denial } })
    assertBegins(await ask('PUT /v1/kv/a', 1, 'old'), '200')
    matchSnapshot((await problems()).map(problemText))
    for (const [rules, datacenters = []] of ignored) {
      const policy = { ...node.store.acl.policy(accessor)!, rules, datacenters }
      node.apply({ type: 'acl.policy.set', policy, create: false })
      assertMentions((await problems()).map(problemText), 'policy update -name=of-a')
    }
  })
})

describe('a stored row that the API would reject', () => {
  const denial = 'key_prefx "secret/" { policy = "deny" }'

  it('can be written back with another description, and stays a problem', async () => {
    const { node, ask, store, problems } = await nodeWithMethod()
    const policy = addToken(node, 'old', denial, { description: 'a' })
    addToken(node, 'older', '', { accessor: id, legacy: { type: 'client', rules: denial } })
    store('value.taem != "guests"')
    const config = JSON.stringify({ BoundAudiences: Array(300).fill('a'), ...withKey })
    node.apply({ type: 'acl.method.set', method: { ...node.store.acl.authMethod('ci')!, config } })
    const before = await problems()
    for (const path of [`policy/${policy}`, `binding-rule/${id}`, 'auth-method/ci']) {
      const row = (await ask(`GET /v1/acl/${path}`)).json()
      assertBegins(await ask(`PUT /v1/acl/${path}`, { ...row, Description: 'new' }), '200')
    }
    assertBegins(await ask('PUT /v1/acl/update', { ID: 'older', Name: 'new', Rules: denial }), '200')
    assert.deepEqual(await problems(), before)
    assertBegins(await ask(`PUT /v1/acl/policy/${policy}`, { Name: 'of-a', Rules: `${denial} acl = "read"` }), '500')
  })
})
