import assert from 'node:assert/strict'
import { type ProjectContainer, projectMeta, readProjects } from 'registry/projects'
import { assertMentions } from '../../../test/mentions.ts'
import { parseSubnet } from '../subnet.ts'
import type { ProjectInput } from './containers/container-plan.ts'
import type { LocalContainer } from './containers/local-containers.ts'
import { addressCount } from './containers/tunnel-addresses.ts'
import type { HostEntry } from './host-entries.ts'
import { type HostPlan, initialState, type Observation, plan } from './host-plan.ts'

const entry = (number: number): HostEntry => ({
  host: `host${number}`,
  subnet: parseSubnet(`10.210.${number}.0/24`) ?? assert.fail(),
  publicKey: `key${number}`,
  address: `10.0.77.${number}`,
  port: 51820,
})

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
function projectsWith(...services: string[]): ProjectInput {
  const containers = services.map(
    (service, at): LocalContainer => ({
      ...container(service),
      attachments: [{ bridge: 'br-blog', address: `172.20.${at >> 7}.${2 + (at % 128)}`, isOwn: true }],
    }),
  )
  return {
    names: ['blog'],
    docker: { containers, bridges: ['br-blog'] },
    resolver: { servers: ['172.17.0.1'], options: [], searchDomains: [] },
    savedSlots: [],
    dnsAddress: '172.17.0.1',
    ports: { udp: 1001, tcp: 1002 },
    revision: 1,
  }
}

/** The tunnel is connected to host2. Routes and rules are missing. */
const observed: Observation = {
  ...{ port: 51820, mtu: 1420, privateKeyFile: '/key', publicKey: 'key1', dns: '172.17.0.1:8654' },
  ...{ own: entry(1), others: [host2], guests: ['172.18.0.2'], needsMasquerade: false, now: 1000 },
  kernel: {
    tunnel: {
      ...{ publicKey: 'key1', port: 51820, mtu: 1420, isUp: true, addresses: ['10.210.1.1'] },
      peers: [
        {
          ...{ publicKey: 'key2', endpoint: '10.0.77.2:51820', subnets: ['10.210.2.0/24'] },
          ...{ handshakeAt: 990, received: 1, sent: 1, keepalive: true },
        },
      ],
    },
    routes: [],
    rules: { filter: [], nat: [] },
  },
}

const linesOf = ({ commands }: HostPlan, wanted: string): string[] =>
  commands.flatMap(({ program, args, input }) => (program === wanted ? (input ?? [args.join(' ')]) : []))

const announced = ({ state }: HostPlan): string[] =>
  readProjects('host1', state.projects?.meta).containers.map(({ name, address }) => `${name} ${address}`)

describe('the plan of a host', () => {
  it('has only commands and state if the host has no projects', () => {
    const { commands, ...rest } = plan(observed, initialState)
    assert.deepEqual(
      commands.map(({ program }) => program),
      ['ip', 'iptables-restore'],
    )
    assert.deepEqual(rest, {
      state: { addresses: new Map([['host2', '10.0.77.2']]), guests: ['172.18.0.2'], projects: undefined },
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
    const next = plan({ ...observed, projects: projectsWith('web') }, initialState)
    assert.deepEqual(next.slotsToSave, [['blog-web-1', 1]])
    assert.deepEqual(announced(next), ['blog-web-1 10.212.2.1'])
    assert.ok(linesOf(next, 'ip').includes('route add 10.212.4.0/23 dev rollcall'))
    const rules = linesOf(next, 'iptables-restore')
    assert.ok(rules.includes('-A ROLLCALL-P-TARGET -d 10.212.2.1/32 -j DNAT --to-destination 172.20.0.2'))
    assert.ok(rules.includes('-A ROLLCALL-P-LISTENER -p udp -j DNAT --to-destination 172.17.0.1:1001'))
    assert.equal(next.names?.neighbourhood.destination('172.20.0.2', 'db')?.outcome, 'other-hosts')
    assert.equal(next.error, undefined)
  })

  it('continues with the saved addresses, and saves only changed addresses', () => {
    const savedSlots = [['blog-old-1', 1] as const, ['blog-web-1', 2] as const]
    const first = plan({ ...observed, projects: { ...projectsWith('web'), savedSlots } }, initialState)
    assert.deepEqual([announced(first), first.slotsToSave], [['blog-web-1 10.212.2.2'], undefined])
    const grown = { ...observed, projects: { ...projectsWith('api', 'web'), savedSlots } }
    const second = plan(grown, first.state)
    assert.deepEqual(second.slotsToSave, [...savedSlots, ['blog-api-1', 3]])
    assert.equal(plan(grown, second.state).slotsToSave, undefined)
  })

  it('reuses the plan of projects until its input changes, and serves names with the latest revision', () => {
    const projects = projectsWith('web')
    const { state } = plan({ ...observed, projects }, initialState)
    const again = plan({ ...observed, projects: { ...projects, revision: 2 } }, state)
    assert.equal(again.state.projects, state.projects)
    assert.equal(again.names?.revision, 2)
    assert.equal(plan({ ...observed, projects, others: [] }, state).names?.neighbourhood.remoteNames.size, 0)
  })

  it('keeps the Meta of projects that are not observed, but has no rules and names for them', () => {
    const next = plan(observed, plan({ ...observed, projects: projectsWith('web') }, initialState).state)
    assert.deepEqual(announced(next), ['blog-web-1 10.212.2.1'])
    assert.deepEqual(next.commands, plan(observed, initialState).commands)
    assert.equal(next.names, undefined)
  })

  it('has an error until the DNS listener has ports', () => {
    const projects = projectsWith('web')
    const error = new Error('bind EADDRNOTAVAIL')
    const failed = plan({ ...observed, projects: { ...projects, ports: error } }, initialState)
    assert.equal(failed.error, error)
    const next = plan({ ...observed, projects }, failed.state)
    assert.equal(next.error, undefined)
    assert.deepEqual(next.commands, plan({ ...observed, projects }, initialState).commands)
  })

  it('warns about containers that other hosts do not learn of', () => {
    const services = Array.from({ length: addressCount + 3 }, (_, at) => `s${at}`)
    const next = plan({ ...observed, projects: projectsWith(...services) }, initialState)
    assertMentions(next.state.projects?.warnings[0], Math.max(3, services.length - announced(next).length))
  })
})
