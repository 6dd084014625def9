import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { mounted, reported } from '../../../test/reported-containers.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { type BackupReport, backupMeta, readBackupReports, recoveryService } from '../../api/backup-reports.ts'
import { projectRecordsPrefix } from '../../api/deployments.ts'
import { replacedKey } from '../../api/replaced-containers.ts'
import { projectFamilies } from '../../http/endpoints/agent/project-metrics.ts'
import { prometheusPage } from '../../http/endpoints/agent/prometheus-page.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { clusterStatusSteps, projectShapeSteps } from '../cluster-status.ts'
import { whatIfSteps } from '../what-if.ts'
import { reportedProblems } from './reported-problems.ts'

const [minute, hour] = [60_000, 3_600_000]

/** db and worker share a volume on host2, and cache has a volume on host3. */
function shop() {
  const reader = new PageReader()
  const db = reported('db', mounted('my_shop_data'))
  reader.report({
    host2: [db, reported('worker', mounted('my_shop_data'))],
    host3: [reported('cache', mounted('my_shop_cache'))],
  })
  const now = Date.UTC(2026, 11, 31)
  reader.node.options.clock.wall = () => now
  const upload: BackupReport = {
    ...{ kind: 'upload', project: 'my_shop', service: 'db', dataHost: '', target: 'host3' },
    ...{ epoch: 5, interval: hour, at: now - 5 * minute, since: now - 100 * hour, failure: '' },
  }
  const status = () => [...clusterStatusSteps(reader.api, reader.node.options)].at(-1)!
  return {
    ...{ reader, now, db, upload },
    tell: (name: string, ...changes: Partial<BackupReport>[]) =>
      reader.register({
        name,
        services: [{ name: recoveryService, meta: backupMeta(changes.map((each) => ({ ...upload, ...each }))) }],
      }),
    problems: () =>
      status()
        .Problems.filter(({ Title }) => /backup|restore|separate data/.test(Title))
        .map(({ Title, Detail, Next }) => `${Title}. ${Detail} ${Next.Node}$ ${Next.Command}`),
    row: (service: string) => status().Overview!.Backups.find(({ Service }) => Service === `my_shop-${service}`)!,
    whatIf: (...gone: string[]) =>
      [...whatIfSteps(reader.api, gone, now)]
        .at(-1)!
        .Consequences.map(({ Text }) => Text)
        .filter((text) => /backup/.test(text)),
    metrics: () => String(prometheusPage(projectFamilies([...projectShapeSteps(reader.api, now)].at(-1)!)).body),
  }
}

