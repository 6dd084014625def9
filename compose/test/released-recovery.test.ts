/**
 * Today's plugin and recovery processes take over the revisions and the standby that each release has stored.
 * `slow/released-backups.test.ts` opens the repositories, which needs restic.
 */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { readBackupReports } from 'registry/backup-reports'
import { ownershipKey, parseOwnership } from 'registry/ownership'
import { tagsOf } from 'rollcall-core/model/backups/snapshots'
import { fenceCommands } from 'rollcall-recovery/failover/fence'
import { repositoriesOf } from 'rollcall-recovery/host/repositories'
import { rollback } from '../deploy/src/cli/commands/rollback.ts'
import { RecordedBench, recoveryRecordings } from './recorded-bench.ts'
import { ResticDouble } from './restic-double.ts'

for (const recording of recoveryRecordings) {
  const { commit, keys, recovery } = recording
  const reportsOf = (host: string) =>
    readBackupReports(recovery.hosts[host]!.services.find(({ Service }) => Service === 'rollcall-recovery')?.Meta)
  const newest = recovery.backups.at(-1)!

  describe(`the recorded revisions and standby of ${commit}`, () => {
    let bench: RecordedBench
    beforeEach(async () => {
      // The double cannot read the recorded repositories, so it lists the newest backup.
      const restic = new ResticDouble('')
      const { epoch } = reportsOf('host3')[0]!
      const tags = tagsOf({ at: 0, epoch, isNew: false, revision: newest.revision, rootOwner: '0.0', sizes: {} })
      restic.list = async ({ url }) => [{ id: fs.readdirSync(`${url}/snapshots`)[0]!, time: newest.time, tags }]
      bench = new RecordedBench(recording, restic)
      await bench.load()
    })
    afterEach(() => bench.close())

    const containerIds = () => bench.engines.flatMap(({ containers }) => containers.map(({ Id }) => Id))

    it('keep the standby armed, and change neither the key nor a container', async () => {
      const stored = keys[ownershipKey('shop', 'db')]!
      const { owner, standby, isArmed, isExclusive } = parseOwnership(stored) ?? assert.fail(stored)
      assert.deepEqual([owner, standby, isArmed, isExclusive], ['host3', 'host2', true, true])
      const before = containerIds()
      await bench.pass(30)
      assert.deepEqual(await bench.ownership('db'), JSON.parse(stored))
      assert.deepEqual([containerIds(), bench.running('db'), bench.problems], [before, ['host3 v2'], []])
    })

    it('keep the fence open for the recorded address, for a limited time', async () => {
      await bench.pass(30)
      const { unit, addresses, duration } = bench.fences.get('host3') ?? assert.fail('no fence')
      const recorded = recovery.hosts.host3!.fences
      assert.deepEqual(addresses, [...new Set(recorded.match(/\d+(\.\d+){3}/g))])
      assert.ok(duration > 0 && duration <= 12_000, `${duration}`)
      // Under another name, the release's table would stay, and would cut the service off.
      assert.equal(fenceCommands(unit, addresses, duration, 0, [])[0], `add ${/^table \S+ \S+/.exec(recorded)}`)
    })

    it('disarm the standby when its host fails', async () => {
      await bench.pass(3)
      bench.cutPower('host2')
      await bench.pass(6)
      assert.deepEqual([(await bench.ownership('db')).isArmed, bench.running('db')], [false, ['host3 v2']])
    })

    it('have reports of both targets, which the new processes continue', () => {
      const uploads = reportsOf('host3').filter(({ kind }) => kind === 'upload')
      assert.deepEqual(
        uploads.map(({ target, at, failure }) => [target, at, failure]),
        ['host2', recovery.bucket.url].map((target) => [target, Date.parse(newest.time), '']),
      )
      for (const host of ['host2', 'host3']) {
        const continued = bench.processes.get(host)!.worker.reports()
        const active = continued.filter(({ kind }) => kind !== 'history')
        // The releases before 0.9.0 reported neither a stranded history nor how far back a repository reaches.
        const hasReach = reportsOf(host).some(({ oldestAt }) => oldestAt !== undefined)
        const comparable = hasReach ? continued : active.map(({ oldestAt, ...report }) => report)
        assert.deepEqual(new Set(comparable), new Set(reportsOf(host)))
        const reaching = active.filter(({ oldestAt }) => oldestAt !== undefined).map(({ target }) => target)
        assert.deepEqual(reaching, host === 'host2' ? ['host2'] : [])
      }
    })

    it('have stranded a history on the owner, which the new process holds', () => {
      const reports = [...bench.processes.values()].flatMap(({ worker }) => worker.reports())
      const holders = reports.flatMap(({ kind, target }) => (kind === 'history' ? target : []))
      assert.deepEqual(holders, ['host3'])
    })

    it("have a password with which the receiver accepts the sender's uploads", async () => {
      const [sender, receiver] = [bench.contextOf('host3'), bench.contextOf('host2')]
      const [repository] = repositoriesOf(sender, sender.files.plan('shop')!.jobs[0]!)
      assert.deepEqual([repository?.title, repository?.password], [receiver.host, recovery.password])
      await bench.restic.unlock(repository!)
    })

    it('roll back to the containers and files of revision 1 and of revision 2, and keep the data', async () => {
      for (const version of [1, 2]) {
        assert.equal(await bench.runCommand(rollback, ['--yes', 'shop', `${version}`]), 0, bench.report())
        assert.deepEqual(bench.running('db'), [`host3 v${version}`])
        assert.equal((await bench.ownership('db')).standby, 'host2', bench.report())
        assert.equal(bench.textIn('host3', 'db', '/run/secrets/password'), `password ${version}`)
        assert.equal(bench.textIn('host3', 'db', '/files/rows'), `${recovery.rows.join('\n')}\n`)
        for (const { name } of bench.engines) {
          assert.equal(bench.containerOn(name as never, 'web')?.variable('VERSION'), `${version}`)
          assert.equal(bench.textIn(name, 'web', '/site/index.html'), `page ${version}`)
        }
      }
    })
  })
}
