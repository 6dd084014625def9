/**
 * What the private network needs to know about the projects that `-projects` lists, which users start host by host. The folder
 * `host-by-host/` implements these interfaces, and only `network-process.ts` imports that folder.
 */
import type { Meta } from 'registry/meta-text'
import type { Destination, ProjectContainer } from 'registry/projects'
import type { Subnet } from '../../subnet.ts'
import type { ContainerRules } from '../firewall/chain.ts'
import type { HostEntry } from '../host-entries.ts'
import type { Route } from '../kernel-state.ts'
import type { ResolverSettings } from '../names/resolver-settings.ts'
import type { InspectedContainer, ListedNetwork, NetworkAttachment } from './local-containers.ts'

/** Pure functions. */
export interface ProjectPlanner {
  readSlots(text: string): Slots
  /** The containers of these projects, sorted by name. */
  localContainers(
    projects: readonly string[],
    containers: readonly InspectedContainer[],
    networks: readonly ListedNetwork[],
    resolver: ResolverSettings,
  ): LocalContainer[]
  /** The bridges of the projects' own networks. */
  projectBridges(projects: readonly string[], networks: readonly ListedNetwork[]): string[]
  planProjects(input: ProjectInput): ProjectPlan
}

export interface ProjectInput {
  projects: readonly string[]
  containers: readonly LocalContainer[]
  resolver: ResolverSettings
  /** The slots of the previous plan. */
  slots: Slots
  own: HostEntry
  others: readonly HostEntry[]
  routes: readonly Route[]
  /** The other Meta of this host's entry, for which the plan leaves room. */
  otherMeta: Meta
}

export interface ProjectPlan {
  meta: Meta
  rules: Partial<ContainerRules>
  /** The address blocks of the hosts that share a project with this host, including its own. */
  blocks: ReadonlyMap<string, Subnet>
  local: readonly AttachedContainer[]
  remote: readonly ProjectContainer[]
  digests: readonly PeerDigest[]
  slots: Slots
  /** Sentences for the health check of this host. */
  warnings: string[]
}

/** The names by which the projects' containers know each other. `client` is the address from which a query comes. */
export interface ProjectNameSource {
  serve(plan: ProjectPlan): void
  /** Whether another host that sends this digest has the same view of both hosts' projects. */
  hasDigest(digest: string): boolean
  /** Whether the name may lead to another host. @param address of a reverse name, or else empty */
  mayBeNeighbour(name: string, address: string): boolean
  /** Waits until the project's other hosts accept the packets of a client that has just started. @param expiry starts the time limit */
  untilAccepted(client: string, name: string, expiry: () => Promise<unknown>): Promise<void>
  clientAt(client: string): ProjectContainer | undefined
  destination(client: string, name: string): Destination | undefined
  /** The reverse name of a tunnel address. */
  neighbourName(client: string, address: string): string | undefined
}

export interface LocalContainer extends Omit<ProjectContainer, 'host' | 'address'> {
  attachments: NetworkAttachment[]
  /** In milliseconds since 1970. */
  startedAt: number
}

/** A project's container on this host, as other hosts know it. */
export type AttachedContainer = ProjectContainer & Pick<LocalContainer, 'attachments' | 'startedAt'>

/** Another host that lists projects, its address in the tunnel, and what the two hosts know of each other. */
export interface PeerDigest {
  host: string
  address: string
  projects: readonly string[]
  digest: string
}

/** Names with their slots in the block, the least recently used first. */
export type Slots = readonly (readonly [name: string, slot: number])[]

export const slotsFileOf = (privateKeyFile: string): string => `${privateKeyFile}.containers`
