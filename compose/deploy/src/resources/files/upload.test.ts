import assert from 'node:assert/strict'
import fs from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { byEffort } from '../../../../../test/effort.ts'
import { assertMentions } from '../../../../../test/mentions.ts'
import { deployed, put, read, removeSites, Site } from '../../../../test/file-site.ts'

/** Lets `count` changes of the file system succeed, and no further change. A write that fails leaves half of its bytes. */
async function isKilledAfter(count: number, action: () => Promise<unknown>): Promise<boolean> {
  const original = { ...fs }
  const names = 'appendFile chmod futimes lutimes mkdir rename rm rmdir symlink unlink'.split(' ')
  let calls = 0
  for (const name of names.map((each) => `${each}Sync` as 'appendFileSync')) {
    fs[name] = (file, data, ...rest) => {
      if (++calls <= count) return original[name](file, data, ...rest)
      if (name === 'appendFileSync') original[name](file, data.slice(0, data.length / 2))
      throw new Error('killed')
    }
  }
  try {
    await action()
    return false
  } catch (error) {
    assert.equal((error as Error).message, 'killed')
    return true
  } finally {
    for (const name of names) Object.assign(fs, { [`${name}Sync`]: original[`${name}Sync` as 'rmSync'] })
  }
}

const modeOf = (...path: string[]) => fs.statSync(join(...path)).mode & 0o7777
const postgres = (at: string) => ({
  [`${at}/PG_VERSION`]: '16',
  [`${at}/postgresql.conf`]: 'port = 5432',
  [`${at}/base/1/100`]: 'rows',
  [`${at}/global/pg_control`]: 'checkpoint 1',
  [`${at}/pg_tblspc/`]: '',
})

