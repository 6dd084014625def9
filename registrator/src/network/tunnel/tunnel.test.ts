import assert from 'node:assert/strict'
import type { CatalogServiceShape, QueryOptions } from 'registry/client'
import type { NetworkPeersShape, TunnelHostRequest, TunnelHostShape } from 'registry/network-peers'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { entry, host, inspected, routesOf, subnet } from '../../../test/network-host.ts'
import { type Subnet, subnetText } from '../../subnet.ts'
import type { NetworkContext } from '../context.ts'
import { endpointOf, type HostEntry, readHostEntries } from '../host-entries.ts'
import { deviceActivity } from './device-activity.ts'
import { readPeerTable } from './peer-file.ts'
import { mergedHosts, type PeerTable } from './peer-table.ts'
import { awaitPeers } from './peer-wait.ts'
import { prepare } from './preparation.ts'
import { TableCopy } from './table-copy.ts'

const keyOf = (name: string): string => `${name.padEnd(43, 'A')}=`

const row = (Name: string, number: number, Endpoint = ''): TunnelHostShape => ({
  ...{ Name, PublicKey: keyOf(Name), Subnet: `10.210.${number}.0/24`, Port: 4500, Endpoint },
})
const [vps, nas, pi] = [row('vps', 7, '198.51.100.7:4500'), row('nas', 2), row('pi', 5)]

const instance = (Node: string, number: number, meta = {}): CatalogServiceShape => ({
  ...{ ID: '', Node, Address: '', Datacenter: 'dc1', TaggedAddresses: null, NodeMeta: null, CreateIndex: number },
  ...{ ServiceID: `rollcall-network-10.210.${number}.0`, ServiceName: 'rollcall-network', ServiceTags: [] },
  ...{ ServiceAddress: `192.168.1.${number}`, ServicePort: 51820, ServiceMeta: { 'public-key': keyOf(Node), ...meta } },
})

const tableOf = (Index: number | undefined, ...Hosts: TunnelHostShape[]): PeerTable => ({ Index, Hosts, Devices: [] })
const summary = (each: HostEntry): string => `${each.host} ${subnetText(each.subnet)} ${endpointOf(each) ?? 'NAT'}`

