/** Three entry hosts with a floating address, and the site blog.example.com: Traefik, an unmodified nginx, and a replicated application. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { ProxiedSite, program } from '../deploy/proxied-site.ts'
import { addresses, type CommandResult, type EngineKind, type HostName, names, root, until } from '../hosts.ts'
import { PrivateHosts } from '../private-hosts.ts'
import { behindSwitch, buildEntryImage, importTraefik, Pebble } from '../traefik.ts'
import type { Visit } from './visitor.ts'

export const floatingAddress = '10.0.77.50'
export const siteName = 'blog.example.com'

/** Finishes its requests when it stops, as a production server does. */
const application = program(`const server = http.createServer((_, response) => response.end(os.hostname())).listen(8000)
process.on('SIGTERM', () => server.close(() => process.exit()))`)

export const nginxConfiguration = `daemon off; pid /nginx.pid; error_log stderr warn; events { worker_connections 1024; }
http { access_log off; server { listen 80; location / { proxy_pass http://web:8000; } } }`

/** The hosts share this machine's files. */
export const mountOwnOpt = 'mkdir -p /var/local/opt && mount --bind /var/local/opt /opt'
const newMember = 'host4'

export class EntryCluster extends DeployCluster {
  readonly pebble: Pebble
  readonly blog = new Project(this, 'blog')
  #replacedHost: HostName | undefined

  constructor(purpose: string, engine?: EngineKind) {
    super(new PrivateHosts(purpose, engine))
    this.pebble = new Pebble(this.hosts)
  }

  /** Starts the ACME server, and hosts that have the images and belong to no cluster. */
  async prepare(): Promise<void> {
    const { hosts } = this
    await this.startHosts()
    importTraefik(hosts, names)
    buildEntryImage(hosts)
    ProxiedSite.importNginx(this)
    await this.pebble.start(floatingAddress)
    for (const host of ['host2', 'host3'] as const) this.writeBootScript(host, mountOwnOpt)
    this.writeBootScript('host1', '')
  }

  /** Sets up all hosts with one command. @returns its output */
  async join(): Promise<string> {
    const { network } = this
    await this.prepare()
    const options = `--secure --network --with traefik --https you@example.com --floating-ip ${floatingAddress}`
    const output = await this.type(
      `${this.pebble.variables} ${network.script('host1', 'join.sh')} ${options} root@host2 root@host3 2>&1`,
    )
    network.managementToken = /Management token.*: (\S+)/.exec(output)?.[1] ?? assert.fail(output)
    await this.type('docker rollcall connect')
    return output
  }

  async deployBlog(): Promise<void> {
    const nginx = {
      ...{ image: 'nginx', command: ['nginx', '-c', '/nginx.conf'], stop_signal: 'SIGQUIT', restart: 'unless-stopped' },
      ...{ expose: ['80'], volumes: ['./nginx.conf:/nginx.conf:ro'], depends_on: ['web'], deploy: { mode: 'global' } },
      labels: ['traefik.enable=true', `traefik.http.routers.blog.rule=Host(\`${siteName}\`)`],
    }
    this.blog.write('nginx.conf', nginxConfiguration)
    this.blog.write('compose.yml', {
      services: { nginx, web: { ...application, restart: 'unless-stopped', deploy: { replicas: 3 } } },
    })
    await this.blog.compose('up -d')
    await this.untilServing()
  }

  /**
   * Replaces a host that is off, with `abandon` and the scripts. The new member has an empty disk and a new name, and takes the old
   * host's place in scripts/hosts.sh. @returns the output of `abandon`
   */
  async replace(host: HostName): Promise<string> {
    const { hosts, network } = this
    const variables = `CONSUL_HTTP_TOKEN=${network.managementToken} ${this.pebble.variables}`
    const output = await this.type(`docker rollcall abandon --yes --restore ${host} 2>&1`)
    await this.type(`${variables} ${this.script('host1', `leave.sh --yes ${host}`)}`)
    rmSync(hosts.disk(host), { recursive: true })
    this.boot(host)
    this.writeBootScript(host, `${mountOwnOpt} && hostname ${newMember}`)
    this.#replacedHost = host
    await this.type(`docker save traefik:v3 | ssh ${host} docker load`)
    await this.type(
      `${variables} ${this.script('host1', `join.sh --floating-ip ${floatingAddress} root@${addresses[host]}`)}`,
    )
    await this.untilRecovered()
    return output
  }

