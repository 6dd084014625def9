/** Tests for every page: pages are found in `pages.ts`, and fail here until `addresses.ts` has them. */
import assert from 'node:assert/strict'
import { byEffort, fullEffort } from '../../../test/effort.ts'
import { pages } from '../../src/web/pages.ts'
import type { Host } from '../processes/cluster.ts'
import { addressesIn } from './addresses.ts'
import { fill } from './crowd.ts'
import { faultsOn, type Visit } from './page-faults.ts'
import type { Site } from './site.ts'
import { connected, Visitor } from './visitor.ts'

/** The pages that are checked at quick effort. */
const mainPages = ['', 'projects', 'projects/:name', 'services/:name', 'hosts', 'keys/:name', 'sign-in']

async function faultsAt({ browser }: Site, host: Host, visits: readonly Visit[]): Promise<string[]> {
  const visitor = await Visitor.arrive(browser)
  const faults = await faultsOn(visitor, host, visits)
  await visitor.leave()
  return [...faults, ...visitor.complaints]
}

/** For another state of the whole cluster. Quick effort takes the overview and two lists. */
function briefVisits({ sample }: Site): Visit[] {
  const paths = byEffort(
    ['', 'services', 'keys'],
    pages.map(({ path }) => path),
  )
  return paths.flatMap((path) => addressesIn(sample)[path]?.[0] ?? []).map((address) => ({ address, isBrief: true }))
}

export function everyPage(site: () => Site): void {
  const addresses = () => addressesIn(site().sample)

  it('has an address in the table of these tests', () => {
    assert.deepEqual(
      pages.map(({ path }) => path).filter((path) => addresses()[path] === undefined),
      [],
    )
  })

  it('that the navigation names is there', async () => {
    const visitor = await Visitor.arrive(site().browser)
    const page = await visitor.open(site().agent, '')
    const names = await page.locator('header nav a').allTextContents()
    assert.equal(names.length, 8)
    for (const name of names) {
      await page.locator('header nav').getByText(name, { exact: true }).click()
      await page.locator('header nav [aria-current]', { hasText: name }).waitFor()
    }
    await visitor.leave()
    assert.deepEqual(visitor.complaints, [])
  })

  describe('can be read by everybody, fits its window, needs no pointer, no JavaScript and no other site', () => {
    for (const { path } of pages.filter((page) => byEffort(mainPages.includes(page.path), true))) {
      it(`/ui/${path}`, async () => {
        const visits = (addresses()[path] ?? []).map((address, at) => ({ address, isBrief: at > 0 }))
        const chosen = visits.filter((_, at) => at % byEffort(3, 1) === 0)
        assert.deepEqual(await faultsAt(site(), site().agent, chosen), [])
      })
    }

    it('when there is nothing yet', async () => {
      assert.deepEqual(await faultsAt(site(), site().alone, briefVisits(site())), [])
    })

    fullEffort.it('when there is more than a page shows', async () => {
      await fill(site().alone)
      assert.deepEqual(await faultsAt(site(), site().alone, briefVisits(site())), [])
    })
  })
}

/** Ends two of the three agents. */
export function withoutLeader(site: () => Site): void {
  it('says so on every page, which can be read as before', async () => {
    const { sample, agent } = site()
    const visitor = await Visitor.arrive(site().browser)
    const open = await visitor.open(agent, '')
    for (const number of [2, 3]) {
      const host = sample.cluster.host(number)
      // A page that is open there must not keep an agent from ending.
      await connected(await visitor.open(host, ''))
      await host.process?.signal('SIGTERM')
    }
    await open.locator('[id="problem/leader"]').waitFor()
    await visitor.leave()
    assert.deepEqual(await faultsAt(site(), agent, briefVisits(site())), [])
  })
}