describe('the hosts from the table of peers and the catalog', () => {
  const others = (table: PeerTable, ...instances: CatalogServiceShape[]) => mergedHosts('nas', instances, table).others

  it('take the key and the endpoint from the row, and the Meta from the catalog', () => {
    const [found] = others(tableOf(9, nas, vps), instance('vps', 7, { 'public-key': keyOf('old'), lan: 'x' }))
    assert.deepEqual(
      [found?.publicKey, found && summary(found), found?.meta?.lan, found?.isUnregistered],
      [vps.PublicKey, 'vps 10.210.7.0/24 198.51.100.7:4500', 'x', undefined],
    )
  })

  it('include a row without a catalog entry, and a host outside the tunnel', () => {
    assert.deepEqual(
      others(tableOf(9, nas, pi), instance('old', 3)).map((each) => [summary(each), each.isUnregistered]),
      [
        ['old 10.210.3.0/24 192.168.1.3:51820', undefined],
        ['pi 10.210.5.0/24 NAT', true],
      ],
    )
  })

  it("give a row's subnet and key to no catalog entry, even an older entry", () => {
    const squatters = [{ ...instance('old', 5), CreateIndex: 1 }, instance('copy', 8, { 'public-key': pi.PublicKey })]
    const found = others(tableOf(9, nas, pi), ...squatters, instance('pi', 5))
    assert.deepEqual([found.map(summary), found[0]?.isUnregistered], [['pi 10.210.5.0/24 NAT'], undefined])
  })

  it('lose a host with its row, but keep a host whose row has not arrived yet', () => {
    const marked = instance('pi', 5, { 'tunnel-since': '20' })
    assert.deepEqual([others(tableOf(21, nas), marked).length, others(tableOf(19, nas), marked).length], [0, 1])
  })

  it('have only the devices of this host, and no device with the key of a host', () => {
    const device = (Name: string, Host: string) => ({ Name, Host, PublicKey: keyOf(Name), Address: '10.210.0.2' })
    const Devices = [device('phone', 'nas'), device('laptop', 'vps'), device('vps', 'nas')]
    assert.deepEqual(mergedHosts('nas', [], { ...tableOf(9, nas, vps), Devices }).devices, Devices.slice(0, 1))
  })

  it("give a device's key to no catalog entry", () => {
    const Devices = [{ Name: 'phone', Host: 'nas', PublicKey: keyOf('phone'), Address: '10.210.0.2' }]
    const squatter = instance('old', 3, { 'public-key': keyOf('phone') })
    const found = mergedHosts('nas', [squatter], { ...tableOf(9, nas), Devices })
    assert.deepEqual([found.others, found.devices], [[], Devices])
  })

  it('omit a catalog entry with a key that would make wg refuse the command for all peers', () => {
    assert.deepEqual(others(tableOf(9, nas), instance('old', 3, { 'public-key': `${'B'.repeat(43)}=` })), [])
  })

  it('ignore a damaged file and invalid rows', () => {
    const invalid = JSON.stringify(tableOf(3, { ...vps, Endpoint: 'x; reboot' }, { ...pi, Subnet: '10.0.0.0/24' }))
    for (const text of ['', 'null', '{"Hosts":7}', '{"Hosts":[null]}', invalid])
      assert.deepEqual(readPeerTable(text).Hosts, [])
  })

  it('leave room in the Meta for paths, however many containers a host has', async () => {
    const many = Array.from({ length: 250 }, (_, at) =>
      inspected('blog', `${'long'.repeat(14)}${at}`, {
        blog_default: `172.20.0.${at + 2}`,
        blog_back: `172.21.0.${at + 2}`,
      }),
    )
    const pairsWith = async (peer: HostEntry) => Object.keys((await host(many).apply([peer])).meta).length
    assert.deepEqual(
      [await pairsWith(entry(2)), await pairsWith({ ...entry(2), tunnel: { endpoint: undefined } })],
      [63, 60],
    )
  })
})

/** The host `nas`. `world.leader` is the leader's table, or undefined without a leader. */
function tunnelHost(files: Record<string, string> = {}, isInside = true) {
  const world = {
    leader: undefined as PeerTable | undefined,
    writes: [] as string[],
    warnings: [] as string[],
    network: undefined as Subnet | undefined,
    routes: routesOf(),
  }
  let local: (PeerTable | Error)[] = []
  let stopped = new AbortController()
  const resultOf = ({ Index = 0, Hosts, Devices }: PeerTable) => ({ index: Index, value: { Hosts, Devices } })
  function write(text: string, change: (hosts: TunnelHostShape[]) => TunnelHostShape[]): void {
    const { Index = 0, Hosts } = world.leader ?? assert.fail('No cluster leader')
    world.writes.push(text)
    world.leader = tableOf(Index + 1, ...change(Hosts.filter(({ Name }) => Name !== 'nas')))
  }
  const network = {
    async peers({ stale }: QueryOptions): Promise<{ index: number; value: NetworkPeersShape }> {
      if (!stale) return resultOf(world.leader ?? assert.fail('No cluster leader'))
      const next = local.shift() ?? assert.fail('read after the end')
      if (local.length === 0) stopped.abort()
      if (next instanceof Error) throw next
      return resultOf(next)
    },
    setHost: async (Name: string, request: TunnelHostRequest) =>
      write(`set ${Name}`, (hosts) => [...hosts, { Name, Subnet: '', ...request }]),
    removeHost: async (name: string) => write(`remove ${name}`, (hosts) => hosts),
  }
  const context = {
    client: { network, agent: { self: async () => ({ value: { Config: { NodeName: 'nas' } } }) } },
    docker: { subnet: async () => world.network, ensure: async (network: Subnet) => Object.assign(world, { network }) },
    log: (_level: string, text: string) => world.warnings.push(text),
    tools: {
      read: async (file: string) => files[file] ?? Promise.reject({ code: 'ENOENT' }),
      write: async (file: string, text: string) => Object.assign(files, { [file]: text }),
      publicKey: async () => nas.PublicKey,
      routing: async () => world,
    },
    ...{ privateKeyFile: '/key', port: 4500, tunnel: isInside ? { endpoint: undefined } : undefined },
  } as unknown as NetworkContext
  const copy = new TableCopy(context, () => {})
  /** The local agent returns these copies in turn. @returns the saved hosts */
  async function watch(...copies: (PeerTable | Error)[]): Promise<string> {
    ;[local, stopped] = [copies, new AbortController()]
    await copy.load()
    await copy.watch({ signal: stopped.signal, pause: async () => {} })
    return `${readPeerTable(files['/key.peers'] ?? '')
      .Hosts.map(({ Name }) => Name)
      .sort()}`
  }
  return { context, copy, world, files, watch }
}

