/** Tokens, policies and roles over HTTP, on a node with access control. Error texts were recorded from Consul 1.8.7. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { SingleNode } from './single-node.ts'

const management = 'ffffffff-aaaa-bbbb-cccc-000000000001'

/** A node with a management token, and a way to ask it with that token, or another. */
async function guardedNode() {
  const node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } })
  const made = await node.request('PUT', '/v1/acl/bootstrap', JSON.stringify({ BootstrapSecret: management }))
  assert.equal(made.status, 200, made.text)
  const ask = async (request: string, body?: unknown, secret = management) => {
    const [method = '', path = ''] = request.split(' ')
    const sent = typeof body === 'string' || body === undefined ? body : JSON.stringify(body)
    const headers = secret === '' ? {} : { 'X-Consul-Token': secret }
    const { status, text, json } = await node.request(method, path, sent, headers as Record<string, string>)
    return { status, text, json, said: `${status} ${text}` }
  }
  return { node, ask, bootstrap: made.json() }
}

describe('access control over HTTP', () => {
  it('the first management token is made once, without a token', async () => {
    const { ask, bootstrap } = await guardedNode()
    assert.equal(bootstrap.ID, management)
    assert.equal(bootstrap.SecretID, management)
    assert.deepEqual(bootstrap.Policies, [{ ID: '00000000-0000-0000-0000-000000000001', Name: 'global-management' }])
    const again = await ask('PUT /v1/acl/bootstrap', undefined, '')
    assert.match(again.said, /^403 Permission denied: ACL bootstrap no longer allowed \(reset index: \d+\)$/)
  })

  it('a token of a policy may do what its rules say, until it is deleted', async () => {
    const { ask } = await guardedNode()
    const policy = await ask('PUT /v1/acl/policy', { Name: 'reader', Rules: 'acl = "read"' })
    assert.equal(policy.status, 200, policy.text)
    const token = (await ask('PUT /v1/acl/token', { Description: 'r', Policies: [{ Name: 'reader' }] })).json()
    assert.deepEqual(token.Policies, [{ ID: policy.json().ID, Name: 'reader' }])
    assert.equal((await ask('GET /v1/acl/tokens', undefined, token.SecretID)).status, 200)
    assert.match((await ask('PUT /v1/acl/token', {}, token.SecretID)).said, /^403 Permission denied: .* 'acl:write'$/)
    assert.match((await ask('GET /v1/acl/tokens', undefined, '')).said, /^403 Permission denied: anonymous token/)
    assert.equal((await ask(`DELETE /v1/acl/token/${token.AccessorID}`)).said, '200 true')
    assert.equal((await ask('GET /v1/acl/tokens', undefined, token.SecretID)).said, '403 ACL not found')
  })

  it('secrets are shown to their owner and to those who may write ACLs', async () => {
    const { ask, bootstrap } = await guardedNode()
    await ask('PUT /v1/acl/policy', { Name: 'reader', Rules: 'acl = "read"' })
    const token = (await ask('PUT /v1/acl/token', { Policies: [{ Name: 'reader' }] })).json()
    const other = await ask(`GET /v1/acl/token/${bootstrap.AccessorID}`, undefined, token.SecretID)
    assert.equal(other.json().SecretID, '<hidden>')
    assert.equal((await ask('GET /v1/acl/token/self', undefined, token.SecretID)).json().SecretID, token.SecretID)
    assert.equal((await ask(`GET /v1/acl/token/${token.AccessorID}`)).json().SecretID, token.SecretID)
    const listed = async (secret: string) =>
      (await ask('GET /v1/acl/tokens', undefined, secret))
        .json()
        .map(({ SecretID }: { SecretID: string }) => SecretID)
        .sort()
    assert.deepEqual(await listed(management), ['anonymous', management, token.SecretID].sort())
    assert.deepEqual(await listed(token.SecretID), Array(3).fill('<hidden>'))
    assert.equal((await ask('GET /v1/acl/token/self', undefined, '')).said, '403 ACL not found')
  })

  it("the agent's default token counts for requests without one, which do not learn its secret", async () => {
    const { node, ask } = await guardedNode()
    const { AccessorID, SecretID } = (await ask('PUT /v1/acl/token', {})).json()
    await node.acl.setAgentToken('default', SecretID)
    const self = (await ask('GET /v1/acl/token/self', undefined, '')).json()
    assert.deepEqual([self.AccessorID, self.SecretID], [AccessorID, '<hidden>'])
  })

  it('an update replaces what a token grants, but neither its secret nor its end', async () => {
    const { ask } = await guardedNode()
    await ask('PUT /v1/acl/policy', { Name: 'p', Rules: '' })
    const body = { Description: 'd', Policies: [{ Name: 'p' }], ExpirationTTL: '1h' }
    const { CreateIndex: _, ModifyIndex: __, Hash: ___, ...made } = (await ask('PUT /v1/acl/token', body)).json()
    const changed = (await ask(`PUT /v1/acl/token/${made.AccessorID}`, { Description: 'e' })).json()
    const { Policies: ____, ...kept } = made
    assert.deepEqual(
      { ...changed, CreateIndex: 0, ModifyIndex: 0, Hash: 0 },
      { ...kept, Description: 'e', CreateIndex: 0, ModifyIndex: 0, Hash: 0 },
    )
    const copy = (await ask(`PUT /v1/acl/token/${made.AccessorID}/clone`, {})).json()
    assert.notEqual(copy.SecretID, made.SecretID)
    assert.equal(copy.ExpirationTime, made.ExpirationTime)
  })

  it('an expired token is gone', async () => {
    const node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } })
    const wall = { now: 1_800_000_000_000 }
    node.options.clock.wall = () => wall.now
    await node.request('PUT', '/v1/acl/bootstrap', JSON.stringify({ BootstrapSecret: management }))
    const ask = (method: string, path: string, body?: string, secret = management) =>
      node.request(method, path, body, { 'X-Consul-Token': secret })
    const token = (await ask('PUT', '/v1/acl/token', '{"ExpirationTTL":"1m"}')).json()
    assert.equal((await ask('GET', '/v1/acl/token/self', undefined, token.SecretID)).status, 200)
    wall.now += 60_000
    assert.equal((await ask('GET', '/v1/acl/token/self', undefined, token.SecretID)).text, 'ACL not found')
    assert.equal((await ask('GET', `/v1/acl/token/${token.AccessorID}`)).text, 'ACL not found')
    assert.equal((await ask('GET', '/v1/acl/tokens')).json().length, 2)
  })

  it('mistakes are refused in the words of Consul', async () => {
    const { ask } = await guardedNode()
    const taken = 'aaaaaaaa-2222-3333-4444-555555555551'
    await ask('PUT /v1/acl/token', { AccessorID: taken, SecretID: taken })
    await ask('PUT /v1/acl/policy', { Name: 'Taken' })
    const unknown = '11111111-2222-3333-4444-555555555555'
    const refusals: [request: string, body: unknown, said: string][] = [
      ['PUT /v1/acl/token', '', '400 Token decoding failed: EOF'],
      ['PUT /v1/acl/token', { Bogus: 1 }, '400 Token decoding failed: json: unknown field "Bogus"'],
      ['PUT /v1/acl/token', { AccessorID: taken }, '500 Invalid Token: AccessorID is already in use'],
      ['PUT /v1/acl/token', { SecretID: taken }, '500 Invalid Token: SecretID is already in use'],
      ['PUT /v1/acl/token', { SecretID: 'x' }, '500 Invalid Token: SecretID is not a valid UUID'],
      [
        'PUT /v1/acl/token',
        { AccessorID: '00000000-0000-0000-0000-0000000000aa' },
        '500 Invalid Token: UUIDs with the prefix "00000000-0000-0000-0000-0000000000" are reserved',
      ],
      ['PUT /v1/acl/token', { ExpirationTTL: '-1h' }, "500 Token Expiration TTL '-1h0m0s' should be > 0"],
      [
        'PUT /v1/acl/token',
        { ExpirationTTL: '25h' },
        '500 ExpirationTime cannot be more than 24h0m0s in the future (was 25h0m0s)',
      ],
      [
        'PUT /v1/acl/token',
        { ExpirationTTL: '1s' },
        '500 ExpirationTime cannot be less than 1m0s in the future (was 1s)',
      ],
      [
        'PUT /v1/acl/token',
        { ExpirationTTL: '1h', ExpirationTime: '1970-01-01T01:00:00Z' },
        '500 Token Expiration TTL and Expiration Time cannot both be set',
      ],
      ['PUT /v1/acl/token', { Policies: [{ Name: 'x' }] }, '500 No such ACL policy with name "x"'],
      ['PUT /v1/acl/token', { Policies: [{ ID: unknown }] }, `500 No such ACL policy with ID "${unknown}"`],
      ['PUT /v1/acl/token', { Roles: [{ Name: 'x' }] }, '500 No such ACL role with name "x"'],
      ['PUT /v1/acl/token', { Rules: 'x' }, '500 Rules cannot be specified for this token'],
      ['PUT /v1/acl/token', { AuthMethod: 'x' }, '500 AuthMethod field is disallowed outside of login'],
      [
        'PUT /v1/acl/token',
        { ServiceIdentities: [{}] },
        '500 Service identity is missing the service name field on this token',
      ],
      [
        'PUT /v1/acl/token',
        { ServiceIdentities: [{ ServiceName: 'Web' }] },
        `500 Service identity "Web" has an invalid name. Only alphanumeric characters, '-' and '_' are allowed`,
      ],
      [
        'PUT /v1/acl/token',
        { Local: true, ServiceIdentities: [{ ServiceName: 'w', Datacenters: ['dc1'] }] },
        '500 Service identity "w" cannot specify a list of datacenters on a local token',
      ],
      [
        'PUT /v1/acl/token',
        { NodeIdentities: [{ NodeName: 'a' }] },
        '500 Node identity is missing the datacenter field on this token',
      ],
      [`PUT /v1/acl/token/${taken}`, { SecretID: unknown }, '500 Changing a tokens SecretID is not permitted'],
      [`PUT /v1/acl/token/${taken}`, { Local: true }, `500 cannot toggle local mode of ${taken}`],
      [`PUT /v1/acl/token/${taken}`, { ExpirationTTL: '1h' }, `500 Cannot change expiration time of ${taken}`],
      [`PUT /v1/acl/token/${taken}`, { AccessorID: unknown }, '400 Token Accessor ID in URL and payload do not match'],
      [`PUT /v1/acl/token/${unknown}`, {}, `500 Cannot find token "${unknown}"`],
      [
        'DELETE /v1/acl/token/00000000-0000-0000-0000-000000000002',
        undefined,
        '500 Delete operation not permitted on the anonymous token',
      ],
      ['PUT /v1/acl/policy', { Name: 'taken' }, '500 Invalid Policy: A Policy with Name "taken" already exists'],
      [
        'PUT /v1/acl/policy',
        { Name: 'a b' },
        "500 Invalid Policy: invalid Name. Only alphanumeric characters, a single '/', '-' and '_' are allowed",
      ],
      ['PUT /v1/acl/policy', { Name: 'p', Rules: 'acl = "list"' }, '500 Invalid acl policy: "list"'],
      [
        'PUT /v1/acl/policy/00000000-0000-0000-0000-000000000001',
        { Name: 'gm' },
        '500 Changing the Rules for the builtin global-management policy is not permitted',
      ],
      ['PUT /v1/acl/role', {}, '500 Invalid Role: no Name is set'],
      ['PUT /v1/acl/role', { Name: 'r', Policies: [{ Name: 'x' }] }, '500 No such ACL policy with name "x"'],
      ['GET /v1/acl/policy/none', undefined, '500 failed acl policy lookup: index error: UUID must be 36 characters'],
    ]
    for (const [request, body, said] of refusals) assert.equal((await ask(request, body)).said, said, request)
    const self = (await ask('GET /v1/acl/token/self')).json()
    const own = await ask(`DELETE /v1/acl/token/${self.AccessorID}`)
    assert.equal(own.said, "500 Deletion of the request's authorization token is not permitted")
  })

  it('rules without effect are stored with a warning', async () => {
    const { ask } = await guardedNode()
    const policy = (await ask('PUT /v1/acl/policy', { Name: 'p', Rules: '\nsession "" { policy = "write" }' })).json()
    assertMentions(policy.Warnings, 2, 'session_prefix ""')
    matchSnapshot(policy.Warnings)
    assert.equal('Warnings' in (await ask(`GET /v1/acl/policy/${policy.ID}`)).json(), false)
  })

  it('a token can ask what it may do', async () => {
    const { ask } = await guardedNode()
    await ask('PUT /v1/acl/policy', { Name: 'p', Rules: 'key_prefix "app/" { policy = "read" }' })
    const { SecretID } = (await ask('PUT /v1/acl/token', { Policies: [{ Name: 'p' }] })).json()
    const questions = [
      { Resource: 'key', Segment: 'app/a', Access: 'read' },
      { Resource: 'key', Segment: 'app/a', Access: 'write' },
      { Resource: 'operator', Access: 'read' },
    ]
    const answers = (await ask('POST /v1/internal/acl/authorize', questions, SecretID)).json()
    assert.deepEqual(
      answers,
      questions.map((question, at) => ({ ...question, Allow: at === 0 })),
    )
    const wrong = await ask('POST /v1/internal/acl/authorize', [{ Resource: 'foo', Access: 'read' }])
    assert.equal(wrong.said, '400 Invalid ACL resource requested: "foo"')
  })

  it('tokens of before Consul 1.4 can be made, changed and used', async () => {
    const { ask } = await guardedNode()
    const rules = 'key "app/" { policy = "read" }'
    const made = await ask('PUT /v1/acl/create', { ID: 'my-secret', Name: 'old', Type: 'client', Rules: rules })
    assert.equal(made.said, '200 {"ID":"my-secret"}')
    const question = [{ Resource: 'key', Segment: 'app/a', Access: 'read' }]
    assert.equal((await ask('POST /v1/internal/acl/authorize', question, 'my-secret')).json()[0].Allow, true)
    const [row] = (await ask('GET /v1/acl/info/my-secret', undefined, '')).json()
    assert.deepEqual([row.ID, row.Name, row.Type, row.Rules], ['my-secret', 'old', 'client', rules])
    assert.equal((await ask('GET /v1/acl/list')).json().length, 2)
    const copy = (await ask('PUT /v1/acl/clone/my-secret')).json().ID
    await ask('PUT /v1/acl/update', { ID: copy, Type: 'management' })
    assert.equal((await ask('GET /v1/acl/tokens', undefined, copy)).status, 200)
    assert.equal((await ask('PUT /v1/acl/destroy/my-secret')).said, '200 true')
    assert.equal((await ask('GET /v1/acl/info/my-secret')).said, '200 []')
    const broken = await ask('PUT /v1/acl/create', { Rules: 'key "a" { policy = "x" }' })
    assert.match(broken.said, /^500 ACL rule compilation failed: Invalid key policy: /)
  })

  it('no secret gets into the log', async () => {
    const { node, ask } = await guardedNode()
    const digest = node.acl.digest
    Object.assign(node.acl, {
      digest: () => {
        throw new Error('fault')
      },
    })
    assert.equal((await ask('GET /v1/acl/info/my-secret')).status, 500)
    Object.assign(node.acl, { digest })
    assert.match(JSON.stringify(node.logged), /fault/)
    assert.doesNotMatch(JSON.stringify(node.logged), /my-secret|ffffffff-aaaa/)
  })

  it('old rules are translated', async () => {
    const { ask } = await guardedNode()
    const translated = await ask('POST /v1/acl/rules/translate', 'service "" { policy = "read" }')
    assert.equal(translated.said, '200 service_prefix "" {\n  policy = "read"\n}')
  })

  it('an agent that is no server has what needs secrets answered by one, with its own default token', async () => {
    const { node: server, ask } = await guardedNode()
    await ask('PUT /v1/acl/policy', { Name: 'reader', Rules: 'acl = "read"' })
    const made = (await ask('PUT /v1/acl/token', { Policies: [{ Name: 'reader' }] })).json()
    const sent: string[] = []
    const agent = new SingleNode({
      acl: { enabled: true, defaultPolicy: 'deny' },
      identity: { id: management, name: 'client', datacenter: 'dc1', host: '127.0.0.9', port: 18300, server: false },
      remote: {
        http: (datacenter, request, _wait, signal = new AbortController().signal) => {
          sent.push(`${datacenter} ${request.method} ${request.path}`)
          return server.dispatcher.dispatchForwarded(request, signal)
        },
      },
    })
    agent.store = server.store
    const own = async (headers: Record<string, string> = {}) =>
      (await agent.request('GET', '/v1/acl/token/self', undefined, headers)).text
    assert.equal(await own(), 'ACL not found')
    assert.equal(JSON.parse(await own({ 'X-Consul-Token': management })).SecretID, management)
    assert.equal(await own({ 'X-Rollcall-Token-Key': agent.acl.signInKey(management) }), 'ACL not found')
    await agent.acl.setAgentToken('default', made.SecretID)
    assert.equal(JSON.parse(await own()).AccessorID, made.AccessorID)
    assert.deepEqual(new Set(sent), new Set(['dc1 GET /v1/acl/token/self']))
    assert.equal((await agent.request('GET', '/v1/acl/policies')).status, 200)
    assert.equal(sent.length, 4)
    assert.equal((await agent.request('GET', '/v1/acl/tokens')).status, 200)
    assert.equal(sent.length, 4)
    await agent.request('GET', '/v1/acl/tokens', undefined, { 'X-Consul-Token': management })
    assert.deepEqual(sent.slice(4), ['dc1 GET /v1/acl/tokens'])
  })
})
