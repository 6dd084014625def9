/** Creates a copy of a container on another host. The copy has the same image and Compose labels, so the next `up` leaves it alone. */

import { posix } from 'node:path'
import type { ContainerOnHost, Host } from '../../engine/hosts.ts'
import type { ContainerRequest } from '../../model/docker-shapes.ts'
import { Refusal } from '../../model/errors.ts'
import { pathOnHost } from '../../model/host-paths.ts'
import { mountsInLabels, mountsLabel, pathsLabel } from '../../model/labels.ts'
import { dataPathsOf, serviceRecordIn, union } from '../../model/observed-record.ts'
import { contains } from '../../model/placement/project-data.ts'
import { requestedMounts } from '../../model/requested-project.ts'
import { namedUsesOf, withVersion } from '../../resources/images/image-uses.ts'
import { redirectImages } from '../../resources/images/requested-images.ts'
import type { Resources } from '../../resources/resources.ts'
import type { Deployment } from '../projects/deployment.ts'
import { copyRequest } from './copy-request.ts'
import { copyInjectedFiles } from './injected-files.ts'
import type { Original } from './original.ts'

interface CopyOptions {
  /** The name at creation, if it differs from the original's name. */
  name?: string
  /** Whether the copy starts while the original runs. The record then keeps the original's host. */
  overlapsPredecessor?: boolean
  /** The copies of the containers whose namespaces or volumes the original shares, by the IDs of their originals. */
  companions?: Map<string, string>
  edit?(request: ContainerRequest): void
}

/** The first version of Docker's API that creates a container with several networks. */
const severalNetworksVersion = 1.44

/** Gives the target the image and the read-only files, while the original keeps running. */
export async function prepareCopy(
  { images, files }: Resources,
  deployment: Deployment,
  original: Original,
  target: Host,
): Promise<void> {
  const { host, projectMounts } = original
  const { state } = deployment
  await requireHostPaths(files, state, original, target)
  await provideImages(images, original, target, copyRequest(original))
  if (projectMounts.length === 0) return
  state.record.fileHosts = union(state.record.fileHosts, [target.name])
  await deployment.save()
  const present = state.containers.flatMap((each) =>
    each.host === target.name ? mountsInLabels(each.container.Labels) : [],
  )
  const missing = projectMounts.filter(
    ({ path, isData }) =>
      !isData && !present.some((each) => each.path === path || contains(`/${each.path}`, `/${path}`)),
  )
  const mounts = missing.map((mount) => ({ ...mount, isData: false as const }))
  if (mounts.length > 0) await files.copyMounts(host, target, state.name, mounts)
}

/** Call `prepareCopy` first, and give the target the original's volumes and data. Does not start the copy. */
export async function createCopy(
  { images, networks, hosts }: Resources,
  deployment: Deployment,
  original: Original,
  target: Host,
  { name = original.name, overlapsPredecessor = false, companions, edit }: CopyOptions = {},
): Promise<ContainerOnHost> {
  const { summary, identity, projectMounts } = original
  const { state } = deployment
  const request = copyRequest(original, companions)
  await provideImages(images, original, target, request)
  const place = { project: state.name, adoptedDirectory: state.record.adoptedDirectories[target.name] }
  for (const { type, source, redirect } of requestedMounts(request)) {
    const mount = projectMounts.find((each) => type === 'bind' && each.source === posix.resolve(source))
    if (mount !== undefined) redirect(pathOnHost(place, mount))
  }
  request.Labels[mountsLabel] = JSON.stringify(projectMounts.map(({ path, isData }) => ({ path, isData })))
  request.Labels[pathsLabel] = JSON.stringify(dataPathsOf(summary, identity.directory))
  edit?.(request)
  // The original's labels tell whether it is a replica.
  const container = { name: original.name, request, predecessor: summary, hasReplicas: false, overlapsPredecessor }
  await networks.prepareContainer(target, container)

  const endpoints = request.NetworkingConfig?.EndpointsConfig ?? {}
  const later = Object.entries(endpoints).filter(
    ([network]) =>
      Number(hosts.apiVersionOf(target)) < severalNetworksVersion &&
      Object.keys(endpoints).length > 1 &&
      network !== request.HostConfig.NetworkMode,
  )
  for (const [network] of later) delete endpoints[network]
  if (!overlapsPredecessor) serviceRecordIn(state.record, identity.service).replicas[identity.number] = target.name
  await deployment.save()
  await deployment.confirmLock()
  const { engine } = target
  const { Id: id } = await engine.call<{ Id: string }>('POST', `/containers/create?name=${name}`, request)
  try {
    for (const [network, EndpointConfig] of later) await engine.containers.connect(id, network, EndpointConfig)
    await copyInjectedFiles(original, { host: target, id })
  } catch (error) {
    await engine.containers.remove(id).catch(() => {})
    throw error
  }
  return { host: target, id }
}

/** Gives the target the versions of the image and the image volumes that the original has. */
async function provideImages(
  images: Resources['images'],
  { host, summary, identity }: Original,
  targetHost: Host,
  request: ContainerRequest,
): Promise<void> {
  const uses = await namedUsesOf(host, summary)
  await redirectImages(request, async (name, target) => {
    const use = uses.find((each) => each.target === target) ?? {
      host,
      container: summary,
      project: identity.project,
      target,
      name,
    }
    return [use.name, await images.provideVersion(targetHost, await withVersion(use))]
  })
}

/** Docker would replace a missing path with an empty directory. */
async function requireHostPaths(
  files: Resources['files'],
  { containers }: Deployment['state'],
  { host, name, summary, projectMounts, identity }: Original,
  target: Host,
): Promise<void> {
  const data = containers.flatMap(({ container }) => dataPathsOf(container, identity.directory))
  const paths = (summary.Mounts ?? [])
    .filter(({ Type, Source }) => Type === 'bind' && !projectMounts.some(({ source }) => source === Source))
    .map(({ Source }) => Source)
    .filter((path) => !data.some((key) => key.startsWith('path:') && contains(key.slice('path:'.length), path)))
  const [before, after] = await Promise.all([files.examine(host, paths), files.examine(target, paths)])
  const missing = paths.filter((_, at) => before[at]?.hasData && !after[at]?.hasData)
  if (missing.length === 0) return
  throw new Refusal(
    `${name} mounts ${missing.join(' and ')} from its host, which ${target.name} lacks. Copy the files to ${target.name}, and run the command again.`,
  )
}
