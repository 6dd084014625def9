/**
 * `GET /v1/agent/monitor`: streams the agent's log, at any level, for as long as the client is connected. A client that
 * reads too slowly loses lines and is told how many: the agent does not wait for it, and buffers no more than a
 * `LineBuffer` holds. With `?tail=N`, which Consul does not have, the last lines come first; with `?follow=false` nothing else does.
 */

import { BadRequest } from '../../../errors.ts'
import { typedTruth } from '../../../formats/typed-values.ts'
import type { LogLevel } from '../../../io/io.ts'
import { fieldText, oneLine } from '../../../lib/one-line.ts'
import type { EndpointCall, Endpoints } from '../../endpoint.ts'
import type { LogEntry } from '../../http-options.ts'
import { permissionsOnAgent } from '../../permissions.ts'
import type { HttpResponse } from '../../response.ts'
import { empty } from '../../response.ts'

/** Consul's names of log levels; case does not matter. */
const levels: Readonly<Record<string, LogLevel>> = {
  trace: 'trace',
  debug: 'debug',
  info: 'info',
  warn: 'warn',
  err: 'error',
  error: 'error',
}

export const monitorEndpoints: Endpoints = {
  'GET /v1/agent/monitor': {
    summary: "Streams the agent's log. `?loglevel=` sets the minimum level. `?logjson` selects JSON output.",
    permission: permissionsOnAgent('agent', 'read'),
    datacenter: 'agent',
    answer: monitor,
  },
}

function monitor({ query, request: { client }, services: { logs, log } }: EndpointCall): HttpResponse {
  if (logs === undefined) return empty(404)
  const name = query.get('loglevel') || 'info'
  const level = Object.hasOwn(levels, name.toLowerCase()) ? levels[name.toLowerCase()] : undefined
  if (level === undefined) throw new BadRequest(`Unknown log level: ${name}`)
  const tail = query.get('tail') || '0'
  if (!/^\d{1,9}$/.test(tail)) throw new BadRequest(`tail: expected a number of lines, received "${tail}"`)
  // As in Consul, the parameter counts whatever its value is.
  const format = query.has('logjson') ? jsonLine : textLine
  const buffer = new LineBuffer(format)
  for (const entry of logs.latest(Number(tail), level)) buffer.push(entry)
  if (typedTruth(query.get('follow') ?? '').value === false) buffer.end()
  let unfollow = () => {}
  let isOver = false
  const over = () => {
    if (isOver) return
    isOver = true
    unfollow()
    buffer.end()
    const { dropped } = buffer
    if (dropped > 0) log('warn', 'agent', droppedMessage, { dropped_count: dropped })
  }
  const stream = new ReadableStream<Uint8Array>(
    {
      start: (controller) => {
        unfollow = logs.subscribe({
          level,
          receive: (entry) => buffer.push(entry),
          ended: () => buffer.end(),
        })
        buffer.onEnd = () => controller.close()
        // The stream ends only when the client disconnects.
        if (client.signal.aborted) over()
        else client.signal.addEventListener('abort', over, { once: true })
      },
      pull: async (controller) => {
        const lines = await buffer.take()
        if (lines !== undefined) controller.enqueue(lines)
      },
      cancel: () => {
        buffer.onEnd = () => {}
        over()
      },
    },
    // Without a queue in the stream, lines wait in the `LineBuffer`, where they are counted.
    { highWaterMark: 0 },
  )
  return { status: 200, headers: {}, body: '', stream }
}

const droppedMessage = 'Dropped logs during monitor request'
/** Limits of the buffer: Consul's for lines, and one for bytes, because a line may be long. */
const linesMax = 512
const bytesMax = 256 * 1024

/**
 * Log lines that wait for the client. Lines that do not fit are dropped; a notice with their number follows those
 * before them.
 */
export class LineBuffer {
  readonly #format: (entry: LogEntry) => string
  #lines: Uint8Array[] = []
  #bytes = 0
  /** Lines dropped since the last notice, and when the last of them was logged. */
  #unreported = 0
  #lastDroppedAt = ''
  #ended = false
  #waiting: (() => void) | undefined
  /** The number of all dropped lines. */
  dropped = 0
  /** Called when the buffer has ended and is empty. */
  onEnd = () => {}

  constructor(format: (entry: LogEntry) => string) {
    this.#format = format
  }

  push(entry: LogEntry): void {
    if (this.#ended) return
    const lines = [...this.#dropNotice(), this.#encoded(entry)]
    const bytes = lines.reduce((sum, { length }) => sum + length, 0)
    if (this.#lines.length + lines.length > linesMax || this.#bytes + bytes > bytesMax) {
      this.dropped++
      this.#unreported++
      this.#lastDroppedAt = entry.at
    } else this.#append(lines)
    this.#wake()
  }

  end(): void {
    this.#ended = true
    this.#wake()
  }

  /** Waits for lines and returns all of them. Undefined once the buffer has ended and `onEnd` was called. */
  async take(): Promise<Uint8Array | undefined> {
    while (this.#lines.length === 0 && this.#unreported === 0 && !this.#ended) {
      await new Promise<void>((resolve) => {
        this.#waiting = resolve
      })
    }
    this.#append(this.#dropNotice())
    if (this.#lines.length === 0) {
      this.onEnd()
      return undefined
    }
    const taken = Buffer.concat(this.#lines, this.#bytes)
    this.#lines = []
    this.#bytes = 0
    return taken
  }

  #encoded(entry: LogEntry): Uint8Array {
    return encoder.encode(`${this.#format(entry)}\n`)
  }

  /** The notice about dropped lines, if there are any. */
  #dropNotice(): Uint8Array[] {
    if (this.#unreported === 0) return []
    const fields = { dropped_count: this.#unreported }
    return [this.#encoded({ level: 'warn', area: 'agent', message: droppedMessage, fields, at: this.#lastDroppedAt })]
  }

  #append(lines: Uint8Array[]): void {
    this.#unreported = 0
    this.#lines.push(...lines)
    for (const { length } of lines) this.#bytes += length
  }

  #wake(): void {
    const waiting = this.#waiting
    this.#waiting = undefined
    waiting?.()
  }
}

const encoder = new TextEncoder()
const labels: Record<LogLevel, string> = {
  trace: '[TRACE]',
  debug: '[DEBUG]',
  info: '[INFO] ',
  warn: '[WARN] ',
  error: '[ERROR]',
}

/** The format of Consul 1.8: `2026-11-22T10:05:46.907Z [INFO]  agent: Synced service: service=web`. */
function textLine({ level, area, message, fields, at }: LogEntry): string {
  const extra = Object.entries(fields).map(([key, value]) => ` ${key}=${fieldText(value)}`)
  const text = extra.length === 0 ? message : `${message}:${extra.join('')}`
  return `${at} ${labels[level]} ${area}: ${oneLine(text)}`
}

/** Consul's JSON format: sorted keys, and times in microseconds. */
function jsonLine({ level, area, message, fields, at }: LogEntry): string {
  const plain = Object.entries(fields).map(
    ([key, value]) => [key, value instanceof Error ? value.message : value] as const,
  )
  return JSON.stringify({
    '@level': level,
    '@message': message,
    '@module': area,
    '@timestamp': at.replace('Z', '000Z'),
    ...Object.fromEntries(plain.sort(([one], [other]) => (one < other ? -1 : 1))),
  })
}
