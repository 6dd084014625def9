/** Logs in Chromium: an agent's pages behind the server of `docker rollcall ui`, with engine doubles. */
import assert from 'node:assert/strict'
import type { Browser, Page } from 'playwright-core'
import { launchChromium } from '../../../registry/test/web/chromium.ts'
import { lookFaults } from '../../../registry/test/web/look-faults.ts'
import { PageReader } from '../../../registry/test/web/page-reader.ts'
import { blog, killed } from '../../../registry/test/web/sample-projects.ts'
import { servePages } from '../../../registry/test/web/served-pages.ts'
import { connected, Visitor } from '../../../registry/test/web/visitor.ts'
import { assertMentions } from '../../../test/mentions.ts'
import { until } from '../../../test/until.ts'
import { LogBench } from '../log-bench.ts'

describe('logs in the web UI', () => {
  const agent = new PageReader()
  let pages: Awaited<ReturnType<typeof servePages>>
  let browser: Browser | undefined
  let visitor: Visitor
  let page: Page
  let bench: LogBench

  before(async function () {
    browser = await launchChromium()
    if (browser === undefined) return this.skip()
    pages = await servePages(agent)
    visitor = await Visitor.arrive(browser)
  })
  beforeEach(async () => {
    agent.report(blog())
    bench = new LogBench()
    page = await visitor.context.newPage()
  })
  afterEach(async () => {
    await page.close()
    bench.close()
    assert.deepEqual(visitor.complaints.splice(0), [])
  })
  after(async () => {
    await browser?.close()
    pages?.close()
  })

  const open = async (address: string) => page.goto((await bench.serve(pages.url)) + address)
  const lines = () => page.locator('samp').allTextContents()
  const shows = (text: string) => page.locator('.logs').getByText(text, { exact: true }).waitFor()
  const search = () => page.getByLabel('Search the logs')
  const requests = (from: number, length: number) => Array.from({ length }, (_, at) => `request ${from + at}.`)

  it('merges 100,000 lines of two hosts, searches all of them, and then drops the oldest', async () => {
    const replicas = [bench.host1.run('web'), bench.host2.run('web')]
    for (const [at, line] of requests(0, 100_000).entries()) replicas[at % 2]!.print(line)
    await open('services/blog-web')
    await shows('2,000 lines')
    await page.locator('.logs select').selectOption('100000')
    await shows('100,000 lines')
    assert.deepEqual(await lines(), requests(99_700, 300))
    await page.locator('[name=earlier]').click()
    assert.deepEqual(await lines(), requests(99_400, 300))
    await page.locator('[name=later]').click()
    assert.deepEqual(await lines(), requests(99_700, 300))
    await search().fill('host2')
    await shows('50,000 of 100,000 lines')
    await search().fill('REQUEST 1.')
    await shows('1 of 100,000 lines')
    assert.deepEqual(await lines(), ['request 1.'])
    replicas[0]!.print(['a', 'b'])
    await shows('0 of 100,000 lines; older lines were dropped')
  })

  it('keeps and shows fewer lines if the lines are long', async () => {
    for (const host of [bench.host1, bench.host2]) host.run('web').print(Array(1000).fill('word '.repeat(3125)))
    await open('projects/blog')
    await shows('1,920 lines; older lines were dropped')
    assert.equal((await lines()).length, 7)
  })

  it('shows colours, long lines and markup as text, in both themes and on a phone', async () => {
    const markup = '</samp><img src=x onerror=alert(1)><script>alert(2)</script> &amp;'
    bench.host1
      .run('web')
      .print([
        'x'.repeat(1_000_000),
        markup,
        '\x1b[1;31mERROR\x1b[0m größe \x1b[38;2;1;31;32m🐳',
        '\x1b[2K\x1b]8;;javascript:alert(3)\x07link\x1b]8;;\x07 \0\u202e\r.',
        [0, 1, 2, 3, 4, 5, 6, 7].map((color) => `\x1b[9${color}mc${color}`).join(''),
      ])
    await open('projects/blog')
    await shows('5 lines')
    const expected = [
      `${'x'.repeat(15_970)} [truncated]`,
      markup,
      'ERROR größe 🐳',
      'link ␀\ufffd␍.',
      'c0c1c2c3c4c5c6c7',
    ]
    assert.deepEqual(await lines(), expected)
    assert.equal(await page.locator('samp :not(span)').count(), 0)
    assert.deepEqual(await page.locator('samp :is(.red, .green, .bold)').allTextContents(), ['ERROR', 'c1', 'c2'])
    assert.deepEqual(await lookFaults(page, true), [])
    assert.equal(await page.locator('.log-lines').evaluate((list) => list.scrollWidth - list.clientWidth), 0)
    await search().fill('or grö')
    await shows('1 of 5 lines')
    assert.deepEqual(await page.locator('samp mark').allTextContents(), ['OR', ' grö'])
  })

  it('keeps the lines, the position and the focus of a user who has scrolled up, also when the page changes', async () => {
    const web = bench.host1.run('web')
    const list = page.locator('.log-lines')
    web.print(requests(0, 100))
    await open('projects/blog')
    await search().fill('request')
    await shows('100 of 100 lines')
    await list.evaluate((element) => element.scrollTo(0, 50))
    web.print('request 100.')
    agent.report(blog({ db: killed }))
    await page.locator('.problems').waitFor()
    await shows('101 of 101 lines')
    assert.deepEqual(await lines(), requests(0, 100))
    assert.equal(await list.evaluate((element) => element.scrollTop), 50)
    assert.equal(await page.locator('.logs input:focus').inputValue(), 'request')
    await page.getByLabel('Follow').check()
    assert.deepEqual(await lines(), requests(0, 101))
  })

  it('selects a service, reads nothing while the tab is hidden or shows another page, and repeats no line', async () => {
    const setVisibility = (state: string) =>
      page.evaluate(`Object.defineProperty(document, 'visibilityState', { value: '${state}', configurable: true })
        document.dispatchEvent(new Event('visibilitychange'))`)
    const db = bench.host1.run('db')
    db.print('a')
    bench.host2.run('web').print('other')
    await open('projects/blog')
    await shows('2 lines')
    await page.locator('.service-states a', { hasText: 'db' }).click()
    await shows('1 line')
    await setVisibility('hidden')
    await until('the end of the request', () => db.followers.size === 0)
    db.print('b')
    await setVisibility('visible')
    await shows('b')
    assert.deepEqual(await lines(), ['a', 'b'])
    bench.host2.isSilent = true
    await bench.advanceUntil('a warning', () => page.locator('.log-warnings', { hasText: 'host2' }).isVisible())
    await page.locator('header [type=search]').fill('blog')
    await until('the end of the request', () => db.followers.size === 0)
  })

  it('names the command on the pages of an agent, which serves no logs', async () => {
    await page.goto(`${pages.url}projects/blog`)
    await connected(page)
    assertMentions(String(await page.locator('.logs').textContent()), 'docker rollcall ui')
    assert.equal(await search().count(), 0)
    assert.equal((await fetch(`${pages.url}container-logs?project=blog&tail=1`)).status, 404)
  })
})
