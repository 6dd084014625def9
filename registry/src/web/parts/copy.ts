/** Text to copy with a click; without JavaScript it is text that can be selected. */
import { type Html, html } from '../html.ts'

export function copyButton(text: string): Html {
  return html`<button type="button" class="copy" data-copy="${text}" title="Copy">${text}</button>`
}
