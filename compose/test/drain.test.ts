import assert from 'node:assert/strict'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { abandon } from '../deploy/src/cli/commands/abandon.ts'
import { drain, undrain } from '../deploy/src/cli/commands/drain.ts'
import { hosts } from '../deploy/src/cli/commands/hosts.ts'
import { readmit } from '../deploy/src/cli/commands/readmit.ts'
import { composeRequest, type ProxyBench, project, type Service, useBench } from './proxy-bench.ts'

describe("the plugin's commands for hosts", () => {
  const volume = { binds: ['shop_data:/data:rw'] }
  let bench: ProxyBench
  const host = (number: 1 | 2 | 3) => bench.engines[number - 1]!
  const changes = () => bench.engines.flatMap(({ changes }) => changes.splice(0))
  const run = (command: 'drain' | 'undrain' | 'abandon' | 'readmit' | 'hosts', ...args: string[]) =>
    bench.run((cluster, open) =>
      command === 'abandon'
        ? abandon(cluster, args, open)
        : { drain, undrain, readmit, hosts }[command](cluster, args, open(cluster)),
    )
  /** Runs on host2, and may run on host3. */
  const start = (name: string, service: Service = {}) =>
    bench.up(name, { host: 'host2,host3', config: { Healthcheck: { Test: ['CMD', 'true'] } }, ...service })
  const listing = () => bench.listing()

  useBench((each) => {
    bench = each
  })

  describe('drain', () => {
    it('moves a stateless container with its labels and files, and changes nothing the second time', async () => {
      await start('web', { binds: ['/home/shop/site:/site:ro'], labels: { 'com.docker.compose.config-hash': 'abc' } })
      const { Labels, Mounts } = host(2).containers[0]!
      bench.fileCalls.length = 0
      assert.equal(await run('drain', 'host2'), 0)
      assert.deepEqual(listing(), [`host3 /${project}-web-1 running`])
      assert.partialDeepStrictEqual(host(3).containers[0], { Labels, Mounts })
      assert.deepEqual(bench.fileCalls, [`copy from host2 to host3: ${Mounts?.[0]?.Source}`, 'clean host2'])
      changes()
      assert.equal(await run('drain', 'host2'), 0)
      assert.deepEqual(changes(), [])
      matchSnapshot(bench.log)
    })

    it('does not start the copy of a finished job', async () => {
      await start('migrate')
      host(2).containers[0]!.State = 'exited'
      assert.equal(await run('drain', 'host2'), 0)
      assert.deepEqual(listing(), [`host3 /${project}-migrate-1 created`])
    })

    it('lists what stays, with the command to run', async () => {
      await start('archive', { binds: ['/srv/archive:/data:rw'] })
      host(2).containers = []
      await start('db', volume)
      await start('proxy', { hostConfig: { PortBindings: { '80/tcp': [{ HostPort: '8080' }] } } })
      await start('camera', { hostConfig: { Devices: [{ PathOnHost: '/dev/video0' }] } })
      await start('pinned', { host: 'host2' })
      await start('migrate')
      const labels = {
        'com.docker.compose.depends_on': 'db:service_started:true,migrate:service_completed_successfully:true',
      }
      await start('web', { host: 'host1', labels })
      host(2).start(host(2).create('stray', { Image: 'app', Labels: {}, HostConfig: {} }))
      changes()
      assert.equal(await run('drain', 'host2'), 3)
      assert.deepEqual(changes(), [])
      matchSnapshot(bench.log.join('\n'))
    })

    it('lists a stopped container with data that is no service', async () => {
      for (const [name, Binds] of Object.entries({ pg: ['rows:/data'], files: ['/srv/files:/data'], hello: [] }))
        host(2).create(name, { Image: 'app', Labels: {}, HostConfig: { Binds } }).State = 'exited'
      assert.equal(await run('drain', 'host2'), 3)
      matchSnapshot(bench.log.join('\n'))
    })

    it('lists a recorded volume that no service mounts', async () => {
      await bench.command((_client, { volumes }) => volumes.adopt('host2', host(2).createVolume({ Name: 'rows' })))
      assert.equal(await run('drain', 'host2'), 3)
      matchSnapshot(bench.log.join('\n'))
    })

    it('lists a path that its service no longer mounts, until the path is deleted', async () => {
      await start('web', { binds: ['/srv/old:/data:rw'] })
      host(2).containers = []
      host(2).paths.add('/srv/old')
      await start('web')
      assert.equal(await run('drain', 'host2'), 3)
      assertMentions(bench.log.join('\n'), '/srv/old: web no longer mounts it')
      assert.deepEqual(listing(), [`host3 /${project}-web-1 running`])
      host(2).paths.delete('/srv/old')
      assert.equal(await run('drain', 'host2'), 0)
    })

    it('lists such a path although a container on another host mounts the same path', async () => {
      await start('web', { binds: ['/srv/old:/data:rw'] })
      host(2).containers = []
      host(2).paths.add('/srv/old')
      await start('web')
      host(1).create('other', { Image: 'app', Labels: {}, HostConfig: { Binds: ['/srv/old:/data'] } })
      assert.equal(await run('drain', 'host2'), 3)
      assertMentions(bench.log.join('\n'), '/srv/old: web no longer mounts it')
    })

    it('does not advise deleting a path that a service without containers still needs', async () => {
      for (const name of ['web', 'archive']) await start(name, { binds: ['/srv/old:/data:rw'] })
      host(2).containers = []
      host(2).paths.add('/srv/old')
      await start('web')
      assert.equal(await run('drain', 'host2'), 3)
      assertMentions(bench.log.join('\n'), '/srv/old: it is the data of archive')
      assert.doesNotMatch(bench.log.join('\n'), /delete the path/)
    })

    it('lists the data of a service that has only a container of `run`', async () => {
      await start('db', volume)
      host(2).containers[0]!.Labels['com.docker.compose.oneoff'] = 'True'
      assert.equal(await run('drain', 'host2'), 3)
      assertMentions(bench.log.join('\n'), 'volume shop_data: it is the data of db')
    })

    it('obeys a constraint that only the Compose file has', async () => {
      await bench.command(async (client, { deployments }) => {
        const web = { deploy: { placement: { constraints: ['node.hostname!=host1'] } } }
        deployments.announcement!.project.services = { web }
        await client.up('web')
      })
      host(2).containers[0]!.State = 'exited'
      assert.equal(await run('drain', 'host2'), 0)
      assert.deepEqual(bench.hostsOf('web'), ['host3'])
    })

    it('keeps the original if its copy fails, and continues when it is repeated', async () => {
      await start('web')
      host(3).crashes = true
      await assert.rejects(run('drain', 'host2'), mentioning('host2', 'again'))
      assertMentions(bench.log, 'web-1 on host3 exited with status 1')
      assert.deepEqual(listing(), [`host2 /${project}-web-1 running`])
      host(3).crashes = false
      assert.equal(await run('drain', 'host2'), 0)
      assert.deepEqual(listing(), [`host3 /${project}-web-1 running`])
    })

    it('discards the copy of an interrupted drain', async () => {
      await start('web')
      host(3).create(`${project}-web-1.rollcall-starting`, composeRequest('web', {}))
      assert.equal(await run('drain', 'host2'), 0)
      assert.deepEqual(listing(), [`host3 /${project}-web-1 running`])
    })

    it("refuses to replace a read-only path of the host with the target's empty directory", async () => {
      host(2).paths.add('/srv/static')
      await start('web', { binds: ['/srv/static:/static:ro'] })
      assert.equal(await run('drain', 'host2'), 3)
      assertMentions(bench.log, '/srv/static', 'host3')
      assert.deepEqual(bench.hostsOf('web'), ['host2'])
    })

    it('copies the read-only files of a project that plain Compose has started', async () => {
      await start('db', { host: 'host1' })
      host(2).create(
        `${project}-web-1`,
        composeRequest('web', { directory: '/opt/shop', binds: ['/opt/shop/site:/site:ro'] }),
      )
      assert.equal(await run('drain', 'host2'), 0)
      assertMentions(bench.fileCalls, 'copy from host2 to host1: /opt/shop/site')
      assert.equal(host(1).containers[1]?.Mounts?.[0]?.Source, `/var/lib/rollcall-projects/${project}/files/site`)
    })

    it('keeps new containers away until undrain', async () => {
      await run('drain', 'host1')
      await bench.up('web')
      host(3).isDown = true
      await run('hosts')
      matchSnapshot(bench.log.join().replace(/\d{4}-\S+Z/, 'TIME'))
      await assert.rejects(bench.up('cache', { host: 'host1' }), mentioning('docker rollcall undrain host1'))
      await run('undrain', 'host1')
      await bench.up('cache', { host: 'host1' })
      assert.deepEqual([bench.hostsOf('web'), bench.hostsOf('cache')], [['host2'], ['host1']])
    })

    it('names abandon for an unreachable host, and the hosts for an unknown name', async () => {
      host(2).isDown = true
      await assert.rejects(run('drain', 'host2'), mentioning('docker rollcall abandon host2'))
      for (const command of ['drain', 'undrain', 'abandon', 'readmit'] as const)
        await assert.rejects(run(command, 'hots2'), mentioning('hots2', 'host1, host2, host3'))
    })
  })

  describe('abandon', () => {
    const data = { binds: [...volume.binds, '/srv/uploads:/uploads:rw', '/home/shop/logs:/logs:rw'] }
    beforeEach(() => start('db', data))

    it('refuses a host whose engine or agent is reachable', async () => {
      await assert.rejects(run('abandon', '--yes', 'host2'), mentioning('rollcall drain host2', 'rollcall move'))
      await assert.rejects(run('abandon', '--yes', 'host2'), mentioning('docker rollcall drain host2'))
      host(1).isDown = true
      await assert.rejects(run('abandon', '--yes', 'host1'), matchSnapshot)
    })

    it('names the data, and changes nothing without confirmation', async () => {
      host(2).isDown = true
      await assert.rejects(run('abandon', 'host2'), mentioning('--yes'))
      matchSnapshot(bench.log.join('\n'))
      await assert.rejects(start('backup', data), mentioning('docker rollcall abandon host2'))
    })

    for (const hasLeft of [false, true]) {
      it(`lets the service start elsewhere ${hasLeft ? 'after' : 'before'} the host has left the cluster`, async () => {
        host(2).isDown = true
        if (hasLeft) bench.formerHosts = ['host2']
        await assert.rejects(start('backup', data), mentioning('docker rollcall abandon host2'))
        assert.equal(await run('abandon', '--yes', 'host2'), 0)
        matchSnapshot(bench.log.slice(3))
        bench.formerHosts = ['host2']
        await start('db', data)
        assert.deepEqual([host(3).containers.length, [...host(3).volumes.keys()]], [1, ['shop_data']])
      })
    }

    it('does not list a project that is down', async () => {
      await bench.down()
      host(2).isDown = true
      await run('abandon', '--yes', 'host2')
      assertMentions(bench.log, 'Services on host2: none', '/srv/uploads')
      assert.doesNotMatch(bench.log.join(), /compose up/)
    })

    it('keeps a container of plain Compose at readmit, unless another host has replaced the container', async () => {
      await start('web', { host: 'host1' })
      host(2).isDown = true
      await run('abandon', '--yes', 'host2')
      host(2).isDown = false
      for (const name of ['web', 'other']) host(2).create(`${project}-${name}-1`, composeRequest(name, {}))
      await run('readmit', '--yes', 'host2')
      assert.deepEqual([bench.hostsOf('web'), bench.hostsOf('other')], [['host1'], ['host2']])
    })

    it('adopts nothing from the host when it returns, and keeps the new data after readmit', async () => {
      host(2).isDown = true
      await run('abandon', '--yes', 'host2')
      bench.formerHosts = ['host2']
      await start('db', data)
      bench.formerHosts = []
      await assert.rejects(run('readmit', '--yes', 'host2'), mentioning('unreachable'))
      host(2).isDown = false
      await assert.rejects(start('web'), mentioning('host2', 'abandoned'))
      await assert.rejects(run('undrain', 'host2'), mentioning('docker rollcall readmit host2'))
      await assert.rejects(run('readmit', 'host2'), mentioning('--yes'))
      matchSnapshot(bench.log)
      assert.deepEqual(bench.hostsOf('db'), ['host2', 'host3'])
      await run('readmit', '--yes', 'host2')
      await bench.down()
      await start('db', data)
      assert.deepEqual([bench.hostsOf('db'), host(2).volumes.size], [['host3'], 1])
    })
  })
})
