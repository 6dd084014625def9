import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { mock } from 'node:test'
import { assertMentions } from '../../../../test/mentions.ts'
import { put } from '../../../test/file-site.ts'
import { addOrder } from '../../../test/sqlite-files.ts'
import { StagingSite } from '../../../test/staging-site.ts'
import { crowdedMountOf } from './crowded-mounts.ts'

describe('the advice for a crowded mount', () => {
  let site: StagingSite
  let data: string
  beforeEach(() => {
    site = new StagingSite(fs.mkdtempSync('/dev/shm/crowded-'))
    data = `${site.root}/srv/data`
    put(data, { 'album/photo': 'p'.repeat(1024), 'album/note': 'note' })
  })
  afterEach(() => {
    mock.restoreAll()
    syncBuiltinESMExports()
    fs.rmSync(site.root, { recursive: true })
  })

  const advice = () =>
    crowdedMountOf(site.context, 'shop', [{ item: site.source('data').item, files: 30_000, duration: 900 }], 1000)

  for (const path of ['db.sqlite3', 'users/größe/state/index'])
    it(`ends when the SQLite database ${path} appears, and returns when the database is gone`, async () => {
      assertMentions(await advice(), 'write-once')
      addOrder(`${data}/${path}`, 'book')
      assert.equal(await advice(), undefined)
      put(data, { [path]: null })
      assertMentions(await advice(), 'write-once')
    })

  for (const path of ['17/main/PG_VERSION', 'db/ibdata1', 'db/WiredTiger', 'db/MANIFEST-000004', 'nodes/', 'CURRENT'])
    it(`is not given for a mount with ${path}`, async () => {
      put(data, { [path]: '' })
      assert.equal(await advice(), undefined)
    })

  it('is given although ordinary names resemble those of a database', async () => {
    put(data, { 'album/nodes/photo': '', 'album/CURRENT': '', 'album/WiredTiger/photo': '', 'empty.sqlite': '' })
    assertMentions(await advice(), 'write-once')
  })

  it('follows no link, opens no pipe, and leaves out network mounts', async () => {
    addOrder(`${site.root}/host/db`, 'book')
    addOrder(`${data}/share/db`, 'book')
    put(data, { directory: `->${site.root}/host`, file: `->${site.root}/host/db` })
    execFileSync('mkfifo', [`${data}/pipe`])
    const { readFileSync } = fs
    const mountInfo = `${readFileSync('/proc/self/mountinfo', 'utf8')}1 1 0:1 / ${data}/share rw - nfs4 nas:/media rw\n`
    mock.method(fs, 'readFileSync', (path: string, options: never) =>
      path === '/proc/self/mountinfo' ? mountInfo : readFileSync(path, options),
    )
    syncBuiltinESMExports()
    assertMentions(await advice(), 'write-once')
  })

  it('reads only the header of a file with a possible size, and again only after a change', async () => {
    const { now } = Date
    mock.method(Date, 'now', () => now() + 60_000)
    const readings = mock.method(fs, 'readSync')
    await advice()
    await advice()
    assert.equal(readings.mock.callCount(), 1)
    addOrder(`${site.root}/db`, 'book')
    fs.writeFileSync(`${data}/album/photo`, fs.readFileSync(`${site.root}/db`))
    assert.equal(await advice(), undefined)
  })
})
