import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { mounted } from '../../../test/reported-containers.ts'
import { guardedPage } from '../../../test/web/guarded-page.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { killed, projectContainer, reportCommand, stopped } from '../../../test/web/sample-projects.ts'
import { minute, now, SampleSites, type SiteSetup } from '../../../test/web/sample-sites.ts'
import { recoveryService } from '../../api/backup-reports.ts'
import { entryNotices, entryService, floatingService } from '../../api/entry-point.ts'
import { pathReportAsMeta } from '../../api/network-paths.ts'
import { backupsAnswer, type OverviewShape, projectOverview, sitesAnswer, survivalAnswer } from '../../api/overview.ts'
import { overviewLines } from '../../api/overview-text.ts'
import { privateNetworkService } from '../../model.ts'
import { clusterStatusSteps, projectShapeSteps } from '../cluster-status.ts'

const statuses = (overview: OverviewShape | undefined): string =>
  [sitesAnswer, survivalAnswer, backupsAnswer].map((answer) => answer(overview!).Status || 'none').join(' ')

const two = ['host1', 'host2']
const five = { servers: [...two, 'host3', 'host4', 'host5'] }
const wiki = { urls: ['https://wiki.example.com'] }
const onTwo = (change: (sites: SampleSites, host: string) => void) => (sites: SampleSites) =>
  two.map((host) => change(sites, host))
const unchanged = () => {}

