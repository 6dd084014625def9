/** `GET /v1/rollcall/suspected-hosts`. */
import assert from 'node:assert/strict'
import { SingleNode } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

const path = '/v1/rollcall/suspected-hosts'

describe('the list of suspected hosts', () => {
  it('is sorted, and never has the agent itself', async () => {
    const node = new SingleNode()
    assert.deepEqual((await node.request('GET', path)).json(), [])
    node.suspect('vps', 'golden', 'nas')
    assert.deepEqual((await node.request('GET', path)).json(), ['nas', 'vps'])
  })

  it('blocks until the list changes, and not for an index from before a restart', async () => {
    const node = new SingleNode()
    node.suspect('nas')
    const index = Number((await node.request('GET', path)).headers.get('X-Consul-Index'))
    const blocked = node.request('GET', `${path}?index=${index}&wait=10s`)
    await node.advance(5_000)
    node.suspect('nas')
    await node.advance(1_000)
    node.suspect('vps')
    assert.deepEqual((await blocked).json(), ['vps'])
    assert.deepEqual((await node.request('GET', `${path}?index=${index + 100}`)).json(), ['vps'])
  })

  it('has only the nodes that the token may read', async () => {
    const node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } })
    const secret = 'b7c1d2a4-0000-4000-8000-000000000007'
    addToken(node, secret, 'node "nas" { policy = "read" }')
    node.suspect('nas', 'vps')
    const list = async (headers = {}) => {
      const response = await node.request('GET', path, undefined, headers)
      return [response.json(), response.headers.get('X-Consul-Results-Filtered-By-ACLs') === 'true']
    }
    assert.deepEqual(await list({ 'X-Consul-Token': secret }), [['nas'], true])
    assert.deepEqual(await list(), [[], true])
    node.suspect('nas')
    assert.deepEqual(await list({ 'X-Consul-Token': secret }), [['nas'], false])
  })

  it('logs when a suspicion begins and ends', () => {
    const node = new SingleNode()
    for (const hosts of [['nas'], ['nas', 'vps'], ['vps']]) node.suspect(...hosts)
    assert.deepEqual(
      node.logged.map(({ message }) => message),
      [
        'Suspecting nas of having failed; DNS prefers instances on other hosts',
        'Suspecting vps of having failed; DNS prefers instances on other hosts',
        'Stopped suspecting nas',
      ],
    )
  })
})
