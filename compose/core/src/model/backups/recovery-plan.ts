/**
 * What the plugin stores on a host for its recovery process. Only root can read these files, and the process acts on nothing else.
 * Field names are stored; never rename them. Pure.
 */
import type { Millis } from 'registry/model'
import type { HostDataModes } from '../data-modes.ts'
import { isProjectName, projectsDirectory } from '../host-paths.ts'
import { directoriesOf } from './target-directories.ts'

export const recoveryDirectory = `${projectsDirectory}/.recovery`
export const repositoriesDirectory = '/var/lib/rollcall-backups'
export const recoveryImage = 'rollcall/network'
/** The images that have the recovery process have this label. The plugin of 0.9.0 expects the value 5. */
export const recoveryImageLabel = 'rollcall.recovery'
export const recoveryProgram = [
  'node',
  '--disable-sigusr1',
  '--max-semi-space-size=1',
  '--optimize-for-size',
  '--no-concurrent-sparkplug',
  '--no-concurrent-recompilation',
  '/usr/local/lib/rollcall/recovery.mjs',
]
/** For device files, file capabilities, and extended attributes in the namespace `trusted`. */
export const fileCapabilities = ['MKNOD', 'SETFCAP', 'SYS_ADMIN']

/** The path of a project's or a service's file in `recoveryDirectory`. */
export function jsonFileIn(folder: string, name: string): string {
  if (isProjectName(name)) return `${folder}/${name}.json`
  throw new Error(`invalid name ${JSON.stringify(name)}`)
}

/** The same on all hosts. */
export interface BackupSettings {
  /** Increases with each change. */
  version: number
  password: string
  /** The replaced passwords, the newest first. A repository on a host has one of them until the host has copied that repository. */
  earlierPasswords?: string[] | undefined
  /** The user has saved this password, and it is about to replace `password`. */
  nextPassword?: string | undefined
  /** The `keyVersion` when the latest password was chosen. After a later rotation, a former host or teammate may know that password. */
  passwordKeyVersion?: number | undefined
  targets: FurtherTarget[]
  /** The hosts write nothing there. */
  readOnlyTargets?: FurtherTarget[] | undefined
  /** A random ID. It is independent of the registry, so it outlasts a recovery of the registry. */
  cluster?: string | undefined
  /** Increases with each rotation. Each sender has its own random key for each value, from which it derives its passwords for the receivers. */
  keyVersion?: number | undefined
  /** Admits the transfer of a history. Until the first rotation, that key follows from the password. */
  historyKey?: string | undefined
}

/** The targets as the user has added them. */
export const addedTargets = (settings: BackupSettings | undefined): FurtherTarget[] => [
  ...(settings?.targets ?? []),
  ...(settings?.readOnlyTargets ?? []),
]

/** Has an entry for each directory of each target. */
export const readableTargets = (settings: BackupSettings | undefined): FurtherTarget[] =>
  addedTargets(settings).flatMap(directoriesOf)

export interface FurtherTarget {
  /** In restic's syntax. Each repository is a directory below this URL. */
  url: string
  /** Of the present directory. Differs from the cluster's password if the target has the backups of a previous cluster. */
  password: string
  /** One for each replacement of the password, the oldest first. See `target-directories.ts`. */
  earlierDirectories?: { password?: string | undefined }[] | undefined
  /** The credentials for S3. */
  environment: Record<string, string>
  /** The private key and the server's public keys, for SFTP. */
  ssh?: { identity: string; knownHosts: string }
  /** The hosts delete only locks there. */
  isAppendOnly?: boolean | undefined
  /** Applies to the services with a shorter interval. */
  interval?: Millis | undefined
}

/** The data that one repository holds. */
export interface DataSet {
  project: string
  service: string
  /** The host that has the data, if the service has separate data on several hosts. Otherwise ''. */
  dataHost: string
}

/** Compose allows no dot in the name of a project. */
export const repositoryNameOf = ({ project, service, dataHost }: DataSet): string =>
  `${project}.${service}${dataHost && `@${dataHost}`}`

/** Undefined for a name that Rollcall has not given to a repository. */
export function dataSetNamed(name: string): DataSet | undefined {
  const [, project, service = '', dataHost = ''] = /^([^.]+)\.([\w.-]+)(?:@([\w.-]+))?$/.exec(name) ?? []
  return project === undefined ? undefined : { project, service, dataHost }
}

/** The data sets of the project among these names of repositories. */
export const dataSetsIn = (project: string, names: readonly string[]): DataSet[] =>
  names.flatMap((name) => dataSetNamed(name) ?? []).filter((set) => set.project === project)

export interface BackupJob extends DataSet {
  /** Increases when the data is deployed, moved or restored, and when the mounts change. See `nextEpoch`. */
  epoch: number
  /** Whether the epoch began with a deployment, and so perhaps with empty data. */
  isNew: boolean
  interval: Millis
  /** Set if the interval is the default with a mirror, which the host may lengthen while the mirror works. */
  mayStretch?: true | undefined
  /** 0 uploads the files while the service changes them. */
  pauseMax: Millis
  /** The number of the project's revision; 0 if unknown. */
  revision: number
  receiver?: { name: string; address: string } | undefined
  /** After a takeover or a change of the mounts, the epoch from which the password for the receiver is derived. */
  secretEpoch?: number | undefined
  /** Selects the sender's key from which that password is derived. See `BackupSettings`. */
  keyVersion?: number | undefined
  /** Of the whole project, on the host that has this job. */
  dataModes?: HostDataModes | undefined
}

export interface ReceivedBackup extends DataSet {
  epoch: number
  /** The hash of the sender's password, as in an htpasswd file. Undefined if the sender was unreachable. */
  credential?: string | undefined
}

/** Backups that go to another host, while this host may have a repository with their history. */
export interface HeldBackup extends DataSet {
  epoch: number
  /** Where the history belongs. Undefined if no other host receives the backups. */
  receiver?: { name: string; address: string } | undefined
}

/** The part of one host in the backups of one project. */
export interface RecoveryPlan {
  jobs: BackupJob[]
  received: ReceivedBackup[]
  /** A host also holds the history of each of its jobs. */
  held?: HeldBackup[] | undefined
  /** The value of `x-rollcall.keep-backups`. Undefined keeps the host's former value. */
  keepFor?: Millis | undefined
  /** All services of the project that have backups, on any host. */
  services?: string[] | undefined
  /** The services that get no backups only because their host was abandoned. */
  lostServices?: string[] | undefined
  /** As in `ProjectPlace`. */
  adoptedDirectory?: string | undefined
}

/** A repository, as the plugin names it to a host. */
export type BackupSource =
  | { kind: 'local' }
  | { kind: 'target'; url: string }
  | ({ kind: 'host'; name: string; url: string; user: string; secret: string } & HostPasswords)

/** The passwords that may open a repository on a host. */
export type HostPasswords = Pick<BackupSettings, 'password' | 'earlierPasswords'>

/** After a takeover, these replace the service's entries in the plan of its project. Not stored. */
export type BackupChange = Pick<DataSet, 'project' | 'service'> & Pick<RecoveryPlan, 'jobs' | 'received' | 'held'>
