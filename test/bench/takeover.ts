/**
 * Measures failover on three Docker hosts, as root. Prints each figure as soon as it is known, and exits with status 1 if a figure misses
 * its goal. docs/development/measurements.md describes the methods.
 *
 *   node test/bench/takeover.ts [--rounds 3] [--megabytes 1000]      services with failover labels, against Docker Swarm
 *   node test/bench/takeover.ts [--idle MINUTES] [--row ROW]...      projects with `x-rollcall`, one after the other on one cluster
 *
 * `--idle` measures ten idle projects. `--row` measures PostgreSQL under load, in a power cut and in a handover. These are a row's defaults:
 *
 *   megabytes=250,minutes=12,file-system=ext4,round-trip=0,power-cut=yes,files=0,layout=hashed,mirror-moments=0,backup-moments=0
 *
 * `files` adds a write-once volume with that many photos, in two levels of directories or, with `layout=flat`, in one directory. A client
 * uploads and deletes photos, and each row must have its whole file after the power cut and after the handover. `mirror-moments` and
 * `backup-moments` also check that many confirmed rounds and restored backups.
 */
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { importPostgres } from '../docker/deploy/database.ts'
import { measureRow, type Row } from './takeover/database-row.ts'
import { mountXfs, onHosts, pair, print, printRecoveryLogs } from './takeover/hosts.ts'
import { measureIdleProjects } from './takeover/idle-projects.ts'
import { measureLabelledServices } from './takeover/labelled-services.ts'

function positiveNumber(name: string, text: string): number {
  assert.ok(Number(text) > 0, `${name}: expected a positive number, received "${text}"`)
  return Number(text)
}

function wholeNumber(name: string, text: string): number {
  assert.match(text, /^\d+$/, `${name}: expected a whole number, received "${text}"`)
  return Number(text)
}

function parseRow(text: string): Row {
  const fields = {
    megabytes: '250',
    minutes: '12',
    'file-system': 'ext4',
    'round-trip': '0',
    'power-cut': 'yes',
    files: '0',
    layout: 'hashed',
    'mirror-moments': '0',
    'backup-moments': '0',
  }
  for (const field of text.split(',')) {
    const [key = '', value = ''] = field.split('=')
    assert.ok(Object.hasOwn(fields, key), `--row: expected one of ${Object.keys(fields).join(', ')}, received "${key}"`)
    Object.assign(fields, { [key]: value })
  }
  const { 'file-system': fileSystem, 'round-trip': roundTrip, 'power-cut': powerCut, layout } = fields
  assert.ok(
    fileSystem === 'ext4' || fileSystem === 'xfs',
    `file-system: expected ext4 or xfs, received "${fileSystem}"`,
  )
  assert.match(roundTrip, /^\d+$/, `round-trip: expected a number of milliseconds, received "${roundTrip}"`)
  assert.match(powerCut, /^(yes|no)$/, `power-cut: expected yes or no, received "${powerCut}"`)
  assert.ok(layout === 'hashed' || layout === 'flat', `layout: expected hashed or flat, received "${layout}"`)
  const count = wholeNumber('files', fields.files)
  const mirror = wholeNumber('mirror-moments', fields['mirror-moments'])
  const backup = wholeNumber('backup-moments', fields['backup-moments'])
  assert.ok(count > 0 || mirror + backup === 0, 'the moments check photos, but files is 0. Add files=5000, for example')
  return {
    photos: { count, layout },
    moments: { mirror, backup },
    hasPowerCut: powerCut === 'yes',
    megabytes: positiveNumber('megabytes', fields.megabytes),
    minutes: positiveNumber('minutes', fields.minutes),
    fileSystem,
    roundTrip: Number(roundTrip),
  }
}

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    megabytes: { type: 'string', default: '1000' },
    idle: { type: 'string' },
    row: { type: 'string', multiple: true, default: [] },
  },
})
const rows = values.row.map(parseRow)
const idleMinutes = values.idle === undefined ? undefined : positiveNumber('--idle', values.idle)

if (rows.length === 0 && idleMinutes === undefined)
  await measureLabelledServices(
    positiveNumber('--rounds', values.rounds),
    positiveNumber('--megabytes', values.megabytes),
  )
else
  await onHosts(async (cluster) => {
    await cluster.startConnected()
    if (rows.some(({ fileSystem }) => fileSystem === 'xfs')) mountXfs(cluster)
    if (rows.length > 0) for (const host of pair) importPostgres(cluster.hosts, host)
    if (rows.some(({ moments }) => moments.backup > 0)) importPostgres(cluster.hosts, 'host1')
    print('The cluster is ready.')
    try {
      for (const [index, row] of rows.entries()) await measureRow(cluster, `shop${index + 1}`, row)
      if (idleMinutes !== undefined) await measureIdleProjects(cluster, idleMinutes)
    } catch (error) {
      printRecoveryLogs(cluster)
      throw error
    }
  })
