/** The project git publishes its port 22 as 222/tcp, and its port 5353 as 53/udp. Both ports follow the service. */
import assert from 'node:assert/strict'
import { nameserversLabel, readNetworks } from 'registry/spanning-networks'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { chainsOf, packet, verdict } from '../../../test/chain-verdicts.ts'
import { entry, host, inspected, routesOf } from '../../../test/network-host.ts'
import type { InspectedContainer } from '../containers/local-containers.ts'
import type { HostEntry } from '../host-entries.ts'
import type { Command } from '../network-plan.ts'
import { parsePorts, portText, readPortOwners, withPortOwners } from './following-ports.ts'
import { readHostSockets } from './host-sockets.ts'

const routes = routesOf('172.17.0.0/16 docker0', '10.0.77.0/24 eth0', '10.216.0.0/21 br-gitdefault00')
const PortBindings = {
  '22/tcp': [{ HostIp: '', HostPort: '222' }],
  '5353/udp': [{ HostIp: '127.0.210.53', HostPort: '53' }],
  '3000/tcp': [{ HostIp: '', HostPort: '3000' }],
}

function server(address: string, labels = {}, more: Partial<InspectedContainer> = {}): InspectedContainer {
  const container = inspected('git', 'server', { git_default: address }, { PortBindings })
  const Labels = { ...container.Config.Labels, [nameserversLabel]: '', 'rollcall.publish': '222, 53/udp', ...labels }
  return { ...container, Config: { Labels }, ...more }
}

async function entryWith(number: number, ...containers: InspectedContainer[]): Promise<HostEntry> {
  const other = host(containers, {}, number)
  await other.apply([], { routes }, true)
  return other.entry()
}

const client = 'eth0 203.0.113.9'
const floating = 'eth0 10.0.77.50'
const ssh = { '--dport': '222', '--dst-type': 'LOCAL' }
const dns = { '--dport': '53', '--dst-type': 'LOCAL', '-p': 'udp' }

const translation = ({ commands }: { commands: Command[] }, from = client, to = floating, more = ssh) =>
  verdict(chainsOf(commands), 'ROLLCALL-NAMES', packet(from, to, more))

/** A packet of a client's connection to port 222, after the translation to this destination. */
function filtering({ commands }: { commands: Command[] }, destination: string, more = {}): string {
  const connection = {
    '--ctstate': 'NEW,DNAT',
    '--ctreplsrc': destination.split(' ')[1] ?? '',
    '--ctorigdstport': '222',
  }
  return verdict(chainsOf(commands), 'ROLLCALL', packet(client, destination, { ...connection, ...more }))
}

const deletionsOf = ({ commands }: { commands: Command[] }) =>
  commands.flatMap(({ program, input = [] }) => (program === 'conntrack' ? input : []))

function rulesAfter({ commands }: { commands: Command[] }) {
  const text = commands.find(({ program }) => program === 'iptables-restore')?.input?.join('\n') ?? ''
  const rulesOf = (table: string) => text.split(`*${table}\n`)[1]?.split('\nCOMMIT')[0]?.split('\n') ?? []
  return { raw: rulesOf('raw'), nat: rulesOf('nat'), filter: rulesOf('filter') }
}

