/** Sends the log to syslog through `logger` of util-linux: Node cannot write to `/dev/log`. */
import { spawn } from 'node:child_process'
import { facilities } from '../config/validation/validate-logging.ts'
import type { LogLevel } from '../io/io.ts'

const severities: Record<LogLevel, number> = { trace: 7, debug: 7, info: 6, warn: 4, error: 3 }

export interface Syslog {
  write(line: string, level: LogLevel): void
  close(): void
}

/** @param ended called once, with the reason, when lines no longer reach syslog */
export function openSyslog(facility: string, tag: string, ended: (reason: string) => void): Syslog {
  const child = spawn('logger', ['--tag', tag, '--prio-prefix'], { stdio: ['pipe', 'ignore', 'pipe'] })
  let said = ''
  let closed = false
  const over = (reason: string) => {
    if (!closed) ended(reason)
    closed = true
  }
  child.stderr.on('data', (bytes: Buffer) => {
    said = bytes.toString().trim()
  })
  child.stdin.on('error', () => {})
  child.once('error', (error) => over(`cannot start "logger" (from util-linux): ${error.message}`))
  child.once('close', (code) => over(`"logger" exited with status ${code}: ${said}`))
  const number = facilities.get(facility)!
  return {
    write: (line, level) => {
      if (!closed) child.stdin.write(`<${8 * number + severities[level]}>${line.trimStart()}\n`)
    },
    close: () => {
      closed = true
      child.stdin.end()
    },
  }
}
