/** The mirror of a unit, from its first round to a takeover or a handover. */
import assert from 'node:assert/strict'
import { hash, randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { dirname, relative } from 'node:path'
import { mock } from 'node:test'
import { currentMirror, dataUnit } from 'registry/ownership'
import { dataIdentityOf } from 'rollcall-recovery/data/data-identities'
import { dataItemsOf } from 'rollcall-recovery/data/data-items'
import { MirrorSender } from 'rollcall-recovery/mirror/mirror-sender'
import { assertMentions } from '../../test/mentions.ts'
import { put, read } from './file-site.ts'
import { site, UnitBench } from './unit-bench.ts'

const minute = 60_000
const tableSize = 2e6

describe('the mirror of a unit', function () {
  this.timeout(90_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  const ownership = () => bench.ownership(dataUnit)
  const mirror = async () => currentMirror(await ownership())
  const addTable = () => fs.writeFileSync(bench.pathOf('db', '/rows/table'), randomBytes(tableSize))
  async function loseOwner(): Promise<void> {
    bench.cutPower('host1')
    await bench.untilRoles('host2 host1 unarmed')
  }
  async function bytesSentDuring(work: () => Promise<unknown>): Promise<number> {
    const before = bench.mirrorLinks.sentBytes
    await work()
    return bench.mirrorLinks.sentBytes - before
  }

  it('arms the standby before the first backup, and a takeover loses seconds', async () => {
    await bench.apply(site())
    bench.restic.intercept = (call) => /^(up|down)load/.test(call) && Promise.reject(new Error('no backups'))
    assert.ok((await bench.untilRoles('host1 host2 armed')) < 10)
    bench.store('recent')
    await bench.pass(11)
    assert.equal((await mirror())?.loss, 15_000)
    await loseOwner()
    assert.equal(bench.stored, 'recent recent')
    assert.ok((await ownership()).takeovers[0]!.loss < 26_000)
  })

  it('lets only the first backup wait for the first copy', async () => {
    await bench.apply(site())
    await bench.untilRoles('host1 host2 armed')
    let isCopying = true
    let uploads = 0
    const getter = mock.getter(MirrorSender.prototype, 'isSendingFirstCopy', () => isCopying)
    using _ = { [Symbol.dispose]: () => getter.mock.restore() }
    bench.restic.intercept = (call) => {
      if (call.startsWith('upload')) uploads++
    }
    await bench.advance(2 * minute)
    assert.equal(uploads, 0)
    isCopying = false
    await bench.advance(minute)
    const firstUploads = uploads
    assert.ok(firstUploads > 0)
    isCopying = true
    await bench.advance(20 * minute)
    assert.equal(uploads, 2 * firstUploads)
  })

  it('makes the first backup after half an hour of an endless first copy', async () => {
    await bench.apply(site())
    await bench.untilRoles('host1 host2 armed')
    const getter = mock.getter(MirrorSender.prototype, 'isSendingFirstCopy', () => true)
    using _ = { [Symbol.dispose]: () => getter.mock.restore() }
    let uploads = 0
    bench.restic.intercept = (call) => {
      if (call.startsWith('upload')) uploads++
    }
    await bench.advance(28 * minute)
    assert.equal(uploads, 0)
    await bench.advance(3 * minute)
    assert.ok(uploads > 0)
  })

  describe('after tracking has left out rounds', () => {
    beforeEach(async () => {
      await bench.protect()
      const { worker } = bench.processes.get('host1')!
      const sendRound = worker.sendRound.bind(worker)
      worker.sendRound = async (request) => ({ ...(await sendRound(request)), method: { kind: 'tracking' } })
      worker.mayHaveChanges = () => false
      await bench.untilRound()
      await bench.pass(8)
    })

    it('reports the loss from the last time at which nothing had changed', async () => {
      const { at } = bench.momentOn('host2')!
      const cutAt = bench.time
      await loseOwner()
      const { backupAt, loss, powerCutLoss = Infinity } = (await ownership()).takeovers[0]!
      assert.ok(backupAt >= at + 6000 && backupAt <= cutAt, `${backupAt - at} ms after the round`)
      assert.ok(powerCutLoss >= cutAt - backupAt && powerCutLoss <= 3000, `${powerCutLoss} ms`)
      assert.ok(loss >= 15_000 && loss <= 17_000, `${loss} ms`)
    })

    it('reports no lesser loss if the recovery process of the owner had stopped', async () => {
      await bench.during(bench.processes.get('host1')!.process.failovers.prepareStop())
      bench.cutPower('host1')
      await bench.pass(280)
      await bench.untilRoles('host2 host1 unarmed')
      assert.equal((await ownership()).takeovers[0]!.powerCutLoss, undefined)
    })
  })

  it('changes nothing in the key while its rounds are steady', async () => {
    await bench.protect()
    await bench.pass(12)
    const { serial } = await ownership()
    const { at } = bench.momentOn('host2')!
    await bench.pass(30)
    assert.equal((await ownership()).serial, serial)
    assert.equal(bench.momentOn('host2')!.at - at, 30_000)
  })

  it('follows a file that becomes a directory, a single file, and a directory of the project', async () => {
    put(bench.directory, { 'media/index.html': 'deployed', 'counter.txt': '0' })
    await bench.protect(site({ web: { volumes: ['uploads:/uploads', './media:/media', './counter.txt:/counter'] } }))
    put(bench.pathOf('db', '/rows'), { file: null, 'file/inner': 'row', link: '->file' })
    bench.writeFile('web', '/counter', '7')
    bench.writeFile('web', '/media/upload', 'picture')
    await bench.untilRound()
    await loseOwner()
    assert.deepEqual(read(bench.pathOf('db', '/rows')), { 'file/inner': 'row', link: '->file' })
    assert.deepEqual(read(bench.pathOf('web', '/media')), { 'index.html': 'deployed', upload: 'picture' })
    assert.equal(bench.readFile('web', '/counter'), '7')
    put(bench.directory, { 'media/index.html': 'redesigned' })
    await bench.expect('compose up -d')
    assert.deepEqual(read(bench.pathOf('web', '/media')), { 'index.html': 'redesigned', upload: 'picture' })
  })

  it('reports failing rounds, and disarms the standby when the backups are too old as well', async () => {
    bench.settings = { failover: true, backup: '1h', 'max-data-loss': '2m' }
    await bench.protect()
    bench.space.host2 = 0
    await bench.pass(12)
    const { kind, text } = (await mirror())!.problem!
    assert.equal(kind, 'failing')
    assertMentions(text, 'host2', 'Free some space')
    bench.time += 2 * minute
    await bench.untilRoles('host1 host2 unarmed')
    await bench.pass(6)
    assertMentions((await ownership()).reason, 'mirror on host2', '2m')
    delete bench.space.host2
    await bench.untilRoles('host1 host2 armed')
    assert.equal((await mirror())?.problem, undefined)
  })

  it('has no published age while the standby lacks it', async () => {
    await bench.protect()
    for (const directory of bench.mirrorCopiesOn('host2')) fs.rmSync(directory, { recursive: true })
    bench.mirrorLinks.byteLimit = 0
    await bench.pass(7)
    assert.equal((await mirror())?.loss, 0)
    bench.mirrorLinks.byteLimit = Infinity
    await bench.untilRound()
    await bench.pass(3)
    assert.equal((await mirror())?.loss, 15_000)
  })

  it('does not keep a handover waiting if neither rounds nor backups work', async () => {
    await bench.protect()
    bench.restic.intercept = (call) => call === 'verify host2' && Promise.reject(new Error('a pack is damaged'))
    await bench.advance(10 * minute)
    await bench.untilRound()
    await bench.pass(6)
    bench.mirrorLinks.byteLimit = 0
    assertMentions(await bench.during(bench.expect('failover --yes shop', 1)), 'neither rounds nor backups')
  })

  it("gives way to a backup from after an update, although the owner's clock is behind", async () => {
    bench.clockErrors.host1 = -2 * minute
    await bench.protect()
    bench.mirrorLinks.byteLimit = 0
    await bench.apply(site({ db: { image: 'db:2' } }))
    bench.store('migrated')
    await bench.untilRoles('host1 host2 armed')
    // The double of restic dates each arrival by the sender's clock.
    for (const path of fs.globSync(`${bench.contextOf('host2').files.repositories}/*/snapshots/*`)) {
      const arrival = new Date(fs.statSync(path).mtimeMs + 2 * minute)
      fs.utimesSync(path, arrival, arrival)
    }
    await loseOwner()
    assert.equal(bench.stored, 'migrated migrated')
  })

  it('follows a path of the standby that leads to another place', async () => {
    put(bench.directory, { 'media/index.html': 'deployed' })
    await bench.protect(site({ web: { volumes: ['uploads:/uploads', './media:/media'] } }))
    const root = bench.rootOf('host2')
    const path = root + bench.pathOf('web', '/media').slice(bench.rootOf('host1').length)
    fs.mkdirSync(`${root}/srv/large/media`, { recursive: true })
    fs.mkdirSync(dirname(path), { recursive: true })
    fs.symlinkSync(relative(dirname(path), `${root}/srv/large/media`), path)
    await bench.untilRound()
    await bench.untilRoles('host1 host2 armed')
    await loseOwner()
    assert.equal(bench.stored, 'later later')
    assert.equal(bench.readFile('web', '/media/index.html'), 'deployed')
  })

  it('keeps the identity of a directory inside another mount', async () => {
    const web = { volumes: ['uploads:/uploads', './media:/media'] }
    await bench.protect(
      site({ web, scaler: { volumes: ['./media/small:/small'], labels: { 'rollcall.backup': '2m' } } }),
    )
    const identityOn = async (host: string) => {
      const context = bench.contextOf(host)
      const { items } = await dataItemsOf(context, [{ number: 1, mounts: bench.find('scaler')!.container.Mounts }])
      return dataIdentityOf(context, items[0]!).id
    }
    const before = await identityOn('host1')
    await loseOwner()
    assert.notEqual(before, '')
    assert.equal(await identityOn('host2'), before)
  })

  it('does not let an old backup take its place after it has armed the standby', async () => {
    bench.settings = { failover: true, 'takeover-after': '20s', backup: '1h', 'max-data-loss': '2m' }
    await bench.protect()
    bench.time += 10 * minute
    await bench.untilRound()
    await bench.untilRoles('host1 host2 armed')
    bench.cutPower('host1')
    await bench.pass(18)
    bench.engineOf('host2').onChange = () => {
      for (const path of bench.mirrorCopiesOn('host2')) fs.rmSync(path, { recursive: true })
    }
    await bench.pass(10)
    assert.equal(bench.runningOn('host2'), '')
  })

  it('survives a takeover that is killed after its first rename', async () => {
    await bench.protect()
    await bench.untilRound()
    const { renameSync } = fs
    let renames = 0
    fs.renameSync = (from, to) => {
      if (/rollcall-mirror-\w+\/data$/.test(`${from}`) && ++renames > 1) throw new Error('killed')
      renameSync(from, to)
    }
    try {
      bench.cutPower('host1')
      await bench.pass(24)
    } finally {
      fs.renameSync = renameSync
    }
    assert.ok(renames > 1)
    await bench.startProcess('host2')
    await bench.pass(25)
    assert.equal(bench.runningOn('host2'), 'db front web worker')
    assert.equal(bench.stored, 'later later')
  })

  it('sends only the differences after a restart of either host, and after a deployment', async () => {
    await bench.protect()
    addTable()
    await bench.untilRound()
    const interruptions = [
      () => bench.startProcess('host1'),
      () => bench.startProcess('host2'),
      () => bench.apply(site({ web: { image: 'app:2' } })),
    ]
    for (const interrupt of interruptions)
      assert.ok((await bytesSentDuring(() => interrupt().then(() => bench.untilRound()))) < tableSize / 20)
  })

  it('begins with the backup that release 0.8.0 has unpacked', async () => {
    await bench.apply(site())
    addTable()
    const { files, root } = bench.contextOf('host2')
    const { DockerRootDir } = await bench.contextOf('host2').engine.info()
    const key = `${files.repositories}/shop.db rows ${DockerRootDir}/volumes/shop_rows/_data`
    const directory = `${files.directory}/unpacked/.rollcall-standby-${hash('sha256', key).slice(0, 16)}`
    fs.cpSync(bench.pathOf('db', '/rows'), `${directory}/_data`, { recursive: true })
    files.write('unpacked/shop.json', { copies: { [directory.slice(root.length)]: { snapshot: 'a', bytes: 1 } } })
    assert.ok((await bytesSentDuring(() => bench.untilRound())) < tableSize / 20)
    assert.deepEqual(fs.readdirSync(`${files.directory}/unpacked`), [])
  })

  describe('after a handover', () => {
    const handOver = () => bench.during(bench.expect('failover --yes shop'))

    it("consists of the old data, once the new owner's backup has arrived", async () => {
      await bench.protect()
      addTable()
      bench.restic.intercept = (call) => /^(up|down)load/.test(call) && Promise.reject(new Error('no backups'))
      await handOver()
      assert.equal(bench.stored, 'later later')
      bench.store('third')
      await bench.pass(20)
      assert.deepEqual(bench.allContents('host1'), ['later', 'later'])
      bench.restic.intercept = () => {}
      assert.ok((await bytesSentDuring(() => bench.untilRound('host1'))) < tableSize / 20)
      assert.deepEqual([...bench.engineOf('host1').volumes.keys()], [])
      await handOver()
      assert.equal(bench.stored, 'third third')
    })

    it('keeps the old data if a directory is replaced before the first round', async () => {
      await bench.protect()
      await handOver()
      const rows = bench.pathOf('db', '/rows')
      fs.renameSync(rows, `${rows}.unmounted`)
      put(rows, { file: 'empty' })
      await bench.pass(30)
      assert.equal(await bench.roles(), 'host2 host1 unarmed')
      assert.equal((await mirror())?.problem?.kind, 'replaced')
      assert.deepEqual(bench.allContents('host1'), ['later', 'later'])
    })

    it('can be handed back at once', async () => {
      await bench.protect()
      await handOver()
      bench.store('third')
      await handOver()
      assert.equal(bench.find('db')?.host, 'host1')
      assert.equal(bench.stored, 'third third')
    })

    it('leaves data with lost writes aside, although an earlier handover has failed', async () => {
      await bench.protect()
      const { onChange } = bench.engineOf('host1')
      bench.engineOf('host1').onChange = () => {
        onChange()
        if (bench.runningOn('host1') === 'front') bench.mirrorLinks.byteLimit = 0
      }
      await bench.during(bench.expect('failover --yes shop', 1))
      bench.engineOf('host1').onChange = onChange
      await bench.pass(4)
      assert.equal(bench.runningOn('host1'), 'db front web worker')
      bench.store('lost')
      bench.cutPower('host3')
      await loseOwner()
      bench.mirrorLinks.byteLimit = Infinity
      await bench.boot('host1')
      await bench.advance(minute)
      await bench.untilRound('host1')
      assert.deepEqual(bench.allContents('host1'), ['lost', 'lost'])
    })
  })

  describe("after a mount's directory was replaced", () => {
    let rows: string
    beforeEach(async () => {
      await bench.protect()
      rows = bench.pathOf('db', '/rows')
      fs.renameSync(rows, `${rows}.unmounted`)
      put(rows, { file: 'empty' })
      await bench.untilRoles('host1 host2 unarmed')
      await bench.pass(2)
    })

    it('stops its rounds, also after "up" and a restart, while the backups continue', async () => {
      const { id } = bench.momentOn('host2')!
      await bench.apply(site({ web: { image: 'app:2' } }))
      await bench.startProcess('host1')
      await bench.expect('backup now shop')
      await bench.pass(20)
      assert.equal(await bench.roles(), 'host1 host2 unarmed')
      assert.equal((await mirror())?.problem?.kind, 'replaced')
      assertMentions((await mirror())!.problem!.text, 'shop_rows')
      assertMentions(await bench.during(bench.expect('failover --yes shop', 1)), 'shop_rows', 'stays on host1')
      assert.equal(bench.momentOn('host2')?.id, id)
    })

    it('continues when the directory is back', async () => {
      fs.rmSync(rows, { recursive: true })
      fs.renameSync(`${rows}.unmounted`, rows)
      await bench.untilRoles('host1 host2 armed')
      assert.equal((await mirror())?.problem, undefined)
    })

    it('continues after a restore', async () => {
      await bench.expect('restore --yes shop')
      await bench.untilRoles('host1 host2 armed')
      await bench.untilRound()
    })

    it('sets its copy aside when the standby starts from a backup of the new data', async () => {
      bench.time += 3 * minute
      await bench.expect('backup now shop')
      bench.cutPower('host1')
      await bench.during(bench.expect('failover --yes shop'))
      await bench.pass(6)
      assert.equal(bench.stored, 'empty later')
      assert.deepEqual(bench.mirrorCopiesOn('host2'), [])
      assert.deepEqual(bench.allContents('host2').sort(), ['empty', 'later', 'saved'])
    })

    it('starts the unit if the download of the new data needs its room', async () => {
      bench.time += 3 * minute
      await bench.expect('backup now shop')
      Object.defineProperty(bench.space, 'host2', { get: () => (bench.mirrorCopiesOn('host2').length > 0 ? 1 : 1e9) })
      bench.cutPower('host1')
      await bench.during(bench.expect('failover --yes shop'))
      assert.equal(bench.stored, 'saved saved')
    })

    it('sets its former copy aside when the user accepts the new data', async () => {
      await bench.expect('protect --accept-data shop')
      await bench.untilRoles('host1 host2 armed')
      await bench.untilRound()
      assert.deepEqual(bench.allContents('host2'), ['saved'])
      await loseOwner()
      assert.equal(bench.stored, 'empty later')
    })
  })
})
