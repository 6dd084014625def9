/** The records of projects and volumes, which `store/records.ts` keeps in the registry. Field names are stored; never rename them. */

import type { TestInterval } from 'registry/backup-tests'
import type { Millis } from 'registry/model'
import type { BackupAssignment, RestoreRecord, UpdateMark } from './backups/backup-records.ts'
import { type DataModes, dataModesAt, type HostDataModes } from './data-modes.ts'
import type { ContainerSummary, Labels, Volume } from './docker-shapes.ts'
import type { FailoverAssignment } from './failover/failover-records.ts'
import type { FailoverSettings } from './failover/project-settings.ts'
import type { JobAssignment } from './jobs/job-plan.ts'
import type { MoveRecord } from './moves/move-record.ts'
import type { ReplicaHosts } from './placement/placement-shapes.ts'

export interface ServiceRecord {
  replicas: ReplicaHosts
  /** The named volumes that the service has mounted. Their hosts are in the volumes' records. */
  volumes: string[]
  /** The hosts on which a container of the service has run with each data path, by `DataItem.key`. */
  paths: Record<string, string[]>
  /** The project directory from which the service was last deployed, on the user's machine. Used only for comparisons and messages. */
  directory?: string | undefined
  /** The ID of that directory, which a rename keeps. */
  checkout?: string | undefined
  /** The other directories that have deployed the service, latest first. */
  formerCheckouts?: { id: string; directory: string }[] | undefined
  /** The fixed ports that the service last published, such as `8081/tcp`. */
  ports?: string[] | undefined
  /** Whether containers or files of the service have changed since its latest revision. */
  hasChanged?: true | undefined
  /** Whether a user has stopped the service, so that only a user may start it. */
  isStopped?: true | undefined
  /** Whether the containers had exited with status 0 by themselves when they were last seen, or in a restored backup. */
  isFinished?: true | undefined
  /** Whether the service had backups when its host was abandoned, has had no container since, and is still part of the project. */
  isLostWithBackups?: true | undefined
  /** The interval from `x-rollcall` or ROLLCALL_BACKUP when the service was last deployed. Read the interval with `defaultBackupOf`. */
  defaultBackup?: string | undefined
  /** Whether ROLLCALL_FAILOVER was set when the service was last deployed. */
  defaultFailover?: boolean | undefined
  /** Set if `x-rollcall` gave the service failover when it was last deployed. */
  failoverSettings?: ServiceFailover | undefined
  /**
   * The labels for backups and failover of the service's newest container. They outlast that container. Empty if the container has no
   * such label, and undefined if the labels are unknown, as in a record of the previous release.
   */
  protectionLabels?: Labels | undefined
  /** The data of the service's definition and containers at the last `up`, by `DataItem.key`. */
  dataKeys?: string[] | undefined
  /** The data that the service has left behind. It may have been removed since. */
  formerData?: FormerData[] | undefined
  /** What no backup covered at the last `up`, in a project with backups. */
  uncoveredData?: UncoveredData[] | undefined
}

interface ServiceFailover extends FailoverSettings {
  /** Whether its definition puts the service in the unit with the data. */
  isMember: boolean
  /** Replaces the service's `defaultBackup`, unless a rollback has brought back a failover label. */
  defaultBackup?: string | undefined
}

export interface FormerData {
  host: string
  /** The name of a volume, or an absolute path on the host. */
  source: string
  /** Where an anonymous volume was mounted. */
  target?: string | undefined
}

export interface UncoveredData {
  reason: 'no-label' | 'no-container' | 'no-mount' | 'remote'
  /** Such as "the volume shop_data". For `no-mount`, the path in the container. */
  titles: string[]
  /** The lines for `x-rollcall.data` that would end the warning, such as `cache: disposable`. */
  lines?: string[] | undefined
}

export interface DataPlace {
  host: string
  path: string
  /** The result of `placeIdentityOf`. */
  id: string
}

/** Data that a move or a handover has copied completely before it was set aside. */
export interface CopiedData extends Omit<DataPlace, 'path'> {
  /** If the data was set aside after this time, it has been in use again. */
  until: Millis
  successor: DataPlace
}

