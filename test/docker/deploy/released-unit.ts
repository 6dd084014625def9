/**
 * A site with `x-rollcall`, a scheduled job and alerts, on hosts that the npm package of a release has set up. The recorder and the
 * upgrade test share this project. `web` stores uploads in a volume, `db` is Redis, and the job `report` appends a line to ./reports/runs.
 */
import assert from 'node:assert/strict'
import { dataUnit, type Ownership } from 'registry/ownership'
import { recoveryImage, recoveryImageLabel } from '../../../compose/deploy/src/model/backups/recovery-plan.ts'
import { recordedFile } from '../../released/releases.ts'
import { AlertReceiver } from '../alert-receiver.ts'
import { untilMirrored } from '../failover/mirror.ts'
import { ownershipOf, untilOwnership } from '../failover/worker.ts'
import { siteName } from '../host-loss/entry-cluster.ts'
import { type HostName, until } from '../hosts.ts'
import type { LaptopCluster } from '../laptop-cluster.ts'
import { buildReleasedBase, releasedBase } from '../released-images.ts'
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

  /** Runs the release's `init` and `notify`. */
  async setUpHosts(commit: string): Promise<void> {
    const { cluster, alerts } = this
    await cluster.setUpWithAcme()
    buildReleasedBase(cluster.hosts)
    cluster.hosts.type('host1', `docker save -o ${cluster.folder}/released-base.tar ${releasedBase}`)
    for (const host of ['host2', 'host3'] as const)
      cluster.hosts.type(host, `docker load -q -i ${cluster.folder}/released-base.tar`)
    await cluster.install(recordedFile(commit, 'package.tgz'))
    await cluster.operate(cluster.httpsInit)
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
      'x-rollcall': { failover: true, ...failover },
      services: { db, web, report },
      volumes: { rows: {}, uploads: {} },
    })
    this.write('reports/runs', '')
    await this.compose('up -d')
    await until('the site responds', () => this.cluster.serves())
  }

  upload(name: string): void {
    const { code, output } = this.cluster.visit(`/upload/${name}`)
    assert.equal(code, 0, output)
  }

  /** The names of the uploads, as a visitor sees them. */
  uploads(): string[] {
    return JSON.parse(this.cluster.visit('/uploads').stdout)
  }

  ownership(): Ownership {
    return ownershipOf(this.cluster, `${this.name}/${dataUnit}`)
  }

  untilArmed(): Promise<void> {
    return untilOwnership(this.cluster, `${this.name}/${dataUnit}`, { isArmed: true })
  }

  /** Makes a backup, and waits until the standby has the data on its disk: in a mirror, or up to release 0.8.0 as the unpacked backup. */
  async backUp(): Promise<void> {
    await this.cluster.type(`docker rollcall backup now ${this.name}`)
    await this.untilArmed()
    const standby = this.ownership().standby as HostName
    const label = `docker inspect -f '{{index .Config.Labels "${recoveryImageLabel}"}}' ${recoveryImage}`
    if (Number(this.cluster.hosts.type(standby, label)) >= 5) return untilMirrored(this, standby)
    const script = `for repository in /var/lib/rollcall-backups/${this.name}.*; do
      grep -rqF "$(ls -t $repository/snapshots | head -n 1)" /var/lib/rollcall-projects/.recovery/unpacked/*.json || exit 1
    done
    ! grep -qE '"snapshot": ?""' /var/lib/rollcall-projects/.recovery/unpacked/*.json`
    await until(`${standby} has unpacked the newest backup`, () => this.cluster.hosts.try(standby, script).code === 0)
  }
}
