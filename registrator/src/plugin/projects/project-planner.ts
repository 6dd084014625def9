/** Gathers the facts that placement needs, once for each command, and calls the pure planner. Changes nothing in the cluster. */

import type { ContainerSummary } from '../engines/docker-shapes.ts'
import type { Located } from '../engines/inventory.ts'
import { composeIdentity } from '../engines/labels.ts'
import type { NetworkSurvey } from '../networks/networks.ts'
import type { ComposeProject } from '../placement/compose-project.ts'
import { architectureOf } from '../placement/constraints.ts'
import { replicaCountOf } from '../placement/groups.ts'
import {
  type HostFacts,
  type Placement,
  type PlacementInput,
  placeProject,
  type ReplicaHosts,
} from '../placement/placement.ts'
import { type DataItem, dataOf } from '../placement/project-data.ts'
import { type DataLocation, searchData } from './data-search.ts'
import { markedHosts } from './host-records.ts'
import { ambiguityOf, isAnonymousVolume } from './observed-record.ts'
import type { ProjectState } from './project-state.ts'
import { inRegistry } from './records.ts'
import type { Resources } from './resources.ts'

/** A project and the directory that its relative paths refer to. */
export interface ProjectModel {
  project: ComposeProject
  directory: string
}

export class ProjectPlanner {
  readonly #resources: Resources
  readonly #state: ProjectState
  readonly #data = new Map<string, DataLocation>()
  readonly #architectures = new Map<string, Promise<string[] | undefined>>()
  /** Earlier results, so that the containers of one command agree with each other. */
  readonly #planned: Record<string, ReplicaHosts> = {}
  #survey: Promise<{ hosts: HostFacts[]; networks: NetworkSurvey['networks'] }> | undefined

  constructor(resources: Resources, state: ProjectState) {
    this.#resources = resources
    this.#state = state
  }

  /** Calls must not overlap. Data that is missing or cannot be looked for counts as a conflict. */
  async place(model: ProjectModel): Promise<Placement> {
    const { faults, ...input } = await this.inputOf(model)
    const placement = placeProject(input)
    for (const [name, { replicas }] of Object.entries(placement.services)) this.#planned[name] = replicas
    return { ...placement, conflicts: [...this.ambiguities(), ...faults, ...placement.conflicts] }
  }

