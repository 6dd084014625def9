/**
 * Which host runs a unit of failover. `docker rollcall` and the recovery processes of the unit's hosts change the key only with
 * check-and-set, and agents only read it. Field names are stored; never rename them. Pure.
 */
import { parseJsonText } from '../formats/json-text.ts'
import { ageText } from '../lib/age.ts'
import { sizeText } from '../lib/size-text.ts'
import type { Index, Millis } from '../model.ts'

export const ownershipPrefix = 'rollcall/deploy/failover/'
export const ownershipKey = (project: string, service: string): string => `${ownershipPrefix}${project}/${service}`
export const ownershipFormat = 1
/** Takes the place of a service's name for the unit that has all data of a project with `x-rollcall`. */
export const dataUnit = '_data'

export interface Ownership {
  /** Increases with each write, because the store ignores a write of an equal value. */
  serial: number
  /** Names the files that the plugin has given both hosts. */
  plan: string
  /** Increases with each new plan, and with each change of the owner. */
  epoch: number
  owner: string
  /** '' if no host is suitable. */
  standby: string
  isExclusive: boolean
  /** Whether the standby may take over. Only the owner sets this field. */
  isArmed: boolean
  /** From the plugin's first change of the service until its next plan. */
  isSuspended: boolean
  /** From a takeover until the new owner has started the service. */
  isStarting: boolean
  /** Whether the former owner has stopped the service before its last backup. */
  isLossless: boolean
  /** Whether the service goes back to its former container, because the other host could not start it. */
  isReturn: boolean
  /** Why the standby is not armed or has not taken over, or why the service has not started. A sentence without a full stop. */
  reason: string
  /** When the key was written, by the wall clock. A write that changes only `mirror` keeps this time. */
  changedAt: Millis
  /** Newest first. */
  takeovers: Takeover[]
  /** The services of a group, which is a unit of `x-rollcall`. Only a group has this field and the next two fields. */
  members?: string[] | undefined
  /** How long after the owner's last heartbeat the standby takes over. */
  takeoverAfter?: Millis | undefined
  /** The names of the containers that stay stopped after a takeover. */
  stopped?: string[] | undefined
  /** While the owner has stopped the containers for a handover. */
  isHandingOver?: true | undefined
  /** With `isLossless`, the last backup has a higher counter than this value. */
  outdatedCounter?: number | undefined
  /** With `isLossless`, the ID of the round that the mirror must have. Undefined if the data follows in a backup. */
  lastRound?: string | undefined
  /** Read this field with `currentMirror`. */
  mirror?: MirrorState | undefined
  /** Set from an automatic takeover until the service has started. Read this field with `oldestAllowedData`. */
  lossLimit?: LossLimit | undefined
}

/** What `max-data-loss` allows in one takeover. */
interface LossLimit {
  /** Release 0.9.0 keeps unknown fields, so the limit counts only in this epoch. */
  epoch: number
  /** By the new owner's wall clock. */
  notBefore: Millis
}

/** The time of the oldest data from which the new owner may start. 0 for a takeover that a user has commanded. */
export const oldestAllowedData = ({ lossLimit, epoch }: Ownership): Millis =>
  lossLimit?.epoch === epoch ? lossLimit.notBefore : 0

/** A mirror is in place at once, while a backup takes time and room, and may turn out to be damaged. */
export const backupLeadMax: Millis = 120_000

/** Whether a takeover tries a backup before a usable mirror. */
export const outdatesMirror = (backupAt: Millis, mirrorAt: Millis): boolean => backupAt - mirrorAt > backupLeadMax

/** What the owner has measured. The owner rounds the values, so that steady rounds change nothing in the key. */
export interface MirrorState {
  /** A takeover or a change of the standby leaves this state in the key, so the state counts only for this epoch and this standby. */
  epoch: number
  standby: string
  /** The greatest age that the mirror has reached lately; 0 while the standby has no round. */
  loss: Millis
  problem?: MirrorProblem | undefined
  /** Set while a long round is under way, or waits to be continued. */
  backlog?: MirrorBacklog | undefined
  /** Undefined until the first round has ended, and if the owner runs the previous release. */
  method?: MirrorMethod | undefined
}

/** How the rounds find the changes. `reason` is a clause in lower case that tells why the kernel does not name them. */
export type MirrorMethod = { kind: 'tracking' } | { kind: 'reading'; reason: string }

/** The data that waits for the link to the standby. */
export interface MirrorBacklog {
  bytes: number
  /** At the recent rate. Undefined until the owner has measured a rate. */
  duration?: Millis | undefined
}

