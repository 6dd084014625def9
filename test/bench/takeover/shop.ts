/**
 * The programs in site/ as a project with `x-rollcall`: PostgreSQL, a web server and a worker in one unit, and a visitor on host1.
 * With photos, the unit also has a library with write-once data, and host1 has a photographer.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { dataUnit } from 'registry/ownership'
import type { DeployCluster } from '../../docker/deploy/cluster.ts'
import { ballastRows, psql } from '../../docker/deploy/database.ts'
import { Project } from '../../docker/deploy/project.ts'
import { program } from '../../docker/deploy/proxied-site.ts'
import { type HostName, root } from '../../docker/hosts.ts'
import { createVolume, owner, pair, xfsDirectory } from './hosts.ts'
import type { Layout } from './site/photo-paths.ts'

export type FileSystem = 'ext4' | 'xfs'

export interface Acknowledgement {
  at: number
  /** The name of the upload, which is the time of its request. */
  upload?: number
}

export interface Photos {
  /** At the start. With 0, the shop has no library. */
  count: number
  layout: Layout
}

export const siteDirectory = `${root}/test/bench/takeover/site`
export const postgresPrograms = '/usr/lib/postgresql/*/bin'
const environment = { PGDATA: '/tmp/postgres', PGHOST: '127.0.0.1', PGUSER: 'shop', PGDATABASE: 'postgres' }

export class Shop extends Project {
  readonly unit: string = `${this.name}/${dataUnit}`
  readonly photos: Photos
  readonly #rows: number
  readonly #fileSystem: FileSystem

  constructor(cluster: DeployCluster, name: string, megabytes: number, fileSystem: FileSystem, photos: Photos) {
    super(cluster, name)
    this.photos = photos
    this.#rows = ballastRows(megabytes)
    this.#fileSystem = fileSystem
  }

  /** Creates the data on the owner. */
  fill(): void {
    const { hosts } = this.cluster
    const { count, layout } = this.photos
    const data = this.#createSource('data')
    this.#createSource('uploads')
    const options = `--rm -i --network none -u nobody -e SERVICE_IGNORE=1 -e PGDATA=${environment.PGDATA} -v ${data}:/tmp`
    hosts.type(owner, `docker run ${options} postgres sh -s ${this.#rows} ${count} <${siteDirectory}/fill.sh`)
    if (count > 0) {
      const directory = this.#directoryOf(this.#createSource('photos'))
      hosts.type(owner, `${process.execPath} ${siteDirectory}/fill-photos.ts ${directory} ${layout} ${count}`)
    }
    hosts.type(owner, 'sync')
    assert.equal(hosts.type(owner, `findmnt -nfo FSTYPE -T ${this.#directoryOf(data)}`), this.#fileSystem)
  }

  async deploy(): Promise<void> {
    const common = { restart: 'unless-stopped', labels: { 'rollcall.host': pair.join() } }
    const node = (file: string, ...args: string[]) => ({
      ...common,
      image: program('').image,
      init: true,
      user: 'root',
      entrypoint: ['node', `/${file}`, ...args],
    })
    const sourceMounts = (...files: string[]): string[] =>
      files.map((file) => {
        this.write(file, readFileSync(`${siteDirectory}/${file}`, 'utf8'))
        return `./${file}:/${file}:ro`
      })
    const clientLabels = { 'rollcall.host': 'host1', 'rollcall.failover': 'false' }
    const uploads = `${this.#sourceOf('uploads')}:/uploads`
    const services = {
      db: {
        ...common,
        image: 'postgres',
        user: 'nobody',
        // The image has neither a directory for sockets nor the JIT compiler.
        command: ['sh', '-c', `exec ${postgresPrograms}/postgres -h '*' -k '' -c jit=off`],
        stop_signal: 'SIGINT',
        environment,
        volumes: [`${this.#sourceOf('data')}:/tmp`],
        healthcheck: {
          test: `${postgresPrograms}/pg_isready`,
          interval: '5s',
          timeout: '5s',
          retries: 5,
          start_period: '60s',
        },
      },
      web: {
        ...node('web.ts', `${this.#rows}`),
        volumes: [...sourceMounts('web.ts', 'connection.ts'), uploads],
        depends_on: { db: { condition: 'service_healthy' } },
      },
      worker: { ...node('worker.ts'), volumes: [...sourceMounts('worker.ts'), uploads] },
      visitor: { ...node('visitor.ts'), volumes: sourceMounts('visitor.ts'), labels: clientLabels },
    }
    const { count, layout } = this.photos
    const photos = this.#sourceOf('photos')
    const photoServices = {
      library: {
        ...node('library.ts', layout),
        volumes: [...sourceMounts('library.ts', 'connection.ts', 'photo-paths.ts'), `${photos}:/photos`],
        depends_on: services.web.depends_on,
      },
      photographer: {
        ...node('photographer.ts', `${count}`),
        volumes: sourceMounts('photographer.ts'),
        labels: clientLabels,
      },
    }
    const hasPhotos = count > 0
    this.write('compose.yml', {
      'x-rollcall': { failover: true, 'takeover-after': '20s', ...(hasPhotos && { data: { [photos]: 'write-once' } }) },
      services: { ...services, ...(hasPhotos && photoServices) },
      volumes: this.#fileSystem === 'xfs' ? {} : { data: {}, uploads: {}, ...(hasPhotos && { photos: {} }) },
    })
    await this.compose('up -d')
  }

  /** Oldest first. @param since by the wall clock */
  acknowledgements(since: number): Acknowledgement[] {
    const log = this.cluster.hosts.type('host1', `docker logs --since ${since / 1000} ${this.name}-visitor-1`)
    return (log.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line))
  }

