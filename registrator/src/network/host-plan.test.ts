import assert from 'node:assert/strict'
import { type ProjectContainer, projectMeta, readProjects } from 'registry/projects'
import { assertMentions } from '../../../test/mentions.ts'
import { emptyKernel, entry, subnet } from '../../test/network-host.ts'
import type { ContainerInput } from './containers/container-plan.ts'
import type { LocalContainer } from './containers/listed-projects.ts'
import { Neighbourhood } from './host-by-host/neighbourhood.ts'
import { projectPlanner } from './host-by-host/project-plan.ts'
import { addressCount } from './host-by-host/tunnel-addresses.ts'
import { type HostPlan, initialState, type Observation, plan } from './host-plan.ts'

const container = (service: string): Omit<ProjectContainer, 'host' | 'address'> => ({
  project: 'blog',
  name: `blog-${service}-1`,
  isRunning: true,
  nameFault: undefined,
  networks: [{ name: 'blog_default', aliases: [service], isInternal: false }],
})

const host2 = {
  ...entry(2),
  meta: projectMeta(['blog'], [{ ...container('db'), host: 'host2', address: '10.212.4.1' }]).meta,
}

/** This host runs these services of the project `blog`. */
function projectsWith(...services: string[]): ContainerInput {
  const containers = services.map(
    (service, at): LocalContainer => ({
      ...container(service),
      attachments: [
        {
          network: 'blog_default',
          bridge: 'br-blog',
          address: `172.20.${at >> 7}.${2 + (at % 128)}`,
          isOwn: true,
          isDefault: true,
        },
      ],
      startedAt: 0,
    }),
  )
  return {
    projects: ['blog'],
    projectPlanner,
    docker: {
      containers,
      bridges: ['br-blog'],
      portOwners: [],
      members: [],
      bypassing: [],
      occupied: [],
      usesNftables: false,
      hostPorts: { bridges: [], ranges: [] },
      spanning: { parts: [], containers: [], projects: [] },
    },
    owners: new Map(),
    resolver: { servers: ['172.17.0.1'], fallbacks: [], options: [], searchDomains: [] },
    savedSlots: [],
    listener: { address: '172.17.0.1', port: 1001, servesAll: true },
    revision: 1,
  }
}

/** The tunnel is connected to host2. Routes and rules are missing. */
const observed: Observation = {
  ...{ port: 51820, mtu: 1420, privateKeyFile: '/key', publicKey: 'key1', dns: '172.17.0.1:8654' },
  ...{
    own: entry(1),
    others: [host2],
    devices: [],
    dockerBridges: [],
    guests: ['172.18.0.2'],
    needsMasquerade: false,
    now: 1000,
  },
  downHosts: new Set(),
  kernel: {
    ...emptyKernel,
    tunnel: {
      ...{ publicKey: 'key1', port: 51820, mtu: 1420, isUp: true, addresses: ['10.210.1.1'] },
      peers: [
        {
          ...{ publicKey: 'key2', endpoint: '10.0.77.2:51820', subnets: ['10.210.2.0/24'] },
          ...{ handshakeAt: 990, received: 1, sent: 1, keepalive: true },
        },
      ],
    },
  },
}

const linesOf = ({ commands }: HostPlan, wanted: string): string[] =>
  commands.flatMap(({ program, args, input }) => (program === wanted ? (input ?? [args.join(' ')]) : []))

const announced = ({ state }: HostPlan): string[] =>
  readProjects('host1', state.containers?.meta).containers.map(({ name, address }) => `${name} ${address}`)

