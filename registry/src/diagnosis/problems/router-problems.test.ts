import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { SampleSites } from '../../../test/web/sample-sites.ts'
import { entryNotices } from '../../api/entry-point.ts'
import type { Notice } from '../../api/notices.ts'

const site = 'wiki.example.com'
const noRoute = { kind: entryNotices.route, subject: site }
const noCertificate = { kind: entryNotices.certificate, subject: site, reason: 'has no certificate' }
const rejection = (fields: Partial<Notice>) => ({ kind: entryNotices.router, subject: 'wiki', ...fields })
const missingLogin = rejection({ reason: 'middleware "login@consulcatalog" does not exist' })

describe('a router that Traefik rejects', () => {
  let sites: SampleSites
  beforeEach(async () => {
    sites = await SampleSites.create({ proxies: ['host2'], hasFloatingAddress: false })
  })

  function problemsWith(...reported: Partial<Notice>[]): string[] {
    const defaults = { kind: '', subject: '', reason: '', service: 'wiki-app', since: 1_000, facts: {} }
    const notices = reported.map((each) => ({ ...defaults, ...each }))
    sites.node.apply({ type: 'notices.set', node: 'host2', source: 'program/entry', notices })
    return sites.status().Problems.map(({ Title, Detail, Next }) => `${Title}. ${Detail} ${Next.Node}$ ${Next.Command}`)
  }

  it("is the cause of its site's outage, with Traefik's reason, in its project only", () => {
    matchSnapshot(problemsWith(noRoute, noCertificate, rejection({ reason: 'entryPoint "https" doesn\'t exist' })))
    const { Headline, Overview } = sites.status()
    assert.equal(Headline, `${site} is down`)
    assert.deepEqual(
      Overview?.Projects?.filter(({ Status }) => Status === 'critical').map(({ Name }) => Name),
      ['wiki'],
    )
  })

  it('is a problem of its own while another router serves the site', () => matchSnapshot(problemsWith(missingLogin)))

  it('names the unhealthy service that defines its middleware', () => {
    const tags = ['traefik.enable=true', 'traefik.http.middlewares.login.forwardauth.address=http://sso']
    sites.register({ name: 'host3', services: [{ name: 'sso', tags, checks: [{ id: 'sso', status: 'critical' }] }] })
    assertMentions(problemsWith(noRoute, missingLogin)[0] ?? '', site, 'login', 'sso defines')
  })

  it('replaces the advice on DNS if its certificate resolver is unknown', () =>
    matchSnapshot(problemsWith(noCertificate, rejection({ facts: { resolver: 'le', resolvers: 'letsencrypt' } }))))

  it('has the correct form of a label that Traefik loads without serving the site', () =>
    matchSnapshot(
      [
        { ruleFault: 'has Host(`wiki.test:80`), which matches no request', correctRule: 'Host(`wiki.test`)' },
        { lackingScheme: 'http' },
        { lackingScheme: 'https' },
      ].flatMap((facts) => problemsWith(rejection({ facts }))),
    ))

  it("leads to Traefik's log if Traefik has dropped the router", () =>
    matchSnapshot(problemsWith(rejection({ facts: { dropped: 'yes' } }))))

  it('is no problem in a project with its own Traefik', () => {
    sites.run('host3', 'wiki', 'proxy', { image: 'traefik:v2.11' })
    assert.deepEqual(problemsWith(missingLogin), [])
  })
})

describe('a router with TLS but without a certificate resolver', () => {
  it('is named as the cause of a missing certificate', async () => {
    const sites = await SampleSites.create({ proxies: ['host2'], hasFloatingAddress: false })
    const tags = ['enable=true', 'http.routers.shop.rule=Host(`shop.test`)', 'http.routers.shop.tls=true']
    sites.register({ name: 'host3', services: [{ name: 'shop', tags: tags.map((tag) => `traefik.${tag}`) }] })
    sites.notice('host2', entryNotices.certificate, 'shop.test')
    matchSnapshot(sites.status().Problems.map(({ Detail }) => Detail))
  })
})
