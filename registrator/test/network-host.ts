/** A host of the private network for unit tests: the real observer, plan and names, with Docker, the kernel and the clock as data. */
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { type ProjectContainer, projectMeta, readProjects } from 'registry/projects'
import { type NetworkEndpoint, partLabels } from 'registry/spanning-networks'
import { ContainerObserver } from '../src/network/containers/container-observer.ts'
import type { DockerState } from '../src/network/containers/docker-containers.ts'
import type { InspectedContainer, ListedNetwork } from '../src/network/containers/local-containers.ts'
import { ProjectNames } from '../src/network/host-by-host/project-names.ts'
import { projectPlanner } from '../src/network/host-by-host/project-plan.ts'
import type { HostEntry } from '../src/network/host-entries.ts'
import { initialState, plan } from '../src/network/host-plan.ts'
import { type KernelState, type Route, readTunnel, type Tunnel } from '../src/network/kernel-state.ts'
import { ContainerNames } from '../src/network/names/container-names.ts'
import type { OutageStage } from '../src/network/outages/outage.ts'
import { noSockets } from '../src/network/ports/port-plan.ts'
import { parseSubnet, type Subnet, subnetText } from '../src/subnet.ts'

export const subnet = (text: string): Subnet => parseSubnet(text) ?? assert.fail(text)

/** @param lines each a range and a device */
export const routesOf = (...lines: string[]): Route[] =>
  lines.map((line) => line.split(' ')).map(([range = '', device = '']) => ({ subnet: subnet(range), device }))

/** Has the tunnel's interface, and no routes or rules. */
export const emptyKernel: KernelState & { tunnel: Tunnel } = {
  tunnel: readTunnel('[{"mtu":1420,"flags":["UP"]}]', '\t\t1\toff'),
  ...{
    routes: [],
    unreachable: [],
    proxyArp: [],
    bridges: [],
    rules: { filter: [], nat: [], raw: [] },
    unreadableTables: [],
    nftChains: [],
  },
}

export const settings = {
  ...{ port: 51820, mtu: 1420, privateKeyFile: '', publicKey: '1', dns: '172.17.0.1:8654' },
  ...{ devices: [], dockerBridges: [] },
  ...{ guests: [], needsMasquerade: false, downHosts: new Set<string>(), now: 0 },
}

export function entry(number: number, meta?: HostEntry['meta']): HostEntry {
  const [host, address] = [`host${number}`, `10.0.77.${number}`]
  return { host, subnet: subnet(`10.210.${number}.0/24`), publicKey: `key${number}`, address, port: 51820, meta }
}

/** A host on which each of these projects has the service `db`. An empty address means that it is stopped. */
export function databaseHost(number: number, ...dbs: [project: string, address: string][]): HostEntry {
  const containers = dbs.map(
    ([project, address]): ProjectContainer => ({
      ...{ host: `host${number}`, project, name: `${project}-db-${number}` },
      ...{ isRunning: address !== '', address, nameFault: undefined },
      networks: [{ name: `${project}_default`, aliases: ['db'], isInternal: false }],
    }),
  )
  const projects = dbs.map(([project]) => project)
  return entry(number, projectMeta(projects, containers).meta)
}

export const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex')

/** A network with the name PROJECT_NAME belongs to that project. An address in 10.216.0.0/16 makes it a part of a network that spans hosts. */
function network(Name: string, address: string): ListedNetwork {
  const [project = '', rest] = Name.split('_')
  const part = address.startsWith('10.216.') && {
    [partLabels.id]: digestOf(Name),
    [partLabels.slice]: subnetText(subnet(`${address}/25`)),
  }
  return {
    ...{ Id: Name.replace('_', '').padEnd(64, '0'), Name, Internal: Name.endsWith('internal') },
    Driver: Name.endsWith('macvlan') ? 'macvlan' : 'bridge',
    Labels: { ...(rest !== undefined && { 'com.docker.compose.project': project }), ...part },
    Options: Name === 'rollcall' ? { 'com.docker.network.bridge.name': 'rollcall0' } : {},
  }
}

/** A running container of Compose that started at time 0. @param addresses by network */
export function inspected(
  project: string,
  service: string,
  addresses: Record<string, string>,
  HostConfig = {},
): InspectedContainer {
  const Name = `/${project}-${service}-1`
  const Id = digestOf(Name)
  const Labels = { 'com.docker.compose.project': project, 'com.docker.compose.service': service }
  const attachments = Object.entries(addresses).map(([name, IPAddress]) => [
    name,
    { IPAddress, Aliases: [Id.slice(0, 12), service] },
  ])
  const NetworkSettings = { Networks: Object.fromEntries(attachments) }
  return { Id, Name, State: { Running: true }, Config: { Labels }, HostConfig, NetworkSettings }
}

