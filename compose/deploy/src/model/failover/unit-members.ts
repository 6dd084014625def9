/** Which services `x-rollcall` gives failover, and which of them form the unit with the project's data. Pure. */
import { dataPerHostLabel, hasJobLabel } from 'registry/container-reports'
import type { Labels } from 'rollcall-core/model/docker-shapes'
import type { StartConditions } from 'rollcall-core/model/failover/failover-plan'
import { failoverLabel } from 'rollcall-core/model/failover/failover-policy'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import { composeIdentity } from 'rollcall-core/model/labels'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { referenceTiesOf, replicaCountOf } from 'rollcall-core/model/placement/groups'
import type { PlacementInput } from 'rollcall-core/model/placement/placement-shapes'
import { dataMountsOf, localMountsOf, type Mount, mountsOf } from 'rollcall-core/model/placement/project-data'
import type { ServiceRecord } from 'rollcall-core/model/project-record'
import { declaredVolume, isMemoryVolume } from 'rollcall-core/model/shared-data'
import { inStartOrder } from 'rollcall-core/model/start-order'

type Project = Pick<PlacementInput, 'project' | 'directory'>

/**
 * Shared data counts too, so that marking a mount recreates no container.
 * @param anonymousVolumes only a container shows the volumes that its image declares
 */
export function dataMembersOf({ project, directory }: Project, anonymousVolumes: readonly string[] = []): string[] {
  const withData = dataMountsOf(project, directory).map(({ service }) => service)
  const tied = referenceTiesOf({ project }).flatMap(({ services }) => services)
  return Object.entries(project.services).flatMap(([name, { labels = {}, volumes = [] }]) => {
    if (failoverLabel in labels || labels[dataPerHostLabel.key] === dataPerHostLabel.value) return []
    const hasAnonymous =
      anonymousVolumes.includes(name) || volumes.some(({ type, source }) => type === 'volume' && !source)
    return withData.includes(name) || tied.includes(name) || (hasAnonymous && isSingle(project, name)) ? name : []
  })
}

/** Whether the service stores data on its host, as opposed to a network share or memory. */
export const hasDataIn = ({ project, directory, anonymousVolumes }: PlacementInput, name: string): boolean =>
  anonymousVolumes.includes(name) ||
  localMountsOf(project, directory).some((mount) => mount.service === name && !isInMemory(project, mount))

export const isInMemory = (project: ComposeProject, { kind, name }: Mount): boolean =>
  kind === 'volume' && isMemoryVolume(declaredVolume(project, name))

export const hasSharedDataIn = ({ project, directory }: PlacementInput, name: string): boolean =>
  mountsOf(project, directory).some(({ service, key }) => service === name && project.sharedData?.includes(key))

/** Undefined if the service has its own label, or needs no standby. */
export function serviceSettingsOf(model: Project, service: string): ServiceRecord['failoverSettings'] {
  const { project } = model
  const { failover } = settingsOf(project)
  if (failover === undefined || failoverLabel in (project.services[service]?.labels ?? {})) return undefined
  const isMember = dataMembersOf(model).includes(service)
  return isMember || isSingle(project, service) ? { ...failover, isMember } : undefined
}

const isSingle = (project: ComposeProject, name: string): boolean =>
  replicaCountOf(project.services[name]) === 1 &&
  project.services[name]?.deploy?.mode !== 'global' &&
  !isJobIn(project, name)

export const isJobIn = ({ services }: Pick<ComposeProject, 'services'>, name: string): boolean =>
  hasJobLabel(services[name]?.labels) ||
  Object.values(services).some(
    ({ depends_on }) => (depends_on?.[name] as { condition?: string })?.condition === 'service_completed_successfully',
  )

/** A takeover runs no jobs, so a service also waits for what its migration waits for. @param labels those of all containers of the project */
export function startConditionsOf(project: ComposeProject, labels: readonly Labels[]): StartConditions {
  const edges = [
    ...referenceTiesOf({ project }).map(({ services }) => services),
    ...labels.flatMap((each) =>
      (each['com.docker.compose.depends_on']?.match(/[^,]+/g) ?? []).map((entry) => [
        composeIdentity(each)?.service,
        ...entry.split(':'),
      ]),
    ),
  ].map(([from = '', to = '', condition]) => ({ from, to, isHealthy: condition === 'service_healthy' }))
  const conditionsOf = (service: string): StartConditions[string] => {
    const reached = inStartOrder([service], (each) => edges.flatMap(({ from, to }) => (from === each ? to : [])))
    const own = edges
      .filter(({ from }) => reached.includes(from))
      .sort((a, b) => Number(a.isHealthy) - Number(b.isHealthy))
    return Object.fromEntries(own.map(({ to, isHealthy }) => [to, isHealthy ? 'healthy' : 'started']))
  }
  return Object.fromEntries(Object.keys(project.services).map((service) => [service, conditionsOf(service)]))
}
