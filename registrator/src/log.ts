/** The registrator's log: one line per message, as text or JSON. */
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

/** Removes credentials and query from a URL: both may contain a password. */
export function withoutSecrets(address: string): string {
  const url = URL.parse(address)
  return url === null ? 'an invalid address' : `${url.protocol}//${url.host}${url.pathname === '/' ? '' : url.pathname}`
}

export function createLog({ minLevel, format, now, write }: LogOptions): Log {
  return (level, message, facts = {}) => {
    if (order.indexOf(level) < order.indexOf(minLevel)) return
    if (format === 'json') write(JSON.stringify({ time: now(), level, message, ...facts }))
    // Errors of an engine or a registry may have several lines.
    else write(`${now()} [${level.toUpperCase()}] ${message.replace(/\s*\n\s*/g, ' | ')}`)
  }
}
