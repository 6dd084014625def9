import assert from 'node:assert/strict'
import { SingleNode } from '../../test/api/single-node.ts'
import { service } from '../../test/store/samples.ts'
import { pageDns } from '../../test/web/page-dns.ts'
import type { PageUpdate } from './live/page-update.ts'
import { pages } from './pages.ts'
import { webApp } from './web-app.ts'

const client = { host: '127.0.0.1:8500', address: '127.0.0.1' }

function page({ mayWrite }: { mayWrite?: (address: string) => boolean } = {}) {
  const node = new SingleNode()
  let isStopping = false
  const app = webApp(node.api, {
    root: '/ui/',
    clock: node.options.clock,
    log: node.options.log,
    build: '1.2.3',
    valueBytesMax: 1000,
    dns: pageDns(node),
    hostNames: ['host1'],
    assets: async () => undefined,
    mayWrite,
    isStopping: () => isStopping,
  })
  const request = (path: string, init: RequestInit = {}, from = {}) =>
    Promise.resolve(app.request(`http://localhost/ui/${path}`, init, { ...client, ...from }))
  const stop = () => {
    isStopping = true
  }
  return { node, request, stop }
}

const register = (node: SingleNode, id: string) =>
  node.apply({ type: 'catalog.register', node: node.node, service: service(id), checks: [] })

describe('the web page', () => {
  it('has the notice of a lost agent in a landmark, where screen readers find it', async () => {
    const text = await (await page().request('')).text()
    assert.match(text, /<aside [^>]*id="lost".*role="alert">[^<]*golden.*<\/aside>/)
  })

  it('rejects too many parameters and too long a search on every page', async () => {
    const { request } = page()
    const many = 'a&'.repeat(1001)
    const form = { method: 'POST', body: many, headers: { Origin: `http://${client.host}` } }
    for (const { path } of pages) {
      const responses = [request(`${path}?${many}`), request(`${path}?q=${'a'.repeat(257)}`), request(path, form)]
      assert.deepEqual(
        (await Promise.all(responses)).map(({ status }) => status),
        [400, 400, 400],
        path,
      )
    }
  })

  it('answers to addresses, localhost and its own names, and tells others how to allow theirs', async () => {
    const { request } = page()
    for (const host of ['10.0.77.22:8500', '[::1]:8500', 'localhost:8500', 'HOST1', 'host1.', undefined]) {
      assert.equal((await request('', {}, { host })).status, 200, host)
    }
    for (const host of ['evil.example', 'host1.evil.example:8500', '10.0.0.1.evil.example', 'localhost.evil.example']) {
      const refused = await request('', {}, { host })
      assert.equal(refused.status, 421, host)
      assert.match(await refused.text(), /-ui-host-name=[\w.]+evil\.example\n|-ui-host-name=evil\.example\n/)
    }
  })

  it('sends no header of which browsers complain over plain HTTP, where they do not say where a request comes from', async () => {
    const { request } = page()
    const policy = async (headers: Record<string, string>) =>
      (await request('', { headers })).headers.get('cross-origin-opener-policy')
    assert.equal(await policy({}), null)
    assert.equal(await policy({ 'sec-fetch-site': 'none' }), 'same-origin')
  })

  it('takes forms of its own pages only, and of clients that may write', async () => {
    const { request } = page({ mayWrite: (address) => address === '127.0.0.1' })
    const send = async (headers: Record<string, string>, from = {}) =>
      (await request('', { method: 'POST', body: new URLSearchParams({ a: 'b' }), headers }, from)).status
    // The overview takes no form: this request got as far as that.
    assert.equal(await send({ origin: 'http://127.0.0.1:8500' }), 405)
    assert.equal(await send({ 'sec-fetch-site': 'same-origin' }), 405)
    assert.equal(await send({}), 403)
    assert.equal(await send({ origin: 'http://evil.example' }), 403)
    assert.equal(await send({ 'sec-fetch-site': 'cross-site', origin: 'http://127.0.0.1:8500' }), 403)
    assert.equal(await send({ origin: 'http://127.0.0.1:8500' }, { address: '10.0.0.9' }), 403)
  })

  it('lets a browser load nothing from elsewhere and run no script of a page', async () => {
    const { headers } = await page().request('')
    const policy = headers.get('content-security-policy') ?? ''
    assert.match(policy, /default-src 'none'; script-src 'self';/)
    assert.doesNotMatch(policy, /unsafe|http|\*/)
  })

  it('keeps what users wrote as text', async () => {
    const { node, request } = page()
    register(node, '"><img src=x onerror=alert(1)>\u001b[31m')
    const text = await (await request('')).text()
    assert.match(text, /&lt;img src=x onerror=alert\(1\)&gt;\u241b\[31m/)
    assert.ok(!text.includes('<img') && !text.includes('\u001b'))
  })

  it('says that a page does not exist', async () => {
    const { request } = page()
    for (const path of ['nothing', 'services/a/b', '%ff']) assert.equal((await request(path)).status, 404, path)
  })

  it('streams a page when it changes, and of its rows only those that did', async () => {
    const { node, request } = page()
    register(node, 'first')
    const version = /data-version="(\w+)"/.exec(await (await request('')).text())?.[1]
    const stream = await request(`live?${new URLSearchParams({ page: `${version} ` })}`)
    const reader = (stream.body as ReadableStream<NodeJS.BufferSource>).pipeThrough(new TextDecoderStream()).getReader()
    const read = async () => {
      const { value = '' } = await reader.read()
      const [, event, data = ''] = /^event: (\w+)\ndata: (.*)\n/.exec(value) ?? []
      return { event, data }
    }
    assert.equal((await read()).event, 'alive')
    await node.advance(300)
    register(node, 'second')
    await node.advance(300)
    const { event, data } = await read()
    assert.equal(event, 'page')
    const { body, from } = JSON.parse(data) as PageUpdate
    assert.equal(from, version)
    assert.match(body, /second/)
    assert.match(body, /data-same/)
    assert.doesNotMatch(body, /first<\/a>/)
    await reader.cancel()
  })

  it('ends its streams when the agent stops', async () => {
    const { node, request, stop } = page()
    const stream = await request('live?page=+')
    const ended = stream.text()
    await node.advance(300)
    stop()
    await node.advance(2000)
    assert.match(await ended, /^event: alive/)
  })
})