/** Such as `2.3 GB to send, about 15 minutes`. */
export const backlogText = ({ bytes, duration }: MirrorBacklog): string =>
  `${sizeText(bytes)} to send${duration === undefined ? '' : `, about ${ageText(Math.max(1000, duration))}`}`

export interface MirrorProblem {
  /**
   * - `failing`: the rounds fail, and the mirror grows older.
   * - `replaced`: a mount's directory was replaced without a command. The rounds have stopped, and the standby is disarmed.
   * - `repaired`: a comparison has found a difference within the last day, and a round has repaired the mirror.
   */
  kind: 'failing' | 'replaced' | 'repaired'
  /** A clause in lower case, which sentences with the remedy may follow. It has no final period. */
  text: string
  /** By the owner's wall clock. */
  since: Millis
}

/** Undefined unless the present owner sends rounds to the present standby. */
export const currentMirror = ({ mirror, epoch, standby }: Ownership): MirrorState | undefined =>
  mirror?.epoch === epoch && mirror.standby === standby ? mirror : undefined

/** The data that waits for the present standby. */
export const currentBacklog = (ownership: Ownership | undefined): MirrorBacklog | undefined =>
  ownership && !ownership.isSuspended ? currentMirror(ownership)?.backlog : undefined

/** Whether the owner keeps the mirror's `loss` current. With few hosts, a command can take over in place of the disarmed standby. */
export const publishesLoss = ({ isArmed, reason }: Ownership): boolean => isArmed || reason === fewHostsReason

export interface Takeover {
  from: string
  to: string
  at: Millis
  /** The index of the write that changed the owner. */
  index: Index
  /** The time of the round or backup from which the service has started; 0 for a service without data. */
  backupAt: Millis
  /** How long the former owner may have written after that time. */
  loss: Millis
  /** The lesser loss if the former owner has stopped with its heartbeats, and was not only cut off. Undefined if that is not known. */
  powerCutLoss?: Millis | undefined
  /** How long the new owner took to restore the data and to start the containers. Undefined if the time was not recorded. */
  startDuration?: Millis | undefined
  /** Only the former owner sets this field. It removes the field when the user has deleted the old data. */
  lostWrites?: LostWrites | undefined
}

/** After a handover, the former owner has found that its old data differs from the data that it has handed over. */
export interface LostWrites {
  /** Names the place of the old data, and the files. A clause in lower case. */
  text: string
  /** By the former owner's wall clock. */
  since: Millis
}

export const takeoversMax = 10
/** This reason is no problem. */
export const stoppedReason = 'The service is stopped'
/** The owner of a unit with `members` arms its standby by itself when enough hosts run. */
export const fewHostsReason = 'A takeover needs three running hosts that are voting servers'
/** The reason of a standby that waits for its first round. */
export const noDataReason = (standby: string): string => `${standby} has not received the data yet`
/** The reason of a standby without a mirror that waits for its first backup. */
export const noBackupReason = (standby: string): string => `${standby} has not received a backup yet`

/** Whether the standby waits for its first round or its first backup. */
export const awaitsFirstData = ({ reason }: Pick<Ownership, 'reason'>): boolean =>
  reason.endsWith(noDataReason('')) || reason.endsWith(noBackupReason(''))

const fieldTypes = {
  serial: 'number',
  epoch: 'number',
  changedAt: 'number',
  takeovers: 'object',
  plan: 'string',
  owner: 'string',
  standby: 'string',
  reason: 'string',
  isExclusive: 'boolean',
  isArmed: 'boolean',
  isSuspended: 'boolean',
  isStarting: 'boolean',
  isLossless: 'boolean',
  isReturn: 'boolean',
}
const takeoverTypes = {
  from: 'string',
  to: 'string',
  at: 'number',
  index: 'number',
  backupAt: 'number',
  loss: 'number',
  powerCutLoss: 'number',
  startDuration: 'number',
}

const hasFields = (value: Record<string, unknown>, types: Record<string, string>): boolean =>
  Object.entries(types).every(([field, type]) => {
    const each = value[field]
    return typeof each === type && (typeof each !== 'number' || (each >= 0 && each < 1e14))
  })

const isNameList = (value: unknown = []): boolean =>
  Array.isArray(value) && value.every((each) => typeof each === 'string')

const hasUnitFields = ({
  members,
  stopped,
  takeoverAfter = 0,
  outdatedCounter = 0,
  lossLimit,
}: Record<string, unknown>): boolean =>
  isNameList(members) &&
  isNameList(stopped) &&
  (lossLimit === undefined || hasFields({ ...lossLimit }, { epoch: 'number', notBefore: 'number' })) &&
  hasFields({ takeoverAfter, outdatedCounter }, { takeoverAfter: 'number', outdatedCounter: 'number' })

