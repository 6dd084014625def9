/** Adds a single worker and PostgreSQL to the blog. A request for /rows passes Traefik, nginx and the worker, inserts a row, and lists all rows. */
import assert from 'node:assert/strict'
import { importPostgres, postgresService, psql, writePostgresScript } from '../deploy/database.ts'
import { ownershipOf, untilOwnership } from '../failover/worker.ts'
import { type HostName, until } from '../hosts.ts'
import { type EntryCluster, nginxConfiguration } from './entry-cluster.ts'

const worker = `use IO::Socket::INET;
$SIG{CHLD} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalPort => 8000, Listen => 50, ReuseAddr => 1) or die;
while (my $client = $server->accept) {
  next if fork;
  $SIG{CHLD} = 'DEFAULT';
  while (<$client>) { last if /^\\r$/ }
  my $rows = qx(timeout 4 ${psql} -c 'create table if not exists rows (id uuid); insert into rows values (gen_random_uuid()); table rows');
  print $client 'HTTP/1.0 ', $? ? 503 : 200, " \\r\\n\\r\\n", $rows;
  exit;
}`

const units = ['blog/worker', 'blog/db']

/** Rollcall chooses the hosts and the standbys. */
export async function deploySingleServices(cluster: EntryCluster): Promise<void> {
  const { blog, hosts } = cluster
  importPostgres(hosts, 'host1')
  writePostgresScript(blog)
  blog.write('worker.pl', worker)
  blog.write(
    'nginx.conf',
    nginxConfiguration.replace('location', 'location /rows { proxy_pass http://worker:8000; } $&'),
  )
  blog.write('compose.override.yml', {
    services: {
      nginx: { depends_on: ['worker'], environment: { VERSION: '2' } },
      worker: {
        ...{ image: 'postgres', init: true, restart: 'always', command: 'perl /worker.pl' },
        ...{ volumes: ['./worker.pl:/worker.pl:ro'], labels: { 'rollcall.failover': 'true' } },
        environment: { ...postgresService.environment, PGHOST: 'db' },
      },
      db: {
        ...postgresService,
        labels: { 'rollcall.failover': 'exclusive', 'rollcall.backup': '5m', 'rollcall.max-data-loss': '15m' },
      },
    },
    volumes: { data: {} },
  })
  await blog.compose('up -d --wait')
}

/** The owner of each service, and its takeovers so far. */
export const ownersOf = (cluster: EntryCluster) =>
  units.map((unit) => ownershipOf(cluster, unit)).map(({ owner, takeovers }) => ({ owner, takeovers }))

export function untilRowsServed(cluster: EntryCluster): Promise<string[]> {
  return until('the site lists its rows', () => cluster.visit('/rows').stdout.match(/^[\da-f-]{36}$/gm))
}

export async function backUpAndArm(cluster: EntryCluster): Promise<void> {
  await until('a backup succeeds', () => cluster.type('docker rollcall backup now blog'))
  for (const unit of units) await untilOwnership(cluster, unit, { isArmed: true })
}

/** The host stays off until the site is whole again. @returns a line for the report */
export async function loseHostForGood(cluster: EntryCluster, host: HostName): Promise<string> {
  await cluster.moveAddressTo(host)
  const saved = await untilRowsServed(cluster)
  await backUpAndArm(cluster)
  const roles = units.filter((unit) => ownershipOf(cluster, unit).owner === host)
  if (cluster.hosts.leader(host) === host) roles.push('leader')
  const start = Date.now()
  cluster.hosts.hosts('kill', host)
  const rows = await untilRowsServed(cluster)
  const seconds = (Date.now() - start) / 1000
  assert.deepEqual(
    saved.filter((row) => !rows.includes(row)),
    [],
  )
  cluster.boot(host)
  await cluster.untilRecovered()
  await until(`${host} stands by for the address`, () =>
    cluster.hosts.type(host, 'docker top rollcall-floating-ip').includes('keepalived'),
  )
  return `${['entry', ...roles].join(', ')}: the site listed its rows after ${seconds} s`
}
