/** `Networks` between three engines and a registry that are data. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { addressLabels } from 'registrator/address-claims'
import { generationOf } from 'registry/replacements'
import { type AddressClaim, claimKey, networksMeta, partLabels, routeKey } from 'registry/spanning-networks'
import { Engine } from 'rollcall-core/engine/engine'
import type { Host } from 'rollcall-core/engine/hosts'
import type {
  ContainerDetails,
  ContainerRequest,
  ContainerSummary,
  EndpointSettings,
  NetworkDetails,
} from 'rollcall-core/model/docker-shapes'
import { PluginError } from 'rollcall-core/model/errors'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import type { Cluster } from '../../engine/cluster.ts'
import { Networks, type NewContainer } from './networks.ts'

class FakeHost {
  readonly name: string
  networks: NetworkDetails[] = []
  containers: ContainerSummary[] = []
  connections: { EndpointConfig: EndpointSettings }[] = []
  version = '28.5.2'
  isDown = false
  canSpan = true
  hasRoutes = true
  claims: AddressClaim[] = []
  forwarded: string[] = []
  readonly engine = Object.assign(new Engine('', () => assert.fail()), { call: this.#call.bind(this) })

  constructor(name: string) {
    this.name = name
  }

  get parts() {
    return this.networks.flatMap(({ Id, Name: name, Labels }) => {
      const { [partLabels.id]: id, [partLabels.slice]: slice = '' } = Labels ?? {}
      return id ? { id: id.slice(0, 12), localId: Id.slice(0, 12), name, slice } : []
    })
  }

  async #call(method: string, path: string, body?: unknown): Promise<unknown> {
    const [, kind, reference] = path.replace(/\?.*/, '').split('/')
    if (kind === 'version') return { Version: this.version || assert.fail('the connection was reset') }
    if (kind === 'containers')
      return reference === 'json' ? this.containers : this.containers.find(({ Id }) => Id === reference)
    if (path.endsWith('/connect')) return this.connections.push(body as never)
    if (reference === undefined) return this.networks
    if (reference === 'create') return this.networks.push({ ...body!, Id: randomBytes(32).toString('hex') } as never)
    const found = this.networks.find(({ Id, Name }) => [Id, Name].includes(reference))
    if (found === undefined) throw new PluginError(404, 'not found')
    if (method === 'DELETE') this.networks = this.networks.filter((each) => each !== found)
    const users = this.containers.filter(
      ({ State, NetworkSettings }) => State !== 'exited' && NetworkSettings?.Networks?.[found.Name],
    )
    return { ...found, Containers: Object.fromEntries(users.map(({ Id }) => [Id, {}])) }
  }
}

function bench() {
  const all = [new FakeHost('host1'), new FakeHost('host2'), new FakeHost('host3')] as const
  const reachable = () => all.filter(({ isDown }) => !isDown)
  const state = { table: '[]', index: 1, hasQuorum: true, change: Promise.withResolvers<void>() }
  const entryOf = ({ name, parts, canSpan, hasRoutes, claims, forwarded }: FakeHost) => {
    const routed = hasRoutes ? all.flatMap((each) => each.parts.map(routeKey)) : []
    const meta = networksMeta({
      mtu: 1400,
      nameservers: ['172.17.0.1'],
      ranges: [],
      projects: [],
      parts,
      routed,
      claims,
      forwarded,
    })
    return { Node: name, ServiceAddress: '10.0.0.1', ServiceMeta: canSpan ? meta : {} }
  }
  const registry = {
    catalog: {
      async service(_name: string, { index }: { index?: number }) {
        if (index) await state.change.promise
        return { index: 1, value: all.map(entryOf) }
      },
    },
    kv: {
      text: async (key: string) => (key.endsWith('/networks') ? state.table : undefined),
      get: async () => ({ value: { Value: btoa(state.table), ModifyIndex: state.index } }),
      async put(_key: string, text: string, { cas }: { cas: number }) {
        if (!state.hasQuorum) throw new Error('No cluster leader')
        return cas === state.index && Object.assign(state, { table: text, index: cas + 1 })
      },
    },
  }
  const hosts = {
    ...{ all, reachable: async () => reachable(), primary: async () => reachable()[0] },
    collect: (path: string) =>
      Promise.all(reachable().map(async (host) => ({ host, value: await host.engine.find(path) }))),
  }
  /** Each call is a new command. */
  const networks = (log: (line: string) => void = () => {}) =>
    new Networks({ hosts, registry, log } as unknown as Cluster)
  const create = (Name: string, on?: FakeHost[], more = {}) => networks().create({ Name, ...more }, on as never)
  async function run(host: FakeHost, network: string, more: Partial<NewContainer> = {}, Dns: string[] = []) {
    const request: ContainerRequest = {
      ...{ Image: '', Labels: {}, HostConfig: { NetworkMode: network, Dns } },
      NetworkingConfig: { EndpointsConfig: { [network]: { Aliases: ['web'] } } },
    }
    const container = { name: 'web-1', request, predecessor: undefined, hasReplicas: false, ...more }
    await networks().prepareContainer(host as unknown as Host, container)
    const { Labels, HostConfig, NetworkingConfig } = container.request
    const NetworkSettings = { Networks: NetworkingConfig?.EndpointsConfig }
    const created = {
      Id: `${host.containers.length}`,
      Name: `/${container.name}`,
      State: {},
      Labels,
      Config: { Labels },
      HostConfig,
      NetworkSettings,
    }
    host.containers.push(created as never)
    return created as unknown as ContainerDetails & ContainerSummary
  }
  const slices = () => all.map(({ parts }) => `${parts.map(({ slice }) => slice)}`)
  return { all, state, networks, create, run, slices }
}

