import type { Millis, ServiceName } from '../model.js'
export interface Notice {
  kind: string
  subject: string
  service: ServiceName
  reason: string
  since: Millis
  facts: Readonly<Record<string, string>>
}
export declare const missingKeysKind = 'missing-login-keys'
export declare const publicApiKind = 'public-api'
export declare const publicDatabaseKind = 'public-database'
export declare const noticesMax = 50
export declare const noticeFactsMax = 10
export declare const noticeTextMax = 400
export declare const noticeLease: Millis
export declare function boundedNotices(notices: readonly Notice[]): Notice[]
