/** A single worker that reports to a logger on host1 ten times a second, and that answers the logger at the address which it first had. */
import assert from 'node:assert/strict'
import type { Ownership } from 'registry/ownership'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { program } from '../deploy/proxied-site.ts'
import { type HostName, until } from '../hosts.ts'

const worker = `
const text = [os.hostname(), process.env.VERSION, ...['/motd', '/run/secrets/key'].map((file) => fs.readFileSync(file))].join(' ')
http.createServer((_, response) => response.end(text)).listen(80)
const socket = dgram.createSocket('udp4').on('error', () => {})
const start = () => dns.lookup('logger', (error, address) => error ? setTimeout(start, 100) : setInterval(() => socket.send(text, 9, address), 100))
start()`
const logger = `dgram.createSocket('udp4', (text) => console.log(Date.now() + ' ' + text)).bind(9)`

export const ownershipOf = (cluster: DeployCluster, unit: string): Ownership =>
  JSON.parse(cluster.network.registry('host1', `kv get rollcall/deploy/failover/${unit}`).stdout)

export async function untilOwnership(cluster: DeployCluster, unit: string, wanted: Partial<Ownership>): Promise<void> {
  await until(`${unit} has ${JSON.stringify(wanted)}`, () => {
    const ownership = ownershipOf(cluster, unit)
    assert.deepEqual(ownership, { ...ownership, ...wanted })
    return true
  })
}

export async function cutPower(cluster: DeployCluster, host: HostName): Promise<void> {
  cluster.hosts.hosts('kill', host)
  await until(`${host} has failed`, () =>
    new RegExp(`${host} .* failed`).test(cluster.network.registry('host1', 'members').stdout),
  )
}

export class Worker extends Project {
  /** The worker may run on host2 and host3. */
  define(labels: Record<string, string>, version = '1'): this {
    const common = { restart: 'unless-stopped' }
    this.write('compose.yml', {
      services: {
        worker: {
          ...{ ...program(worker), ...common, environment: { VERSION: version }, secrets: ['key'] },
          ...{ volumes: ['./motd:/motd:ro'], labels: { 'rollcall.host': 'host2,host3', ...labels } },
        },
        logger: { ...program(logger), ...common, labels: { 'rollcall.host': 'host1' } },
      },
      secrets: { key: { environment: 'KEY' } },
    })
    this.write('motd', `motd${version}`)
    return this
  }

  up(): Promise<string> {
    return this.compose('up -d 2>&1', 'KEY=secret')
  }

  /** What the logger has received, oldest first. */
  reports(): { at: number; container: string; text: string }[] {
    const lines = this.cluster.hosts.type('host1', `docker logs ${this.name}-logger-1`).match(/.+/g) ?? []
    return lines
      .map((line) => line.split(' '))
      .map(([at, container = '', ...text]) => ({ at: Number(at), container, text: text.join(' ') }))
  }

  /** The first twelve digits. */
  idOn(host: HostName): string | undefined {
    return this.containers([host])
      .find(({ service }) => service === 'worker')
      ?.id.slice(0, 12)
  }

  /** Waits for a report that the worker on that host sends from now on. */
  async untilActive(host: HostName): Promise<{ at: number; text: string }> {
    const now = Date.now()
    return until(`the worker on ${host} reports`, () => {
      const id = this.idOn(host)
      return this.reports().find(({ at, container }) => at > now && container === id)
    })
  }

  /** Requests the worker from the logger's container. @returns the ID of the container that responds */
  request(target: string): string {
    const script = `fetch("http://${target}", { signal: AbortSignal.timeout(3000) }).then((each) => each.text()).then(console.log)`
    return this.cluster.hosts.type('host1', `docker exec ${this.name}-logger-1 node -e '${script}'`).split(' ')[0]!
  }

  untilOwnership(wanted: Partial<Ownership>): Promise<void> {
    return untilOwnership(this.cluster, `${this.name}/worker`, wanted)
  }

  /** No container reports after its successor has begun. */
  assertNoOverlap(): void {
    const runs = this.reports().filter(({ container }, at, all) => container !== all[at - 1]?.container)
    assert.equal(new Set(runs.map(({ container }) => container)).size, runs.length, JSON.stringify(runs))
  }

  assertNothingLeft(hosts: readonly HostName[] = ['host1', 'host2', 'host3']): void {
    const list = `docker ps -aq --filter name=rollcall-standby --filter name=rollcall-recovery; nft list tables | grep fence; ls /var/lib/rollcall-projects/.recovery/{failovers,roles}/* 2>/dev/null; true`
    for (const host of hosts) assert.equal(this.cluster.hosts.type(host, list), '', host)
  }
}
