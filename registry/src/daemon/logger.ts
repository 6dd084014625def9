/**
 * Formats the log as text (`    2026/11/25 09:03:30 [INFO] raft: …`, like Consul) or JSON, and passes its entries to
 * followers (`monitor`), each with its own level. Secrets are redacted for all of them.
 */
import { shownFields, shownText } from '../api/secrets.ts'
import type { LogEntry, LogFeed, LogSubscriber } from '../http/http-options.ts'
import type { Log, LogLevel } from '../io/io.ts'
import { fieldText, oneLine } from '../lib/one-line.ts'

const ranks: Record<LogLevel, number> = { trace: 0, debug: 1, info: 2, warn: 3, error: 4 }
/** How many recent entries are kept for later readers. */
const latestMax = 500
const labels: Record<LogLevel, string> = { trace: 'TRACE', debug: 'DEBUG', info: 'INFO', warn: 'WARN', error: 'ERR' }

interface LogOptions {
  level: LogLevel
  json: boolean
  /** The wall clock, in milliseconds since 1970. */
  wall: () => number
  write: (line: string, level: LogLevel) => void
}

export interface Logger extends LogFeed {
  log: Log
  /** Writes the lines buffered so far, and from now on each line at once. */
  startWriting(): void
  setLevel(level: LogLevel): void
  /** Tells all followers that the log ends. */
  end(): void
}

/** Buffers lines until `startWriting`, so that they follow the start-up text. */
export function logger({ level: first, json, wall, write }: LogOptions): Logger {
  let level = first
  let held: [string, LogLevel][] | undefined = []
  const followers = new Set<LogSubscriber>()
  const latest: LogEntry[] = []
  const put = (line: string, lineLevel: LogLevel) => {
    if (held === undefined) write(line, lineLevel)
    else held.push([line, lineLevel])
  }
  return {
    log: (lineLevel, area, text, facts = {}) => {
      const rank = ranks[lineLevel]
      if (rank < ranks[level] && followers.size === 0) return
      const [message, fields] = [shownText(text), shownFields(facts)]
      const when = new Date(wall())
      const entry = { level: lineLevel, area, message, fields, at: when.toISOString() }
      if (rank >= ranks[level]) {
        put((json ? jsonLine : textLine)(lineLevel, area, message, fields, when), lineLevel)
        latest.push({ ...entry, fields: copied(fields) })
        if (latest.length > latestMax) latest.shift()
      }
      for (const follower of followers) {
        if (rank >= ranks[follower.level]) follower.receive(entry)
      }
    },
    startWriting: () => {
      const lines = held ?? []
      held = undefined
      for (const [line, lineLevel] of lines) write(line, lineLevel)
    },
    setLevel: (changed) => {
      level = changed
    },
    subscribe: (follower) => {
      followers.add(follower)
      return () => {
        followers.delete(follower)
      }
    },
    latest: (count, from) => {
      const wanted = latest.filter((entry) => ranks[entry.level] >= ranks[from])
      return wanted.slice(Math.max(0, wanted.length - count))
    },
    end: () => {
      const all = [...followers]
      followers.clear()
      for (const follower of all) follower.ended()
    },
  }
}

/** Copies the fields without references, which would keep large objects alive. */
function copied(fields: Record<string, unknown>): Record<string, unknown> {
  const copies = Object.entries(fields).map(([key, value]) => [
    key,
    typeof value === 'object' ? JSON.stringify(value) : value,
  ])
  return Object.fromEntries(copies)
}

function textLine(level: LogLevel, area: string, message: string, fields: Record<string, unknown>, when: Date): string {
  const stamp = when.toISOString().slice(0, 19).replace('T', ' ').replaceAll('-', '/')
  const extra = Object.entries(fields).map(([key, value]) => ` ${key}=${fieldText(value)}`)
  return `    ${stamp} [${labels[level]}] ${area}: ${oneLine(`${message}${extra.join('')}`)}`
}

function jsonLine(level: LogLevel, area: string, message: string, fields: Record<string, unknown>, when: Date): string {
  return JSON.stringify({
    '@level': level,
    '@message': message,
    '@module': area,
    '@timestamp': when.toISOString(),
    ...fields,
  })
}
