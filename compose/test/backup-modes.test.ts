/** Backups of projects with `x-rollcall.data`. `staged-modes.test.ts` has the details of the copies. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { mock } from 'node:test'
import type { Backup } from 'rollcall-core/model/backups/backup-order'
import { Freezer } from 'rollcall-recovery/data/freezer'
import { listBackups } from '../deploy/src/resources/backups/backup-list.ts'
import { RecoveryHosts } from '../deploy/src/resources/backups/recovery-hosts.ts'
import { put, read } from './file-site.ts'
import { ProjectBench } from './project-bench.ts'
import type { ProjectFile } from './project-file.ts'
import { site, UnitBench } from './unit-bench.ts'

const file: ProjectFile = {
  db: { host: 'host2', backup: '5m', volumes: ['rows:/rows'] },
  web: { host: 'host2', backup: '5m', volumes: ['uploads:/uploads', 'cache:/cache'] },
}

describe('the backups of mounts with a mode', () => {
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
    bench.settings = { data: { uploads: 'write-once', cache: 'disposable' } }
  })
  afterEach(() => {
    mock.restoreAll()
    syncBuiltinESMExports()
    bench.close()
  })

  async function backUp(service = 'web'): Promise<Backup> {
    await bench.expect('backup now shop')
    let newest: Backup | undefined
    await bench.run(async (cluster, open) => {
      const recovery = new RecoveryHosts(open(cluster))
      const { backups } = await listBackups(cluster, recovery, { project: 'shop', record: undefined })
      newest = backups.find((each) => each.service === service)
      await recovery.close()
      return 0
    })
    return newest!
  }
  async function deploy(): Promise<void> {
    await bench.apply(file)
    bench.writeFile('db', '/rows/file', 'row')
    bench.writeFile('web', '/uploads/photo', 'photo')
    bench.writeFile('web', '/cache/page', 'page')
  }
  const trees = (host: string): string[] =>
    fs
      .readdirSync(bench.rootOf(host), { recursive: true, encoding: 'utf8' })
      .filter((path) => /kept-links-\w+$/.test(path))
  const trim = (host: string) => bench.processes.get(host)?.worker.trimLinks()

  it('freeze only the writers of ordinary data, and restore a file that was deleted during the upload', async () => {
    await deploy()
    const freezes = mock.method(Freezer.prototype, 'whileFrozen')
    bench.restic.intercept = (call) =>
      call.startsWith('upload') && put(bench.pathOf('web', '/uploads'), { photo: null })
    const { sizes, disposable } = await backUp()
    const frozen = freezes.mock.calls.flatMap((call) => call.arguments[0].containers.map(({ Name }) => Name))
    assert.deepEqual(frozen, ['/shop-db-1'])
    assert.deepEqual({ size: sizes.cache, disposable }, { size: 0, disposable: ['cache'] })
    await bench.expect('restore --yes shop')
    assert.deepEqual(read(bench.pathOf('web', '/uploads')), { photo: 'photo' })
    assert.deepEqual(read(bench.pathOf('web', '/cache')), {})
    assert.deepEqual(bench.leftovers('host2'), [])
    await trim('host2')
    assert.deepEqual(trees('host2'), [])
  })

  it('freeze nothing without ordinary data', async () => {
    await bench.apply({ web: file.web! })
    const freezes = mock.method(Freezer.prototype, 'whileFrozen')
    await backUp()
    assert.equal(freezes.mock.callCount(), 0)
  })

  it('continue after a disposable directory was deleted or replaced, and restore without a question', async () => {
    await deploy()
    await backUp()
    const cache = bench.pathOf('web', '/cache')
    fs.renameSync(cache, `${cache}.old`)
    assert.deepEqual((await backUp()).disposable, ['cache'])
    fs.mkdirSync(cache, { recursive: true })
    await backUp()
    await bench.expect('restore --yes shop')
  })

  for (const source of ['cache', './cache'])
    it(`continue after up has replaced the deleted disposable mount ${source}`, async () => {
      const changed = { ...file, web: { ...file.web, volumes: ['uploads:/uploads', `${source}:/cache`] } }
      bench.settings = { data: { [source]: 'disposable' } }
      await bench.apply(changed)
      bench.writeFile('web', '/uploads/photo', 'photo')
      bench.writeFile('web', '/cache/page', 'page')
      const cache = bench.pathOf('web', '/cache')
      await bench.expect('compose down')
      fs.rmSync(cache, { recursive: true })
      bench.engineOf('host2').volumes.delete('shop_cache')
      await bench.apply(changed)
      assert.equal(bench.readFile('web', '/uploads/photo'), 'photo')
      assert.equal(bench.readFile('web', '/cache/page'), undefined)
      assert.deepEqual((await backUp()).disposable, ['cache'])
    })

  it('begin an epoch for a change of disposable, but not of write-once, and the data is not new', async () => {
    bench.settings = {}
    await deploy()
    const ordinary = await backUp()
    const change = async (data: object): Promise<Backup> => {
      bench.settings = { data }
      await bench.apply(file)
      return backUp()
    }
    assert.equal((await change({ uploads: 'write-once' })).epoch, ordinary.epoch)
    const emptied = await change({ cache: 'disposable' })
    const complete = await change({})
    assert.ok(ordinary.epoch < emptied.epoch && emptied.epoch < complete.epoch)
    assert.deepEqual([emptied.isNew, complete.isNew], [false, false])
    assert.deepEqual(complete.data, ordinary.data)
    await bench.expect('restore --yes shop')
    assert.equal(bench.readFile('web', '/cache/page'), 'page')
  })

  it('give no advice about a pause that was measured with other modes', async () => {
    const noticeKinds = async (): Promise<string[]> =>
      (await bench.reports()).flatMap(({ service, notices = [] }) =>
        service === 'web' ? notices.map(({ kind }) => kind) : [],
      )
    bench.settings = {}
    await deploy()
    mock.method(Freezer.prototype, 'whileFrozen', async (_: unknown, work: (signal: AbortSignal) => Promise<void>) => {
      await work(new AbortController().signal)
      return 9000
    })
    await backUp()
    await bench.apply(file)
    assert.deepEqual(await noticeKinds(), ['slow'])
    bench.settings = { data: { uploads: 'write-once' } }
    await bench.apply(file)
    assert.deepEqual(await noticeKinds(), [])
    await backUp()
    assert.deepEqual(await noticeKinds(), ['slow'])
  })

  const endings: Record<string, () => Promise<unknown>> = {
    'the mode is removed': () => {
      bench.settings = {}
      return bench.apply(file)
    },
    'the data moves': async () => {
      await bench.apply({ ...file, web: { backup: '5m', volumes: file.web!.volumes! } })
      await bench.expect('move --yes shop web host3')
      assert.equal(bench.readFile('web', '/uploads/photo'), 'photo')
    },
    'the project goes down': () => bench.expect('compose down'),
  }
  for (const [ending, cause] of Object.entries(endings))
    it(`keep the hard links through a restart, until ${ending}`, async () => {
      await deploy()
      await backUp()
      await bench.startProcess('host2')
      await trim('host2')
      assert.equal(trees('host2').length, 1)
      await cause()
      await trim('host2')
      assert.deepEqual(trees('host2'), [])
    })

  it('leave out shared data without a warning, and a service with only shared data gets no backup', async () => {
    const mountInfo = `${fs.readFileSync('/proc/self/mountinfo', 'utf8')}1 1 0:1 / ${bench.rootOf('host2')}/mnt/media rw - nfs4 nas:/media rw\n`
    const { readFileSync } = fs
    mock.method(fs, 'readFileSync', (path: string, options: never) =>
      path === '/proc/self/mountinfo' ? mountInfo : readFileSync(path, options),
    )
    syncBuiltinESMExports()
    put(bench.rootOf('host2'), { 'mnt/media/film': 'film' })
    bench.settings = { data: { '/mnt/media': 'shared' } }
    const output = await bench.apply({
      db: { ...file.db, volumes: ['rows:/rows', '/mnt/media:/media'] },
      player: { host: 'host2', backup: '5m', volumes: ['/mnt/media:/media'] },
    })
    assert.doesNotMatch(output, /gets no backup|not in the backup/)
    assert.deepEqual(Object.keys((await backUp('db')).sizes), ['rows'])
    const uploads = (await bench.reports()).filter(({ kind }) => kind === 'upload')
    assert.deepEqual(
      uploads.map(({ service, notices }) => ({ service, notices })),
      [{ service: 'db', notices: undefined }],
    )
  })
})

describe('a standby that has only backups', () => {
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  it('is not armed by a backup from the time when the data was disposable', async () => {
    const settings = { failover: true, 'takeover-after': '20s', backup: '2m' }
    bench.mirrorLinks.byteLimit = 0
    bench.settings = { ...settings, data: { uploads: 'disposable' } }
    await bench.apply(site())
    bench.store('saved')
    await bench.advance(60_000)
    await bench.untilRoles('host1 host2 armed')
    bench.restic.intercept = (call) => call.startsWith('upload') && assert.fail('the upload is lost')
    bench.settings = settings
    await bench.type('compose up -d')
    await bench.pass(10)
    assert.equal(await bench.roles(), 'host1 host2 unarmed')
    bench.restic.intercept = () => {}
    await bench.advance(120_000)
    await bench.untilRoles('host1 host2 armed')
    bench.cutPower('host1')
    await bench.pass(200)
    assert.equal(bench.stored, 'saved saved')
  })
})

describe('the mirror of a unit with disposable data', () => {
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  it('is updated while the disposable directory is missing', async () => {
    bench.settings = { failover: true, 'takeover-after': '20s', data: { './cache': 'disposable' } }
    await bench.protect(site({ web: { volumes: ['uploads:/uploads', './cache:/cache'] } }))
    fs.rmSync(bench.pathOf('web', '/cache'), { recursive: true })
    await bench.untilRound()
    bench.cutPower('host1')
    await bench.pass(200)
    assert.equal(bench.stored, 'later later')
    assert.deepEqual(read(bench.pathOf('web', '/cache')), {})
  })
})
