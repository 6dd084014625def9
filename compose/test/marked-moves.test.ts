/** Moves of the mounts that `x-rollcall.data` names. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { put, read } from './file-site.ts'
import { directoryOf, imitateImageDirectory, useMounts } from './marked-site.ts'
import { ProjectBench } from './project-bench.ts'
import { openDatabase, readOrders } from './sqlite-files.ts'

describe('a move', () => {
  let bench: ProjectBench
  const mounts = useMounts()
  const mountShare = (host: string) => mounts.set(`${bench.rootOf(host)}/mnt/nas`, 'nfs4')
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  async function deploy(data: Record<string, string>, volumes: string[]): Promise<void> {
    bench.settings = { data }
    await bench.apply({ web: { host: 'host1,host2', volumes } })
    assert.equal(bench.find('web')?.host, 'host1')
  }
  const move = (status = 0) => bench.expect('move --yes shop web host2', status)
  /** Runs when the move is about to stop the service. */
  function beforeStop(action: () => void): void {
    bench.intercept((request) => {
      if (!request.includes('/stop')) return undefined
      bench.intercept(() => undefined)
      action()
      return undefined
    })
  }
  const filesOn = (host: string, name: string): unknown[] =>
    Object.entries(read(bench.rootOf(host))).flatMap(([path, content]) => (path.endsWith(`/${name}`) ? content : []))

  it('says what happens to each marked mount', async () => {
    for (const host of ['host1', 'host2']) mountShare(host)
    const data = { cache: 'disposable', '/mnt/nas': 'shared' }
    await deploy(data, ['cache:/cache', '/mnt/nas:/media'])
    put(bench.rootOf('host2') + bench.engineOf('host2').createVolume({ Name: 'shop_cache' }).Mountpoint, {
      page: 'old',
    })
    matchSnapshot(await bench.expect('move shop web host2', 1))
  })

  describe('of disposable data', () => {
    beforeEach(async () => {
      imitateImageDirectory(bench, '/cache')
      await deploy({ cache: 'disposable', './tmp': 'disposable' }, ['rows:/rows', 'cache:/cache', './tmp:/tmp'])
      for (const path of ['/rows', '/cache', '/tmp']) {
        bench.writeFile('web', `${path}/file`, path)
        fs.chmodSync(bench.pathOf('web', path), 0o2770)
      }
    })

    it("keeps the mode, adds only the image's files, and sets the old content aside", async () => {
      await move()
      assert.deepEqual(directoryOf(bench, 'web', '/cache'), { entries: ['seed'], mode: '2770' })
      assert.deepEqual(directoryOf(bench, 'web', '/tmp'), { entries: [], mode: '2770' })
      assert.deepEqual(filesOn('host2', 'file'), ['/rows'])
      assert.deepEqual(filesOn('host1', 'file').sort(), ['/cache', '/rows', '/tmp'])
      assert.deepEqual(bench.leftovers('host2'), [])
    })

    it('sets aside what the target has', async () => {
      const volume = bench.engineOf('host2').createVolume({ Name: 'shop_cache' })
      put(bench.rootOf('host2') + volume.Mountpoint, { stale: 'volume' })
      put(bench.pathOf('web', '/tmp').replace('host1', 'host2'), { stale: 'path' })
      assertMentions(await move(), 'docker volume rm shop_cache.rollcall-moved-')
      assert.deepEqual(directoryOf(bench, 'web', '/cache').entries, ['seed'])
      assert.deepEqual(directoryOf(bench, 'web', '/tmp').entries, [])
      assert.deepEqual(filesOn('host2', 'stale').sort(), ['path', 'volume'])
    })

    it('is undone without a trace on the target', async () => {
      bench.intercept((request) => {
        if (!request.includes('/stop')) return undefined
        bench.intercept(() => undefined)
        return 'refused'
      })
      await move(1)
      assert.equal(bench.stateOf('web'), 'app:1 running')
      assert.equal(bench.readFile('web', '/cache/file'), '/cache')
      assert.deepEqual([...bench.engineOf('host2').volumes.keys()], [])
      assert.equal(fs.existsSync(bench.pathOf('web', '/tmp').replace('host1', 'host2')), false)
    })

    it("sets the mode after an interruption that follows the image's files", async () => {
      let isFilled = false
      bench.intercept((request) => {
        if (isFilled && request.startsWith('DELETE /containers')) return 'unreachable'
        isFilled ||= request.includes('rollcall-fill')
        return undefined
      })
      assertMentions(await move(1), 'unfinished')
      bench.intercept(() => undefined)
      await move()
      assert.deepEqual(directoryOf(bench, 'web', '/cache'), { entries: ['seed'], mode: '2770' })
      assert.equal(bench.engineOf('host2').find('rollcall-fill-shop-web-1'), undefined)
    })
  })

  it('takes a disposable mount point there and back', async () => {
    for (const host of ['host1', 'host2']) {
      put(bench.rootOf(host), { 'srv/disk/file': host })
      mounts.set(`${bench.rootOf(host)}/srv/disk`, 'ext4')
    }
    fs.rmSync(`${bench.rootOf('host2')}/srv/disk/file`)
    await deploy({ '/srv/disk': 'disposable' }, ['/srv/disk:/cache'])
    fs.chmodSync(bench.pathOf('web', '/cache'), 0o2770)
    await move()
    assert.deepEqual(directoryOf(bench, 'web', '/cache'), { entries: [], mode: '2770' })
    await bench.expect('move --yes shop web host1')
    assert.equal(bench.readFile('web', '/cache/file'), undefined)
    assert.deepEqual(filesOn('host1', 'file'), ['host1'])
  })

  it('keeps the mounts inside a disposable directory', async () => {
    put(bench.directory, { 'tmp/a/settings.conf': 'settings' })
    const volumes = ['./tmp:/tmp', './tmp/a/settings.conf:/settings.conf:ro', './tmp/b:/pages:ro']
    await deploy({ './tmp': 'disposable' }, volumes)
    for (const path of ['/tmp/file', '/tmp/a/file', '/pages/file']) bench.writeFile('web', path, 'cached')
    await move()
    assert.equal(bench.readFile('web', '/settings.conf'), 'settings')
    assert.deepEqual(directoryOf(bench, 'web', '/pages').entries, [])
    assert.deepEqual(filesOn('host2', 'file'), [])
  })

  describe('of shared data', () => {
    beforeEach(async () => {
      mountShare('host1')
      await deploy({ '/mnt/nas/films': 'shared' }, ['rows:/rows', '/mnt/nas/films:/media'])
      bench.writeFile('web', '/media/film', 'film')
    })

    it('is refused while the target lacks the share', async () => {
      put(bench.rootOf('host2'), { 'mnt/nas/films/film': 'local' })
      matchSnapshot(await move(1))
      assert.equal(bench.find('web')?.host, 'host1')
    })

    it('is refused if the source has written to its own disk', async () => {
      mounts.clear()
      mountShare('host2')
      assertMentions(await move(1), '/mnt/nas/films on host1', 'x-rollcall.data')
    })

    it('neither copies nor renames the data, and asks only the mount table', async () => {
      mountShare('host2')
      await move()
      assert.equal(bench.find('web')?.host, 'host2')
      assert.deepEqual(read(`${bench.rootOf('host1')}/mnt/nas`), { 'films/film': 'film' })
      assert.deepEqual(filesOn('host2', 'film'), [])
    })
  })

  describe('of write-once data', () => {
    it('copies the files before the stop, and afterwards only the changes', async () => {
      mounts.set(bench.rootOf('host1'), 'ext4')
      await deploy({ uploads: 'write-once' }, ['uploads:/uploads'])
      const top = bench.pathOf('web', '/uploads')
      put(top, {
        'a/kept': '1',
        'a/edited': '2',
        'a/deleted': '3',
        'b/renamed': '4',
        'c/replaced': '5',
        'd/first': '6',
      })
      fs.linkSync(`${top}/d/first`, `${top}/a/second`)
      fs.symlinkSync('a', `${top}/link`)
      bench.time += 3_600_000
      let earlyInode = 0
      beforeStop(() => {
        const [early = ''] = fs.globSync(`${bench.rootOf('host2')}/volumes/shop_uploads/.rollcall-move-*/data/a/kept`)
        earlyInode = fs.statSync(early).ino
        fs.linkSync(early, `${bench.rootOf('host2')}/reserved-inode`)
        const { atime, mtime } = fs.statSync(`${top}/a/edited`)
        fs.writeFileSync(`${top}/a/edited`, 'x')
        fs.utimesSync(`${top}/a/edited`, atime, mtime)
        for (const name of ['a/deleted', 'c', 'link']) fs.rmSync(`${top}/${name}`, { recursive: true })
        for (const name of ['b', 'd']) fs.renameSync(`${top}/${name}`, `${top}/${name}2`)
        put(top, { c: 'file', 'link/added': '7' })
      })
      assertMentions(await move(), 'write-once')
      assert.deepEqual(read(bench.pathOf('web', '/uploads')), {
        'a/kept': '1',
        'a/edited': 'x',
        'a/second': '6',
        'b2/renamed': '4',
        c: 'file',
        'd2/first': '6',
        'link/added': '7',
      })
      assert.equal(fs.statSync(bench.pathOf('web', '/uploads/a/kept')).ino, earlyInode)
    })

    it('has each transaction of a database that changes after the early copy, and no outdated log', async () => {
      mounts.set(bench.rootOf('host1'), 'ext4')
      await deploy({ uploads: 'write-once' }, ['uploads:/uploads'])
      const database = openDatabase(bench.pathOf('web', '/uploads/index'), 'wal')
      database.exec("INSERT INTO orders VALUES ('early')")
      bench.time += 86_400_000
      beforeStop(() => {
        database.exec("INSERT INTO orders VALUES ('late')")
        database.close()
      })
      await move()
      assert.deepEqual(fs.readdirSync(bench.pathOf('web', '/uploads')), ['index'])
      assert.deepEqual(readOrders(bench.pathOf('web', '/uploads/index')), ['early', 'late'])
    })
  })
})
