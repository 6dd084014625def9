/** Tokens, roles and policies as Consul 1.14.11 answers, and the names and templated policies of later ones. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { roleHash, tokenHash } from '../../src/acl/content-hash.ts'
import { readOnlyPolicyId } from '../../src/acl/model.ts'
import { policyRules } from '../../src/acl/policy-rules.ts'
import { templateRules } from '../../src/acl/policy-templates.ts'
import type { AclPolicyShape, AclTokenShape } from '../../src/api/acl-shapes.ts'
import { newestFormat } from '../../src/format-versions.ts'
import { aclRole, aclToken, aclUuid, authMethod } from '../store/samples.ts'
import { SingleNode } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

const web = { TemplateName: 'builtin/service', TemplateVariables: { name: 'web' } }
const method = authMethod('ci')

function guardedNode(level = newestFormat) {
  const node = new SingleNode({ level, acl: { enabled: true, defaultPolicy: 'deny' } })
  addToken(node, 'root', 'acl = "write"')
  const ask = async (request: string, body?: unknown) => {
    const [verb = '', path = ''] = request.split(' ')
    const { status, text, json } = await node.request(verb, `/v1/${path}`, JSON.stringify(body), {
      'X-Consul-Token': 'root',
    })
    return { json, said: `${status} ${text}` }
  }
  const made = async (kind: string, body: object) => {
    const { said, json } = await ask(`PUT acl/${kind}`, body)
    assert.match(said, /^200/)
    return json()
  }
  const login = () => {
    node.apply({ type: 'acl.method.set', method })
    node.apply({ type: 'acl.token.set', token: aclToken(7, { description: 'login', authMethod: 'ci' }), create: true })
    return aclUuid(7)
  }
  return { node, ask, made, login }
}

describe('lists of access control', () => {
  it('have only the tokens of a service or of an auth method', async () => {
    const { ask, made, login } = guardedNode()
    await made('token', { Description: 'web', ServiceIdentities: [{ ServiceName: 'web' }] })
    login()
    const found = async (query: string) =>
      (await ask(`GET acl/tokens?${query}`)).json().map(({ Description }: AclTokenShape) => Description)
    const queries = ['servicename=web', 'servicename=WEB', 'servicename=we', 'authmethod=ci', 'authmethod=c']
    assert.deepEqual(await Promise.all(queries.map(found)), [['web'], ['web'], [], ['login'], []])
    assert.equal(
      (await ask('GET acl/tokens?servicename=web&authmethod=ci')).said,
      '500 can only filter by one of policy, role, serviceName, or methodName at a time',
    )
  })

  it('refuse ?filter, which they would not follow', async () => {
    const { ask } = guardedNode()
    for (const list of ['tokens', 'roles', 'policies', 'templated-policies']) {
      assertMentions((await ask(`GET acl/${list}?filter=Name==a`)).said, /^400 /, '?filter')
    }
  })
})

describe('fields of tokens', () => {
  it('unknown ones are skipped when they are empty, and otherwise refused, also in an identity', async () => {
    const { ask, made } = guardedNode()
    await made('token', { AuthMethodNamespace: '', Later: [], TemplatedPolicies: null, Legacy: false })
    for (const body of [
      { Datacenter: 'dc1' },
      { ServiceIdentities: [{ ServiceName: 'a', Datacenter: 'dc1' }] },
      { TemplatedPolicies: [{ ...web, Datacenter: 'dc1' }] },
    ]) {
      assert.match((await ask('PUT acl/token', body)).said, /^400 .*unknown field "Datacenter"$/)
    }
  })

  it('name and templates are listed, cloned and replaced', async () => {
    const { ask, made } = guardedNode()
    const content = { Name: 'job', TemplatedPolicies: [web] }
    const { AccessorID, Hash } = await made('token', { ...content, TemplatedPolicies: [web, web] })
    const listed = (await ask('GET acl/tokens')).json().find((each: AclTokenShape) => each.AccessorID === AccessorID)
    for (const { Name, TemplatedPolicies } of [listed, await made(`token/${AccessorID}/clone`, {})]) {
      assert.deepEqual({ Name, TemplatedPolicies }, content)
    }
    const changed = await made(`token/${AccessorID}`, {})
    assert.deepEqual([changed.Name, changed.TemplatedPolicies], [undefined, undefined])
    assert.notEqual(changed.Hash, Hash)
  })

  it('the token of a login keeps its auth method, and cannot be cloned', async () => {
    const { ask, made, login } = guardedNode()
    const path = `token/${login()}`
    for (const body of [{}, { AuthMethod: 'ci' }]) assert.equal((await made(path, body)).AuthMethod, 'ci')
    assert.match((await ask(`PUT acl/${path}`, { AuthMethod: 'x' })).said, /^500 Cannot change AuthMethod of/)
    assert.equal((await ask(`PUT acl/${path}/clone`, {})).said, '500 Cannot clone a token created from an auth method')
  })

  it('rows without newer fields have the hashes of released builds', () => {
    const hashed: string[] = []
    const digest = (text: string) => `${hashed.push(text)}0`
    tokenHash(aclToken(1, { description: 'd' }), digest)
    roleHash(aclRole(1, { name: 'r', description: 'd' }), digest)
    assert.deepEqual(hashed, ['["d",false,[],[],[],[],null]', '["r","d",[],[],[]]'])
  })

  it('?expanded adds each policy once, also those of roles, identities and templates', async () => {
    const { ask, made } = guardedNode()
    const Policies = [{ Name: 'p' }]
    const policy = await made('policy', { Name: 'p', Rules: 'operator = "read"' })
    const role = await made('role', { Name: 'r', Policies, TemplatedPolicies: [{ TemplateName: 'builtin/dns' }] })
    const NodeIdentities = [{ NodeName: 'n1', Datacenter: 'dc1' }]
    const token = await made('token', { Policies, Roles: [{ Name: 'r' }], NodeIdentities })
    const { ExpandedPolicies, ...rest } = (await ask(`GET acl/token/${token.AccessorID}?expanded=true`)).json()
    assert.deepEqual(rest, {
      ...token,
      ExpandedRoles: [role],
      NamespaceDefaultPolicyIDs: null,
      NamespaceDefaultRoleIDs: null,
      AgentACLDefaultPolicy: 'deny',
      AgentACLDownPolicy: 'extend-cache',
      ResolvedByAgent: 'golden',
    })
    assert.equal(ExpandedPolicies.length, 3)
    assert.partialDeepStrictEqual(ExpandedPolicies, [
      policy,
      {
        Description: 'synthetic policy for node identity "n1"',
        Rules: '\nnode "n1" {\n\tpolicy = "write"\n}\nservice_prefix "" {\n\tpolicy = "read"\n}',
        Datacenters: ['dc1'],
      },
      { Description: 'synthetic policy generated from templated policy: builtin/dns' },
    ])
  })
})

describe('templated policies', () => {
  it('give the rights of their template, where they count, as long as the role has them', async () => {
    const { node, made } = guardedNode()
    const role = await made('role', { Name: 'r', TemplatedPolicies: [web] })
    const elsewhere = { TemplateName: 'builtin/nomad-server', Datacenters: ['dc2'] }
    const TemplatedPolicies = [{ TemplateName: 'builtin/dns' }, elsewhere]
    const { SecretID } = await made('token', { Roles: [{ Name: 'r' }], TemplatedPolicies })
    const rights = () => {
      const { authorizer } = node.acl.access(SecretID)
      return [
        authorizer.allows('query', 'read', 'q'),
        ...['web', 'db'].map((name) => authorizer.allows('service', 'write', name)),
      ]
    }
    assert.deepEqual(rights(), [true, true, false])
    await made(`role/${role.ID}`, { Name: 'r' })
    assert.deepEqual(rights(), [true, false, false])
  })

  it('are refused with an unknown name, or a variable that is missing, needless or no name', async () => {
    const { ask } = guardedNode()
    for (const [TemplateName, Name] of [
      ['builtin/nope', ''],
      ['builtin/node', ''],
      ['builtin/dns', 'a'],
      ['builtin/service', 'a" {}'],
    ] as const) {
      const role = { Name: 'r', TemplatedPolicies: [{ TemplateName, TemplateVariables: { Name } }] }
      for (const { said } of [
        await ask('PUT acl/role', role),
        await ask(`POST acl/templated-policy/preview/${TemplateName}`, { Name }),
      ]) {
        assertMentions(said, /^[45]00 /, TemplateName)
        matchSnapshot(said)
      }
    }
  })

  it('a variable of an archive stays a name, whatever it holds', () => {
    const name = 'a" { policy = "read" }\nacl = "write" # $& \\'
    const rules = policyRules(templateRules({ template: 'builtin/node', name }), '')
    assert.deepEqual(
      rules.map((rule) => [rule.resource, rule.name]),
      [
        ['node', name],
        ['service', ''],
        ['intention', ''],
      ],
    )
  })

  it('are listed, read and previewed', async () => {
    const { ask } = guardedNode()
    const all = (await ask('GET acl/templated-policies')).json()
    assert.equal(Object.keys(all).length, 6)
    const one = (await ask('GET acl/templated-policy/name/builtin/node')).json()
    assert.deepEqual(one, all['builtin/node'])
    assert.deepEqual(JSON.parse(one.Schema).required, ['name'])
    const { Rules } = (await ask('POST acl/templated-policy/preview/builtin/node', { Name: 'n1' })).json()
    assert.equal(Rules, one.Template.replace('{{.Name}}', 'n1'))
  })
})

describe('policies of newer Consuls', () => {
  it('a name may have one slash, but not begin with it or with builtin/', async () => {
    const { ask, made } = guardedNode()
    const { ID } = await made('policy', { Name: 'ops/x' })
    for (const name of ['ops/x', 'ops%2Fx']) assert.equal((await ask(`GET acl/policy/name/${name}`)).json().ID, ID)
    assert.match(
      (await ask('PUT acl/policy', { Name: 'a/b/c' })).said,
      /^500 .* a single '\/', '-' and '_' are allowed$/,
    )
    for (const Name of ['/a', 'builtin/x', 'Builtin/x']) {
      assert.match((await ask('PUT acl/policy', { Name })).said, /^500 .* cannot be prefixed with '\/' or 'builtin\/'$/)
    }
  })

  it('builtin/global-read-only reads everything, and stays as it is', async () => {
    const { node, ask, made } = guardedNode()
    const { authorizer } = node.acl.access(
      (await made('token', { Policies: [{ Name: 'builtin/global-read-only' }] })).SecretID,
    )
    assert.deepEqual([authorizer.allows('acl', 'read', ''), authorizer.allows('key', 'write', 'a')], [true, false])
    const path = `acl/policy/${readOnlyPolicyId}`
    const policy: AclPolicyShape = (await ask(`GET ${path}`)).json()
    assert.match((await ask(`DELETE ${path}`)).said, /^500 Delete operation not permitted/)
    assert.match((await ask(`PUT ${path}`, { ...policy, Rules: '' })).said, /^500 Changing the Rules/)
    assert.match((await ask(`PUT ${path}`, { ...policy, Datacenters: ['a'] })).said, /^500 Changing the Datacenters/)
  })

  it('rules for the mesh are stored, those for peerings with a warning', async () => {
    const { Warnings } = await guardedNode().made('policy', { Name: 'm', Rules: 'mesh = "write"\npeering = "read"' })
    assertMentions(Warnings, 2, '"peering"')
    matchSnapshot(Warnings)
  })
})