/** The statuses for sites, host loss and backups after one change of a cluster in which all is well. */
const cases: Record<string, [string, (sites: SampleSites) => unknown, SiteSetup?]> = {
  'two voters': ['passing warning passing', unchanged, { servers: two }],
  'a single proxy': ['passing warning passing', unchanged, { proxies: ['host1'] }],
  'no proxy': ['unknown unknown passing', unchanged, { proxies: [] }],
  'no floating address': ['passing unknown passing', unchanged, { hasFloatingAddress: false }],
  'a dead proxy whose address does not move': [
    'warning unknown passing',
    (sites) => sites.notice('host2', entryNotices.proxy, ''),
    { hasFloatingAddress: false },
  ],
  'a stopped keepalived': [
    'passing unknown passing',
    (sites) => sites.offer('host2', floatingService, { address: '10.0.0.50' }, 'critical'),
    { proxies: two },
  ],
  'a proxy without HTTPS': ['warning unknown passing', (sites) => sites.offer('host2', entryService)],
  'a missing certificate': ['warning unknown passing', (sites) => sites.notice('host2', entryNotices.certificate)],
  'a site that fails everywhere': [
    'critical unknown passing',
    onTwo((sites, host) => sites.notice(host, entryNotices.site)),
    { proxies: two },
  ],
  'a stopped site checker': [
    'unknown warning passing',
    (sites) => sites.offer('host1', entryService, {}, 'critical'),
    { proxies: ['host1'] },
  ],
  'a site without a check': [
    'unknown passing passing',
    (sites) => sites.run('host1', 'wiki', 'app', wiki, { site_check: 'false' }),
  ],
  'a dependency on one host': ['passing warning passing', (sites) => sites.run('host1', 'blog', 'cache')],
  'a missing route': ['unknown passing passing', (sites) => sites.notice('host2', entryNotices.route)],
  'a published port beside a site': [
    'passing unknown passing',
    (sites) => sites.run('host2', 'blog', 'worker', { ports: ['1883->1883/tcp'] }),
  ],
  'a floating address without a holder': [
    'critical unknown passing',
    (sites) => sites.offer('host1', floatingService, { address: '10.0.0.50' }),
  ],
  'a stopped service': ['passing passing passing', (sites) => sites.run('host1', 'blog', 'tool', stopped)],
  'a killed replica': ['passing warning passing', (sites) => sites.run('host1', 'wiki', 'app', killed)],
  'a replica that fails its check': [
    'passing warning passing',
    (sites) => sites.offer('host1', 'wiki-app', {}, 'critical'),
  ],
  'a replica without the route': ['passing warning passing', (sites) => sites.offer('host1', 'wiki-app')],
  'replicas with published ports': [
    'passing unknown passing',
    onTwo((sites, host) => sites.run(host, 'api', 'app', { ports: ['80->80/tcp'] })),
  ],
  'replicas with separate data': [
    'passing unknown warning',
    onTwo((sites, host) => sites.run(host, 'wiki', 'db', { ...mounted('data'), hasDataPerHost: true })),
  ],
  'an unarmed standby': ['passing warning passing', (sites) => sites.own('db', { isArmed: false })],
  'a standby that refuses': [
    'passing warning passing',
    (sites) => sites.own('db', { reason: 'The backup is too old' }),
  ],
  'a stopped recovery process': [
    'passing unknown passing',
    (sites) => sites.offer('host2', recoveryService, {}, 'critical'),
  ],
  'a crashed owner': [
    'warning unknown passing',
    (sites) => sites.run('host3', 'blog', 'db', { ...mounted('data'), ...killed }),
  ],
  'a stale backup': ['passing unknown critical', (sites) => sites.backUp('host3', { at: now - 60 * minute })],
  'a stale backup whose task is new': [
    'passing unknown warning',
    (sites) => sites.backUp('host3', { at: now - 60 * minute, since: now }),
  ],
  'a damaged backup': [
    'passing unknown critical',
    (sites) => sites.backUp('host2', { kind: 'verification', failure: 'damaged' }),
  ],
  'no first backup': ['passing unknown warning', (sites) => sites.backUp('host3', { at: 0, since: now })],
  'a lost standby': ['warning warning warning', (sites) => sites.fail('host2'), five],
  'a service outside projects': ['passing passing passing', (sites) => sites.offer('host2', 'grafana')],
  'a lost owner': ['warning warning passing', (sites) => sites.fail('host3'), five],
  'a lost host without a standby': [
    'warning critical passing',
    (sites) => sites.own('db', { isArmed: false }).then(() => sites.fail('host3')),
    five,
  ],
  'a lost spare host': ['passing passing passing', (sites) => sites.fail('host5'), five],
  'a running takeover': ['warning warning passing', (sites) => sites.beginTakeover()],
  'no leader': ['unknown unknown unknown', (sites) => Object.assign(sites.api, { leader: () => '' })],
  'a single relay': [
    'passing warning passing',
    (sites) => {
      const paths = new Map([['host3', { kind: 'relay', relay: 'host1' } as const]])
      const Hosts = [{ Name: 'host2', Subnet: '10.210.2.0/24', Endpoint: '' }]
      Object.assign(sites.node.store, { networkPeers: () => ({ value: { Hosts, Devices: [] } }) })
      sites.offer('host2', privateNetworkService, pathReportAsMeta({ paths, devices: new Map() }))
    },
  ],
}

