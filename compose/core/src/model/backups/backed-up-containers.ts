/** What a backup says about the containers that ran, mostly as Docker has described them. Field names are stored; never rename them. Pure. */
import { isSystemPath } from '../data-places.ts'
import type { ContainerDetails, ContainerSummary, InspectedVolume, Labels, NetworkDetails } from '../docker-shapes.ts'
import type { RunState } from '../jobs/finished-jobs.ts'
import { composeIdentity } from '../labels.ts'
import type { HostMount } from '../mounted-project.ts'
import type { InjectedFile } from '../revision.ts'
import { inStartOrder } from '../start-order.ts'

export interface BackedUpContainer {
  summary: ContainerSummary
  details: ContainerDetails
  /** The inspection of the container's image. Undefined if the host no longer had the image. */
  image: object | undefined
  injectedFiles: InjectedFile[]
  projectMounts: HostMount[]
}

export interface BackedUpContainers {
  containers: BackedUpContainer[]
  networks: NetworkDetails[]
  volumes: InspectedVolume[]
  /** The directory in the snapshot for each read-only mount, by its path in the project. */
  files: Record<string, string>
  /** Of all services of the project on the host. */
  states: Record<string, RunState>
}

/** In a snapshot. The directory of a mount never begins with a dot. */
export const containersFile = '.rollcall/containers.json'

export const dependenciesOf = (labels: Labels): string[] =>
  labels['com.docker.compose.depends_on']?.match(/(?<=^|,)[^:,]+/g) ?? []

/** The volumes and paths that a container mounts, without system paths. */
export const sourcesOf = ({ Mounts }: Pick<ContainerSummary, 'Mounts'>, { writableOnly = false } = {}): string[] =>
  (Mounts ?? []).flatMap(({ Type, Name = '', Source, RW }) =>
    writableOnly && !RW ? [] : Type === 'volume' ? Name : Type === 'bind' && !isSystemPath(Source) ? Source : [],
  )

export const sourcesOverlap = (some: readonly string[], others: readonly string[]): boolean =>
  some.some((one) => others.some((other) => `${one}/`.startsWith(`${other}/`) || `${other}/`.startsWith(`${one}/`)))

/**
 * The containers that a restore of the service may have to create: its own, those that share its data or its network, and their dependencies.
 * @param neighbours the project's containers on the service's host
 */
export function restoredWith(service: string, neighbours: readonly ContainerSummary[]): ContainerSummary[] {
  const nameOf = ({ Labels }: ContainerSummary): string => composeIdentity(Labels)?.service ?? ''
  const isTied = (one: ContainerSummary, other: ContainerSummary): boolean =>
    one.HostConfig?.NetworkMode === `container:${other.Id}` ||
    sourcesOverlap(sourcesOf(one, { writableOnly: true }), sourcesOf(other))
  return inStartOrder(
    neighbours.filter((each) => nameOf(each) === service),
    (one) =>
      neighbours.filter(
        (other) => isTied(one, other) || isTied(other, one) || dependenciesOf(one.Labels).includes(nameOf(other)),
      ),
  )
}
