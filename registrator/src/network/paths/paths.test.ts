/** The pure parts around the state machine: candidates, LAN addresses, the relay's rules, route MTUs and the health check. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { emptyKernel, entry, settings, subnet } from '../../../test/network-host.ts'
import type { HostEntry } from '../host-entries.ts'
import { type KernelState, readRoutes } from '../kernel-state.ts'
import { type DesiredNetwork, networkPlan } from '../network-plan.ts'
import { peerReachability } from '../peer-reachability.ts'
import type { SpanningPlan } from '../spanning/spanning-plan.ts'
import { candidatesFor, hasPaths, pathOf } from './candidates.ts'
import { addressesOnLinks, lanAsMeta, linksOf, readArpTable } from './lan.ts'
import type { PathStatus } from './path-status.ts'
import { relayedMtu, relayPortOf } from './relay.ts'
import { relayRules, staleRelayPlan } from './relay-rules.ts'

const inTunnel = (host: string, number: number, endpoint?: string, lan = ''): HostEntry => ({
  ...entry(number, { lan }),
  ...{ host, tunnel: { endpoint } },
})
const mac = '02:00:00:00:00:0b'
const [cloud, vps] = [inTunnel('cloud', 9, '[2001:db8::30]:4500'), inTunnel('vps', 5, '203.0.113.10:51820')]
const nas = inTunnel('nas', 2)
const mini = { ...inTunnel('mini', 4, undefined, `10.9.9.9=${mac} 192.168.1.11=${mac}`), port: 21820 }
const outside = entry(7)
const address = (cidr: string, ownMac = '02:00:00:00:00:0a') => ({
  address: cidr.split('/')[0] ?? '',
  cidr,
  mac: ownMac,
})
const links = linksOf({ eth0: [address('192.168.1.10/24')] })

describe('the endpoints of a peer', () => {
  const topology = { own: nas, others: [cloud, outside, mini, vps], links }
  const usual = { isNeighbour: () => true, isSilent: () => false }

  it('are the LAN, then the relays inside the tunnel, if both hosts are behind NAT', () => {
    const endpoints = candidatesFor(mini, topology, usual)
    assert.deepEqual(endpoints, ['192.168.1.11:21820', '10.210.5.1:52004', '10.210.9.1:52004'])
    assert.deepEqual(
      [...endpoints, '203.0.113.21:1024', '[2001:db8::30]:4500'].map((each) => pathOf(each, mini, topology)),
      [
        { kind: 'lan', address: '192.168.1.11' },
        { kind: 'relay', relay: 'vps' },
        { kind: 'relay', relay: 'cloud' },
        { kind: 'direct', address: '203.0.113.21' },
        { kind: 'direct', address: '2001:db8::30' },
      ],
    )
  })

  it('omit an address that another machine has on this LAN, and a silent relay', () => {
    const found = candidatesFor(mini, topology, { isNeighbour: () => false, isSilent: (host) => host === vps })
    assert.deepEqual(found, ['10.210.9.1:52004'])
  })

  it('have no relay if either host has a public endpoint', () => {
    assert.deepEqual(candidatesFor(cloud, topology, usual), ['[2001:db8::30]:4500'])
    assert.deepEqual(candidatesFor(outside, topology, usual), ['10.0.77.7:51820'])
    assert.deepEqual(candidatesFor(nas, { own: vps, others: [cloud, nas], links: [] }, usual), [])
  })

  it('have a public endpoint on the same link only once, as a direct path', () => {
    const peer = inTunnel('peer', 3, '192.168.1.11:51820', `192.168.1.11=${mac}`)
    assert.deepEqual(candidatesFor(peer, topology, usual), ['192.168.1.11:51820'])
    assert.equal(pathOf('192.168.1.11:51820', peer, topology).kind, 'direct')
  })

  it('are not chosen between two hosts outside the tunnel', () => {
    assert.deepEqual([hasPaths(outside, entry(8)), hasPaths(outside, nas), hasPaths(nas, outside)], [false, true, true])
  })
})

describe('the LAN addresses of a host', () => {
  it("omit Docker's bridges, VPNs, loopback, IPv6 and link-local addresses", () => {
    const found = linksOf({
      lo: [address('127.0.0.1/8', '00:00:00:00:00:00')],
      'br-lan': [address('192.168.7.2/23'), address('fd00::2/64'), address('169.254.3.3/16')],
      'br-0123456789ab': [address('172.18.0.1/16')],
      docker0: [address('172.17.0.1/16')],
      rollcall0: [address('10.210.2.1/24')],
      tailscale0: [address('100.64.0.2/10', '00:00:00:00:00:00')],
    })
    assert.deepEqual(lanAsMeta(found), { lan: '192.168.7.2=02:00:00:00:00:0a' })
  })

  it('fit into one value of Meta', () => {
    const many = linksOf({ eth0: Array.from({ length: 50 }, (_, at) => address(`192.168.100.${at + 100}/24`)) })
    assert.ok((lanAsMeta(many).lan ?? assert.fail()).length <= 512)
    assert.deepEqual(lanAsMeta([]), {})
  })

  it("are ignored if they are malformed, on another network, or this host's", () => {
    const lan = `192.168.1.0/24=${mac} --help 192.168.2.11=${mac} 192.168.1.10=${mac} 192.168.1.12=${mac}`
    assert.deepEqual(addressesOnLinks({ lan }, links), [{ address: '192.168.1.12', mac }])
  })

  it('are compared only with resolved ARP entries', () => {
    const table = `IP address       HW type     Flags       HW address            Mask     Device
192.168.1.11     0x1         0x2         ${mac}     *        eth0
192.168.1.12     0x1         0x0         ${mac}     *        eth0\n`
    assert.deepEqual(readArpTable(table), [{ address: '192.168.1.11', mac }])
  })
})

describe('the rules of a relay', () => {
  const saved = (others: HostEntry[]) =>
    relayRules(vps, others).chains.flatMap(({ name, rules }) => rules.map((rule) => `-A ${name} ${rule}`))
  const flushedPorts = (before: HostEntry[], after: HostEntry[]) => [
    ...new Set(
      staleRelayPlan(vps, after, saved(before)).flatMap(({ input = [] }) => input.map((line) => line.slice(-5))),
    ),
  ]

  it('exist only on a reachable host inside the tunnel', () => {
    for (const own of [outside, inTunnel('pi', 3)])
      assert.deepEqual(Object.values(relayRules(own, [nas, mini])).flat(), [])
  })

  it('name only the hosts behind NAT, in the same order for any table', () => {
    assert.deepEqual(saved([cloud, mini, outside, nas]), saved([nas, mini]))
    matchSnapshot(relayRules(vps, [nas, mini]))
  })

  it('have a port for the last subnet', () => {
    assert.equal(relayPortOf({ subnet: subnet('10.211.255.0/24') }), 52511)
  })

  it('flush the flows of the hosts whose rules change, and no others', () => {
    const pi = inTunnel('pi', 3)
    assert.deepEqual(flushedPorts([nas, mini], [mini, nas]), [])
    assert.deepEqual(flushedPorts([nas], [nas, mini]), ['52002', '52004'])
    assert.deepEqual(flushedPorts([nas, mini], [nas, { ...mini, port: 51820 }]), ['52004'])
    assert.deepEqual(flushedPorts([nas, mini, pi], [nas, mini]), ['52003'])
  })
})

describe('the routes to a host that may be relayed', () => {
  const remotes = [
    { host: 'mini', slice: subnet('10.216.0.128/25') },
    { host: 'vps', slice: subnet('10.216.1.0/25') },
  ]
  function lines(own: HostEntry, pattern: RegExp, kernel: Partial<KernelState> = {}): string[] {
    const network = {
      subnet: subnet('10.216.0.0/21'),
      slice: subnet('10.216.0.0/25'),
      bridge: 'br-a',
      remotes,
      removed: [],
    }
    const containers: DesiredNetwork['containers'] = {
      rules: { chains: [], forward: [], source: [], destination: [], senders: [] },
      ingresses: [],
      blocks: new Map([['mini', subnet('10.212.8.0/23')]]),
      spanning: { networks: [{ ...network, forwards: [] }] } as unknown as SpanningPlan,
    }
    const desired = { ...settings, own, others: [vps, mini], mtu: 1340, guarded: [], moved: new Set<string>() }
    const state = { ...emptyKernel, ...kernel, tunnel: emptyKernel.tunnel }
    const commands = networkPlan({ ...desired, containers, dockerBridges: ['docker0'] }, state)
    return commands.flatMap(({ input = [] }) => input).filter((line) => pattern.test(line))
  }

  it('have a lower MTU for its subnet, its block and its slices', () => {
    assert.deepEqual(lines(nas, /^route .* mtu/), [
      'route add 10.210.4.0/24 dev rollcall mtu 1280',
      'route add 10.212.8.0/23 dev rollcall mtu 1280',
      'route replace 10.216.0.128/25 dev rollcall src 10.216.0.1 mtu 1280',
    ])
    for (const own of [cloud, outside]) assert.deepEqual(lines(own, /^route .* mtu/), [])
  })

  it('change only when one of the hosts gets or loses its public endpoint', () => {
    const metrics = [{ mtu: 1280 }]
    const shown = [{ dst: '10.210.4.0/24' }, { dst: '10.216.0.128/25', prefsrc: '10.216.0.1' }]
    const routes = readRoutes(JSON.stringify(shown.map((each) => ({ ...each, dev: 'rollcall', metrics }))))
    const ofMini = /^route .*(10\.210\.4\.0|10\.216\.0\.128)/
    assert.deepEqual(lines(nas, ofMini, { routes }), [])
    assert.deepEqual(lines(cloud, ofMini, { routes }), [
      'route replace 10.210.4.0/24 dev rollcall',
      'route replace 10.216.0.128/25 dev rollcall src 10.216.0.1',
    ])
  })

  it("let the host fragment the datagrams of each of Docker's bridges", () => {
    const bridges = ['docker0', 'vmbr0'].map((name) => ({ name, mac, portsWithoutHairpin: [] }))
    const [rule, ...rest] = lines(nas, /ip length/, { bridges })
    assertMentions(rule, 'docker0', 'ip length > 1280')
    assert.deepEqual(rest, [])
  })

  it("leave room for WireGuard's padding", () => {
    assert.deepEqual([1340, 1412, 1420].map(relayedMtu), [1280, 1344, 1360])
  })
})

describe('the health check of a peer inside the tunnel', () => {
  const down = { kind: 'down', address: '' } as const
  const viaVps = { mayBeRelayed: true, relays: [{ host: 'vps', isSilent: false }] }
  function check(peer: HostEntry, status: Partial<PathStatus>, largest?: number, handshakeAt = 990) {
    const { publicKey } = peer
    const traffic = { received: 1e6, sent: 2e6, keepalive: true, subnets: [] }
    return peerReachability({
      others: [peer],
      peers: [{ publicKey, endpoint: '10.210.5.1:52004', handshakeAt, ...traffic }],
      paths: new Map([[peer.host, { path: undefined, mayBeRelayed: false, relays: [], ...status }]]),
      largest: new Map(largest === undefined ? [] : [[peer.host, largest]]),
      ...{ foreign: [], alive: new Set([peer.host]), mtu: 1340, before: undefined, now: 1000, timeText: String },
    })
  }

  it('passes with a working relay, also on a shared LAN, and while the path changes', () => {
    const path = { kind: 'relay', relay: 'vps' } as const
    const results = [
      check(mini, { ...viaVps, path }, 1280),
      check(mini, { ...viaVps, path: { ...path, isOnLan: true } }, 1280),
      check(mini, { ...viaVps, path }, undefined, 0),
    ]
    for (const { status } of results) assert.equal(status, 'passing')
    assertMentions(results[1]?.output, 'ufw allow 21820/udp')
    matchSnapshot(results.map(({ output, notes }) => [output, notes]))
  })

  it('changes its notes when a peer has connected, so that the catalog gets the new output at once', () => {
    const status = { ...viaVps, path: { kind: 'relay', relay: 'vps' } } as const
    assert.notEqual(check(mini, status, undefined, 0).notes, check(mini, status, 1280).notes)
  })

  it('says why a path is down, although the last handshake is recent', () => {
    const results = [
      check(mini, { path: { kind: 'down', address: '203.0.113.21' } }),
      check(mini, { path: down }),
      check(cloud, { path: down }),
      check(mini, { ...viaVps, path: down }),
      check(mini, { mayBeRelayed: true, relays: [{ host: 'vps', isSilent: true }], path: down }),
    ]
    for (const { status } of results) assert.equal(status, 'warning')
    matchSnapshot(results.map(({ output }) => output))
  })

  it("adds the relay's overhead to the MTU that it advises", () => {
    const { output } = check(mini, { ...viaVps, path: { kind: 'relay', relay: 'vps' } }, 1200)
    assertMentions(output, 'NETWORK_MTU=1260')
  })
})
