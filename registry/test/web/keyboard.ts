/** Moving through the page by keyboard. */
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import type { Site } from './site.ts'
import { urlOf, Visitor } from './visitor.ts'

export function keyboard(site: () => Site): void {
  let visitor: Visitor
  beforeEach(async () => {
    visitor = await Visitor.arrive(site().browser, { viewport: { width: 1280, height: 800 } })
  })
  afterEach(async () => {
    assert.deepEqual(visitor.complaints, [])
    await visitor.leave()
  })
  const focused = (page: Page) => page.locator(':focus')

  it('the first link leads past the navigation', async () => {
    const page = await visitor.open(site().agent, '')
    await page.keyboard.press('Tab')
    await page.keyboard.press('Enter')
    await page.keyboard.press('Tab')
    assert.equal(await page.locator('main :focus').count(), 1)
  })

  it('"j" and "k" move through rows, "g" and a letter goes to a page', async () => {
    const page = await visitor.open(site().agent, 'services')
    const press = async (key: string) => {
      await page.keyboard.press(key)
      return focused(page).getAttribute('href')
    }
    const first = await press('j')
    assert.notEqual(await press('j'), first)
    assert.equal(await press('k'), first)
    await page.keyboard.type('gc')
    await page.waitForURL(/\/ui\/cluster$/)
  })

  it('a copy button keeps the focus, also where the browser has no clipboard for scripts', async () => {
    const page = await visitor.context.newPage()
    await page.addInitScript("Object.defineProperty(navigator, 'clipboard', { value: undefined })")
    await page.goto(urlOf(site().agent, 'services/web'))
    const button = page.locator('main [data-copy]').first()
    await button.press('Enter')
    await page.locator('#said', { hasText: 'web.service.consul' }).waitFor()
    assert.equal(await focused(page).getAttribute('data-copy'), 'web.service.consul')
  })

  it('"j" passes every host, also where rows contain rows', async () => {
    const page = await visitor.open(site().agent, '')
    const passed = new Set<string | null>()
    for (let row = await page.locator('main li[id]').count(); row > 0; row--) {
      await page.keyboard.press('j')
      passed.add(await focused(page).getAttribute('href'))
    }
    assert.ok(passed.has('hosts/host1') && passed.has('hosts/host4'), [...passed].join(' '))
  })

  it('"/" searches; keys are text there', async () => {
    const page = await visitor.open(site().agent, '')
    await page.keyboard.press('/')
    await page.keyboard.type('gc/jk?')
    assert.equal(await focused(page).inputValue(), 'gc/jk?')
  })

  it('"?" lists the keys, and a switch there turns them off until it is turned again', async () => {
    const page = await visitor.open(site().agent, '')
    const help = page.getByRole('dialog')
    const turn = async () => {
      await page.keyboard.press('?')
      await help.getByRole('checkbox').press('Space')
      await page.keyboard.press('Escape')
      await help.waitFor({ state: 'hidden' })
      await page.reload()
      await page.keyboard.press('/')
    }
    await turn()
    assert.equal(await page.locator('input:focus').count(), 0)
    await turn()
    assert.equal(await page.locator('input:focus').count(), 1)
  })
}
