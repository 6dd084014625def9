/** Restores in place and on another host, with a failure or a kill at each step. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { byEffort } from '../../test/effort.ts'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { abandon } from '../deploy/src/cli/commands/abandon.ts'
import { BackupBench, database, type HostName } from './backup-bench.ts'
import { put, read } from './file-site.ts'
import { type Services, web } from './rolling-projects.ts'

const minute = 60_000
const s3 = 's3:s3.example.com/backups'
const [saved, later] = [
  ['saved', 'saved'],
  ['later', 'later'],
]

describe('a restore', () => {
  let bench: BackupBench
  const { env } = process
  beforeEach(() => {
    process.env = { ...env, AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'key' }
  })
  afterEach(() => {
    process.env = env
    bench.close()
  })

  async function type(line: string, status = 0): Promise<string> {
    assert.equal(await bench.type(line), status, bench.report())
    return bench.log.join('\n')
  }
  /** The backup has "saved", and the volumes have "later". */
  async function prepare(services: Services = { db: database() }): Promise<void> {
    bench = new BackupBench()
    assert.equal(await bench.deploy(services), 0, bench.report())
    bench.write('host2', 'saved')
    await type('backup now shop')
    bench.write('host2', 'later')
  }
  const unpinned = () => ({ db: { ...database(), labels: { 'rollcall.backup': '1h' } } })
  const shown = (text: string) =>
    text
      .replace(/\d{4}-?\d\d-?\d\dT[\d:]+Z?/g, 'TIME')
      .replace(/[0-9a-f]{64}/g, 'ID')
      .replace(/\d+ (seconds?|MB)/g, 'N')
  const stateOn = (host: HostName) => [
    bench.containerOn(host)?.State,
    bench.containerOn(host)?.hostConfig.RestartPolicy?.Name,
  ]

  it('keeps the present data aside, and starts the same containers with the backup', async () => {
    await prepare({
      db: database(),
      reader: { ...web(1), volumes: [{ type: 'volume', source: 'rows', target: '/rows', read_only: true }] },
    })
    const [db, reader] = [bench.containerOn('host2')!, bench.containerOn('host2', 'reader')!]
    assertMentions(await type('restore shop db', 1), 'add --yes')
    assert.deepEqual([bench.contents('host2'), db.starts], [later, 1])
    matchSnapshot(shown(await type('restore --yes shop db')))
    assert.deepEqual([bench.contents('host2'), bench.allContents('host2')], [saved, [...later, ...saved]])
    assert.deepEqual(
      [bench.containerOn('host2'), stateOn('host2'), reader.starts, bench.leftovers('host2')],
      [db, ['running', 'always'], 2, []],
    )
  })

  it('stops a container whose only volume its image declares', async () => {
    await prepare({ db: { ...database(), volumes: [{ type: 'volume', target: '/rows' }] } })
    await type('restore --yes shop db')
    assert.deepEqual([bench.contents('host2'), bench.containerOn('host2')!.starts], [['saved'], 2])
  })

  it('refuses while a container uses the directory through a volume with the option `bind`', async () => {
    await prepare()
    const engine = bench.engineOf('host2')
    const device = `${bench.containerOn('host2')!.Mounts[0]!.Source}/tables`
    engine.createVolume({ Name: 'view', DriverOpts: { type: 'none', o: 'bind', device } })
    engine.start(engine.create('report', { Image: 'report', Labels: {}, HostConfig: { Binds: ['view:/view'] } }))
    assertMentions(await type('restore --yes shop db', 1), 'the container report on host2')
    assert.deepEqual(bench.contents('host2'), later)
  })

  it('waits until Docker lists the container as stopped', async () => {
    await prepare()
    bench.engineOf('host2').hasSlowDisk = true
    await type('restore --yes shop db')
    assert.deepEqual(bench.contents('host2'), saved)
  })

  it('chooses a backup with --at', async () => {
    await prepare()
    await type('backup now shop')
    const [, older] = (await type('backup ls shop')).match(/\S+\dZ/g) ?? []
    assertMentions(await type('restore --yes shop db --at 2020-01-01', 1), `oldest backup is from ${older}`)
    await type(`restore --yes shop db --at ${older}`)
    assert.deepEqual(bench.contents('host2'), saved)
  })

  it('works while the host is gone, and the returning host removes its container without another upload', async () => {
    await prepare()
    await type(`backup target ${s3}`)
    bench.cutPower('host2')
    matchSnapshot(shown(await type('restore --yes shop db')))
    assert.deepEqual([bench.contents('host1'), stateOn('host1')], [saved, ['running', 'always']])
    assert.equal(await bench.deploy(unpinned()), 0, bench.report())
    await bench.advance(minute)
    await bench.boot('host2')
    bench.restic.calls.length = 0
    bench.agent.isDown = true
    await bench.advance(minute)
    bench.agent.isDown = false
    await bench.advance(minute)
    assert.deepEqual([bench.hostsOf('db'), bench.allContents('host2'), bench.restic.calls], [['host1'], later, []])
    assert.equal(bench.engineOf('host2').volumes.has('shop_rows'), false)
    assert.equal(await bench.deploy(unpinned()), 0, bench.report())
    assert.deepEqual(
      [
        await bench.agent.client.kv.list('rollcall/deploy/replaced/').then(({ value }) => value),
        bench.processes.has('host2'),
      ],
      [[], false],
    )
  })

  it('ignores what a former host without a quorum has uploaded', async () => {
    await prepare()
    await type(`backup target ${s3}`)
    bench.cutPower('host2')
    await type('restore --yes shop db')
    bench.write('host1', 'current')
    await type('backup now shop')
    await bench.boot('host2')
    bench.agent.isDown = true
    bench.restic.calls.length = 0
    await bench.advance(3 * minute)
    assert.deepEqual(
      bench.restic.calls.filter((call) => call.startsWith('upload')),
      [`upload ${s3}`],
    )
    bench.agent.isDown = false
    await type('restore --yes shop db')
    assert.deepEqual([bench.hostsOf('db'), bench.contents('host1')], [['host1'], ['current', 'current']])
  })

  it('refuses while only this machine cannot reach the host', async () => {
    await prepare()
    bench.engineOf('host2').isDown = true
    const [member] = bench.agent.node.api.members('lan')
    bench.agent.node.api.members = () => [member!, { ...member!, name: 'host2' }]
    assertMentions(await type('restore --yes shop db', 1), 'other hosts still reach its agent')
  })

  it('starts on partial data only after a confirmation', async () => {
    const worker = {
      ...database({}),
      volumes: [...database().volumes!.slice(0, 1), { type: 'volume', target: '/own' }],
    }
    await prepare({ db: database(), worker })
    const db = database()
    db.volumes?.push({ type: 'volume', target: '/new' })
    db.environment.VERSION = '2'
    assert.equal(await bench.deploy({ db, worker }), 0)
    assertMentions(await type('restore shop db', 1), 'No backup has the anonymous volume at /new', 'add --yes')
    await type('backup now shop')
    bench.cutPower('host2')
    assertMentions(await type('restore shop db', 1), 'shop-worker-1', '/own, which starts empty', 'add --yes')
    assert.deepEqual([bench.hostsOf('db'), bench.engineOf('host1').volumes.size], [['host2'], 0])
    await type('restore --yes shop db')
    assert.deepEqual(bench.contents('host1', 'worker'), ['later', undefined])
  })

  for (const options of ['', ' --host host3'])
    it(`changes nothing if the disk is full or the download fails${options}`, async () => {
      await prepare()
      Object.assign(bench.space, { host2: 1, host3: 1 })
      assertMentions(await type(`restore --yes shop db${options}`, 1), 'can spare only', 'Nothing was changed')
      Object.assign(bench.space, { host2: 1e9, host3: 1e9 })
      let downloads = 0
      bench.restic.intercept = (call) =>
        call.startsWith('download') && ++downloads === 2 && Promise.reject(new Error('a pack is damaged'))
      assertMentions(await type(`restore --yes shop db${options}`, 1), 'a pack is damaged', 'Nothing was changed')
      assert.deepEqual(
        [bench.allContents('host2'), bench.containerOn('host2')?.starts, stateOn('host2')],
        [later, 1, ['running', 'always']],
      )
      assert.deepEqual(
        [bench.leftovers('host2'), bench.leftovers('host3'), bench.engineOf('host3').volumes.size],
        [[], [], 0],
      )
    })

  it('starts the service with its present data if another container takes the volume meanwhile', async () => {
    await prepare()
    const engine = bench.engineOf('host2')
    bench.restic.intercept = (call) =>
      call.startsWith('download') &&
      !engine.find('visitor') &&
      engine.start(engine.create('visitor', { Image: 'app', Labels: {}, HostConfig: { Binds: ['shop_rows:/rows'] } }))
    assertMentions(await type('restore --yes shop db', 1), 'visitor is using the data', 'The data was not changed')
    assert.deepEqual([bench.contents('host2'), stateOn('host2')], [later, ['running', 'always']])
    assertMentions(await type('restore --yes shop db', 1), 'visitor on host2 also uses the data')
  })

  it('blocks up and backups after a crash between its renames, until it is repeated', async () => {
    await prepare()
    const { renameSync } = fs
    fs.renameSync = (from, to) =>
      `${to}`.endsWith('shop_rows/_data') ? assert.fail('the power is gone') : renameSync(from, to)
    const output = await type('restore --yes shop db', 1).finally(() => Object.assign(fs, { renameSync }))
    assert.deepEqual(stateOn('host2'), ['exited', 'no'])
    assert.equal(await bench.deploy({ db: database() }), 1)
    assertMentions(bench.log, 'the restore of db on host2 is unfinished')
    bench.restic.calls.length = 0
    await bench.advance(120 * minute)
    assert.ok(!bench.restic.calls.includes('upload host1'))
    await type(`${/`docker rollcall (.*?)`/.exec(output)?.[1]} --yes`)
    assert.deepEqual([bench.contents('host2'), stateOn('host2')], [saved, ['running', 'always']])
    assert.deepEqual(
      bench.allContents('host2').filter((each) => each === 'later'),
      later,
    )
  })

  const scenarios = {
    'in place': { target: 'host2', isGone: false },
    'from a running host': { target: 'host3', isGone: false },
    'from a lost host': { target: 'host1', isGone: true },
  } as const
  for (const [title, { target, isGone }] of Object.entries(scenarios))
    it(`${title} loses nothing if the command is killed after any change`, async () => {
      const command = `restore --yes shop db --host ${target}`
      const isChange = (request: string) =>
        /^(POST|DELETE|PUT (?!\/v1\/session))|^HELPER (download|swap|retire|applyPlan)/.test(request)
      const stride = byEffort(4, 1)
      for (let step = 1 + (title.length % stride), isKilled = true; isKilled; step += stride) {
        await prepare()
        if (isGone) bench.cutPower('host2')
        let [changes, last] = [0, '']
        isKilled = false
        bench.intercept((request) => {
          if (isKilled) return 'unreachable'
          if (!isChange(request) || ++changes < step) return undefined
          ;[isKilled, last] = [true, request]
          return 'lost'
        })
        await bench.type(command)
        bench.intercept(() => undefined)
        for (const host of ['host1', 'host2', 'host3'] as const) {
          const [state, policy] = stateOn(host)
          if (state === 'running' || (state === 'exited' && policy === 'always'))
            assert.ok(
              [`${saved}`, `${later}`].includes(`${bench.contents(host)}`),
              `${host} has partial data after ${last}`,
            )
        }
        if (!isGone)
          assert.ok(
            bench.containers.filter(({ isRunning }) => isRunning).length <= 1,
            `two databases run after ${last}`,
          )
        assert.equal(await bench.type(command), 0, `after ${last}: ${bench.report()}`)
        assert.deepEqual([last, bench.contents(target), stateOn(target)], [last, saved, ['running', 'always']])
        assert.deepEqual(
          [last, bench.allContents('host2').filter((each) => each === 'later'), bench.leftovers(target)],
          [last, later, []],
        )
        await type('backup now shop')
        if (isKilled) bench.close()
      }
    })

  it('fetches only the files with --to, and leaves nothing after a failure', async () => {
    await prepare()
    const directory = `${bench.rootOf('laptop')}/fetched`
    bench.restic.intercept = (call) => call.startsWith('continue') && Promise.reject(new Error('a pack is damaged'))
    assertMentions(await type(`restore shop db --to ${directory}`, 1), 'a pack is damaged')
    assert.deepEqual(read(bench.rootOf('laptop')), {})
    bench.restic.intercept = () => {}
    await type(`restore shop db --to ${directory}`)
    assert.deepEqual(
      [read(directory), bench.contents('host2')],
      [{ 'log/_data/file': 'saved', 'rows/_data/file': 'saved' }, later],
    )
    assertMentions(await type(`restore shop db --to ${directory}`, 1), 'not an empty directory')
  })

  it('of a service with data on each host needs the host, and changes only that copy', async () => {
    bench = new BackupBench()
    const db = {
      ...database(),
      labels: { 'rollcall.backup': '1h', 'rollcall.data': 'per-host' },
      deploy: { replicas: 3 },
    }
    assert.equal(await bench.deploy({ db }), 0, bench.report())
    for (const host of ['host1', 'host2', 'host3'] as const) bench.write(host, host)
    await type('backup now shop')
    for (const host of ['host1', 'host2', 'host3'] as const) bench.write(host, 'later')
    assertMentions(await type('restore --yes shop db', 1), 'separate data', '--host')
    await type('restore --yes shop db --host host3')
    assert.deepEqual([bench.contents('host2'), bench.contents('host3')], [later, ['host3', 'host3']])
  })

  it('by abandon names a repository that it cannot read, and warns of empty data', async () => {
    await prepare()
    put(`${bench.rootOf('host1')}/var/lib/rollcall-backups/shop.db`, { password: 'other' })
    bench.cutPower('host2')
    assert.equal(await bench.run((cluster, open) => abandon(cluster, ['--yes', '--restore', 'host2'], open)), 1)
    assertMentions(bench.log, 'password does not open', 'with empty data. First run "docker rollcall restore shop db"')
  })

  it("leaves a host's home directory alone", async () => {
    const db = { ...database(), volumes: [{ type: 'bind', source: '/home/ann', target: '/data' }] }
    await prepare({ db })
    put(bench.rootOf('host1'), { 'home/ann/file': 'own' })
    assertMentions(await type('restore --yes shop db --host host1', 1), '/home/ann exists on host1')
    await type('restore --yes shop db --host host3')
    const files = (['host1', 'host2', 'host3'] as const).map((host) => read(`${bench.rootOf(host)}/home`)['ann/file'])
    assert.deepEqual(files, ['own', 'later', 'saved'])
  })

  for (const isLater of [false, true])
    it(`follows abandon --restore, which also recreates the other containers${isLater ? ', in a second run' : ''}`, async () => {
      await prepare({ db: database(), web: web(1, {}, 3) })
      assert.equal(await bench.deploy({ ...unpinned(), web: web(1, {}, 3) }), 0)
      bench.cutPower('host2')
      const run = (...flags: string[]) =>
        bench.run((cluster, open) => abandon(cluster, ['--yes', ...flags, 'host2'], open))
      if (isLater) {
        assert.equal(await run(), 0)
        assertMentions(bench.log, /volume shop_rows +\d+ seconds? old/, 'abandon --restore host2')
      }
      assert.equal(await run('--restore'), 0, bench.report())
      const running = [bench.engineOf('host1'), bench.engineOf('host3')].flatMap(({ containers }) =>
        containers.filter(({ isRunning, name }) => isRunning && name.startsWith('shop')),
      )
      assert.deepEqual(
        [running.map(({ name }) => name).sort(), bench.contents('host1')],
        [['shop-db-1', 'shop-web-1', 'shop-web-2', 'shop-web-3'], saved],
      )
    })
})
