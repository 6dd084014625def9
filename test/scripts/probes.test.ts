/** The programs of the installer that need no agent, run as in their containers: from standard input. */

import assert from 'node:assert/strict'
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { createServer as createTlsServer } from 'node:tls'
import { certificateMaker } from '../../registry/src/daemon/certificate-maker.ts'
import { withoutRegistry, withRegistry } from '../../scripts/installer/host/daemon-json.ts'
import type { Probe, ProbeAnswer, ProbeArguments } from '../../scripts/installer/lib/probes.ts'
import { root } from '../architecture/source.ts'
import { freePort } from '../free-port.ts'

const source = readFileSync(join(root, 'scripts/host/probes.ts'), 'utf8')
const options = ['--no-warnings', '--input-type=module-typescript']

async function probe(...args: string[]): Promise<[number, string]> {
  const child = spawn(process.execPath, [...options, '-', ...args])
  child.stdin.end(source)
  const [output, errors, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
  return [code, `${output}${errors}`.trim()]
}

async function answerTo<P extends Probe>(name: P, args: ProbeArguments<P>): Promise<ProbeAnswer<P>> {
  const [status, output] = await probe(name, JSON.stringify(args))
  assert.equal(status, 0, output)
  return JSON.parse(output)
}

describe('scripts/host/probes.ts', () => {
  let socket: Socket
  let listener: ChildProcessWithoutNullStreams | undefined
  beforeEach(async () => {
    socket = createSocket('udp4').bind(0, '127.0.0.1')
    await once(socket, 'listening')
  })
  afterEach(() => {
    socket.close()
    listener?.kill()
  })

  it('tells a DNS server that answers from a silent server', async () => {
    const server = `127.0.0.1:${socket.address().port}`
    const name = 'host2.node.consul'
    assert.equal(await answerTo('dns-answers', { server, name, type: 'A', timeoutMs: 50, tries: 1 }), false)
    socket.on('message', (query, from) => {
      // The question without additional records, and one A record for 10.0.77.16.
      const question = query.subarray(12, query.indexOf(0, 12) + 5)
      const [header, record] = ['81800001000100000000', 'c00c000100010000000000040a004d10']
      const response = [query.subarray(0, 2), Buffer.from(header, 'hex'), question, Buffer.from(record, 'hex')]
      socket.send(response, from.port, from.address)
    })
    assert.equal(await answerTo('dns-answers', { server, name: '.', type: 'NS', timeoutMs: 5000, tries: 2 }), true)
    assert.deepEqual(await answerTo('resolve', { server, name, family: 4 }), ['10.0.77.16'])
  })

  it("reads this host's address and the leader's address from a member", async () => {
    const bodies: Record<string, string> = { '/address': '203.0.113.21\n', '/v1/status/leader': '"[fd77::16]:8300"' }
    const member = createHttpServer(({ url = '' }, response) => response.end(bodies[url])).unref()
    const port = await freePort()
    await once(member.listen(port, '127.0.0.1'), 'listening')
    const url = `http://127.0.0.1:${port}`
    assert.deepEqual(await answerTo('translated-address', { filesUrl: url, apiUrl: url }), {
      seen: '203.0.113.21',
      leader: 'fd77::16',
    })
    assert.deepEqual(await answerTo('seen-address', { url: `${url}/address` }), { ok: true, address: '203.0.113.21' })
    assert.equal((await answerTo('seen-address', { url })).ok, false)
    member.close()
  })

  it("tells a secured member by its certificate, and a member that refuses this host's address", async () => {
    const authority = await certificateMaker.newAuthority()
    const key = certificateMaker.newKey()
    const cert = await certificateMaker.issue(authority, {
      key,
      commonName: 'server.dc1.consul',
      dnsNames: [],
      addresses: ['127.0.0.1'],
      usages: ['server'],
      days: 1,
      now: Date.now(),
    })
    let status = 200
    const plain = createHttpServer((_, response) => response.writeHead(status).end()).unref()
    const secured = createTlsServer({ key, cert }).unref()
    const httpPort = await freePort()
    await once(plain.listen(httpPort, '127.0.0.1'), 'listening')
    const httpsPort = await freePort()
    const admission = () => answerTo('admission', { address: '127.0.0.1', httpPort, httpsPort })
    assert.equal(await admission(), 'no-obstacle')
    status = 403
    assert.equal(await admission(), 'refuses-source')
    await once(secured.listen(httpsPort, '127.0.0.1'), 'listening')
    assert.equal(await admission(), 'needs-token')
    plain.close()
    secured.close()
  })

  it('reaches the ports of its own listener, and names a port that does not answer', async () => {
    const taken = socket.address().port
    const port = await freePort()
    const server = createServer().listen(port, '127.0.0.1')
    await once(server, 'listening')
    const [status, error] = await probe('listen', '127.0.0.1', `${port}/tcp`)
    assert.deepEqual([status, error.includes('EADDRINUSE')], [20, true])
    await once(server.close(), 'close')

    listener = spawn(process.execPath, [
      ...options,
      '-e',
      source,
      '--',
      '-',
      'listen',
      '127.0.0.1',
      `${port}/tcp`,
      `${port}/udp`,
    ])
    assert.equal(String(await once(listener.stdout, 'data')), 'listens\n')
    const targets = [`${port}/tcp`, `${port}/udp`, `${taken}/udp`].map((each) => `127.0.0.1/${each}`)
    assert.deepEqual(await probe('closed-ports', ...targets), [0, targets[2]])
  })
})

describe('scripts/installer/host/daemon-json.ts', () => {
  const [registry, host] = ['172.17.0.1', ['10.0.0.1', '10.0.0.2', '10.0.0.3']]

  it('puts the registry before the servers of the file, or else before two servers of the host', () => {
    assert.deepEqual(withRegistry('', registry, '', host), { dns: [registry, '10.0.0.1', '10.0.0.2'] })
    const file = `\ufeff{"mtu": 1400, "dns": ["10.0.0.3", "${registry}"]}`
    assert.deepEqual(withRegistry(file, registry, '', host), { mtu: 1400, dns: [registry, '10.0.0.3'] })
  })

  it('refuses to replace servers that the registry would not ask', () => {
    const file = '{"dns": ["10.1.1.1"]}'
    assert.throws(() => withRegistry(file, registry, '', host), /RECURSOR=10\.1\.1\.1/)
    assert.deepEqual(withRegistry(file, registry, '10.1.1.1', host), { dns: [registry, '10.1.1.1'] })
  })

  it('refuses a file of another shape', () => {
    for (const file of ['[]', 'null', '{"dns": "10.1.1.1"}', '{']) {
      assert.throws(() => withRegistry(file, registry, '', host), SyntaxError)
    }
  })

  for (const [title, backup, dns, expected] of [
    ['the fallback servers that it has added', '{}', host.slice(0, 2), {}],
    [
      'no server that was there before',
      JSON.stringify({ dns: host.slice(0, 2) }),
      host.slice(0, 2),
      { dns: host.slice(0, 2) },
    ],
    ['no server of a list that the user has changed', '{}', ['10.0.0.1', '9.9.9.9'], { dns: ['10.0.0.1', '9.9.9.9'] }],
    ['a list that would be empty', '{"dns":["10.1.1.1"]}', [], {}],
  ] as const) {
    it(`removes the registry, and ${title}`, () => {
      const file = JSON.stringify({ dns: [registry, ...dns], mtu: 1400 })
      assert.deepEqual(withoutRegistry(file, backup, registry, host), { ...expected, mtu: 1400 })
    })
  }
})
