/** The comparison of the sites before and after a replacement, with a real Traefik. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../test/mentions.ts'
import { awaitSites, type ServedSite, servedSites } from '../src/entry/served-sites.ts'
import { LoopbackEntry, loopback } from './loopback-entry.ts'

describe('the sites that a new Traefik must serve', () => {
  const entry = new LoopbackEntry()
  const proxy = () => ({ host: loopback, http: entry.ports.http, https: entry.ports.https })
  const check = (sites: ServedSite[]) => awaitSites(entry.client, proxy(), sites, 0)
  const failureOf = (sites: ServedSite[]) => check(sites).then(() => '', String)
  let shopStatus = 200
  let served: ServedSite[]

  before(async () => {
    await entry.start()
    await entry.run('shop-1', 'Host(`shop.test`)', { respond: (_, response) => response.writeHead(shopStatus).end() })
    await entry.run('blog-1', 'Host(`blog.test`)', { respond: (_, response) => response.writeHead(500).end() })
    await entry.untilStatus(200, 'shop.test')
    await entry.untilStatus(500, 'blog.test')
    served = await servedSites(entry.client, proxy())
  })
  after(() => entry.stop())

  it('omit a site that was down already, and need no certificate that was missing', async () => {
    assert.deepEqual(served, [{ url: 'https://shop.test', lacksCertificate: true }])
    await check(served)
  })

  it('fail without their certificate', async () => {
    assertMentions(await failureOf([{ url: 'https://shop.test', lacksCertificate: false }]), 'shop.test', 'certificate')
  })

  it('fail with an error, or without a route', async () => {
    shopStatus = 502
    assertMentions(await failureOf(served), 'shop.test', '502')
    await entry.run('shop-1', 'Host(`shop.test`)', { labels: ['entrypoints=missing'] })
    await entry.untilStatus(404, 'shop.test')
    assertMentions(await failureOf(served), 'shop.test', 'no route')
  })

  it('omit a site that has left the catalog meanwhile', async () => {
    await entry.client.agent.deregisterService('shop-1')
    await awaitSites(entry.client, proxy(), served, 10_000)
  })
})
