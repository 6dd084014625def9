/** Today's plugin and recovery processes restore the backups of each release, with the real restic and without any network. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { type Repository, ResticProgram } from 'rollcall-recovery/restic/restic'
import type { KnownBackup } from '../../../test/docker/deploy/recoverable-project.ts'
import { read } from '../file-site.ts'
import { RecordedBench, recoveryRecordings } from '../recorded-bench.ts'
import { resticOnDirectories, useRealRestic } from './recorded-restic.ts'

for (const recording of recoveryRecordings) {
  const { bucket, backups, password } = recording.recovery

  describe(`the recorded backups of ${recording.commit}`, function () {
    this.timeout(300_000)
    let bench: RecordedBench

    function directoryOf({ url, environment }: Repository): string {
      if (url.startsWith(bucket.url)) {
        assert.deepEqual(environment, { AWS_ACCESS_KEY_ID: 'shop', AWS_SECRET_ACCESS_KEY: 's3cr3t-of-the-shop' })
        return bench.bucket + url.slice(bucket.url.length)
      }
      return bench.receivedRepository(url)
    }

    function removeCopiesOnHosts(): void {
      for (const host of ['host2', 'host3'])
        fs.rmSync(`${bench.rootOf(host)}/var/lib/rollcall-backups/shop.db`, { recursive: true })
    }

    /** Redis keeps each command in its append-only file. */
    function assertData(host: string, { rows }: KnownBackup): void {
      const volume = Object.values(read(bench.pathIn(host, 'db', '/data/appendonlydir'))).join()
      assert.deepEqual(volume.match(/\brow\d+/g), rows)
      assert.deepEqual(read(bench.pathIn(host, 'db', '/files')), { rows: `${rows.join('\n')}\n`, 'seed.txt': 'seed' })
    }

    async function assertRestores(backup: KnownBackup, place: string): Promise<void> {
      assert.equal(await bench.type(`restore --yes --at ${backup.time} shop db`), 0, bench.report())
      assert.deepEqual(
        bench.log.filter((line) => /^(Downloading|Warning)/.test(line)).map((line) => line.split(' ').at(-1)),
        [place],
      )
      assertData('host3', backup)
    }

    useRealRestic()
    beforeEach(async () => {
      bench = new RecordedBench(recording, resticOnDirectories(directoryOf))
      await bench.load()
    })
    afterEach(() => bench.close())

    it('are listed with their revisions, on a host and on S3', async () => {
      assert.equal(await bench.type('backup ls shop'), 0, bench.report())
      const [list = ''] = bench.log.join('\n').split('\n\nPROJECT ')
      const rows = list
        .split('\n')
        .slice(1)
        .map((line) => line.split(/ {2,}/))
      // The bucket also has the scheduled backups.
      assert.equal(rows.length, bucket.files.filter(({ path }) => path.startsWith('shop.db/snapshots/')).length)
      assert.deepEqual(
        rows.flatMap(([, time, , , revision, places]) =>
          backups.some((each) => each.time === time) ? [[time, revision, places]] : [],
        ),
        backups.toReversed().map(({ time, revision, receiver }) => [time, `${revision}`, `${receiver}, ${bucket.url}`]),
      )
    })

    it('are restored from the hosts', async () => {
      for (const backup of backups) await assertRestores(backup, backup.receiver)
    })

    it('are restored from S3', async () => {
      removeCopiesOnHosts()
      for (const backup of backups) await assertRestores(backup, bucket.url)
    })

    it('let the standby take over with the newest data after the loss of the owner', async () => {
      await bench.pass(10)
      assert.deepEqual([(await bench.ownership('db')).isArmed, bench.problems], [true, []])
      bench.cutPower('host3')
      await bench.pass(200)
      assert.deepEqual(bench.running('db'), ['host2 v2'], bench.problems.join('\n'))
      assertData('host2', backups.at(-1)!)
      assert.equal(bench.textIn('host2', 'db', '/run/secrets/password'), 'password 2')
    })

    it('open with plain restic and the saved password, and are intact', async () => {
      for (const directory of [bench.bucket, `${bench.rootOf('host2')}/var/lib/rollcall-backups`])
        await new ResticProgram().verify({ title: directory, url: `${directory}/shop.db`, password })
    })
  })
}
