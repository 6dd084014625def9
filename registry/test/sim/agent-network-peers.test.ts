/** The rows of tunnel hosts in a secured cluster: who may write them, when they go, and how a forgotten host returns. */
import assert from 'node:assert/strict'
import { byEffort } from '../../../test/effort.ts'
import { assertMentions } from '../../../test/mentions.ts'
import { type HostIdentity, loadIdentity } from '../../src/agent/security/host-identity.ts'
import { hostTokenAccessors } from '../../src/agent/security/host-tokens.ts'
import { parseJoinToken } from '../../src/agent/security/join-token.ts'
import type { NetworkPeersShape, TunnelHostRequest } from '../../src/api/network-peers.ts'
import { PermissionDenied } from '../../src/errors.ts'
import { isLive } from '../../src/model.ts'
import { securityStages } from '../../src/store/cluster-security.ts'
import { addDevice, setHost, tunnelHost, wireGuardKey } from '../store/network-samples.ts'
import { openScene } from './agent-scene.ts'
import { certificates } from './plain-certificates.ts'

const management = '6a1f9a0e-4d1b-4c53-8f3c-0a5f6f7a1b2c'
const names = ['vps', 'cloud', 'nas', 'pi']
const reconnectTimeout = 150_000
const path = '/v1/rollcall/network'

/** Three servers, and the client agent `pi`. The agents have the addresses 10.210.1.1 to 10.210.4.1. */
async function securedCluster() {
  /** The identities that the agents saved, which the process would load at a start. */
  const identities = new Map<string, HostIdentity | undefined>()
  const scene = openScene(
    Object.fromEntries(names.map((name) => [name, { server: name !== 'pi', expect: name === 'vps' ? 3 : 0 }])),
    {
      access: (name) => ({
        acl: { enabled: true, defaultPolicy: 'deny', initialManagement: management },
        protection: {
          certificates: { ...certificates, fingerprint: () => 'f'.repeat(64) },
          ...{ identity: identities.get(name), founding: undefined, useTls: () => {}, takesPlain: () => true },
        },
        gossip: { lan: { failedReapTimeout: reconnectTimeout, leftReapTimeout: reconnectTimeout } },
      }),
    },
  )
  const { agents } = scene
  for (const [at, name] of names.entries()) agents.move(name, `10.210.${at + 1}.1`)
  for (const name of names) agents.start(name)
  const until = (what: string, condition: () => boolean) => scene.until(what, condition, 400_000)
  const settled = async <T>(work: Promise<T>): Promise<T> => {
    let isDone = false
    void Promise.allSettled([work]).then(() => (isDone = true))
    await until('an answer', () => isDone)
    return work
  }
  const agent = (name: string) => agents.station(name).life!.agent
  const tokenOf = (name: string) => agent(name).acl.tokens.hostToken
  const ask = async (name: string, request: string, token = management, body?: object) => {
    const [method = '', target = ''] = request.split(' ')
    const url = `${target}${target.includes('?') ? '&' : '?'}token=${token}`
    const answer = await settled(agents.request(name, method, url, body && JSON.stringify(body)))
    return `${answer?.status} ${answer?.text.trim()}`
  }
  await until('a cluster', () => scene.allFollow() && scene.voters('vps') === 3)
  await settled(agent('vps').security.protect(securityStages.certificates))
  await until('the tokens', () => names.every((name) => tokenOf(name) !== ''))
  for (const name of names) identities.set(name, await settled(loadIdentity(scene.world.nodes.get(name)!.disk.open())))
  const table = (at = 'vps') => agent(at).view.networkPeers().value
  const joinToken = async () => {
    const { text } = (await settled(
      agents.request('vps', 'PUT', `/v1/rollcall/security/join-token?token=${management}`),
    ))!
    return parseJoinToken(JSON.parse(text).Token).secret
  }
  return {
    ...scene,
    ...{ until, settled, agent, tokenOf, ask, table, joinToken },
    rows: (at = 'vps') => [...table(at).Hosts, ...table(at).Devices].map(({ Name }) => Name).join(' '),
    member: (name: string, at = 'vps') =>
      agent(at)
        .members('lan')
        .find((each) => each.name === name),
    /** Through a server that does not lead. */
    join: (Secret: string, Node: string, Tunnel?: TunnelHostRequest) =>
      ask(
        agents.leader()?.name === 'vps' ? 'cloud' : 'vps',
        `POST /v1/rollcall/security/${Tunnel ? 'join-tunnel' : 'join'}`,
        '',
        { Secret, Node, PublicKey: 'key', Tunnel },
      ),
  }
}

