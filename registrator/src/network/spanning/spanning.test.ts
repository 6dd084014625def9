/** Two hosts with parts of networks that span hosts: their Meta, routes, rules and names. */
import assert from 'node:assert/strict'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { readEndpoints, readNetworks, replicaSuffix } from 'registry/spanning-networks'
import { chainsOf, type Packet, packet, verdict } from '../../../test/chain-verdicts.ts'
import { digestOf, entry, host, inspected, routesOf, subnet } from '../../../test/network-host.ts'
import type { InspectedContainer } from '../containers/local-containers.ts'
import type { HostEntry } from '../host-entries.ts'
import type { Command } from '../network-plan.ts'

const routes = routesOf(
  '10.216.0.0/21 br-shopdefault0',
  '10.216.8.0/21 br-shopinternal',
  '10.216.16.0/21 br-wikidefault0',
)
const [web, api, vault, wiki] = ['10.216.0.2', '10.216.0.3', '10.216.8.2', '10.216.16.2']
const [db, remoteApi, remoteVault, wikiDb] = ['10.216.0.130', '10.216.0.131', '10.216.8.130', '10.216.16.130']

function replica(number: number, address: string): InspectedContainer {
  const NetworkSettings = { Networks: { shop_default: { IPAddress: address, Aliases: [`api${replicaSuffix}`] } } }
  return { ...inspected('shop', 'api', {}), Id: digestOf(address), Name: `/shop-api-${number}`, NetworkSettings }
}

const localContainers = (webSettings = {}) => [
  inspected('shop', 'web', { shop_default: web }, webSettings),
  replica(1, api),
  inspected('shop', 'vault', { shop_internal: vault }),
  inspected('wiki', 'web', { wiki_default: wiki }),
]

async function pair(local = localContainers()) {
  const remote = [
    inspected('shop', 'db', { shop_default: db }),
    replica(2, remoteApi),
    inspected('shop', 'keys', { shop_internal: remoteVault }),
    inspected('wiki', 'db', { wiki_default: wikiDb }),
  ]
  const [one, two] = [host(local), host(remote, {}, 2)]
  const applyOne = (others: HostEntry[] = [two.entry()], kernel = {}) => one.apply(others, { routes, ...kernel }, true)
  const applyTwo = (others: HostEntry[] = [one.entry()]) => two.apply(others, { routes }, true)
  await applyTwo([])
  const { commands } = await applyOne()
  await applyTwo()
  one.world.askPeer = (_address, networks, name) => two.names.localEndpoints('10.210.1.1', networks, name)
  return { one, two, remote, commands, applyOne, applyTwo }
}

const linesOf = (commands: readonly Command[], pattern: RegExp) =>
  commands.flatMap(({ input = [] }) => input).filter((line) => pattern.test(line))
const sliceRoutes = (commands: readonly Command[]) => linesOf(commands, /^route .*\/25 /).sort()