/** A project that `clone` has started from the data of another project. */
export interface CloneRecord {
  source: string
  /** Where the clone began; '' until the host is chosen. */
  host: string
  /** While this is set, only `clone` creates containers, and the project gets no revision, backup, standby or schedule. */
  isIsolated: boolean
  /** The time of the data. Undefined while the clone is unfinished, or is being deleted. */
  at?: Millis | undefined
  /** Whether `backup test` has made the clone. */
  isTest?: boolean | undefined
}

export type RecordedContainer = Pick<ContainerSummary, 'Id' | 'Names' | 'Image' | 'Created' | 'Labels'> & {
  host: string
}

export interface ProjectRecord {
  services: Record<string, ServiceRecord>
  /** For each host that had the project's data before the plugin took over: the project directory there. */
  adoptedDirectories: Record<string, string>
  /** The hosts that may have copies of the project's files. */
  fileHosts: string[]
  containers: RecordedContainer[]
  /** The hosts on which the project directory itself has data that is outdated, because a move could not set it aside. */
  outdatedDirectories?: string[]
  /** The hosts of the old containers that a move could not remove, by container ID. These containers are not part of the project. */
  outdatedContainers?: Record<string, string>
  /** While this is set, only `move` may change the project. */
  move?: MoveRecord
  /** While this is set, only `restore` may change the project. */
  restore?: RestoreRecord
  clone?: CloneRecord
  /** From `x-rollcall.data` at the last deployment. */
  dataModes?: DataModes | undefined
  /** By the name of the repository. */
  backups?: Record<string, BackupAssignment>
  /** From `x-rollcall.keep-backups` at the last deployment, or its default. */
  keepBackups?: Millis
  /** From `x-rollcall.test-backups` at the last deployment. The agents read the field. */
  testBackups?: TestInterval
  /** The highest epoch of the backups. Outlasts `backups`. */
  backupEpoch?: number
  /** By service, or `wholeProject`: the highest epoch of the backups whose data `down --volumes` or `forget` has given up. */
  discardedBackups?: Record<string, number>
  /** Oldest first. */
  updateMarks?: UpdateMark[]
  /** By the name of the unit. */
  failovers?: Record<string, FailoverAssignment>
  /** A cache: for each version of a service that has backups, the hashes of its images. */
  backupImages?: Record<string, string[]>
  /** By the name of the service. */
  scheduledJobs?: Record<string, JobAssignment>
  /** For each host that may have a recovery plan of the project: the hash of that plan, or '' if it is not known. */
  recoveryHosts?: Record<string, string>
  /** The hosts of the containers that a restore has replaced and that may still exist, by container ID. */
  replacedContainers?: Record<string, string>
  /** Oldest first. The data may have been deleted since. */
  copiedData?: CopiedData[]
}

export interface VolumeRecord {
  /** The name and the labels. `VolumeOptions` has the driver and the options with which the volume is created. */
  request: Volume
  /** `planned` reserves the host, and `created` means that the volume must exist there. Empty until a container uses the volume. */
  hosts: Record<string, 'planned' | 'created'>
  /** The hosts on which only containers that the plugin did not create have mounted the volume. */
  adoptedHosts?: string[] | undefined
  /** The hosts before `forget`. They apply to a removal while `hosts` is empty. */
  forgottenHosts?: string[] | undefined
  /** Whether the hosts have separate data on purpose. */
  isPerHost?: boolean | undefined
}

export const emptyProjectRecord = (): ProjectRecord => ({
  services: {},
  adoptedDirectories: {},
  fileHosts: [],
  containers: [],
})

/** 0 if the project is not known to have had backups. */
export const highestEpochOf = ({ backupEpoch = 0, backups = {} }: ProjectRecord): number =>
  Math.max(backupEpoch, ...Object.values(backups).map(({ epoch }) => epoch))

export const dataModesOn = (project: string, record: ProjectRecord, host: string): HostDataModes | undefined =>
  dataModesAt({ project, adoptedDirectory: record.adoptedDirectories[host] }, record.dataModes)
