/** Real DNS, HTTP and HTTPS servers on loopback, which stand for any address. No lookup and no connection leaves this machine. */
import { once } from 'node:events'
import http, { type RequestListener } from 'node:http'
import https from 'node:https'
import net, { type AddressInfo, type Server, Socket } from 'node:net'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import dns2 from 'dns2'
import {
  createCertificateAuthority,
  issueCertificate,
  newPrivateKey,
} from '../../registry/src/certificates/certificate-authority.ts'
import { systemNetwork } from '../deploy/src/cli/sites/system-network.ts'
import type { VisitorNetwork } from '../deploy/src/engine/visitor-network.ts'

const day = 86_400_000
const longAgo = Date.now() - 100 * day
const [publicAuthority, privateAuthority] = await Promise.all(
  [1, 2].map(() => createCertificateAuthority({ days: 1000, now: longAgo })),
)

export type CertificateKind = 'valid' | 'default' | 'placeholder' | 'other-name' | 'expired' | 'untrusted'
const commonNames: Partial<Record<CertificateKind, string>> = {
  default: 'TRAEFIK DEFAULT CERT',
  placeholder: 'No certificate yet',
}

export async function credentials(kind: CertificateKind, name: string): Promise<https.ServerOptions> {
  const key = newPrivateKey()
  const cert = await issueCertificate(
    (['default', 'placeholder', 'untrusted'].includes(kind) ? privateAuthority : publicAuthority)!,
    {
      key,
      commonName: commonNames[kind] ?? 'server',
      dnsNames: [['default', 'other-name'].includes(kind) ? 'other.test' : name],
      addresses: [],
      usages: ['server'],
      days: 10,
      now: kind === 'expired' ? longAgo : Date.now(),
    },
  )
  return { key, cert }
}

export const answer =
  (status: number, body = ''): RequestListener =>
  (_, response) =>
    response.writeHead(status, { 'content-length': body.length }).end(body)

export const redirect =
  (location: string): RequestListener =>
  (_, response) =>
    response.writeHead(308, { location }).end()

export class InternetDouble {
  /** The addresses of each name. */
  readonly records: Record<string, string[]> = {}
  /** The types of the queries that the DNS server ignores. */
  ignoredQueries: ('A' | 'AAAA')[] = []
  /** Each name that was looked up, and each ADDRESS:PORT that was dialled. */
  readonly traffic = new Set<string>()
  /** Any other port refuses the connection. */
  readonly ports = new Map<string, Server | 'silent' | 'unroutable'>()
  environment: NodeJS.ProcessEnv = {}
  /** A test in which something hangs shortens these limits. */
  timeout = 60_000
  lookupTimeout = 60_000
  readonly #servers: Server[] = []
  readonly #sockets: Socket[] = []
  readonly #authorities = getCACertificates()
  readonly #dns = dns2.createUDPServer((request, send) => {
    const { name, type } = request.questions[0]!
    this.traffic.add(name)
    const family = type === dns2.Packet.TYPE.A ? 4 : 6
    if (this.ignoredQueries.includes(family === 4 ? 'A' : 'AAAA')) return
    const response = dns2.Packet.createResponseFromRequest(request)
    if (!this.records[name]) response.header.rcode = 3
    for (const address of this.records[name]?.filter((each) => net.isIP(each) === family) ?? [])
      response.answers.push({ name, type, class: dns2.Packet.CLASS.IN, ttl: 60, address } as never)
    send(response)
  })

  async start(): Promise<this> {
    setDefaultCACertificates([publicAuthority!.certificate])
    await this.#dns.listen(0, '127.0.0.1')
    return this
  }

  get dnsServer(): string {
    return `127.0.0.1:${this.#dns.address().port}`
  }

  network(hostsFile = '/dev/null'): VisitorNetwork {
    const { lookupTimeout, timeout } = this
    return {
      ...systemNetwork(this.environment, { dnsServers: [this.dnsServer], lookupTimeout, hostsFile }),
      connect: (address, port) => this.#connect(`${address}:${port}`),
      timeout,
    }
  }

  async listen(address: string, port: number, server: Server): Promise<void> {
    this.ports.set(`${address}:${port}`, server)
    this.#servers.push(server)
    server.on('connection', (socket) => this.#sockets.push(socket.on('error', () => {})))
    await once(server.listen(0, '127.0.0.1'), 'listening')
  }

  /** Serves HTTPS, and redirects HTTP there. */
  async serve(address: string, options: https.ServerOptions, listener: RequestListener): Promise<void> {
    await this.listen(address, 443, https.createServer(options, listener))
    const toHttps: RequestListener = (request, response) =>
      redirect(`https://${request.headers.host}${request.url}`)(request, response)
    await this.listen(address, 80, http.createServer(toHttps))
  }

  close(): void {
    setDefaultCACertificates(this.#authorities)
    this.#dns.close()
    for (const socket of this.#sockets) socket.destroy()
    for (const server of this.#servers) server.close()
  }

  #connect(target: string): Socket {
    this.traffic.add(target)
    const server = this.ports.get(target)
    if (typeof server === 'object') return net.connect((server.address() as AddressInfo).port, '127.0.0.1')
    const socket = new Socket()
    const code = server === 'unroutable' ? 'ENETUNREACH' : 'ECONNREFUSED'
    if (server !== 'silent') setImmediate(() => socket.destroy(Object.assign(new Error(code), { code })))
    return socket
  }
}
