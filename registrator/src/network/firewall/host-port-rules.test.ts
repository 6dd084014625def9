import assert from 'node:assert/strict'
import { chainsOf, type Packet, packet, verdict } from '../../../test/chain-verdicts.ts'
import { emptyKernel, entry, settings } from '../../../test/network-host.ts'
import { hostPortsOf, type ListedPorts } from '../containers/host-ports.ts'
import { networkPlan } from '../network-plan.ts'
import { mergedRules } from './chain.ts'

const networks = [
  { Id: '0123456789ab', Name: 'blog', Driver: 'bridge', Internal: false },
  { Id: 'ba9876543210', Name: 'closed', Driver: 'bridge', Internal: true },
]
const publishing = (IP: string, ports: number[], Type = 'tcp'): ListedPorts => ({
  State: 'running',
  Ports: ports.map((PublicPort) => ({ IP, PublicPort, Type })),
})
const site: ListedPorts = {
  State: 'running',
  HostConfig: { NetworkMode: 'host' },
  Labels: { 'traefik.http.services.home.loadbalancer.server.port': '8123' },
}
const containers = [
  publishing('0.0.0.0', [6379, 7001, 7000, 7003]),
  publishing('::', [6379]),
  publishing('0.0.0.0', [7002], 'udp'),
  publishing('127.0.0.1', [5432]),
  publishing('10.0.0.5', [3306]),
  site,
  { ...site, State: 'exited', Labels: { 'traefik.http.services.old.loadbalancer.server.port': '8124' } },
]

function chainsBehind(firewall: string[]): Map<string, string[]> {
  const hostPorts = hostPortsOf(containers, networks)
  const desired = {
    ...settings,
    own: entry(1),
    others: [],
    guests: ['172.18.0.2'],
    moved: new Set<string>(),
    guarded: [],
    containers: { ingresses: [], blocks: new Map(), rules: mergedRules([]), hostPorts },
  }
  return chainsOf(networkPlan(desired, { ...emptyKernel, rules: { ...emptyKernel.rules, filter: firewall } }))
}

describe("the rules for containers that connect to their host's ports", () => {
  const container = 'br-0123456789ab 172.20.0.2'
  const toPort = (from: string, port: number, address = '10.0.0.5'): Packet =>
    packet(from, `none ${address}`, { '--dport': `${port}` })
  /** RETURN leaves the packet to the host's firewall. */
  const cases: [title: string, packet: Packet, verdict: string][] = [
    ['a published port', toPort(container, 6379), 'ACCEPT'],
    ['the last port of a published range', toPort(container, 7001), 'ACCEPT'],
    ['a TCP port that is published only for UDP', toPort(container, 7002), 'RETURN'],
    ["a port of the host's own programs", toPort(container, 22), 'RETURN'],
    ['a port that is published on loopback', toPort(container, 5432), 'RETURN'],
    ['a port at its published address', toPort(container, 3306), 'ACCEPT'],
    ['the same port at another address', toPort(container, 3306, '172.17.0.1'), 'RETURN'],
    ["a site in the host's network", toPort(container, 8123), 'ACCEPT'],
    ['the port of a stopped site', toPort(container, 8124), 'RETURN'],
    ["another host's Traefik in the tunnel", toPort('rollcall 10.210.2.1', 8123), 'ACCEPT'],
    ["the agent's check of any port", toPort('br-0123456789ab 172.18.0.2', 22), 'ACCEPT'],
    ["a neighbour with the agent's address", toPort('eth0 172.18.0.2', 22), 'RETURN'],
    ['a neighbour on a bridge of the LAN', toPort('br-lan 192.168.1.9', 8123), 'RETURN'],
    ['a container of an internal network', toPort('br-ba9876543210 172.21.0.2', 6379), 'RETURN'],
  ]
  for (const [title, sent, expected] of cases)
    it(`give ${expected} for ${title}`, () => {
      assert.equal(verdict(chainsBehind(['-A INPUT -j ufw-before-input']), 'ROLLCALL-P-INPUT', sent), expected)
    })

  it('have one rule for a range of ports', () => {
    const range = Array.from({ length: 1000 }, (_, at) => 10_000 + at)
    assert.deepEqual(hostPortsOf([publishing('0.0.0.0', range, 'udp')], []).ranges, [
      { address: undefined, protocol: 'udp', first: 10_000, last: 10_999 },
    ])
  })

  it('are absent on a host without a firewall', () => {
    assert.equal(chainsBehind(['-A INPUT -j ROLLCALL-P-INPUT']).has('ROLLCALL-P-INPUT'), false)
  })
})
