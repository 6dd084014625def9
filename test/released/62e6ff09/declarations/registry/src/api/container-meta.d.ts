import type { CheckId, CheckResult, ServiceId } from '../model.js'
export declare const namingSchemes: readonly ['image', 'both', 'project']
export type NamingScheme = (typeof namingSchemes)[number]
export declare const isNamingScheme: (value: unknown) => value is NamingScheme
export declare const containerMarks: {
  readonly container: 'registrator-container'
  readonly image: 'registrator-image'
  readonly application: 'registrator-application'
  readonly takenName: 'registrator-taken-name'
  readonly newName: 'registrator-new-name'
  readonly variables: 'registrator-variables'
  readonly sharedAlias: 'registrator-shared-alias'
}
export declare const markOf: (
  {
    meta,
  }: {
    meta: Readonly<Record<string, string>> | null
  },
  mark: keyof typeof containerMarks,
) => string | undefined
export declare const dockerCheckId: (service: ServiceId) => CheckId
export declare const dockerCheckHours = 87600
export declare const defaultCheckId: (service: ServiceId) => CheckId
export declare const notAnsweredYetOutput: string
export declare const drainingOutput: string
export declare const startingOutput: string
export declare const startedCause: string
export declare const unconfirmedOutput: string
export declare const containerNotices: {
  readonly crash: 'container-crash'
  readonly crashLoop: 'container-crash-loop'
  readonly refusal: 'container-refusal'
  readonly token: 'registrator-token'
}
type ContainerPhase = 'unanswered' | 'draining' | 'starting' | 'unconfirmed'
export declare const containerPhase: ({ output }: { output: string | undefined }) => ContainerPhase | undefined
export declare const isUnconfirmed: (check: Pick<CheckResult, 'status' | 'output'>) => boolean
export declare const isStarting: (check: Pick<CheckResult, 'status' | 'output'>) => boolean
