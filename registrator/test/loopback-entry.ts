/**
 * An entry host on loopback: a real agent, Traefik with the installer's flags and routes, Pebble, and the sidecar's servers.
 * The sidecar's parts run in this process, on a clock that the test can advance.
 */
import { execFileSync } from 'node:child_process'
import type { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingHttpHeaders, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { TLSSocket } from 'node:tls'
import { connect } from 'registry/connect'
import type { Millis } from 'registry/model'
import type { Condition } from 'registry/notice-debouncer'
import { Cluster, Process } from '../../registry/test/processes/cluster.ts'
import { flagsOf } from '../../scripts/installer/join/traefik.ts'
import { freePort } from '../../test/free-port.ts'
import { until } from '../../test/until.ts'
import type { NameNetwork } from '../src/entry/certificates/name-target.ts'
import { placeholderProvider, providerPort } from '../src/entry/certificates/placeholder-provider.ts'
import { challengeRelay, relayPort } from '../src/entry/challenge-relay.ts'
import { DeployedSites } from '../src/entry/deployed-sites.ts'
import { fallbackPages, fallbackPort } from '../src/entry/fallback-pages.ts'
import { ProxyHealth, requestProxy } from '../src/entry/proxy-request.ts'
import { rejectedRouters } from '../src/entry/rejected-routers.ts'
import { withBlockingRouters } from '../src/services/blocking-routers.ts'
import { withAddressTag } from '../src/services/traefik-labels.ts'

interface Page {
  status: number | undefined
  headers: IncomingHttpHeaders
  body: string
  certificate: X509Certificate | undefined
}

const root = `${import.meta.dirname}/../..`
export const loopback = '127.0.0.1'
const apiPath = '/secret'
const portNames = ['http', 'https', 'ownChallenges', 'acme', 'acmeManagement', 'dns', 'dnsManagement'] as const

export class LoopbackEntry {
  /** Traefik and the sidecar use the agent of host1. */
  readonly cluster = new Cluster(2)
  readonly client = connect({ timeout: 5_000 }, { CONSUL_HTTP_ADDR: `${this.cluster.host(1).address}:8500` })
  readonly clock = (): Millis => performance.now() + this.#skippedTime
  readonly sites = new DeployedSites(this.client, this.clock)
  readonly ports = {} as Record<(typeof portNames)[number], number>
  readonly #processes: Process[] = []
  readonly #servers: Server[] = []
  /** How often the sidecar has looked for the zone of each name. */
  readonly lookups = new Map<string, number>()
  /** The sidecar's log, which has a line for each retry. */
  readonly log: string[] = []
  #skippedTime: Millis = 0
  #traefik: Process | undefined
  #provider: Server | undefined

  async start(): Promise<void> {
    for (const name of portNames) this.ports[name] = await freePort()
    await this.cluster.begin()
    await this.#startPebble()
    await this.#startTraefik()
  }

  async stop(): Promise<void> {
    for (const server of this.#servers) server.close().closeAllConnections()
    await Promise.all(this.#processes.map((each) => each.killNow()))
    await this.cluster.end()
  }

  advance(time: Millis): void {
    this.#skippedTime += time
  }

  /** Registers a container with one router. Its page is its ID. `labels` belong to that router, and `tags` are complete. */
  async run(
    id: string,
    rule: string,
    { labels = [], tags = [], respond }: { labels?: string[]; tags?: string[]; respond?: RequestListener } = {},
  ): Promise<void> {
    const [Name = ''] = id.split('-')
    const Port = await this.listen(createServer(respond ?? ((_, response) => response.end(id))))
    const routerTags = [`rule=${rule}`, ...labels].map((label) => `traefik.http.routers.${Name}.${label}`)
    const Tags = withAddressTag(
      withBlockingRouters(['traefik.enable=true', ...routerTags, ...tags]),
      `${loopback}:${Port}`,
    )
    const Check = { TTL: '1h', Status: 'passing' } as const
    await this.client.agent.registerService({ ID: id, Name, Address: loopback, Port, Tags, Check })
  }

  async visit(site: string, path = '/'): Promise<Page> {
    const target = { host: loopback, port: this.ports.https, isHttps: true }
    const response = await requestProxy({ ...target, site, path, timeout: 30_000 })
    const certificate = (response.socket as TLSSocket).getPeerX509Certificate()
    return { status: response.statusCode, headers: response.headers, body: await text(response), certificate }
  }

  untilStatus(status: number, site: string, path = '/'): Promise<Page> {
    return until(`${site}${path} responds with status ${status}`, async () => {
      const page = await this.visit(site, path)
      return page.status === status ? page : undefined
    })
  }

  rejectedRouters(): Promise<Condition[]> {
    const api = { host: loopback, port: this.ports.http, basePath: apiPath, resolvers: ['letsencrypt'], hasHttps: true }
    return rejectedRouters(this.client, api)
  }

  async hasCertificate(site: string): Promise<boolean> {
    return (await this.visit(site)).certificate?.issuer.includes('Pebble') === true
  }

  async addRecord(host: string, address = loopback): Promise<void> {
    const body = JSON.stringify({ host, addresses: [address] })
    await fetch(`http://${loopback}:${this.ports.dnsManagement}/add-a`, { method: 'POST', body })
  }

  /** The number of orders with this name that Pebble has refused. */
  failedOrders(site: string): number {
    const lines = this.#traefik?.output.split('\n') ?? []
    return lines.filter((line) => line.includes('Unable to obtain ACME certificate') && line.includes(`"${site}"`))
      .length
  }

  /** Replaces Traefik's HTTP provider, by default as a restart of the sidecar does. @returns the port */
  startProvider(provider = this.#newProvider()): Promise<number> {
    const port = (this.#provider?.address() as AddressInfo | undefined)?.port
    this.#provider?.close().closeAllConnections()
    this.#provider = provider
    return this.listen(provider, port)
  }

  #newProvider(): Server {
    return placeholderProvider({
      client: this.client,
      clock: this.clock,
      log: (_, message) => void this.log.push(message),
      proxy: { host: loopback, port: this.ports.https },
      network: this.#network(),
    })
  }

  /** Each zone has Pebble's DNS server. The host's resolver knows only that server, as if it had cached every site as missing. */
  #network(): NameNetwork {
    return {
      nameServersOf: async (zone) => {
        this.lookups.set(zone, (this.lookups.get(zone) ?? 0) + 1)
        return zone.split('.').length === 2 ? ['ns.test'] : []
      },
      addressesOf: async (name) => (name === 'ns.test' ? [loopback] : []),
      dnsPort: this.ports.dns,
      httpPort: this.ports.http,
    }
  }

  /** @returns the port */
  async listen(server: Server, port = 0): Promise<number> {
    this.#servers.push(server)
    await once(server.listen(port, loopback), 'listening')
    return (server.address() as AddressInfo).port
  }

  #spawn(program: string, args: string[], environment: Record<string, string> = {}): Process {
    const started = new Process(args, program, environment, this.cluster.folder)
    this.#processes.push(started)
    return started
  }

  async #startPebble(): Promise<void> {
    const { ports, cluster } = this
    execFileSync('bash', ['-c', 'source scripts/tools/debian.sh && debian_need yes pebble:pebble openssl:openssl'], {
      cwd: root,
    })
    const subject = ['-subj', '/CN=acme', '-addext', `subjectAltName=IP:${loopback}`]
    const request = [
      'req',
      '-x509',
      '-newkey',
      'rsa:2048',
      '-nodes',
      ...subject,
      '-keyout',
      'acme.key',
      '-out',
      'acme.pem',
    ]
    execFileSync('openssl', request, { cwd: cluster.folder, stdio: 'ignore' })
    const pebble = {
      listenAddress: `${loopback}:${ports.acme}`,
      managementListenAddress: `${loopback}:${ports.acmeManagement}`,
      httpPort: ports.http,
      tlsPort: ports.https,
      certificate: 'acme.pem',
      privateKey: 'acme.key',
    }
    writeFileSync(`${cluster.folder}/pebble.json`, JSON.stringify({ pebble }))
    const dns = `${loopback}:${ports.dns}`
    const unused = ['-http01', '-https01', '-tlsalpn01', '-defaultIPv4', '-defaultIPv6'].flatMap((flag) => [flag, ''])
    this.#spawn('pebble-challtestsrv', ['-dns01', dns, '-management', `${loopback}:${ports.dnsManagement}`, ...unused])
    const environment = { PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '0', PEBBLE_AUTHZREUSE: '0' }
    await this.#spawn('pebble', ['-config', 'pebble.json', '-dnsserver', dns], environment).showsLine('Listening on')
    await until('the DNS server responds', () => this.addRecord('ready.test').then(() => true))
  }

  async #startTraefik(): Promise<void> {
    const { ports, cluster } = this
    const proxy = { host: loopback, port: ports.http }
    const replacements = {
      [`rollcall-entry:${relayPort}`]: `${loopback}:${await this.listen(challengeRelay(() => [proxy]))}`,
      [`rollcall-entry.rollcall-proxy.:${fallbackPort}`]: `${loopback}:${await this.listen(fallbackPages(this.sites))}`,
      [`rollcall-entry.rollcall-proxy.:${providerPort}`]: `${loopback}:${await this.startProvider()}`,
      '127.0.0.1:8099': `${loopback}:${ports.ownChallenges}`,
      '=:80': `=${loopback}:${ports.http}`,
      '=:443': `=${loopback}:${ports.https}`,
      '=/rollcall-routes.yml': '=routes.yml',
      '=/acme/': '=',
    }
    const onLoopback = (original: string): string =>
      Object.entries(replacements).reduce((result, [from, to]) => result.replaceAll(from, to), original)
    writeFileSync(
      `${cluster.folder}/routes.yml`,
      onLoopback(readFileSync(`${root}/compose/traefik-routes.yml`, 'utf8')),
    )
    const entry = { email: 'you@example.com', acmeServer: `https://${loopback}:${ports.acme}/dir`, dnsProvider: '' }
    // The default keys take many seconds on a busy machine.
    const options =
      '--global.checknewversion=false --log.nocolor=true --certificatesresolvers.letsencrypt.acme.keytype=EC256'
    const flags = flagsOf({ setting: () => options }, entry, `${cluster.host(1).address}:8500`, apiPath).map(onLoopback)
    const program = execFileSync(`${root}/scripts/tools/peer-traefik.sh`, { encoding: 'utf8' }).trim()
    this.#traefik = this.#spawn(program, flags, {
      ENTRY_API_PATH: apiPath,
      ENTRY_HTTPS: 'yes',
      ENTRY_WEBSECURE: 'yes',
      LEGO_CA_CERTIFICATES: 'acme.pem',
    })
    const health = new ProxyHealth(proxy)
    await until('Traefik responds', () => health.check())
  }
}
