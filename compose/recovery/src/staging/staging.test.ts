import assert from 'node:assert/strict'
import fs from 'node:fs'
import { put, read } from '../../../test/file-site.ts'
import { StagingSite } from '../../../test/staging-site.ts'
import { NoRoomForCopy, Stagings } from './staging.ts'

describe('the copies for backups', () => {
  let site: StagingSite
  const table = (letter: string) => letter.repeat(20_000)
  const plan = (...epochs: number[]) => {
    const jobs = epochs.map((epoch) => ({
      project: 'shop',
      service: 'db',
      dataHost: '',
      epoch,
      interval: 1,
      pauseMax: 1,
    }))
    site.context.files.savePlan('shop', { jobs, received: [] } as never)
  }
  beforeEach(() => {
    site = new StagingSite(fs.mkdtempSync('/dev/shm/staging-'))
    put(site.root, { 'srv/data/table': table('a'), 'srv/data/in/ner/file': 'inner', 'srv/settings': 'read-only' })
  })
  afterEach(() => fs.rmSync(site.root, { recursive: true }))

  it('hold repeated and nested paths once', async () => {
    const sources = [
      site.source('inner', '/srv/data/in/ner'),
      site.source('data'),
      site.source('same', '/srv/data', 'unfrozen'),
      site.source('.files', '/srv/settings', 'unfrozen'),
    ]
    const backup = await site.stage(sources)
    put(site.root, { 'srv/data/in/ner/file': 'later', 'srv/settings': 'later' })
    const { cwd, paths, isLive } = backup.view('shop.db', sources, { '.rollcall/secret': 'text' })
    assert.deepEqual(
      [paths, isLive, site.copies().length],
      [['inner/ner', 'data/data', 'same/data', '.files/settings', '.rollcall'], false, 2],
    )
    assert.deepEqual(
      ['inner/ner/file', 'same/data/in/ner/file', '.files/settings', '.rollcall/secret'].map((path) =>
        fs.readFileSync(`${cwd}/${path}`, 'utf8'),
      ),
      ['inner', 'inner', 'read-only', 'text'],
    )
    await backup.release()
    assert.ok(!fs.existsSync(cwd))
  })

  it('lead to no file of the host if a link has replaced the way to a nested path', async () => {
    const sources = [site.source('data'), site.source('inner', '/srv/data/in/ner')]
    put(site.root, { 'host/ner/file': 'secret', 'srv/data/in': null })
    fs.symlinkSync(`${site.root}/host`, `${site.root}/srv/data/in`)
    const backup = await site.stage(sources)
    assert.throws(() => backup.view('shop.db', sources, {}), /srv\/data\/in\/ner/)
  })

  it('do not change during an upload, and only the newest stays', async () => {
    const first = await site.upload()
    put(site.root, { 'srv/data/table': table('b') })
    const second = await site.upload()
    assert.deepEqual([read(first.path).table, read(second.path).table], [table('a'), table('b')])
    const newest = fs.realpathSync(second.path)
    for (const { release } of [second, first, second]) await release()
    const third = await site.upload()
    await Promise.all([site.stagings.trim([]), site.stagings.dropIdle()])
    assert.deepEqual([third.path, fs.realpathSync(third.path), site.copies().length], [first.path, newest, 1])
  })

  const reasons: Record<string, () => unknown> = {
    'the disk no longer has plenty of room': () => Object.assign(site, { space: 1e6 }),
    'the original is gone': () => put(site.root, { 'srv/data': null }),
    'the original was replaced': () => [
      fs.renameSync(`${site.root}/srv/data`, `${site.root}/old`),
      put(site.root, { 'srv/data/': '' }),
    ],
    'the mounts have changed': () => plan(2),
    'the service has no backups': () => plan(),
    'the project has no plan': () => site.stagings.trim(['blog']),
    'a restore needs the room': () => site.stagings.dropIdle(),
    'the next process starts': () => new Stagings(site.context).cleanUp(),
  }
  for (const [reason, cause] of Object.entries(reasons))
    it(`stay until ${reason}`, async () => {
      plan(1)
      await (await site.upload()).release()
      await site.stagings.trim(['shop'])
      assert.equal(site.copies().length, 1)
      await cause()
      await site.stagings.trim(['shop'])
      assert.deepEqual(site.copies(), [])
    })

  it('are made again after they have vanished', async () => {
    await (await site.upload()).release()
    fs.rmSync(site.copies()[0]!, { recursive: true })
    assert.deepEqual(read((await site.upload()).path), read(`${site.root}/srv/data`))
  })

  it('make room for another copy', async () => {
    await (await site.upload()).release()
    site.context.usableSpace = () => (site.copies().length > 1 ? 0 : 1e6)
    await site.stage([site.source('settings')])
  })

  it('fail without room, except that read-only files are then read directly', async () => {
    site.space = 0
    await assert.rejects(site.upload(), NoRoomForCopy)
    const sources = [site.source('settings', '/srv/settings', 'unfrozen')]
    assert.deepEqual([(await site.stage(sources)).view('shop.db', sources, {}).isLive, site.copies()], [true, []])
  })

  it('of version 0.7.0 are removed at the start, but no linked original', async () => {
    put(site.root, { 'srv/.rollcall-backup-shop.db-data/data/file': 'old' })
    const links = { data: `->${site.root}/srv/.rollcall-backup-shop.db-data`, live: `->${site.root}/srv` }
    put(site.context.files.folder('staging/shop.db'), links)
    await site.stagings.cleanUp()
    assert.deepEqual(fs.readdirSync(`${site.root}/srv`), ['data', 'settings'])
  })
})
