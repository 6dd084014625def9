/** What each iptables chain of the network does with a packet. Each chain is tested alone, so that no other chain hides a gap. */
import assert from 'node:assert/strict'
import type { ProjectContainer } from 'registry/projects'
import { chainsOf, type Packet, packet, verdict } from '../../../test/chain-verdicts.ts'
import { emptyKernel, entry, host, inspected, settings, subnet } from '../../../test/network-host.ts'
import type { NetworkAttachment } from '../containers/local-containers.ts'
import { projectRules } from '../host-by-host/project-rules.ts'
import { networkPlan } from '../network-plan.ts'
import { mergedRules } from './chain.ts'
import { listenerRules } from './listener-rules.ts'
import { memberRules } from './member-rules.ts'

const container = (project: string, address: string, networks = [project]): ProjectContainer => ({
  ...{ host: '', project, name: address, isRunning: true, address, nameFault: undefined },
  networks: networks.map((name) => ({ name, aliases: [], isInternal: false })),
})

const attachment = (network: string, address: string, isDefault: boolean): NetworkAttachment => ({
  ...{ network, bridge: network === 'proxy' ? 'proxy0' : `br-${network}`, address, isDefault },
  isOwn: network !== 'proxy',
})

/**
 * The rules of a host with two projects, by chain. The container of `blog` and a member of `rollcall` have their default route in a
 * network that projects share. 10.210.1.9 has stopped, and host3 is down.
 */
function plannedChains({ servesAll = true, hasDns = true } = {}): Map<string, string[]> {
  const local = [
    {
      ...container('blog', '10.212.2.1'),
      attachments: [attachment('proxy', '172.30.0.9', true), attachment('blog', '172.20.0.2', false)],
    },
    { ...container('forum', '10.212.2.2'), attachments: [attachment('forum', '172.21.0.2', true)] },
  ].map((each) => ({ ...each, startedAt: 0 }))
  const remote = [container('blog', '10.212.4.1'), container('forum', '10.212.4.2'), container('blog', '10.212.6.1')]
  const member = {
    ...{ name: 'traefik', id: '', address: '10.210.1.4', aliases: [], needsTranslation: true },
    attachments: [attachment('proxy', '172.30.0.4', true)],
  }
  const own = subnet('10.210.1.0/24')
  const rules = mergedRules([
    projectRules(local, remote),
    memberRules([member], own, ['10.210.1.9']),
    listenerRules(
      { address: '172.17.0.1', port: 1001, servesAll },
      {
        ...{
          servers: ['172.17.0.1', '10.0.0.53'],
          hasDns,
          subnet: own,
          bridges: ['br-blog', 'br-forum'],
          projects: local,
        },
        clients: [...local, member].flatMap(({ attachments }) => attachments),
      },
    ),
  ])
  const desired = {
    ...{ ...settings, own: entry(1), guests: ['172.18.0.2'], needsMasquerade: true, moved: new Set<string>() },
    ...{ others: [entry(2), entry(3)], downHosts: new Set(['host3']), dns: hasDns ? settings.dns : undefined },
    guarded: ['10.210.0.0/15', '10.212.0.0/14'].map(subnet),
    containers: { ingresses: [], rules, blocks: new Map([['host3', subnet('10.212.6.0/23')]]) },
  }
  return chainsOf(networkPlan(desired, emptyKernel))
}

