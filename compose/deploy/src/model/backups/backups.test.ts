import assert from 'node:assert/strict'
import type { Backup } from 'rollcall-core/model/backups/backup-order'
import { backupPolicyOf, checkedDefault, meantBackupLabel } from 'rollcall-core/model/backups/backup-policy'
import { directoryNameOf, snapshotOf, tagsOf } from 'rollcall-core/model/backups/snapshots'
import { mentioning } from '../../../../../test/mentions.ts'
import { parseTime } from '../../cli/commands/time-argument.ts'
import { unsupportedKeys } from '../placement/unsupported.ts'
import { chooseBackups } from './backup-choice.ts'

const hour = 3_600_000

describe('the labels of backups', () => {
  it('accept the usual spellings of an interval', () => {
    const intervals = {
      '1h': hour,
      ' 1H ': hour,
      '60min': hour,
      '1 hour': hour,
      '"1h"': hour,
      '1h30m': 1.5 * hour,
      '2d': 48 * hour,
      OFF: undefined,
      false: undefined,
    }
    for (const [text, interval] of Object.entries(intervals))
      assert.equal(backupPolicyOf({ 'rollcall.backup': text }, '5m')?.interval, interval, text)
  })

  it('reject any other interval', () => {
    for (const text of ['', 'true', 'daily', '30s', '15', '-1h', '1y', '400d', '0 3 * * *', '1,5h']) {
      assert.equal(
        unsupportedKeys({ name: 'shop', services: { db: { labels: { 'rollcall.backup': text } } } }).length,
        1,
        text,
      )
      assert.throws(() => checkedDefault(text), mentioning('ROLLCALL_BACKUP', JSON.stringify(text), '1h'))
    }
  })

  it('include the command of a backup test', () => {
    const labels = { 'rollcall.backup.test': 'test -s /data/orders' }
    assert.deepEqual(unsupportedKeys({ name: 'shop', services: { db: { labels } } }), [])
    assert.equal(meantBackupLabel('rollcall.backup.tests'), 'rollcall.backup.test')
  })

  it('are recognized when they are mistyped or misplaced', () => {
    for (const label of [
      'rollcall.bakup',
      'rolcall.backup',
      'Rollcall.Backup',
      'rollcall_backup',
      'rollcall.back-up',
      'rollcall.backup.interval',
    ])
      assert.equal(meantBackupLabel(label), 'rollcall.backup', label)
    for (const label of ['rollcall.backup.maxpause', 'rollcall.backup.pause'])
      assert.equal(meantBackupLabel(label), 'rollcall.backup.max-pause')
    for (const label of ['backup', 'docker-volume-backup.stop-during-backup', 'rollcall.data', 'rollcall.job'])
      assert.equal(meantBackupLabel(label), undefined)
    const labels = { 'rollcall.backup': '1h' }
    assert.equal(
      unsupportedKeys({ name: 'shop', services: { db: { deploy: { labels } } }, volumes: { rows: { labels } } }).length,
      2,
    )
  })
})

