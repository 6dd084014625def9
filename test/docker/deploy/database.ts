/** PostgreSQL, and a client on host1 that keeps inserting rows and logs each row that the database has acknowledged. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { type HostName, type Hosts, root, until } from '../hosts.ts'
import { Project } from './project.ts'

export const psql = '/usr/lib/postgresql/*/bin/psql -qAt'
const environment = { POSTGRES_PASSWORD: 'secret', PGPASSWORD: 'secret', PGUSER: 'shop', PGDATABASE: 'postgres' }

/** Needs `importPostgres`, `writePostgresScript` and the volume `data`. */
export const postgresService = {
  image: 'postgres',
  restart: 'always',
  user: 'nobody',
  command: 'sh /postgres.sh',
  stop_signal: 'SIGINT',
  environment: { ...environment, PGHOST: '127.0.0.1' },
  volumes: ['data:/tmp', './postgres.sh:/postgres.sh:ro'],
  healthcheck: { test: '/usr/lib/postgresql/*/bin/pg_isready', interval: '1s', retries: 120 },
}

export function importPostgres(hosts: Hosts, host: HostName): void {
  const archive = hosts.must(['test/docker/debian-image.sh', 'postgresql', 'dash', 'coreutils']).trim()
  hosts.type(host, `docker image inspect postgres >/dev/null || docker import - postgres <${archive}`)
}

export function writePostgresScript(project: Project): void {
  project.write('postgres.sh', readFileSync(`${root}/test/docker/day-two/postgres.sh`, 'utf8'))
}

/** Four rows fill a page of 8 KB. */
export const ballastRows = (megabytes: number): number => Math.ceil((megabytes * 1e6) / 2048)

export class Database extends Project {
  /** Starts the database on host2. Afterwards, only its data ties it to a host. @param mounts in addition to the database's volume */
  async start(mounts: string[] = [], settings: object = {}): Promise<void> {
    importPostgres(this.cluster.hosts, 'host2')
    const db = { ...postgresService, volumes: [...postgresService.volumes, ...mounts], ...settings }
    const insert = `timeout 3 ${psql} -c "insert into rows values ($$n)" 2>/dev/null && echo $$n`
    const writer = {
      image: 'postgres',
      init: true,
      command: ['sh', '-c', `n=0; while sleep 0.2; do n=$$((n + 1)); ${insert}; done`],
      environment: { ...environment, PGHOST: 'db' },
      labels: { 'rollcall.host': 'host1' },
    }
    this.write('compose.yml', { services: { db, writer }, volumes: { data: {} } })
    writePostgresScript(this)
    this.place({ db: 'host2' })
    await this.compose('up -d --wait')
    this.place({})
    await this.compose('up -d --wait')
    this.query('create table rows (n int)')
    await this.assertNoRowLost()
  }

  /** The hosts on which the database runs. */
  get hosts(): HostName[] {
    return this.containers().flatMap(({ service, state, host }) =>
      service === 'db' && state === 'running' ? host : [],
    )
  }

  query(sql: string): string {
    return this.cluster.hosts.type('host1', `docker exec ${this.name}-writer-1 sh -c '${psql} -c "${sql}"'`)
  }

  /** Fills the table `ballast`. */
  addBallast(rows: number): void {
    // restic compresses random hexadecimal digits to half their size.
    const text = 'select string_agg(md5((n * 64 + k)::text), $$$$) from generate_series(1, 61) k'.replaceAll('$', '\\$')
    for (const sql of [
      'alter system set max_wal_size = 64',
      'select pg_reload_conf()',
      `create table ballast as select n, (${text}) from generate_series(1::bigint, ${rows}) n`,
      'create index on ballast (n)',
      'checkpoint',
    ])
      this.query(sql)
  }

  acknowledgements(): { row: string; at: number }[] {
    const lines = this.cluster.hosts.type('host1', `docker logs --timestamps ${this.name}-writer-1`).match(/.+/g) ?? []
    return lines.map((line) => line.split(' ')).map(([time = '', row = '']) => ({ row, at: Date.parse(time) }))
  }

  /** Also waits until the client, which is never restarted, writes again. */
  async assertNoRowLost(): Promise<void> {
    const count = this.acknowledgements().length
    await until('the client writes', () => this.acknowledgements().length > count)
    const acknowledged = this.acknowledgements()
    const rows = new Set(this.query('select n from rows').split('\n'))
    assert.deepEqual(
      acknowledged.filter(({ row }) => !rows.has(row)),
      [],
    )
  }
}
