/** Pages for tokens that may see a part: they neither show more, nor take what is hidden for a failure. */
import assert from 'node:assert/strict'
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
  return { ...page, text: async (address: string) => (await client.open(address)).text }
}

describe('pages for a token that may see a part', () => {
  it('have the services of its rules only', async () => {
    const { text } = await withServices(`${hosts} service "web" { policy = "read" }`)
    for (const address of ['', 'services', 'hosts', 'hosts/golden', 'events', 'cluster'])
      assert.doesNotMatch(await text(address), /billing/, address)
    assert.match(await text('search?q=billing'), /Nothing is called “billing”/)
    assert.match(await text('services'), /web/)
    assert.match(await text('services/billing'), /“reader” may not read the service billing/)
  })

  it('have nothing of a hidden host in the history of a service', async () => {
    const historyFor = async (rules: string) => {
      const { node, text } = await withServices(`${rules} service "web" { policy = "read" }`)
      Object.assign(node.options.clock, { wall: () => 1000 })
      const checks = [check('up', { serviceId: 'web', status: 'critical', output: 'refused' })]
      node.apply({
        type: 'catalog.register',
        node: { ...node.node, id: '', name: 'other' },
        service: service('web'),
        checks,
      })
      return /History ([^.]*)/.exec(await text('services/web'))?.[1]
    }
    assert.equal(await historyFor(hosts), 'Failed in part once')
    assert.equal(await historyFor('node "golden" { policy = "read" }'), 'Answered without a failure')
  })

  it('answer DNS questions about what it may read', async () => {
    const { text } = await withServices(`${hosts} service "web" { policy = "read" }`)
    assert.match(await text('dns?name=web.service.consul'), /web\.service\.consul leads to 1 instance/)
    assert.match(await text('dns?name=billing.service.consul'), /“reader” may not read the service billing/)
    assert.match(await text('dns?name=billing.service.consul&go=1'), /“reader” may not read the service billing/)
    assert.match(await text('dns?name=10.0.0.1'), /“reader” may not read all services/)
    const blind = await withServices('service_prefix "" { policy = "read" }')
    assert.match(await blind.text('dns?name=web.service.consul'), /“reader” may not read all hosts/)
    assert.match(await blind.text('dns?name=golden.node.consul'), /“reader” may not read the host golden/)
  })

  it('do not take servers that it may not see for lost ones', async () => {
    const { text } = await withServices('key_prefix "" { policy = "read" }')
    assert.match(await text('cluster'), /One server decides alone/)
    assert.match(await text(''), /^ You may see no service here/)
    assert.match(await text('services'), /^ You may see no service here/)
  })

  it('delete a folder only as a whole, and name the key that is in the way', async () => {
    const { node, client } = await withServices(
      'key_prefix "" { policy = "write" } key "apps/root" { policy = "read" }',
    )
    for (const key of ['apps/a', 'apps/root']) node.apply({ type: 'kv.set', key, value: Buffer.from('x'), flags: '0' })
    const refused = await client.submit(await client.open('keys/delete?key=apps/'))
    assert.match(refused.text, /“reader” may not change the key apps\/root/)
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
    assert.match(page.text, /That did not work ACL not found/)
  })
})
