import assert from 'node:assert/strict'
import { traefikElements } from './labels.ts'
import { overlapOf, routesOf } from './routes.ts'

/** A rule, or the settings of a router. */
type Router = string | Record<string, string>

function routes(router: Router) {
  const { protocol = 'http', ...settings } = typeof router === 'string' ? { rule: router } : router
  const labels = Object.entries(settings).map(([key, value]) => [`traefik.${protocol}.routers.a.${key}`, value])
  return routesOf(traefikElements(Object.fromEntries(labels))[0]!)
}

const shop = 'Host(`shop.test`)'
const api = `${shop} && PathPrefix(\`/api\`)`
const tcp = { protocol: 'tcp', rule: 'HostSNI(`shop.test`)' }

describe('the routes of two routers', () => {
  const cases: [title: string, Router, Router, overlap?: string][] = [
    ['one host name in two spellings', 'host("Shop.test.")', shop, 'same'],
    ['the path / and no path', `${shop} && PathPrefix(\`/\`)`, shop, 'same'],
    ['one of several host names', `(Host(\`a.test\`) || ${shop}) && PathPrefix(\`/api\`)`, api, 'same'],
    ['a further condition', `${shop} && Header(\`X-Canary\`, \`1\`)`, shop, 'same'],
    ['HTTP and HTTPS', { rule: shop, entrypoints: 'web' }, { rule: shop, entrypoints: 'websecure' }, 'same'],
    ['a TCP router at the port of HTTPS', tcp, api, 'same'],
    ['a TCP router at a port of its own', { ...tcp, entrypoints: 'postgres' }, shop],
    ['different paths', shop, api],
    ['the home page alone', `${shop} && Path(\`/\`)`, shop],
    ['a path that the longer rule leaves out', `${shop} && !PathPrefix(\`/api\`)`, api],
    ['a negated host name', `!${shop}`, shop],
    ['rules without a host', 'PathPrefix(`/`)', 'PathPrefix(`/`)'],
    ['TCP routers for all names', { ...tcp, rule: 'HostSNI(`*`)' }, { ...tcp, rule: 'HostSNI(`*`)' }],
    ['a broader rule that is longer', `${shop} || Host(\`www.shop.test\`) || Host(\`a.test\`)`, api, 'outranks'],
    ['a broader rule with a priority', api, { rule: shop, priority: '100' }, 'outranked'],
    ['a pattern that matches the host name', 'HostRegexp(`^.+\\.test$`)', shop, 'outranks'],
    ['such a pattern with a low priority', { rule: 'HostRegexp(`^.+\\.test$`)', priority: '1' }, shop],
    ['a pattern for other names', 'HostRegexp(`^.+\\.example$`)', shop],
    ['an invalid pattern', 'HostRegexp(`^(.+\\.test$`)', shop],
  ]
  for (const [title, first, second, overlap] of cases)
    it(`${overlap ? 'overlap' : 'do not overlap'} with ${title}`, () => {
      const found = routes(first).flatMap((one) => routes(second).flatMap((other) => overlapOf(one, other) ?? []))
      assert.deepEqual(found, overlap ? [overlap] : [])
    })

  it('are limited for a rule with 2^40 alternatives', () => {
    assert.equal(routes([shop, ...Array(40).fill('(Method(`GET`) || Method(`PUT`))')].join(' && ')).length, 1000)
  })
})
