import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { type Changes, mounted } from '../../../test/reported-containers.ts'
import { killed, stopped } from '../../../test/web/sample-projects.ts'
import { minute, now, SampleSites } from '../../../test/web/sample-sites.ts'
import { TenProjects } from '../../../test/web/ten-projects.ts'
import { survivalAnswer } from '../../api/overview.ts'
import { overviewLines, projectCells } from '../../api/overview-text.ts'
import { jobKey, jobText } from '../../api/plugin/scheduled-jobs.ts'

function lineOf(sites: SampleSites, project: string): string {
  const { Overview, Time } = sites.status()
  return projectCells(Overview!.Projects!.find(({ Name }) => Name === project)!, Time).join(' | ')
}

describe('the line of a project', () => {
  const cases: Record<string, [Changes, string]> = {
    'a service without data': [{}, 'running | host1 | - | - | -'],
    'data without a backup': [mounted('rows'), 'running | host1 | - | all data | none'],
    'a stopped service': [stopped, 'stopped | host1 | - | - | -'],
    'a killed service': [killed, 'down | host1 | - | - | -'],
    'a starting service': [{ health: 'starting' }, 'starting | host1 | - | - | -'],
  }
  for (const [name, [changes, expected]] of Object.entries(cases))
    it(`shows ${name}`, async () => {
      const sites = await SampleSites.create()
      sites.run('host1', 'shop', 'app', changes)
      assert.equal(lineOf(sites, 'shop'), `shop | ${expected}`)
    })

  it('promises the figure of a takeover only while the standby is armed, and nothing without a leader', async () => {
    const sites = await SampleSites.create()
    assert.equal(lineOf(sites, 'blog'), 'blog | running | host3 +2 | host2, host1 | 5 minutes | 2 minutes ago')
    await sites.own('db', { isArmed: false })
    assertMentions(lineOf(sites, 'blog'), '(not ready) | since the backup')
    Object.assign(sites.api, { leader: () => '' })
    assertMentions(lineOf(sites, 'blog'), /^blog \| unknown \| .* \| unknown \|/)
  })

  it('follows the schedule of a project that has only jobs, also after a prune of their containers', async () => {
    const sites = await SampleSites.create()
    const job = { plan: '', schedule: '@hourly', timezone: 'UTC', hosts: ['host2', 'host3'], since: 0, usedTimes: [] }
    const schedule = (isPaused: boolean) =>
      sites.node.request(
        'PUT',
        `/v1/kv/${jobKey({ project: 'cron', service: 'tick' })}`,
        jobText({ ...job, isPaused, nextAt: now + minute, requestedRun: '', runs: [] }),
      )
    await schedule(false)
    assert.equal(lineOf(sites, 'cron'), 'cron | scheduled | host2 | - | - | -')
    assert.deepEqual(sites.status().Problems, [])
    assertMentions(await sites.read('projects/cron'), 'cron')
    sites.run('host2', 'cron', 'tick', { state: 'created', isJob: true })
    assert.equal(lineOf(sites, 'cron'), 'cron | scheduled | host2 | - | - | -')
    await schedule(true)
    assert.equal(lineOf(sites, 'cron'), 'cron | stopped | host2 | - | - | -')
  })

  it('has the figure of a current mirror whose standby only a command can make the owner', async () => {
    const cluster = await TenProjects.create()
    cluster.loseHost()
    assertMentions(lineOf(cluster.sites, 'blog'), 'host2 (not ready) | unknown')
    await cluster.finishTakeovers()
    assertMentions(lineOf(cluster.sites, 'blog'), 'host3 (not ready) | 20 seconds (35 if cut off)')
    cluster.sites.run('host1', 'blog', 'search', mounted('blog_index'))
    assert.doesNotMatch(lineOf(cluster.sites, 'blog'), /35 seconds/)
  })

  it('leaves only the rows that need attention to the answers of a cluster with many projects', async () => {
    const { sites } = await TenProjects.create()
    for (const project of ['notes', 'photos']) sites.run('host1', project, 'db', mounted(project))
    matchSnapshot(overviewLines(sites.status()))
    const page = await sites.read('')
    assertMentions(page, 'notes-db and photos-db will be down')
    assert.doesNotMatch(page, /will restart/)
  })
})

describe('the overview', () => {
  it('names a service that has never started', async () => {
    const sites = await SampleSites.create()
    sites.run('host1', 'shop', 'app', { state: 'created', health: '' })
    assert.equal(sites.status().Headline, 'shop-app has not been started')
  })

  it('expects no visitors at a port on loopback', async () => {
    const sites = await SampleSites.create()
    sites.run('host2', 'blog', 'worker', { ports: ['127.0.0.1:5432->5432/tcp'] })
    assert.equal(survivalAnswer(sites.status().Overview!).Status, 'passing')
  })

  it('calls a site stopped as soon as the user has stopped it', async () => {
    const sites = await SampleSites.create()
    sites.run('host1', 'shop', 'app', { ...stopped, phase: 'changing', urls: ['https://shop.example.com'] })
    sites.offer('host1', 'shop-app', {}, 'critical')
    assert.equal(sites.status().Overview!.Sites.find(({ Name }) => Name === 'shop.example.com')!.Text, 'stopped')
  })
})
