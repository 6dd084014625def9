/** How a tab gets its live updates: through the worker that all tabs share, or by a stream of its own. */
import type { Subscription } from '../live/page-update.ts'
import { keepInterval, type LiveMessage, LiveSource } from './live-source.ts'

export type TabMessage = Subscription | 'keep' | 'leave'

export class LiveConnection {
  readonly #send: (message: TabMessage) => void

  constructor(workerUrl: string, receive: (message: LiveMessage) => void) {
    // Some mobile browsers have no shared workers. There, only one tab is visible at a time.
    if ('SharedWorker' in globalThis) {
      const { port } = new SharedWorker(workerUrl, { type: 'module', name: 'rollcall' })
      port.onmessage = ({ data }: MessageEvent<LiveMessage>) => receive(data)
      this.#send = (message) => port.postMessage(message)
    } else {
      const source = new LiveSource(document.baseURI)
      this.#send = (message) => {
        if (message === 'leave') source.unsubscribe(this)
        else if (message === 'keep') source.keep(this)
        else source.subscribe(this, message, receive)
      }
    }
    setInterval(() => this.#send('keep'), keepInterval)
  }

  subscribe(subscription: Subscription): void {
    this.#send(subscription)
  }

  /** Stops the updates while the tab is not viewed. */
  unsubscribe(): void {
    this.#send('leave')
  }
}
