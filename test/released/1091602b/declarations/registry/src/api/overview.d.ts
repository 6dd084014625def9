import type { ProjectStatus } from './project-shapes.js'
export interface OverviewShape {
  Uncertainty: string
  Sites: SiteShape[]
  HostLosses: HostLossShape[]
  OtherServices: number
  Backups: ServiceBackupShape[]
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
export interface LossEffect {
  Kind: 'service' | 'site' | 'proxy' | 'cluster'
  Subject: string
  Projects: string[]
  Outcome: 'stops' | 'uncertain' | 'fails-over' | 'continues'
  Text: string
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
export declare function survivalAnswer({ HostLosses, Uncertainty }: OverviewShape): Answer
export declare function otherProjectCaveats({ HostLosses }: OverviewShape, project: string): string[]
export declare function survivalCaveats({ Uncertainty, OtherServices }: OverviewShape): string[]
export declare const survivalAdvice: ({ HostLosses }: OverviewShape) => string[]
export declare function backupsAnswer({ Backups, Uncertainty }: OverviewShape): Answer & {
  At?: string | undefined
}