describe('the choice of a backup', () => {
  const now = Date.parse('2030-01-10T00:00:00Z')
  const backup = (age: number, epochAge: number, isNew = false): Backup => ({
    ...{ project: 'shop', service: 'db', dataHost: '', copies: [], revision: 1, rootOwner: '0.0', sizes: { data: 5 } },
    ...{ at: now - age * hour, epoch: (now - epochAge * hour) / 1000, isNew },
  })

  const data = { key: 'shop_data', title: 'the volume', dataHost: '', mounts: [{ service: 'db', name: 'data' }] }
  const chooseBackup = (backups: Backup[], at: number | undefined, now: number) =>
    chooseBackups([data], { backups, at, now, mountedKeys: [], command: () => 'restore' }).get(data)?.backup
  const counted = (counter: number, age: number, facts: Partial<Backup> = {}): Backup => ({
    ...backup(age, 5000),
    counter,
    host: 'host1',
    cluster: 'own',
    interval: hour,
    data: { data: { key: 'shop_data', id: 'a', isNew: false } },
    ...facts,
  })

  it('puts released backups before counted backups, unless the data has since passed to an older host', () => {
    const newest = counted(1, 3)
    for (const released of [backup(1, 5000), backup(-700, 10), backup(4, 10)])
      assert.equal(chooseBackup([released, newest], undefined, now), newest)
    const afterTakeover = backup(1, 2)
    assert.equal(chooseBackup([newest, afterTakeover], undefined, now), afterTakeover)
  })

  it('asks no question about a disposable directory that has replaced another directory', () => {
    const former = counted(1, 3)
    const facts = {
      epoch: Math.floor(now / 1000),
      isNew: true,
      data: { data: { key: 'shop_data', id: '', isNew: true } },
    }
    assert.throws(() => chooseBackup([former, counted(2, 1, facts)], undefined, now), mentioning('--at'))
    const emptied = counted(2, 1, { ...facts, disposable: ['data'] })
    assert.equal(chooseBackup([former, emptied], undefined, now), emptied)
  })

  it('reads back the tags of format 2, whatever the paths on the host', () => {
    const {
      project: _,
      service: __,
      dataHost: ___,
      copies: ____,
      ...facts
    } = counted(4, 0, {
      services: ['db', 'web'],
      isBeforeUpdate: true,
      disposable: ['cache', 'tmp@2'],
      data: { data: { key: '/srv/a,b=c: 100% größe', id: 'ab', isNew: true } },
    })
    assert.ok(tagsOf(facts).every((tag) => /^[^\s,=]+=[^\s,=]+$/.test(tag)))
    assert.deepEqual(snapshotOf({ id: 'a', time: '2030-01-10T00:00:00Z', tags: tagsOf(facts) }), { id: 'a', ...facts })
  })

  it('prefers the newer epoch to the later time, unless the time is named exactly', () => {
    const [current, stale] = [backup(3, 4), backup(1, 50)]
    assert.deepEqual(
      [undefined, now, stale.at].map((at) => chooseBackup([stale, current], at, now)),
      [current, current, stale],
    )
  })

  it('trusts the dates if a wrong clock or a slow link delays all arrivals alike', () => {
    for (const delay of [3 * hour, 2400 * hour, -2400 * hour]) {
      const backups = [30, 26, 25, 23].map((age) => counted(100 - age, age, { arrivedAt: now - age * hour + delay }))
      assert.equal(chooseBackup(backups, now - 24 * hour, now), backups[2], `${delay}`)
    }
  })

  it("trusts the date of a backup that arrived while the receiver's clock was far ahead", () => {
    const newer = counted(2, 25, { arrivedAt: now + 2400 * hour })
    const older = counted(1, 26, { arrivedAt: now - 26 * hour })
    assert.equal(chooseBackup([newer, older], now - 24 * hour, now), newer)
  })

  it('ranks a further target between a punctual and a late upload with the same date', () => {
    const punctual = counted(1, 5, { arrivedAt: now - 5 * hour + 60_000 })
    const atTarget = counted(2, 5)
    const late = counted(3, 5, { arrivedAt: now })
    assert.equal(chooseBackup([late, atTarget, punctual], late.at, now), punctual)
    assert.equal(chooseBackup([late, atTarget], late.at, now), atTarget)
  })

  it('is left to the user for a day after the service was redeployed', () => {
    const backups = [backup(30, 50), backup(1, 2, true)]
    assert.throws(
      () => chooseBackup(backups, undefined, now),
      mentioning('--at 2030-01-08T18:00:00Z', '--at 2030-01-09T23:00:00Z'),
    )
    assert.equal(chooseBackup(backups, undefined, now + 23 * hour), backups[1])
  })

  it('reads times, dates and ages', () => {
    const times = {
      '2030-01-02T03:04:05Z': Date.UTC(2030, 0, 2, 3, 4, 5),
      '2030-01-02 03:04:05 utc': Date.UTC(2030, 0, 2, 3, 4, 5),
      '2030-01-02T03:04+02:00': Date.UTC(2030, 0, 2, 1, 4),
      '2030-01-02 03:04': new Date(2030, 0, 2, 3, 4).getTime(),
      '2030-01-02': new Date(2030, 0, 2, 23, 59, 59).getTime(),
      '2 hours ago': now - 2 * hour,
      '30m': now - hour / 2,
      '1h30m': now - 1.5 * hour,
      '36 hrs': now - 36 * hour,
      '2w': now - 14 * 24 * hour,
      '12mo': now - 365.25 * 24 * hour,
      '1 year ago': now - 365.25 * 24 * hour,
    }
    for (const [text, time] of Object.entries(times)) assert.equal(parseTime(text, now), time, text)
    for (const text of ['2030-02-30', '2030-01-02 25:00', '2030', '01/02/2030', 'yesterday'])
      assert.equal(parseTime(text, now), undefined, text)
  })

  it('reads back the tags of a snapshot, whatever the paths of the mounts', () => {
    const names = ['/a/b', '/a_b', '/a,b=c', '/größe', '/-x', '/.git'].map((path) => directoryNameOf(path))
    assert.equal(new Set(names).size, names.length)
    assert.ok(names.every((name) => /^[\w%][\w%.-]*$/.test(name)))
    const facts = {
      at: now,
      epoch: 7,
      isNew: true,
      revision: 2,
      rootOwner: '0.0',
      sizes: Object.fromEntries(names.map((name) => [name, 9])),
    }
    assert.deepEqual(snapshotOf({ id: 'a', time: '2030-01-10T01:00:00+01:00', tags: tagsOf(facts) }), {
      id: 'a',
      ...facts,
    })
    assert.equal(snapshotOf({ id: 'a', time: '', tags: null }), undefined)
  })
})
