/** Shown instead of services on a newly installed agent that has not reached a cluster. */
import { html } from '../../html.ts'
import type { Page } from '../../page.ts'

export const unknownServices: Page = {
  title: 'Services',
  content: html`<h1>The services are not known yet</h1><p class="sub">This agent has not heard from a leader. <a href="cluster">See the servers</a></p>`,
  topics: [{ kind: 'services' }],
}
