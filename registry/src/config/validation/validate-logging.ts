/** The level and the outputs of the log. */
import type { AgentConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'

export function validateLogging({ has, text, isTrue, number, duration }: OptionReader, errors: string[]) {
  const level = levels.get(text('log_level').toUpperCase())
  if (level === undefined) {
    errors.push(`Invalid log level: ${text('log_level')}. Valid log levels are: [TRACE DEBUG INFO WARN ERR ERROR]`)
  }
  const facility = text('syslog_facility').toUpperCase()
  if (!facilities.has(facility)) {
    errors.push(`syslog_facility: expected one of ${[...facilities.keys()].join(' ')}, received "${facility}"`)
  }
  const file = {
    path: text('log_file'),
    bytes: number('log_rotate_bytes'),
    every: duration('log_rotate_duration', 1),
    keep: number('log_rotate_max_files'),
  }
  return {
    logLevel: level ?? 'info',
    logJson: isTrue('log_json'),
    logFile: has('log_file') ? file : undefined,
    syslog: isTrue('enable_syslog') ? facility : undefined,
  }
}

const levels = new Map<string, AgentConfig['logLevel']>([
  ['TRACE', 'trace'],
  ['DEBUG', 'debug'],
  ['INFO', 'info'],
  ['WARN', 'warn'],
  ['ERR', 'error'],
  ['ERROR', 'error'],
])

/** The facility numbers of RFC 5424. */
export const facilities: ReadonlyMap<string, number> = new Map([
  ...['KERN', 'USER', 'MAIL', 'DAEMON', 'AUTH', 'SYSLOG', 'LPR', 'NEWS', 'UUCP', 'CRON', 'AUTHPRIV', 'FTP'].map(
    (name, number) => [name, number] as const,
  ),
  ...Array.from({ length: 8 }, (_, nth) => [`LOCAL${nth}`, 16 + nth] as const),
])
