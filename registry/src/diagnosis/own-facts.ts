/** Facts about this agent that only its process knows. */
import type { Clock } from '../io/io.ts'
import type { Millis } from '../model.ts'

export interface OwnFacts {
  clock: Clock
  /** The certificates that this agent presents; absent if it has none. */
  certificates?: () => PresentedCertificate[]
  /** The space on the disk of the data directory; undefined while it is unknown. */
  disk?: () => DiskSpace | undefined
  /** The state of backups; undefined if this agent makes none. */
  backup?: () => BackupState | undefined
  /** Since when and why notifications fail to reach their receiver; undefined while they arrive. */
  undelivered?: () => { since: Millis; reason: string } | undefined
}

/** Disk space in bytes. */
export interface DiskSpace {
  free: number
  size: number
}

export interface BackupState {
  every: Millis
  /** When the last good backup was made; wall clock. */
  last: Millis | undefined
  /** Since when this agent is responsible for backups; wall clock. */
  since: Millis
  /** Why the last attempt failed. */
  error: string | undefined
  /** An older backup that cannot be deleted. */
  undeleted?: UndeletedFile | undefined
}

export interface UndeletedFile {
  file: string
  reason: string
}

export interface PresentedCertificate {
  /** The certificate's file; undefined if the cluster has issued it, and renews it. */
  file: string | undefined
  /** The start of validity; wall clock. */
  notBefore: Millis
  notAfter: Millis
}
