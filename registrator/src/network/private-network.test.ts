import assert from 'node:assert/strict'
import type { CatalogServiceShape, Client } from 'registry/client'
import { assertMentions } from '../../../test/mentions.ts'
import { dockerState, emptyKernel, routesOf, subnet } from '../../test/network-host.ts'
import type { Subnet } from '../subnet.ts'
import { ContainerObserver } from './containers/container-observer.ts'
import type { NetworkContext } from './context.ts'
import type { DockerNetwork } from './docker-network.ts'
import { HealthMonitor } from './health-monitor.ts'
import { projectPlanner } from './host-by-host/project-plan.ts'
import type { HostTools } from './host-tools.ts'
import { type KernelState, readRules, readTunnel } from './kernel-state.ts'
import type { Command } from './network-plan.ts'
import { PrivateNetwork } from './private-network.ts'

const key = (letter: string) => `${letter.repeat(42)}A=`

const instance = (Node: string, subnet: string, letter: string, CreateIndex: number): CatalogServiceShape => ({
  ...{ ID: '', Node, Address: '', Datacenter: 'dc1', TaggedAddresses: null, NodeMeta: null, CreateIndex },
  ...{ ServiceID: `rollcall-network-${subnet}`, ServiceName: 'rollcall-network', ServiceTags: [] },
  ...{ ServiceAddress: `10.0.77.${CreateIndex}`, ServicePort: 51820, ServiceMeta: { 'public-key': key(letter) } },
})

const networkOf = (context: NetworkContext) => new PrivateNetwork(context, new HealthMonitor(context))

/** A host without a registry, whose kernel has nothing of the network. */
function lonelyHost(
  files: Record<string, string>,
  answersDns: boolean,
  containers?: object,
  isInside = false,
  more: object = {},
) {
  const docker = { hasOthers: false, networks: [] as Subnet[] }
  const commands: string[] = []
  const clock = { now: 1_000_000 }
  const state: KernelState = { ...emptyKernel, tunnel: undefined }
  const tools = {
    state: async () => state,
    routing: async () => state,
    makeTunnel: async () => readTunnel('[{"mtu":1420,"flags":[],"addr_info":[]}]', '(none)\t(none)\t40000\toff\n'),
    async execute({ program, args, input = [] }: Command) {
      commands.push(`${program} ${args.join(' ')}`, ...input)
    },
    publicKey: async () => key('a'),
    largestPacket: async () => undefined,
    queryDns: async () => (answersDns ? 'found' : 'silent'),
    read: async (file: string) => files[file] ?? Promise.reject({ code: 'ENOENT' }),
    write: async (file: string, text: string) => Object.assign(files, { [file]: text }),
    remove: async (file: string) => delete files[file],
  }
  const refuse = () => Promise.reject(new Error('connection refused'))
  const network = networkOf({
    client: { catalog: { service: refuse }, agent: { services: refuse } } as unknown as Client,
    docker: {
      ...{ guests: async () => [], needsMasquerade: async () => false },
      ...{ placeholder: { ensure: async () => {} } },
      ...{ bridges: async () => [], ensure: async (network: Subnet) => docker.networks.push(network) },
      ...{ remove: async () => {}, hasOtherContainers: async () => docker.hasOthers },
    } as unknown as DockerNetwork,
    tools: tools as unknown as HostTools,
    tunnel: isInside ? { endpoint: undefined } : undefined,
    containers: containers as never,
    wake: () => {},
    ...{ log: () => {}, port: 51820, mtu: 1420, privateKeyFile: '/key', dns: '172.17.0.1:8654' },
    ...{ now: () => clock.now, timeText: String },
    ...more,
  })
  return { network, commands, clock, state, docker }
}