const saved = (table: PeerTable) => ({ '/key.peers': JSON.stringify(table) })

describe("a host's copy of the table of peers", () => {
  it('follows a newer copy of the agent without a leader, also after errors', async () => {
    const { watch } = tunnelHost(saved(tableOf(10, nas, vps)))
    assert.equal(await watch(new Error('connection refused'), tableOf(11, nas, vps, pi)), 'nas,pi,vps')
    assert.equal(await watch(tableOf(12, nas, pi)), 'nas,pi')
  })

  it('takes no empty or older copy of the agent, unless the leader confirms that copy', async () => {
    const { watch, world } = tunnelHost(saved(tableOf(10, nas, vps)))
    assert.equal(await watch(tableOf(0), tableOf(9, nas, pi)), 'nas,vps')
    world.leader = tableOf(10, nas, vps)
    assert.equal(await watch(tableOf(9, nas, pi)), 'nas,vps')
    world.leader = tableOf(9, nas, pi)
    assert.equal(await watch(tableOf(9, nas, pi)), 'nas,pi')
  })

  it("replaces the installer's rows only with the leader's table", async () => {
    const { watch, world } = tunnelHost(saved(tableOf(undefined, nas, vps)))
    assert.equal(await watch(tableOf(500, nas, pi)), 'nas,vps')
    world.leader = tableOf(600, nas, pi, vps)
    assert.equal(await watch(tableOf(500, nas, pi)), 'nas,pi,vps')
  })

  it("keeps the saved peers while the table lacks this host's row", async () => {
    assert.equal(await tunnelHost(saved(tableOf(10, nas, vps))).watch(tableOf(11, pi)), 'nas,pi,vps')
  })

  it('is not saved in a cluster without the tunnel', async () => {
    const { watch, files } = tunnelHost({}, false)
    await watch(tableOf(1))
    assert.deepEqual(files, {})
  })
})

describe("a host's row in the table of peers", () => {
  it('is written when it is missing or differs, and a failure is reported', async () => {
    const { copy, world } = tunnelHost(saved(tableOf(undefined, nas)))
    await copy.load()
    assertMentions(`${await copy.publish(nas)}`, 'No cluster leader')
    world.leader = tableOf(1)
    for (const each of [nas, nas, { ...nas, Endpoint: '203.0.113.21:4500' }])
      assert.equal(await copy.publish(each), undefined)
    assert.deepEqual([world.writes, copy.table.Hosts[0]?.Endpoint], [['set nas', 'set nas'], '203.0.113.21:4500'])
  })

  it('is not written again after its removal, also after a restart, until the installer runs', async () => {
    const first = tunnelHost(saved(tableOf(10, nas, vps)))
    await first.watch(tableOf(11, nas, vps), tableOf(12, vps))
    const { copy, world, context } = tunnelHost(first.files)
    world.leader = tableOf(12, vps)
    await copy.load()
    assertMentions(`${await copy.publish(nas)}`, 'removed', 'join.sh --tunnel')
    assert.deepEqual(world.writes, [])
    await prepare(context, '{"Host": "nas"}')
    await copy.load()
    assert.deepEqual([await copy.publish(nas), world.writes], [undefined, ['set nas']])
  })

  it('is deleted by a host that has moved out of the tunnel, once its catalog entry keeps it connected', async () => {
    const { copy, world } = tunnelHost(saved(tableOf(10, nas, vps)), false)
    world.leader = tableOf(10, nas, vps)
    await copy.load()
    const withdraw = (...instances: CatalogServiceShape[]) =>
      copy.withdraw(mergedHosts('nas', instances, copy.table).own)
    await withdraw()
    await withdraw(instance('nas', 2, { 'tunnel-since': '8' }))
    assert.deepEqual(world.writes, [])
    for (const _ of [1, 2]) await withdraw(instance('nas', 2))
    assert.deepEqual(world.writes, ['remove nas'])
  })
})

