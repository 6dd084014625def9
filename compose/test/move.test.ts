import assert from 'node:assert/strict'
import { type MovedItem, type MoveRecord, moveLabel } from 'rollcall-core/model/moves/move-record'
import type { Step } from 'rollcall-core/model/moves/steps'
import { notesLabelOf } from 'rollcall-core/model/service-notes'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { abandon } from '../deploy/src/cli/commands/abandon.ts'
import { drain } from '../deploy/src/cli/commands/drain.ts'
import { forget } from '../deploy/src/cli/commands/forget.ts'
import { move } from '../deploy/src/cli/commands/move.ts'
import { HostDisk } from '../deploy/src/helper/host-disk.ts'
import { composeRequest, type ProxyBench, project, useBench } from './proxy-bench.ts'

describe('move', () => {
  const name = `${project}-db-1`
  const binds = ['rows:/data:rw', '/srv/files:/files:rw']
  const config = { Healthcheck: { Test: ['CMD', 'true'] } }
  const id = `${project}-20260101T000000`
  const aside = `.rollcall-moved-${id}`
  const itemAt = (path: string, number: number): MovedItem => ({
    ...{ title: `the path ${path}`, from: path, to: path, existing: path, isFile: false, inner: [] },
    staging: path.replace(/\w+$/, `.rollcall-move-${id}-${number}`),
    oldCopy: path + aside,
  })
  const items = [
    { ...itemAt('/volumes/rows', 0), title: 'the volume rows', volume: 'rows', oldCopy: `/volumes${aside}/_data` },
    itemAt('/srv/files', 1),
  ]
  const { of } = HostDisk
  let bench: ProxyBench
  const host = (number: 1 | 2 | 3) => bench.engines[number - 1]!
  const run = (command: typeof move, ...args: string[]) =>
    bench.run((cluster, open) => command(cluster, [project, ...args], open(cluster)))

  useBench((each) => {
    bench = each
  })
  beforeEach(() => {
    HostDisk.of = ({ name }) => diskOf(bench.engines.find((each) => each.name === name)!.paths)
    return bench.up('db', { host: 'host2', binds })
  })
  afterEach(() => {
    HostDisk.of = of
  })

  function diskOf(paths: Set<string>): HostDisk {
    const operations: Record<string, (argument: never) => unknown> = {
      places: (all: string[]) =>
        all.map((path) => ({
          path,
          type: paths.has(path) ? 'directory' : 'missing',
          isEmpty: !paths.has(path),
          fileSystem: 'ext4',
          mountPoint: '/',
          mountsBelow: [],
        })),
      discard: ({ to }: MovedItem) => void paths.delete(`${to}/empty`),
      measure: () => ({ bytes: 0, inodes: 0 }),
      setAside: ({ from, oldCopy }: MovedItem) => !paths.delete(from) || paths.add(oldCopy!),
    }
    return { call: async (name: string, argument: never) => operations[name]?.(argument) ?? true, close() {} } as never
  }

  /** Leaves what a killed move from host2 leaves. */
  function interruptAt(step: Step, target = 'host3', forged: Partial<MoveRecord> = {}): Promise<void> {
    if (step !== 'preparing') host(2).containers[0]!.State = 'exited'
    const container = { id: host(2).containers[0]!.Id, name, service: 'db', number: 1, wasRunning: true }
    const containers = [{ ...container, restartPolicy: {}, ports: [] }]
    const record = { id, service: 'db', source: 'host2', target, step, containers }
    return bench.command((_client, { deployments }) =>
      deployments.change(project, async ({ state }) => {
        state.record.services.db!.replicas[1] = target
        state.record.move = { ...record, items, volumes: ['rows'], paths: ['path:/srv/files'], ...forged }
        if (target === 'host3')
          host(3).create(name, composeRequest('db', { binds, config, labels: { [moveLabel]: id } }))
        if (step === 'retiring') host(3).start(host(3).containers[0]!)
      }),
    )
  }

  async function giveUp(number: 2 | 3): Promise<void> {
    host(number).isDown = true
    assert.equal(await bench.run((cluster, open) => abandon(cluster, ['--yes', `host${number}`], open)), 0)
    bench.formerHosts.push(`host${number}`)
  }

  describe('of a volume', () => {
    beforeEach(() => {
      for (const engine of bench.engines) engine.volumePath = (volume) => `/volumes/${volume}/_data`
      return bench.up('wiki', { host: 'host2', binds: ['pages:/data:rw'] })
    })

    it('refuses a target that has data in a volume of that name', async () => {
      host(3).paths.add(host(3).createVolume({ Name: 'pages' }).Mountpoint)
      await assert.rejects(run(move, 'wiki', 'host3', '--yes'), mentioning('docker volume rm pages', 'host3'))
      assert.deepEqual([bench.hostsOf('wiki'), host(2).find(`${project}-wiki-1`)?.State], [['host2'], 'running'])
    })

    it('refuses while another container uses the volume', async () => {
      host(2).create('backup', { Image: 'app', Labels: {}, HostConfig: { Binds: ['pages:/data'] } })
      await assert.rejects(run(move, 'wiki', 'host3', '--yes'), mentioning('container backup'))
      assert.deepEqual([bench.hostsOf('wiki'), host(2).find(`${project}-wiki-1`)?.State], [['host2'], 'running'])
    })
  })

  for (const [kind, binds] of Object.entries({ without: [], with: ['cache:/cache:rw'] })) {
    it(`refuses a running job ${kind} data`, async () => {
      await bench.up('job', { host: 'host2', binds, config, labels: { 'rollcall.job': 'true' } })
      await assert.rejects(run(move, 'job', 'host3', '--yes'), mentioning(`${project}-job-1`, 'still running'))
      assert.deepEqual(bench.hostsOf('job'), ['host2'])
    })

    it(`refuses a paused container ${kind} data`, async () => {
      await bench.up('web', { host: 'host2', binds, config })
      host(2).containers[1]!.State = 'paused'
      await assert.rejects(run(move, 'web', 'host3', '--yes'), mentioning(`unpause ${project}-web-1`))
      assert.deepEqual(bench.hostsOf('web'), ['host2'])
    })
  }

  describe('its plan', () => {
    const addHooks = () =>
      Object.assign(host(2).containers[1]!.Labels, { 'rollcall.deploy.service': '{"hasHooks":true}' })
    const hostConfig = { PortBindings: { '80/tcp': [{ HostPort: '8080' }] } }
    async function planOf(service: string): Promise<string> {
      await assert.rejects(run(move, service, 'host3'), mentioning('--yes'))
      return bench.log.join('\n')
    }

    it('says that a pinned service without data moves back, and where clients reach its port', async () => {
      await bench.up('web', { host: 'host2', hostConfig })
      matchSnapshot(await planOf('web'))
    })

    it('names both places of a path, the port, and the command that runs the hooks of a service with data', async () => {
      await bench.up('web', { host: 'host2', binds: ['/home/shop/uploads:/uploads:rw'], hostConfig })
      addHooks()
      host(2).paths.add(host(2).containers[1]!.Mounts![0]!.Source)
      matchSnapshot(await planOf('web'))
    })

    it('never runs a service with order: stop-first twice, in a move or in a drain', async () => {
      await bench.up('cron', { host: 'host2,host3', config })
      const cron = { deploy: { update_config: { order: 'stop-first' } } }
      Object.assign(host(2).containers[1]!.Labels, notesLabelOf({ name: project, services: { cron } }, 'cron'))
      await assert.rejects(run(move, 'cron', 'host3', '--yes'), mentioning('stop-first', '--force-recreate cron'))
      assert.equal(await bench.run((cluster, open) => drain(cluster, ['host2'], open(cluster))), 3)
      assert.deepEqual(bench.hostsOf('cron'), ['host2'])
    })

    it('refuses a running service with hooks and without data', async () => {
      await bench.up('web', { host: 'host2,host3', config })
      addHooks()
      await assert.rejects(run(move, 'web', 'host3', '--yes'), matchSnapshot)
      assert.deepEqual(bench.hostsOf('web'), ['host2'])
    })
  })

  it('lists the projects if the project does not exist, and records no such project', async () => {
    const mistype = (name: string) => bench.run((cluster, open) => move(cluster, [name, 'db', 'host3'], open(cluster)))
    await assert.rejects(mistype('shp'), mentioning('no project "shp"', project))
    await assert.rejects(mistype('shoop'), matchSnapshot)
  })

  it('keeps every other command from changing the project while it is unfinished', async () => {
    await interruptAt('copying')
    const command = mentioning(`docker rollcall move ${project} db host3`)
    const { Id } = bench.engines[1].containers[0]!
    await assert.rejects(
      bench.command((client) => client.call('POST', `/containers/${Id}/start`)),
      command,
    )
    await assert.rejects(bench.up('web'), command)
    await assert.rejects(run(move, 'db', 'host1'), command)
    await assert.rejects(run(forget), matchSnapshot)
  })

  it('stays unfinished while the source is unreachable, and then ends with the data recorded on the target', async () => {
    await interruptAt('retiring')
    bench.engines[1].isDown = true
    await assert.rejects(run(move, 'db', 'host3'), mentioning('host2', 'unreachable', 'abandon'))
    bench.engines[1].isDown = false
    assert.equal(await run(move, 'db', 'host3'), 0)
    assert.deepEqual(bench.hostsOf('db'), ['host3'])
    await bench.down()
    await assert.rejects(bench.up('db', { host: 'host2', binds }), mentioning('rows', 'host3'))
  })

  it('is undone if its target has left the cluster', async () => {
    await interruptAt('preparing', 'host4')
    await assert.rejects(run(move, 'db', 'host4'), mentioning('host4', 'left the cluster'))
    await bench.down()
    await bench.up('db', { binds })
    assert.deepEqual(bench.hostsOf('db'), ['host2'])
  })

  for (const step of ['starting', 'retiring'] as const) {
    it(`leaves the data on the source if the target is lost at ${step}`, async () => {
      await interruptAt(step)
      host(3).isDown = true
      await assert.rejects(run(move, 'db', 'host3'), mentioning('host3', 'unreachable'))
      await giveUp(3)
      assertMentions(bench.log, 'No named volume', 'old copy on host2', `docker rollcall move ${project} db host3`)
      await assert.rejects(run(move, 'db', 'host3'), mentioning('only', 'host2', 'in place'))
      assert.doesNotMatch(bench.log.join(), /Moved|\brm\b/)
      assert.deepEqual([...host(2).paths], ['/volumes/rows', '/srv/files'])
      await bench.down()
      await bench.up('db', { binds })
      assert.deepEqual([host(1).containers.length, host(2).containers.length], [0, 1])
    })

    it(`starts the target and ignores what a broken source keeps at ${step}`, async () => {
      await interruptAt(step)
      host(2).failing = /^(POST|DELETE)/
      assert.equal(await run(move, 'db', 'host3'), 0)
      assertMentions(bench.log, 'read-only', `docker rm ${name}`, 'the volume rows', '/srv/files')
      assert.deepEqual(bench.listing(), [`host2 /${name} exited`, `host3 /${name} running`])
      await bench.down()
      await bench.up('db', { binds })
      assert.deepEqual(bench.listing(), [`host2 /${name} exited`, `host3 /${name} running`])
      assert.equal(await bench.run((cluster, open) => drain(cluster, ['host2'], open(cluster))), 3)
      assertMentions(bench.log, `docker rm ${name}`)
    })
  }

  describe('with a forged record', () => {
    const resume = () => run(move, 'db', 'host3')

    it('refuses a staging directory that does not follow from the ID', async () => {
      await interruptAt('discarding', 'host3', { items: [{ ...itemAt('/srv/files', 0), staging: '/srv/other' }] })
      await assert.rejects(resume(), mentioning('damaged', '/srv/other'))
    })

    it('keeps the paths and volumes that the service does not mount', async () => {
      host(2)
        .paths.add('/srv/other')
        .add(host(2).createVolume({ Name: 'other' }).Mountpoint)
      const volume = { ...itemAt('/volumes/absent', 1), volume: 'other', oldCopy: `/volumes${aside}/_data` }
      await interruptAt('retiring', 'host3', { items: [itemAt('/srv/other', 0), volume] })
      await resume()
      assert.deepEqual([host(2).paths.has('/srv/other'), host(2).volumes.has('other')], [true, true])
    })

    it('discards neither an unrelated path nor the volume that an earlier move has filled', async () => {
      const { Mountpoint } = host(3).createVolume({ Name: 'rows', Labels: { [moveLabel]: id } })
      host(3).paths.add(Mountpoint).add('/srv/other').add('/srv/other/empty')
      await interruptAt('discarding', 'host3', { items: [itemAt('/srv/other', 0)] })
      await assert.rejects(resume(), mentioning('cannot move'))
      assert.deepEqual([...host(3).paths], [Mountpoint, '/srv/other', '/srv/other/empty'])
    })

    it('believes no adopted directory that its host does not confirm', async () => {
      const adopt = (host: string) =>
        bench.command((_client, { deployments }) =>
          deployments.change(
            project,
            async ({ state }) => void Object.assign(state.record.adoptedDirectories, { [host]: '/srv/other' }),
          ),
        )
      await bench.up('web', { host: 'host2', binds: ['/home/shop/uploads:/uploads:rw'] })
      await adopt('host3')
      await assert.rejects(run(move, 'web', 'host3'), mentioning('/srv/other', 'confirms'))
      await adopt('host2')
      host(2).paths.add('/srv/other/uploads')
      await interruptAt('retiring', 'host3', { items: [itemAt('/srv/other/uploads', 0)] })
      host(3).containers[0]!.Labels['rollcall.deploy.mounts'] = '[{"path":"uploads","isData":true}]'
      await resume()
      assert.ok(host(2).paths.has('/srv/other/uploads'))
    })

    it("keeps another project's container", async () => {
      await interruptAt('retiring')
      host(2).containers[0]!.Labels['com.docker.compose.project'] = 'other'
      await assert.rejects(resume(), mentioning(name, 'host2', 'does not belong'))
      assert.equal(host(2).containers.length, 1)
    })

    it('keeps a service that has no copy on the target', async () => {
      await interruptAt('retiring')
      host(3).containers = []
      await assert.rejects(resume(), mentioning(name, 'host3'))
      assert.deepEqual([bench.hostsOf('db'), [...host(2).paths]], [['host2'], ['/volumes/rows', '/srv/files']])
    })
  })

  it('sets a path of the project aside when it is resumed', async () => {
    const path = `/var/lib/rollcall-projects/${project}/files/uploads`
    host(2).paths.add(path)
    await interruptAt('retiring', 'host3', { items: [itemAt(path, 0)] })
    host(3).containers[0]!.Labels['rollcall.deploy.mounts'] = '[{"path":"uploads","isData":true}]'
    await run(move, 'db', 'host3')
    assert.deepEqual([host(2).paths.has(path), host(2).paths.has(path + aside)], [false, true])
  })

  it('ends although the old copy cannot be set aside', async () => {
    await interruptAt('retiring')
    host(2).failing = /^POST \/volumes/
    assert.equal(await run(move, 'db', 'host3'), 0)
    assertMentions(bench.log, 'read-only', 'the volume rows', `rm -r /srv/files${aside}`)
    await bench.down()
    await assert.rejects(bench.up('db', { host: 'host2', binds }), mentioning('rows', 'host3'))
  })

  it('does not start the target while the old container cannot be stopped', async () => {
    await interruptAt('starting')
    host(2).containers[0]!.State = 'running'
    host(2).failing = /^(POST|DELETE)/
    await assert.rejects(run(move, 'db', 'host3'), mentioning('read-only', 'unfinished'))
    assert.equal(host(3).containers[0]?.State, 'created')
  })

  it('tells how to restore the old copy if the target is lost, and starts no empty service', async () => {
    await interruptAt('starting')
    host(2).containers = []
    host(2).volumes.clear()
    for (const item of items) await diskOf(host(2).paths).call('setAside', item)
    await giveUp(3)
    await assert.rejects(run(move, 'db', 'host3'), matchSnapshot)
    await assert.rejects(bench.up('db', { binds }), mentioning('host2', 'Restore'))
  })

  it('ends on the target after the source is abandoned, whose other services start elsewhere', async () => {
    const cache = { binds: ['cache:/cache:rw', '/srv/cache:/files:rw'] }
    await bench.up('cache', { host: 'host2', ...cache })
    await interruptAt('starting')
    await giveUp(2)
    matchSnapshot(bench.log.join('\n'))
    assert.equal(await run(move, 'db', 'host3'), 0)
    await bench.up('cache', cache)
    await bench.down()
    await assert.rejects(bench.up('db', { host: 'host1', binds }), mentioning('host3'))
  })

  it('begins no other move if the source is abandoned during the copy', async () => {
    await interruptAt('copying')
    await giveUp(2)
    assertMentions(bench.log, 'will start empty on', 'volume rows')
    await assert.rejects(run(move, 'db', 'host3', '--yes'), mentioning('host2', 'left the cluster', 'backup'))
    assert.doesNotMatch(bench.log.join(), /still has/)
    host(3).volumes.clear()
    await bench.up('db', { host: 'host1', binds })
    assert.equal(host(1).containers.length, 1)
  })

  it('reports a service that has failed on the target, also in the command that ends the move', async () => {
    await interruptAt('starting')
    host(2).isDown = host(3).crashes = true
    await assert.rejects(run(move, 'db', 'host3'), mentioning('exited with status 1', 'unfinished'))
    host(2).isDown = false
    await assert.rejects(run(move, 'db', 'host3'), mentioning('exited with status 1', 'Repair'))
  })
})
