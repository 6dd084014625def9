import assert from 'node:assert/strict'
import { chainsOf, type Packet, packet, verdict } from '../../../test/chain-verdicts.ts'
import { emptyKernel, entry, routesOf, settings, subnet } from '../../../test/network-host.ts'
import { projectRules } from '../host-by-host/project-rules.ts'
import type { HostEntry } from '../host-entries.ts'
import { type DesiredNetwork, networkPlan } from '../network-plan.ts'
import { mergedRules } from './chain.ts'
import { memberRules } from './member-rules.ts'

const inside = (number: number, endpoint?: string): HostEntry => ({ ...entry(number), tunnel: { endpoint } })
const laptop = { Name: 'laptop', PublicKey: 'laptop-key', Address: '10.210.0.7', Host: 'host4' }

/** host4 is a relay with a device. host3 is down. */
const desired: DesiredNetwork = {
  ...{ ...settings, own: inside(4, '198.51.100.7:51820'), others: [inside(2), inside(3)], devices: [laptop] },
  ...{ dockerBridges: ['br-0123456789ab', 'br-named', 'docker0', 'proxy0', 'rollcall0'], moved: new Set<string>() },
  ...{ guarded: [subnet('10.210.0.0/15')], downHosts: new Set(['host3']) },
  containers: {
    ...{ ingresses: [], blocks: new Map() },
    rules: mergedRules([projectRules([], []), memberRules([], subnet('10.210.4.0/24'), [])]),
  },
}
const kernel = {
  ...emptyKernel,
  routes: routesOf('192.168.1.0/24 br-lan', '172.25.0.0/16 br-named', '172.17.0.0/16 docker0'),
}
const chainsFor = (changes: Partial<DesiredNetwork>) => chainsOf(networkPlan({ ...desired, ...changes }, kernel))

const [agent, member, device] = ['br-0123456789ab 172.18.0.2', 'rollcall0 10.210.4.2', 'rollcall 10.210.0.7']
const [self, peer, remoteMember] = ['none 10.210.4.1', 'rollcall 10.210.2.1', 'rollcall 10.210.2.9']
const udp = (port: number) => ({ '-p': 'udp', '--dport': `${port}` })
const published = (address = '10.210.4.1') => ({ '--ctstate': 'NEW,DNAT', '--ctorigdst': address })
const reply = (address: string) => ({ '--ctstate': 'ESTABLISHED', '--ctdir': 'REPLY', '--ctorigdst': address })
const outsiders = ['eth0', 'enp3s0', 'br0', 'br-lan', 'tailscale0', 'wg0'].map((name) => `${name} 192.168.1.9`)
const insiders = ['lo', 'docker0', 'proxy0', 'br-named', 'br-ba9876543210', 'rollcall0'].map(
  (name) => `${name} 172.17.0.9`,
)

type Case = [title: string, packet: Packet, verdict: string]

