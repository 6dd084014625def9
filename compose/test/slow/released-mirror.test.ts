/** Today's build continues the mirror, the write-once data and the thinned history that `test/released/record-installation.ts` has recorded. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dataUnit } from 'registry/ownership'
import { MirrorRecords } from 'rollcall-recovery/host/mirror-records'
import type { RecordedInstallation } from '../../../test/released/recorded-deployment.ts'
import { recorded, releases } from '../../../test/released/releases.ts'
import { put, read } from '../file-site.ts'
import { RecordedBench } from '../recorded-bench.ts'
import { resticOnDirectories, useRealRestic } from './recorded-restic.ts'
import { plainRestic } from './restic-files.ts'

const hour = 3_600_000

/** Each upload contains its name. */
const filesOf = (uploads: readonly string[]) => Object.fromEntries(uploads.map((name) => [name, name]))

/** The times of the backups of `web` in the output of `backup ls`, oldest first. */
const timesIn = (list: string): string[] => [...list.matchAll(/^web +(\S+Z) /gm)].map(([, time]) => time!).sort()

for (const { commit } of releases) {
  const recording = recorded(commit, 'installation') as RecordedInstallation | undefined
  if (recording?.history === undefined) continue
  const { history, uploads } = recording

  describe(`the recorded data of ${commit}`, function () {
    this.timeout(300_000)
    let bench: RecordedBench
    useRealRestic()
    beforeEach(() => {
      bench = new RecordedBench(
        recording,
        resticOnDirectories(({ url }) => bench.receivedRepository(url)),
      )
    })
    afterEach(() => bench.close())

    const uploadsOn = (host: string) => bench.pathIn(host, 'web', '/uploads')

    describe('in the mirror', () => {
      const mirror = () => new MirrorRecords(bench.contextOf('host2').files, 'shop').mirror
      const recordedMoment = JSON.parse(
        recording.hosts.host2!.files.find(({ path }) => path === '.recovery/mirrors/shop.json')!.text!,
      ).moment

      /** @returns the time of the data with which the standby has started */
      async function loseOwner(): Promise<number | undefined> {
        bench.cutPower('host1')
        await bench.pass(200)
        assert.equal(bench.containerOn('host2', 'db')?.isRunning, true, bench.problems.join('\n'))
        return (await bench.ownership(dataUnit)).takeovers[0]?.backupAt
      }

      it('serves a takeover without a further round, and has what no backup has', async () => {
        assert.notDeepEqual(uploads, history.backups.at(-1)!.uploads)
        bench.mirrorLinks.byteLimit = 0
        await bench.load(dataUnit)
        const rows = read(bench.pathIn('host1', 'db', '/data'))
        assert.match(Object.values(rows).join(), /incr\s+\$7\s+reports/)
        await bench.pass(10)
        assert.equal(await loseOwner(), recordedMoment.at)
        assert.deepEqual(read(uploadsOn('host2')), filesOf(uploads))
        assert.deepEqual(read(bench.pathIn('host2', 'db', '/data')), rows)
        assert.equal(bench.textIn('host2', 'report', '/reports/runs'), '1\n')
      })

      it('stays in place, and gets the later changes', async () => {
        /** Leaves out the uploads that change. */
        const keptFiles = () =>
          Object.values(mirror().copies)
            .flatMap(({ directory }) => fs.globSync(`${bench.rootOf('host2')}${directory}/tree/{logo,runs,*/*.aof}`))
            .map((path) => fs.statSync(path, { bigint: true }))
            .map(({ ino, birthtimeNs }) => ({ ino, birthtimeNs }))
        bench.mirrorLinks.byteLimit = 0
        await bench.load(dataUnit)
        const before = keptFiles()
        assert.equal(before.length, 3)
        put(uploadsOn('host1'), { later: 'later' })
        fs.rmSync(`${uploadsOn('host1')}/unsaved`)
        bench.mirrorLinks.byteLimit = Infinity
        await bench.pass(30)
        const { moment } = mirror()
        assert.notEqual(moment?.id, recordedMoment.id)
        assert.deepEqual(keptFiles(), before)
        assert.equal(await loseOwner(), moment?.at)
        assert.deepEqual(read(uploadsOn('host2')), filesOf([...uploads.filter((name) => name !== 'unsaved'), 'later']))
      })
    })

    describe('in the tree of hard links', () => {
      const trees = () =>
        fs.globSync(`${bench.rootOf('host1')}/volumes/shop_uploads/.rollcall-backup-kept-links-*/tree/_data`)

      it('serves the next backup without new links, and frees the deleted file', async () => {
        await bench.load(dataUnit)
        await bench.advance(0)
        const [tree = assert.fail('no tree')] = trees()
        assert.deepEqual(read(tree), filesOf(history.backups.at(-1)!.uploads))
        const before = fs.statSync(`${uploadsOn('host1')}/logo`, { bigint: true })
        assert.equal(before.nlink, 2n)
        assert.equal(await bench.type('backup now shop web'), 0, bench.report())
        assert.deepEqual(trees(), [tree])
        assert.deepEqual(read(tree), filesOf(uploads))
        assert.equal(fs.statSync(`${tree}/logo`, { bigint: true }).ctimeNs, before.ctimeNs)

        fs.rmSync(`${uploadsOn('host1')}/unsaved`)
        assert.equal(await bench.during(bench.type('restore --yes shop web')), 0, bench.report())
        assert.deepEqual(read(uploadsOn('host1')), filesOf(uploads))
      })
    })

    describe('in the thinned history', () => {
      const keptTimes = timesIn(history.list)
      const kept = history.backups.filter(({ time }) => keptTimes.includes(time))

      async function listedTimes(): Promise<string[]> {
        assert.equal(await bench.type('backup ls shop'), 0, bench.report())
        return timesIn(bench.log.join('\n'))
      }

      beforeEach(() => bench.load(dataUnit))

      it('is listed as the release has listed it, without the deleted backups', async () => {
        assert.ok(kept.length >= 3 && kept.length < history.backups.length, history.list)
        assert.deepEqual(await listedTimes(), keptTimes)
        assert.match(bench.log.join('\n'), /^shop .* 14d /m)
      })

      it('is restored from each remaining backup', async () => {
        for (const { time, uploads } of kept) {
          assert.equal(await bench.during(bench.type(`restore --yes --at ${time} shop web`)), 0, bench.report())
          assert.deepEqual(read(uploadsOn('host1')), filesOf(uploads))
        }
      })

      it("is intact after today's verification and thinning, which keep the oldest and the newest backups", async () => {
        const { worker } = bench.processes.get('host2')!
        const dueAt = bench.time + 25 * hour
        bench.time = dueAt
        // One verification runs at a time.
        for (const _ of ['db', 'report', 'web']) await worker.receive().then(() => worker.startDue())
        const verifications = worker.reports().filter(({ kind }) => kind === 'verification')
        assert.deepEqual(
          verifications.map(({ at, failure }) => ({ at, failure })),
          Array(3).fill({ at: dueAt, failure: '' }),
        )
        assert.deepEqual(await listedTimes(), keptTimes)
        const url = `${bench.contextOf('host2').files.repositories}/shop.web`
        plainRestic({ title: 'host2', url, password: history.password }, 'check', '--read-data')
      })
    })
  })
}