describe('the label rollcall.publish', () => {
  it('takes ports and ranges in any case, with commas, spaces or line breaks', () => {
    const { ports, invalid } = parsePorts(' 222,53/UDP\n 5000-5001/udp  222/tcp, ')
    assert.deepEqual(ports.map(portText), ['222/tcp', '53/udp', '5000/udp', '5001/udp'])
    assert.deepEqual(invalid, [])
  })

  it('names each invalid item', () => {
    const items = ['222:22', '0', '65536', '9-8', '1/sctp', 'true', '1;2']
    assert.deepEqual(parsePorts(items.join(', ')), { ports: [], invalid: items })
  })

  it('is announced only for the listed ports that Docker publishes on all addresses', async () => {
    const bindings = { ...PortBindings, '80/tcp': [{ HostIp: '127.0.0.1', HostPort: '8080' }] }
    const container = server('10.216.0.130', { 'rollcall.publish': '222 53/udp 8080 9 222/udp' })
    const { meta } = await entryWith(2, { ...container, HostConfig: { PortBindings: bindings } })
    assert.deepEqual(
      readPortOwners(meta).map(
        ({ name, project, state, ports }) => `${name} ${project} ${state} ${ports.map(portText)}`,
      ),
      ['git-server-1 git ready 222/tcp,53/udp'],
    )
    assert.equal(readNetworks(meta)?.forwardsPorts, true)
  })

  it('is ignored on a one-off container, and on a container that the plugin has not created', async () => {
    const plain = server('10.216.0.131')
    delete plain.Config.Labels?.[nameserversLabel]
    const { meta } = await entryWith(2, server('10.216.0.130', { 'com.docker.compose.oneoff': 'True' }), plain)
    assert.deepEqual(readPortOwners(meta), [])
  })

  it('is ignored on the container of a scheduled job', async () => {
    const { meta } = await entryWith(2, server('10.216.0.130', { 'rollcall.schedule': '@daily' }))
    assert.deepEqual(readPortOwners(meta), [])
  })

  it('never takes a port of the cluster, whatever a host announces', async () => {
    const { ports } = parsePorts('8300 51820/udp 222')
    const meta = withPortOwners({}, [{ name: 'a', project: '', generation: 0, state: 'ready', ports }])
    const planned = await host([]).apply([entry(2, meta)], { routes }, true)
    assert.equal(translation(planned), 'DNAT 10.210.2.1:222')
    assert.equal(translation(planned, client, floating, { ...ssh, '--dport': '8300' }), 'RETURN')
    assert.equal(translation(planned, client, floating, { ...dns, '--dport': '51820' }), 'RETURN')
  })
})

