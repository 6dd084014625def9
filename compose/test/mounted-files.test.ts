/** No container starts with an empty directory in place of its files. The programs of the helper containers are real. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { keepDownloadedMount } from 'rollcall-recovery/revisions/revision-directory'
import { assertMentions } from '../../test/mentions.ts'
import { drain } from '../deploy/src/cli/commands/drain.ts'
import { rollback } from '../deploy/src/cli/commands/rollback.ts'
import { HostDisk } from '../deploy/src/helper/host-disk.ts'
import type { Resources } from '../deploy/src/resources/resources.ts'
import { database } from './backup-bench.ts'
import { FailoverBench } from './failover-bench.ts'
import { put, read } from './file-site.ts'
import { converseInProcess, diskInProcess } from './helper-in-process.ts'
import { type ServiceModel, type Services, web } from './rolling-projects.ts'

/** A mount named `model` counts as too large for a revision. */
class FilesBench extends FailoverBench {
  override directory = this.rootOf('laptop')
  /** `HOST NAME` for each helper container. */
  helpers: string[] = []

  override withFiles<T extends Resources>(resources: T): T {
    const { files, openDisk, openRecovery } = super.withFiles(resources)
    for (const double of ['synchronize', 'examine', 'copyMounts']) Reflect.deleteProperty(files, double)
    files.converse = (host, container, conversation) => {
      this.helpers.push(`${host.name} ${container.name}`)
      return converseInProcess(this.rootOf(host.name), container, conversation)
    }
    resources.openRecovery = (host, name, socket) => {
      this.helpers.push(`${host.name} ${name}`)
      return openRecovery(host, name, socket)
    }
    resources.openDisk = (host, name) => {
      this.helpers.push(`${host.name} ${name}`)
      const disk = openDisk(host, name)
      const call = disk.call.bind(disk) as (...args: unknown[]) => Promise<never>
      disk.call = (...args: unknown[]) =>
        args[0] === 'keepMount' && `${args[2]}`.endsWith('/model') ? Promise.resolve(null as never) : call(...args)
      return disk
    }
    return resources
  }
}

const copies = 'var/lib/rollcall-projects/shop/files'
const withStandby = { 'rollcall.failover': 'true', 'rollcall.host': 'host1,host2' }
const on = (hosts: string) => ({ 'rollcall.host': hosts })