describe('a host of the private network for which all is well', () => {
  /** A host alone in its cluster. Its kernel takes on the rules of the first plan; `calls` has what each round asks for. */
  async function calmHost(containers?: object, kernel: Partial<KernelState> = {}) {
    const calls: string[] = []
    const noted = (name: string, value?: unknown) => async () => calls.push(name) && value
    const facts = '[{"mtu":1420,"flags":["UP"],"addr_info":[{"local":"10.210.1.1"}]}]'
    const world = {
      now: 0,
      index: 7,
      output: '',
      guests: [] as string[],
      rules: { filter: [], nat: [], raw: [] } as KernelState['rules'],
    }
    const state = async () => ({
      ...emptyKernel,
      tunnel: readTunnel(facts, `-\t${key('a')}\t51820\toff`),
      unreachable: [subnet('10.210.0.0/15')],
      rules: world.rules,
      ...kernel,
    })
    async function execute({ input = [] }: Command) {
      calls.push('execute')
      world.rules = readRules(input.join('\n').replace(/^-I/gm, '-A'))
    }
    const catalog = { service: async () => ({ index: world.index, value: [instance('host1', '10.210.1.0', 'a', 22)] }) }
    async function updateCheck(_id: string, _status: string, output: string) {
      calls.push('report')
      world.output = output
    }
    const agent = {
      self: noted('full', { value: { Config: { NodeName: 'host1' }, Member: { Addr: '10.0.77.22' } } }),
      ...{ services: async () => ({ value: {} }), members: async () => ({ value: [] }) },
      ...{ registerService: async () => {}, updateCheck },
    }
    const nothing = async () => {}
    const network = networkOf({
      client: { catalog, agent } as unknown as Client,
      docker: {
        ensure: nothing,
        guests: async () => world.guests,
        needsMasquerade: nothing,
        placeholder: { ensure: nothing },
      } as never,
      tools: { state, recentState: state, execute, publicKey: async () => key('a'), write: nothing } as never,
      ...{ log: () => {}, port: 51820, mtu: 1420, privateKeyFile: '/key', dns: undefined },
      containers: containers as never,
      wake: () => {},
      ...{ now: () => world.now, timeText: String },
    })
    async function round(isUrgent = false): Promise<string> {
      await network.round(new AbortController().signal, isUrgent)
      return calls.splice(0).join(' ')
    }
    assert.deepEqual([await round(), await round(), await round()], ['full execute report', 'full report', 'report'])
    return { world, round, network }
  }

  it('puts flushed rules back in the next round, also when they are flushed again at once', async () => {
    const { world, round } = await calmHost()
    for (const _ of [1, 2]) {
      world.rules = { filter: [], nat: [], raw: [] }
      assert.equal(await round(), 'full execute report')
    }
  })

  it('lets a new address of the registry in with the next round', async () => {
    const { world, round } = await calmHost()
    world.guests = ['172.19.0.2']
    assert.equal(await round(), 'full execute report')
    assert.match(Object.values(world.rules).join(), /172\.19\.0\.2/)
  })

  it('runs a full round after a change of the cluster or the host, and once a minute', async () => {
    const { world, round } = await calmHost()
    assert.deepEqual([await round(true), await round()], ['full report', 'report'])
    for (const cause of [() => world.index++, () => Object.assign(world, { now: 60_000 })]) {
      cause()
      assert.deepEqual([await round(), await round()], ['full report', 'report'])
    }
  })

  /** The parts that follow containers, for a host that runs none. `served` has the revision of the names that were served last. */
  function containerParts(projects: string[] = []) {
    const docker = { isBusy: false, emit: () => {}, served: 0 }
    const observer = new ContainerObserver({
      projectPlanner,
      docker: {
        async subscribe(onChange) {
          docker.emit = onChange
          return false
        },
        state: async () => (docker.isBusy ? assert.fail('timeout') : dockerState([])),
      },
      tools: { read: async () => '' },
      ...{ projects, dnsAddress: '172.17.0.1', slotsFile: '', onChange() {}, now: () => 0 },
    })
    const parts = {
      ...{ observer, lease: { hold() {}, warnings: [] }, probe: { verdict: 'reachable', run() {} } },
      listener: { listen: async () => ({ address: '172.17.0.1', port: 8656 }) },
      names: { serve: ({ revision }: { revision: number }) => Object.assign(docker, { served: revision }) },
    }
    return { docker, parts }
  }

  it('reads Docker in each round until it has answered after an event', async () => {
    const { docker, parts } = containerParts()
    const { round } = await calmHost(parts)
    docker.isBusy = true
    docker.emit()
    assert.deepEqual([await round(true), await round()], ['full report', 'full report'])
    docker.isBusy = false
    assert.deepEqual([await round(), await round()], ['full report', 'report'])
  })

  it('serves names with the latest revision after an event that changes no rule', async () => {
    const { docker, parts } = containerParts()
    const { network, round } = await calmHost(parts)
    docker.emit()
    await network.followContainers()
    assert.deepEqual([docker.served, await round()], [2, 'report'])
  })

  it('warns while a firewall blocks the DNS listener of its projects, or the listener cannot listen', async () => {
    const { parts } = containerParts(['blog'])
    const unreachable = ['10.210.0.0/15', '10.212.0.0/14'].map(subnet)
    const { world, round } = await calmHost(parts, { unreachable, routes: routesOf('10.212.2.0/23 rollcall') })
    const [healthy, { listen }] = [world.output, parts.listener]
    parts.probe.verdict = 'blocked'
    await round(true)
    assertMentions(world.output, 'iptables -I INPUT -d 172.17.0.1', 8656)
    parts.probe.verdict = 'reachable'
    parts.listener.listen = () => Promise.reject(new Error('bind EADDRNOTAVAIL'))
    await round(true)
    assertMentions(world.output, 'EADDRNOTAVAIL')
    parts.listener.listen = listen
    await round(true)
    assert.equal(world.output, healthy)
  })
})

