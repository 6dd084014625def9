/** What the visitors of a real Traefik get while a site has no container. */
import assert from 'node:assert/strict'
import { createServer } from 'node:http'
import type { ReportedContainer } from 'registry/container-reports'
import { lockPrefix } from 'registry/deployments'
import { ownershipFormat, ownershipKey } from 'registry/ownership'
import { exited, reported } from '../../registry/test/reported-containers.ts'
import { ProjectReporter } from '../../registry/test/web/project-reporter.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import { until } from '../../test/until.ts'
import { unavailablePage } from '../src/entry/fallback-pages.ts'
import { checkSite } from '../src/entry/site-checks.ts'
import { LoopbackEntry, loopback } from './loopback-entry.ts'

describe('a request without a route', () => {
  const entry = new LoopbackEntry()
  const { agent, kv, operator, session } = entry.client
  const reporter = new ProjectReporter()
  const site = 'shop.test'
  const rule = `Host(\`${site}\`)`
  const web = reported('web', { project: 'shop', urls: [`https://${site}`] })
  const statusOf = async (name: string, path?: string) => (await entry.visit(name, path)).status

  before(async () => {
    await entry.start()
    await entry.addRecord(site)
  })
  after(() => {
    reporter.stop()
    return entry.stop()
  })

  async function report(...containers: ReportedContainer[]): Promise<void> {
    await reporter.report(entry.cluster.host(1), containers)
    await until('the cluster has the sites', async () => {
      const urls = (await operator.projects()).value.flatMap(({ URLs }) => URLs)
      return `${urls}` === `${containers.flatMap((each) => each.urls)}`
    })
  }

  /** Lets every grace period of the sidecar end. */
  async function settle(): Promise<void> {
    for (let round = 0; round < 3; round++) {
      entry.advance(60_000)
      await entry.sites.refresh()
    }
  }

  it("gets Traefik's 404 page for an unknown name", async () => {
    const { status, body } = await entry.visit('unknown.test')
    assert.equal(status, 404)
    assert.equal(body, '404 page not found\n')
  })

  it("gets 503 with the site's certificate after the container has stopped", async () => {
    await report(web)
    await entry.run('shop-1', rule)
    await until('the site has a certificate', () => entry.hasCertificate(site))
    await report({ ...web, ...exited('stopped') })
    await agent.deregisterService('shop-1')
    await entry.untilStatus(503, site)
    await settle()
    const { status, headers, body } = await entry.visit(site, '/cart?item=1')
    assert.equal(status, 503)
    assert.equal(headers['retry-after'], '10')
    assert.equal(headers['cache-control'], 'no-store')
    matchSnapshot(body)
    assert.ok(await entry.hasCertificate(site))
    assert.equal(await statusOf('SHOP.test'), 503)
    assert.equal(await statusOf(`www.${site}`), 404)
  })

  it('is no failure for the site check, unless the user has chosen the path', async () => {
    const proxy = { host: loopback, http: entry.ports.http, https: entry.ports.https }
    const kinds = async (setting: string) =>
      (await checkSite({ url: `https://${site}`, service: 'shop', setting }, proxy, Date.now())).map(({ kind }) => kind)
    assert.deepEqual(await kinds(''), ['site-route'])
    assert.deepEqual(await kinds('/health'), ['site-failure'])
  })

  it('never gets 404 while Traefik drops and loads the route', async () => {
    const statuses = new Set<number | undefined>()
    let isOver = false
    const visitors = Array.from({ length: 3 }, async () => {
      while (!isOver) statuses.add(await statusOf(site))
    })
    try {
      for (let round = 0; round < 3; round++) {
        await entry.run('shop-1', rule)
        await entry.untilStatus(200, site)
        await settle()
        await agent.fail('service:shop-1')
        await entry.untilStatus(503, site)
        await agent.pass('service:shop-1')
        await entry.untilStatus(200, site)
        await settle()
        await agent.deregisterService('shop-1')
        await entry.untilStatus(503, site)
      }
    } finally {
      isOver = true
      await Promise.all(visitors)
    }
    assert.deepEqual([...statuses].sort(), [200, 503])
  })

  it('gets 503 while a command or a takeover leaves no container, and 404 after the project has gone', async () => {
    const lock = await session.create()
    await kv.put(`${lockPrefix}shop`, '', { acquire: lock })
    await report()
    await settle()
    assert.equal(await statusOf(site), 503)
    const ownership = {
      format: ownershipFormat,
      serial: 1,
      epoch: 2,
      changedAt: 0,
      plan: '',
      isLossless: false,
      isReturn: false,
      owner: 'host2',
      standby: 'host1',
      isStarting: true,
      isArmed: false,
      isExclusive: true,
      isSuspended: false,
      reason: '',
      takeovers: [],
    }
    await kv.put(ownershipKey('shop', 'web'), JSON.stringify(ownership))
    await session.destroy(lock)
    await settle()
    assert.equal(await statusOf(site), 503)
    await kv.delete(ownershipKey('shop', 'web'))
    await settle()
    assert.equal(await statusOf(site), 404)
  })

  it('gets 503 only below the prefix of a site', async () => {
    await report({ ...web, ...exited('stopped'), urls: [`https://${site}/wiki`] })
    await settle()
    assert.equal(await statusOf(site, '/wiki/page'), 503)
    assert.equal(await statusOf(site, '/other'), 404)
  })

  it('gets 404 if it fails another condition of a running site', async () => {
    await entry.run('hook-1', 'Host(`hook.test`) && Path(`/push`)')
    await entry.untilStatus(200, 'hook.test', '/push')
    await settle()
    assert.equal(await statusOf('hook.test'), 404)
  })

  it('differs from a request that a container has received, which gets 502', async () => {
    await entry.run('crash-1', 'Host(`crash.test`)', { respond: ({ socket }) => socket.destroy() })
    await entry.untilStatus(502, 'crash.test')
  })

  const login = ['traefik.http.middlewares.login.basicauth.users=ann:{SHA}secret']
  const startLogin = () => entry.run('login-1', 'Host(`login.test`)', { tags: login })

  it("gets 503 while another container's middleware is absent or unhealthy", async () => {
    await entry.run('wiki-1', 'Host(`wiki.test`)', { labels: ['middlewares=login'] })
    await settle()
    assert.equal((await entry.untilStatus(503, 'wiki.test')).body, unavailablePage)
    await startLogin()
    await entry.untilStatus(401, 'wiki.test')
    await agent.fail('service:login-1')
    await entry.untilStatus(503, 'wiki.test')
    await settle()
    assert.equal(await statusOf('wiki.test'), 503)
    await agent.deregisterService('login-1')
  })

  it('never reaches the site through a wider router while its middleware is absent', async () => {
    const admin = ['rule=Host(`blog.test`) && PathPrefix(`/admin`)', 'middlewares=login']
    await entry.run('blog-1', 'Host(`blog.test`)', { tags: admin.map((tag) => `traefik.http.routers.admin.${tag}`) })
    await entry.untilStatus(200, 'blog.test')
    assert.equal(await statusOf('blog.test', '/admin'), 503)
    await startLogin()
    await entry.untilStatus(401, 'blog.test', '/admin')
    await agent.deregisterService('login-1')
    await until('Traefik drops the middleware', async () => (await statusOf('blog.test', '/admin')) !== 401)
    assert.equal(await statusOf('blog.test', '/admin'), 503)
  })

  it('never reaches the site through a wider router while two versions define its middleware', async () => {
    const tagsWith = (range: string) => [
      'traefik.http.routers.office.rule=Host(`firm.test`) && PathPrefix(`/admin`)',
      'traefik.http.routers.office.middlewares=office',
      `traefik.http.middlewares.office.ipallowlist.sourcerange=${range}`,
    ]
    await entry.run('firm-1', 'Host(`firm.test`)', { tags: tagsWith('192.0.2.7') })
    await entry.untilStatus(403, 'firm.test', '/admin')
    await entry.run('firm-2', 'Host(`firm.test`)', { tags: tagsWith('192.0.2.8') })
    await until('Traefik drops the middleware', async () => (await statusOf('firm.test', '/admin')) !== 403)
    assert.equal(await statusOf('firm.test', '/admin'), 503)
    for (const id of ['firm-1', 'firm-2']) await agent.deregisterService(id)
  })

  it("is reported with Traefik's reason if Traefik rejects the router", async () => {
    await entry.run('umlaut-1', 'Host(`bücher.test`)')
    await entry.run('typo-1', 'Host(`typo.test`)', { labels: ['entrypoint=websecure'] })
    await entry.run('resolver-1', 'Host(`resolver.test`)', { labels: ['tls.certresolver=myresolver'] })
    await entry.run('plain-1', 'Host(`plain.test`)', { labels: ['entrypoints=web,https'] })
    const needless = ['rule=Host(`last.test`)', 'entrypoints=http'].map((tag) => `traefik.http.routers.needless.${tag}`)
    await entry.run('last-1', 'Host(`last.test`)', { tags: needless })
    await entry.untilStatus(200, 'last.test')
    const conditions = await entry.rejectedRouters()
    const faults = Object.fromEntries(conditions.map(({ subject, reason, facts }) => [subject, reason ?? facts]))
    assert.deepEqual(Object.keys(faults).sort(), ['admin', 'plain', 'resolver', 'typo', 'umlaut', 'wiki'])
    assert.equal(faults.wiki, 'middleware "login@consulcatalog" does not exist')
    assert.equal(faults.plain, `entryPoint "https" doesn't exist`)
    assert.match(faults.umlaut, /non-ASCII characters are not allowed/)
    assert.deepEqual(faults.typo, { dropped: 'yes' })
    assert.deepEqual(faults.resolver, { resolver: 'myresolver', resolvers: 'letsencrypt' })
  })

  it("gets nothing from Traefik's API without the secret path, even through a router to api@internal", async () => {
    await entry.run('dashboard-1', 'Host(`dashboard.test`)', { labels: ['service=api@internal'] })
    await entry.untilStatus(200, 'dashboard.test', '/secret/api/version')
    for (const path of ['/', '/api/rawdata', '/api/version', '/dashboard/'])
      assert.equal(await statusOf('dashboard.test', path), 404, path)
  })

  it("goes to the user's own catch-all router", async () => {
    await entry.run('rest-1', 'PathPrefix(`/`)', { labels: ['priority=1'] })
    assert.equal((await entry.untilStatus(200, site, '/wiki')).body, 'rest-1')
    await agent.deregisterService('rest-1')
    await entry.untilStatus(503, site, '/wiki')
  })

  it("goes to the user's own catch-all router for TCP", async () => {
    const Port = await entry.listen(createServer((_, response) => response.end('through TCP')))
    const Tags = ['enable=true', 'tcp.routers.raw.rule=HostSNI(`*`)', 'tcp.routers.raw.tls=true'].map(
      (tag) => `traefik.${tag}`,
    )
    await agent.registerService({ Name: 'raw', Address: loopback, Port, Tags })
    assert.equal((await entry.untilStatus(200, 'unknown.test')).body, 'through TCP')
    await agent.deregisterService('raw')
    await entry.untilStatus(404, 'unknown.test')
  })

  it('gets the same answers without a leader, also for a site that is new to the sidecar', async () => {
    await entry.run('late-1', 'Host(`late.test`)')
    await entry.untilStatus(200, 'late.test')
    await agent.fail('service:late-1')
    await until('the catalog has the failure', async () =>
      (await entry.client.health.service('late')).value[0]?.Checks.some(({ Status }) => Status === 'critical'),
    )
    await entry.cluster.host(2).process?.killNow()
    await until('the leader is lost', async () => (await entry.cluster.host(1).leader()) === '')
    await settle()
    await entry.untilStatus(503, 'late.test')
    assert.equal(await statusOf(site, '/wiki'), 503)
    assert.equal(await statusOf('unknown.test'), 404)
  })
})
