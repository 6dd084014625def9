/** What `backup ls` says about the reach, the size and the growth of backups. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { overviewOf } from './histories/bench-status.ts'
import { target } from './project-bench.ts'
import { UnitBench } from './unit-bench.ts'

const hour = 3_600_000
const megabyte = 1e6

describe('backup ls', function () {
  this.timeout(60_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = { backup: '6h', 'keep-backups': '1y' }
    bench.file = { db: { image: 'db:1', volumes: ['rows:/rows'] } }
  })
  afterEach(() => bench.close())

  /** The row of the project, by the titles of the columns. */
  async function summary(line = 'backup ls'): Promise<Record<string, string | undefined>> {
    const lines = (await bench.expect(line)).split('\n').map((each) => each.split(/ {3,}/))
    const titles = lines.find(([first]) => first === 'PROJECT') ?? assert.fail(bench.report())
    const cells = lines.find(([first]) => first === 'shop') ?? assert.fail(bench.report())
    return Object.fromEntries(titles.map((title, column) => [title, cells[column]]))
  }

  /** Makes one scheduled backup for each number, which adds that many megabytes. */
  async function backUp(...sizes: number[]): Promise<void> {
    for (const size of sizes) {
      bench.restic.addedBytes = () => size * megabyte
      await bench.advance(6 * hour)
    }
  }

  it('ends with the summary that it prints for all projects', async () => {
    await bench.expect('compose up -d')
    await backUp(20, 1, 3)
    const ofAll = await summary()
    assert.deepEqual(ofAll, {
      PROJECT: 'shop',
      REACH: '12 hours',
      'KEEP-BACKUPS': '1y',
      'SIZE ON HOSTS': '24 MB on host2',
      'GROWTH PER DAY': '8 MB',
    })
    assert.equal((await summary('backup ls shop'))['GROWTH PER DAY'], '8 MB')
    matchSnapshot(bench.log.join('\n').replace(/\S+\dZ/g, 'YYYY-MM-DDTHH:MM:SSZ'))
  })

  it('does not guess the growth from a full upload, or from backups in quick succession', async () => {
    await bench.expect('compose up -d')
    await backUp(5)
    assert.equal((await summary())['GROWTH PER DAY'], 'unknown')
    await bench.expect('backup now shop')
    assert.equal((await summary())['GROWTH PER DAY'], 'unknown')
  })

  it('takes the growth from the last day, although backups have been thinned', async () => {
    await bench.expect('compose up -d')
    await backUp(1, 4, 4, 4, 4, 4, 4, 1, 1, 1, 1)
    assert.equal((await summary())['GROWTH PER DAY'], '4 MB')
  })

  it('takes the growth from the real spacing of backups that are further apart than planned', async () => {
    await bench.expect('compose up -d')
    await backUp(1)
    for (let count = 0; count < 3; count++) {
      bench.time += 6 * hour
      await backUp(1)
    }
    assert.equal((await summary())['GROWTH PER DAY'], '2 MB')
  })

  it('marks the backup from before an update in a last column', async () => {
    await bench.expect('compose up -d')
    await backUp(0)
    assert.match(await bench.expect('backup ls shop'), /^SERVICE +TIME +AGE +SIZE +REVISION +STORED ON$/m)
    bench.file.db!.image = 'db:2'
    await bench.expect('compose up -d')
    await bench.advance(1000)
    const output = await bench.expect('backup ls shop')
    assert.match(output, /^SERVICE +TIME +AGE +SIZE +REVISION +STORED ON +NOTE$/m)
    assert.equal(output.match(/host2 +before an update$/gm)?.length, 1)
  })

  it('includes a project that is down, and a project that only the hosts know', async () => {
    await bench.expect('compose up -d')
    await backUp(0, 0)
    await bench.expect('compose down')
    const { REACH, 'KEEP-BACKUPS': kept, 'GROWTH PER DAY': growth } = await summary()
    assert.deepEqual({ REACH, kept, growth }, { REACH: '6 hours', kept: '1y', growth: 'none' })
    await bench.agent.client.kv.delete('rollcall/deploy/projects/shop')
    assert.equal((await summary())['KEEP-BACKUPS'], 'unknown')
  })

  it('says how far back the backups reach on another host than that of the data', async () => {
    await bench.expect('compose up -d')
    await backUp(0, 0)
    await bench.expect('move shop db host2 --yes')
    assert.equal((await summary()).REACH, '6 hours (nothing on another host)')
    await bench.expect('backup now shop')
    assert.match((await summary()).REACH!, /^6 hours \(\d+ seconds? on another host\)$/)
  })

  it('agrees with status about the earlier backups after a handover, until protect has copied them', async () => {
    bench.settings = { failover: true, backup: '1d' }
    await bench.protect({ ...bench.file, web: { volumes: ['uploads:/uploads'] } })
    await bench.pass(120)
    await bench.during(bench.expect('failover --yes shop'))
    await bench.untilRoles('host2 host1 armed')
    await bench.advance(60_000)
    const status = async (): Promise<string> =>
      (await overviewOf(bench)).Backups.slice(0, 1)
        .map((row) => `${row.Status}: ${row.Text}`)
        .join()
    assert.match(await status(), /^warning: .* which reach back to .* are still on host2, .* reaches back to /)
    assert.match((await summary()).REACH!, / on another host\)$/)
    await bench.during(bench.expect('protect shop'))
    await bench.advance(60_000)
    const { REACH } = await summary()
    assert.equal(await status(), `passing: stored on host1, reaching back ${REACH}`)
    assert.doesNotMatch(await bench.expect('backup ls shop'), /NOTE|host2/)
  })

  it('shows the copies on two hosts in one row', async () => {
    await bench.expect('compose up -d')
    await backUp(0)
    const [source, copy] = ['host2', 'host3'].map((host) => bench.contextOf(host).files.repositories)
    fs.cpSync(source!, copy!, { recursive: true, preserveTimestamps: true })
    bench.contextOf('host3').files.saveSettings(bench.contextOf('host2').files.settings()!)
    assert.deepEqual((await bench.expect('backup ls shop')).match(/(?<=^db .*)host2.*/gm), ['host2, host3'])
  })

  describe('in a new cluster', () => {
    let former: UnitBench
    beforeEach(async () => {
      former = bench
      await former.expect(`backup target ${target}`)
      for (const name of ['shop', 'queue']) {
        former.projectName = name
        await former.expect('compose up -d')
        await former.expect(`backup now ${name}`)
      }
      bench = new UnitBench(former.world)
    })
    afterEach(() => {
      bench.close()
      bench = former
    })

    const projects = async (): Promise<string[]> =>
      (await bench.expect('backup ls')).match(/^(shop|queue)(?= {3})/gm) ?? []
    function downgrade(...names: string[]): void {
      const cluster = bench.cluster.bind(bench)
      bench.cluster = () => {
        const opened = cluster()
        for (const host of opened.hosts.all) if (names.includes(host.name)) Object.assign(host, { release: '0.9.0' })
        return opened
      }
    }

    it('lists every project of the target, also after the restore of one project', async () => {
      assertMentions(await bench.expect('backup ls'), 'No backups found', 'backup target URL')
      await bench.expect(`backup target ${target}`)
      assert.deepEqual(await projects(), ['queue', 'shop'])
      await bench.expect('restore --yes shop')
      assert.deepEqual(await projects(), ['queue', 'shop'])
    })

    it('fails if the target cannot be read', async () => {
      await bench.expect(`backup target --read-only ${target}`)
      bench.restic.intercept = (call) => call === `list ${target}` && Promise.reject(new Error('the bucket is gone'))
      assertMentions(await bench.expect('backup ls', 1), 'the bucket is gone')
    })

    it('asks an upgraded host, and warns if all hosts have release 0.9.0', async () => {
      await bench.expect(`backup target --read-only ${target}`)
      downgrade('host1', 'host2')
      assert.deepEqual(await projects(), ['queue', 'shop'])
      downgrade('host3')
      assertMentions(await bench.expect('backup ls'), 'Warning', target, 'host upgrade')
      assert.deepEqual(
        bench.helperCalls.filter((call) => call.endsWith('indexedProjects')),
        ['host3 indexedProjects'],
      )
    })
  })

  it('advises a label in a cluster without backups', async () => {
    bench.settings = undefined
    await bench.expect('compose up -d')
    assertMentions(await bench.expect('backup ls'), 'No backups found', 'rollcall.backup')
  })
})
