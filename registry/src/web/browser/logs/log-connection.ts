/** Reads the plugin's log stream into a buffer. After an interruption, each container continues after its last line. */
import { type LogMessage, logStreamPath } from '../../../api/plugin/container-logs.ts'
import { LogBuffer } from './log-buffer.ts'

type LogQuery = Record<'project' | 'service' | 'tail', string>

const retryDelay = 3000
/** Keeps the URL within the server's limit of 16 KB. */
const positionsMax = 300
const lostWarning = 'The connection to "docker rollcall ui" was lost. If the command has ended, run it again.'

export class LogConnection {
  readonly buffer = new LogBuffer()
  /** By subject. */
  readonly warnings = new Map<string, string>()
  /** By container ID. The container that wrote last is last. */
  readonly #lastTimes = new Map<string, string>()
  readonly #query: LogQuery
  readonly #onChange: () => void
  #request: AbortController | undefined

  constructor(query: LogQuery, onChange: () => void) {
    this.#query = query
    this.#onChange = onChange
  }

  async open(): Promise<void> {
    this.close()
    this.#request = new AbortController()
    const { signal } = this.#request
    while (!signal.aborted) {
      const reason = await this.#read(signal).catch(() => lostWarning)
      if (signal.aborted) return
      this.warnings.clear()
      this.#receive({ type: 'warning', subject: '', text: reason })
      await new Promise((resolve) => setTimeout(resolve, retryDelay))
    }
  }

  close(): void {
    this.#request?.abort()
  }

  /** @returns why the stream has ended */
  async #read(signal: AbortSignal): Promise<string> {
    const query = new URLSearchParams(this.#query)
    for (const [id, time] of [...this.#lastTimes].slice(-positionsMax)) query.append('after', `${id}@${time}`)
    const response = await fetch(`${logStreamPath}?${query}`, { signal, cache: 'no-store' })
    if (!response.ok || response.body === null) return (await response.text()) || lostWarning
    this.warnings.clear()
    this.#onChange()
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader()
    for (let unfinished = ''; ;) {
      const { done, value } = await reader.read()
      if (done || signal.aborted) return lostWarning
      const messages = (unfinished + value).split('\n')
      unfinished = messages.pop() ?? ''
      for (const message of messages) this.#receive(JSON.parse(message))
    }
  }

  /** Ignores the message types of newer plugins. */
  #receive(message: LogMessage): void {
    if (message.type === 'lines') {
      const { source, entries } = message
      let lastTime = this.#lastTimes.get(source.id) ?? ''
      for (const [time] of entries) if (time > lastTime) lastTime = time
      this.#lastTimes.delete(source.id)
      this.#lastTimes.set(source.id, lastTime)
      this.buffer.add(source, entries)
    } else if (message.type === 'warning') {
      if (message.text === '') this.warnings.delete(message.subject)
      else this.warnings.set(message.subject, message.text)
    }
    this.#onChange()
  }
}
