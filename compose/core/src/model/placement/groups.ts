/** Divides a project into groups of services that must share a host. Pure. */

import { listOf } from '../lists.ts'
import type { ComposeService } from './compose-project.ts'
import type { PlacementInput } from './placement-shapes.ts'
import { localMountsOf, type Mount, sharesData } from './project-data.ts'
import { networksOf } from './project-networks.ts'
import {
  type Requirement,
  referencesOf,
  requirementsOf,
  serviceOfContainer,
  type TunnelPolicy,
} from './requirements.ts'
import { describeData, readOnlyAdvice } from './wording.ts'

export interface Group {
  services: string[]
  /** Why all containers of the group share a host. Empty for a service whose replicas can spread. */
  ties: Tie[]
  requirements: Requirement[]
  /** The data of the services, including data that each host has separately. Without shared data. */
  mounts: Mount[]
}

export interface Tie {
  /** A single service if the tie keeps its replicas together. */
  services: string[]
  /** A clause that follows "because". */
  reason: string
  remedy: string
  /** The writable mount that causes the tie. */
  mount?: Mount
  /** Set if the services only fail over together. */
  isUnit?: true
}

export function groupsOf(input: PlacementInput, policy: TunnelPolicy): Group[] {
  const { services } = input.project
  const mounts = localMountsOf(input.project, input.directory)
  const unique = mounts.filter(({ service }) => services[service]?.labels?.['rollcall.data'] !== 'per-host')
  const ties = [...dataTiesOf(unique), ...referenceTiesOf(input), ...networkTiesOf(input, policy), ...unitTiesOf(input)]
  let sets = Object.keys(services).map((name) => [name])
  for (const tie of ties) {
    const tied = sets.filter((set) => set.some((name) => tie.services.includes(name)))
    sets = sets.flatMap((set) => (set === tied[0] ? [tied.flat()] : tied.includes(set) ? [] : [set]))
  }
  return sets.map((set) => ({
    services: set,
    ties: ties.filter((tie) => tie.services.some((name) => set.includes(name))),
    requirements: set.flatMap((name) =>
      requirementsOf(
        input,
        name,
        unique.filter(({ service }) => service === name),
        policy,
      ),
    ),
    mounts: mounts.filter(({ service }) => set.includes(service)),
  }))
}

export const replicaCountOf = (service: ComposeService | undefined): number =>
  service?.scale ?? service?.deploy?.replicas ?? 1

function dataTiesOf(mounts: readonly Mount[]): Tie[] {
  return mounts.flatMap((a, index) =>
    mounts
      .slice(index)
      .filter((b) => a === b || (a.service !== b.service && sharesData(a, b)))
      .map((b) => {
        const mount = a.isWritable ? a : b
        const remedy = mount.isWritable && mount.kind !== 'volume' ? readOnlyAdvice(mount) : ''
        if (a !== b) {
          const reason = `${a.service} and ${b.service} share ${describeData(mount)}`
          return { services: [a.service, b.service], reason, remedy, mount }
        }
        return {
          services: [a.service],
          reason: `the replicas of ${a.service} share ${describeData(a)}`,
          remedy: `${remedy} If each host should have separate data, add the label rollcall.data=per-host.`.trim(),
          mount,
        }
      }),
  )
}

function unitTiesOf({ project }: PlacementInput): Tie[] {
  const services = project.unitMembers?.filter((name) => name in project.services) ?? []
  return services.length > 1
    ? [{ services, reason: `${listOf(services)} fail over together`, remedy: '', isUnit: true }]
    : []
}

export function referenceTiesOf(input: Pick<PlacementInput, 'project'>): Tie[] {
  return Object.entries(input.project.services).flatMap(([user, service]) =>
    referencesOf(service).flatMap(({ key, kind, name }) => {
      const owner = kind === 'service' ? name : serviceOfContainer(input, name)
      if (owner === undefined || !(owner in input.project.services)) return []
      return [{ services: [user, owner], reason: `${key} of ${user} refers to ${owner}`, remedy: '' }]
    }),
  )
}

function networkTiesOf(input: PlacementInput, policy: TunnelPolicy): Tie[] {
  return networksOf(input).flatMap(({ name, services, isNew, localKey }) => {
    const [cause, remedy] = localKey
      ? [`has the key "${localKey}"`, `To let the network span hosts, remove "${localKey}".`]
      : ['cannot reach hosts without the private network', 'Set up the private network on all hosts.']
    if (!localKey && !(isNew && policy === 'tie')) return []
    return [{ services, reason: `the network ${name} ${cause}`, remedy }]
  })
}
