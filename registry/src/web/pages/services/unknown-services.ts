/** Shown instead of services on a newly installed agent that has not reached a cluster. */
import { html } from '../../html.ts'
import type { Page } from '../../page.ts'

export const unknownServices: Page = {
  title: 'Services',
  content: html`<h1>The service list is not available yet</h1><p class="sub">This agent has not contacted a leader yet. <a href="cluster">View servers</a></p>`,
  topics: [{ kind: 'services' }],
}
