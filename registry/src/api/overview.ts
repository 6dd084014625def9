/**
 * `Overview` in `GET /v1/rollcall/status`, and the three answers that follow from it: whether the sites are up, whether the projects
 * would survive the loss of each host, and how old the backups are. Texts are for people, and have no full stop. Pure.
 */
import { count, shortened } from '../lib/counts.ts'
import type { Millis } from '../model.ts'
import { backlogText, type MirrorBacklog, mirrorLossText } from './ownership.ts'
import type { ProjectShape, ProjectStatus } from './project-shapes.ts'

export interface OverviewShape {
  /** Why the agent cannot confirm that anything is well, such as a missing leader; otherwise ''. `HostLosses` is then empty. */
  Uncertainty: string
  Sites: SiteShape[]
  HostLosses: HostLossShape[]
  /** The number of registered services outside projects, which `HostLosses` covers only if they have a site. */
  OtherServices: number
  /** One entry for each service with data. */
  Backups: ServiceBackupShape[]
  /** The running takeovers, the longest first. Absent if there are none. */
  Takeovers?: TakeoverShape[]
  /** One entry for each project. */
  Projects?: ProjectLineShape[]
}

/** `Text` is the state in a word or two, such as `running` or `failing over`. */
export interface ProjectLineShape extends Answer, Pick<ProjectShape, 'Clone' | 'BackupTests'> {
  Name: string
  /** The hosts of the containers, beginning with the host of the data. */
  Hosts: string[]
  Standbys: string[]
  /** Whether every service with failover has a standby that would take over. */
  StandbysReady: boolean
  /** Only while much data waits for the standby's mirror. */
  Backlog?: BacklogShape
  /** Absent without a mirror, and until its first round has ended. */
  Mirror?: MirrorShape
  /** The writes that the loss of a host may cost, such as `3 seconds (18 if cut off)` or `since the backup`; '' without data. */
  PossibleLoss: string
  /** The newest backup of the service whose backup is oldest, in RFC 3339; '' if a service has none. Absent without data. */
  BackupAt?: string | undefined
}

/** How the rounds find the changes. `Reason` is a clause that tells why the kernel does not name them. */
export type MirrorShape = { Method: 'tracking' } | { Method: 'reading'; Reason: string }

export interface BacklogShape {
  Bytes: number
  /** How long the transfer will take at the recent rate. Absent until the owner has measured a rate. */
  Seconds?: number
}

export const backlogShape = ({ bytes, duration }: MirrorBacklog): BacklogShape => ({
  Bytes: bytes,
  ...(duration !== undefined && { Seconds: Math.ceil(duration / 1000) }),
})

export const backlogShapeText = ({ Bytes, Seconds }: BacklogShape): string =>
  backlogText({ bytes: Bytes, duration: Seconds && Seconds * 1000 })

export interface TakeoverShape {
  Project: string
  From: string
  To: string[]
  /** Until the services should run again; 0 when the expected time is over. */
  RemainingSeconds: number
  /** The takeover has lasted much longer than expected. */
  Late?: true
  Text: string
  /** The command that takes over at once; '' if the containers are starting already. */
  Command: string
}

export interface RecoveryPromise {
  /** From the loss of the host until the containers run on the standby. */
  RecoverySeconds: number
  /** The writes of this time may be lost; 0 without data. */
  DataLossSeconds: number
  /** The same, if the host stops at once, and is not only cut off. Absent unless a standby would start from a mirror. */
  PowerCutLossSeconds?: number
}

export interface Answer {
  /** '' if there is nothing to judge. */
  Status: ProjectStatus | ''
  Text: string
}

export interface SiteShape extends Answer {
  Name: string
  URL: string
  Projects: string[]
}

export interface HostLossShape {
  Host: string
  /** The host is lost already. */
  Unreachable: boolean
  Effects: LossEffect[]
}

/** Only the outcome `fails-over` has the figures. */
export interface LossEffect extends Partial<RecoveryPromise> {
  Kind: 'service' | 'site' | 'proxy' | 'cluster'
  /** For a service, its qualified name. */
  Subject: string
  /** The affected projects. An effect of the kind `cluster` affects all projects, and lists none. */
  Projects: string[]
  /** `uncertain`: survival depends on something that Rollcall cannot confirm. */
  Outcome: 'stops' | 'uncertain' | 'fails-over' | 'continues'
  /** Completes a sentence about one or several subjects. */
  Text: string
  /** The standby would start from its mirror. Absent if the standby would start from a backup, or without data. */
  FromMirror?: true
  /** The mirror is missing or outdated, so the standby may restore a backup. `RecoverySeconds` leaves that time out. */
  MayRestore?: true
  /** How to avoid the effect, in a sentence. */
  Advice?: string
}

