/**
 * A program for `node-dialer.test.ts`: asks servers with these certificates, and prints what the checks say, as JSON. On its own
 * because Node reads once per process which CAs there are.
 */
import { readFileSync } from 'node:fs'
import { createSecureServer, createServer } from 'node:http2'
import { createServer as createHttpsServer } from 'node:https'
import type { AddressInfo, Server } from 'node:net'
import { join } from 'node:path'
import { createSecureContext, type TlsOptions } from 'node:tls'
import type { ProbeRequest } from '../../src/io/io.ts'
import { Dialer } from '../../src/io/node-dialer.ts'
import { probe } from '../../src/io/node-probe.ts'
import { ProcessRunner } from '../../src/io/node-process-runner.ts'

const read = (name: string) => readFileSync(join(import.meta.dirname, name))
const key = read('server-key.pem')
const usual: TlsOptions = { key, cert: read('server.pem') }
const named: TlsOptions = { key, cert: read('web.example.pem') }
/** A server that answers only clients that ask for its site. */
const site: TlsOptions = {
  SNICallback: (name, done) =>
    name === 'web.example' ? done(null, createSecureContext(named)) : done(new Error(`no site ${name}`)),
}
const old: TlsOptions = { ...usual, minVersion: 'TLSv1', maxVersion: 'TLSv1', ciphers: 'DEFAULT@SECLEVEL=0' }

async function portOf(server: Pick<Server, 'listen' | 'address'>): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return (server.address() as AddressInfo).port
}
const https = (options: TlsOptions) => portOf(createHttpsServer(options, (_request, response) => response.end('fine')))

const dialer = new Dialer()
const outcomes: Record<string, string> = {}
async function ask(what: string, request: ProbeRequest): Promise<void> {
  const { status, output } = await probe(request, new ProcessRunner(), dialer)
  outcomes[what] = `${status}: ${output.replaceAll(/:\d{4,5}\b/g, ':PORT')}`
}

const shared = { timeout: 10_000, tlsSkipVerify: false }
const http = { kind: 'http', method: '', headers: {}, body: '', outputMax: 100, ...shared } as const
const [usualPort, namedPort, oldPort] = [await https(usual), await https(named), await https(old)]
const [plainPing, securePing] = [await portOf(createServer()), await portOf(createSecureServer(named))]
await ask('http', { ...http, url: `https://localhost:${usualPort}/` })
await ask('http by address', { ...http, url: `https://127.0.0.1:${usualPort}/` })
await ask('http, old TLS', { ...http, url: `https://127.0.0.1:${oldPort}/` })
await ask('http, another name', { ...http, url: `https://127.0.0.1:${namedPort}/` })
await ask('http, any name', { ...http, url: `https://127.0.0.1:${namedPort}/`, tlsSkipVerify: true })
await ask('http, its name', { ...http, url: `https://127.0.0.1:${namedPort}/`, tlsServerName: 'web.example' })
await ask('http, its name as Host', {
  ...http,
  url: `https://127.0.0.1:${namedPort}/`,
  headers: { Host: ['web.example'] },
})
await ask('http, its site as Host', {
  ...http,
  url: `https://host1.localhost:${await https(site)}/`,
  headers: { Host: ['web.example'] },
})
const tcp = { kind: 'tcp', tls: true, ...shared } as const
await ask('tcp', { ...tcp, target: `127.0.0.1:${usualPort}` })
await ask('tcp, another name', { ...tcp, target: `127.0.0.1:${namedPort}` })
await ask('tcp without TLS there', { ...tcp, target: `127.0.0.1:${plainPing}`, timeout: 500 })
await ask('ping', { ...tcp, target: `127.0.0.1:${securePing}`, http2: true, tlsServerName: 'web.example' })
await ask('ping, another name', { ...tcp, target: `127.0.0.1:${securePing}`, http2: true })
await ask('ping without TLS', { ...tcp, target: `127.0.0.1:${plainPing}`, http2: true, tls: false })
await ask('ping of HTTP/1', { ...tcp, target: `127.0.0.1:${usualPort}`, http2: true })
await ask('grpc', {
  kind: 'grpc',
  target: `127.0.0.1:${securePing}`,
  tls: true,
  ...shared,
  tlsServerName: 'other.example',
})
console.log(JSON.stringify(outcomes))
process.exit(0)
