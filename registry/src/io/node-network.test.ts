import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { Worker } from 'node:worker_threads'
import { freePort } from '../../../test/free-port.ts'
import { assertMentions, mentioning } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { BadRequest } from '../errors.ts'
import type { Address } from '../model.ts'
import { frameHeader, frameLengthMax } from './frames.ts'
import { type ListenAddresses, type NetworkLimits, NodeNetwork } from './node-network.ts'

const loopback = { host: '127.0.0.1', port: 0 }
const log = () => {}
const text = (bytes: Uint8Array) => Buffer.from(bytes).toString('utf8')

describe('the real network', () => {
  const opened: { close(): Promise<void> }[] = []
  const halts: Error[] = []
  const open = async (
    listen: ListenAddresses = { rpc: loopback, lan: loopback },
    limits: Partial<NetworkLimits> = {},
  ) => {
    const network = await NodeNetwork.open(listen, log, (reason) => halts.push(reason), limits)
    opened.push(network)
    return network
  }
  const at = (network: NodeNetwork, channel: 'rpc' | 'lan' | 'wan'): Address => ({
    host: '127.0.0.1',
    port: network.ports[channel]!,
  })
  /** The next `count` frames of a channel. */
  const frames = (network: NodeNetwork, count: number, channel: 'rpc' | 'lan' = 'rpc') =>
    new Promise<string[]>((resolve) => {
      const received: string[] = []
      network.onFrame(channel, (bytes) => {
        received.push(text(bytes))
        if (received.length === count) resolve(received)
      })
    })

  afterEach(async () => {
    for (const one of opened.splice(0)) await one.close()
    assert.deepEqual(halts.splice(0), [])
  })

  it('carries frames in order over one connection, and answers come back on it', async () => {
    const [a, b] = [await open(), await open()]
    b.onFrame('rpc', (bytes, reply) => reply(Buffer.from(`re ${text(bytes)}`)))
    const answers = frames(a, 100)
    for (let sent = 0; sent < 100; sent++) a.frame('rpc', at(b, 'rpc'), Buffer.from(`frame ${sent}`))
    assert.deepEqual(
      await answers,
      Array.from({ length: 100 }, (_, sent) => `re frame ${sent}`),
    )
  })

  it('carries the longest frame, and refuses a longer one', async () => {
    const [a, b] = [await open(), await open()]
    const length = new Promise<number>((resolve) => b.onFrame('rpc', (bytes) => resolve(bytes.length)))
    a.frame('rpc', at(b, 'rpc'), Buffer.alloc(frameLengthMax))
    assert.equal(await length, frameLengthMax)
    assert.throws(() => a.frame('rpc', at(b, 'rpc'), Buffer.alloc(frameLengthMax + 1)), RangeError)
  })

  it('keeps channels apart, and has the same port for both protocols of one', async () => {
    const [a, b] = [await open({ rpc: loopback, lan: loopback, wan: loopback }), await open()]
    const received = new Promise<string>((resolve) => b.onDatagram('lan', (bytes) => resolve(text(bytes))))
    b.onFrame('rpc', () => assert.fail('a frame of the lan channel arrived at rpc'))
    const lan = frames(b, 1, 'lan')
    a.datagram('lan', at(b, 'lan'), Buffer.from('datagram'))
    a.frame('lan', at(b, 'lan'), Buffer.from('frame'))
    assert.equal(await received, 'datagram')
    assert.deepEqual(await lan, ['frame'])
    assert.equal(new Set(Object.values(a.ports)).size, 3)
  })

  it('sends datagrams from one spare port of the same address when told to', async () => {
    const [a, b] = [await open(), await open()]
    const source = (port: 'own' | 'spare') =>
      new Promise((resolve) => {
        b.onDatagram('lan', (_, from) => resolve(from))
        a.datagram('lan', at(b, 'lan'), Buffer.from('datagram'), port)
      })
    const spare = await source('spare')
    assert.match(`${spare}`, /^127\.0\.0\.1:\d+$/)
    assert.notEqual(spare, await source('own'))
    assert.equal(spare, await source('spare'))
  })

  it('reports the apparent source of bytes', async () => {
    const [a, b] = [await open({ lan: loopback }), await open()]
    const datagramFrom = new Promise<unknown>((resolve) => b.onDatagram('lan', (_bytes, from) => resolve(from)))
    const frameFrom = new Promise<unknown>((resolve) =>
      b.onFrame('lan', (_bytes, reply, from) => {
        reply(Buffer.from('here'))
        resolve(from)
      }),
    )
    const answerFrom = new Promise<unknown>((resolve) => a.onFrame('lan', (_bytes, _reply, from) => resolve(from)))
    a.datagram('lan', at(b, 'lan'), Buffer.from('datagram'))
    a.frame('lan', at(b, 'lan'), Buffer.from('frame'))
    assert.equal(await datagramFrom, `127.0.0.1:${a.ports.lan}`)
    assert.match(String(await frameFrom), /^127\.0\.0\.1:\d+$/)
    assert.equal(await answerFrom, `127.0.0.1:${b.ports.lan}`)
  })

  it('reports a failed frame when the port is closed, and connects again for the next one', async () => {
    const a = await open()
    const address = { host: '127.0.0.1', port: await freePort() }
    const reason = await new Promise<Error>((resolve) => a.frame('rpc', address, Buffer.from('lost'), resolve))
    assert.match(reason.message, /ECONNREFUSED/)
    const b = await open({ rpc: address })
    const received = frames(b, 1)
    a.frame('rpc', address, Buffer.from('found'))
    assert.deepEqual(await received, ['found'])
  })

  it('connects again after the other side has restarted', async () => {
    const a = await open()
    const first = await open({ rpc: { host: '127.0.0.1', port: await freePort() } })
    const address = at(first, 'rpc')
    const before = frames(first, 1)
    a.frame('rpc', address, Buffer.from('one'))
    await before
    await first.close()
    const second = await open({ rpc: address })
    const received: string[] = []
    second.onFrame('rpc', (bytes) => received.push(text(bytes)))
    for (let sent = 0; received.length === 0; sent++) {
      assert.ok(sent < 1000, 'no frame arrived')
      a.frame('rpc', address, Buffer.from('two'))
      await new Promise((resolve) => setImmediate(resolve))
    }
    assert.equal(received[0], 'two')
  })

  it('resets a connection whose peer does not answer, which discards unsent data', async () => {
    // Accepts and reads, but never answers the ping, like a host that vanished.
    const silent: Server = createServer((socket) => socket.resume())
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve))
    const { port } = silent.address() as AddressInfo
    const a = await open({ rpc: loopback }, { silenceMax: 100 })
    const ended = new Promise<string | undefined>((resolve) =>
      silent.on('connection', (socket) => {
        socket.on('error', (error: NodeJS.ErrnoException) => resolve(error.code))
        socket.on('end', () => resolve('orderly'))
      }),
    )
    a.frame('rpc', { host: '127.0.0.1', port }, Buffer.from('anybody?'))
    assert.equal(await ended, 'ECONNRESET')
    await new Promise((resolve) => silent.close(resolve))
  })

  it('does not count time in which it was blocked itself as silence of its peers', async () => {
    // In a thread of its own, which continues while this one is blocked: reports each ping, and answers a little later.
    const answering = new Worker(
      `const { parentPort } = require('node:worker_threads')
       const server = require('node:net').createServer((socket) => socket.on('data', (bytes: Buffer) => {
         if (bytes.readUInt32BE(bytes.length - 4) !== 0) return
         parentPort.postMessage('asked')
         setTimeout(() => socket.write(Buffer.alloc(4)), 20)
       }))
       server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port))`,
      { eval: true },
    )
    const [port] = await once(answering, 'message')
    const a = await open({ rpc: loopback }, { silenceMax: 300 })
    let lost = 0
    a.onLost('rpc', () => lost++)
    a.frame('rpc', { host: '127.0.0.1', port }, Buffer.from('frame'))
    await once(answering, 'message')
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400)
    a.frame('rpc', { host: '127.0.0.1', port }, Buffer.from('another'))
    await once(answering, 'message')
    assert.equal(lost, 0)
    await answering.terminate()
  })

  it('reports a lost connection at once, so that callers do not wait for replies on it', async () => {
    const [a, b] = [await open(), await open()]
    const address = at(b, 'rpc')
    const received = frames(b, 1)
    const lost = new Promise<Address>((resolve) => a.onLost('rpc', resolve))
    a.frame('rpc', address, Buffer.from('a question'))
    await received
    await b.close()
    assert.deepEqual(await lost, address)
  })

  const disconnect = (network: NodeNetwork) =>
    new Promise<[Address, string]>((resolve) => network.onDisconnect('rpc', (...report) => resolve(report)))

  it('tells a connection that an agent has closed from the refusal of the next connection', async () => {
    const [a, b] = [await open(), await open()]
    const address = at(b, 'rpc')
    b.onFrame('rpc', (bytes, reply) => reply(bytes))
    a.frame('rpc', address, Buffer.from('a question'))
    await frames(a, 1)
    const closed = disconnect(a)
    await b.close()
    assert.deepEqual(await closed, [address, 'closed'])
    a.frame('rpc', address, new Uint8Array(0))
    assert.deepEqual(await disconnect(a), [address, 'refused'])
  })

  for (const how of ['end', 'resetAndDestroy'] as const) {
    it(`reports a refusal when a proxy accepts a connection and calls ${how}`, async () => {
      const proxy = createServer((socket) => socket.resume()[how]()).listen(0, '127.0.0.1')
      await once(proxy, 'listening')
      opened.push({ close: async () => void proxy.close() })
      const address = { host: '127.0.0.1', port: (proxy.address() as AddressInfo).port }
      const a = await open()
      a.frame('rpc', address, new Uint8Array(0))
      assert.deepEqual(await disconnect(a), [address, 'refused'])
    })
  }

  it('reports only unsent frames for a connection that could not be made', async () => {
    const a = await open()
    const address = { host: '127.0.0.1', port: await freePort() }
    a.onLost('rpc', () => assert.fail('nothing was lost: there was nothing'))
    const reason = await new Promise<NodeJS.ErrnoException>((resolve) =>
      a.frame('rpc', address, Buffer.from('x'), resolve),
    )
    assert.equal(reason.code, 'ECONNREFUSED')
  })

  for (const [who, act] of [
    ['speaks HTTP', (socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')],
    ['speaks SSH', (socket) => socket.write('SSH-2.0-x\r\n')],
    ['speaks TLS', (socket) => socket.write(Buffer.of(0x15, 3, 1, 0, 2, 2, 40))],
    ['says something else', (socket) => socket.write('* OK \u0001\n')],
    ['hangs up', (socket) => socket.end()],
    ['says nothing', () => {}],
  ] as [who: string, act: (socket: Socket) => void][]) {
    it(`says of one who gossips with somebody who ${who} what that was; of a request nothing`, async () => {
      const sockets: Socket[] = []
      const strange = createServer((socket) => {
        sockets.push(socket)
        socket.on('error', () => {})
        act(socket)
      })
      await new Promise<void>((resolve) => strange.listen(0, '127.0.0.1', resolve))
      const to = { host: '127.0.0.1', port: (strange.address() as AddressInfo).port }
      const network = await open({ rpc: loopback, lan: loopback }, { silenceMax: 200 })
      const reasons: string[] = []
      network.frame('rpc', to, Buffer.from('request'), (error) => reasons.push(error.message))
      const { message } = await new Promise<Error>((resolve) =>
        network.frame('lan', to, Buffer.from('gossip'), resolve),
      )
      const isToldToRequest = reasons.includes(message)
      for (const socket of sockets) socket.destroy()
      await new Promise((resolve) => strange.close(resolve))
      matchSnapshot(message)
      assert.ok(!isToldToRequest, 'it left, and nobody knows what became of it')
    })
  }

  it('from a socket of IPv6 datagrams reach IPv4, and come back', async () => {
    const [wide, narrow] = [await open({ lan: { host: '::', port: 0 } }), await open({ lan: loopback })]
    const there = new Promise<string>((resolve) => narrow.onDatagram('lan', (bytes) => resolve(text(bytes))))
    const back = new Promise<string>((resolve) => wide.onDatagram('lan', (bytes) => resolve(text(bytes))))
    wide.datagram('lan', at(narrow, 'lan'), Buffer.from('there'))
    assert.equal(await there, 'there')
    narrow.datagram('lan', at(wide, 'lan'), Buffer.from('back'))
    assert.equal(await back, 'back')
  })

  it('limits the data that waits for a peer that does not read', async () => {
    const deaf: Server = createServer((socket) => socket.pause().on('error', () => {}))
    await new Promise<void>((resolve) => deaf.listen(0, '127.0.0.1', resolve))
    const { port } = deaf.address() as AddressInfo
    const a = await open({ rpc: loopback }, { queueBytesMax: 256 * 1024 })
    const reason = await new Promise<Error>((resolve) => {
      for (let sent = 0; sent < 10; sent++) {
        a.frame('rpc', { host: '127.0.0.1', port }, Buffer.alloc(128 * 1024), resolve)
      }
    })
    await a.close()
    await new Promise((resolve) => deaf.close(resolve))
    matchSnapshot(reason.message.replace(`:${port}`, ':PORT'))
  })

  it('answers several pings received together with one frame', async () => {
    const b = await open()
    b.onFrame('rpc', (_bytes, reply) => reply(Buffer.from('done')))
    const asked = 200_000
    const socket = connect(at(b, 'rpc')).pause()
    socket.write(Buffer.alloc(asked * frameHeader(Buffer.alloc(0)).length))
    socket.write(Buffer.concat([frameHeader(Buffer.from('last')), Buffer.from('last')]))
    let answered = Buffer.alloc(0)
    socket.on('data', (bytes: Buffer) => {
      answered = Buffer.concat([answered, bytes])
    })
    socket.resume()
    while (!answered.includes('done')) await once(socket, 'data')
    assert.ok(answered.length > 'done'.length + 4, 'none of them was answered')
    assert.ok(answered.length < asked, `${answered.length} bytes of answers`)
    socket.destroy()
  })

  it('makes another connection for a frame sent while an idle one is being closed', async () => {
    // Answers pings, and is slow to close.
    const sockets: Socket[] = []
    const slow: Server = createServer({ allowHalfOpen: true }, (socket) => {
      sockets.push(socket)
      socket.on('error', () => {})
      socket.on('data', () => socket.write(frameHeader(Buffer.alloc(0))))
    })
    await new Promise<void>((resolve) => slow.listen(0, '127.0.0.1', resolve))
    const { port } = slow.address() as AddressInfo
    const ended = new Promise<void>((resolve) =>
      slow.once('connection', (socket: Socket) => socket.once('end', resolve)),
    )
    const a = await open({ rpc: loopback }, { silenceMax: 200, idleMax: 1 })
    a.frame('rpc', { host: '127.0.0.1', port }, Buffer.from('one'))
    await ended
    const second = new Promise<string>((resolve, reject) => {
      slow.once('connection', (socket: Socket) => socket.once('data', () => resolve('arrived')))
      a.frame('rpc', { host: '127.0.0.1', port }, Buffer.from('two'), reject)
    })
    assert.equal(await second, 'arrived')
    for (const socket of sockets) socket.destroy()
    await a.close()
    await new Promise((resolve) => slow.close(resolve))
  })

  it('closes a connection that does not send frames, and serves the others', async () => {
    const [a, b] = [await open(), await open()]
    const stranger = connect(at(b, 'rpc'))
    const closed = new Promise<void>((resolve) => stranger.on('close', () => resolve()))
    stranger.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n')
    await closed
    const received = frames(b, 1)
    a.frame('rpc', at(b, 'rpc'), Buffer.from('hello'))
    assert.deepEqual(await received, ['hello'])
  })

  it('closes connections without a frame, or with half of one, and keeps those of agents', async () => {
    const b = await open(undefined, { frameTimeout: 1_000 })
    for (const channel of ['rpc', 'lan'] as const) {
      const begin = (bytes: Uint8Array) => {
        const socket = connect(at(b, channel)).on('error', () => {})
        if (bytes.length > 0) socket.write(bytes)
        return socket
      }
      const ping = frameHeader(new Uint8Array(0))
      const agent = begin(ping)
      await once(agent, 'data')
      const half = Buffer.concat([frameHeader(Buffer.alloc(frameLengthMax)), Buffer.alloc(1000)])
      for (const bytes of [Buffer.alloc(0), half, Buffer.concat([ping, half])])
        await once(begin(bytes).resume(), 'close')
      agent.write(ping)
      await once(agent, 'data')
      agent.destroy()
    }
  })

  it('waits for frames that come byte by byte', async () => {
    const b = await open()
    const received = frames(b, 1)
    const socket = connect({ ...at(b, 'rpc'), noDelay: true })
    for (const byte of Buffer.concat([frameHeader(Buffer.from('slow')), Buffer.from('slow')]))
      socket.write(Buffer.of(byte))
    assert.deepEqual(await received, ['slow'])
    socket.destroy()
  })

  it('sends written frames before it closes', async () => {
    const [a, b] = [await open(), await open()]
    const first = frames(b, 1)
    a.frame('rpc', at(b, 'rpc'), Buffer.from('connect'))
    await first
    const received = frames(b, 50)
    for (let sent = 0; sent < 50; sent++) a.frame('rpc', at(b, 'rpc'), Buffer.alloc(20_000, 65))
    await a.close()
    assert.equal((await received).length, 50)
  })

  it('halts the node when a receiver throws', async () => {
    const [a, b] = [await open(), await open()]
    b.onFrame('rpc', () => {
      throw new Error('broken invariant')
    })
    a.frame('rpc', at(b, 'rpc'), Buffer.from('x'))
    for (let waited = 0; halts.length === 0; waited++) {
      assert.ok(waited < 100_000)
      await new Promise((resolve) => setImmediate(resolve))
    }
    assert.equal(halts.splice(0)[0]!.message, 'broken invariant')
  })

  it('names channel, address and option when a port is taken', async () => {
    const a = await open({ rpc: loopback, lan: loopback, wan: loopback })
    for (const [channel, option] of [
      ['rpc', '-server-port'],
      ['lan', '-serf-lan-port'],
      ['wan', '-serf-wan-port'],
    ] as const) {
      const port = a.ports[channel]
      await assert.rejects(open({ [channel]: { host: '127.0.0.1', port } }), (error) => {
        assert.ok(error instanceof BadRequest)
        assertMentions(error, `127.0.0.1:${port}`, channel, option)
        return matchSnapshot(error.message.replace(`:${port}`, ':PORT'))
      })
    }
    const udp = createSocket('udp4')
    const port = await freePort()
    await once(udp.bind(port, '127.0.0.1'), 'listening')
    await assert.rejects(
      open({ lan: { host: '127.0.0.1', port } }),
      mentioning(`127.0.0.1:${port}`, /udp/i, '-serf-lan-port'),
    )
    udp.close()
    await assert.rejects(open({ rpc: { host: '192.0.2.1', port: 0 } }), matchSnapshot)
  })
})
