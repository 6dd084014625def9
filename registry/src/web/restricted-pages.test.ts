/** Pages for tokens that may see a part: they neither show more, nor take what is hidden for a failure. */

import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { check, service } from '../../test/store/samples.ts'
import { guardedPage } from '../../test/web/guarded-page.ts'
import { AclNotFound } from '../errors.ts'

const hosts = 'node_prefix "" { policy = "read" }'

/** Two services on one host, and somebody who is signed in. */
async function withServices(rules: string) {
  const page = guardedPage()
  const { node, client } = page
  for (const name of ['web', 'billing'])
    node.apply({ type: 'catalog.register', node: node.node, service: service(name), checks: [] })
  await page.signIn(page.token('reader', rules))
  return {
    ...page,
    open: (address: string) => client.open(address),
    text: async (address: string) => (await client.open(address)).text,
  }
}

describe('signing in with a token that has not reached this agent yet', () => {
  it('succeeds', async () => {
    const { node, client, token, signIn } = guardedPage()
    node.lagging = () => token('reader', hosts)
    await signIn('secret of reader')
    assert.match((await client.open('hosts')).text, /golden/)
  })

  it('is honoured when another agent has done it', async () => {
    const { node, client, token, signIn, accessorOf } = guardedPage()
    await signIn(token('reader', hosts))
    const row = node.store.acl.token(accessorOf('reader'))!
    node.apply({ type: 'acl.token.delete', accessor: row.accessor })
    node.lagging = () => node.apply({ type: 'acl.token.set', create: true, token: row })
    assert.equal((await client.open('hosts')).status, 200)
  })
})

describe('pages for a token that may see a part', () => {
  it('have the services of its rules only', async () => {
    const { text, open } = await withServices(`${hosts} service "web" { policy = "read" }`)
    for (const address of ['', 'services', 'hosts', 'hosts/golden', 'events', 'cluster'])
      assert.doesNotMatch(await text(address), /billing/, address)
    matchSnapshot((await open('search?q=billing')).heading)
    assert.match(await text('services'), /web/)
    matchSnapshot((await open('services/billing')).heading)
  })

  it('have nothing of a hidden host in the history of a service', async () => {
    const historyFor = async (rules: string) => {
      const { node, open } = await withServices(`${rules} service "web" { policy = "read" }`)
      Object.assign(node.options.clock, { wall: () => 1000 })
      const checks = [check('up', { serviceId: 'web', status: 'critical', output: 'refused' })]
      node.apply({
        type: 'catalog.register',
        node: { ...node.node, id: '', name: 'other' },
        service: service('web'),
        checks,
      })
      return (await open('services/web')).html
    }
    assert.match(await historyFor(hosts), /class="partly"/)
    const hidden = await historyFor('node "golden" { policy = "read" }')
    assert.match(hidden, /class="answered"/)
    assert.doesNotMatch(hidden, /class="(partly|failed)"/)
  })

  it('answer DNS questions about what it may read', async () => {
    const { open } = await withServices(`${hosts} service "web" { policy = "read" }`)
    matchSnapshot((await open('dns?name=web.service.consul')).heading)
    matchSnapshot((await open('dns?name=billing.service.consul')).heading)
    matchSnapshot((await open('dns?name=billing.service.consul&go=1')).heading)
    matchSnapshot((await open('dns?name=10.0.0.1')).heading)
    const blind = await withServices('service_prefix "" { policy = "read" }')
    matchSnapshot((await blind.open('dns?name=web.service.consul')).heading)
    matchSnapshot((await blind.open('dns?name=golden.node.consul')).heading)
  })

  it('do not take servers that it may not see for lost ones', async () => {
    const { open } = await withServices('key_prefix "" { policy = "read" }')
    matchSnapshot((await open('cluster')).heading)
    matchSnapshot((await open('')).heading)
    matchSnapshot((await open('services')).heading)
  })

  it('delete a folder only as a whole, and name the key that is in the way', async () => {
    const { node, client } = await withServices(
      'key_prefix "" { policy = "write" } key "apps/root" { policy = "read" }',
    )
    for (const key of ['apps/a', 'apps/root']) node.apply({ type: 'kv.set', key, value: Buffer.from('x'), flags: '0' })
    const refused = await client.submit(await client.open('keys/delete?key=apps/'))
    matchSnapshot(refused.heading)
    assert.notEqual(node.store.kv('apps/a').value, undefined)
  })

  it('have commands that send a token', async () => {
    const { text } = await withServices(`${hosts} service_prefix "" { policy = "read" }`)
    assert.match(
      await text('services/web'),
      /curl -H &quot;X-Consul-Token: \$CONSUL_HTTP_TOKEN&quot;|curl -H "X-Consul-Token: \$CONSUL_HTTP_TOKEN"/,
    )
  })

  it('say what failed when the token of something on them is gone, not that of the reader', async () => {
    const answer = () => Promise.reject(new AclNotFound())
    const { client, token, signIn } = guardedPage({ dns: { answer, ask: answer } })
    await signIn(token('reader', hosts))
    const page = await client.open('dns?name=x')
    assert.equal(page.status, 500)
    matchSnapshot(page.lead)
  })
})
