import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { exited, mounted } from '../../../test/reported-containers.ts'
import { needs, stopped } from '../../../test/web/sample-projects.ts'
import { minute, now, SampleSites } from '../../../test/web/sample-sites.ts'
import type { BackupReport } from '../../api/backup-reports.ts'
import { entryNotices } from '../../api/entry-point.ts'
import { projectOverview, recoveryPromise, survivalAnswer } from '../../api/overview.ts'
import { overviewLines } from '../../api/overview-text.ts'
import { dataUnit, type Ownership } from '../../api/ownership.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { projectShapeSteps } from '../cluster-status.ts'
import { reportedProblems } from '../problems/reported-problems.ts'
import { whatIfSteps } from '../what-if.ts'

const takeover = { from: 'host3', to: 'host2', at: now - 3 * minute, index: 1, backupAt: now - 5 * minute, loss: 9000 }
const swapped = { owner: 'host2', standby: 'host3', isArmed: false, takeovers: [takeover] }

/** The unit of blog on host3: db, two replicas of app, and mail and the stopped tool, which share the volume of app. */
async function blog() {
  const sites = await SampleSites.create()
  const own = (changes: Partial<Ownership> = {}) =>
    sites.own(dataUnit, {
      ...{ members: ['app', 'db', 'mail', 'tool'], takeoverAfter: minute, stopped: ['blog-tool-1'] },
      ...changes,
    })
  const backUp = (host: string, changes: Partial<BackupReport> = {}) =>
    sites.backUp(
      host,
      ...['app', 'db'].map((service) => ({ service, interval: 2 * minute, at: now - minute, ...changes })),
    )
  const runOn = (host: string) => {
    sites.run(host, 'blog', 'db', mounted('blog_data'))
    for (const at of [1, 2]) sites.run(host, 'blog', 'app', { ...mounted('uploads'), name: `blog-app-${host}-${at}` })
    sites.run(host, 'blog', 'mail', mounted('uploads'))
    sites.run(host, 'blog', 'tool', { ...mounted('uploads'), ...stopped, name: 'blog-tool-1' })
  }
  runOn('host3')
  backUp('host3')
  await sites.own('db', { owner: '', standby: '' })
  await own()
  return {
    ...{ sites, own, backUp, runOn },
    problems: () => sites.status().Problems.map(({ Title, Detail, Next }) => `${Title}. ${Detail} $ ${Next.Command}`),
    backupOf: (name: string) => sites.status().Overview!.Backups.find(({ Service }) => Service === `blog-${name}`)!,
    /** The health check of web queries the database. */
    loseOwner() {
      sites.failAt('host3', now - 30_000)
      for (const host of ['host1', 'host2']) {
        const urls = ['https://blog.example.com']
        sites.run(host, 'blog', 'web', { urls, dependencies: needs('db'), health: 'unhealthy' })
        sites.notice(host, entryNotices.site)
      }
    },
  }
}

