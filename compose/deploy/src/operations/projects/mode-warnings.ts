/** The warnings that follow from `x-rollcall.data` for as long as the file and the hosts stay the same. */
import { backupPolicyOf } from '../../model/backups/backup-policy.ts'
import type { DataMode } from '../../model/data-modes.ts'
import { dataSettingsKey, dataSettingsOf } from '../../model/data-settings.ts'
import {
  type DeclaredMount,
  declaredMountsOf,
  describeMount,
  isWritten,
  modeOfDeclared,
} from '../../model/declared-mounts.ts'
import { union } from '../../model/lists.ts'
import type { ServicePlacement } from '../../model/placement/placement-shapes.ts'
import { listOf } from '../../model/placement/wording.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { UnitChoice } from '../failover/standby-choices.ts'
import type { ModeChange } from './mode-changes.ts'
import type { ProjectModel } from './project-planner.ts'

/** @param placed the services that the command deploys */
export async function modeWarnings(
  recovery: RecoveryHosts,
  model: ProjectModel,
  placed: Record<string, ServicePlacement>,
  standbys: readonly UnitChoice[],
): Promise<string[]> {
  const warnings = sharedDataWarnings(model, Object.keys(placed))
  const involved = Object.entries(placed).flatMap(([service, { replicas }]) => {
    if (markedMounts(model, [service]).length === 0) return []
    const unit = standbys.find((each) => each.members.includes(service))
    const hasBackups = backupPolicyOf(model.project.services[service]?.labels, model.defaultBackup) !== undefined
    return unit || hasBackups ? [...Object.values(replicas), unit?.standby] : []
  })
  if (involved.length === 0) return warnings
  const knowing = await recovery.knowingMirrors()
  const outdated = (await recovery.capable()).filter((host) => involved.includes(host.name) && !knowing.includes(host))
  return [
    ...warnings,
    ...outdated.map(
      ({ name }) =>
        `${name} runs a release of Rollcall that ignores ${dataSettingsKey}. It copies write-once and disposable data like any other data, and does not know that a network mount is shared. Run "scripts/join.sh --secure --network" of this release there.`,
    ),
  ]
}

export function sharedDataWarnings(model: ProjectModel, services: readonly string[]): string[] {
  return markedMounts(model, services)
    .filter(({ mode }) => mode === 'shared')
    .map(({ mount }) => {
      const risk = isWritten(mount) ? ' A host that is cut off from the cluster may still write to it.' : ''
      return `${describeMount(mount)} is shared, so it is neither backed up nor fenced.${risk} Back it up on its server.`
    })
}

/** For the changes that wait for services which the command has not deployed. */
export function postponedModeWarnings(changes: readonly ModeChange[]): string[] {
  return changes
    .filter(({ next, requested }) => next !== requested)
    .map(({ mount, requested }) => {
      const services = union(mount.uses.map(({ service }) => service))
      return `${describeMount(mount)} becomes ${requested} only when "up" deploys ${listOf(services)}.`
    })
}

function markedMounts(
  { project, directory }: ProjectModel,
  services: readonly string[],
): { mount: DeclaredMount; mode: DataMode }[] {
  const { modes } = dataSettingsOf(project, directory)
  if (modes === undefined) return []
  return declaredMountsOf(project, directory).flatMap((mount) => {
    const mode = modeOfDeclared(modes, mount)
    return mode && mount.uses.some(({ service }) => services.includes(service)) ? { mount, mode } : []
  })
}
