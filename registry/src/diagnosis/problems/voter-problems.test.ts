import assert from 'node:assert/strict'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { completed } from '../../../test/completed.ts'
import { mounted } from '../../../test/reported-containers.ts'
import { minute, now, SampleSites } from '../../../test/web/sample-sites.ts'
import { dataUnit, fewHostsReason } from '../../api/ownership.ts'
import { clusterStateSteps } from '../cluster-state.ts'
import { reportedProblems } from './reported-problems.ts'

/** host3 owns the data of blog, and one host is lost. */
async function blog(lostRole: 'witness' | 'standby' | 'owner', furtherTargets: string[] = []) {
  const lost = lostRole === 'owner' ? 'host3' : 'host2'
  const standby = lostRole === 'witness' ? 'host1' : 'host2'
  const witness = lostRole === 'witness' ? 'host2' : 'host1'
  const reason = lostRole === 'standby' ? 'host2 does not respond' : fewHostsReason
  const targets = [standby, ...furtherTargets]
  const sites = await SampleSites.create()
  sites.run('host3', 'blog', 'db', mounted('blog_data'))
  sites.backUp('host3', ...targets.map((target) => ({ service: 'db', target, interval: minute, at: now - minute })))
  for (const unit of ['db', 'worker']) await sites.own(unit, { owner: '', standby: '' })
  await sites.own(dataUnit, { members: ['db'], standby, isArmed: false, reason, changedAt: now - minute })
  sites.fail(lost)
  const members = sites.api
    .members('lan')
    .map((member) => ({ ...member, tags: { ...member.tags, witness: member.name === witness ? '1' : '0' } }))
  sites.api.members = () => members
  const { cluster } = reportedProblems(sites.api, completed(clusterStateSteps(sites.api)), sites.node.options)
  const alerts = cluster
    .filter(({ id }) => /^(disarmed|standby-)/.test(id))
    .map((each) => `${each.title}. ${each.detail}`)
  const status = sites.status()
  return { status, alerts, lostHost: status.Problems.find(({ Title }) => Title.includes(`${lost} is unreachable`)) }
}

describe('a cluster that can spare no voter', () => {
  it('sends one alert for all disarmed standbys, and shows the lost witness as one problem', async () => {
    const { status, alerts, lostHost } = await blog('witness')
    matchSnapshot(alerts)
    assert.equal(alerts.length, 1)
    assert.deepEqual(
      status.Hosts.flatMap(({ Name, Witness }) => (Witness ? Name : [])),
      ['host2'],
    )
    assertMentions(lostHost!.Detail, 'Nothing fails over until host2 is back', 'Mirrors and backups continue')
  })

  it('names the takeover by command if the owner is lost after its standby was disarmed', async () => {
    const { lostHost } = await blog('owner')
    assertMentions(lostHost!.Detail, 'If host3 is switched off', 'docker rollcall failover --from host3')
    assert.doesNotMatch(lostHost!.Detail, /keep running|has no standby/)
  })

  it('recommends a further target while one of two servers is lost, and no other standby', async () => {
    const { status, alerts, lostHost } = await blog('standby')
    matchSnapshot(alerts)
    assertMentions(lostHost!.Detail, 'docker rollcall backup target')
    assert.doesNotMatch(JSON.stringify(status.Problems), /rollcall protect/)
  })

  it('recommends no target if the backups have a further target', async () => {
    const { alerts } = await blog('standby', ['s3:https://s3.example.com/blog'])
    assertMentions(alerts, 'backups to further targets continue')
  })
})
