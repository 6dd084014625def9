/** Finds the backups of a project in the repositories themselves, so that no record can hide or invent a backup. */
import { type BackupReport, currentReports, readBackupReports, recoveryService } from 'registry/backup-reports'
import type { Host } from 'rollcall-core/engine/hosts'
import { type Backup, type BackupCopy, momentOf, rankBackups } from 'rollcall-core/model/backups/backup-order'
import type { BackupSettings, BackupSource, DataSet } from 'rollcall-core/model/backups/recovery-plan'
import { readableTargets, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import type { Snapshot } from 'rollcall-core/model/backups/snapshots'
import { HostUnreachable, messageOf } from 'rollcall-core/model/errors'
import { highestEpochOf, type ProjectRecord } from 'rollcall-core/model/project-record'
import { inRegistry } from 'rollcall-core/store/in-registry'
import type { Cluster } from '../../engine/cluster.ts'
import { previousReleaseHosts } from '../../engine/supported-release.ts'
import { genuineCopies } from '../../model/backups/backup-arrivals.ts'
import { readSettings, settingsVersion } from './backup-settings.ts'
import type { RecoveryHosts } from './recovery-hosts.ts'

interface BackupList {
  /** The newest first. */
  backups: Backup[]
  /** Why the list may be incomplete. */
  faults: string[]
}

interface ListRequest {
  project: string
  record: ProjectRecord | undefined
  /** A repository that is missing from the index of a further target is found only by these names and by the record. */
  named?: readonly DataSet[]
  skipsFurtherTargets?: boolean
  /** The URL of the only further target to read. The hosts are then left out too. */
  onlyTarget?: string | undefined
}

export async function listBackups(
  cluster: Cluster,
  recovery: RecoveryHosts,
  request: ListRequest,
): Promise<BackupList> {
  const { project, record, named = [], skipsFurtherTargets, onlyTarget } = request
  const found: (DataSet & BackupCopy)[] = []
  const faults = new Set<string>()
  const sets = [...named, ...(record ? dataSetsOf(project, record) : [])]
  const attempt = <T>(work: Promise<T>): Promise<T | undefined> =>
    work.catch((error) => void faults.add(messageOf(error)))
  const hosts = await recovery.capable()
  const [reader] = hosts
  const listHost = async (host: Host): Promise<void> => {
    for (const set of await recovery.call(host, 'repositories', project)) {
      sets.push(set)
      for (const snapshot of (await attempt(recovery.call(host, 'snapshots', { kind: 'local' }, set))) ?? [])
        found.push({ ...set, place: host.name, isOnHost: true, snapshot })
    }
  }
  if (onlyTarget === undefined) await Promise.all(hosts.map((host) => attempt(listHost(host))))
  const settings =
    reader && (await attempt(settingsVersion(cluster, 'stale').then((version) => readSettings(recovery, version))))
  const listTarget = async (host: Host, url: string): Promise<void> => {
    if (settings) await recovery.call(host, 'writeSettings', settings)
    const indexed = await recovery.call(host, 'indexedRepositories', url, project)
    for (const set of new Map([...sets, ...indexed].map((each) => [repositoryNameOf(each), each])).values())
      for (const snapshot of await recovery.call(host, 'snapshots', { kind: 'target', url }, set))
        found.push({ ...set, place: url, isOnHost: false, snapshot })
  }
  for (const { url } of skipsFurtherTargets ? [] : readableTargets(settings))
    if (url === (onlyTarget ?? url)) await attempt(listTarget(reader as Host, url))
  const hasOwn = found.some(({ snapshot }) => snapshot.cluster && snapshot.cluster === settings?.cluster)
  const otherClusterOf = ({ cluster: id, epoch }: Snapshot): string | undefined => {
    if (id) return id === settings?.cluster ? undefined : id
    return hasOwn && record && epoch > highestEpochOf(record) ? 'without an ID' : undefined
  }
  const groups = Map.groupBy(found, (copy) => `${repositoryNameOf(copy)} ${momentOf({ ...copy, ...copy.snapshot })}`)
  const backups = [...groups.values()].map((copies): Backup => {
    const { service, dataHost, snapshot } = genuineCopies(copies)[0] as (typeof found)[number]
    return { ...snapshot, project, service, dataHost, copies, otherCluster: otherClusterOf(snapshot) }
  })
  return { backups: rankBackups(backups, Date.now()), faults: [...faults] }
}

/** The projects in the indexes of the further targets. A new cluster knows these projects from nowhere else. */
export async function projectsAtTargets(
  cluster: Cluster,
  recovery: RecoveryHosts,
): Promise<{ projects: string[]; faults: string[] }> {
  const projects: string[] = []
  const faults: string[] = []
  const noteFault = (error: unknown): undefined => void faults.push(messageOf(error))
  const hosts = await recovery.capable()
  const reader = hosts.find(({ name }) => !previousReleaseHosts(cluster.hosts).includes(name))
  const settings =
    hosts[0] &&
    (await settingsVersion(cluster, 'stale')
      .then((version) => readSettings(recovery, version))
      .catch(noteFault))
  for (const { url } of readableTargets(settings)) {
    if (reader === undefined) {
      cluster.log(
        `Warning: the list lacks the projects that only ${url} has. Name such a project, or run "docker rollcall host upgrade".`,
      )
      continue
    }
    await recovery
      .call(reader, 'writeSettings', settings as BackupSettings)
      .then(async () => projects.push(...(await recovery.call(reader, 'indexedProjects', url))))
      .catch(noteFault)
  }
  return { projects, faults }
}

const dataSetsOf = (project: string, { services, backups = {} }: ProjectRecord): DataSet[] => [
  ...Object.values(backups).map(({ service, dataHost }) => ({ project, service, dataHost })),
  ...Object.entries(services).flatMap(([service, { volumes, paths }]) =>
    volumes.length + Object.keys(paths).length > 0 ? { project, service, dataHost: '' } : [],
  ),
]

/** Tries each genuine copy of the backup, the nearest first. @param host reads the copy */
export async function withAnyCopy<T>(
  cluster: Cluster,
  recovery: RecoveryHosts,
  host: Host,
  backup: Backup,
  read: (source: BackupSource, copy: BackupCopy) => Promise<T>,
): Promise<T> {
  const distance = ({ place, isOnHost }: BackupCopy): number => (place === host.name ? 0 : isOnHost ? 1 : 2)
  const sourceOf = async ({ place, isOnHost }: BackupCopy): Promise<BackupSource> => {
    if (place === host.name) return { kind: 'local' }
    if (isOnHost) return recovery.call(cluster.hosts.all.find(({ name }) => name === place) as Host, 'share', backup)
    const settings = await readSettings(recovery, await settingsVersion(cluster, 'stale'))
    if (settings) await recovery.call(host, 'writeSettings', settings)
    return { kind: 'target', url: place }
  }
  for (const copies = genuineCopies(backup.copies).sort((one, other) => distance(one) - distance(other)); ;) {
    const copy = copies.shift() as BackupCopy
    if (copies.some(({ place }) => place === copy.place))
      cluster.log(
        `Warning: several snapshots at ${copy.place} claim to be this backup, and the target does not tell which is the original. Using snapshot ${copy.snapshot.id.slice(0, 8)}.`,
      )
    try {
      return await read(await sourceOf(copy), copy)
    } catch (error) {
      if (copies.length === 0 || (error instanceof HostUnreachable && error.host === host.name)) throw error
      cluster.log(`Warning: ${messageOf(error)}. Trying another copy.`)
    }
  }
}

/** What the hosts have last reported, also the hosts that are down. Needs no quorum. */
export async function reportedBackups({ registry }: Cluster): Promise<(BackupReport & { host: string })[]> {
  const { value: instances } = await inRegistry(() => registry.catalog.service(recoveryService, { stale: true }))
  return currentReports(
    instances.flatMap(({ Node: host, ServiceMeta }) =>
      readBackupReports(ServiceMeta).map((report) => ({ ...report, host })),
    ),
  )
}
