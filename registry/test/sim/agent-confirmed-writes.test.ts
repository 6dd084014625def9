/** A write that one agent has confirmed counts at every other agent, also while that agent's copy of the state lags behind. */
import assert from 'node:assert/strict'
import type { AgentAnswer } from './agent-requests.ts'
import { openScene } from './agent-scene.ts'

const management = '6a1f9a0e-4d1b-4c53-8f3c-0a5f6f7a1b2c'
const acl = { enabled: true, defaultPolicy: 'deny', initialManagement: management } as const
const servers = ['s1', 's2', 's3']
const uuid = (number: number) => `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`

async function cluster() {
  const server = { server: true, expect: 3 }
  const stations = { s1: server, s2: server, s3: server, c1: { server: false, expect: 0 } }
  const scene = openScene(stations, { access: () => ({ acl, tokens: { agent: management } }) })
  const { world, agents, until } = scene
  for (const name of Object.keys(stations)) agents.start(name)
  await until('a cluster', () => scene.allFollow() && scene.voters('s1') === 3, 60_000)
  const leader = agents.leader()!.name
  const ask = async (name: string, secret: string, request: string, body?: unknown) => {
    const [method = '', path = ''] = request.split(' ')
    const target = `${path}${path.includes('?') ? '&' : '?'}token=${secret}`
    const began = world.now
    let answer: AgentAnswer | undefined
    void agents.request(name, method, target, JSON.stringify(body) ?? '').then((given) => (answer = given))
    assert.ok(await world.runWhile(() => answer === undefined, 15_000, 1), request)
    return { ...answer!, duration: world.now - began }
  }
  const manage = async (request: string, body?: unknown) => {
    const { status, text } = await ask(leader, management, request, body)
    assert.equal(status, 200, text)
  }
  let tokens = 0
  const newToken = async (Rules: string) => {
    const id = uuid(100 + ++tokens)
    const secret = uuid(200 + tokens)
    await manage('PUT /v1/acl/policy', { Name: `p${tokens}`, Rules })
    await manage('PUT /v1/acl/token', { AccessorID: id, SecretID: secret, Policies: [{ Name: `p${tokens}` }] })
    return { id, secret }
  }
  /** Makes a change at the leader, which reaches `name` 400 ms later. */
  const lagging = async <T>(name: string, change: () => Promise<T>) => {
    await world.runFor(1_000)
    for (const from of servers) if (from !== name) world.network.clog(from, name, world.now + 400)
    const result = await change()
    const indexOf = (each: string) => agents.station(each).life!.store.index
    assert.ok(indexOf(name) < indexOf(leader), `${name} has the change already`)
    return result
  }
  return { ...scene, ask, manage, newToken, lagging, leader, follower: servers.find((name) => name !== leader)! }
}

