/** A receiver does not fill up: it thins, prunes, and refuses the project that floods it. `slow/restic-room.test.ts` has a real disk. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { ReadLocks } from 'rollcall-recovery/upkeep/read-locks'
import { lockRepository } from 'rollcall-recovery/upkeep/repository-lock'
import { matchSnapshot } from '../../test/snapshot.ts'
import { until } from '../../test/until.ts'
import { BackupBench } from './backup-bench.ts'
import { put } from './file-site.ts'
import { ReceiverSite, setOf } from './receiver-site.ts'

const minute = 60_000
const hour = 60 * minute
const day = 24 * hour
const megabyte = 1e6
const gigabyte = 1e9

describe('the room on a receiver', () => {
  let bench: BackupBench
  let site: ReceiverSite
  /** What each upload adds, by project. */
  let sizes: Record<string, number>

  beforeEach(async () => {
    bench = new BackupBench()
    bench.time = Date.UTC(2030, 0, 1)
    bench.diskSizes.host1 = 21 * gigabyte
    sizes = { shop: 100 * megabyte, blog: 10 * megabyte }
    bench.restic.addedBytes = (name) => sizes[name.replace('.db', '')]!
    const { diskAt } = bench.restic
    bench.restic.diskAt = (path) => ({ ...diskAt(path)!, afterPiece: () => site.upkeep.serve() })
    site = new ReceiverSite(bench.contextOf('host1'))
    await site.start(['shop', 'blog'])
  })
  afterEach(() => bench.close())

  async function pass(duration: number): Promise<void> {
    bench.time += duration
    await site.work()
  }
  /** @returns the number of failed uploads, by project */
  async function run(duration: number, interval: number, projects = ['shop', 'blog']): Promise<Record<string, number>> {
    const failures = Object.fromEntries(projects.map((project) => [project, 0]))
    for (let time = 0; time < duration; time += interval) {
      for (const project of projects) if (await site.upload(project)) failures[project]!++
      await pass(interval)
    }
    return failures
  }
  const count = (call: string) => bench.restic.calls.filter((each) => each === `${call} host1`).length
  const snapshotCount = async (project: string) => (await site.snapshots(project)).length
  const damage = () => {
    bench.restic.intercept = (call) => call === 'verify host1' && Promise.reject(new Error('a pack is damaged'))
  }

  describe('while the disk is large', () => {
    it('is freed of expired backups each hour', async () => {
      await run(5 * hour, 10 * minute, ['shop'])
      assert.ok((await snapshotCount('shop')) <= 5 + 12, `${await snapshotCount('shop')} backups`)
      assert.deepEqual(site.noticeKinds('shop'), [])
    })

    it('needs no prune for a repository that hardly grows, except after the daily verification', async () => {
      await site.reload(['shop'])
      sizes.shop = 10 * gigabyte
      await run(10 * minute, 10 * minute, ['shop'])
      sizes.shop = megabyte
      await run(23 * hour, 30 * minute, ['shop'])
      assert.equal(count('prune'), 1)
      assert.ok(count('forget') > 15, `${count('forget')} calls`)
      await pass(hour)
      assert.equal(count('prune'), 2)
    })

    it("keeps the last verified backup of this cluster if another cluster's backup has arrived later", async () => {
      await run(3 * minute, minute, ['shop'])
      const { id } = (await site.snapshots('shop')).at(-1)!
      await site.upload('shop', { cluster: 'another' })
      await pass(10 * minute)
      await run(3 * hour, 30 * minute, ['shop'])
      assert.ok((await site.snapshots('shop')).some((each) => each.id === id))
    })

    it('keeps all backups of a damaged repository', async () => {
      await run(20 * minute, 10 * minute, ['shop'])
      damage()
      await pass(day)
      await pass(minute)
      await run(3 * hour, 20 * minute, ['shop'])
      assert.equal(await snapshotCount('shop'), 2 + 9)
    })

    it('verifies before a prune that would choose between duplicates', async () => {
      await run(20 * minute, 10 * minute, ['shop'])
      await site.reload(['shop'])
      bench.restic.calls.length = 0
      bench.restic.withDuplicates.add('shop.db')
      damage()
      await run(3 * hour, 10 * minute, ['shop'])
      assert.equal(count('prune'), 0)
      assert.match(site.report('shop')!.failure, /a pack is damaged/)
    })

    it('reports a prune that fails, and tries again', async () => {
      await site.reload(['shop'])
      bench.restic.intercept = (call) => call === 'prune host1' && Promise.reject(new Error('an index is missing'))
      await run(10 * minute, 10 * minute, ['shop'])
      assert.match(site.report('shop')!.failure, /an index is missing/)
      bench.restic.intercept = () => {}
      await pass(10 * minute)
      assert.equal(site.report('shop')!.failure, '')
    })

    it('leaves a repository alone while a helper reads it', async () => {
      await run(20 * minute, 10 * minute, ['shop'])
      const locks = new ReadLocks(site.context)
      await locks.open({ kind: 'local' }, setOf('shop'))
      await run(3 * hour, 20 * minute, ['shop'])
      assert.equal(await snapshotCount('shop'), 2 + 9)
      await locks.release()
      await pass(0)
      assert.ok((await snapshotCount('shop')) < 2 + 9)
    })

    it('keeps no reader waiting for the lock of an upload, and removes that lock when it is stale', async () => {
      await site.reload(['shop'])
      await site.upload('shop')
      put(site.pathOf('shop'), { 'locks/0a': '' })
      await pass(10 * minute)
      await pass(29 * minute)
      assert.equal(count('prune'), 0)
      await pass(2 * minute)
      assert.equal(count('prune'), 1)
    })
  })

  describe('when the disk is short', () => {
    it('takes the dense backups of the project that grows most, and only as many as needed', async () => {
      sizes.shop = gigabyte
      assert.deepEqual(await run(50 * minute, 2 * minute), { shop: 0, blog: 0 })
      assert.equal(await snapshotCount('blog'), 25)
      assert.ok((await snapshotCount('shop')) >= 12, `${await snapshotCount('shop')} backups`)
      assert.deepEqual(site.noticeKinds('shop'), ['thinned'])
      assert.deepEqual(site.noticeKinds('blog'), [])
      matchSnapshot(site.report('shop')!.notices![0]!.text)
    })

    it('verifies a new repository at once, to make room in it', async () => {
      sizes.shop = 2 * gigabyte
      assert.deepEqual(await run(5 * minute, minute / 3), { shop: 0, blog: 0 })
    })

    it('makes room during the long verification of another repository', async () => {
      await site.upload('blog')
      await site.reload(['blog'])
      const verification = Promise.withResolvers<void>()
      bench.restic.intercept = (call) => call === 'verify host1' && count('verify') === 1 && verification.promise
      const passing = pass(10 * minute)
      await until('the verification runs', () => count('verify') === 1)
      await site.reload(['shop', 'blog'])
      sizes.shop = 2 * gigabyte
      assert.deepEqual(await run(30 * minute, 2 * minute, ['shop']), { shop: 0 })
      verification.resolve()
      await passing
    })

    it('refuses only the project whose daily backups do not fit, and keeps those backups', async () => {
      await site.reload(['shop', 'blog', 'wiki'])
      sizes = { shop: 3 * gigabyte, blog: 10 * megabyte, wiki: 2 * megabyte }
      const { shop, ...others } = await run(6 * day, 6 * hour, ['shop', 'blog', 'wiki'])
      assert.deepEqual(others, { blog: 0, wiki: 0 })
      assert.ok(shop! > 0)
      const dailies = (await site.snapshots('shop')).filter(({ at }) => at % day === 0)
      assert.deepEqual(
        dailies.slice(0, 3).map(({ at }) => new Date(at).getUTCDate()),
        [1, 2, 3],
      )
    })

    it('ends one huge upload, frees its room, and does not let the sender fill the disk again at once', async () => {
      await run(30 * minute, 10 * minute)
      sizes.shop = 100 * gigabyte
      assert.match(await site.upload('shop'), /the disk of host1 is full/)
      assert.equal(await site.upload('blog'), '')
      await pass(0)
      assert.ok(bench.usableSpaceOn('host1') > 19 * gigabyte)
      matchSnapshot(site.report('shop')!.notices!.find(({ kind }) => kind === 'full')!.text)

      await site.start(['shop', 'blog'])
      bench.restic.calls.length = 0
      assert.deepEqual(await run(50 * minute, 2 * minute), { shop: 25, blog: 0 })
      assert.ok(count('prune') <= 2, `${count('prune')} prunes`)
      assert.equal(await snapshotCount('blog'), 3 + 1 + 25)
    })

    it('gives its advice once for a project that it has thinned and then refused', async () => {
      sizes.shop = gigabyte
      await run(50 * minute, 2 * minute)
      sizes.shop = 100 * gigabyte
      await site.upload('shop')
      assert.deepEqual(site.noticeKinds('shop').toSorted(), ['full', 'thinned'])
      const advising = site.report('shop')!.notices!.filter(({ text }) => text.includes('backup rm shop'))
      assert.deepEqual(
        advising.map(({ kind }) => kind),
        ['full'],
      )
    })

    it('accepts a refused project again whose uploads have become small', async () => {
      await run(30 * minute, 10 * minute)
      sizes.shop = 100 * gigabyte
      await site.upload('shop')
      await pass(0)
      sizes.shop = megabyte
      await pass(hour)
      assert.equal(await site.upload('shop'), '')
      assert.deepEqual(site.noticeKinds('shop'), [])
    })

    it('refuses a sender of snapshots that cannot be deleted, until the user frees space', async () => {
      await run(30 * minute, 10 * minute)
      sizes.shop = 300 * megabyte
      for (let uploads = 0; uploads < 80; uploads++) {
        await site.upload('shop', { cluster: 'another' })
        await pass(1000)
      }
      assert.deepEqual(await run(30 * minute, 5 * minute), { shop: 6, blog: 0 })
      assert.deepEqual(site.noticeKinds('shop'), ['full'])
      bench.diskSizes.host1 = 30 * gigabyte
      await pass(0)
      assert.equal(await site.upload('shop'), '')
    })

    it('frees the partial files of a server that was stopped', async () => {
      await site.upload('shop')
      put(site.pathOf('shop'), { 'data/0a/0a1b.rest-server-temp123': 'part' })
      await site.start(['shop'])
      assert.deepEqual(fs.readdirSync(`${site.pathOf('shop')}/data/0a`), [])
    })

    it('frees the garbage of uploads that keep failing', async () => {
      await run(30 * minute, 10 * minute)
      sizes.shop = 4 * gigabyte
      bench.restic.failsHalfway = (name) => name === 'shop.db'
      assert.equal((await run(hour, 2 * minute)).blog, 0)
      assert.deepEqual(site.noticeKinds('shop'), [])
    })
  })

  describe('the report of a repository', () => {
    it('has the oldest arrival after the first backup, a restart, and the import of a history', async () => {
      const first = bench.time
      await run(minute, minute, ['shop'])
      assert.equal(site.report('shop')!.oldestAt, first)
      fs.rmSync(`${site.context.files.directory}/history.json`)
      await site.start(['shop'])
      assert.equal(site.report('shop')!.oldestAt, first)
      await site.upload('shop')
      const imported = `${site.pathOf('shop')}/snapshots/${(await site.snapshots('shop'))[1]!.id}`
      fs.utimesSync(imported, new Date(first - day), new Date(first - day))
      await pass(0)
      assert.equal(site.report('shop')!.oldestAt, first - day)
    })

    it('starts afresh when the repository has been passed on and returns', async () => {
      await site.reload(['shop'])
      await run(10 * minute, 10 * minute, ['shop'])
      await site.reload([], ['shop'])
      damage()
      await pass(day)
      assert.notEqual(site.upkeep.damageOf(setOf('shop')), '')
      fs.rmSync(site.pathOf('shop'), { recursive: true })
      await site.reload(['shop'])
      await pass(day)
      assert.equal(site.upkeep.damageOf(setOf('shop')), '')
      assert.equal(site.report('shop')!.failure, '')
    })

    it('has no failure if the repository is passed on while its verification waits', async () => {
      await site.reload(['shop'])
      await run(10 * minute, 10 * minute, ['shop'])
      await site.reload([], ['shop'])
      const lock = await lockRepository(site.context.files, setOf('shop'), 'delete')
      bench.time += day
      await site.upkeep.serve()
      const verifying = site.upkeep.startDue()
      fs.rmSync(site.pathOf('shop'), { recursive: true })
      await site.reload(['shop'])
      lock.release()
      await verifying
      assert.equal(site.report('shop')!.failure, '')
    })

    it('says that the backups have vanished with a received repository', async () => {
      await site.reload(['shop'])
      await run(10 * minute, 10 * minute, ['shop'])
      fs.rmSync(site.pathOf('shop'), { recursive: true })
      await pass(day)
      assert.match(site.report('shop')!.failure, /have vanished/)
    })
  })
})
