/** The input and the result of `placeProject`. */
import type { ComposeProject } from './compose-project.ts'

export interface HostFacts {
  name: string
  /** False for a host that is down. Its other facts are then unknown. */
  isReachable: boolean
  /** Whether the host gets only the containers that have to stay there. */
  isDrained?: boolean
  /** Whether the host can join a network that spans hosts, and forwards the ports that follow their service. */
  hasPrivateNetwork: boolean
  /** As in image manifests: `amd64`, `arm64`. */
  architecture?: string
  /** The labels of the engine, for `engine.labels.*`. */
  engineLabels: Record<string, string>
  /** The node's Meta, for `node.labels.*`. */
  nodeLabels: Record<string, string>
  /** The ports that containers of other projects publish. A port that follows its service is used on every host. */
  usedPorts: { port: number; protocol: string; address: string; container: string; isFollowing?: true }[]
}

/** The host of each container of a service, by container number. Compose counts from 1. */
export type ReplicaHosts = Record<number, string>

/** A read-only path of the host that has content on only some hosts. */
export interface HostFiles {
  service: string
  path: string
  /** The hosts on which the path is known to be missing or empty. */
  lackingHosts: string[]
  /** The hosts on which the service has mounted the path so far, with or without content. */
  formerHosts: string[]
  /** Whether the service may stay on those hosts, because it cannot leave them. */
  mayStay: boolean
}

export interface PlacementInput {
  project: ComposeProject
  /** The project directory on the user's machine. */
  directory: string
  /** The first host is the one that the user connected to. */
  hosts: HostFacts[]
  /** For a new project that spreads: the hosts with the most room first. Takes the place of the order of `hosts`. */
  roomiestHosts?: string[] | undefined
  /** Where each service runs, or ran before `down`. May name hosts that have left the cluster. */
  previous: Record<string, ReplicaHosts>
  /** For each service that is in `previous` without having run there, the reason. Follows "because". */
  preferences?: Record<string, string>
  /** The containers that exist. Such a container stays on a drained host, because only `drain` moves it. */
  existing?: Record<string, ReplicaHosts>
  /** The hosts that hold each data item, by `DataItem.key`. New data has no entry. */
  data: Record<string, string[]>
  /** The keys in `data` whose hosts all have the path on a network mount, so that any of these hosts will do. */
  networkData?: string[]
  /** The services whose existing containers have anonymous volumes, which Compose passes on to their replacements. */
  anonymousVolumes: string[]
  hostFiles?: HostFiles[]
  /** The networks that exist already, by Docker's name. */
  networks: Record<string, { hosts: string[]; spansHosts: boolean }>
  /** The host of each container that the project refers to with `container:NAME`. */
  containers: Record<string, string>
  /** The architectures for which a service's image exists, where known. */
  architectures: Record<string, string[]>
}

export interface ServicePlacement {
  replicas: ReplicaHosts
  /** The host for one-off containers, also when the service has no replicas. */
  host: string
  /** Completes "The service runs there because …". */
  reason: string
  /** Why the service cannot leave a drained host, if that is known. */
  anchor?: Anchor
}

export interface Placement {
  /** Lacks the services that have a conflict. */
  services: Record<string, ServicePlacement>
  /** Why services cannot be placed, and what to do. */
  conflicts: { services: string[]; message: string }[]
  warnings: string[]
}

/** Why a service stays on a drained host. */
export interface Anchor {
  /** A clause that follows "because". */
  reason: string
  /** What to do if `move` cannot move the service. */
  remedy?: string
}
