/** The writable data that no backup covers, in a project with backups. Only a host knows which paths are network mounts. Pure. */
import { backupLabel, backupPolicyOf, turnsBackupsOff } from 'rollcall-core/model/backups/backup-policy'
import { dataKindOf } from 'rollcall-core/model/data-kinds'
import { type DataMode, leavesOutFiles } from 'rollcall-core/model/data-modes'
import { deviceOf, isSystemPath } from 'rollcall-core/model/data-places'
import { dataKeyText, declaredMountsOf, modeOfDeclared } from 'rollcall-core/model/declared-mounts'
import type { MountPoint } from 'rollcall-core/model/docker-shapes'
import { asksForOwnFailover } from 'rollcall-core/model/failover/failover-policy'
import { settingsOf } from 'rollcall-core/model/failover/project-settings'
import { composeIdentity } from 'rollcall-core/model/labels'
import { listOf, union } from 'rollcall-core/model/lists'
import { isAnonymousVolume } from 'rollcall-core/model/observed-record'
import { replicaCountOf } from 'rollcall-core/model/placement/groups'
import { contains, dataMountsOf, type Mount } from 'rollcall-core/model/placement/project-data'
import { describeData } from 'rollcall-core/model/placement/wording'
import type { UncoveredData } from 'rollcall-core/model/project-record'
import { unmountedDataPathOf } from 'rollcall-core/model/unmounted-databases'
import { dataSettingsKey, dataSettingsOf, obstacleToMode } from '../../model/data-settings.ts'
import type { ProjectModel } from './project-planner.ts'
import { containersOf, type ProjectState } from './project-state.ts'

/** By service. Leaves out the services that turn their backups off, and disposable and shared data. */
export function uncoveredData(state: ProjectState, model: ProjectModel): Map<string, UncoveredData[]> {
  const found = uncoveredMounts(state, model)
  for (const [service, path] of unmountedDatabases(state, model)) {
    // Only a container shows the volumes of its image.
    const lacksMount = containersOf(state, service).some(
      ({ container }) => !container.Mounts?.some(({ Destination }) => contains(Destination, path)),
    )
    if (lacksMount) found.getOrInsert(service, []).push({ reason: 'no-mount', titles: [path] })
  }
  return found
}

/** In a project with backups or failover: the directory of each database for which the Compose file has no mount, by service. */
export function unmountedDatabases(state: ProjectState, model: ProjectModel): Map<string, string> {
  const { project, defaultBackup, defaultFailover } = model
  const services = Object.entries(project.services)
  const isProtected =
    settingsOf(project).failover !== undefined ||
    sendersOf(state, model).length > 0 ||
    services.some(
      ([, { labels }]) => backupPolicyOf(labels, defaultBackup) || asksForOwnFailover(labels, defaultFailover),
    )
  const found = new Map<string, string>()
  for (const [service, definition] of isProtected ? services : []) {
    const path = unmountedDataPathOf(definition)
    if (path !== undefined && !turnsBackupsOff(definition.labels)) found.set(service, path)
  }
  return found
}

function uncoveredMounts(state: ProjectState, model: ProjectModel): Map<string, UncoveredData[]> {
  const { project, directory } = model
  const senders = sendersOf(state, model)
  const needsBackup = ({ key }: Mount): boolean => !leavesOutFiles(state.record.dataModes?.[key])
  const written = dataMountsOf(project, directory).filter(
    (mount) => mount.isWritable && storageOf(model, mount) && needsBackup(mount),
  )
  const saved = written.filter((mount) => senders.includes(mount.service) && storageOf(model, mount) === 'local')
  const isCovered = ({ key, source }: Mount): boolean =>
    saved.some((outer) => outer.key === key || (outer.source && source && contains(outer.source, source)))
  const savedVolumes = senders.flatMap((service) => anonymousVolumesOf(state, service)).map(({ Name }) => Name)
  const found = new Map<string, UncoveredData[]>()
  for (const [service, definition] of senders.length > 0 ? Object.entries(project.services) : []) {
    const { profiles } = definition
    const { volumes = [], paths = {} } = state.record.services[service] ?? {}
    const isDeployed = hasContainer(state, service)
    const mayWrite =
      isDeployed ||
      profiles?.length ||
      replicaCountOf(definition) === 0 ||
      volumes.length + Object.keys(paths).length > 0
    if (!mayWrite || turnsBackupsOff(definition.labels)) continue
    const own = written.filter((mount) => mount.service === service && !isCovered(mount))
    const local = own.filter((mount) => storageOf(model, mount) === 'local')
    const remote = own.filter((mount) => storageOf(model, mount) === 'remote')
    const anonymous = anonymousVolumesOf(state, service)
      .filter(({ Name }) => !savedVolumes.includes(Name))
      .map(({ Destination }) => `the anonymous volume at ${Destination}`)
    const entries: UncoveredData[] = [
      {
        reason: isDeployed ? 'no-label' : 'no-container',
        titles: union(local.map(describeData), anonymous),
        lines: linesFor(model, local, 'disposable'),
      },
      { reason: 'remote', titles: remote.map(describeData), lines: linesFor(model, remote, 'shared') },
    ]
    if (own.length + anonymous.length > 0)
      found.set(
        service,
        entries.filter(({ titles }) => titles.length > 0),
      )
  }
  return found
}

