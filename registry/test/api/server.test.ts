/** The HTTP listener over real sockets: requests that no client library would send, and how the listener closes. */

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { freePort } from '../../../test/free-port.ts'
import { assertMentions, mentioning } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { until } from '../../../test/until.ts'
import { Dispatcher } from '../../src/http/dispatcher.ts'
import type { HttpRequest } from '../../src/http/request.ts'
import type { HttpListener } from '../../src/http/server/listener.ts'
import { SingleNode } from './single-node.ts'
import { type Transport, transports } from './transports.ts'

function testListener({ serve, connect }: Transport): void {
  let node: SingleNode
  let listening: HttpListener
  const sockets: Socket[] = []

  beforeEach(async () => {
    node = new SingleNode()
    listening = await serve(node.dispatcher, { host: '127.0.0.1', port: await freePort() })
  })
  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy()
    await listening.close()
  })

  /** Sends bytes and reads until the server closes the connection, or until `enough`. */
  async function raw(bytes: string | Buffer, enough = (_answer: string) => false): Promise<string> {
    const socket = connect({ port: listening.port, host: listening.host })
    sockets.push(socket)
    await once(socket, 'connect')
    socket.write(bytes)
    let answer = ''
    return new Promise((resolve) => {
      socket.on('data', (chunk) => {
        answer += chunk.toString('latin1')
        if (enough(answer)) resolve(answer)
      })
      socket.on('close', () => resolve(answer))
      socket.on('error', () => {})
    })
  }

  it('answers 431 to a head above the configured limit', async () => {
    await listening.close()
    listening = await serve(node.dispatcher, { host: '127.0.0.1', port: 0, headBytesMax: 5000 })
    const ask = (bytes: number) =>
      raw(`GET /v1/status/leader HTTP/1.1\r\nHost: x\r\nX-Long: ${'v'.repeat(bytes)}\r\nConnection: close\r\n\r\n`)
    assert.match(await ask(4500), /^HTTP\/1.1 200 /)
    assert.match(await ask(5500), /^HTTP\/1.1 431 /)
  })

  const get = (target: string, version = 'HTTP/1.1') =>
    raw(`GET ${target} ${version}\r\nHost: x\r\nConnection: close\r\n\r\n`)

  it('spells headers as Consul does', async () => {
    const answer = await get('/v1/kv/x')
    assert.match(answer, /^HTTP\/1\.1 404 Not Found\r\n/)
    assert.match(answer, /\r\nX-Consul-Index: \d+\r\nX-Consul-Knownleader: true\r\nX-Consul-Lastcontact: 0\r\n/)
  })

  it('redirects to the clean path, with the query', async () => {
    assert.match(await get('//v1/agent/self'), /^HTTP\/1\.1 301 .*\r\nLocation: \/v1\/agent\/self\r\n/s)
    const dots = await get('/v1/kv/golden/../golden/a/b?raw')
    assert.match(dots, /\r\nLocation: \/v1\/kv\/golden\/a\/b\?raw\r\n/)
    assert.match(dots, /<a href="\/v1\/kv\/golden\/a\/b\?raw">Moved Permanently<\/a>\.\n\n$/)
    const put = await raw(
      'PUT /v1/kv//golden/lead HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\nConnection: close\r\n\r\nx',
    )
    assert.match(put, /^HTTP\/1\.1 301 .*\r\nLocation: \/v1\/kv\/golden\/lead\r\n.*\r\n\r\n$/s)
    assert.equal(node.store.kv('golden/lead').value, undefined)
  })

  const odd: [request: string, status: number][] = [
    ['GET /v1/kv/%zz HTTP/1.1\r\nHost: x\r\n', 400],
    ['GET /v1/kv/%00 HTTP/1.1\r\nHost: x\r\n', 400],
    // Consul does not find such a key; no URL can be made of its target.
    ['GET /v1/kv/a\\b HTTP/1.1\r\nHost: x\r\n', 404],
    ['GET /v1/kv/x HTTP/1.1\r\nHost: bad host\r\n', 400],
    ['GET /v1/kv/x HTTP/1.1\r\nHost: HOST_1.node.consul:8500\r\n', 404],
    ['GET /v1/kv/x HTTP/1.0\r\n', 404],
    ['GET /v1/status/leader HTTP/1.1\r\nHost: bad host\r\n', 400],
    ['GET /v1/status/leader HTTP/1.1\r\nHost: [::1]:8500\r\n', 200],
    ['GET /v1/status/leader HTTP/1.1\r\nHost: HOST_1.node.consul:8500\r\n', 200],
    ['GET /v1/status/leader HTTP/1.0\r\n', 200],
    ['OPTIONS /v1/kv/x HTTP/1.0\r\n', 200],
    ['GET /v1/status/leader HTTP/1.1\r\n', 400],
    ['GET http://elsewhere/v1/status/leader HTTP/1.1\r\nHost: x\r\n', 200],
    ['GET * HTTP/1.1\r\nHost: x\r\n', 400],
    ['BREW /v1/kv/x HTTP/1.1\r\nHost: x\r\n', 400],
    ['TRACE /v1/kv/x HTTP/1.1\r\nHost: x\r\n', 405],
    ['PROPFIND /v1/kv/x HTTP/1.1\r\nHost: x\r\n', 405],
    ['HEAD /v1/kv/x HTTP/1.1\r\nHost: x\r\n', 405],
    ['GET /v1/kv/x HTTP/1.1\r\nHost: x\r\nno colon\r\n', 400],
    [`GET /v1/kv/${'k'.repeat(40_000)} HTTP/1.1\r\nHost: x\r\n`, 404],
    [`GET /v1/kv/x HTTP/1.1\r\nHost: x\r\nX-Long: ${'v'.repeat(80_000)}\r\n`, 404],
    [`GET /v1/kv/x HTTP/1.1\r\nHost: x\r\nX-Long: ${'v'.repeat(1_200_000)}\r\n`, 431],
    ['PUT /v1/kv/x HTTP/1.1\r\nHost: x\r\nContent-Length: -1\r\n', 400],
    ['PUT /v1/kv/x HTTP/1.1\r\nHost: x\r\nContent-Length: 99999999999999999999\r\n', 400],
    ['PUT /v1/kv/x HTTP/1.1\r\nHost: x\r\nContent-Length: 9999999999\r\n', 413],
    ['GET /v1/kv/\u00e9 HTTP/1.1\r\nHost: x\r\n', 404],
    ['GET /v1/kv/\u00e9 b HTTP/1.1\r\nHost: x\r\n', 400],
    ['PUT /v1/agent/check/register HTTP/1.1\r\nHost: x\r\n', 400],
  ]
  for (const [request, status] of odd) {
    it(`answers ${status} to ${JSON.stringify(request.slice(0, 60))}`, async () => {
      const answer = await raw(`${request}Connection: close\r\n\r\n`)
      assert.match(answer, new RegExp(`^HTTP/1.1 ${status} `))
      assert.equal((await get('/v1/status/leader')).slice(0, 12), 'HTTP/1.1 200')
      assert.deepEqual(node.logged, [])
    })
  }

  describe('reads requests that only lenient servers do', () => {
    /** Sends the pieces one after the other, as they come from a shell. */
    const send = async (...pieces: string[]) => {
      const [first = '', ...others] = pieces
      const socket = connect({ port: listening.port, host: listening.host })
      sockets.push(socket)
      let answer = ''
      socket.on('data', (chunk) => {
        answer += chunk
      })
      const ended = once(socket, 'close')
      socket.write(first)
      for (const piece of others) {
        await until('the piece before is read', () => socket.bytesWritten > 0 && socket.writableLength === 0)
        await new Promise((resolve) => setImmediate(resolve))
        socket.write(piece)
      }
      await ended
      return answer
    }
    const head = 'Host: x\r\nContent-Length: 1\r\nConnection: keep-alive\r\n\r\n'

    it('with letters beyond ASCII in path and query, with a body or without', async () => {
      assert.match(await send(`PUT /v1/kv/k\u00f6ln?flags=7&x=\u00fc HTTP/1.1\r\n${head}a`), /^HTTP\/1\.1 200 .*true$/s)
      assert.deepEqual(node.store.kv('k\u00f6ln').value?.value, Buffer.from('a'))
      const found = await send('GET /v1/kv/k\u00f6ln?raw&x=\u00fc HTTP/1.1\r\nHost: x\r\n\r\n')
      assert.match(found, /^HTTP\/1\.1 200 .*\r\nConnection: close\r\n.*\r\na$/s)
      const reason = 'm\u00fcde, \ud83d\ude34'.replace(' ', '+')
      await send(`PUT /v1/agent/maintenance?enable=true&reason=${reason} HTTP/1.1\r\nHost: x\r\n\r\n`)
      assert.equal(node.api.local.checks()[0]?.result.notes, 'm\u00fcde, \ud83d\ude34')
    })

    it('with lines that end with LF alone, in one piece or several', async () => {
      assert.match(await send('GET /v1/status/leader HTTP/1.0\n\n'), /^HTTP\/1\.1 200 .*:18300"$/s)
      assert.match(await send('GET /v1/status/leader HTTP/1.1\nHost: x\n\n'), /^HTTP\/1\.1 200 /)
      assert.match(await send('GET /v1/status/leader HTTP/1.1\n', 'Host: x\n', '\n'), /^HTTP\/1\.1 200 /)
      assert.match(await send('PUT /v1/kv/lf HTTP/1.1\nHost: x\nContent-Length: 3\n\na\n', 'b'), /true$/)
      assert.deepEqual(node.store.kv('lf').value?.value, Buffer.from('a\nb'))
    })

    it('after others on one connection, which ends with the answer', async () => {
      const usual = 'GET /v1/kv/x HTTP/1.1\r\nHost: x\r\n\r\n'
      const put = `PUT /v1/kv/x HTTP/1.1\r\n${head}a`
      const socket = connect({ port: listening.port, host: listening.host })
      sockets.push(socket)
      let answer = ''
      socket.on('data', (chunk) => {
        answer += chunk
      })
      const ended = once(socket, 'close')
      for (const [nth, request] of [usual, put, usual, 'GET /v1/kv/x?x=\u00fc HTTP/1.1\r\nHost: x\r\n\r\n'].entries()) {
        socket.write(request)
        await until(`answer ${nth}`, () => answer.split('HTTP/1.1 ').length > nth + 1)
      }
      await ended
      assert.deepEqual(answer.match(/(?<=HTTP\/1\.1 )\d+/g), ['404', '200', '200', '200'])
    })

    it('of clients that send no more, and leaves none waiting for one that is gone', async () => {
      const target = '/v1/kv/x?index=900&wait=10m&stale&x=\u00fc'
      const socket = connect({ port: listening.port, host: listening.host, allowHalfOpen: true })
      sockets.push(socket)
      socket.end('GET /v1/status/leader HTTP/1.0\n\n')
      const [answer] = await once(socket, 'data')
      assert.match(String(answer), /^HTTP\/1\.1 200 /)
      const waiting = connect({ port: listening.port, host: listening.host })
      sockets.push(waiting)
      waiting.write(`GET ${target} HTTP/1.1\r\nHost: x\r\n\r\n`)
      await until('it waits', () => node.parked === 1)
      waiting.destroy()
      await until('nobody waits', () => node.parked === 0)
    })

    it('but takes nothing from the middle of another for one', async () => {
      const inside = 'DELETE /v1/kv/x HTTP/1.1\nHost: x\n\n'
      await node.request('PUT', '/v1/kv/x', 'a')
      const begun = `PUT /v1/kv/y HTTP/1.1\r\nHost: x\r\nContent-Length: ${inside.length}\r\n\r\n`
      const answer = await send(begun, `${inside}no request at all\r\n\r\n`)
      assert.deepEqual(answer.match(/(?<=HTTP\/1\.1 )\d+/g), ['200', '400'])
      const chunked = await send(
        'PUT /v1/kv/y HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n',
        `${inside}\r\n`,
      )
      assert.match(chunked, /^HTTP\/1\.1 400 /)
      assert.ok(node.store.kv('x').value)
    })
  })

  it('refuses 600 KB in one piece or in chunks, stores none of it and keeps serving', async () => {
    const body = 'a'.repeat(600_000)
    const head = 'PUT /v1/kv/big HTTP/1.1\r\nHost: x\r\n'
    const whole = await raw(`${head}Content-Length: ${body.length}\r\n\r\n${body}`)
    assert.match(whole, /^HTTP\/1\.1 413 .*\r\nConnection: close\r\n/s)
    assert.match(whole, /Request body\(600000 bytes\) too large, max size: 524288 bytes\. See https/)
    const chunked = await raw(
      `${head}Transfer-Encoding: chunked\r\n\r\n${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`,
    )
    assert.match(chunked, /^HTTP\/1\.1 413 /)
    assert.equal(node.store.kv('big').value, undefined)
    const largest = 'b'.repeat(524_288)
    const most = await raw(`${head}Content-Length: ${largest.length}\r\nConnection: close\r\n\r\n${largest}`)
    assert.match(most, /\r\n\r\ntrue$/)
  })

  it('answers before an endless body has ended', async () => {
    const socket = connect({ port: listening.port, host: listening.host })
    sockets.push(socket)
    socket.on('error', () => {})
    socket.write('PUT /v1/kv/big HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n')
    const chunk = `10000\r\n${'x'.repeat(0x10000)}\r\n`
    for (let n = 0; n < 9; n++) socket.write(chunk)
    const [answer] = await once(socket, 'data')
    assert.match(String(answer), /^HTTP\/1\.1 413 .*Request body\(\D*\d+ bytes/s)
  })

  it('takes no more for a connection with many bodies of unknown length than for one', async () => {
    const closing = new Set<unknown>()
    class Observed extends Dispatcher {
      override dispatch(request: HttpRequest) {
        if (request.body instanceof IncomingMessage) closing.add(request.body.socket.destroySoon)
        return super.dispatch(request)
      }
    }
    const other = await serve(new Observed(node.api, node.options), { host: '127.0.0.1', port: 0 })
    const socket = connect({ port: other.port, host: other.host })
    sockets.push(socket)
    const put = 'PUT /v1/kv/a HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n'
    socket.resume().end(`${`${put}\r\n0\r\n\r\n`.repeat(4)}${put}Connection: close\r\n\r\n0\r\n\r\n`)
    await once(socket, 'close')
    await other.close()
    assert.equal(closing.size, 1)
  })

  it('forgets a client that goes away while it waits, and one that breaks off its body', async () => {
    await node.request('PUT', '/v1/kv/a', '1')
    const socket = connect({ port: listening.port, host: listening.host })
    socket.on('error', () => {})
    socket.write(`GET /v1/kv/a?index=${node.index}&wait=60s HTTP/1.1\r\nHost: x\r\n\r\n`)
    await until('the parked queries', () => node.parked === 1)
    socket.destroy()
    await until('the parked queries', () => node.parked === 0)
    const sender = connect({ port: listening.port, host: listening.host })
    sender.on('error', () => {})
    sender.write('PUT /v1/kv/b HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n12345')
    await get('/v1/status/leader')
    sender.destroy()
    await get('/v1/status/leader')
    assert.equal(node.store.kv('b').value, undefined)
    assert.deepEqual(node.logged, [])
  })

  it('answers several requests on one connection, pipelined, in order', async () => {
    const request = (key: string) => `PUT /v1/kv/${key} HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n${key}`
    const last = 'GET /v1/kv/?keys HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n'
    const answer = await raw(`${request('a')}${request('b')}${last}`)
    assert.equal(answer.match(/HTTP\/1\.1 200/g)?.length, 3)
    assert.match(answer, /\["a","b"\]$/)
  })

  it('does not begin a pipelined request of a client that is gone', async () => {
    await node.request('PUT', '/v1/kv/a', '1')
    const wait = `GET /v1/kv/a?index=${node.index}&wait=60s HTTP/1.1\r\nHost: x\r\n\r\n`
    const socket = connect({ port: listening.port, host: listening.host })
    socket.on('error', () => {})
    socket.write(`${wait}${wait}PUT /v1/kv/late HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n1`)
    await until('the parked queries', () => node.parked === 1)
    socket.destroy()
    await until('the parked queries', () => node.parked === 0)
    await get('/v1/status/leader')
    assert.equal(node.parked, 0)
    assert.equal(node.store.kv('late').value, undefined)
  })

  it('answers what came whole before it refuses what follows', async () => {
    const put = 'PUT /v1/kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n1'
    const answer = await raw(`${put}nonsense`)
    assert.deepEqual(answer.match(/HTTP\/1\.1 \d+/g), ['HTTP/1.1 200', 'HTTP/1.1 400'])
    assert.deepEqual(node.store.kv('a').value?.value, Buffer.from('1'))
    const broken = await raw(`${put}PUT /v1/kv/b HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n`)
    assert.deepEqual(broken.match(/HTTP\/1\.1 \d+/g), ['HTTP/1.1 200', 'HTTP/1.1 400'])
    assert.equal(node.store.kv('b').value, undefined)
  })

  it('stops with long polls parked and connections idle', async () => {
    await node.request('PUT', '/v1/kv/a', '1')
    const idle = raw('GET /v1/status/leader HTTP/1.1\r\nHost: x\r\n\r\n')
    const parked = raw(`GET /v1/kv/a?index=${node.index}&wait=60s HTTP/1.1\r\nHost: x\r\n\r\n`)
    await until('the parked queries', () => node.parked === 1)
    await listening.close()
    await Promise.all([idle, parked])
    await until('the parked queries', () => node.parked === 0)
    listening = await serve(node.dispatcher, { host: '127.0.0.1', port: listening.port })
  })

  it('names address, port and option when the port is taken', async () => {
    const address = `127.0.0.1:${listening.port}`
    await assert.rejects(serve(node.dispatcher, { host: '127.0.0.1', port: listening.port }), (error: Error) => {
      assertMentions(error, address, '-http-port')
      return matchSnapshot(error.message.replace(address, '<address>'))
    })
    await assert.rejects(
      serve(node.dispatcher, { host: '127.0.0.1', port: listening.port, flag: '-rpc-port' }),
      mentioning('-rpc-port'),
    )
    await assert.rejects(serve(node.dispatcher, { host: '192.0.2.1', port: 0 }), matchSnapshot)
  })

  it('listens on IPv6 too', async () => {
    const six = await serve(node.dispatcher, { host: '::1', port: 0 })
    try {
      assert.equal(six.host, '::1')
      const socket = connect({ port: six.port, host: six.host })
      socket.end('GET /v1/status/leader HTTP/1.1\r\nHost: x\r\n\r\n')
      assert.match((await socket.toArray()).join(''), /"127\.0\.0\.1:18300"$/)
    } finally {
      await six.close()
    }
  })
}

for (const transport of transports) describe(`the HTTP listener${transport.name}`, () => testListener(transport))
