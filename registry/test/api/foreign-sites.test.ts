/** What the API does with the requests that a website makes a browser send. */
import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { bufferedRequest, type RequestHeaders } from '../../src/http/request.ts'
import type { HttpResponse } from '../../src/http/response.ts'
import { SingleNode } from './single-node.ts'

const browser = { 'user-agent': 'Mozilla/5.0 (X11; Linux x86_64) Firefox/140.0', host: 'localhost:8500' }
const foreign = { origin: 'http://other.example:8500', host: 'other.example:8500' }
const signal = new AbortController().signal

describe("a browser's request to the API", () => {
  let node: SingleNode
  beforeEach(() => {
    node = new SingleNode({ hostNames: ['consul.service.consul'] })
  })

  async function send(method: string, headers: RequestHeaders, address = '127.0.0.1'): Promise<HttpResponse> {
    const target = method === 'GET' ? '/v1/status/leader' : '/v1/kv/a'
    return node.dispatcher.dispatch(bufferedRequest({ method, target, headers, signal, address }))
  }
  const statusOf = async (...args: Parameters<typeof send>): Promise<number> => (await send(...args)).status

  it('is refused with a foreign origin, and changes nothing', async () => {
    const headers = { ...browser, origin: foreign.origin }
    matchSnapshot((await send('PUT', headers)).body)
    assert.equal(await statusOf('GET', headers, '192.0.2.1'), 403)
    assert.equal(await statusOf('PUT', { ...browser, origin: 'null' }), 403)
    assert.equal((await node.request('GET', '/v1/kv/a')).status, 404)
  })

  it("is refused under another site's name", async () => {
    const { host } = foreign
    matchSnapshot((await send('GET', { ...browser, host })).body)
    assert.equal(await statusOf('GET', { host, 'accept-language': 'en-US' }, '::1'), 403)
    assert.equal(await statusOf('PUT', { ...browser, ...foreign }, '192.0.2.1'), 403)
  })

  it("is accepted from the agent's own pages", async () => {
    for (const host of ['localhost:8500', '192.0.2.2:8500', 'consul.service.consul:8500']) {
      assert.equal(await statusOf('GET', { ...browser, host }), 200)
      assert.equal(await statusOf('PUT', { ...browser, host, origin: `http://${host}` }), 200)
    }
  })

  it('is accepted from an origin that the configuration allows', async () => {
    node = new SingleNode({ responseHeaders: { 'Access-Control-Allow-Origin': foreign.origin } })
    assert.equal(await statusOf('PUT', { ...browser, origin: foreign.origin }), 200)
    assert.equal(await statusOf('PUT', { ...browser, origin: 'http://third.example' }), 403)
  })

  it('is left to the tokens in a secured cluster', async () => {
    node = new SingleNode({ acl: { enabled: true, defaultPolicy: 'deny' } })
    assert.equal(await statusOf('GET', { ...browser, ...foreign }), 200)
  })

  it('differs from the request of another client, which may use any name', async () => {
    const clients = [
      { 'user-agent': 'curl/8.14.1' },
      { 'user-agent': 'node', 'accept-language': '*', 'sec-fetch-mode': 'cors' },
      { 'user-agent': 'Mozilla/5.0 (Windows NT 10.0) PowerShell/7.5.0' },
    ]
    for (const headers of clients) assert.equal(await statusOf('PUT', { ...headers, host: 'consul:8500' }), 200)
    assert.equal(await statusOf('GET', { ...browser, host: 'consul:8500' }, '192.0.2.1'), 200)
  })
})
