/** The program as its user starts it, against a registry and a DNS server on this machine. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type ServerType, serve } from '@hono/node-server'
import packet from 'dns-packet'
import { Client } from 'registry/client'
import {
  createCertificateAuthority,
  issueCertificate,
  newPrivateKey,
} from '../../registry/src/certificates/certificate-authority.ts'
import { AgentDouble } from '../../test/double/agent.ts'
import { assertMentions } from '../../test/mentions.ts'
import { until } from '../../test/until.ts'

const program = fileURLToPath(new URL('../src/main.ts', import.meta.url))
const nothing = 'There are no distributed applications registered in Consul'
const found = [
  'Application distributed_app with element server1 on port 2001 found on node host1 (10.0.77.22).',
  'We can also resolve DNS - distributed_app resolves to 10.0.77.22.',
]

describe('the client as a process', () => {
  const agent = new AgentDouble()
  const client = new Client({ base: 'http://agent', fetch: agent.fetch })
  let server: ServerType | undefined
  let port = 0
  let dns: Socket
  let child: ChildProcess
  let output = ''

  const listen = async () => {
    server = serve({ fetch: agent.app.fetch, port, hostname: '127.0.0.1' })
    await new Promise<void>((resolve) => server?.once('listening', resolve))
    port = (server.address() as { port: number }).port
  }
  const goAway = () =>
    new Promise<unknown>((resolve) => {
      server?.close(resolve)
      ;(server as { closeAllConnections?: () => void }).closeAllConnections?.()
    })
  const start = (...more: string[]) => startAt(['--registry', `http://127.0.0.1:${port}`], more)
  const startAt = (registry: string[], more: string[], environment: Record<string, string> = {}) => {
    output = ''
    const where = [...registry, '--dns', `127.0.0.1:${dns.address().port}`]
    child = spawn(process.execPath, [program, ...where, ...more], { env: { ...process.env, ...environment } })
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        output += text
      })
    }
    return new Promise<number | null>((resolve) => child.on('close', resolve))
  }
  /** Waits for a line with this text in the output from now on. */
  const saysNow = async (line: string) => {
    const from = output.length
    await until(line, () =>
      output
        .slice(from)
        .split('\n')
        .some((one) => one.includes(line)),
    )
  }
  const register = () => client.agent.registerService({ ID: 'server1', Name: 'distributed_app', Port: 2001 })

  before(async () => {
    dns = createSocket('udp4')
    dns.on('message', (bytes, from) => {
      const query = packet.decode(bytes)
      const name = query.questions?.[0]?.name ?? ''
      const known = name === 'distributed_app.service.consul' && 'server1' in agent.services
      const type = agent.address.includes(':') ? 'AAAA' : 'A'
      dns.send(
        packet.encode({
          type: 'response',
          id: query.id ?? 0,
          flags: packet.RECURSION_AVAILABLE | (known ? 0 : 3),
          questions: query.questions ?? [],
          answers: known && query.questions?.[0]?.type === type ? [{ type, name, ttl: 0, data: agent.address }] : [],
        }),
        from.port,
        from.address,
      )
    })
    await new Promise<void>((resolve) => dns.bind(0, '127.0.0.1', resolve))
    await listen()
  })
  beforeEach(() => agent.loseState())
  after(async () => {
    child.kill('SIGKILL')
    dns.close()
    await goAway()
  })

  it('--once prints one report and ends', async () => {
    assert.equal(await start('--once'), 0)
    assert.equal(output, `${nothing}\n`)
    await register()
    assert.equal(await start('--once'), 0)
    assert.equal(output, `${found.join('\n')}\n`)
  })

  it('does not find an instance that fails its check', async () => {
    await register()
    await client.agent.registerService({ ID: 'server2', Name: 'distributed_app', Port: 2002, Check: { TTL: '10s' } })
    await start('--once')
    const leftOut = 'Leaving out server2 on node host1 (10.0.77.22): it is registered, but not healthy.'
    assert.equal(output, `${[...found, leftOut].join('\n')}\n`)
    await start('--once', '--json')
    const { instances, unhealthy } = JSON.parse(output)
    assert.deepEqual([instances.length, unhealthy[0].id], [1, 'server2'])
  })

  it('finds an application on a host with IPv6 alone', async () => {
    const { address } = agent
    agent.address = 'fd77::22'
    try {
      await register()
      assert.equal(await start('--once'), 0)
      assert.equal(output, `${found.join('\n').replaceAll(address, 'fd77::22')}\n`)
    } finally {
      agent.address = address
    }
  })

  it('--json prints the same as one object', async () => {
    await register()
    await start('--once', '--json')
    assert.deepEqual(JSON.parse(output), {
      service: 'distributed_app',
      instances: [{ node: 'host1', address: '10.0.77.22', id: 'server1', port: 2001 }],
      addresses: ['10.0.77.22'],
    })
  })

  it('follows what is registered, and a registry that goes and comes back', async () => {
    const ended = start('--interval', '50ms')
    await saysNow(nothing)
    await register()
    await saysNow(found[0] as string)
    await goAway()
    await saysNow(`http://127.0.0.1:${port}`)
    await listen()
    await saysNow(found[0] as string)
    await client.agent.deregisterService('server1')
    await saysNow(nothing)
    child.kill('SIGTERM')
    assert.equal(await ended, 0)
  })

  it('--changes prints each report once, under its time', async () => {
    const ended = start('--changes', '--interval', '10ms')
    await saysNow(nothing)
    let queries = 0
    const count = () => queries++
    dns.on('message', count)
    await until('further reports are made', () => queries > 6)
    dns.off('message', count)
    assert.match(output, new RegExp(`^\\n\\d\\d:\\d\\d:\\d\\d UTC\\n${nothing}\\n$`))
    await register()
    await until('the instance is reported', () => output.includes(found.join('\n')))
    child.kill('SIGTERM')
    assert.equal(await ended, 0)
  })

  it('--once ends with 1 when the registry cannot be reached', async () => {
    await goAway()
    try {
      assert.equal(await start('--once'), 1)
      assertMentions(output, `http://127.0.0.1:${port}`, 'connection refused')
    } finally {
      await listen()
    }
  })

  it('asks over TLS with the variables of the commands, and goes on when certificates and token are renewed', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-client-'))
    const [caFile, tokenFile] = [join(folder, 'ca.pem'), join(folder, 'token')]
    /** A new authority, and a certificate of it for the server. */
    const renew = async (token: string) => {
      const now = Date.now()
      const authority = await createCertificateAuthority({ days: 1, now })
      const key = newPrivateKey()
      const names = { commonName: 'a', dnsNames: ['a'], addresses: ['127.0.0.1'] }
      const cert = await issueCertificate(authority, { key, ...names, usages: ['server'], days: 1, now })
      writeFileSync(caFile, authority.certificate)
      writeFileSync(tokenFile, token)
      return { key, cert }
    }
    const tokens = new Set<unknown>()
    const secure = createServer(await renew('one'), (request, response) => {
      tokens.add(request.headers['x-consul-token'])
      response.end('[]')
    })
    await once(secure.listen(0, '127.0.0.1'), 'listening')
    const environment = {
      CONSUL_HTTP_ADDR: `https://127.0.0.1:${(secure.address() as AddressInfo).port}`,
      CONSUL_CACERT: caFile,
      CONSUL_HTTP_TOKEN_FILE: tokenFile,
    }
    const ended = startAt([], ['--interval', '50ms'], environment)
    await saysNow(nothing)
    secure.setSecureContext(await renew('two'))
    await until('the new token', () => tokens.has('two'))
    await saysNow(nothing)
    child.kill('SIGTERM')
    await ended
    secure.close()
    rmSync(folder, { recursive: true })
    assert.equal(await startAt([], ['--once'], environment), 1)
    assertMentions(output, /^distributed_client: .*\n$/, tokenFile)
  })

  it('ends when nobody reads it any more', async () => {
    await register()
    const ended = start('--interval', '10ms')
    await saysNow(found[0] as string)
    child.stdout?.destroy()
    child.stderr?.destroy()
    assert.equal(await ended, 0)
  })

  it('says every mistake in its options at once', async () => {
    assert.equal(await start('--interval', '-1s', 'word'), 1)
    assertMentions(output, /^distributed_client: /, '--interval', /\bword\b/)
  })
})
