/**
 * Merges a request to create a container into the project's model. The request is the truth about this container: the model lacks the
 * options of `compose run`, may lack the user's shell variables, and does not exist for `docker run`. Pure.
 */

import type { ContainerRequest, Volume } from './docker-shapes.ts'
import { isAnonymousVolume } from './observed-record.ts'
import type { ComposeProject, ComposeService } from './placement/compose-project.ts'
import { replicaCountOf } from './placement/groups.ts'

interface RequestedMount {
  type: 'bind' | 'volume'
  source: string
  target: string
  read_only: boolean
  /** Set if Docker rejects a missing source. */
  mustExist?: boolean
  /** Changes the source in the request. */
  redirect(source: string): void
}

export function requestedMounts({ HostConfig }: ContainerRequest): RequestedMount[] {
  const binds = (HostConfig.Binds ?? []).flatMap((bind, at, all): RequestedMount[] => {
    const [source = '', target, options = ''] = bind.split(':')
    if (target === undefined) return []
    const redirect = (path: string): void => void all.splice(at, 1, path + bind.slice(source.length))
    return [
      {
        type: source.startsWith('/') ? 'bind' : 'volume',
        source,
        target,
        read_only: options.split(',').includes('ro'),
        redirect,
      },
    ]
  })
  const mounts = (HostConfig.Mounts ?? []).flatMap((mount): RequestedMount[] => {
    const { Type: type, Source: source, Target: target, ReadOnly = false } = mount
    if (!source || (type !== 'bind' && type !== 'volume')) return []
    const mustExist = !(mount as { BindOptions?: { CreateMountpoint?: boolean } }).BindOptions?.CreateMountpoint
    return [
      {
        type,
        source,
        target,
        mustExist,
        read_only: ReadOnly,
        redirect: (path) => void Object.assign(mount, { Source: path }),
      },
    ]
  })
  return [...binds, ...mounts]
}

/** The volume that Docker would create for this request if the volume did not exist. */
export function requestedVolume({ HostConfig: { Mounts, VolumeDriver } }: ContainerRequest, Name: string): Volume {
  const { Labels = null, DriverConfig } = Mounts?.find(({ Source }) => Source === Name)?.VolumeOptions ?? {}
  return {
    Name,
    Driver: DriverConfig?.Name || VolumeDriver || 'local',
    DriverOpts: DriverConfig?.Options ?? null,
    Labels,
  }
}

/** The containers whose namespaces or volumes the new container shares. */
export function sharedContainers({
  HostConfig: { NetworkMode, PidMode, IpcMode, VolumesFrom },
}: ContainerRequest): string[] {
  const namespaces = [NetworkMode, PidMode, IpcMode].flatMap((mode) => /^container:(.+)/.exec(mode ?? '')?.[1] ?? [])
  return [...namespaces, ...(VolumesFrom ?? []).map((entry) => entry.replace(/:.*/, ''))]
}

export function requestedProject(
  model: ComposeProject,
  { service: name, number, isOneOff }: { service: string; number: number; isOneOff: boolean },
  request: ContainerRequest,
): ComposeProject {
  const project = structuredClone(model)
  const service = project.services[name] ?? newService(project, request)
  project.services[name] = service
  // A one-off container must not move its service.
  if (!isOneOff || model.services[name] === undefined) service.labels = request.Labels
  if (!isOneOff && !project.containerNumbers?.[name]?.includes(number)) delete project.containerNumbers?.[name]
  if (number > replicaCountOf(service) && !project.containerNumbers?.[name]) setReplicaCount(service, number)
  service.volumes = requestedMounts(request)
    .filter(({ type, source }) => type === 'bind' || !isAnonymousVolume(source))
    .map(({ type, source, target, read_only, mustExist }) => {
      if (type === 'bind') return { type, source, target, read_only, bind: { create_host_path: !mustExist } }
      project.volumes ??= {}
      const key = Object.entries(project.volumes).find(([, volume]) => volume.name === source)?.[0] ?? `=${source}`
      project.volumes[key] ??= { name: source, external: true }
      return { type, source: key, target, read_only }
    })
  return project
}

export function setReplicaCount(service: ComposeService, count: number): void {
  service.scale = count
  if (service.deploy !== undefined) service.deploy.replicas = count
}

/** Adds the request's networks to the project. */
export function newService(project: ComposeProject, request: ContainerRequest): ComposeService {
  const { NetworkMode = '', PortBindings, Devices } = request.HostConfig
  const networks = [NetworkMode, ...Object.keys(request.NetworkingConfig?.EndpointsConfig ?? {})].filter(
    (network) => !/^(|default|bridge|host|none|container:.*)$/.test(network),
  )
  project.networks = {
    ...Object.fromEntries(networks.map((name) => [name, { name, external: true }])),
    ...project.networks,
  }
  const ports = Object.entries(PortBindings ?? {}).flatMap(([port, bindings]) => {
    const [target, protocol = 'tcp'] = port.split('/')
    return (bindings ?? []).map(({ HostIp = '', HostPort = '' }) => ({
      target: Number(target),
      protocol,
      published: HostPort,
      host_ip: HostIp,
    }))
  })
  return {
    image: request.Image,
    ports,
    devices: Devices ?? [],
    networks: Object.fromEntries(networks.map((name) => [name, null])),
    volumes_from: sharedContainers(request).map((container) => `container:${container}`),
    ...(NetworkMode === 'host' && { network_mode: 'host' }),
  }
}