  /** The name that scripts/hosts.sh has for a member. */
  hostOf(member: string): HostName {
    return (member === newMember ? this.#replacedHost : member) as HostName
  }

  /** A host that has power and its cable. */
  connectedHost(): HostName {
    return /^(\S+) \S+ running /m.exec(this.hosts.hosts('status'))?.[1] as HostName
  }

  /** The command for a script on that host. */
  script(host: HostName, words: string): string {
    return host === 'host1' ? this.network.script(host, words) : `/opt/rollcall/scripts/${words}`
  }

  /** Whether the site responds at this address, with a valid certificate. */
  serves(address = floatingAddress): boolean {
    return this.visit('/', address).code === 0
  }

  visit(path: string, address = floatingAddress): CommandResult {
    const curl = ['curl', '-fsS', '--noproxy', '*', '--max-time', '5', '--cacert', this.pebble.rootFile]
    return behindSwitch(this.hosts, ...curl, '--resolve', `${siteName}:443:${address}`, `https://${siteName}${path}`)
  }

  certificateOn(host: HostName): string {
    const { stdout } = behindSwitch(
      this.hosts,
      'openssl',
      's_client',
      '-connect',
      `${addresses[host]}:443`,
      '-servername',
      siteName,
    )
    return new X509Certificate(stdout).serialNumber
  }

  holders(among: readonly HostName[] = names): HostName[] {
    return among.filter((host) => this.hosts.type(host, `ip -oneline address show to ${floatingAddress}`) !== '')
  }

  /** Stops keepalived on the other running hosts for a moment. */
  async moveAddressTo(host: HostName, running: readonly HostName[] = names): Promise<void> {
    if (`${this.holders(running)}` === host) return
    const others = running.filter((each) => each !== host)
    for (const each of others) this.hosts.type(each, 'docker stop rollcall-floating-ip')
    await until(`${host} holds the address`, () => `${this.holders(running)}` === host)
    for (const each of others) this.hosts.type(each, 'docker start rollcall-floating-ip')
  }

  /** Waits until every proxy serves the site and stands by for the address. */
  async untilProxiesReady(): Promise<void> {
    await until('every proxy serves the site', () =>
      [floatingAddress, ...Object.values(addresses)].every((each) => this.serves(each)),
    )
    await until('every proxy stands by', () =>
      names.every((host) => this.hosts.type(host, 'docker top rollcall-floating-ip').includes('keepalived')),
    )
  }

  /** Waits until the proxies are ready, and status finds no problem. */
  async untilServing(): Promise<void> {
    await this.untilProxiesReady()
    await until('the cluster has no problem', () => {
      const { code, output } = this.network.registry('host1', 'status')
      assert.equal(code, 0, output)
      return true
    })
  }

  /** Runs the work under visitors. The work can wait until the visitors have had two seconds without a failed or slow request. */
  async withVisitors(
    work: (untilServed: () => Promise<unknown>) => Promise<void>,
    { rate = 50, pathPrefix = '', site = siteName } = {},
  ): Promise<Visit[]> {
    const file = join(dirname(this.hosts.disk('host1')), 'visits')
    const visitor = [
      process.execPath,
      `${root}/test/docker/host-loss/visitor.ts`,
      floatingAddress,
      site,
      this.pebble.rootFile,
      `${rate}`,
      pathPrefix,
    ]
    const child = spawn('ip', ['netns', 'exec', `${this.hosts.set}-switch`, ...visitor], {
      stdio: ['ignore', openSync(file, 'w'), 'inherit'],
    })
    const visits = (): Visit[] => (readFileSync(file, 'utf8').match(/^\{.*\}$/gm) ?? []).map((line) => JSON.parse(line))
    const untilServed = () => {
      const since = Date.now()
      return until('the visitors are served', () => {
        const last = visits()
          .filter(({ at }) => at > since)
          .slice(-2 * rate)
        return last.length === 2 * rate && last.every(({ failure, duration }) => failure === '' && duration < 1000)
      })
    }
    try {
      await untilServed()
      await work(untilServed)
    } finally {
      child.kill('SIGINT')
      await once(child, 'exit')
    }
    return visits()
  }

  /** These hosts have no systemd, so a script stands in for the unit of `scripts/installer/host/systemd-units.ts`. */
  protected writeBootScript(host: HostName, first: string): void {
    const files = `${this.hosts.disk(host)}/data/volumes/rollcall_network-data/_data/network/private-key`
    writeFileSync(
      `${this.hosts.disk(host)}/before-docker`,
      `${first}\nip -force -batch ${files}.routes\nip -force -batch ${files}.hold\n`,
    )
    if (first !== '') this.hosts.type(host, first)
  }
}
