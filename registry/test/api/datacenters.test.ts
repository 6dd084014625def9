/** `?dc=`: which requests are forwarded to another datacenter, and how their answers come back. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import { byEffort } from '../../../test/effort.ts'
import type { DatacentersApi, ForwardedRequest, ForwardHandler } from '../../src/agent/agent-api.ts'
import { Busy, DatacenterLost, LeadershipLost, NoPath, Stopped } from '../../src/errors.ts'
import { serve } from '../../src/http/server/listener.ts'
import { requestFor, SingleNode, type SingleNodeOptions } from './single-node.ts'
import { addToken } from './token-with-rules.ts'

const place = { id: '38502396-82fb-bb58-6aeb-e90dac4376ea', name: 'golden2', host: '127.0.0.41', port: 8300 }

/** A node of dc1 that can reach dc2, and the requests that it forwarded. */
function two(http?: DatacentersApi['http'], options: Pick<SingleNodeOptions, 'acl'> = {}) {
  const other = new SingleNode({ identity: { ...place, datacenter: 'dc2' }, ...options })
  const answer: ForwardHandler = (request, signal) => other.dispatcher.dispatchForwarded(request, signal)
  const sent: { request: ForwardedRequest; waits: number }[] = []
  const remote: Partial<DatacentersApi> = {
    knows: (datacenter) => datacenter === 'dc2',
    http: (datacenter, request, waits, abandoned = new AbortController().signal) => {
      sent.push({ request, waits })
      return http === undefined ? answer(request, abandoned) : http(datacenter, request, waits, abandoned)
    },
  }
  return { node: new SingleNode({ remote, ...options }), other, answer, sent }
}

const travelling = (request: Partial<ForwardedRequest>): ForwardedRequest => ({
  method: 'GET',
  path: '/v1/kv/x',
  query: '',
  headers: {},
  body: new Uint8Array(),
  pretty: false,
  node: 'golden',
  ...request,
})

