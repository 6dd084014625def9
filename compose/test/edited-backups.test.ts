/** What restic finds of the write-once files that are edited in place. `slow/backup-uploads.test.ts` runs the real program. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { mock } from 'node:test'
import { EditedFiles, sqliteFilesOf } from 'rollcall-recovery/data/edited-files'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { put, read } from './file-site.ts'
import { addOrder, openDatabase, readOrders } from './sqlite-files.ts'
import { StagingSite } from './staging-site.ts'

describe('the backup of edited files in write-once data', () => {
  let site: StagingSite
  let data: string
  let database: string
  let list: EditedFiles
  let pauseCount: number
  beforeEach(() => {
    site = new StagingSite(fs.mkdtempSync('/dev/shm/edited-'))
    data = `${site.root}/srv/data`
    database = `${data}/state/index`
    list = new EditedFiles(site.context.files, '/srv/data')
    put(site.root, { 'srv/data/album/photo': 'photo', 'srv/rows/row': 'row' })
  })
  afterEach(() => {
    mock.restoreAll()
    fs.rmSync(site.root, { recursive: true })
  })

  interface Circumstances {
    beforePause?(): void
    afterPause?(): void
    hasRows?: boolean
    isMountPoint?: boolean
  }

  async function stage({ beforePause, afterPause, hasRows, isMountPoint }: Circumstances = {}) {
    const source = site.source('data', '/srv/data', 'linked')
    if (isMountPoint) source.item.place.mountPoint = '/srv/data'
    const sources = hasRows ? [source, site.source('rows')] : [source]
    pauseCount = 0
    site.freeze = async (work) => {
      pauseCount++
      beforePause?.()
      await work(new AbortController().signal)
      afterPause?.()
      return 0
    }
    const backup = await site.stage(sources, { hasWriter: true })
    const view = backup.view('shop.db', sources, {})
    const path = `${view.cwd}/data/data`
    const orders = (): string[] => readOrders(`${path}/state/index`)
    return { ...view, path, orders, notices: backup.noticesOf(source), release: backup.release }
  }
  const backUp = async () => (await stage()).release()
  const isLinked = (path: string): boolean => fs.lstatSync(`${data}/${path}`).nlink > 1
  const overwrite = (path: string, text: string) => fs.writeFileSync(`${data}/${path}`, text, { flag: 'r+' })

  it('has a database as it was in the pause, in the first backup and in later backups', async () => {
    addOrder(database, 'early')
    const around = { beforePause: () => addOrder(database, 'before'), afterPause: () => addOrder(database, 'after') }
    const first = await stage(around)
    assert.deepEqual(first.orders(), ['early', 'before'])
    assert.deepEqual({ pauseCount, isLive: first.isLive }, { pauseCount: 1, isLive: false })
    assert.deepEqual(list.read(), new Set(sqliteFilesOf('/state/index')))
    assert.equal(isLinked('album/photo'), true)
    await first.release()
    assert.deepEqual((await stage(around)).orders(), ['early', 'before', 'after', 'before'])
  })

  it('has exactly the logs that existed in the pause', async () => {
    const connection = openDatabase(database, 'wal')
    connection.exec("INSERT INTO orders VALUES ('logged')")
    const first = await stage({ afterPause: () => connection.close() })
    assert.deepEqual(fs.readdirSync(`${first.path}/state`), ['index', 'index-shm', 'index-wal'])
    assert.deepEqual(first.orders(), ['logged'])
    await first.release()
    const second = await stage({ afterPause: () => put(data, { 'state/index-journal': 'later' }) })
    assert.deepEqual(fs.readdirSync(`${second.path}/state`), ['index'])
  })

  it('has a database whose directory vanishes after the pause, with its metadata', async () => {
    addOrder(database, 'book')
    fs.chmodSync(`${data}/state`, 0o750)
    fs.utimesSync(`${data}/state`, 1, 1)
    const { path, orders } = await stage({ hasRows: true, afterPause: () => put(data, { state: null }) })
    const { mode, mtimeMs } = fs.statSync(`${path}/state`)
    assert.deepEqual(orders(), ['book'])
    assert.deepEqual({ mode: mode & 0o777, mtimeMs }, { mode: 0o750, mtimeMs: 1000 })
  })

  it('replaces the hard links to a database that an earlier process has left', async () => {
    using connection = openDatabase(database, 'wal')
    site.job.pauseMax = 0
    await backUp()
    assert.equal(isLinked('state/index-wal'), true)
    site.job.pauseMax = 1
    await site.restart()
    const { orders } = await stage({ afterPause: () => connection.exec("INSERT INTO orders VALUES ('after')") })
    assert.deepEqual(orders(), [])
    assert.equal(isLinked('state/index-wal'), false)
  })

  for (const [kind, files] of Object.entries({ missing: {}, empty: { 'state/index': '' } }))
    it(`repeats the pause for a database that was ${kind} until just before the pause`, async () => {
      put(data, files)
      const { orders } = await stage({ hasRows: true, beforePause: () => addOrder(database, `pause ${pauseCount}`) })
      addOrder(database, 'after')
      assert.deepEqual(orders(), ['pause 1', 'pause 2'])
    })

  it('ends although each pause brings a new database, and links none of these databases', async () => {
    const { path } = await stage({ hasRows: true, beforePause: () => addOrder(`${data}/db${pauseCount}`, 'book') })
    assert.deepEqual(fs.readdirSync(path), ['album', 'db1', 'db2'])
    assert.equal(isLinked('db3'), false)
  })

  it('gives each of several overlapping uploads its own moment', async () => {
    const withoutDatabase = await stage()
    addOrder(database, 'first')
    const slow = await stage()
    addOrder(database, 'second')
    const quick = await stage()
    await quick.release()
    addOrder(database, 'third')
    const last = await stage()
    assert.deepEqual(read(withoutDatabase.path), { 'album/photo': 'photo', 'state/': '' })
    assert.deepEqual(slow.orders(), ['first'])
    assert.deepEqual(last.orders(), ['first', 'second', 'third'])
    assert.equal(fs.statSync(`${data}/album/photo`).nlink, 4)
  })

  it('frees the deleted files in a tree that only an overlap has needed', async () => {
    addOrder(database, 'book')
    for (const { release } of [await stage(), await stage()]) await release()
    const photo = fs.openSync(`${data}/album/photo`, 'r')
    put(data, { album: null })
    await backUp()
    await site.stagings.trimLinks([site.job])
    assert.equal(fs.fstatSync(photo).nlink, 0)
    fs.closeSync(photo)
  })

  it('needs room only for the edited files, and reads no other file in the pause', async () => {
    addOrder(database, 'book')
    put(data, { 'state/film': 'f'.repeat(1e6) })
    site.space = 100_000
    const visited: string[] = []
    const { lstatSync } = fs
    const watch = () =>
      mock.method(fs, 'lstatSync', (path: string, options: never) => {
        if (String(path).startsWith('/proc/')) visited.push(String(path).replace(/.*\//, ''))
        return lstatSync(path, options)
      })
    await stage({ beforePause: watch, afterPause: () => mock.restoreAll() })
    assert.deepEqual(visited, ['state', 'index', 'index-wal', 'index-shm', 'index-journal'])
  })

  it('freezes nothing if max-pause is 0', async () => {
    addOrder(database, 'book')
    site.job.pauseMax = 0
    assert.deepEqual((await stage()).orders(), ['book'])
    assert.equal(pauseCount, 0)
  })

  for (const [owner, path] of Object.entries({ '/srv/data': '/album/photo', '/srv': '/data/album/photo' }))
    it(`copies a file that the mirror has listed for ${owner}`, async () => {
      new EditedFiles(site.context.files, owner).add([path])
      const { path: top } = await stage()
      overwrite('album/photo', 'later')
      assert.deepEqual(read(top), { 'album/photo': 'photo' })
    })

  it('forgets a deleted database, and then needs no pause', async () => {
    addOrder(database, 'book')
    await backUp()
    put(data, { state: null })
    const { path } = await stage()
    assert.deepEqual(read(path), { 'album/photo': 'photo' })
    assert.deepEqual({ listed: list.read().size, pauseCount }, { listed: 0, pauseCount: 0 })
  })

  describe('of another kind', () => {
    const edits: Record<string, () => void> = {
      'is overwritten': () => overwrite('album/photo', 'PH'),
      'is overwritten and grows': () => overwrite('album/photo', 'a larger photo'),
      shrinks: () => fs.truncateSync(`${data}/album/photo`, 2),
    }
    for (const [kind, edit] of Object.entries(edits))
      it(`copies a file that ${kind} between two backups`, async () => {
        await backUp()
        edit()
        const expected = read(data)
        const { path } = await stage({ afterPause: () => overwrite('album/photo', 'later') })
        assert.deepEqual(read(path), expected)
        assert.deepEqual([...list.read()], ['/album/photo'])
      })

    it('copies a file that is overwritten during the first backup', async () => {
      const { path } = await stage({ hasRows: true, afterPause: () => overwrite('album/photo', `${pauseCount}`) })
      assert.deepEqual({ files: read(path), pauseCount }, { files: { 'album/photo': '1hoto' }, pauseCount: 2 })
    })

    it('takes no growing upload, new time, replacement or filled hole for an edit', async () => {
      put(data, { growing: 'g'.repeat(70_000), touched: 'touched', replaced: 'replaced', reserved: '' })
      fs.truncateSync(`${data}/reserved`, 10_000)
      await backUp()
      fs.appendFileSync(`${data}/growing`, 'h'.repeat(70_000))
      fs.utimesSync(`${data}/touched`, new Date(), new Date())
      put(data, { next: 'another' })
      fs.renameSync(`${data}/next`, `${data}/replaced`)
      overwrite('reserved', 'r'.repeat(10_000))
      await backUp()
      assert.deepEqual({ listed: list.read().size, pauseCount }, { listed: 0, pauseCount: 0 })
    })

    it('reads no unchanged file again', async () => {
      put(data, { block: 'b'.repeat(4096) })
      const { now } = Date
      mock.method(Date, 'now', () => now() + 60_000)
      await backUp()
      await backUp()
      const readings = mock.method(fs, 'readSync')
      await backUp()
      assert.equal(readings.mock.callCount(), 0)
    })
  })

  describe('without a tree of hard links', () => {
    it('copies the whole mount in the pause while a database is in use', async () => {
      addOrder(database, 'before')
      const { path, orders, isLive, notices } = await stage({
        isMountPoint: true,
        afterPause: () => addOrder(database, 'after'),
      })
      assert.deepEqual(orders(), ['before'])
      assert.equal(read(path)['album/photo'], 'photo')
      assert.equal(isLive, false)
      matchSnapshot(notices)
    })

    it('does so if a file begins to refuse its link in the pause', async () => {
      addOrder(database, 'before')
      const { linkSync } = fs
      mock.method(fs, 'linkSync', (from: string, to: string) => {
        if (String(from).endsWith('/fixed')) throw Object.assign(new Error('immutable'), { code: 'EPERM' })
        linkSync(from, to)
      })
      const { orders, notices } = await stage({ beforePause: () => put(data, { fixed: 'fixed' }) })
      addOrder(database, 'after')
      assert.deepEqual(orders(), ['before'])
      assertMentions(notices, '"fixed"')
    })

    it('fails with the reason if that copy lacks room', async () => {
      addOrder(database, 'book')
      site.space = 0
      await assert.rejects(stage({ isMountPoint: true }), mentioning('"state/index"', 'mount point'))
    })

    it('reads a mount with an idle database directly, until that database changes', async () => {
      addOrder(database, 'book')
      fs.utimesSync(database, 1, 1)
      site.space = 0
      const { isLive, requireIntact } = await stage({ isMountPoint: true })
      assert.deepEqual({ isLive, pauseCount }, { isLive: true, pauseCount: 0 })
      put(data, { 'state/photo': 'added' })
      await requireIntact()
      addOrder(database, 'after')
      await assert.rejects(requireIntact(), matchSnapshot)
    })
  })
})
