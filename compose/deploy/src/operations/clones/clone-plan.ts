/** Plans a clone as a restore that creates all containers: on which host, from which versions, and with which data. Only copies images. */

import { posix } from 'node:path'
import { neededSizeText, sizeText } from 'registry/size-text'
import type { Host } from 'rollcall-core/engine/hosts'
import type { InspectedVolume, Volume } from 'rollcall-core/model/docker-shapes'
import { HostUnreachable, messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { directoryOf } from 'rollcall-core/model/host-paths'
import { alwaysRestarts } from 'rollcall-core/model/jobs/finished-jobs'
import { projectLabel } from 'rollcall-core/model/labels'
import { listOf, union } from 'rollcall-core/model/lists'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification, KeptImage, KeptMount } from 'rollcall-core/model/revision'
import { chooseServices, hostMountsOf, isStaticPath, type Specifications } from '../../model/clones/cloned-services.ts'
import { type CloneNames, isolate, isolatedNetwork, ownVolumes, volumeKeyLabel } from '../../model/clones/isolation.ts'
import { generatedHostnameOf } from '../../model/hostnames.ts'
import { readClusterLoad } from '../../resources/cluster-load.ts'
import type { ProvidedImage } from '../../resources/images/images.ts'
import type { Resources } from '../../resources/resources.ts'
import { hashOfText } from '../../resources/revisions/revision-files.ts'
import { dataOfProject, overlapsData } from '../guards/cloned-data.ts'
import type { Deployment } from '../projects/deployment.ts'
import { mountsOn } from '../relocation/mounted-paths.ts'
import type { RestorePlan } from '../restores/restore-plan.ts'
import { imageDifference, ownImageOf, type ServiceVersion } from '../restores/service-versions.ts'
import type { PastService } from './clone-source.ts'
import { planClonedData, type SourceMoment } from './cloned-data.ts'

export interface ClonePlan {
  host: Host
  restore: RestorePlan
  /** In bytes. `memory` is 0 if neither a measurement nor a limit tells what the services need. */
  needs: Room
  /** `memory` is infinite if the host has not measured its memory. */
  spare: Room
}

interface Room {
  disk: number
  memory: number
}

export interface CloneChoice {
  /** Empty for all services. */
  services: readonly string[]
  host: Host | undefined
  /** Whether the host must have nothing under the clone's name. */
  isNew: boolean
}

type Versions = ReadonlyMap<string, ServiceVersion>

const emptyDirectory: KeptMount['files'] = [
  ['', { type: 'directory', content: '', size: 0, mode: 0o755, uid: 0, gid: 0, modifiedAt: 0 }],
]

const specificationOf = ({ revision }: ServiceVersion): ContainerSpecification =>
  revision.containers[0] as ContainerSpecification

const specificationsOf = (versions: Versions): Specifications =>
  new Map([...versions].map(([service, version]) => [service, specificationOf(version)]))

/** Takes the first host that has room. @throws Refusal with the reason of each host */
export async function planClone(
  resources: Resources,
  deployment: Deployment,
  moment: SourceMoment,
  choice: CloneChoice,
): Promise<ClonePlan> {
  const { name } = moment.source.state
  const all = new Map([...moment.services].map(([service, { versions }]) => [service, versions[0] as ServiceVersion]))
  const { services, omissions } = chooseServices(name, specificationsOf(all), choice.services)
  const versions = new Map(services.map((service) => [service, all.get(service) as ServiceVersion]))
  const [load, capable] = await Promise.all([readClusterLoad(resources), deployment.recovery.capable()])
  const memory = [...versions].reduce(
    (sum, [service, version]) => sum + (load.serviceMemory.get(`${name}/${service}`) ?? memoryLimitOf(version)),
    0,
  )
  const required = choice.host ?? moment.setAside?.host
  const rooms = new Map(load.hosts.map(({ name: host, memoryFree }) => [host, memoryFree]))
  const candidates = required ? [required] : byPreference(moment, capable).filter((host) => rooms.has(host.name))
  const reasons: string[] = []
  for (const host of candidates)
    try {
      const spareMemory = rooms.get(host.name) ?? Infinity
      if (memory > spareMemory)
        throw new Refusal(
          `the clone needs ${neededSizeText(memory)} of memory, but only ${sizeText(spareMemory)} is free`,
        )
      const { restore, disk } = await planOn(resources, deployment, moment, { ...choice, host }, versions)
      restore.notes.push(...omissions)
      return { host, restore, needs: { disk: disk.needed, memory }, spare: { disk: disk.spare, memory: spareMemory } }
    } catch (error) {
      if (!(error instanceof PluginError) || (error.status === 404 && !(error instanceof HostUnreachable))) throw error
      reasons.push(messageOf(error).startsWith(host.name) ? messageOf(error) : `${host.name}: ${messageOf(error)}`)
    }
  if (reasons.length === 0) reasons.push('each host is unreachable or drained, or lacks the private network')
  throw new Refusal([`no host can run the clone of ${name}:`, ...reasons].join('\n  - '))
}