describe('the status of a unit', () => {
  it('promises a recovery for all running members, and survival for a project with only replicas', async () => {
    const { sites, problems } = await blog()
    const status = sites.status()
    assert.deepEqual(recoveryPromise(status.Overview!), { RecoverySeconds: 70, DataLossSeconds: 120 })
    assert.deepEqual(problems(), [])
    matchSnapshot([...overviewLines(status), survivalAnswer(projectOverview(status.Overview!, 'wiki')).Text])
  })

  it('promises what was measured, and nothing while one member lacks a backup', async () => {
    const { sites, own, backUp } = await blog()
    const promise = () => recoveryPromise(sites.status().Overview!)
    await own({ takeovers: [{ ...takeover, startDuration: 50_000 }] })
    backUp('host3', { lossWindow: 7 * minute })
    assert.deepEqual(promise(), { RecoverySeconds: 110, DataLossSeconds: 420 })
    backUp('host3', { at: now - 9 * minute })
    assert.equal(promise()?.DataLossSeconds, 540)
    sites.backUp('host3', {})
    assert.equal(promise(), undefined)
  })

  it('promises a single service the time for its start, and for a unit on its host that it depends on', async () => {
    const { sites } = await blog()
    const promised = () =>
      sites
        .status()
        .Overview!.HostLosses.flatMap(({ Effects }) => Effects)
        .find(({ Subject }) => Subject === 'blog-front')!.RecoverySeconds
    await sites.own('front', { members: ['front'], takeoverAfter: 15_000 })
    sites.run('host3', 'blog', 'front', { dependencies: needs('worker') })
    assert.equal(promised(), 17)
    sites.run('host3', 'blog', 'front', { dependencies: needs('web') })
    assert.equal(promised(), 72)
  })

  it('has one sentence in what-if', async () => {
    const { sites } = await blog()
    const texts = [...whatIfSteps(sites.api, ['host3'], now)].at(-1)!.Consequences.map(({ Text }) => Text)
    assertMentions(texts, 'blog-app, blog-db and blog-mail would fail over')
    matchSnapshot(texts.filter((text) => /fail over|backup/.test(text)))
  })

  it('has one problem for a missing standby, and one for failed backups', async () => {
    const { sites, own, backUp, problems } = await blog()
    await own({ isArmed: false, standby: '', reason: 'No other host is suitable' })
    backUp('host3', { failure: 'the disk is full' })
    sites.node.options.clock.wall = () => now + minute
    assertMentions(problems(), 'docker rollcall protect blog')
    matchSnapshot(problems())
  })

  it('advises no restart policy', async () => {
    const { sites, problems } = await blog()
    sites.run('host3', 'blog', 'db', { ...mounted('blog_data'), ...exited('interrupted') })
    assert.doesNotMatch(problems().join(), /unless-stopped/)
  })

  it('leads with the takeover, its remaining time and its command, and has one problem', async () => {
    const { sites, loseOwner, problems } = await blog()
    loseOwner()
    const status = sites.status()
    assert.doesNotMatch(JSON.stringify(status), /abandon|only instance/)
    assert.doesNotMatch(overviewLines(status).join(), /Without/)
    assert.deepEqual([problems().length, status.Overview!.Takeovers?.[0]?.RemainingSeconds], [1, 40])
    assert.equal([...projectShapeSteps(sites.api, now)].at(-1)![0]!.Problems!.length, 1)
    assertMentions(await sites.read(''), status.Headline, 'docker rollcall failover blog')
    matchSnapshot([status.Headline, ...overviewLines(status), ...problems()])
    const { cluster } = reportedProblems(sites.api, completed(clusterStateSteps(sites.api)), sites.node.options)
    assert.deepEqual(cluster.map(({ id }) => id).sort(), ['silent/hosts/host3'])
  })

  it('advises the takeover of the data, even if a service that waits for the data will return later', async () => {
    const { sites, loseOwner } = await blog()
    const takeovers = [{ ...takeover, startDuration: minute }]
    await sites.own('front', { members: ['front'], takeoverAfter: 15_000, takeovers })
    sites.run('host3', 'blog', 'front', { dependencies: needs('db') })
    loseOwner()
    const [running] = sites.status().Overview!.Takeovers!
    assert.deepEqual([running!.RemainingSeconds, running!.Command], [45, 'docker rollcall failover blog'])
  })

  it('does not hide a service without a standby behind the takeover', async () => {
    const { sites, loseOwner } = await blog()
    sites.run('host3', 'wiki', 'cache')
    loseOwner()
    assert.equal(survivalAnswer(sites.status().Overview!).Status, 'critical')
    assertMentions(overviewLines(sites.status()), 'wiki-cache will be down')
  })

  for (const isLost of [true, false])
    it(`has one problem while the members start, ${isLost ? 'after the loss of a host' : 'in a handover'}`, async () => {
      const { sites, own, loseOwner, problems, backupOf } = await blog()
      if (isLost) loseOwner()
      await own({ ...swapped, isStarting: true, takeovers: [] })
      sites.run('host2', 'blog', 'db', { ...mounted('blog_data'), state: 'created', health: '' })
      sites.run('host2', 'blog', 'mail', mounted('uploads'))
      assert.deepEqual([problems().length, backupOf('mail').Status], [1, 'passing'])
      matchSnapshot([sites.status().Headline, ...problems()])
    })

  it('has one problem after the takeover, ignores former hosts, and names the members in the history', async () => {
    const { sites, own, backUp, runOn, problems, backupOf } = await blog()
    sites.backUp('host3', { epoch: 9, failure: 'stale' }, { kind: 'verification', target: 'host3', failure: 'stale' })
    sites.fail('host3')
    runOn('host2')
    backUp('host2', { target: 'host1' })
    await own({ ...swapped, standby: 'host1', isArmed: true })
    assert.deepEqual([problems().length, backupOf('db').Text], [1, 'stored on host1'])
    matchSnapshot(problems())
    const page = await sites.read('projects/blog')
    assertMentions(page, 'db: host3 → host2', 'app: host3 → host2')
    assert.doesNotMatch(page + JSON.stringify(sites.status()), /\b_data/)
  })

  it('has a problem if the only backup is on the new owner', async () => {
    const { sites, own, backUp, runOn, problems, backupOf } = await blog()
    sites.fail('host3')
    runOn('host2')
    backUp('host2', { target: 'host1', epoch: 2, at: 0, since: takeover.at })
    await own(swapped)
    assert.equal(backupOf('db').Text, 'only on the host that has the data')
    matchSnapshot(problems().filter((text) => /only backup/.test(text)))
  })

  it('has a problem, and blames no label, if the owner reports no backup', async () => {
    const { sites, problems, backupOf } = await blog()
    sites.backUp('host3')
    sites.node.options.clock.wall = () => now + 3 * minute
    assert.doesNotMatch(backupOf('db').Text, /label/)
    matchSnapshot([backupOf('db').Text, ...problems()])
  })
})
