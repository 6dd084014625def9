/** Gathers the facts that placement needs, once for each command, and calls the pure planner. Changes nothing in the cluster. */

import type { ContainerSummary, EngineInfo } from 'rollcall-core/model/docker-shapes'
import { standbyPortsOn } from 'rollcall-core/model/failover/failover-records'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import { isProjectName } from 'rollcall-core/model/host-paths'
import { composeIdentity } from 'rollcall-core/model/labels'
import { ambiguityOf, isAnonymousVolume } from 'rollcall-core/model/observed-record'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { architectureOf } from 'rollcall-core/model/placement/constraints'
import { replicaCountOf } from 'rollcall-core/model/placement/groups'
import { spreadsByRoom } from 'rollcall-core/model/placement/host-binding'
import type { HostFacts, Placement, PlacementInput, ReplicaHosts } from 'rollcall-core/model/placement/placement-shapes'
import { clashOf, fixedPortsOf, type PublishedPort } from 'rollcall-core/model/placement/ports'
import { type DataItem, dataOf } from 'rollcall-core/model/placement/project-data'
import type { ProjectRecord, VolumeRecord } from 'rollcall-core/model/project-record'
import { sharedIn } from 'rollcall-core/model/shared-data'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Located } from '../../engine/inventory.ts'
import { ownerOrder } from '../../model/balance/host-order.ts'
import { dataSettingsOf } from '../../model/data-settings.ts'
import { dataMembersOf } from '../../model/failover/unit-members.ts'
import { countGlobalServices, predictContainerNumbers } from '../../model/placement/container-counts.ts'
import { placeProject } from '../../model/placement/placement.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import { readClusterLoad } from '../../resources/cluster-load.ts'
import { checkoutIdOf, hasLocalData } from '../../resources/files/checkout.ts'
import { checkSources } from '../../resources/files/sources.ts'
import type { NetworkSurvey } from '../../resources/networks/networks.ts'
import type { Resources } from '../../resources/resources.ts'
import { markedHosts } from '../../store/host-records.ts'
import { checkOwnership } from './data-ownership.ts'
import { type DataLocation, searchData } from './data-search.ts'
import { HostPathSurvey } from './host-path-survey.ts'
import type { ProjectState } from './project-state.ts'
import { ShareSurvey } from './share-survey.ts'

/** A project and the directory that its relative paths refer to. */
export interface ProjectModel {
  project: ComposeProject
  directory: string
  /** The services that the command may change, if the command is known. */
  services?: string[] | undefined
  /** Whether the command removes the services that the project lacks. */
  removesOrphans?: boolean | undefined
  /** Set if the command only runs a one-off container. */
  isOneOff?: boolean
  /** The result of `commitOf` when the project was read. */
  commit?: string | undefined
  /** From ROLLCALL_ROLLING, or else from `x-rollcall.rolling`. */
  isRolling?: boolean
  /** ROLLCALL_REMOVE_FILES is set. */
  removesFiles?: boolean | undefined
  /** The interval or `off`, from `x-rollcall` or ROLLCALL_BACKUP. `serviceDefaultsOf` adds the default that applies with a mirror. */
  defaultBackup?: string | undefined
  /** The value of ROLLCALL_FAILOVER. */
  defaultFailover?: boolean | undefined
  /** False if the command updates no container, or if ROLLCALL_REQUIRE_BACKUP lets an update begin although its backup has failed. */
  requiresBackup?: boolean | undefined
  /** The words after `docker rollcall compose`, if the command is known. */
  words?: readonly string[] | undefined
}

export class ProjectPlanner {
  readonly shares: ShareSurvey
  readonly hostPaths: HostPathSurvey
  readonly #resources: Resources
  readonly #state: ProjectState
  readonly #data = new Map<string, DataLocation>()
  readonly #architectures = new Map<string, Promise<string[] | undefined>>()
  /** Earlier results, so that the containers of one command agree with each other. */
  readonly #planned: Record<string, ReplicaHosts> = {}
  #survey: Promise<{ hosts: HostFacts[]; networks: NetworkSurvey['networks'] }> | undefined
  #records: Promise<[Map<string, ProjectRecord>, Map<string, VolumeRecord>]> | undefined
  #selectedServices: string[] | undefined

  constructor(resources: Resources, state: ProjectState) {
    this.#resources = resources
    this.#state = state
    this.shares = new ShareSurvey(resources, state, (host) => this.usesDirectoryInPlace(host))
    this.hostPaths = new HostPathSurvey(resources, state)
  }

