/** `<rollcall-logs>` follows a log while the element is in a visible tab. Browsers open only six connections to a server. */
import { logStreamMeta } from '../../../api/plugin/container-logs.ts'
import { LogPanel } from './log-panel.ts'

/** Without the plugin, the element keeps the agent's text. */
export function defineLogElement(): void {
  if (document.querySelector(`meta[name=${logStreamMeta}]`)) customElements.define('rollcall-logs', LogElement)
}

class LogElement extends HTMLElement {
  #panel: LogPanel | undefined
  readonly #update = (): void => {
    if (this.isConnected && document.visibilityState === 'visible') this.#panel?.resume()
    else this.#panel?.suspend()
  }

  connectedCallback(): void {
    this.#panel ??= new LogPanel(this)
    document.addEventListener('visibilitychange', this.#update)
    this.#update()
  }

  disconnectedCallback(): void {
    document.removeEventListener('visibilitychange', this.#update)
    this.#panel?.suspend()
  }
}