describe('"registrator network prepare"', () => {
  function hostsIn(files: Record<string, string>): string[] {
    const { host, instances } = JSON.parse(`${files['/key.hosts']}`)
    const { own, others } = mergedHosts(host, instances, readPeerTable(`${files['/key.peers']}`))
    return [own ?? assert.fail('no own entry'), ...others].map(summary)
  }

  it('gives a first host the first subnet that it does not route elsewhere, and keeps that subnet', async () => {
    const { context, world, files } = tunnelHost()
    world.routes = routesOf('10.210.0.0/22 eth1')
    assert.equal(await prepare(context, '{"Host": "nas"}'), '10.210.4.1')
    world.routes = []
    assert.equal(await prepare(context, '{"Host": "nas"}'), '10.210.4.1')
    assert.deepEqual([hostsIn(files), world.network], [['nas 10.210.4.0/24 NAT'], subnet('10.210.4.0/24')])
  })

  it('keeps the subnet and the peers of a member', async () => {
    const catalog = JSON.stringify({ host: 'nas', instances: [instance('nas', 9), instance('old', 1)] })
    const { context, files } = tunnelHost({ '/key.hosts': catalog, ...saved(tableOf(4, vps)) })
    assert.equal(await prepare(context, '{"Host": "nas"}'), '10.210.9.1')
    assert.deepEqual(
      hostsIn(files).map((each) => each.split(' ')[0]),
      ['nas', 'old', 'vps'],
    )
  })

  it('saves the hosts outside the tunnel as catalog entries, which 0.9.0 reads', async () => {
    const { context, files } = tunnelHost()
    const input = { Host: 'nas', Hosts: [nas, row('old', 1, '192.0.2.4:51999'), vps], Outside: ['old'] }
    assert.equal(await prepare(context, JSON.stringify(input)), '10.210.2.1')
    assert.deepEqual(hostsIn(files), [
      'nas 10.210.2.0/24 NAT',
      'old 10.210.1.0/24 192.0.2.4:51999',
      'vps 10.210.7.0/24 198.51.100.7:4500',
    ])
    assert.equal(readHostEntries(JSON.parse(`${files['/key.hosts']}`).instances).length, 1)
  })

  it('rejects wrong input, and changes nothing', async () => {
    const { context, files, world } = tunnelHost()
    const lists = [[null], [{ ...nas, Subnet: '10.210.2.1/24' }], [vps], [{ ...nas, PublicKey: keyOf('other') }]]
    for (const text of [
      '',
      '{"Host": "nas", "Hosts": 7}',
      ...lists.map((Hosts) => JSON.stringify({ Host: 'nas', Hosts })),
    ])
      await assert.rejects(prepare(context, text), matchSnapshot)
    assert.deepEqual([files, world.network], [{}, undefined])
  })
})

