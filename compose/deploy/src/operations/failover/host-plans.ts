/** Gives the hosts of a unit what they need to run the owner's present containers, and describes that in a plan for each. */
import { randomBytes } from 'node:crypto'
import { addressLabels } from 'registrator/address-claims'
import { generationLabel, generationOf } from 'registry/replacements'
import type { Host } from 'rollcall-core/engine/hosts'
import { type BackupJob, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { messageOf, Refusal } from 'rollcall-core/model/errors'
import {
  addPermit,
  type FailoverPlan,
  fixedAddressesOf,
  type Peer,
  type PlannedContainer,
  planFormat,
  type ReadOnlyPath,
} from 'rollcall-core/model/failover/failover-plan'
import { unitLabel } from 'rollcall-core/model/failover/failover-policy'
import { readOnlyPathsOf } from 'rollcall-core/model/failover/start-requirements'
import { union } from 'rollcall-core/model/lists'
import { dataModesOn } from 'rollcall-core/model/project-record'
import { requestedMounts } from 'rollcall-core/model/requested-project'
import type { ContainerSpecification, KeptMount } from 'rollcall-core/model/revision'
import { isJob } from 'rollcall-core/model/revision'
import { isMemoryVolume, isSharedPath } from 'rollcall-core/model/shared-data'
import { hostnameToKeep, keepHostname } from '../../model/hostnames.ts'
import { keptNameOf } from '../../resources/images/kept-images.ts'
import type { Resources } from '../../resources/resources.ts'
import { requestFor } from '../../resources/volumes/volumes.ts'
import { backedUpData } from '../backups/backed-up-data.ts'
import { requestOn } from '../container-request.ts'
import type { ProjectState } from '../projects/project-state.ts'
import { requireHostPaths } from '../relocation/mounted-paths.ts'
import type { Original } from '../relocation/original.ts'
import { specificationOf } from '../relocation/specification.ts'
import { keepImages, namesById } from '../revisions/capture.ts'
import type { ProjectWithRevisions } from '../revisions/project-revisions.ts'
import type { RunningUnit } from './running-units.ts'

interface Member {
  original: Original
  specification: ContainerSpecification
  /** The read-only files. Empty for further replicas. */
  mounts: KeptMount[]
}

/**
 * @param hosts the owner, the standby, and perhaps a spare host, which is left out after a failure
 * @param base the owner's plan without peers
 */
export async function prepareHosts(
  resources: Resources,
  deployment: ProjectWithRevisions,
  unit: RunningUnit,
  hosts: readonly Host[],
  base: FailoverPlan,
): Promise<Map<Host, FailoverPlan>> {
  const { state, revisions, recovery } = deployment
  const { hosts: addresses = {}, outdatedCounter } = state.record.failovers?.[unit.service] ?? {}
  for (const host of hosts) await revisions.noteHost(host)
  const members = await describeMembers(deployment, unit.originals)
  const hostnames = keptHostnamesOf(state, unit)
  for (const { original, specification } of members) keepHostname(specification.request, hostnames.get(original))
  const jobs = unit.hasData ? jobsOf(resources, deployment, unit) : []
  if (unit.hasData && jobs.length === 0) throw new Refusal('the service has no backups')
  const [{ host: owner }] = unit.originals
  const mounts = members.flatMap(({ specification }) => requestedMounts(specification.request))
  const names = union(mounts.flatMap(({ type, source }) => (type === 'volume' ? source : [])))
  const allVolumes = await Promise.all(names.map(async (name) => requestFor(await owner.engine.volumes.inspect(name))))
  const sharedVolumes = allVolumes.filter(
    (volume) =>
      state.record.dataModes?.[`volume:${volume.Name}`] === 'shared' || (!unit.hasData && isMemoryVolume(volume)),
  )
  const volumes = allVolumes.filter((volume) => !sharedVolumes.includes(volume))
  const prepared: { host: Host; peer: Peer; containers: PlannedContainer[]; readOnlyPaths: ReadOnlyPath[] }[] = []
  for (const host of hosts)
    try {
      const containers = await containersOn(resources, deployment, members, host, base)
      const credentials =
        jobs.length > 0
          ? await recovery.call(
              host,
              'credentials',
              jobs.map((job) => ({ ...job, epoch: job.secretEpoch ?? job.epoch })),
            )
          : []
      const modes = dataModesOn(state.name, state.record, host.name)
      const paths = readOnlyPathsOf(containers, volumes).filter((path) => !isSharedPath(modes, path))
      prepared.push({
        host,
        containers,
        readOnlyPaths: await presentPaths(resources, host, paths),
        peer: { name: host.name, address: addresses[host.name] as string, credentials },
      })
    } catch (error) {
      if (host.name !== unit.spare) throw error
      deployment.warn(`${host.name} cannot replace the standby ${unit.standby}: ${messageOf(error)}`)
    }
  for (const copies of Map.groupBy(
    prepared.flatMap(({ containers }) => containers),
    ({ name }) => name,
  ).values()) {
    const inherited = union(...copies.map(({ request }) => [...fixedAddressesOf(request), ...inheritedBy(request)]))
    for (const { request } of copies) request.Labels[addressLabels.inherited] = `${inherited}`
  }
  const secret = randomBytes(32).toString('hex')
  return new Map(
    prepared.map(({ host, containers, readOnlyPaths }) => {
      const peers = prepared.flatMap((other) => (other.host === host ? [] : other.peer))
      const containerIds = host === owner ? base.containerIds : []
      const dataModes = dataModesOn(state.name, state.record, host.name)
      const ownJobs = jobs.map((job) => ({ ...job, dataModes }))
      const data = unit.hasData ? { lossMax: unit.lossMax ?? 0, volumes, jobs: ownJobs, outdatedCounter } : undefined
      const { hasMirror } = unit
      return [
        host,
        { ...base, containerIds, containers, peers, secret, data, hasMirror, readOnlyPaths, dataModes, sharedVolumes },
      ]
    }),
  )
}

/** The host names that follow the unit's data. A unit without data may run twice, and gets new names. */
export function keptHostnamesOf({ record }: ProjectState, { originals, hasData }: RunningUnit): Map<Original, string> {
  const labels = record.containers.map(({ Labels }) => Labels)
  const hostnames = new Map<Original, string>()
  for (const original of hasData ? originals : []) {
    const hostname = hostnameToKeep(original.details, labels)
    if (hostname) hostnames.set(original, hostname)
  }
  return hostnames
}

/** The plan of an owner without a standby. */
export function ownerPlanOf({ state }: ProjectWithRevisions, unit: RunningUnit, epoch: number): FailoverPlan {
  const { service, members, originals, conditions, dependencies, standby } = unit
  const { isExclusive, takeoverAfter, mirrorInterval } = unit
  const labels = [...state.record.containers, ...originals.map(({ summary }) => summary)].map(({ Labels }) => Labels)
  const jobs = members.filter((name) => isJob(name, labels))
  const stopped = originals
    .flatMap(({ name, identity, summary }) =>
      /running|restarting/.test(summary.State) && !jobs.includes(identity.service) ? [] : name,
    )
    .sort()
  return {
    format: planFormat,
    id: randomBytes(8).toString('hex'),
    project: state.name,
    service,
    epoch,
    isExclusive,
    takeoverAfter,
    hasMirror: false,
    containerIds: originals.map(({ summary }) => summary.Id),
    containers: [],
    peers: [],
    secret: '',
    readOnlyPaths: [],
    dataModes: dataModesOn(state.name, state.record, originals[0].host.name),
    unit: unit.isGroup
      ? { members, jobs, conditions, dependencies, takeoverAfter, mirrorInterval, standby, stopped }
      : undefined,
  }
}

/** The backups of the unit, without their receiver. */
export function jobsOf({ hosts }: Resources, { state }: ProjectWithRevisions, { members }: RunningUnit): BackupJob[] {
  return backedUpData(state, hosts.all).flatMap((data) => {
    const assignment = state.record.backups?.[repositoryNameOf(data)]
    if (assignment === undefined || !members.includes(data.service)) return []
    const { epoch, secretEpoch, keyVersion, isNew, revision } = assignment
    const { interval, pauseMax } = data.policy
    return {
      project: state.name,
      service: data.service,
      dataHost: '',
      epoch,
      secretEpoch,
      keyVersion,
      isNew,
      revision,
      interval,
      mayStretch: data.mayStretch,
      pauseMax,
    }
  })
}

async function presentPaths({ files }: Resources, host: Host, paths: readonly string[]): Promise<ReadOnlyPath[]> {
  const facts = await files.examine(host, paths)
  return paths.flatMap((path, at) => (facts[at]?.exists ? { path, hasContent: facts[at].hasData } : []))
}

const inheritedBy = ({ Labels }: ContainerRequest): string[] => Labels[addressLabels.inherited]?.match(/[^,]+/g) ?? []

/** After a failed update or a restart with edited files, no revision has what runs. */
async function describeMembers(
  { revisionFiles }: ProjectWithRevisions,
  originals: readonly Original[],
): Promise<Member[]> {
  await keepImages(originals)
  const members: Member[] = []
  for (const original of originals) {
    const isFirst = !members.some((each) => each.original.identity.service === original.identity.service)
    const mounts: KeptMount[] = []
    for (const mount of original.projectMounts.filter(({ isData }) => isFirst && !isData))
      mounts.push(await revisionFiles.keepMount(original.host, mount))
    members.push({ original, mounts, specification: await specificationOf(original, namesById(originals)) })
  }
  return members
}

async function containersOn(
  resources: Resources,
  deployment: ProjectWithRevisions,
  members: readonly Member[],
  host: Host,
  { project, isExclusive, unit }: FailoverPlan,
): Promise<PlannedContainer[]> {
  const { images, networks, queues } = resources
  const isOwner = members[0]?.original.host === host
  if (!isOwner)
    await requireHostPaths(
      resources,
      deployment,
      host,
      members.map(({ specification }) => specification),
    )
  const containers = new Map<Original, PlannedContainer>()
  for (const { original, specification, mounts } of members) {
    const revision = { project, service: original.identity.service, salt: '', containers: [specification], mounts }
    if (!isOwner) await deployment.files.restore(host, { revision, host: original.host }, mounts)
    // A pull could give the image's own name to another version.
    const request = await requestOn(deployment, specification, host, async (image) => ({
      ...(await images.provideKept(host, project, image)),
      name: keptNameOf(project, image),
    }))
    containers.set(original, { name: specification.name, request, injectedFiles: specification.injectedFiles })
  }
  // The reservation of an address expires, so the slow copies come first.
  for (const [{ summary, identity }, { name, request }] of containers) {
    await queues.run(host, () =>
      networks.prepareContainer(host, { name, request, predecessor: summary, hasReplicas: false }),
    )
    request.Labels[generationLabel] = `${generationOf(summary.Labels)}`
    if (unit) request.Labels[unitLabel] = 'true'
    if (!isExclusive) continue
    const count = Object.keys(request.NetworkingConfig?.EndpointsConfig ?? {}).length
    if (
      !/^(none$|container:)/.test(request.HostConfig.NetworkMode ?? '') &&
      fixedAddressesOf(request).length < Math.max(1, count)
    )
      throw new Refusal('the fence needs a fixed address in each network of the service')
    addPermit(request, identity)
  }
  return [...containers.values()]
}
