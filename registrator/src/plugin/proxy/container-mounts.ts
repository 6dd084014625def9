/** Gives a new container its volumes and files. */
import { posix } from 'node:path'
import type { ContainerRequest, ContainerSummary } from '../engines/docker-shapes.ts'
import type { Host } from '../engines/hosts.ts'
import { mountsLabel, pathsLabel } from '../engines/labels.ts'
import { pathOnHost } from '../files/project-files.ts'
import { dataOf, projectMountsOf } from '../placement/project-data.ts'
import type { Deployment } from '../projects/deployment.ts'
import { serviceRecordIn, union } from '../projects/observed-record.ts'
import type { ProjectModel } from '../projects/project-planner.ts'
import { requestedMounts, requestedVolume } from '../projects/requested-project.ts'
import { notesLabelOf } from '../relocation/service-notes.ts'
import type { ProxyContext } from './call.ts'

/** Records the placement, creates the volumes, copies the files, and points the request at the copies. */
export async function provideMounts(
  { volumes }: ProxyContext,
  deployment: Deployment,
  host: Host,
  { project, directory }: ProjectModel,
  service: string,
  request: ContainerRequest,
): Promise<void> {
  const data = dataOf(project, directory).filter(({ services }) => services.includes(service))
  const names = data.filter(({ kind }) => kind === 'volume').map(({ name }) => name)
  const files = projectMountsOf(project, directory, service)
  const record = serviceRecordIn(deployment.state.record, service)
  record.volumes = union(record.volumes, names)
  await deployment.save()
  const isPerHost = request.Labels['rollcall.data'] === 'per-host'
  for (const name of names) await volumes.provide(host, requestedVolume(request, name), isPerHost)
  if (files.length > 0) await deployment.copyFiles(host, directory, files)
  deployment.planner.settle(
    data.map(({ key }) => key),
    host.name,
  )
  const adoptedDirectory = deployment.state.record.adoptedDirectories[host.name]
  for (const { type, source, redirect } of requestedMounts(request)) {
    const file = files.find(({ path }) => type === 'bind' && path === (posix.relative(directory, source) || '.'))
    if (file !== undefined) redirect(pathOnHost({ project: project.name, adoptedDirectory }, file))
  }
  if (project.name === '') return
  Object.assign(request.Labels, notesLabelOf(project, service))
  request.Labels[mountsLabel] = JSON.stringify(files)
  request.Labels[pathsLabel] = JSON.stringify(data.filter(({ kind }) => kind !== 'volume').map(({ key }) => key))
}

/** A path such as `../data` or `${DATA}` can differ between two users of the same file. */
export function warnOfChangedPaths(
  deployment: Deployment,
  service: string,
  { Mounts }: ContainerSummary,
  request: ContainerRequest,
): void {
  for (const { type, source, target, read_only } of requestedMounts(request)) {
    const before = Mounts?.find(({ Type, Destination, RW }) => Type === 'bind' && RW && Destination === target)
    if (type === 'bind' && !read_only && before !== undefined && posix.relative(before.Source, source) !== '') {
      deployment.warn(`${service} now mounts ${source} at ${target}. Its former data stays in ${before.Source}.`)
    }
  }
}
