/** Access control in a cluster of whole agents: three servers that deny, and an agent whose own configuration says nothing of it. */

import assert from 'node:assert/strict'
import { anonymousAccessor } from '../../src/acl/model.ts'
import type { LocalService } from '../../src/agent/agent-api.ts'
import { clusterStateSteps } from '../../src/diagnosis/cluster-state.ts'
import { PermissionDenied } from '../../src/errors.ts'
import { Random } from '../../src/io/random.ts'
import type { Millis } from '../../src/model.ts'
import { completed } from '../completed.ts'
import { service } from '../store/samples.ts'
import { Ledger } from './agent-ledger.ts'
import { Agents } from './agents.ts'
import { World } from './world.ts'

const management = '6a1f9a0e-4d1b-4c53-8f3c-0a5f6f7a1b2c'
const web = '{"Name":"web","Port":80}'

async function cluster() {
  const world = new World(1)
  let failure: Error | undefined
  const fail = (error: Error) => {
    failure ??= error
  }
  const agents = new Agents({
    ...{ world, ledger: new Ledger(), random: new Random(1), replica: {}, fail },
    access: (name) =>
      name === 'c1' ? {} : { acl: { enabled: true, defaultPolicy: 'deny', initialManagement: management } },
  })
  world.onHalt = (_name, reason) => fail(reason)
  for (const name of ['s1', 's2', 's3']) agents.add(name, { server: true, expect: name === 's1' ? 3 : 0 })
  agents.add('c1', { server: false, expect: 0 })
  for (const station of agents.stations.values()) {
    agents.start(station.name)
  }
  const until = async (what: string, condition: () => boolean, within: Millis) => {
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
    await until('an answer', () => done, 15_000)
    return asked
  }
  const ask = async (name: string, method: string, path: string, body = '') => {
    const answer = await settled(agents.request(name, method, path, body))
    return `${answer?.status} ${answer?.text}`
  }
  const client = () => agents.station('c1').life!.agent
  await until('a leader', () => agents.running().length === 4 && client().leader() !== '', 15_000)
  return { world, agents, until, settled, ask, client }
}

/** The service `web` of c1, passing, with a token of its own. @param agentRules the rules of that agent's token */
async function withWeb(agentRules: string) {
  const scene = await cluster()
  const { until, ask, client, settled } = scene
  await until('the first token', () => client().view.acl.bootstrapped > 0, 15_000)
  const manage = async (method: string, path: string, body?: object) => {
    const answer = await ask(
      path.startsWith('acl') ? 's1' : 'c1',
      method,
      `/v1/${path}?token=${management}`,
      JSON.stringify(body),
    )
    assert.match(answer, /^200 /)
    return JSON.parse(answer.slice(4) || '{}')
  }
  await manage('PUT', 'acl/policy', { Name: 'agent', Rules: `node "c1" { policy = "write" }\n${agentRules}` })
  const own = await manage('PUT', 'acl/token', { Policies: [{ Name: 'agent' }] })
  await client().acl.setAgentToken('agent', own.SecretID)
  const { SecretID, AccessorID } = await manage('PUT', 'acl/token', { ServiceIdentities: [{ ServiceName: 'web' }] })
  await until('the token', () => client().view.acl.token(AccessorID) !== undefined, 5000)
  const registration = '{"Name":"web","Port":80,"Check":{"TTL":"1h","Status":"passing"}}'
  assert.equal(await ask('c1', 'PUT', `/v1/agent/service/register?token=${SecretID}`, registration), '200 ')
  const status = () =>
    client()
      .view.instances('web')
      .value[0]?.checks.find(({ id }) => id === 'service:web')?.status
  const becomes = (wanted: string | undefined) => until(`web to be ${wanted}`, () => status() === wanted, 15_000)
  await becomes('passing')
  return {
    ...{ ...scene, status, becomes, own, manage },
    deleteToken: () => manage('DELETE', `acl/token/${AccessorID}`),
    denyToken: () => manage('PUT', `acl/token/${AccessorID}`, { ServiceIdentities: [] }),
    report: (said: 'passing' | 'critical') => settled(client().local.updateTtl('service:web', said, '')),
  }
}

