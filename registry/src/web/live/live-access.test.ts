/** Pages that stay open follow the rights of the token with which somebody signed in. */

import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { guardedPage } from '../../../test/web/guarded-page.ts'
import { pageDns } from '../../../test/web/page-dns.ts'
import { samplePageClient } from '../../../test/web/page-reader.ts'
import { PageRenderer } from '../page-renderer.ts'
import { liveEvents } from './live-stream.ts'
import type { PageUpdate } from './page-update.ts'

const keys = (prefix: string) => `key_prefix "${prefix}" { policy = "read" }`

/** The stream of the page Keys for a browser that is signed in with this secret. */
function openStream({ node }: ReturnType<typeof guardedPage>, secret: string) {
  const { clock, log } = node.options
  const renderer = new PageRenderer(node.api, { clock, log, build: '', valueBytesMax: 1000, dns: pageDns(node) })
  const client = { ...samplePageClient, signInKey: node.acl.signInKey(secret) }
  const gone = new AbortController()
  const sent: string[] = []
  const options = { api: node.api, renderer, client, clock, isStopping: () => false }
  const ended = (async () => {
    for await (const { event, data } of liveEvents([{ address: 'keys', version: '' }], options, gone.signal))
      if (event === 'page') sent.push((JSON.parse(data) as PageUpdate).body)
  })()
  return {
    sent,
    async end() {
      gone.abort()
      await node.advance(2000)
      await ended
    },
  }
}

const put = ({ node }: ReturnType<typeof guardedPage>, key: string) =>
  node.apply({ type: 'kv.set', key, value: Buffer.from('x'), flags: '0' })

describe('the live stream under access control', () => {
  it('has what the token of each browser may read, also after its policy changed', async () => {
    const page = guardedPage()
    const stream = openStream(page, page.token('web-team', keys('web/')))
    put(page, 'web/first')
    put(page, 'ops/first')
    await page.node.advance(400)
    assert.match(stream.sent.at(-1) ?? '', /web\//)
    assert.doesNotMatch(stream.sent.join(), /ops\//)
    const policy = page.node.store.acl.policyByName('web-team')!
    page.node.apply({ type: 'acl.policy.set', policy: { ...policy, rules: keys('') }, create: false })
    await page.node.advance(400)
    assert.match(stream.sent.at(-1) ?? '', /ops\//)
    await stream.end()
  })

  it('shows the sign-in and nothing else as soon as the token is deleted, and within a second when it expires', async () => {
    const page = guardedPage()
    put(page, 'web/first')
    const deleted = openStream(page, page.token('deleted', keys('')))
    const expiring = openStream(page, page.token('expiring', keys(''), { expires: 5 }))
    await page.node.advance(400)
    page.node.apply({ type: 'acl.token.delete', accessor: page.accessorOf('deleted') })
    await page.node.advance(200)
    assertMentions(deleted.sent.at(-1), 'sign-out', 'password')
    assert.match(expiring.sent.at(-1) ?? '', /web\//)
    page.node.options.clock.wall = () => 6
    await page.node.advance(1000)
    assertMentions(expiring.sent.at(-1), 'sign-out', 'password')
    const before = deleted.sent.length + expiring.sent.length
    put(page, 'web/second')
    await page.node.advance(1000)
    assert.equal(deleted.sent.length + expiring.sent.length, before)
    await deleted.end()
    await expiring.end()
  })
})
