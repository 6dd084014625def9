/** Registrations in whole agents, from the request to the catalog. */
import assert from 'node:assert/strict'
import { simulatedCluster } from '../../../test/agent/simulated-cluster.ts'

const service = (id: string) =>
  JSON.stringify({ ID: id, Name: 'web', Check: { CheckID: `ttl ${id}`, TTL: '60s', Status: 'passing' } })

describe('a registration', () => {
  it('is in the catalog when the client has its answer, and so is a deregistration', async () => {
    const { agents, put } = await simulatedCluster(1, 3)
    const store = agents.station('c1').life!.store
    const row = () => store.node('c1').value
    for (const id of ['a', 'b']) {
      await put('c1', '/v1/agent/service/register', service(id))
      assert.ok(row()?.services.some((each) => each.id === id))
      assert.ok(row()?.checks.some((each) => each.id === `ttl ${id}`))
    }
    await put('c1', '/v1/agent/check/register', JSON.stringify({ CheckID: 'disk', Name: 'disk', TTL: '60s' }))
    assert.ok(row()?.checks.some(({ id }) => id === 'disk'))
    await put('c1', '/v1/agent/check/deregister/disk')
    assert.ok(!row()?.checks.some(({ id }) => id === 'disk'))
    await put('c1', '/v1/agent/service/deregister/a')
    assert.deepEqual(
      row()?.services.map(({ id }) => id),
      ['b'],
    )
  })

  it('has its reported status in the catalog when the report is answered, also when two clients report it', async () => {
    const { agents, given, put } = await simulatedCluster(1, 3)
    const { store } = agents.station('c1').life!
    await put('c1', '/v1/agent/service/register', service('a'))
    const statusAfter = async (verb: string, body?: string) => {
      await agents.request('c1', 'PUT', `/v1/agent/check/${verb}/ttl%20a`, body)
      return store.serviceChecks('web').value[0]?.status
    }
    for (const [verb, status] of [
      ['fail', 'critical'],
      ['warn', 'warning'],
      ['pass', 'passing'],
      ['update', 'critical'],
    ] as const) {
      const reports = [1, 2].map(() => statusAfter(verb, JSON.stringify({ Status: status })))
      assert.deepEqual(await given('the answers', Promise.all(reports)), [status, status])
    }
  })

  it('has a report answered without a leader, and at once when it repeats the status', async () => {
    const { world, agents, given, put } = await simulatedCluster(2, 1)
    await put('c1', '/v1/agent/service/register', service('a'))
    const durationOf = async (verb: string) => {
      const began = world.now
      const answered = agents.request('c1', 'PUT', `/v1/agent/check/${verb}/ttl%20a`).then((answer) => {
        assert.equal(answer?.status, 200)
        return world.now - began
      })
      return given('the answer', answered)
    }
    world.network.way = () => 60_000
    assert.ok((await durationOf('pass')) < 10)
    assert.ok((await durationOf('fail')) <= 1_200)
    await given('the stop of the server', agents.stop('s1'))
    assert.ok((await durationOf('pass')) <= 1_200)
  })

  it('is answered without a leader, and is in the catalog once there is one', async () => {
    const { world, agents, until, given, put } = await simulatedCluster(2, 1)
    await given('the stop of the server', agents.stop('s1'))
    const began = world.now
    await put('c1', '/v1/agent/service/register', service('a'))
    assert.ok(world.now - began < 2_000, `after ${world.now - began} ms`)
    agents.start('s1')
    const stored = () =>
      agents
        .station('s1')
        .life?.store.node('c1')
        .value?.services.map(({ id }) => id)
    await until('the service in the catalog', () => stored()?.join() === 'a', 60_000)
  })

  it('that comes while the agent leaves does not bring its node back into the catalog', async () => {
    const { world, agents, until, given, put } = await simulatedCluster(3, 3)
    await put('c1', '/v1/agent/service/register', service('a'))
    const leader = agents.leader()!
    const inCatalog = () => leader.life.store.node('c1').value !== undefined
    // The agent waits a while for a server that does not acknowledge its leave.
    const silent = agents.servers().find(({ name }) => name !== leader.name)!
    world.network.way = (from) => (from === silent.name ? 800 : 0)
    const leave = agents.leave('c1')
    await until('its absence', () => !inCatalog())
    const { agent } = agents.station('c1').life!
    await put('c1', '/v1/agent/service/register', service('b'))
    assert.equal(agent.local.services().length, 2)
    await given('its end', leave)
    assert.ok(!inCatalog())
  })

  it('that reaches the leader after its agent has left does not stay in the catalog', async () => {
    const { agents, until, given, put } = await simulatedCluster(3, 3)
    const { store } = agents.leader()!.life
    await given('its leaving', agents.leave('c1'))
    await until('its absence', () => store.node('c1').value === undefined)
    const late = { Node: 'c1', Address: agents.station('c1').host, SkipNodeUpdate: true, Service: { Service: 'web' } }
    await put('s1', '/v1/catalog/register', JSON.stringify(late))
    await until('its absence again', () => store.node('c1').value === undefined, 1_000)
  })
})
