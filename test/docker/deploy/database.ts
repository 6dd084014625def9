/** PostgreSQL, and a client on host1 that keeps inserting rows and logs each row that the database has acknowledged. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { type HostName, root, until } from '../hosts.ts'
import { Project } from './project.ts'

const psql = '/usr/lib/postgresql/*/bin/psql -qAt'

export class Database extends Project {
  /** Starts the database on host2. Afterwards, only its data ties it to a host. @param mounts in addition to the database's volume */
  async start(mounts: string[] = [], settings: object = {}): Promise<void> {
    const { hosts } = this.cluster
    const archive = hosts.must(['test/docker/debian-image.sh', 'postgresql', 'dash', 'coreutils']).trim()
    hosts.type('host2', `docker image inspect postgres >/dev/null || docker import - postgres <${archive}`)
    const environment = { POSTGRES_PASSWORD: 'secret', PGPASSWORD: 'secret', PGUSER: 'shop', PGDATABASE: 'postgres' }
    const db = {
      image: 'postgres',
      restart: 'always',
      user: 'nobody',
      command: 'sh /postgres.sh',
      stop_signal: 'SIGINT',
      environment: { ...environment, PGHOST: '127.0.0.1' },
      volumes: ['data:/tmp', './postgres.sh:/postgres.sh:ro', ...mounts],
      healthcheck: { test: '/usr/lib/postgresql/*/bin/pg_isready', interval: '1s', retries: 120 },
      ...settings,
    }
    const insert = `timeout 3 ${psql} -c "insert into rows values ($$n)" 2>/dev/null && echo $$n`
    const writer = {
      image: 'postgres',
      init: true,
      command: ['sh', '-c', `n=0; while sleep 0.2; do n=$$((n + 1)); ${insert}; done`],
      environment: { ...environment, PGHOST: 'db' },
      labels: { 'rollcall.host': 'host1' },
    }
    this.write('compose.yml', { services: { db, writer }, volumes: { data: {} } })
    this.write('postgres.sh', readFileSync(`${root}/test/docker/day-two/postgres.sh`, 'utf8'))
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
