/**
 * The one connection of a browser to the agent. Runs in a worker that all tabs share, or in the page where the browser has no such
 * workers. The address of the stream names what each tab shows, so it is opened anew when that changes.
 */
import { formAnswer, type PageUpdate, type Subscription } from '../live/page-update.ts'

export type LiveMessage =
  | { type: 'page'; update: PageUpdate }
  /** @param wall the agent's wall clock */
  | { type: 'alive'; wall: number }
  | { type: 'lost' }

interface Subscriber {
  subscription: Subscription
  notify(message: LiveMessage): void
  /** How often in a row the tab missed its keep-alive message. */
  misses: number
}

/** Timeout for the agent's `alive` event, which comes every second. */
const silenceMax = 1_900
const retryInterval = 1_000
/** Delay before the stream is opened, so that tabs that open or change together share it. */
const openDelay = 30
/** Interval of the tabs' keep-alive messages, which a crashed tab no longer sends. */
export const keepInterval = 20_000
const missesMax = 3

export class LiveSource {
  readonly #url: string
  readonly #subscribers = new Map<object, Subscriber>()
  #stream: EventSource | undefined
  #opening: ReturnType<typeof setTimeout> | undefined
  #silence: ReturnType<typeof setTimeout> | undefined

  /** @param root the page's root, absolute */
  constructor(root: string) {
    this.#url = new URL('live', root).href
    // Counted, not measured: while the machine slept, no tab could say anything.
    setInterval(() => this.#forgetCrashed(), keepInterval)
  }

  subscribe(subscriber: object, subscription: Subscription, notify: (message: LiveMessage) => void): void {
    // The user may have signed in or out on the way to this page, while the stream has the old sign-in.
    this.#close()
    this.#subscribers.set(subscriber, { subscription, notify, misses: 0 })
    this.#openSoon(openDelay)
  }

  /** Keep-alive: the tab still shows its page. */
  keep(subscriber: object): void {
    const known = this.#subscribers.get(subscriber)
    if (known !== undefined) known.misses = 0
  }

  unsubscribe(subscriber: object): void {
    if (this.#subscribers.delete(subscriber)) this.#openSoon(openDelay)
  }

  #forgetCrashed(): void {
    for (const [key, subscriber] of this.#subscribers) if (++subscriber.misses > missesMax) this.unsubscribe(key)
  }

  #openSoon(delay: number): void {
    clearTimeout(this.#opening)
    this.#opening = setTimeout(() => this.#open(), delay)
  }

  #open(): void {
    this.#close()
    if (this.#subscribers.size === 0) return
    const pages = [...this.#subscribers.values()]
      .filter(({ subscription }) => subscription.version !== formAnswer)
      .map(({ subscription }) => `${subscription.version} ${subscription.address}`)
    const query = new URLSearchParams([...new Set(pages)].map((page) => ['page', page]))
    const stream = new EventSource(`${this.#url}?${query}`)
    this.#stream = stream
    this.#expectUpdate()
    stream.addEventListener('alive', ({ data }) => {
      this.#expectUpdate()
      this.#notify({ type: 'alive', wall: Number(data) })
    })
    stream.addEventListener('page', ({ data }) => this.#update(JSON.parse(data) as PageUpdate))
    stream.addEventListener('error', () => this.#lose())
  }

  #update(update: PageUpdate): void {
    for (const { subscription, notify } of this.#subscribers.values()) {
      if (subscription.address !== update.address || subscription.version !== update.from) continue
      subscription.version = update.version
      notify({ type: 'page', update })
    }
  }

  #expectUpdate(): void {
    clearTimeout(this.#silence)
    this.#silence = setTimeout(() => this.#lose(), silenceMax)
  }

  #lose(): void {
    this.#close()
    this.#notify({ type: 'lost' })
    this.#openSoon(retryInterval)
  }

  #notify(message: LiveMessage): void {
    for (const { notify } of this.#subscribers.values()) notify(message)
  }

  #close(): void {
    clearTimeout(this.#silence)
    this.#stream?.close()
    this.#stream = undefined
  }
}
