/** Chooses the hosts of a scheduled job, and gives each host what a run needs. */
import { scheduleLabel } from 'registry/container-reports'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerRequest } from 'rollcall-core/model/docker-shapes'
import { votersMin } from 'rollcall-core/model/failover/failover-policy'
import { unitsWith } from 'rollcall-core/model/failover/failover-records'
import { pathOnHost } from 'rollcall-core/model/host-paths'
import { timezoneLabel } from 'rollcall-core/model/jobs/job-labels'
import type { JobPlan } from 'rollcall-core/model/jobs/job-plan'
import { defaultTimezone } from 'rollcall-core/model/jobs/schedule'
import { union } from 'rollcall-core/model/lists'
import { dataPathsOf, isAnonymousVolume, serviceRecordIn } from 'rollcall-core/model/observed-record'
import type { PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import type { ContainerSpecification, KeptMount } from 'rollcall-core/model/revision'
import { chooseStandbys } from '../../model/failover/standby-choice.ts'
import { describeJob } from '../../model/failover/unit-description.ts'
import { keptNameOf } from '../../resources/images/kept-images.ts'
import type { Resources } from '../../resources/resources.ts'
import { requestOn } from '../container-request.ts'
import { requireHostPaths } from '../relocation/mounted-paths.ts'
import type { Original } from '../relocation/original.ts'
import type { ProjectWithRevisions } from '../revisions/project-revisions.ts'

export interface JobSource {
  template: Original
  specification: ContainerSpecification
  /** The read-only files. */
  mounts: KeptMount[]
}

/** Five servers keep their quorum without two hosts. */
const jobHostsMax = 3

export const unableJobHost = (service: string, host: string): string =>
  `${service} has a schedule, but ${host} lacks the private network. Run scripts/join.sh --network there.`

/** The usual host comes first. Includes unreachable hosts. */
export async function jobHostsOf(
  { state, recovery }: ProjectWithRevisions,
  input: PlacementInput,
  { host, identity: { service } }: Original,
): Promise<string[]> {
  const [unit] = unitsWith(state.record, service)
  if (unit) return union([host.name], unit[1].preparedHosts)
  const { hosts } = chooseStandbys({
    // Each run gets new anonymous volumes. Only a unit checks the shares of other hosts, so shared data counts as local.
    input: {
      ...input,
      project: { ...input.project, sharedData: [] },
      anonymousVolumes: input.anonymousVolumes.filter((name) => name !== service),
    },
    unit: describeJob(service),
    voters: votersMin,
    capable: [...(await recovery.capable()).map(({ name }) => name), ...state.unobservedHosts],
  })
  const isDown = (name: string): number => Number(state.unobservedHosts.includes(name))
  return [host.name, ...hosts.toSorted().sort((a, b) => isDown(a) - isDown(b))].slice(0, jobHostsMax)
}

export const scheduleOf = ({ summary: { Labels } }: Original): Pick<JobPlan, 'schedule' | 'timezone'> => ({
  schedule: Labels[scheduleLabel] ?? '',
  timezone: Labels[timezoneLabel] ?? defaultTimezone,
})

/** Provides the images, the files and the networks. @returns the request for the container of a run */
export async function prepareJobHost(
  resources: Resources,
  deployment: ProjectWithRevisions,
  { template, specification, mounts }: JobSource,
  host: Host,
): Promise<ContainerRequest> {
  const { images, networks, queues } = resources
  const { project, service } = template.identity
  await deployment.revisions.noteHost(host)
  if (host !== template.host) {
    await requireHostPaths(resources, deployment, host, [specification])
    const revision = { project, service, salt: '', containers: [specification], mounts }
    await deployment.files.restore(host, { revision, host: template.host }, mounts)
  } else await recordDataPaths(deployment, template)
  // A pull could give the image's own name to another version.
  const request = await requestOn(deployment, specification, host, async (image) => ({
    ...(await images.provideKept(host, project, image)),
    name: keptNameOf(project, image),
  }))
  makeOneOff(request)
  await queues.run(host, () =>
    networks.prepareContainer(host, { name: '', request, predecessor: undefined, hasReplicas: false }),
  )
  return request
}

/** Other containers get their directories from Docker when they start. The record must know a job's data before any run writes there. */
async function recordDataPaths(
  { state: { record }, recovery }: ProjectWithRevisions,
  { host, summary, identity: { project, service, directory } }: Original,
): Promise<void> {
  const place = { project, adoptedDirectory: record.adoptedDirectories[host.name] }
  const { paths } = serviceRecordIn(record, service)
  for (const key of dataPathsOf(summary, directory)) {
    const [kind, path = ''] = key.split(/:(.*)/s)
    const source = kind === 'project' ? pathOnHost(place, { path, isData: true }) : path
    const isRecorded = Object.values(record.services).some((each) => each.paths[key]?.includes(host.name))
    // Docker does not create the device of a volume.
    if (!isRecorded && summary.Mounts?.some(({ Type, Source }) => Type === 'bind' && Source === source))
      await recovery.call(host, 'createDirectory', source)
    paths[key] = union(paths[key], [host.name])
  }
}

/** Makes the same changes as `docker compose run -T`. */
function makeOneOff(request: ContainerRequest): void {
  const { Labels, HostConfig, NetworkingConfig } = request
  Labels['com.docker.compose.oneoff'] = 'True'
  delete Labels['com.docker.compose.container-number']
  Object.assign(request, { Tty: false, OpenStdin: false })
  Object.assign(HostConfig, { RestartPolicy: { Name: 'no' }, PortBindings: {} })
  for (const mount of HostConfig.Mounts ?? []) if (isAnonymousVolume(mount.Source ?? '')) delete mount.Source
  for (const endpoint of Object.values(NetworkingConfig?.EndpointsConfig ?? {})) delete endpoint?.Aliases
}
