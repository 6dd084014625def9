/** Messages about problems, from real agents to a receiver on the loopback. */

import assert from 'node:assert/strict'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Cluster, type Host, run, until } from './cluster.ts'

interface Received {
  headers: IncomingHttpHeaders
  url: string
  body: string
}

interface SentProblem {
  ID: string
  State: string
  Title: string
  Detail: string
}

/** Takes messages, unless it is away. */
class Receiver {
  readonly received: Received[] = []
  isAway = false
  refusals = 0
  status = 200
  readonly #server = createServer(async (request, response) => {
    if (this.isAway) {
      this.refusals++
      request.socket.destroy()
      return
    }
    let body = ''
    for await (const piece of request.setEncoding('utf8')) body += piece
    this.received.push({ headers: request.headers, url: request.url ?? '', body })
    response.writeHead(this.status, { Location: '/elsewhere' }).end(`got it at ${request.url}`)
  })

  async listen(): Promise<string> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve))
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/hooks/s3cr3t-path`
  }

  close(): void {
    this.#server.close()
  }

  /** News of problems, in the order in which they came. */
  news(): (SentProblem & { message: string })[] {
    return this.received.flatMap(({ body }) => {
      const { ID, Problems } = JSON.parse(body) as { ID: string; Problems: SentProblem[] }
      return Problems.map((each) => ({ ...each, message: ID }))
    })
  }

  find(id: string, state: string): Promise<SentProblem> {
    return until(`${state} ${id}`, () => this.news().find((each) => each.ID === id && each.State === state), 60_000)
  }
}

describe('messages about problems', () => {
  const cluster = new Cluster(3)
  const [one, two, three] = cluster.hosts as [Host, Host, Host]
  const receiver = new Receiver()
  const http = `-http-addr=${one.address}:8500`

  const file = join(cluster.folder, 'url')

  before(async () => {
    const headers = join(cluster.folder, 'headers')
    writeFileSync(file, `${await receiver.listen()}\n`)
    writeFileSync(headers, 'Authorization: Bearer t0k3n-of-mine\n')
    chmodSync(file, 0o600)
    chmodSync(headers, 0o600)
    for (const host of cluster.hosts) {
      host.words = [`-notify-url-file=${file}`, `-notify-headers-file=${headers}`, '-notify-pause=2s', '-rpc-port=-1']
    }
    await cluster.begin()
  })
  after(async () => {
    receiver.close()
    await cluster.end()
  })

  it('can be tried, and nobody says where they go', async () => {
    const { code, output } = await run(['notify', 'test', http])
    assertMentions(output, 200, 'got it at …')
    matchSnapshot(output)
    assert.equal(code, 0)
    const [{ headers, url, body } = assert.fail()] = receiver.received
    assert.equal(url, '/hooks/s3cr3t-path')
    assert.equal(headers.authorization, 'Bearer t0k3n-of-mine')
    assert.equal(JSON.parse(body).Test, true)
    receiver.status = 302
    const redirected = await run(['notify', 'test', http])
    receiver.status = 200
    assertMentions(redirected.output, 302, 'got it at …')
    matchSnapshot(redirected.output)
    assert.equal(redirected.code, 1)
    assert.equal(receiver.received.length, 2)
    receiver.received.length = 0
  })

  it('stay as they are when a reload finds no URL', async () => {
    const url = readFileSync(file)
    writeFileSync(file, 'ftp://s3cr3t-path')
    const { code, output } = await run(['reload', http])
    writeFileSync(file, url)
    assertMentions(output, 'notify.url_file', file, 'https://')
    assert.doesNotMatch(output, /s3cr3t/)
    assert.equal(code, 1)
    assert.equal((await run(['reload', http])).code, 0)
  })

  it('tell of a lost host, also when the receiver was away, and of its return, once for the whole cluster', async () => {
    receiver.isAway = true
    await three.process?.signal('SIGKILL')
    await until('an attempt', () => receiver.refusals > 0, 60_000)
    receiver.isAway = false
    const { Title } = await receiver.find('silent/hosts/host3', 'new')
    assertMentions(Title, 'host3')
    three.start('-server', `-join=${one.advertised}`)
    await receiver.find('silent/hosts/host3', 'over')
    const told = receiver.news().filter(({ ID }) => ID === 'silent/hosts/host3')
    assert.deepEqual(
      told.map(({ State }) => State),
      ['new', 'over'],
    )
  })

  it('tell that no majority is left, and its end', async () => {
    await Promise.all([two, three].map((host) => host.process?.signal('SIGKILL')))
    await receiver.find('leader', 'new')
    for (const host of [two, three]) host.start('-server', `-join=${one.advertised}`)
    await receiver.find('leader', 'over')
  })

  it('go to the URL of `docker rollcall notify`, without the headers of the other receiver', async () => {
    const url = readFileSync(file, 'utf8').trim()
    const urls = { url: `${url}/new`, heartbeatUrl: `${url}/alive`, webhookFormat: 'json' }
    const requestsTo = (end: string) => receiver.received.filter((each) => each.url.endsWith(end))
    writeFileSync(join(one.dataDir, 'notify.json'), JSON.stringify({ format: 1, version: 1, ...urls }))
    await until('a heartbeat', () => requestsTo('/alive').length > 0, 60_000)
    writeFileSync(join(one.dataDir, 'notify.json'), `{"url": ${url}`)
    await one.process?.shows(/cannot apply notify\.json/)
    assert.equal((await run(['notify', 'test', http])).code, 0)
    const tests = requestsTo('/new').filter(({ body }) => JSON.parse(body).Test)
    assert.deepEqual(
      tests.map(({ headers }) => headers.authorization),
      [undefined],
    )
  })

  it('leave no trace of the URL in logs and in what agents tell of themselves', async () => {
    const self = await (await one.http('GET', '/v1/agent/self')).text()
    for (const text of [self, ...cluster.hosts.map(({ process }) => process?.output ?? '')]) {
      assert.doesNotMatch(text, /s3cr3t|t0k3n/)
    }
  })
})
