export declare const plannedWorkKey = 'rollcall/deploy/failover/_planned-work'
export declare const plannedWorkId = 'planned-work'
export interface PlannedWork {
  hosts: string[]
  currentHost: string
  projects: string[]
}
export declare const plannedWorkText: (work: PlannedWork) => string
export declare function parsePlannedWork(text: string, session: string | undefined): PlannedWork | undefined
