import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { check, service } from '../../test/store/samples.ts'
import { guardedPage } from '../../test/web/guarded-page.ts'

describe('passwords in the catalog', () => {
  it('are on no page, and Meta from variables is shown as such', async () => {
    const { node, client, signIn, token } = guardedPage()
    const meta = {
      db_password: 'Zb7pQ2',
      dsn: 'host=db password=Zb7pQ2',
      region: 'eu',
      'registrator-variables': 'region',
    }
    const tags = ['blue', 'traefik.http.middlewares.login.basicauth.users=a:Zb7pQ2, b:Zb7pQ2']
    const failing = check('http', { serviceId: 'web', status: 'critical', output: 'GET http://web/?token=Zb7pQ2: 500' })
    node.apply({ type: 'catalog.register', node: node.node, service: service('web'), checks: [] })
    node.apply({
      type: 'catalog.register',
      node: node.node,
      service: service('web', { meta, tags }),
      checks: [failing],
    })
    await signIn(token('reader', 'node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }'))
    const addresses = [
      '',
      'services',
      'services/web',
      'hosts/golden',
      'events',
      'search?q=web',
      'search?q=host',
      'dns?name=web.service.consul',
      'dns?name=red.web.service.consul',
    ]
    for (const address of addresses) {
      const { text } = await client.open(address)
      assert.match(text, /web|host/, address)
      assert.doesNotMatch(text, /Zb7pQ2/, address)
    }
    assert.match((await client.open('events')).text, /basicauth\.users=…/)
    matchSnapshot((await client.open('services/web')).lines.filter((line) => /^eu\b|region/.test(line)))
  })
})