export interface ServiceBackupShape extends Answer {
  Project: string
  /** The qualified name. */
  Service: string
  /** The time of the newest backup, in RFC 3339; '' if there is none. */
  At: string
}

/** The part of the overview that concerns one project. */
export function projectOverview(overview: OverviewShape, project: string): OverviewShape {
  return {
    ...overview,
    OtherServices: 0,
    Sites: overview.Sites.filter(({ Projects }) => Projects.includes(project)),
    HostLosses: overview.HostLosses.map((loss) => ({
      ...loss,
      Effects: loss.Effects.filter(({ Kind, Projects }) => Kind === 'cluster' || Projects.includes(project)),
    })),
    Backups: overview.Backups.filter(({ Project }) => Project === project),
    ...(overview.Takeovers && { Takeovers: overview.Takeovers.filter(({ Project }) => Project === project) }),
    ...(overview.Projects && { Projects: overview.Projects.filter(({ Name }) => Name === project) }),
  }
}

const severities: readonly Answer['Status'][] = ['critical', 'warning', 'unknown', 'passing', '']
const unknown: Answer = { Status: 'unknown', Text: 'Unknown' }

export const worstFirst = <Row extends Answer>(rows: readonly Row[]): Row[] =>
  rows.toSorted((one, other) => severities.indexOf(one.Status) - severities.indexOf(other.Status))

function worstRows<Row extends Answer>(rows: readonly Row[]): { Status: Answer['Status']; worst: Row[] } {
  const Status = worstFirst(rows)[0]?.Status ?? ''
  return { Status, worst: rows.filter((row) => row.Status === Status) }
}

export function sitesAnswer({ Sites, Uncertainty }: OverviewShape): Answer {
  const { Status, worst } = worstRows(Sites)
  if (Uncertainty !== '' && Status !== 'critical') return unknown
  if (Sites.length === 0) return { Status, Text: 'No sites' }
  const state = { critical: 'down', warning: 'degraded', unknown: 'unchecked', passing: 'up', '': 'stopped' }[Status]
  const all = ['The site', 'Both sites'][Sites.length - 1] ?? `All ${Sites.length} sites`
  const subject = worst.length === Sites.length ? all : `${worst.length} of ${Sites.length} sites`
  return { Status, Text: `${subject} ${worst.length === 1 ? 'is' : 'are'} ${state}` }
}

/** The worst first. */
const outcomes: Readonly<Record<LossEffect['Outcome'], Answer>> = {
  stops: { Status: 'warning', Text: 'would cause an outage' },
  uncertain: { Status: 'unknown', Text: 'could cause an outage' },
  'fails-over': { Status: 'passing', Text: 'failover' },
  continues: { Status: 'passing', Text: 'no outage' },
}
const rank = ({ Outcome }: LossEffect): number => Object.keys(outcomes).indexOf(Outcome)

/** The result of losing one host, and its reasons. Services with the same reason share an entry. Only a present outage is critical. */
export function lossAnswer({ Effects, Unreachable }: HostLossShape): Answer & { Reasons: string[] } {
  const effects = Effects.filter(({ Outcome }) => Outcome !== 'continues').sort((one, other) => rank(one) - rank(other))
  const Reasons = [...new Set(effects.map(({ Text }) => Text))].map(
    (text) => `${shortened(effects.flatMap(({ Subject, Text }) => (Text === text ? Subject : [])))} ${text}`,
  )
  // A newer agent may know more outcomes.
  const answer = outcomes[effects[0]?.Outcome ?? 'continues'] ?? outcomes.uncertain
  if (!Unreachable) return { ...answer, Reasons }
  const Status = answer === outcomes.stops ? 'critical' : answer === outcomes.continues ? '' : 'unknown'
  return { Status, Text: 'already unreachable', Reasons }
}

