/** An open overview follows its projects into each state, and stays accessible. */
import assert from 'node:assert/strict'
import { byEffort, fullEffort } from '../../../test/effort.ts'
import { focusFaults } from './focus-faults.ts'
import { lookFaults } from './look-faults.ts'
import { overviewStates } from './overview-states.ts'
import { SampleSites } from './sample-sites.ts'
import { servePages } from './served-pages.ts'
import type { Site } from './site.ts'
import { TenProjects } from './ten-projects.ts'
import { connected, Visitor } from './visitor.ts'

export function projectOverview(site: () => Site): void {
  const states = Object.entries(overviewStates).filter(([name]) => byEffort(name === 'failover', true))
  for (const [name, { change, answers }] of states)
    it(`has its three answers in the state "${name}"`, async () => {
      const sites = await SampleSites.create()
      const server = await servePages(sites)
      const visitor = await Visitor.arrive(site().browser)
      try {
        const page = await visitor.context.newPage()
        await page.goto(server.url)
        await connected(page)
        await change(sites)
        for (const hasText of answers) await page.locator('.verdict', { hasText }).waitFor()
        const faults = [...(await lookFaults(page, byEffort(true, false))), ...(await focusFaults(page))]
        assert.deepEqual([...faults, ...visitor.complaints], [])
      } finally {
        await visitor.leave()
        server.close()
      }
    })

  fullEffort.it('has a line for each of ten projects, and a table for their lost host', async () => {
    const cluster = await TenProjects.create()
    const server = await servePages(cluster.sites)
    const visitor = await Visitor.arrive(site().browser)
    try {
      const page = await visitor.context.newPage()
      await page.goto(server.url)
      await connected(page)
      assert.equal(await page.locator('.project-lines tbody tr', { hasText: 'running' }).count(), 10)
      cluster.loseHost()
      await page.locator('#line-wiki', { hasText: 'failing over' }).waitFor()
      await cluster.finishTakeovers()
      await page.locator('.problems tr', { hasText: /wiki.*failed over to host3.*32 seconds/ }).waitFor()
      const faults = [...(await lookFaults(page, false)), ...(await focusFaults(page))]
      assert.deepEqual([...faults, ...visitor.complaints], [])
    } finally {
      await visitor.leave()
      server.close()
    }
  })
}
