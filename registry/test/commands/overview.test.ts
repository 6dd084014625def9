/** Commands that say how the cluster is: what they print for an answer of the agent. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import type { ClusterStatusShape, HostStatusShape, ServiceStatusShape } from '../../src/api/shapes.ts'
import { leader } from '../../src/cli/commands/leader.ts'
import { members } from '../../src/cli/commands/members.ts'
import { autopilotState } from '../../src/cli/commands/operator-autopilot-state.ts'
import { listPeers } from '../../src/cli/commands/operator-raft-list-peers.ts'
import { usageInstances } from '../../src/cli/commands/operator-usage-instances.ts'
import { services } from '../../src/cli/commands/services.ts'
import { status } from '../../src/cli/commands/status.ts'
import { explainCommand } from '../../src/diagnosis/dns-names.ts'
import { toleranceText } from '../../src/diagnosis/labels.ts'
import { SampleSites } from '../web/sample-sites.ts'
import { answered } from './answered.ts'
import { lineWith } from './output.ts'

const host = (number: number, more: Partial<HostStatusShape> = {}): HostStatusShape => ({
  ...{ Name: `host${number}`, Address: `10.0.0.${number}`, Role: number === 1 ? 'leader' : 'server', Version: '0.4.0' },
  ...{ Status: 'passing', Health: 'passing', Since: '', Instances: 10, Answering: 10, ...more },
})
const service = (number: number, more: Partial<ServiceStatusShape> = {}): ServiceStatusShape => ({
  ...{ Name: `service${number}`, Status: 'passing', Instances: 3, Passing: 3, Warning: 0, Critical: 0, Answering: 3 },
  ...{ Hosts: ['host1', 'host2', 'host3'], ...more },
})
const many = <Row>(count: number, row: (number: number) => Row) => Array.from({ length: count }, (_, at) => row(at + 1))

const well: ClusterStatusShape = {
  ...{ Agent: 'host1', Datacenter: 'dc1', Time: '2026-01-31T03:00:00Z' },
  Leader: { Node: 'host1', Address: '10.0.0.1:8300', Term: 4, Since: '2026-01-31T01:00:00Z' },
  Servers: { Voters: 3, Answering: 3, Spare: 1, Away: [] },
  ...{ Headline: 'All services are healthy', Summary: '10 services, 30 instances, 3 hosts.', Problems: [] },
  Hosts: many(3, host),
  Services: many(10, service),
  Events: many(8, (ID) => ({
    ID,
    Time: '2026-01-31T02:56:00Z',
    Status: 'passing',
    Text: `web registered on host${ID}`,
  })),
  ...{ Backup: null, ResultsFilteredByACLs: false },
}
const leaderless: ClusterStatusShape = {
  ...well,
  Leader: null,
  Servers: { Voters: 3, Answering: 1, Spare: -1, Away: ['host2', 'host3'] },
}
const statusAnswer = (found: ClusterStatusShape) => ({ '/v1/rollcall/status': found })

describe('status', () => {
  const shown = (found: Partial<ClusterStatusShape>, screenHeight?: number) =>
    answered(status, statusAnswer({ ...well, ...found }), screenHeight === undefined ? {} : { screenHeight })

  it('fits a screen of 80 by 24 with three hosts and ten services', async () => {
    const { code, out } = await shown({}, 24)
    assert.equal(code, 0)
    assert.ok(out.length < 24 && out.every((line) => line.length <= 80), out.join('\n'))
    assert.deepEqual(out.slice(0, 2), [well.Headline, well.Summary])
    assertMentions(out[2], 'host1', 2, 3, 1)
    assertMentions(out, /^service10 +3 +3 +0 +0 +host1, host2, host3$/m)
    assertMentions(out.at(-1), 4, 'web registered on host2')
    matchSnapshot(out.join('\n'))
  })

  it('leads with sites, host loss and backups, and exits with status 0 despite a single point of failure', async () => {
    const { code, out } = await shown((await SampleSites.create({ proxies: ['host1'] })).status())
    assert.equal(code, 0)
    assert.match(out.slice(3).join('\n'), /^Sites .*\nHost loss +Would not .*\nBackups .*\nLeader: /s)
  })

  it('reports the fault tolerance once', async () => {
    const { out } = await shown({ Summary: `${well.Summary} The cluster ${toleranceText(1)}.` })
    assert.deepEqual(out, (await shown({})).out)
  })

  it('cuts long events on a screen, and not in a pipe', async () => {
    const Events = [{ ...well.Events[0]!, Text: 'long '.repeat(30).trim() }]
    assertMentions((await shown({ Events })).out.at(-1), Events[0]!.Text)
    assert.match((await shown({ Events }, 24)).out.at(-1) ?? '', /^.{79}…$/)
  })

  it('counts what is well of many hosts and services, and shows the others', async () => {
    const silent = host(200, { Status: 'critical', Health: 'host silent', Answering: 0 })
    const Hosts = [...many(299, host).filter(({ Name }) => Name !== 'host200'), silent]
    const Services = [...many(999, service), service(1000, { Status: 'critical', Passing: 0, Critical: 3 })]
    const { out } = await shown({ Hosts, Services })
    assert.ok(out.length < 24)
    assertMentions(lineWith(out, /^host200 +10\.0\.0\.200 +server +unreachable /), 0, 10)
    assertMentions(out, /^service1000 +3 +0 +0 +3 /m)
    matchSnapshot([lineWith(out, 298, 'registry members -health'), lineWith(out, 999, 'registry services')])
  })

  it('names the next step below each problem, and ends with 2', async () => {
    const Next = {
      Label: 'How to end maintenance',
      Page: 'hosts/host2',
      Command: 'registry maint -disable',
      Node: 'host2',
    }
    const problem = { ID: 'a', Status: 'warning' as const, Title: 'host2 is in maintenance', Detail: 'New disk.', Next }
    const { code, out } = await shown({ Problems: [problem] })
    assert.equal(code, 2)
    assert.deepEqual(out.slice(4, 6), ['host2 is in maintenance', '  New disk.'])
    matchSnapshot(lineWith(out[6], 'host2', 'registry maint -disable'))
  })

  it('speaks of one server and of two as people do', async () => {
    const line = async (Voters: number, Spare: number) =>
      (await shown({ Servers: { Voters, Answering: Voters, Spare, Away: [] } })).out[2]
    matchSnapshot([await line(1, 0), await line(2, 0)])
    const Servers = { Voters: 1, Answering: 1, Spare: 0, Away: [] }
    const { err } = await answered(status, statusAnswer({ ...leaderless, Servers }))
    matchSnapshot(err.join().trim())
  })

  it('says what one agent knows while there is no leader', async () => {
    const { out, err } = await answered(status, statusAnswer(leaderless))
    matchSnapshot([lineWith(out[2], 2, 3, 'host2', 'host3'), lineWith(err, 'host1').trim()])
  })

  it('does not end as if all were well for a token that sees nothing', async () => {
    const { code } = await shown({ Hosts: [], Services: [], ResultsFilteredByACLs: true })
    assert.equal(code, 1)
  })

  it('exits with status 1 for a token that sees hosts but no service', async () => {
    assert.equal((await shown({ Services: [], ResultsFilteredByACLs: true })).code, 1)
  })

  it('is the answer of the agent with -format=json, and says that Consul lacks the command', async () => {
    const { out } = await answered(status, statusAnswer(well), { flags: ['-format=json'] })
    assert.deepEqual(JSON.parse(out.join('')), well)
    await assert.rejects(answered(status, {}), matchSnapshot)
  })
})

describe('services', () => {
  const instance = { ID: 'web-1', Node: 'host1', Address: 'fd00::1', Port: 80, Tags: [], Answering: false }
  const found = {
    ...{ Agent: 'host1', Leader: well.Leader, Servers: well.Servers, Time: well.Time, Name: 'web' },
    ...{ Headline: 'web is down', DNSNames: ['web.service.consul'], NearNames: [] },
    Instances: [
      { ...instance, Status: 'critical', Health: 'in maintenance', Reason: 'new disk', Since: '2026-01-31T02:00:00Z' },
    ],
    ResultsFilteredByACLs: false,
  }

  it('lists all with the health of their instances', async () => {
    const { out } = await answered(
      services,
      statusAnswer({ ...well, Services: [service(1, { Hosts: many(30, String) })] }),
    )
    assertMentions(out[1], /^service1 +3 +3 +0 +0 +1, 2, 3, 4, 5, 6 /, 24)
    matchSnapshot(out)
  })

  it('keeps its columns together beside a very long name', async () => {
    const { out } = await answered(
      services,
      statusAnswer({ ...well, Services: [service(1), service(2, { Name: 'n'.repeat(300) })] }),
    )
    const usual = await answered(services, statusAnswer({ ...well, Services: [service(1)] }))
    assert.deepEqual(out, [...usual.out, usual.out[1]?.replace(/^service1 +/, `${'n'.repeat(300)}  `)])
  })

  it('aligns names in any writing', async () => {
    const names = ['web', 'サービス', '한국', 'Gru\u0308ße', 'Ａ🚀']
    const { out } = await answered(
      services,
      statusAnswer({ ...well, Services: names.map((Name) => service(1, { Name })) }),
    )
    const gaps = out.slice(1).map((line) => / +(?=3 )/.exec(line)?.[0].length)
    // Columns of a terminal: 3, 8, 4, 5, 4; the widest has a gap of 2.
    assert.deepEqual(gaps, [7, 2, 6, 5, 6])
  })

  it('does not promise a list to a token that sees nothing', async () => {
    const hidden = {
      ...found,
      Instances: [],
      Headline: 'You do not have permission to see any instances of web',
      ResultsFilteredByACLs: true,
    }
    const { err } = await answered(services, { '/v1/rollcall/instances': hidden }, { args: ['web'] })
    assert.deepEqual(err, ['You do not have permission to see any instances of web.'])
  })

  it('shows an instance without a port by its address alone', async () => {
    const Instances = [{ ...instance, Port: 0, Status: 'passing', Health: 'passing', Reason: '', Since: '' }]
    const { out } = await answered(services, { '/v1/rollcall/instances': { ...found, Instances } }, { args: ['web'] })
    assert.match(out.at(-1) ?? '', /^host1 +fd00::1 +web-1 +healthy$/)
  })

  it('shows the instances of one, with the reason why some do not answer', async () => {
    const { code, out, asked } = await answered(services, { '/v1/rollcall/instances': found }, { args: ['web'] })
    assert.equal(code, 0)
    assert.deepEqual(asked, ['/v1/rollcall/instances?service=web'])
    assert.deepEqual(out.slice(0, 2), ['web is down', 'web.service.consul'])
    assertMentions(out.at(-1), /^host1 +\[fd00::1\]:80 +web-1 +in maintenance/, 1, 'new disk')
    matchSnapshot(out)
  })

  it('names others for an unknown one, and ends with 2', async () => {
    const unknown = { ...found, Instances: [], Headline: 'There is no service named wbe', NearNames: ['web'] }
    const { code, out, err } = await answered(services, { '/v1/rollcall/instances': unknown }, { args: ['wbe'] })
    assert.deepEqual([code, out], [2, []])
    assertMentions(err, unknown.Headline, 'web', explainCommand)
    matchSnapshot(err)
  })
})

describe('leader', () => {
  const serversAnswer = (found: ClusterStatusShape) => ({ '/v1/rollcall/instances': found })

  it('is a host with its address, the time and the term', async () => {
    const { code, out, asked } = await answered(leader, serversAnswer(well))
    assert.equal(code, 0)
    assert.deepEqual(asked, ['/v1/rollcall/instances?service=consul'], 'not for the whole cluster')
    assert.match(out[1] ?? '', /^host1 +10\.0\.0\.1:8300 +2026-01-31T01:00:00Z +4$/)
  })

  it('is missing for a reason, and the command ends with 1', async () => {
    const { code, out, err } = await answered(leader, serversAnswer(leaderless))
    assert.deepEqual([code, out], [1, []])
    matchSnapshot(lineWith(err, 2, 3, 'host2', 'host3'))
  })
})

const server = (number: number, Status: string, LastIndex: number) => ({
  ...{ ID: `id${number}`, Name: `host${number}`, Address: `10.0.0.${number}:8300`, Version: '1.8.7', Status },
  ...{ NodeType: 'voter', NodeStatus: 'alive', Healthy: true, LastContact: '12.5ms', LastTerm: 3, LastIndex },
})
const state = {
  ...{ Healthy: true, FailureTolerance: 1, OptimisticFailureTolerance: 1, Leader: 'id1', Voters: ['id2', 'id1'] },
  Servers: { id2: server(2, 'voter', 40), id1: server(1, 'leader', 42), id3: server(3, 'voter', 42) },
}

describe('members -health', () => {
  const member = (number: number) => ({
    ...{ Name: `host${number}`, Addr: `10.0.0.${number}`, Port: 8301, Status: 1 },
    Tags: { id: `id${number}`, role: 'consul' },
  })
  const place = (number: number, Height: number) => ({
    ...{ Node: `host${number}`, Segment: '' },
    Coord: { Vec: [0, 0, 0, 0, 0, 0, 0, 0], Error: 0.1, Adjustment: 0, Height },
  })
  const answers = {
    '/v1/agent/members': many(3, member),
    '/v1/status/leader': '10.0.0.1:8300',
    '/v1/operator/autopilot/state': state,
    '/v1/coordinate/nodes': [place(1, 0.0005), place(2, 0.0005), place(3, 0.08)],
  }

  it('has the slow one first', async () => {
    const { out } = await answered(members, answers, { flags: ['-health'] })
    assertMentions(out[1], /^host3 .* 13 ms +0 +81 ms$/)
    assertMentions(out[2], /^host1 +leader .* - +0 +1\.0 ms$/)
    assertMentions(out[3], /^host2 .* 13 ms +2 +1\.0 ms$/)
    matchSnapshot(out)
  })

  it('leaves out the former name of an agent that was renamed', async () => {
    const former = { ...member(3), Name: 'former', Status: 4 }
    const { out } = await answered(
      members,
      { ...answers, '/v1/agent/members': [...many(3, member), former] },
      { flags: ['-health'] },
    )
    assert.deepEqual(
      out.slice(1).map((line) => line.split(' ')[0]),
      ['host3', 'host1', 'host2'],
    )
  })

  it('names the right that a token lacks for the logs of the servers', async () => {
    const refused = { ...answers, '/v1/operator/autopilot/state': 403 }
    const { code, err } = await answered(members, refused, { flags: ['-health'] })
    assert.equal(code, 0)
    assertMentions(err, 'operator:read')
    matchSnapshot(err)
  })

  it('does without distances on an agent that has found no cluster', async () => {
    const { code, out } = await answered(
      members,
      { '/v1/agent/members': [member(1)], '/v1/status/leader': '', '/v1/coordinate/nodes': 500 },
      { flags: ['-health'] },
    )
    assert.equal(code, 0)
    matchSnapshot(lineWith(out[1], /^host1 .* - +- +-$/))
  })

  it('does without what only a leader knows', async () => {
    const { code, out, err } = await answered(members, { ...answers, '/v1/status/leader': '' }, { flags: ['-health'] })
    assert.equal(code, 0)
    matchSnapshot([lineWith(out[1], /^host3 .* - +- +81 ms$/), ...err])
  })
})

describe('operator raft list-peers', () => {
  const peer = { ID: 'id3', Node: 'host3', Address: '10.0.0.3:8300', Leader: false, ProtocolVersion: '3', Voter: true }
  const answers = {
    '/v1/status/leader': '10.0.0.1:8300',
    '/v1/operator/raft/configuration': { Servers: [peer], Index: 0 },
    '/v1/rollcall/levels': { Agents: [{ Name: 'host3', Status: 'failed', Server: true, Build: '0.4.0', Level: 9 }] },
  }
  it('says in a column of its own that a server is dead, but not as consul', async () => {
    assert.match((await answered(listPeers, answers)).out[1] ?? '', / follower +true +3 +0\.4\.0 +failed +- +-$/)
    assert.match((await answered(listPeers, answers, { calledAs: 'consul' })).out[1] ?? '', / follower +true +3 +- +-$/)
  })

  it('says how far the log of each server trails that of the leader', async () => {
    const Servers = [
      { ...peer, Leader: true, LastIndex: 34 },
      ...[34, 33, 0].map((LastIndex) => ({ ...peer, LastIndex })),
    ]
    const { out } = await answered(
      listPeers,
      { '/v1/operator/raft/configuration': { Servers } },
      { calledAs: 'consul' },
    )
    assert.deepEqual(
      out.map((line) => line.split(/ {2,}/).slice(6).join('|')),
      ['Commit Index|Trails Leader By', '34|-', '34|0 commits', '33|1 commit', '-|-'],
    )
  })
})

describe('commands of newer Consuls', () => {
  it('operator autopilot state has their lines', async () => {
    const { out } = await answered(autopilotState, { '/v1/operator/autopilot/state': state })
    assert.deepEqual(out.slice(0, 12), [
      'Healthy:                      true',
      'Failure Tolerance:            1',
      'Optimistic Failure Tolerance: 1',
      'Leader:                       id1',
      ...['Voters:', '   id2', '   id1', 'Servers:', '   id1'],
      '      Name:            host1',
      '      Address:         10.0.0.1:8300',
      '      Version:         1.8.7',
    ])
  })

  it('operator usage instances has their tables', async () => {
    const counts = { Services: 10, ServiceInstances: 35, BillableServiceInstances: 20, Nodes: 3 }
    const Usage = { dc1: { ...counts, ConnectServiceInstances: { 'mesh-gateway': 0, 'connect-proxy': 0 } } }
    const shown = async (flags: string[]) =>
      (await answered(usageInstances, { '/v1/operator/usage': { Usage } }, { flags })).out
    assert.deepEqual(await shown(['-billable', '-all-datacenters']), [
      'Billable Service Instances Total: 20',
      'dc1 Billable Service Instances: 20',
      '',
      'Billable Services',
      'Datacenter      Services      Service instances',
      'dc1             10            20',
      '                              ',
      'Total           10            20',
    ])
    assert.deepEqual(await shown(['-connect']), [
      'Connect Services',
      'Type               Service instances',
      'connect-proxy      0',
      'mesh-gateway       0',
    ])
  })
})
