/** What a project's record says about its backups and restores. Field names are stored; never rename them. Pure. */

import type { Millis } from 'registry/model'
import { Refusal } from '../errors.ts'
import { type DataSet, repositoryNameOf } from './recovery-plan.ts'
import type { DataIdentity, SnapshotFacts } from './snapshots.ts'

/** Which host backs up one data set, and which host receives the backups. */
export interface BackupAssignment extends Omit<DataSet, 'project'> {
  host: string
  receiver?: { name: string; address: string } | undefined
  epoch: number
  /** As in `BackupJob`, like the next field. */
  secretEpoch?: number | undefined
  keyVersion?: number | undefined
  isNew: boolean
  /** The revision in which the service last changed, and the hash of the service in that revision. */
  revision: number
  hash: string
  /** Changes whenever the receiver needs other images. */
  sentImages?: string | undefined
  /** `TARGET=SOURCE` for each mount that may hold data. If undefined, the mounts of the service's containers count. */
  mounts?: string[] | undefined
  /** `TARGET=MODE` for each of these mounts that has a mode. */
  modes?: string[] | undefined
  /** What the host has found behind these mounts. */
  survey?: DataSurvey | undefined
}

export interface DataSurvey {
  /** By the name of the directory in a snapshot. A new host takes these identities over. */
  data: Record<string, DataIdentity>
  /** Explains each writable mount that the backups leave out. */
  skipped: string[]
}

/** Separates the backups from before an `up` from all later backups, without a clock. */
export interface UpdateMark {
  /** The revision that ran before. */
  revision: number
  /** Decides only about the backups of hosts that could not tell their counter. */
  at: Millis
  /** The highest epoch of the project. */
  epoch: number
  /** By the name of the repository. */
  positions: Record<string, { epoch: number; counter?: number | undefined }>
  /** Whether the update has neither succeeded nor been rolled back. Another attempt then keeps this mark. */
  isUnfinished: boolean
}

export function isBeforeMark(backup: DataSet & SnapshotFacts, mark: UpdateMark): boolean {
  const position = mark.positions[repositoryNameOf(backup)]
  if (position === undefined) return backup.epoch <= mark.epoch
  if (backup.epoch !== position.epoch) return backup.epoch < position.epoch
  // The time of a backup is rounded down.
  return position.counter === undefined ? backup.at + 1000 <= mark.at : (backup.counter ?? 0) <= position.counter
}

/** In a `RestoreRecord`, stands for all services. No service has this name. */
export const wholeProject = '*'

/** From the first change to a container until the service may start. Repeating the restore begins again with the download. */
export interface RestoreRecord {
  service: string
  host: string
  /** The further hosts on which the data changes. */
  otherHosts?: string[] | undefined
  /** The services whose data changes. */
  services?: string[] | undefined
  /** The chosen backups, as results of `momentOf`. */
  moments?: string[] | undefined
  /** The revision, if the restore is part of a rollback. */
  revision?: number | undefined
  /** The project that has the data, if the restore is part of `clone`. */
  cloneOf?: string | undefined
  /** The names of the containers that run afterwards. */
  started?: string[] | undefined
  /** The time of the backup, as `--at` takes it. */
  at: string
  /** The services whose containers the restore creates. */
  created: string[]
  /** How the containers that the restore has stopped were before, by ID. */
  stopped: Record<string, { restartPolicy: unknown; wasRunning: boolean }>
}

export function unfinishedRestore(project: string, { service, at, host, revision, cloneOf }: RestoreRecord): Refusal {
  if (cloneOf !== undefined)
    return new Refusal(
      `the data of ${project} may be incomplete, because \`docker rollcall clone\` was interrupted. Do not start its containers. Run that command again, with the projects ${cloneOf} and ${project}.`,
    )
  const command =
    revision !== undefined
      ? `rollback --with-data ${project} ${revision}`
      : `restore ${project}${service === wholeProject ? '' : ` ${service} --at ${at} --host ${host}`}`
  return new Refusal(
    service === wholeProject
      ? `the restore of project ${project} is unfinished, and its data may be incomplete. Do not start its containers. Run \`docker rollcall ${command}\`.`
      : `the restore of ${service} on ${host} is unfinished, and its data there may be incomplete. Do not start its containers. Run \`docker rollcall ${command}\`. If ${host} has failed, name another host.`,
  )
}

/** Higher than the earlier epochs, whatever the clock says. The time in seconds only matters if the record was lost. */
export const nextEpoch = (now: number, ...earlier: number[]): number =>
  Math.max(Math.floor(now / 1000), ...earlier.map((epoch) => epoch + 1))
