import assert from 'node:assert/strict'
import { byEffort } from '../../../../test/effort.ts'
import { assertMentions } from '../../../../test/mentions.ts'
import { matchSnapshot } from '../../../../test/snapshot.ts'
import { type RpcEndpoint, RpcNetwork, settle } from '../../../test/agent/rpc-network.ts'
import { check, node, preparedQuery, service } from '../../../test/store/samples.ts'
import { RuleAuthorizer } from '../../acl/rule-authorizer.ts'
import { AclNotFound, Busy, DatacenterLost, LeadershipLost, NoPath } from '../../errors.ts'
import { Random } from '../../io/random.ts'
import type { Address, Member } from '../../model.ts'
import { type Command, encodeCommand } from '../../store/command.ts'
import { Store } from '../../store/store.ts'
import type { ForwardedRequest, ForwardedResponse, TokenAccess } from '../agent-api.ts'
import { Queries } from '../queries/queries.ts'
import { DatacenterRouter } from './datacenter-router.ts'

/**
 * Servers s11, s12 … of dc1, s21 … of dc2, and c1, an agent of dc1 that is not a server.
 * @param readers with access control: the keys of tokens that may read everything in dc2
 */
function world(sizes: { dc1?: number; dc2?: number; dc3?: number } = {}, readers?: string[]) {
  const access = (key: string): TokenAccess => {
    if (key !== '' && readers?.includes(key) !== true) throw new AclNotFound()
    return { accessor: key, key, description: '', origin: 'request', authorizer: new RuleAuthorizer([], key !== '') }
  }
  const current = { revision: {}, catchUp: async () => true }
  const acl = {
    ...current,
    enabled: readers !== undefined,
    capturedAccess: () => assert.fail(),
    forwardedAccess: access,
  }
  const network = new RpcNetwork()
  const members: Member[] = []
  const routers = new Map<string, DatacenterRouter>()
  const answered: string[] = []
  const distances = new Map<string, number>()
  const addresses = new Map<string, Address>()
  const stores = new Map<string, Store>()
  const endpoints = new Map<string, RpcEndpoint>()
  const open = (name: string, datacenter: string, host: string, server: boolean) => {
    const address = { host, port: 8300 }
    const endpoint = network.endpoint(address)
    endpoints.set(name, endpoint)
    const { io, deadlines, rpc } = endpoint
    const store = new Store()
    const datacenters: DatacenterRouter = new DatacenterRouter({
      io,
      deadlines,
      rpc,
      datacenter,
      server,
      view: store,
      wan: () => (server ? members : []),
      servers: () => members.filter(({ tags }) => tags.dc === datacenter).map(({ name }) => addresses.get(name)!),
      hold: 7_000,
      queries: () => queries,
      acl,
      distance: (other) => distances.get(other),
    })
    const queries = new Queries({ view: () => store, io, datacenter, datacenters })
    addresses.set(`${name}.${datacenter}`, address)
    routers.set(name, datacenters)
    stores.set(name, store)
    if (!server) return
    members.push({
      name: `${name}.${datacenter}`,
      address: { host, port: 8302 },
      status: 'alive',
      tags: { dc: datacenter, role: 'consul', port: '8300' },
      incarnation: 1,
    })
    datacenters.setForwardHandler(async ({ method, path }): Promise<ForwardedResponse> => {
      answered.push(`${name} ${method} ${path}`)
      return { status: 200, headers: { by: name }, body: new Uint8Array() }
    })
  }
  for (const [at, datacenter] of (['dc1', 'dc2', 'dc3'] as const).entries()) {
    for (let n = 1; n <= (sizes[datacenter] ?? (at < 2 ? 1 : 0)); n++) {
      open(`s${at + 1}${n}`, datacenter, `10.0.${at + 1}.${n}`, true)
    }
  }
  open('c1', 'dc1', '10.0.1.99', false)
  const mark = (name: string, status: Member['status']) => {
    const at = members.findIndex((member) => member.name === name)
    members[at] = { ...members[at]!, status }
  }
  return { network, router: (name: string) => routers.get(name)!, answered, distances, mark, stores, endpoints }
}

