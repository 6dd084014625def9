/** Finds, before any change, why the backups that a project asks for could not be made. */
import { backupPolicyOf } from 'rollcall-core/model/backups/backup-policy'
import { readableTargets } from 'rollcall-core/model/backups/recovery-plan'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import type { ServicePlacement } from 'rollcall-core/model/placement/placement-shapes'
import { dataMountsOf } from 'rollcall-core/model/placement/project-data'
import { dataSettingsOf } from '../../model/data-settings.ts'
import { readSettings, settingsVersion } from '../../resources/backups/backup-settings.ts'
import { type RecoveryHosts, unableHost } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import type { ProjectModel } from '../projects/project-planner.ts'

/** The services that write to a volume or path of the Compose file that is not shared. Only its container shows the volumes of an image. */
export function servicesWithData(model: ProjectModel): string[] {
  const { project } = model
  const writers = writtenMountsOf(model).flatMap(({ service, isShared }) => (isShared ? [] : service))
  return Object.keys(project.services).filter(
    (name) =>
      writers.includes(name) ||
      project.services[name]?.volumes?.some(({ type, source }) => type === 'volume' && !source),
  )
}

function writtenMountsOf({ project, directory }: ProjectModel): { service: string; isShared: boolean }[] {
  const { modes } = dataSettingsOf(project, directory)
  return dataMountsOf(project, directory)
    .filter(({ isWritable }) => isWritable)
    .map(({ service, key }) => ({ service, isShared: modes?.[key] === 'shared' }))
}

export async function backupObstacles(
  resources: Resources,
  recovery: RecoveryHosts,
  model: ProjectModel,
  placed: Record<string, ServicePlacement>,
): Promise<string[]> {
  const withData = servicesWithData(model)
  const withSharedData = writtenMountsOf(model).flatMap(({ service, isShared }) => (isShared ? service : []))
  const senders = Object.entries(placed).flatMap(([service, { replicas }]) => {
    const policy = backupPolicyOf(model.project.services[service]?.labels, model.defaultBackup)
    return policy && (withData.includes(service) || (policy.isExplicit && !withSharedData.includes(service)))
      ? Object.values(replicas).map((host) => ({ service, host }))
      : []
  })
  if (senders.length === 0) return []
  const { hosts } = resources
  const capable = await recovery.capable()
  // A host that is down for the moment may be the receiver.
  const possible = hosts.all.filter((host) => capable.includes(host) || hosts.failureOf(host)).map(({ name }) => name)
  const unable = senders.find(({ host }) => !possible.includes(host))
  if (unable) return [`cannot back up ${unable.service}: ${unableHost(unable.host)}.`]
  if (
    possible.length > 1 ||
    (hosts.all.length === 1 && settingsOf(model.project).failover) ||
    readableTargets(await readSettings(recovery, await settingsVersion(resources, 'stale'))).length > 0
  )
    return []
  const [other] = hosts.all.filter(({ name }) => !possible.includes(name))
  const advice = other ? `: ${unableHost(other.name)}` : '. Add a host, or run "docker rollcall backup target URL"'
  return [`cannot back up ${senders[0]?.service}, because no other host can receive the backups${advice}.`]
}
