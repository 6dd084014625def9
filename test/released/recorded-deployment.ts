/** The shapes in which `record-deployment.ts` and `record-installation.ts` record a deployed project. */
import type {
  ContainerDetails,
  ContainerSummary,
  InspectedVolume,
  NetworkDetails,
} from '../../compose/core/src/model/docker-shapes.ts'
import type { ImageDetails } from '../../compose/deploy/src/resources/images/versions.ts'
import type { KnownBackup } from '../docker/deploy/recoverable-project.ts'
import type { RecordedFile } from './recorded-files.ts'

export interface RecordedProject {
  /** The text of each key below `rollcall/deploy/`. */
  keys: Record<string, string>
  /** The text of `settings.json`. */
  settings: string
  /** The user's project directory. */
  checkout: RecordedFile[]
  hosts: Record<string, RecordedHost>
}

/** The content of deployment.json. */
export interface RecordedDeployment extends RecordedProject {
  /** Absent before release 0.7.0. */
  recovery?: RecordedRecovery
}

/**
 * The content of installation.json, which exists from release 0.8.0. Of the unpacked backups of that release, only the copy of the project's
 * directory is recorded. Later releases have a mirror instead.
 */
export interface RecordedInstallation extends RecordedProject {
  recovery: RecordedProcesses
  /** The names of the files in the volume `uploads`. Each file contains its name. */
  uploads: readonly string[]
  /** The arguments of `notify`. */
  alerts: { url: string; heartbeat: string }
  installedFiles: Record<string, InstalledFiles>
  /** Absent before release 0.9.0. */
  history?: RecordedHistory
  /** The name of the host that only votes. Absent before release 0.9.0. */
  witness?: string
}

/** A history of backups that the release has thinned. The uploads have changed after the last backup. */
export interface RecordedHistory {
  /** The backups that the recorder has made, oldest first. `time` is as `backup now` prints it. */
  backups: { time: string; uploads: readonly string[] }[]
  /** The output of `backup ls PROJECT` after the thinning. */
  list: string
  /** The output of `backup password`. */
  password: string
}

export interface InstalledFiles {
  /** The text of /opt/rollcall/compose/.env. */
  settings: string
  /** The text of notify.json in the agent's data directory. */
  notifySettings: string
}

export interface RecordedHost {
  containers: RecordedContainer[]
  volumes: InspectedVolume[]
  networks: NetworkDetails[]
  /** The contents of /var/lib/rollcall-projects. */
  files: RecordedFile[]
}

export interface RecordedContainer {
  summary: ContainerSummary
  inspection: ContainerDetails
}

export interface RecordedProcesses {
  /** When the recording was made, by the wall clock. */
  at: number
  hosts: Record<string, RecordedRecoveryHost>
}

export interface RecordedRecovery extends RecordedProcesses {
  /** The rows that the database had at that time. */
  rows: readonly string[]
  backups: KnownBackup[]
  /** The output of `backup password`. */
  password: string
  /** The S3 target, and its objects. */
  bucket: { url: string; files: RecordedFile[] }
}

export interface RecordedRecoveryHost {
  /** rollcall-recovery and the standby's placeholder. */
  containers: RecordedContainer[]
  privateNetwork: NetworkDetails
  /** The project's images, with the tags of the revisions. */
  images: ImageDetails[]
  /** The contents of each volume, by its name. */
  volumeFiles: Record<string, RecordedFile[]>
  /**
   * By their paths, the contents of the mirrors, the trees of hard links and the other copies in Docker's data directory. Their names
   * contain a hash of a path that the recording has replaced. Absent before release 0.9.0.
   */
  volumeCopies?: Record<string, RecordedFile[]>
  /** The contents of /var/lib/rollcall-backups. */
  repositories: RecordedFile[]
  /** The contents of /run/rollcall-permits. */
  permits: RecordedFile[]
  /** The instances of the recovery process and of the private network, as the agent lists them. */
  services: RecordedService[]
  /** What `nft list table` prints for the fences. */
  fences: string
}

export interface RecordedService {
  Service: string
  Address: string
  Meta: Record<string, string>
}