describe('a service whose token does not work any more', () => {
  const allServices = 'service_prefix "" { policy = "write" }'

  it("goes on with the agent's token when its own has ended, also after its agent has left and come back", async () => {
    const { agents, until, client, deleteToken, report, becomes, own } = await withWeb(allServices)
    await deleteToken()
    for (const status of ['critical', 'passing'] as const) {
      await report(status)
      await becomes(status)
    }
    void agents.leave('c1')
    await until('its end', () => !agents.isUp('c1') && agents.leader()?.life.store.node('c1').value === undefined, 9000)
    agents.start('c1')
    await until('its start', () => agents.station('c1').life !== undefined, 5000)
    await client().acl.setAgentToken('agent', own.SecretID)
    await becomes('passing')
  })

  it("goes on with the agent's token when it was registered while none was needed", async () => {
    const { ask, manage, until, client, report, becomes } = await withWeb(allServices)
    const allow = async (names: string[]) => {
      await manage('PUT', `acl/token/${anonymousAccessor}`, { Policies: names.map((Name) => ({ Name })) })
      await until(
        'the change',
        () => client().view.acl.token(anonymousAccessor)?.policies.length === names.length,
        5000,
      )
    }
    await allow(['agent'])
    const registration = '{"Name":"web","Port":81,"Check":{"TTL":"1h","Status":"passing"}}'
    assert.equal(await ask('c1', 'PUT', '/v1/agent/service/register', registration), '200 ')
    await allow([])
    for (const status of ['critical', 'passing'] as const) {
      await report(status)
      await becomes(status)
    }
  })

  it('leaves the catalog when it fails, where the agent may write its node alone', async () => {
    const { world, deleteToken, report, becomes, status } = await withWeb('')
    await deleteToken()
    await world.runFor(2000)
    assert.equal(status(), 'passing')
    await report('critical')
    await becomes(undefined)
  })

  it('has its agent tell the others when it fails and no token at all may write that', async () => {
    const { agents, until, client, deleteToken, report } = await withWeb('')
    await deleteToken()
    await client().acl.setAgentToken('agent', '')
    await report('critical')
    const fault = () =>
      completed(clusterStateSteps(agents.leader()!.life.agent)).hosts.find(({ node }) => node.name === 'c1')
        ?.syncProblem
    await until('its fault', () => fault()?.kind === 'token', 35_000)
  })

  it('leaves the catalog when it fails with a token that is denied, and the end of that token does not bring it back', async () => {
    const { world, denyToken, deleteToken, report, becomes, status } = await withWeb(allServices)
    await denyToken()
    await report('critical')
    await becomes(undefined)
    await report('passing')
    await world.runFor(2000)
    await deleteToken()
    await world.runFor(3000)
    assert.equal(status(), undefined)
  })

  it('is not written with the token of the agent unless the catalog has had it as it is', async () => {
    const { world, client, settled } = await withWeb(allServices)
    const unknown = client().acl.signInKey('no such token')
    await settled(client().local.registerService(service('db'), [], false, '', unknown))
    const [{ definition }] = client().local.services() as [LocalService]
    await settled(client().local.registerService({ ...definition, port: 666 }, [], false, '', unknown))
    await world.runFor(3000)
    assert.deepEqual(
      client()
        .view.node('c1')
        .value?.services.map(({ id, port }) => `${id}:${port}`),
      ['web:80'],
    )
  })
})

describe('access control in a cluster', () => {
  it('an agent that has none itself follows the servers, and passes on the tokens of its clients', async () => {
    const { until, ask, settled, client, agents } = await cluster()
    await until('the first token', () => client().view.acl.bootstrapped > 0, 15_000)
    assert.match(await ask('c1', 'PUT', '/v1/kv/a', 'x'), /^403 Permission denied/)
    assert.equal(await ask('c1', 'PUT', `/v1/kv/a?token=${management}`, 'x'), '200 true')
    assert.match(await ask('c1', 'GET', '/v1/kv/a?raw'), /^403 Permission denied/)
    assert.equal(await ask('c1', 'GET', `/v1/kv/a?raw&token=${management}`), '200 x')
    // As an agent would that does not check itself.
    const unchecked = client().write({ type: 'kv.delete', key: 'a' })
    await assert.rejects(settled(unchecked), PermissionDenied)
    assert.ok(agents.leader()?.life.store.kv('a').value)
  })

  it('what a deleted token has registered can still be deregistered, with the token of the agent', async () => {
    const { until, ask, settled, client } = await cluster()
    await until('the first token', () => client().view.acl.bootstrapped > 0, 15_000)
    const policies = '"Policies":[{"Name":"global-management"}]'
    const made = await ask('s1', 'PUT', `/v1/acl/token?token=${management}`, `{${policies}}`)
    assert.match(made, /^200 /, made)
    const { SecretID, AccessorID } = JSON.parse(made.slice(4))
    assert.equal(await ask('c1', 'PUT', `/v1/agent/service/register?token=${SecretID}`, web), '200 ')
    await until('its row', () => client().view.instances('web').value.length === 1, 5000)
    await ask('s1', 'DELETE', `/v1/acl/token/${AccessorID}?token=${management}`)
    await client().acl.setAgentToken('agent', management)
    await settled(client().local.deregisterService('web'))
    await until('its end', () => client().view.instances('web').value.length === 0, 5000)
  })

  it('a service that was blocked is registered as soon as the agent has a token for it', async () => {
    const { until, client, settled } = await cluster()
    await until('the first token', () => client().view.acl.bootstrapped > 0, 15_000)
    await settled(client().applyDefinitions({ services: [{ service: service('web'), checks: [] }], checks: [] }))
    await until('the comparison', () => client().view.node('c1').value !== undefined, 15_000)
    assert.deepEqual(client().view.instances('web').value, [])
    await client().acl.setAgentToken('default', management)
    await until('its row', () => client().view.instances('web').value.length === 1, 3000)
  })
})
