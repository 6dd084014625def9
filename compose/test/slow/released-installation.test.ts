/** Today's build takes over the unit, the job and the settings that `test/released/record-installation.ts` has recorded. */
import assert from 'node:assert/strict'
import { parseNotifySettings } from 'registry/notify-settings'
import { dataUnit } from 'registry/ownership'
import { readJob } from 'rollcall-core/store/job-records'
import { MirrorRecords } from 'rollcall-recovery/host/mirror-records'
import { featuresOf, parseEnv } from '../../../scripts/installer/lib/env-file.ts'
import { lost } from '../../../test/released/differences.ts'
import type { RecordedInstallation } from '../../../test/released/recorded-deployment.ts'
import { recorded, releases } from '../../../test/released/releases.ts'
import { currentMembers } from '../../deploy/src/cli/access/members.ts'
import { readSettings } from '../../deploy/src/cli/access/settings.ts'
import { protect } from '../../deploy/src/cli/commands/protect.ts'
import { isWitness } from '../../deploy/src/cli/installation/host-machine.ts'
import { excludedHosts } from '../../deploy/src/store/host-records.ts'
import { AgentDouble } from '../agent-double.ts'
import { read, removeSites, Site } from '../file-site.ts'
import { RecordedBench } from '../recorded-bench.ts'
import { resticOnDirectories, useRealRestic } from './recorded-restic.ts'

for (const { commit } of releases) {
  const recording = recorded(commit, 'installation') as RecordedInstallation | undefined
  if (recording === undefined) continue
  const { alerts, history, installedFiles, keys, settings, uploads, witness } = recording

  describe(`the recorded settings of the hosts that the init of ${commit} has set up`, () => {
    afterEach(removeSites)

    it('lead the laptop to its hosts', () => {
      const { local } = new Site({ 'rollcall/settings.json': settings })
      assert.deepEqual([...lost(JSON.parse(settings), readSettings({ DOCKER_CONFIG: local }), '')], [])
    })

    it('describe secured hosts with a private network, of which all but a witness are entry hosts', () => {
      for (const [host, files] of Object.entries(installedFiles)) {
        const { values } = parseEnv(Buffer.from(files.settings), '.env')
        assert.equal(values.NODE_NAME, host)
        assert.equal(values.FLOATING_IP || undefined, host === witness ? undefined : '10.0.77.50')
        assert.equal(isWitness({ cluster: 'any', settings: values } as never), host === witness)
        assert.deepEqual(featuresOf(values.COMPOSE_FILE), { isSecure: true, usesHostNetwork: false, hasNetwork: true })
      }
    })

    if (witness)
      it('mark the witness, also after gossip has forgotten the host', async () => {
        const agent = new AgentDouble()
        for (const [key, text] of Object.entries(keys)) await agent.put(key, text)
        const Check = { CheckID: 'serfHealth', Name: 'Serf Health Status' }
        for (const Node of Object.keys(installedFiles))
          await agent.json('/v1/catalog/register', 'PUT', JSON.stringify({ Node, Address: '192.0.2.1', Check }))
        assert.deepEqual(await excludedHosts(agent.client), { abandoned: [], witnesses: [witness] })
        const members = await currentMembers(agent.client, false)
        assert.deepEqual(
          members.flatMap(({ name, isWitness }) => (isWitness ? name : [])),
          [witness],
        )
      })

    it('have the URLs of the alerts and of the heartbeat', () => {
      for (const { notifySettings } of Object.values(installedFiles)) {
        const { url, heartbeatUrl } = parseNotifySettings(notifySettings) ?? assert.fail(notifySettings)
        assert.deepEqual({ url, heartbeat: heartbeatUrl }, alerts)
      }
    })
  })

  describe(`the recorded unit of ${commit}`, function () {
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

    it('keeps its standby armed, and changes only the mirror in its key', async () => {
      await bench.load(dataUnit)
      const { mirror: _, ...before } = JSON.parse(keys['rollcall/deploy/failover/shop/_data']!)
      for (let seconds = 0; seconds < 30; seconds++) {
        await bench.pass(1)
        const { serial, changedAt, mirror, ...rest } = await bench.ownership(dataUnit)
        assert.deepEqual({ ...rest, serial: before.serial, changedAt: before.changedAt }, before)
      }
      const { mirror } = await bench.ownership(dataUnit)
      const method = { kind: 'reading', reason: 'this process has no access to trace events' }
      assert.deepEqual(mirror, { epoch: before.epoch, standby: 'host2', loss: 15_000, method })
      assert.deepEqual(bench.problems, [])
    })

    // `released-mirror.test.ts` has the takeovers of a unit that was recorded with a mirror.
    for (const source of history ? [] : ['backup', 'mirror'])
      it(`fails over with the data of the ${source}`, async () => {
        if (source === 'backup') bench.mirrorLinks.byteLimit = 0
        await bench.load(dataUnit)
        await bench.pass(10)
        const { moment } = new MirrorRecords(bench.contextOf('host2').files, 'shop').mirror
        assert.equal(moment !== undefined, source === 'mirror')
        bench.cutPower('host1')
        await bench.pass(200)
        const [takeover] = (await bench.ownership(dataUnit)).takeovers
        assert.equal(takeover!.backupAt === moment?.at, source === 'mirror')
        assert.deepEqual(Object.keys(read(bench.pathIn('host2', 'web', '/uploads'))), uploads)
        assert.equal(bench.textIn('host2', 'report', '/reports/runs'), '1\n')
        assert.equal(bench.containerOn('host2', 'db')?.isRunning, true)
        assert.equal(bench.containerOn('host2', 'report')?.isRunning, false)
      })

    it('runs its job at the next scheduled time, and keeps the earlier run', async () => {
      await bench.load(dataUnit)
      const job = async () => (await readJob(bench.agent.client, { project: 'shop', service: 'report' })).state!
      const { nextAt, runs } = await job()
      bench.time = nextAt
      await bench.pass(5)
      await bench.processes.get('host1')!.worker.runJobs()
      const [newest, ...earlier] = (await job()).runs
      assert.equal(newest?.scheduledAt, nextAt)
      assert.equal(newest?.host, 'host1')
      assert.deepEqual(earlier, runs)
    })

    it('keeps the schedule and the runs of its job through a prune and a `protect`, and repeats no time', async () => {
      await bench.load(dataUnit)
      const job = async () => (await readJob(bench.agent.client, { project: 'shop', service: 'report' })).state!
      const runJobs = async () => {
        for (let round = 0; round < 3; round++)
          for (const { worker } of bench.processes.values()) await worker.runJobs()
      }
      const recordedJob = await job()
      bench.time = recordedJob.nextAt
      await bench.pass(5)
      await runJobs()
      assert.equal(bench.engineOf('host1').find('rollcall-job-shop.report')?.isRunning, true)
      const run = bench.containers.find(({ Labels }) => 'rollcall.deploy.run' in Labels)
      run!.exit(0)
      await runJobs()
      const { runs, usedTimes, nextAt } = await job()
      assert.deepEqual(runs.slice(1), recordedJob.runs)
      bench.engineOf('host1').pruneContainers()
      await bench.runCommand(protect, ['shop'])
      assert.equal(bench.containerOn('host1', 'report')?.State, 'created', bench.log.join('\n'))
      await bench.pass(5)
      await runJobs()
      const after = await job()
      assert.notEqual(after.plan, recordedJob.plan, bench.log.join('\n'))
      assert.deepEqual(after, { ...after, runs, usedTimes, nextAt, since: recordedJob.since, isPaused: false })
    })
  })
}
