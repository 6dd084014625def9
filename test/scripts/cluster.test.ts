/** The decisions of scripts/host/cluster.ts, and its commands against real agents. At full effort, the agents include every release. */
import assert from 'node:assert/strict'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { backupMeta, recoveryService } from '../../registry/src/api/backup-reports.ts'
import { newestFormat } from '../../registry/src/format-versions.ts'
import { Cluster, type Host, run, until } from '../../registry/test/processes/cluster.ts'
import {
  allMembers,
  canMove,
  canSpare,
  membership,
  quorumAfterDemotion,
  quorumAfterRemoval,
  removalState,
  turnWithoutLock,
  votes,
} from '../../scripts/host/cluster.ts'
import { joinAddresses } from '../../scripts/installer/join/tunnel.ts'
import type {
  AnswerTo,
  ArgumentsOf,
  Ask,
  Question,
  QuorumChange,
  Verdict,
} from '../../scripts/installer/lib/questions.ts'
import { TurnLock } from '../../scripts/installer/lib/turn-lock.ts'
import { upgradeObstacle } from '../../scripts/installer/lib/upgrade-check.ts'
import { root } from '../architecture/source.ts'
import { byEffort } from '../effort.ts'
import { assertMentions } from '../mentions.ts'
import { previousAgent } from '../released/program.ts'
import { matchSnapshot } from '../snapshot.ts'
import { agentEnvironment } from './agent/exec-server.ts'
import { installerCall } from './installer-process.ts'

const ok = { ok: true }
const obstacleOf = (verdict: Verdict): string => (verdict.ok ? assert.fail('expected a refusal') : verdict.obstacle)
const textOf = (change: QuorumChange): string => (change.ok ? change.effect : change.obstacle)

/** A letter for each of host1, host2 and so on: `v` is a healthy voter, `x` an unhealthy voter, and `n` has no vote. */
const servers = (letters: string) =>
  [...letters].map((each, index) => ({ Name: `host${index + 1}`, Voter: each !== 'n', Healthy: each !== 'x' }))

/** Runs `askCluster`, which prints the answer as JSON. */
function runQuestion(address: string, question: Question, args: object, environment: Record<string, string> = {}) {
  const code = `console.log(JSON.stringify({ answer: await askCluster('c1', args[0], JSON.parse(args[1])) }))`
  const script = `${installerCall('host/agent', code, environment.INSTALLER)} "$@"`
  return run(['-c', script, 'test.sh', question, JSON.stringify(args)], 'bash', {
    PATH: `${dirname(join(import.meta.dirname, 'agent/docker'))}:${process.env.PATH}`,
    STAND_IN_AGENT: `${address}:8500`,
    ...environment,
  })
}

async function ask<Q extends Question>(
  address: string,
  question: Q,
  args: ArgumentsOf<Q>,
  environment: Record<string, string> = {},
): Promise<AnswerTo<Q> | undefined> {
  const { code, output } = await runQuestion(address, question, args, environment)
  assert.equal(code, 0, output)
  return JSON.parse(output).answer
}

