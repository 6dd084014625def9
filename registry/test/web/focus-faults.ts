/** Finds faults of a page for keyboard users. */
import type { Page } from 'playwright-core'

const focusable = 'a[href], button, input, select, textarea, summary, [tabindex]'

/** Extra tab stops: a date field has several, and between the last stop and the first the focus is nowhere. */
const spareStops = 10

/** Clickable elements that cannot get the focus, and elements that do not show it. */
export async function focusFaults(page: Page): Promise<string[]> {
  return page.locator('body *').evaluateAll((elements, focusable) => {
    const [{ ownerDocument: document }] = elements
    const { getComputedStyle } = document.defaultView
    type Element = (typeof elements)[0]
    const text = (element: Element) => element.outerHTML.slice(0, 160)
    const isClickable = (element: Element) =>
      element.matches(focusable) ||
      (/pointer|copy/.test(getComputedStyle(element).cursor) &&
        !element.closest(`label, ${focusable}`) &&
        !element.querySelector(focusable))
    const hidesFocus = (element: Element) => {
      element.focus({ focusVisible: true })
      const { outlineStyle, outlineWidth } = getComputedStyle(element)
      const [box] = element.getClientRects()
      const top = box && document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2)
      const isCovered = !top || !(element.contains(top) || top.contains(element))
      return outlineStyle === 'none' || outlineWidth === '0px' || isCovered
    }
    const clickable = elements.filter(
      (element) => element.checkVisibility() && !element.disabled && isClickable(element),
    )
    const faults = clickable.flatMap((element) => {
      // Links lead there.
      if (element.matches('main')) return []
      if (element.tabIndex < 0) return `cannot have the focus: ${text(element)}`
      return hidesFocus(element) ? `does not show that it has the focus: ${text(element)}` : []
    })
    document.activeElement.blur()
    document.defaultView.scrollTo(0, 0)
    return faults
  }, focusable)
}

/** The elements that Tab does not reach on its way around the page. */
export async function tabFaults(page: Page): Promise<string[]> {
  const stops = page.locator(`:is(${focusable}):visible:not(:disabled, [tabindex="-1"])`)
  const number = await stops.count()
  await page.locator(':root').evaluate((root) => {
    const reached = new Set()
    root.ownerDocument.defaultView.reached = reached
    root.addEventListener('focusin', ({ target }: { target: typeof root }) => reached.add(target))
  })
  for (let stop = 0; stop < number + spareStops; stop++) await page.keyboard.press('Tab')
  return stops.evaluateAll((elements) =>
    elements
      .filter((element) => !element.ownerDocument.defaultView.reached.has(element))
      .map((element) => `Tab does not reach ${element.outerHTML.slice(0, 160)}`),
  )
}
