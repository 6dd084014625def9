import assert from 'node:assert/strict'
import type { CatalogServiceShape } from 'registry/client'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { emptyKernel, entry, subnet } from '../../test/network-host.ts'
import { imageRules } from '../../test/rules.ts'
import { containerFromInspect } from '../docker/container.ts'
import { desiredServices } from '../services/desired-services.ts'
import { freeSubnet, subnetText } from '../subnet.ts'
import { fragmentationRemoval } from './firewall/fragmentation.ts'
import { foreignRoutes, noSubnetText } from './foreign-routes.ts'
import { readHostEntries } from './host-entries.ts'
import { type KernelState, readRoutes, readRules, readTunnel, type Tunnel } from './kernel-state.ts'
import { type Command, networkPlan, removalPlan } from './network-plan.ts'
import { type PeerLiveness, peerReachability } from './peer-reachability.ts'

const key = (letter: string) => `${letter.repeat(42)}A=`

describe('subnets of the private network', () => {
  it('are the first that nobody has, whatever the size of what is taken', () => {
    const next = (...taken: string[]) => subnetText(freeSubnet(taken.map(subnet)) ?? subnet('0.0.0.0/0'))
    assert.equal(next(), '10.210.1.0/24')
    assert.equal(next('10.210.1.0/24', '10.210.3.0/24'), '10.210.2.0/24')
    assert.equal(next('10.210.0.0/16'), '10.211.0.0/24')
    assert.equal(next('10.210.1.77'), '10.210.2.0/24')
    assert.equal(next('10.0.0.0/8'), '0.0.0.0/0')
  })

  it('belong to the host that claimed them first', () => {
    const claim = (Node: string, ServiceID: string, CreateIndex: number, more: object = {}): CatalogServiceShape => ({
      ...{ ID: '', Node, Address: '', Datacenter: 'dc1', TaggedAddresses: null, NodeMeta: null, CreateIndex },
      ...{
        ServiceID,
        ServiceName: 'rollcall-network',
        ServiceTags: [],
        ServiceAddress: '10.0.77.16',
        ServicePort: 51820,
      },
      ...{ ServiceMeta: { 'public-key': key('b') }, ...more },
    })
    const entries = readHostEntries([
      claim('late', 'rollcall-network-10.210.1.0', 30),
      claim('host1', 'rollcall-network-10.210.1.0', 10),
      claim('host1', 'rollcall-network-10.210.5.0', 12),
      claim('host2', 'rollcall-network-10.210.2.0', 20),
      claim('foreign', 'rollcall-network-192.168.1.0', 6),
      claim('between', 'rollcall-network-10.210.7.9', 7),
      claim('wrong', 'rollcall-network-10.210.8.0', 8, { ServiceMeta: { 'public-key': '; reboot' } }),
    ])
    assert.deepEqual(
      entries.map(({ host, subnet }) => `${host} ${subnetText(subnet)}`),
      ['host1 10.210.1.0/24', 'host2 10.210.2.0/24'],
    )
  })
})

