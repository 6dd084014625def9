/** Signing in, out and as somebody else, in several tabs, while tokens come and go. */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { until } from '../../../test/until.ts'
import { readArchive } from '../../src/http/endpoints/snapshot/archive.ts'
import { compression } from '../../src/io/node-compression.ts'
import { Cluster } from '../processes/cluster.ts'
import { launchChromium } from './chromium.ts'
import { faultsOn } from './page-faults.ts'
import { hostileName, longName } from './sample-cluster.ts'
import { connected, urlOf, Visitor } from './visitor.ts'

const management = randomUUID()
const heading = (page: Page, name: string | RegExp) => page.getByRole('heading', { level: 1, name }).waitFor()
const asksForToken = (page: Page) => page.locator('main:not(:has(#sign-out)) #secret').waitFor()
const showsKeys = (page: Page) => page.locator('main').getByRole('link', { name: 'ann/' }).first().waitFor()
const signOut = (page: Page) => page.locator('#sign-out button').click()

async function signIn(page: Page, secret: string): Promise<void> {
  await page.locator('#secret').fill(secret)
  await page.keyboard.press('Enter')
}

describe('the web page under access control', () => {
  let browser: Browser | undefined
  const cluster = new Cluster(1)
  const agent = cluster.host(1)
  let visitor: Visitor

  const call = async (method: string, path: string, body: object | string) => {
    const headers = { 'X-Consul-Token': management }
    const text = typeof body === 'string' ? body : JSON.stringify(body)
    const response = await fetch(`http://${agent.address}:8500/v1/${path}`, { method, headers, body: text })
    assert.ok(response.ok, `${path}: ${response.status} ${await response.clone().text()}`)
    return response.json()
  }

  /** @returns accessor and secret */
  const token = async (name: string, rules: string): Promise<{ AccessorID: string; SecretID: string }> => {
    const { ID } = (await call('PUT', 'acl/policy', {
      Name: `for-${randomUUID()}`,
      Description: name,
      Rules: rules,
    })) as {
      ID: string
    }
    return (await call('PUT', 'acl/token', { Description: name, Policies: [{ ID }] })) as never
  }

  const keys = (prefix: string) => `key_prefix "${prefix}" { policy = "read" }`

  before(async function () {
    browser = await launchChromium()
    if (browser === undefined) return this.skip()
    const file = join(cluster.folder, 'acl.json')
    const acl = { enabled: true, default_policy: 'deny', tokens: { initial_management: management } }
    writeFileSync(file, JSON.stringify({ acl }))
    agent.start('-server', '-bootstrap', `-config-file=${file}`)
    await until('the first token', async () => {
      const headers = { 'X-Consul-Token': management }
      return fetch(`http://${agent.address}:8500/v1/acl/tokens`, { headers }).then(
        ({ ok }) => ok,
        () => false,
      )
    })
    for (const key of ['ann/one', 'bob/two']) await call('PUT', `kv/${key}`, key)
  })
  after(async () => {
    await browser?.close()
    await cluster.end()
  })
  beforeEach(async () => {
    visitor = await Visitor.arrive(browser as Browser)
  })
  afterEach(async () => {
    assert.deepEqual(visitor.complaints, [])
    await visitor.leave()
  })

  it('asks for a token and goes on to the page that was asked for, without JavaScript, too', async () => {
    for (const javaScriptEnabled of [true, false]) {
      const somebody = await Visitor.arrive(browser as Browser, { javaScriptEnabled })
      const page = await somebody.open(agent, 'keys?key=ann/one')
      await asksForToken(page)
      await signIn(page, 'wrong')
      await page.getByRole('alert').waitFor()
      await signIn(page, management)
      await heading(page, 'ann/one')
      await page.getByRole('link', { name: 'Initial Management Token' }).click()
      await signOut(page)
      await asksForToken(page)
      assert.deepEqual(somebody.complaints, [])
      await somebody.leave()
    }
  })

  it('saves a snapshot for the secret of a token, and says why not for another one', async () => {
    const page = await visitor.open(agent, 'cluster')
    await signIn(page, management)
    const ask = async (secret: string) => {
      await page.locator('#snapshot input').fill(secret)
      await page.locator('#snapshot button').click()
    }
    await ask('wrong')
    await page.getByText('ACL not found').waitFor()
    await until('the refusal in the console', () => visitor.complaints.length > 0)
    assert.match(visitor.complaints.shift() ?? '', /status of 403/)
    const [download] = await Promise.all([page.waitForEvent('download'), ask(management)])
    assert.equal(download.suggestedFilename(), 'rollcall-dc1.snap')
    assert.ok((await readArchive(await download.createReadStream(), compression)).Index > 0)
  })

  it('shows all tabs what the last sign-in may read, and never mixes two', async () => {
    const [ann, bob] = [await token('ann', keys('ann/')), await token('bob', keys('bob/'))]
    const [one, two] = [await visitor.open(agent, 'keys'), await visitor.open(agent, 'keys')]
    await signIn(one, ann.SecretID)
    const folder = (page: Page, name: string) => page.locator('main').getByRole('link', { name }).first()
    await Promise.all([one, two].map((page) => folder(page, 'ann/').waitFor()))
    await one.goto(urlOf(agent, 'sign-in'))
    await signOut(one)
    await asksForToken(two)
    await signIn(one, bob.SecretID)
    await folder(two, 'bob/').waitFor()
    assert.equal(await folder(two, 'ann/').count(), 0)
    await two.getByRole('link', { name: 'bob', exact: true }).waitFor()
  })

  it('takes back what it showed as soon as the token is deleted', async () => {
    const { AccessorID, SecretID } = await token('carol', keys(''))
    const page = await visitor.open(agent, 'keys')
    await signIn(page, SecretID)
    await connected(page)
    await showsKeys(page)
    await call('DELETE', `acl/token/${AccessorID}`, '')
    await page.locator('main:has(#sign-out) #secret').waitFor()
    assert.doesNotMatch(await page.content(), /ann\//)
    await signOut(page)
    await asksForToken(page)
  })

  it('knows who comes by a link of another site, with which browsers send no cookie', async () => {
    const page = await visitor.open(agent, 'keys')
    await signIn(page, management)
    await showsKeys(page)
    await page.goto(`data:text/html,<a href="${urlOf(agent, 'keys')}">See the keys</a>`)
    await page.getByText('See the keys').click()
    await showsKeys(page)
  })

  it('has pages that can be read by everybody, in light and dark, by keyboard and on a phone', async () => {
    await token(hostileName, `${keys(longName)} ${keys(hostileName)} service "x" { policy = "deny" }`)
    const { AccessorID, SecretID } = await token('dave', `${keys('')} key "a" { policy = "write" } acl = "read"`)
    const closely = (address: string) => ({ address, isBrief: false })
    const briefly = (address: string) => ({ address, isBrief: true })
    const signedOut = await faultsOn(visitor, agent, [closely('sign-in'), briefly('keys')])
    assert.deepEqual(signedOut, [])
    const page = await visitor.open(agent, 'sign-in')
    await signIn(page, SecretID)
    await page.getByRole('link', { name: 'dave', exact: true }).waitFor()
    const visits = ['access', `tokens/${AccessorID}?to=write&on=a`, 'policies/global-management', 'sign-in'].map(
      closely,
    )
    const states = [
      'access?to=write&on=x',
      'access?q=x',
      'keys',
      'keys/edit?key=b',
      'cluster',
      '',
      'services/x',
      'tokens/x',
    ]
    assert.deepEqual(await faultsOn(visitor, agent, [...visits, ...states.map(briefly)]), [])
  })
})
