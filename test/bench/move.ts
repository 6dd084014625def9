/**
 * Moves PostgreSQL from host2 to host3 while a client writes, and compares the client's downtime with `tar | ssh` for the same data.
 * Exits with status 1 if a row is lost, or if the downtime exceeds the time of `tar | ssh` by more than 15 seconds.
 *
 *   node test/bench/move.ts [--megabytes 1000]      as root
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { DeployCluster } from '../docker/deploy/cluster.ts'
import { Database } from '../docker/deploy/database.ts'

const { values } = parseArgs({ options: { megabytes: { type: 'string', default: '1000' } } })
assert.ok(Number(values.megabytes) >= 1, `--megabytes: expected a positive number, received "${values.megabytes}"`)
const allowance = 15
const cluster = new DeployCluster('bench-move')
const database = new Database(cluster, 'shop')
const { hosts } = cluster

try {
  await cluster.startConnected()
  await database.start()
  // Four rows fill a page of 8 KB. The table is unlogged so that the write-ahead log does not double the data.
  const rows = Math.ceil((Number(values.megabytes) * 1e6) / 2048)
  database.query(`create unlogged table ballast as select repeat(md5(n::text), 61) from generate_series(1, ${rows}) n`)
  database.query('checkpoint')
  const volume = hosts.type('host2', 'docker volume inspect -f {{.Mountpoint}} shop_data')
  const bytes = Number.parseInt(hosts.type('host2', `du -sB1 ${volume}`), 10)

  hosts.must(['sync'])
  const copy = `tar -C ${volume} -c . | ${cluster.sshFolder}/bin/ssh host3 'mkdir /var/local/copy && tar -C /var/local/copy -x'`
  const copyStart = performance.now()
  await cluster.network.type('host2', copy)
  const baseline = (performance.now() - copyStart) / 1000
  hosts.type('host3', 'rm -r /var/local/copy; sync')

  const first = database.acknowledgements().length - 1
  console.log(await cluster.type('docker rollcall move --yes shop db host3 2>&1'))
  await database.assertNoRowLost()
  assert.deepEqual([database.hosts, database.query('select count(*) from ballast')], [['host3'], `${rows}`])
  const times = database.acknowledgements().map(({ at }) => at)
  const downtime = Math.max(...times.slice(first + 1).map((at, index) => at - (times[first + index] as number))) / 1000
  console.log(
    `${Math.round(bytes / 1e6)} MB, ${times.length} acknowledged rows, none lost. tar | ssh: ${baseline.toFixed(1)} s. ` +
      `Downtime: ${downtime.toFixed(1)} s, ${(downtime / baseline).toFixed(1)} times as long, with a limit of ${(baseline + allowance).toFixed(1)} s.`,
  )
  process.exitCode = Number(downtime > baseline + allowance)
} finally {
  cluster.stop()
}
