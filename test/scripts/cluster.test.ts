/** The decisions of scripts/host/cluster.ts, and its commands against real agents. At full effort, the agents include every release. */
import assert from 'node:assert/strict'
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Cluster, type Host, run, until } from '../../registry/test/processes/cluster.ts'
import {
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
import { root } from '../architecture/source.ts'
import { byEffort } from '../effort.ts'
import { assertMentions } from '../mentions.ts'
import { releasedAgent } from '../released/program.ts'
import { releases } from '../released/releases.ts'
import { matchSnapshot } from '../snapshot.ts'
import { agentEnvironment } from './agent/exec-server.ts'
import { installerCall } from './installer-process.ts'

const [yes, no, noAnswer] = [0, 20, 21]

/** A letter for each of host1, host2 and so on: `v` is a healthy voter, `x` an unhealthy voter, and `n` has no vote. */
const servers = (letters: string) =>
  [...letters].map((each, index) => ({ Name: `host${index + 1}`, Voter: each !== 'n', Healthy: each !== 'x' }))

/** Runs `askCluster`. Returns the answer as a status and a text, or the status and the output of a failure. */
async function ask(
  address: string,
  args: string[],
  environment: Record<string, string> = {},
): Promise<[number | null, string]> {
  const question = `const { yes, no, text } = await askCluster('c1', args); process.stdout.write(text); process.exitCode = yes ? ${yes} : no ? ${no} : ${noAnswer}`
  const script = `${installerCall('host/agent', question, environment.INSTALLER)} "$@"`
  const { code, output } = await run(['-c', script, 'test.sh', ...args], 'bash', {
    PATH: `${dirname(join(import.meta.dirname, 'agent/docker'))}:${process.env.PATH}`,
    STAND_IN_AGENT: `${address}:8500`,
    ...environment,
  })
  return [code, output]
}

describe('the decisions of the installer', () => {
  it('spares a voter only if the cluster tolerates a failure', () => {
    assert.deepEqual(canSpare({ FailureTolerance: 1, Servers: servers('vvv') }, 'host1'), [yes])
    assert.deepEqual(canSpare({ FailureTolerance: 0, Servers: servers('nvvx') }, 'host1'), [yes])
    const [status, obstacle = ''] = canSpare({ FailureTolerance: 0, Servers: servers('vvvxx') }, 'host1')
    assert.equal(status, no)
    assertMentions(obstacle, 'host4', 'host5')
    assert.equal(canSpare(undefined, 'host1')[0], no)
  })

  it('counts the quorum that remains without a server', () => {
    const expected = {
      v: no,
      vv: yes,
      vx: no,
      vvv: yes,
      xvv: yes,
      vvx: no,
      vvvv: yes,
      vvvxx: no,
      vvnn: yes,
      nvx: yes,
      vnn: no,
      vvvn: yes,
    }
    const results = Object.keys(expected).map((each) => [each, quorumAfterRemoval(servers(each), 'host1')] as const)
    assert.deepEqual(Object.fromEntries(results.map(([each, [status]]) => [each, status])), expected)
    matchSnapshot(results.map(([each, [, text]]) => `${each}: ${text}`))
  })

  it('moves a host into the tunnel only at level 9, with all hosts in the private network', () => {
    const agent = (Name: string, Level: number, Status = 'alive') => ({ Name, Level, Status, Server: true, Build: '' })
    const result = (Level: number, ...Agents: ReturnType<typeof agent>[]) =>
      canMove({ Level, NewestLevel: 9, Obstacles: [], Agents }, ['a', 'b'])
    assert.deepEqual(result(9, agent('a', 9), agent('b', 9), agent('gone', 7, 'left')), [yes])
    const refusals = [
      result(8, agent('a', 9), agent('b', 8)),
      result(8, agent('a', 9), agent('b', 9)),
      result(9, agent('a', 9), agent('c', 9), agent('d', 9, 'failed')),
    ]
    assert.deepEqual(
      refusals.map(([status]) => status),
      [no, no, no],
    )
    matchSnapshot(refusals.map(([, text]) => text))
  })

  it('joins the tunnel through the other reachable agents in the tunnel', () => {
    const row = (Name: string, subnet: string, Endpoint = '198.51.100.1:51820') => ({
      ...{ Name, Endpoint, PublicKey: '', Port: 51820 },
      Subnet: `${subnet}.0/24`,
    })
    const Hosts = [row('new', '10.210.4'), row('nas', '10.210.2', ''), row('old', '10.210.1'), row('vps', '10.211.30')]
    assert.deepEqual(joinAddresses({ Host: 'new', Hosts, Outside: ['old'] }), ['10.211.30.1'])
  })

  it('lets a host give up its vote only if the other voters have a quorum', () => {
    const expected = { v: no, vn: no, vv: yes, vx: no, vvx: no, vvv: yes, nv: yes }
    const results = Object.keys(expected).map((each) => [each, quorumAfterDemotion(servers(each), 'host1')] as const)
    assert.deepEqual(Object.fromEntries(results.map(([each, [status]]) => [each, status])), expected)
    matchSnapshot(results.map(([each, [, text = '']]) => `${each}: ${text}`))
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
    assert.deepEqual(result('nv'), [yes, '1'])
    assert.equal(result('vv')[0], no)
    matchSnapshot(result('vv')[1])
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
    assert.deepEqual(votes(['host1'], members, listed, '10s'), [yes, '2'])
    assert.equal(votes(['host1'], members, undefined, '10s')[0], no)
    const [status, reasons] = votes(
      members.map(({ Name }) => Name),
      members,
      listed,
      '10s',
    )
    assert.equal(status, no)
    matchSnapshot(reasons)
  })

  it('calls a host removed only if nothing of the host is left', () => {
    const nothing = { status: 'none', serverId: '-', inCatalog: false, inTunnel: false, tokens: 0 }
    assert.deepEqual(removalState(nothing), [yes])
    assert.deepEqual(removalState({ ...nothing, tokens: 4 }), [no, 'tokens 4'])
    assert.deepEqual(removalState({ ...nothing, status: 'left', tokens: 4 }), [no, 'host left - false'])
    assert.deepEqual(removalState({ ...nothing, serverId: 'id' }), [no, 'host none id false'])
    assert.deepEqual(removalState({ ...nothing, inCatalog: true }), [no, 'host none - true'])
    assert.deepEqual(removalState({ ...nothing, inTunnel: true }), [no, 'host none - false'])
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
    assert.deepEqual(await ask(address, ['answers']), [noAnswer, ''])
  })

  it('gives no answer if Docker fails', async () => {
    writeFileSync(join(folder, 'docker'), '#!/bin/sh\necho not running; echo not running >&2; exit 1', { mode: 0o755 })
    assert.deepEqual(await ask(address, ['answers'], { PATH: `${folder}:${process.env.PATH}` }), [noAnswer, ''])
  })

  it('ends the script and shows the error if the program crashes', async () => {
    writeFileSync(join(folder, 'scripts/host/cluster.ts'), 'this is not TypeScript (((')
    const [code, output] = await ask(address, ['answers'], { INSTALLER: join(folder, 'scripts/installer') })
    assert.equal(code, 1)
    assertMentions(output, 'SyntaxError')
    matchSnapshot(output.split('\n')[0])
  })
})

for (const commit of byEffort([undefined], [undefined, ...releases.map((each) => each.commit)])) {
  describe(`the commands of the installer, with agents of ${commit ?? 'these sources'}`, () => {
    const cluster = new Cluster(3)
    const [first, second, third] = cluster.hosts as [Host, Host, Host]
    const at = async (...args: string[]) => ask(first.address, args, await agentEnvironment(`${first.address}:8500`))
    const start = (host: Host) => host.start('-server', '-bootstrap-expect=3', `-retry-join=${first.address}`)
    before(async () => {
      const bundle = commit && releasedAgent(commit)
      for (const host of cluster.hosts) host.bundle = bundle
      start(first)
      await until('an agent', () => first.members())
    })
    after(async () => {
      await cluster.end()
      if (first.bundle) rmSync(dirname(first.bundle), { recursive: true })
    })

    it('see that a single server of three has no cluster yet', async () => {
      assert.deepEqual(await at('await-member', first.name, '', '3', ''), [yes, 'connected 1'])
      assert.deepEqual(await at('await-member', first.name, second.address, '3', ''), [no, 'alone 1'])
      assert.deepEqual(await at('await-turn', first.name), [yes, 'no-cluster'])
      assert.deepEqual(await at('await-healthy', first.name, 'answers', '0'), [yes, ''])
      assert.equal((await at('await-votes', '0', first.name))[0], no)
    })

    it('see a healthy member', async () => {
      for (const host of [second, third]) start(host)
      const health = () => first.json<{ FailureTolerance: number }>('/v1/operator/autopilot/health')
      await until('three healthy voters', async () => (await health()).FailureTolerance === 1)
      assert.deepEqual(await at('await-member', first.name, second.address, '3', ''), [yes, 'member 3'])
      assert.deepEqual(await at('await-healthy', first.name, 'votes', '0'), [yes, ''])
      assert.deepEqual(await at('await-votes', '0', first.name, third.name), [yes, '3'])
      assert.equal((await at('await-no-votes', '0', third.name))[0], no)
      assert.equal((await at('await-healthy', 'other', 'votes', '0'))[0], no)
      for (const args of [['has-leader'], ['await-confirmed'], ['may', 'PUT', '/v1/agent/leave', 'strict']]) {
        assert.deepEqual(await at(...args), [yes, ''], args[0])
      }
    })

    it('give the upgrade lock to one host', async () => {
      const [[, own], [, other]] = [await at('create-session', first.name), await at('create-session', second.name)]
      assert.deepEqual(await at('lock', second.name, other), [yes, ''])
      assert.deepEqual(await at('lock', first.name, own), [no, ''])
      assert.deepEqual(await at('await-turn', first.name), [no, `${second.name} is being upgraded`])
      await at('destroy-session', other)
      assert.deepEqual(await at('await-turn', first.name), [yes, 'lock'])
    })

    it('name the services of a host', async () => {
      await first.http('PUT', '/v1/agent/service/register', '{"Name":"web"}')
      await until('the service', async () => (await first.json<unknown[]>('/v1/catalog/service/web')).length > 0)
      assert.deepEqual(await at('services'), [yes, 'web'])
      const hasRoute = await first.http('GET', `/v1/rollcall/what-if?host=${first.name}`).then(Boolean, () => false)
      const [status, lines] = await at('what-if', first.name, 'services')
      assert.deepEqual([status, lines.includes('web')], hasRoute ? [yes, true] : [noAnswer, false])
    })

    it('remove a dead host', async () => {
      assert.deepEqual(await at('find-host', third.name), [yes, 'alive'])
      assertMentions((await at('find-host', 'other'))[1], 'unknown', first.name, second.name, third.name)
      const id = await third.nodeId()
      await third.process?.signal('SIGKILL')
      await until('a failed member', async () => (await first.members(4)).includes(third.name))
      await until('a leader', async () => (await at('removal-risk', third.name))[0] === yes)
      assert.deepEqual(await at('other-member', first.name), [yes, second.address])
      assert.deepEqual(await at('find-host', third.name), [yes, `dead ${id}`])
      assert.equal((await at('remove-server', id))[0], yes)
      await until('no trace of the host', async () => (await at('remove-member', third.name))[0] === yes)
      assert.deepEqual(await at('await-no-votes', '0', third.name), [yes, ''])
      assert.deepEqual(await at('await-turn', first.name), [yes, 'too-few'])
    })

    it('make a host leave', async () => {
      assert.deepEqual(await ask(second.address, ['leave']), [yes, ''])
      await second.process?.ended
    })
  })
}

describe('a server that advertises an address at which it does not listen', () => {
  let cluster: Cluster
  beforeEach(() => {
    cluster = new Cluster(3)
  })
  afterEach(() => cluster.end())
  const stateWith = async (expectedServers: number): Promise<string> => {
    const [first, second, absent] = cluster.hosts as [Host, Host, Host]
    first.start('-server', `-bootstrap-expect=${expectedServers}`)
    await until('an agent', () => first.members())
    if (expectedServers === 1) await until('a leader', async () => (await first.json('/v1/status/leader')) !== '')
    second.start('-server', `-advertise=${absent.address}`, `-retry-join=${first.address}`)
    await until('two members', async () => (await second.json<unknown[]>('/v1/agent/members')).length === 2)
    return (await ask(second.address, ['await-member', second.name, first.address, '3', '']))[1]
  }

  it('is unreached in a running cluster', async () => assert.equal(await stateWith(1), 'unreached 2'))
  it('waits in a cluster that has not started', async () => assert.equal(await stateWith(5), 'connected 2 5'))
})
