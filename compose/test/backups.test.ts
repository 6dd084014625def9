/** Setting backups up, their schedule and their faults. `restores.test.ts` has the restores. */

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { mock } from 'node:test'
import { localRepository } from 'rollcall-recovery/host/repositories'
import { StagedCopy } from 'rollcall-recovery/staging/staged-copy'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { until } from '../../test/until.ts'
import { abandon } from '../deploy/src/cli/commands/abandon.ts'
import { backupTables, plannedBackups } from '../deploy/src/cli/commands/backups/backup-table.ts'
import { drain } from '../deploy/src/cli/commands/drain.ts'
import { reportedBackups } from '../deploy/src/resources/backups/backup-list.ts'
import { BackupBench, database } from './backup-bench.ts'
import { put } from './file-site.ts'
import type { Services } from './rolling-projects.ts'
import { web } from './rolling-projects.ts'

const [minute, hour] = [60_000, 3_600_000]
const s3 = 's3:s3.example.com/backups'

describe('backups', () => {
  let bench: BackupBench
  const { env } = process
  beforeEach(() => {
    bench = new BackupBench()
    process.env = { ...env, AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'hunter2' }
  })
  afterEach(() => {
    process.env = env
    bench.close()
  })

  async function up(services: Services = { db: database() }, status = 0): Promise<void> {
    assert.equal(await bench.deploy(services), status, bench.report())
  }
  async function type(line: string, status = 0): Promise<string> {
    assert.equal(await bench.type(line), status, bench.report())
    return bench.log.join('\n')
  }
  const calls = (operation: string) => bench.restic.calls.splice(0).filter((call) => call.startsWith(operation))
  const failures = async () => (await reportedBackups(bench.cluster())).flatMap(({ failure }) => failure || [])
  const freezer = () => bench.freezerOf('host2', bench.containerOn('host2')!)
  const stateFile = (host: string, name: string) => `${bench.rootOf(host)}/var/lib/rollcall-projects/.recovery/${name}`

  it('start one container on the sender and the receiver, and cost other hosts and projects nothing', async () => {
    await up({ db: database({}) })
    assert.deepEqual([bench.helperCalls, [...bench.processes.keys()]], [[], []])
    await up()
    assert.deepEqual([...bench.processes.keys()].sort(), ['host1', 'host2'])
    bench.helperCalls.length = 0
    await up()
    assert.deepEqual(bench.helperCalls, [])
    await up({ db: database({ 'rollcall.backup': 'off' }) })
    assertMentions(bench.log, 'db gets no more backups')
    assert.deepEqual([[...bench.processes.keys()], await reportedBackups(bench.cluster())], [[], []])
  })

  it("keep running for a project that arrives while another project's last plan is being removed", async () => {
    await up()
    const plan = bench.contextOf('host2').files.plan('shop')!
    const lock = `:${fs.statSync(stateFile('host2', 'lock')).ino} `
    const isWaiting = () =>
      fs
        .readFileSync('/proc/locks', 'utf8')
        .match(/->.*/g)
        ?.some((line) => line.includes(lock))
    const blog = bench.helperOn('host2')
    let arrival: Promise<unknown> | undefined
    const shop = bench.helperOn('host2', async () => {
      let hasArrived = false
      const jobs = plan.jobs.map((job) => ({ ...job, project: 'blog' }))
      arrival = blog.call('applyPlan', 'blog', { jobs, received: [] }, []).finally(() => {
        hasArrived = true
      })
      await until('the other helper has ended or waits', () => hasArrived || isWaiting())
    })
    await shop.call('applyPlan', 'shop', { jobs: [], received: [] }, [])
    await arrival
    await Promise.all([shop.close(), blog.close()])
    assert.ok(bench.processes.has('host2'))
  })

  it('keep the password and the credentials out of the registry, the log and the reach of other users', async () => {
    await up()
    const shown = bench.log.join()
    await type(`backup target ${s3}`)
    await type('backup now shop')
    const { password } = JSON.parse(fs.readFileSync(stateFile('host2', 'settings.json'), 'utf8'))
    const keys = await bench.agent.json<{ Value: string | null }[]>('/v1/kv/?recurse')
    const stored = [
      shown,
      ...keys.map(({ Value }) => atob(Value ?? '')),
      JSON.stringify(await reportedBackups(bench.cluster())),
    ].join()
    assertMentions(stored, s3, 'docker rollcall backup password')
    for (const secret of [password, 'hunter2']) assert.ok(!stored.includes(secret))
    assert.equal(fs.statSync(stateFile('host2', '')).mode & 0o777, 0o700)
  })

  it('never get a second password while the hosts with the first are unreachable', async () => {
    await up()
    fs.rmSync(stateFile('host3', 'settings.json'))
    for (const host of ['host1', 'host2'] as const) bench.cutPower(host)
    assertMentions(await type(`backup target ${s3}`, 1), 'no reachable host has the current backup password')
  })

  for (const [labels, value, advice] of [
    [{ 'rollcall.backups': '1h' }, 'rollcall.backups', 'Use rollcall.backup.'],
    [{ 'rollcall.backup': 'hourly' }, '"hourly"', '1h'],
    [{ 'rollcall.backup': '1h', 'rollcall.backup.max-pause': 'short' }, '"short"', '3s'],
  ] as const)
    it(`fail up before any change with the labels ${JSON.stringify(labels)}`, async () => {
      await up({ web: web(1), db: database(labels) }, 1)
      assertMentions(bench.log, value, advice)
      assert.deepEqual(
        bench.engines.flatMap(({ changes }) => changes),
        [],
      )
    })

  it('fail up before any change if no other host can receive them, and afterwards if a host cannot be set up', async () => {
    bench.formerHosts = ['host1', 'host3']
    await up(undefined, 1)
    assertMentions(bench.log, 'no other host can receive', 'backup target')
    assert.deepEqual(bench.engineOf('host2').changes, [])
    bench.formerHosts = []
    bench.intercept((request) => (request === 'HELPER applyPlan' ? 'unreachable' : undefined))
    await up(undefined, 1)
    assertMentions(bench.log, 'cannot set up the backups')
    bench.intercept(() => undefined)
    await up()
    await bench.advance(minute)
    assert.deepEqual(calls('upload'), ['upload host1'])
  })

  it('cover all data once with ROLLCALL_BACKUP, unless a label turns them off', async () => {
    bench.defaultBackup = '1h'
    const own = { volumes: [{ type: 'volume', target: '/own' }] }
    const services = {
      db: database({}),
      worker: { ...database({}), volumes: [{ type: 'volume', source: 'rows', target: '/shared' }] },
      cache: { ...web(1), ...own, labels: { 'rollcall.backup': 'off' } },
      agent: { ...web(1, {}, 2), ...own },
      web: web(1),
    }
    await up(services)
    matchSnapshot(
      (await type('backup now shop'))
        .replace(/\S+Z/g, 'TIME')
        .replace(/[\d.]+ s/g, 'N s')
        .replace(/[\d.]+ [kM]B/g, 'N MB')
        .split('\n')
        .filter((line) => line.startsWith('Backed'))
        .sort(),
    )
    const local = {
      project: { name: 'shop', services },
      directory: '/home/shop',
      services: Object.keys(services),
      defaultBackup: '1h',
    }
    await bench.run(async (cluster, open) => {
      matchSnapshot(
        backupTables(await plannedBackups(open(cluster), local as never))
          .join()
          .replace(/\d+ seconds?/g, 'N seconds'),
      )
      return 0
    })
  })

  it('follow their interval without the plugin, a quorum or an agent, also across a restart', async () => {
    await up()
    bench.agent.isDown = true
    await bench.advance(2 * minute)
    await bench.startProcess('host2')
    await bench.advance(59 * minute)
    assert.deepEqual(calls('upload'), ['upload host1'])
    await bench.advance(minute)
    assert.deepEqual(calls('upload'), ['upload host1'])
  })

  it('copy all volumes while each writer is frozen, and upload afterwards', async () => {
    await up({
      db: database(),
      worker: { ...database({}), volumes: [{ type: 'volume', source: 'rows', target: '/rows' }] },
    })
    const freezers = ['db', 'worker'].map((service) => bench.freezerOf('host2', bench.containerOn('host2', service)!))
    const states = () => freezers.map((file) => fs.readFileSync(file, 'utf8').trim())
    // Like a database, the writer changes both volumes together unless it is frozen.
    let row = 0
    const writer = setInterval(() => states().includes('THAWED') && bench.write('host2', `${++row}`), 1)
    bench.restic.intercept = () => assert.deepEqual(states(), ['THAWED', 'THAWED'])
    await type('backup now shop').finally(() => clearInterval(writer))
    await type('restore --yes shop db')
    const [first, second] = bench.contents('host2')
    assert.ok(Number(first) > 0)
    assert.deepEqual([second, bench.leftovers('host2')], [first, []])
  })

  it('neither freeze nor thaw a container that Docker has paused, and skip the freeze with max-pause 0', async () => {
    await up({ db: database({ 'rollcall.backup': '1h', 'rollcall.backup.max-pause': '0' }) })
    bench.space.host2 = 0
    fs.rmSync(freezer())
    await type('backup now shop')
    await up()
    delete bench.space.host2
    bench.containerOn('host2')!.State = 'paused'
    fs.writeFileSync(freezer(), 'FROZEN')
    await bench.startProcess('host2')
    await type('backup now shop')
    assert.equal(fs.readFileSync(freezer(), 'utf8'), 'FROZEN')
  })

  it('thaw the service and fail with advice if the pause would exceed its limit', async () => {
    await up({ db: database({ 'rollcall.backup': '1h', 'rollcall.backup.max-pause': '1ms' }) })
    assertMentions(await type('backup now shop', 1), '1ms', 'rollcall.backup.max-pause', 'XFS')
    assert.deepEqual(
      [fs.readFileSync(freezer(), 'utf8').trim(), calls('upload'), bench.leftovers('host2')],
      ['THAWED', [], []],
    )
  })

  it('discard a copy if the freeze ended early', async () => {
    await up()
    const { finalPass } = StagedCopy.prototype
    const thawing = mock.method(StagedCopy.prototype, 'finalPass', function (this: StagedCopy, signal?: AbortSignal) {
      fs.writeFileSync(freezer(), 'THAWED')
      return finalPass.call(this, signal)
    })
    assertMentions(
      await type('backup now shop', 1).finally(() => thawing.mock.restore()),
      'another program has ended the freeze',
    )
    assert.deepEqual(calls('upload'), [])
  })

  it('copy again if a container starts during the copy', async () => {
    await up()
    const db = bench.containerOn('host2')!
    db.exit(0)
    bench.write('host2', 'stopped')
    let inspections = 0
    bench.intercept((request) => {
      if (request.includes(`${db.Id}/json`) && ++inspections === 2) {
        bench.engineOf('host2').start(db)
        bench.write('host2', 'started')
      }
      return undefined
    })
    await bench.advance(minute)
    await type('restore --yes shop db')
    assert.deepEqual(bench.contents('host2'), ['started', 'started'])
  })

  it('thaw the service and remove the copy when a killed process starts again', async () => {
    await up()
    bench.restic.intercept = (call) => call.startsWith('upload') && new Promise(() => {})
    void bench.advance(minute)
    while (!bench.restic.calls.includes('upload host1')) await new Promise(setImmediate)
    fs.writeFileSync(freezer(), 'FROZEN')
    assert.notDeepEqual(bench.leftovers('host2'), [])
    await bench.startProcess('host2')
    assert.deepEqual([fs.readFileSync(freezer(), 'utf8'), bench.leftovers('host2')], ['THAWED', []])
  })

  it('name a full disk on either side, and continue when there is space', async () => {
    await up()
    bench.write('host2', 'row')
    bench.space.host2 = 1
    await bench.advance(minute)
    assertMentions(await failures(), 'temporary copy needs', 'host2', 'Free some space')
    Object.assign(bench.space, { host2: 1e9, host1: 0 })
    await bench.advance(0)
    await bench.advance(minute)
    assertMentions(await failures(), 'the disk of host1 is full')
    bench.space.host1 = 1e9
    await bench.advance(0)
    await bench.advance(2 * minute)
    assert.deepEqual([await failures(), bench.leftovers('host2')], [[], []])
  })

  it('reach the other targets if one fails, and repeat only the failed target', async () => {
    await up()
    await type(`backup target ${s3}`)
    bench.cutPower('host1')
    await bench.advance(minute)
    assert.deepEqual([calls('upload'), await failures()], [[`upload ${s3}`], ['host1 refuses the connection']])
    await bench.boot('host1')
    await bench.advance(minute)
    assert.deepEqual([calls('upload'), await failures()], [['upload host1'], []])
  })

  it('do not freeze the service while no target works, and name a wrong password', async () => {
    await up()
    await type('backup now shop')
    put(`${bench.rootOf('host1')}/var/lib/rollcall-backups/shop.db`, { password: 'other' })
    fs.rmSync(freezer())
    await bench.advance(hour)
    assertMentions(await failures(), 'password does not open')
    assertMentions(await type('restore --yes shop db', 1), 'password does not open', 'no backup found')
  })

  it('are pruned only after a successful verification', async () => {
    await up()
    await type(`backup target ${s3}`)
    await type('backup now shop')
    bench.restic.intercept = (call) => call === 'verify host1' && Promise.reject(new Error('a pack is damaged'))
    await bench.advance(10 * minute)
    assert.deepEqual(calls('prune'), [`prune ${s3}`])
    assertMentions(await failures(), 'a pack is damaged', 'Old backups are kept')
    bench.restic.intercept = () => {}
    await bench.advance(minute)
    assert.deepEqual([calls('prune'), await failures()], [['prune host1'], []])
  })

  it('from before a restore are protected from pruning for four weeks', async () => {
    await up()
    for (const line of ['backup now shop', 'restore --yes shop db', 'backup now shop']) await type(line)
    await bench.advance(10 * minute)
    assert.equal(
      (
        await bench.restic.list(
          localRepository(bench.contextOf('host1'), { project: 'shop', service: 'db', dataHost: '' }),
        )
      ).length,
      2,
    )
  })

  it('go to another host when the receiver is drained', async () => {
    await up()
    assert.equal(await bench.run((cluster, open) => drain(cluster, ['host1'], open(cluster))), 0, bench.report())
    assertMentions(bench.log, 'host1 keeps the backups of shop')
    await bench.advance(minute)
    assert.deepEqual(calls('upload'), ['upload host3'])
  })

  it('repair a damaged plan with backup now, and leave a plan of a newer format alone', async () => {
    await up()
    fs.writeFileSync(stateFile('host2', 'plans/shop.json'), '{"jobs":')
    await bench.startProcess('host2')
    await type('backup now shop')
    fs.writeFileSync(stateFile('host2', 'plans/shop.json'), '{"format":2}')
    assertMentions(await type('backup now shop', 1), 'format 2')
    assert.equal(fs.readFileSync(stateFile('host2', 'plans/shop.json'), 'utf8'), '{"format":2}')
  })

  it('go to another host when the receiver is abandoned', async () => {
    await up({ db: database(), web: { ...web(1), labels: { 'rollcall.host': 'host2' } } })
    bench.cutPower('host1')
    bench.agent.node.api.members = () => []
    assert.equal(await bench.run((cluster, open) => abandon(cluster, ['--yes', 'host1'], open)), 0)
    await bench.advance(minute)
    assert.deepEqual(calls('upload'), ['upload host3'])
  })

  it('explain bad arguments', async () => {
    await up()
    fs.writeFileSync(`${bench.rootOf('laptop')}/key.pub`, 'ssh-ed25519 AAAA')
    delete process.env.AWS_SECRET_ACCESS_KEY
    const lines = [
      ...[
        'backup',
        'backup now',
        'backup now blog',
        'backup now shop web',
        'backup ls blog',
        'backup ls shop web',
        'backup target /mnt/disk',
        `backup target ${s3}`,
      ],
      ...[
        'backup target s3:https://id:key@example.com/a',
        'backup target sftp:ann@nas:/backups',
        `backup target --remove ${s3}`,
      ],
      `backup target --identity ${bench.rootOf('laptop')}/key.pub sftp:ann@nas:/backups`,
      ...[
        'restore shop',
        'restore shop web',
        'restore shop db',
        'restore shop db --at yesterday',
        'restore shop db --at',
        'restore shop db --host host9',
      ],
    ]
    const outputs: string[] = []
    for (const line of lines) outputs.push(`${line}: ${await type(line, 1)}`.replaceAll(bench.rootOf('laptop'), ''))
    matchSnapshot(outputs)
  })
})
