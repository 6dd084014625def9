/** Restores of the mounts that `x-rollcall.data` names, and the owner of an empty volume after a restore or a takeover. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { put, read } from './file-site.ts'
import { directoryOf, imitateImageDirectory, useMounts } from './marked-site.ts'
import { ProjectBench } from './project-bench.ts'
import { UnitBench } from './unit-bench.ts'

describe('a restore', () => {
  let bench: ProjectBench
  const mounts = useMounts()
  const mountShare = (host: string) => mounts.set(`${bench.rootOf(host)}/mnt/nas`, 'nfs4')
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  function deploy(data: Record<string, string>, volumes: string[], image = 'app:1'): Promise<string> {
    bench.settings = { data }
    return bench.apply({ web: { image, backup: '1h', volumes } })
  }
  /** The backup has "saved" in each directory, and the service has "later". */
  async function backUp(paths: string[]): Promise<void> {
    for (const path of paths) bench.writeFile('web', `${path}/file`, 'saved')
    await bench.expect('backup now shop')
    for (const path of paths) bench.writeFile('web', `${path}/file`, 'later')
  }
  const linesAbout = (word: string, output: string): string[] =>
    output.split('\n').filter((line) => line.includes(word))

  describe('of disposable data', () => {
    const volumes = ['rows:/rows', 'cache:/cache', './tmp:/tmp']
    const data = { cache: 'disposable', './tmp': 'disposable' }
    beforeEach(async () => {
      imitateImageDirectory(bench, '/cache')
      await deploy(data, volumes)
      for (const path of ['/cache', '/tmp']) fs.chmodSync(bench.pathOf('web', path), 0o2770)
      await backUp(['/rows', '/cache', '/tmp'])
    })
    function assertStartsEmpty(): void {
      assert.equal(bench.readFile('web', '/rows/file'), 'saved')
      assert.deepEqual(directoryOf(bench, 'web', '/cache'), { entries: ['seed'], mode: '2770' })
      assert.deepEqual(directoryOf(bench, 'web', '/tmp'), { entries: [], mode: '2770' })
    }

    it("gives the present container the mode of the backup, and only the image's files", async () => {
      matchSnapshot(linesAbout('disposable', await bench.expect('restore --yes shop')))
      assertStartsEmpty()
    })

    it('does the same on another host', async () => {
      bench.cutPower('host1')
      await bench.expect('abandon --yes --restore host1')
      assertStartsEmpty()
    })

    it('does the same in a rollback', async () => {
      bench.writeFile('web', '/rows/file', 'saved')
      await deploy(data, volumes, 'app:2')
      bench.writeFile('web', '/rows/file', 'migrated')
      await bench.expect('rollback --with-data --yes shop')
      assertStartsEmpty()
    })

    it('keeps the data that is no longer disposable', async () => {
      await deploy({}, volumes)
      const output = await bench.expect('restore --yes shop')
      matchSnapshot(linesAbout('shop_cache', output))
      assert.equal(bench.readFile('web', '/rows/file'), 'saved')
      assert.equal(bench.readFile('web', '/cache/file'), 'later')
      assert.equal(bench.readFile('web', '/tmp/file'), 'later')
    })
  })

  it('is refused if the backup has only empty directories in place of real data', async () => {
    await deploy({ cache: 'disposable' }, ['cache:/cache'])
    await backUp(['/cache'])
    await deploy({}, ['cache:/cache'])
    matchSnapshot(await bench.expect('restore --yes shop', 1))
    assert.equal(bench.readFile('web', '/cache/file'), 'later')
  })

  it('brings back a backup from before the data became disposable', async () => {
    await deploy({}, ['cache:/cache'])
    await backUp(['/cache'])
    await deploy({ cache: 'disposable' }, ['cache:/cache'])
    await bench.expect('restore --yes shop')
    assert.equal(bench.readFile('web', '/cache/file'), 'saved')
  })

  describe('of shared data', () => {
    const volumes = ['rows:/rows', '/mnt/nas:/media']
    beforeEach(async () => {
      await deploy({}, volumes)
      await backUp(['/rows', '/media'])
      mountShare('host1')
      await deploy({ '/mnt/nas': 'shared' }, volumes)
    })

    it('ignores a backup from before the setting', async () => {
      matchSnapshot(linesAbout('/mnt/nas', await bench.expect('restore --yes shop')))
      assert.equal(bench.readFile('web', '/rows/file'), 'saved')
      assert.equal(bench.readFile('web', '/media/file'), 'later')
    })

    it('is refused until the host has the share', async () => {
      matchSnapshot(await bench.expect('restore --yes --host host2 shop', 1))
      assert.equal(bench.readFile('web', '/rows/file'), 'later')
      assert.deepEqual([...bench.engineOf('host2').volumes.keys()], [])
      mountShare('host2')
      put(bench.rootOf('host2'), { 'mnt/nas/file': 'later' })
      assertMentions(await bench.expect('restore --yes --host host2 shop'), 'host2')
      assert.equal(bench.readFile('web', '/rows/file'), 'saved')
      assert.deepEqual(read(`${bench.rootOf('host2')}/mnt`), { 'nas/file': 'later' })
    })
  })
})

describe('an empty volume', () => {
  let bench: UnitBench
  beforeEach(async () => {
    bench = new UnitBench()
    imitateImageDirectory(bench, '/spool')
    await bench.apply({ web: { volumes: ['spool:/spool'] } })
    fs.rmSync(bench.pathOf('web', '/spool/seed'))
    fs.chmodSync(bench.pathOf('web', '/spool'), 0o2770)
    await bench.advance(60_000)
    await bench.untilRoles('host1 host2 armed')
    await bench.untilRound()
  })
  afterEach(() => bench.close())

  it('keeps its mode in a takeover', async () => {
    bench.cutPower('host1')
    await bench.untilRoles('host2 host1 unarmed')
    assert.deepEqual(directoryOf(bench, 'web', '/spool'), { entries: ['seed'], mode: '2770' })
  })
})

describe('a deployed file in a disposable directory', function () {
  this.timeout(90_000)
  const file = { web: { volumes: ['rows:/rows', './tmp:/tmp'] } }
  let bench: UnitBench
  beforeEach(async () => {
    bench = new UnitBench()
    bench.settings = { failover: true, 'takeover-after': '20s', data: { './tmp': 'disposable' } }
    put(bench.directory, { 'tmp/.htaccess': 'deny' })
    await bench.apply(file)
    await bench.advance(60_000)
    await bench.untilRoles('host1 host2 armed')
    await bench.untilRound()
  })
  afterEach(() => bench.close())

  async function assertReturnsWithUp(): Promise<void> {
    assert.deepEqual(directoryOf(bench, 'web', '/tmp').entries, [])
    await bench.apply(file)
    assert.equal(bench.readFile('web', '/tmp/.htaccess'), 'deny')
  }

  it('returns with the next deployment after a takeover', async () => {
    bench.cutPower('host1')
    await bench.untilRoles('host2 host1 unarmed')
    await assertReturnsWithUp()
  })

  it('returns with the next deployment after a restore', async () => {
    await bench.expect('backup now shop')
    await bench.during(bench.expect('restore --yes shop'))
    await assertReturnsWithUp()
  })
})
