/** `host reboot` and `host replace` in a cluster with several projects. */

import assert from 'node:assert/strict'
import { textOf } from 'registry/client'
import { projectRecordsPrefix } from 'registry/deployments'
import { parsePlannedWork, plannedWorkKey } from 'registry/planned-work'
import { placeholderPrefix } from 'rollcall-core/model/failover/failover-plan'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { lockProject } from '../../deploy/src/store/project-lock.ts'
import { advisedCommands } from '../advice.ts'
import type { HostBench } from '../hosts/host-bench.ts'
import { Applications } from './applications.ts'

describe('maintenance of a cluster with several projects', () => {
  let applications: Applications
  let bench: HostBench
  beforeEach(async () => {
    applications = new Applications()
    bench = applications.bench
    await applications.init(3)
    for (const project of ['blog', 'shop', 'wiki']) await applications.deploy(project)
    await applications.untilArmed()
    applications.starts.length = 0
  })
  afterEach(() => applications.close())

  async function announcedWork(): Promise<ReturnType<typeof parsePlannedWork>> {
    const { value: pair } = await bench.agent.client.kv.get(plannedWorkKey, { stale: true })
    return pair && parsePlannedWork(textOf(pair), pair.Session)
  }

  /** @param whileDown runs just before the host is back */
  function delayBoots(seconds: number, whileDown: (host: string) => Promise<unknown>): void {
    bench.reboot = ({ name }) => {
      bench.cutPower(name)
      bench.after(seconds * 1000, () => whileDown(name).then(() => bench.boot(name)))
    }
  }

  describe('host reboot', () => {
    it('names the projects, hands each over twice, and ends on the original hosts', async () => {
      const before = await applications.roles()
      matchSnapshot(await bench.expectHosts('host reboot --yes --all'))
      assert.deepEqual(await applications.roles(), before)
      assert.equal(applications.starts.length, 6)
    })

    it('leaves no backup only on the host that runs the data', async () => {
      // A reboot on the doubles is too short for a backup, so host1 receives a backup beforehand.
      for (const line of ['failover --yes blog', 'backup now blog', 'failover --yes blog']) {
        await applications.type(line)
        await applications.untilArmed()
      }
      assertMentions(await bench.expectHosts('host reboot --yes host1'), 'blog: host1 has passed the earlier backups')
      assert.doesNotMatch(await applications.type('protect blog'), /earlier backups/)
    })

    it('announces the work until its end, so that a slow host stays the standby', async () => {
      const observed: unknown[] = []
      delayBoots(50, async () => observed.push(await announcedWork(), await applications.counts('standby')))
      await bench.expectHosts('host reboot --yes host1')
      assert.deepEqual(observed, [
        { hosts: ['host1'], currentHost: 'host1', projects: ['blog'] },
        { host1: 2, host2: 0, host3: 1 },
      ])
    })

    it('gives a host its roles back although the spare hosts have replaced it', async () => {
      const before = await applications.roles()
      const standbysOnHost1: unknown[] = []
      bench.agent.intercept = (request) => (request.includes('_planned-work') ? 'refused' : undefined)
      delayBoots(50, async () => standbysOnHost1.push((await applications.counts('standby')).host1))
      await bench.expectHosts('host reboot --yes host1')
      assert.deepEqual(standbysOnHost1, [0])
      assert.deepEqual(await applications.roles(), before)
      assert.deepEqual(applications.starts, ['blog host2', 'blog host1'])
    })

    it('ends the announcement after a failure, and says how to return the projects', async () => {
      bench.reboot = ({ name }) => bench.cutPower(name)
      const atExit: unknown[] = []
      const { agent } = bench
      const expireSessions = agent.expireSessions.bind(agent)
      agent.expireSessions = async () => {
        atExit.push(await announcedWork())
        await expireSessions()
      }
      const output = await bench.expectHosts('host reboot --yes host1', 1)
      assert.deepEqual(atExit, [undefined])
      await applications.returnHost('host1')
      await applications.type(advisedCommands(output).find((each) => each.startsWith('failover'))!)
      assert.deepEqual(await applications.counts('owner'), { host1: 1, host2: 1, host3: 1 })
    })

    it("warns of a user's container that has not started again, but not of Rollcall's placeholders", async () => {
      bench.settings = undefined
      await applications.deploy('notes', {}, { web: { keys: { restart: 'no' } } })
      const { containers } = bench.engineOf('host1')
      const placeholders = containers.filter(({ name }) => name.startsWith(placeholderPrefix))
      assert.ok(placeholders.length > 0)
      const { boot } = bench
      bench.boot = async (host) => {
        await boot.call(bench, host)
        for (const each of [...placeholders, bench.containerOn('host1', 'web')!]) each.State = 'exited'
      }
      const output = await bench.expectHosts('host reboot --yes host1')
      assertMentions(output, 'have not started again: notes-web-1.')
    })

    it('neither stops at a command on an isolated clone, nor waits for its containers', async () => {
      bench.settings = undefined
      await applications.deploy('notes', {}, { web: { keys: { restart: 'no' } } })
      const { kv } = bench.agent.client
      const record = JSON.parse((await kv.text(`${projectRecordsPrefix}notes`))!)
      const clone = { source: 'blog', host: 'host1', isIsolated: true }
      await kv.put(`${projectRecordsPrefix}notes`, JSON.stringify({ ...record, clone }))
      const lock = await lockProject(bench.cluster(), 'notes')
      const { boot } = bench
      bench.boot = async (host) => {
        await boot.call(bench, host)
        bench.containerOn('host1', 'web')!.State = 'exited'
      }
      const output = await bench.expectHosts('host reboot --yes host1').finally(() => lock.release())
      assert.doesNotMatch(output, /notes-web-1/)
    })
  })

  describe('host replace', () => {
    it('does not warn of data that has failed over, or of the copies of revisions on the wiped host', async () => {
      await applications.lose('host1')
      bench.wipe('host1')
      const output = await bench.expectHosts('host replace --yes host1 root@host1')
      assert.doesNotMatch(output, /Warning|blog_rows/)
      const lines = output.split('\n').filter(Boolean)
      assert.deepEqual(
        lines.filter((line, at) => lines.indexOf(line) !== at),
        [],
      )
      assert.doesNotMatch(await applications.deploy('blog'), /Warning/)
      assert.deepEqual(await applications.counts('standby'), { host1: 1, host2: 1, host3: 1 })
    })

    it('still warns of data whose standby has not taken over', async () => {
      bench.cutPower('host1')
      assertMentions(await bench.expectHosts('host replace --dry-run host1 root@host4'), 'Warning', 'volume blog_rows')
    })
  })
})