describe('the routes of networks that span hosts', () => {
  it('lead the slices of other hosts into the tunnel, after the rules, and are acknowledged', async () => {
    const { one, commands } = await pair()
    assert.deepEqual(sliceRoutes(commands), [
      'route replace 10.216.0.128/25 dev rollcall src 10.216.0.1',
      'route replace 10.216.16.128/25 dev rollcall src 10.216.16.1',
      'route replace 10.216.8.128/25 dev rollcall src 10.216.8.1',
    ])
    const steps = commands.map(({ program, input }) => (`${input}`.includes('/25 dev') ? 'routes' : program))
    assert.ok(steps.lastIndexOf('iptables-restore') < steps.indexOf('routes'), `${steps}`)
    assert.match(`${commands.find(({ program }) => program === 'wg')?.args}`, /10\.216\.0\.128\/25/)
    assert.deepEqual(commands.find(({ program }) => program === 'perl')?.input?.toSorted(), [
      'br-shopdefault0',
      'br-shopinternal',
      'br-wikidefault0',
    ])
    assert.ok(
      readNetworks(one.entry().meta)?.routed.includes(`${digestOf('shop_default').slice(0, 12)}@10.216.0.128/25`),
    )
  })

  it('ignore a network that has the same subnet and another ID', async () => {
    const { applyOne } = await pair()
    const outdated = host([inspected('old', 'db', { old_default: db })], {}, 2)
    await outdated.apply([], { routes: routesOf('10.216.0.0/21 br-olddefault00') }, true)
    assert.equal(readNetworks(outdated.entry().meta)?.parts.length, 1)
    const { commands } = await applyOne([outdated.entry()])
    assert.deepEqual(sliceRoutes(commands), [])
    assert.doesNotMatch(`${commands.find(({ program }) => program === 'wg')?.args}`, /10\.216\./)
  })

  it('are removed when the other host has no part, or announces no networks', async () => {
    const { applyOne } = await pair()
    const route = { subnet: subnet('10.216.0.128/25'), device: 'rollcall', source: '10.216.0.1' }
    const { commands } = await applyOne([entry(2)], { routes: [...routes, route] })
    assert.deepEqual(sliceRoutes(commands), ['route flush exact 10.216.0.128/25 dev rollcall src 10.216.0.1'])
  })

  it('are neither added nor announced before Docker has finished the bridge', async () => {
    const { one, applyOne } = await pair()
    const { commands } = await applyOne(undefined, { routes: [] })
    assert.deepEqual([sliceRoutes(commands), readNetworks(one.entry().meta)?.parts], [[], []])
  })

  it('block the subnets on a host that is in none of the networks', async () => {
    const { two } = await pair()
    const { commands } = await host([], {}, 3).apply([two.entry()], {}, true)
    assert.equal(linesOf(commands, /^route replace unreachable 10\.216\.\d+\.0\/21 /).length, 3)
  })

  it('replace address translation in a project that the host still lists', async () => {
    const listed = host([inspected('blog', 'web', { blog_default: web }, { Dns: ['10.216.0.1'] })])
    await listed.apply([], {}, true)
    assert.deepEqual(listed.published(), [])
  })

  it('are not offered by a host of an unsecured cluster, or with the nftables backend', async () => {
    const [unsecured, nftables] = [host(localContainers()), host(localContainers())]
    nftables.docker.usesNftables = true
    await unsecured.apply([], { routes }, false)
    await nftables.apply([], { routes }, true)
    assert.deepEqual(
      [readNetworks(unsecured.entry().meta), readNetworks(nftables.entry().meta)],
      [undefined, undefined],
    )
  })
})

