/** Revisions on engine doubles, with the real programs of the helper containers. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { join } from 'node:path'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { abandon } from '../deploy/src/cli/commands/abandon.ts'
import { drain } from '../deploy/src/cli/commands/drain.ts'
import { history } from '../deploy/src/cli/commands/history.ts'
import { rollback } from '../deploy/src/cli/commands/rollback.ts'
import { changeSections } from '../deploy/src/cli/commands/tables.ts'
import { observeProject } from '../deploy/src/operations/projects/project-state.ts'
import { previewChanges } from '../deploy/src/operations/revisions/preview.ts'
import { ProjectFiles } from '../deploy/src/resources/files/project-files.ts'
import type { Resources } from '../deploy/src/resources/resources.ts'
import { readRevisions } from '../deploy/src/store/revision-records.ts'
import { composeDouble } from './compose-double.ts'
import { put, read } from './file-site.ts'
import { converseInProcess } from './helper-in-process.ts'
import { RollingBench } from './rolling-bench.ts'
import { database, type ServiceModel, type Services, shop, web } from './rolling-projects.ts'

class RevisionBench extends RollingBench {
  override directory = this.rootOf('laptop')

  override withFiles<T extends Resources>(resources: T): T {
    const { files } = super.withFiles(resources)
    files.synchronize = ProjectFiles.prototype.synchronize
    files.converse = (host, container, conversation) =>
      converseInProcess(this.rootOf(host.name), container, conversation)
    return resources
  }
}

describe('revisions', () => {
  let bench: RevisionBench
  beforeEach(() => {
    bench = new RevisionBench(composeDouble('5.5'))
  })
  afterEach(() => bench.close())

  const withSite = (service: ServiceModel): ServiceModel => ({
    ...service,
    volumes: [
      ...(service.volumes ?? []),
      { type: 'bind', source: join(bench.directory, 'site'), target: '/site', read_only: true },
    ],
  })
  async function up(services: Services, files = {}, status = 0) {
    put(bench.directory, files)
    assert.equal(await bench.deploy(services), status, bench.report())
  }
  const run = (command: typeof rollback, ...args: string[]) =>
    bench.run((cluster, open) => command(cluster, args, open(cluster))).finally(() => bench.assertPromisesKept())
  const rollBack = (...args: string[]) => run(rollback, '--yes', 'shop', ...args)
  const list = async () => (await readRevisions(bench.agent.client, 'shop')).revisions
  const numbers = async () => (await list()).map(({ number }) => number)
  const stored = (host: string, folder = '') =>
    join(bench.rootOf(host), 'var/lib/rollcall-projects/.revisions/shop', folder)
  const holders = () => bench.engines.map(({ name }) => name).filter((name) => fs.existsSync(stored(name)))
  const siteOn = (host: string) => read(join(bench.rootOf(host), 'var/lib/rollcall-projects/shop/files/site'))
  const shownLog = () =>
    bench.log
      .join('\n')
      .replace(/\d{4}-\S+Z/g, 'TIME')
      .replace(/\S+@\S+ */g, 'USER ')
      .replace(/BY +/, 'BY ')
      .replace(/^ {9,}/gm, '  ')

  it('are stored for a change of a container or a file, and not for an unchanged or failed up', async () => {
    await up({ web: withSite(web(1)) }, { 'site/a': '1' })
    await up({ web: withSite(web(1)) })
    await up({ web: withSite(web(2, { EXIT_AFTER: '0' })) }, {}, 1)
    await up({ web: withSite(web(1)) })
    assert.deepEqual(await numbers(), [1])
    await up({ web: withSite(web(1)) }, { 'site/a': '2' })
    await up({ web: withSite(web(2)) })
    assert.deepEqual(
      [await numbers(), holders()],
      [
        [1, 2, 3],
        ['host1', 'host2'],
      ],
    )
    await run(history, 'shop')
    matchSnapshot(shownLog())
  })

  it('keep secrets out of the registry, and from other users of a host', async () => {
    await up({ web: withSite(web(1, { PASSWORD: 'hunter2' })) }, { 'site/a': 'hunter2' })
    const { value: pairs } = await bench.agent.client.kv.list('')
    // The double's hash is the text of the variables.
    const texts = pairs.filter(({ Key }) => !Key.includes('/projects/')).map(({ Value }) => atob(Value ?? ''))
    assert.doesNotMatch(texts.join(), /hunter2/)
    for (const path of ['..', '', ...fs.readdirSync(stored('host2'), { recursive: true, encoding: 'utf8' })])
      assert.equal(fs.statSync(stored('host2', path)).mode & 0o077, 0, path)
  })

  it('are limited to five, and lose the files that only older revisions had', async () => {
    for (let version = 1; version <= 6; version++) await up({ web: withSite(web(1)) }, { 'site/a': `${version}` })
    assert.deepEqual(await numbers(), [2, 3, 4, 5, 6])
    for (const host of holders()) assert.deepEqual(Object.values(read(stored(host, 'files'))).sort(), [...'23456'])
    await assert.rejects(rollBack('1'), mentioning('no revision 1', '2, 3, 4, 5, 6'))
    await assert.rejects(rollBack('last'), mentioning('"last"', 'history shop'))
    await assert.rejects(run(history, 'shoe'), mentioning('"shoe"', 'shop'))
  })

  it('begin with the running project if that was deployed without revisions', async () => {
    await up({ web: withSite(web(1)) }, { 'site/a': '1' })
    await bench.agent.client.kv.delete('rollcall/deploy/revisions/shop')
    const [container] = bench.containers
    await up({ web: withSite(web(1)) })
    assert.deepEqual([await numbers(), bench.containers, container?.starts], [[1], [container], 1])
    await bench.agent.client.kv.delete('rollcall/deploy/revisions/shop')
    await up({ web: withSite(web(2)) }, { 'site/a': '2' })
    await rollBack()
    assert.deepEqual([bench.states(), siteOn('host1')], [['web-1 v1 ready'], { a: '1' }])
  })

  it('follow their containers off a drained host, and end with down', async () => {
    await up({ web: web(1) })
    await run(drain, 'host1')
    assert.deepEqual([await numbers(), holders()], [[1], ['host2', 'host3']])
    await bench.down()
    assert.deepEqual([holders(), await bench.agent.client.kv.text('rollcall/deploy/revisions/shop')], [[], undefined])
  })

  describe('in a failed update', () => {
    it('give a container that keeps running its files back', async () => {
      await up({ web: withSite(web(1)) }, { 'site/a': '1', 'site/old': '' })
      await up({ web: withSite(web(2, { EXIT_AFTER: '0' })) }, { 'site/a': '2', 'site/old': null, 'site/new': '' }, 1)
      assert.deepEqual(siteOn('host1'), { a: '1', old: '' })
      await up({ web: withSite(web(2)) })
      assert.deepEqual(siteOn('host1'), { a: '2', new: '' })
    })

    it('restore the files that a failed migration shares, and the files of an unchanged service', async () => {
      const servicesOf = (version: number, migrationStatus: number) => {
        const { db, migrate, web, front } = shop(version, { migrationStatus, replicas: 1 })
        const onThird = { labels: { 'rollcall.host': 'host3' } }
        return { db: db!, migrate: withSite(migrate!), web: withSite(web!), front: { ...withSite(front!), ...onThird } }
      }
      await up(servicesOf(1, 0), { 'site/a': '1' })
      await up(servicesOf(2, 1), { 'site/a': '2' }, 1)
      assert.deepEqual(
        ['migrate', 'web', 'front'].flatMap((name) => bench.hostsOf(name)),
        ['host1', 'host1', 'host3'],
      )
      assert.deepEqual([siteOn('host1'), siteOn('host3')], [{ a: '1' }, { a: '1' }])
    })

    it('restore the files before a stopped container starts again', async () => {
      await up({ db: withSite(database(1)) }, { 'site/a': '1' })
      const { Id } = bench.containers[0]!
      const seen: unknown[] = []
      bench.intercept((request) => void (request === `POST /containers/${Id}/start` && seen.push(siteOn('host1'))))
      await up({ db: withSite(database(2, { EXIT_AFTER: '0' })) }, { 'site/a': '2' }, 1)
      assert.deepEqual(seen, [{ a: '1' }])
    })
  })

  describe('in a rollback', () => {
    it('restore variables and files while the replicas serve, keep the data, and run no job', async () => {
      const servicesOf = (version: number) => ({ ...shop(version), web: withSite(shop(version).web!) })
      await up(servicesOf(1), { 'site/a': '1', 'site/sub/old': '', 'site/link': '->a' })
      await up(servicesOf(2), { 'site/a': '2', 'site/sub': null, 'site/link': null, 'site/new': '' })
      bench.servingMin = { web: 2, front: 1 }
      const migration = bench.containers.find(({ name }) => name === 'shop-migrate-1')!
      fs.rmSync(bench.directory, { recursive: true })
      assert.equal(await rollBack(), 0)
      matchSnapshot(shownLog())
      assert.deepEqual(bench.states(), [
        'db-1 v1 ready',
        'front-1 v1 ready',
        'migrate-1 v2 exited',
        'web-1 v1 ready',
        'web-2 v1 ready',
      ])
      assert.equal(migration.starts, 1)
      for (const host of bench.hostsOf('web')) assert.deepEqual(siteOn(host), { a: '1', 'sub/old': '', link: '->a' })
      await rollBack()
      assertMentions(bench.states(), 'db-1 v2 ready')
    })

    it('undo a failed deployment that has replaced containers', async () => {
      bench.isRolling = false
      await up(shop(1))
      await up(shop(2, { migrationStatus: 1 }), {}, 1)
      await rollBack()
      assert.deepEqual(
        [await numbers(), bench.states().filter((line) => !line.endsWith('v1 ready'))],
        [[1], ['migrate-1 v2 exited']],
      )
    })

    it('restore the services and the numbers of replicas', async () => {
      await up({ web: web(1, {}, 2) })
      await up({ web: web(1), worker: web(1), db: database(1) })
      await rollBack()
      // The container of db is all that leads to its anonymous volume.
      assert.deepEqual(bench.states(), ['db-1 v1 exited', 'web-1 v1 ready', 'web-2 v1 ready'])
    })

    for (const action of ['stop', 'kill'])
      it(`leave a service stopped after a user's ${action}, even on a slow disk`, async () => {
        await up({ db: database(1) })
        await up({ db: database(2) })
        for (const engine of bench.engines) engine.hasSlowDisk = true
        await bench.command((client) => client.call('POST', `/containers/shop-db-1/${action}`))
        await rollBack()
        assert.deepEqual(bench.states(), ['db-1 v1 created'])
      })

    it('undo a deployment of one service that shares its files with another service', async () => {
      await up({ web: withSite(web(1)), worker: withSite(web(1)) }, { 'site/a': '1' })
      bench.selection = ['web']
      await up({ web: withSite(web(2)), worker: withSite(web(1)) }, { 'site/a': '2' })
      await rollBack()
      assert.deepEqual([bench.states(), siteOn('host1')], [['web-1 v1 ready', 'worker-1 v1 ready'], { a: '1' }])
      await rollBack('2')
      assert.deepEqual(siteOn('host1'), { a: '2' })
    })

    it('announce the files that a failed deployment has left, and a service that starts or stays stopped', async () => {
      bench.isRolling = false
      await up({ ...shop(1), web: withSite(shop(1).web!) }, { 'site/a': '1' })
      await up({ ...shop(2, { migrationStatus: 1 }), web: withSite(shop(2).web!) }, { 'site/a': '2' }, 1)
      bench.containers.find(({ name }) => name === 'shop-front-1')!.exit(0)
      await assert.rejects(run(rollback, 'shop'), mentioning('--yes'))
      assertMentions(
        bench.log.join(),
        'site/a changed',
        'docker --context rollcall start shop-front-1',
        /web.*rollcall\.job/,
      )
    })

    it('change nothing without a confirmation', async () => {
      await up({ web: withSite(web(1)) }, { 'site/a': '1' })
      await up({ web: withSite(web(2)) }, { 'site/a': '2' })
      await assert.rejects(run(rollback, 'shop'), mentioning('--yes'))
      assert.deepEqual([bench.states(), siteOn('host1'), await numbers()], [['web-1 v2 ready'], { a: '2' }, [1, 2]])
    })

    for (const folder of ['services', 'files'])
      it(`are refused if all copies in ${folder}/ are damaged, and repaired from an intact copy`, async () => {
        await up({ web: withSite(web(1)) }, { 'site/a': '1' })
        const [name] = fs.readdirSync(stored('host1', folder))
        await up({ web: withSite(web(2)) }, { 'site/a': '2' })
        const file = (host: string) => stored(host, `${folder}/${name}`)
        const intact = fs.readFileSync(file('host1'))
        for (const host of holders()) fs.appendFileSync(file(host), ' ')
        await assert.rejects(rollBack(), mentioning('revision 1 of web', 'host1', 'host2', 'damaged'))
        assert.deepEqual([bench.states(), siteOn('host1')], [['web-1 v2 ready'], { a: '2' }])
        fs.writeFileSync(file('host2'), intact)
        await rollBack()
        assert.deepEqual(
          [bench.states(), siteOn('host1'), fs.readFileSync(file('host1'))],
          [['web-1 v1 ready'], { a: '1' }, intact],
        )
      })

    it('cannot be exchanged through the registry', async () => {
      await up({ web: web(1), front: web(1) })
      const [revision] = await list()
      revision!.services.web = revision!.services.front!
      await bench.agent.put(
        'rollcall/deploy/revisions/shop',
        JSON.stringify({ format: 1, revisions: [revision], hosts: [] }),
      )
      await assert.rejects(rollBack('1'), mentioning('revision 1 of web', 'wrong file'))
    })

    it('recreate the stateless container of a lost host, and no container without its data', async () => {
      bench.formerHosts = ['host2', 'host3']
      await up({ web: withSite(web(1)), db: database(1) }, { 'site/a': '1' })
      bench.formerHosts = []
      await up({ web: withSite(web(1)), db: database(1) })
      bench.engines[0].isDown = true
      await assert.rejects(rollBack(), mentioning('abandon host1'))
      bench.engines[0].containers = []
      bench.agent.node.api.members = () => []
      await bench.run((cluster, open) => abandon(cluster, ['--yes', 'host1'], open))
      bench.formerHosts = ['host1']
      await assert.rejects(rollBack(), mentioning('still missing'))
      assertMentions(bench.log.join(), 'cannot create shop-db-1', 'shop_rows')
      assert.deepEqual([bench.states(), siteOn(bench.hostsOf('web')[0]!)], [['web-1 v1 ready'], { a: '1' }])
    })
  })

  it('let plan name what differs, without any value', async () => {
    await up(
      { web: withSite(web(1, { OLD: 'x', PASSWORD: 'hunter2' }, 2)), front: web(1), gone: web(1) },
      { 'site/a': '1', 'site/b': '' },
    )
    put(bench.directory, { 'site/a': 'hunter3', 'site/b': null, 'site/ü': '' })
    const services = {
      web: { ...withSite(web(1, { NEW: 'y', PASSWORD: 'hunter3' })), restart: 'always' },
      front: web(1),
      db: web(1),
    }
    await bench.run(async (cluster, open) => {
      const resources = open(cluster)
      const state = await observeProject(resources, 'shop', await resources.records.project('shop'))
      const placed = Object.fromEntries(
        Object.keys(services).map((name) => [name, { replicas: { 1: 'host1' }, host: 'host1', reason: '' }]),
      )
      const input = {
        project: { name: 'shop', services },
        directory: bench.directory,
        state,
        placed,
        removesOrphans: true,
      }
      const preview = await previewChanges(resources, { ...input, configHashes: () => assert.fail() })
      assert.doesNotMatch(JSON.stringify(preview), /hunter/)
      matchSnapshot(changeSections(preview.services).join('\n'))
      return 0
    })
  })
})
