/** How blocking queries begin, wait and end, on the test's clock. `../conformance/` has the changes that wake them. */
import assert from 'node:assert/strict'
import { type Command, encodeCommand } from '../../src/store/command.ts'
import { SingleNode, settle } from './single-node.ts'

/** A pending request. */
function poll(node: SingleNode, path: string) {
  const state = { done: false }
  const answer = node.request('GET', path).finally(() => {
    state.done = true
  })
  return { state, answer }
}

const withQuery = (path: string, query: string) => `${path}${path.includes('?') ? '&' : '?'}${query}`

const set = (key: string, value: string): Command => {
  return { type: 'kv.set', key, value: Buffer.from(value), flags: '0' }
}

const put = (node: SingleNode, key: string, value: string) => node.request('PUT', `/v1/kv/${key}`, value)

/**
 * A node with a blocking query on a key, and one of another cluster, whose history has the key and `writes` more
 * writes.
 */
async function betweenLives(writes: number, stale: boolean) {
  const node = new SingleNode()
  await put(node, 'a', 'ours')
  for (let n = 0; n < 10; n++) await put(node, 'x', String(n))
  const { state, answer } = poll(node, `/v1/kv/a?${stale ? 'stale&' : ''}index=${node.index}&wait=10s`)
  await settle()
  assert.equal(state.done, false)
  const other = new SingleNode()
  await put(other, 'a', 'theirs')
  for (let n = 0; n < writes; n++) await put(other, 'x', String(n))
  return { node, other, state, answer, index: other.store.kv('a').index }
}

describe('the end of a wait', () => {
  const register = (node: SingleNode, body: object) =>
    node.request('PUT', '/v1/catalog/register', JSON.stringify({ Address: '10.0.0.1', ...body }))

  /** The blocking reads that `write` ends. */
  async function endedBy(node: SingleNode, paths: string[], write: () => Promise<unknown>): Promise<string[]> {
    const polls = []
    for (const path of paths) {
      const index = (await node.request('GET', `/v1/${path}`)).headers.get('X-Consul-Index')
      polls.push({ path, ...poll(node, withQuery(`/v1/${path}`, `index=${index}`)) })
    }
    await settle()
    assert.ok(polls.every(({ state }) => !state.done))
    await write()
    await settle()
    return polls.filter(({ state }) => state.done).map(({ path }) => path)
  }

  const springFolders = ['shop,default', 'shop', 'application,default'].map((name) => `kv/config/${name}/?recurse`)

  it('for an empty folder comes with a change beside it, also after the folder above was deleted', async () => {
    const node = new SingleNode()
    const paths = [...springFolders, 'kv/config/shop/?keys']
    const change = (value: string) => endedBy(node, paths, () => put(node, 'config/application/greeting', value))
    await put(node, 'config/application/greeting', 'first')
    assert.deepEqual(await change('second'), paths)
    await put(node, 'config/shop/greeting', 'own')
    await node.request('DELETE', '/v1/kv/config/shop/greeting')
    await node.request('DELETE', '/v1/kv/config/?recurse')
    assert.deepEqual(await change('anew'), paths)
    assert.deepEqual(await change('again'), paths)
  })

  it('for an empty folder comes with a key that its token may not read, and shows nothing of it', async () => {
    const node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } })
    node.apply(set('config/application/password', 'first'))
    const { answer } = poll(node, `/v1/kv/config/shop/?recurse&index=${node.index}`)
    await settle()
    const { index } = node.apply(set('config/application/password', 'second'))
    const { status, headers, text } = await answer
    assert.deepEqual([status, headers.get('X-Consul-Index'), text], [404, String(index), ''])
  })

  it('for empty folders is not even considered for keys elsewhere', async () => {
    const node = new SingleNode()
    const woken: string[] = []
    for (let n = 100; n < 200; n++) node.apply(set(`jobs/${n}/state`, ''))
    for (let n = 100; n < 200; n++) {
      for (const prefix of [`jobs/${n}/result/`, `jury/${n}/`]) {
        node.store.watch({ kind: 'prefix', prefix, orNearest: true }, () => woken.push(prefix))
      }
    }
    for (const key of ['other', 'jobs/200/state', 'jobs/150/state']) node.apply(set(key, 'done'))
    assert.deepEqual(woken, ['jobs/150/result/'])
  })

  it('for a list with `node-meta` comes with the nodes that have it, get it or lose it', async () => {
    const node = new SingleNode()
    const [services, nodes, checks] = ['catalog/services', 'catalog/nodes', 'health/state/any'].map(
      (path) => `${path}?node-meta=rack:1`,
    ) as [string, string, string]
    const after = (paths: string[], Node: string, rack: string, more = {}) =>
      endedBy(node, paths, () => register(node, { Node, NodeMeta: { rack }, ...more }))
    const all = [services, nodes, checks]
    assert.deepEqual(await after(all, 'n1', '1'), all)
    const rows = { Service: { Service: 'web' }, Check: { Name: 'disk' } }
    assert.deepEqual(await after([services, nodes], 'n2', '2', rows), [])
    assert.deepEqual(await after(all, 'n1', '1', { Service: { Service: 'db' } }), [services])
    assert.deepEqual(await after(all, 'n2', '1'), all)
    assert.deepEqual(await after(all, 'n1', '2'), all)
  })

  it('for a node by its id comes when it is registered', async () => {
    const node = new SingleNode()
    const ID = '0f6d1c52-7a3e-4b8c-9d21-5e4f3a2b1c0d'
    const paths = [`catalog/node/${ID}`, `catalog/node-services/${ID}`]
    assert.deepEqual(await endedBy(node, paths, () => register(node, { Node: 'n1', ID })), paths)
  })

  it('for a session does not come with other sessions', async () => {
    const node = new SingleNode()
    const create = () => node.request('PUT', '/v1/session/create')
    const { ID } = (await create()).json()
    const paths = ['session/list', `session/info/${ID}`]
    assert.deepEqual(await endedBy(node, paths, create), ['session/list'])
    assert.deepEqual(await endedBy(node, paths, () => node.request('PUT', `/v1/session/destroy/${ID}`)), paths)
  })
})