/** Each host has written its row, and `nas` has a device. */
async function tunnelCluster() {
  const cluster = await securedCluster()
  const { ask, tokenOf } = cluster
  for (const [at, name] of names.entries()) {
    assert.match(await ask(name, `PUT ${path}/host/${name}`, tokenOf(name), tunnelHost(at)), /^200 /)
  }
  assert.match(
    await ask('pi', `PUT ${path}/device/phone`, management, { PublicKey: wireGuardKey(9), Host: 'nas' }),
    /^200 /,
  )
  const untilForgotten = (name: string) =>
    cluster.until(`${name} to be reaped`, () =>
      ['vps', 'cloud'].every((at) => !cluster.member(name, at) && !cluster.agent(at).view.node(name).value),
    )
  return { ...cluster, untilForgotten }
}

const allRows = 'cloud nas pi vps phone'

describe("a host's agent token", () => {
  it('reads the whole table without a leader, also after a restart', async () => {
    const { agents, ask, tokenOf, table, until, follows, settled } = await tunnelCluster()
    const { Hosts, Devices } = table('pi')
    const token = tokenOf('nas')
    for (const name of ['vps', 'cloud']) agents.down(name, false)
    await until('no leader', () => !follows('nas'))
    const expected = `200 ${JSON.stringify({ Hosts, Devices } satisfies NetworkPeersShape)}`
    for (const name of ['nas', 'pi']) assert.equal(await ask(name, `GET ${path}/peers?stale`, tokenOf(name)), expected)
    await settled(agents.stop('nas'))
    agents.start('nas')
    await until('the restart', () => (agents.station('nas').life?.store.index ?? 0) > 0)
    assert.equal(await ask('nas', `GET ${path}/peers?stale`, token), expected)
  })

  it('changes only the row of its host, also if the agent skips its own check', async () => {
    const { agent, ask, tokenOf, settled, table } = await tunnelCluster()
    const before = table('pi')
    for (const request of [`PUT ${path}/host/vps`, `DELETE ${path}/host/vps`, `DELETE ${path}/device/phone`]) {
      assert.match(await ask('pi', request, tokenOf('pi'), tunnelHost(20)), /^403 /, request)
    }
    for (const command of [
      setHost('vps', 20),
      addDevice('laptop', 20, 'pi'),
      { type: 'network.host.leave', name: 'vps', isLeaving: true },
      { type: 'network.host.delete', name: 'vps' },
      { type: 'network.host.admit', name: 'pi', host: tunnelHost(20), joinToken: management },
    ] as const) {
      await assert.rejects(settled(agent('pi').write(command, agent('pi').acl.ownKey('work'))), PermissionDenied)
    }
    assert.deepEqual(table(), before)
    assert.equal(await ask('pi', `DELETE ${path}/host/pi`, tokenOf('pi')), '200 true')
  })
})

describe('a tunnel host that is away for longer than reconnect_timeout', () => {
  for (const [at, name] of ['nas', 'pi'].entries()) {
    const absences = ['switched off', 'running without a connection']
    for (const absence of byEffort([absences[at]], absences)) {
      it(`keeps its row and its tokens, and returns by itself: ${name}, ${absence}`, async () => {
        const cluster = await tunnelCluster()
        const { agents, world, agent, until, rows, member, ask, tokenOf } = cluster
        const token = tokenOf(name)
        if (absence === 'switched off') agents.down(name, false)
        else world.network.partition([[name], names.filter((other) => other !== name)])
        await cluster.untilForgotten(name)
        if (absence !== 'switched off')
          await until('an empty member list', () => agent(name).members('lan').length === 1)
        assert.equal(rows(), allRows)
        if (absence === 'switched off') agents.start(name)
        else world.network.heal()
        await until(
          'its return',
          () => member(name)?.status === 'alive' && cluster.allFollow() && cluster.voters('vps') === 3,
        )
        assert.match(await ask(name, `PUT ${path}/host/${name}`, token, tunnelHost(30)), /^200 /)
        assert.equal(tokenOf(name), token)
      })
    }
  }
})