describe('a host of the private network whose registry is away', () => {
  const instances = [instance('host1', '10.210.1.0', 'a', 22), instance('host2', '10.210.2.0', 'b', 16)]
  const saved = () => ({ '/key.hosts': JSON.stringify({ host: 'host1', instances }) })

  it('starts with the hosts that there were last', async () => {
    const { network, commands } = lonelyHost(saved(), true)
    await network.restore()
    assert.match(
      commands.find((command) => command.startsWith('wg ')) ?? '',
      /^wg set rollcall .* endpoint 10\.0\.77\.16:51820 .* allowed-ips 10\.210\.2\.0\/24$/,
    )
    assert.ok(commands.includes('route add 10.210.2.0/24 dev rollcall'))
    assert.ok(commands.some((command) => command.includes('--to-destination 172.17.0.1:8654')))
  })

  it('inside the tunnel, starts with the saved table, creates the Docker network, and can be removed', async () => {
    const Hosts = [
      { Name: 'nas', PublicKey: key('a'), Subnet: '10.210.6.0/24', Port: 51820, Endpoint: '' },
      { Name: 'vps', PublicKey: key('b'), Subnet: '10.210.3.0/24', Port: 4500, Endpoint: '198.51.100.7:4500' },
    ]
    const files = {
      '/key.hosts': '{"host":"nas","instances":[]}',
      '/key.peers': JSON.stringify({ Hosts, Devices: [] }),
    }
    const { network, commands, docker } = lonelyHost(files, true, undefined, true)
    await network.restore()
    assertMentions(commands.join('\n'), 'endpoint 198.51.100.7:4500', 'route add 10.210.3.0/24 dev rollcall')
    assert.deepEqual(docker.networks, [subnet('10.210.6.0/24')])
    await network.remove()
    assert.deepEqual(files, {})
  })

  it('inside the tunnel, reports its paths to an agent that has no leader', async () => {
    const row = (Name: string, n: number, letter: string, Endpoint: string) => ({
      ...{ Name, PublicKey: key(letter), Subnet: `10.210.${n}.0/24`, Port: 51820, Endpoint },
    })
    const files = {
      '/key.hosts': JSON.stringify({ host: 'nas', instances: [instance('nas', '10.210.3.0', 'a', 5)] }),
      '/key.peers': JSON.stringify({
        Hosts: [row('nas', 3, 'a', ''), row('vps', 1, 'b', '203.0.113.10:51820')],
        Devices: [],
      }),
    }
    const reports: string[] = []
    const agent = {
      ...{ services: async () => ({ value: {} }), members: async () => ({ value: [] }) },
      registerService: async ({ Meta }: { Meta: Record<string, string> }) => reports.push(`${Meta['paths-1']}`),
      updateCheck: async (_id: string, status: string) => reports.push(status),
    }
    const paths = {
      ...{ follow: () => {}, noteEndpoints: () => {}, statuses: new Map() },
      withMeta: () => ({ 'paths-1': 'vps=down=203.0.113.10' }),
    }
    const { network } = lonelyHost(files, true, undefined, true, { client: { agent }, paths })
    await network.restore()
    await network.offlineRound()
    assert.deepEqual([...new Set(reports)], ['vps=down=203.0.113.10', 'warning'])
  })

  it('blocks the addresses of the saved hosts first, and saves the routes for the next boot', async () => {
    const files: Record<string, string> = saved()
    const { network, commands, state } = lonelyHost(files, true)
    Object.assign(state, { routes: routesOf('10.0.0.0/8 tun0'), unreachable: [subnet('10.210.1.0/24')] })
    await network.restore()
    const routes = [1, 2].map((each) => `route replace unreachable 10.210.${each}.0/24 metric 4210`)
    assert.deepEqual(commands.slice(0, 2), ['ip -batch -', routes[1]])
    assert.equal(files['/key.routes'], `${routes.join('\n')}\n`)
  })

  it('is removed before the missing agent is reported, but keeps the routes while other containers run', async () => {
    for (const hasOthers of [true, false]) {
      const files = { ...saved(), '/key.routes': '', '/key.containers': '' }
      const { network, commands, state, docker } = lonelyHost(files, true)
      Object.assign(state, { tunnel: emptyKernel.tunnel, unreachable: [subnet('10.210.0.0/15')] })
      docker.hasOthers = hasOthers
      await assert.rejects(network.remove(), /connection refused/)
      const routes = hasOthers ? [] : ['ip -batch -', 'route delete unreachable 10.210.0.0/15 metric 4210']
      const table = ['nft --file -', 'add table netdev rollcall', 'delete table netdev rollcall']
      assert.deepEqual([commands, files], [['ip -batch -', 'link delete dev rollcall', ...table, ...routes], {}])
    }
  })

  it('is connected although its projects fail', async () => {
    const observer = { observe: () => Promise.reject(new Error('no space left')) }
    const { network, commands } = lonelyHost(saved(), true, { observer })
    await network.restore()
    assert.ok(commands.includes('route add 10.210.2.0/24 dev rollcall'))
  })

  it('leaves names to the resolver of the host when the agent is away for longer than a restart, and keeps the ways', async () => {
    const { network, commands, clock } = lonelyHost(saved(), false)
    await network.restore()
    await assert.rejects(network.round(new AbortController().signal), /connection refused/)
    for (const [passed, isRedirected] of [
      [0, true],
      [9_999, true],
      [1, false],
    ] as const) {
      clock.now += passed
      commands.length = 0
      await network.offlineRound()
      assert.ok(commands.includes('route add 10.210.2.0/24 dev rollcall'))
      assert.equal(
        commands.some((command) => command.includes('--to-destination')),
        isRedirected,
      )
    }
  })

  it('does nothing when it was in no network, or its notes are damaged', async () => {
    for (const damaged of [{}, { '/key.hosts': '{"host":' }, { '/key.hosts': '{"instances":7}' }]) {
      const { network, commands } = lonelyHost(damaged, true)
      await network.restore()
      assert.deepEqual(commands, [])
    }
  })
})
