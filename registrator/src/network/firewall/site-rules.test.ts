/** Traefik runs on host1. The project shop has a site on both hosts, and the project wiki only on host2. */
import assert from 'node:assert/strict'
import { networksMeta } from 'registry/spanning-networks'
import { chainsOf, type Packet, packet, verdict } from '../../../test/chain-verdicts.ts'
import { entry, host, inspected, routesOf, subnet } from '../../../test/network-host.ts'
import type { InspectedContainer } from '../containers/local-containers.ts'
import type { Command } from '../network-plan.ts'

const traefik = { ...inspected('', '', { bridge: '172.17.0.2', rollcall: '10.210.1.2' }), Name: '/rollcall-traefik' }
const [shopRoute, wikiRoute] = ['10.216.0.0/21 br-shopdefault0', '10.216.8.0/21 br-wikidefault0']

function labelled(project: string, service: string, address: string, enable = 'true'): InspectedContainer {
  const container = inspected(project, service, { [`${project}_default`]: address })
  return { ...container, Config: { Labels: { ...container.Config.Labels, 'traefik.enable': enable } } }
}

async function pair() {
  const one = host([
    traefik,
    labelled('shop', 'web', '10.216.0.2'),
    inspected('shop', 'db', { shop_default: '10.216.0.3' }),
  ])
  const remote = [
    labelled('shop', 'web', '10.216.0.130'),
    labelled('wiki', 'web', '10.216.8.2'),
    labelled('wiki', 'db', '10.216.8.3', 'false'),
  ]
  const two = host(remote, {}, 2)
  const applyOne = async (routes = routesOf(shopRoute)) => (await one.apply([two.entry()], { routes }, true)).commands
  // host2 knows nothing of Traefik's container.
  const applyTwo = async () => (await two.apply([entry(1)], { routes: routesOf(shopRoute, wikiRoute) }, true)).commands
  await applyTwo()
  return { one, two, applyOne, applyTwo }
}

const sliceRoutes = (commands: readonly Command[]): string[] =>
  commands.flatMap(({ input = [] }) => input).filter((line) => /^route .*\/25 /.test(line))

function assertVerdicts(commands: readonly Command[], chain: string, cases: [string, Packet, string][]): void {
  assert.deepEqual(
    cases.map(([title, packet]) => `${title}: ${verdict(chainsOf(commands), chain, packet)}`),
    cases.map(([title, , expected]) => `${title}: ${expected}`),
  )
}

