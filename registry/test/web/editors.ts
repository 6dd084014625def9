/** Two people who edit one key, each at another agent. */
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { until } from '../../../test/until.ts'
import type { Host } from '../processes/cluster.ts'
import { lookFaults } from './look-faults.ts'
import type { Site } from './site.ts'
import { Visitor } from './visitor.ts'

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const heading = (page: Page, text: string) => page.getByRole('heading', { level: 1, name: text }).waitFor()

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
      await ann.getByLabel('Value').fill('color=red\nlimit=3\nname=web\n')
      await bob.getByLabel('Value').fill('color=green\nlimit=3\nname=api\n')
      await press(ann, 'Save')
      await heading(ann, 'holds 3 lines')
      await press(bob, 'Save')
      await heading(bob, 'was changed while you edited it')
      if (javaScriptEnabled) assert.deepEqual(await lookFaults(bob, false), [])
      await bob.getByLabel('Theirs').check()
      await press(bob, 'Save what is chosen')
      await heading(bob, 'holds 3 lines')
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
    await until('the form to follow', async () => (await page.getByLabel('Value').inputValue()) === 'two')
    await page.keyboard.press('End')
    await page.keyboard.type(' get')
    await page.keyboard.press('Control+Enter')
    await heading(page, 'quick is two get')
    assert.deepEqual(visitor.complaints, [])
    await visitor.leave()
  })

  it('keep what they typed when they search, or jump to the content', async () => {
    const { browser, agent } = site()
    const visitor = await Visitor.arrive(browser)
    await agent.put('edited/kept', 'one\n')
    const page = await visitor.open(agent, 'keys/edit?key=edited/kept')
    await page.getByText('Live ·').waitFor()
    await page.getByLabel('Value').fill('mine\n')
    await page.getByLabel('Search services, hosts').pressSequentially('web')
    await page.keyboard.press('Enter')
    await page.waitForURL(/search|services/)
    await page.goBack()
    assert.equal(await page.getByLabel('Value').inputValue(), 'mine\n')
    await agent.put('edited/kept', 'theirs\n')
    await press(page, 'Save')
    await heading(page, 'was changed while you edited it')
    await page.locator('.skip').press('Enter')
    await page.waitForURL(/#main$/)
    await heading(page, 'was changed while you edited it')
    assert.deepEqual(visitor.complaints, [])
    await visitor.leave()
  })
}
