/** The combined status of several checks, for an instance or a node. */
import { type CheckId, type CheckStatus, type Instance, nodeMaintenanceId, serviceMaintenancePrefix } from '../model.ts'

/**
 * The worst status; `passing` without checks. The catalog accepts any text as a status. An unknown one counts as a
 * warning, so that, as in Consul, DNS returns such an instance and `?passing` leaves it out.
 */
export function worstStatus(checks: Iterable<{ readonly status: string }>): CheckStatus {
  let worst: CheckStatus = 'passing'
  for (const { status } of checks) {
    if (status === 'critical') return 'critical'
    if (status !== 'passing') worst = 'warning'
  }
  return worst
}

/** Whether DNS may return the instance: no critical check, of its node either; with `onlyPassing` no warning. */
export function isHealthy({ checks }: Pick<Instance, 'checks'>, onlyPassing: boolean): boolean {
  return checks.every(({ status }) => status !== 'critical' && (!onlyPassing || status === 'passing'))
}

export function isMaintenance(id: CheckId): boolean {
  return id === nodeMaintenanceId || id.startsWith(serviceMaintenancePrefix)
}