describe('mounted files', () => {
  afterEach(removeSites)

  describe('that are read-only', () => {
    it('arrive with their modes and times, in a private directory', async () => {
      const site = new Site({ 'bin/run': 'x', secret: 's', other: 'not mounted' })
      const modes = { bin: 0o750, 'bin/run': 0o755, secret: 0o400 }
      for (const [path, mode] of Object.entries(modes)) fs.chmodSync(join(site.local, path), mode)
      fs.utimesSync(join(site.local, 'secret'), 1000, 1000)
      await site.up('bin:ro', 'secret:ro')
      site.assertHost({ 'bin/run': 'x', secret: 's' })
      for (const [path, mode] of Object.entries(modes)) assert.equal(modeOf(site.host, path), mode, path)
      assert.equal(fs.statSync(join(site.host, 'secret')).mtimeMs, 1_000_000)
      assert.equal(modeOf(site.base, 'project'), 0o700)
      fs.chmodSync(join(site.local, 'secret'), 0o444)
      await site.up('bin:ro', 'secret:ro')
      assert.equal(modeOf(site.host, 'secret'), 0o444)
    })

    it('follow edits, deletions and changes of type, and undo changes on the host', async () => {
      const site = await deployed({ 'c/edited': '1', 'c/deleted': '', 'c/a': '', 'c/b/x': '', 'c/kept': 'k' }, 'c:ro')
      put(site.local, { 'c/edited': '2', 'c/deleted': null, 'c/a': null, 'c/b': null })
      put(site.local, { 'c/a/y': 'y', 'c/b': '->a' })
      put(site.host, { 'c/kept': 'K' })
      assert.deepEqual(await site.up('c:ro'), [])
      site.assertHost({ 'c/edited': '2', 'c/a/y': 'y', 'c/b': '->a', 'c/kept': 'k' })
    })

    it('change in place if they are mounted singly', async () => {
      const site = await deployed({ 'nginx.conf': 'a long line' }, 'nginx.conf:ro')
      fs.linkSync(join(site.host, 'nginx.conf'), join(site.base, 'mounted'))
      put(site.local, { 'nginx.conf': 'short' })
      await site.up('nginx.conf:ro')
      assert.equal(fs.readFileSync(join(site.base, 'mounted'), 'utf8'), 'short')
    })

    it('are not sent again while they are unchanged', async () => {
      const site = await deployed({ large: 'x'.repeat(300_000) }, 'large:ro')
      assert.ok(site.sentBytes > 300_000)
      put(site.local, { large: 'x'.repeat(300_000) })
      await site.up('large:ro')
      assert.ok(site.sentBytes < 1000)
    })

    it('are removed when they are no longer mounted, and leave nothing after down', async () => {
      const site = await deployed({ 'a/b/secret': 's', 'conf/x': 'x' }, 'a/b/secret:ro', 'conf:ro')
      await site.up('conf:ro')
      site.assertHost({ 'conf/x': 'x' })
      await site.down()
      assert.deepEqual(read(join(site.base, 'project')), {})
    })

    it('become empty directories if they are missing, until they exist', async () => {
      const site = await deployed({}, 'deep/app.conf:ro', 'data')
      site.assertHost({ 'deep/app.conf/': '', 'data/': '' })
      put(site.local, { 'deep/app.conf': 'now' })
      await site.up('deep/app.conf:ro', 'data')
      site.assertHost({ 'deep/app.conf': 'now', 'data/': '' })
    })

    it('follow a link that is mounted, and copy a link within a mount', async () => {
      const site = await deployed({ 'real/a': 'a', 'real/link': '->../private', private: 'p', c: '->real' }, 'c:ro')
      site.assertHost({ 'c/a': 'a', 'c/link': '->../private' })
    })

    it('may have any name', async () => {
      const names = ['__proto__', 'a b', 'line\nbreak', '-rf', '日本語', '..x', 'quote"\\', 'x'.repeat(255)]
      const files = Object.fromEntries(names.map((name) => [`Ü/${name}`, name]))
      const site = await deployed(files, 'Ü:ro')
      site.assertHost(files)
      if (process.platform !== 'linux') return
      const notUtf8 = (root: string) => Buffer.concat([Buffer.from(`${root}/Ü/`), Buffer.of(0xe9)])
      fs.writeFileSync(notUtf8(site.local), 'latin')
      await site.up('Ü:ro')
      assert.equal(fs.readFileSync(notUtf8(site.host), 'utf8'), 'latin')
    })
  })

  describe('that hold code', () => {
    it('get edits around what a container wrote, changed or deleted', async () => {
      const before = { 'app.py': '1', 'old.py': '1', 'both.py': '1', 'gone.py': '1', 'static/logo.png': '1' }
      const site = await deployed({ ...before, 'kept.py': '1' }, '.')
      const written = { 'both.py': 'H', 'kept.py': 'H', 'app.log': 'H', '__pycache__/app.pyc': 'H', 'new.json': 'H' }
      put(site.host, { ...written, 'gone.py': null })
      const edits = { 'app.py': '2', 'static/logo.png': '2', 'lib/new.py': '2', LICENSE: '2' }
      put(site.local, { ...edits, 'both.py': '2', 'gone.py': '2', 'new.json': '2', 'old.py': null, 'kept.py': null })
      assert.deepEqual(await site.up('.'), ['both.py', 'gone.py', 'new.json'])
      assert.deepEqual(site.report.keptData, ['kept.py', 'old.py'])
      site.assertHost({ ...written, ...edits, 'old.py': '1' })
    })

    it('get edits again once the local file equals the file on the host', async () => {
      const site = await deployed({ 'app.js': '1' }, '.')
      put(site.host, { 'app.js': 'H' })
      for (const content of ['H', '3']) {
        put(site.local, { 'app.js': content })
        assert.deepEqual(await site.up('.'), [])
      }
      site.assertHost({ 'app.js': '3' })
    })

    it('keep a mode that a container has set', async () => {
      const site = await deployed({ 'run.sh': '1' }, '.')
      fs.chmodSync(join(site.host, 'run.sh'), 0o711)
      put(site.local, { 'run.sh': '2' })
      await site.up('.')
      site.assertHost({ 'run.sh': '2' })
      assert.equal(modeOf(site.host, 'run.sh'), 0o711)
    })

    it('are never written or removed through a link that a container made', async () => {
      const site = await deployed({ 'a.js': '1', 'lib/b.js': '1', 'lib/c.js': '1' }, '.', 'a.js')
      const outside = { 'a.js': '1', 'b.js': '1', 'c.js': '1' }
      put(join(site.base, 'outside'), outside)
      put(site.host, { 'a.js': null, lib: null })
      const links = { 'a.js': `->${site.base}/outside/a.js`, lib: `->${site.base}/outside` }
      put(site.host, links)
      put(site.local, { 'a.js': '2', 'lib/b.js': '2', 'lib/c.js': null, 'lib/d.js': '2' })
      assert.deepEqual(await site.up('.', 'a.js'), ['a.js', 'lib/b.js', 'lib/d.js'])
      await site.down()
      site.assertHost(links)
      assert.deepEqual(read(join(site.base, 'outside')), outside)
    })

    it('lose only secrets at down, and do not bring deleted files back', async () => {
      const data = { ...postgres('pg'), 'app.db': 'seed', 'uploads/a.png': 'seed', 'app.js': '1', '.env': 'KEY=1' }
      const copies = { 'secrets/password': 'p' }
      const mounts = ['.', 'uploads', 'secrets/password:secret']
      const site = await deployed({ ...data, ...copies, 'installer.php': '1' }, ...mounts)
      put(site.host, { 'installer.php': null, 'report.txt': 'H' })
      await site.down()
      site.assertHost({ ...data, 'report.txt': 'H', 'secrets/': '' })
      assert.deepEqual(await site.up(...mounts), [])
      site.assertHost({ ...data, ...copies, 'report.txt': 'H' })
    })
  })

  describe('that hold a database', () => {
    for (const mount of ['pg', '.']) {
      it(`get no local change once the database has changed on the host, with the mount ${mount}`, async () => {
        const site = await deployed({ ...postgres('pg'), 'app.js': '1' }, mount)
        put(site.host, { 'pg/global/pg_control': 'checkpoint H' })
        const expected = read(site.host)
        put(site.local, { 'pg/base/1/100': 'local', 'pg/pg_wal/1': 'local', 'pg/PG_VERSION': null, 'app.js': '2' })
        put(site.local, { 'pg/postgresql.conf': 'port = 1', 'pg/pg_tblspc': null })
        assert.deepEqual(await site.up(mount), ['pg'])
        site.assertHost({ ...expected, ...(mount === '.' && { 'app.js': '2' }) })
      })
    }

    it('follow the local files completely or not at all while no container has written', async () => {
      const site = await deployed(postgres('data'), 'data')
      put(site.local, { 'data/base/1/100': null, 'data/base/1/101': 'rows' })
      assert.deepEqual(await site.up('data'), ['data'])
      site.assertHost(postgres('data'))
      site.checkout.removesFiles = true
      assert.deepEqual(await site.up('data'), [])
      site.assertHost(read(site.local))
    })

    it('are not seeded after a container has filled the empty directory', async () => {
      const site = await deployed({}, 'data')
      put(site.host, { 'data/1.json': 'H' })
      put(site.local, { 'data/2.json': 'local' })
      assert.deepEqual(await site.up('data'), ['data'])
      site.assertHost({ 'data/1.json': 'H' })
    })

    it('get no local journal next to a database file that has changed', async () => {
      const site = await deployed({ 'app.py': '1', 'db.sqlite3': 'seed' }, '.')
      put(site.host, { 'db.sqlite3': 'rows' })
      put(site.local, { 'db.sqlite3-wal': 'local' })
      assert.deepEqual(await site.up('.'), ['db.sqlite3-wal'])
      site.assertHost({ 'app.py': '1', 'db.sqlite3': 'rows' })
    })

    it('get edits of settings, and of the mounts within them', async () => {
      const site = await deployed({ 'data/app.db': 'seed', 'data/app.yml': '1' }, 'data')
      put(site.host, { 'data/app.db': 'rows' })
      put(site.local, { 'data/app.yml': '2', 'data/tls/key': 'k' })
      assert.deepEqual(await site.up('data', 'data/tls/key'), [])
      site.assertHost({ 'data/app.db': 'rows', 'data/app.yml': '2', 'data/tls/key': 'k' })
    })

    it('survive a machine that lacks them, a read-only mount, and down', async () => {
      const site = await deployed({ ...postgres('data'), 'single.txt': 'seed' }, 'data', 'single.txt')
      put(site.local, { data: null, 'single.txt': null })
      for (const mounts of [['data', 'single.txt'], ['data:ro'], []]) {
        assert.deepEqual(await site.up(...mounts), [])
        site.assertHost({ ...postgres('data'), 'single.txt': 'seed' })
      }
    })

    it('are seeded again after their directory was removed from the host', async () => {
      const site = await deployed(postgres('data'), 'data')
      put(site.host, { data: null })
      await site.up('data')
      site.assertHost(postgres('data'))
    })

    it('keep what a container writes during the transfer', async () => {
      const site = await deployed(postgres('data'), 'data')
      put(site.local, { 'data/base/1/100': 'local rows' })
      site.onChunk = (text) => {
        if (text === 'local rows') put(site.host, { 'data/global/pg_control': 'H' })
      }
      assert.deepEqual(await site.up('data'), ['data'])
      site.assertHost({ ...postgres('data'), 'data/global/pg_control': 'H' })
    })

    for (const content of ['ROWS', '']) {
      it(`are not seeded from a file that changes to "${content}" during the transfer`, async () => {
        const site = new Site(postgres('data'))
        site.onChunk = (text) => {
          if (text.includes('"entries"')) put(site.local, { 'data/base/1/100': content })
        }
        await assert.rejects(site.up('data'), /base\/1\/100 changed/)
        site.assertHost({})
        await site.down()
        assert.deepEqual(read(join(site.base, 'project')), {})
      })
    }

    it('are not replaced by an empty directory if the user cannot read them', async function () {
      if (process.getuid?.() === 0) this.skip()
      const site = new Site(postgres('data'))
      const unreadable = async () => {
        fs.chmodSync(join(site.local, 'data'), 0)
        return site.up('data').finally(() => fs.chmodSync(join(site.local, 'data'), 0o700))
      }
      await assert.rejects(unreadable(), /data: permission denied/)
      site.assertHost({})
      await site.up('data')
      await unreadable()
      site.assertHost(postgres('data'))
    })
  })

  describe('in an adopted directory', () => {
    it('are never deleted, and overwritten only if they were identical or were copied', async () => {
      const site = new Site({ 'same.js': '1', 'other.js': '1', 'new.js': '1', 'old.js': '1' }, 'adopted')
      put(site.host, { 'same.js': '1', 'other.js': 'H' })
      assert.deepEqual(await site.up('.'), ['other.js'])
      put(site.local, { 'same.js': '2', 'other.js': '2', 'new.js': '2', 'old.js': null })
      assert.deepEqual(await site.up('.'), ['other.js'])
      site.assertHost({ 'same.js': '2', 'other.js': 'H', 'new.js': '2', 'old.js': '1' })
    })

    it('leave a database alone, even if it was identical', async () => {
      const site = new Site(postgres('pg'), 'adopted')
      put(site.host, postgres('pg'))
      assert.deepEqual(await site.up('pg'), [])
      put(site.local, { 'pg/base/1/100': 'local' })
      assert.deepEqual(await site.up('pg'), ['pg'])
      site.assertHost(postgres('pg'))
    })
  })

  describe('after an interruption', () => {
    it('are untouched if the connection was cut', async () => {
      const site = new Site(postgres('data'))
      site.onChunk = (text) => text !== 'rows'
      await assert.rejects(site.up('data'))
      site.assertHost({})
      site.onChunk = () => {}
      await site.down()
      assert.deepEqual(read(join(site.base, 'project')), {})
    })

    it('continue with the files that have not arrived, or that have changed since', async () => {
      const site = new Site({ 'site/a': 'first', 'site/b': 'second', 'site/c': 'third' })
      site.onChunk = (text) => text !== 'third'
      await assert.rejects(site.up('site:ro'))
      put(site.local, { 'site/a': 'edited' })
      const sent: string[] = []
      site.onChunk = (text) => text.startsWith('{') || sent.push(text)
      await site.up('site:ro')
      assert.deepEqual(sent, ['edited', 'third'])
      site.assertHost({ 'site/a': 'edited', 'site/b': 'second', 'site/c': 'third' })
    })

    it('are seeded completely or not at all', async () => {
      for (let count = 0, isKilled = true; isKilled; count++) {
        const site = new Site({ ...postgres('data'), conf: '' })
        await site.up('conf:ro')
        isKilled = await isKilledAfter(count, () => site.up('data'))
        assert.ok(isKilled || count > 10)
        if (fs.existsSync(join(site.host, 'data'))) site.assertHost(postgres('data'))
        assert.deepEqual(await site.up('data'), [])
        site.assertHost(postgres('data'))
      }
    })

    it('converge, also on local files that have changed again', async () => {
      for (let count = 0, isKilled = true; isKilled; count++) {
        const site = await deployed({ 'a.js': '1', 'b.js': '1', 'c.js': '1', 'd/e.js': '1', one: '1111' }, '.', 'one')
        put(site.local, { 'a.js': '2', 'b.js': null, d: null, 'n/n.js': '2', one: '2222' })
        put(site.local, { d: '2' })
        site.checkout.removesFiles = true
        isKilled = await isKilledAfter(count, () => site.up('.', 'one'))
        assert.ok(isKilled || count > 10)
        put(site.local, { 'a.js': '3', 'b.js': '3', 'n/n.js': '3', one: '3333' })
        assert.deepEqual(await site.up('.', 'one'), [], `after ${count} changes`)
        put(site.host, { 'c.js': 'H' })
        await site.up('.', 'one')
        site.assertHost({ ...read(site.local), 'c.js': 'H' })
      }
    })

    it('name a damaged manifest, and keep all data without it', async () => {
      const site = await deployed(postgres('data'), 'data')
      put(site.base, { 'project/project-manifest.json': '{"copies":' })
      const error = await site.down().catch((error) => error.message)
      assertMentions(error, 'project-manifest.json', 'damaged')
      put(site.base, { 'project/project-manifest.json': null })
      await site.down()
      site.assertHost(postgres('data'))
    })
  })

  it('keep every file that a container wrote, and otherwise equal the local files, in any history', async () => {
    const path = fc.constantFrom('a.js', 'x', 'x/b.js', 'x/t', 'x/y', 'x/y/u', 'app.db', 'app.db-wal')
    const content = fc.constantFrom('1', '22', '->a.js', null)
    const event = fc.oneof(
      fc.record({ kind: fc.constantFrom('edit', 'edit', 'write'), path, content }),
      fc.record({ kind: fc.constant('up'), mounts: fc.subarray(['.', 'x/y', '.:ro']) }),
    )
    const replace = (root: string, path: string, content: string | null) => {
      for (const file of Object.keys(read(root))) if (path.startsWith(`${file}/`)) put(root, { [file]: null })
      put(root, { [path]: null })
      put(root, { [path]: content })
    }
    const history = fc.property(
      fc.array(event, { maxLength: 25, size: 'max' }),
      fc.boolean(),
      async (events, hasWrites) => {
        const site = await deployed({}, '.')
        site.checkout.removesFiles = true
        const written = () => Object.entries(read(site.host)).filter(([, content]) => content === 'H')
        for (const event of events) {
          if ('mounts' in event) {
            const before = written()
            await site.up(...event.mounts)
            assert.deepEqual(written(), before)
          } else if (event.kind === 'edit') replace(site.local, event.path, event.content)
          else if (hasWrites) replace(site.host, event.path, event.content && 'H')
        }
        if (hasWrites) return
        assert.deepEqual(await site.up('.'), [])
        site.assertHost(read(site.local))
      },
    )
    await fc.assert(history, { numRuns: byEffort(40, 1500) })
  })
})
