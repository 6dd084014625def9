import assert from 'node:assert/strict'
import type { CatalogServiceShape, Client } from 'registry/client'
import type { DockerNetwork } from './docker-network.ts'
import type { HostTools } from './host-tools.ts'
import { type KernelState, readTunnel } from './kernel-state.ts'
import type { Command } from './network-plan.ts'
import { PrivateNetwork } from './private-network.ts'

const key = (letter: string) => `${letter.repeat(43)}=`

const instance = (Node: string, subnet: string, letter: string, CreateIndex: number): CatalogServiceShape => ({
  ...{ ID: '', Node, Address: '', Datacenter: 'dc1', TaggedAddresses: null, NodeMeta: null, CreateIndex },
  ...{ ServiceID: `rollcall-network-${subnet}`, ServiceName: 'rollcall-network', ServiceTags: [] },
  ...{ ServiceAddress: `10.0.77.${CreateIndex}`, ServicePort: 51820, ServiceMeta: { 'public-key': key(letter) } },
})

/** A host without a registry, whose kernel has nothing of the network. */
function lonelyHost(files: Record<string, string>, answersDns: boolean, projects?: object) {
  const commands: string[] = []
  const clock = { now: 1_000_000 }
  const state: KernelState = { tunnel: undefined, routes: [], rules: { filter: [], nat: [] } }
  const tools = {
    state: async () => state,
    makeTunnel: async () => readTunnel('[{"mtu":1420,"flags":[],"addr_info":[]}]', '(none)\t(none)\t40000\toff\n'),
    async execute({ program, words, input = [] }: Command) {
      commands.push(`${program} ${words.join(' ')}`, ...input)
    },
    publicKey: async () => key('a'),
    askDns: async () => (answersDns ? 'found' : 'silent'),
    read: async (file: string) => files[file] ?? assert.fail('no such file'),
  }
  const network = new PrivateNetwork({
    client: { catalog: { service: () => Promise.reject(new Error('connection refused')) } } as unknown as Client,
    docker: { guests: async () => [], needsMasquerade: async () => false } as unknown as DockerNetwork,
    tools: tools as unknown as HostTools,
    projects: projects as never,
    ...{ log: () => {}, port: 51820, mtu: 1420, privateKeyFile: '/key', dns: '172.17.0.1:8654' },
    ...{ now: () => clock.now, timeText: String },
  })
  return { network, commands, clock }
}

describe('a host of the private network whose registry is away', () => {
  const instances = [instance('host1', '10.210.1.0', 'a', 22), instance('host2', '10.210.2.0', 'b', 16)]
  const files = { '/key.hosts': JSON.stringify({ host: 'host1', instances }) }

  it('starts with the hosts that there were last', async () => {
    const { network, commands } = lonelyHost(files, true)
    await network.restore()
    assert.match(
      commands[0] ?? '',
      /^wg set rollcall .* endpoint 10\.0\.77\.16:51820 .* allowed-ips 10\.210\.2\.0\/24$/,
    )
    assert.ok(commands.includes('route add 10.210.2.0/24 dev rollcall'))
    assert.ok(commands.some((command) => command.includes('--to-destination 172.17.0.1:8654')))
  })

  it('is connected although its projects fail', async () => {
    const { network, commands } = lonelyHost(files, true, { goal: () => Promise.reject(new Error('no space left')) })
    await network.restore()
    assert.ok(commands.includes('route add 10.210.2.0/24 dev rollcall'))
  })

  it('leaves names to the resolver of the host when the agent is away for longer than a restart, and keeps the ways', async () => {
    const { network, commands, clock } = lonelyHost(files, false)
    await network.restore()
    await assert.rejects(network.round(new AbortController().signal), /connection refused/)
    for (const [passed, isLed] of [
      [0, true],
      [9_999, true],
      [1, false],
    ] as const) {
      clock.now += passed
      commands.length = 0
      await network.keep()
      assert.ok(commands.includes('route add 10.210.2.0/24 dev rollcall'))
      assert.equal(
        commands.some((command) => command.includes('--to-destination')),
        isLed,
      )
    }
  })

  it('changes nothing when it was in no network, or its notes are damaged', async () => {
    for (const damaged of [{}, { '/key.hosts': '{"host":' }, { '/key.hosts': '{"instances":7}' }]) {
      const { network, commands } = lonelyHost(damaged, true)
      await network.restore()
      assert.deepEqual(commands, [])
    }
  })
})
