/**
 * Decides whether the backups in a repository belong to data that the user has removed. The absence of a record proves nothing, because
 * `abandon` and a recovery of the registry also remove records. Pure.
 */
import { highestEpochOf, type ProjectRecord, type VolumeRecord } from '../project-record.ts'
import { wholeProject } from './backup-records.ts'
import type { SnapshotFacts } from './snapshots.ts'

export interface RepositoryContents {
  /** Of all snapshots, also those of other programs. */
  ids: string[]
  backups: Pick<SnapshotFacts, 'cluster' | 'epoch' | 'data'>[]
}

export interface RemovalFacts {
  /** The ID of this cluster. */
  cluster: string | undefined
  record: ProjectRecord
  volumes: ReadonlyMap<string, VolumeRecord>
}

export type KeepReason = 'other-program' | 'other-cluster' | 'unknown-cluster' | 'unrecorded' | 'not-removed'

/** Call for `down --volumes` and `forget`. `observedRecord` undoes this for a service that has a container. @param services undefined for all */
export function discardBackups(record: ProjectRecord, services: readonly string[] | undefined): void {
  const epoch = highestEpochOf(record)
  if (epoch === 0) return
  for (const name of services ?? [wholeProject, ...Object.keys(record.services)])
    record.discardedBackups = { ...record.discardedBackups, [name]: epoch }
}

/** Undefined if `prune` may delete the service's repository, once the project has neither containers nor data. */
export function keepReasonOf(
  service: string,
  contents: RepositoryContents,
  facts: RemovalFacts,
): KeepReason | undefined {
  const { backups } = contents
  const foreign = foreignReasonOf(contents, facts.cluster)
  if (foreign) return foreign
  const highestEpoch = highestEpochOf(facts.record)
  if (backups.some(({ epoch }) => !(epoch <= highestEpoch))) return 'unrecorded'
  // An epoch begins as the time in seconds, so two clusters do not share an epoch.
  const ownEpochs = new Set([highestEpoch, ...backups.flatMap(({ cluster, epoch }) => (cluster ? epoch : []))])
  if (backups.some(({ epoch }) => !ownEpochs.has(epoch))) return 'unknown-cluster'
  return backups.every((backup) => isRemoved(service, backup, facts)) ? undefined : 'not-removed'
}

/** The part of the decision that needs no record. */
export function foreignReasonOf(
  { ids, backups }: RepositoryContents,
  ownCluster: string | undefined,
): KeepReason | undefined {
  if (backups.some(({ cluster }) => cluster && cluster !== ownCluster)) return 'other-cluster'
  return ids.length > backups.length ? 'other-program' : undefined
}

function isRemoved(
  service: string,
  { epoch, data = {} }: RepositoryContents['backups'][number],
  { record, volumes }: RemovalFacts,
): boolean {
  if ([wholeProject, service].some((name) => epoch <= (record.discardedBackups?.[name] ?? 0))) return true
  // `docker volume rm` leaves its traces only in the records of named volumes.
  const isRemovedVolume = (name: string): boolean => {
    const volume = volumes.get(name)
    if (volume === undefined) return record.services[service]?.volumes.includes(name) === true
    return Object.keys(volume.hosts).length === 0 && (volume.forgottenHosts ?? []).length > 0
  }
  const keys = Object.values(data).map(({ key }) => key)
  return keys.length > 0 && keys.every(isRemovedVolume)
}