for (const role of ['client', 'follower']) {
  describe(`a ${role} whose copy of the state lags behind`, () => {
    let scene: Awaited<ReturnType<typeof cluster>>
    let name: string
    before(async () => {
      scene = await cluster()
      name = role === 'client' ? 'c1' : scene.follower
      await scene.manage('PUT /v1/kv/a', 'value')
    })
    const statusOf = async (secret: string, request: string, body?: unknown) =>
      (await scene.ask(name, secret, request, body)).status

    for (const request of ['GET /v1/kv/a', 'GET /v1/kv/a?stale', 'GET /v1/acl/token/self', 'DELETE /v1/kv/b']) {
      it(`accepts a new token for ${request}`, async () => {
        const { secret } = await scene.lagging(name, () => scene.newToken('key_prefix "" { policy = "write" }'))
        assert.equal(await statusOf(secret, request), 200)
      })
    }

    it('accepts a token whose permissions have just been widened', async () => {
      const { id, secret } = await scene.newToken('')
      const register = () => statusOf(secret, 'PUT /v1/agent/service/register', { Name: 'web' })
      assert.equal(await register(), 403)
      const change = { ServiceIdentities: [{ ServiceName: 'web' }] }
      await scene.lagging(name, () => scene.manage(`PUT /v1/acl/token/${id}`, change))
      assert.equal(await register(), 200)
    })

    for (const request of ['GET /v1/kv/a', 'GET /v1/operator/autopilot/configuration']) {
      it(`refuses a token that has just been deleted for ${request}`, async () => {
        const { id, secret } = await scene.newToken('key_prefix "" { policy = "read" } operator = "read"')
        assert.equal(await statusOf(secret, request), 200)
        await scene.lagging(name, () => scene.manage(`DELETE /v1/acl/token/${id}`))
        assert.equal(await statusOf(secret, request), 403)
      })
    }

    it('explains the permissions of a new token', async () => {
      const { secret } = await scene.lagging(name, () => scene.newToken('key_prefix "" { policy = "read" }'))
      const { text } = await scene.ask(name, secret, 'GET /v1/rollcall/acl/why?request=GET+/v1/kv/a')
      assert.match(text, /"Allowed": ?true/)
    })

    it('knows which service a new instance belongs to', async () => {
      const { secret } = await scene.newToken('service "db" { policy = "write" }')
      const instance = { Node: 'external', Address: '192.0.2.1', Service: { ID: 'db-1', Service: 'db' } }
      await scene.lagging(name, () => scene.manage('PUT /v1/catalog/register', instance))
      assert.equal(await statusOf(secret, 'PUT /v1/catalog/deregister', { Node: 'external', ServiceID: 'db-1' }), 200)
    })

    it('shows the token of a new prepared query', async () => {
      const query = { Name: 'q', Token: management, Service: { Service: 'db' } }
      await scene.lagging(name, () => scene.manage('POST /v1/query', query))
      const { text } = await scene.ask(name, management, 'GET /v1/query')
      assert.equal(JSON.parse(text)[0].Token, management)
    })
  })
}

describe('wrong secrets at a client', () => {
  it('share their requests to the leader', async () => {
    const { agents, until, leader } = await cluster()
    const received = () =>
      (
        [...agents.station(leader).life!.agent.readings()].find(({ name }) => name === 'rpc.request') as {
          total: number
        }
      ).total
    const before = received()
    const statuses: unknown[] = []
    for (let each = 0; each < 500; each++) {
      void agents
        .request('c1', 'GET', `/v1/kv/a?token=${uuid(1000 + each)}`)
        .then((answer) => statuses.push(answer?.status))
    }
    await until('the responses', () => statuses.length === 500, 1_000)
    assert.deepEqual(new Set(statuses), new Set([403]))
    assert.ok(received() - before < 10, `${received() - before} requests`)
  })

  it('get a status that clients retry while there is no leader, and only the first request waits', async () => {
    const { agents, ask, newToken, until } = await cluster()
    const { secret } = await newToken('')
    assert.equal((await ask('c1', secret, 'GET /v1/acl/token/self')).status, 200)
    for (const name of servers) agents.down(name, true)
    const stale = await ask('c1', secret, 'GET /v1/query?stale')
    assert.ok(stale.status === 200 && stale.duration < 5, `${stale.status} after ${stale.duration} ms`)
    const first = await ask('c1', uuid(1), 'GET /v1/kv/a?stale')
    assert.equal(first.status, 500)
    assert.ok(first.duration < 2_500, `after ${first.duration} ms`)
    for (const [token, status] of [
      [uuid(2), 500],
      [secret, 403],
    ] as const) {
      const later = await ask('c1', token, 'GET /v1/kv/a?stale')
      assert.equal(later.status, status)
      assert.ok(later.duration < 5, `after ${later.duration} ms`)
    }
    for (const name of servers) agents.start(name)
    await until('a leader', () => agents.station('c1').life!.agent.lastContact < 500, 60_000)
    assert.equal((await ask('c1', uuid(1), 'GET /v1/kv/a?stale')).status, 403)
  })
})
