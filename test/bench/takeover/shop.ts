/**
 * The programs in site/ as a project with `x-rollcall`: a database, a web server and a worker in one unit, and a visitor on host1.
 * With photos, the unit also has a library with a volume of its own, and host1 has a photographer.
 */
import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { dataUnit } from 'registry/ownership'
import type { DeployCluster } from '../../docker/deploy/cluster.ts'
import { Project } from '../../docker/deploy/project.ts'
import { program } from '../../docker/deploy/proxied-site.ts'
import { type HostName, root } from '../../docker/hosts.ts'
import { type DatabaseName, databases, postgresEnvironment } from './databases.ts'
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
  isWriteOnce: boolean
}

export interface ShopSettings {
  database: DatabaseName
  megabytes: number
  fileSystem: FileSystem
  photos: Photos
}

export const siteDirectory = `${root}/test/bench/takeover/site`

export class Shop extends Project {
  readonly unit: string = `${this.name}/${dataUnit}`
  readonly photos: Photos
  readonly #database: DatabaseName
  readonly #rows: number
  readonly #fileSystem: FileSystem

  constructor(cluster: DeployCluster, name: string, { database, megabytes, fileSystem, photos }: ShopSettings) {
    super(cluster, name)
    this.photos = photos
    this.#database = database
    this.#rows = Math.ceil((megabytes * 1e6) / databases[database].rowSize)
    this.#fileSystem = fileSystem
  }

