/** Backups with a second cluster, with faulty targets, with a standby, and with data that they cannot cover. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { assertMentions } from '../../test/mentions.ts'
import { until } from '../../test/until.ts'
import { put, read } from './file-site.ts'
import { ProjectBench, target } from './project-bench.ts'
import type { ServiceEntry } from './project-file.ts'

const [minute, day] = [60_000, 86_400_000]
const db: ServiceEntry = { image: 'db:1', backup: '5m', host: 'host2', volumes: ['data:/data'] }
const withStandby: ServiceEntry = {
  ...db,
  host: 'host2,host3',
  labels: { 'rollcall.failover': 'exclusive', 'rollcall.max-data-loss': '15m' },
}

describe('the protection of a project', () => {
  let bench: ProjectBench
  beforeEach(() => {
    bench = new ProjectBench()
  })
  afterEach(() => bench.close())

  const write = (content: string, cluster = bench) => cluster.writeFile('db', '/data/rows', content)
  const rows = (cluster = bench) => cluster.readFile('db', '/data/rows')
  const repository = () => `${bench.rootOf('host1')}/var/lib/rollcall-backups/shop.db`
  const silenceTarget = () => {
    bench.restic.intercept = (call) => call.endsWith(target) && new Promise(() => {})
  }
  /** The backup has "saved", and the volume has "later". */
  async function prepare(service = db): Promise<void> {
    await bench.apply({ db: service })
    if (service === withStandby) await bench.pass(3)
    write('saved')
    await bench.expect('backup now shop')
    write('later')
  }

  describe('with a second cluster', () => {
    let spare: ProjectBench
    beforeEach(async () => {
      spare = new ProjectBench(bench.world)
      put(bench.directory, { 'db.conf': 'settings' })
      await bench.expect(`backup target ${target}`)
      await prepare({ ...db, volumes: ['data:/data', './db.conf:/db.conf:ro'] })
    })
    afterEach(() => spare.close())

    async function drill(targetArguments: string): Promise<void> {
      await spare.expect(`backup target ${targetArguments}`)
      await spare.apply({ db })
      await spare.expect('restore --yes shop db')
      assert.equal(rows(spare), 'saved')
      write('drill', spare)
      await spare.advance(minute)
    }

    it("prefers the cluster's own backup to that of a drill", async () => {
      await drill(target)
      await bench.expect('backup now shop')
      await spare.expect('backup now shop')
      write('damaged')
      await bench.expect('restore --yes shop db')
      assert.equal(rows(), 'later')
    })

    it('changes nothing at a read-only target', async () => {
      const before = read(bench.world.targets)
      await drill(`--read-only ${target}`)
      await spare.expect('backup now shop')
      await spare.advance(day)
      const writes = spare.restic.calls.filter((call) => /^(prepare|upload|forget|prune|unlock) s3/.test(call))
      assert.deepEqual([read(bench.world.targets), writes], [before, []])
    })

    it('restores the project without up', async () => {
      await spare.expect(`backup target ${target}`)
      await spare.expect('restore --yes shop')
      assert.deepEqual(
        [rows(spare), spare.stateOf('db'), spare.readFile('db', '/db.conf')],
        ['saved', 'db:1 running', 'settings'],
      )
    })
  })

  describe('with a standby', () => {
    async function isArmed(): Promise<boolean> {
      await bench.pass(7)
      return (await bench.ownership('db')).isArmed
    }
    /** The hosts act while the command waits. */
    async function failOver(): Promise<void> {
      let hasEnded = false
      const command = bench.type('failover --yes shop db').finally(() => {
        hasEnded = true
      })
      // A timeout of the test ends the processes.
      const { processes } = bench
      while (!hasEnded && processes.size > 0) await bench.pass(0.25).then(() => new Promise(setImmediate))
      assert.equal(await command, 0, bench.report())
    }

    it('is unarmed from the addition of a volume until its backup a minute later', async () => {
      await prepare(withStandby)
      assert.equal(await isArmed(), true)
      await bench.apply({ db: { ...withStandby, volumes: ['data:/data', 'dumps:/dumps'] } })
      bench.writeFile('db', '/dumps/dump', 'dump')
      assert.equal(await isArmed(), false)
      await bench.advance(minute)
      assert.equal(await isArmed(), true)
      bench.cutPower('host2')
      await failOver()
      assert.deepEqual(
        [bench.stateOf('db'), rows(), bench.readFile('db', '/dumps/dump')],
        ['db:1 running', 'later', 'dump'],
      )
    })

    it('hands over while a further target is silent', async () => {
      await bench.expect(`backup target ${target}`)
      await prepare(withStandby)
      assert.equal(await isArmed(), true)
      silenceTarget()
      await failOver()
      assert.deepEqual([bench.find('db')?.host, bench.stateOf('db'), rows()], ['host3', 'db:1 running', 'later'])
    })

    it('is unarmed if the last backup is too old, although it has a future date', async () => {
      bench.clockErrors.host2 = 30 * day
      await prepare(withStandby)
      await bench.pass(7)
      bench.clockErrors.host2 = 0
      bench.time += 20 * minute
      assert.equal(await isArmed(), false)
    })
  })

  it('continues on the receiver while an upload to a further target hangs', async () => {
    await bench.expect(`backup target ${target}`)
    await prepare()
    bench.restic.intercept = (call) => call === `upload ${target}` && new Promise(() => {})
    const { worker } = bench.processes.get('host2')!
    for (const content of ['second', 'third']) {
      write(content)
      bench.time += 5 * minute
      await until(`the receiver has the ${content} backup`, () => {
        void worker.startDue()
        return worker.reports().some((each) => each.target === 'host1' && each.at > bench.time - minute)
      })
    }
    bench.cutPower('host2')
    await bench.expect('restore --yes shop db')
    assert.equal(rows(), 'third')
  })

  it('does not make an update wait for a silent target', async () => {
    await bench.expect(`backup target ${target}`)
    await prepare()
    silenceTarget()
    await bench.apply({ db: { ...db, image: 'db:2' } })
    await until(
      'the receiver has the backup from before the update',
      () => fs.readdirSync(`${repository()}/snapshots`).length === 2,
    )
  })

  it('frees the space of failed uploads in a repository without snapshots', async () => {
    await bench.apply({ db })
    bench.restic.intercept = (call) => call === 'upload host1' && Promise.reject(new Error('the disk of host1 is full'))
    for (const duration of [minute, 10 * minute, day]) await bench.advance(duration)
    assertMentions(bench.restic.calls, 'prune host1')
  })

  const vanished = async () =>
    (await bench.reports())
      .filter(({ notices }) => notices?.some(({ kind }) => kind === 'vanished'))
      .map((each) => each.target)

  it("reports within minutes that the receiver's repository has vanished, and makes a new backup", async () => {
    await prepare({ ...db, backup: '1d' })
    await bench.advance(minute)
    fs.rmSync(repository(), { recursive: true })
    for (let count = 0; count < 3; count++) await bench.advance(minute)
    assertMentions(await vanished(), 'host1')
    write('damaged')
    await bench.expect('restore --yes shop db')
    assert.equal(rows(), 'later')
  })

  it('reports an emptied bucket despite later backups and a restart, until backup now', async () => {
    await bench.expect(`backup target ${target}`)
    await prepare()
    fs.rmSync(bench.world.targets, { recursive: true })
    await bench.advance(5 * minute)
    await bench.startProcess('host2')
    await bench.advance(5 * minute)
    assert.deepEqual(await vanished(), [target])
    await bench.expect('backup now shop')
    await bench.advance(0)
    assert.deepEqual(await vanished(), [])
  })

  it('names data on a network mount, and plans no backup that must fail', async () => {
    const { readFileSync } = fs
    const mount = `1 1 0:1 / ${bench.rootOf('host2')}/mnt/nas rw - nfs4 nas:/ rw\n`
    const withMount = (path: string, options: never) =>
      path === '/proc/self/mountinfo' ? readFileSync(path, 'utf8') + mount : readFileSync(path, options)
    put(bench.rootOf('host2'), { 'mnt/nas/film': 'film' })
    bench.defaultBackup = '1h'
    Object.assign(fs, { readFileSync: withMount })
    syncBuiltinESMExports()
    try {
      const output = await bench.apply({ media: { host: 'host2', volumes: ['/mnt/nas:/media'] } })
      await bench.advance(minute)
      assert.deepEqual(
        (await bench.reports()).flatMap(({ failure }) => failure || []),
        [],
      )
      assertMentions(output, '/mnt/nas')
    } finally {
      Object.assign(fs, { readFileSync })
      syncBuiltinESMExports()
    }
  })
})