  /** Calls must not overlap. Data that is missing or cannot be looked for counts as a conflict. */
  async place(model: ProjectModel): Promise<Placement> {
    this.#selectedServices = model.services ?? this.#selectedServices
    const { faults, ...input } = await this.inputOf({ ...model, project: this.#withoutIdlePorts(model.project) })
    const { sharedData } = input.project
    const placement = placeProject(input)
    for (const [name, { replicas }] of Object.entries(placement.services)) this.#planned[name] = replicas
    const mounts = await this.#checkMounts({ ...model, project: { ...model.project, sharedData } }, placement.services)
    return {
      services: placement.services,
      conflicts: [...this.ambiguities(), ...faults, ...mounts.conflicts, ...placement.conflicts],
      warnings: [...mounts.warnings, ...placement.warnings],
    }
  }

  /** Adds the counts of global services, and the numbers of all containers, to the model. Calls must not overlap. */
  async countContainers(model: ProjectModel): Promise<void> {
    const hasGlobal = Object.values(model.project.services).some(({ deploy }) => deploy?.mode === 'global')
    if (hasGlobal) countGlobalServices(await this.inputOf(model))
    const existing: Record<string, number[]> = {}
    for (const { Labels } of this.#state.record.containers) {
      const { service = '', number = 0, isOneOff = true } = composeIdentity(Labels) ?? {}
      if (!isOneOff) existing[service] = [...(existing[service] ?? []), number]
    }
    predictContainerNumbers(model.project, existing)
  }

  /** Calls must not overlap. */
  async inputOf({ project, directory }: ProjectModel): Promise<PlacementInput & { faults: Placement['conflicts'] }> {
    const sharedData = this.sharedDataOf({ project, directory })
    const [{ hosts, networks }, located, all, hostFiles] = await Promise.all([
      this.survey(),
      this.locate(dataOf(project, directory), directory, sharedData),
      namesOtherContainers(project) ? this.#resources.inventory.containers() : [],
      this.hostPaths.unevenFiles(
        { project: { ...project, sharedData }, directory },
        this.#selectedServices ?? Object.keys(project.services),
      ),
    ])
    const previous: PlacementInput['previous'] = {}
    const preferences: Record<string, string> = {}
    for (const [name, service] of Object.entries(project.services)) {
      const localHost = located.find(({ services, localHost }) => localHost && services.includes(name))?.localHost
      const isPlaced =
        service.labels?.['rollcall.host'] !== undefined || service.deploy?.placement?.constraints !== undefined
      // Plain Compose may have run the service with this data.
      const preference =
        isPlaced || this.#state.record.services[name]?.replicas[1]
          ? undefined
          : localHost && replicaCountOf(service) === 1
            ? { replicas: { 1: localHost }, reason: 'its data is in the project directory there' }
            : this.#formerPublisherOf(project, name, hosts)
      const replicas = {
        ...preference?.replicas,
        ...this.#state.record.services[name]?.replicas,
        ...this.#planned[name],
      }
      if (Object.keys(replicas).length > 0) previous[name] = replicas
      if (preference && preference.replicas[1] === replicas[1]) preferences[name] = preference.reason
    }
    const existing: PlacementInput['previous'] = {}
    for (const { host, Labels } of this.#state.record.containers) {
      const { service = '', number = 0 } = composeIdentity(Labels) ?? {}
      existing[service] = { ...existing[service], [number]: host }
    }
    const anonymousVolumes = this.servicesWithAnonymousVolumes()
    const unitMembers = settingsOf(project).failover
      ? dataMembersOf({ project, directory }, anonymousVolumes)
      : project.unitMembers
    return {
      project: { ...project, unitMembers, sharedData },
      directory,
      hosts,
      roomiestHosts: Object.keys(previous).length === 0 ? await this.#roomiestHosts({ project, directory }) : undefined,
      networks,
      previous,
      preferences,
      existing,
      data: Object.fromEntries(located.filter(({ hosts }) => hosts.length > 0).map(({ key, hosts }) => [key, hosts])),
      networkData: located.flatMap(({ key, isOnNetwork }) => (isOnNetwork ? key : [])),
      anonymousVolumes,
      hostFiles,
      containers: containerHosts(project, all),
      architectures: await this.#imageArchitectures(project, hosts),
      faults: located.flatMap(({ services, fault }) => (fault ? [{ services, message: fault }] : [])),
    }
  }

  /** The keys of the data that every host has. Without a Compose file, the modes of the last deployment apply. */
  sharedDataOf({ project, directory }: ProjectModel): string[] {
    return sharedIn(project.isFromContainers ? this.#state.record.dataModes : dataSettingsOf(project, directory).modes)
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

  /** Searches for each item once, unless the search ends in a fault. Leaves out the shared data. Calls must not overlap. */
  async locate(
    all: readonly DataItem[],
    directory: string,
    sharedData: readonly string[] = sharedIn(this.#state.record.dataModes),
  ): Promise<(DataItem & DataLocation)[]> {
    const items = all.filter(({ key }) => !sharedData.includes(key))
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

  /** Undefined unless the project spreads. Leaves out the hosts that could not run the project's units. */
  async #roomiestHosts(model: ProjectModel): Promise<string[] | undefined> {
    if (!spreadsByRoom(model)) return undefined
    const [load, able] = await Promise.all([
      readClusterLoad(this.#resources),
      new RecoveryHosts(this.#resources).capable(),
    ])
    return ownerOrder(load).filter((name) => able.some((host) => host.name === name))
  }

  #readRecords(): Promise<[Map<string, ProjectRecord>, Map<string, VolumeRecord>]> {
    const { records } = this.#resources
    this.#records ??= Promise.all([records.projects(), records.volumes('stale')]).catch((error) => {
      this.#records = undefined
      throw error
    })
    return this.#records
  }

  async #checkMounts(model: ProjectModel, placed: Placement['services']): Promise<Omit<Placement, 'services'>> {
    const { project, directory } = model
    const state = this.#state
    if (state.name === '') return { conflicts: [], warnings: [] }
    const [projects, volumes] = await this.#readRecords()
    const services = this.#selectedServices ?? Object.keys(project.services)
    const existingData = [...this.#data].flatMap(([key, { hosts }]) => (hosts.length > 0 ? key : []))
    existingData.push(...(project.sharedData ?? []))
    const checkout = checkoutIdOf(directory)
    const result = checkOwnership({
      project,
      directory,
      services,
      state,
      placed,
      // Copies leave out the unreadable records, which must not block this project.
      projects: new Map([...projects].filter(([name]) => isProjectName(name))),
      volumes: new Map(volumes),
      checkout,
      existingData,
      hasLocalData,
    })
    for (const name of services) {
      const { faults, warnings } = checkSources(project, directory, name, existingData)
      result.conflicts.push(...faults.map((message) => ({ services: [name], message })))
      result.warnings.push(...warnings)
    }
    const shares = await this.shares.check(model, services, placed)
    return { conflicts: [...result.conflicts, ...shares.conflicts], warnings: [...result.warnings, ...shares.warnings] }
  }

  /** A service that the command does not start must not take the port of a service that the command starts. */
  #withoutIdlePorts(project: ComposeProject): ComposeProject {
    const selected = this.#selectedServices ?? []
    const wanted = selected.flatMap((name) => fixedPortsOf(project.services[name], name))
    const running = this.#state.containers.flatMap(
      ({ container }) => (container.State === 'running' && composeIdentity(container.Labels)?.service) || [],
    )
    const services = Object.entries(project.services).map(([name, service]) => {
      const isIdle = !selected.includes(name) && !running.includes(name)
      return [name, isIdle && clashOf(wanted, fixedPortsOf(service, name)) ? { ...service, ports: [] } : service]
    })
    return { ...project, services: Object.fromEntries(services) }
  }

  /** DNS records point to the hosts on which another service has published a port that this service takes over. */
  #formerPublisherOf(
    { services }: ComposeProject,
    name: string,
    hosts: readonly HostFacts[],
  ): { replicas: ReplicaHosts; reason: string } | undefined {
    const portsOf = (service: string): string[] =>
      fixedPortsOf(services[service], service).map(({ port, protocol }) => `${port}/${protocol}`)
    for (const [other, { ports = [], replicas }] of Object.entries(this.#state.record.services).reverse()) {
      const port = portsOf(name).find((each) => ports.includes(each) && !portsOf(other).includes(each))
      const isReachable = hosts.some((host) => host.name === replicas[1] && host.isReachable)
      if (port && isReachable) return { replicas, reason: `${other} published port ${port} there` }
    }
    return undefined
  }

  async #takeSurvey(): Promise<{ hosts: HostFacts[]; networks: NetworkSurvey['networks'] }> {
    const { hosts, networks, registry } = this.#resources
    const [survey, engines, { value: nodes }, drained, [projects]] = await Promise.all([
      inRegistry(() => networks.survey()),
      hosts.collect<EngineInfo>('/info'),
      inRegistry(() => registry.catalog.nodes({ stale: true })),
      markedHosts(registry, 'drained', 'stale'),
      this.#readRecords(),
    ])
    const reserved = survey.portOwners
      .filter(({ project }) => project === '' || project !== this.#state.name)
      .flatMap(({ name: container, ports }) =>
        ports.map((port): PublishedPort => ({ ...port, address: '', container, isFollowing: true })),
      )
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
        usedPorts: [
          ...reserved,
          ...neighbours.flatMap(({ value: { Names, Ports } }) =>
            (Ports ?? []).flatMap(({ PublicPort: port, Type: protocol, IP: address = '' }) =>
              port ? [{ port, protocol, address, container: Names[0]?.slice(1) ?? '' }] : [],
            ),
          ),
          ...[...projects].flatMap(([project, record]) =>
            project === this.#state.name ? [] : standbyPortsOn(host.name, project, record),
          ),
        ],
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
      if (!this.#architectures.has(image))
        this.#architectures.set(image, this.#resources.images.architecturesOf(image, project.name))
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
