import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createServer, type RequestListener, type Server } from 'node:http'
import { createServer as createHttps } from 'node:https'
import type { AddressInfo } from 'node:net'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { WebhookSender } from './node-webhook.ts'

const certificate = (name: string) => readFileSync(new URL(`../../test/certificates/${name}`, import.meta.url))
const payload = { headers: { 'Content-Type': 'text/plain' }, body: 'häuser' }

describe('a message to a URL', () => {
  const servers: Server[] = []
  after(() => {
    for (const server of servers) server.close()
  })

  async function listen(answer: RequestListener, server = createServer(answer)): Promise<number> {
    servers.push(server)
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    return (server.address() as AddressInfo).port
  }

  it('arrives with the headers and the user of the URL, and its answer is told without secrets', async () => {
    const port = await listen(async (request, response) => {
      let body = ''
      for await (const piece of request.setEncoding('utf8')) body += piece
      const { authorization, 'x-key': key, 'content-length': length } = request.headers
      response.writeHead(404).end(`\nno ${request.url} for ${authorization} ${key}: ${length} ${body}\nmore`)
    })
    const url = new URL(`http://me:pass%20word@127.0.0.1:${port}/services/T0AB/xyz%2Fq?token=hidden1`)
    const answer = await new WebhookSender().send({ url, headers: { 'X-Key': 'k3y-value' } }, payload)
    assert.deepEqual(answer, { status: 404, text: 'no … for Basic … …: 7 häuser' })
  })

  it('tells how long a receiver asks to be left alone', async () => {
    const port = await listen((_, response) => response.writeHead(429, { 'Retry-After': '90' }).end())
    const answer = await new WebhookSender().send({ url: new URL(`http://127.0.0.1:${port}/`), headers: {} }, payload)
    assert.deepEqual(answer, { status: 429, text: '', retryAfter: 90_000 })
  })

  it('does not follow redirects', async () => {
    let asked = 0
    const port = await listen((_, response) => {
      asked++
      response.writeHead(307, { Location: '/other' }).end()
    })
    const answer = await new WebhookSender().send({ url: new URL(`http://127.0.0.1:${port}/`), headers: {} }, payload)
    assert.deepEqual(answer, { status: 307, text: '' })
    assert.equal(asked, 1)
  })

  it('fails with a reason that does not name the receiver', async () => {
    const silent = await listen(() => {})
    const closing = await listen((request) => request.socket.destroy())
    const send = (port: number, scheme = 'http', timeout = 5_000) =>
      new WebhookSender().send({ url: new URL(`${scheme}://127.0.0.1:${port}/secret`), headers: {} }, payload, timeout)
    await assert.rejects(send(silent, 'http', 200), matchSnapshot)
    await assert.rejects(send(closing), matchSnapshot)
    const switched = 'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n'
    const upgrading = await listen((request) => request.socket.end(switched))
    await assert.rejects(send(upgrading), matchSnapshot)
    const other = await listen((request) => request.socket.end('SSH-2.0-OpenSSH\r\n'))
    await assert.rejects(send(other), matchSnapshot)
    await assert.rejects(send(closing, 'https'), matchSnapshot)
    const tls = { cert: certificate('server.pem'), key: certificate('server-key.pem') }
    const untrusted = await listen(() => {}, createHttps(tls) as unknown as Server)
    await assert.rejects(send(untrusted, 'https'), (error: Error) =>
      matchSnapshot(error.message.replace(/\b[A-Z]+(_[A-Z]+)+\b/, 'CODE')),
    )
  })
})
