import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { type Changes, exited, mounted, needs, reported } from '../../../test/reported-containers.ts'
import { PageReader } from '../../../test/web/page-reader.ts'
import { abandonedCheckId } from '../../api/abandoned-hosts.ts'
import { entryNotices, entryService, floatingService, retriedOrderFact, sitesInTags } from '../../api/entry-point.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { clusterStatusSteps } from '../cluster-status.ts'
import { whatIfSteps } from '../what-if.ts'
import { reportedProblems } from './reported-problems.ts'

const site = 'blog.example.com'
const tags = ['traefik.enable=true', `traefik.http.routers.blog.rule=Host(\`${site}\`)`]

/** web runs on golden and host2, and its database on host3. */
function blog(proxies: string[], holders?: string[]) {
  const reader = new PageReader()
  const members = { golden: 'alive', host2: 'alive', host3: 'alive' } as const
  reader.setServers(members)
  const report = (node: string, ...containers: [string, Changes][]) =>
    reader.node.apply({
      ...{ type: 'containers.update', node, projects: ['my_shop'], isConfirmed: true, removed: [] },
      containers: containers.map(([service, changes]) => reported(service, changes)),
    })
  for (const name of Object.keys(members)) {
    const meta = { address: '10.0.0.50', ...(holders?.includes(name) && { held: 'yes' }) }
    const entry = [{ name: entryService }, ...(holders ? [{ name: floatingService, address: '10.0.0.2', meta }] : [])]
    const services = [
      ...(name === 'host3' ? [] : [{ name: 'my-shop-web', tags }]),
      ...(proxies.includes(name) ? entry : []),
    ]
    reader.register({ name, services: [{ name: 'rollcall-network' }, ...services] })
    const web = { name: `my_shop-web-${name}`, urls: [`https://${site}`], ...needs('lookup', 'db') }
    report(name, name === 'host3' ? ['db', mounted('my_shop_data')] : ['web', web])
  }
  const status = () => [...clusterStatusSteps(reader.api, reader.node.options)].at(-1)!
  return {
    ...{ reader, report, status },
    titles: () => status().Problems.map(({ Title }) => Title.replace(/ \(.*/, '')),
    first: () =>
      status().Problems.map(({ Title, Detail, Next }) => `${Title}. ${Detail} ${Next.Node}$ ${Next.Command}`)[0] ?? '',
    notice(node: string, kind: string, subject = '', reason = '', facts = {}) {
      const notices = [{ kind, subject, reason, service: '', since: 1_000, facts }]
      reader.node.apply({ type: 'notices.set', node, source: 'program/entry', notices })
      if (node === 'golden') Object.assign(reader.api, { notices: { own: () => notices } })
    },
    lose(name: string) {
      reader.setServers({ ...members, [name]: 'failed' })
      reader.register({ name, serfHealth: 'critical' })
    },
    whatIf: (...gone: string[]) =>
      [...whatIfSteps(reader.api, gone, 0)].at(-1)!.Consequences.map(({ Status, Text }) => `${Status}: ${Text}`),
  }
}

describe('a site', () => {
  it('is no problem while it works', () => {
    for (const cluster of [blog(['host2']), blog(['golden', 'host2'], ['host2'])])
      assert.deepEqual(cluster.titles(), [])
  })

  it('is down without its only proxy, in the headline and in notifications', () => {
    const { lose, status, first, reader } = blog(['host2'])
    lose('host2')
    assert.equal(status().Headline, `${site} is down`)
    matchSnapshot([first(), status().Problems[1]?.Detail])
    assert.equal(
      reportedProblems(reader.api, completed(clusterStateSteps(reader.api)), reader.node.options).cluster[0]?.title,
      `${site} is down`,
    )
  })

  it('is down if Traefik has stopped, or if no host holds the floating address', () => {
    const stopped = blog(['host2'])
    stopped.notice('host2', entryNotices.proxy)
    const unheld = blog(['golden', 'host2'], ['host2'])
    unheld.lose('host2')
    matchSnapshot([stopped.first(), unheld.first()])
  })

  it('is not down when another host holds the address, or a proxy remains', () => {
    for (const cluster of [blog(['golden', 'host2'], ['golden']), blog(['golden', 'host2'])]) {
      cluster.lose('host2')
      assert.deepEqual(cluster.titles(), ['host2 is unreachable'])
      matchSnapshot(cluster.first())
    }
  })

  it("names the database's host as the cause, and the commands that restore the site", () => {
    const { lose, notice, first } = blog(['host2'])
    lose('host3')
    notice('host2', entryNotices.site, site, 'responds with status 500')
    assertMentions(first(), `${site} is down`, 'host3', 'my_shop-db', 'docker rollcall abandon host3')
    matchSnapshot(first())
  })

  it('names a crashed container as the cause', () => {
    const { report, notice, first } = blog(['host2'])
    report('host3', ['db', exited('crashed', 1)])
    notice('host2', entryNotices.site, site, 'responds with status 502')
    assertMentions(first(), `${site} is down`, 'my_shop-db is down', 'host3$ docker logs')
  })

  it('names the proxy through which it fails, or which lacks its certificate or has a failing hook', () => {
    for (const [kind, subject, reason] of [
      [entryNotices.site, site, 'responds with status 504'],
      [entryNotices.certificate, site, 'has no certificate'],
      [entryNotices.hook, '', 'exited with status 1'],
    ] as const) {
      const { notice, first, status } = blog(['golden', 'host2'])
      notice('host2', kind, subject, reason)
      assert.doesNotMatch(status().Headline, /down/)
      matchSnapshot(first())
    }
  })

  it('needs no command for a certificate that the entry host will order again', () => {
    const { notice, first } = blog(['golden', 'host2'])
    notice('host2', entryNotices.certificate, site, 'has no certificate', { [retriedOrderFact]: 'yes' })
    matchSnapshot(first())
  })

  it('is at risk while two hosts hold the floating address', () =>
    matchSnapshot(blog(['golden', 'host2'], ['golden', 'host2']).first()))

  it('is at risk while a host without HTTPS can take the floating address', () => {
    const { reader, first } = blog(['golden', 'host2'], ['host2'])
    reader.register({ name: 'host2', services: [{ name: entryService, meta: { https: 'yes' } }] })
    assertMentions(first(), 'Traefik on golden serves no HTTPS', '$ docker rollcall init --https')
  })

  it('needs the tag traefik.enable', () =>
    assert.deepEqual([sitesInTags(tags), sitesInTags(tags.slice(1))], [[`https://${site}`], []]))

  it('comes first in what-if', () => {
    const answers = [blog(['host2']), blog(['golden', 'host2']), blog(['golden', 'host2'], ['host2'])].map(
      (each) => each.whatIf('host2')[0],
    )
    assert.deepEqual(
      answers.map((each) => each?.split(':')[0]),
      ['critical', 'warning', 'passing'],
    )
    matchSnapshot([...answers, blog(['host3']).whatIf('golden', 'host2')[0]])
  })
})

describe('a database on two hosts', () => {
  it('has no separate data if one of the hosts was abandoned', () => {
    const { reader, report, lose, titles } = blog([])
    lose('host3')
    report('golden', ['db', mounted('my_shop_data')])
    assertMentions(titles(), 'separate data')
    reader.register({ name: 'host3', serfHealth: 'critical', checks: [{ id: abandonedCheckId, status: 'critical' }] })
    assert.deepEqual(titles(), ['host3 is unreachable'])
  })

  it('is moving while the command runs', () => {
    const { reader, report, titles, first } = blog([])
    report('host2', ['db', { ...mounted('my_shop_data'), state: 'created', health: '' }])
    assertMentions(titles(), 'hides')
    const deployments = () => [{ deployment: { Project: 'my_shop', Action: 'move', Result: 'running', Changes: [] } }]
    Object.assign(reader.node.store, { deployments })
    assert.deepEqual(titles(), ['my_shop-db is moving'])
    matchSnapshot(first())
  })
})
