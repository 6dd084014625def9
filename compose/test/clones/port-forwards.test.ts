/** Both sides of `clone --publish`, joined by streams, with servers and clients on the loopback address. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { buffer, text } from 'node:stream/consumers'
import { Channel, ChannelClosed } from 'rollcall-core/protocol/channel'
import { relayConnections } from 'rollcall-recovery/helper/connection-relay'
import { assertMentions } from '../../../test/mentions.ts'
import { serveForward } from '../../deploy/src/cli/clones/port-forwards.ts'

describe('a forwarded port', () => {
  const { log } = console
  let service: Server
  let servicePort: number
  let localPort: number
  let toHost: PassThrough
  let toPlugin: PassThrough
  let serviceStop: PromiseWithResolvers<void>
  let relaying: Promise<void>
  let serving: Promise<void>
  let messages: EventEmitter

  beforeEach(async () => {
    service = createServer({ allowHalfOpen: true })
    await once(service.listen(0, '127.0.0.1'), 'listening')
    servicePort = (service.address() as AddressInfo).port
    toHost = new PassThrough()
    toPlugin = new PassThrough()
    serviceStop = Promise.withResolvers()
    messages = new EventEmitter()
    relaying = relayConnections(toHost, toPlugin, '127.0.0.1')
    const channel = new Channel(toPlugin, toHost)
    await channel.receive()
    console.log = (line) => void messages.emit('line', line)
    const announced = once(messages, 'line')
    serving = serveForward({ log: console.log }, channel, { service: 'db', port: servicePort }, serviceStop.promise)
    localPort = Number(/127\.0\.0\.1:(\d+)/.exec((await announced)[0])?.[1])
    console.log = log
  })
  afterEach(async () => {
    serviceStop.resolve()
    await serving.catch(() => {})
    toHost.end()
    await relaying
    service.close()
  })

  const dial = (): Socket => connect({ host: '127.0.0.1', port: localPort, allowHalfOpen: true })
  /** Ends without an error also if the connection is reset. */
  const untilEnded = (socket: Socket): Promise<unknown> => text(socket).catch(() => '')

  it("uses another local port if the service's port is taken", () => {
    assert.ok(localPort > 0)
    assert.notEqual(localPort, servicePort)
  })

  it('carries large bodies of several connections at once', async () => {
    service.on('connection', (socket) => socket.pipe(socket))
    const bodies = Array.from({ length: 5 }, () => randomBytes(1 << 21))
    const echoes = await Promise.all(bodies.map((body) => buffer(dial().end(body))))
    for (const [at, body] of bodies.entries()) assert.ok(body.equals(echoes[at]!))
  })

  it('brings the response that follows the end of the request', async () => {
    service.on('connection', (socket) => socket.resume().on('end', () => socket.end('the response')))
    assert.equal(await text(dial().end('the request')), 'the response')
  })

  it('brings the request that follows the end of the response', async () => {
    const client = dial().resume()
    const [socket] = (await once(service, 'connection')) as [Socket]
    socket.end('a greeting')
    await once(client, 'end')
    client.end('the request')
    assert.equal(await text(socket), 'the request')
  })

  it('serves other clients while one client does not read', async () => {
    service.on('connection', (socket) => socket.on('error', () => {}).pipe(socket))
    const stalled = dial().on('error', () => {})
    stalled.write(randomBytes(1 << 24))
    await once(stalled, 'readable')
    assert.equal(await text(dial().end('hello')), 'hello')
    stalled.destroy()
  })

  it("ends the service's connection when the client resets its connection", async () => {
    const client = dial()
    const [[socket]] = await Promise.all([once(service, 'connection'), once(client, 'connect')])
    client.resetAndDestroy()
    assert.equal(await untilEnded(socket), '')
  })

  it('warns of a refused connection, and works once the service listens', async () => {
    await once(service.close(), 'close')
    const [[warning]] = await Promise.all([once(messages, 'line'), untilEnded(dial())])
    assertMentions(warning, 'db', servicePort)
    await once(service.listen(servicePort, '127.0.0.1'), 'listening')
    service.on('connection', (socket) => socket.end('ready'))
    assert.equal(await text(dial()), 'ready')
  })

  it('closes its connections and its port when the service stops', async () => {
    const client = dial()
    await once(service, 'connection')
    serviceStop.resolve()
    await serving
    await untilEnded(client)
    await assert.rejects(once(dial(), 'connect'), { code: 'ECONNREFUSED' })
  })

  it('fails when the helper is gone', async () => {
    toPlugin.end()
    await assert.rejects(serving, ChannelClosed)
  })
})
