/** Facts about this agent that only its process knows. */
import type { Clock } from '../io/io.ts'
import type { Millis } from '../model.ts'

export interface OwnFacts {
  clock: Clock
  /** Those that this agent shows to others; absent: none. */
  certificates?: () => PresentedCertificate[]
  /** Where its data is; undefined while it is not known. */
  disk?: () => DiskSpace | undefined
  /** Undefined: it makes none. */
  backup?: () => BackupState | undefined
  /** Messages about problems that do not get to their receiver; undefined while they do. */
  undelivered?: () => { since: Millis; reason: string } | undefined
}

/** In bytes. */
export interface DiskSpace {
  free: number
  size: number
}

export interface BackupState {
  every: Millis
  /** When the last good one was made, by the wall clock, as `since`. */
  last: Millis | undefined
  /** Since when this agent has been to make them. */
  since: Millis
  /** Why the last attempt failed. */
  error: string | undefined
  /** An older one that cannot be deleted. */
  undeleted?: UndeletedFile | undefined
}

export interface UndeletedFile {
  file: string
  reason: string
}

export interface PresentedCertificate {
  /** Undefined: the cluster has issued it, and renews it. */
  file: string | undefined
  /** Wall clock. */
  notBefore: Millis
  notAfter: Millis
}