describe('the rules of networks that span hosts', () => {
  const [own, neighbour, reset] = [`br-shopdefault0 ${web}`, `rollcall ${db}`, 'REJECT tcp-reset']
  const stopped = `br-shopdefault0 ${api}`
  const [query, noLease] = [{ '-p': 'udp', '--dport': '53' }, { '--rcheck': false }]
  const cases: Record<string, [string, Packet, string][]> = {
    ROLLCALL: [
      ['to a neighbour', packet(own, neighbour), 'ACCEPT'],
      ['from a neighbour', packet(neighbour, own), 'ACCEPT'],
      ['from a neighbour without the lease', packet(neighbour, own, noLease), 'ACCEPT'],
      ['within the bridge', packet(own, 'br-shopdefault0 10.216.0.9'), 'RETURN'],
      ['to another network', packet(own, `rollcall ${wikiDb}`), 'DROP'],
      ['from another network', packet(`rollcall ${wikiDb}`, own), 'DROP'],
      ["the network's address on another bridge", packet(`br-wikidefault0 ${web}`, neighbour), 'DROP'],
      ["another host's address on the bridge", packet('br-shopdefault0 10.216.1.2', neighbour), 'DROP'],
      ['from the network rollcall', packet('rollcall0 10.210.1.2', neighbour), 'DROP'],
      ['from the network rollcall on another host', packet('rollcall 10.210.2.2', own), 'DROP'],
      ["a neighbour's address outside the tunnel", packet(`eth0 ${db}`, own), 'DROP'],
      ['through a published port', packet('eth0 192.0.2.1', own, { '--ctstate': 'DNAT' }), 'RETURN'],
      ['a reply from the outside', packet('eth0 192.0.2.1', own, { '--ctstate': 'ESTABLISHED' }), 'RETURN'],
      ['to another host itself', packet(own, 'rollcall 10.216.0.129'), reset],
      ['from another host itself', packet('rollcall 10.216.0.129', own), reset],
      ["another host's ICMP error", packet('rollcall 10.216.0.129', own, { '--ctstate': 'RELATED' }), 'ACCEPT'],
      ['to a stopped container', packet(neighbour, stopped), reset],
      ['to a container that was stopped, without the lease', packet(neighbour, stopped, noLease), 'ACCEPT'],
    ],
    'ROLLCALL-SOURCE': [
      ['to a neighbour', packet(own, neighbour), 'ACCEPT'],
      ['to the outside', packet(own, 'eth0 192.0.2.1'), 'RETURN'],
    ],
    'ROLLCALL-P-DIRECT': [
      ['from the tunnel', packet(neighbour, own), 'ACCEPT'],
      ['from the outside', packet(`eth0 ${db}`, own), 'RETURN'],
    ],
    'ROLLCALL-NAMES': [
      ['a query', packet(own, 'none 10.216.0.1', query), 'DNAT 172.17.0.1:8656'],
      ['a query without the lease', packet(own, 'none 10.216.0.1', { ...query, ...noLease }), 'DNAT 172.17.0.1'],
      ['an internal query', packet(`br-shopinternal ${vault}`, 'none 10.216.8.1', query), 'DNAT 172.17.0.1:8656'],
      [
        'an internal query without the lease',
        packet('br-shopinternal 10.216.8.99', 'none 10.216.8.1', { ...query, ...noLease }),
        'RETURN',
      ],
      [
        'a query of a container with its own name server, without the lease',
        packet('br-shopdefault0 10.216.0.4', 'none 10.216.0.1', { ...query, ...noLease }),
        'RETURN',
      ],
    ],
  }

  for (const [chain, list] of Object.entries(cases))
    it(chain, async () => {
      const ownDns = inspected('shop', 'mail', { shop_default: '10.216.0.4' }, { Dns: ['192.0.2.53'] })
      const { one, applyOne } = await pair([...localContainers(), ownDns])
      one.run(...one.docker.containers.filter(({ Name }) => Name !== '/shop-api-1'))
      const chains = chainsOf((await applyOne()).commands)
      assert.deepEqual(
        list.map(([title, packet]) => [title, verdict(chains, chain, packet)]),
        list.map(([title, , expected]) => [title, expected]),
      )
    })
})

