import type { Index, Millis } from '../model.js'
export declare const ownershipPrefix = 'rollcall/deploy/failover/'
export declare const ownershipKey: (project: string, service: string) => string
export declare const ownershipFormat = 1
export declare const dataUnit = '_data'
export interface Ownership {
  serial: number
  plan: string
  epoch: number
  owner: string
  standby: string
  isExclusive: boolean
  isArmed: boolean
  isSuspended: boolean
  isStarting: boolean
  isLossless: boolean
  isReturn: boolean
  reason: string
  changedAt: Millis
  takeovers: Takeover[]
  members?: string[] | undefined
  takeoverAfter?: Millis | undefined
  stopped?: string[] | undefined
  isHandingOver?: true | undefined
  outdatedCounter?: number | undefined
  lastRound?: string | undefined
  mirror?: MirrorState | undefined
}
export interface MirrorState {
  epoch: number
  standby: string
  loss: Millis
  problem?: MirrorProblem | undefined
}
export interface MirrorProblem {
  kind: 'failing' | 'replaced' | 'repaired'
  text: string
  since: Millis
}
export declare const currentMirror: ({ mirror, epoch, standby }: Ownership) => MirrorState | undefined
export declare const publishesLoss: ({ isArmed, reason }: Ownership) => boolean
export interface Takeover {
  from: string
  to: string
  at: Millis
  index: Index
  backupAt: Millis
  loss: Millis
  startDuration?: Millis | undefined
}
export declare const takeoversMax = 10
export declare const stoppedReason: string
export declare const fewHostsReason: string
export declare const noDataReason: (standby: string) => string
export declare const noBackupReason: (standby: string) => string
export declare const awaitsFirstData: ({ reason }: Pick<Ownership, 'reason'>) => boolean
export declare function parseOwnership(text: string): Ownership | undefined
export declare const ownershipText: (ownership: Ownership, now: Millis) => string
export declare const withSwappedHosts: (ownership: Ownership) => Ownership
export declare const lossDurationText: (loss: Millis) => string
export declare const lossText: ({ backupAt, loss }: Pick<Takeover, 'backupAt' | 'loss'>) => string