describe('the answers of the overview', () => {
  it('are all good with replicas, armed standbys, a floating address and a recent backup', async () => {
    const status = (await SampleSites.create()).status()
    assert.equal(statuses(status.Overview), 'passing passing passing')
    matchSnapshot(overviewLines(status))
  })

  it("count the problems of certificates and of the entry point for the sites' projects", async () => {
    const sites = await SampleSites.create()
    const counts = () => [...projectShapeSteps(sites.api, now)].at(-1)!.map(({ Problems }) => Problems!.length)
    sites.notice('host2', entryNotices.certificate)
    assert.deepEqual(counts(), [1, 0])
    sites.offer('host2', floatingService, { address: '10.0.0.50', held: 'yes' })
    assert.deepEqual(counts(), [2, 1])
  })

  it('for one project mention that another project would stop', async () => {
    const sites = await SampleSites.create()
    sites.run('host1', 'shared', 'db')
    assertMentions(overviewLines(sites.status(), { project: 'wiki' }), 'other projects')
  })

  it('are known on a single host, and unknown on a host that has lost the other hosts', async () => {
    const sites = await SampleSites.create({ servers: ['host1'], proxies: ['host1'] })
    const pool = { ...sites.api.poolState(), isolation: { tried: [], isHeard: false } }
    const own = sites.api.members('lan').filter(({ name }) => name === 'host1')
    Object.assign(sites.api, { poolState: () => pool })
    const ofIsolatedHost = sites.status().Overview!.Uncertainty
    Object.assign(sites.api, { members: () => own })
    sites.notice('host1', entryNotices.site)
    const { Overview, Problems } = sites.status()
    assert.deepEqual([Overview!.Uncertainty, sitesAnswer(Overview!).Status], ['', 'critical'])
    assertMentions(JSON.stringify(Problems[0]), 'blog.example.com')
    assertMentions(ofIsolatedHost, 'no other host')
  })

  for (const [name, [expected, change, setup]] of Object.entries(cases))
    it(`account for ${name}`, async () => {
      const usual = overviewLines((await SampleSites.create()).status())
      const sites = await SampleSites.create(setup)
      await change(sites)
      const status = sites.status()
      assert.equal(statuses(status.Overview), expected)
      matchSnapshot(overviewLines(status).filter((line) => !usual.includes(line)))
    })

  it('leave out the faults of other projects, but not a missing quorum', async () => {
    const sites = await SampleSites.create()
    const ofWiki = () => statuses(projectOverview(sites.status().Overview!, 'wiki'))
    sites.run('host1', 'blog', 'files', mounted('files'))
    sites.notice('host2', entryNotices.site)
    assert.equal(ofWiki(), 'passing passing none')
    assert.doesNotMatch(overviewLines(sites.status(), { project: 'wiki' }).join(), /blog/)
    sites.fail('host3')
    assert.equal(ofWiki(), 'passing warning none')
  })

  it('escape control characters', async () => {
    const sites = await SampleSites.create()
    sites.run('host1', 'blog', 'a\u001b[2Jb', mounted('files'))
    const text = overviewLines(sites.status()).join()
    assert.deepEqual([text.includes('[2Jb'), text.includes('\u001b')], [true, false])
  })

  it('are unknown to a restricted token, and name nothing that the token may not read', async () => {
    const { node, token } = guardedPage()
    node.apply({ type: 'catalog.register', node: node.node, checks: [] })
    node.apply(
      reportCommand('golden', [
        projectContainer('wiki', 'app', wiki),
        projectContainer('wiki', 'vault', mounted('data')),
      ]),
    )
    const read = async (name: string, rule: string): Promise<OverviewShape> => {
      const secret = token(name, `node_prefix "" { policy = "read" } ${rule} { policy = "read" }`)
      return (await node.request('GET', '/v1/rollcall/status', '', { 'X-Consul-Token': secret })).json().Overview
    }
    const restricted = await read('app', 'service "wiki-app"')
    assert.equal(statuses(restricted), 'unknown unknown unknown')
    assert.doesNotMatch(JSON.stringify(restricted), /vault/)
    assert.equal(statuses(await read('all', 'service_prefix ""')), 'unknown warning warning')
  })

  it('are absent without projects', () => {
    const { api, node } = new PageReader()
    const status = [...clusterStatusSteps(api, node.options)].at(-1)!
    assert.deepEqual([status.Overview, overviewLines(status)], [undefined, []])
  })
})

describe('a site that is down during a failover', () => {
  it('is explained by the takeover, and the host is to be abandoned only if no standby takes over', async () => {
    const sites = await SampleSites.create()
    const detail = () => sites.status().Problems[0]?.Detail ?? ''
    for (const host of two) sites.notice(host, entryNotices.site)
    sites.fail('host3')
    const waiting = detail()
    await sites.beginTakeover()
    assert.doesNotMatch(waiting + detail(), /abandon/)
    matchSnapshot([waiting, detail()])
    await sites.own('db', { reason: 'The backup is too old' })
    assertMentions(detail(), 'abandon host3')
  })
})
