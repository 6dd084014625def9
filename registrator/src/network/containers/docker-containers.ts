/** Asks Docker for this host's containers and networks, and subscribes to their changes. */
import type { IncomingMessage } from 'node:http'
import { createInterface } from 'node:readline'
import type Docker from 'dockerode'
import type { Millis } from 'registry/model'
import { nameserversLabel } from 'registry/spanning-networks'
import { dockerAtHost, ignoreNotFound } from '../../docker/docker.ts'
import { EarlyPasses, earlyPassEvent } from '../../docker/early-passes.ts'
import { networkName } from '../../docker/private-address.ts'
import { partOf } from '../spanning/local-parts.ts'
import { type HostPorts, hostPortsOf } from './host-ports.ts'
import type { InspectedContainer, ListedNetwork } from './local-containers.ts'

export interface DockerState {
  /** The containers of the listed or deployed projects and of networks that span hosts, and those that run in the network `rollcall`. */
  containers: InspectedContainer[]
  networks: ListedNetwork[]
  /** The ids of all running containers, by their addresses. */
  owners: Map<string, string>
  /** The addresses in use in the network `rollcall`, including those of containers that are still starting. */
  occupied: string[]
  /** Docker writes its own nftables tables instead of iptables rules. */
  usesNftables: boolean
  hostPorts: HostPorts
}

/** A container, with what the list said of it: `layout` has its names and networks, `fingerprint` also its state. */
type Inspection = { layout: string; fingerprint: string; container: InspectedContainer }

const requestTimeout: Millis = 10_000
const events = {
  type: ['container', 'network'],
  event: [
    ...['create', 'start', 'die', 'destroy', 'rename', 'connect', 'disconnect'],
    ...['health_status', earlyPassEvent, 'pause', 'unpause'],
  ],
}

export class DockerContainers {
  readonly #docker: Docker
  #inspected = new Map<string, Inspection>()
  readonly #earlyPasses = new EarlyPasses()
  #isSubscribed = false
  #operations = 0
  /** Undefined until it has been read from the running daemon. */
  #usesNftables: boolean | undefined

  /** @param host like DOCKER_HOST */
  constructor(host: string | undefined) {
    this.#docker = dockerAtHost(host)
  }

  /** Docker is connecting a container to a network, or disconnecting it, as in each start and stop. */
  get isBusy(): boolean {
    return this.#operations > 0
  }

  /** Does nothing while it is subscribed. `onChange` is also called when the stream ends. @returns whether the subscription is new */
  async subscribe(onChange: (containerId?: string) => void): Promise<boolean> {
    if (this.#isSubscribed) return false
    const stream = (await this.#docker.getEvents({ filters: JSON.stringify(events) })) as IncomingMessage
    this.#isSubscribed = true
    createInterface(stream)
      .on('line', async (line) => {
        const { containerId, isOfNetwork, action = '' } = readEvent(line)
        if (containerId !== undefined) this.#earlyPasses.note(containerId, action, () => onChange(containerId))
        onChange(containerId)
        if (!isOfNetwork || containerId === undefined) return
        // Docker reports a connection before its list of containers shows it. Inspecting waits until the operation has ended.
        this.#operations++
        await this.#inspect(containerId).catch(() => {})
        this.#operations--
        onChange(containerId)
      })
      .on('error', () => {})
    stream.on('error', () => {})
    stream.on('close', () => {
      this.#isSubscribed = false
      this.#usesNftables = undefined
      onChange()
    })
    return true
  }

  async state(projects: readonly string[]): Promise<DockerState> {
    const abortSignal = AbortSignal.timeout(requestTimeout)
    const listed = await this.#docker.listContainers({ all: true, abortSignal })
    const networks = (await this.#docker.listNetworks({ abortSignal })) as ListedNetwork[]
    const spanning = networks.filter(partOf).map(({ Name }) => Name)
    const inspected = new Map<string, Inspection>()
    const owners = new Map<string, string>()
    for (const { Id, Names, State, Status = '', Labels, NetworkSettings } of listed) {
      const attached = NetworkSettings?.Networks ?? {}
      for (const { IPAddress } of Object.values(attached)) if (IPAddress) owners.set(IPAddress, Id)
      const isListed = projects.includes(Labels?.['com.docker.compose.project'] ?? '')
      const isDeployed = Labels?.[nameserversLabel] !== undefined || spanning.some((name) => name in attached)
      if (!isListed && !isDeployed && !attached[networkName]?.IPAddress) continue
      const health = [/\((un)?healthy\)$/.exec(Status)?.[0], this.#earlyPasses.runOf(Id)]
      const fingerprint = JSON.stringify([Names, State, health, NetworkSettings])
      const layout = JSON.stringify([Names, Object.keys(attached)])
      const known = this.#inspected.get(Id)
      let container = known?.fingerprint === fingerprint ? known.container : undefined
      // Inspecting would wait while the container restarts, and its old rules would stay for that long.
      if (State === 'exited' && known?.layout === layout)
        container ??= { ...known.container, State: { Running: false } }
      // The container may have been removed since it was listed.
      container ??= await this.#inspect(Id).catch(ignoreNotFound)
      if (container !== undefined) inspected.set(Id, { layout, fingerprint, container })
    }
    this.#inspected = inspected
    const containers = [...inspected.values()].map(({ container }) => container)
    this.#usesNftables ??= await usesNftables(this.#docker)
    const hostPorts = hostPortsOf(listed, networks)
    const occupied = await this.#occupied()
    return { containers, networks, owners, occupied, usesNftables: this.#usesNftables, hostPorts }
  }

  async #occupied(): Promise<string[]> {
    const network = await this.#docker.getNetwork(networkName).inspect().catch(ignoreNotFound)
    const endpoints = Object.values<{ IPv4Address: string }>(network?.Containers ?? {})
    return endpoints.map(({ IPv4Address }) => IPv4Address.replace(/\/.*/, '')).sort()
  }

  async #inspect(id: string): Promise<InspectedContainer> {
    const inspected = await this.#docker.getContainer(id).inspect({ abortSignal: AbortSignal.timeout(requestTimeout) })
    const { Id, Name, Config, HostConfig, NetworkSettings = null } = inspected as InspectedContainer
    const { Running, Status, StartedAt, Health } = inspected.State
    const health = this.#earlyPasses.statusOf(Id, StartedAt, Health?.Status)
    const State = { Running, Status, startedAt: Date.parse(StartedAt) || 0, health }
    const Mounts = (inspected.Mounts ?? []).map(({ Type, Source, RW }) => ({ Type, Source, RW }))
    const { Dns = null, DnsOptions = null, DnsSearch = null, PortBindings = null } = HostConfig
    // Keeps only these fields: the rest has the environment, with its secrets.
    const Labels = Config.Labels ?? null
    const settings = { Dns, DnsOptions, DnsSearch, PortBindings }
    return { Id, Name, State, Mounts, Config: { Labels }, HostConfig: settings, NetworkSettings }
  }
}

export async function usesNftables(docker: Docker): Promise<boolean> {
  const { FirewallBackend } = (await docker.info()) as { FirewallBackend?: { Driver: string } }
  return FirewallBackend?.Driver.startsWith('nftables') === true
}

function readEvent(line: string): { containerId?: string; isOfNetwork?: boolean; action?: string } {
  try {
    const { Type, Action, Actor } = JSON.parse(line)
    return Type === 'container'
      ? { containerId: Actor.ID, action: Action }
      : { containerId: Actor.Attributes.container, isOfNetwork: true }
  } catch {
    return {}
  }
}
