/** The site in gallery/ under five uploads a second. Outages and losses are those that the visitors see. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { type BackupReport, readBackupReports, recoveryService } from 'registry/backup-reports'
import { dataUnit, type Ownership, ownershipKey } from 'registry/ownership'
import { importPostgres, writePostgresScript } from '../deploy/database.ts'
import { Project } from '../deploy/project.ts'
import { type HostName, names, root, until } from '../hosts.ts'
import { type EntryCluster, nginxConfiguration } from './entry-cluster.ts'
import type { Visit } from './visitor.ts'

export interface Disruption {
  requests: number
  failed: Visit[]
  /** The longest time without an acknowledged upload, in seconds. */
  outage: number
  /** When the outage ended, by the wall clock. */
  servedAt: number
  /** The number of acknowledged uploads that have no row. */
  lostWrites: number
  /** From the first lost upload to the last. */
  lostSeconds: number
}

export class Gallery extends Project {
  declare readonly cluster: EntryCluster
  /** When the uploads began that were acknowledged and have survived so far. This time is also an upload's name. */
  #uploads: number[] = []

  constructor(cluster: EntryCluster) {
    super(cluster, 'gallery')
  }

  /** Deploys the site, with the override file if there is one. Only host1 has the images. @returns the output of `up` */
  async deploy(megabytes: number): Promise<string> {
    const { hosts } = this.cluster
    importPostgres(hosts, 'host1')
    const archive = hosts.must(['test/docker/debian-image.sh', 'python3-psycopg2', 'python3-redis', 'busybox']).trim()
    // The archive lacks the bytecode that an installation creates, so each start would compile the libraries.
    hosts.type(
      'host1',
      `docker import - python <${archive} &&
       docker run --name compile --network none python python3 -c 'import http.server, json, pathlib, psycopg2, redis' &&
       docker commit compile python && docker rm compile`,
    )
    for (const file of ['compose.yml', 'app.py'])
      this.write(file, readFileSync(`${root}/test/docker/host-loss/gallery/${file}`, 'utf8'))
    this.write('nginx.conf', nginxConfiguration)
    writePostgresScript(this)
    const output = await this.compose('up -d 2>&1')
    await this.compose(`exec -T web python3 /app.py fill ${megabytes}`)
    await this.cluster.untilServing()
    return output
  }

  /** Deploys `failover: true` with these further keys. @returns the output of `up` */
  setFailover(keys: object = {}): Promise<string> {
    this.write('compose.override.yml', { 'x-rollcall': { failover: true, ...keys } })
    return this.compose('up -d 2>&1')
  }

  ownership(unit = dataUnit): Ownership {
    return this.#get(`kv/${ownershipKey(this.name, unit)}?raw`)
  }

  roles(): Record<'owner' | 'standby' | 'third', HostName> {
    const ownership = this.ownership()
    const [owner, standby] = [this.cluster.hostOf(ownership.owner), this.cluster.hostOf(ownership.standby)]
    return { owner, standby, third: names.find((host) => host !== owner && host !== standby)! }
  }

  async untilArmed(): Promise<void> {
    await until('the standbys are armed', () => {
      for (const each of [this.ownership(), this.ownership('nginx')]) assert.ok(each.isArmed, JSON.stringify(each))
      return true
    })
  }

  /** The owner's report about the service whose backup on that host is the oldest. */
  backupOn(host: HostName): BackupReport | undefined {
    const { owner } = this.ownership()
    const instances = this.#get<{ Node: string; ServiceMeta: Record<string, string> }[]>(
      `catalog/service/${recoveryService}`,
    )
    return readBackupReports(instances.find(({ Node }) => Node === owner)?.ServiceMeta)
      .filter(({ kind, target }) => kind === 'upload' && this.cluster.hostOf(target) === host)
      .toSorted((one, other) => one.at - other.at)[0]
  }

  /** The names in the database's rows, and the names that lack their file, as a visitor sees them. */
  inventory(): { rows: string[]; missingFiles: string[] } {
    return JSON.parse(this.cluster.visit('/inventory').stdout)
  }

  /** Runs the work under visitors. Afterwards, the worker must make thumbnails, and no row may name a missing file. */
  async measure(work: (untilServed: () => Promise<unknown>) => Promise<unknown>): Promise<Disruption> {
    const visits = await this.cluster.withVisitors(
      async (untilServed) => {
        await work(untilServed)
        await untilServed()
      },
      { rate: 5, pathPrefix: '/upload/' },
    )
    const served = visits.filter(({ failure }) => failure === '')
    const { rows, missingFiles } = await until('the last upload has a thumbnail', () => {
      const inventory = this.inventory()
      return inventory.rows.includes(`${served.at(-1)!.at}.thumbnail`) ? inventory : undefined
    })
    assert.deepEqual(missingFiles, [])
    const present = new Set(rows.map(Number))
    const uploads = [...this.#uploads, ...served.map(({ at }) => at)]
    const lost = uploads.filter((at) => !present.has(at))
    this.#uploads = uploads.filter((at) => present.has(at))
    return {
      ...longestOutage(served),
      requests: visits.length,
      failed: visits.filter(({ failure }) => failure !== ''),
      lostWrites: lost.length,
      lostSeconds: lost.length === 0 ? 0 : (Math.max(...lost) - Math.min(...lost)) / 1000,
    }
  }

  #get<T>(path: string): T {
    const { hosts, network } = this.cluster
    const curl = `curl -fsS --noproxy '*' --max-time 15 -H 'X-Consul-Token: ${network.managementToken}'`
    return JSON.parse(hosts.type(this.cluster.connectedHost(), `${curl} 'http://127.0.0.1:8500/v1/${path}'`))
  }
}

function longestOutage(served: Visit[]): Pick<Disruption, 'outage' | 'servedAt'> {
  return served
    .map(({ at, duration }) => at + duration)
    .toSorted((one, other) => one - other)
    .map((servedAt, index, all) => ({ servedAt, outage: (servedAt - (all[index - 1] ?? servedAt)) / 1000 }))
    .reduce((longest, each) => (each.outage > longest.outage ? each : longest))
}
