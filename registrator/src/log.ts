/** The registrator's log: one line per message, as text or JSON, without secrets. */
import { oneLine } from 'registry/one-line'
import { shownFields, shownText } from 'registry/secrets'

export type LogLevel = 'debug' | 'info' | 'warn' | 'error'
export const levels: readonly [LogLevel, ...LogLevel[]] = ['info', 'debug', 'warn', 'error']
const order: readonly LogLevel[] = ['debug', 'info', 'warn', 'error']

/** @param facts the message's data as fields of the JSON log */
export type Log = (level: LogLevel, message: string, facts?: Readonly<Record<string, unknown>>) => void

export interface LogOptions {
  minLevel: LogLevel
  format: 'text' | 'json'
  /** Date and time in ISO 8601. */
  now: () => string
  write: (line: string) => void
}

export function createLog({ minLevel, format, now, write }: LogOptions): Log {
  return (level, message, facts = {}) => {
    if (order.indexOf(level) < order.indexOf(minLevel)) return
    if (format === 'json') write(JSON.stringify({ time: now(), level, ...shownFields({ message, ...facts }) }))
    else write(`${now()} [${level.toUpperCase()}] ${oneLine(shownText(message))}`)
  }
}