  /** Generates the data in .cache/, unless it is there already. @returns the directory, which has a directory for each volume */
  prepare(): string {
    const { hosts } = this.cluster
    const { count, layout } = this.photos
    const { image, importImage } = databases[this.#database]
    const directory = `${root}/.cache/shops/${this.#database}-${this.#rows}-${count}-${layout}`
    const unfinished = `${directory}.new`
    for (const host of pair) importImage(hosts, host)
    if (existsSync(directory)) return directory
    hosts.type(owner, `rm -rf ${unfinished} && mkdir -p -m 1777 ${unfinished}/{data,uploads,photos}`)
    const variables = `-e SERVICE_IGNORE=1 -e PGDATA=${postgresEnvironment.PGDATA}`
    const options = `--rm -i --network none -u nobody --entrypoint sh ${variables} -v ${unfinished}/data:/tmp`
    const script = `${siteDirectory}/fill-${this.#database}.sh`
    hosts.type(owner, `docker run ${options} ${image} -s ${this.#rows} ${count} <${script}`)
    hosts.type(owner, `${process.execPath} ${siteDirectory}/fill-photos.ts ${unfinished}/photos ${layout} ${count}`)
    hosts.type(owner, `mv ${unfinished} ${directory}`)
    return directory
  }

  /** Moves the prepared data to the owner. @returns the owner's paths */
  fill(): string[] {
    const { hosts } = this.cluster
    const prepared = this.prepare()
    const directories: string[] = []
    for (const name of this.photos.count > 0 ? ['data', 'uploads', 'photos'] : ['data', 'uploads']) {
      const directory = this.#directoryOf(this.#createSource(name))
      const move = `mv -T ${prepared}/${name} ${directory}`
      // Within a host, Docker's directory is a mount of its own, into which `mv` would copy.
      if (this.#fileSystem === 'ext4') hosts.must(['sh', '-c', move])
      else hosts.type(owner, move)
      assert.equal(hosts.type(owner, `findmnt -nfo FSTYPE -T ${directory}`), this.#fileSystem)
      directories.push(directory)
    }
    hosts.type(owner, `rm -r ${prepared} && sync`)
    return directories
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
    const data = `${this.#sourceOf('data')}:/tmp`
    const { service } = databases[this.#database]
    const afterDatabase = { db: { condition: 'service_healthy' } }
    const services = {
      ...(service && { db: { ...common, ...service, volumes: [data] } }),
      web: {
        ...node('web.ts', `${this.#rows}`, this.#database),
        volumes: [...sourceMounts('web.ts', `${this.#database}.ts`), uploads, ...(service ? [] : [data])],
        depends_on: service && afterDatabase,
      },
      worker: { ...node('worker.ts'), volumes: [...sourceMounts('worker.ts'), uploads] },
      visitor: { ...node('visitor.ts'), volumes: sourceMounts('visitor.ts'), labels: clientLabels },
    }
    const { count, layout, isWriteOnce } = this.photos
    const photos = this.#sourceOf('photos')
    const photoServices = {
      library: {
        ...node('library.ts', layout),
        volumes: [...sourceMounts('library.ts', 'postgres.ts', 'photo-paths.ts'), `${photos}:/photos`],
        depends_on: afterDatabase,
      },
      photographer: {
        ...node('photographer.ts', `${count}`),
        volumes: sourceMounts('photographer.ts'),
        labels: clientLabels,
      },
    }
    const hasPhotos = count > 0
    const modes = { [photos]: 'write-once' }
    this.write('compose.yml', {
      'x-rollcall': { failover: true, 'takeover-after': '20s', ...(hasPhotos && isWriteOnce && { data: modes }) },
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

  /** The time before each acknowledgement except the first, in milliseconds. */
  gaps(since: number): { from: number; length: number }[] {
    const times = this.acknowledgements(since).map(({ at }) => at)
    return times.slice(1).map((at, index) => ({ from: times[index]!, length: at - times[index]! }))
  }

  /** The names of the uploads that have a row. */
  async uploads(host: HostName): Promise<Set<number>> {
    return new Set((await this.#query(host, 'SELECT name FROM uploads')).split('\n').map(Number))
  }

  /** Checks every table and index, the number of articles, and that each upload with a row has its whole file. */
  async assertIntact(host: HostName): Promise<void> {
    const { hosts, network } = this.cluster
    await network.type(host, `docker exec ${this.#databaseContainer} sh -c '${databases[this.#database].check}'`)
    assert.equal(await this.#query(host, 'SELECT count(*) FROM articles'), `${this.#rows}`)
    const uploads = await this.uploads(host)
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
    return [this.mountOf(host, this.#databaseService, '/tmp'), this.mountOf(host, 'web', '/uploads'), ...photos]
  }

  /** Whether a host keeps the data with that name at this path. */
  isPathOf(name: string, path: string): boolean {
    return path === this.#sourceOf(name) || path.endsWith(`/${this.name}_${name}/_data`)
  }

  mountOf(host: HostName, service: string, target: string): string {
    const format = `{{range .Mounts}}{{if eq .Destination "${target}"}}{{.Source}}{{end}}{{end}}`
    return this.cluster.hosts.type(host, `docker inspect -f '${format}' ${this.name}-${service}-1`)
  }

  get #databaseService(): string {
    return databases[this.#database].service ? 'db' : 'web'
  }

  get #databaseContainer(): string {
    return `${this.name}-${this.#databaseService}-1`
  }

  #query(host: HostName, sql: string): Promise<string> {
    const client = `docker exec -i ${this.#databaseContainer} sh -c '${databases[this.#database].client}'`
    return this.cluster.network.type(host, `${client} <<<'${sql}'`)
  }

  /** As the Compose file names the data. Docker's volumes are on the file system of this machine. */
  #sourceOf(name: string): string {
    return this.#fileSystem === 'xfs' ? `${xfsDirectory}/${this.name}/${name}` : name
  }

  /** The owner's path. */
  #directoryOf(source: string): string {
    return this.#fileSystem === 'xfs' ? source : `${this.cluster.hosts.disk(owner)}/data/volumes/${source}/_data`
  }

  /** @returns the name of the volume, or the path */
  #createSource(name: string): string {
    if (this.#fileSystem === 'ext4') return createVolume(this.cluster, this.name, name)
    this.cluster.hosts.type(owner, `mkdir -p -m 777 ${this.#sourceOf(name)}`)
    return this.#sourceOf(name)
  }
}