describe('blocking queries', () => {
  async function parkedOn(path: string) {
    const node = new SingleNode()
    await put(node, 'a', '1')
    const index = (await node.request('GET', path)).headers.get('X-Consul-Index')
    const { state, answer } = poll(node, withQuery(path, `index=${index}&wait=10s`))
    await settle()
    return { node, state, answer, index }
  }

  it('end after the wait and at most a sixteenth more, with the same index and what there is', async () => {
    const { node, state, answer, index } = await parkedOn('/v1/kv/a')
    await node.advance(9_999)
    assert.equal(state.done, false)
    await node.advance(626)
    assert.equal(state.done, true)
    const { status, headers, text } = await answer
    assert.equal(status, 200)
    assert.equal(headers.get('X-Consul-Index'), index)
    assert.match(text, /"Value":"MQ=="/)
  })

  for (const path of [
    '/v1/catalog/nodes',
    '/v1/catalog/service/consul',
    '/v1/catalog/node/golden',
    '/v1/catalog/connect/consul',
    '/v1/health/service/consul',
    '/v1/health/state/any',
    '/v1/internal/ui/nodes',
    '/v1/internal/ui/services',
  ]) {
    it(`do not begin with a filter that is none: ${path}`, async () => {
      const node = new SingleNode()
      const { state, answer } = poll(node, `${path}?filter=nonsense&stale&index=1000`)
      await settle()
      assert.equal(state.done, true)
      const { status, headers, text } = await answer
      assert.equal(status, 500)
      assert.equal(headers.get('X-Consul-Index'), '1')
      assert.match(text, /^Failed to create boolean expression evaluator: /)
    })
  }

  it('each apply their own filter', async () => {
    const node = new SingleNode()
    const register = (Node: string) =>
      node.request('PUT', '/v1/catalog/register', JSON.stringify({ Node, Address: '10.0.0.1' }))
    // Each registration ends one query. The first query to end is neither the oldest nor the newest.
    const order = ['b', 'a', 'c']
    const polls = ['a', 'b', 'c'].map((name) => ({
      name,
      ...poll(node, `/v1/catalog/nodes?filter=Node==${name}&stale&index=${node.index + order.indexOf(name)}`),
    }))
    for (const name of order) {
      const { state, answer } = polls.find((each) => each.name === name)!
      await settle()
      assert.equal(state.done, false)
      await register(name)
      const names = JSON.parse((await answer).text).map(({ Node }: { Node: string }) => Node)
      assert.deepEqual(names, [name])
    }
  })

  it('do not all end at the same moment', async () => {
    const node = new SingleNode()
    await put(node, 'a', '1')
    const index = (await node.request('GET', '/v1/kv/a')).headers.get('X-Consul-Index')
    const polls = Array.from({ length: 20 }, () => poll(node, `/v1/kv/a?index=${index}&wait=16s`))
    await settle()
    await node.advance(16_500)
    const early = polls.filter(({ state }) => state.done).length
    assert.ok(early > 0 && early < 20, `${early} of 20`)
    await node.advance(600)
    assert.ok(polls.every(({ state }) => state.done))
  })

  it('wait five minutes unless they say, and never more than ten', async () => {
    for (const [wait, seconds] of [
      ['', 300],
      ['&wait=-3s', 300],
      ['&wait=0s', 300],
      ['&wait=2h', 600],
    ] as const) {
      const node = new SingleNode()
      await put(node, 'a', '1')
      const { state } = poll(node, `/v1/kv/a?index=${node.store.kv('a').index}${wait}`)
      await settle()
      await node.advance(seconds * 1000 - 1)
      assert.equal(state.done, false, wait)
      await node.advance((seconds * 1000) / 16 + 1)
      assert.equal(state.done, true, wait)
    }
  })

  it('answer at once when the index has moved on, and without an index', async () => {
    const node = new SingleNode()
    await put(node, 'a', '1')
    for (const query of ['?index=1', '?index=0', '', '?wait=10s']) {
      assert.equal((await node.request('GET', `/v1/kv/a${query}`)).status, 200)
    }
    assert.equal(node.parked, 0)
  })

  it('answer at once, with the lower index, to an index of another life of the cluster', async () => {
    const node = new SingleNode()
    await put(node, 'a', '1')
    const answer = await node.request('GET', '/v1/kv/a?index=100000&wait=10s')
    assert.equal(answer.headers.get('X-Consul-Index'), String(node.index))
    assert.equal((await node.request('GET', '/v1/kv/a?index=18446744073709551615&wait=10s')).status, 200)
  })

  it('wait at index 1 while the state is empty: that is what it was answered with', async () => {
    const node = new SingleNode({ hasLeader: false })
    node.hasLeader = true
    const first = await node.request('GET', '/v1/kv/a')
    assert.equal(first.headers.get('X-Consul-Index'), '1')
    assert.equal(node.store.index, 0)
    const { state, answer } = poll(node, '/v1/kv/a?index=1&wait=10s')
    await settle()
    assert.equal(state.done, false)
    await put(node, 'b', '1')
    await put(node, 'a', '2')
    assert.match((await answer).text, /"Value":"Mg=="/)
  })

  it('wait at an index not reached yet when stale: this store may only be behind', async () => {
    const node = new SingleNode()
    await put(node, 'a', '1')
    const { state, answer } = poll(node, `/v1/kv/a?stale&index=${node.index + 1}&wait=10s`)
    await settle()
    await put(node, 'a', '2')
    await settle()
    assert.equal(state.done, false)
    await put(node, 'a', '3')
    assert.match((await answer).text, /"Value":"Mw=="/)
  })

  it('wait at an index of something else that is newer than the answer', async () => {
    const node = new SingleNode()
    await put(node, 'a', '1')
    await put(node, 'b', '1')
    const { state, answer } = poll(node, `/v1/kv/a?index=${node.index}&wait=10s`)
    await settle()
    assert.equal(state.done, false)
    await put(node, 'a', '2')
    assert.match((await answer).text, /"Value":"Mg=="/)
  })

  it('that are abandoned by their client leave nothing behind', async () => {
    const node = new SingleNode()
    await put(node, 'a', '1')
    const client = new AbortController()
    const answer = node.fetch(`/v1/kv/a?index=${node.index}&wait=10s`, { signal: client.signal })
    await settle()
    assert.equal(node.parked, 1)
    client.abort()
    await settle()
    assert.equal(node.parked, 0)
    assert.equal((await answer).status, 499)
    assert.deepEqual(node.logged, [])
  })

  it('are woken by a restore, and find what it brought', async () => {
    const { node, state, answer } = await parkedOn('/v1/kv/a')
    const other = new SingleNode()
    await put(other, 'a', 'restored')
    for (let n = 0; n < 5; n++) await put(other, 'x', String(n))
    await put(other, 'a', 'and changed')
    node.store.restore(other.store.snapshot())
    await settle()
    assert.equal(state.done, true)
    assert.match((await answer).text, /YW5kIGNoYW5nZWQ=/)
  })

  for (const stale of [false, true]) {
    it(`end with the state of another cluster${stale ? ', stale ones too' : ''}, though it knows later indexes`, async () => {
      const { node, other, state, answer, index } = await betweenLives(30, stale)
      assert.ok(index < node.index && other.index > node.index)
      node.cluster = 'another'
      node.store.restore(other.store.snapshot())
      await settle()
      assert.equal(state.done, true)
      const { headers, text } = await answer
      assert.equal(headers.get('X-Consul-Index'), String(index))
      assert.match(text, /dGhlaXJz/)
    })
  }

  it('end with a state that goes back, unless they are stale: this store may follow one that is behind', async () => {
    for (const stale of [false, true]) {
      const { node, other, state, answer } = await betweenLives(3, stale)
      assert.ok(other.index < node.index)
      node.store.restore(other.store.snapshot())
      await settle()
      assert.equal(state.done, !stale)
      await node.advance(10_700)
      assert.match((await answer).text, /dGhlaXJz/)
    }
  })

  it('go on waiting when an agent that was just started learns which cluster it is in', async () => {
    const node = new SingleNode()
    await put(node, 'a', '1')
    const { index, cluster } = node
    node.cluster = ''
    const { state, answer } = poll(node, `/v1/kv/a?stale&index=${index}&wait=10s`)
    await settle()
    const ahead = new SingleNode()
    ahead.store.restore(node.store.snapshot())
    ahead.store.apply(index + 1, encodeCommand(set('x', '1')))
    node.cluster = cluster
    node.store.restore(ahead.store.snapshot())
    await settle()
    assert.equal(state.done, false)
    await node.advance(10_700)
    assert.equal((await answer).status, 200)
  })

  it('go on waiting through a restore that only brings this store forward', async () => {
    const { node, state, answer } = await parkedOn('/v1/kv/a')
    const ahead = new SingleNode()
    ahead.store.restore(node.store.snapshot())
    for (let n = 0; n < 10; n++) ahead.store.apply(node.index + 1 + n, encodeCommand(set('x', `${n}`)))
    node.store.restore(ahead.store.snapshot())
    await settle()
    assert.equal(state.done, false)
    await node.advance(10_700)
    assert.equal((await answer).status, 200)
  })

  it('need no leader to end once they wait, and say that there is none', async () => {
    const { node, answer } = await parkedOn('/v1/kv/a')
    node.hasLeader = false
    await node.advance(10_700)
    const { status, headers } = await answer
    assert.equal(status, 200)
    assert.equal(headers.get('X-Consul-Knownleader'), 'false')
  })

  it('miss no change that happens between two of them', async () => {
    const node = new SingleNode()
    await put(node, 'a', '0')
    let index = node.store.kv('a').index
    const seen: number[] = []
    for (let n = 1; n <= 20; n++) {
      const { answer } = poll(node, `/v1/kv/a?index=${index}&wait=10s`)
      if (n % 2 === 0) await settle()
      await put(node, 'a', String(n))
      const { headers, json } = await answer
      index = Number(headers.get('X-Consul-Index'))
      seen.push(Number(Buffer.from(json()[0].Value, 'base64').toString()))
    }
    assert.deepEqual(
      seen,
      Array.from({ length: 20 }, (_, n) => n + 1),
    )
  })

  it('of one service here wait for another content, by its hash', async () => {
    const node = new SingleNode()
    await node.request('PUT', '/v1/agent/service/register', '{"Name":"web","Port":1}')
    const hash = (await node.request('GET', '/v1/agent/service/web')).headers.get('X-Consul-Contenthash')
    const { state, answer } = poll(node, `/v1/agent/service/web?hash=${hash}&wait=10s`)
    await settle()
    assert.equal(state.done, false)
    await node.request('PUT', '/v1/agent/service/register', '{"Name":"web","Port":2}')
    const { headers, json } = await answer
    assert.equal(json().Port, 2)
    assert.notEqual(headers.get('X-Consul-Contenthash'), hash)
  })
})