describe("the path from Rollcall's Traefik to deployed sites", () => {
  const [proxy, neighbour, remoteProxy] = [
    'br-bridge000000 172.17.0.2',
    'br-bridge000000 172.17.0.3',
    'rollcall 10.210.1.0',
  ]
  const [shop, shopDb, wiki] = [
    'br-shopdefault0 10.216.0.2',
    'br-shopdefault0 10.216.0.3',
    'br-wikidefault0 10.216.8.2',
  ]
  const [remoteShop, remoteWiki, reset] = ['rollcall 10.216.0.130', 'rollcall 10.216.8.2', 'REJECT tcp-reset']
  const reply = { '--ctstate': 'ESTABLISHED', '--ctdir': 'REPLY' }
  const [published, noLease] = [{ '--ctstate': 'DNAT' }, { '--rcheck': false }]
  const sharedRoute = 'route replace 10.216.0.128/25 dev rollcall src 10.216.0.1'

  it("has a route to a network that Traefik's host is not in, only while Traefik runs", async () => {
    const { one, applyOne } = await pair()
    const commands = await applyOne()
    assert.deepEqual(sliceRoutes(commands), [sharedRoute, 'route replace 10.216.8.0/25 dev rollcall src 10.210.1.1'])
    assert.match(`${commands.find(({ program }) => program === 'wg')?.args}`, /10\.216\.8\.0\/25/)
    one.run(...one.docker.containers.slice(1))
    assert.deepEqual(sliceRoutes(await applyOne()), [sharedRoute])
  })

  it("keeps the route when Traefik's host joins the network", async () => {
    const { applyOne } = await pair()
    const route = { subnet: subnet('10.216.0.128/25'), device: 'rollcall', source: '10.210.1.1' }
    const lines = sliceRoutes(await applyOne([...routesOf(shopRoute), route]))
    assert.deepEqual(
      lines.filter((line) => line.includes('10.216.0.128')),
      [sharedRoute],
    )
  })

  it('has no route that would hide a local network, a host, the network rollcall or another slice', async () => {
    const slices = ['10.216.8.0/25', '10.0.77.0/25', '10.210.3.0/25', '10.216.16.0/25', '10.216.16.0/25']
    const parts = slices.map((slice, at) => ({ id: `${at}`.repeat(12), localId: 'a'.repeat(12), name: 'net', slice }))
    const lists = { nameservers: [], ranges: [], projects: [], routed: [], claims: [], forwarded: [] }
    const other = entry(2, networksMeta({ ...lists, mtu: 1420, parts }))
    const routes = routesOf('10.216.8.0/24 eth1', '10.0.0.0/8 eth0')
    const { commands } = await host([traefik]).apply([other], { routes }, true)
    assert.deepEqual(sliceRoutes(commands), ['route replace 10.216.16.0/25 dev rollcall src 10.210.1.1'])
  })

  it("is open only to Traefik on Traefik's host", async () => {
    const commands = await (await pair()).applyOne()
    assertVerdicts(commands, 'ROLLCALL', [
      ['to a local site', packet(proxy, shop, noLease), 'ACCEPT'],
      ['to a site in a shared network', packet(proxy, remoteShop, noLease), 'ACCEPT'],
      ['to a site in another network', packet(proxy, remoteWiki, noLease), 'ACCEPT'],
      ['a reply', packet(remoteWiki, proxy, reply), 'ACCEPT'],
      ['from a site to Traefik', packet(shop, proxy), 'RETURN'],
      ['to a database', packet(proxy, shopDb), reset],
      ['to a published port', packet(proxy, shopDb, published), 'RETURN'],
      ['from a neighbour to a local site', packet(neighbour, shop), 'DROP'],
      ['from a neighbour to a remote site', packet(neighbour, remoteWiki), 'DROP'],
      ['from one site to another', packet(shop, remoteWiki), 'DROP'],
      ["Traefik's address on another bridge", packet('br-shopdefault0 172.17.0.2', remoteWiki), 'DROP'],
      ['from another Traefik to a third host', packet('rollcall 10.210.3.0', remoteWiki), 'DROP'],
      ['from the network rollcall', packet('rollcall0 10.210.1.3', remoteWiki), 'DROP'],
      ['the address .0 in the network rollcall', packet('rollcall0 10.210.1.0', remoteWiki), 'DROP'],
    ])
    assertVerdicts(commands, 'ROLLCALL-SOURCE', [
      ['to a local site', packet(proxy, shop), 'MASQUERADE'],
      ['to a remote site', packet(proxy, remoteWiki), 'SNAT 10.210.1.0'],
      ['to the network rollcall', packet(proxy, 'rollcall 10.210.2.2'), 'SNAT 10.210.1.2'],
      ['to a published port', packet(proxy, shop, published), 'RETURN'],
    ])
    assertVerdicts(commands, 'ROLLCALL-P-DIRECT', [
      ['from Traefik', packet(proxy, shop), 'ACCEPT'],
      ['from a neighbour', packet(neighbour, shop), 'RETURN'],
    ])
  })

  it("leads only to the running sites on a site's host", async () => {
    const { two, applyTwo } = await pair()
    const commands = await applyTwo()
    assertVerdicts(commands, 'ROLLCALL', [
      ['to a site', packet(remoteProxy, wiki, noLease), 'ACCEPT'],
      ['a reply', packet(wiki, remoteProxy, reply), 'ACCEPT'],
      ['from a site to Traefik', packet(wiki, remoteProxy), 'DROP'],
      ['to a container with traefik.enable=false', packet(remoteProxy, 'br-wikidefault0 10.216.8.3'), reset],
      ["from Traefik's host itself", packet('rollcall 10.210.1.1', wiki), 'DROP'],
      ["Traefik's address outside the tunnel", packet('eth0 10.210.1.0', wiki), 'DROP'],
    ])
    assertVerdicts(commands, 'ROLLCALL-SOURCE', [['to a site', packet(remoteProxy, wiki), 'MASQUERADE']])
    two.run(...two.docker.containers.toSpliced(1, 1))
    assertVerdicts(await applyTwo(), 'ROLLCALL', [['to a stopped site', packet(remoteProxy, wiki), reset]])
  })

  it("is refused while the site's host is silent", async () => {
    const { one, applyOne } = await pair()
    one.world.stages.set('host2', 'silent')
    assertVerdicts(await applyOne(), 'ROLLCALL', [['to the site', packet(proxy, remoteWiki), reset]])
  })
})