/** The worst figures among all hosts. Undefined if nothing would fail over, or if the loss of a host could cause a lasting outage. */
export function recoveryPromise({ HostLosses }: OverviewShape): RecoveryPromise | undefined {
  const effects = HostLosses.flatMap(({ Effects }) => Effects).filter(({ Outcome }) => Outcome !== 'continues')
  if (effects.length === 0 || effects.some(({ RecoverySeconds }) => RecoverySeconds === undefined)) return undefined
  const worst = (field: keyof RecoveryPromise): number => Math.max(...effects.map((each) => each[field] ?? 0))
  const promise = { RecoverySeconds: worst('RecoverySeconds'), DataLossSeconds: worst('DataLossSeconds') }
  if (effects.every(({ PowerCutLossSeconds }) => PowerCutLossSeconds === undefined)) return promise
  return { ...promise, PowerCutLossSeconds: Math.max(...effects.map(powerCutSeconds)) }
}

const powerCutSeconds = ({ PowerCutLossSeconds, DataLossSeconds = 0 }: LossEffect): number =>
  PowerCutLossSeconds ?? DataLossSeconds

const minutesText = (minutes: number): string =>
  minutes <= 1 ? 'a minute' : minutes < 120 ? `${minutes} minutes` : `${Math.ceil(minutes / 60)} hours`

/** Such as `about 20 seconds` or `about a minute`. */
export const approximateTime = (time: Millis): string =>
  `about ${time <= 50_000 ? `${Math.ceil(time / 5000) * 5} seconds` : minutesText(Math.round(time / 60_000))}`

/** The agents know neither the size of a backup nor the speed of the standby's disk. */
export const recoveryTimeText = (time: Millis, mayRestore: boolean): string =>
  `${approximateTime(time)}${mayRestore ? ' plus the time of a restore' : ''}`

/** Rounds up, except for the few seconds that every backup takes. */
const backupLossMinutes = ({ DataLossSeconds = 0 }: LossEffect): number =>
  Math.max(1, Math.ceil((DataLossSeconds - 15) / 60))

/** The greatest loss of writes in the takeovers among these effects; '' if none has data. */
export function possibleLossText(effects: readonly LossEffect[], place: 'sentence' | 'table'): string {
  const withData = effects.filter(({ DataLossSeconds = 0 }) => DataLossSeconds > 0)
  if (withData.length === 0) return ''
  const mirrors = withData.filter(({ FromMirror }) => FromMirror)
  const minutes = Math.max(0, ...withData.filter(({ FromMirror }) => !FromMirror).map(backupLossMinutes))
  const cutOff = Math.max(0, ...mirrors.map(({ DataLossSeconds = 0 }) => DataLossSeconds)) * 1000
  if (minutes * 60_000 >= cutOff) return `${minutesText(minutes)}${place === 'sentence' ? ' of writes' : ''}`
  const powerCut = Math.max(minutes * 60, ...mirrors.map(powerCutSeconds)) * 1000
  return mirrorLossText({ powerCut, cutOff }, place)
}

function promiseText({ RecoverySeconds }: RecoveryPromise, { HostLosses }: OverviewShape): string {
  const effects = HostLosses.flatMap(({ Effects }) => Effects)
  const loss = possibleLossText(effects, 'sentence')
  const mayRestore = effects.some(({ MayRestore }) => MayRestore)
  return `in ${recoveryTimeText(RecoverySeconds * 1000, mayRestore)}${loss && `, and may lose ${loss}`}`
}

export function survivalAnswer(overview: OverviewShape): Answer {
  const { HostLosses, Uncertainty, Takeovers = [] } = overview
  if (Uncertainty !== '') return unknown
  if (!HostLosses.some(({ Effects }) => Effects.some(({ Kind }) => Kind === 'service')))
    return { Status: '', Text: 'No service is running' }
  const { Status, worst } = worstRows(HostLosses.map((loss) => ({ ...loss, ...lossAnswer(loss) })))
  if (Takeovers.length > 0 && Status !== 'critical') return { Status: 'warning', Text: 'A takeover is in progress' }
  const remaining = HostLosses.filter(({ Unreachable }) => !Unreachable)
  const any = remaining.length < HostLosses.length ? 'another host' : 'any one host'
  const promise = Status === 'passing' && recoveryPromise(overview)
  if (promise)
    return {
      Status,
      Text: `Recovers from the loss of ${any.replace('any one', 'any')} ${promiseText(promise, overview)}`,
    }
  if (Status === 'passing') return { Status, Text: `Survives the loss of ${any}` }
  const names = worst.flatMap(({ Host, Unreachable }) => (Unreachable ? [] : Host))
  if (names.length === 0) return { Status, Text: `Affected by the loss of ${shortened(worst.map(({ Host }) => Host))}` }
  const some = names.length > 2 ? `any of ${names.length} hosts` : names.join(' or ')
  const hosts = names.length > 1 && names.length === remaining.length ? any : some
  return { Status, Text: `${Status === 'warning' ? 'Would' : 'Might'} not survive the loss of ${hosts}` }
}

