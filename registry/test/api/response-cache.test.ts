/** Cached responses equal those of a fresh read, over real sockets, in the fast lane and through Node's parser. */
import assert from 'node:assert/strict'
import { Agent, request } from 'node:http'
import { Dispatcher } from '../../src/http/dispatcher.ts'
import { type HttpListener, serve } from '../../src/http/server/listener.ts'
import { SingleNode } from './single-node.ts'

interface Case {
  method: string
  path: string
  body?: string
  headers?: Record<string, string>
}

describe('the response cache', () => {
  const listeners: HttpListener[] = []
  const agents: Agent[] = []
  afterEach(async () => {
    for (const agent of agents.splice(0)) agent.destroy()
    for (const listening of listeners.splice(0)) await listening.close()
  })

  async function opened(node: SingleNode, dispatcher = node.dispatcher): Promise<Place> {
    const listening = await serve(dispatcher, { host: '127.0.0.1', port: 0 })
    listeners.push(listening)
    const agent = new Agent({ keepAlive: true, maxSockets: 1 })
    agents.push(agent)
    return { port: listening.port, agent }
  }

  it('returns what a fresh read does, whatever changes in between', async () => {
    const node = new SingleNode()
    const inFastLane = await opened(node)
    // After its first change a connection is read by Node's parser.
    const parsedByNode = await opened(node)
    const register = (status: string, port: number) =>
      JSON.stringify({
        Node: 'n1',
        Address: '10.0.0.1',
        Service: { Service: 'web', Port: port },
        Check: { CheckID: 'up', Name: 'up', ServiceID: 'web', Status: status },
      })
    const changes: Case[] = [
      { method: 'PUT', path: '/v1/kv/a', body: 'one' },
      { method: 'PUT', path: '/v1/kv/a', body: 'two' },
      { method: 'PUT', path: '/v1/kv/b', body: 'another' },
      { method: 'PUT', path: '/v1/catalog/register', body: register('passing', 80) },
      { method: 'PUT', path: '/v1/catalog/register', body: register('critical', 80) },
      { method: 'PUT', path: '/v1/catalog/register', body: register('passing', 81) },
      { method: 'PUT', path: '/v1/catalog/register', body: '{"Node":"n1","Address":"10.0.0.2"}' },
      { method: 'DELETE', path: '/v1/kv/a' },
      { method: 'PUT', path: '/v1/catalog/deregister', body: '{"Node":"n1"}' },
    ]
    const gzip = { 'Accept-Encoding': 'gzip' }
    const reads = [
      ...['/v1/kv/a', '/v1/kv/a?stale', '/v1/kv/a?raw&consistent', '/v1/kv/a?recurse'],
      ...['/v1/health/service/web', '/v1/health/service/web?passing', '/v1/health/service/web?passing=0'],
      ...['/v1/catalog/services', '/v1/catalog/services?stale', '/v1/catalog/nodes'],
      ...['/v1/catalog/service/web', '/v1/catalog/service/WEB?stale', '/v1/catalog/service/web?tag=none'],
    ].flatMap((path): Case[] => [
      { method: 'GET', path },
      { method: 'GET', path, headers: gzip },
    ])
    for (const change of changes) {
      await ask(parsedByNode, change)
      const fresh = await opened(node, new Dispatcher(node.api, node.options, node.options))
      for (const each of reads) {
        const expected = await ask(fresh, each)
        for (const at of [inFastLane, inFastLane, parsedByNode])
          assert.deepEqual(await ask(at, each), expected, `${each.path} after ${change.path} ${change.body}`)
      }
    }
  })

  it('refuses a namespace, also for what was just answered without one', async () => {
    const at = await opened(new SingleNode())
    await ask(at, { method: 'PUT', path: '/v1/kv/a', body: '1' })
    const status = async (headers: Record<string, string>) =>
      ((await ask(at, { method: 'GET', path: '/v1/kv/a', headers })) as Answered).statusCode
    for (const expected of [200, 200]) assert.equal(await status({}), expected)
    assert.equal(await status({ 'X-Consul-Namespace': 'team' }), 400)
    assert.equal(await status({}), 200)
  })

  it('has the index of now for a service without instances, over several lines, too', async () => {
    const node = new SingleNode({ pretty: true })
    const at = await opened(node)
    const index = async () => {
      const path = '/v1/health/service/none'
      const answer = (await ask(at, { method: 'GET', path })) as Answered
      return Number(answer.headers['x-consul-index'])
    }
    const before = await index()
    const web = { Node: 'n1', Address: '10.0.0.1', Service: { Service: 'web' } }
    await node.request('PUT', '/v1/catalog/register', JSON.stringify(web))
    await node.request('PUT', '/v1/catalog/deregister', '{"Node":"n1"}')
    assert.equal(await index(), node.index)
    assert.notEqual(await index(), before)
  })

  it('reports the last contact with the leader as it is now, and refuses a default read without a leader', async () => {
    const node = new SingleNode()
    const at = await opened(node)
    await node.request('PUT', '/v1/kv/a', '1')
    const contact = async (path: string) => {
      const { statusCode, headers } = (await ask(at, { method: 'GET', path })) as Answered
      return [statusCode, headers['x-consul-lastcontact'], headers['x-consul-knownleader']].join(' ')
    }
    assert.equal(await contact('/v1/kv/a?stale'), '200 0 true')
    node.lastContact = 70
    assert.equal(await contact('/v1/kv/a?stale'), '200 70 true')
    assert.equal(await contact('/v1/kv/a'), '200 70 true')
    node.hasLeader = false
    assert.equal(await contact('/v1/kv/a?stale'), '200 70 false')
    assert.match(await contact('/v1/kv/a'), /^500/)
  })
})

interface Place {
  port: number
  agent: Agent
}

interface Answered {
  statusCode: number
  headers: Record<string, string>
}

function ask({ port, agent }: Place, { method, path, body, headers = {} }: Case) {
  return new Promise<unknown>((resolve, reject) => {
    const bodiless = method === 'GET' && body === undefined
    const length =
      !bodiless && headers['Transfer-Encoding'] === undefined ? { 'Content-Length': Buffer.byteLength(body ?? '') } : {}
    const sent = request({ agent, host: '127.0.0.1', port, method, path, headers: { ...length, ...headers } })
    sent.on('error', reject)
    sent.on('response', (response) => {
      const { statusCode, headers: given } = response
      const { date: _, ...rest } = given
      let text = ''
      response.setEncoding('latin1')
      response.on('data', (part: string) => {
        text += part
      })
      response.on('end', () => resolve({ statusCode, headers: rest, text }))
    })
    sent.end(body)
  })
}
