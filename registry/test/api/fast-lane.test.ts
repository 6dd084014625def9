/** Connections that are served in the fast lane, with clients that read slowly. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import type { Dispatched } from '../../src/http/dispatcher.ts'
import type { HttpRequest } from '../../src/http/request.ts'
import { FastLane } from '../../src/http/server/fast-lane.ts'

/** Longer than a test may take, so that the end of a timeout cannot make a test pass. */
const never = 3_600_000

describe('a connection in the fast lane', () => {
  const body = Buffer.alloc(32 * 1024 * 1024)
  let lane: FastLane
  let server: Server
  const open = async (
    taking: number,
    answer: Dispatched | ((request: HttpRequest) => Dispatched) = { status: 200, headers: {}, body },
    idle = 50,
  ): Promise<number> => {
    lane = new FastLane({
      dispatch: (request) => (typeof answer === 'function' ? answer(request) : answer),
      parse: (socket) => socket.destroy(),
      timeouts: { headers: idle, keepAlive: idle, every: 10, write: taking },
    })
    server = createServer({ allowHalfOpen: true }, (socket) => lane.take(socket)).listen(0, '127.0.0.1')
    await once(server, 'listening')
    return (server.address() as AddressInfo).port
  }
  afterEach(() => {
    lane.closeAll()
    lane.close()
    server.close()
  })

  it('lasts for as long as its answer is being read', async () => {
    const port = await open(never)
    const slow = connect(port, '127.0.0.1')
    slow.write('GET /v1/kv/?recurse HTTP/1.1\r\nHost: x\r\n\r\n')
    await once(slow, 'readable')
    // An idle connection that was opened later is closed: the time-out has passed.
    await once(connect(port, '127.0.0.1').resume(), 'close')
    let bytes = 0
    slow.on('data', (chunk) => {
      bytes += chunk.length
    })
    await once(slow, 'close')
    assert.ok(bytes > body.length, `${bytes} bytes came`)
  })

  it('ends when the client takes no more of its answer', async () => {
    const port = await open(50)
    const greedy = connect(port, '127.0.0.1')
    greedy.write('GET /v1/kv/?recurse HTTP/1.1\r\nHost: x\r\n\r\n')
    const [taken] = (await once(server, 'connection')) as [Socket]
    await once(taken, 'close')
    greedy.destroy()
  })

  for (const client of ['takes no more', 'is gone'])
    it(`makes no more of an answer whose client ${client}`, async () => {
      let over = () => {}
      const end = new Promise<void>((resolve) => {
        over = resolve
      })
      async function* endless() {
        try {
          for (;;) yield body.subarray(0, 64 * 1024)
        } finally {
          over()
        }
      }
      const stream = ReadableStream.from(endless()) as ReadableStream<Uint8Array>
      const port = await open(client === 'is gone' ? never : 50, { status: 200, headers: {}, body: '', stream })
      const socket = connect(port, '127.0.0.1').on('error', () => {})
      socket.write('GET /v1/kv/?recurse HTTP/1.1\r\nHost: x\r\n\r\n')
      await once(socket, 'readable')
      if (client === 'is gone') socket.destroy()
      await end
      socket.destroy()
    })

  for (const [method, isWanted] of [
    ['PUT', true],
    ['GET', false],
  ] as const)
    it(`whose client closes its side after a ${method} ${isWanted ? 'still wants' : 'does not want'} the answer`, async () => {
      let received = (_: HttpRequest) => {}
      const request = new Promise<HttpRequest>((resolve) => {
        received = resolve
      })
      let respond = (_: Dispatched) => {}
      const port = await open(never, (each) => {
        received(each)
        return new Promise((resolve) => {
          respond = resolve
        })
      })
      const [head, sent] = method === 'PUT' ? ['Content-Length: 3\r\n', 'abc'] : ['', '']
      const connected = once(server, 'connection')
      const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true })
      socket.write(`${method} /v1/kv/a HTTP/1.1\r\nHost: x\r\n${head}\r\n${sent}`)
      const [taken] = (await connected) as [Socket]
      const { client, body: read } = await request
      assert.equal(Buffer.from(read as Uint8Array).toString(), sent)
      const { signal } = client
      assert.equal(signal.aborted, false)
      socket.end()
      await once(taken, 'end')
      assert.equal(signal.aborted, !isWanted)
      respond({ status: 200, headers: {}, body: 'true' })
      const [answer] = await once(socket, 'data')
      assert.match(String(answer), /true$/)
      await once(socket, 'close')
    })

  it('ends when its client closed its side while an earlier request was answered', async () => {
    let respond = (_: Dispatched) => {}
    const answer = { status: 200, headers: {}, body: 'true' }
    const dispatch = ({ method }: HttpRequest) =>
      method === 'GET'
        ? answer
        : new Promise<Dispatched>((resolve) => {
            respond = resolve
          })
    const port = await open(never, dispatch as (request: HttpRequest) => Dispatched, never)
    const connected = once(server, 'connection')
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true }).resume()
    socket.write('PUT /v1/kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n')
    const [taken] = (await connected) as [Socket]
    await once(taken, 'data')
    const received = once(taken, 'data')
    socket.write('GET /v1/kv/a HTTP/1.1\r\nHost: x\r\n\r\n')
    await received
    socket.end()
    await once(taken, 'end')
    respond(answer)
    await once(socket, 'end')
  })
})