describe('the decisions of the installer', () => {
  it('spares a voter only if the cluster tolerates a failure', () => {
    assert.deepEqual(canSpare({ FailureTolerance: 1, Servers: servers('vvv') }, 'host1'), ok)
    assert.deepEqual(canSpare({ FailureTolerance: 0, Servers: servers('nvvx') }, 'host1'), ok)
    const obstacle = obstacleOf(canSpare({ FailureTolerance: 0, Servers: servers('vvvxx') }, 'host1'))
    assertMentions(obstacle, 'host4', 'host5')
    assert.equal(canSpare(undefined, 'host1').ok, false)
  })

  it('counts the quorum that remains without a server', () => {
    const expected = {
      v: false,
      vv: true,
      vx: false,
      vvv: true,
      xvv: true,
      vvx: false,
      vvvv: true,
      vvvxx: false,
      vvnn: true,
      nvx: true,
      vnn: false,
      vvvn: true,
    }
    const results = Object.keys(expected).map((each) => [each, quorumAfterRemoval(servers(each), 'host1')] as const)
    assert.deepEqual(Object.fromEntries(results.map(([each, change]) => [each, change.ok])), expected)
    matchSnapshot(results.map(([each, change]) => `${each}: ${textOf(change)}`))
  })

  it('moves a host into the tunnel only with all hosts in the private network', () => {
    const agent = (Name: string, Status = 'alive') => ({ Name, Status })
    assert.deepEqual(canMove([agent('a'), agent('b'), agent('gone', 'left')], ['a', 'b']), ok)
    matchSnapshot(obstacleOf(canMove([agent('a'), agent('c'), agent('d', 'failed')], ['a', 'b'])))
  })

  it('joins the tunnel through the other reachable agents in the tunnel', () => {
    const row = (Name: string, subnet: string, Endpoint = '198.51.100.1:51820') => ({
      ...{ Name, Endpoint, PublicKey: '', Port: 51820 },
      Subnet: `${subnet}.0/24`,
    })
    const Hosts = [row('new', '10.210.4'), row('nas', '10.210.2', ''), row('old', '10.210.1'), row('vps', '10.211.30')]
    assert.deepEqual(joinAddresses({ Host: 'new', Hosts, Outside: ['old'] }), ['10.211.30.1'])
    const behindNat = Hosts.filter(({ Endpoint }) => Endpoint === '')
    assert.deepEqual(
      joinAddresses({ Host: 'new', Hosts: behindNat }),
      behindNat.map(({ Subnet }) => Subnet.replace('.0/24', '.1')),
    )
  })

  it('lets a host give up its vote only if the other voters have a quorum', () => {
    const expected = { v: false, vn: false, vv: true, vx: false, vvx: false, vvv: true, nv: true }
    const results = Object.keys(expected).map((each) => [each, quorumAfterDemotion(servers(each), 'host1')] as const)
    assert.deepEqual(Object.fromEntries(results.map(([each, change]) => [each, change.ok])), expected)
    matchSnapshot(results.map(([each, change]) => `${each}: ${textOf(change)}`))
  })

  it('waits until a non-voting server is healthy and has no vote', () => {
    const members = [{ Name: 'host1', Status: 1, Tags: { id: 'host1', read_replica: '1' } }]
    const result = (letters: string) =>
      votes(
        ['host1'],
        members,
        servers(letters).map((each) => ({ ...each, ID: each.Name })),
        '10s',
      )
    assert.deepEqual(result('nv'), { ok: true, voters: 1 })
    const waiting = result('vv')
    assert.ok(!waiting.ok)
    matchSnapshot(waiting.obstacles.join('\n'))
  })

  it('upgrades a read replica without the lock only after it has lost its vote', () => {
    const members = [{ Name: 'nas', Status: 1, Addr: 'fd00::4', Tags: { port: '9300', read_replica: '1' } }]
    const peers = (...hosts: number[]) => hosts.map((each) => `[fd00::${each}]:9300`)
    assert.equal(turnWithoutLock(peers(1, 2, 3), members, 'nas'), 'no-vote')
    assert.equal(turnWithoutLock(peers(1, 2, 4), members, 'nas'), undefined)
    assert.equal(turnWithoutLock(peers(1), members, 'vps'), 'too-few-voters')
  })

  it('says why a host has no vote', () => {
    const members = ['host1', 'host2', 'host3', 'host4'].map((Name) => ({ Name, Status: 1, Tags: { id: Name } }))
    const listed = [
      { ID: 'host1', Name: 'host1', Voter: true, Healthy: true },
      { ID: 'host2', Name: 'host2', Voter: false, Healthy: true },
      { ID: 'host3', Name: 'host3', Voter: false, Healthy: false },
      { ID: 'former', Name: 'host4', Voter: true, Healthy: false },
    ]
    assert.deepEqual(votes(['host1'], members, listed, '10s'), { ok: true, voters: 2 })
    assert.equal(votes(['host1'], members, undefined, '10s').ok, false)
    const names = members.map(({ Name }) => Name)
    const waiting = votes(names, members, listed, '10s')
    assert.ok(!waiting.ok)
    matchSnapshot(waiting.obstacles.join('\n'))
  })

  it('calls a host removed only if nothing of the host is left', () => {
    const nothing = { status: 'none', inCatalog: false, inTunnel: false, tokens: 0 } as const
    assert.deepEqual(removalState(nothing), { state: 'removed' })
    for (const trace of [
      { status: 'left' },
      { tokens: 4 },
      { serverId: 'id' },
      { inCatalog: true },
      { inTunnel: true },
    ] as const) {
      const traces = { ...nothing, ...trace }
      assert.deepEqual(removalState(traces), { state: 'incomplete', traces })
    }
  })

  it('lists non-voting members, and servers that the list of members has forgotten', () => {
    const members = [
      { Name: 'vps', Status: 4, Addr: 'fd00::1', Tags: { port: '8300' } },
      { Name: 'nas', Status: 1, Addr: 'fd00::2', Tags: { port: '8300' } },
    ]
    const raftServers = [
      { Node: 'vps', Address: '[fd00::1]:8300', Voter: true },
      { Node: 'lost', Address: '[fd00::3]:8300', Voter: true },
    ]
    assert.deepEqual(allMembers(members, ['[fd00::1]:8300', '[fd00::3]:8300'], raftServers), [
      { name: 'vps', status: 'failed', address: 'fd00::1', isVoter: true },
      { name: 'nas', status: 'alive', address: 'fd00::2', isVoter: false },
      { name: 'lost', status: 'none', address: 'fd00::3', isVoter: true },
    ])
  })

  it('calls a joining host connected only if the host sees another live member', () => {
    const member = (Name: string, Status = 1, role = 'consul') => ({ Name, Status, Tags: { role } })
    const self = member('host1')
    assert.deepEqual(membership([self], 'host1', false), { connected: true, servers: 1 })
    assert.deepEqual(membership([self, member('host2', 4)], 'host1', true), { connected: false, servers: 1 })
    assert.deepEqual(membership([self, member('host2', 1, 'node')], 'host1', true), { connected: true, servers: 1 })
    const replica = { Name: 'host2', Status: 1, Tags: { role: 'consul', read_replica: '1' } }
    assert.deepEqual(membership([self, replica], 'host1', true), { connected: true, servers: 1 })
    assert.deepEqual(membership([member('host2'), member('host3')], 'host1', true), { connected: false, servers: 2 })
  })
})

