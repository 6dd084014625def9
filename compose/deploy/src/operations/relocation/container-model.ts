/** Rebuilds a project's model from its containers, as far as placement reads the model. Pure. */

import { dataUnit } from 'registry/ownership'
import { composeIdentity } from 'rollcall-core/model/labels'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { noDirectory } from 'rollcall-core/model/placement/project-data'
import { requestedProject, sharedContainers } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification } from 'rollcall-core/model/revision'
import { notesIn } from 'rollcall-core/model/service-notes'
import type { ProjectModel } from '../projects/project-planner.ts'
import type { ProjectState } from '../projects/project-state.ts'
import type { Original } from './original.ts'
import { clientRequestOf } from './specification.ts'

/** A later container of a service counts as newer. */
type ModelledContainer = Pick<ContainerSpecification, 'name' | 'request'> & { id?: string }

export function modelOf({ name, record }: ProjectState, originals: readonly Original[]): ProjectModel {
  const directory = originals[0]?.identity.directory || noDirectory
  const byService = [...Map.groupBy(originals, ({ identity }) => identity.service).values()]
  const containers = byService
    .flatMap((replicas) => replicas.toSorted((a, b) => a.summary.Created - b.summary.Created))
    .map((each) => ({ name: each.name, id: each.summary.Id, request: clientRequestOf(each, undefined, directory) }))
  const model = modelOfRequests(name, directory, containers)
  model.project.unitMembers = record.failovers?.[dataUnit]?.members
  return model
}

export function modelOfRequests(
  name: string,
  directory: string,
  containers: readonly ModelledContainer[],
): ProjectModel {
  const serviceOf = ({ request }: ModelledContainer): string => composeIdentity(request.Labels)?.service ?? ''
  let project: ComposeProject = { name, services: {}, isFromContainers: true }
  for (const [service, replicas] of Map.groupBy(containers, serviceOf)) {
    const { request } = replicas.at(-1) as ModelledContainer
    project = requestedProject(project, { service, number: replicas.length, isOneOff: false }, request)
    const { platform, placement } = notesIn(request.Labels) ?? {}
    const volumes_from = sharedContainers(request).map((reference) => {
      const owner = containers.find(({ name, id }) => name === reference || id === reference)
      return owner ? `service:${serviceOf(owner)}` : `container:${reference}`
    })
    const devices = request.HostConfig.DeviceRequests ?? []
    const deploy = { placement, resources: { reservations: { devices } } }
    Object.assign(project.services[service] ?? {}, { platform, deploy, volumes_from })
  }
  for (const [key, network] of Object.entries(project.networks ?? {})) network.external = !key.startsWith(`${name}_`)
  return { project, directory }
}