/** Dependencies between projects are not known. */
export function otherProjectCaveats({ HostLosses }: OverviewShape, project: string): string[] {
  const effects = HostLosses.flatMap(({ Effects }) => Effects)
  const stopsOthers = effects.some(
    ({ Outcome, Projects }) => Outcome === 'stops' && Projects.some((each) => each !== project),
  )
  return stopsOthers ? ['Dependencies on other projects are not counted'] : []
}

/** What limits the answer about host losses. */
export function survivalCaveats({ Uncertainty, OtherServices }: OverviewShape): string[] {
  if (Uncertainty !== '') return [Uncertainty]
  return OtherServices > 0
    ? [`For ${count(OtherServices, 'service')} outside projects, run "registry what-if" on any host`]
    : []
}

/** How the mirrors find the changes, in sentences. Projects with the same method and reason share a sentence. */
export function mirrorMethods({ Projects = [], Takeovers = [] }: OverviewShape): string[] {
  if (Takeovers.length > 0) return []
  const mirrors = Projects.flatMap(({ Name, Mirror }) => (Mirror ? { Name, Mirror } : []))
  const groups = Map.groupBy(mirrors, ({ Mirror }) => (Mirror.Method === 'reading' ? Mirror.Reason : undefined))
  return [...groups].map(([reason, group]) => {
    const names = shortened(group.map(({ Name }) => Name))
    const subject = group.length === 1 ? `The mirror of ${names}` : `The mirrors of ${names}`
    const ending = group.length === 1 ? 's' : ''
    return reason === undefined
      ? `${subject} track${ending} the changed blocks`
      : `${subject} read${ending} changed files in full, because ${reason}`
  })
}

const listedProjectsMax = 3

/** The answers then leave to the table of projects what needs no attention. */
export const hasManyProjects = ({ Projects = [] }: OverviewShape): boolean =>
  Projects.filter(({ Clone }) => Clone === undefined).length > listedProjectsMax

export const withoutTakeovers = (loss: HostLossShape): HostLossShape => ({
  ...loss,
  Effects: loss.Effects.filter(({ Outcome }) => Outcome !== 'fails-over'),
})

/** During a takeover, the effects of a further loss would only distract. */
export const shownLosses = ({ HostLosses, Takeovers = [] }: OverviewShape): HostLossShape[] =>
  Takeovers.length > 0 ? HostLosses.filter((loss) => lossAnswer(loss).Status === 'critical') : HostLosses

export const survivalAdvice = (overview: OverviewShape): string[] => [
  ...new Set(
    shownLosses(overview).flatMap(({ Effects, Unreachable }) =>
      Unreachable ? [] : Effects.flatMap((each) => each.Advice ?? []),
    ),
  ),
]

/** If `At` is set, the age of that backup completes the text. The service with the oldest backup counts. */
export function backupsAnswer({ Backups, Uncertainty }: OverviewShape): Answer & { At?: string | undefined } {
  const { Status, worst } = worstRows(Backups)
  if (Status === 'unknown' || (Uncertainty !== '' && (Status === '' || Status === 'passing'))) return unknown
  if (Status === '') return { Status, Text: 'No service has data' }
  if (Status === 'passing') return { Status, Text: 'Backed up', At: worst.map(({ At }) => At).sort()[0] }
  const faulty = Backups.filter((each) => each.Status === 'critical' || each.Status === 'warning')
  const Text = faulty.every(({ At }) => At === '')
    ? `${count(faulty.length, 'service has', 'services have')} no backup`
    : `${count(faulty.length, 'backup needs', 'backups need')} attention`
  return { Status, Text }
}
