/** The photos of a shop: checks that each row of the table `photos` has its whole file, in the live data and in copies. */
import assert from 'node:assert/strict'
import { psql } from '../../docker/deploy/database.ts'
import { type HostName, until } from '../../docker/hosts.ts'
import { postgresPrograms } from './databases.ts'
import { print } from './hosts.ts'
import { type Shop, siteDirectory } from './shop.ts'
import type { PhotoCheck } from './site/check-photos.ts'

/** Paths of one host. */
export interface CopiedData {
  /** The check changes this directory. */
  database: string
  photos: string
}

export interface Verdict {
  /** The rows without their whole file, except the short-lived photos. */
  broken: number
  /** The rows without their whole file, whose photo was stored and deleted within one round. */
  shortLived: number
}

interface PhotoEvent {
  event: 'stored' | 'deleted'
  id: number
  at: number
}

export class PhotoLibrary {
  readonly #shop: Shop
  /** The photos that a check of the live data has reported. Their rows stay in the database. */
  readonly #reported = new Set<number>()

  constructor(shop: Shop) {
    this.#shop = shop
  }

  /** Oldest first. @param since by the wall clock */
  events(since: number): PhotoEvent[] {
    const log = this.#shop.cluster.hosts.type('host1', `docker logs --since ${since / 1000} ${this.#photographer}`)
    return (log.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line))
  }

  /** Later deletions would remove the rows that a check must find. */
  stopLoad(): void {
    this.#shop.cluster.hosts.type('host1', `docker stop ${this.#photographer}`)
  }

  async startLoad(): Promise<void> {
    const start = Date.now()
    this.#shop.cluster.hosts.type('host1', `docker start ${this.#photographer}`)
    await until('a photo is stored', () => this.events(start).some(({ event }) => event === 'stored'))
  }

  /** Call while the load is stopped. @param roundLength in milliseconds, at least that of the round that has brought the data */
  checkLiveData(title: string, host: HostName, roundLength: number): Verdict {
    const shop = this.#shop
    const rows = `docker exec ${shop.name}-db-1 sh -c '${psql} -c "COPY photos TO STDOUT CSV"'`
    const check = this.#check(host, rows, shop.mountOf(host, 'library', '/photos'))
    const faults = check.faults.filter(({ id }) => !this.#reported.has(id))
    for (const { id } of faults) this.#reported.add(id)
    return this.#judge(title, { ...check, faults }, roundLength)
  }

  /** Starts PostgreSQL on the copy, which recovers as after a power cut. */
  checkCopy(title: string, host: HostName, { database, photos }: CopiedData, roundLength: number): Verdict {
    const { hosts } = this.#shop.cluster
    const options = `--rm -i --network none -u nobody -e SERVICE_IGNORE=1 -v ${database}:/tmp`
    const postgres = `${postgresPrograms}/postgres --single -D /tmp/postgres -c exit_on_error=on -c fsync=off -c jit=off postgres`
    hosts.type(host, `rm -f ${database}/postgres/postmaster.pid`)
    hosts.type(host, `docker run ${options} postgres sh -c '${postgres}' <<<"COPY photos TO '/tmp/photos.csv' CSV"`)
    return this.#judge(title, this.#check(host, `cat ${database}/photos.csv`, photos), roundLength)
  }

  get #photographer(): string {
    return `${this.#shop.name}-photographer-1`
  }

  /** @param rows a command that prints the table */
  #check(host: HostName, rows: string, directory: string): PhotoCheck {
    const { cluster, photos } = this.#shop
    const program = `${process.execPath} ${siteDirectory}/check-photos.ts ${directory} ${photos.layout}`
    return JSON.parse(cluster.hosts.type(host, `set -o pipefail; ${rows} | ${program}`))
  }

  /** Sets the exit status. */
  #judge(title: string, { rows, faults }: PhotoCheck, roundLength: number): Verdict {
    assert.ok(rows > 0, `${title}: the table of photos is empty`)
    const deletions = new Map(this.events(0).flatMap(({ event, id, at }) => (event === 'deleted' ? [[id, at]] : [])))
    const judged = faults.map((fault) => ({
      ...fault,
      lifetime: (deletions.get(fault.id) ?? Infinity) - fault.storedAt,
    }))
    const excusedLifetime = this.#shop.photos.isWriteOnce ? roundLength : -Infinity
    const broken = judged.filter(({ lifetime }) => lifetime > excusedLifetime)
    const lifetimes = judged.map(({ lifetime }) => lifetime).filter((lifetime) => lifetime <= excusedLifetime)
    const longest = lifetimes.length > 0 ? `, after at most ${Math.max(...lifetimes)} ms` : ''
    print(
      `${title}: ${rows} rows, ${broken.length} without their whole file, and ${lifetimes.length} more whose photo was stored and deleted within one round${longest}`,
    )
    for (const { id, kind, lifetime } of broken.slice(0, 10))
      print(`  MISSED: the file of photo ${id} is ${kind}; its lifetime was ${lifetime} ms`)
    if (broken.length > 0) process.exitCode = 1
    return { broken: broken.length, shortLived: lifetimes.length }
  }
}
