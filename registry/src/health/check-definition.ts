/** The definition of a check, as it was registered. Times are milliseconds. */
import type { CheckKind } from '../api/check-types.ts'
import type { CheckId, CheckStatus, Millis, ServiceId } from '../model.ts'

export interface CheckDefinition {
  id: CheckId
  name: string
  notes: string
  /** The service of the check; '' for a check of the node. */
  serviceId: ServiceId
  /** The status before the first result. Consul's default is critical. */
  initialStatus: CheckStatus
  /** The registration itself says critical, so `successesBeforePassing` counts from the first result on. */
  isCriticalGiven?: true
  initialOutput: string
  /** The number of consecutive results that change the status; 0 and 1 both mean at once. */
  successesBeforePassing: number
  failuresBeforeCritical: number
  /** The number of failures, fewer than for critical, that make the check a warning; absent: no warning stage. */
  failuresBeforeWarning?: number
  /**
   * The service is deregistered after being critical for this long; 0: never. Consul checks every 30 s, and the minimum
   * is a minute.
   */
  deregisterServiceAfter: Millis
  how: CheckKind
}