  /** Calls must not overlap. */
  async inputOf({ project, directory }: ProjectModel): Promise<PlacementInput & { faults: Placement['conflicts'] }> {
    const [{ hosts, networks }, located, all] = await Promise.all([
      this.survey(),
      this.locate(dataOf(project, directory), directory),
      namesOtherContainers(project) ? this.#resources.inventory.containers() : [],
    ])
    const previous: PlacementInput['previous'] = {}
    const localData: Record<string, string> = {}
    for (const [name, service] of Object.entries(project.services)) {
      const localHost = located.find(({ services, localHost }) => localHost && services.includes(name))?.localHost
      const isPlaced =
        service.labels?.['rollcall.host'] !== undefined || service.deploy?.placement?.constraints !== undefined
      const replicas = {
        // Plain Compose may have run the service with this data.
        ...(localHost && !isPlaced && replicaCountOf(service) === 1 && { 1: localHost }),
        ...this.#state.record.services[name]?.replicas,
        ...this.#planned[name],
      }
      if (Object.keys(replicas).length > 0) previous[name] = replicas
      if (localHost && replicas[1] === localHost && !this.#state.record.services[name]) localData[name] = localHost
    }
    const existing: PlacementInput['previous'] = {}
    for (const { host, Labels } of this.#state.record.containers) {
      const { service = '', number = 0 } = composeIdentity(Labels) ?? {}
      existing[service] = { ...existing[service], [number]: host }
    }
    return {
      project,
      directory,
      hosts,
      networks,
      previous,
      localData,
      existing,
      data: Object.fromEntries(located.filter(({ hosts }) => hosts.length > 0).map(({ key, hosts }) => [key, hosts])),
      anonymousVolumes: this.servicesWithAnonymousVolumes(),
      containers: containerHosts(project, all),
      architectures: await this.#imageArchitectures(project, hosts),
      faults: located.flatMap(({ services, fault }) => (fault ? [{ services, message: fault }] : [])),
    }
  }

  /** The services of which Compose could keep the wrong container. */
  ambiguities(): Placement['conflicts'] {
    const { containers, record } = this.#state
    const services = new Map<string, string>()
    for (const each of containers) {
      const message = ambiguityOf(each, containers, record)
      if (message !== undefined) services.set(message, composeIdentity(each.container.Labels)?.service ?? '')
    }
    return [...services].map(([message, service]) => ({ services: [service], message }))
  }

  /** Searches for each item once, unless the search ends in a fault. Calls must not overlap. */
  async locate(items: readonly DataItem[], directory: string): Promise<(DataItem & DataLocation)[]> {
    const unknown = items.filter(({ key }) => !this.#data.has(key) || this.#data.get(key)?.fault !== undefined)
    const locations =
      unknown.length === 0 ? [] : await searchData(this.#resources, { ...this.#state, directory }, unknown, items)
    for (const [at, { key }] of unknown.entries()) this.#data.set(key, locations[at] as DataLocation)
    return items.map((item) => ({ ...item, ...(this.#data.get(item.key) as DataLocation) }))
  }

  /** The hosts and networks as they were before this command changed them. */
  survey(): Promise<{ hosts: HostFacts[]; networks: NetworkSurvey['networks'] }> {
    this.#survey ??= this.#takeSurvey().catch((error) => {
      this.#survey = undefined
      throw error
    })
    return this.#survey
  }

  /** Notes that a new container uses this data. */
  settle(keys: readonly string[], host: string): void {
    for (const key of keys) {
      const location = this.#data.get(key)
      if (location !== undefined && !location.hosts.includes(host)) location.hosts.push(host)
    }
  }

  /** Whether the host keeps the project's data in the project directory itself. */
  usesDirectoryInPlace(host: string): boolean {
    const locations = [...this.#data].filter(([key]) => key.startsWith('project:')).map(([, location]) => location)
    const hasCopy = locations.some(({ hosts, inPlaceOn }) => hosts.includes(host) && !inPlaceOn?.includes(host))
    return !hasCopy && locations.some(({ inPlaceOn }) => inPlaceOn?.includes(host))
  }

  async #takeSurvey(): Promise<{ hosts: HostFacts[]; networks: NetworkSurvey['networks'] }> {
    const { hosts, networks, registry } = this.#resources
    const [survey, engines, { value: nodes }, drained] = await Promise.all([
      networks.survey(),
      hosts.collect<{ Architecture: string; Labels: string[] | null }>('/info'),
      inRegistry(() => registry.catalog.nodes({ stale: true })),
      markedHosts(registry, 'drained', 'stale'),
    ])
    const facts = hosts.all.map((host): HostFacts => {
      const engine = engines.find((each) => each.host === host)?.value
      const neighbours = this.#state.otherContainers.filter((each) => each.host === host)
      return {
        name: host.name,
        isReachable: engine !== undefined,
        isDrained: drained.has(host.name),
        hasPrivateNetwork: survey.privateNetworkHosts.includes(host.name),
        ...(engine && { architecture: architectureOf(engine.Architecture) }),
        engineLabels: Object.fromEntries((engine?.Labels ?? []).map((label) => label.split(/=(.*)/s))),
        nodeLabels: nodes.find(({ Node }) => Node === host.name)?.Meta ?? {},
        usedPorts: neighbours.flatMap(({ value: { Names, Ports } }) =>
          (Ports ?? []).flatMap(({ PublicPort: port, Type: protocol, IP: address = '' }) =>
            port ? [{ port, protocol, address, container: Names[0]?.slice(1) ?? '' }] : [],
          ),
        ),
      }
    })
    return { hosts: facts, networks: survey.networks }
  }

  servicesWithAnonymousVolumes(): string[] {
    return this.#state.containers.flatMap(({ container: { Labels, Mounts } }) => {
      const identity = composeIdentity(Labels)
      const hasVolume = Mounts?.some(({ Name = '' }) => isAnonymousVolume(Name))
      return identity && !identity.isOneOff && hasVolume ? [identity.service] : []
    })
  }

  async #imageArchitectures(project: ComposeProject, hosts: readonly HostFacts[]): Promise<Record<string, string[]>> {
    const [builder, ...others] = hosts.flatMap(({ architecture }) => architecture ?? [])
    if (builder === undefined || others.every((each) => each === builder)) return {}
    const entries = Object.entries(project.services).map(async ([name, { image, build, platform }]) => {
      if (build !== undefined || image === undefined) return platform ? [] : [[name, [builder]]]
      if (!this.#architectures.has(image)) this.#architectures.set(image, this.#resources.images.architecturesOf(image))
      const architectures = await this.#architectures.get(image)
      return architectures ? [[name, architectures]] : []
    })
    return Object.fromEntries((await Promise.all(entries)).flat())
  }
}

const containerReferences = ({ services }: ComposeProject): string[] =>
  Object.values(services)
    .flatMap(({ network_mode, pid, ipc, volumes_from = [] }) => [network_mode, pid, ipc, ...volumes_from])
    .flatMap((text) => /^container:([^:]+)/.exec(text ?? '')?.[1] ?? [])

const namesOtherContainers = (project: ComposeProject): boolean => containerReferences(project).length > 0

function containerHosts(project: ComposeProject, all: readonly Located<ContainerSummary>[]): Record<string, string> {
  const entries = containerReferences(project).flatMap((reference) => {
    const found =
      all.find(({ value }) => value.Names.includes(`/${reference}`)) ??
      all.find(({ value }) => value.Id.startsWith(reference))
    return found ? [[reference, found.host.name]] : []
  })
  return Object.fromEntries(entries)
}
