/** What `host remove` does with the repositories of the leaving host. The shell scripts run for real, on the directories of the bench. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { keepForOf } from 'rollcall-recovery/upkeep/project-retention'
import { assertMentions } from '../../test/mentions.ts'
import { hostNamed } from '../deploy/src/cli/commands/hosts.ts'
import { evacuateBackups } from '../deploy/src/cli/installation/backup-evacuation.ts'
import { put } from './file-site.ts'
import { backupDiskAt } from './hosts/backup-disk.ts'
import { arrivalsOn, hostsWithRepository, repositoryOn } from './passed-histories.ts'
import { ProjectBench } from './project-bench.ts'

const day = 86_400_000

describe('the backups of a host that is removed', () => {
  let bench: ProjectBench
  /** What host1 has received from host2. */
  let early: Record<string, number>

  beforeEach(async () => {
    bench = new ProjectBench()
    // tar keeps whole seconds.
    bench.time = Math.ceil(bench.time / 1000) * 1000
    bench.settings = { 'keep-backups': '365d' }
    await bench.apply({ db: { image: 'db:1', backup: '7d', host: 'host2', volumes: ['data:/data'] } })
    bench.writeFile('db', '/data/rows', 'first')
    await bench.expect('backup now shop')
    put(repositoryOn(bench, 'host1'), { 'keys/': '', 'index/': '' })
    early = arrivalsOn(bench, 'host1')
    assert.notDeepEqual(early, {})
    bench.time += day
  })
  afterEach(() => bench.close())

  async function evacuate(others = ['host2', 'host3'], release?: string): Promise<void> {
    const shellOf = (name: string) => ({ name, machine: { backups: backupDiskAt(bench.rootOf(name)) } })
    await bench.expect('drain host1')
    let failure: unknown
    await bench.runCommand(async (_cluster, _args, resources) => {
      hostNamed(resources!, 'host1').release = release
      await evacuateBackups(resources!, shellOf('host1'), others.map(shellOf)).catch((error) => {
        failure = error
      })
      return 0
    }, [])
    if (failure) throw failure
  }

  it('are copied without the help of a host before the minimum release', async () => {
    bench.historyLinks.unplug('10.210.3.253')
    bench.intercept((request) => (request === 'HELPER passHistories' ? 'refused' : undefined))
    await evacuate(['host2', 'host3'], '0.8.0')
    assert.deepEqual(arrivalsOn(bench, 'host3'), early)
  })
  /** Gives host3 a repository with one later backup. */
  async function backUpToHost3(): Promise<Record<string, number>> {
    await bench.expect('drain host1')
    await bench.expect('backup now shop')
    return arrivalsOn(bench, 'host3')
  }

  it('reach their receiver', async () => {
    await evacuate()
    assert.deepEqual(hostsWithRepository(bench), ['host3'])
    assert.deepEqual(arrivalsOn(bench, 'host3'), early)
  })

  it('stop the removal if the receiver cannot take them', async () => {
    bench.space.host3 = 1
    await assert.rejects(evacuate(), /host1 stays in the cluster/)
    assertMentions(bench.log, 'Free some space')
    assert.deepEqual(arrivalsOn(bench, 'host1'), early)
  })

  it('avoid the host with the data of a project that is down, and take keep-backups along', async () => {
    await bench.expect('compose down')
    await evacuate()
    assert.deepEqual(hostsWithRepository(bench), ['host1', 'host3'])
    assert.deepEqual(arrivalsOn(bench, 'host3'), early)
    assert.equal(keepForOf(bench.contextOf('host3').files, 'shop'), 365 * day)
  })

  it('avoid the host with the data of a renamed service', async () => {
    await bench.apply({ database: bench.file.db! })
    await evacuate()
    assert.deepEqual(hostsWithRepository(bench), ['host1', 'host3'])
  })

  it('go to the host with the data if no other host stays, with a warning', async () => {
    await bench.expect('compose down')
    await evacuate(['host2'])
    assert.deepEqual(arrivalsOn(bench, 'host2'), early)
    assertMentions(bench.log, 'also has the data')
  })

  it("are merged into the receiver's repository if the project is down, also twice", async () => {
    const later = await backUpToHost3()
    await bench.expect('compose down')
    for (let run = 0; run < 2; run++) {
      await evacuate()
      assert.deepEqual(arrivalsOn(bench, 'host3'), { ...early, ...later })
      assert.deepEqual(fs.readdirSync(bench.contextOf('host3').files.repositories), ['shop.db'])
    }
  })

  it('are stored once beside a repository with which they cannot be merged', async () => {
    await backUpToHost3()
    await bench.expect('compose down')
    put(repositoryOn(bench, 'host3'), { password: 'other' })
    await evacuate()
    assertMentions(bench.log, 'cannot merge', 'password')
    await evacuate()
    const [aside, ...further] = fs.globSync('from-host1-*/shop.db', {
      cwd: bench.contextOf('host3').files.repositories,
    })
    assert.deepEqual(arrivalsOn(bench, 'host3', aside), early)
    assert.deepEqual(further, [])
  })
})