describe('a program of the installer', () => {
  const cluster = new Cluster(1)
  const [{ address }] = cluster.hosts as [Host]
  let folder = ''
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-program-'))
    for (const each of ['scripts/host', 'scripts/installer'])
      cpSync(join(root, each), join(folder, each), { recursive: true })
  })
  after(async () => {
    await cluster.end()
    rmSync(folder, { recursive: true })
  })

  it('gives no answer if the agent is down', async () => {
    assert.equal(await ask(address, 'answers', {}), undefined)
  })

  it('gives no answer if Docker fails', async () => {
    writeFileSync(join(folder, 'docker'), '#!/bin/sh\necho not running; echo not running >&2; exit 1', { mode: 0o755 })
    assert.equal(await ask(address, 'answers', {}, { PATH: `${folder}:${process.env.PATH}` }), undefined)
  })

  it('ends the script and shows the error if the program crashes', async () => {
    writeFileSync(join(folder, 'scripts/host/cluster.ts'), 'this is not TypeScript (((')
    const { code, output } = await runQuestion(address, 'answers', {}, { INSTALLER: join(folder, 'scripts/installer') })
    assert.equal(code, 1)
    assertMentions(output, 'SyntaxError')
    matchSnapshot(output.split('\n')[0])
  })
})

for (const build of byEffort(['these sources'], ['these sources', 'the previous release'])) {
  describe(`the commands of the installer, with agents of ${build}`, () => {
    const cluster = new Cluster(3)
    const [first, second, third] = cluster.hosts as [Host, Host, Host]
    const at: Ask = async (question, args) =>
      ask(first.address, question, args, await agentEnvironment(`${first.address}:8500`))
    const start = (host: Host) => host.start('-server', '-bootstrap-expect=3', `-retry-join=${first.address}`)
    before(async () => {
      const bundle = build === 'the previous release' ? previousAgent() : undefined
      for (const host of cluster.hosts) host.bundle = bundle
      start(first)
      await until('an agent', () => first.members())
    })
    after(() => cluster.end())

    const stateOfFirst = (joins: boolean) =>
      at('await-member', { host: first.name, joins, expectedServers: 3, wasConnected: false })
    const turnOfFirst = () => at('await-turn', { host: first.name, purpose: 'upgrade' })

    it('see that a single server of three has no cluster yet', async () => {
      assert.deepEqual(await stateOfFirst(false), { state: 'connected', servers: 1, expectedServers: 3 })
      assert.deepEqual(await stateOfFirst(true), { state: 'alone', servers: 1, expectedServers: 3 })
      assert.deepEqual(await turnOfFirst(), { state: 'needs-no-lock', reason: 'no-cluster' })
      assert.deepEqual(await at('await-healthy', { host: first.name, goal: 'answers', seconds: 0 }), ok)
      assert.equal((await at('await-votes', { hosts: [first.name], seconds: 0 }))?.ok, false)
      assert.equal(await at('releases', {}), undefined)
      assert.deepEqual(await at('members', {}), [
        { name: first.name, status: 'alive', address: first.address, isVoter: false },
      ])
    })

    it('see a healthy member', async () => {
      for (const host of [second, third]) start(host)
      const health = () => first.json<{ FailureTolerance: number }>('/v1/operator/autopilot/health')
      await until('three healthy voters', async () => (await health()).FailureTolerance === 1)
      assert.deepEqual(await stateOfFirst(true), { state: 'member', servers: 3, expectedServers: 3 })
      assert.deepEqual(await at('await-healthy', { host: first.name, goal: 'votes', seconds: 0 }), ok)
      assert.deepEqual(await at('await-votes', { hosts: [first.name, third.name], seconds: 0 }), {
        ok: true,
        voters: 3,
      })
      assert.equal(await at('await-no-votes', { hosts: [third.name], seconds: 0 }), false)
      assert.equal((await at('await-healthy', { host: 'other', goal: 'votes', seconds: 0 }))?.ok, false)
      assert.deepEqual(await at('can-spare', { host: first.name }), ok)
      assert.equal(await at('has-leader', {}), true)
      assert.equal(await at('await-confirmed', {}), true)
      assert.equal(await at('may', { method: 'PUT', path: '/v1/agent/leave', isStrict: true }), true)
    })

    it('read the releases of the members, also from another host', async () => {
      const releases = await at('releases', {})
      assert.equal(releases?.level, build === 'these sources' ? newestFormat : 9)
      assert.deepEqual(releases.agents.map(({ name }) => name).sort(), [first.name, second.name, third.name])
      assert.equal(upgradeObstacle(releases, 'new-host'), undefined)
      assert.deepEqual(await at('releases', { address: second.address }), await ask(second.address, 'releases', {}))
    })

    it('give the upgrade lock to one host', async () => {
      const own = new TurnLock(at, { host: first.name, purpose: 'upgrade', seconds: 900 })
      const other = new TurnLock(at, { host: second.name, purpose: 'upgrade', seconds: 900 })
      assert.equal(await other.acquire(), true)
      assert.equal(await own.acquire(), false)
      assert.deepEqual(await turnOfFirst(), { state: 'blocked', obstacle: `${second.name} is being upgraded` })
      await other.release()
      assert.deepEqual(await turnOfFirst(), { state: 'needs-lock' })
    })

    it('keep the lock of a reboot from an upgrade of the same host, with the value that 0.9.0 reads', async () => {
      const reboot = new TurnLock(at, { host: first.name, purpose: 'reboot', seconds: 900 })
      assert.equal(await reboot.acquire(), true)
      assert.deepEqual(await turnOfFirst(), { state: 'blocked', obstacle: `${first.name} is being rebooted` })
      const [pair] = await first.json<{ Value: string }[]>('/v1/kv/rollcall/upgrade')
      assert.equal(atob(pair?.Value ?? ''), first.name)
      assert.equal(await reboot.acquire(), true)
      await reboot.release()
    })

    it('name the services of a host', async () => {
      await first.http('PUT', '/v1/agent/service/register', '{"Name":"web"}')
      await until('the service', async () => (await first.json<unknown[]>('/v1/catalog/service/web')).length > 0)
      assert.deepEqual(await at('services', {}), ['web'])
      const consequences = await at('what-if', { host: first.name, topics: ['services'] })
      assertMentions(consequences?.join(), 'web')
    })

    it("withdraw this host's report of the backup settings, and find the reports of other hosts", async () => {
      for (const [version, host] of [first, second].entries()) {
        const service = { Name: recoveryService, Meta: backupMeta([], { cluster: 'c1', version }) }
        await host.http('PUT', '/v1/agent/service/register', JSON.stringify(service))
      }
      const instances = () => first.json<unknown[]>(`/v1/catalog/service/${recoveryService}`)
      await until('both reports', async () => (await instances()).length === 2)
      const held = await until('an answer', () => at('give-up-backup-settings', { host: first.name }))
      assert.deepEqual(held, [{ cluster: 'c1', version: 1 }])
      assert.equal((await instances()).length, 1)
    })

    it('remove a dead host', async () => {
      const host = third.name
      assert.deepEqual(await at('find-host', { host }), { state: 'alive' })
      const unknown = await at('find-host', { host: 'other' })
      assert.ok(unknown?.state === 'unknown')
      assertMentions(unknown.members.join(' '), first.name, second.name, third.name)
      const serverId = await third.nodeId()
      await third.process?.signal('SIGKILL')
      await until('a failed member', async () => (await first.members(4)).includes(host))
      await until('a leader', async () => (await at('removal-risk', { host }))?.ok)
      const member = (await at('members', {}))?.find(({ name }) => name === host)
      assert.deepEqual(member, { name: host, status: 'failed', address: third.address, isVoter: true })
      assert.deepEqual(await at('find-host', { host }), { state: 'dead', serverId })
      assert.deepEqual(await at('remove-server', { serverId }), ok)
      await until('no trace of the host', async () => (await at('remove-member', { host }))?.state === 'removed')
      assert.equal(await at('await-no-votes', { hosts: [host], seconds: 0 }), true)
      assert.deepEqual(await turnOfFirst(), { state: 'needs-no-lock', reason: 'too-few' })
    })

    it('make a host leave', async () => {
      assert.deepEqual(await ask(second.address, 'leave', {}), ok)
      await second.process?.ended
    })

    if (build === 'these sources')
      it('find that the leader has confirmed the departure, except for the last server', async () => {
        const savedDeparture = ({ dataDir }: Host) => {
          const { left, removalConfirmed } = JSON.parse(readFileSync(join(dataDir, 'node.json'), 'utf8')).document
          return { left, removalConfirmed }
        }
        assert.deepEqual(savedDeparture(second), { left: true, removalConfirmed: true })
        assert.deepEqual(await at('leave', {}), ok)
        await first.process?.ended
        assert.deepEqual(savedDeparture(first), { left: true, removalConfirmed: undefined })
      })
  })
}

describe('a server that advertises an address at which it does not listen', () => {
  let cluster: Cluster
  beforeEach(() => {
    cluster = new Cluster(3)
  })
  afterEach(() => cluster.end())
  const stateWith = async (expectedServers: number) => {
    const [first, second, absent] = cluster.hosts as [Host, Host, Host]
    first.start('-server', `-bootstrap-expect=${expectedServers}`)
    await until('an agent', () => first.members())
    if (expectedServers === 1) await until('a leader', async () => (await first.json('/v1/status/leader')) !== '')
    second.start('-server', `-advertise=${absent.address}`, `-retry-join=${first.address}`)
    await until('two members', async () => (await second.json<unknown[]>('/v1/agent/members')).length === 2)
    return ask(second.address, 'await-member', {
      host: second.name,
      joins: true,
      expectedServers: 3,
      wasConnected: false,
    })
  }

  it('is unreached in a running cluster', async () =>
    assert.deepEqual(await stateWith(1), { state: 'unreached', servers: 2, expectedServers: 3 }))
  it('waits in a cluster that has not started', async () =>
    assert.deepEqual(await stateWith(5), { state: 'connected', servers: 2, expectedServers: 5 }))
})