function memoryLimitOf(version: ServiceVersion): number {
  const limits = specificationOf(version).request.HostConfig as { Memory?: number; MemoryReservation?: number }
  return limits.MemoryReservation || limits.Memory || 0
}

/** A host with the backup needs no transfer, and a host without the source does not slow the source down. */
function byPreference({ source, backups }: SourceMoment, hosts: readonly Host[]): Host[] {
  const scoreOf = ({ name }: Host): number =>
    2 * Number(backups[0]?.copies.some(({ place }) => place === name) === true) +
    Number(!source.state.containers.some(({ host }) => host === name))
  return hosts.toSorted((one, other) => scoreOf(other) - scoreOf(one))
}

/** @throws PluginError if the host does not suit the clone */
async function planOn(
  resources: Resources,
  deployment: Deployment,
  moment: SourceMoment,
  { host, services: named, isNew }: CloneChoice & { host: Host },
  originals: Versions,
): Promise<{ restore: RestorePlan; disk: { needed: number; spare: number } }> {
  const clone = deployment.state.name
  const names: CloneNames = {
    clone,
    readablePaths: await surveyHost(resources, deployment, moment, host, originals, isNew),
    volumes: ownVolumes(clone, await volumeKeysOf(resources, moment, originals), hashOfText),
  }
  const volumes = await missingVolumes(resources, host, [...names.volumes.values()], isNew)
  const isolated = new Map(
    [...originals].map(([service, version]): [string, ServiceVersion] => {
      const containers = [isolate(service, specificationsOf(originals), names)]
      return [service, { ...version, text: '', revision: { ...version.revision, project: clone, containers } }]
    }),
  )
  const targets = [...isolated].map(([service, version]) => {
    const mounts = [mountsOn(deployment, host, specificationOf(version), true)]
    return { service, host, dataHost: '', mounts }
  })
  const planned = volumes.map((each) => each.planned)
  const restore = await planClonedData(deployment, moment, targets, planned)
  const disk = await requireDiskSpace(deployment, host, restore)
  await deployment.revisions.noteHost(host)
  const images = new Map<KeptImage, ProvidedImage>()
  for (const [service, version] of isolated) {
    const past = moment.services.get(service) as PastService
    restore.notes.push(...(await settleImages(resources, host, version, past, images)), ...settleFiles(version))
    if (!past.isOfTime) restore.notes.push(`${service} gets its image and settings from the later ${version.origin}.`)
    const { name, request } = specificationOf(version)
    const isMeantToRun = alwaysRestarts(request.HostConfig) && !moment.source.state.record.services[service]?.isStopped
    if (version.isRunning || isMeantToRun || named.includes(service)) restore.started.push(name)
    else restore.notes.push(`${service} did not run at the time, and is not started.`)
    const hostname = hostnameOf(originals.get(service) as ServiceVersion)
    if (hostname !== undefined) restore.hostnames.set(name, hostname)
  }
  const network = isolatedNetwork(clone)
  if (!(await host.engine.find(`/networks/${network.Name}`))) restore.networks = [{ host, request: network }]
  restore.volumes = volumes
  restore.recreations = [{ host, from: '', services: isolated, images, notes: [] }]
  return { restore, disk }
}

/** @returns the paths of the host that the clone may read */
async function surveyHost(
  resources: Resources,
  deployment: Deployment,
  { source }: SourceMoment,
  host: Host,
  originals: Versions,
  isNew: boolean,
): Promise<string[]> {
  const clone = deployment.state.name
  const data = await dataOfProject(resources, source.state.name, source.state.record)
  const mounts = [...originals.values()].flatMap((version) => hostMountsOf(specificationOf(version)))
  const pathsOf = (some: typeof mounts): string[] => union(some.map(({ source: path }) => posix.resolve(path)))
  const written = pathsOf(mounts.filter(({ read_only }) => !read_only)).filter((path) => !isStaticPath(path))
  const isData = (path: string): boolean => overlapsData({ ...data, paths: [...data.paths, ...written] }, path)
  const readOnly = pathsOf(mounts).filter((path) => !isStaticPath(path) && !isData(path))
  const survey = await deployment.recovery.call(host, 'surveyClone', clone, source.state.name, readOnly)
  if (isNew && survey.isTaken)
    throw new Refusal(`a project named ${clone} has left ${directoryOf(clone)} or old data. Choose another name`)
  if (survey.missing.length > 0) throw new Refusal(`the services read ${listOf(survey.missing)}, which the host lacks`)
  return [...pathsOf(mounts).filter(isStaticPath), ...readOnly.filter((path) => !survey.written.includes(path))]
}