describe('the plan for the kernel of a host', () => {
  const desired = {
    ...{ own: entry(1), port: 51820, mtu: 1420, privateKeyFile: '/key', publicKey: key('a') },
    ...{ dns: '172.17.0.1:8654', guests: ['172.18.0.2'], needsMasquerade: false, moved: new Set<string>(), now: 1000 },
    ...{ devices: [], dockerBridges: [], downHosts: new Set<string>(), guarded: [subnet('10.210.0.0/15')] },
    others: [
      { host: 'host2', subnet: subnet('10.210.2.0/24'), publicKey: key('b'), address: '10.0.77.16', port: 51820 },
    ],
  }
  const docker = ['-N FORWARD', '-N DOCKER-USER', '-A FORWARD -j DOCKER-USER', '-A DOCKER-USER -j RETURN']
  const bare: KernelState & { tunnel: Tunnel } = {
    ...emptyKernel,
    tunnel: { publicKey: '(none)', port: 40000, peers: [], mtu: 1420, isUp: false, addresses: [] },
    routes: readRoutes('[{"dst":"default","dev":"ens160"},{"dst":"10.210.1.1","dev":"rollcall","type":"local"}]'),
    rules: {
      raw: [],
      filter: docker,
      nat: ['-N POSTROUTING', '-N PREROUTING', '-A POSTROUTING -s 10.210.1.0/24 ! -o rollcall0 -j MASQUERADE'],
    },
  }
  /** The kernel's state after `networkPlan(desired, bare)`. */
  const right: KernelState & { tunnel: Tunnel } = {
    unreachable: desired.guarded,
    unreadableTables: [],
    nftChains: [],
    proxyArp: [],
    bridges: [],
    tunnel: readTunnel(
      '[{"mtu":1420,"flags":["POINTOPOINT","UP"],"addr_info":[{"local":"10.210.1.1"}]}]',
      `private\t${key('a')}\t51820\toff\n${key('b')}\t(none)\t10.0.77.16:51820\t10.210.2.0/24\t990\t12\t34\t25\n`,
    ),
    routes: readRoutes('[{"dst":"10.210.2.0/24","dev":"rollcall"},{"dst":"10.210.1.0/24","dev":"rollcall0"}]'),
    rules: readRules(`*filter
:FORWARD DROP [0:0]
:DOCKER-USER - [0:0]
:ROLLCALL - [0:0]
:ROLLCALL-P-GUARD - [0:0]
-A OUTPUT -j ROLLCALL-P-GUARD
-A DOCKER-USER -j ROLLCALL
-A DOCKER-USER -j RETURN
-A ROLLCALL -j ROLLCALL-P-GUARD
-A ROLLCALL -i rollcall -o rollcall0 -j ACCEPT
-A ROLLCALL -i rollcall0 -o rollcall -j ACCEPT
-A ROLLCALL -s 172.18.0.2/32 -o rollcall0 -j ACCEPT
-A ROLLCALL -d 172.18.0.2/32 -i rollcall0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A ROLLCALL -o rollcall -j DROP
-A ROLLCALL ! -i rollcall0 -o rollcall0 -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP
-A ROLLCALL-P-GUARD -o rollcall -j RETURN
-A ROLLCALL-P-GUARD -o rollcall0 -j RETURN
-A ROLLCALL-P-GUARD -o lo -j RETURN
-A ROLLCALL-P-GUARD -d 10.210.0.0/15 -j DROP
COMMIT
*nat
:PREROUTING ACCEPT [0:0]
:POSTROUTING ACCEPT [0:0]
:ROLLCALL-NAMES - [0:0]
:ROLLCALL-SOURCE - [0:0]
-A PREROUTING -j ROLLCALL-NAMES
-A POSTROUTING -j ROLLCALL-SOURCE
-A POSTROUTING -s 10.210.1.0/24 ! -o rollcall0 -j MASQUERADE
-A ROLLCALL-NAMES -i rollcall0 -p udp -m udp --dport 53 -j DNAT --to-destination 172.17.0.1:8654
-A ROLLCALL-NAMES -i rollcall0 -p tcp -m tcp --dport 53 -j DNAT --to-destination 172.17.0.1:8654
-A ROLLCALL-SOURCE -s 10.210.1.0/24 -d 10.210.0.0/15 -j ACCEPT
COMMIT
`),
  }
  const lines = (commands: Command[]) =>
    commands.flatMap(({ program, args, input }) => (program === 'wg' ? [`wg ${args.join(' ')}`] : (input ?? [])))

  it('translates what goes outside where Docker does not, and only that', () => {
    assert.deepEqual(lines(networkPlan({ ...desired, needsMasquerade: true }, right)).slice(2, -1), [
      '-A ROLLCALL-SOURCE -s 10.210.1.0/24 -d 10.210.0.0/15 -j ACCEPT',
      '-A ROLLCALL-SOURCE -s 10.210.1.0/24 ! -o rollcall0 -j MASQUERADE',
    ])
  })

  it('makes everything, and finds nothing to do afterwards', () => {
    assert.deepEqual(lines(networkPlan(desired, bare)), [
      'route replace unreachable 10.210.0.0/15 metric 4210',
      '*nat',
      ':ROLLCALL-SOURCE - [0:0]',
      '-A ROLLCALL-SOURCE -s 10.210.1.0/24 -d 10.210.0.0/15 -j ACCEPT',
      '-I POSTROUTING -j ROLLCALL-SOURCE',
      ':ROLLCALL-NAMES - [0:0]',
      ...right.rules.nat.filter((line) => line.startsWith('-A ROLLCALL-NAMES ')),
      '-I PREROUTING -j ROLLCALL-NAMES',
      'COMMIT',
      '*filter',
      ':ROLLCALL-P-GUARD - [0:0]',
      ...right.rules.filter.filter((line) => line.startsWith('-A ROLLCALL-P-GUARD ')),
      '-I OUTPUT -j ROLLCALL-P-GUARD',
      ':ROLLCALL - [0:0]',
      ...right.rules.filter.filter((line) => line.startsWith('-A ROLLCALL ')),
      '-I DOCKER-USER -j ROLLCALL',
      'COMMIT',
      `wg set rollcall private-key /key listen-port 51820 peer ${key('b')} endpoint 10.0.77.16:51820 persistent-keepalive 25 allowed-ips 10.210.2.0/24`,
      'address add 10.210.1.1/32 dev rollcall',
      'link set dev rollcall up',
      'route add 10.210.2.0/24 dev rollcall',
    ])
    assert.deepEqual(networkPlan(desired, right), [])
  })

  it('takes away a host that is gone: its key, and the route to it', () => {
    assert.deepEqual(lines(networkPlan({ ...desired, others: [] }, right)), [
      `wg set rollcall peer ${key('b')} remove`,
      'route delete 10.210.2.0/24 dev rollcall',
    ])
  })

  it('follows a host that moved, and leaves one behind address translation where it is heard', () => {
    const [host2] = desired.others
    assert.ok(host2)
    const others = [{ ...host2, address: '10.0.77.99' }]
    assert.deepEqual(networkPlan({ ...desired, others }, right), [])
    const set = [`wg set rollcall peer ${key('b')} endpoint 10.0.77.99:51820`]
    assert.deepEqual(lines(networkPlan({ ...desired, others, moved: new Set(['host2']) }, right)), set)
    assert.deepEqual(lines(networkPlan({ ...desired, others, now: 2000 }, right)), set)
  })

  it("leaves a route alone that leads another host's addresses elsewhere", () => {
    const routes = readRoutes('[{"dst":"10.210.2.0/24","dev":"eth1"}]')
    // The host may need that route, so only the containers of the network are kept from it.
    assert.deepEqual(lines(networkPlan(desired, { ...right, routes })), [
      '*filter',
      ':ROLLCALL-P-GUARD - [0:0]',
      ...right.rules.filter.filter((line) => /^-A ROLLCALL-P-GUARD .* RETURN$/.test(line)),
      '-A ROLLCALL-P-GUARD -d 10.210.0.0/15 -i rollcall0 -j DROP',
      '-A ROLLCALL-P-GUARD -d 10.210.0.0/15 -m conntrack --ctorigdst 10.210.1.0/24 -j DROP',
      'COMMIT',
    ])
    const broad = readRoutes('[{"dst":"10.0.0.0/8","dev":"eth1"}]')
    assert.deepEqual(lines(networkPlan(desired, { ...right, routes: broad })), ['route add 10.210.2.0/24 dev rollcall'])
  })

  it('puts its rules in front again when Docker has put its own there', () => {
    const nat = right.rules.nat.filter((line) => line !== '-A POSTROUTING -j ROLLCALL-SOURCE')
    const later = { ...right, rules: { ...right.rules, nat: [...nat, '-A POSTROUTING -j ROLLCALL-SOURCE'] } }
    assert.deepEqual(lines(networkPlan(desired, later)), [
      '*nat',
      '-D POSTROUTING -j ROLLCALL-SOURCE',
      '-I POSTROUTING -j ROLLCALL-SOURCE',
      'COMMIT',
    ])
  })

  it('replaces a jump that takes only packets of the bridge', () => {
    const nat = right.rules.nat.map((line) => line.replace('-A PREROUTING', '-A PREROUTING -i rollcall0'))
    assert.deepEqual(lines(networkPlan(desired, { ...right, rules: { ...right.rules, nat } })), [
      '*nat',
      '-D PREROUTING -i rollcall0 -j ROLLCALL-NAMES',
      '-I PREROUTING -j ROLLCALL-NAMES',
      'COMMIT',
    ])
  })

  it('leaves the rules in front that answer names while the agent is replaced', () => {
    const standby = '-A PREROUTING -j ROLLCALL-DNS'
    const during = { ...right, rules: { ...right.rules, nat: [standby, ...right.rules.nat] } }
    assert.deepEqual(networkPlan(desired, during), [])
    const own = '-A PREROUTING -j ROLLCALL-NAMES'
    const nat = during.rules.nat.filter((line) => line !== own)
    assert.deepEqual(lines(networkPlan(desired, { ...during, rules: { ...during.rules, nat } })), [
      '*nat',
      '-I PREROUTING 2 -j ROLLCALL-NAMES',
      'COMMIT',
    ])
  })

  it('removes its own chains and interface, and nothing else', () => {
    assert.deepEqual(removalPlan({ ...bare, tunnel: undefined }), [fragmentationRemoval])
    const others = { ...right.rules, nat: [...right.rules.nat, '-N ROLLCALL-DNS', '-A PREROUTING -j ROLLCALL-DNS'] }
    assert.deepEqual(lines(removalPlan({ ...right, rules: others })), [
      'link delete dev rollcall',
      '*nat',
      '-D PREROUTING -j ROLLCALL-NAMES',
      '-F ROLLCALL-NAMES',
      '-D POSTROUTING -j ROLLCALL-SOURCE',
      '-F ROLLCALL-SOURCE',
      '-X ROLLCALL-NAMES',
      '-X ROLLCALL-SOURCE',
      'COMMIT',
      '*filter',
      '-D DOCKER-USER -j ROLLCALL',
      '-F ROLLCALL',
      '-D OUTPUT -j ROLLCALL-P-GUARD',
      '-F ROLLCALL-P-GUARD',
      '-X ROLLCALL',
      '-X ROLLCALL-P-GUARD',
      'COMMIT',
      'add table netdev rollcall',
      'delete table netdev rollcall',
    ])
  })
})

