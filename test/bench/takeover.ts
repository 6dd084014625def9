/**
 * Measures failover on three Docker hosts, as root. Prints each figure as soon as it is known, and exits with status 1 if a figure misses
 * its goal. docs/development/measurements.md describes the methods.
 *
 *   node test/bench/takeover.ts [--rounds 3] [--megabytes 1000]      services with failover labels, against Docker Swarm
 *   node test/bench/takeover.ts [--row ROW]... [--pgbench PAIRS] [--idle MINUTES] [--keep] [--prepare]      projects with `x-rollcall`
 *
 * The projects run one after the other on one cluster, and a failure ends only its own measurement. `--pgbench` compares an unthrottled
 * PostgreSQL with and without protection. `--idle` measures ten idle projects. `--row` measures a database's first copy against `tar`, its
 * mirror under load, a power cut and a handover. These are a row's defaults:
 *
 *   database=postgres,megabytes=250,minutes=12,file-system=ext4,round-trip=0,tar=yes,power-cut=yes,handover=yes,
 *   files=0,mode=write-once,layout=hashed,mirror-moments=0,backup-moments=0
 *
 * `database` may also be `mariadb` or `sqlite`. `files` adds a volume with that many photos, which is write-once or, with `mode=ordinary`,
 * has no mode. The photos are in two levels of directories or, with `layout=flat`, in one directory. A client uploads and deletes photos,
 * and each row must have its whole file after the power cut and after the handover. `mirror-moments` and `backup-moments` also check that
 * many confirmed rounds and restored backups.
 *
 * `--keep` leaves the hosts running. The next run uses those hosts, with the present source of the recovery process and the former source
 * of all other programs. `--prepare` only generates the data of the rows, in .cache/shops, from where a later run takes it.
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import type { DeployCluster } from '../docker/deploy/cluster.ts'
import { importPostgres } from '../docker/deploy/database.ts'
import { delayCable } from './cable-delay.ts'
import { measureRow, type Row } from './takeover/database-row.ts'
import {
  attempt,
  benchmarkCluster,
  mountXfs,
  print,
  removeProjects,
  standby,
  updateRecoveryImage,
} from './takeover/hosts.ts'
import { measureIdleProjects } from './takeover/idle-projects.ts'
import { measureLabelledServices } from './takeover/labelled-services.ts'
import { measurePgbench } from './takeover/pgbench.ts'
import { Shop } from './takeover/shop.ts'

function positiveNumber(name: string, text: string): number {
  assert.ok(Number(text) > 0, `${name}: expected a positive number, received "${text}"`)
  return Number(text)
}

function wholeNumber(name: string, text: string): number {
  assert.match(text, /^\d+$/, `${name}: expected a whole number, received "${text}"`)
  return Number(text)
}

function oneOf<const T extends string>(name: string, text: string, choices: readonly T[]): T {
  const choice = choices.find((each) => each === text)
  return choice ?? assert.fail(`${name}: expected one of ${choices.join(', ')}, received "${text}"`)
}

function parseRow(text: string): Row {
  const fields = {
    database: 'postgres',
    megabytes: '250',
    minutes: '12',
    'file-system': 'ext4',
    'round-trip': '0',
    tar: 'yes',
    'power-cut': 'yes',
    handover: 'yes',
    files: '0',
    mode: 'write-once',
    layout: 'hashed',
    'mirror-moments': '0',
    'backup-moments': '0',
  }
  for (const field of text.split(',')) {
    const [key = '', value = ''] = field.split('=')
    assert.ok(Object.hasOwn(fields, key), `--row: expected one of ${Object.keys(fields).join(', ')}, received "${key}"`)
    Object.assign(fields, { [key]: value })
  }
  const isChosen = (name: keyof typeof fields): boolean => oneOf(name, fields[name], ['yes', 'no']) === 'yes'
  const database = oneOf('database', fields.database, ['postgres', 'mariadb', 'sqlite'])
  const count = wholeNumber('files', fields.files)
  const mirror = wholeNumber('mirror-moments', fields['mirror-moments'])
  const backup = wholeNumber('backup-moments', fields['backup-moments'])
  assert.ok(count > 0 || mirror + backup === 0, 'the moments check photos, but files is 0. Add files=5000, for example')
  assert.ok(count === 0 || database === 'postgres', 'files: only PostgreSQL has a table of photos')
  return {
    database,
    megabytes: positiveNumber('megabytes', fields.megabytes),
    minutes: positiveNumber('minutes', fields.minutes),
    fileSystem: oneOf('file-system', fields['file-system'], ['ext4', 'xfs']),
    roundTrip: wholeNumber('round-trip', fields['round-trip']),
    hasTar: isChosen('tar'),
    hasPowerCut: isChosen('power-cut'),
    hasHandover: isChosen('handover'),
    photos: {
      count,
      layout: oneOf('layout', fields.layout, ['hashed', 'flat']),
      isWriteOnce: oneOf('mode', fields.mode, ['write-once', 'ordinary']) === 'write-once',
    },
    moments: { mirror, backup },
  }
}

async function startOrResume(cluster: DeployCluster): Promise<void> {
  if (cluster.network.resume()) {
    await attempt(cluster, 'the cleanup', () => removeProjects(cluster))
    await updateRecoveryImage(cluster)
  } else {
    cluster.stop()
    await cluster.startConnected()
  }
  if (rows.some(({ fileSystem }) => fileSystem === 'xfs')) mountXfs(cluster)
  if (rows.some(({ moments }) => moments.backup > 0)) importPostgres(cluster.hosts, 'host1')
  print('The cluster is ready.')
}

async function measureProjects(cluster: DeployCluster): Promise<void> {
  const measurements = rows.map((row) => (name: string) => measureRow(cluster, name, row))
  if (pairs !== undefined) measurements.push((name) => measurePgbench(cluster, name, pairs))
  if (idleMinutes !== undefined) measurements.push((name) => measureIdleProjects(cluster, name, idleMinutes))
  for (const measure of measurements) {
    // The hosts remember the projects of earlier runs.
    await attempt(cluster, 'the measurement', () => measure(`shop${Date.now().toString(36).slice(-5)}`))
    delayCable(cluster.hosts, standby, 0)
    if (values.keep || measure !== measurements.at(-1))
      await attempt(cluster, 'the cleanup', () => removeProjects(cluster))
  }
}

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    megabytes: { type: 'string', default: '1000' },
    row: { type: 'string', multiple: true, default: [] },
    pgbench: { type: 'string' },
    idle: { type: 'string' },
    keep: { type: 'boolean' },
    prepare: { type: 'boolean' },
  },
})
const rows = values.row.map(parseRow)
const pairs = values.pgbench === undefined ? undefined : positiveNumber('--pgbench', values.pgbench)
const idleMinutes = values.idle === undefined ? undefined : positiveNumber('--idle', values.idle)

if (rows.length === 0 && pairs === undefined && idleMinutes === undefined && !values.keep)
  await measureLabelledServices(
    positiveNumber('--rounds', values.rounds),
    positiveNumber('--megabytes', values.megabytes),
  )
else {
  const cluster = benchmarkCluster()
  try {
    await startOrResume(cluster)
    if (values.prepare) for (const row of rows) print(`Prepared ${new Shop(cluster, 'shop', row).prepare()}`)
    else await measureProjects(cluster)
  } finally {
    if (values.keep) print(`To remove the hosts, run: ROLLCALL_HOSTS=${cluster.hosts.set} scripts/hosts.sh down`)
    else cluster.stop()
  }
  // The DNS server of kept hosts is a child of this process.
  process.exit()
}