const [blog, sharedBlog, forum] = ['br-blog 172.20.0.2', 'proxy0 172.30.0.9', 'br-forum 172.21.0.2']
const [remoteBlog, remoteForum] = ['rollcall 10.212.4.1', 'rollcall 10.212.4.2']
const [member, remoteMember, guest] = ['rollcall0 10.210.1.2', 'rollcall 10.210.2.2', 'br-agent 172.18.0.2']
const [stranger, outside, registry] = ['docker0 172.17.0.5', 'eth0 192.0.2.1', 'docker0 172.17.0.1']
const [sharedMember, translatedMember] = ['proxy0 172.30.0.4', 'rollcall0 10.210.1.4']
const hostResolver = 'eth0 10.0.0.53'
const [reset, toListener] = ['REJECT tcp-reset', 'DNAT 172.17.0.1:1001']
const invalid = { '--ctstate': 'INVALID' }
const udpReply = { '-p': 'udp', '--ctstate': 'ESTABLISHED', '--ctdir': 'REPLY' }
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
  ['a reply in a shared network', between(sharedBlog, remoteBlog, udpReply), 'ACCEPT'],
  [
    'a reply in a shared network without the lease',
    between(sharedBlog, remoteBlog, { ...udpReply, ...noLease }),
    'DROP',
  ],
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
    ['from the tunnel to an unused project address', packet(remoteMember, 'rollcall 10.212.2.9', noLease), reset],
    ['to another host outside the tunnel', packet(member, 'eth0 10.210.2.2'), 'DROP'],
    ['to a host that is down', packet(member, 'rollcall 10.210.3.2'), reset],
    ['to a host that was down, without the lease', packet(member, 'rollcall 10.210.3.2', noLease), 'ACCEPT'],
    ['an open connection to a host that is down', packet(member, 'rollcall 10.210.3.2', established), 'ACCEPT'],
    ['to a project on a host that is down', packet(blog, 'rollcall 10.212.6.1'), reset],
    ['to a stopped member', packet(remoteMember, 'rollcall0 10.210.1.9'), reset],
    [
      'to a member that was stopped, without the lease',
      packet(remoteMember, 'rollcall0 10.210.1.9', noLease),
      'ACCEPT',
    ],
    ["a reply to a stopped member's successor", packet(remoteMember, 'rollcall0 10.210.1.9', established), 'ACCEPT'],
    ['from a member through another network', packet(sharedMember, remoteMember), 'ACCEPT'],
    ['a reply to a member through another network', packet(remoteMember, sharedMember, established), 'ACCEPT'],
    ['a new connection to a member through another network', packet(remoteMember, sharedMember), 'RETURN'],
    ['a late reply to a translated member', packet(remoteMember, translatedMember, invalid), 'DROP'],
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
    ['from a member through another network', packet(sharedMember, remoteMember), 'SNAT 10.210.1.4'],
    ['between members of this host', packet(member, translatedMember), 'ACCEPT'],
    ['to the outside', packet(member, outside), 'MASQUERADE'],
    ['from a project to the outside', packet(blog, outside), 'RETURN'],
  ],
  'ROLLCALL-NAMES': [
    ['from a project', packet(remoteBlog, 'none 10.212.2.1'), 'DNAT 172.20.0.2'],
    ['to a project address from the outside', packet(outside, 'none 10.212.2.1'), 'RETURN'],
    ['a query of a project', packet(blog, registry, udpQuery), toListener],
    ['a query of the private network', packet(member, outside, udpQuery), toListener],
    [
      'a UDP query of the private network without the lease',
      packet(member, outside, { ...udpQuery, ...noLease }),
      'DNAT 172.17.0.1:8654',
    ],
    [
      'a TCP query of the private network without the lease',
      packet(member, outside, { ...tcpQuery, ...noLease }),
      'DNAT 172.17.0.1:8654',
    ],
    ['a query of another network without the lease', packet(stranger, registry, { ...udpQuery, ...noLease }), 'RETURN'],
    [
      "another host's digest",
      packet('rollcall 10.210.2.1', 'none 10.210.1.1', { '-p': 'udp', '--dport': '8656' }),
      toListener,
    ],
    [
      'a digest from the outside',
      packet('eth0 10.210.2.1', 'none 10.210.1.1', { '-p': 'udp', '--dport': '8656' }),
      'RETURN',
    ],
    ['another port', packet(member, outside), 'RETURN'],
  ],
  'ROLLCALL-P-OUT': [
    ...tunnelCases(packet),
    ['from a shared network', packet(sharedBlog, remoteBlog), 'ACCEPT'],
    ['from a shared network without the lease', packet(sharedBlog, remoteBlog, noLease), 'DROP'],
    ['from forum to the second instance of blog', packet(forum, 'rollcall 10.212.6.1'), 'DROP'],
    ['to a stopped container', packet(blog, 'rollcall 10.212.4.9'), reset],
    ['to an unknown container without the lease', packet(blog, 'rollcall 10.212.4.9', noLease), 'DROP'],
  ],
  'ROLLCALL-P-IN': [
    ...tunnelCases((local, remote, more) => packet(remote, local, more)),
    ['a new connection into a shared network', packet(remoteBlog, sharedBlog), 'DROP'],
  ],
  'ROLLCALL-P-REJECT': [
    ['TCP', packet(blog, remoteBlog), reset],
    ['UDP', packet(blog, remoteBlog, { '-p': 'udp' }), 'REJECT icmp-port-unreachable'],
    ['a late packet', packet(blog, remoteBlog, invalid), 'DROP'],
  ],
  'ROLLCALL-P-GUARD': [
    ['into the tunnel', packet(member, remoteMember), 'RETURN'],
    ['to a member of this host', packet(guest, member), 'RETURN'],
    ['to this host', packet('none 10.210.1.1', 'lo 10.210.1.1'), 'RETURN'],
    ['to a member outside the tunnel', packet(member, 'eth0 10.210.2.2'), 'DROP'],
    ['to a project outside the tunnel', packet(blog, 'eth0 10.212.4.1', established), 'DROP'],
    ['to the outside', packet(member, outside), 'RETURN'],
  ],
  'ROLLCALL-P-MEMBERS': [
    ['from a member', packet(sharedMember, remoteMember), 'ACCEPT'],
    ['from a member without the lease', packet(sharedMember, remoteMember, noLease), 'RETURN'],
    [
      'an open connection without the lease',
      packet(sharedMember, remoteMember, { ...established, ...noLease }),
      'ACCEPT',
    ],
    ['from another container of that network', packet(sharedBlog, remoteMember), 'RETURN'],
    ["a member's address on another bridge", packet('br-blog 172.30.0.4', remoteMember), 'RETURN'],
  ],
  'ROLLCALL-P-MEMBER-SOURCE': [
    ['from a member through another network', packet(sharedMember, remoteMember), 'SNAT 10.210.1.4'],
    ['to a member whose default route is in another network', packet(remoteMember, translatedMember), 'MASQUERADE'],
    ['to a member with one network', packet(remoteMember, member), 'RETURN'],
    ['from a guest', packet(guest, translatedMember), 'RETURN'],
  ],
  'ROLLCALL-P-VACATED': [
    ['to a stopped member', packet(remoteMember, 'rollcall0 10.210.1.9'), reset],
    ['to a running member', packet(remoteMember, member), 'RETURN'],
  ],
  'ROLLCALL-P-1': [remoteBlog, 'rollcall 10.212.6.1'].flatMap((each) => neighbourCases(blog, each, remoteForum)),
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
    ...[udpQuery, tcpQuery].flatMap((query): Case[] => [
      ['from a network that Docker has not reported yet', packet('br-new 172.29.0.2', registry, query), toListener],
      ['from the default bridge', packet(stranger, registry, query), toListener],
      ['from the private network', packet(member, outside, query), toListener],
      ["from a project to the host's server", packet(blog, hostResolver, query), toListener],
      ["from another container to the host's server", packet(stranger, hostResolver, query), 'RETURN'],
      ['from a bridge with a name of its own', packet('proxy0 172.30.0.9', registry, query), toListener],
      ['from the outside', packet(outside, registry, query), 'RETURN'],
    ]),
    ['a query without the lease', packet(blog, registry, { ...udpQuery, ...noLease }), 'RETURN'],
    ['a query to another server', packet(blog, outside, udpQuery), 'RETURN'],
    ['another port', packet(blog, registry), 'RETURN'],
  ],
  'ROLLCALL-P-ASKERS': [
    ["a new container on blog's bridge", packet('br-blog 172.20.0.3', registry), toListener],
    ['forum', packet(forum, registry), toListener],
    ['blog in the shared network', packet(sharedBlog, registry), toListener],
    ['a member in the shared network', packet(sharedMember, registry), toListener],
    ['another container in the shared network', packet('proxy0 172.30.0.8', registry), 'RETURN'],
  ],
  'ROLLCALL-P-LISTENER': [
    ['UDP', packet(blog, registry, udpQuery), toListener],
    ['TCP', packet(blog, registry, tcpQuery), toListener],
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

describe('the redirection of DNS queries', () => {
  const targets = (options: Parameters<typeof plannedChains>[0]) =>
    [blog, sharedBlog, sharedMember, stranger, member].map((from) =>
      verdict(plannedChains(options), 'ROLLCALL-NAMES', packet(from, registry, udpQuery)),
    )

  it('leads only projects to a listener that a firewall may block', () => {
    assert.deepEqual(targets({ servesAll: false }), [
      toListener,
      toListener,
      'RETURN',
      'RETURN',
      'DNAT 172.17.0.1:8654',
    ])
  })

  it("leaves the private network to the host's resolver while the agent is down", () => {
    assert.deepEqual(targets({ hasDns: false }), [toListener, toListener, toListener, toListener, 'RETURN'])
  })
})

describe('a connection to a container in the networks admin and front', () => {
  it('arrives at its address in a network that the client is in, too', async () => {
    const clients = host(
      [
        inspected('blog', 'admin', { blog_admin: '172.24.0.2' }),
        inspected('blog', 'both', { blog_admin: '172.24.0.3', blog_front: '172.25.0.3' }),
        inspected('blog', 'front', { blog_front: '172.25.0.4' }),
        inspected('blog', 'other', { blog_other: '172.26.0.5' }),
      ],
      {},
      2,
    )
    await clients.apply()
    const [admin, front] = ['172.20.0.2', '172.21.0.2']
    const server = host([inspected('blog', 'app', { blog_admin: admin, blog_front: front })])
    const chains = chainsOf((await server.apply([clients.entry()])).commands)
    const arrival = (from: string, to: string) => {
      const [, address] = verdict(chains, 'ROLLCALL-NAMES', packet(`rollcall ${from}`, `none ${to}`)).split(' ')
      const bridge = address === admin ? 'br-blogadmin000' : 'br-blogfront000'
      const result = verdict(chains, 'ROLLCALL', packet(`rollcall ${from}`, `${bridge} ${address}`))
      return result === 'ACCEPT' ? address : result
    }
    // The second tunnel address stands for the network front.
    const arrivals = clients
      .published()
      .map((each) => each.split(' '))
      .map(([name, from = '']) => [name, arrival(from, '10.212.2.1'), arrival(from, '10.212.2.2')])
    assert.deepEqual(arrivals, [
      ['blog-admin-1', admin, 'DROP'],
      ['blog-both-1', admin, front],
      ['blog-front-1', front, front],
      ['blog-other-1', 'DROP', 'DROP'],
    ])
  })
})

describe('a network whose name is encoded in the Meta', () => {
  it('lets neighbours in', async () => {
    const clients = host([inspected('blog', 'web', { 'blog_frontside:v2': '172.24.0.2' })], {}, 2)
    await clients.apply()
    const server = host([inspected('blog', 'app', { 'blog_frontside:v2': '172.20.0.2' })])
    const chains = chainsOf((await server.apply([clients.entry()])).commands)
    assert.equal(verdict(chains, 'ROLLCALL', packet('rollcall 10.212.4.1', 'br-blogfrontsid 172.20.0.2')), 'ACCEPT')
  })
})
