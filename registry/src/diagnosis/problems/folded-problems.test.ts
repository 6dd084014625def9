import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { killed } from '../../../test/web/sample-projects.ts'
import { minute } from '../../../test/web/sample-sites.ts'
import { TenProjects } from '../../../test/web/ten-projects.ts'
import { entryNotices } from '../../api/entry-point.ts'
import { dataUnit } from '../../api/ownership.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { reportedProblems } from './reported-problems.ts'

async function lostHost() {
  const cluster = await TenProjects.create()
  const { sites } = cluster
  const reported = () => reportedProblems(sites.api, completed(clusterStateSteps(sites.api)), sites.node.options)
  cluster.loseHost()
  return { cluster, sites, reported, titles: () => reported().cluster.map(({ title }) => title) }
}

describe('a lost host with five of ten projects', () => {
  it('is one alert during the takeovers, which does not end an earlier alert about a site', async () => {
    const { reported } = await lostHost()
    const { cluster, isCovered } = reported()
    assert.equal(cluster.length, 1)
    matchSnapshot(cluster[0]!.detail)
    assert.equal(isCovered('site/wiki.example.com'), true)
    assert.equal(isCovered('site/shop.example.com'), false)
  })

  it('has one alert for all losses afterwards, beside the alerts about the host and the voters', async () => {
    const { cluster, reported } = await lostHost()
    await cluster.finishTakeovers()
    const alerts = reported().cluster
    assert.deepEqual(alerts.map(({ id }) => id.replace(/\/.*/, '')).sort(), ['disarmed', 'silent', 'takeover-project'])
    const { title, detail } = alerts.find(({ id }) => id.startsWith('takeover-'))!
    matchSnapshot(`${title}\n${detail}`)
  })

  it('calls a takeover late only after a further minute, and then alerts about its site', async () => {
    const { cluster, sites, titles } = await lostHost()
    cluster.setTime(2 * minute)
    assertMentions(sites.status().Headline, 'almost done')
    assert.equal(titles().length, 1)
    cluster.setTime(3 * minute)
    assertMentions(sites.status().Headline, 'longer than expected')
    assertMentions(titles(), 'wiki.example.com is down')
  })

  it('shows a project that will not fail over as down, and alerts about its site', async () => {
    const { sites, titles } = await lostHost()
    await sites.own(dataUnit, { owner: 'host2', standby: 'host3', members: ['db', 'web'], isArmed: false }, 'wiki')
    const { Problems, Overview } = sites.status()
    assert.equal(
      Problems[0]!.Table!.Projects.find(({ Name }) => Name === 'wiki')!.State,
      'wiki-db and wiki-web are down',
    )
    assert.equal(Overview!.Projects!.find(({ Name }) => Name === 'wiki')!.Text, 'down')
    assert.deepEqual(titles().sort(), ['host2 is unreachable', 'wiki.example.com is down'])
  })

  it('leaves the outage of a site on another host a problem of its own', async () => {
    const { sites } = await lostHost()
    const names = ['shop', ...TenProjects.ofHost2].map((project) => `${project}.example.com`)
    for (const host of ['host1', 'host3']) sites.notice(host, entryNotices.site, ...names)
    assert.deepEqual(
      sites.status().Problems.map(({ ID }) => ID),
      ['silent/hosts/host2', 'site/shop.example.com'],
    )
  })

  it('is one problem also while only one proxy has noticed the outage', async () => {
    const { sites, titles } = await lostHost()
    sites.clearNotices('host3')
    const problemIds = () => sites.status().Problems.map(({ ID }) => ID)
    assert.deepEqual(problemIds(), ['silent/hosts/host2'])
    assert.equal(titles().length, 1)
    sites.notice('host1', entryNotices.site, 'shop.example.com')
    assertMentions(titles(), 'shop.example.com fails through the proxy on host1')
  })

  it('shows the projects as running afterwards, and keeps their losses while the host is away', async () => {
    const { cluster, sites } = await lostHost()
    await cluster.finishTakeovers()
    assert.deepEqual([...new Set(sites.status().Projects!.map(({ Status }) => Status))], ['passing'])
    cluster.setTime(10 * minute)
    assertMentions(sites.status().Problems[0]!.Detail, 'wiki: failed over to host3; lost writes: up to 32 seconds')
    sites.run('host3', 'wiki', 'cache', killed)
    assert.equal(sites.status().Projects!.find(({ Name }) => Name === 'wiki')!.Status, 'critical')
  })

  it('lists no replaced container among the other services', async () => {
    const { cluster, sites } = await lostHost()
    await cluster.finishTakeovers()
    assert.equal(sites.status().Overview!.OtherServices, 0)
    assert.doesNotMatch(await sites.read(''), /Other services|5672/)
    sites.offer('host1', 'grafana')
    assert.equal(sites.status().Overview!.OtherServices, 1)
  })
})
