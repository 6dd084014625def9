/** Snapshots that a server makes by itself. */
import type { Millis } from '../../model.ts'
import type { AgentConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'
import type { ValidationContext } from './validation-context.ts'

/** Shortest interval between backups: each takes a copy of the whole state. */
const intervalMin: Millis = 60_000

export function validateBackup(
  { text, number, duration }: OptionReader,
  server: boolean,
  { errors, warnings }: Pick<ValidationContext, 'errors' | 'warnings'>,
): AgentConfig['backup'] {
  const every = duration('backup.interval')
  const keep = number('backup.keep')
  if (keep < 1) errors.push(`backup.keep cannot be ${keep}. Must be at least 1`)
  if (every === 0) return undefined
  if (every < intervalMin)
    errors.push(`backup.interval cannot be ${text('backup.interval')}. Must be at least 1m, or 0`)
  const dataDir = text('data_dir')
  const folder = text('backup.folder') || (dataDir === '' ? '' : `${dataDir.replace(/\/+$/, '')}/backups`)
  if (folder === '') errors.push('backup.interval: there is no data directory to store snapshots in; set backup.folder')
  if (!server) {
    warnings.push('backup.interval has no effect on a client agent: only servers have all the data for a snapshot')
    return undefined
  }
  return { every, keep, folder }
}
