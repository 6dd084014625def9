import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { SingleNode } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

/** A node with access control, and tokens by their rules. */
function guarded(options: ConstructorParameters<typeof SingleNode>[0] = {}) {
  const node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' }, ...options })
  let count = 0
  const accessors: string[] = []
  const token = (rules: string, facts = {}) => {
    const secret = `secret-${++count}`
    accessors.push(addToken(node, secret, rules, { description: `token ${count}`, ...facts }))
    return { 'X-Consul-Token': secret }
  }
  const setKey = (key: string) => node.apply({ type: 'kv.set', key, value: Buffer.from('1'), flags: '0' })
  const transact = async (operations: object[], headers: Record<string, string>) =>
    node.request('PUT', '/v1/txn', JSON.stringify(operations), headers)
  return { node, token, accessors, setKey, transact }
}

describe('requests under access control', () => {
  it('without a token, everything but what is open is refused or empty', async () => {
    const { node } = guarded()
    node.apply({ type: 'kv.set', key: 'a', value: Buffer.from('1'), flags: '0' })
    assert.equal((await node.request('GET', '/v1/kv/a')).status, 403)
    assert.equal((await node.request('GET', '/v1/kv/missing')).status, 403)
    assert.equal((await node.request('PUT', '/v1/kv/a', '2')).status, 403)
    const nodes = await node.request('GET', '/v1/catalog/nodes')
    assert.equal(nodes.text, '[]')
    assert.equal(nodes.headers.get('X-Consul-Results-Filtered-By-ACLs'), 'true')
    assert.equal((await node.request('GET', '/v1/catalog/services')).text, '{}')
    assert.equal((await node.request('GET', '/v1/agent/self')).status, 403)
    assert.equal((await node.request('GET', '/v1/status/leader')).status, 200)
  })

  it('a token sees and changes what its rules allow', async () => {
    const { node, token } = guarded()
    const app = token('key_prefix "app/" { policy = "write" } key "app/secret" { policy = "deny" }')
    const key = (name: string) => node.apply({ type: 'kv.set', key: name, value: Buffer.from('1'), flags: '0' })
    for (const name of ['app/a', 'app/secret', 'other']) key(name)
    assert.equal((await node.request('GET', '/v1/kv/app/a?raw', undefined, app)).text, '1')
    assert.equal((await node.request('GET', '/v1/kv/app/none', undefined, app)).status, 404)
    const refused = await node.request('GET', '/v1/kv/other', undefined, app)
    assert.equal(refused.status, 403)
    assert.equal(refused.headers.get('X-Rollcall-Missing'), 'key:read:other')
    assert.deepEqual((await node.request('GET', '/v1/kv/?keys', undefined, app)).json(), ['app/a'])
    assert.equal((await node.request('PUT', '/v1/kv/app/b', '1', app)).text, 'true')
    assert.equal((await node.request('DELETE', '/v1/kv/app?recurse', undefined, app)).status, 403)
    assert.equal(node.store.kvKeys('').value.length, 4)
  })

  it('cached responses are not shared between tokens', async () => {
    const { node, token } = guarded()
    const reader = token('node_prefix "" { policy = "read" }')
    const other = token('node "x" { policy = "read" }')
    for (let times = 0; times < 3; times++) {
      assert.equal((await node.request('GET', '/v1/catalog/nodes', undefined, reader)).json().length, 1)
      assert.equal((await node.request('GET', '/v1/catalog/nodes', undefined, other)).json().length, 0)
    }
  })

  it('tokens that wait for the same do not share the answer', async () => {
    const { node, token } = guarded()
    const all = token('node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }')
    const some = token('service_prefix "" { policy = "read" }')
    const path = `/v1/health/service/consul?index=${node.index}`
    const waiting = [all, some, all].map((headers) => node.request('GET', path, undefined, headers))
    await node.advance(10)
    assert.equal(node.parked, 3)
    const check = node.store.nodeChecks('golden').value[0]!
    node.apply({ type: 'catalog.register', node: node.node, checks: [{ ...check, output: 'new' }] })
    assert.deepEqual(
      (await Promise.all(waiting)).map((answer) => answer.json().length),
      [1, 0, 1],
    )
  })

  it('a waiting query ends when its token is deleted', async () => {
    const { node, token, accessors } = guarded()
    const app = token('key "a" { policy = "read" }')
    node.apply({ type: 'kv.set', key: 'a', value: Buffer.from('1'), flags: '0' })
    const waiting = node.request('GET', `/v1/kv/a?index=${node.index}`, undefined, app)
    await node.advance(10)
    assert.equal(node.parked, 1)
    node.apply({ type: 'acl.token.delete', accessor: accessors[0]! })
    const answer = await waiting
    assert.equal(answer.status, 403)
    assert.equal(answer.text, 'ACL not found')
  })

  it('without a leader, an unknown token may exist: clients are told to try again', async () => {
    const { node } = guarded()
    node.hasLeader = false
    const answer = await node.request('GET', '/v1/kv/a', undefined, {
      'X-Consul-Token': 'ffffffff-aaaa-bbbb-cccc-000000000009',
    })
    assert.deepEqual([answer.status, answer.text], [500, 'No cluster leader'])
  })

  it('a refusal is logged with the token, what it lacks and the rule that decided, never with the secret', async () => {
    const { node, token, accessors } = guarded()
    const app = token('key_prefix "app/" { policy = "read" }')
    await node.request('PUT', '/v1/kv/app/a', '1', app)
    const refusal = node.logged.find(({ fields }) => fields?.needs !== undefined)
    const { because, ...fields } = refusal?.fields ?? {}
    assert.deepEqual(fields, {
      request: 'PUT /v1/kv/app/a',
      needs: 'key:write on "app/a"',
      accessorID: accessors[0],
      token: 'token 1',
    })
    assertMentions(because, 'of-token-1', 'key_prefix "app/" = "read"')
    matchSnapshot([refusal?.level, refusal?.message, because])
    assert.doesNotMatch(JSON.stringify(node.logged), /secret-1/)
  })

  it('an expired token is refused before anything has removed it, also where the answer is in the cache', async () => {
    const time = { now: 0 }
    const { node, token } = guarded({ clock: { now: () => 0, wall: () => time.now } })
    const reader = token('node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }', {
      expires: 60_000,
    })
    const ask = () => node.request('GET', '/v1/health/service/consul', undefined, reader)
    for (let times = 0; times < 2; times++) assert.equal((await ask()).json().length, 1)
    time.now = 60_000
    assert.equal((await ask()).text, 'ACL not found')
  })

  it('a transaction does not tell which of the other keys exist', async () => {
    const { token, setKey, transact, accessors } = guarded()
    const app = token('key_prefix "app/" { policy = "write" }')
    for (const key of ['app/a', 'other']) setKey(key)
    const operation = (Verb: string, Key: string) => ({ KV: { Verb, Key, Value: 'dg==' } })
    for (const write of [[], [operation('set', 'app/b')]]) {
      const read = async (key: string, verb: string) => {
        const operations = [operation(verb, key), operation('get', 'app/a'), ...write]
        const { status, json } = await transact(operations, app)
        return [status, ...json().Results.map(({ KV }: { KV: { Key: string } }) => KV.Key)]
      }
      const own = [200, 'app/a', ...write.map(() => 'app/b')]
      for (const verb of ['get', 'get-or-empty']) {
        assert.deepEqual(await read('other', verb), own)
        assert.deepEqual(await read('none', verb), own)
      }
      assert.deepEqual(await read('app/none', 'get-or-empty'), [200, 'app/none', ...own.slice(1)])
    }
    const { status, json } = await transact([operation('get', 'none'), operation('get', 'app/none')], app)
    assert.deepEqual([status, json().Errors.map(({ OpIndex }: { OpIndex: number }) => OpIndex)], [409, [1]])
    for (const key of ['other', 'none']) {
      const { status, json } = await transact([operation('get', 'app/a'), operation('check-not-exists', key)], app)
      const What = `Permission denied: token with AccessorID '${accessors[0]}' lacks permission 'key:read' on "${key}"`
      assert.deepEqual([status, json().Errors], [409, [{ OpIndex: 1, What }]])
    }
  })

  it('events name the token that asked for a change', async () => {
    const { node, token, accessors } = guarded()
    const writer = token('node_prefix "" { policy = "write" } service_prefix "" { policy = "write" } acl = "write"')
    const service = { Node: 'other', Address: '10.0.0.9', Service: { Service: 'web' } }
    await node.request('PUT', '/v1/catalog/register', JSON.stringify(service), writer)
    await node.request('PUT', '/v1/acl/policy', '{"Name":"ops"}', writer)
    const [policy, web] = [...node.store.clusterEvents().value].map(({ kind, by }) => ({ kind, by }))
    assert.deepEqual(policy, { kind: 'policy-created', by: accessors[0] })
    assert.deepEqual(web, { kind: 'service-registered', by: accessors[0] })
  })

  it('a rule about a node counts however the request spells its name', async () => {
    const { node, token, transact } = guarded()
    const most = token('node_prefix "" { policy = "write" } node "golden" { policy = "deny" }')
    const register = (name: string) =>
      node.request('PUT', '/v1/catalog/register', JSON.stringify({ Node: name, Address: '10.0.0.9' }), most)
    assert.equal((await register('other')).status, 200)
    assert.equal((await register('GOLDEN')).status, 403)
    const remove = JSON.stringify({ Node: 'GOLDEN' })
    assert.equal((await node.request('PUT', '/v1/catalog/deregister', remove, most)).status, 403)
    const operation = { Node: { Verb: 'delete', Node: { Node: 'GOLDEN' } } }
    assert.equal((await transact([operation], most)).status, 409)
    assert.equal(node.store.node('golden').value?.node.address, '127.0.0.1')
  })

  it('a check takes the place of another one only with the right on that, too', async () => {
    const { node, token, transact } = guarded()
    const web = token('service "web" { policy = "write" }')
    const both = token('service_prefix "" { policy = "write" } node_prefix "" { policy = "write" }')
    const register = (body: object, headers: Record<string, string>) =>
      node.request(
        'PUT',
        '/v1/catalog/register',
        JSON.stringify({ Node: 'golden', SkipNodeUpdate: true, ...body }),
        headers,
      )
    const check = (CheckID: string, ServiceID: string) => ({ CheckID, ServiceID, Node: 'golden', Status: 'critical' })
    for (const Service of ['web', 'db']) await register({ Service: { Service } }, both)
    for (const each of [check('db-alive', 'db'), check('disk', '')]) await register({ Check: each }, both)
    assert.equal((await register({ Check: check('web-alive', 'web') }, web)).status, 200)
    for (const id of ['db-alive', 'disk', 'serfHealth']) {
      assert.equal((await register({ Check: check(id, 'web') }, web)).status, 403, id)
      const operation = { Check: { Verb: 'set', Check: check(id, 'web') } }
      assert.equal((await transact([operation], web)).status, 409, id)
    }
    assert.equal((await register({ Check: check('disk', 'web') }, both)).status, 200)
    const owners = node.store.nodeChecks('golden').value.map(({ id, serviceId }) => `${id}: ${serviceId}`)
    assert.deepEqual(owners, ['db-alive: db', 'disk: web', 'serfHealth: ', 'web-alive: web'])
  })

  it('with enable_key_list_policy, lists of keys take `list` on their prefix', async () => {
    const { node, token, setKey } = guarded({ acl: { enabled: true, defaultPolicy: 'deny', keyListPolicy: true } })
    for (const key of ['app/a', 'app/b/c']) setKey(key)
    const reader = token('key_prefix "app/" { policy = "read" }')
    const lister = token('key_prefix "app/" { policy = "list" } key_prefix "app/b/" { policy = "deny" }')
    const status = async (path: string, headers: Record<string, string>) =>
      (await node.request('GET', `/v1/kv/${path}`, undefined, headers)).status
    assert.deepEqual(await Promise.all([status('app/?keys', reader), status('app/?recurse', reader)]), [403, 403])
    assert.deepEqual(await Promise.all([status('app/a', reader), status('?keys', lister)]), [200, 403])
    assert.deepEqual((await node.request('GET', '/v1/kv/app/?keys', undefined, lister)).json(), ['app/a'])
  })

  it('requests with secrets that no token has count for the address that tries them', async () => {
    const rates = { mode: 'enforcing', readRate: 2, writeRate: 2 } as const
    const { node, token } = guarded({ rates })
    const ask = async (headers: Record<string, string>) =>
      (await node.request('GET', '/v1/catalog/nodes', undefined, headers)).status
    const answers = [1, 2, 3].map((guess) => ask({ 'X-Consul-Token': `guess ${guess}` }))
    assert.deepEqual(await Promise.all(answers), [403, 403, 429])
    assert.equal(await ask(token('node_prefix "" { policy = "read" }')), 200)
  })

  it('a read of keys counts as a list exactly where it is answered with one', async () => {
    const { node } = guarded()
    assert.equal((await node.request('GET', '/v1/kv/a?%72ecurse')).status, 404)
    assert.equal((await node.request('GET', '/v1/kv/a?keys.x')).status, 403)
  })

  it('a blocked path is blocked also when ?id= gives its name', async () => {
    const node = new SingleNode({ blockEndpoints: ['/v1/agent/service/deregister/web'] })
    const statusOf = async (rest: string) => (await node.request('PUT', `/v1/agent/service/deregister/${rest}`)).status
    assert.deepEqual([await statusOf('web'), await statusOf('?id=web'), await statusOf('?id=db')], [403, 403, 200])
  })

  it('a prepared query finds what its own token may read, for everybody, and nothing once that is gone', async () => {
    const { node, token, accessors } = guarded()
    const reader = token('node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }')
    const writer = token('query_prefix "" { policy = "write" }')
    const query = { Name: 'q', Token: reader['X-Consul-Token'], Service: { Service: 'consul' } }
    const made = await node.request('POST', '/v1/query', JSON.stringify(query), writer)
    const read = await node.request('GET', `/v1/query/${made.json().ID}`, undefined, writer)
    assert.equal(read.json()[0].Token, '<hidden>')
    assert.equal((await node.request('GET', '/v1/query/q/execute')).json().Nodes.length, 1)
    node.apply({ type: 'acl.token.delete', accessor: accessors[0]! })
    const after = await node.request('GET', '/v1/query/q/execute')
    assert.deepEqual([after.status, after.text], [403, 'ACL not found'])
  })
})