describe('the ways to other hosts', () => {
  const others = [
    { host: 'host2', subnet: subnet('10.210.2.0/24'), publicKey: key('b'), address: '10.0.77.16', port: 51820 },
    { host: 'host3', subnet: subnet('10.210.3.0/24'), publicKey: key('c'), address: '10.0.77.17', port: 51820 },
  ]
  const peer = { endpoint: '10.0.77.16:51820', subnets: [], received: 12_300_000, sent: 500_000, keepalive: true }
  const input = {
    others,
    peers: [
      { ...peer, publicKey: key('b'), handshakeAt: 990 },
      { ...peer, publicKey: key('c'), handshakeAt: 995 },
    ],
    foreign: [],
    alive: new Set(['host2', 'host3']),
    largest: new Map([
      ['host2', 1420],
      ['host3', 1420],
    ]),
    ...{ mtu: 1420, before: new Map<string, PeerLiveness>(), now: 1000, timeText: String },
  }
  const lineOf = (host: string, { output }: { output: string }) =>
    output.split('\n').find((line) => line.startsWith(host))

  /** The line of host2 while it is silent. */
  const silentLine = () => lineOf('host2', peerReachability({ ...input, peers: [] }))

  it('are well while all hosts are heard, and say since when', () => {
    const first = peerReachability(input)
    assert.equal(first.status, 'passing')
    matchSnapshot(first.output)
    const peers = input.peers.map((each) => ({ ...each, handshakeAt: 1005 }))
    assertMentions(peerReachability({ ...input, peers, before: first.liveness, now: 1010 }).output, 990)
  })

  it('name the port, as long as a host is silent that is alive', () => {
    const peers = input.peers.map((each) => (each.publicKey === key('c') ? { ...each, handshakeAt: 0 } : each))
    const largest = new Map([['host2', 1420]])
    const silent = peerReachability({ ...input, peers, largest })
    assert.equal(silent.status, 'warning')
    assertMentions(silent.output.split('\n')[0], 'host3', 51820, '10.0.77.17')
    const off = peerReachability({ ...input, peers, largest, alive: new Set(['host2']) })
    assert.notEqual(lineOf('host3', off), lineOf('host3', silent))
    matchSnapshot([silent, off].map((result) => [lineOf('host3', result), result.notes]))
  })

  it('count as interrupted when nothing came for longer than the other host is ever quiet', () => {
    const first = peerReachability({ ...input, largest: new Map() })
    const later = (now: number, received: number, before: ReadonlyMap<string, PeerLiveness>) =>
      peerReachability({
        ...{ ...input, now, before, largest: new Map() },
        peers: input.peers.map((each) => ({ ...each, received })),
      })
    assert.equal(later(1039, 12_300_000, first.liveness).status, 'passing')
    const quiet = later(1040, 12_300_000, first.liveness)
    assert.equal(lineOf('host2', quiet), silentLine())
    assertMentions(lineOf('host2', later(1050, 12_300_032, quiet.liveness)), 1050)
  })

  it('count as interrupted when a host answers no longer, though it tries to get through itself', () => {
    const first = peerReachability(input)
    const peers = input.peers.map((each) => ({ ...each, received: 13_000_000 }))
    const later = { ...input, peers, before: first.liveness, largest: new Map([['host3', 1420]]) }
    assertMentions(lineOf('host2', peerReachability({ ...later, now: 1019 })), 990)
    assert.equal(lineOf('host2', peerReachability({ ...later, now: 1020 })), silentLine())
  })

  it('count as down only if neither gossip nor the tunnel hears the host', () => {
    const down = (more: object) => [...peerReachability({ ...input, alive: new Set(['host2']), ...more }).down]
    const [largest, before] = [new Map([['host2', 1420]]), peerReachability(input).liveness]
    assert.deepEqual(down({ largest, before }), ['host3'])
    assert.deepEqual(down({ largest, peers: [] }), ['host3'])
    // Only the agent has failed: the host answers probes, or has never answered them and is connected.
    assert.deepEqual([down({ before }), down({ largest })], [[], []])
    assert.deepEqual(down({ largest, peers: [], alive: input.alive }), [])
  })

  it('say what to set when large packets get lost', () => {
    const largest = new Map([...input.largest, ['host3', 1280]])
    const result = peerReachability({ ...input, largest })
    assert.equal(result.status, 'warning')
    assertMentions(lineOf('host3', result), 'NETWORK_MTU=1280')
    matchSnapshot(lineOf('host3', result))
    assertMentions(lineOf('host2', result), 990)
  })

  it('name the route of this host that leads elsewhere', () => {
    const foreign = readRoutes('[{"dst":"10.210.3.128/25","dev":"eth1"},{"dst":"10.210.0.0/16","dev":"eth2"}]')
    const result = peerReachability({ ...input, foreign })
    assertMentions(lineOf('host3', result), 'ip route delete 10.210.3.128/25 dev eth1')
    matchSnapshot(lineOf('host3', result))
    assertMentions(lineOf('host2', result), 990)
  })
})

