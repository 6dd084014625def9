/** Finds faults of a page in browsers with other settings. */
import type { Page } from 'playwright-core'

/** Elements that move although the user asked for reduced motion. */
export async function motionFaults(page: Page): Promise<string[]> {
  await page.emulateMedia({ reducedMotion: 'reduce' })
  return page.locator('body, body *').evaluateAll((elements) =>
    elements
      .filter((element) => {
        const { transitionDuration, animationName } = element.ownerDocument.defaultView.getComputedStyle(element)
        return animationName !== 'none' || /[1-9]/.test(transitionDuration)
      })
      .map((element) => `moves: ${element.outerHTML.slice(0, 160)}`),
  )
}

/** Elements that cannot be told from text in forced colours, where backgrounds and shadows are gone. */
export async function forcedColorFaults(page: Page): Promise<string[]> {
  await page.emulateMedia({ forcedColors: 'active' })
  const fields = page.locator('input:visible, button:visible, select:visible, textarea:visible')
  return fields.evaluateAll((elements) =>
    elements
      .filter((element) => {
        const { borderStyle, borderWidth, forcedColorAdjust } =
          element.ownerDocument.defaultView.getComputedStyle(element)
        return borderStyle === 'none' || borderWidth === '0px' || forcedColorAdjust === 'none'
      })
      .map((element) => `has no edge in forced colours: ${element.outerHTML.slice(0, 160)}`),
  )
}

/** Differences between the page's text with and without JavaScript. */
export async function scriptFaults(page: Page, attempts = 10): Promise<string[]> {
  // As the browser says it to agents of its own host.
  const response = await page.request.get(page.url(), { headers: { 'Sec-Fetch-Site': 'none' } })
  const texts = await page.locator(':root').evaluate(
    (root, html) => {
      const { DOMParser } = root.ownerDocument.defaultView
      const sent = new DOMParser().parseFromString(html, 'text/html')
      return [root.ownerDocument, sent].map((document) => {
        const main = document.querySelector('main').cloneNode(true)
        for (const replacement of main.querySelectorAll('noscript')) replacement.remove()
        for (const time of main.querySelectorAll('time')) time.textContent = time.dateTime
        return main.textContent.replace(/\s+/g, ' ')
      })
    },
    await response.text(),
  )
  if (texts[0] === texts[1]) return []
  if (attempts === 1) return [`with JavaScript: ${texts[0]}\nwithout: ${texts[1]}`]
  // The cluster may have changed between the two. A difference that a script makes comes again.
  await page.reload()
  return scriptFaults(page, attempts - 1)
}