describe('the plan of a host', () => {
  it('has only commands, guarded ranges and state if no containers are observed', () => {
    const { commands, ...rest } = plan(observed, initialState)
    assert.deepEqual(
      commands.map(({ program }) => program),
      ['ip', 'iptables-restore', 'ip'],
    )
    assert.deepEqual(rest, {
      guarded: [subnet('10.210.0.0/15')],
      state: {
        addresses: new Map([['host2', '10.0.77.2']]),
        guests: ['172.18.0.2'],
        containers: undefined,
        ports: undefined,
      },
    })
  })

  it('changes the endpoint of a connected host only if its address differs from that in the previous plan', () => {
    const moved = { ...observed, others: [{ ...host2, address: '10.0.77.99' }] }
    const next = plan(moved, plan(observed, initialState).state)
    assert.deepEqual(linesOf(next, 'wg'), ['set rollcall peer key2 endpoint 10.0.77.99:51820'])
    assert.deepEqual(linesOf(plan(moved, next.state), 'wg'), [])
    assert.deepEqual(linesOf(plan(moved, initialState), 'wg'), [])
  })

  it('gives a project an address, a route, rules, Meta and names', () => {
    const next = plan({ ...observed, containers: projectsWith('web') }, initialState)
    assert.deepEqual(next.slotsToSave, [['blog-web-1', 1]])
    assert.deepEqual(announced(next), ['blog-web-1 10.212.2.1'])
    assert.ok(linesOf(next, 'ip').includes('route add 10.212.4.0/23 dev rollcall'))
    const rules = linesOf(next, 'iptables-restore')
    assert.ok(rules.includes('-A ROLLCALL-P-TARGET -d 10.212.2.1/32 -j DNAT --to-destination 172.20.0.2'))
    assert.ok(rules.includes('-A ROLLCALL-P-LISTENER -p udp -j DNAT --to-destination 172.17.0.1:1001'))
    const { local, remote } = next.state.containers!.projects
    assert.equal(new Neighbourhood(local, remote).destination('172.20.0.2', 'db')?.outcome, 'other-hosts')
  })

  it('continues with the saved addresses, and saves only changed addresses', () => {
    const savedSlots = [['blog-old-1', 1] as const, ['blog-web-1', 2] as const]
    const first = plan({ ...observed, containers: { ...projectsWith('web'), savedSlots } }, initialState)
    assert.deepEqual([announced(first), first.slotsToSave], [['blog-web-1 10.212.2.2'], undefined])
    const grown = { ...observed, containers: { ...projectsWith('api', 'web'), savedSlots } }
    const second = plan(grown, first.state)
    assert.deepEqual(second.slotsToSave, [...savedSlots, ['blog-api-1', 3]])
    assert.equal(plan(grown, second.state).slotsToSave, undefined)
  })

  it('reuses the plan of containers until its input changes', () => {
    const containers = projectsWith('web')
    const { state } = plan({ ...observed, containers }, initialState)
    const again = plan({ ...observed, containers: { ...containers, revision: 2 } }, state)
    assert.equal(again.state.containers, state.containers)
    const alone = plan({ ...observed, containers, others: [] }, state)
    assert.deepEqual(alone.state.containers?.projects.remote, [])
  })

  it('keeps the Meta of containers that are not observed, but has no rules for them', () => {
    const next = plan(observed, plan({ ...observed, containers: projectsWith('web') }, initialState).state)
    assert.deepEqual(announced(next), ['blog-web-1 10.212.2.1'])
    assert.deepEqual(next.commands, plan(observed, initialState).commands)
  })

  it('connects a project, but redirects no query to the DNS listener until it listens', () => {
    const containers = projectsWith('web')
    const failed = plan({ ...observed, containers: { ...containers, listener: undefined } }, initialState)
    const hasChain = (name: string) => linesOf(failed, 'iptables-restore').includes(`:ROLLCALL-P-${name} - [0:0]`)
    assert.deepEqual(['TARGET', 'LISTENER'].map(hasChain), [true, false])
    const next = plan({ ...observed, containers }, failed.state)
    assert.deepEqual(next.commands, plan({ ...observed, containers }, initialState).commands)
  })

  it('warns about containers that other hosts do not learn of', () => {
    const services = Array.from({ length: addressCount + 3 }, (_, at) => `s${at}`)
    const next = plan({ ...observed, containers: projectsWith(...services) }, initialState)
    assertMentions(next.state.containers?.warnings[0], Math.max(3, services.length - announced(next).length))
  })
})
