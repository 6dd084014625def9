/** Shown instead of a list of services or hosts of which the reader may see none, although some may exist. */
import { nothingVisibleText } from '../../diagnosis/headline.ts'
import { html } from '../html.ts'
import type { Page } from '../page.ts'

export function nothingToSee(title: string): Page {
  return {
    title,
    content: html`<h1>${nothingVisibleText.headline}</h1><p class="sub">${nothingVisibleText.summary}</p>`,
    topics: [{ kind: 'nodes' }, { kind: 'services' }],
  }
}
