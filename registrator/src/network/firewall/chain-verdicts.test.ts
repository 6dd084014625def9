/** What each iptables chain of the network does with a packet. Each chain is tested alone, so that no other chain hides a gap. */
import assert from 'node:assert/strict'
import type { ProjectContainer } from 'registry/projects'
import { overlaps, parseSubnet, type Subnet } from '../../subnet.ts'
import { readTunnel } from '../kernel-state.ts'
import { networkPlan } from '../network-plan.ts'
import { projectRules } from './project-rules.ts'

/** The keys are the options of iptables that match the values. `--rcheck` is the lease of the running network program. */
type Packet = Record<'-s' | '-d' | '-i' | '-o' | '-p' | '--dport' | '--ctstate', string> & { '--rcheck': boolean }

const subnet = (text: string): Subnet => parseSubnet(text) ?? assert.fail(text)

const container = (host: string, project: string, address: string): ProjectContainer => ({
  ...{ host, project, name: `${project}-${host}`, isRunning: true, address, nameFault: undefined },
  networks: [{ name: `${project}_default`, aliases: [], isInternal: false }],
})

/** The rules of a host with two projects, by chain. The container of `blog` is also in a network that projects share. */
function plannedChains(): Map<string, string[]> {
  const shared = { bridge: 'br-proxy', address: '172.30.0.9', isOwn: false }
  const local = [
    {
      ...container('host1', 'blog', '10.212.2.1'),
      attachments: [shared, { bridge: 'br-blog', address: '172.20.0.2', isOwn: true }],
    },
    {
      ...container('host1', 'forum', '10.212.2.2'),
      attachments: [{ bridge: 'br-forum', address: '172.21.0.2', isOwn: true }],
    },
  ]
  const remote = [container('host2', 'blog', '10.212.4.1'), container('host2', 'forum', '10.212.4.2')]
  const listener = { address: '172.17.0.1', udp: 1001, tcp: 1002, servers: ['172.17.0.1'] }
  const projects = { ...projectRules(local, remote, ['br-blog', 'br-forum'], listener), blocks: new Map() }
  const desired = {
    ...{ subnet: subnet('10.210.1.0/24'), port: 51820, mtu: 1420, privateKeyFile: '', publicKey: '', projects },
    ...{ dns: '172.17.0.1:8654', guests: ['172.18.0.2'], needsMasquerade: true },
    ...{ others: [], moved: new Set<string>(), now: 0 },
  }
  const tunnel = readTunnel('[{"mtu":1420,"flags":["UP"]}]', '\t\t1\toff')
  const commands = networkPlan(desired, { tunnel, routes: [], rules: { filter: [], nat: [] } })
  const lines = commands.find(({ program }) => program === 'iptables-restore')?.input ?? []
  const rulesOf = (chain: string) => lines.filter((line) => line.startsWith(`-A ${chain} `))
  return new Map(lines.flatMap((line) => /^:(\S+)/.exec(line)?.[1] ?? []).map((chain) => [chain, rulesOf(chain)]))
}

function matches(conditions: string, packet: Packet): boolean {
  return [...conditions.matchAll(/(! )?(-\S+)(?: ([^-!\s]\S*))?/g)].every(([, not, option = '', value = '']) => {
    if (['-A', '-m', '--seconds', '--name', '--mask', '--rsource'].includes(option)) return true
    const actual = packet[option as keyof Packet] ?? assert.fail(`unknown option ${option} in ${conditions}`)
    if (typeof actual === 'boolean') return actual
    const isAddress = option === '-s' || option === '-d'
    return (isAddress ? overlaps(subnet(value), subnet(actual)) : value.split(',').includes(actual)) === !not
  })
}

/** The target and its argument, or RETURN if the packet leaves the chain undecided. */
function verdict(chains: Map<string, string[]>, chain: string, packet: Packet): string {
  for (const rule of chains.get(chain) ?? assert.fail(`no chain ${chain}`)) {
    const [conditions = '', target = ''] = rule.split(' -j ')
    if (!matches(conditions, packet)) continue
    const result = chains.has(target) ? verdict(chains, target, packet) : target.replace(/ --to-\w+/, '')
    if (result !== 'RETURN') return result
  }
  return 'RETURN'
}

/** The first packet of a TCP connection. Source and destination are an interface and an address. */
function packet(from: string, to: string, more: Partial<Packet> = {}): Packet {
  const [[input = '', source = ''], [output = '', destination = '']] = [from.split(' '), to.split(' ')] as const
  const usual = { '-p': 'tcp', '--dport': '80', '--ctstate': 'NEW', '--rcheck': true }
  return { '-i': input, '-s': source, '-o': output, '-d': destination, ...usual, ...more }
}

