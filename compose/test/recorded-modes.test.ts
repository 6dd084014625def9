/** When the modes of `x-rollcall.data` reach the record and the hosts, and what `up` and `plan` say about them. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { dataUnit } from 'registry/ownership'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { plan } from '../deploy/src/cli/commands/plan.ts'
import { resourcesOf } from '../deploy/src/resources/resources.ts'
import { performCommand } from './compose-commands.ts'
import { type ProjectFile, resolvedProject } from './project-file.ts'
import type { ComposeRun } from './rolling-bench.ts'
import { UnitBench } from './unit-bench.ts'

const up = 'compose up -d'
const site = (): ProjectFile => ({
  db: { image: 'db:1', volumes: ['rows:/rows'] },
  web: { volumes: ['uploads:/uploads', 'cache:/cache'] },
})
const disposableCache = { 'volume:shop_cache': 'disposable' }

describe('the modes of x-rollcall.data', () => {
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
    bench.file = site()
    mark({})
  })
  afterEach(() => bench.close())

  function mark(data: object, others: object = { backup: '1h' }): void {
    bench.settings = { ...others, data }
  }

  const recorded = async (): Promise<unknown> => (await resourcesOf(bench.cluster()).records.project('shop')).dataModes
  const inBackupPlan = (service = 'web'): unknown =>
    bench.contextOf(bench.find(service)!.host).files.plan('shop')!.jobs[0]!.dataModes
  const containerIds = (): string[] => Object.keys(bench.file).map((service) => bench.find(service)!.container.Id)
  const linesWith = (pattern: RegExp, output: string): string[] =>
    output.split('\n').filter((line) => pattern.test(line))
  const notices = (output: string): string[] => linesWith(/^From now on/, output)

  it('reach the plans of the owner and the standby without a new container', async () => {
    mark({}, { failover: true })
    await bench.expect(up)
    const before = containerIds()
    mark({ cache: 'disposable' }, { failover: true })
    assert.doesNotMatch(await bench.expect(up), /up to date/)
    assert.deepEqual(containerIds(), before)
    assert.deepEqual(inBackupPlan(), { shop_cache: 'disposable' })
    for (const host of ['host1', 'host2']) {
      const { dataModes } = (await bench.contextOf(host).failoverFiles.plan(`shop.${dataUnit}`))!
      assert.deepEqual(dataModes, { shop_cache: 'disposable' })
    }
  })

  it('are explained once when they change for existing data', async () => {
    mark({ cache: 'disposable' })
    assert.deepEqual(notices(await bench.expect(up)), [])
    mark({ uploads: 'disposable', rows: 'write-once' })
    matchSnapshot(notices(await bench.expect(up)))
    bench.remembersUps = false
    assert.deepEqual(notices(await bench.expect(up)), [])
  })

  it('stay as they are if up is refused', async () => {
    mark({ cache: 'disposable' })
    await bench.expect(up)
    const before = containerIds()
    mark({ uploads: 'disposable', cach: 'disposable' })
    bench.file.web!.image = 'app:2'
    assertMentions(await bench.expect(up, 1), '"cach"')
    assert.deepEqual(await recorded(), disposableCache)
    assert.deepEqual(containerIds(), before)
  })

  it('copy more, but never less, after an up that has failed', async () => {
    mark({ cache: 'disposable' })
    await bench.expect(up)
    mark({ uploads: 'disposable' })
    bench.file.web!.image = 'app:2'
    bench.file.migrate = { exitStatus: 1 }
    bench.file.front = { dependencies: ['migrate'] }
    await bench.expect(up, 1)
    assert.equal(await recorded(), undefined)
    assert.equal(inBackupPlan(), undefined)
  })

  it('outlast the other commands', async () => {
    mark({ cache: 'disposable' })
    await bench.expect(up)
    bench.file.web!.image = 'app:2'
    await bench.expect(up)
    await bench.expect('compose up -d db')
    mark({ uploads: 'disposable' })
    const others = ['compose run web', 'compose restart', 'rollback --yes shop', 'backup now shop', 'compose down']
    for (const line of others) {
      await bench.expect(line)
      assert.deepEqual(await recorded(), disposableCache, line)
    }
  })

  it('wait for the services of a mount before they copy less', async () => {
    await bench.expect(up)
    mark({ cache: 'disposable' })
    matchSnapshot(linesWith(/cache/, await bench.expect('compose up -d db')))
    assert.equal(await recorded(), undefined)
    await bench.expect('compose up -d web')
    assert.deepEqual(await recorded(), disposableCache)
  })

  it('outlast the up of another file, while a container has the mount', async () => {
    const { db, web } = site()
    bench.file = { web: web! }
    mark({ cache: 'disposable' })
    await bench.expect(up)
    bench.file = { db: db! }
    mark({ rows: 'write-once' })
    await bench.expect(up)
    assert.deepEqual(await recorded(), { ...disposableCache, 'volume:shop_rows': 'write-once' })
    await bench.expect(`${up} --remove-orphans`)
    assert.deepEqual(await recorded(), { 'volume:shop_rows': 'write-once' })
  })

  it('end the warning about uncovered data, also for a service of an inactive profile', async () => {
    bench.file.report = { volumes: ['./drafts:/drafts'], keys: { profiles: ['tools'] } }
    assertMentions(await bench.expect('compose up -d db web'), 'no backup covers', '"./drafts: disposable"')
    mark({ './drafts': 'disposable' })
    assert.doesNotMatch(await bench.expect('compose up -d db web'), /no backup covers/)
    assert.deepEqual(await recorded(), { 'project:drafts': 'disposable' })
  })

  describe('with a share', () => {
    const withShare = (): ReturnType<typeof resolvedProject> => {
      const project = resolvedProject('shop', bench.directory, { web: { volumes: ['nas:/media', 'cache:/cache'] } })
      project.volumes!.nas!.driver_opts = { type: 'nfs', device: ':/media' }
      return { ...project, 'x-rollcall': bench.settings }
    }

    /** `docker compose config` then prints the project. */
    function standInForDocker(project: object): void {
      const docker = `${bench.directory}/docker`
      fs.mkdirSync(bench.directory, { recursive: true })
      fs.writeFileSync(`${docker}.json`, JSON.stringify(project))
      fs.writeFileSync(docker, '#!/bin/sh\ncase "$*" in *--format=json*) cat "$0.json" ;; esac\n', { mode: 0o755 })
      process.env.DOCKER_CLI_PLUGIN_ORIGINAL_CLI_COMMAND = docker
    }

    /** @returns the output */
    async function planned(project: object, ...args: string[]): Promise<string> {
      standInForDocker(project)
      const words = ['--project-directory', bench.directory, ...args]
      await bench.run((cluster, open) => plan(cluster, words, open(cluster)))
      return bench.log.join('\n')
    }

    it('are shown by plan, which reports a change and a fault', async () => {
      mark({ nas: 'shared', cache: 'disposable' })
      matchSnapshot(linesWith(/^(DATA|cache|nas|Warning)/, await planned(withShare())))
      const json = await planned(withShare(), '--format', 'json')
      assert.deepEqual(JSON.parse(json.slice(0, json.lastIndexOf('}') + 1)).data, [
        { source: 'nas', mode: 'shared', currentMode: null, services: ['web'] },
        { source: 'cache', mode: 'disposable', currentMode: null, services: ['web'] },
      ])
      mark({ cache: 'shared' })
      assertMentions(await planned(withShare()), 'Error: x-rollcall.data', 'local volume')
    })

    it('are checked and recorded through the context', async () => {
      const upThroughContext = (): Promise<unknown> => {
        const project = withShare()
        standInForDocker(project)
        const { directory, clock } = bench
        return bench.command((client, _context, { server }) =>
          performCommand({ project, directory, client, server, clock }, ['up'], ['web']),
        )
      }
      mark({ nas: 'shared', cach: 'disposable' })
      await assert.rejects(upThroughContext(), mentioning('"cach"'))
      assert.equal(bench.stateOf('web'), 'missing')
      mark({ nas: 'shared', cache: 'disposable' })
      await upThroughContext()
      assertMentions(bench.log, 'neither backed up nor fenced')
      assert.deepEqual(await recorded(), { ...disposableCache, 'volume:shop_nas': 'shared' })
    })

    it('make each up say that the share has no protection', async () => {
      mark({ nas: 'shared' })
      const compose = async (run: ComposeRun): Promise<number> => {
        await performCommand(run, ['up'], ['web'])
        return 0
      }
      for (const isRepeated of [false, true]) {
        assert.equal(await bench.runCompose(withShare(), ['up', '-d'], compose), 0, bench.report())
        const output = bench.log.join('\n')
        assert.equal(output.includes('up to date'), isRepeated)
        assertMentions(output, 'nas', 'neither backed up nor fenced')
        assert.doesNotMatch(output, /no backup covers|not in the backup/)
      }
    })
  })
})
