/** The modes of `x-rollcall.data` in the output of `plan`. */
import type { DataMode } from 'rollcall-core/model/data-modes'
import { union } from 'rollcall-core/model/lists'
import type { ModeChange } from '../../operations/projects/mode-changes.ts'
import { table } from './tables.ts'

/** Null stands for ordinary data. */
interface PlannedData {
  /** The name of a volume in the Compose file, or a path. */
  source: string
  /** After `up`. */
  mode: DataMode | null
  /** Before `up`. */
  currentMode: DataMode | null
  services: string[]
}

export const plannedData = (changes: readonly ModeChange[]): PlannedData[] =>
  changes.map(({ mount, next, recorded }) => ({
    source: mount.name,
    mode: next ?? null,
    currentMode: recorded ?? null,
    services: union(mount.uses.map(({ service }) => service)).sort(),
  }))

export function dataTables(data: readonly PlannedData[]): string[] {
  const rows = data.map(({ source, mode, currentMode, services }) => [
    source,
    mode === currentMode ? (mode ?? 'ordinary') : `${currentMode ?? 'ordinary'} -> ${mode ?? 'ordinary'}`,
    services.join(', '),
  ])
  return rows.length === 0 ? [] : [table([['DATA', 'MODE', 'SERVICES'], ...rows.sort()])]
}