const request = (method: string, path = '/v1/kv/x'): ForwardedRequest => ({
  method,
  path,
  query: '',
  headers: {},
  body: new Uint8Array(),
  pretty: false,
  node: 'c1',
})

describe('another datacenter', () => {
  it('gets requests from servers directly, and from other agents through a server of their datacenter', async () => {
    const { router, answered } = world()
    for (const name of ['s11', 'c1']) {
      const { headers } = await router(name).http('dc2', request('PUT'), 0)
      assert.deepEqual(headers, { by: 's21' })
    }
    assert.deepEqual(answered, ['s21 PUT /v1/kv/x', 's21 PUT /v1/kv/x'])
  })

  it('is not needed for what only servers of its own can answer: another agent asks one of them', async () => {
    const { router, answered } = world()
    assert.deepEqual((await router('c1').http('dc1', request('GET', '/v1/acl/token/self'), 0)).headers, { by: 's11' })
    assert.deepEqual(answered, ['s11 GET /v1/acl/token/self'])
  })

  it('of an unknown name is NoPath, on servers and on other agents', async () => {
    const { router } = world()
    assert.equal(router('s11').knows('dc9'), false)
    assert.equal(router('c1').knows('dc9'), undefined)
    for (const bad of ['', 'DC2', '../dc2', 'dc 2']) assert.equal(router('c1').knows(bad), false)
    for (const name of ['s11', 'c1']) await assert.rejects(router(name).http('dc9', request('GET'), 0), NoPath)
  })

  it('is unknown once all its servers have left', async () => {
    const { router, mark } = world()
    mark('s21.dc2', 'left')
    assert.equal(router('s11').knows('dc2'), false)
    assert.deepEqual(await router('c1').names(), ['dc1'])
  })

  it('whose servers have failed by gossip is an error at once, with their names', async () => {
    const { router, mark, answered } = world({ dc2: 2 })
    mark('s21.dc2', 'failed')
    mark('s22.dc2', 'failed')
    for (const name of ['s11', 'c1']) {
      await assert.rejects(
        router(name).http('dc2', request('GET'), 0),
        (error) => error instanceof DatacenterLost && matchSnapshot(error),
      )
    }
    assert.deepEqual(answered, [])
    assert.deepEqual(await router('s11').names(), ['dc1', 'dc2'])
  })

  it('that is lost is cached for a second by agents that are not servers', async () => {
    const { router, mark, network } = world()
    mark('s21.dc2', 'failed')
    const lost = { name: 'DatacenterLost', message: /s21\.dc2/ }
    await assert.rejects(router('c1').http('dc2', request('GET'), 0), lost)
    mark('s21.dc2', 'alive')
    for (const method of ['GET', 'PUT']) await assert.rejects(router('c1').http('dc2', request(method), 0), lost)
    assert.equal((await router('s11').http('dc2', request('GET'), 0)).status, 200)
    await network.pass(1_000)
    assert.equal((await router('c1').http('dc2', request('GET'), 0)).status, 200)
  })

  it('is tried at another server if one refuses the connection, for writes too: it did not get the request', async () => {
    const { router, network, answered } = world({ dc2: 2 })
    network.down.add('10.0.2.1:8300')
    for (let n = 0; n < 10; n++) await router('s11').http('dc2', request('PUT'), 0)
    assert.equal(answered.length, 10)
  })

  it('does not get a write a second time if the relaying server stopped: it may have been executed', async () => {
    const { router, endpoints, network } = world()
    let begun = 0
    router('s21').setForwardHandler(() => {
      begun++
      return new Promise(() => {})
    })
    const write = router('c1').http('dc2', request('PUT'), 0)
    write.catch(() => {})
    await settle()
    assert.equal(begun, 1)
    // As an agent that stops does.
    endpoints.get('s11')!.rpc.stop()
    endpoints.get('s11')!.deadlines.stop()
    await network.passUntil(write)
    await assert.rejects(write, (error) => error instanceof LeadershipLost && matchSnapshot(error))
  })

  it('gets a read again at another server if one does not answer, and never a write', async () => {
    const { router, network, answered } = world({ dc2: 2 })
    network.silent.add('10.0.2.1:8300')
    let unknown = 0
    for (let n = 0; n < 10; n++) {
      const read = router('s11').http('dc2', request('GET'), 0)
      await network.passUntil(read)
      assert.equal((await read).status, 200)
      // Until the silent server is tried again.
      network.silent.clear()
      await network.pass(8_000)
      network.silent.add('10.0.2.1:8300')
      const write = router('s11').http('dc2', request('PUT'), 0)
      write.catch(() => {})
      await network.passUntil(write)
      await write.catch((error) => {
        assert.ok(error instanceof LeadershipLost)
        assertMentions(error.message, 's21.dc2', 2500)
        unknown++
      })
      network.silent.clear()
      await network.pass(8_000)
      network.silent.add('10.0.2.1:8300')
    }
    assert.equal(answered.filter((line) => line === 's22 GET /v1/kv/x').length, 10)
    assert.equal(answered.filter((line) => line === 's22 PUT /v1/kv/x').length, 10 - unknown)
    assert.ok(unknown > 0)
  })

  it('that is lost delays the first requests by a few seconds, and later ones not at all', async () => {
    const { router, network } = world({ dc2: 3 })
    for (const n of [1, 2, 3]) network.silent.add(`10.0.2.${n}:8300`)
    const first = assert.rejects(router('s11').http('dc2', request('GET'), 0), DatacenterLost)
    const took = await network.passUntil(first)
    await first
    assert.ok(took <= 8_000, `after ${took} ms`)
    // The third was not tried.
    await network.passUntil(assert.rejects(router('s11').http('dc2', request('GET'), 0), DatacenterLost))
    for (let n = 0; n < 100; n++) {
      await assert.rejects(router('s11').http('dc2', request('GET'), 0), DatacenterLost)
      await network.pass(200)
    }
    network.silent.clear()
    await network.pass(8_000)
    assert.equal((await router('s11').http('dc2', request('GET'), 0)).status, 200)
  })

  it('has a limit of requests in flight, which does not affect other datacenters', async () => {
    const { router, network } = world({ dc3: 1 })
    router('s21').setForwardHandler(() => new Promise(() => {}))
    const waiting = Array.from({ length: 1024 }, () => router('s11').http('dc2', request('GET'), 600_000))
    for (const each of waiting) each.catch(() => {})
    await settle()
    await assert.rejects(router('s11').http('dc2', request('GET'), 0), Busy)
    assert.equal((await router('s11').http('dc3', request('GET'), 0)).status, 200)
    network.down.add('10.0.2.1:8300')
    await network.pass(3_000)
    const outcomes = await Promise.allSettled(waiting)
    assert.ok(outcomes.every(({ status }) => status === 'rejected'))
    network.down.clear()
    router('s21').setForwardHandler(async () => ({ status: 204, headers: {}, body: new Uint8Array() }))
    await network.pass(8_000)
    assert.equal((await router('s11').http('dc2', request('GET'), 0)).status, 204)
  })

  it('executes our prepared queries on its instances, and its own ones by name, from servers and other agents', async () => {
    const { router, stores } = world()
    const store = stores.get('s21')!
    const apply = (command: Command) => store.apply(store.index + 1, encodeCommand(command))
    // More than one chunk of a reply.
    const output = 'x'.repeat(300_000)
    const checks = [check('c', { output })]
    apply({ type: 'catalog.register', node: node('n1', { datacenter: 'dc2' }), service: service('web'), checks })
    apply({ type: 'query.set', query: preparedQuery('there', { dns: { ttl: '5s' } }), create: true })
    const asked = { near: '', ip: '', agent: 'a', limit: 0, connect: false }
    for (const name of ['s11', 'c1']) {
      const { service: wanted } = preparedQuery('ours')
      const found = await router(name).executeQuery('dc2', { service: wanted, limit: 1, connect: false }, 1_000)
      assert.deepEqual([found?.datacenter, found?.instances.length], ['dc2', 1])
      assert.equal(found?.instances[0]?.checks[0]?.output, output)
      const named = await router(name).executeQuery('dc2', { name: 'THERE', asked }, 1_000)
      assert.deepEqual([named?.ttl, named?.service, named?.instances.length], ['5s', 'web', 1])
      assert.equal(await router(name).executeQuery('dc2', { name: 'nowhere', asked }, 1_000), undefined)
      await assert.rejects(router(name).executeQuery('dc9', { name: 'there', asked }, 1_000), NoPath)
      await assert.rejects(router(name).executeQuery('dc2', { service: {} } as never, 1_000), { name: 'BadRequest' })
    }
  })

  it('whose address now belongs to a third datacenter does not execute the request', async () => {
    const { router, network, answered } = world({ dc2: 1, dc3: 1 })
    // The former 10.0.2.1 is a server of dc3 now.
    const { io, deadlines, rpc } = network.endpoint({ host: '10.0.2.1', port: 8300 })
    new DatacenterRouter({
      io,
      deadlines,
      rpc,
      datacenter: 'dc3',
      server: true,
      view: new Store(),
      wan: () => [],
      servers: () => [],
      hold: 7_000,
      queries: () => assert.fail('asked for a query'),
    }).setForwardHandler(async () => {
      throw new Error('answered for another datacenter')
    })
    await assert.rejects(
      router('s11').http('dc2', request('PUT'), 0),
      (error) => error instanceof DatacenterLost && matchSnapshot(error),
    )
    assert.deepEqual(answered, [])
  })

  it('cancels a request when its client disconnects', async () => {
    const { router } = world()
    for (const name of ['s11', 'c1']) {
      let abandoned: AbortSignal | undefined
      router('s21').setForwardHandler((_request, signal) => {
        abandoned = signal
        return new Promise((_, reject) => {
          signal.addEventListener('abort', () => reject(new Error('broken off')))
        })
      })
      const client = new AbortController()
      const answer = router(name).http('dc2', request('GET'), 600_000, client.signal)
      await settle()
      client.abort(new Error('the client is gone'))
      await assert.rejects(answer, /the client is gone/)
      await settle()
      await settle()
      assert.equal(abandoned?.aborted, true, name)
    }
  })

  it('answers malformed requests and keeps running', async () => {
    const { router, network } = world()
    const { rpc } = network.endpoint({ host: '10.0.7.7', port: 8300 })
    const random = new Random(7)
    const values = [null, 0, -1, Number.NaN, '', 'dc1', 'http', {}, [], [null], new Uint8Array(3), undefined, true]
    const value = (depth: number): unknown => {
      if (depth === 0 || random.chance(0.5)) return random.pick(values)
      const names = [
        'asker',
        'id',
        'method',
        'body',
        'datacenter',
        'request',
        'sought',
        'node',
        'service',
        'tag',
        'ids',
      ]
      const more = ['token', 'from', 'repeatable', 'within', 'path', 'query', 'headers', 'pretty']
      return Object.fromEntries([...names, ...more].map((name) => [name, value(depth - 1)]))
    }
    const asking: Promise<unknown>[] = []
    for (let n = 0; n < byEffort(600, 3000); n++) {
      const method = random.pick(['long', 'long.wanted', 'long.end', 'long.part'])!
      const inner = random.pick(['http', 'find', 'relay', 'datacenters', 'no'])!
      const made = { asker: 'a', id: n, method: inner, body: value(3), ids: [n, value(1)] }
      const body = random.chance(0.3) ? value(2) : made
      asking.push(rpc.request({ host: '10.0.1.1', port: 8300 }, method, body, 5_000))
    }
    const outcomes = Promise.allSettled(asking)
    await network.passUntil(outcomes)
    const statuses = new Set((await outcomes).map(({ status }) => status))
    assert.deepEqual([...statuses].sort(), ['fulfilled', 'rejected'])
    assert.equal((await router('s11').http('dc2', request('GET'), 0)).status, 200)
  })

  it('is listed after ours: by distance, then those of unknown distance by name', async () => {
    const { router, distances } = world({ dc3: 1 })
    assert.deepEqual(await router('s11').names(), ['dc1', 'dc2', 'dc3'])
    distances.set('dc3', 0.01)
    assert.deepEqual(await router('s11').names(), ['dc1', 'dc3', 'dc2'])
    assert.deepEqual(await router('c1').names(), ['dc1', 'dc3', 'dc2'])
    distances.set('dc2', 0.001)
    assert.deepEqual(await router('s11').names(), ['dc1', 'dc2', 'dc3'])
    assert.deepEqual(await router('s31').names(), ['dc3', 'dc2', 'dc1'])
  })

  it('is lost for an agent that reaches no server of its own datacenter', async () => {
    const { router, network } = world()
    network.down.add('10.0.1.1:8300')
    await assert.rejects(router('c1').names(), DatacenterLost)
    await assert.rejects(router('c1').http('dc2', request('GET'), 0), DatacenterLost)
  })

  it('returns what DNS needs of a service or a node, without the output of checks', async () => {
    const { router, stores } = world()
    const node = { id: '', name: 'n1', address: '10.9.9.1', datacenter: 'dc2', taggedAddresses: null, meta: { a: 'b' } }
    const web = service('web', { tags: ['v1'] })
    const check = (id: string, serviceId: string, status: string) => ({
      id,
      name: id,
      status,
      notes: 'n',
      output: 'long',
      serviceId,
      type: '',
      definition: {},
    })
    const store = stores.get('s21')!
    const checks = [check('a', 'web', 'warning')]
    store.apply(1, encodeCommand({ type: 'catalog.register', node, service: web, checks }))
    for (const name of ['s11', 'c1']) {
      const found = await router(name).lookUp('dc2', { service: 'web', tag: undefined, onlyPassing: false }, 2_000)
      assert.equal(found.index, 1)
      assert.deepEqual(
        found.instances.map((each) => [each.node.address, each.service.port, each.checks.map(({ output }) => output)]),
        [['10.9.9.1', 80, ['']]],
      )
      const passing = await router(name).lookUp('dc2', { service: 'web', tag: 'v1', onlyPassing: true }, 2_000)
      assert.deepEqual(passing.instances, [])
      assert.equal((await router(name).lookUp('dc2', { node: 'N1' }, 2_000)).node?.address, '10.9.9.1')
      assert.equal((await router(name).lookUp('dc2', { node: 'n2' }, 2_000)).node, undefined)
    }
  })

  it('returns what its own rules allow the token that asks', async () => {
    const { router, stores } = world({}, ['reader'])
    const store = stores.get('s21')!
    store.apply(1, encodeCommand({ type: 'catalog.register', node: node('n1'), service: service('web'), checks: [] }))
    const web = { service: 'web', tag: undefined, onlyPassing: false }
    const query = { service: preparedQuery('q').service, limit: 0, connect: false }
    const found = async (token: { tokenKey?: string }) => [
      (await router('c1').lookUp('dc2', { ...web, ...token }, 2_000)).instances.length,
      (await router('c1').lookUp('dc2', { node: 'n1', ...token }, 2_000)).node?.name,
      (await router('c1').executeQuery('dc2', { ...query, ...token }, 2_000))?.instances.length,
    ]
    assert.deepEqual(await found({}), [0, undefined, 0])
    assert.deepEqual(await found({ tokenKey: '' }), [0, undefined, 0])
    assert.deepEqual(await found({ tokenKey: 'reader' }), [1, 'n1', 1])
    await assert.rejects(found({ tokenKey: 'unknown' }), AclNotFound)
  })
})