const [blog, sharedBlog, forum] = ['br-blog 172.20.0.2', 'br-proxy 172.30.0.9', 'br-forum 172.21.0.2']
const [remoteBlog, remoteForum] = ['rollcall 10.212.4.1', 'rollcall 10.212.4.2']
const [member, remoteMember, guest] = ['rollcall0 10.210.1.2', 'rollcall 10.210.2.2', 'br-agent 172.18.0.2']
const [stranger, outside, registry] = ['docker0 172.17.0.5', 'eth0 192.0.2.1', 'docker0 172.17.0.1']
const established = { '--ctstate': 'ESTABLISHED' }
const noLease = { '--rcheck': false }
const [udpQuery, tcpQuery] = [{ '-p': 'udp', '--dport': '53' }, { '--dport': '53' }]

type Case = [title: string, packet: Packet, verdict: string]

/** Both directions of the tunnel have the same cases. */
const tunnelCases = (between: (local: string, remote: string, more?: Partial<Packet>) => Packet): Case[] => [
  ['blog and its own project', between(blog, remoteBlog), 'ACCEPT'],
  ['forum and its own project', between(forum, remoteForum), 'ACCEPT'],
  ['blog and another project', between(blog, remoteForum), 'DROP'],
  ['forum and another project', between(forum, remoteBlog), 'DROP'],
  ['a container of no project', between(stranger, remoteBlog), 'DROP'],
  ["blog's address on another bridge", between('br-forum 172.20.0.2', remoteBlog), 'DROP'],
  ["another address on blog's bridge", between('br-blog 172.20.0.3', remoteBlog), 'DROP'],
  ['a shared network', between(sharedBlog, remoteBlog), 'ACCEPT'],
  ['a shared network without the lease', between(sharedBlog, remoteBlog, noLease), 'DROP'],
  ["the project's network without the lease", between(blog, remoteBlog, noLease), 'ACCEPT'],
  ['an open TCP connection', between(stranger, remoteBlog, established), 'ACCEPT'],
  ['a datagram of an earlier exchange', between(stranger, remoteBlog, { ...established, '-p': 'udp' }), 'DROP'],
  ['an ICMP error of a connection', between(stranger, remoteBlog, { '-p': 'icmp', '--ctstate': 'RELATED' }), 'ACCEPT'],
]

const neighbourCases = (local: string, neighbour: string, other: string): Case[] => [
  ['to a neighbour', packet(local, neighbour), 'ACCEPT'],
  ['from a neighbour', packet(neighbour, local), 'ACCEPT'],
  ['to another project', packet(local, other), 'RETURN'],
  ['from another project', packet(other, local), 'RETURN'],
  ["a neighbour's address outside the tunnel", packet(neighbour.replace('rollcall', 'eth0'), local), 'RETURN'],
]