const addressOf = (container: ContainerSummary) => container.NetworkSettings?.Networks?.blog?.IPAMConfig?.IPv4Address

describe('networks in the plugin', () => {
  it('extends a network to the host of a container, which may name the network by its ID', async () => {
    const { all, create, run, slices, networks } = bench()
    const { Id } = await create('blog', [all[0]])
    const { HostConfig } = await run(all[2], Id)
    assert.deepEqual(slices(), ['10.216.0.0/25', '', '10.216.0.128/25'])
    assert.deepEqual(HostConfig, { NetworkMode: 'blog', Dns: ['10.216.0.129', '172.17.0.1'] })
    assert.deepEqual((await networks().survey()).networks, { blog: { hosts: ['host1', 'host3'], spansHosts: true } })
    const byId = (id: string) => networks().list(`?filters={"id":{"${id}":true}}`)
    assert.deepEqual([(await byId(Id)).map(({ Id }) => Id), await byId('x')], [[Id], []])
  })

  it('restores a pruned part, and reconnects a stopped container with its address', async () => {
    const { all, create, run, slices, networks } = bench()
    await create('blog')
    const [container, before] = [await run(all[1], 'blog'), slices()]
    container.NetworkSettings!.Networks!.blog!.NetworkID = all[1].networks.pop()!.Id
    await networks().untilRouted(all[1] as never, container)
    assert.deepEqual(slices(), before)
    const EndpointConfig = { Aliases: ['web'], IPAMConfig: { IPv4Address: addressOf(container) } }
    assert.partialDeepStrictEqual(all[1].connections, [{ EndpointConfig }])
  })

  it("does not remove a stopped installation's network of the same name", async () => {
    const { all, run, networks } = bench()
    for (const host of all) host.networks.push({ Id: host.name, Name: 'blog' })
    Object.assign(await run(all[2], 'blog'), { State: 'exited' })
    await assert.rejects(networks().remove('blog'), matchSnapshot)
    assert.equal(all.flatMap((host) => host.networks).length, 3)
  })

  it("does not let the daemon's defaults give IPv6 to a network that spans hosts", async () => {
    const { all, create, run } = bench()
    await create('blog', [all[0]])
    await run(all[1], 'blog')
    for (const host of all.slice(0, 2)) assert.partialDeepStrictEqual(host.networks, [{ EnableIPv6: false }])
  })

  it('keeps the IPv6 that a driver option requests, or that a network already has', async () => {
    const { all, create, run } = bench()
    await create('shop', [all[2]], { Options: { 'com.docker.network.enable_ipv6': 'true' } })
    await create('blog', [all[0]])
    all[0].networks[0]!.EnableIPv6 = true
    await run(all[1], 'blog')
    assert.deepEqual(
      all.map((host) => host.networks.map(({ EnableIPv6 }) => EnableIPv6)),
      [[true], [true], [undefined]],
    )
  })

  it('does not span a bridge without an address', async () => {
    const { create, slices } = bench()
    await create('a', undefined, { Options: { 'com.docker.network.bridge.gateway_mode_ipv4': 'isolated' } })
    await create('b', undefined, { Options: { 'com.docker.network.bridge.inhibit_ipv4': '1' } })
    assert.deepEqual(slices(), ['', '', ''])
  })

  it('gives unknown settings to a later part', async () => {
    const { all, create, run } = bench()
    const settings = { Future: true, IPAM: { Options: { a: 'b' } } }
    await create('blog', [all[0]], settings)
    await run(all[1], 'blog')
    assert.partialDeepStrictEqual(all[1].networks, [settings])
  })

  it('keeps unreadable entries of the table and their subnets, and refuses only their networks', async () => {
    const { all, create, run, slices, state } = bench()
    const entries = [null, { format: 2, name: 'wiki', subnet: '10.216.0.0/21' }]
    state.table = JSON.stringify(entries)
    await create('blog', [all[0]])
    assert.deepEqual(slices(), ['10.216.8.0/25', '', ''])
    state.table = state.table.replace('"name":"blog"', '"later":1,$&')
    await run(all[1], 'blog')
    assert.partialDeepStrictEqual(JSON.parse(state.table), [...entries, { later: 1, hosts: ['host1', 'host2'] }])
    await assert.rejects(create('wiki'), /wiki.*format 2/)
  })

  it('gives networks that two clients create at once different subnets', async () => {
    const { all, create, slices } = bench()
    await Promise.all([create('blog', [all[0]]), create('wiki', [all[1]])])
    assert.deepEqual(slices(), ['10.216.0.0/25', '10.216.8.0/25', ''])
  })

  it("keeps the predecessor's address, and gives no other container that address", async () => {
    const { all, create, run } = bench()
    await create('blog')
    const [first, second] = [await run(all[0], 'blog'), await run(all[0], 'blog')]
    assert.notEqual(addressOf(first), addressOf(second))
    assert.equal(addressOf(await run(all[0], 'blog', { predecessor: second })), addressOf(second))
    assert.equal(addressOf(await run(all[0], 'blog', { name: '' })), undefined)
  })

  it("hides the aliases of replicas from Docker, and shows the client's settings", async () => {
    const { all, create, run, networks } = bench()
    const { Id } = await create('blog')
    const container = await run(all[1], 'blog', { hasReplicas: true }, ['192.0.2.53'])
    const endpoint = Object.assign(container.NetworkSettings!.Networks!.blog!, { NetworkID: all[1].networks[0]!.Id })
    assert.deepEqual(
      [endpoint.Aliases, container.HostConfig.Dns],
      [['web.rollcall-replica'], ['10.216.0.129', '192.0.2.53']],
    )
    await networks().present([container])
    assert.deepEqual([endpoint.Aliases, container.HostConfig.Dns, endpoint.NetworkID], [['web'], ['192.0.2.53'], Id])
  })

  it('lets a container start only when the other reachable hosts have their routes', async () => {
    const { all, create, run, networks, state } = bench()
    await create('blog')
    const container = await run(all[0], 'blog')
    all[1].hasRoutes = all[2].hasRoutes = false
    all[2].isDown = true
    const waiting = networks().untilRouted(all[0] as never, container)
    assert.equal(await Promise.race([waiting, nextTurn('waiting')]), 'waiting')
    all[1].hasRoutes = true
    state.change.resolve()
    await waiting
  })

  describe('with a Docker that may forward no queries from internal networks', () => {
    async function oldDocker() {
      const made = bench()
      for (const host of made.all) host.version = '20.10.24+dfsg1'
      await made.create('back', undefined, { Internal: true })
      await made.create('vault', undefined, { Internal: true })
      await made.create('front')
      await made.create('fixed', [made.all[0]], { Internal: true, IPAM: { Config: [{ Subnet: '192.168.9.0/24' }] } })
      return made
    }

    it('lets the container ask its gateway directly, and hides that name server from clients', async () => {
      const { all, run, networks } = await oldDocker()
      await run(all[0], 'back')
      const container = await run(all[1], 'back', { declaredNetworks: ['back', 'vault'] }, ['192.0.2.53'])
      assert.deepEqual(container.HostConfig.Dns, ['10.216.0.129', '192.0.2.53', '::ffff:ad8:81'])
      await networks(assert.fail).untilRouted(all[1] as never, container)
      await networks().present([container])
      assert.deepEqual(container.HostConfig.Dns, ['192.0.2.53'])
    })

    for (const [title, version, declaredNetworks] of [
      ['that joins an ordinary network later', '20.10.24+dfsg1', ['back', 'front']],
      ['in a network whose names only Docker knows', '20.10.24+dfsg1', ['back', 'fixed']],
      ['on Docker 26', '26.0.0', ['back']],
      ['on the current Docker', '28.5.2', ['back']],
    ] as const)
      it(`adds no name server to a container ${title}`, async () => {
        const { all, run } = await oldDocker()
        all[0].version = version
        assert.deepEqual((await run(all[0], 'back', { declaredNetworks })).HostConfig.Dns, ['10.216.0.1', '172.17.0.1'])
      })

    it('advises another Docker if a new container would have the same problem', async () => {
      const { all, run, networks } = await oldDocker()
      const container = await run(all[0], 'back', { declaredNetworks: ['back', 'fixed'] })
      const Networks = { back: { IPAddress: '10.216.0.2' }, fixed: { IPAddress: '192.168.9.2' } }
      const lines: string[] = []
      await networks((line) => lines.push(line)).untilRouted(all[0] as never, {
        ...container,
        NetworkSettings: { Networks },
      })
      matchSnapshot(lines.join('\n'))
    })
  })

  it("warns once of a Docker that may not forward the queries of a container's internal networks", async () => {
    const { all, create, run, networks } = bench()
    await create('back', undefined, { Internal: true })
    await create('front')
    const container = await run(all[0], 'back')
    async function warnings(version: string, more: string[] = []) {
      const lines: string[] = []
      const command = networks((line) => lines.push(line))
      const Networks = Object.fromEntries(['back', ...more].map((name) => [name, { IPAddress: '10.216.0.2' }]))
      all[0].version = version
      const start = () => command.untilRouted(all[0] as never, { ...container, NetworkSettings: { Networks } })
      await Promise.all([start(), start()])
      return lines
    }
    matchSnapshot((await warnings('20.10.24+dfsg1')).join('\n'))
    assert.equal((await warnings('26.1.2')).length, 1)
    for (const version of ['26.1.3', '26.1.5+dfsg1', '26.1.10', '28.5.2']) assert.deepEqual(await warnings(version), [])
    assert.deepEqual(await warnings('20.10.24+dfsg1', ['front']), [])
    assert.deepEqual(await warnings(''), [])
  })

  it('removes no part while a host has a container in the network, or without a quorum', async () => {
    const { all, create, run, networks, slices, state } = bench()
    await create('blog')
    await run(all[2], 'blog')
    await assert.rejects(networks().remove('blog'), matchSnapshot)
    all[2].containers = []
    state.hasQuorum = false
    await assert.rejects(networks().remove('blog'), matchSnapshot)
    assert.deepEqual(slices(), ['10.216.0.0/25', '10.216.0.128/25', '10.216.1.0/25'])
  })

  it('keeps the part that a host had during the removal out of the next network, and replaces it when it is unused', async () => {
    const { all, create, run, networks } = bench()
    await create('blog')
    await run(all[0], 'blog')
    all[0].isDown = true
    await networks().remove('blog')
    const { Id } = await create('blog')
    all[0].isDown = false
    assert.equal((await networks().inspect('blog')).Id, Id)
    await assert.rejects(run(all[0], 'blog'), matchSnapshot)
    all[0].containers = []
    await run(all[0], 'blog')
    assert.deepEqual(
      all[0].parts.map(({ id }) => id),
      [Id.slice(0, 12)],
    )
  })

  it('joins a network whose only part is on a host that is down', async () => {
    const { all, create } = bench()
    const first = await create('blog', [all[1]])
    all[1].isDown = true
    assert.deepEqual(await create('blog', [all[0]]), first)
  })

  it('copies an ordinary network to another host only while it is unused', async () => {
    const { all, create, run, networks } = bench()
    await create('lan', undefined, { IPAM: { Config: [{ Subnet: '192.168.9.0/24' }] } })
    await run(all[1], 'lan')
    await assert.rejects(run(all[2], 'lan'), matchSnapshot)
    assert.deepEqual((await networks().survey()).networks, { lan: { hosts: ['host1', 'host2'], spansHosts: false } })
  })

  it('leaves out a host that announces no networks', async () => {
    const { all, create, run, networks } = bench()
    all[2].canSpan = false
    await create('blog')
    await run(all[0], 'blog')
    assert.deepEqual((await networks().survey()).privateNetworkHosts, ['host1', 'host2'])
    await assert.rejects(run(all[2], 'blog'), matchSnapshot)
  })
})

