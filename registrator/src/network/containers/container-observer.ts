/** Observes this host's containers. Reads Docker again after an event, and at long intervals. */
import type { Millis } from 'registry/model'
import type { HostTools } from '../host-tools.ts'
import { type ResolverSettings, readResolverSettings } from '../names/resolver-settings.ts'
import { type LocalPortOwner, localPortOwners } from '../ports/local-owners.ts'
import { type SpanningFacts, spanningFacts } from '../spanning/local-parts.ts'
import type { DockerContainers, DockerState } from './docker-containers.ts'
import type { LocalContainer, ProjectPlanner, Slots } from './listed-projects.ts'
import { bypassingContainers, hasMemberWithDefaultDns, type LocalMember, localMembers } from './local-containers.ts'

interface ObserverOptions {
  /** The Compose projects that span hosts. */
  projects: readonly string[]
  projectPlanner: ProjectPlanner
  /** The address at which the registry answers the DNS queries of containers; '' if there is none. */
  dnsAddress: string
  slotsFile: string
  docker: Pick<DockerContainers, 'subscribe' | 'state'> & { isBusy?: boolean }
  tools: Pick<HostTools, 'read'>
  /** Called after each event of Docker. */
  onChange: () => void
  now: () => Millis
}

/** Everything in Docker that the rules depend on. */
interface DockerFacts extends Pick<DockerState, 'occupied' | 'usesNftables' | 'hostPorts'> {
  containers: LocalContainer[]
  members: LocalMember[]
  bypassing: { name: string; network: string }[]
  /** The bridges of the projects' own networks. */
  bridges: string[]
  spanning: SpanningFacts
  portOwners: LocalPortOwner[]
}

export interface ContainerObservation
  extends Pick<ObserverOptions, 'projects' | 'projectPlanner'>,
    Pick<DockerState, 'owners'> {
  resolver: ResolverSettings
  /** The slots that were on disk when the process started. */
  savedSlots: Slots
  /** The same object until one of the facts changes. */
  docker: DockerFacts
  /** The observer's `revision` when it last tried to read Docker. */
  revision: number
}

/** Intervals for reading Docker without an event. An event may be lost in a burst, or while subscribing. */
const rereadIntervals = { afterEvent: 60_000, quiet: 600_000 }
/** Events matter only until the next read, so this many containers are plenty. */
const rememberedEventsMax = 1_000

export class ContainerObserver {
  readonly #options: ObserverOptions
  /** The revision of the latest event, by container id, oldest first. */
  readonly #events = new Map<string, number>()
  #files: Pick<ContainerObservation, 'resolver' | 'savedSlots'> | undefined
  #state: Pick<ContainerObservation, 'docker' | 'owners'> | undefined
  #hasMemberWithDefaultDns = false
  #revision = 1
  #lastRead = { revision: 0, expiresAt: Number.NEGATIVE_INFINITY }

  constructor(options: ObserverOptions) {
    this.#options = options
  }

  /** Counts Docker's events. */
  get revision(): number {
    return this.#revision
  }

  /** Docker has been read since its last event, and is not due to be read again. */
  get isCurrent(): boolean {
    return this.#lastRead.revision === this.#revision && this.#options.now() < this.#lastRead.expiresAt
  }

  /** Whether Docker has reported a change that an observation of this revision lacks, or is still making it. */
  isAheadOf(revision: number): boolean {
    return revision !== this.#revision || this.#options.docker.isBusy === true
  }

  get nameservers(): readonly string[] {
    return this.#files?.resolver.servers ?? [this.#options.dnsAddress]
  }

  /** The host's name servers besides `nameservers`. */
  get fallbackNameservers(): readonly string[] {
    return this.#files?.resolver.fallbacks ?? []
  }

  /** The Compose projects that `docker rollcall` has deployed to this host. Undefined until Docker has answered. */
  get deployedProjects(): readonly string[] | undefined {
    return this.#state?.docker.spanning.projects
  }

  /** Whether containers depend on Docker sending their queries to the agent. `docker rollcall` gives its containers name servers. */
  get needsDockerDns(): boolean {
    return this.#options.projects.length > 0 || this.#hasMemberWithDefaultDns
  }

  hasChangedSince(containerId: string, revision: number): boolean {
    return (this.#events.get(containerId) ?? 0) > revision
  }

  /** @throws Error if Docker has never answered */
  async observe(): Promise<ContainerObservation> {
    const { projects, projectPlanner, dnsAddress, slotsFile, tools } = this.#options
    this.#files ??= {
      // This container has the host's network, so Docker gives it the settings that all other containers get.
      resolver: readResolverSettings(await tools.read('/etc/resolv.conf').catch(() => ''), dnsAddress),
      savedSlots: projectPlanner.readSlots(await tools.read(slotsFile).catch(() => '')),
    }
    const error = await this.#readDocker(this.#files.resolver).catch((error: Error) => error)
    // An engine that does not answer starts no containers, so the last answer stays valid.
    if (this.#state === undefined) throw error
    return { projects, projectPlanner, ...this.#files, ...this.#state, revision: this.#lastRead.revision }
  }

  async #readDocker(resolver: ResolverSettings): Promise<void> {
    const { projects, projectPlanner, docker, now } = this.#options
    const isNew = await docker.subscribe((containerId) => this.#noteEvent(containerId))
    if (!isNew && this.isCurrent) return
    const isQuiet = !isNew && this.#lastRead.revision === this.#revision
    this.#lastRead = { revision: this.#revision, expiresAt: Number.NEGATIVE_INFINITY }
    const { containers, networks, owners, occupied, usesNftables, hostPorts } = await docker.state(projects)
    const facts = {
      containers: projectPlanner.localContainers(projects, containers, networks, resolver),
      members: localMembers(containers, networks),
      bypassing: bypassingContainers(containers, networks),
      bridges: projectPlanner.projectBridges(projects, networks),
      spanning: spanningFacts(containers, networks, resolver),
      portOwners: localPortOwners(containers, networks),
      occupied,
      usesNftables,
      hostPorts,
    }
    this.#hasMemberWithDefaultDns = hasMemberWithDefaultDns(containers)
    const before = this.#state?.docker
    this.#state = { owners, docker: before && JSON.stringify(before) === JSON.stringify(facts) ? before : facts }
    this.#lastRead.expiresAt = now() + rereadIntervals[isQuiet ? 'quiet' : 'afterEvent']
  }

  #noteEvent(containerId = ''): void {
    this.#events.delete(containerId)
    this.#events.set(containerId, ++this.#revision)
    if (this.#events.size > rememberedEventsMax) this.#events.delete(this.#events.keys().next().value as string)
    this.#options.onChange()
  }
}
