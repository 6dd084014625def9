import type { Millis } from '../model.js'
import type { ProjectStatus } from './project-shapes.js'
export interface OverviewShape {
  Uncertainty: string
  Sites: SiteShape[]
  HostLosses: HostLossShape[]
  OtherServices: number
  Backups: ServiceBackupShape[]
  Takeovers?: TakeoverShape[]
  Projects?: ProjectLineShape[]
}
export interface ProjectLineShape extends Answer {
  Name: string
  Hosts: string[]
  Standbys: string[]
  StandbysReady: boolean
  PossibleLoss: string
  BackupAt?: string | undefined
}
export interface TakeoverShape {
  Project: string
  From: string
  To: string[]
  RemainingSeconds: number
  Late?: true
  Text: string
  Command: string
}
export interface RecoveryPromise {
  RecoverySeconds: number
  DataLossSeconds: number
}
export interface Answer {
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
  Unreachable: boolean
  Effects: LossEffect[]
}
export interface LossEffect extends Partial<RecoveryPromise> {
  Kind: 'service' | 'site' | 'proxy' | 'cluster'
  Subject: string
  Projects: string[]
  Outcome: 'stops' | 'uncertain' | 'fails-over' | 'continues'
  Text: string
  FromMirror?: true
  Advice?: string
}
export interface ServiceBackupShape extends Answer {
  Project: string
  Service: string
  At: string
}
export declare function projectOverview(overview: OverviewShape, project: string): OverviewShape
export declare const worstFirst: <Row extends Answer>(rows: readonly Row[]) => Row[]
export declare function sitesAnswer({ Sites, Uncertainty }: OverviewShape): Answer
export declare function lossAnswer({ Effects, Unreachable }: HostLossShape): Answer & {
  Reasons: string[]
}
export declare function recoveryPromise({ HostLosses }: OverviewShape): RecoveryPromise | undefined
export declare const approximateTime: (time: Millis) => string
export declare function possibleLossText(effects: readonly LossEffect[]): string
export declare function survivalAnswer(overview: OverviewShape): Answer
export declare function otherProjectCaveats({ HostLosses }: OverviewShape, project: string): string[]
export declare function survivalCaveats({ Uncertainty, OtherServices }: OverviewShape): string[]
export declare const hasManyProjects: ({ Projects }: OverviewShape) => boolean
export declare const withoutTakeovers: (loss: HostLossShape) => HostLossShape
export declare const shownLosses: ({ HostLosses, Takeovers }: OverviewShape) => HostLossShape[]
export declare const survivalAdvice: (overview: OverviewShape) => string[]
export declare function backupsAnswer({ Backups, Uncertainty }: OverviewShape): Answer & {
  At?: string | undefined
}
