import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { assertMentions, mentioning } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { connect } from './connect.ts'
import type { Environment } from './connect-options.ts'
import { readConnectOptions } from './connection-flags.ts'

describe('the connection of a command', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-cli-'))
  const asked: { request: IncomingMessage; body: string }[] = []
  const server = createServer(async (request, response) => {
    asked.push({ request, body: await text(request) })
    if (request.url?.startsWith('/v1/kv/moved')) response.writeHead(301, { Location: '/v1/kv/b' }).end()
    else response.writeHead(200, { 'X-Consul-Index': '7' }).end('true')
  })
  let port = 0
  before(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening')
    port = (server.address() as AddressInfo).port
  })
  after(() => {
    server.close()
    rmSync(folder, { recursive: true })
  })

  const client = (given: Record<string, string>, environment: Environment = {}) =>
    connect(readConnectOptions(Object.entries(given).map(([name, value]) => ({ name, value }))), environment)
  const last = () => asked.at(-1)!

  it('goes where a flag says, or else the environment, with or without a scheme', async () => {
    const here = `127.0.0.1:${port}`
    for (const [given, environment] of [
      [{ 'http-addr': here }, { CONSUL_HTTP_ADDR: '127.0.0.1:1' }],
      [{ 'http-addr': `http://${here}` }, {}],
      [{}, { CONSUL_HTTP_ADDR: here, CONSUL_RPC_ADDR: '127.0.0.1:1' }],
      [{}, { CONSUL_RPC_ADDR: here }],
    ] as [Record<string, string>, Environment][]) {
      const before = asked.length
      await client(given, environment).status.leader()
      assert.equal(asked.length, before + 1)
    }
  })

  it('sends what it was given, and follows a redirect to another path only to read there', async () => {
    const there = client({ 'http-addr': `127.0.0.1:${port}` })
    assert.equal(await there.kv.put('a', new Uint8Array([0, 255])), true)
    assert.equal(last().request.url, '/v1/kv/a')
    assert.equal(last().request.headers['content-length'], '2')
    const refused = mentioning('Unexpected response code: 301', `http://127.0.0.1:${port}/v1/kv/b`)
    await assert.rejects(
      there.kv.put('moved', 'x'),
      (error: Error) => refused(error) && matchSnapshot(error.message.replace(`:${port}`, ':PORT')),
    )
    await assert.rejects(there.kv.delete('moved', { recurse: true }), refused)
    assert.equal(last().request.url, '/v1/kv/moved?recurse')
    await there.kv.keys('moved')
    assert.equal(last().request.url, '/v1/kv/b')
  })

  it('has a datacenter and staleness for all that does not say otherwise', async () => {
    const there = client({ 'http-addr': `127.0.0.1:${port}`, datacenter: 'dc2', stale: 'true' })
    await there.catalog.nodes()
    assert.equal(last().request.url, '/v1/catalog/nodes?stale&dc=dc2')
    await there.catalog.nodes({ consistent: true, datacenter: 'dc3' })
    assert.equal(last().request.url, '/v1/catalog/nodes?consistent&dc=dc3')
    await there.kv.put('a', 'b')
    assert.equal(last().request.url, '/v1/kv/a?dc=dc2')
  })

  it('takes the token of a file before one written out, also that of the environment before -token, like Consul', async () => {
    const [one, two, empty] = ['one', 'two', 'empty'].map((name) => join(folder, name)) as [string, string, string]
    writeFileSync(one, 'of-one\n')
    writeFileSync(two, 'of-two\n')
    writeFileSync(empty, '')
    const environment = { CONSUL_HTTP_TOKEN: 'env', CONSUL_HTTP_TOKEN_FILE: two }
    for (const [given, from, token] of [
      [{}, {}, undefined],
      [{}, { CONSUL_HTTP_TOKEN: 'env' }, 'env'],
      [{}, environment, 'of-two'],
      [{ token: 'flag' }, { CONSUL_HTTP_TOKEN: 'env' }, 'flag'],
      [{ token: '' }, { CONSUL_HTTP_TOKEN: 'env' }, 'env'],
      [{ token: 'flag' }, environment, 'of-two'],
      [{ token: 'flag' }, { CONSUL_HTTP_TOKEN_FILE: empty }, 'flag'],
      [{ token: 'flag', 'token-file': one }, environment, 'of-one'],
    ] as [Record<string, string>, Environment, string | undefined][]) {
      await client({ 'http-addr': `127.0.0.1:${port}`, ...given }, from).status.leader()
      assert.equal(last().request.headers['x-consul-token'], token)
    }
    assert.throws(() => client({ 'token-file': join(folder, 'none') }), {
      name: 'InvalidConnection',
      message: `Error loading token file: open ${join(folder, 'none')}: no such file or directory`,
    })
  })

  it('reaches an agent at a Unix socket, that may not be there', async () => {
    const path = join(folder, 'agent.sock')
    const local = createServer((_, response) => response.end('"leader"'))
    await once(local.listen(path), 'listening')
    assert.equal((await client({ 'http-addr': `unix://${path}` }).status.leader()).value, 'leader')
    local.close()
    await once(local, 'close')
    await assert.rejects(
      client({ 'http-addr': `unix://${path}` }).status.leader(),
      mentioning('http://unix', `dial unix ${path}: connect: no such file or directory`),
    )
  })

  it('reports errors in the words of Consul, and missing features', async () => {
    const free = createServer()
    await once(free.listen(0, '127.0.0.1'), 'listening')
    const { port: closed } = free.address() as AddressInfo
    free.close()
    await once(free, 'close')
    await assert.rejects(
      client({ 'http-addr': `127.0.0.1:${closed}` }).status.leader(),
      mentioning(`http://127.0.0.1:${closed}`, `dial tcp 127.0.0.1:${closed}: connect: connection refused`),
    )
    for (const [given, environment] of [
      [{ 'http-addr': `https://127.0.0.1:${port}` }, {}],
      [{ 'http-addr': `127.0.0.1:${port}` }, { CONSUL_HTTP_SSL: 'true' }],
    ] as const) {
      await assert.rejects(client(given, environment).status.leader(), ({ message }: Error) => {
        assertMentions(message, 'http: server gave HTTP response to HTTPS client', 'http://')
        return matchSnapshot(message.replace(`:${port}`, ':PORT'))
      })
    }
    assert.throws(() => client({ 'http-addr': 'ftp://a' }), matchSnapshot)
    assert.throws(() => client({ 'http-addr': 'a b' }), matchSnapshot)
  })
})
