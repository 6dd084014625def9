/** Only an explicit value lowers the protection of a project. A rollback, a restore and a failed backup lower nothing. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dataUnit } from 'registry/ownership'
import { keepForOf } from 'rollcall-recovery/upkeep/project-retention'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { parseComposeArguments } from '../deploy/src/cli/commands/compose-arguments.ts'
import { previewProject } from '../deploy/src/cli/commands/plan.ts'
import { placeAndAnnounce } from '../deploy/src/cli/commands/project-checks.ts'
import { modelWith } from '../deploy/src/proxy/variables.ts'
import { resourcesOf } from '../deploy/src/resources/resources.ts'
import { advisedSettings } from './advice.ts'
import { ComposeUp } from './compose-double.ts'
import { type ProjectFile, resolvedProject } from './project-file.ts'
import { UnitBench } from './unit-bench.ts'

const minute = 60_000
const day = 86_400_000
const up = 'compose up -d --remove-orphans'
const db = { image: 'db:1', volumes: ['rows:/rows'] }
const exclusive = { 'rollcall.failover': 'exclusive', 'rollcall.max-data-loss': '15m' }

describe('the protection of a project', function () {
  this.timeout(60_000)
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  const record = () => resourcesOf(bench.cluster()).records.project('shop')
  const containerIds = (): string[] => bench.containers.map(({ Id }) => Id)
  const project = () => ({
    ...resolvedProject('shop', bench.directory, bench.file),
    'x-rollcall': bench.settings,
  })

  function deploy(settings: object | undefined, file: ProjectFile = { db, web: {} }, status = 0): Promise<string> {
    bench.settings = settings
    return bench.apply(structuredClone(file), status)
  }

  /** As the hosts know it. */
  async function protection(): Promise<{ minutes: Record<string, number>; units: string[] }> {
    const jobs = bench.engines.flatMap(({ name }) => bench.contextOf(name).files.plan('shop')?.jobs ?? [])
    const units = Object.entries((await record()).failovers ?? {}).filter(([, { standby }]) => standby !== '')
    return {
      minutes: Object.fromEntries(jobs.map(({ service, interval }) => [service, interval / minute])),
      units: units.map(([name]) => name).sort(),
    }
  }
  const none = { minutes: {}, units: [] }

  async function refused(line = up): Promise<string> {
    const before = { ids: containerIds(), protection: await protection() }
    const output = await bench.expect(line, 1)
    assert.deepEqual({ ids: containerIds(), protection: await protection() }, before)
    return output
  }

  function paste(refusal: string, intention: 'To keep' | 'To give'): void {
    const { 'x-rollcall': keys, services = {} } = advisedSettings(refusal, intention) ?? assert.fail(refusal)
    bench.settings = { ...Object(bench.settings), ...keys }
    for (const [name, { labels }] of Object.entries(services))
      bench.file[name]!.labels = { ...bench.file[name]!.labels, ...labels }
  }

  /** The previous release records no labels. */
  async function forgetRecordedLabels(): Promise<void> {
    const { kv } = bench.agent.client
    const key = 'rollcall/deploy/projects/shop'
    const stored = JSON.parse((await kv.text(key))!)
    for (const service of Object.values<{ protectionLabels?: object }>(stored.services)) delete service.protectionLabels
    await kv.put(key, JSON.stringify(stored))
  }

  describe('without a former setting', () => {
    const cases: Record<string, { settings?: object; file?: ProjectFile }> = {
      'a forgotten override file': { settings: { failover: true, 'takeover-after': '30s', 'keep-backups': '1y' } },
      'the key backup': { settings: { backup: '1h' } },
      'the labels': {
        file: { db: { ...db, backup: '5m', labels: exclusive }, web: { labels: { 'rollcall.failover': 'true' } } },
      },
    }
    for (const [name, { settings, file }] of Object.entries(cases))
      it(`refuses plan and up for ${name}, and accepts the lines of either intention`, async () => {
        await deploy(settings, file)
        const before = await protection()
        const forget = (): void => {
          Object.assign(bench, { settings: undefined, file: { db: { ...db }, web: { image: 'app:2' } } })
        }
        forget()
        const refusal = await refused()
        const local = { ...modelWith(project(), bench.directory, {}), services: ['db', 'web'], removesOrphans: false }
        const errors: string[] = []
        await bench.run(async (cluster, open) => errors.push(...(await previewProject(open(cluster), local)).errors))
        matchSnapshot(errors.join('\n'))
        assertMentions(refusal, errors.join('\n'))
        paste(refusal, 'To keep')
        await bench.expect(up)
        assert.deepEqual(await protection(), before)
        forget()
        paste(refusal, 'To give')
        await bench.expect(up)
        assert.deepEqual(await protection(), none)
        forget()
        await bench.expect(up)
      })

    it('needs a value for each variable', async () => {
      Object.assign(bench, { defaultBackup: '1h', defaultFailover: true })
      await deploy(undefined)
      Object.assign(bench, { defaultBackup: undefined, defaultFailover: undefined })
      assertMentions(await refused(), 'ROLLCALL_FAILOVER=1', 'ROLLCALL_FAILOVER=0', 'backup: 1h', 'backup: off')
      const variables = { ROLLCALL_BACKUP: 'off', ROLLCALL_FAILOVER: '0' }
      const { defaultBackup, defaultFailover } = modelWith(project(), bench.directory, variables)
      Object.assign(bench, { defaultBackup, defaultFailover })
      await bench.expect(up)
      assert.deepEqual(await protection(), none)
    })

    it('judges only the named services, but the history for any service', async () => {
      await deploy({ backup: '1h', 'keep-backups': '1y' })
      bench.settings = { backup: '1h' }
      assertMentions(await refused('compose up -d web'), 'keep-backups: 1y')
      bench.settings = { 'keep-backups': '1y' }
      await bench.expect('compose up -d web')
      bench.settings = undefined
      await bench.expect('compose run --rm db true')
      assert.deepEqual((await protection()).minutes, { db: 60 })
      assert.equal((await record()).keepBackups, 366 * day)
    })

    it('outlasts down and a rename, but not the removal of the data', async () => {
      await deploy(undefined, { db: { ...db, backup: '1h' } })
      bench.file = { database: db }
      assertMentions(await refused(), 'database:', 'rollcall.backup: "1h"')
      bench.file = { db }
      await bench.expect('compose down')
      assertMentions(await refused(), 'rollcall.backup: "1h"')
      await bench.expect('compose down --volumes')
      await bench.expect(up)
    })

    it('accepts a setting that has only changed its place', async () => {
      await deploy(undefined, { db: { ...db, backup: '1h' }, dump: db })
      await deploy(undefined, { db, dump: { ...db, backup: '1h' } })
      await deploy({ backup: '1h' }, { db, dump: db })
      assert.deepEqual((await protection()).minutes, { db: 60 })
    })

    it('accepts a label that the image has', async () => {
      await deploy(undefined, { db: { ...db, backup: '1h' } })
      bench.file = { db }
      const errorCount = await bench.run(async (cluster, open) => {
        const resources = open(cluster)
        const image = (await resources.images.inspect('db:1'))!
        const value = { ...image.value, Config: { Labels: { 'rollcall.backup': '1h' } } }
        resources.images.inspect = async () => ({ ...image, value })
        const local = { ...modelWith(project(), bench.directory, {}), services: ['db'], removesOrphans: false }
        return (await previewProject(resources, local)).errors.length
      })
      assert.equal(errorCount, 0)
    })

    it('accepts ROLLCALL_FAILOVER in place of the label "true", but not of "exclusive"', async () => {
      bench.defaultFailover = true
      const fenced = { labels: { 'rollcall.failover': 'exclusive' } }
      await deploy(undefined, { mail: fenced, web: { labels: { 'rollcall.failover': 'true' } } })
      await deploy(undefined, { mail: fenced, web: {} })
      bench.file = { mail: {}, web: {} }
      assertMentions(await refused(), 'rollcall.failover: "exclusive"')
    })

    for (const [intention, minutes] of [
      ['To keep', { db: 60 }],
      ['To give', {}],
    ] as const)
      it(`refuses to remove the service that backs up the data of another, and accepts the lines "${intention}"`, async () => {
        await deploy(undefined, { db, web: {}, dump: { ...db, backup: '1h' } })
        bench.file = { db: { ...db }, web: {} }
        await bench.expect('compose up -d')
        const refusal = await refused()
        matchSnapshot(refusal)
        paste(refusal, intention)
        if (intention === 'To keep') assertMentions(await refused(`${up} web`), 'Also name db in the command')
        await bench.expect(up)
        assert.deepEqual((await protection()).minutes, minutes)
      })

    it('accepts the removal of a service with backups that only reads the data of another', async () => {
      await deploy(undefined, { db, dump: { volumes: ['rows:/rows:ro', 'dumps:/dumps'], backup: '1h' } })
      bench.file = { db }
      await bench.expect(up)
    })

    it('keeps the settings that have moved to labels until the containers have these labels', async () => {
      const upWithoutRecreation = async (file: ProjectFile, settings?: object): Promise<void> => {
        const model = { ...resolvedProject('shop', bench.directory, file), 'x-rollcall': settings }
        assert.equal(await bench.runCompose(model, ['up', '-d', '--no-recreate'], async () => 0), 0)
      }
      bench.defaultFailover = true
      await deploy({ backup: '1h' })
      bench.defaultFailover = undefined
      const web = { labels: { 'rollcall.failover': 'true' } }
      await upWithoutRecreation({ db: { ...db, backup: '1h' }, web })
      assert.deepEqual(await protection(), { minutes: { db: 60 }, units: ['web'] })
      await upWithoutRecreation({ db, web }, { backup: 'off' })
      assert.deepEqual((await protection()).minutes, {})
    })

    describe('beside an exclusive service', () => {
      beforeEach(async () => {
        await deploy({ failover: true }, { db, mail: { volumes: ['mail:/mail'], labels: exclusive } })
        bench.settings = undefined
      })

      it('accepts the lines that keep the protection', async () => {
        const refusal = await refused()
        matchSnapshot(refusal.slice(refusal.indexOf('project shop no longer')))
        paste(refusal, 'To keep')
        await bench.expect(up)
        assert.deepEqual(await protection(), { minutes: { db: 2, mail: 2 }, units: [dataUnit, 'mail'] })
      })

      it('accepts the lines that give the protection up', async () => {
        paste(await refused(), 'To give')
        await bench.expect(up)
        assert.deepEqual(await protection(), { minutes: { mail: 2 }, units: ['mail'] })
      })

      it('accepts "failover: false" alone', async () => {
        bench.settings = { failover: false }
        await bench.expect(up)
        assert.deepEqual(await protection(), { minutes: { db: 2, mail: 2 }, units: ['mail'] })
      })
    })

    it('is kept through the context, also if the Compose file is unreadable', async () => {
      const throughContext = (isReadable: boolean): Promise<number> =>
        bench.command(
          async (client, { deployments }, { server }) => {
            const { directory, clock } = bench
            deployments.modelOf = async () => (isReadable ? modelWith(project(), directory, {}) : undefined)
            await new ComposeUp('5.5', { project: project(), directory, client, server, clock }).run()
            return 0
          },
          { isAnnounced: false },
        )
      const cache = { volumes: ['cache:/cache'] }
      await deploy({ backup: '1h' }, { db, cache: { ...cache, backup: '5m' } })
      bench.settings = undefined
      bench.file.db!.labels = { version: '2' }
      await assert.rejects(
        bench.run(() => throughContext(true)),
        /backup: 1h/,
      )
      await bench.run(() => throughContext(false))
      assert.equal(bench.find('db')?.container.Labels.version, '2')
      assert.deepEqual((await protection()).minutes, { db: 60, cache: 5 })
      await deploy({ backup: 'off' }, bench.file)
      bench.file.cache = cache
      await assert.rejects(
        bench.run(() => throughContext(false)),
        /rollcall.backup: "5m"/,
      )
    })
  })

  it('keeps its backups with "failover: false", also for a new service, until "backup: off"', async () => {
    await deploy({ failover: true, 'keep-backups': '1y' })
    const output = await deploy({ failover: false, 'keep-backups': '1y' })
    assert.doesNotMatch(output, /no effect/)
    assert.deepEqual(await protection(), { minutes: { db: 15 }, units: [] })
    await bench.expect('compose down')
    await deploy({ failover: false, 'keep-backups': '1y' }, { db, files: { volumes: ['files:/files'] } })
    assert.deepEqual((await protection()).minutes, { db: 15, files: 15 })
    await deploy({ failover: false, backup: 'off' }, bench.file)
    await deploy({ failover: false }, bench.file)
    assert.deepEqual(await protection(), none)
  })

  describe('after a rollback', () => {
    const next = { ...db, image: 'db:2' }
    const cases: Record<string, { former: ProjectFile; settings?: object; today: ProjectFile }> = {
      'no setting, from x-rollcall': { former: { db }, settings: { failover: true }, today: { db: next } },
      'no setting, from labels': { former: { db }, today: { db: { ...next, backup: '5m', labels: exclusive } } },
      'labels that turn it off': {
        former: { db: { ...db, backup: 'off', labels: { 'rollcall.failover': 'false' } } },
        settings: { failover: true },
        today: { db: next },
      },
    }
    for (const [name, { former, settings, today }] of Object.entries(cases))
      it(`stays for a revision with ${name}`, async () => {
        await deploy(undefined, former)
        await deploy(settings, today)
        const before = await protection()
        assert.equal(before.units.length, 1)
        await bench.expect('rollback --yes shop')
        assert.equal(bench.stateOf('db'), 'db:1 running')
        assert.deepEqual(await protection(), before)
        await bench.expect('rollback --yes shop')
        assert.equal(bench.stateOf('db'), 'db:2 running')
      })

    it('stays for a service with a former name, with its mirror and its history', async () => {
      await deploy(undefined, { database: db })
      await deploy({ failover: true, 'keep-backups': '1y' }, { db: next })
      await bench.untilRoles('host1 host2 armed')
      await bench.expect('rollback --yes shop')
      assert.deepEqual(await protection(), { minutes: { database: 15 }, units: [dataUnit] })
      assert.equal(bench.mirrorCopiesOn('host2').length, 1)
      assert.equal(keepForOf(bench.contextOf('host2').files, 'shop'), 366 * day)
    })

    it('stays for data whose backups belonged to a service that the revision lacks', async () => {
      const today = { db, dump: { ...db, backup: '1h' } }
      await deploy(undefined, { db })
      await deploy(undefined, today)
      await bench.expect('rollback --yes shop')
      assert.deepEqual((await protection()).minutes, { db: 60 })
      await deploy(undefined, today)
      assert.deepEqual((await protection()).minutes, { dump: 60 })
    })

    it('stays for a revision that was pinned to one host, with its mirror', async () => {
      await deploy(undefined, { db: { ...db, host: 'host1' } })
      await deploy({ failover: true }, { db: next })
      await bench.untilRoles('host1 host2 armed')
      await bench.expect('rollback --yes shop')
      assert.equal(bench.stateOf('db'), 'db:1 running')
      assert.deepEqual(await protection(), { minutes: { db: 15 }, units: [dataUnit] })
      assert.equal(bench.mirrorCopiesOn('host2').length, 1)
    })

    it('ends with an up of the old file, if that file has an explicit value', async () => {
      const former = { db: { ...db, backup: 'off' } }
      await deploy(undefined, former)
      await deploy(undefined, { db: { ...next, backup: '1h' } })
      await bench.expect('rollback --yes shop')
      await deploy(undefined, former)
      assert.deepEqual(await protection(), none)
    })
  })

  it('stays after the restore of a backup from before its failover', async () => {
    await deploy(undefined, { db: { ...db, backup: '1d' } })
    await bench.expect('backup now shop')
    await deploy(undefined, { db: { ...db, image: 'db:2', backup: '5m', labels: exclusive } })
    await bench.expect('compose down')
    await bench.expect('restore --yes shop')
    assert.equal(bench.stateOf('db'), 'db:1 running')
    assert.deepEqual(await protection(), { minutes: { db: 5 }, units: ['db'] })
  })

  for (const cause of ['down', 'the loss of the host'])
    it(`stays after a restore that follows ${cause}, if the record has no labels`, async () => {
      bench.defaultFailover = true
      await deploy(undefined, { db: { ...db, backup: '5m', labels: exclusive } })
      await bench.expect('backup now shop')
      if (cause === 'down') await bench.expect('compose down')
      else bench.cutPower('host1')
      await forgetRecordedLabels()
      await bench.expect(cause === 'down' ? 'restore --yes shop' : 'restore --yes --host host3 shop')
      assert.partialDeepStrictEqual((await record()).services.db?.protectionLabels, exclusive)
    })

  describe('when the backup before an update fails', () => {
    const site = (version: number): ProjectFile => ({
      db: { ...db, image: `db:${version}`, host: 'host2', volumes: ['rows:/rows', './settings:/settings:ro'] },
      web: { host: 'host3' },
    })
    const breakBackups = (): void => {
      bench.restic.intercept = () => Promise.reject(new Error('host1 does not respond'))
    }
    beforeEach(async () => {
      fs.writeFileSync(`${bench.directory}/settings`, 'old')
      await deploy({ backup: '1h' }, site(1))
    })

    it('stops the update before any change, unless the printed command is used. A rollback continues', async () => {
      breakBackups()
      fs.writeFileSync(`${bench.directory}/settings`, 'new')
      bench.file = site(2)
      const refusal = await refused('compose up -d db')
      matchSnapshot(refusal.slice(refusal.indexOf('cannot back up')))
      assert.equal(bench.readFile('db', '/settings'), 'old')
      assert.equal((await record()).updateMarks, undefined)
      bench.requiresBackup = modelWith(project(), bench.directory, { ROLLCALL_REQUIRE_BACKUP: '0' }).requiresBackup!
      assertMentions(await bench.expect('compose up -d db'), 'host1 does not respond', 'The update continues')
      assert.equal(bench.stateOf('db'), 'db:2 running')
      bench.requiresBackup = true
      await bench.expect('rollback --yes shop')
      assert.equal(bench.stateOf('db'), 'db:1 running')
    })

    it('stops the update if the host makes no backup at all, although one service has lost its container', async () => {
      const file = (version: number): ProjectFile => ({
        ...site(version),
        files: { host: 'host2', volumes: ['files:/files'] },
      })
      await deploy({ backup: '1h' }, file(1))
      const engine = bench.engineOf('host2')
      const isLost = ({ name }: { name: string }): boolean => /^(shop-files-1|rollcall-recovery)/.test(name)
      engine.containers.splice(0, Infinity, ...engine.containers.filter((each) => !isLost(each)))
      bench.file = file(2)
      assertMentions(await bench.expect('compose up -d', 1), 'recovery process of host2', 'ROLLCALL_REQUIRE_BACKUP=0')
      assert.equal(bench.stateOf('db'), 'db:1 running')
    })

    it('lets up bring back a lost container, and change a setting', async () => {
      breakBackups()
      await bench.expect('compose down web')
      await deploy({ backup: '2h' }, site(1))
      assert.equal(bench.stateOf('web'), 'app:1 running')
    })

    it('prints the words of the command, also if the need for a backup shows only at the creation of a container', async () => {
      breakBackups()
      const output = await bench.run(() =>
        bench.command(async (_client, context) => {
          const local = { ...modelWith(project(), bench.directory, {}), services: ['web'], removesOrphans: false }
          const parsed = parseComposeArguments(['-p', 'shop', 'create', 'web'])
          return context.deployments.change('shop', async (deployment) => {
            await placeAndAnnounce(context, deployment, local, parsed)
            const announced = context.deployments.announcement!
            const services = { ...announced.project.services, web: { image: 'db:2' } }
            await assert.rejects(
              deployment.backups.updates.beforeChange({ ...announced, project: { ...announced.project, services } }),
              /ROLLCALL_REQUIRE_BACKUP=0 docker rollcall compose -p shop create web$/,
            )
            return 0
          })
        }),
      )
      assert.equal(output, 0)
    })

    it('lets up --no-recreate add a replica after a rollback', async () => {
      await deploy({ backup: '1h' }, site(2))
      await bench.expect('rollback --yes shop')
      breakBackups()
      bench.file.web = { host: 'host3', keys: { deploy: { replicas: 2 } } }
      assertMentions(await bench.expect('compose up -d --no-recreate'), 'The update continues')
    })

    it('stops the update while the receiver is down, until that host is abandoned', async () => {
      const { receiver } = (await record()).backups!['shop.db']!
      assert.equal(receiver?.name, 'host1')
      bench.cutPower('host1')
      assertMentions(await deploy({ backup: '1h' }, site(2), 1), 'ROLLCALL_REQUIRE_BACKUP=0')
      assert.equal(bench.stateOf('db'), 'db:1 running')
      await bench.expect('abandon --yes host1')
      await deploy({ backup: '1h' }, site(2))
      assert.equal(bench.stateOf('db'), 'db:2 running')
    })

    it('lets up update the other services while the host with the data is down', async () => {
      bench.cutPower('host2')
      bench.file = { web: { image: 'app:2', host: 'host3' } }
      await bench.type('compose up -d web')
      assert.equal(bench.stateOf('web'), 'app:2 running', bench.log.join('\n'))
    })
  })

  it('does not stop the updates in a cluster that has no place for backups yet', async () => {
    bench.close()
    bench = new UnitBench(undefined, 1)
    bench.agent.node.api.peers = () => ['a']
    await deploy({ failover: true })
    await deploy({ failover: true }, { db: { ...db, image: 'db:2' } })
    assert.equal(bench.stateOf('db'), 'db:2 running')
  })
})
