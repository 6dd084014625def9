/** The web page as people use it: in Chromium, on a cluster of real agents. All tests share one cluster, which takes longer than they do. */
import { launchChromium } from './chromium.ts'
import { consulPage } from './consul-page.ts'
import { editors } from './editors.ts'
import { everyPage, withoutLeader } from './every-page.ts'
import { keyboard } from './keyboard.ts'
import { live } from './live.ts'
import { projectOverview } from './project-overview.ts'
import { Site } from './site.ts'

describe('the web page', () => {
  let site: Site | undefined
  const present = () => site as Site

  before(async function () {
    const browser = await launchChromium()
    if (browser === undefined) return this.skip()
    site = new Site(browser)
    await site.start()
  })
  after(() => site?.end())

  describe('every page', () => everyPage(present))
  describe('the overview of projects', () => projectOverview(present))
  describe('by keyboard', () => keyboard(present))
  describe('left open', () => live(present))
  describe('with two people who edit one key', () => editors(present))
  describe('of Consul, with our agent behind it', () => consulPage(present))
  // The last, for the cluster does not come back.
  describe('without a leader', () => withoutLeader(present))
})