export function dockerState(containers: InspectedContainer[]): DockerState {
  const attachments = containers.flatMap(({ Id, NetworkSettings }) =>
    Object.entries(NetworkSettings?.Networks ?? {}).map(([name, each]) => ({
      Id,
      name,
      address: `${each?.IPAddress}`,
    })),
  )
  return {
    containers,
    networks: [...new Map(attachments.map(({ name, address }) => [name, network(name, address)])).values()],
    owners: new Map(attachments.map(({ address, Id }) => [address, Id])),
    occupied: attachments.filter(({ name }) => name === 'rollcall').map(({ address }) => address),
    usesNftables: false,
    hostPorts: { bridges: [], ranges: [] },
  }
}

/** A host that lists `blog` and `forum`. `apply` observes its containers, plans, and then saves and serves what the plan says. */
export function host(containers: InspectedContainer[], files: Record<string, string> = {}, number = 1) {
  const docker = { containers, usesNftables: false, emit: (_containerId?: string) => {} }
  /** No pause ends, unless a test replaces `pause`. */
  const world = {
    now: 60_000,
    dead: new Set<string>(),
    suspected: new Set<string>(),
    stages: new Map<string, OutageStage>(),
    sockets: noSockets,
    pause: (_time: number) => new Promise<void>(() => {}),
    askPeer: async (
      _address: string,
      _networks: readonly string[],
      _name: string,
    ): Promise<NetworkEndpoint[] | undefined> => undefined,
    isPeerInSync: async (_address: string, _digest: string): Promise<boolean | undefined> =>
      assert.fail('asked a peer'),
  }
  const projects = ['blog', 'forum']
  const observer = new ContainerObserver({
    docker: {
      async subscribe(onChange) {
        docker.emit = onChange
        return false
      },
      state: async () => ({ ...dockerState(docker.containers), usesNftables: docker.usesNftables }),
    },
    tools: { read: async (file) => files[file] ?? assert.fail(file) },
    projectPlanner,
    ...{ projects, dnsAddress: '172.17.0.1', slotsFile: '/slots', onChange() {}, now: () => 0 },
  })
  const surroundings = {
    isAlive: (name: string) => !world.dead.has(name),
    isSuspected: (name: string) => world.suspected.has(name),
    pause: (time: number) => world.pause(time),
    now: () => world.now,
  }
  const projectNames = new ProjectNames({
    ...surroundings,
    hasProjects: true,
    isPeerInSync: (address, digest) => world.isPeerInSync(address, digest),
  })
  const names = new ContainerNames({
    ...surroundings,
    observer,
    projectNames,
    dns: { address: '172.17.0.1', port: 8654 },
    askPeer: (...args) => world.askPeer(...args),
  })
  let state = initialState
  const planned = () => state.containers ?? assert.fail('no plan')
  async function apply(others: HostEntry[] = [], kernel: Partial<KernelState> = {}, maySpan = false) {
    const input = { ...(await observer.observe()), listener: { address: '172.17.0.1', port: 8656, servesAll: true } }
    const found = { ...emptyKernel, ...kernel, tunnel: emptyKernel.tunnel }
    const next = plan(
      {
        ...settings,
        maySpan,
        stages: world.stages,
        sockets: world.sockets,
        own: entry(number),
        others,
        kernel: found,
        containers: input,
      },
      state,
    )
    if (next.slotsToSave) files['/slots'] = JSON.stringify(next.slotsToSave)
    state = next.state
    names.serve({ ...planned(), owners: input.owners, revision: input.revision })
    return { ...planned(), commands: next.commands, ports: state.ports }
  }
  /** Replaces the containers, with Docker's event for each container that starts or stops. */
  function run(...next: InspectedContainer[]): void {
    const changed = [...docker.containers, ...next].filter(
      (each) => next.includes(each) !== docker.containers.includes(each),
    )
    docker.containers = next
    for (const { Id } of changed) docker.emit(Id)
  }
  /** The listener's own answer: addresses or a reverse name. */
  async function answer(client: string, name: string) {
    const { answer } = await names.resolve(client, name)
    return answer && ('target' in answer ? answer.target : answer.addresses)
  }
  const published = () =>
    readProjects(`host${number}`, planned().meta).containers.map(({ name, address }) => `${name} ${address}`)
  return { names, docker, world, apply, run, answer, planned, published, entry: () => entry(number, planned().meta) }
}