describe('the mounted files of a container', () => {
  const { of } = HostDisk
  let bench: FilesBench
  beforeEach(() => {
    bench = new FilesBench()
    HostDisk.of = ({ name }) => diskInProcess(bench.rootOf(name))
    put(bench.directory, { 'model/a': '1', 'model/b': '1' })
  })
  afterEach(() => {
    HostDisk.of = of
    bench.close()
  })

  const mounting = (
    paths: string[],
    labels: Record<string, string>,
    { version = 1, read_only = true } = {},
  ): ServiceModel => ({
    ...web(version),
    restart: 'always',
    labels,
    volumes: paths.map((path, at) => ({
      type: 'bind',
      source: path.startsWith('/') ? path : join(bench.directory, path),
      target: `/${at}`,
      read_only,
    })),
  })
  const up = async (services: Services, status = 0) =>
    assert.equal(await bench.deploy(services), status, bench.report())
  const rollBack = async (status = 0) =>
    assert.equal(await bench.runCommand(rollback, ['--yes', 'shop', '1']), status, bench.report())
  const modelOn = (host: string) => read(join(bench.rootOf(host), copies, 'model'))

  it('reach the standby and follow edits, even if they are too large for a revision', async () => {
    const services = { api: mounting(['model'], withStandby) }
    await up(services)
    assert.deepEqual(modelOn('host2'), { a: '1', b: '1' })
    put(bench.directory, { 'model/a': '2', 'model/b': null })
    await up(services)
    assert.deepEqual(modelOn('host2'), { a: '2' })
  })

  it('stay as they are in a rollback, if the revision lacks them', async () => {
    await up({ api: mounting(['model'], on('host1')) })
    put(bench.directory, { 'model/a': '2' })
    await up({ api: mounting(['model'], on('host1'), { version: 2 }) })
    await rollBack()
    assert.deepEqual(modelOn('host1'), { a: '2', b: '1' })
  })

  it('come from another host in a rollback, if the host has only a part', async () => {
    const other = mounting(['model'], on('host2'))
    await up({ api: mounting(['model'], on('host1')), other })
    await up({ api: mounting(['model/a'], on('host1'), { version: 2 }), other })
    put(bench.rootOf('host1'), { [`${copies}/model/b`]: null })
    await rollBack()
    assert.deepEqual(modelOn('host1'), { a: '1', b: '1' })
  })

  it('block a rollback while no host has them', async () => {
    await up({ api: mounting(['model'], on('host1')) })
    await up({ api: mounting([], on('host1'), { version: 2 }) })
    put(bench.rootOf('host1'), { [copies]: null })
    await rollBack(1)
    assertMentions(bench.log, `/${copies}/model`, 'host1', 'docker rollcall compose up -d')
    assert.deepEqual(bench.running('api'), ['host1 v2'])
    put(bench.rootOf('host1'), { [`${copies}/model/a`]: '1' })
    await rollBack()
    assert.deepEqual(bench.running('api'), ['host1 v1'])
  })

  it("follow a drain, if the target's copy of an outer mount lacks them", async () => {
    await up({ api: mounting(['model'], on('host1,host2')), other: mounting(['.'], on('host2')) })
    put(bench.rootOf('host2'), { [`${copies}/model`]: null })
    assert.equal(await bench.runCommand(drain, ['host1']), 0, bench.report())
    assert.deepEqual(modelOn('host2'), { a: '1', b: '1' })
  })

  it('block a drain until the next up, if they have vanished from their host', async () => {
    const services = { api: mounting(['model'], on('host1,host2')) }
    await up(services)
    put(bench.rootOf('host1'), { [`${copies}/model`]: null })
    assert.equal(await bench.runCommand(drain, ['host1']), 1)
    assertMentions(bench.log, 'docker rollcall compose up -d')
    await up(services)
    assert.equal(await bench.runCommand(drain, ['host1']), 0, bench.report())
    assert.deepEqual(modelOn('host2'), { a: '1', b: '1' })
  })

  it("must not be an empty directory on the standby, if they are the host's own", async () => {
    const services = { api: mounting(['/srv/certs'], withStandby) }
    put(bench.rootOf('host1'), { 'srv/certs/key': '1' })
    put(bench.rootOf('host2'), { 'srv/certs/': '' })
    await up(services, 1)
    assertMentions(bench.log, '/srv/certs', 'host2')
    put(bench.rootOf('host2'), { 'srv/certs/key': '1' })
    await up(services)
  })

  for (const read_only of [true, false])
    it(`cause a warning if only this machine has the ${read_only ? 'read-only' : 'writable'} path`, async () => {
      const path = import.meta.dirname
      await up({ api: mounting([path], on('host1'), { read_only }) })
      assertMentions(bench.log, path, 'this machine', 'host1')
      put(bench.rootOf('host1') + path, { a: '1' })
      await up({ api: mounting([path], on('host1'), { read_only, version: 2 }) })
      assert.doesNotMatch(bench.log.join(), /this machine/)
    })

  it('need one helper of each kind in an update, however many services the host has', async () => {
    put(bench.rootOf('host2'), { 'srv/a': '1', 'srv/b': '1' })
    const project = (version: number) => ({
      db: database(),
      a: mounting(['model/a', '/srv/a'], on('host2'), { version }),
      b: mounting(['model/b', '/srv/b'], on('host2'), { version }),
      c: mounting(['model/b', '/srv/b'], on('host2'), { version }),
    })
    await up(project(1))
    bench.helpers = []
    await up(project(2))
    assert.deepEqual(bench.helpers, [...new Set(bench.helpers)])
  })

  it('can be stored from a download', async () => {
    const files = await keepDownloadedMount(bench.directory, 'shop', '/model')
    assert.deepEqual(
      files.map(([path]) => path),
      ['', '/a', '/b'],
    )
    assert.deepEqual(Object.values(read(join(bench.directory, 'var/lib/rollcall-projects/.revisions/shop/files'))), [
      '1',
    ])
  })
})