describe('names in networks that span hosts', () => {
  it('resolve by network', async () => {
    const { one } = await pair()
    const id = digestOf('/shop-db-1').slice(0, 12)
    for (const name of ['db', 'shop-db-1', 'db.shop_default', id]) assert.deepEqual(await one.answer(web, name), [db])
    assert.deepEqual(await one.answer(wiki, 'db'), [wikiDb])
    assert.deepEqual(await one.answer(vault, 'keys'), [remoteVault])
    assert.equal(await one.answer(web, '130.0.216.10.in-addr.arpa'), 'shop-db-1.shop_default')
    for (const name of ['keys', 'wiki-db-1', '130.16.216.10.in-addr.arpa'])
      assert.equal(await one.answer(web, name), undefined)
  })

  it('resolve to the replicas on all hosts that are alive', async () => {
    const { one } = await pair()
    assert.deepEqual(await one.answer(web, 'api'), [api, remoteApi])
    one.world.dead.add('host2')
    assert.deepEqual(await one.answer(web, 'api'), [api])
  })

  it('leave out the replicas on a suspected host, but never the only container', async () => {
    const { one } = await pair()
    one.world.suspected.add('host2')
    assert.deepEqual([await one.answer(web, 'api'), await one.answer(web, 'db')], [[api], [db]])
    one.world.suspected.clear()
    assert.deepEqual(await one.answer(web, 'api'), [api, remoteApi])
  })

  it('wait for a suspected host only if no other host runs a container with the name', async () => {
    const { one, two, remote, applyTwo } = await pair()
    two.run(...remote, inspected('shop', 'cache', { shop_default: '10.216.0.140' }))
    await applyTwo()
    const { askPeer } = one.world
    const delay = Promise.withResolvers<void>()
    one.world.askPeer = (...args) => delay.promise.then(() => askPeer(...args))
    Object.assign(one.world, { now: 0, suspected: new Set(['host2']) })
    const queries = ['api', 'db', 'cache'].map((name) => one.answer(web, name))
    const early = await Promise.all(queries.map((query) => Promise.race([query, nextTurn('pending')])))
    assert.deepEqual(early, [[api], 'pending', 'pending'])
    delay.resolve()
    assert.deepEqual(await Promise.all(queries), [[api], [db], ['10.216.0.140']])
  })

  it('follow links', async () => {
    const NetworkSettings = { Networks: { shop_default: { IPAddress: web, Links: ['shop-db-1:Database'] } } }
    const { one } = await pair([{ ...inspected('shop', 'web', {}), NetworkSettings }])
    assert.deepEqual(await one.answer(web, 'database'), [db])
  })

  it('include a container that its host has not applied or announced yet', async () => {
    const { one, two, remote, applyTwo } = await pair()
    two.run(...remote, inspected('shop', 'cache', { shop_default: '10.216.0.140' }))
    const answer = one.answer(web, 'cache')
    await nextTurn()
    await applyTwo()
    assert.deepEqual(await answer, ['10.216.0.140'])
  })

  it('come from the catalog for an older client, and from the hosts for a client that has just started', async () => {
    const { one, two, remote, applyTwo } = await pair()
    two.run(...remote, replica(3, '10.216.0.140'))
    await applyTwo()
    assert.deepEqual(await one.answer(web, 'api'), [api, remoteApi])
    one.world.now = 0
    assert.deepEqual(await one.answer(web, 'api'), [api, remoteApi, '10.216.0.140'])
  })

  it('come from the catalog if the host does not reply, which is then not asked again', async () => {
    const { one } = await pair()
    let requests = 0
    one.world.askPeer = async () => void requests++
    one.world.now = 0
    assert.deepEqual([await one.answer(web, 'db'), await one.answer(web, 'db'), requests], [[db], [db], 1])
  })

  it("are not taken from a host for another host's addresses, nor given to a host outside the network", async () => {
    const { one, two } = await pair()
    const endpoints = readEndpoints(two.entry().meta)
    one.world.askPeer = async () => endpoints.map((each) => ({ ...each, address: api }))
    assert.equal(await one.answer(web, 'cache'), undefined)
    const networks = endpoints.map(({ network }) => network)
    assert.deepEqual(await two.names.localEndpoints('10.210.3.1', networks, 'db'), [])
  })

  it('are the only names for a container in internal networks or with its own name server', async () => {
    const resolution = async (client: string, settings = {}) =>
      (await pair(localContainers(settings))).one.names.resolve(client, 'example.com')
    assert.deepEqual(await resolution(web), { upstreams: [{ address: '172.17.0.1', port: 53 }] })
    assert.deepEqual(await resolution(vault), { upstreams: [], answer: { addresses: [] } })
    assert.deepEqual(await resolution(web, { Dns: ['192.0.2.53'] }), { upstreams: [] })
  })
})
