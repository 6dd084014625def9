/** Rebuilds a project's model from its containers, as far as placement reads the model. Pure. */
import { posix } from 'node:path'
import type { ComposeProject } from '../../model/placement/compose-project.ts'
import { noDirectory } from '../../model/placement/project-data.ts'
import { requestedMounts, requestedProject, sharedContainers } from '../../model/requested-project.ts'
import { notesIn } from '../../model/service-notes.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { copyRequest } from './copy-request.ts'
import type { Original } from './original.ts'

export function modelOf({ name }: Pick<ProjectState, 'name'>, originals: readonly Original[]): ProjectModel {
  const directory = originals[0]?.identity.directory || noDirectory
  let project: ComposeProject = { name, services: {} }
  for (const [service, replicas] of Map.groupBy(originals, ({ identity }) => identity.service)) {
    const newest = replicas.reduce((a, b) => (b.summary.Created > a.summary.Created ? b : a))
    const request = copyRequest(newest)
    for (const { source, redirect } of requestedMounts(request)) {
      const mount = newest.projectMounts.find((each) => each.source === posix.resolve('/', source))
      if (mount !== undefined && source.startsWith('/')) redirect(posix.resolve(directory, mount.path))
    }
    project = requestedProject(project, { service, number: replicas.length, isOneOff: false }, request)
    const { platform, placement } = notesIn(request.Labels) ?? {}
    const volumes_from = sharedContainers(request).map((reference) => {
      const owner = originals.find(({ name, summary }) => name === reference || summary.Id === reference)
      return owner ? `service:${owner.identity.service}` : `container:${reference}`
    })
    const devices = newest.details.HostConfig.DeviceRequests ?? []
    const deploy = { placement, resources: { reservations: { devices } } }
    Object.assign(project.services[service] ?? {}, { platform, deploy, volumes_from })
  }
  for (const [key, network] of Object.entries(project.networks ?? {})) network.external = !key.startsWith(`${name}_`)
  return { project, directory }
}