describe('the addresses of a successor', () => {
  async function replica() {
    const made = bench()
    const { Id } = await made.create('blog')
    let current = await made.run(made.all[0], 'blog')
    const first = addressOf(current) as string
    async function replace(host: FakeHost, more: Partial<NewContainer> = {}) {
      const predecessor = current
      current = await made.run(host, 'blog', { predecessor, ...more })
      for (const each of made.all) each.containers = each.containers.filter((container) => container !== predecessor)
      return current
    }
    return { ...made, network: Id.slice(0, 12), first, replace }
  }
  const overlap = { overlapsPredecessor: true }
  const factsOf = (container: ContainerSummary) => [
    addressOf(container),
    generationOf(container.Labels),
    container.Labels[addressLabels.inherited],
  ]

  it('alternate on one host, and include those of all former hosts', async () => {
    const { all, first, replace } = await replica()
    assert.deepEqual(factsOf(await replace(all[0])), [first, 0, first])
    const second = addressOf(await replace(all[0], overlap))
    assert.deepEqual(factsOf(await replace(all[0], overlap)), [first, 2, `${second},${first}`])
    assert.deepEqual(factsOf(await replace(all[0])), [first, 2, `${first},${second}`])
    const third = addressOf(await replace(all[1]))
    assert.deepEqual(factsOf(await replace(all[0])), [first, 4, `${third},${first},${second}`])
  })

  it('go to no other container, even while their host is down', async () => {
    const { all, first, network, replace, run } = await replica()
    const target = addressOf(await replace(all[1])) as string
    assert.notEqual(addressOf(await run(all[0], 'blog')), first)
    all[1].isDown = true
    all[1].claims = [{ network, container: '0', generation: 1, target, addresses: [target, first] }]
    assert.notEqual(addressOf(await run(all[0], 'blog')), first)
    all[1].claims = []
    assert.equal(addressOf(await run(all[0], 'blog')), first)
  })

  it('exclude an address that Docker may give to another container', async () => {
    const { all, run } = await replica()
    const predecessor = await run(all[0], 'blog')
    predecessor.NetworkSettings = { Networks: { blog: { IPAMConfig: { IPv4Address: '10.216.0.96' } } } }
    assert.equal((await run(all[0], 'blog', { predecessor, ...overlap })).Labels[addressLabels.inherited], '')
  })

  it('are the same in a network that is connected after the creation', async () => {
    const { all, first, run, networks } = await replica()
    const predecessor = all[0].containers[0] as ContainerSummary
    for (const overlapsPredecessor of [false, true]) {
      const successor = await run(all[0], 'blog', { predecessor, overlapsPredecessor })
      const { IPAMConfig } = successor.NetworkSettings!.Networks!.blog!
      Object.assign(successor, { Name: '/web-1.rollcall-starting', NetworkSettings: null })
      await networks().changeConnection(all[0] as never, 'blog', 'connect', { Container: successor.Id })
      assert.deepEqual(all[0].connections.pop()?.EndpointConfig, { Aliases: ['web-1'], IPAMConfig })
      assert.equal(IPAMConfig?.IPv4Address === first, !overlapsPredecessor)
    }
  })

  it('follow from the predecessor, not from the labels and aliases of a copied request', async () => {
    const { all, replace, run } = await replica()
    const { Labels, NetworkSettings } = await replace(all[0], { ...overlap, hasReplicas: true })
    const { Aliases = [] } = NetworkSettings!.Networks!.blog!
    const NetworkingConfig = { EndpointsConfig: { blog: { Aliases } } }
    const copy = await run(all[1], 'blog', { request: { Image: '', Labels, HostConfig: {}, NetworkingConfig } })
    assert.deepEqual(copy.NetworkSettings?.Networks?.blog?.Aliases, ['web.rollcall-replica', 'web-1'])
    assert.deepEqual(factsOf(copy).slice(1), [0, ''])
  })

  it('count as forwarded when each reachable host has applied the current phase', async () => {
    const { all, first, network, replace, networks, state } = await replica()
    const successor = await replace(all[0], overlap)
    const own = addressOf(successor) as string
    const keyOf = (target: string, ...addresses: string[]) =>
      claimKey({ network, container: successor.Id, generation: 1, target, addresses })
    successor.Name = '/web-1.rollcall-ready'
    all[0].forwarded = [keyOf(own, own, first)]
    all[1].forwarded = [keyOf(first, own)]
    all[2].isDown = true
    const waiting = networks().untilForwarded(all[0] as never, successor.Id)
    assert.equal(await Promise.race([waiting, nextTurn('waiting')]), 'waiting')
    all[1].forwarded = all[0].forwarded
    state.change.resolve()
    await waiting
  })
})