  /** The names of the uploads that have a row. */
  uploads(host: HostName): Set<number> {
    return new Set(this.#query(host, 'TABLE uploads').split('\n').map(Number))
  }

  /** Checks every table and index, the number of articles, and that each upload with a row has its whole file. */
  assertIntact(host: HostName): void {
    const { hosts } = this.cluster
    hosts.type(host, `docker exec ${this.name}-db-1 sh -c '${postgresPrograms}/pg_amcheck --heapallindexed'`)
    assert.equal(this.#query(host, 'SELECT count(*) FROM articles'), `${this.#rows}`)
    const uploads = this.uploads(host)
    const directory = this.mountOf(host, 'web', '/uploads')
    const files = new Set(hosts.type(host, `find ${directory} -size 4000c -printf '%f\\n'`).split('\n').map(Number))
    assert.deepEqual(
      [...uploads].filter((name) => !files.has(name)),
      [],
    )
  }

  /** The host's paths of the database, the uploads and the photos. */
  dataDirectories(host: HostName): string[] {
    const photos = this.photos.count > 0 ? [this.mountOf(host, 'library', '/photos')] : []
    return [this.mountOf(host, 'db', '/tmp'), this.mountOf(host, 'web', '/uploads'), ...photos]
  }

  /** Whether a host keeps the data with that name at this path. */
  isPathOf(name: string, path: string): boolean {
    return path === this.#sourceOf(name) || path.endsWith(`/${this.name}_${name}/_data`)
  }

  mountOf(host: HostName, service: string, target: string): string {
    const format = `{{range .Mounts}}{{if eq .Destination "${target}"}}{{.Source}}{{end}}{{end}}`
    return this.cluster.hosts.type(host, `docker inspect -f '${format}' ${this.name}-${service}-1`)
  }

  #query(host: HostName, sql: string): string {
    return this.cluster.hosts.type(host, `docker exec ${this.name}-db-1 sh -c '${psql} -c "${sql}"'`)
  }

  /** As the Compose file names the data. Docker's volumes are on the file system of this machine. */
  #sourceOf(name: string): string {
    return this.#fileSystem === 'xfs' ? `${xfsDirectory}/${this.name}/${name}` : name
  }

  /** The owner's path. */
  #directoryOf(source: string): string {
    return this.#fileSystem === 'xfs' ? source : `${this.cluster.hosts.disk(owner)}/data/volumes/${source}/_data`
  }

  /** @returns the source for `docker run -v` */
  #createSource(name: string): string {
    if (this.#fileSystem === 'ext4') return createVolume(this.cluster, this.name, name)
    this.cluster.hosts.type(owner, `mkdir -p -m 777 ${this.#sourceOf(name)}`)
    return this.#sourceOf(name)
  }
}
