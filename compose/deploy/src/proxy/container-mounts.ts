/** Gives a container its volumes and files. */

import { posix } from 'node:path'
import { isNeverData } from 'registry/data-paths'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerRequest, ContainerSummary, Labels } from 'rollcall-core/model/docker-shapes'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { composeIdentity, mountsInLabels, mountsLabel, pathsLabel } from 'rollcall-core/model/labels'
import { listOf, union } from 'rollcall-core/model/lists'
import { serviceRecordIn } from 'rollcall-core/model/observed-record'
import { dataOf, projectMountsOf } from 'rollcall-core/model/placement/project-data'
import { requestedMounts, requestedVolume } from 'rollcall-core/model/requested-project'
import { notesLabelOf } from 'rollcall-core/model/service-notes'
import type { ProjectWithFiles } from '../operations/projects/deployed-files.ts'
import type { MountedPath } from '../operations/projects/host-path-survey.ts'
import type { ProjectModel } from '../operations/projects/project-planner.ts'
import type { ProxyContext } from './call.ts'

/** Records the placement, creates the volumes, copies the files, and points the request at the copies. */
export async function provideMounts(
  context: ProxyContext,
  deployment: ProjectWithFiles,
  host: Host,
  { project, directory }: ProjectModel,
  service: string,
  request: ContainerRequest,
): Promise<void> {
  const data = dataOf(project, directory).filter(({ services }) => services.includes(service))
  const names = data.filter(({ kind }) => kind === 'volume').map(({ name }) => name)
  const files = projectMountsOf(project, directory, service)
  const identity = composeIdentity(request.Labels)
  const declared = identity && (await context.deployments.modelOf(identity))
  await deployment.files.requireCopyable(host, directory, files)
  if (identity?.isOneOff === false) deployment.files.noteDirectory(service, directory)
  const record = serviceRecordIn(deployment.state.record, service)
  record.volumes = union(record.volumes, names)
  await deployment.save()
  const isPerHost = request.Labels['rollcall.data'] === 'per-host'
  const sharedData = deployment.planner.sharedDataOf({ project, directory })
  for (const name of names) {
    const { driver, driver_opts } = Object.values(project.volumes ?? {}).find((volume) => volume.name === name) ?? {}
    const options = { ...(driver && { Driver: driver }), ...(driver_opts && { DriverOpts: driver_opts }) }
    const volume = { ...requestedVolume(request, name), ...options }
    if (deployment.state.record.dataModes?.[`volume:${name}`] === 'disposable')
      await context.volumes.acceptLoss(host, name)
    if (sharedData.includes(`volume:${name}`)) await context.volumes.provideShared(host, volume)
    else await context.volumes.provide(host, volume, isPerHost)
  }
  const kept = identity?.isOneOff ? await deployment.files.deployedFromElsewhere(host, directory, files) : []
  if (kept.length > 0)
    deployment.warn(
      `${service} uses the deployed ${listOf(kept.map(({ path }) => path))} on ${host.name}, from another checkout. To deploy the files of this directory, run "up".`,
    )
  if (files.some(({ isData }) => isData))
    await deployment.adoptions.verify(
      host,
      directory,
      files.filter(({ isData }) => isData),
    )
  await deployment.files.copy(
    host,
    { ...declared, directory },
    files.filter((file) => !kept.includes(file)),
    { services: identity?.isOneOff ? [] : [service] },
  )
  deployment.planner.settle(
    data.map(({ key }) => key),
    host.name,
  )
  const adoptedDirectory = deployment.state.record.adoptedDirectories[host.name]
  const hostPaths: MountedPath[] = []
  for (const { type, source, target, read_only, redirect } of requestedMounts(request)) {
    if (type !== 'bind') continue
    const file = files.find(({ path }) => path === (posix.relative(directory, source) || '.'))
    const path = file ? pathOnHost({ project: project.name, adoptedDirectory }, file) : source
    if (file !== undefined) redirect(path)
    else if (isNeverData(source)) continue
    else hostPaths.push({ name: source, isWritable: !read_only })
    const isDeclared = declared?.project.services[service]?.volumes?.some((each) => each.source === source)
    if (identity?.isOneOff && !read_only && !isDeclared)
      deployment.warn(`what ${service} writes to ${target} stays in ${path} on ${host.name}.`)
  }
  for (const warning of await deployment.planner.hostPaths.warningsFor(
    host,
    { project, directory },
    service,
    hostPaths,
  ))
    deployment.warn(warning)
  if (project.name === '') return
  Object.assign(request.Labels, notesLabelOf(project, service))
  request.Labels[mountsLabel] = JSON.stringify(files)
  request.Labels[pathsLabel] = JSON.stringify(data.filter(({ kind }) => kind !== 'volume').map(({ key }) => key))
}

/** Before a container starts. As on one host, the container sees only the files of the directory from which it was deployed. */
export async function refreshMounts(
  { deployments }: ProxyContext,
  deployment: ProjectWithFiles,
  host: Host,
  labels: Labels,
): Promise<void> {
  const identity = composeIdentity(labels)
  const mounts = mountsInLabels(labels)
  if (identity === undefined || identity.isOneOff || mounts.length === 0) return
  const { service } = identity
  const sources = deployments.localSourcesOf(identity)
  const source = sources.find(({ directory }) => deployment.files.isDeployedFrom(service, directory))
  if (source !== undefined) await deployment.files.copy(host, source, mounts)
  if (source !== sources[0])
    deployment.warn(
      `${service} uses the files from ${deployment.state.record.services[service]?.directory}. To deploy the files of this directory, run "up".`,
    )
}

/** A path such as `../data` or `${DATA}` can differ between two users of the same file. */
export function warnOfChangedPaths(
  deployment: ProjectWithFiles,
  service: string,
  { Mounts }: ContainerSummary,
  request: ContainerRequest,
): void {
  for (const { type, source, target } of requestedMounts(request)) {
    const before = Mounts?.find(({ Type, Destination, RW }) => Type === 'bind' && RW && Destination === target)
    if (type === 'bind' && before !== undefined && posix.relative(before.Source, source) !== '') {
      deployment.warn(`${service} now mounts ${source} at ${target}. Its former data stays in ${before.Source}.`)
    }
  }
}
