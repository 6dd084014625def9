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
}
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
export declare function parseOwnership(text: string): Ownership | undefined
export declare const ownershipText: (ownership: Ownership, now: Millis) => string
export declare const withSwappedHosts: (ownership: Ownership) => Ownership
export declare const lossText: ({ backupAt, loss }: Pick<Takeover, 'backupAt' | 'loss'>) => string
