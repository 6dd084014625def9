/**
 * The document as the server last sent it, and how the visible one follows. Elements stay the same elements, so that focus,
 * selection, scroll position and typed text survive. `data-own` marks elements that belong to the browser's scripts.
 */
import morphdom from 'morphdom'
import type { PageUpdate } from '../live/page-update.ts'

/** Lists whose rows must not move under the pointer. */
const lists = 'tbody, ul, ol'
/** Rows stay in place this long after the pointer last moved: a pointer at rest is not about to click. */
const pointingTime = 8_000

export class LiveDocument {
  /** `<body>` without what scripts changed in it. */
  #sent: HTMLElement
  #pointedAt = 0
  #isHeld = false
  readonly #onUpdated: () => void

  constructor(onUpdated: () => void) {
    this.#sent = document.body.cloneNode(true) as HTMLElement
    this.#onUpdated = onUpdated
    addEventListener(
      'pointermove',
      () => {
        this.#pointedAt = Date.now()
      },
      { passive: true },
    )
    setInterval(() => this.#isHeld && this.#render(), 500)
  }

  /** Returns false if the update refers to a row that this page lacks. */
  update({ title, body }: PageUpdate): boolean {
    const next = new DOMParser().parseFromString(body, 'text/html').body
    const known = new Map([...this.#sent.querySelectorAll('[id]')].map((element) => [element.id, element]))
    for (const placeholder of next.querySelectorAll('[data-same]')) {
      const same = known.get(placeholder.id)
      if (same === undefined) return false
      placeholder.replaceWith(same)
    }
    this.replace(title, next)
    return true
  }

  /** @param isAsked the user asked for this page, so rows may move */
  replace(title: string, body: HTMLElement, isAsked = false): void {
    this.#sent = body
    document.title = title
    if (isAsked) this.#pointedAt = 0
    this.#render()
  }

  #render(): void {
    this.#isHeld = false
    this.#morph(document.body, this.#sent.cloneNode(true))
    this.#onUpdated()
  }

  #morph(from: Node, to: Node): void {
    morphdom(from, to, {
      onBeforeElUpdated: (shown, next) =>
        !isOwn(shown) && !isSameMoment(shown, next) && !shown.isEqualNode(next) && keepState(shown, next),
      onBeforeElChildrenUpdated: (shown, next) => !(this.#isPointedAt(shown) && this.#updateInPlace(shown, next)),
      onBeforeNodeDiscarded: (node) => !isOwn(node),
    })
  }

  #isPointedAt(list: Element): boolean {
    if (!list.matches(lists) || !list.matches(':hover')) return false
    return Date.now() - this.#pointedAt < pointingTime
  }

  /** Updates rows without moving them; new ones wait. Returns false if no row would move anyway. */
  #updateInPlace(list: Element, next: Element): boolean {
    const rows = [...list.children]
    const nextIds = [...next.children].map(({ id }) => id)
    if (rows.every(({ id }, at) => id === nextIds[at])) return false
    const byId = new Map([...next.children].map((row) => [row.id, row]))
    for (const row of rows) {
      const present = row.id === '' ? undefined : byId.get(row.id)
      if (present !== undefined) this.#morph(row, present)
    }
    this.#isHeld = true
    return true
  }
}

const isOwn = (node: Node) => node instanceof HTMLElement && node.dataset.own !== undefined

/** The text of a time is written in the browser (`times.ts`). */
const isSameMoment = (shown: HTMLElement, next: HTMLElement) =>
  shown instanceof HTMLTimeElement && next instanceof HTMLTimeElement && shown.dateTime === next.dateTime

type Field = HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement

const isField = (element: Element): element is Field => element.matches('input, textarea, select')

/** Whether the user is typing in the field, or has typed in it. */
function isTouched(field: Field): boolean {
  // The editor of a key has the focus from the beginning.
  if (field === document.activeElement && !(field instanceof HTMLTextAreaElement)) return true
  if (field instanceof HTMLSelectElement) {
    const given = [...field.options].findIndex(({ defaultSelected }) => defaultSelected)
    return field.selectedIndex !== Math.max(given, 0)
  }
  return field.type === 'checkbox' || field.type === 'radio'
    ? (field as HTMLInputElement).checked !== (field as HTMLInputElement).defaultChecked
    : field.value !== field.defaultValue
}

/**
 * A form that sends data, and that the user has begun to fill in. It stays as a whole: the text that was typed belongs
 * to the version of the key that the form names.
 */
const isBegun = (form: HTMLFormElement) =>
  form.method === 'post' && [...form.elements].some((element) => isField(element) && isTouched(element))

export const hasBegunForm = () => [...document.forms].some(isBegun)

/** Keeps what the user typed, chose or opened. Returns false if the element must not be touched at all. */
function keepState(shown: HTMLElement, next: HTMLElement): boolean {
  if (shown instanceof HTMLFormElement) return !isBegun(shown)
  if (isField(shown)) return !isTouched(shown)
  if (shown instanceof HTMLDetailsElement && next instanceof HTMLDetailsElement) next.open = shown.open
  return true
}