describe('the backups of services', () => {
  it('are no problem while they succeed, and neither is data without a backup', async () => {
    const { reader, tell, problems, now } = shop()
    tell('host2', {})
    tell('host2', { at: now - 69 * minute })
    assert.deepEqual(problems(), [])
    assertMentions(await reader.read('projects'), 'No backup of cache')
    const { lines } = await reader.open('projects/my_shop')
    matchSnapshot(lines.slice(lines.findIndex((line) => line.includes('Backups'))))
  })

  it('are a notified problem and a metric if they fail, are overdue or cannot be verified', async () => {
    const { reader, tell, problems, now, metrics } = shop()
    tell('host2', { failure: 'the disk of host3 is full' }, { target: 's3:example.com/<b>' })
    const failed = problems()
    assertMentions(
      reportedProblems(reader.api, completed(clusterStateSteps(reader.api)), reader.node.options).cluster.map(
        ({ title }) => title,
      ),
      'The backup of my_shop-db to host3 has failed',
    )
    assertMentions(
      metrics(),
      /^rollcall_project_backup_failed\{.*service="db".*target="host3".*\} 1$/m,
      `} ${Math.floor((now - 5 * minute) / 1000)}`,
    )
    assert.doesNotMatch(String((await reader.render('projects/my_shop')).body), /example\.com\/<b>/)
    tell('host2', { at: now - 91 * minute })
    const overdue = problems()
    tell('host2', {})
    tell('host3', { kind: 'verification', interval: 24 * hour, failure: 'restic found a damaged pack' })
    matchSnapshot([...failed, ...overdue, ...problems()])
  })

  it('are a notified problem if a repository has vanished', () => {
    const { reader, tell, problems, row } = shop()
    tell('host2', { notices: [{ kind: 'vanished', text: 'the repository is gone' }] }, { target: 'host1' })
    matchSnapshot(problems())
    assert.equal(row('db').Status, 'critical')
    const { cluster } = reportedProblems(reader.api, completed(clusterStateSteps(reader.api)), reader.node.options)
    assert.equal(cluster.filter(({ id }) => id.startsWith('vanished-project/')).length, 1)
    tell('host2', {})
    assert.deepEqual(problems(), [])
  })

  for (const kind of ['slow', 'clock', 'omitted'] as const)
    it(`show a notice of the kind ${kind} once, as a warning that is no problem`, async () => {
      const { reader, tell, problems, row } = shop()
      const notices = [{ kind, text: 'the <cause>. The remedy' }]
      tell('host2', { notices }, { notices, target: 'host1' })
      assert.deepEqual([problems(), row('db').Status, row('worker').Status], [[], 'warning', 'passing'])
      matchSnapshot(row('db').Text)
      assertMentions(await reader.read('projects/my_shop'), 'The remedy')
      assert.doesNotMatch(String((await reader.render('projects/my_shop')).body), /<cause>/)
    })

  it('do not count as current with a future date, and are overdue if their process stops', async () => {
    const { reader, tell, problems, row, now } = shop()
    tell('host2', { at: now + minute })
    assert.equal(row('db').Status, 'passing')
    for (const time of ['since', 'at']) {
      tell('host2', { [time]: now + 720 * hour })
      assert.deepEqual([problems(), row('db').Status], [[], 'warning'])
    }
    matchSnapshot(row('db').Text)
    const Check = { CheckID: 'ttl', Name: 'ttl', ServiceID: recoveryService, Status: 'critical' }
    await reader.node.request(
      'PUT',
      '/v1/catalog/register',
      JSON.stringify({ Node: 'host2', SkipNodeUpdate: true, Check }),
    )
    assertMentions(problems(), 'overdue', 'future date')
  })

  it('are not expected for disposable and shared data, which may also be on several hosts', async () => {
    const { reader, db, tell, row, whatIf, problems } = shop()
    const sources = ['my_shop_cache', '/mnt/media', '/var/lib/rollcall-projects/my_shop/files/tmp', '/srv/shop/tmp']
    const cache = reported('cache', { mounts: sources.flatMap((each) => mounted(each).mounts!) })
    reader.report({ host1: [{ ...cache, id: 'other' }], host2: [db], host3: [cache] })
    tell('host2', {})
    const record = (text: string) => reader.node.request('PUT', `/v1/kv/${projectRecordsPrefix}my_shop`, text)
    const dataModes = { 'volume:my_shop_cache': 'disposable', 'path:/mnt/media': 'shared', 'project:tmp': 'disposable' }
    const adoptedDirectories = { host3: '/srv/shop' }
    await record(JSON.stringify({ dataModes, adoptedDirectories }))
    assert.equal(row('cache'), undefined)
    assert.deepEqual(whatIf('host3'), [])
    assert.deepEqual(problems(), [])
    await record(JSON.stringify({ dataModes: { ...dataModes, 'path:/mnt/media': 'write-once' }, adoptedDirectories }))
    assertMentions(row('cache').Text, 'no backup of the path /mnt/media is')
    for (const damaged of ['{"dataModes"', '{"dataModes":null,"adoptedDirectories":[1]}', '["dataModes"]']) {
      await record(damaged)
      assertMentions(row('cache').Text, 'my_shop_cache')
    }
  })

  it('cover each volume and path separately, also through an outer directory', () => {
    const { reader, db, tell, row, now, whatIf } = shop()
    const mount = (...sources: string[]) => {
      const worker = reported('worker', { mounts: sources.flatMap((each) => mounted(each).mounts!) })
      reader.report({ host2: [db, reported('web', mounted('/srv/app')), worker] })
    }
    mount('my_shop_data', '/srv/app/uploads')
    tell('host2', {}, { service: 'web', at: now - 30 * minute, target: 'host1' })
    assert.deepEqual([row('worker').Status, row('worker').At], ['passing', row('web').At])
    assert.match(whatIf('host2', 'host3')[0]!, /no backup of .*my_shop-worker/)
    tell('host2', { failure: 'no space' }, { service: 'web', at: now - 30 * minute })
    assert.equal(row('worker').Status, 'critical')
    tell(
      'host2',
      {},
      { service: 'web', notices: [{ kind: 'omitted', text: 'the path /srv/app is on a network mount' }] },
    )
    assertMentions(row('worker').Text, 'no backup of the path /srv/app/uploads')
    tell('host2', {}, { service: 'web' })
    mount('my_shop_data', '/srv/app2')
    matchSnapshot(row('worker'))
  })

  it('count in what-if only if their target would remain', () => {
    const { tell, whatIf } = shop()
    tell('host2', {})
    matchSnapshot([whatIf('host2'), whatIf('host3'), whatIf('host2', 'host3')])
  })

  it('ignore the former host after a restore', async () => {
    const { reader, tell, problems, db, now } = shop()
    tell('host2', { failure: 'host3 rejects the credentials' })
    reader.report({ host4: [{ ...db, id: 'abcdefabcdef' }] })
    tell('host4', { epoch: 6, at: 0, since: now })
    assertMentions(problems(), 'separate data')
    await reader.node.request('PUT', `/v1/kv/${replacedKey(db.id)}`, 'host2')
    assert.deepEqual(problems(), [])
  })

  it('report a restore that has left a service stopped', async () => {
    const { reader, db, problems } = shop()
    const entry = {
      format: 1,
      Action: 'restore',
      Result: 'failed',
      Reason: 'the backup has vanished',
      StartedAt: '2026-12-30T10:00:00Z',
    }
    await reader.node.request('PUT', '/v1/kv/rollcall/deploy/history/my_shop/1', JSON.stringify(entry))
    assert.deepEqual(problems(), [])
    reader.report({ host2: [{ ...db, state: 'exited', end: 'stopped' }] })
    assertMentions(problems(), 'has left db stopped. the backup has vanished', /docker rollcall restore my_shop db$/m)
  })

  it('keep their failures if not all reports fit into the Meta, and skip invalid rows', () => {
    const { upload } = shop()
    const failed = { ...upload, failure: 'Größe 💾'.repeat(20) }
    const meta = backupMeta([...Array.from({ length: 1000 }, () => upload), failed])
    assert.ok(Object.keys(meta).length < 64 && Object.values(meta).every((value) => Buffer.byteLength(value) <= 512))
    assert.deepEqual(readBackupReports(meta).slice(0, 2), [failed, upload])
    for (const text of ['[1,2', 'null,7,["upload"]', backupMeta([{ ...upload, at: 1e300 }])['backups-1']!])
      assert.deepEqual(readBackupReports({ 'backups-1': text }), [])
  })
})