function isMirrorState(value: unknown): boolean {
  const state = value as Record<string, unknown> & { problem?: Record<string, unknown> }
  return (
    hasFields(state, { epoch: 'number', standby: 'string', loss: 'number' }) &&
    (state.problem === undefined || hasFields(state.problem, { kind: 'string', text: 'string', since: 'number' }))
  )
}

const isBacklog = ({ bytes, duration = 0 }: Partial<MirrorBacklog>): boolean =>
  hasFields({ bytes, duration }, { bytes: 'number', duration: 'number' })

const isTakeover = ({ lostWrites, ...rest }: Partial<Takeover>): boolean =>
  hasFields({ powerCutLoss: 0, startDuration: 0, ...rest }, takeoverTypes) &&
  (lostWrites === undefined || hasFields({ ...lostWrites }, { text: 'string', since: 'number' }))

const isMethod = ({ kind, reason }: Record<string, unknown>): boolean =>
  kind === 'tracking' || (kind === 'reading' && typeof reason === 'string')

/** The backlog and the method only inform the user, so a damaged or newer value must not cost the unit its key. */
function withoutDamagedDetails(ownership: Ownership): Ownership {
  if (ownership.mirror === undefined) return ownership
  const mirror = { ...ownership.mirror }
  if (mirror.backlog !== undefined && !isBacklog({ ...mirror.backlog })) mirror.backlog = undefined
  if (mirror.method !== undefined && !isMethod({ ...mirror.method })) mirror.method = undefined
  return { ...ownership, mirror }
}

/** Undefined if the value is damaged or has a newer format. */
export function parseOwnership(text: string): Ownership | undefined {
  try {
    const { format, ...value } = parseJsonText(text) as Record<string, unknown> & { takeovers: object[] }
    const isValid =
      hasFields(value, fieldTypes) &&
      hasUnitFields(value) &&
      (value.mirror === undefined || isMirrorState(value.mirror)) &&
      value.takeovers.every(isTakeover)
    return format === ownershipFormat && isValid ? withoutDamagedDetails(value as unknown as Ownership) : undefined
  } catch {
    return undefined
  }
}

/** The value to write in place of `ownership`'s predecessor. @param now wall clock */
export const ownershipText = (ownership: Ownership, now: Millis): string =>
  JSON.stringify({ format: ownershipFormat, ...ownership, serial: ownership.serial + 1, changedAt: now })

/** The ownership after a takeover. */
export const withSwappedHosts = (ownership: Ownership): Ownership => ({
  ...ownership,
  owner: ownership.standby,
  standby: ownership.owner,
  epoch: ownership.epoch + 1,
  isArmed: false,
  isStarting: true,
  isLossless: false,
  isReturn: false,
  reason: '',
  lossLimit: undefined,
})

/** Rounds up, to seconds below two minutes. */
export const lossDurationText = (loss: Millis): string => ageText(loss + (loss < 120_000 ? 999 : 59_999))

/** For how long writes may be lost. */
export interface MirrorLoss {
  /** If the owner stops at once. */
  powerCut: Millis
  /** If the owner runs on without its network, until its fence closes. */
  cutOff: Millis
}

/** The greater loss in parentheses, or '' if both figures read the same. */
function cutOffNote({ powerCut, cutOff }: MirrorLoss, condition: string): string {
  const greater = lossDurationText(cutOff)
  return greater === lossDurationText(powerCut) ? '' : ` (${greater} ${condition})`
}

/** Such as `3 seconds of writes (18 seconds if the host is only cut off)`, or in a table `3 seconds (18 if cut off)`. */
export function mirrorLossText(loss: MirrorLoss, place: 'sentence' | 'table'): string {
  const lesser = lossDurationText(loss.powerCut)
  return place === 'sentence'
    ? `${lesser} of writes${cutOffNote(loss, 'if the host is only cut off')}`
    : lesser + cutOffNote(loss, 'if cut off').replace(' seconds', '')
}

/** A sentence without a full stop. */
export function lossText({
  backupAt,
  loss,
  powerCutLoss = loss,
  lostWrites,
}: Pick<Takeover, 'backupAt' | 'loss' | 'powerCutLoss' | 'lostWrites'>): string {
  if (backupAt === 0) return 'The service has no data'
  if (lostWrites) return 'Some writes were lost'
  if (loss === 0) return 'No data was lost'
  return `The writes of up to ${lossDurationText(powerCutLoss)} were lost${cutOffNote({ powerCut: powerCutLoss, cutOff: loss }, 'if the host was only cut off')}`
}
