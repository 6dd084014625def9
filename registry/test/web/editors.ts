/** Two people who edit one key, each at another agent. */
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { until } from '../../../test/until.ts'
import type { Host } from '../processes/cluster.ts'
import { lookFaults } from './look-faults.ts'
import type { Site } from './site.ts'
import { connected, Visitor } from './visitor.ts'

const save = (page: Page) => page.locator('main button.main').click()
const editor = (page: Page) => page.locator('main textarea')
const showsKey = (page: Page) => page.waitForURL(/\/keys\?key=/)
const showsConflict = (page: Page) => page.locator('button[name=do][value=merge]').waitFor()

/** The key's value as this agent has it. */
async function storedAt(host: Host, key: string): Promise<string> {
  return (await host.http('GET', `/v1/kv/${key}?raw`)).text()
}

export function editors(site: () => Site): void {
  for (const javaScriptEnabled of [true, false]) {
    it(`get both changes, and choose where they collide, ${javaScriptEnabled ? 'with' : 'without'} JavaScript`, async () => {
      const { browser, sample } = site()
      const [one, two] = [sample.cluster.host(1), sample.cluster.host(2)]
      const key = `edited/${javaScriptEnabled}.conf`
      await one.put(key, 'color=blue\r\nlimit=3\r\nname=web\r\n')
      await until('the other agent to have the key', async () => (await storedAt(two, key)) !== '')
      const visitors = await Promise.all([1, 2].map(() => Visitor.arrive(browser, { javaScriptEnabled })))
      const [ann, bob] = (await Promise.all(
        [one, two].map((host, at) => visitors[at]?.open(host, `keys/edit?key=${key}`)),
      )) as [Page, Page]
      await editor(ann).fill('color=red\nlimit=3\nname=web\n')
      await editor(bob).fill('color=green\nlimit=3\nname=api\n')
      await save(ann)
      await showsKey(ann)
      await save(bob)
      await showsConflict(bob)
      if (javaScriptEnabled) assert.deepEqual(await lookFaults(bob, false), [])
      await bob.locator('input[type=radio][value=theirs]').check()
      await save(bob)
      await showsKey(bob)
      assert.equal(await storedAt(two, key), 'color=red\r\nlimit=3\r\nname=api\r\n')
      for (const visitor of visitors) {
        assert.deepEqual(visitor.complaints, [])
        await visitor.leave()
      }
    })
  }

  it('type at once into the present value, and save with Ctrl+Enter', async () => {
    const { browser, agent } = site()
    const visitor = await Visitor.arrive(browser)
    await agent.put('edited/quick', 'one')
    const page = await visitor.open(agent, 'keys/edit?key=edited/quick')
    await page.locator('textarea:focus').waitFor()
    await agent.put('edited/quick', 'two')
    await until('the form to follow', async () => (await editor(page).inputValue()) === 'two')
    await page.keyboard.press('End')
    await page.keyboard.type(' get')
    await page.keyboard.press('Control+Enter')
    await page.getByRole('heading', { level: 1, name: 'two get' }).waitFor()
    assert.deepEqual(visitor.complaints, [])
    await visitor.leave()
  })

  it('keep what they typed when they search, or jump to the content', async () => {
    const { browser, agent } = site()
    const visitor = await Visitor.arrive(browser)
    await agent.put('edited/kept', 'one\n')
    const page = await visitor.open(agent, 'keys/edit?key=edited/kept')
    await connected(page)
    await editor(page).fill('mine\n')
    await page.getByRole('searchbox').pressSequentially('web')
    await page.keyboard.press('Enter')
    await page.waitForURL(/search|services/)
    await page.goBack()
    assert.equal(await editor(page).inputValue(), 'mine\n')
    await agent.put('edited/kept', 'theirs\n')
    await save(page)
    await showsConflict(page)
    await page.locator('.skip').press('Enter')
    await page.waitForURL(/#main$/)
    await showsConflict(page)
    assert.deepEqual(visitor.complaints, [])
    await visitor.leave()
  })
}