const cases: Record<string, Case[]> = {
  ROLLCALL: [
    ['to a project', packet(blog, remoteBlog), 'ACCEPT'],
    ['from a project', packet(remoteBlog, blog), 'ACCEPT'],
    ['from the private network to a project', packet(member, remoteBlog), 'DROP'],
    ['from a project to the private network', packet(remoteBlog, member), 'DROP'],
    ['from the tunnel to an unused project address', packet(remoteMember, 'eth0 10.212.2.9'), 'DROP'],
    ['from another host', packet(remoteMember, member), 'ACCEPT'],
    ['to another host', packet(member, remoteMember), 'ACCEPT'],
    ['from a guest', packet(guest, member), 'ACCEPT'],
    ['a reply to a guest', packet(member, guest, established), 'ACCEPT'],
    ['a new connection to a guest', packet(member, guest), 'RETURN'],
    ['from another network into the tunnel', packet(stranger, remoteMember), 'DROP'],
    ['from the outside', packet(outside, member), 'DROP'],
    ['through a published port', packet(outside, member, { '--ctstate': 'DNAT' }), 'RETURN'],
    ['a reply from the outside', packet(outside, member, established), 'RETURN'],
    ['within the bridge', packet(member, 'rollcall0 10.210.1.3'), 'RETURN'],
    ['unrelated traffic', packet(stranger, outside), 'RETURN'],
  ],
  'ROLLCALL-SOURCE': [
    ['to a project', packet(blog, remoteBlog), 'SNAT 10.212.2.1'],
    ['from a project', packet(remoteBlog, blog), 'MASQUERADE'],
    ['to another host', packet(member, remoteMember), 'ACCEPT'],
    ['to the outside', packet(member, outside), 'MASQUERADE'],
    ['from a project to the outside', packet(blog, outside), 'RETURN'],
  ],
  'ROLLCALL-NAMES': [
    ['from a project', packet(remoteBlog, 'none 10.212.2.1'), 'DNAT 172.20.0.2'],
    ['to a project address from the outside', packet(outside, 'none 10.212.2.1'), 'RETURN'],
    ['a query of a project', packet(blog, registry, udpQuery), 'DNAT 172.17.0.1:1001'],
    ['a UDP query of the private network', packet(member, outside, udpQuery), 'DNAT 172.17.0.1:8654'],
    ['a TCP query of the private network', packet(member, outside, tcpQuery), 'DNAT 172.17.0.1:8654'],
    ['a query of another network', packet(stranger, registry, udpQuery), 'RETURN'],
    ['another port', packet(member, outside), 'RETURN'],
  ],
  'ROLLCALL-P-OUT': tunnelCases(packet),
  'ROLLCALL-P-IN': tunnelCases((local, remote, more) => packet(remote, local, more)),
  'ROLLCALL-P-1': neighbourCases(blog, remoteBlog, remoteForum),
  'ROLLCALL-P-2': neighbourCases(forum, remoteForum, remoteBlog),
  'ROLLCALL-P-SOURCE': [
    ['from blog', packet(blog, remoteBlog), 'SNAT 10.212.2.1'],
    ['from blog in the shared network', packet(sharedBlog, remoteBlog), 'SNAT 10.212.2.1'],
    ['from forum', packet(forum, remoteForum), 'SNAT 10.212.2.2'],
    ['to a container whose default route is in another network', packet(remoteBlog, blog), 'MASQUERADE'],
    ['to a container with one network', packet(remoteForum, forum), 'RETURN'],
  ],
  'ROLLCALL-P-TARGET': [
    ['to blog', packet(remoteBlog, 'none 10.212.2.1'), 'DNAT 172.20.0.2'],
    ['to forum', packet(remoteForum, 'none 10.212.2.2'), 'DNAT 172.21.0.2'],
    ['to an unused address', packet(remoteBlog, 'none 10.212.2.9'), 'RETURN'],
  ],
  'ROLLCALL-P-NAMES': [
    ['a UDP query', packet(blog, registry, udpQuery), 'DNAT 172.17.0.1:1001'],
    ['a TCP query', packet(blog, registry, tcpQuery), 'DNAT 172.17.0.1:1002'],
    ['a query without the lease', packet(blog, registry, { ...udpQuery, ...noLease }), 'RETURN'],
    ['a query to another server', packet(blog, outside, udpQuery), 'RETURN'],
    ['another port', packet(blog, registry), 'RETURN'],
  ],
  'ROLLCALL-P-ASKERS': [
    ["a new container on blog's bridge", packet('br-blog 172.20.0.3', registry), 'DNAT 172.17.0.1:1002'],
    ['forum', packet(forum, registry), 'DNAT 172.17.0.1:1002'],
    ['blog in the shared network', packet(sharedBlog, registry), 'DNAT 172.17.0.1:1002'],
    ['another container in the shared network', packet('br-proxy 172.30.0.8', registry), 'RETURN'],
  ],
  'ROLLCALL-P-LISTENER': [
    ['UDP', packet(blog, registry, udpQuery), 'DNAT 172.17.0.1:1001'],
    ['TCP', packet(blog, registry, tcpQuery), 'DNAT 172.17.0.1:1002'],
  ],
}

describe('the iptables chains of the network', () => {
  for (const [chain, rows] of Object.entries(cases)) {
    it(`${chain} gives the expected verdicts on its own`, () => {
      const chains = plannedChains()
      assert.deepEqual(
        rows.map(([title, packet]) => `${title}: ${verdict(chains, chain, packet)}`),
        rows.map(([title, , expected]) => `${title}: ${expected}`),
      )
    })
  }

  it('have no rule whose removal the cases of its chain would miss', () => {
    const chains = plannedChains()
    const untested = [...chains].flatMap(([chain, rules]) =>
      rules.filter((_, at) => {
        const without = new Map(chains).set(chain, rules.toSpliced(at, 1))
        return (cases[chain] ?? []).every(([, packet, expected]) => verdict(without, chain, packet) === expected)
      }),
    )
    assert.deepEqual(untested, [])
  })
})
