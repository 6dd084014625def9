/** The databases of a shop. Each has its files below /tmp, and in site/ a script that fills it and a client. */
import { importPostgres, psql } from '../../docker/deploy/database.ts'
import { program } from '../../docker/deploy/proxied-site.ts'
import type { HostName, Hosts } from '../../docker/hosts.ts'

export type DatabaseName = 'postgres' | 'mariadb' | 'sqlite'

interface Database {
  image: string
  importImage(hosts: Hosts, host: HostName): void
  /** What an article takes on the disk, in bytes. */
  rowSize: number
  /** The service `db`, without its volume. Undefined if the web server opens the files. */
  service?: object
  /** A shell command that runs the statement on its standard input. */
  client: string
  /** A shell command that fails if a table or an index is damaged. */
  check: string
}

export const postgresPrograms = '/usr/lib/postgresql/*/bin'
export const postgresEnvironment = {
  PGDATA: '/tmp/postgres',
  PGHOST: '127.0.0.1',
  PGUSER: 'shop',
  PGDATABASE: 'postgres',
}
const mariadb = 'mariadb --no-defaults -h 127.0.0.1 -u root -N shop'
const healthcheck = (test: string) => ({ test, interval: '5s', timeout: '5s', retries: 5, start_period: '60s' })

export const databases: Record<DatabaseName, Database> = {
  postgres: {
    image: 'postgres',
    importImage: importPostgres,
    rowSize: 2048,
    service: {
      image: 'postgres',
      user: 'nobody',
      // The image has neither a directory for sockets nor the JIT compiler.
      command: ['sh', '-c', `exec ${postgresPrograms}/postgres -h '*' -k '' -c jit=off`],
      stop_signal: 'SIGINT',
      environment: postgresEnvironment,
      healthcheck: healthcheck(`${postgresPrograms}/pg_isready`),
    },
    client: psql,
    check: `${postgresPrograms}/pg_amcheck --heapallindexed`,
  },
  mariadb: {
    image: 'mariadb',
    importImage(hosts, host) {
      const packages = ['mariadb-server', 'dash', 'coreutils', 'sed', 'grep']
      const archive = hosts.must(['test/docker/debian-image.sh', ...packages]).trim()
      hosts.type(host, `docker image inspect mariadb >/dev/null || docker import - mariadb <${archive}`)
    },
    rowSize: 2340,
    service: {
      image: 'mariadb',
      user: 'nobody',
      command: [
        '/usr/sbin/mariadbd',
        '--no-defaults',
        '--datadir=/tmp/mariadb',
        '--socket=/dev/shm/mariadb.sock',
        '--skip-grant-tables',
        '--skip-name-resolve',
        '--innodb-flush-method=O_DIRECT',
      ],
      healthcheck: healthcheck(`${mariadb} -e 'SELECT 1'`),
    },
    client: mariadb,
    check: `${mariadb} -e "CHECK TABLE articles, uploads EXTENDED" | grep -c "status.OK$" | grep -qx 2`,
  },
  sqlite: {
    image: program('').image,
    importImage: () => {},
    rowSize: 2048,
    client: 'node /sqlite.ts',
    check: '[ "$(echo PRAGMA integrity_check | node /sqlite.ts)" = ok ]',
  },
}
