import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Engine } from 'rollcall-core/engine/engine'
import type { Volume } from 'rollcall-core/model/docker-shapes'
import { HostUnreachable } from 'rollcall-core/model/errors'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { until } from '../../test/until.ts'
import { forget } from '../deploy/src/cli/commands/forget.ts'
import type { ProxyContext } from '../deploy/src/proxy/call.ts'
import { resourcesOf } from '../deploy/src/resources/resources.ts'
import { composeRequest, type ProxyBench, project, useBench } from './proxy-bench.ts'

describe("the plugin's proxy", () => {
  const volume = { binds: ['shop_data:/data:rw'] }
  const path = { binds: ['/srv/db:/data:rw'] }
  const relativePath = { binds: ['/home/shop/data:/data:rw'] }
  let bench: ProxyBench
  const host = (number: 1 | 2 | 3) => bench.engines[number - 1]!
  const changes = () => bench.engines.flatMap(({ changes }) => changes.splice(0))
  const forgetService = async (...args: string[]) => {
    const cluster = bench.cluster()
    await forget(cluster, args, bench.withFiles(resourcesOf(cluster))).finally(cluster.close)
  }
  const bringBack = async (number: 1 | 2 | 3, { hosts }: ProxyContext) => {
    host(number).isDown = false
    await until('the host responds to a ping', async () => (await hosts.reachable()).length === 3)
  }

  useBench((each) => {
    bench = each
  })

  for (const [kind, data] of Object.entries({
    'a volume': volume,
    'an absolute path': path,
    'a relative path': relativePath,
  })) {
    describe(`with data in ${kind}`, () => {
      beforeEach(async () => {
        await bench.up('db', { ...data, host: 'host2' })
        await bench.down()
        changes()
      })

      it('returns to the data after down, without the label', async () => {
        await bench.up('db', data)
        assert.deepEqual(bench.hostsOf('db'), ['host2'])
      })

      it('refuses a label that names another host', async () => {
        await assert.rejects(bench.up('db', { ...data, host: 'host3' }), mentioning('host2', 'host3'))
        assert.deepEqual(changes(), [])
      })

      it('creates nothing while the host of the data is down, also under another service name', async () => {
        host(2).isDown = true
        for (const name of ['db', 'database'])
          await assert.rejects(bench.up(name, data), mentioning('host2', 'unreachable'))
        assert.deepEqual(changes(), [])
      })

      it('refuses to replace data that has vanished, until the user gives it up', async () => {
        host(2).paths.clear()
        host(2).volumes.clear()
        await assert.rejects(bench.up('db', data), mentioning('host2', `docker rollcall forget ${project} db`))
        assert.deepEqual(changes(), [])
        await forgetService(project, 'db')
        await bench.up('db', { ...data, host: 'host3' })
        assert.deepEqual(bench.hostsOf('db'), ['host3'])
      })

      it('names the recorded service when the data of a renamed service has vanished', async () => {
        host(2).paths.clear()
        host(2).volumes.clear()
        await assert.rejects(bench.up('postgres', data), mentioning(`docker rollcall forget ${project} db`))
      })

      it('finds the data again after its record was forgotten', async () => {
        await forgetService(project)
        await bench.up('db', data)
        assert.deepEqual(bench.hostsOf('db'), ['host2'])
      })

      it('does not guess while a host is down and there is no record', async () => {
        await forgetService(project)
        host(2).isDown = true
        await assert.rejects(bench.up('db', data), mentioning('cannot tell', 'host2'))
        assert.deepEqual(changes(), [])
      })
    })
  }

  it('does not start a stopped container whose data directory has vanished', async () => {
    await bench.up('db', { ...path, host: 'host2' })
    const start = () => bench.command((client) => client.call('POST', `/containers/${project}-db-1/start`))
    host(2).containers[0]!.State = 'exited'
    await start()
    host(2).containers[0]!.State = 'exited'
    host(2).paths.clear()
    changes()
    await assert.rejects(start(), mentioning('/srv/db', 'host2'))
    assert.deepEqual(changes(), [])
  })

  it('does not guess when a host returns during the search for data', async () => {
    host(2).paths.add('/srv/db')
    host(2).isDown = true
    await bench.command(async (client, context) => {
      bench.duringExamination = () => bringBack(2, context)
      await assert.rejects(client.up('db', path), mentioning('cannot tell', 'host2'))
    })
  })

  it('keeps the files of containers that it has not seen, on a host that returns during a command', async () => {
    await bench.up('web', { host: 'host2', binds: ['/home/shop/web.conf:/web.conf:ro'] })
    host(2).isDown = true
    await bench.command(async (client, context) => {
      await client.up('cache')
      await bringBack(2, context)
      const settings = { host: 'host2', binds: ['/home/shop/api.conf:/api.conf:ro'] }
      await assert.rejects(client.up('api', settings), mentioning('host2', 'again'))
    })
    assert.deepEqual(bench.fileCalls, ['copy to host2: web.conf'])
  })

  it('does not remove a volume for a client that gave up waiting for the lock', async () => {
    bench.usesSockets = true
    host(2).createVolume({ Name: 'shop_data', Labels: { 'com.docker.compose.project': project } })
    await bench.command(async (second, { deployments }) => {
      await bench.command(async (first) => {
        await first.up('web')
        const removal = second.call('DELETE', '/volumes/shop_data')
        await until('the second command waits', () => bench.log.some((line) => line.startsWith('Waiting')))
        second.disconnect()
        await assert.rejects(removal)
      })
      await deployments.change(project, async () => {})
      await second.up('cache')
    })
    assert.ok(host(2).volumes.has('shop_data'))
  })

  it('uses the same data from another checkout', async () => {
    await bench.up('db', { ...relativePath, host: 'host2' })
    await bench.down()
    await bench.up('db', { binds: ['/builds/17/data:/data:rw'], directory: '/builds/17' })
    assert.deepEqual([...host(2).paths], [host(2).containers[0]?.Mounts?.[0]?.Source])
  })

  it('does not miss the removed copy of a file inside a data directory', async () => {
    const settings = { binds: ['/home/shop:/app:rw', '/home/shop/password.txt:/run/secrets/password:ro'] }
    await bench.up('db', settings)
    await bench.down()
    await bench.up('db', settings)
    assert.deepEqual(bench.hostsOf('db'), ['host1'])
  })

  it('does not miss that copy after another container of the directory has started', async () => {
    const settings = { binds: ['/home/shop:/app:rw', '/home/shop/password.txt:/run/secrets/password:ro'] }
    await bench.up('job', settings)
    await bench.down()
    await bench.up('db', { binds: ['/home/shop:/app:rw'] })
    await bench.command(async (client) => {
      await client.call('POST', `/containers/${project}-db-1/start`)
      await client.up('job', settings)
    })
    assert.deepEqual(bench.hostsOf('job'), ['host1'])
  })

  it('filters containers by the cluster-wide ID of a network', async () => {
    host(1).networks.push({ Id: 'a'.repeat(64), Name: 'front', Driver: 'bridge' })
    await bench.command(async (client) => {
      const { Id } = await client.call<{ Id: string }>('GET', '/networks/front')
      await client.call(
        'GET',
        `/containers/json?filters=${encodeURIComponent(JSON.stringify({ network: { [Id]: true } }))}`,
      )
    })
    assertMentions(decodeURIComponent(host(2).listQueries.join()), '"network":["front"]')
  })

  it('warns when a replacement mounts another path', async () => {
    await bench.up('db', path)
    await bench.command((client) => client.up('db', { binds: ['/db:/data:rw'] }, 'replacement'))
    matchSnapshot(bench.log.join('\n'))
  })

  it('makes a second command wait, which then sees the placement of the first', async () => {
    let second: Promise<void> | undefined
    await bench.command(async (client) => {
      await client.call('POST', '/volumes/create', {
        Name: 'shop_data',
        Labels: { 'com.docker.compose.project': project },
      })
      second = bench.command((other) => other.up('db', { ...volume, host: 'host3' }, 'other'))
      await until('the second command waits', () => bench.log.some((line) => line.startsWith('Waiting')))
      await client.up('db', { ...volume, host: 'host2' })
    })
    await assert.rejects(second!, mentioning('host2', 'host3'))
    assert.deepEqual(bench.hostsOf('db'), ['host2'])
  })

  it('stops changing a project when its lock has passed to another command', async () => {
    await bench.command(async (client) => {
      await client.up('web')
      await bench.agent.expireSessions()
      await assert.rejects(client.up('db', volume), mentioning(project, 'again'))
    })
    assert.deepEqual(bench.hostsOf('db'), [])
  })

  it('lists but changes nothing without the registry', async () => {
    await bench.up('web')
    changes()
    bench.agent.isDown = true
    await assert.rejects(bench.down(), mentioning('quorum'))
    assert.equal((await bench.command((client) => client.list())).length, 1)
    assert.deepEqual(changes(), [])
  })

  it('refuses a record of a newer format', async () => {
    await bench.agent.put(`rollcall/deploy/projects/${project}`, '{"format":5}')
    await assert.rejects(bench.up('web'), matchSnapshot)
  })

  describe('while a host is down', () => {
    beforeEach(async () => {
      await bench.up('db', { ...volume, host: 'host2', labels: { password: 'swordfish' } })
      await bench.up('web', { host: 'host1' })
      host(2).isDown = true
      changes()
    })

    it('shows its containers as unknown, without health and without their labels', () =>
      bench.command(async (client) => {
        const statuses = (await client.list()).map(({ State, Status }) => `${State}, ${Status}`)
        assert.deepEqual(statuses.sort(), ['running, Up on host1', 'unknown, Unknown: host2 is unreachable'])
        const details = await client.call<{ State: object }>('GET', `/containers/${project}-db-1/json`)
        assert.deepEqual(details.State, { Status: 'unknown' })
        assert.doesNotMatch(JSON.stringify(details), /swordfish/)
      }))

    it('changes the services of other hosts only if the command is known', async () => {
      const stop = (isAnnounced: boolean) =>
        bench.command((client) => client.call('POST', `/containers/${project}-web-1/stop`), { isAnnounced })
      await assert.rejects(stop(false), matchSnapshot)
      assert.deepEqual(changes(), [])
      await stop(true)
      assert.deepEqual(changes(), [`POST /containers/${project}-web-1/stop`])
    })

    it('keeps the record of its volume', () =>
      assert.rejects(
        bench.command((client) => client.call('DELETE', '/volumes/shop_data')),
        mentioning('shop_data', 'host2'),
      ))
  })

  describe('adopting a project', () => {
    const startByHand = (number: 1 | 2 | 3, settings: object) =>
      host(number).start(host(number).create(`${project}-db-1`, composeRequest('db', settings)))

    it('ignores the empty volumes that Compose made on other hosts', async () => {
      host(1).createVolume({ Name: 'shop_data' })
      startByHand(3, volume)
      host(3).containers = []
      await bench.up('db', volume)
      assert.deepEqual(bench.hostsOf('db'), ['host3'])
    })

    it('does not choose between two containers of one name, also after both are removed', async () => {
      for (const number of [2, 1] as const) startByHand(number, volume)
      const removal = `/containers/${host(2).containers[0]?.Id}`
      const byContext = bench.command((client) => client.call('DELETE', removal), { isAnnounced: false })
      await assert.rejects(byContext, matchSnapshot)
      await bench.down()
      await assert.rejects(bench.up('db', volume), mentioning('host1', 'host2', 'rollcall.host'))
    })

    it('does not take an empty database that was started by hand for the recorded database', async () => {
      await bench.up('db', { ...volume, host: 'host2' })
      await bench.down()
      startByHand(1, volume)
      await assert.rejects(
        bench.command((client) => client.up('db', volume, 'replacement')),
        matchSnapshot,
      )
      await bench.down()
      await bench.up('db', volume)
      assert.deepEqual(bench.hostsOf('db'), ['host2'])
    })

    it('asks for a label if several hosts have data', async () => {
      for (const number of [2, 3] as const) host(number).paths.add('/srv/db')
      await assert.rejects(bench.up('db', path), mentioning('host2', 'host3', 'rollcall.host'))
    })

    it('keeps a data directory where the project was checked out on its host', async () => {
      startByHand(2, { binds: ['/opt/shop/data:/data:rw'], directory: '/opt/shop' })
      await bench.down()
      await bench.up('db', relativePath)
      assert.equal(host(2).containers[0]?.Mounts?.[0]?.Source, '/opt/shop/data')
    })

    for (const [state, exists] of Object.entries({ finds: true, 'gives up': false })) {
      it(`${state} that directory after forget if it ${exists ? 'exists' : 'has vanished'}`, async () => {
        startByHand(2, { binds: ['/opt/shop/data:/data:rw'], directory: '/opt/shop' })
        if (!exists) await bench.up('web')
        await bench.down()
        if (!exists) host(2).paths.clear()
        await forgetService(project, 'db')
        await bench.up('db', { ...relativePath, host: 'host2' })
        assert.equal(host(2).containers[0]?.Mounts?.[0]?.Source === '/opt/shop/data', exists)
      })
    }

    it('keeps its own data directories when another service is started by hand on their host', async () => {
      await bench.up('db', { ...relativePath, host: 'host2' })
      const request = composeRequest('cache', { binds: ['/opt/shop/cache:/data:rw'], directory: '/opt/shop' })
      host(2).start(host(2).create('cache', request))
      await bench.command((client) => client.up('db', relativePath, 'replacement'))
      const [before, , after] = host(2).containers.map(({ Mounts }) => Mounts?.[0]?.Source)
      assert.equal(after, before)
      await assert.rejects(
        bench.up('cache', { binds: ['/home/shop/cache:/data:rw'] }),
        mentioning('host2', 'no longer exists'),
      )
    })

    it('keeps the options of a volume when its host is replaced', async () => {
      const DriverOpts = { type: 'nfs', device: ':/shop' }
      host(2).createVolume({ Name: 'shop_data', DriverOpts })
      await bench.up('db', volume)
      await bench.down()
      host(2).volumes.clear()
      await forgetService(project, 'db')
      await bench.up('db', volume)
      assert.deepEqual(host(1).volumes.get('shop_data')?.DriverOpts, DriverOpts)
    })
  })

  it('creates a volume with its labels when the first container needs it, and frees the service when it is removed', async () => {
    await bench.command((client) => client.call('POST', '/volumes/create', { Name: 'shop_data', Labels: { a: 'b' } }))
    assert.deepEqual(changes(), [])
    const { Volumes } = await bench.command((client) => client.call<{ Volumes: Volume[] }>('GET', '/volumes'))
    assert.deepEqual(
      Volumes.map(({ Name }) => Name),
      ['shop_data'],
    )
    await bench.up('db', { ...volume, host: 'host3' })
    assert.deepEqual(host(3).volumes.get('shop_data')?.Labels, { a: 'b' })
    await bench.down()
    await bench.command((client) => client.call('DELETE', '/volumes/shop_data'))
    await bench.up('db', { ...volume, host: 'host1' })
    assert.deepEqual(
      bench.engines.map(({ volumes }) => volumes.size),
      [1, 0, 0],
    )
  })

  it('creates a volume with the driver and options of `docker run --mount`', async () => {
    const DriverConfig = { Name: 'nfs', Options: { device: ':/shop' } }
    const Mounts = [{ Type: 'volume', Source: 'shared', Target: '/data', VolumeOptions: { DriverConfig } }]
    await bench.command((client) => client.call('POST', '/containers/create', { Image: 'app', HostConfig: { Mounts } }))
    const created = host(1).volumes.get('shared')
    assert.deepEqual({ Name: created?.Driver, Options: created?.DriverOpts }, DriverConfig)
  })

  it('removes no copy of a volume that is in use on one host', async () => {
    const labels = { 'rollcall.data': 'per-host' }
    await bench.up('one', { ...volume, labels, host: 'host1' })
    await bench.down()
    await bench.up('two', { ...volume, labels, host: 'host2' })
    changes()
    await assert.rejects(
      bench.command((client) => client.call('DELETE', '/volumes/shop_data')),
      mentioning('in use', 'host2'),
    )
    assert.deepEqual(changes(), [])
  })

  it('removes a volume whose host was forgotten', async () => {
    await bench.up('db', volume)
    await bench.down()
    await forgetService(project)
    await bench.command((client) => client.call('DELETE', '/volumes/shop_data'))
    assert.equal(host(1).volumes.size, 0)
  })

  it('does not remove unrelated volumes of one name', async () => {
    for (const number of [1, 2] as const) host(number).createVolume({ Name: 'data' })
    await assert.rejects(
      bench.command((client) => client.call('DELETE', '/volumes/data')),
      matchSnapshot,
    )
    assert.deepEqual(changes(), [])
  })

  it('runs a container without a project on the host of its volume', async () => {
    await bench.up('db', { ...volume, host: 'host3' })
    await bench.command((client) =>
      client.call('POST', '/containers/create?name=backup', { Image: 'app', HostConfig: { Binds: volume.binds } }),
    )
    assert.deepEqual(host(3).containers.at(-1)?.Names, ['/backup'])
  })

  it('keeps container names unique across hosts', async () => {
    await bench.up('web', { host: 'host2' })
    await assert.rejects(
      bench.command((client) => client.up('other', { host: 'host1' }, `${project}-web-1`)),
      mentioning('already in use', 'host2'),
    )
  })

  it('copies mounted files before the container exists, and removes them with the last container', async () => {
    await bench.up('web', { host: 'host2', binds: ['/home/shop/nginx.conf:/nginx.conf:ro'] })
    assertMentions(host(2).containers[0]?.Mounts?.[0]?.Source, '/var/lib/rollcall-projects/', project, 'nginx.conf')
    await bench.down()
    assert.deepEqual(bench.fileCalls, ['copy to host2: nginx.conf', 'clean host2'])
  })

  it("hides Rollcall's own containers and volumes, and refuses to touch them or to prune", async () => {
    const Labels = { 'com.docker.compose.project': 'discovery', 'com.docker.compose.service': 'registry' }
    const { Id } = host(2).create('agent', { Image: 'rollcall/registry', Labels, HostConfig: {} })
    host(2).createVolume({ Name: 'discovery_data', Labels })
    await bench.command(async (client) => {
      assert.deepEqual(await client.list(), [])
      assert.deepEqual(await client.call('GET', '/volumes'), { Volumes: [], Warnings: [] })
      for (const path of [`/containers/${Id}`, '/containers/agent', '/volumes/discovery_data']) {
        await assert.rejects(client.call('DELETE', path), mentioning('belongs to Rollcall'))
      }
      const mounting = {
        Image: 'app',
        Labels: { 'rollcall.host': 'host2' },
        HostConfig: { Binds: ['discovery_data:/data'] },
      }
      await assert.rejects(client.call('POST', '/containers/create', mounting), mentioning('belongs to Rollcall'))
      const commands = {
        containers: 'container',
        images: 'image',
        volumes: 'volume',
        networks: 'network',
        build: 'builder',
      }
      for (const [kind, command] of Object.entries(commands)) {
        await assert.rejects(client.call('POST', `/v1.47/${kind}/prune`), mentioning('every host', `${command} prune`))
      }
      await assert.rejects(client.call('POST', '/swarm/init'), matchSnapshot)
    })
    assert.deepEqual(changes(), [])
  })

  it('finds no plugin, which is the last kind of object that `docker inspect` tries', () =>
    bench.command((client) => assert.rejects(client.call('GET', '/plugins/typo/json'), { status: 404 })))

  it('offers the oldest API version of all hosts', async () => {
    bench.usesSockets = true
    host(3).apiVersion = '1.41'
    const { headers } = await bench.command((client) => client.open({ method: 'GET', path: '/_ping' }))
    assert.equal(headers['api-version'], '1.41')
  })

  it('keeps the output of an attached container open after its input has ended', async () => {
    bench.usesSockets = true
    await bench.up('web', { host: 'host3' })
    host(3).server.on('upgrade', (_request, socket) => socket.resume().on('end', () => socket.end('late output')))
    const output = await bench.command(async (client) => {
      const socket = await client.connect()
      socket.end(
        `POST /containers/${project}-web-1/attach HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`,
      )
      return (await socket.toArray()).join('')
    })
    assert.equal(output, 'late output')
  })

  it('ends an attachment when the connections to its host are given up', async () => {
    bench.usesSockets = true
    await bench.up('web', { host: 'host3' })
    host(3).server.on('upgrade', (_request, socket) =>
      socket
        .on('end', () => socket.end())
        .resume()
        .write('output'),
    )
    await bench.command(async (client, { hosts }) => {
      const socket = await client.connect()
      socket.write(
        `POST /containers/${project}-web-1/attach HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`,
      )
      await once(socket, 'data')
      hosts.all[2]!.engine.disconnect()
      await until('the attachment ends', () => socket.readableEnded).finally(() => socket.destroy())
    })
  })

  it('survives a host that stops while it sends events', async () => {
    bench.usesSockets = true
    await bench.command(async (client, { hosts }) => {
      const reply = await client.stream({ method: 'GET', path: '/events' })
      const send = (number: 1 | 2, Attributes: object) =>
        host(number).events.write(`${JSON.stringify({ Actor: { Attributes } })}\n`)
      const { engine } = hosts.all[1]!
      const failed = Promise.withResolvers<void>()
      engine.call = async () => {
        setImmediate(failed.resolve)
        throw new HostUnreachable('host2', 'connection refused')
      }
      send(2, { 'com.docker.compose.project': project })
      await failed.promise
      engine.disconnect()
      await once(host(2).events, 'close')
      send(1, { name: 'web' })
      assertMentions(String(await once(reply, 'data')), 'web')
      reply.destroy()
    })
  })

  it('gives up a request whose connection never opens', async () => {
    const controller = new AbortController()
    const engine = new Engine('host1', () => new Promise(() => setImmediate(() => controller.abort())))
    await assert.rejects(engine.open({ method: 'GET', path: '/_ping', signal: controller.signal }), HostUnreachable)
  })
})
