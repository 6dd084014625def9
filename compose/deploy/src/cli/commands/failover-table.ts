/** The standbys in the output of `plan`. */
import type { ServiceChoice } from '../../operations/failover/standby-choices.ts'
import { table } from './tables.ts'

const failoverModeOf = ({ policy }: ServiceChoice): string => (policy.isExclusive ? 'exclusive' : 'true')

/** For the JSON format. */
export const plannedFailover = (choice: ServiceChoice | undefined): object | null =>
  choice ? { mode: failoverModeOf(choice), standby: choice.standby || null } : null

export function failoverTables(choices: ReadonlyMap<string, ServiceChoice>): string[] {
  const rows = [...choices].map(([name, choice]) => [name, failoverModeOf(choice), choice.standby || 'none'])
  return rows.length === 0 ? [] : [table([['SERVICE', 'FAILOVER', 'STANDBY'], ...rows.sort()])]
}
