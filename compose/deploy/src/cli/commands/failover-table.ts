/** The standbys in the output of `plan`. */
import type { UnitChoice } from '../../operations/failover/standby-choices.ts'
import { table } from './tables.ts'

const failoverModeOf = ({ isExclusive }: UnitChoice): string => (isExclusive ? 'exclusive' : 'true')

/** For the JSON format. */
export const plannedFailover = (choice: UnitChoice | undefined): object | null =>
  choice ? { mode: failoverModeOf(choice), standby: choice.standby || null } : null

export function failoverTables(choices: readonly UnitChoice[]): string[] {
  const rows = choices.map((choice) => [choice.members.join(', '), failoverModeOf(choice), choice.standby || 'none'])
  return rows.length === 0 ? [] : [table([['SERVICE', 'FAILOVER', 'STANDBY'], ...rows.sort()])]
}
