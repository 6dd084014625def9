/** A project's containers and record, as one command sees them. */

import type { ContainerSummary } from 'rollcall-core/model/docker-shapes'
import { hidePermit } from 'rollcall-core/model/failover/failover-plan'
import { composeIdentity } from 'rollcall-core/model/labels'
import { type HostContainer, observedRecord } from 'rollcall-core/model/observed-record'
import type { ProjectRecord } from 'rollcall-core/model/project-record'
import type { Located } from '../../engine/inventory.ts'
import type { Resources } from '../../resources/resources.ts'

export interface ProjectState {
  /** '' for containers that belong to no project. Their record is never saved. */
  name: string
  record: ProjectRecord
  containers: HostContainer[]
  /** The hosts whose containers are unknown, even if the hosts have become reachable since. */
  unobservedHosts: string[]
  /** The containers of other projects, and Rollcall's own, whose ports are taken. */
  otherContainers: Located<ContainerSummary>[]
}

export async function observeProject(resources: Resources, name: string, record: ProjectRecord): Promise<ProjectState> {
  const state: ProjectState = { name, record, containers: [], unobservedHosts: [], otherContainers: [] }
  await refreshProject(resources, state)
  return state
}

/** Replaces the containers and the record of the state. Changes that were made to the record in the meantime are kept. */
export async function refreshProject({ hosts }: Resources, state: ProjectState): Promise<void> {
  const lists = await hosts.collect<ContainerSummary[]>('/containers/json?all=1')
  const all = lists.flatMap(({ host, value: list }) => list.map((value) => ({ host, value })))
  for (const { value } of all) hidePermit(value)
  const { outdatedContainers = {}, replacedContainers = {} } = state.record
  const isMember = ({ value }: Located<ContainerSummary>): boolean =>
    composeIdentity(value.Labels)?.project === state.name &&
    !(value.Id in outdatedContainers || value.Id in replacedContainers)
  const containers = all.filter(isMember).map(({ host, value }) => ({ host: host.name, container: value }))
  const unreachable = hosts.all.filter((host) => !lists.some((list) => list.host === host)).map((host) => host.name)
  for (const [id, host] of Object.entries(outdatedContainers))
    if (!unreachable.includes(host) && !all.some(({ value }) => value.Id === id)) delete outdatedContainers[id]
  state.record = observedRecord(state.record, containers, unreachable)
  state.containers = containers
  state.unobservedHosts = unreachable
  state.otherContainers = all.filter((each) => !isMember(each))
}

/** Without one-off containers. @param service undefined for all services */
export const containersOf = ({ containers }: ProjectState, service?: string): HostContainer[] =>
  containers.filter(({ container }) => {
    const identity = composeIdentity(container.Labels)
    return identity?.isOneOff === false && (service ?? identity.service) === identity.service
  })
