/** Whole agents of two datacenters, of which the second copies access control from the first. */
import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Random } from '../../src/io/random.ts'
import { Ledger } from './agent-ledger.ts'
import { Agents } from './agents.ts'
import { World } from './world.ts'

const management = '6a1f9a0e-4d1b-4c53-8f3c-0a5f6f7a1b2c'

/** A server and another agent in each. */
async function two() {
  const world = new World(1)
  let failure: Error | undefined
  const fail = (error: Error) => {
    failure ??= error
  }
  world.onHalt = (_name, reason) => fail(reason)
  const common = { enabled: true, defaultPolicy: 'deny', primaryDatacenter: 'dc1', tokenReplication: true } as const
  const made = (datacenter: string, network: string, wan: string[]) => {
    const access = () => ({
      acl: { ...common, initialManagement: management },
      tokens: { agent: management, replication: management },
    })
    const place = { datacenter, network, wan }
    return new Agents({ world, ledger: new Ledger(), random: new Random(1), replica: {}, fail, place, access })
  }
  const one = made('dc1', '10.1', [])
  const other = made('dc2', '10.2', ['10.1.0.1:8302'])
  for (const [agents, letter] of [
    [one, 'a'],
    [other, 'b'],
  ] as const) {
    agents.add(`${letter}1`, { server: true, expect: 1 })
    agents.add(`${letter}c`, { server: false, expect: 0 })
    for (const name of agents.stations.keys()) agents.start(name)
  }
  const until = async (what: string, condition: () => boolean) => {
    const came = await world.runWhile(() => failure === undefined && !condition(), 90_000, 50)
    if (failure !== undefined) throw failure
    assert.ok(came, `waited for: ${what}`)
  }
  const ask = async (agents: Agents, name: string, method: string, path: string, body = '', secret = management) => {
    let answer: Awaited<ReturnType<Agents['request']>>
    let isOver = false
    const target = `${path}${path.includes('?') ? '&' : '?'}token=${secret}`
    void agents.request(name, method, target, body, 30_000).then((given) => {
      answer = given
      isOver = true
    })
    await until(`${method} ${path} at ${name}`, () => isOver)
    return { status: answer?.status, text: answer?.text ?? '' }
  }
  const acl = (agents: Agents, name: string) => agents.station(name).life!.agent.view.acl
  await until('agents', () => one.running().length === 2 && other.running().length === 2)
  await until('the management token in dc2', () => acl(other, 'bc').tokens().length === 2)
  return { world, one, other, until, ask, acl }
}

describe('access control of two datacenters', () => {
  it('accepts a token in the secondary datacenter as soon as the primary datacenter has confirmed it', async () => {
    const { world, one, other, ask } = await two()
    for (const name of ['b1', 'bc', 'b1', 'bc']) {
      const { SecretID } = JSON.parse((await ask(one, 'a1', 'PUT', '/v1/acl/token', '{}')).text)
      assert.equal((await ask(other, name, 'GET', '/v1/acl/token/self', '', SecretID)).status, 200)
    }
    assert.equal((await ask(other, 'bc', 'GET', '/v1/acl/token/self', '', 'wrong')).status, 403)
    world.network.partition([[...one.stations.keys()], [...other.stations.keys()]])
    assert.equal((await ask(other, 'bc', 'GET', '/v1/acl/token/self', '', 'wrong')).status, 403)
  })

  it('is copied from the primary one, to every agent, and goes on while that is lost', async () => {
    const { world, one, other, until, ask, acl } = await two()
    const accessor = acl(one, 'a1').tokens()[0]?.accessor
    assert.equal(acl(other, 'b1').tokens()[0]?.accessor, accessor)
    const made = await ask(one, 'ac', 'PUT', '/v1/acl/policy', '{"Name":"ops","Rules":"operator = \\"read\\""}')
    assert.equal(made.status, 200, made.text)
    await until('the policy in dc2', () => acl(other, 'bc').policyByName('ops') !== undefined)
    for (const [name, method, path, body] of [
      ['b1', 'PUT', '/v1/acl/policy', '{"Name":"there"}'],
      ['bc', 'PUT', '/v1/acl/role', '{"Name":"there"}'],
      ['bc', 'PUT', '/v1/acl/token', '{"Description":"there"}'],
      ['bc', 'PUT', '/v1/acl/token', '{"Description":"here","Local":true}'],
    ] as const) {
      const { status, text } = await ask(other, name, method, path, body)
      assert.equal(status, 200, text)
    }
    const descriptions = (agents: Agents, name: string) =>
      acl(agents, name)
        .tokens()
        .map(({ description }) => description)
    assert.ok(acl(one, 'a1').policyByName('there') && acl(one, 'a1').roleByName('there'))
    assert.deepEqual(
      [descriptions(one, 'a1').includes('there'), descriptions(one, 'a1').includes('here')],
      [true, false],
    )
    await until('the token in dc2', () => descriptions(other, 'bc').includes('there'))
    assert.ok(descriptions(other, 'bc').includes('here'))
    const status = JSON.parse((await ask(other, 'bc', 'GET', '/v1/acl/replication')).text)
    assert.deepEqual(
      [status.Enabled, status.Running, status.SourceDatacenter, status.ReplicationType],
      [true, true, 'dc1', 'tokens'],
    )
    assert.ok(status.ReplicatedIndex > 1)
    assert.equal(JSON.parse((await ask(one, 'ac', 'GET', '/v1/acl/replication')).text).Running, false)
    const bootstrapped = await ask(other, 'bc', 'PUT', '/v1/acl/bootstrap')
    assert.equal(bootstrapped.status, 500)
    matchSnapshot(bootstrapped.text)
    world.network.partition([[...one.stations.keys()], [...other.stations.keys()]])
    assert.equal((await ask(other, 'bc', 'GET', '/v1/acl/policy/name/ops')).status, 200)
    assert.equal((await ask(other, 'bc', 'PUT', '/v1/acl/policy', '{"Name":"lost"}')).status, 500)
    assert.equal((await ask(other, 'bc', 'PUT', '/v1/acl/token', '{"Local":true}')).status, 200)
  })
})