/** The name of each volume in the Compose file, by Docker's name. */
async function volumeKeysOf(
  { volumes }: Resources,
  moment: SourceMoment,
  versions: Versions,
): Promise<Map<string, string>> {
  const project = moment.source.state.name
  const backedUp = [...versions.values()].flatMap((each) => each.backedUp?.content.volumes ?? [])
  const mounts = [...versions.values()].flatMap((version) => requestedMounts(specificationOf(version).request))
  const names = union(mounts.flatMap(({ type, source }) => (type === 'volume' ? source : []))).sort()
  const keyOf = async (name: string): Promise<[string, string]> => {
    const { Labels } = backedUp.find(({ Name }) => Name === name) ?? (await volumes.inspect(name)) ?? {}
    const key = Labels?.[projectLabel] === project ? Labels[volumeKeyLabel] : undefined
    return [name, key ?? (name.startsWith(`${project}_`) ? name.slice(project.length + 1) : name)]
  }
  return new Map(await Promise.all(names.map(keyOf)))
}

async function missingVolumes(
  { volumes }: Resources,
  host: Host,
  requests: readonly Volume[],
  isNew: boolean,
): Promise<RestorePlan['volumes']> {
  const { DockerRootDir } = await host.engine.info()
  const found = await Promise.all(
    requests.map(({ Name }) => (isNew ? volumes.inspect(Name) : host.engine.volumes.find(Name))),
  )
  const taken = found.find((each, at) => each && (isNew || !sameLabels(each, requests[at] as Volume)))
  if (taken) throw new Refusal(`the volume ${taken.Name} exists already. Choose another name for the clone`)
  return requests.flatMap((request, at) => {
    const planned: InspectedVolume = { ...request, Mountpoint: `${DockerRootDir}/volumes/${request.Name}/_data` }
    return found[at] ? [] : { host, request, planned }
  })
}

const sameLabels = (volume: Volume, request: Volume): boolean =>
  Object.entries(request.Labels ?? {}).every(([label, value]) => volume.Labels?.[label] === value)

/** @returns the bytes for all data, and the least that one of its disks can spare @throws Refusal */
export async function requireDiskSpace(
  { recovery }: Deployment,
  host: Host,
  { restored, copies }: RestorePlan,
): Promise<{ needed: number; spare: number }> {
  const sized = [
    ...restored.flatMap(({ isIncluded, choice, ...data }) =>
      isIncluded ? [] : { ...data, size: choice.backup.sizes[choice.name] ?? 0 },
    ),
    ...copies.map(({ setAside, ...data }) => ({ ...data, size: setAside.size })),
  ].filter((each) => each.host === host)
  const disks = [...Map.groupBy(sized, ({ item }) => item.place.device).values()]
  const places = disks.map(([first]) => (first as (typeof sized)[number]).item.place)
  const spare = await recovery.call(
    host,
    'spareSpace',
    places.map(({ existing }) => existing),
  )
  const needed = disks.map((items) => items.reduce((sum, { size }) => sum + size, 0))
  for (const [at, { mountPoint }] of places.entries())
    if ((needed[at] ?? 0) > (spare[at] ?? 0))
      throw new Refusal(
        `${host.name}: the data needs ${neededSizeText(needed[at] ?? 0)} in ${mountPoint}, which can spare only ${sizeText(spare[at] ?? 0)}`,
      )
  return { needed: needed.reduce((sum, size) => sum + size, 0), spare: Math.min(...spare) }
}

/** Copies the service's images to the host. If an image is lost, uses the image of a later version. @returns the notes */
async function settleImages(
  { images }: Resources,
  host: Host,
  version: ServiceVersion,
  past: PastService,
  provided: Map<KeptImage, ProvidedImage>,
): Promise<string[]> {
  const { project, service } = version.revision
  const specification = specificationOf(version)
  const [own, ...mounted] = specification.images as [KeptImage, ...KeptImage[]]
  for (const image of mounted) provided.set(image, await images.provideKept(host, project, image))
  let fault: unknown
  for (const candidate of past.versions) {
    const image = ownImageOf(candidate.revision)
    const difference = imageDifference(own, image)
    if (fault !== undefined && difference === undefined) continue
    try {
      provided.set(image, await images.provideKept(host, project, image))
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      fault ??= error
      continue
    }
    specification.images = [image, ...mounted]
    if (difference === undefined) return []
    return [
      `${service} gets the image ${difference[1]} of ${candidate.origin}, because no reachable host has or can pull ${difference[0]}.`,
    ]
  }
  throw new Refusal(`cannot create ${service}: ${messageOf(fault)}`)
}

/** Replaces the read-only mounts that were too large to keep. @returns the notes */
function settleFiles(version: ServiceVersion): string[] {
  const { revision, backedUp } = version
  const lacked = revision.mounts.filter(({ path, files }) => files === undefined && !backedUp?.content.files[path])
  revision.mounts = revision.mounts.map((mount) =>
    lacked.includes(mount) ? { ...mount, files: emptyDirectory } : mount,
  )
  return lacked.map(
    ({ path }) => `Neither the backup nor a revision has ./${path} of ${revision.service}, which starts empty.`,
  )
}

/** Programs such as RabbitMQ find their data by the name that Docker has generated. */
function hostnameOf(version: ServiceVersion): string | undefined {
  const { name } = specificationOf(version)
  const container = version.backedUp?.content.containers.find(({ details }) => details.Name === `/${name}`)
  return container && generatedHostnameOf(container.details)
}