describe('?dc=', () => {
  it('of a datacenter that is not known is refused, and not taken for this one', async () => {
    for (const [verb, path] of [
      ['GET', '/v1/rollcall/status?dc=dc9'],
      ['GET', '/v1/rollcall/instances?service=web&dc=dc9'],
      ['GET', '/v1/rollcall/security?dc=dc9'],
      ['PUT', '/v1/rollcall/security?dc=dc9'],
      ['PUT', '/v1/rollcall/security/join-token?dc=dc9'],
      ['PUT', '/v1/rollcall/notify/test?dc=dc9'],
    ] as const) {
      const { status, text } = await new SingleNode().request(verb, path)
      assert.deepEqual([status, text], [500, 'No path to datacenter'], path)
    }
  })

  it('is left behind, and all else travels: path, query, body, token and who asked', async () => {
    const { node, sent, other } = two()
    const body = '{"a": 1}'
    const answer = await node.request('PUT', '/v1/kv/a%2Fb%25c?dc=dc2&flags=7', body, { 'X-Consul-Token': 'secret' })
    assert.equal(answer.text, 'true')
    const { request } = sent[0]!
    assert.deepEqual(
      [request.method, request.path, request.query, Buffer.from(request.body).toString(), request.node],
      ['PUT', '/v1/kv/a/b%c', 'flags=7', body, 'golden'],
    )
    assert.equal(request.headers['x-consul-token'], 'secret')
    assert.equal(other.store.kv('a/b%c').value?.flags, '7')
    assert.equal(node.store.kv('a/b%c').value, undefined)
  })

  it('a token counts by the rules of the datacenter that answers', async () => {
    const { node, other } = two(undefined, { acl: { enabled: true, defaultPolicy: 'deny' } })
    const write = (name: string) => `key_prefix "${name}/" { policy = "write" }`
    addToken(node, 'both', write('here'))
    addToken(other, 'both', write('there'))
    addToken(other, 'theirs', write('there'))
    const put = async (key: string, secret: string) =>
      (await node.request('PUT', `/v1/kv/${key}/a?dc=dc2`, 'x', { 'X-Consul-Token': secret })).status
    assert.deepEqual(
      [await put('here', 'both'), await put('there', 'both'), await put('there', 'theirs')],
      [403, 200, 200],
    )
    assert.equal((await node.request('PUT', '/v1/kv/there/a?dc=dc2', 'x')).status, 403)
  })

  it('that is empty, or ours, is for this node', async () => {
    const { node, sent } = two()
    for (const dc of ['', 'dc1']) assert.equal((await node.request('GET', `/v1/catalog/nodes?dc=${dc}`)).status, 200)
    assert.equal(sent.length, 0)
  })

  it('says nothing to the agent itself, nor where all datacenters are meant', async () => {
    const { node, sent } = two()
    for (const path of ['/v1/agent/self', '/v1/agent/members', '/v1/agent/services', '/v1/catalog/datacenters']) {
      assert.equal((await node.request('GET', `${path}?dc=dc2`)).status, 200, path)
      assert.equal((await node.request('GET', `${path}?dc=dc9`)).status, 200, path)
    }
    assert.equal(sent.length, 0)
  })

  it('of an unknown one that is said, whatever else is wrong', async () => {
    const node = new SingleNode()
    const { status, text } = await node.request('GET', '/v1/health/service/web?passing=bogus&dc=nowhere')
    assert.deepEqual([status, text], [500, 'No path to datacenter'])
  })

  it('is seen in the fast lane, too', async () => {
    const { node, sent } = two()
    const answer = await node.dispatcher.dispatchHot(requestFor('GET', '/v1/health/service/consul?dc=dc2'))
    assert.match(Buffer.from(answer!.body).toString(), /"Node":"golden2"/)
    assert.equal(answer!.headers['X-Consul-Effective-Consistency'], 'leader')
    assert.equal(sent.length, 1)
  })

  it('of a registration is taken from its body, else from the query', async () => {
    const { node, other } = two()
    const register = (query: string, datacenter: string | undefined, name: string) =>
      node.request(
        'PUT',
        `/v1/catalog/register${query}`,
        JSON.stringify({ Datacenter: datacenter, Node: name, Address: '10.0.0.1' }),
      )
    assert.equal((await register('', 'dc2', 'n1')).text, 'true')
    assert.equal((await register('?dc=dc2', undefined, 'n2')).text, 'true')
    assert.equal((await register('?dc=dc2', 'dc1', 'n3')).text, 'true')
    assert.equal((await register('?dc=dc9', 'dc2', 'n4')).text, 'true')
    assert.deepEqual(await register('', 'dc9', 'n5').then(({ status, text }) => [status, text]), [
      500,
      'No path to datacenter',
    ])
    const names = (each: SingleNode) => each.store.nodes().value.map(({ name }) => name)
    assert.deepEqual(names(node), ['golden', 'n3'])
    assert.deepEqual(names(other), ['golden2', 'n1', 'n2', 'n4'])
    await node.request('PUT', '/v1/catalog/deregister', JSON.stringify({ Datacenter: 'dc2', Node: 'n1' }))
    assert.deepEqual(names(other), ['golden2', 'n2', 'n4'])
  })

  it('a snapshot comes from there whole, and goes there', async () => {
    const { node, other } = two()
    // Larger than one piece, however well it is compressed.
    const value = Buffer.from(Array.from({ length: 200_000 }, (_, at) => (at * at * 31 + (at >> 7)) % 251))
    other.apply({ type: 'kv.set', key: 'there', value, flags: '0' })
    const saved = await node.fetch('/v1/snapshot?dc=dc2')
    const archive = await saved.arrayBuffer()
    other.apply({ type: 'kv.delete', key: 'there' })
    const restored = await node.fetch('/v1/snapshot?dc=dc2', { method: 'PUT', body: archive })
    assert.equal(restored.status, 200)
    assert.deepEqual(other.store.kv('there').value?.value, value)
    assert.equal(node.store.kv('there').value, undefined)
  })

  it('a snapshot may be longer than any request that travels', async () => {
    const { node, other, sent } = two()
    const value = randomBytes(500_000)
    // 17 values are the fewest that exceed the 8 MiB of a forwarded request.
    const values = byEffort(17, 20)
    for (let at = 0; at < values; at++)
      other.apply({ type: 'kv.set', key: `long/${at}`, value: value.subarray(at * 3), flags: '0' })
    const archive = await (await node.fetch('/v1/snapshot?dc=dc2')).arrayBuffer()
    assert.ok(archive.byteLength > 8 * 1024 * 1024)
    other.apply({ type: 'kv.delete', key: 'long/', recurse: true })
    sent.length = 0
    const restored = await node.fetch('/v1/snapshot?dc=dc2', { method: 'PUT', body: archive })
    assert.equal(restored.status, 200)
    assert.equal(other.store.kvWithPrefix('long/').value.length, values)
    assert.ok(sent.every(({ request }) => request.body.length < 4 * 1024 * 1024))
    assert.equal(node.store.kvWithPrefix('').value.length, 0)
    // An invalid snapshot is detected before anything is sent, and changes nothing.
    sent.length = 0
    const refused = await node.fetch('/v1/snapshot?dc=dc2', { method: 'PUT', body: new Uint8Array(9_000_000) })
    assert.deepEqual([refused.status, sent.length], [500, 0])
    assert.equal((await other.request('PUT', '/v1/snapshot/part', 'x')).status, 404)
    assert.deepEqual([(await node.request('PUT', '/v1/snapshot/part?dc=dc2', 'x')).status, sent.length], [404, 0])
  })

  it('a session there is not begun at the agent that happens to answer', async () => {
    const { node, other } = two()
    const refused = await node.request('PUT', '/v1/session/create?dc=dc2', '{}')
    assert.deepEqual([refused.status, refused.text], [500, 'Missing node registration'])
    const begun = await node.request('PUT', '/v1/session/create?dc=dc2', '{"Node":"golden2","NodeChecks":[]}')
    assert.equal(begun.status, 200)
    assert.equal(other.store.sessions().value[0]?.id, begun.json().ID)
  })

  it('an event is fired there, and those of this agent are its own', async () => {
    const { node, other } = two()
    const fired = await node.request('PUT', '/v1/event/fire/g-x?dc=dc2', 'p')
    assert.deepEqual(
      { ...fired.json(), ID: '' },
      {
        ID: '',
        Name: 'g-x',
        Payload: 'cA==',
        NodeFilter: '',
        ServiceFilter: '',
        TagFilter: '',
        Version: 1,
        LTime: 0,
      },
    )
    assert.equal((await other.request('GET', '/v1/event/list')).json().length, 1)
    assert.equal((await node.request('GET', '/v1/event/list?dc=dc2')).json().length, 0)
  })

  it('the distance of this agent is not measured there', async () => {
    const { node, sent } = two()
    await node.request('GET', '/v1/catalog/nodes?dc=dc2&near=_agent')
    await node.request('GET', '/v1/catalog/nodes?dc=dc2&near=golden2')
    assert.deepEqual(
      sent.map(({ request }) => request.query),
      ['', 'near=golden2'],
    )
  })

  it('a blocking query waits there for the time that it names, and wakes', async () => {
    const { node, other, sent } = two()
    const { index } = other.store.kv('x')
    const waiting = node.request('GET', `/v1/kv/x?dc=dc2&raw&wait=16s&index=${Math.max(1, index)}`)
    await other.advance(100)
    assert.equal(other.parked, 1)
    assert.equal(sent[0]?.waits, 17_000)
    await other.request('PUT', '/v1/kv/x', 'now')
    assert.equal((await waiting).text, 'now')
    assert.equal(other.parked, 0)
  })

  it('an abandoned blocking query ends there', async () => {
    const { node, other } = two()
    const client = new AbortController()
    const waiting = node.fetch('/v1/kv/x?dc=dc2&wait=60s&index=1', { signal: client.signal })
    await other.advance(100)
    assert.equal(other.parked, 1)
    client.abort()
    await waiting
    await other.advance(0)
    assert.equal(other.parked, 0)
  })

  it('a blocking query there is not answered by an agent that stops: another may be asked', async () => {
    const { answer } = two()
    const stopping = new AbortController()
    const waiting = answer(travelling({ query: 'index=99999&stale&wait=60s' }), stopping.signal)
    stopping.abort(new Stopped())
    await assert.rejects(waiting, Stopped)
  })

  it('an answer is indented if the first agent is asked for that', async () => {
    const { node } = two()
    assert.match((await node.request('GET', '/v1/catalog/nodes?dc=dc2&pretty')).text, /^\[\n {4}\{\n/)
  })

  it('what is wrong with a request is said wherever it is found', async () => {
    const { node } = two()
    const said = async (method: string, path: string, body?: string) => {
      const { status, text } = await node.request(method, path, body)
      return `${status} ${text}`
    }
    assert.equal(await said('GET', '/v1/kv/x?dc=dc2&index=abc'), '400 Invalid index')
    assert.equal(await said('GET', '/v1/kv/x?dc=dc9&index=abc'), '400 Invalid index')
    for (const dc of ['', 'dc2']) {
      const { status, headers } = await node.request('GET', `/v1/catalog/nodes?wait=abc&dc=${dc}`)
      assert.deepEqual([status, headers.get('X-Consul-Index')], [400, null], dc)
    }
    assert.equal(await said('PUT', '/v1/kv/?dc=dc2', 'v'), '400 Missing key name')
    assert.equal(await said('PUT', '/v1/kv/a?dc=dc9', 'v'), '500 No path to datacenter')
    assert.equal(await said('PUT', '/v1/kv/x?dc=dc2&cas=x', 'v'), '500 strconv.ParseUint: parsing "x": invalid syntax')
    assert.match(
      await said('PUT', '/v1/kv/x?dc=dc2', 'x'.repeat(524_289)),
      /^413 Request body\(524289 bytes\) too large/,
    )
    assert.equal(await said('POST', '/v1/kv/x?dc=dc2'), '405 method POST not allowed')
  })

  const failures: [Error, number][] = [
    [new DatacenterLost('datacenter dc2 cannot be reached: s1: refused'), 500],
    [new LeadershipLost('the request may or may not have been done: s1: silent'), 500],
    [new NoPath(), 500],
    [new Busy('1024 requests to datacenter dc2 are under way'), 503],
  ]
  for (const [error, status] of failures) {
    it(`${error.name} is ${status}, with index 1 where the endpoint's own failures have it`, async () => {
      const { node } = two(() => Promise.reject(error))
      for (const [path, index] of [
        ['/v1/kv/x', null],
        ['/v1/status/leader', null],
        ['/v1/catalog/nodes', '1'],
        ['/v1/health/service/web', '1'],
        ['/v1/session/list', '1'],
      ] as const) {
        const answer = await node.request('GET', `${path}?dc=dc2`)
        assert.deepEqual([answer.status, answer.text], [status, error.message], path)
        assert.equal(answer.headers.get('X-Consul-Index'), index, path)
      }
    })
  }

  it('of what came from elsewhere goes nowhere: nothing travels twice', async () => {
    const other = new SingleNode({
      identity: { ...place, datacenter: 'dc2' },
      remote: {
        knows: () => true,
        http: () => {
          throw new Error('sent on')
        },
      },
    })
    const answer: ForwardHandler = (request, signal) => other.dispatcher.dispatchForwarded(request, signal)
    const { signal } = new AbortController()
    const body = Buffer.from('{"Datacenter":"dc3","Node":"n","Address":"10.0.0.1"}')
    for (const request of [
      travelling({ query: 'dc=dc3' }),
      travelling({ method: 'PUT', path: '/v1/catalog/register', body }),
      travelling({ method: 'PUT', path: '/v1/txn', query: 'dc=dc3', body: Buffer.from('[]') }),
    ]) {
      const { status, body: text } = await answer(request, signal)
      assert.deepEqual([status, Buffer.from(text).toString()], [500, 'No path to datacenter'], request.path)
    }
  })

  it('reaches no agent’s own endpoints, and what we do not have is 404', async () => {
    const { answer, other } = two()
    const { signal } = new AbortController()
    for (const path of ['/v1/agent/self', '/v1/agent/leave', '/v1/nothing', '', '/v1/kv']) {
      for (const method of ['GET', 'PUT', 'constructor']) {
        assert.equal((await answer(travelling({ method, path }), signal)).status, 404, `${method} ${path}`)
      }
    }
    assert.equal(other.left, false)
  })

  it('is answered also for a client that sends no more, as everything but a long poll is', async () => {
    const { node, answer, sent } = two(async (_datacenter, request, _waits, abandoned) => {
      // By now the server has noticed that the connection is half-closed.
      for (let turns = 0; turns < 20; turns++) await setImmediate()
      abandoned?.throwIfAborted()
      return answer(request, new AbortController().signal)
    })
    const listening = await serve(node.dispatcher, { host: '127.0.0.1', port: 0 })
    const ended = connect({ port: listening.port, host: listening.host, allowHalfOpen: true })
    try {
      ended.end('GET /v1/catalog/nodes?dc=dc2 HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n')
      assert.match(await text(ended), /^HTTP\/1\.1 200 OK\r\n/)
      assert.equal(sent.length, 1)
    } finally {
      ended.destroy()
      await listening.close()
    }
  })
})
