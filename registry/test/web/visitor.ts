/** A user with a browser, and a record of everything that pages do there unasked. */
import type { Browser, BrowserContext, BrowserContextOptions, Page } from 'playwright-core'
import type { Host } from '../processes/cluster.ts'

/** The timeout, as for every other state that a test waits for: the machine may be busy. */
const waitMax = 90_000

export const urlOf = (host: Host, address: string) => `http://${host.address}:8500/ui/${address}`

/** Resolves when the page receives live updates. */
export async function connected(page: Page): Promise<void> {
  await page.locator('body:has(#lost[hidden]) #connection:not(:empty)').waitFor()
}

export class Visitor {
  readonly context: BrowserContext
  /** Errors in the console, requests to others than the agent, dialogs: each with the address at which it came. */
  readonly complaints: string[] = []

  constructor(context: BrowserContext) {
    this.context = context
    context.setDefaultTimeout(waitMax)
    context.on('page', (page) => this.#listen(page))
    context.on('request', (request) => {
      const { protocol, host } = new URL(request.url())
      if (protocol === 'data:' || host === new URL(request.frame().page().url()).host) return
      if (!request.isNavigationRequest()) this.complaints.push(`${request.frame().url()} asks for ${request.url()}`)
    })
  }

  static async arrive(browser: Browser, options: BrowserContextOptions = {}): Promise<Visitor> {
    return new Visitor(await browser.newContext(options))
  }

  #listen(page: Page): void {
    const complain = (text: string) => this.complaints.push(`${page.url()}: ${text}`)
    page.on('pageerror', ({ message }) => complain(message))
    page.on('dialog', (dialog) => {
      complain(`a dialog: ${dialog.message()}`)
      void dialog.dismiss()
    })
    page.on('console', (message) => {
      // Chromium notes it for each page whose status says that there is no such thing, or that it takes a token.
      if (message.location().url === page.url() && /status of 40[34]/.test(message.text())) return
      if (['error', 'warning'].includes(message.type())) complain(message.text())
    })
  }

  async open(host: Host, address: string): Promise<Page> {
    const page = await this.context.newPage()
    await page.goto(urlOf(host, address))
    return page
  }

  async leave(): Promise<void> {
    await this.context.close()
  }
}
