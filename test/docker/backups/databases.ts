/** Each database gets numbered rows while it is backed up. A restored copy must have every row that was acknowledged before its backup began. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { byEffort } from '../../effort.ts'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { root, until } from '../hosts.ts'

const postgres = '/usr/lib/postgresql/*/bin'
const mariadb = 'mariadb --no-defaults -S /dev/shm/mariadb.sock -u root -Nn'
/** A client reads these statements, and prints the number after each commit. */
const statements = (table: string, pad: string) =>
  `n=0; while n=$((n + 1)); do echo "insert into ${table} values ($n, ${pad}); select $n;"; done`

type DatabaseName = 'postgres' | 'mariadb' | 'sqlite' | 'redis'

/** `check` runs the database's own check, and prints the number of rows and the highest row. */
const allDatabases: Record<DatabaseName, { write: string; check: string }> = {
  postgres: {
    write: `{ echo "create table rows (n int primary key, pad text);"; ${statements('rows', 'md5(random()::text)')}; } | ${postgres}/psql -qAt`,
    check: `${postgres}/pg_amcheck --install-missing --heapallindexed && ${postgres}/psql -qAtF " " -c "select count(*), max(n) from rows"`,
  },
  mariadb: {
    write: `{ echo "create table test.r (n int primary key, pad text);"; ${statements('test.r', 'md5(rand())')}; } | ${mariadb}`,
    check: `${mariadb} -e "check table test.r extended" | grep -q "status.OK$" && ${mariadb} -e "select count(*), max(n) from test.r"`,
  },
  sqlite: { write: 'node /sqlite.mjs', check: 'node --no-warnings /sqlite.mjs check' },
  redis: {
    write: 'n=0; while n=$((n + 1)); do echo "rpush rows $n"; done | redis-cli',
    // Redis checks its append-only file when it starts.
    check: 'echo $(redis-cli llen rows) $(redis-cli lindex rows -1)',
  },
}

export function databaseTests(cluster: DeployCluster, chosen: readonly DatabaseName[]): void {
  const { hosts } = cluster
  const onlyChosen = <T>(byName: Partial<Record<DatabaseName, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(byName).filter(([name]) => chosen.includes(name as DatabaseName)))
  const databases = onlyChosen(allDatabases)
  const project = new Project(cluster, 'dbs')
  const inService = (service: string, words: string, options = '') =>
    hosts.type('host2', `docker exec ${options} dbs-${service}-1 sh -ec '${words}'`)
  const acknowledged = (service: string) => Number(inService(service, 'tail -n 2 /dev/shm/acknowledged | head -n 1'))
  const backups: { service: string; at: string; rows: number }[] = []

  before(async () => {
    const packages = {
      postgres: ['postgresql', 'dash', 'coreutils'],
      mariadb: ['mariadb-server', 'dash', 'coreutils', 'sed', 'grep'],
    }
    for (const [image, names] of Object.entries(onlyChosen(packages))) {
      const archive = hosts.must(['test/docker/debian-image.sh', ...names]).trim()
      hosts.type('host2', `docker image inspect ${image} >/dev/null || docker import - ${image} <${archive}`)
    }
    const service = (image: string, command: string, test: string, target: string, script?: string) => ({
      ...{ image, command, init: true, restart: 'unless-stopped', user: target === '/tmp' ? 'nobody' : 'root' },
      volumes: [`${image.replace(/\W/g, '')}:${target}`, ...(script ? [`./${script}:/${script}:ro`] : [])],
      healthcheck: { test, interval: '3s', retries: 40 },
      labels: { 'rollcall.host': 'host2' },
    })
    const environment = {
      POSTGRES_PASSWORD: 'secret',
      PGPASSWORD: 'secret',
      PGUSER: 'shop',
      PGDATABASE: 'postgres',
      PGHOST: '127.0.0.1',
    }
    const services = onlyChosen<{ volumes: string[]; [setting: string]: unknown }>({
      postgres: {
        ...service('postgres', 'sh /postgres.sh', `${postgres}/pg_isready`, '/tmp', 'postgres.sh'),
        environment,
        stop_signal: 'SIGINT',
      },
      mariadb: service('mariadb', 'sh /mariadb.sh', `${mariadb} -e "select 1"`, '/tmp', 'mariadb.sh'),
      sqlite: service('node:26-bookworm-slim', 'sleep 1d', 'true', '/data', 'sqlite.mjs'),
      redis: service(
        'rollcall/redis',
        'redis-server --dir /data --appendonly yes --appendfsync always',
        'redis-cli get a',
        '/data',
      ),
    })
    const volumes = Object.values(services).map((each) => [each.volumes[0]?.split(':')[0], {}])
    project.write('compose.yml', { services, volumes: Object.fromEntries(volumes) })
    project.write('.env', 'ROLLCALL_BACKUP=1d\n')
    for (const file of ['day-two/postgres.sh', 'backups/mariadb.sh', 'backups/sqlite.mjs'])
      project.write(file.replace(/.*\//, ''), readFileSync(`${root}/test/docker/${file}`, 'utf8'))
    await project.compose('up -d --wait')
  })

  it('are made with one variable, while the databases keep running', async () => {
    const before = project.containers()
    for (const [service, { write }] of Object.entries(databases))
      inService(service, `${write} >/dev/shm/acknowledged`, '-d')
    for (let round = 0; round < byEffort(2, 5); round++) {
      const rows: Record<string, number> = {}
      for (const service of Object.keys(databases)) {
        const last = backups.findLast((each) => each.service === service)?.rows ?? 0
        await until(`${service} has more rows`, () => acknowledged(service) > last)
        rows[service] = acknowledged(service)
      }
      const output = await cluster.type('docker rollcall backup now dbs')
      for (const [service, count] of Object.entries(rows))
        backups.push({
          service,
          rows: count,
          at: new RegExp(`Backed up ${service} to \\S+ at (\\S+Z)`).exec(output)?.[1] ?? assert.fail(output),
        })
    }
    assert.deepEqual(project.containers(), before)
    for (const service of Object.keys(databases)) hosts.type('host2', `docker restart dbs-${service}-1`)
  })

  for (const [service, { check }] of Object.entries(databases))
    it(`restore ${service} intact, with every acknowledged row`, async () => {
      let previous = Infinity
      for (const { at, rows } of backups.filter((each) => each.service === service).reverse()) {
        await cluster.type(`docker rollcall restore --yes dbs ${service} --at ${at}`)
        const [count = 0, highest] = inService(service, check).split(/\s+/).map(Number)
        assert.ok(
          count >= rows && count < previous,
          `${count} rows; expected at least ${rows}, and fewer than ${previous}`,
        )
        assert.equal(highest, count)
        previous = count
      }
    })

  it('end with the project, and leave no container on any host', async () => {
    await project.compose('down --volumes')
    for (const host of ['host1', 'host2', 'host3'] as const)
      assert.equal(
        hosts.type(
          host,
          'docker ps -aq --filter name=rollcall-recovery --filter name=rollcall-thaw --filter name=rollcall-backups',
        ),
        '',
      )
    await until(
      'the catalog has no recovery process',
      () => !cluster.network.registry('host1', 'catalog services').output.includes('recovery'),
    )
  })
}
