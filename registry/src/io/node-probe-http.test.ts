import assert from 'node:assert/strict'
import { createServer, type IncomingMessage, type Server } from 'node:http'
import { type AddressInfo, createServer as createTcpServer, type Server as TcpServer } from 'node:net'
import type { ProbeOutcome, ProbeRequest } from './io.ts'
import { Dialer } from './node-dialer.ts'
import { probeHttp } from './node-probe-http.ts'

describe('an HTTP check', () => {
  const servers: TcpServer[] = []
  const listening = async (server: TcpServer): Promise<number> => {
    servers.push(server)
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    return (server.address() as AddressInfo).port
  }
  afterEach(async () => {
    for (const server of servers.splice(0)) await new Promise((resolve) => server.close(resolve))
  })

  const ask = (url: string, more: Partial<Extract<ProbeRequest, { kind: 'http' }>> = {}): Promise<ProbeOutcome> => {
    const usual = { method: '', headers: {}, body: '', tlsSkipVerify: false, timeout: 5000, outputMax: 4096 }
    return probeHttp({ kind: 'http', url, ...usual, ...more }, new Dialer())
  }

  const length = 'Content-Length: 2\r\n'
  for (const [what, answer, output = '200 OK Output: ok'] of [
    ['lines that end in LF only', 'HTTP/1.1 200 OK\n\nok'],
    ['the same in its pieces', 'HTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n2\nok\n0\n\n'],
    ['a blank in the name of a header', `HTTP/1.1 200 OK\r\nMy Header: x\r\nServer : y\r\n${length}\r\nok`],
    ['a control character in a header', `HTTP/1.1 200 OK\r\nX: a\x01\0b\r\n${length}\r\nok`],
    ['two lengths', `HTTP/1.1 200 OK\r\n${length}${length}\r\nok`],
    ['a length that is none', 'HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\nok'],
    ['a length and pieces', `HTTP/1.1 200 OK\r\n${length}Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n`],
    ['many headers', `HTTP/1.1 200 OK\r\n${`X-Key: ${'x'.repeat(200)}\r\n`.repeat(3000)}${length}\r\nok`],
    ['less than it announces', 'HTTP/1.1 200 OK\r\nContent-Length: 20\r\n\r\nok'],
    ['more than it announces', `HTTP/1.1 200 OK\r\n${length}\r\nok and more`],
    ['pieces that do not end', 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n'],
    ['another version', `HTTP/2.0 200 OK\r\n${length}\r\nok`],
    ['no reason', `HTTP/1.1 200\r\n${length}\r\nok`, '200 Output: ok'],
    ['a body where none may be', `HTTP/1.1 204 No Content\r\n${length}\r\nok`, '204 No Content Output: '],
    ['another answer before', `HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 200 OK\r\n${length}\r\nok`],
  ] as const) {
    it(`takes an answer with ${what}`, async () => {
      const url = `http://127.0.0.1:${await listening(createTcpServer((socket) => socket.once('data', () => socket.end(answer))))}/`
      assert.deepEqual(await ask(url), { status: 'passing', output: `HTTP GET ${url}: ${output}` })
    })
  }

  it('refuses responses that are not HTTP', async () => {
    for (const answer of [
      '',
      'SSH-2.0-OpenSSH_9.2\r\n',
      'HTTP/1.1 200 OK\r\nX: y',
      `HTTP/1.1 200 OK\r\n${'x'.repeat(3_000_000)}`,
    ]) {
      const port = await listening(
        createTcpServer((socket) => socket.on('error', () => {}).once('data', () => socket.end(answer))),
      )
      assert.equal((await ask(`http://127.0.0.1:${port}/`)).status, 'critical', answer.slice(0, 40))
    }
  })

  /** Starts such an HTTP server; returns its address and the list of requests it received. */
  const recorded = async (answer: (url: string) => string | undefined) => {
    const seen: IncomingMessage[] = []
    const server: Server = createServer((request, response) => {
      seen.push(request)
      const location = answer(request.url ?? '')
      if (location === undefined) response.end('fine')
      else response.writeHead(302, { location }).end()
    })
    return { seen, port: await listening(server) }
  }

  it('gives its secrets to no other host that it is redirected to, also on the way back', async () => {
    const other = await recorded((url) => (url === '/first' ? '/second' : undefined))
    const one = await recorded((url) => (url === '/' ? '/inside' : `http://localhost:${other.port}/first`))
    const headers = { Host: ['web.example'], Authorization: ['Bearer s'], Cookie: ['a=b'], 'X-Key': ['k'] }
    assert.equal((await ask(`http://127.0.0.1:${one.port}/`, { headers })).status, 'passing')
    const reported = ({ headers: { host, authorization, cookie, 'x-key': key } }: IncomingMessage) => [
      host,
      authorization,
      cookie,
      key,
    ]
    assert.deepEqual(one.seen.map(reported), Array(2).fill(['web.example', 'Bearer s', 'a=b', 'k']))
    assert.deepEqual(other.seen.map(reported), Array(2).fill([`localhost:${other.port}`, undefined, undefined, 'k']))
  })

  it('keeps its secrets when the same host sends it to another port', async () => {
    const other = await recorded(() => undefined)
    const one = await recorded(() => `http://127.0.0.1:${other.port}/`)
    await ask(`http://user:p%40ss@127.0.0.1:${one.port}/`, { headers: { cookie: ['a=b'] } })
    assert.deepEqual(
      one.seen.map(({ headers }) => headers.authorization),
      [`Basic ${btoa('user:p@ss')}`],
    )
    assert.deepEqual(
      other.seen.map(({ headers }) => [headers.authorization, headers.cookie]),
      [[undefined, 'a=b']],
    )
    await ask(`http://:key@127.0.0.1:${one.port}/`)
    assert.equal(one.seen[1]?.headers.authorization, `Basic ${btoa(':key')}`)
  })

  it('sends letters beyond ASCII as UTF-8, and no header that would end another', async () => {
    const { seen, port } = await recorded(() => undefined)
    const url = `http://127.0.0.1:${port}/`
    await ask(url, { headers: { 'X-Name': ['żółw'] } })
    assert.equal(Buffer.from(seen[0]!.headers['x-name'] as string, 'latin1').toString(), 'żółw')
    for (const headers of [{ 'X-Name': ['a\r\nX-Other: b'] }, { 'X Name': ['a'] }]) {
      const { status, output } = await ask(url, { headers: headers as unknown as Record<string, string[]> })
      assert.deepEqual([status, /invalid header field/.test(output)], ['critical', true])
    }
    assert.equal(seen.length, 1)
  })

  it('reads addresses with zeros before their numbers as decimal', async () => {
    const { port } = await recorded(() => undefined)
    assert.equal((await ask(`http://127.000.000.001:${port}/`)).status, 'passing')
    const { output } = await ask('http://127.0.0.010:1/')
    assert.match(output, /dial tcp 127\.0\.0\.10:1: /)
  })

  it('may take longer than timers of Node do', async () => {
    const { port } = await recorded(() => undefined)
    assert.equal((await ask(`http://127.0.0.1:${port}/`, { timeout: 1000 * 3_600_000 })).status, 'passing')
  })

  it('reports no secret of its URL or headers, even if the response repeats them', async () => {
    const server = createServer(({ url, headers }, response) => {
      response.writeHead(503).end(`${url} ${headers.authorization} ${headers['x-api-key']} ${headers['user-agent']}`)
    })
    const host = `127.0.0.1:${await listening(server)}`
    const headers = { 'X-Api-Key': ['Zb7pQ3'], 'User-Agent': ['probe'] }
    const { output } = await ask(`http://mon:Zb7pQ1@${host}/?key=Zb7pQ2`, { headers })
    assert.equal(
      output,
      `HTTP GET http://mon:***@${host}/?key=…: 503 Service Unavailable Output: /?key=… Basic … … probe`,
    )
    assert.doesNotMatch((await ask(`http://Zb7pQ1@${host}/`)).output, /Zb7pQ|WmI3/)
    assert.doesNotMatch((await ask('http://mon:Zb7pQ1@[invalid/')).output, /Zb7pQ/)
  })
})
