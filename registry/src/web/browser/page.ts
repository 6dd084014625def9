/** The script of every page. Pages can be read, and their forms sent, without it. */
import { ConnectionNotice } from './connection-notice.ts'
import { listenForCopies } from './copy.ts'
import { listenForFilters } from './filters.ts'
import { LiveConnection } from './live-connection.ts'
import { hasBegunForm, LiveDocument } from './live-document.ts'
import type { LiveMessage } from './live-source.ts'
import { defineLogElement } from './logs/log-element.ts'
import { listenForShortcuts } from './shortcuts.ts'
import { listenForSnapshots } from './snapshot-download.ts'
import { sendTimeZone, writeTimes } from './times.ts'

const stateInterval = 1_000
/** Least time between reloads: behind one name there may be agents of two builds. */
const reloadPause = 60_000

const buildOf = (root: ParentNode) => root.querySelector<HTMLElement>('#live')?.dataset.build

class LivePage {
  readonly #build = buildOf(document)
  readonly #notice = new ConnectionNotice()
  readonly #document = new LiveDocument(() => this.#writeState())
  readonly #connection: LiveConnection
  #version = document.documentElement.dataset.version ?? ''
  /** How far the agent's clock is ahead of this browser's. */
  #clockOffset = 0

  constructor(workerUrl: string) {
    this.#connection = new LiveConnection(workerUrl, (message) => this.#receive(message))
    addEventListener('visibilitychange', () => this.#follow())
    addEventListener('pagehide', () => this.#connection.unsubscribe())
    addEventListener('pageshow', ({ persisted }) => persisted && this.#follow())
    setInterval(() => this.#writeState(), stateInterval)
    this.#writeState()
    this.#follow()
  }

  /** Shows a page that was asked for here. */
  show(next: Document): void {
    this.#version = next.documentElement.dataset.version ?? ''
    this.#document.replace(next.title, next.body, true)
    this.#follow()
  }

  #receive(message: LiveMessage): void {
    switch (message.type) {
      case 'lost':
        this.#notice.lose()
        return
      case 'alive':
        this.#clockOffset = message.wall - Date.now()
        this.#notice.restore()
        return
      case 'page':
        // The update is for a page that the user has left since.
        if (message.update.from !== this.#version) return
        this.#version = this.#document.update(message.update) ? message.update.version : ''
        // Without a version the whole page comes.
        if (this.#version === '') this.#follow()
        // The agent was upgraded, and its pages may need other scripts.
        else if (buildOf(document) !== this.#build && performance.now() > reloadPause && !hasBegunForm()) {
          location.reload()
        }
    }
  }

  #follow(): void {
    const address = location.href.slice(document.baseURI.length).replace(/#.*$/, '')
    if (document.visibilityState === 'visible') this.#connection.subscribe({ address, version: this.#version })
    else this.#connection.unsubscribe()
  }

  #writeState(): void {
    writeTimes(this.#clockOffset)
    this.#notice.write()
  }
}

const script = document.querySelector<HTMLScriptElement>('script[data-worker]')
const page = new LivePage(new URL(script?.dataset.worker ?? '', document.baseURI).href)
listenForFilters((next) => page.show(next))
listenForCopies()
listenForSnapshots()
sendTimeZone()
listenForShortcuts()
defineLogElement()