describe('routes of a host', () => {
  const foreign = (...routes: [string, string][]) =>
    foreignRoutes({ routes: readRoutes(JSON.stringify(routes.map(([dst, dev]) => ({ dst, dev })))) })

  it('are in the way when they lead to the addresses of the network, not when they are broader than all of it', () => {
    const all = foreign(
      ...([
        ['default', 'eth0'],
        ['10.0.0.0/8', 'tun0'],
        ['10.210.4.0/24', 'eth1'],
        ['10.210.5.0/24', 'rollcall'],
      ] as [string, string][]),
    )
    assert.deepEqual(
      all.map(({ device }) => device),
      ['eth1'],
    )
  })

  it('are named when they leave no subnet', () => {
    const routed = noSubnetText(foreign(['10.210.0.0/15', 'tun0']))
    assertMentions(routed, 'ip route delete 10.210.0.0/15 dev tun0')
    matchSnapshot([routed, noSubnetText([])])
  })
})

describe('a container of the private network', () => {
  const rules = {
    ...imageRules,
    owner: { id: 'r', engine: 'E' },
    hostname: 'host1',
    hostAddress: '10.0.77.22',
    pageOf: () => '',
  }
  const services = (address: string, published: boolean) => {
    const container = containerFromInspect({
      Id: 'c1',
      Name: '/redis.0',
      State: { Status: 'running', Running: true, ExitCode: 0 },
      Config: { Image: 'redis', ExposedPorts: { '6379/tcp': {} } },
      HostConfig: { NetworkMode: 'rollcall' },
      NetworkSettings: {
        Ports: { '6379/tcp': published ? [{ HostIp: '0.0.0.0', HostPort: '10000' }] : null },
        Networks: { rollcall: { IPAddress: address } },
      },
    })
    return desiredServices([container], rules).services.map(({ Address, Port, TaggedAddresses }) => [
      Address,
      Port,
      TaggedAddresses,
    ])
  }

  it('is a service at its own address and port, without being published', () => {
    assert.deepEqual(services('10.210.1.2', false), [['10.210.1.2', 6379, undefined]])
  })

  it('is at the address of the host for everybody else, when it is published', () => {
    const rollcall = { Address: '10.210.1.2', Port: 6379 }
    assert.deepEqual(services('10.210.1.2', true), [['10.0.77.22', 10000, { rollcall }]])
  })

  it('is an ordinary one in a network that only has the same name', () => {
    assert.deepEqual(services('172.18.0.2', false), [])
    assert.deepEqual(services('172.18.0.2', true), [['10.0.77.22', 10000, undefined]])
  })
})
