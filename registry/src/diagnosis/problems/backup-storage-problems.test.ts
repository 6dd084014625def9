import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { mounted, reported } from '../../../test/reported-containers.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { type BackupNotice, type BackupReport, backupMeta, recoveryService } from '../../api/backup-reports.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { clusterStatusSteps } from '../cluster-status.ts'
import { reportedProblems } from './reported-problems.ts'

const minute = 60_000
const hour = 60 * minute
const day = 24 * hour
const now = Date.UTC(2026, 11, 31)
const changedAt = now - 30 * minute

/** db has come to host2 half an hour ago, and sends its backups to host3. */
const upload: BackupReport = {
  ...{ kind: 'upload', project: 'my_shop', service: 'db', dataHost: '', target: 'host3' },
  ...{ epoch: 5, interval: hour, at: now - 5 * minute, since: changedAt, failure: '' },
}
const verification: BackupReport = { ...upload, kind: 'verification', interval: day, oldestAt: changedAt }
const historyOn = (target: string, changes: Partial<BackupReport> = {}): BackupReport => ({
  ...verification,
  ...{ kind: 'history', target, epoch: 4, since: now - 90 * day, oldestAt: now - 31 * day },
  ...changes,
})

function shop() {
  const reader = new PageReader()
  reader.report({ host2: [reported('db', mounted('my_shop_data')), reported('web', mounted('my_shop_files'))] })
  reader.node.options.clock.wall = () => now
  const status = () => [...clusterStatusSteps(reader.api, reader.node.options)].at(-1)!
  const notified = () => reportedProblems(reader.api, completed(clusterStateSteps(reader.api)), reader.node.options)
  const tell = (name: string, ...reports: BackupReport[]): void =>
    reader.register({ name, services: [{ name: recoveryService, meta: backupMeta(reports) }] })
  tell('host2', upload)
  tell('host3', verification)
  return {
    reader,
    tell,
    notified,
    row: () => status().Overview!.Backups.find(({ Service }) => Service === 'my_shop-db')!,
    alerts: () =>
      notified().cluster.flatMap(({ id, status }) => (/-project\//.test(id) ? `${status} ${id.split('-')[0]}` : [])),
    problems: () =>
      status()
        .Problems.filter(({ Title }) => /backup/.test(Title))
        .map(({ Title, Detail, Next }) => `${Title}. ${Detail} $ ${Next.Command}`),
  }
}

describe('a stretched interval of backups', () => {
  it('is in the row of the service, and is neither a warning nor a problem', () => {
    const { tell, row, problems } = shop()
    const notices: BackupNotice[] = [{ kind: 'stretched', text: 'every 1h instead of 15m' }]
    tell('host2', { ...upload, at: now - 50 * minute, notices })
    assert.equal(row().Status, 'passing')
    assertMentions(row().Text, 'every 1h instead of 15m')
    assert.deepEqual(problems(), [])
  })
})

describe('the reach of backups', () => {
  it('is in the row of the service and on the page of the project', async () => {
    const { reader, tell, row } = shop()
    tell('host3', { ...verification, oldestAt: now - 31 * day })
    assert.equal(row().Text, 'stored on host3, reaching back 31 days')
    assertMentions(await reader.read('projects/my_shop'), 'The oldest backup was')
  })

  it('is shown while the first backup after a move is pending', () => {
    const { tell, row } = shop()
    tell('host2', { ...upload, at: 0 })
    tell('host3', { ...verification, oldestAt: now - 31 * day })
    assert.equal(row().Text, 'waiting for a new backup; the earlier backups reach back 31 days')
  })

  it('is left out for a receiver that does not report it', () => {
    const { tell, row } = shop()
    const { oldestAt: _, ...released } = verification
    tell('host3', released)
    assert.equal(row().Text, 'stored on host3')
  })

  it('includes the histories of all epochs on other hosts, which are only information', () => {
    const { tell, row, alerts } = shop()
    tell('host1', historyOn('host1', { epoch: 3, at: now - 5 * day }))
    tell('host4', historyOn('host4', { oldestAt: now - day, notices: [{ kind: 'stranded', text: 'no route' }] }))
    assert.equal(row().Status, 'passing')
    assert.equal(row().Text, 'stored on host3, reaching back 31 days, with earlier backups on host1 and host4')
    assert.deepEqual(alerts(), [])
  })

  it('leaves out the history of a silent host', () => {
    const { reader, tell, row, alerts } = shop()
    tell('host1', historyOn('host1', { at: now - 5 * day, failure: 'a pack is damaged' }))
    reader.fail('host1')
    assert.equal(row().Status, 'passing')
    assert.equal(row().Text, 'stored on host3, reaching back 30 minutes; earlier backups on host1 are unreachable')
    assert.deepEqual(alerts(), [])
  })

  it('is no reason to expect backups of a service that only has a history', () => {
    const { tell, alerts } = shop()
    tell('host1', historyOn('host1', { service: 'web' }))
    assert.deepEqual(alerts(), [])
  })
})

describe('earlier backups on the host that runs the data', () => {
  it('are a warning with both times and the command, and no alert at first', async () => {
    const { reader, tell, row, alerts } = shop()
    tell('host2', upload, historyOn('host2'))
    assert.equal(row().Status, 'warning')
    matchSnapshot(row().Text)
    assertMentions(await reader.read('projects/my_shop'), 'docker rollcall protect my_shop')
    assert.deepEqual(alerts(), [])
  })

  it('are called missing from a copy that reaches back further, as after a reversed handover', () => {
    const { tell, row } = shop()
    tell('host2', upload, historyOn('host2', { oldestAt: now - 40 * minute }))
    tell('host3', { ...verification, oldestAt: now - 31 * day })
    assertMentions(row().Text, 'reaches back to 2026-11-30 00:00:00 UTC, but lacks them')
  })

  it('come without the command while no other host receives backups', () => {
    const { reader, tell, row } = shop()
    tell('host2', upload, historyOn('host2'))
    reader.fail('host3')
    assertMentions(row().Text, 'are still on host2')
    assert.doesNotMatch(row().Text, /rollcall protect/)
  })

  it('become a problem after four hours', () => {
    const { tell, alerts, problems } = shop()
    tell('host2', { ...upload, since: now - 239 * minute }, historyOn('host2'))
    assert.deepEqual(alerts(), [])
    tell('host2', { ...upload, since: now - 241 * minute }, historyOn('host2'))
    assert.deepEqual(alerts(), ['warning stranded'])
    matchSnapshot(problems())
  })

  it('are a problem at once if the host cannot copy them', () => {
    const { tell, alerts, problems } = shop()
    tell('host2', upload, historyOn('host2', { notices: [{ kind: 'stranded', text: 'the copy has failed' }] }))
    assert.deepEqual(alerts(), ['warning stranded'])
    assertMentions(problems(), 'The copy has failed.')
  })

  it('are critical if they cannot be verified', () => {
    const { tell, row, alerts, problems } = shop()
    tell('host2', upload, historyOn('host2', { failure: 'a pack is damaged' }))
    assert.deepEqual(alerts(), ['critical history'])
    assert.equal(row().Status, 'critical')
    matchSnapshot(problems())
  })
})

describe('a receiver that lacks room', () => {
  const full: BackupNotice = { kind: 'full', text: 'the disk is full. Free some space' }
  const refused = { ...upload, failure: 'status 507' }

  it('is one critical problem for the project, in place of the failed uploads', () => {
    const { tell, row, alerts, problems, notified } = shop()
    tell('host2', refused, { ...refused, service: 'web' })
    const failed = notified().cluster.filter(({ id }) => id.startsWith('upload-'))
    assert.equal(failed.length, 2)
    tell('host3', { ...verification, notices: [full] }, { ...verification, service: 'web', notices: [full] })
    assert.deepEqual(alerts(), ['critical full'])
    matchSnapshot([...problems(), `${row().Status}: ${row().Text}`])
    for (const { id } of failed) assert.ok(notified().isCovered(id), `${id} must not count as resolved`)
  })

  it('does not hide a failure at another target', () => {
    const { tell, alerts } = shop()
    tell('host2', refused, { ...refused, target: 's3:example.com/backups' })
    tell('host3', { ...verification, notices: [full] })
    assert.deepEqual(alerts(), ['critical full', 'critical upload'])
  })

  it('is only a warning while thinning makes room', () => {
    const { tell, row, alerts } = shop()
    tell('host3', { ...verification, notices: [{ kind: 'thinned', text: 'the host has deleted 5 backups' }] })
    assert.equal(row().Status, 'warning')
    assertMentions(row().Text, 'deleted 5 backups')
    assert.deepEqual(alerts(), [])
  })
})

describe('a further target with a longer interval', () => {
  const daily = {
    ...upload,
    target: 's3:example.com/backups',
    interval: day,
    at: now - 23 * hour,
    since: now - 9 * day,
  }

  it('makes the backup neither old nor overdue', () => {
    const { tell, row, alerts } = shop()
    tell('host2', upload, daily)
    assert.equal(row().Status, 'passing')
    assert.equal(Date.parse(row().At), upload.at)
    assert.deepEqual(alerts(), [])
  })

  it('does not make an old backup look current', () => {
    const { tell, row } = shop()
    tell('host2', { ...upload, at: now - 5 * hour }, daily)
    assert.equal(row().Text, 'waiting for a new backup')
  })
})