describe('a port that follows its service', () => {
  it("leads from a host without the project to the container's host, with an address that the tunnel accepts", async () => {
    const planned = await host([]).apply([await entryWith(2, server('10.216.0.130'))], { routes }, true)
    assert.equal(translation(planned), 'DNAT 10.210.2.1:222')
    assert.equal(translation(planned, client, floating, dns), 'DNAT 10.210.2.1:53')
    assert.equal(filtering(planned, 'rollcall 10.210.2.1'), 'ACCEPT')
    const translated = packet(client, 'rollcall 10.210.2.1', { '--dport': '222', '--ctstate': 'DNAT' })
    assert.equal(verdict(chainsOf(planned.commands), 'ROLLCALL-SOURCE', translated), 'SNAT 10.210.1.0')
  })

  it('opens the tunnel to nothing else', async () => {
    const planned = await host([]).apply([await entryWith(2, server('10.216.0.130'))], { routes }, true)
    assert.equal(translation(planned, client, floating, { ...ssh, '--dport': '3000' }), 'RETURN')
    assert.equal(filtering(planned, 'rollcall 10.210.2.1', { '--ctstate': 'NEW' }), 'DROP')
    assert.equal(filtering(planned, 'rollcall 10.210.2.1', { '--ctorigdstport': '8300' }), 'DROP')
    assert.equal(filtering(planned, 'rollcall 10.210.2.2'), 'DROP')
  })

  it('leaves docker0, loopback, the gateways and other machines alone', async () => {
    const planned = await host([server('10.216.0.2')]).apply([], { routes }, true)
    const query = (to: string, more = {}) =>
      verdict(chainsOf(planned.commands), 'ROLLCALL-P-PORT-TARGETS', packet(client, to, { ...dns, ...more }))
    assert.equal(query(floating), 'DNAT 10.216.0.2:5353')
    assert.equal(query('docker0 172.17.0.1'), 'RETURN')
    assert.equal(query('lo 127.0.0.53'), 'RETURN')
    assert.equal(query('br-gitdefault00 10.216.0.1'), 'RETURN')
    assert.equal(query('eth0 192.0.2.53', { '--dst-type': 'UNICAST' }), 'RETURN')
  })

  it("leads to the local container, and keeps the client's address unless the client is a neighbour", async () => {
    const planned = await host([server('10.216.0.2')]).apply(
      [await entryWith(2, server('10.216.0.130'))],
      { routes },
      true,
    )
    assert.equal(translation(planned), 'DNAT 10.216.0.2:22')
    assert.equal(translation(planned, 'rollcall 10.210.3.0', 'rollcall 10.210.1.1'), 'DNAT 10.216.0.2:22')
    const source = (from: string, original: string) => {
      const connection = { '--dport': '22', '--ctstate': 'DNAT', '--ctorigdst': original, '--ctorigdstport': '222' }
      return verdict(
        chainsOf(planned.commands),
        'ROLLCALL-SOURCE',
        packet(from, 'br-gitdefault00 10.216.0.2', connection),
      )
    }
    assert.equal(source(client, '10.0.77.50'), 'RETURN')
    assert.equal(source('br-gitdefault00 10.216.0.3', '10.0.77.50'), 'MASQUERADE')
  })

  it('takes no second hop', async () => {
    const planned = await host([]).apply([await entryWith(2, server('10.216.0.130'))], { routes }, true)
    assert.equal(translation(planned, 'rollcall 10.210.3.0', 'rollcall 10.210.1.1'), 'RETURN')
  })

  for (const [title, change] of Object.entries({
    unhealthy: { State: { Running: true, health: 'unhealthy' } },
    paused: { State: { Running: true, Status: 'paused' } },
    stopping: { Name: '/git-server-1.rollcall-stopping' },
  }))
    it(`avoids a container that is ${title}, and keeps its open connections`, async () => {
      const other = await entryWith(2, server('10.216.0.130', {}, { Name: '/git-server-2' }))
      const planned = await host([server('10.216.0.2', {}, change)]).apply([other], { routes }, true)
      assert.equal(translation(planned), 'DNAT 10.210.2.1:222')
      assert.equal(filtering(planned, 'br-gitdefault00 10.216.0.2', { '--ctstate': 'ESTABLISHED,DNAT' }), 'ACCEPT')
    })

  it('leads to the successor of a takeover, also on the host whose fenced container still runs', async () => {
    const successor = await entryWith(3, server('10.216.1.2', { 'rollcall.generation': '1' }))
    const former = host([server('10.216.0.130')], {}, 2)
    assert.equal(translation(await former.apply([successor], { routes }, true)), 'DNAT 10.210.3.1:222')
    assert.equal(
      translation(await host([]).apply([former.entry(), successor], { routes }, true)),
      'DNAT 10.210.3.1:222',
    )
  })

  it('stays with the running container while a move has only created the successor', async () => {
    const created = server('10.216.1.2', { 'rollcall.generation': '1' }, { State: { Running: false } })
    const others = [await entryWith(2, server('10.216.0.130')), await entryWith(3, created)]
    assert.equal(translation(await host([]).apply(others, { routes }, true)), 'DNAT 10.210.2.1:222')
  })

  it('prefers the replica on an available host, but keeps using a host that is only suspected', async () => {
    const others = [
      await entryWith(2, server('10.216.0.130')),
      await entryWith(3, server('10.216.1.2', {}, { Name: '/git-server-2' })),
    ]
    const one = host([])
    assert.equal(translation(await one.apply(others, { routes }, true)), 'DNAT 10.210.3.1:222')
    one.world.stages.set('host3', 'suspected')
    assert.equal(translation(await one.apply(others, { routes }, true)), 'DNAT 10.210.2.1:222')
    one.world.stages.set('host2', 'failed')
    assert.equal(translation(await one.apply(others, { routes }, true)), 'DNAT 10.210.3.1:222')
  })

  it('refuses new connections to a silent host, and resets the connections to a failed host', async () => {
    const others = [await entryWith(2, server('10.216.0.130'))]
    const one = host([])
    const open = { '--ctstate': 'ESTABLISHED,DNAT' }
    one.world.stages.set('host2', 'silent')
    const silent = await one.apply(others, { routes }, true)
    assert.equal(filtering(silent, 'rollcall 10.210.2.1'), 'REJECT tcp-reset')
    assert.equal(filtering(silent, 'rollcall 10.210.2.1', open), 'ACCEPT')
    one.world.stages.set('host2', 'failed')
    assert.equal(filtering(await one.apply(others, { routes }, true), 'rollcall 10.210.2.1', open), 'REJECT tcp-reset')
  })

  it("forgets the former container's connections and the port's UDP flows, but not the containers' DNS queries", async () => {
    const former = await entryWith(2, server('10.216.0.130'))
    const successor = await entryWith(3, server('10.216.1.2', { 'rollcall.generation': '1' }))
    const one = host([])
    one.world.sockets = { addresses: ['127.0.0.1', '172.17.0.1', '10.0.77.50'], listeners: [] }
    const rules = rulesAfter(await one.apply([former], { routes }, true))
    assert.deepEqual(deletionsOf(await one.apply([former], { routes, rules }, true)), [])
    assert.deepEqual(deletionsOf(await one.apply([former, successor], { routes, rules }, true)), [
      '-D -p tcp --reply-src 10.210.2.1 --orig-port-dst 222',
      '-D -p udp --reply-src 10.210.2.1 --orig-port-dst 53',
      '-D -p udp --orig-dst 10.0.77.50 --orig-port-dst 53',
    ])
  })

  it('leaves the port to a program of the host, and says so', async () => {
    const one = host([])
    one.world.sockets = {
      addresses: [],
      listeners: [
        { host: '::', port: 222, protocol: 'tcp' },
        ...['172.17.0.1', '127.0.0.53', '10.0.77.1'].map((host) => ({ host, port: 53, protocol: 'udp' as const })),
      ],
    }
    const planned = await one.apply([await entryWith(2, server('10.216.0.130'))], { routes }, true)
    assert.equal(translation(planned), 'RETURN')
    assert.equal(translation(planned, client, 'eth0 10.0.77.1', dns), 'RETURN')
    assert.equal(translation(planned, client, floating, dns), 'DNAT 10.210.2.1:53')
    matchSnapshot(planned.ports?.warnings)
  })

  it("does not take Docker's socket for another program", async () => {
    const one = host([server('10.216.0.2')])
    one.world.sockets = { addresses: [], listeners: [{ host: '0.0.0.0', port: 222, protocol: 'tcp' }] }
    const planned = await one.apply([], { routes }, true)
    assert.equal(translation(planned), 'DNAT 10.216.0.2:22')
    assert.deepEqual(planned.ports?.warnings, [])
  })

  it('reads the listening sockets at these ports, also without IPv6', async () => {
    const line = (local: string, state: string) => `0: ${local} 00000000:0000 ${state} 0:0 0:0 0 0 0 1`
    const tables: Record<string, string> = {
      '/proc/net/tcp': ['', line('00000000:00DE', '0A'), line('00000000:0016', '0A'), line('014D000A:00DE', '01')].join(
        '\n',
      ),
      '/proc/net/udp': ['', line('010011AC:0035', '07')].join('\n'),
    }
    const read = async (path: string) => tables[path] ?? assert.fail(path)
    const { listeners } = await readHostSockets(
      { read, addresses: () => [] },
      readPortOwners((await entryWith(2, server('10.216.0.130'))).meta),
    )
    assert.deepEqual(listeners, [
      { host: '0.0.0.0', port: 222, protocol: 'tcp' },
      { host: '172.17.0.1', port: 53, protocol: 'udp' },
    ])
  })
})