export function uncoveredDataText(service: string, { reason, titles, lines = [] }: UncoveredData): string {
  const remedies: Record<UncoveredData['reason'], string> = {
    'no-label': `Give ${service} the label ${backupLabel}=1h, or ${backupLabel}=off if it needs no backup.`,
    'no-container': `${service} has no lasting container. Also mount the data, writable, in a service with backups, or give ${service} the label ${backupLabel}=off.`,
    'no-mount': `No mount has that directory, so ${service} starts empty after a recreation or a takeover. Add "${service}-data:${titles[0]}" to the volumes of ${service}, and "${service}-data:" to the top-level volumes. If the data may be lost, give ${service} the label ${backupLabel}=off.`,
    remote:
      'Backups leave out network shares, devices and volumes of other drivers, so back the data up in another way.',
  }
  const text = `no backup covers ${listOf(titles)}, to which ${service} writes. ${remedies[reason] ?? ''}`
  if (lines.length === 0) return text
  const condition = reason === 'remote' ? 'If every host can mount the data' : 'If the data may be lost, like a cache'
  return `${text} ${condition}, add ${listOf(lines.map((line) => `"${line}"`))} to ${dataSettingsKey}.`
}

/** Never suggests giving up a database, or data that the user has called write-once. */
function linesFor({ project, directory }: ProjectModel, uncovered: readonly Mount[], mode: DataMode): string[] {
  const { modes } = dataSettingsOf(project, directory)
  return declaredMountsOf(project, directory)
    .filter(({ keys }) => uncovered.some(({ key }) => keys.includes(key)))
    .filter((mount) => !mount.uses.some(({ database }) => database) && !modeOfDeclared(modes, mount))
    .filter((mount) => !obstacleToMode(mount, mode))
    .map((mount) => `${dataKeyText(mount)}: ${mode}`)
}

/** The services that have a container and backups. */
export function sendersOf(state: ProjectState, { project }: ProjectModel): string[] {
  return Object.entries(state.record.services).flatMap(([service, { defaultBackup }]) => {
    const labels = containersOf(state, service)[0]?.container.Labels ?? project.services[service]?.labels
    return hasContainer(state, service) && backupPolicyOf(labels, defaultBackup) ? service : []
  })
}

type Storage = 'local' | 'remote'

/** Undefined for a mount without data of its own. The directory behind a volume is a separate mount. */
function storageOf({ project }: ProjectModel, { kind, name }: Mount): Storage | undefined {
  if (kind !== 'volume') return kind === 'path' && isSystemPath(name) ? undefined : 'local'
  const { driver = 'local', driver_opts = {} } =
    Object.values(project.volumes ?? {}).find((each) => each.name === name) ?? {}
  const volume = { Name: name, Driver: driver, Options: driver_opts, Mountpoint: '' }
  const dataKind = dataKindOf({ volume })
  if (dataKind === 'memory-volume' || deviceOf(volume)) return undefined
  return dataKind === 'local' ? 'local' : 'remote'
}

/** Also on an unreachable host. */
const hasContainer = ({ record }: ProjectState, service: string): boolean =>
  record.containers.some(({ Labels }) => composeIdentity(Labels)?.service === service)

const anonymousVolumesOf = (state: ProjectState, service: string): MountPoint[] =>
  containersOf(state, service)
    .flatMap(({ container }) => container.Mounts ?? [])
    .filter(({ Name = '', RW }) => RW && isAnonymousVolume(Name))