/** RETURN leaves the packet to Docker's rules, or to the host's firewall. */
const cases: Record<string, Case[]> = {
  ROLLCALL: [
    ["a container to another host's tunnel address", packet(agent, peer), 'RETURN'],
    ['a container to a host in the second half of the range', packet(agent, 'rollcall 10.211.200.1'), 'RETURN'],
    ['gossip to a host that is down', packet(agent, 'rollcall 10.210.3.1', udp(8301)), 'RETURN'],
    ["a container to another host's container", packet(agent, remoteMember), 'DROP'],
    ['a container to an address that ends like a tunnel address', packet(agent, 'rollcall 10.210.2.129'), 'DROP'],
    ['a container to a project', packet(agent, 'rollcall 10.212.4.1', { '--rcheck': false }), 'DROP'],
    ...[agent, member, device].flatMap((from) =>
      [52000, 52511, 8656].map((port): Case => [`${from} to the port ${port}`, packet(from, peer, udp(port)), 'DROP']),
    ),
    ['a reply to an ephemeral port', packet(agent, peer, { ...udp(52003), ...reply('10.210.4.1') }), 'RETURN'],
    ['another host to a published port', packet(peer, agent, published()), 'RETURN'],
    ["a published port's reply to a container", packet(agent, remoteMember, reply('10.210.4.1')), 'ACCEPT'],
    ['another host through this host', packet(peer, 'rollcall 10.210.5.1'), 'DROP'],
    [
      'a relayed packet',
      packet(peer, 'rollcall 10.210.3.1', { ...udp(51820), ...published(), '--ctorigdstport': '52003' }),
      'ACCEPT',
    ],
    ...outsiders.flatMap((from): Case[] => [
      [`${from} to a port that is published at the tunnel address`, packet(from, agent, published()), 'DROP'],
      [`${from} to another host`, packet(from, peer), 'DROP'],
      [
        `${from} to a port that is published at a real address`,
        packet(from, agent, published('192.168.1.2')),
        'RETURN',
      ],
    ]),
    ['a device to a published port', packet(device, agent, published()), 'ACCEPT'],
    ['a device to a member', packet(device, member), 'ACCEPT'],
    ['a device to a remote member', packet(device, remoteMember), 'ACCEPT'],
    ['a device to another host', packet(device, peer), 'ACCEPT'],
    ...[agent, 'eth0 192.168.1.9', 'rollcall 10.212.4.1', 'rollcall 10.216.0.130', 'rollcall 10.210.0.8'].map(
      (to): Case => [`a device to ${to}`, packet(device, to), 'DROP'],
    ),
    ["a device to a port at the host's real address", packet(device, member, published('192.168.1.2')), 'DROP'],
    ...[agent, member, peer].flatMap((from): Case[] => [
      [`${from} to a device`, packet(from, device), 'DROP'],
      [`a reply from ${from} to a device`, packet(from, device, reply('10.210.2.1')), 'ACCEPT'],
    ]),
  ],
  'ROLLCALL-P-INPUT': [
    ...outsiders.flatMap((from): Case[] => [
      [`${from} to the tunnel address`, packet(from, self), 'DROP'],
      [`${from} to a real address`, packet(from, 'none 192.168.1.2'), 'RETURN'],
      [`a reply from ${from}`, packet(from, self, reply('192.168.1.9')), 'RETURN'],
    ]),
    ...[...insiders, peer, device].flatMap((from): Case[] => [
      [`${from} to the agent`, packet(from, self, { '--dport': '8500' }), 'ACCEPT'],
      [`${from} to a database of the host`, packet(from, self, { '--dport': '5432' }), 'RETURN'],
    ]),
    ['Raft', packet(peer, self, { '--dport': '8300' }), 'ACCEPT'],
    ['gossip', packet(peer, self, udp(8301)), 'ACCEPT'],
    ['a ping', packet(peer, self, { '-p': 'icmp' }), 'ACCEPT'],
    ["the agent's port at a real address", packet(agent, 'none 192.168.1.2', { '--dport': '8500' }), 'RETURN'],
    ['the probe', packet(peer, self, udp(33434)), 'ACCEPT'],
    ['an unused relay port', packet(peer, self, udp(52009)), 'DROP'],
    ["a device's DNS query", packet(device, 'none 172.17.0.1', { ...udp(8654), ...published() }), 'ACCEPT'],
    ["a device to the host's real address", packet(device, 'none 192.168.1.2'), 'DROP'],
    ["a device to the hosts' listener", packet(device, self, udp(8656)), 'DROP'],
  ],
  'ROLLCALL-P-GUARD': [
    ['this host to a device', packet(self, device), 'DROP'],
    ["this host's reply to a device", packet(self, device, reply('10.210.4.1')), 'RETURN'],
  ],
  'ROLLCALL-SOURCE': [member, remoteMember].map((to) => [`a device to ${to}`, packet(device, to), 'SNAT 10.210.4.1']),
  'ROLLCALL-NAMES': [
    ["a device's UDP query", packet(device, self, udp(53)), 'DNAT 172.17.0.1:8654'],
    ["a device's TCP query", packet(device, self, { '--dport': '53' }), 'DNAT 172.17.0.1:8654'],
    ["a device's query to a container", packet(device, member, udp(53)), 'RETURN'],
    ["a query from the outside with a device's address", packet('eth0 10.210.0.7', self, udp(53)), 'RETURN'],
  ],
}

