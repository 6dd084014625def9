/** What the proxy passes on between a client and an old and a new engine. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import http, { type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json, text } from 'node:stream/consumers'
import { Engine } from 'rollcall-core/engine/engine'
import { Hosts } from 'rollcall-core/engine/hosts'
import { registryThrough } from '../deploy/src/cli/access/registry-client.ts'
import { Call } from '../deploy/src/proxy/call.ts'
import { createProxy } from '../deploy/src/proxy/proxy.ts'
import { dial } from './connections.ts'

describe('the proxy between an old and a new engine', () => {
  const servers: http.Server[] = []
  let eventStreams: ServerResponse[]
  let hosts: Hosts
  let client: Engine

  async function clientOf(server: http.Server): Promise<Engine> {
    servers.push(server)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return new Engine('engine', () => dial((server.address() as AddressInfo).port))
  }

  async function host(ApiVersion: string, MinAPIVersion: string, eventTimes: number[]) {
    const server = http.createServer({ maxHeaderSize: 2 ** 20 }, ({ url = '', headers }, response) => {
      response
        .setHeader('api-version', ApiVersion)
        .setHeader('x-added', 'kept')
        .setHeader('content-type', 'application/json')
      if (url.includes('invalid')) return void response.writeHead(400).end('invalid request')
      if (!url.includes('/events'))
        return void response.end(JSON.stringify({ ApiVersion, MinAPIVersion, url, headers }))
      response.write(eventTimes.map((timeNano) => `${JSON.stringify({ timeNano })}\n`).join(''))
      if (url.includes('until')) response.end()
      else eventStreams.push(response)
    })
    return { name: ApiVersion, address: '', engine: await clientOf(server) }
  }

  beforeEach(async () => {
    eventStreams = []
    hosts = new Hosts([await host('1.52', '1.44', [1, 3]), await host('1.41', '1.12', [2, 4])])
    client = await clientOf(createProxy({ hosts, registry: registryThrough([], {}), log() {}, close() {} }).server)
  })
  afterEach(() => {
    hosts.close()
    client.disconnect()
    for (const server of servers.splice(0)) server.close().closeAllConnections()
  })

  const get = (path: string) => client.stream({ method: 'GET', path })

  it('raises the API version only for an engine that refuses the announced version', async () => {
    const received = async (engine: Engine, path: string) => (await engine.call<{ url: string }>('GET', path)).url
    assert.equal(await received(client, '/v1.41/info?a=1'), '/v1.44/info?a=1')
    for (const path of ['/v1.45/info', '/v1.24/info', '/info']) assert.equal(await received(client, path), path)
    assert.equal(await received(hosts.all[1]!.engine, '/v1.41/info'), '/v1.41/info')
  })

  it('announces a consistent range of versions, with the headers and errors of the engine', async () => {
    const reply = await get('/version')
    assert.partialDeepStrictEqual(await json(reply), { ApiVersion: '1.41', MinAPIVersion: '1.41', url: '/version' })
    assert.partialDeepStrictEqual({ ...reply.headers }, { 'api-version': '1.41', 'x-added': 'kept' })
    await assert.rejects(get('/version?invalid'), { status: 400 })
  })

  it('passes on the long headers of a build', async () => {
    const headers = { 'x-registry-config': 'a'.repeat(50_000) }
    assert.partialDeepStrictEqual(await json(await client.stream({ method: 'POST', path: '/build', headers })), {
      headers,
    })
  })

  it('keeps the largest 64-bit integer in requests and responses', async () => {
    const body = '{"Hard":9223372036854775807,"Soft":1,"Name":":9223372036854775807"}'
    const source = await clientOf(http.createServer((_, response) => response.end(body)))
    const mirror = await clientOf(
      http.createServer(async (request, response) => {
        const call = new Call(request, response)
        call.send(200, await call.body())
      }),
    )
    assert.equal(
      await text(await mirror.stream({ method: 'POST', path: '/', body: await source.call('GET', '/') })),
      body,
    )
  })

  it('sorts past events by their time', async () => {
    const reply = await get('/events?since=0&until=5.5')
    assert.deepEqual((await text(reply)).match(/\d/g), ['1', '2', '3', '4'])
    assert.equal(reply.headers['x-added'], 'kept')
  })

  it('fails the stream of events when all hosts are lost', async () => {
    const reply = await get('/events')
    for (const stream of eventStreams) stream.destroy()
    await assert.rejects(text(reply), { code: 'ECONNRESET' })
  })

  for (const [framing, body] of [
    ['Content-Length: 2', '{}'],
    ['Transfer-Encoding: chunked', '2\r\n{}\r\n0\r\n\r\n'],
  ])
    for (const isLate of [false, true])
      it(`passes on ${isLate ? 'a late' : 'the'} body of an upgrade with ${framing} before the raw stream`, async () => {
        const { engine } = await hosts.primary()
        const mirror = http.createServer().removeAllListeners('connection')
        const raw = await clientOf(mirror.on('connection', (socket) => socket.pipe(socket)))
        engine.connect = () => raw.connect()
        const head = `POST /v1.41/session?a=1 HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n${framing}\r\n\r\n`
        const socket = await client.connect()
        socket.write(isLate ? head : `${head}${body}early`)
        await once(socket, 'readable')
        socket.end(isLate ? `${body}early input` : ' input')
        assert.equal(await text(socket), `${head.replace('1.41', '1.44')}${body}early input`)
      })
})
