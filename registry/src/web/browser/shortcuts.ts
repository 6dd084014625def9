/**
 * Keys: `/` searches, `g` and the first letter of a page goes there, `j` and `k` move through rows, `?` lists them. One switch turns
 * them off, for people whose software types into pages (WCAG 2.1.4). Ctrl+Enter in a text field sends its form.
 */

const storageKey = 'rollcall-shortcuts'

export function listenForShortcuts(): void {
  let isGoing = false
  addEventListener('keydown', (event) => {
    const { key, target, ctrlKey, metaKey, altKey } = event
    if ((ctrlKey || metaKey) && key === 'Enter' && target instanceof HTMLTextAreaElement) target.form?.requestSubmit()
    if (ctrlKey || metaKey || altKey || isTyping(target)) return
    const wasGoing = isGoing
    isGoing = key === 'g' && !wasGoing
    if (key === '?') showHelp()
    else if (localStorage.getItem(storageKey) === 'off') return
    else if (wasGoing) go(key)
    else if (key === '/') document.querySelector<HTMLInputElement>('input[type=search]')?.focus()
    else if (key === 'j' || key === 'k') move(key === 'j' ? 1 : -1)
    else return
    event.preventDefault()
  })
  document.getElementById('help')?.addEventListener('change', ({ target }) => {
    if (target instanceof HTMLInputElement) localStorage.setItem(storageKey, target.checked ? 'on' : 'off')
  })
}

function isTyping(target: EventTarget | null): boolean {
  return target instanceof HTMLElement && target.matches('input:not([type=checkbox]), textarea, select')
}

function showHelp(): void {
  const help = document.getElementById('help')
  if (!(help instanceof HTMLDialogElement) || help.open) return
  const isOn = help.querySelector('input')
  if (isOn !== null) isOn.checked = localStorage.getItem(storageKey) !== 'off'
  help.showModal()
}

function go(letter: string): void {
  const links = [...document.querySelectorAll<HTMLAnchorElement>('header nav a')]
  links.find(({ textContent }) => textContent?.toLowerCase().startsWith(letter))?.click()
}

/** Moves the focus to the first link of the next row. */
function move(by: number): void {
  const rows = [...document.querySelectorAll<HTMLElement>('main :is(tbody tr, li[id])')].filter(
    (row) => row.querySelector('a') && !row.closest('details:not([open])'),
  )
  // The innermost row: that of a host contains those of its instances.
  const at = rows.findLastIndex((row) => row.contains(document.activeElement))
  rows[at < 0 && by < 0 ? rows.length - 1 : at + by]?.querySelector('a')?.focus()
}
