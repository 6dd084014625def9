/** Why a request is allowed or refused: the answer comes from the checks that the request itself would meet, and changes nothing. */
import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { SingleNode } from './single-node.ts'

const management = 'ffffffff-aaaa-bbbb-cccc-000000000001'

async function node(rules: string) {
  const single = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } })
  const ask = async (method: string, path: string, body?: string, secret = management) => {
    const headers: Record<string, string> = secret === '' ? {} : { 'X-Consul-Token': secret }
    const { status, text } = await single.request(method, path, body, headers)
    return { status, text, json: () => JSON.parse(text) }
  }
  await ask('PUT', '/v1/acl/bootstrap', JSON.stringify({ BootstrapSecret: management }), '')
  await ask('PUT', '/v1/acl/policy', JSON.stringify({ Name: 'p', Rules: rules }))
  const token = (await ask('PUT', '/v1/acl/token', '{"Description":"t","Policies":[{"Name":"p"}]}')).json()
  const register = (name: string, service: string) =>
    ask(
      'PUT',
      '/v1/catalog/register',
      JSON.stringify({ Node: name, Address: '10.0.0.1', Service: { Service: service } }),
    )
  await register('n1', 'web')
  await register('n2', 'db')
  const why = async (question: string, body?: string, secret = token.SecretID) => {
    const path = `/v1/rollcall/acl/why?${question}`
    const answer = await ask(body === undefined ? 'GET' : 'POST', path, body, secret)
    assert.equal(answer.status, 200, answer.text)
    return answer.json()
  }
  return { single, ask, why, token }
}

const request = (text: string) => `request=${encodeURIComponent(text)}`
/** `key:read a yes key_prefix "" = "read" of policy p`. */
const lines = ({ Needs }: { Needs: Record<string, unknown>[] }) =>
  Needs.map(
    ({ Resource, Access, Name, Allowed, Rule, Source }) =>
      `${Resource}:${Access} ${Name} ${Allowed ? 'yes' : 'no'}${Rule === null ? '' : ` ${Rule} of ${Source}`}`,
  )

describe('why a request is allowed or refused', () => {
  it('names the need, and the rule that decides', async () => {
    const { why, token } = await node('key_prefix "app/" { policy = "read" }')
    const read = await why(request('GET /v1/kv/app/a'))
    assert.deepEqual(read.Token, { AccessorID: token.AccessorID, Description: 't', Origin: 'request' })
    assert.equal(read.Allowed, true)
    assert.deepEqual(lines(read), ['key:read app/a yes key_prefix "app/" = "read" of policy p'])
    const written = await why(request('PUT /v1/kv/app/a'))
    assert.equal(written.Allowed, false)
    assert.deepEqual(lines(written), ['key:write app/a no key_prefix "app/" = "read" of policy p'])
    const other = await why(request('GET /v1/operator/raft/configuration'))
    assert.deepEqual([other.Allowed, lines(other)], [false, ['operator:read  no']])
    assert.equal((await why(request('GET /v1/status/leader'))).Allowed, true)
  })

  it('changes nothing', async () => {
    const { why, single } = await node('key_prefix "" { policy = "write" }')
    const before = single.index
    const written = await why(request('PUT /v1/kv/a'))
    assert.deepEqual([written.Allowed, lines(written)], [true, ['key:write a yes key_prefix "" = "write" of policy p']])
    assert.equal((await why(request('DELETE /v1/kv/?recurse'))).Allowed, true)
    assert.equal((await why(request('PUT /v1/agent/leave'), undefined, management)).Allowed, true)
    const registration = '{"Name":"x"}'
    assert.equal((await why(request('PUT /v1/agent/service/register'), registration, management)).Allowed, true)
    assert.deepEqual([single.index, single.left, single.api.local.services().length], [before, false, 0])
  })

  it('a narrower rule that forbids a part is named', async () => {
    const { why } = await node('key_prefix "" { policy = "write" } key "a/b" { policy = "read" }')
    const removed = await why(request('DELETE /v1/kv/a/?recurse'))
    assert.deepEqual([removed.Allowed, lines(removed)], [false, ['key:write a/ no key "a/b" = "read" of policy p']])
  })

  it('does not tell the names of rows that the token may not read', async () => {
    const { why } = await node('node "n1" { policy = "read" } service "web" { policy = "read" }')
    const list = await why(request('GET /v1/catalog/nodes'))
    assert.equal(list.Allowed, true)
    assert.equal(list.Notes.length, 1)
    matchSnapshot(list.Notes)
    assert.doesNotMatch(JSON.stringify(list), /n2|golden/)
    const db = await why(request('GET /v1/health/service/db'))
    assert.deepEqual([db.Allowed, lines(db)], [false, ['service:read db no']])
  })

  it('answers for DNS, and for another token to those who may read tokens', async () => {
    const { why, ask, token } = await node('node_prefix "" { policy = "read" } service "web" { policy = "read" }')
    assert.equal((await why('name=web.service.consul')).Allowed, false)
    assert.equal((await why('name=web.service.consul')).Token.Origin, 'anonymous')
    const question = `name=web.service.consul&accessor=${token.AccessorID}`
    assert.equal((await why(question, undefined, management)).Allowed, true)
    assert.equal((await ask('GET', `/v1/rollcall/acl/why?${question}`, undefined, token.SecretID)).status, 403)
  })

  it('a question that cannot be answered says what is missing', async () => {
    const { ask } = await node('')
    for (const question of ['', request('GET /v1/nothing'), request('PUT /v1/agent/service/register')]) {
      const { status, text } = await ask('GET', `/v1/rollcall/acl/why?${question}`)
      assert.equal(status, 400)
      matchSnapshot(text)
    }
  })

  it('hides the DNS token and its rules without acl:read, and names the permission', async () => {
    const { why } = await node('node_prefix "" { policy = "read" } service "web" { policy = "read" }')
    const hidden = await why('name=web.service.consul')
    assert.deepEqual(hidden.Token, { AccessorID: '<hidden>', Description: '', Origin: 'anonymous' })
    assert.deepEqual(lines(hidden), ['service:read web no <hidden> of <hidden>'])
    matchSnapshot(hidden.Notes)
    const shown = await why('name=web.service.consul', undefined, management)
    assert.deepEqual([shown.Token.Description, lines(shown)], ['Anonymous Token', ['service:read web no']])
  })
})
