/**
 * The stream that keeps pages up to date: server-sent events, one stream for all pages that a browser shows. A browser names each
 * page with the version that it has, so nothing is kept here between streams; for other pages it opens another stream.
 *
 * Events: `page` when a page changed, and `alive` every second, by whose absence the browser notices that this agent, or the way to
 * it, is gone.
 */
import { isDeepStrictEqual } from 'node:util'
import { crc32 } from 'node:zlib'
import type { AgentApi } from '../../agent/agent-api.ts'
import { Stopped } from '../../errors.ts'
import type { Clock } from '../../io/io.ts'
import type { Millis } from '../../model.ts'
import type { Topic } from '../../store/view.ts'
import type { PageClient, PageRenderer } from '../page-renderer.ts'
import { pageDifference, type Rows, rowsOf } from './page-difference.ts'
import type { PageUpdate, Subscription } from './page-update.ts'

interface LiveEvent {
  event: 'page' | 'alive'
  data: string
}

const aliveInterval: Millis = 1_000
/** Least time between renderings of a page: changes come in bursts. */
const renderInterval: Millis = 200
/** Incomplete renderings in a row, one a second, before a page is sent without another agent's answer. */
const incompletePagesMax = 5
/** Limit of pages per stream; more than a browser shows at once. */
export const subscriptionsMax = 32

export const versionOf = (body: string) => crc32(body).toString(36)

/** One page of a stream. */
class PageFeed {
  readonly #subscription: Subscription
  readonly #api: AgentApi
  readonly #client: PageClient
  #version: string
  #rows: Rows | undefined
  #topics: readonly Topic[] = []
  #outdatedAt = Number.POSITIVE_INFINITY
  #isChanged = true
  #incompletePages = 0
  #unwatch: (() => void)[] | undefined

  constructor(subscription: Subscription, api: AgentApi, client: PageClient) {
    this.#subscription = subscription
    this.#api = api
    this.#client = client
    this.#version = subscription.version
  }

  get isChanged(): boolean {
    return this.#isChanged
  }

  /** When the page changes even if none of its topics does; wall clock. */
  get outdatedAt(): number {
    return this.#outdatedAt
  }

  get topics(): readonly Topic[] {
    return this.#topics
  }

  /** The page is rendered again with the next update. */
  invalidate(): void {
    this.#isChanged = true
  }

  /** The next update; undefined if the browser has the current page. */
  async update(renderer: PageRenderer): Promise<PageUpdate | undefined> {
    if (!this.#isChanged) return undefined
    this.#isChanged = false
    const { view } = this.#api
    const { index } = view
    const { address } = this.#subscription
    const page = await renderer.render(address, this.#client)
    // Files and redirects are never on display.
    if (!('body' in page)) return undefined
    this.#outdatedAt = page.polled ? 0 : (page.outdatedAt ?? Number.POSITIVE_INFINITY)
    // The rights of the browser's token decide what is on the page.
    this.#topics = [...page.topics, { kind: 'acl' }]
    // A change while the page was rendered for the first time may be missing in it; later ones are watched for.
    if (this.#unwatch === undefined && view.index !== index) this.invalidate()
    this.close()
    this.#unwatch = this.#topics.map((topic) => view.watch(topic, () => this.invalidate()))
    this.#incompletePages = page.isIncomplete ? this.#incompletePages + 1 : 0
    const isInGracePeriod = this.#incompletePages > 0 && this.#incompletePages <= incompletePagesMax
    // Without a version, the browser shows nothing that could stay.
    if (isInGracePeriod && this.#version !== '') return undefined
    const body = String(page.body)
    const version = versionOf(body)
    const rows = this.#rows
    this.#rows = rowsOf(body)
    if (version === this.#version) return undefined
    const from = this.#version
    this.#version = version
    return { address, title: page.title, from, version, body: rows === undefined ? body : pageDifference(rows, body) }
  }

  close(): void {
    for (const unwatch of this.#unwatch ?? []) unwatch()
  }
}

interface LiveOptions {
  api: AgentApi
  renderer: PageRenderer
  client: PageClient
  clock: Clock
  isStopping: () => boolean
}

/** Ends when `signal` aborts or the agent stops. */
export async function* liveEvents(
  subscriptions: readonly Subscription[],
  { api, renderer, client, clock, isStopping }: LiveOptions,
  signal: AbortSignal,
): AsyncGenerator<LiveEvent> {
  const feeds = subscriptions.map((subscription) => new PageFeed(subscription, api, client))
  let aliveAt: Millis = Number.NEGATIVE_INFINITY
  let frame = renderer.frameStateFor(client)
  try {
    // Waits of an agent that stops end at once.
    while (!signal.aborted && !isStopping()) {
      if (clock.now() - aliveAt >= aliveInterval) {
        aliveAt = clock.now()
        yield { event: 'alive', data: String(clock.wall()) }
        const present = renderer.frameStateFor(client)
        const isFrameChanged = !isDeepStrictEqual(frame, present)
        frame = present
        for (const feed of feeds) if (isFrameChanged || feed.outdatedAt <= clock.wall()) feed.invalidate()
      }
      for (const feed of feeds) {
        const update = await feed.update(renderer)
        if (update !== undefined) yield { event: 'page', data: JSON.stringify(update) }
      }
      const renderedAt = clock.now()
      if (!feeds.some(({ isChanged }) => isChanged)) {
        const topics = feeds.flatMap((feed) => feed.topics)
        await api.waitForChange(topics, aliveAt + aliveInterval - renderedAt, signal)
      }
      const pause = renderedAt + renderInterval - clock.now()
      if (pause > 0) await api.waitForChange([], pause, signal)
    }
  } catch (error) {
    if (!(error instanceof Stopped)) throw error
  } finally {
    for (const feed of feeds) feed.close()
  }
}