describe('the row and the devices of a host', () => {
  it('go with force-leave -prune, even if the table is the last trace of the host', async () => {
    const { agents, agent, ask, rows, untilForgotten } = await tunnelCluster()
    for (const name of ['nas', 'NAS']) {
      assertMentions(await ask('vps', `PUT /v1/agent/force-leave/${name}?prune`), /^200 /, 'again')
    }
    agents.down('nas', false)
    await untilForgotten('nas')
    for (const accessor of hostTokenAccessors('nas', agent('vps').view.acl))
      await ask('vps', `DELETE /v1/acl/token/${accessor}`)
    assert.match(await ask('vps', 'PUT /v1/agent/force-leave/nas'), /^500 /)
    assert.equal(rows(), allRows)
    assert.equal(await ask('pi', 'PUT /v1/agent/force-leave/nas?prune'), '200 ')
    assert.equal(rows('pi'), 'cloud pi vps')
  })

  it('go after the host has left, and not before', async () => {
    const { agents, ask, rows, tokenOf, until, voters, table } = await tunnelCluster()
    assert.equal(await ask('nas', 'PUT /v1/agent/leave', tokenOf('nas')), '200 ')
    await until('the end of the agent', () => !agents.isUp('nas'))
    assert.deepEqual([rows(), voters('vps')], [allRows, 2])
    await until('the removal', () => rows() === 'cloud pi vps')
    assert.deepEqual(table().Leaving, [])
  })

  it('stay if the host restarts instead of leaving, and fails later', async () => {
    const { agents, ask, rows, tokenOf, until, table, untilForgotten } = await tunnelCluster()
    await ask('pi', 'PUT /v1/agent/leave', tokenOf('pi'))
    await until('the end of the agent', () => !agents.isUp('pi'))
    assert.deepEqual(table().Leaving, ['pi'])
    agents.start('pi')
    await until('no mark', () => table().Leaving.length === 0)
    agents.down('pi', false)
    await untilForgotten('pi')
    assert.equal(rows(), allRows)
  })
})

describe('a join token', () => {
  it('admits one tunnel host, and is not spent by a request that fails', async () => {
    const { join, joinToken, table } = await tunnelCluster()
    const secret = await joinToken()
    const before = table()
    assertMentions(await join(secret, 'mini', tunnelHost(5, { PublicKey: 'short' })), /^400 /, 'short')
    assertMentions(await join(secret, 'mini', tunnelHost(0)), /^500 /, 'vps')
    assertMentions(await join(secret, 'mini', tunnelHost(5, { Avoid: ['10.0.0.0/8'] })), /^500 /, '10.210.0.0/15')
    assertMentions(await join(secret, 'mini', tunnelHost(5, { Subnet: '10.210.3.0/24' })), /^500 /, 'nas')
    assertMentions(await join(secret, 'NAS', tunnelHost(5)), /^500 /, '10.210.3.1')
    assertMentions(await join(secret, 'mini'), /^500 /, '--tunnel')
    assert.match(await join('x'.repeat(24), 'mini', tunnelHost(5)), /^403 /)
    assert.deepEqual(table(), before)
    const answers = await Promise.all([
      join(secret, 'mini', tunnelHost(5, { Avoid: ['10.210.4.0/22'] })),
      join(secret, 'twin', tunnelHost(6, { Avoid: ['10.210.4.0/22'] })),
    ])
    const [admitted = '', refused = ''] = answers.sort()
    assert.match(refused, /^403 /)
    const { Network, Certificate } = JSON.parse(admitted.slice(4))
    assert.deepEqual(Network.Hosts, table().Hosts)
    assert.equal(table().Hosts.length, names.length + 1)
    assert.ok(certificates.facts(Certificate).addresses.includes('10.210.8.1'), Certificate)
  })

  it("replaces a host's key only after the host has failed, and the host keeps its subnet", async () => {
    const { agents, join, joinToken, table, member, until, rows } = await tunnelCluster()
    const secret = await joinToken()
    const contact = agents.leader()?.name === 'vps' ? 'cloud' : 'vps'
    agents.down('pi', false)
    await until('a suspicion', () => member('pi', contact)?.status === 'suspect')
    assertMentions(await join(secret, 'pi', tunnelHost(7)), /^500 /, '10.210.4.1')
    await until('the failure', () => !isLive(member('pi', contact)!))
    assert.match(await join(secret, 'pi', tunnelHost(7, { Avoid: ['10.210.4.0/24'] })), /^200 /)
    const { PublicKey, Subnet } = table(contact).Hosts.find(({ Name }) => Name === 'pi')!
    assert.deepEqual([PublicKey, Subnet, rows()], [wireGuardKey(7), '10.210.4.0/24', allRows])
  })
})

describe('a new cluster', () => {
  for (const [row, body, expected] of [
    ['host/vps', tunnelHost(1), /^200 /],
    ['device/phone', { PublicKey: wireGuardKey(9), Host: 'unknown' }, /^500 host "unknown"/],
  ] as const) {
    it(`handles a request for ${row} after its first leader has raised the level`, async () => {
      const { agents, until } = openScene({ vps: { server: true, expect: 1 } })
      agents.start('vps')
      await until('the agent', () => agents.station('vps').life !== undefined, 30_000)
      assert.equal(agents.station('vps').life?.store.level, 1)
      let text = ''
      void agents
        .request('vps', 'PUT', `${path}/${row}`, JSON.stringify(body))
        .then((answer) => (text = `${answer?.status} ${answer?.text}`))
      await until('an answer', () => text !== '', 30_000)
      assert.match(text, expected)
    })
  }
})

describe('a cluster that is upgraded from the format before the table', () => {})
