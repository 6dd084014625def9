/** What `up` and `status` say about data that was left behind or has no backup. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { changeProject } from '../deploy/src/cli/commands/compose.ts'
import { parseComposeArguments } from '../deploy/src/cli/commands/compose-arguments.ts'
import { status } from '../deploy/src/cli/commands/status.ts'
import { BackupBench } from './backup-bench.ts'
import { composeDouble } from './compose-double.ts'
import { type ServiceModel, type Services, web } from './rolling-projects.ts'

/** On host2. '' is an anonymous volume. */
const service = (sources: string[], backup?: string): ServiceModel => ({
  ...web(1, { MOUNTS: JSON.stringify(sources) }),
  labels: { 'rollcall.host': 'host2', ...(backup && { 'rollcall.backup': backup }) },
  volumes: sources.map((source, at) => ({
    type: source.startsWith('/') ? 'bind' : 'volume',
    ...(source && { source }),
    target: `/data${at}`,
  })),
})

describe('warnings about data', () => {
  let bench: BackupBench
  beforeEach(() => {
    bench = new BackupBench()
  })
  afterEach(() => bench.close())

  const warnings = () =>
    bench.log
      .flatMap((text) => text.split('\n'))
      .filter((line) => /no longer mounts|no backup covers|cannot look/.test(line))
      .map((line) => line.replace(/[0-9a-f]{64}/g, 'ID'))

  /** Removes orphans, and starts no service with a profile. */
  async function up(services: Services, { exitStatus = 0, isAttached = false } = {}): Promise<string[]> {
    const volumes = {
      ...Object.fromEntries(['old', 'new', 'dumps'].map((name) => [name, { name: `shop_${name}` }])),
      nas: { name: 'shop_nas', driver_opts: { type: 'nfs', device: ':/nas' } },
      memory: { name: 'shop_memory', driver_opts: { type: 'tmpfs', device: 'tmpfs' } },
    }
    const project = { name: 'shop', services, volumes }
    const active = Object.fromEntries(Object.entries(services).filter(([, { profiles }]) => !profiles))
    const { directory, clock, defaultBackup } = bench
    const local = {
      project,
      directory,
      defaultBackup,
      services: Object.keys(active),
      isRolling: false,
      removesOrphans: true,
    }
    const parsed = parseComposeArguments(isAttached ? ['up'] : ['up', '-d'])
    const result = await bench.run(() =>
      bench.command((client, _context, proxy) =>
        changeProject(proxy, parsed, local, async () => {
          for (const { Id, Labels } of bench.containers)
            if (Labels['com.docker.compose.project'] === 'shop' && !(Labels['com.docker.compose.service']! in services))
              await client.call('DELETE', `/containers/${Id}?force=1`)
          const { server } = proxy
          assert.equal(
            await composeDouble('5.5')({ project: { ...project, services: active }, directory, client, server, clock }),
            0,
            bench.report(),
          )
          if (isAttached) await client.find('/containers/unknown/logs?follow=1')
          return exitStatus
        }),
      ),
    )
    assert.equal(result, exitStatus, bench.report())
    return warnings()
  }

  async function shown(...args: string[]): Promise<string[]> {
    Object.assign(bench.agent.client.operator, {
      status: async () => ({ Headline: '', Problems: [] }),
      projects: async () => ({ value: [{ Name: 'shop', Summary: '', Hosts: [], Services: [] }] }),
    })
    assert.equal(await bench.run((cluster, open) => status(cluster, args, open(cluster))), 0)
    return warnings()
  }
  const down = () => bench.command((client) => client.call('DELETE', '/containers/shop-db-1?force=1'))

  it('name a renamed volume until it is mounted again or removed', async () => {
    assert.deepEqual(await up({ db: service(['old']) }), [])
    matchSnapshot([await up({ db: service(['new']) }), await shown()])
    await shown('--format', 'json')
    assert.equal(JSON.parse(bench.log.join('')).DataWarnings[0].Kind, 'left-behind')
    assertMentions(await up({ db: service(['old']) }), 'shop_new')
    assert.doesNotMatch(`${await shown()}`, /shop_old/)
    await bench.command((client) => client.call('DELETE', '/volumes/shop_new'))
    assert.deepEqual(await shown(), [])
  })

  it('name dropped paths, and cost an unchanged up no helper', async () => {
    bench.directory = bench.rootOf('laptop')
    await up({ db: service(['/srv/db', bench.rootOf('laptop/db')]) })
    matchSnapshot(await up({ db: service([]) }))
    let helpers = 0
    bench.duringExamination = async () => void helpers++
    assert.deepEqual([await up({ db: service([]) }), helpers], [[], 0])
    bench.engineOf('host2').paths.delete('/srv/db')
    assert.equal((await shown()).length, 1)
  })

  it('name only the anonymous volume of a renamed service, also while its host is down', async () => {
    await up({ db: service(['old', '']) })
    matchSnapshot(await up({ postgres: service(['old', '']) }))
    bench.cutPower('host2')
    assertMentions(await shown(), 'anonymous volume at /data1', 'host2')
  })

  it('ignore a project that is down, but notice a change after that', async () => {
    await up({ db: service(['old']) })
    await down()
    assert.deepEqual(await shown(), [])
    assertMentions(await up({ db: service(['new']) }), 'shop_old')
  })

  it('appear in a failed up and in an attached up', async () => {
    await up({ db: service(['old']) })
    assertMentions(await up({ db: service(['new']) }, { exitStatus: 1 }), 'shop_old')
    assertMentions(await up({ db: service([]) }, { isAttached: true }), 'shop_new')
  })

  it('never advise deleting what a job, an inner mount or another project uses', async () => {
    await up({ db: service(['old', 'dumps', '/srv/db', 'memory']) })
    await bench.up('other', { binds: ['shop_old:/data'] })
    assert.deepEqual(await up({ db: service(['/srv/db/16']), dump: { ...service(['dumps']), profiles: ['jobs'] } }), [])
  })

  it('name each volume and path that no backup covers, if the project has backups', async () => {
    const others = {
      web: service(['old', '/srv/app/uploads', '/srv/app2', '', 'nas', 'memory', '/var/run/docker.sock']),
      cache: service(['new'], 'off'),
    }
    assert.deepEqual(await up({ db: service(['old', '/srv/app']), ...others }), [])
    matchSnapshot(await up({ db: service(['old', '/srv/app'], '1h'), ...others }))
  })

  it('name a volume that only a job writes, until a service with backups mounts it', async () => {
    bench.defaultBackup = '1h'
    const dump = { ...service(['old', 'dumps']), profiles: ['jobs'] }
    matchSnapshot(await up({ db: service(['old']), dump }))
    assertMentions(await shown('shop'), 'shop_dumps')
    assert.deepEqual([await up({ db: service(['old', 'dumps']), dump }), await shown()], [[], []])
  })
})
