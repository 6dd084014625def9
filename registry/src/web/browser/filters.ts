/**
 * Forms with `data-live` take effect while somebody types: their page comes without a reload, and the address holds the filter. The
 * field `go` is sent by Enter only, which may lead on to another page.
 */

import { hasBegunForm } from './live-document.ts'

const typingPause = 120

export function listenForFilters(show: (next: Document) => void): void {
  let timer: ReturnType<typeof setTimeout> | undefined
  let latest = 0
  let shown = pageOf(location)
  const visit = async (url: URL) => {
    const mine = ++latest
    shown = pageOf(url)
    const response = await fetch(url).catch(() => undefined)
    const text = await response?.text().catch(() => undefined)
    // A later keystroke was faster, or the agent does not answer: the notice says so.
    if (mine !== latest || text === undefined) return
    show(new DOMParser().parseFromString(text, 'text/html'))
  }
  const apply = async (form: HTMLFormElement) => {
    const url = new URL(form.action)
    const fields = [...new FormData(form)].filter(
      (field): field is [string, string] => typeof field[1] === 'string' && field[1] !== '' && field[0] !== 'go',
    )
    url.search = new URLSearchParams(fields.map(([name, value]) => [name, momentOf(form, name) ?? value])).toString()
    // Back leads to the page where the user began to search, not through each letter.
    if (url.pathname === location.pathname) history.replaceState(null, '', url)
    else history.pushState(null, '', url)
    await visit(url)
  }
  addEventListener('input', ({ target }) => {
    const form = target instanceof Element ? target.closest<HTMLFormElement>('form[data-live]') : null
    if (form === null) return
    clearTimeout(timer)
    // Another page would discard the user's unsent text. Enter goes there, and Back restores it.
    if (new URL(form.action).pathname !== location.pathname && hasBegunForm()) return
    timer = setTimeout(() => void apply(form), typingPause)
  })
  addEventListener('submit', (event) => {
    const form = event.target
    if (!(form instanceof HTMLFormElement) || form.dataset.live === undefined || form.elements.namedItem('go') !== null)
      return
    event.preventDefault()
    clearTimeout(timer)
    void apply(form)
  })
  addEventListener('popstate', () => {
    // A link to a place on this page is no other page.
    if (pageOf(location) !== shown) void visit(new URL(location.href))
  })
}

const pageOf = ({ pathname, search }: URL | Location) => pathname + search

/** A local time as an absolute moment: the link may be opened in another time zone. */
function momentOf(form: HTMLFormElement, name: string): string | undefined {
  const field = form.elements.namedItem(name)
  if (!(field instanceof HTMLInputElement) || field.type !== 'datetime-local') return undefined
  return new Date(field.value).toISOString()
}
