/** Further targets with their own interval, and without the right to delete. `slow/append-only.test.ts` runs the real restic. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { type Snapshot, snapshotOf } from 'rollcall-core/model/backups/snapshots'
import { assertMentions } from '../../test/mentions.ts'
import { target } from './project-bench.ts'
import type { ServiceEntry } from './project-file.ts'
import { UnitBench } from './unit-bench.ts'

const minute = 60_000
const hour = 60 * minute
const service = (name: string, backup: string): ServiceEntry => ({ host: 'host1', backup, volumes: [`${name}:/data`] })

describe('a further target', () => {
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.settings = undefined
  })
  afterEach(() => bench.close())

  /** The oldest first. @param url undefined for the receiver */
  function backupsOf(name: string, url?: string): Snapshot[] {
    const directories = url
      ? [`${bench.world.targets}/${encodeURIComponent(`${url}/shop.${name}`)}`]
      : ['host2', 'host3'].map((host) => `${bench.contextOf(host).files.repositories}/shop.${name}`)
    return fs
      .globSync(directories.map((directory) => `${directory}/snapshots/*`))
      .flatMap((path) => snapshotOf(JSON.parse(fs.readFileSync(path, 'utf8'))) ?? [])
      .sort((one, other) => one.at - other.at)
  }

  /** Since the first backup. */
  const minutesOf = (backups: Snapshot[]): number[] =>
    backups.map(({ at }) => Math.round((at - backups[0]!.at) / minute))
  const countersOf = (backups: Snapshot[]) => backups.map(({ counter }) => counter)
  const storedTarget = () => bench.contextOf('host1').files.settings()!.targets[0]!

  async function pass(steps: number, step: number): Promise<void> {
    for (let count = 0; count < steps; count++) await bench.advance(step)
  }

  function fail(failing: string, message: string): void {
    bench.restic.intercept = (call) => call.startsWith(failing) && Promise.reject(new Error(message))
  }

  describe('that is new', () => {
    for (const option of ['', '--interval 1d '])
      it(`gets the first backups of all projects at once, with "backup target ${option}URL"`, async () => {
        await bench.apply({ db: service('db', '1h') })
        bench.projectName = 'blog'
        await bench.apply({ web: { ...service('web', '1d'), host: 'host2' } })
        await pass(2, 5 * minute)
        assertMentions(await bench.expect(`backup target ${option}${target}`), 'first backup of blog and shop')
        await bench.advance(0)
        const arrived = (await bench.reports()).filter((each) => each.kind === 'upload' && each.target === target)
        assert.deepEqual(arrived.flatMap(({ project, at }) => (at > 0 ? project : [])).sort(), ['blog', 'shop'])
        assert.doesNotMatch(await bench.expect(`backup target ${option}${target}`), /first backup/)
      })

    it('gets its first backup at once from the host that has taken a project over', async () => {
      bench.settings = { failover: true, 'takeover-after': '20s' }
      await bench.protect({ db: { volumes: ['rows:/rows'] }, web: { volumes: ['uploads:/uploads'] } })
      bench.cutPower('host1')
      await bench.pass(60)
      await bench.advance(minute)
      await bench.expect(`backup target ${target}`)
      await bench.advance(0)
      assert.deepEqual(
        backupsOf('db', target).map(({ host }) => host),
        ['host2'],
      )
    })

    it('waits for a database that has only just started', async () => {
      await bench.apply({ db: service('db', '1h') })
      await bench.expect(`backup target ${target}`)
      await bench.advance(0)
      assert.equal(backupsOf('db', target).length, 0)
      await bench.advance(minute)
      assert.equal(backupsOf('db', target).length, 1)
    })
  })

  describe('with an interval', () => {
    it('gets the nearest regular backup, with all services of that moment', async () => {
      await bench.expect(`backup target --interval 26m ${target}`)
      await bench.apply({ db: service('db', '10m'), web: service('web', '10m') })
      await pass(32, 2 * minute)
      assert.deepEqual(minutesOf(backupsOf('db')), [0, 10, 20, 30, 40, 50, 60])
      assert.deepEqual(countersOf(backupsOf('db', target)), [1, 4, 7])
      assert.deepEqual(countersOf(backupsOf('web', target)), [1, 4, 7])
    })

    it('freezes no service along with a more frequent service', async () => {
      await bench.expect(`backup target --interval 30m ${target}`)
      await bench.apply({ db: service('db', '5m'), web: service('web', '25m') })
      await pass(12, 5 * minute)
      assert.deepEqual(minutesOf(backupsOf('web')), [0, 25, 50])
      assert.deepEqual(minutesOf(backupsOf('web', target)), [0, 25, 50])
      assert.deepEqual(minutesOf(backupsOf('db', target)), [0, 30])
    })

    it('reports the longer of the two intervals', async () => {
      await bench.expect(`backup target --interval 1D ${target}`)
      await bench.apply({ db: service('db', '1h'), web: service('web', '2d') })
      await bench.advance(minute)
      const uploads = (await bench.reports()).filter((each) => each.kind === 'upload' && each.target === target)
      const hours = Object.fromEntries(uploads.map((each) => [each.service, each.interval / hour]))
      assert.deepEqual(hours, { db: 24, web: 48 })
    })

    it('keeps its schedule while the receiver fails', async () => {
      await bench.expect(`backup target --interval 30m ${target}`)
      await bench.apply({ db: service('db', '10m') })
      await bench.advance(minute)
      for (const host of ['host2', 'host3'] as const) bench.cutPower(host)
      await pass(15, 5 * minute)
      assert.deepEqual(minutesOf(backupsOf('db', target)), [0, 35, 70])
    })

    it('gets the backups that the user asks for, and those before updates', async () => {
      await bench.expect(`backup target --interval 1d ${target}`)
      await bench.apply({ db: { ...service('db', '1h'), image: 'db:1' } })
      await bench.advance(minute)
      await bench.expect('backup now shop')
      await bench.apply({ db: { ...service('db', '1h'), image: 'db:2' } })
      await bench.advance(1000)
      assert.deepEqual(countersOf(backupsOf('db', target)), [1, 2, 3])
    })

    it('gets all backups if it is the most frequent place of a service without a receiver', async () => {
      const weekly = `${target}-weekly`
      for (const host of ['host2', 'host3'] as const) bench.containerOn(host, 'network')!.Labels = {}
      await bench.expect(`backup target --interval 7d ${weekly}`)
      await bench.expect(`backup target --interval 1d ${target}`)
      await bench.apply({ db: service('db', '10m') })
      await pass(3, 10 * minute)
      assert.deepEqual(minutesOf(backupsOf('db', target)), [0, 10, 20])
      assert.deepEqual(minutesOf(backupsOf('db', weekly)), [0])
    })
  })

  describe('that is append-only', () => {
    it('is verified but not thinned, until the command is repeated without the option', async () => {
      await bench.expect(`backup target --append-only ${target}`)
      await bench.apply({ db: service('db', '1h') })
      await pass(1, minute)
      for (let count = 0; count < 8; count++) await bench.expect('backup now shop')
      await pass(9, 6 * hour)
      const upkeep = bench.restic.calls.filter((call) => /^(verify|prune|forget|unlock) s3/.test(call))
      assert.deepEqual(new Set(upkeep), new Set([`verify ${target}`, `unlock ${target}`]))
      assert.equal(backupsOf('db', target).length, 18)
      assertMentions(await bench.expect(`backup target ${target}`), 'no longer append-only')
      await pass(4, 6 * hour)
      assert.ok(backupsOf('db', target).length < 18)
    })

    it('is refused if the hosts cannot delete their locks, which otherwise causes a warning', async () => {
      fail('testLocks', 'the locks stay')
      assertMentions(
        await bench.expect(`backup target --append-only ${target}`, 1),
        'the locks stay',
        'Nothing was changed',
      )
      assertMentions(await bench.expect('backup target'), 'no further target')
      assertMentions(await bench.expect(`backup target ${target}`), 'Warning', 'the locks stay')
    })
  })

  it('is listed with its options, which change without the credentials', async () => {
    await bench.expect(`backup target --append-only ${target}`)
    delete process.env.AWS_ACCESS_KEY_ID
    delete process.env.AWS_SECRET_ACCESS_KEY
    await bench.expect(`backup target --append-only --interval=24h ${target}`)
    assert.equal((await bench.expect('backup target')).trim(), `${target} (append-only, interval 1d)`)
    assert.deepEqual(storedTarget().environment, { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'key' })
    assertMentions(await bench.expect(`backup target ${target}-new`, 1), 'AWS_ACCESS_KEY_ID')
  })

  it('says when it takes another key from the shell', async () => {
    await bench.expect(`backup target ${target}`)
    process.env.AWS_ACCESS_KEY_ID = 'administrator'
    assertMentions(await bench.expect(`backup target --interval 1d ${target}`), 'former key')
    assert.equal(storedTarget().environment.AWS_ACCESS_KEY_ID, 'administrator')
  })

  it('refuses an invalid interval, and options that contradict each other', async () => {
    assertMentions(await bench.expect(`backup target --interval 30s ${target}`, 1), '"30s"', '1m to 366d')
    assertMentions(await bench.expect(`backup target --read-only --append-only ${target}`, 1), 'cannot be combined')
    assertMentions(await bench.expect(`backup target --remove --interval 1d ${target}`, 1), 'cannot be combined')
  })
})
