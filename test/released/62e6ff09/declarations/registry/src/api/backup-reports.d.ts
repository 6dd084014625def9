import type { Millis } from '../model.js'
import { type Meta } from './meta-text.js'
export declare const recoveryService = 'rollcall-recovery'
export interface BackupReport {
  kind: 'upload' | 'verification' | 'history'
  project: string
  service: string
  dataHost: string
  target: string
  epoch: number
  interval: Millis
  at: Millis
  since: Millis
  failure: string
  lossWindow?: Millis
  oldestAt?: Millis
  notices?: BackupNotice[]
}
export interface BackupNotice {
  kind: 'omitted' | 'slow' | 'vanished' | 'clock' | 'full' | 'thinned' | 'stranded'
  text: string
}
export declare function backupMeta(reports: readonly BackupReport[]): Meta
export declare function readBackupReports(meta: Meta | null | undefined): BackupReport[]
export declare function currentReports<T extends BackupReport>(all: readonly T[]): T[]
export declare function newestBackupTime(reports: readonly BackupReport[]): Millis
export declare const overdueAt: ({ at, since, interval }: BackupReport) => Millis
export declare function ageText(age: Millis): string
