/** The fate of the tokens that a protected cluster gave to a host, when the host leaves or is removed, and the confirmation of a departure. */
import assert from 'node:assert/strict'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { hostTokenAccessors } from '../../src/agent/security/host-tokens.ts'
import { loadJson } from '../../src/agent/storage/json-file.ts'
import { newestFormat } from '../../src/format-versions.ts'
import { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { securityStages } from '../../src/store/cluster-security.ts'
import { Ledger } from './agent-ledger.ts'
import { Agents } from './agents.ts'
import { certificates } from './plain-certificates.ts'
import { World } from './world.ts'

const management = '6a1f9a0e-4d1b-4c53-8f3c-0a5f6f7a1b2c'

async function protectedCluster() {
  const world = new World(1)
  let failure: Error | undefined
  const fail = (error: Error) => {
    failure ??= error
  }
  const agents = new Agents({
    ...{ world, ledger: new Ledger(), random: new Random(1), replica: {}, fail },
    access: () => ({
      acl: { enabled: true, defaultPolicy: 'deny', initialManagement: management },
      protection: { certificates, identity: undefined, founding: undefined, useTls: () => {}, takesPlain: () => true },
    }),
  })
  world.onHalt = (_name, reason) => fail(reason)
  for (const name of ['s1', 's2', 's3']) agents.add(name, { server: true, expect: name === 's1' ? 3 : 0 })
  for (const name of agents.stations.keys()) agents.start(name)
  const until = async (what: string, condition: () => boolean, within: Millis = 30_000) => {
    const came = await world.runWhile(() => failure === undefined && !condition(), within, 50)
    if (failure !== undefined) throw failure
    assert.ok(came, `waited ${within} ms for: ${what}`)
  }
  const settled = async <T>(asked: Promise<T>): Promise<T> => {
    let done = false
    const end = () => {
      done = true
    }
    asked.then(end, end)
    await until('an answer', () => done)
    return asked
  }
  const ask = async (name: string, method: string, path: string, token = management, body = '') => {
    const answer = await settled(
      agents.request(name, method, `${path}${path.includes('?') ? '&' : '?'}token=${token}`, body),
    )
    return `${answer?.status} ${answer?.text}`
  }
  const agent = (name: string) => agents.station(name).life!.agent
  const tokensOf = (host: string) => hostTokenAccessors(host, agent('s1').view.acl)
  await until('the level', () => agents.running().length === 3 && agent('s1').view.level === newestFormat)
  await settled(agent('s1').security.protect(securityStages.certificates))
  await until('the tokens', () => ['s1', 's2', 's3'].every((host) => tokensOf(host).length === 4))
  const isRemovalConfirmed = async (name: string) => {
    const saved = await settled(loadJson(world.nodes.get(name)!.disk.open(), 'node.json'))
    return (saved as { removalConfirmed?: boolean }).removalConfirmed === true
  }
  return { agents, until, ask, agent, tokensOf, isRemovalConfirmed }
}

describe('the tokens of a host', () => {
  it('end when it leaves, and it gets others when it comes back at once; those of users stay', async () => {
    const { agents, until, ask, agent, tokensOf } = await protectedCluster()
    const own = '{"Description":"agent of s3","Policies":[{"Name":"global-management"}]}'
    assert.match(await ask('s1', 'PUT', '/v1/acl/token', management, own), /^200 /)
    const others = [...tokensOf('s1'), ...tokensOf('s2')]
    const before = tokensOf('s3')
    const secret = agent('s3').acl.tokens.hostToken
    assert.match(await ask('s1', 'PUT', '/v1/agent/leave', secret), /^403 /, 'with its token it takes out itself alone')
    assert.equal(await ask('s3', 'PUT', '/v1/agent/leave', secret), '200 ')
    await until('its end', () => !agents.isUp('s3'))
    assert.deepEqual(tokensOf('s3'), [])
    agents.start('s3')
    await until('its new tokens', () => tokensOf('s3').length === 4)
    assert.ok(tokensOf('s3').every((accessor) => !before.includes(accessor)))
    await until('it uses them', () => agent('s3').acl.tokens.hostToken !== '')
    assert.match(await ask('s3', 'GET', '/v1/agent/self', agent('s3').acl.tokens.hostToken), /^200 /)
    assert.deepEqual([...tokensOf('s1'), ...tokensOf('s2')], others)
    const isOfUser = ({ description, policies }: { description: string; policies: string[] }) =>
      description === 'agent of s3' && policies[0] === agent('s1').view.acl.policyByName('global-management')?.id
    assert.equal(agent('s1').view.acl.tokens().filter(isOfUser).length, 1)
  })

  it('stay while it is away, and end when an operator has it forgotten', async () => {
    const { agents, until, ask, agent, tokensOf } = await protectedCluster()
    agents.down('s3', true)
    const early = await ask('s1', 'PUT', '/v1/agent/force-leave/s3?prune')
    assertMentions(early, /^200 /, 's3')
    matchSnapshot(early)
    const isMember = () =>
      agent('s1')
        .members('lan')
        .some(({ name }) => name === 's3')
    await until('its failure, with which it is forgotten', () => !isMember(), 60_000)
    assert.equal(tokensOf('s3').length, 4)
    assert.equal(await ask('s1', 'PUT', '/v1/agent/force-leave/s3?prune'), '200 ')
    await until('their end', () => tokensOf('s3').length === 0)
    assert.match(await ask('s1', 'PUT', '/v1/agent/force-leave/s3?prune'), /^500 .*No node found/)
  })
})

describe('the departure of a server', () => {
  async function clusterToLeave() {
    const cluster = await protectedCluster()
    const { agents, until, ask } = cluster
    const leave = async (name: string) => {
      assert.equal(await ask(name, 'PUT', '/v1/agent/leave'), '200 ')
      await until('its end', () => !agents.isUp(name), 120_000)
    }
    const leader = () => agents.leader()?.name ?? assert.fail('no leader')
    return { ...cluster, leave, leader }
  }

  it('is confirmed for each leader in turn, except for the last server', async () => {
    const { leave, leader, isRemovalConfirmed } = await clusterToLeave()
    const confirmations: boolean[] = []
    for (let count = 0; count < 3; count++) {
      const name = leader()
      await leave(name)
      confirmations.push(await isRemovalConfirmed(name))
    }
    assert.deepEqual(confirmations, [true, true, false])
  })

  it('is not confirmed while the remaining servers have no quorum', async () => {
    const { agents, until, agent, leader, isRemovalConfirmed } = await clusterToLeave()
    const [failing = '', leaving = ''] = ['s1', 's2', 's3'].filter((name) => name !== leader())
    agents.down(failing, true)
    let hasLeft = false
    void agent(leaving)
      .leave(true)
      .then(() => {
        hasLeft = true
      })
    await until('its departure', () => hasLeft, 120_000)
    assert.equal(await isRemovalConfirmed(leaving), false)
  })

  it('no longer counts as confirmed after the server has started again', async () => {
    const { agents, until, leave, tokensOf, isRemovalConfirmed } = await clusterToLeave()
    await leave('s3')
    assert.equal(await isRemovalConfirmed('s3'), true)
    agents.start('s3')
    await until('its new tokens', () => tokensOf('s3').length === 4)
    agents.down('s3', true)
    assert.equal(await isRemovalConfirmed('s3'), false)
  })
})
