/** Parameters that are on by being there: clients such as Python's `params={'recurse': False}` send them with a value. */
import assert from 'node:assert/strict'
import { SingleNode } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

describe('a parameter with the value false', () => {
  const node = new SingleNode()
  const read = async (path: string) => JSON.parse((await node.request('GET', path)).text)
  const fill = async () => {
    for (const key of ['site', 'site/a', 'sites']) await node.request('PUT', `/v1/kv/${key}`, 'x')
  }

  it('recurse deletes one key', async () => {
    for (const query of ['recurse=false', 'recurse=False', 'recurse=0', 'recurse=no']) {
      await fill()
      await node.request('DELETE', `/v1/kv/site?${query}`)
      assert.deepEqual(await read('/v1/kv/?keys'), ['site/a', 'sites'], query)
    }
    assert.equal((await node.request('DELETE', '/v1/kv/?recurse=false')).status, 400)
    assert.equal((await node.request('DELETE', '/v1/kv/sites?recurse=false&cas=1')).text.trim(), 'false')
  })

  it('reads as if it were absent', async () => {
    await fill()
    const query = ['recurse', 'keys', 'raw', 'stale', 'consistent', 'cached'].map((name) => `${name}=false`).join('&')
    assert.deepEqual(await read(`/v1/kv/site?${query}`), await read('/v1/kv/site'))
    assert.deepEqual(await read('/v1/agent/members?wan=false'), await read('/v1/agent/members'))
  })

  it('recurse needs the permission for one key', async () => {
    const guarded = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } })
    addToken(guarded, 'secret', 'key "site" { policy = "write" }')
    const status = async (method: string, path: string) =>
      (await guarded.request(method, path, undefined, { 'X-Consul-Token': 'secret' })).status
    assert.equal(await status('DELETE', '/v1/kv/site?recurse=false'), 200)
    assert.equal(await status('DELETE', '/v1/kv/site?recurse=true'), 403)
    assert.equal(await status('GET', '/v1/kv/other?recurse=false'), 403)
  })

  it('any other value turns it on, as in Consul', async () => {
    for (const query of ['recurse', 'recurse=', 'recurse=True', 'recurse=x']) {
      await fill()
      await node.request('DELETE', `/v1/kv/site?${query}`)
      assert.deepEqual(await read('/v1/kv/?keys'), [], query)
    }
  })
})
