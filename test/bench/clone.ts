/**
 * Times `clone` against `restore` of the same backup of PostgreSQL, on the same host, each on a terminal and until the database is healthy.
 * Exits with status 1 if the clone misses its goal, or shows no progress. With KEEP=1, uses and keeps the hosts of clones.test.ts.
 *
 *   node test/bench/clone.ts [--megabytes 1000] [--rounds 3]      as root
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { cluster, run, startCluster, stopCluster } from '../docker/clones/shop.ts'
import { ballastRows, importPostgres, postgresService, psql, writePostgresScript } from '../docker/deploy/database.ts'
import { Project } from '../docker/deploy/project.ts'
import { median } from './median.ts'

const { values } = parseArgs({
  options: { megabytes: { type: 'string', default: '1000' }, rounds: { type: 'string', default: '3' } },
})
const rows = ballastRows(Number(values.megabytes))
const rounds = Number(values.rounds)
assert.ok(rows >= 1 && rounds >= 1, '--megabytes and --rounds expect a positive number')
const ratioMax = 1.2
const host = 'host2'
const { hosts } = cluster
const source = new Project(cluster, 'large')

const query = (project: string, sql: string): string =>
  hosts.type(host, `docker exec -i ${project}-db-1 sh -c '${psql} -v ON_ERROR_STOP=1' <<'END'\n${sql}\nEND`)

/** @returns the time of the backup */
async function prepare(): Promise<string> {
  importPostgres(hosts, host)
  const db = { ...postgresService, labels: { 'rollcall.host': host } }
  source.write('compose.yml', { 'x-rollcall': { backup: '1d' }, services: { db }, volumes: { data: {} } })
  writePostgresScript(source)
  await source.compose('up -d --wait')
  // restic compresses random hexadecimal digits to half their size.
  const text = "select string_agg(md5((n * 64 + k)::text), '') from generate_series(1, 61) k"
  query(
    source.name,
    `alter system set max_wal_size = 64; select pg_reload_conf();
    create table if not exists ballast as select n, (${text}) from generate_series(1::bigint, ${rows}) n; checkpoint;`,
  )
  const output = await run(`docker rollcall backup now ${source.name}`)
  console.log(output)
  return /\d{4}-\S+Z/.exec(output)?.[0] ?? assert.fail(output)
}

/** @returns the seconds until the command ends, which must have shown the written megabytes */
async function measure(command: string, project: string): Promise<number> {
  hosts.must(['sync'])
  const start = performance.now()
  const output = await run(`script --quiet --return --command 'stty cols 200; docker rollcall ${command}' /dev/null`)
  const seconds = (performance.now() - start) / 1000
  const progress = output.match(/\[\d+ s\] [^\r]*\d [MG]B/g) ?? assert.fail(`no progress in:\n${output}`)
  assert.equal(query(project, 'select count(*) from ballast'), `${rows}`)
  console.log(`${seconds.toFixed(1)} s for ${command}, with ${progress.length} lines such as "${progress.at(-1)}"`)
  return seconds
}

try {
  await startCluster()
  const time = await prepare()
  const clones: number[] = []
  const restores: number[] = []
  while (clones.length < rounds) {
    clones.push(await measure(`clone --at ${time} --host ${host} ${source.name} copy`, 'copy'))
    await run('docker rollcall compose -p copy down -v')
    restores.push(await measure(`restore --yes --at ${time} ${source.name}`, source.name))
    hosts.type(host, `docker volume rm $(docker volume ls -q --filter name=${source.name}_data.rollcall-moved-)`)
  }
  const ratio = median(clones) / median(restores)
  console.log(
    `The median clone takes ${ratio.toFixed(2)} times as long as the median restore (goal: at most ${ratioMax}).`,
  )
  if (ratio > ratioMax) process.exitCode = 1
} finally {
  stopCluster()
}
// The DNS server of kept hosts is a child of this process.
process.exit()
