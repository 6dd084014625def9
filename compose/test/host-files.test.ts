/** Services that read a path of their host, which only some hosts have. */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { assertMentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import type { ServiceEntry } from './project-file.ts'
import { UnitBench } from './unit-bench.ts'

describe('a read-only path of the host', function () {
  this.timeout(60_000)
  const mount = '/srv/static:/static:ro'
  let bench: UnitBench
  beforeEach(() => {
    bench = new UnitBench()
  })
  afterEach(() => bench.close())

  function provideOn(...hosts: string[]): void {
    for (const host of hosts) {
      fs.mkdirSync(`${bench.rootOf(host)}/srv/static`, { recursive: true })
      fs.writeFileSync(`${bench.rootOf(host)}/srv/static/index.html`, 'page')
    }
  }
  const hostsOfWeb = (): string[] =>
    bench.engines.flatMap(({ name, containers }) =>
      containers.filter(({ Labels }) => Labels['com.docker.compose.service'] === 'web').map(() => name),
    )
  const replicas = (count: number, image = 'app:1'): ServiceEntry => ({
    image,
    volumes: [mount],
    keys: { deploy: { replicas: count } },
  })

  describe('without failover', () => {
    beforeEach(() => {
      bench.settings = undefined
    })

    it('keeps replicas off the hosts that lack its content', async () => {
      provideOn('host2', 'host3')
      await bench.apply({ web: replicas(3) })
      assert.deepEqual(hostsOfWeb(), ['host2', 'host2', 'host3'])
    })

    it('restricts nothing while it is empty everywhere, and moves a replica only when Compose recreates the replica', async () => {
      await bench.apply({ web: replicas(3) })
      assert.deepEqual(hostsOfWeb(), ['host1', 'host2', 'host3'])
      provideOn('host1')
      assertMentions(await bench.apply({ web: replicas(4) }), '/srv/static')
      assert.deepEqual(hostsOfWeb(), ['host1', 'host1', 'host2', 'host3'])
      await bench.apply({ web: replicas(4, 'app:2') })
      assert.deepEqual(hostsOfWeb(), ['host1', 'host1', 'host1', 'host1'])
    })

    it('refuses to add the mount to a service whose host lacks the content', async () => {
      await bench.apply({ web: { host: 'host2' } })
      provideOn('host1')
      matchSnapshot(await bench.apply({ web: { host: 'host2', volumes: [mount] } }, 1))
      provideOn('host2')
      await bench.apply(bench.file)
    })

    it('does not block a service that already runs without the content, also after `down`', async () => {
      const web = { volumes: ['rows:/rows', mount] }
      await bench.apply({ web })
      provideOn('host2')
      matchSnapshot((await bench.apply({ web: { ...web, image: 'app:2' } })).match(/^Warning: web mounts.*/m)?.[0])
      await bench.expect('compose down')
      await bench.apply(bench.file)
      assert.deepEqual(hostsOfWeb(), ['host1'])
    })

    it('does not move a service away from the port at which clients reach it', async () => {
      const web = { volumes: [mount], keys: { ports: [{ target: 80, published: '8080' }] } }
      await bench.apply({ web })
      provideOn('host2')
      await bench.apply({ web: { ...web, image: 'app:2' } })
      assert.deepEqual(hostsOfWeb(), ['host1'])
    })

    it('leads a drain to a host with the content', async () => {
      provideOn('host1', 'host3')
      await bench.apply({ web: replicas(1) })
      await bench.expect('drain host1')
      assert.deepEqual(hostsOfWeb(), ['host3'])
    })

    it('does not prevent a move or a restore if it is empty where the service runs', async () => {
      await bench.apply({ web: { volumes: ['rows:/rows', mount], backup: '1h' } })
      bench.writeFile('web', '/rows/file', 'row')
      await bench.expect('move --yes shop web host2')
      await bench.expect('backup now shop')
      await bench.expect('restore --yes --host host3 shop')
      assert.deepEqual(hostsOfWeb(), ['host3'])
    })

    it('lets a restore name the host that has the files', async () => {
      provideOn('host1', 'host3')
      await bench.apply({ web: { volumes: ['rows:/rows', mount], backup: '1h', host: 'host1' } })
      bench.writeFile('web', '/rows/file', 'row')
      await bench.expect('backup now shop')
      bench.cutPower('host1')
      const output = await bench.expect('restore --yes --host host2 shop', 1)
      assertMentions(output, 'from host3 to host2')
      assert.doesNotMatch(output, /empty directory/)
    })

    it('prevents a restore if only the lost host may have had the content, unless it is a system file', async () => {
      const volumes = ['rows:/rows', mount, '/etc/timezone:/etc/timezone:ro']
      provideOn('host1')
      await bench.apply({ web: { volumes, backup: '1h' } })
      bench.writeFile('web', '/rows/file', 'row')
      await bench.expect('backup now shop')
      bench.cutPower('host1')
      matchSnapshot(await bench.expect('restore --yes --host host2 shop', 1))
      fs.mkdirSync(`${bench.rootOf('host2')}/srv/static`, { recursive: true })
      await bench.expect('restore --yes --host host2 shop')
    })
  })

  it('does not prevent a standby if no host has content', async () => {
    await bench.apply({ web: { volumes: ['rows:/rows', mount, '/etc/timezone:/etc/timezone:ro'] } })
    await bench.advance(60_000)
    await bench.untilRoles('host1 host2 armed')
  })

  it('makes the host with the content the standby', async () => {
    provideOn('host1', 'host3')
    await bench.apply({ web: { volumes: ['rows:/rows', mount] } })
    assert.equal((await bench.roles()).split(' ')[1], 'host3')
  })
})
