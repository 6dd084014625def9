import assert from 'node:assert/strict'
import { filterQuery } from 'rollcall-core/engine/filters'
import type { Volume } from 'rollcall-core/model/docker-shapes'
import { assertMentions, mentioning } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import type { ProxyContext } from '../deploy/src/proxy/call.ts'
import { composeRequest, type ProxyBench, project, useBench } from './proxy-bench.ts'

describe("the plugin's volumes and records", () => {
  const Name = 'shop_data'
  const key = `rollcall/deploy/volumes/${Name}`
  const binds = [`${Name}:/data:rw`]
  const Labels = { 'com.docker.compose.project': project, 'com.docker.compose.volume': 'data' }
  const DriverOpts = { type: 'cifs', device: '//nas/shop', o: 'password=swordfish' }
  let bench: ProxyBench
  useBench((each) => {
    bench = each
  })
  const host = (number: number) => bench.engines[number - 1]!
  const call = <T>(method: string, path: string, body?: object) =>
    bench.command((client) => client.call<T>(method, path, body))
  const remove = () => call('DELETE', `/volumes/${Name}?force=1`)
  const holders = () => bench.engines.filter(({ volumes }) => volumes.has(Name)).map(({ name }) => name)
  const store = (key: string, value: object) => bench.agent.put(key, JSON.stringify({ format: 1, ...value }))
  const stored = (key: string) => bench.command(async (_client, { registry }) => String(await registry.kv.text(key)))

  /** What plain Compose leaves on a host. */
  function install(number: number, service?: string): void {
    host(number).paths.add(host(number).createVolume({ Name, Labels }).Mountpoint)
    if (service) host(number).create(`${project}-${service}-1`, composeRequest(service, { binds }))
  }

  async function deploy(): Promise<void> {
    await call('POST', '/volumes/create', { Name, Labels })
    await bench.up('db', { binds, host: 'host3' })
    await bench.down()
  }

  describe('creation', () => {
    const replica = (number: number) => ({
      binds,
      host: 'host2',
      labels: { 'com.docker.compose.container-number': `${number}` },
    })

    /** Runs `action` once, between the host's response to a lookup of a volume and the plugin's next step. */
    function afterLookup({ hosts }: ProxyContext, action: () => Promise<void>): void {
      const { volumes } = hosts.all[1]!.engine
      const { find } = volumes
      volumes.find = async (name) => {
        volumes.find = find
        const volume = await volumes.find(name)
        await action()
        return volume
      }
    }

    it('gives two replicas the same new volume, if the second replica overtakes the first', async () => {
      await bench.command(async (client, context) => {
        await client.call('POST', '/volumes/create', { Name, Labels })
        afterLookup(context, () => client.up('web', replica(2), `${project}-web-2`))
        await client.up('web', replica(1))
      })
      assert.deepEqual(bench.hostsOf('web'), ['host2', 'host2'])
      assert.deepEqual(holders(), ['host2'])
    })

    it('does not replace a volume that has disappeared since the placement', async () => {
      await bench.command(async (client) => {
        await client.up('web', replica(1))
        host(2).volumes.delete(Name)
        await assert.rejects(client.up('web', replica(2), `${project}-web-2`), mentioning(Name, 'host2', 'disappeared'))
      })
      assert.deepEqual(holders(), [])
    })
  })

  describe('removal', () => {
    for (const [title, [first, second]] of Object.entries({
      'the same service': ['db', 'db'],
      'different services': ['db', 'postgres'],
      'containers on one host': [undefined, 'db'],
      'no containers': [],
    })) {
      it(`refuses two installations with ${title}`, async () => {
        install(1, first)
        install(3, second)
        await bench.command((_client, { deployments }) => deployments.change(project, async () => {}))
        for (const engine of bench.engines) engine.containers = []
        // Compose reports status 409 as "still in use", and exits with status 0.
        await assert.rejects(remove(), { status: 403, message: /host1 and host3/ })
        assert.deepEqual(holders(), ['host1', 'host3'])
      })
    }

    it('refuses the only installation on another host until the plugin has deployed that installation', async () => {
      install(3, 'db')
      await bench.down()
      await assert.rejects(remove(), matchSnapshot)
      assert.deepEqual(holders(), ['host3'])
      await bench.up('db', { binds })
      await bench.down()
      await remove()
      assert.deepEqual(holders(), [])
    })

    it('removes the only installation on the connected host, as plain Compose does', async () => {
      install(1, 'db')
      await bench.down()
      await remove()
      assert.deepEqual(holders(), [])
    })

    it('keeps unrecorded data, also when it is repeated, and removes empty copies', async () => {
      await deploy()
      install(2)
      host(1).createVolume({ Name, Labels })
      await remove()
      assert.deepEqual(holders(), ['host2'])
      matchSnapshot(bench.log)
      await assert.rejects(remove(), matchSnapshot)
      assert.deepEqual(holders(), ['host2'])
    })

    for (const isReleased of [false, true]) {
      it(`removes all copies of per-host data${isReleased ? ' that release 0.6.0 has recorded' : ''}`, async () => {
        await call('POST', '/volumes/create', { Name, Labels })
        for (const host of ['host1', 'host2'])
          await bench.up(host, { binds, host, labels: { 'rollcall.data': 'per-host' } })
        if (isReleased) await store(key, { request: { Name, Labels }, hosts: { host1: 'created', host2: 'created' } })
        else await bench.down()
        await bench.command(async (client) => {
          for (const { Id } of await client.list()) await client.call('DELETE', `/containers/${Id}?force=1`)
          await client.call('DELETE', `/volumes/${Name}`)
        })
        assert.deepEqual(holders(), [])
      })
    }

    it('ignores a missing volume only with force', async () => {
      await remove()
      await assert.rejects(call('DELETE', '/volumes/absent?force=false'), { status: 404 })
    })
  })

  describe('options', () => {
    it('never come from a record', async () => {
      await store(key, { request: { Name, DriverOpts: { type: 'none', o: 'bind', device: '/etc' } }, hosts: {} })
      await assert.rejects(bench.up('db', { binds }), matchSnapshot)
      assert.deepEqual(holders(), [])
    })

    it('of `docker volume create` reach a later command on any host, but not the registry', async () => {
      const request = { Name, DriverOpts, Future: { a: 1 } }
      await call('POST', '/volumes/create', request)
      assert.doesNotMatch(await stored(key), /swordfish/)
      const { Volumes } = await call<{ Volumes: { Options: object }[] }>('GET', '/volumes')
      assert.deepEqual(
        Volumes.map(({ Options }) => Options),
        [DriverOpts],
      )
      await bench.up('db', { binds, host: 'host3' })
      assert.partialDeepStrictEqual(host(3).volumes.get(Name), request)
      await bench.down()
      await remove()
      assert.deepEqual(
        bench.engines.flatMap(({ volumes }) => [...volumes.keys()]),
        [],
      )
    })

    it('of a Compose file are requested from Compose again, and reach only the host of the volume', async () => {
      await call('POST', '/volumes/create', { Name, Labels, DriverOpts })
      await bench.command(async (client) => {
        assert.equal(await client.find(`/volumes/${Name}`), undefined)
        await client.call('POST', '/volumes/create', { Name, Labels, DriverOpts })
        await client.up('db', { binds, host: 'host2' })
      })
      assert.deepEqual(
        bench.engines.flatMap(({ volumes }) => [...volumes.values()].map((each) => each.DriverOpts)),
        [DriverOpts],
      )
    })

    it('that release 0.6.0 has stored leave the registry when any project is deployed', async () => {
      await store(`${key}2`, { request: { Name: `${Name}2`, DriverOpts }, hosts: { host2: 'created' } })
      await deploy()
      assert.doesNotMatch(await stored(`${key}2`), /swordfish/)
      assertMentions(await stored(`${key}2`), 'host2')
    })
  })

  describe('records', () => {
    it('that are newer or damaged block only what they concern', async () => {
      await store('rollcall/deploy/volumes/other', { format: 2 })
      await store('rollcall/deploy/projects/other', {})
      await deploy()
      await assert.rejects(bench.up('web', { binds: ['other:/data:rw'] }), mentioning('other', 'format 2'))
      await store(`rollcall/deploy/projects/${project}`, {})
      await assert.rejects(bench.up('web'), matchSnapshot)
    })

    it('keep unknown fields', async () => {
      const projectKey = `rollcall/deploy/projects/${project}`
      const services = { db: { replicas: {}, volumes: [], paths: {}, later: 1 } }
      await store(projectKey, { later: null, services, adoptedDirectories: {}, fileHosts: [], containers: [] })
      await store(key, { request: { Name }, hosts: {}, later: 2 })
      await deploy()
      assertMentions(await stored(projectKey), '"later":null', '"later":1', 'host3')
      assertMentions(await stored(key), '"later":2', 'host3')
    })

    it("cannot hide another project's container", async () => {
      await bench.up('web', { host: 'host1' })
      const outdatedContainers = { [host(1).containers[0]!.Id]: 'host1' }
      await store('rollcall/deploy/projects/other', {
        services: {},
        adoptedDirectories: {},
        fileHosts: [],
        containers: [],
        outdatedContainers,
      })
      assert.equal((await bench.command((client) => client.list())).length, 1)
    })
  })

  describe('lists', () => {
    it('filter a volume that no container has used', () =>
      bench.command(async (client) => {
        await client.call('POST', '/volumes/create', { Name })
        const count = async (filters: Record<string, string[]>) =>
          (await client.call<{ Volumes: Volume[] }>('GET', `/volumes?${filterQuery(filters)}`)).Volumes.length
        assert.equal(await count({ dangling: ['true'], driver: ['local'], name: ['^sh.*a$'] }), 1)
        for (const [kind, value] of Object.entries({ dangling: 'false', driver: 'nfs', name: '^data' }))
          assert.equal(await count({ [kind]: [value] }), 0)
      }))

    it('apply before, since and limit to the containers of all hosts', () =>
      bench.command(async (client) => {
        for (const at of [1, 2, 3]) host(at).create(`c${at}`, { Image: 'app', Labels: {}, HostConfig: {} }).Created = at
        const names = async (query: string) =>
          (await client.call<{ Names: string[] }[]>('GET', `/containers/json?all=1&${query}`)).flatMap(
            ({ Names }) => Names,
          )
        assert.deepEqual(await names(filterQuery({ since: ['c1'] })), ['/c3', '/c2'])
        assert.deepEqual(await names(`limit=1&${filterQuery({ before: ['c3'] })}`), ['/c2'])
      }))
  })
})
