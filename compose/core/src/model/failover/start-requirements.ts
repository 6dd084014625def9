/** What a host needs, apart from the data, to create and start the containers of a plan. Pure. */
import { posix } from 'node:path'
import type { ContainerRequest, Volume } from '../docker-shapes.ts'
import { hasSchedule } from '../jobs/job-labels.ts'
import { union } from '../lists.ts'
import type { PublishedPort } from '../placement/ports.ts'
import { requestedMounts } from '../requested-project.ts'
import { boundPathOf, isSharedPath } from '../shared-data.ts'
import { type FailoverPlan, type PlannedContainer, permitsDirectory } from './failover-plan.ts'

/** The container's own image, and its image volumes. */
export function imagesOf({ Image, HostConfig }: ContainerRequest): string[] {
  const volumes = (HostConfig.Mounts ?? []).flatMap(({ Type, Source }) => (Type === 'image' && Source) || [])
  return [Image, ...volumes]
}

/** Leaves out ranges, ports that Docker chooses, and the ports of a scheduled job. */
export function publishedPortsOf({ name, request: { HostConfig, Labels } }: PlannedContainer): PublishedPort[] {
  if (HostConfig.NetworkMode === 'host' || hasSchedule(Labels)) return []
  return Object.entries(HostConfig.PortBindings ?? {})
    .flatMap(([target, bindings]) =>
      (bindings ?? []).map(({ HostIp = '', HostPort }) => ({
        port: Number(HostPort),
        protocol: target.split('/')[1] ?? 'tcp',
        address: HostIp,
        container: name,
      })),
    )
    .filter(({ port }) => port > 0)
}

/** The paths of the host that must be on a network mount. */
export function sharedPathsOf({ containers, dataModes, sharedVolumes = [] }: FailoverPlan): string[] {
  const binds = containers.flatMap(({ request }) => requestedMounts(request)).filter(({ type }) => type === 'bind')
  return union(
    binds.map(({ source }) => source).filter((path) => isSharedPath(dataModes, path)),
    sharedVolumes.flatMap((volume) => boundPathOf(volume) ?? []),
  )
}

/** The paths of the host that the containers only read. Leaves out the permits and the paths within the data, which a takeover provides. */
export function readOnlyPathsOf(containers: readonly PlannedContainer[], volumes: readonly Volume[] = []): string[] {
  const binds = containers.flatMap(({ request }) => requestedMounts(request)).filter(({ type }) => type === 'bind')
  const provided = [
    permitsDirectory,
    ...binds.flatMap(({ source, read_only }) => (read_only ? [] : source)),
    ...volumes.flatMap(({ DriverOpts }) => DriverOpts?.device || []),
  ].map((path) => posix.join(path, '/'))
  return union(binds.map(({ source }) => source)).filter(
    (path) => !provided.some((directory) => posix.join(path, '/').startsWith(directory)),
  )
}
