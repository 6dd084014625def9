/**
 * A site with `x-rollcall`, a scheduled job and alerts, on hosts that the npm package of the previous release has set up. The recorder
 * and the upgrade tests share this project. `web` stores uploads in a write-once volume, `db` is Redis, and the job `report` appends a line to
 * ./reports/runs.
 */
import assert from 'node:assert/strict'
import { dataUnit, type Ownership } from 'registry/ownership'
import { previousRelease, recordedFile } from '../../released/releases.ts'
import { AlertReceiver } from '../alert-receiver.ts'
import { untilMirrored } from '../failover/mirror.ts'
import { ownershipOf, untilOwnership } from '../failover/worker.ts'
import { siteName } from '../host-loss/entry-cluster.ts'
import { type HostName, until } from '../hosts.ts'
import type { LaptopCluster } from '../laptop-cluster.ts'
import { Project } from './project.ts'
import { program } from './proxied-site.ts'

interface UnitSettings {
  /** The schedule of the job. */
  schedule: string
  /** Further keys of `x-rollcall`. */
  failover?: object
}

const server = `
const server = http.createServer(({ url }, response) => {
  const [, action, name] = url.split('/')
  if (action === 'upload') fs.writeFileSync('/uploads/' + name, name)
  if (action === 'delete') fs.rmSync('/uploads/' + name)
  response.end(action === 'uploads' ? JSON.stringify(fs.readdirSync('/uploads')) : '')
}).listen(8000)
process.on('SIGTERM', () => server.close(() => process.exit()))`

export class ReleasedUnit extends Project {
  declare readonly cluster: LaptopCluster
  readonly alerts: AlertReceiver

  constructor(cluster: LaptopCluster) {
    super(cluster, 'shop')
    this.alerts = new AlertReceiver(cluster.hosts)
  }

  /** Runs the release's `init` and `notify`. @param init the command line */
  async setUpHosts(init: string = this.cluster.httpsInit): Promise<void> {
    const { cluster, alerts } = this
    await cluster.setUpWithAcme()
    await cluster.install(recordedFile(previousRelease.commit, 'package.tgz'))
    await cluster.operate(init)
    await alerts.start()
    await cluster.type(`docker rollcall notify --heartbeat ${alerts.heartbeatUrl} ${alerts.url}`)
  }

  async deploy({ schedule, failover }: UnitSettings): Promise<void> {
    this.cluster.buildRedis()
    const common = { restart: 'unless-stopped', user: 'root' }
    const db = {
      ...common,
      image: 'rollcall/redis',
      command: 'redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always',
      volumes: ['rows:/data'],
    }
    const web = {
      ...program(server),
      ...common,
      expose: ['8000'],
      volumes: ['uploads:/uploads'],
      labels: ['traefik.enable=true', `traefik.http.routers.shop.rule=Host(\`${siteName}\`)`],
    }
    const report = {
      ...common,
      image: 'rollcall/redis',
      command: ['sh', '-ec', 'redis-cli -h db incr reports >>/reports/runs'],
      volumes: ['./reports:/reports'],
      depends_on: ['db'],
      labels: { 'rollcall.schedule': schedule },
    }
    this.write('compose.yml', {
      'x-rollcall': { failover: true, data: { uploads: 'write-once' }, ...failover },
      services: { db, web, report },
      volumes: { rows: {}, uploads: {} },
    })
    this.write('reports/runs', '')
    await this.compose('up -d')
    await until('the site responds', () => this.cluster.serves())
  }

  upload(name: string): void {
    this.#visit(`/upload/${name}`)
  }

  deleteUpload(name: string): void {
    this.#visit(`/delete/${name}`)
  }

  /** The names of the uploads, as a visitor sees them. */
  uploads(): string[] {
    return JSON.parse(this.cluster.visit('/uploads').stdout)
  }

  /** Runs the work under visitors, and asserts that the site then has every acknowledged upload. */
  async assertLossless(work: () => Promise<unknown>): Promise<void> {
    const visits = await this.cluster.withVisitors(
      async (untilServed) => {
        await work()
        await untilServed()
      },
      { rate: 5, pathPrefix: '/upload/' },
    )
    const uploads = new Set(this.uploads())
    assert.deepEqual(
      visits.filter(({ at, failure }) => failure === '' && !uploads.has(`${at}`)),
      [],
    )
  }

  /** The job's runs, which Redis counts. */
  runCount(): number {
    const owner = this.ownership().owner as HostName
    return Number(this.cluster.hosts.type(owner, `docker exec ${this.name}-db-1 redis-cli get reports`))
  }

  ownership(): Ownership {
    return ownershipOf(this.cluster, `${this.name}/${dataUnit}`)
  }

  untilArmed(): Promise<void> {
    return untilOwnership(this.cluster, `${this.name}/${dataUnit}`, { isArmed: true })
  }

  /** Makes a backup, and waits for a later round of the mirror. @returns the time of the backup, as `backup now` prints it */
  async backUp(): Promise<string> {
    const output = await this.cluster.type(`docker rollcall backup now ${this.name}`)
    await this.untilMirrored()
    return /\d{4}-\S+Z/.exec(output)?.[0] ?? assert.fail(output)
  }

  /** Waits until the standby is armed, and its mirror has all earlier writes. */
  async untilMirrored(): Promise<void> {
    await this.untilArmed()
    await untilMirrored(this, this.ownership().standby as HostName)
  }

  #visit(path: string): void {
    const { code, output } = this.cluster.visit(path)
    assert.equal(code, 0, output)
  }
}
