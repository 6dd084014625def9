/** Pages that stay open while the cluster changes. */
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { until } from '../../../test/until.ts'
import { lookFaults } from './look-faults.ts'
import { register } from './sample-cluster.ts'
import { blog, killed } from './sample-projects.ts'
import type { Site } from './site.ts'
import { StreamCounter } from './stream-counter.ts'
import { connected, urlOf, Visitor } from './visitor.ts'

const print = (text: string) => console.log(`        ${text}`)

/** Resolves when the page shows the text. */
const shows = (page: Page, text: string) => page.locator('main').getByText(text, { exact: true }).first().waitFor()

export function live(site: () => Site): void {
  let visitor: Visitor
  beforeEach(async () => {
    visitor = await Visitor.arrive(site().browser)
  })
  afterEach(() => visitor.leave())

  it('shows a change as soon as the catalog has it', async () => {
    const { agent, sample } = site()
    const page = await visitor.open(agent, 'services')
    await connected(page)
    const shown = shows(page, 'fresh').then(() => performance.now())
    const known = until('the catalog to have it', async () => {
      const found = await agent.json<unknown[]>('/v1/catalog/service/fresh?stale')
      return found.length > 0 ? performance.now() : undefined
    })
    await register(sample.cluster.host(2), { Name: 'fresh', Port: 5000 })
    print(`on the page ${Math.round((await shown) - (await known))} ms after the catalog had it`)
  })

  it('leaves alone what somebody selected, and what is half typed', async () => {
    const { agent } = site()
    const page = await visitor.open(agent, 'services')
    await page.locator('h1').selectText()
    const selected = () => page.evaluate('getSelection().toString()')
    const selection = await selected()
    assert.notEqual(selection, '')
    await register(agent, { Name: 'while-selecting', Port: 5001 })
    await shows(page, 'while-selecting')
    assert.equal(await selected(), selection)
    const filter = page.locator('main input[name=q]')
    await filter.pressSequentially('while')
    await page.getByRole('row', { name: 'web' }).waitFor({ state: 'hidden' })
    await register(agent, { Name: 'while-typing', Port: 5002 })
    await shows(page, 'while-typing')
    await page.keyboard.type('-t')
    assert.equal(await filter.inputValue(), 'while-t')
  })

  it('does not move the row under the pointer; a new one comes when the pointer has gone', async () => {
    const { agent } = site()
    const page = await visitor.open(agent, 'services')
    await connected(page)
    // Services that fail stay above a new one.
    const row = page.locator(`tr[id="${await page.locator('tbody tr').last().getAttribute('id')}"]`)
    await row.hover()
    const before = await row.boundingBox()
    const total = page.locator('.sub')
    const words = await total.textContent()
    await register(agent, { Name: 'a-new-first-row', Port: 5003 })
    await until('the page to count it', async () => (await total.textContent()) !== words)
    assert.deepEqual(await row.boundingBox(), before)
    await page.mouse.move(0, 0)
    await shows(page, 'a-new-first-row')
    assert.notDeepEqual(await row.boundingBox(), before)
  })

  it('says when its agent is gone and how old the data is, and goes on by itself when the agent is back', async () => {
    const host = site().sample.cluster.host(3)
    const page = await visitor.open(host, 'services')
    await connected(page)
    const greyness = () =>
      page.locator('main').evaluate((main) => main.ownerDocument.defaultView.getComputedStyle(main).filter)
    assert.equal(await greyness(), 'none')
    const killedAt = performance.now()
    await host.process?.signal('SIGKILL')
    await page.getByRole('alert').getByText('host3').waitFor()
    print(`said ${Math.round(performance.now() - killedAt)} ms after the agent was killed`)
    await until('the data to be grey', async () => (await greyness()) === 'grayscale(1)')
    await page.locator('#lost .age', { hasText: /^[3-9] / }).waitFor()
    assert.deepEqual(await lookFaults(page, true), [])
    host.start('-server')
    await page
      .getByRole('alert')
      .waitFor({ state: 'hidden' })
      .catch((e) => {
        console.log(host.process?.output)
        throw e
      })
    await connected(page)
    await site().sample.cluster.settled()
    await register(host, { Name: 'after-the-return', Port: 5005 })
    await shows(page, 'after-the-return')
  })

  it('follows a project from healthy to a dead database to a dead host', async () => {
    const { agent, sample } = site()
    const host = sample.cluster.host(3)
    const page = await visitor.open(agent, 'projects/blog')
    const state = (text: RegExp) => page.locator('[id="container-host3/blog-db-1"] td', { hasText: text }).waitFor()
    const problem = (text: string) => page.locator('.problems > li', { hasText: text })
    await connected(page)
    await state(/^✓ healthy/)
    await sample.projects.report(host, blog({ db: killed }).host3)
    await state(/^✕ killed/)
    await problem('blog-db is down').getByRole('button', { name: 'docker logs --tail 20 blog-db-1' }).waitFor()
    await page.locator('.diagram g.bad', { hasText: 'db' }).waitFor()
    await host.process?.signal('SIGKILL')
    await state(/^\? unknown/)
    await problem('host3 is unreachable').waitFor()
    await page.locator('.diagram g.unknown', { hasText: 'db on host3' }).waitFor()
    assert.deepEqual(await page.locator('.containers th a').allTextContents(), ['host1', 'host2', 'host3'])
    assert.deepEqual(visitor.complaints, [])
    host.start('-server')
    await sample.cluster.settled()
    await sample.projects.report(host, blog().host3)
    await state(/^✓ healthy/)
  })

  it('takes one stream for eight tabs', async () => {
    const counter = new StreamCounter(site().agent)
    const root = await counter.listen()
    try {
      const tabs = await Promise.all(
        Array.from({ length: 8 }, async () => {
          const page = await visitor.context.newPage()
          await page.goto(`${root}services`)
          return page
        }),
      )
      await register(site().agent, { Name: 'for-all-tabs', Port: 5006 })
      await Promise.all(tabs.map((page) => shows(page, 'for-all-tabs')))
      // One that just replaced another, or waits to be opened again, is not the one that stays.
      await until('one stream', () => counter.streams === 1)
      await visitor.leave()
      await until('the stream to end with the last tab', () => counter.streams === 0)
    } finally {
      await counter.close()
    }
  })

  it('says it also after a file was saved, for which the browser announces that the page ends', async () => {
    const host = site().sample.cluster.host(3)
    const page = await visitor.open(host, 'keys?key=apps/web/bytes')
    await connected(page)
    const saved = page.waitForEvent('download')
    await page.evaluate("location.href = 'keys/file?key=apps/web/bytes'")
    await saved
    await connected(page)
    await host.process?.signal('SIGKILL')
    await page.getByRole('alert').getByText('host3').waitFor()
    host.start('-server')
    await site().sample.cluster.settled()
  })

  it('shows all again when somebody clears a filter, also when an update of the filtered page comes late', async () => {
    const { agent } = site()
    const page = await visitor.context.newPage()
    await page.addInitScript(holdUpdates)
    await page.goto(urlOf(agent, 'services?q=late'))
    await connected(page)
    await page.evaluate('held = []')
    await register(agent, { Name: 'comes-late', Port: 5007 })
    await until('the update', () => page.evaluate('held.length > 0'))
    await page.locator('main input[name=q]').fill('')
    await shows(page, 'redis')
    await page.evaluate('release()')
    assert.equal(await page.getByRole('row', { name: 'redis' }).count(), 1)
  })
}

/** Updates from the worker wait from `held = []` until `release()`. */
const holdUpdates = `
  const Shared = SharedWorker
  globalThis.held = undefined
  globalThis.SharedWorker = class {
    constructor(...words) {
      const { port } = new Shared(...words)
      this.port = {
        postMessage: (message) => port.postMessage(message),
        set onmessage(receive) {
          port.onmessage = (event) => (held && event.data.type === 'page' ? held.push(event) : receive(event))
          globalThis.release = () => held.splice(0).forEach(receive)
        },
      }
    }
  }`
