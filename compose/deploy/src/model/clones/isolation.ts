/** Rewrites a project's containers for a clone, so that they have their own data and reach only each other. Pure. */

import { posix } from 'node:path'
import { cloneLabel } from 'registry/clones'
import type { ContainerRequest, Labels, NetworkRequest, Volume } from 'rollcall-core/model/docker-shapes'
import { mountsLabel, pathsLabel, projectLabel } from 'rollcall-core/model/labels'
import { union } from 'rollcall-core/model/lists'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import { type ContainerSpecification, identityOfSpecification, markAsEdited } from 'rollcall-core/model/revision'
import { hostMountsOf, type Specifications } from './cloned-services.ts'

export const volumeKeyLabel = 'com.docker.compose.volume'
const dependenciesLabel = 'com.docker.compose.depends_on'
/** Any other label could tell a proxy, a scheduler or Rollcall to treat the container like production's. */
const keptLabels = /^(com\.docker\.compose\.|org\.opencontainers\.|rollcall\.deploy\.service$|rollcall\.backup\.test$)/

export interface CloneNames {
  clone: string
  /** The clone's volume for each volume of production. */
  volumes: ReadonlyMap<string, Volume>
  /** The paths of the host that the clone may mount, and only read-only. The clone gets its own directory for each other path. */
  readablePaths: readonly string[]
}

export const cloneNetworkOf = (clone: string): string => `${clone}_isolated-clone`

/** Where a clone keeps its copy of an absolute path, relative to the project's directory. */
export const ownPathOf = (path: string): string => `host-paths${posix.resolve(path)}`

/** An internal network still reaches its host, unless the bridge has no address. */
export const isolatedNetwork = (clone: string): NetworkRequest => ({
  Name: cloneNetworkOf(clone),
  Driver: 'bridge',
  Internal: true,
  EnableIPv6: false,
  Options: { 'com.docker.network.bridge.inhibit_ipv4': 'true' },
  Labels: { [projectLabel]: clone, 'com.docker.compose.network': 'isolated-clone', [cloneLabel]: clone },
})

/**
 * Each volume gets the name that Compose would give it in a project with the clone's name. No volume keeps its driver or its options.
 * @param keys the name of each of production's volumes in the Compose file, by Docker's name
 * @param hashOf gives 64 hexadecimal digits, as in the name of an anonymous volume
 */
export function ownVolumes(
  clone: string,
  keys: ReadonlyMap<string, string>,
  hashOf: (text: string) => string,
): Map<string, Volume> {
  const volumes = new Map<string, Volume>()
  const usedKeys = new Set<string>()
  for (const [name, wantedKey] of keys) {
    const key = usedKeys.has(wantedKey) ? `${wantedKey}-${usedKeys.size}` : wantedKey
    usedKeys.add(key)
    const own = isAnonymousVolume(name)
      ? { Name: hashOf(`${clone} ${name}`), Labels: { 'com.docker.volume.anonymous': '' } }
      : { Name: `${clone}_${key}`, Labels: { [projectLabel]: clone, [volumeKeyLabel]: key } }
    volumes.set(name, { Name: own.Name, Driver: 'local', Labels: { ...own.Labels, [cloneLabel]: clone } })
  }
  return volumes
}

/** @param originals only the services of the clone */
export function isolate(service: string, originals: Specifications, names: CloneNames): ContainerSpecification {
  const original = originals.get(service) as ContainerSpecification
  const specification = { ...structuredClone(original), name: containerNameOf(names.clone, service) }
  const containerNames = new Map([...originals].map(([other, { name }]) => [name, containerNameOf(names.clone, other)]))
  const { request } = specification
  redirectMounts(specification, names)
  isolateNetwork(request, names.clone, [service, original.name, specification.name], containerNames)
  limitEffects(request)
  request.Labels = labelsOf(specification, names.clone, [...originals.keys()])
  return specification
}

/** Whether a container from this request stays inside the clone. */
export function isIsolated({ Labels, HostConfig, NetworkingConfig }: ContainerRequest, clone: string): boolean {
  const networks = [HostConfig.NetworkMode ?? '', ...Object.keys(NetworkingConfig?.EndpointsConfig ?? {})]
  return (
    Labels[cloneLabel] === clone &&
    networks.every((name) => name === cloneNetworkOf(clone) || /^(none$|container:)/.test(name))
  )
}

const containerNameOf = (clone: string, service: string): string => `${clone}-${service}-1`

