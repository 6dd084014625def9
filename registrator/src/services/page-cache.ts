/**
 * Cache of the web pages that templates of `-tags` read with `httpGet`. Templates are evaluated synchronously: a missing page is
 * recorded, the container's registration waits, and the template is evaluated again when the page has arrived.
 */
import { bareUrl } from 'registry/secrets'
import type { PageOf } from './tags.ts'

/** @throws Error when the page cannot be fetched */
export type FetchPage = (url: string) => Promise<string>

export class PageCache {
  readonly #fetch: FetchPage
  readonly #onFailure: (url: string, error: Error) => void
  /** The pages by URL; '' for a page that could not be fetched. */
  readonly #pages = new Map<string, string>()
  readonly #failed = new Set<string>()
  readonly #inFlight = new Map<string, Promise<void>>()
  readonly #missing = new Set<string>()
  /** URLs that templates read since the last eviction. */
  readonly #requested = new Set<string>()

  /** @param onFailure gets the URL without parts that may be a password */
  constructor(fetchPage: FetchPage, onFailure: (url: string, error: Error) => void) {
    this.#fetch = fetchPage
    this.#onFailure = onFailure
  }

  readonly pageOf: PageOf = (url) => {
    this.#requested.add(url)
    const page = this.#pages.get(url)
    if (page === undefined) this.#missing.add(url)
    return page
  }

  /** Resolves when every missing page was fetched or has failed. @returns whether any was missing */
  async fetchMissing(): Promise<boolean> {
    for (const url of this.#missing) {
      if (!this.#inFlight.has(url)) this.#inFlight.set(url, this.#fetchOne(url))
    }
    this.#missing.clear()
    const underWay = [...this.#inFlight.values()]
    // Evict only when nothing is in flight: a waiting container has not requested yet the pages that this one leads to.
    if (underWay.length === 0) this.#evictUnrequested()
    await Promise.all(underWay)
    return underWay.length > 0
  }

  /** Fetches failed pages again. Other pages stay cached, so that a web server's outage removes no tags. */
  retry(): void {
    for (const url of this.#failed) this.#missing.add(url)
  }

  /** Removes the pages that only removed containers requested. */
  #evictUnrequested(): void {
    for (const url of this.#pages.keys()) {
      if (this.#requested.has(url)) continue
      this.#pages.delete(url)
      this.#failed.delete(url)
    }
    this.#requested.clear()
  }

  async #fetchOne(url: string): Promise<void> {
    try {
      this.#pages.set(url, await this.#fetch(url))
      this.#failed.delete(url)
    } catch (error) {
      this.#pages.set(url, '')
      this.#failed.add(url)
      const shown = bareUrl(url)
      this.#onFailure(shown, new Error((error as Error).message.replaceAll(url, shown), { cause: error }))
    }
    this.#inFlight.delete(url)
  }
}