describe('"registrator network await-peers"', () => {
  const peers = mergedHosts('nas', [instance('vps', 7), instance('pi', 5)], tableOf(1, nas, vps, pi)).others

  /** `answering`: the addresses that answer from the fourth second on. */
  function wait(answering: string[], { needsAll = false, down = '', device = 'rollcall', hosts = peers } = {}) {
    let now = 0
    const members = hosts.map(({ host }) => ({ Name: host, Status: host === down ? 4 : 1 }))
    const tools = {
      routing: async () => ({ routes: routesOf(`10.210.0.0/16 ${device}`) }),
      largestPacket: async ([address = '']: string[]) => (now >= 4_000 && answering.includes(address) ? 64 : undefined),
    }
    const context = { tools, now: () => now, client: { agent: { members: async () => ({ value: members }) } } }
    const pause = async (time: number) => {
      now += time
    }
    return awaitPeers(context as unknown as NetworkContext, hosts, { timeout: 10_000, needsAll, pause })
  }

  it('ends when one peer answers, or at once without peers', async () => {
    assert.deepEqual([await wait(['10.210.7.1']), await wait([], { hosts: [] })], [['10.210.7.1'], []])
  })

  it('with -all, waits for each peer that is not known to be down', async () => {
    assert.deepEqual(await wait(['10.210.7.1'], { needsAll: true, down: 'pi' }), ['10.210.7.1'])
    await assert.rejects(
      wait(['10.210.7.1'], { needsAll: true }),
      ({ message }: Error) => /\bpi\b/.test(message) && !/vps/.test(message),
    )
  })

  it('names the silent peers, and takes no answer from outside the tunnel', async () => {
    await assert.rejects(wait(['10.210.7.1'], { device: 'eth0' }), matchSnapshot)
  })
})

describe('the activity of a device', () => {
  it('changes only when the device connects or disconnects', () => {
    const devices = [{ Name: 'phone', PublicKey: 'key', Address: '10.210.0.2', Host: 'nas' }]
    const peer = { publicKey: 'key', endpoint: undefined, subnets: [], received: 0, sent: 0, keepalive: false }
    let activity = new Map()
    // The last handshake is 0 again after a restart of wireguard-go.
    const states = [
      [0, 100],
      [1000, 1005],
      [1120, 1125],
      [1120, 1300],
      [0, 1400],
    ].map(([handshakeAt = 0, now = 0]) => {
      activity = deviceActivity(devices, [{ ...peer, handshakeAt }], activity, now)
      return Object.values(activity.get('phone')).join(' ')
    })
    assert.deepEqual(states, ['false 0', 'true 1000', 'true 1000', 'false 1120', 'false 1120'])
  })
})

describe('the file with the table of peers', () => {
  async function load(text?: string): Promise<[PeerTable, string[]]> {
    const { copy, world } = tunnelHost(text === undefined ? {} : { '/key.peers': text })
    await copy.load()
    return [copy.table, world.warnings]
  }

  it('has a format beside the fields of the table', async () => {
    const files = saved(tableOf(3, nas))
    await tunnelHost(files).watch(tableOf(4, nas, vps))
    assert.deepEqual(JSON.parse(files['/key.peers']), { Format: 1, ...tableOf(4, nas, vps), ListedAt: 4 })
  })

  it('may be missing, or lack the format', async () => {
    const table = { ...tableOf(3, nas), ListedAt: 2, IsUnlisted: true }
    assert.deepEqual(await load(JSON.stringify(table)), [table, []])
    assert.deepEqual(await load(), [{ Hosts: [], Devices: [] }, []])
  })

  it('causes a warning if it is empty or has a newer format', async () => {
    for (const text of ['', JSON.stringify({ Format: 2, ...tableOf(3, nas) })]) {
      const [{ Hosts }, warnings] = await load(text)
      assert.deepEqual([Hosts, warnings.length], [[], 1])
      matchSnapshot(warnings[0])
    }
  })

  it('keeps its valid rows if other parts are invalid', async () => {
    const [table, [warning]] = await load(JSON.stringify({ Hosts: [null, vps], Devices: 7, Index: '9' }))
    assert.deepEqual(table, { Hosts: [vps], Devices: [] })
    assertMentions(warning, 'Hosts[0]', 'Devices', 'Index')
  })
})