function redirectMounts(specification: ContainerSpecification, { volumes, readablePaths }: CloneNames): void {
  const { request, projectMounts } = specification
  const { HostConfig } = request
  const { directory } = identityOfSpecification(specification)
  const isReadable = (source = ''): boolean => source.startsWith('/') && readablePaths.includes(posix.resolve(source))
  for (const { source, redirect } of hostMountsOf(specification).filter((each) => !isReadable(each.source))) {
    const path = ownPathOf(source)
    redirect(posix.resolve(directory, path))
    if (!projectMounts.some((each) => each.path === path)) projectMounts.push({ path, isData: true })
  }
  for (const { type, source, redirect } of requestedMounts(request))
    if (type === 'volume') redirect((volumes.get(source) as Volume).Name)
  HostConfig.VolumeDriver = ''
  HostConfig.Binds &&= HostConfig.Binds.map((bind) => {
    const [source, target] = bind.split(':')
    return target !== undefined && isReadable(source) ? `${source}:${target}:ro` : bind
  })
  for (const mount of HostConfig.Mounts ?? []) {
    if (isReadable(mount.Source)) mount.ReadOnly = true
    delete mount.VolumeOptions?.DriverConfig
    delete mount.VolumeOptions?.Labels
  }
}

/** @param containerNames the clone's name for each of production's containers */
function isolateNetwork(
  request: ContainerRequest,
  clone: string,
  ownNames: readonly string[],
  containerNames: ReadonlyMap<string, string>,
): void {
  const { HostConfig } = request
  /** The reference may continue with a colon, and an alias or a mode. */
  const renamed = (reference: string): string[] => {
    const [name = '', ...rest] = reference.replace(/^\//, '').split(':')
    return containerNames.has(name) ? [[containerNames.get(name), ...rest].join(':')] : []
  }
  for (const key of ['NetworkMode', 'PidMode', 'IpcMode'] as const)
    HostConfig[key] &&= HostConfig[key].replace(/(?<=^container:).+/, (name) => renamed(name).join())
  HostConfig.VolumesFrom &&= HostConfig.VolumesFrom.flatMap(renamed)
  Object.assign(HostConfig, { PortBindings: {}, PublishAllPorts: false, Links: null })
  Object.assign(request, { MacAddress: undefined })
  const endpoints = Object.values(request.NetworkingConfig?.EndpointsConfig ?? {})
  request.NetworkingConfig = { EndpointsConfig: {} }
  if (/^(none$|container:)/.test(HostConfig.NetworkMode ?? '')) return
  const Aliases = union(ownNames, ...endpoints.map((each) => each?.Aliases ?? []))
  const Links = union(endpoints.flatMap((each) => each?.Links ?? []).flatMap(renamed))
  request.NetworkingConfig = { EndpointsConfig: { [cloneNetworkOf(clone)]: { Aliases, Links } } }
  HostConfig.NetworkMode = cloneNetworkOf(clone)
  // Docker would pass unknown names on to the host's name servers.
  HostConfig.Dns = ['127.0.0.1']
}

function limitEffects({ HostConfig }: ContainerRequest): void {
  // A host that runs out of memory ends the clone first.
  Object.assign(HostConfig, { OomScoreAdj: 1000, OomKillDisable: false })
  // A busy host gives production eight times as much of its processors.
  Object.assign(HostConfig, { CpuShares: 128 })
  // Other drivers send the log to production's collector.
  HostConfig.LogConfig = { Type: 'json-file', Config: { 'max-size': '10m', 'max-file': '3' } }
}

function labelsOf({ request, projectMounts }: ContainerSpecification, clone: string, services: string[]): Labels {
  const dependencies = (request.Labels[dependenciesLabel] ?? '').split(',')
  const labels = {
    ...Object.fromEntries(Object.entries(request.Labels).filter(([label]) => keptLabels.test(label))),
    [projectLabel]: clone,
    [cloneLabel]: clone,
    'com.docker.compose.container-number': '1',
    [dependenciesLabel]: dependencies.filter((each) => services.includes(each.replace(/:.*/, ''))).join(),
    [mountsLabel]: JSON.stringify(projectMounts),
    [pathsLabel]: JSON.stringify(projectMounts.flatMap(({ path, isData }) => (isData ? `project:${path}` : []))),
    // Docker adds the labels of the image.
    'traefik.enable': 'false',
  }
  markAsEdited(labels)
  return labels
}
