/**
 * Options that need nothing but their row in `option-table.ts`: those with a `setting`. Their values are validated here, are
 * properties of the configuration, and reach the options of the agent, of HTTP and of DNS under that name.
 */
import { formatDuration } from '../formats/duration.ts'
import type { Millis } from '../model.ts'
import type { OptionReader } from './option-reader.ts'
import { type optionGroups, optionTable } from './option-table.ts'

type SettingRow = Extract<(typeof optionGroups)[number]['options'][number], { setting: string }>
type ValueOfKind = { boolean: boolean; text: string; number: number; duration: Millis; list: string[] }

export type TableSettings = { [Row in SettingRow as Row['setting']]: ValueOfKind[Row['kind']] }

const rows = optionTable.filter((row): row is typeof row & SettingRow => row.setting !== undefined)

export function validateTableSettings(reader: OptionReader): TableSettings {
  const { isTrue, text, list, duration, optionalCount } = reader
  const read = {
    boolean: isTrue,
    text,
    list,
    duration,
    number: (key: SettingRow['key'], least = Number.NEGATIVE_INFINITY) => optionalCount(key, least) ?? 0,
  }
  return Object.fromEntries(
    rows.map(({ setting, kind, key, least }) => [setting, read[kind](key, least)]),
  ) as TableSettings
}

/** Picks the settings out of the whole configuration. */
export function tableSettings(config: TableSettings): TableSettings {
  return Object.fromEntries(rows.map(({ setting }) => [setting, config[setting]])) as TableSettings
}

/** The settings that `DebugConfig` shows, by their names there. */
export function debugSettings(config: TableSettings): Record<string, unknown> {
  const shown = ({ setting, kind }: SettingRow) =>
    kind === 'duration' ? formatDuration(config[setting]) : config[setting]
  return Object.fromEntries(rows.flatMap((row) => (row.debug === undefined ? [] : [[row.debug, shown(row)]])))
}