describe('the iptables rules of the tunnel and of devices', () => {
  for (const [chain, rows] of Object.entries(cases)) {
    it(`${chain} gives the expected verdicts`, () => {
      const chains = chainsFor({})
      assert.deepEqual(
        rows.map(([title, packet]) => `${title}: ${verdict(chains, chain, packet)}`),
        rows.map(([title, , expected]) => `${title}: ${expected}`),
      )
    })
  }

  it("close the agent's addresses on Docker's bridges to a neighbour, but not a DNS address on the LAN", () => {
    const fromNeighbour = (chain: string, to: string, changes: Partial<DesiredNetwork> = {}, more = {}) =>
      verdict(chainsFor({ guests: ['172.18.0.2'], ...changes }), chain, packet('eth0 192.168.1.9', to, more))
    assert.deepEqual(
      [
        fromNeighbour('ROLLCALL', agent),
        fromNeighbour('ROLLCALL', agent, {}, published('172.17.0.1')),
        fromNeighbour('ROLLCALL-P-INPUT', 'none 172.17.0.1'),
        fromNeighbour('ROLLCALL', agent, { dns: '192.168.1.2:8654' }, published('192.168.1.2')),
        fromNeighbour('ROLLCALL', agent, { own: entry(4) }),
      ],
      ['DROP', 'DROP', 'DROP', 'RETURN', 'RETURN'],
    )
  })

  it('are absent without the tunnel and without devices', () => {
    const chains = chainsFor({ own: entry(4), others: [entry(2)], devices: [] })
    assert.equal(chains.has('ROLLCALL-P-INPUT'), false)
    assert.equal(verdict(chains, 'ROLLCALL', packet(agent, peer)), 'DROP')
  })

  it("let a host outside the tunnel reach a peer inside, and leave its programs to the host's firewall", () => {
    const chains = chainsFor({ own: entry(4), devices: [] })
    assert.equal(verdict(chains, 'ROLLCALL', packet(agent, peer)), 'RETURN')
    const input = [udp(33434), {}].map((more) => verdict(chains, 'ROLLCALL-P-INPUT', packet(peer, self, more)))
    assert.deepEqual(input, ['ACCEPT', 'RETURN'])
  })

  it('serve a device in a cluster without the tunnel', () => {
    const chains = chainsFor({ own: entry(4), others: [entry(2)] })
    assert.equal(verdict(chains, 'ROLLCALL-P-INPUT', packet(device, self, { '--dport': '8500' })), 'ACCEPT')
    assert.equal(verdict(chains, 'ROLLCALL', packet(device, remoteMember)), 'ACCEPT')
  })
})

describe('the WireGuard peers of a host inside the tunnel', () => {
  const peerOf = (publicKey: string, range: string, endpoint?: string) => ({
    ...{ publicKey, subnets: [range], endpoint, handshakeAt: 0, received: 0, sent: 0, keepalive: true },
  })
  function changes(wanted: Partial<DesiredNetwork>, ...peers: ReturnType<typeof peerOf>[]): string[] {
    const tunnel = { ...emptyKernel.tunnel, publicKey: settings.publicKey, port: settings.port, peers }
    return networkPlan({ ...desired, others: [], devices: [], now: 5000, ...wanted }, { ...emptyKernel, tunnel })
      .filter(({ program }) => program === 'wg' || program === 'conntrack')
      .map(({ args, input }) => (input ?? args.slice(2)).join(' '))
  }

  it('get their endpoint only when they are created, and none behind NAT', () => {
    const others = [inside(2, '203.0.113.9:4500')]
    const rest = 'persistent-keepalive 25 allowed-ips 10.210.2.0/24'
    assert.deepEqual(changes({ others }), [`peer key2 endpoint 203.0.113.9:4500 ${rest}`])
    assert.deepEqual(changes({ others }, peerOf('key2', '10.210.2.0/24', '192.168.1.5:51820')), [])
    assert.deepEqual(changes({ others: [inside(2)] }), [`peer key2 ${rest}`])
  })

  it('keep only the tunnel address of a host without a catalog entry, such as an abandoned host', () => {
    const others = [{ ...inside(2), isUnregistered: true }]
    assert.deepEqual(changes({ others }, peerOf('key2', '10.210.2.0/24')), ['peer key2 allowed-ips 10.210.2.1/32'])
  })

  it('include a device, whose connections end when it is removed', () => {
    const existing = peerOf('laptop-key', '10.210.0.7/32')
    assert.deepEqual(changes({ devices: [laptop] }), ['peer laptop-key allowed-ips 10.210.0.7/32'])
    assert.deepEqual(changes({ devices: [laptop] }, existing), [])
    assert.deepEqual(changes({}, existing), ['peer laptop-key remove', '-D --orig-src 10.210.0.7'])
  })
})
