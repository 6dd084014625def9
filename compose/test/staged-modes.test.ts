/** What restic finds of write-once and disposable data. `slow/write-once-backups.test.ts` runs the real program. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { mock } from 'node:test'
import { PauseTooLong } from 'rollcall-recovery/data/freezer'
import { type StagedSource, Stagings } from 'rollcall-recovery/staging/staging'
import { diskUsage } from 'rollcall-recovery/system/programs'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { put, read } from './file-site.ts'
import { addOrder } from './sqlite-files.ts'
import { StagingSite } from './staging-site.ts'

describe('the staging of mounts with a mode', () => {
  let site: StagingSite
  let data: string
  beforeEach(() => {
    site = new StagingSite(fs.mkdtempSync('/dev/shm/staging-'))
    data = `${site.root}/srv/data`
    put(site.root, { 'srv/data/a': 'first', 'srv/data/album/b': 'second', 'srv/db/table': 'rows' })
  })
  afterEach(() => {
    mock.restoreAll()
    fs.rmSync(site.root, { recursive: true })
  })

  /** @param duringPause makes the backup include a frozen database */
  async function stage(mode: StagedSource['mode'] = 'linked', duringPause?: () => void) {
    const source = site.source('data', '/srv/data', mode)
    const sources = duringPause ? [source, site.source('db')] : [source]
    site.freeze = async (work) => {
      await work(new AbortController().signal)
      duringPause?.()
      return 0
    }
    const backup = await site.stage(sources, { hasWriter: true })
    const { cwd, excluded, isLive } = backup.view('shop.db', sources, {})
    const path = `${cwd}/data/data`
    const omitted = excluded.map((pattern) => pattern.slice(path.length))
    return {
      path,
      omitted,
      isLive,
      size: backup.sizeOf(source),
      notices: backup.noticesOf(source),
      release: backup.release,
    }
  }
  const backUp = async () => (await stage()).release()
  const links = (path: string): number => fs.lstatSync(`${data}/${path}`).nlink
  /** Makes all present stamps count as settled. */
  function settle(): void {
    const { now } = Date
    mock.method(Date, 'now', () => now() + 60_000)
  }

  describe('write-once data', () => {
    it('needs no room and no pause, and stays although the service deletes and renames files', async () => {
      site.space = 0
      const expected = { files: read(data), size: await diskUsage(data, []) }
      site.freeze = () => assert.fail('nothing needs a pause')
      const { path, size, isLive } = await stage()
      put(data, { a: null })
      fs.renameSync(`${data}/album`, `${data}/renamed`)
      assert.deepEqual({ files: read(path), size }, expected)
      assert.equal(isLive, false)
    })

    it('gets the deletions from before the pause, and only the additions and replacements from after it', async () => {
      settle()
      await backUp()
      put(data, { old: 'deleted early', 'gone/file': 'deleted early' })
      await backUp()
      put(data, { old: null, gone: null })
      const { path } = await stage('linked', () => {
        put(data, { a: null, 'album/new/c': 'added', 'album/next': 'replaced' })
        fs.renameSync(`${data}/album/next`, `${data}/album/b`)
      })
      assert.deepEqual(read(path), { a: 'first', 'album/b': 'replaced', 'album/new/c': 'added' })
    })

    it('lacks the older file of a name that is reused just before the pause, and deleted just after it', async () => {
      const sources = [site.source('data', '/srv/data', 'linked'), site.source('db')]
      const touch = (): bigint => {
        fs.writeFileSync(`${site.root}/clock`, 'x')
        return fs.statSync(`${site.root}/clock`, { bigint: true }).ctimeNs
      }
      site.freeze = async (work) => {
        put(data, { a: null })
        put(data, { a: 'of a later row' })
        // The clock of the ctimes advances in steps.
        for (const replacedAt = touch(); touch() === replacedAt;);
        await work(new AbortController().signal)
        put(data, { a: null })
        return 0
      }
      const { cwd } = (await site.stage(sources, { hasWriter: true })).view('shop.db', sources, {})
      assert.deepEqual(fs.readdirSync(`${cwd}/data/data`), ['album'])
    })

    it('looks only at the files of the changed directories after the pause', async () => {
      settle()
      const visited: string[] = []
      await stage('linked', () => {
        put(data, { 'album/c': 'added' })
        const { lstatSync } = fs
        mock.method(fs, 'lstatSync', (path: string, options: never) => {
          if (String(path).startsWith('/proc/')) visited.push(String(path).replace(/.*\//, ''))
          return lstatSync(path, options)
        })
      })
      assert.deepEqual(visited, ['album', 'c', 'b'])
    })

    it('links each file once, also across a restart, and has the last version of an edited file', async () => {
      await backUp()
      const stamp = () => fs.statSync(`${data}/album/b`, { bigint: true }).ctimeNs
      const before = stamp()
      fs.appendFileSync(`${data}/a`, ' and edited')
      await site.restart()
      await site.stagings.trimLinks([{ ...site.job, epoch: 2 }])
      assert.deepEqual(read((await stage()).path), read(data))
      assert.equal(stamp(), before)
    })

    it('follows no link that has replaced a directory', async () => {
      put(site.root, { 'host/secret': 'secret' })
      const replace = () => {
        put(data, { album: null })
        put(data, { album: `->${site.root}/host` })
      }
      const first = await stage('linked', replace)
      assert.deepEqual(read(first.path), { a: 'first', album: `->${site.root}/host` })
      await first.release()
      put(data, { album: null, 'album/c': 'third' })
      assert.deepEqual(read((await stage()).path), { a: 'first', 'album/c': 'third' })
      assert.deepEqual(read(`${site.root}/host`), { secret: 'secret' })
      assert.equal(fs.statSync(`${site.root}/host/secret`).nlink, 1)
    })

    it('keeps deleted files for a slow upload, and removes them when all uploads omit them', async () => {
      const slow = await stage()
      put(data, { album: null, 'a*': 'added' })
      const second = await stage()
      assert.deepEqual(read(slow.path), { a: 'first', 'a*': 'added', 'album/b': 'second' })
      assert.deepEqual(second.omitted, ['/album'])
      await slow.release()
      const third = await stage()
      assert.deepEqual(read(third.path), read(data))
      assert.deepEqual(third.omitted, [])
    })

    it('does not omit a file that has returned before the pause', async () => {
      await stage()
      put(data, { a: null })
      const { path, omitted } = await stage('linked', () => put(data, { a: 'again' }))
      assert.deepEqual(omitted, [])
      assert.equal(read(path).a, 'again')
    })

    it('keeps the inode of a replaced file in use while a slow upload runs', async () => {
      const slow = await stage()
      const replaced = fs.openSync(`${data}/a`, 'r')
      put(data, { a: null })
      put(data, { a: 'other' })
      await backUp()
      assert.equal(fs.fstatSync(replaced).nlink, 1)
      await slow.release()
      await backUp()
      assert.equal(fs.fstatSync(replaced).nlink, 0)
      fs.closeSync(replaced)
    })

    it('is read directly while a slow upload needs a directory that has become a file', async () => {
      const slow = await stage()
      put(data, { album: null })
      put(data, { album: 'a file' })
      const { path, isLive, notices } = await stage()
      assert.equal(read(slow.path)['album/b'], 'second')
      assert.deepEqual(read(path), read(data))
      assert.equal(isLive, true)
      assertMentions(notices, '"album"', 'type')
    })

    it('is read directly if a file allows no link, and the other links stay', async () => {
      const { linkSync } = fs
      mock.method(fs, 'linkSync', (from: string, to: string) => {
        if (String(from).endsWith('/a')) throw Object.assign(new Error('immutable'), { code: 'EPERM' })
        linkSync(from, to)
      })
      const { path, isLive, notices, size } = await stage()
      assert.deepEqual(read(path), read(data))
      assert.deepEqual(
        { isLive, size, links: links('album/b') },
        { isLive: true, size: await diskUsage(data, []), links: 2 },
      )
      matchSnapshot(notices)
    })

    for (const [kind, place] of Object.entries({
      'is a mount point': { mountPoint: '/srv/data' },
      'includes another mount': { mountsBelow: ['/srv/data/album'] },
    }))
      it(`is read directly if it ${kind}`, async () => {
        const source = site.source('data', '/srv/data', 'linked')
        Object.assign(source.item.place, place)
        const backup = await site.stage([source])
        assert.equal(backup.view('shop.db', [source], {}).isLive, true)
        assert.deepEqual(site.copies(), [])
        matchSnapshot(backup.noticesOf(source))
      })

    const trim = () => site.stagings.trimLinks([site.job])
    const reasons: Record<string, () => Promise<void>> = {
      'the service has no backups on this host': () => site.stagings.trimLinks([{ ...site.job, service: 'web' }]),
      'the mode is gone': () => site.stagings.trimLinks([{ ...site.job, dataModes: { other: 'write-once' } }]),
      'the data is set aside': () => {
        fs.renameSync(data, `${data}.old`)
        fs.mkdirSync(data)
        return trim()
      },
      'no backup has used them for long': () => {
        site.context.now = () => Date.now() + 9 * 86_400_000
        return trim()
      },
      'the host has no plans': () => new Stagings(site.context).cleanUp(),
    }
    for (const [reason, cause] of Object.entries(reasons))
      it(`keeps its links until ${reason}`, async () => {
        await backUp()
        await site.restart()
        await trim()
        assert.equal(site.copies().length, 1)
        await cause()
        assert.deepEqual(site.copies(), [])
      })

    it('replaces the copy that the data had as ordinary data', async () => {
      await (await stage('frozen')).release()
      await backUp()
      assert.deepEqual(
        site.copies().filter((path) => !path.includes('-links-')),
        [],
      )
    })

    it('keeps its links during an upload', async () => {
      const { path } = await stage()
      const files = read(data)
      put(data, { a: null })
      await site.stagings.trimLinks([])
      await site.stagings.dropIdle()
      assert.deepEqual(read(path), files)
    })

    it('frees deleted files when the disk is full, or a restore needs the room', async () => {
      await backUp()
      const deleted = ['a', 'album/b'].map((path) => fs.openSync(`${data}/${path}`, 'r'))
      const names = () => deleted.map((file) => fs.fstatSync(file).nlink)
      put(data, { a: null })
      await trim()
      assert.deepEqual(names(), [1, 2])
      site.space = 0
      await trim()
      assert.deepEqual(names(), [0, 2])
      put(data, { album: null })
      await site.stagings.dropIdle()
      assert.deepEqual(names(), [0, 0])
      for (const file of deleted) fs.closeSync(file)
    })
  })

  it('gives disposable data an empty directory with its mode and time, and reads no entry', async () => {
    fs.chmodSync(data, 0o1770)
    fs.utimesSync(data, 1, 1)
    site.space = 0
    const { path, size, isLive, release } = await stage('empty')
    const { mode, mtimeMs } = fs.statSync(path)
    assert.deepEqual({ files: read(path), size, isLive }, { files: {}, size: 0, isLive: false })
    assert.deepEqual({ mode: mode & 0o7777, mtimeMs }, { mode: 0o1770, mtimeMs: 1000 })
    await release()
    assert.deepEqual(fs.readdirSync(`${site.context.files.directory}/staging`), [])
  })

  describe('ordinary data', () => {
    /** Each pause lasts `pause`, and the pass in it takes most of that time. */
    function crowd(pause: number, ending = (): void => {}): void {
      for (let number = 0; number < 20_000; number++) fs.linkSync(`${data}/a`, `${data}/${number}`)
      site.freeze = async (work) => {
        const now = performance.now.bind(performance)
        let calls = 0
        const clock = mock.method(performance, 'now', () => now() + (calls++ > 0 ? pause : 0))
        await work(new AbortController().signal).finally(() => clock.mock.restore())
        ending()
        return pause
      }
    }

    it('gets a notice with the line to add if its files dominate a long pause', async () => {
      crowd(1000)
      const source = site.source('data')
      assertMentions(
        (await site.stage([source], { hasWriter: true })).noticesOf(source),
        '20,000',
        '/srv/data: write-once',
      )
    })

    it('gets that advice in the error after a pause that was too long', async () => {
      crowd(1000, () => {
        throw new PauseTooLong(1000)
      })
      const staging = site.stage([site.source('data')], { hasWriter: true, limit: 1000 })
      matchSnapshot(await staging.catch((error) => error.message))
    })

    it('gets the line to add if its copy lacks room, unless it is a database', async () => {
      site.space = 0
      await assert.rejects(site.upload(), mentioning('"/srv/data: write-once"'))
      put(data, { PG_VERSION: '17' })
      await assert.rejects(site.upload(), (error: Error) => !error.message.includes('write-once'))
    })

    it('gets no such line after a pause that was too long or lacked room, if it has an SQLite database', async () => {
      addOrder(`${data}/album/index`, 'book')
      const withoutLine = (error: Error) =>
        /max-pause|Free some/.test(error.message) && !/write-once/.test(error.message)
      site.freeze = () => Promise.reject(new PauseTooLong(1000))
      await assert.rejects(site.stage([site.source('data')], { hasWriter: true }), withoutLine)
      site.freeze = async (work) => {
        put(data, { large: 'x'.repeat(100_000) })
        site.space = 0
        return work(new AbortController().signal).then(() => 0)
      }
      await assert.rejects(site.stage([site.source('data')], { hasWriter: true }), withoutLine)
    })
  })
})
