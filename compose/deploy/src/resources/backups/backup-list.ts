/** Finds the backups of a project in the repositories themselves, so that no record can hide or invent a backup. */
import { type BackupReport, currentReports, readBackupReports, recoveryService } from 'registry/backup-reports'
import type { Cluster } from '../../engine/cluster.ts'
import type { Host } from '../../engine/hosts.ts'
import type { Backup, BackupCopy } from '../../model/backups/backup-choice.ts'
import type { BackupSource, DataSet } from '../../model/backups/recovery-plan.ts'
import { repositoryNameOf } from '../../model/backups/recovery-plan.ts'
import { newestFirst } from '../../model/backups/snapshots.ts'
import { messageOf } from '../../model/errors.ts'
import { inRegistry } from '../../store/records.ts'
import { readSettings, settingsVersion } from './backup-settings.ts'
import type { RecoveryHosts } from './recovery-hosts.ts'

interface BackupList {
  /** The newest first. */
  backups: Backup[]
  /** Why the list may be incomplete. */
  faults: string[]
}

/** @param known the data sets to look for at further targets, besides those that have a repository on a host */
export async function listBackups(
  cluster: Cluster,
  recovery: RecoveryHosts,
  project: string,
  known: readonly DataSet[],
  isWanted: (set: DataSet) => boolean = () => true,
): Promise<BackupList> {
  const found: (DataSet & BackupCopy)[] = []
  const faults = new Set<string>()
  const sets = [...known]
  const attempt = (work: Promise<void>): Promise<unknown> => work.catch((error) => faults.add(messageOf(error)))
  const list = async (host: Host, source: BackupSource, set: DataSet): Promise<void> => {
    const [place, isOnHost] = source.kind === 'target' ? [source.url, false] : [host.name, true]
    for (const snapshot of await recovery.call(host, 'snapshots', source, set))
      found.push({ ...set, place, isOnHost, snapshot })
  }
  const listLocal = async (host: Host): Promise<void> => {
    for (const set of (await recovery.call(host, 'repositories', project)).filter(isWanted)) {
      sets.push(set)
      await attempt(list(host, { kind: 'local' }, set))
    }
  }
  const listFurther = async (host: Host): Promise<void> => {
    const settings = await readSettings(recovery, await settingsVersion(cluster, 'stale'))
    if (!settings?.targets.length) return
    await recovery.call(host, 'writeSettings', settings)
    const distinct = [...new Map(sets.filter(isWanted).map((set) => [repositoryNameOf(set), set])).values()]
    const listTarget = async (url: string): Promise<void> => {
      for (const set of distinct) await list(host, { kind: 'target', url }, set)
    }
    for (const { url } of settings.targets) await attempt(listTarget(url))
  }
  const hosts = await recovery.capable()
  await Promise.all(hosts.map((host) => attempt(listLocal(host))))
  if (hosts[0]) await attempt(listFurther(hosts[0]))
  const groups = Map.groupBy(found, (copy) => `${repositoryNameOf(copy)} ${copy.snapshot.epoch} ${copy.snapshot.at}`)
  const backups = [...groups.values()].map((copies) => {
    const { service, dataHost, snapshot } = copies[0] as (typeof found)[number]
    return { ...snapshot, project, service, dataHost, copies }
  })
  return { backups: backups.sort(newestFirst), faults: [...faults] }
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
