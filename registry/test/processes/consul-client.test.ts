/**
 * npm `consul`, a client written for Consul, in full: each of its methods at each of three servers, followers too, and what
 * it did is seen at another. Its methods are read from the package, so that a new one asks for its line here.
 */
import assert from 'node:assert/strict'
import Consul from 'consul'
import { Cluster, type Host, until } from './cluster.ts'

/** A client of one server, a client of another, and names that no other test uses. */
interface Asked {
  consul: Consul
  other: Consul
  host: Host
  name: string
}

type Row = Record<string, unknown>
const rows = async (list: Promise<unknown>) => (await list) as Row[]
const byId = async (map: Promise<unknown>) => (await map) as Record<string, Row>
const noAcls = (answer: Promise<unknown>) => assert.rejects(answer, /ACL support disabled|unauthorized/i)
const registered = async ({ consul, name }: Asked, more = {}) => {
  await consul.agent.service.register({ name, id: name, port: 80, ...more } as never)
}
/** The check belongs to a service, so that its node stays healthy. */
const checked = async (asked: Asked) => {
  await registered(asked)
  await asked.consul.agent.check.register({ name: asked.name, serviceid: asked.name, ttl: '1h' } as never)
}
const statusOf = async ({ consul, name }: Asked) => (await byId(consul.agent.check.list()))[name]?.Status
const session = async (consul: Consul, more = {}) => (await consul.session.create({ lockdelay: '0s', ...more })).ID
const query = async ({ consul, name }: Asked) =>
  ((await consul.query.create({ name, service: { service: 'consul' } } as never)) as { ID: string }).ID

const methods: Record<string, (asked: Asked) => Promise<unknown>> = {
  'acl.bootstrap': ({ consul }) => noAcls(consul.acl.bootstrap()),
  'acl.replication': ({ consul }) => noAcls(consul.acl.replication()),
  'acl.legacy.create': ({ consul }) => noAcls(consul.acl.legacy.create({ name: 'x' })),
  'acl.legacy.update': ({ consul }) => noAcls(consul.acl.legacy.update({ id: 'x' } as never)),
  'acl.legacy.destroy': ({ consul }) => noAcls(consul.acl.legacy.destroy('x')),
  'acl.legacy.info': ({ consul }) => noAcls(consul.acl.legacy.info('x')),
  'acl.legacy.get': ({ consul }) => noAcls(consul.acl.legacy.get('x')),
  'acl.legacy.clone': ({ consul }) => noAcls(consul.acl.legacy.clone('x')),
  'acl.legacy.list': ({ consul }) => noAcls(consul.acl.legacy.list()),
  'agent.checks': async (asked) => {
    await checked(asked)
    assert.ok((await byId(asked.consul.agent.checks()))[asked.name])
  },
  'agent.services': async (asked) => {
    await registered(asked)
    assert.equal((await byId(asked.consul.agent.services()))[asked.name]?.Port, 80)
  },
  'agent.members': async ({ consul }) => {
    assert.equal((await rows(consul.agent.members())).length, 3)
    assert.equal((await rows(consul.agent.members({ wan: true }))).length, 3)
  },
  'agent.reload': ({ consul }) => consul.agent.reload(),
  'agent.self': async ({ consul, host }) => assert.equal((await byId(consul.agent.self())).Config?.NodeName, host.name),
  'agent.maintenance': async ({ consul, other, host }) => {
    const critical = async () =>
      (await rows(other.health.node(host.name))).some(({ CheckID }) => CheckID === '_node_maintenance')
    await consul.agent.maintenance({ enable: true, reason: 'upgrade' })
    await until('maintenance to be known', critical)
    await consul.agent.maintenance(false)
    await until('its end to be known', async () => !(await critical()))
  },
  'agent.join': ({ consul, host }) => consul.agent.join(host.address),
  'agent.forceLeave': ({ consul }) =>
    assert.rejects(consul.agent.forceLeave('nobody'), /No node found with name 'nobody'/),
  'agent.check.list': async ({ consul }) => assert.equal(typeof (await consul.agent.check.list()), 'object'),
  'agent.check.register': async (asked) => {
    await checked(asked)
    assert.equal(await statusOf(asked), 'critical')
  },
  'agent.check.deregister': async (asked) => {
    await checked(asked)
    await asked.consul.agent.check.deregister(asked.name)
    assert.equal(await statusOf(asked), undefined)
  },
  ...Object.fromEntries(
    Object.entries({ pass: 'passing', warn: 'warning', fail: 'critical' }).map(([verb, status]) => [
      `agent.check.${verb}`,
      async (asked: Asked) => {
        await checked(asked)
        await asked.consul.agent.check[verb as 'pass']({ id: asked.name, note: 'said' })
        assert.equal(await statusOf(asked), status)
      },
    ]),
  ),
  'agent.service.list': async ({ consul }) => assert.equal(typeof (await consul.agent.service.list()), 'object'),
  'agent.service.register': async (asked) => {
    const { other, name } = asked
    await registered(asked, { tags: ['a'], meta: { k: 'v' }, check: { ttl: '1h', status: 'passing' } })
    const found = await until('it to be known elsewhere', async () => (await rows(other.health.service(name)))[0])
    assert.deepEqual((found.Service as Row).Tags, ['a'])
  },
  'agent.service.deregister': async (asked) => {
    const { consul, other, name } = asked
    const known = async () => (await rows(other.catalog.service.nodes(name))).length
    await registered(asked)
    await until('it to be known elsewhere', known)
    await consul.agent.service.deregister(name)
    await until('it to be gone elsewhere', async () => (await known()) === 0)
  },
  'agent.service.maintenance': async (asked) => {
    const { consul, name } = asked
    await registered(asked)
    await consul.agent.service.maintenance({ id: name, enable: true })
    assert.ok((await byId(consul.agent.checks()))[`_service_maintenance:${name}`])
    await consul.agent.service.maintenance({ id: name, enable: false })
  },
  'catalog.datacenters': async ({ consul }) => assert.deepEqual(await consul.catalog.datacenters(), ['dc1']),
  'catalog.nodes': async ({ consul }) => assert.ok((await rows(consul.catalog.nodes({} as never))).length >= 3),
  'catalog.services': async ({ consul }) => assert.ok('consul' in ((await consul.catalog.services()) as object)),
  'catalog.register': async ({ consul, other, name }) => {
    const service = { service: name, tags: ['a'], port: 1 }
    await consul.catalog.register({ node: name, address: '10.0.0.1', service } as never)
    assert.equal((await rows(other.catalog.service.nodes(name)))[0]?.ServicePort, 1)
  },
  'catalog.deregister': async ({ consul, other, name }) => {
    await consul.catalog.register({ node: name, address: '10.0.0.1' })
    await consul.catalog.deregister(name)
    assert.ok(!(await rows(other.catalog.node.list())).some(({ Node }) => Node === name))
  },
  'catalog.connect.nodes': async ({ consul }) => assert.deepEqual(await consul.catalog.connect.nodes('consul'), []),
  'catalog.node.list': async ({ consul, host }) =>
    assert.ok((await rows(consul.catalog.node.list())).some(({ Address }) => Address === host.address)),
  'catalog.node.services': async ({ consul, host }) =>
    assert.ok('consul' in ((await byId(consul.catalog.node.services(host.name))).Services as object)),
  'catalog.service.list': async ({ consul }) =>
    assert.ok('consul' in ((await consul.catalog.service.list()) as object)),
  'catalog.service.nodes': async ({ consul }) =>
    assert.equal((await rows(consul.catalog.service.nodes('consul'))).length, 3),
  'event.fire': async ({ consul, other, name }) => {
    await consul.event.fire(name, 'payload')
    await until('it to be heard elsewhere', async () => (await rows(other.event.list(name))).length === 1)
  },
  'event.list': async ({ consul, name }) => assert.deepEqual(await consul.event.list(name), []),
  'health.node': async ({ consul, host }) =>
    assert.ok((await rows(consul.health.node(host.name))).some(({ CheckID }) => CheckID === 'serfHealth')),
  'health.checks': async ({ consul }) => assert.deepEqual(await consul.health.checks('consul'), []),
  'health.service': async ({ consul }) =>
    assert.equal((await rows(consul.health.service({ service: 'consul', passing: true }))).length, 3),
  'health.state': async ({ consul }) => assert.ok((await rows(consul.health.state('passing'))).length >= 3),
  'kv.get': async ({ consul, other, name }) => {
    await other.kv.set(name, 'ü')
    assert.equal((await consul.kv.get(name))?.Value, 'ü')
    assert.equal((await consul.kv.get({ key: name, consistent: true } as never))?.Value, 'ü')
    assert.equal(await consul.kv.get(`${name}/none`), undefined)
  },
  'kv.keys': async ({ consul, other, name }) => {
    await other.kv.set(`${name}/a/b`, '')
    assert.deepEqual(await consul.kv.keys({ key: `${name}/`, separator: '/' } as never), [`${name}/a/`])
  },
  'kv.set': async ({ consul, other, name }) => {
    assert.equal(await consul.kv.set({ key: name, value: '1', flags: 7, cas: 0 } as never), true)
    const pair = await other.kv.get(name)
    assert.deepEqual([pair?.Value, pair?.Flags], ['1', 7])
    const id = await session(other)
    assert.equal(await consul.kv.set({ key: name, value: '2', acquire: id }), true)
    assert.equal(((await other.kv.get(name)) as unknown as Row).Session, id)
    assert.equal(await consul.kv.set({ key: name, value: '3', release: id }), true)
  },
  'kv.del': async ({ consul, other, name }) => {
    await consul.kv.set(name, '')
    await consul.kv.del(name)
    assert.equal(await other.kv.get(name), undefined)
  },
  'kv.delete': async ({ consul, other, name }) => {
    await consul.kv.set(`${name}/a`, '')
    await (consul.kv as unknown as { delete(options: object): Promise<unknown> }).delete({ key: name, recurse: true })
    assert.equal(await other.kv.get(`${name}/a`), undefined)
  },
  'query.list': async (asked) => {
    const id = await query(asked)
    assert.ok((await rows(asked.other.query.list())).some(({ ID }) => ID === id))
  },
  'query.create': async (asked) => assert.match(await query(asked), /^[0-9a-f-]{36}$/),
  'query.get': async (asked) =>
    assert.equal(((await asked.other.query.get(await query(asked))) as unknown as Row).Name, asked.name),
  'query.update': async (asked) => {
    const id = await query(asked)
    await asked.consul.query.update({ query: id, name: asked.name, service: { service: 'changed' } } as never)
    const { Service } = (await asked.other.query.get(id)) as unknown as { Service: Row }
    assert.equal(Service.Service, 'changed')
  },
  'query.destroy': async (asked) => {
    const id = await query(asked)
    await (asked.consul.query as unknown as { destroy(id: string): Promise<void> }).destroy(id)
    await assert.rejects(asked.other.query.get(id), /not found/i)
  },
  'query.execute': async (asked) => {
    await query(asked)
    assert.equal(((await asked.other.query.execute(asked.name)) as unknown as { Nodes: Row[] }).Nodes.length, 3)
  },
  'query.explain': async (asked) => {
    await query(asked)
    // The library takes the first of a list, and Consul gives none.
    assert.equal(await asked.other.query.explain(asked.name), undefined)
  },
  'session.create': async ({ consul, other, host, name }) => {
    const id = await session(consul, { name, ttl: '30s', behavior: 'delete' })
    const info = (await other.session.info(id)) as unknown as Row
    assert.deepEqual([info.Name, info.TTL, info.Behavior, info.Node], [name, '30s', 'delete', host.name])
  },
  'session.destroy': async ({ consul, other }) => {
    const id = await session(consul)
    await other.session.destroy(id)
    assert.equal(await consul.session.get(id), undefined)
  },
  'session.info': async ({ consul, other }) => {
    const id = await session(other)
    assert.equal(((await consul.session.info(id)) as unknown as Row).ID, id)
  },
  'session.get': async ({ consul, other }) => {
    const id = await session(other)
    assert.equal(((await consul.session.get(id)) as unknown as Row).ID, id)
  },
  'session.node': async ({ consul, other, host }) => {
    const id = await session(consul)
    assert.ok((await rows(other.session.node(host.name))).some(({ ID }) => ID === id))
  },
  'session.list': async ({ consul, other }) => {
    const id = await session(consul)
    assert.ok((await rows(other.session.list())).some(({ ID }) => ID === id))
  },
  'session.renew': async ({ consul, other }) => {
    const id = await session(consul, { ttl: '30s' })
    assert.equal((await rows(other.session.renew(id)))[0]?.ID, id)
  },
  'status.leader': async ({ consul, other }) => assert.equal(await consul.status.leader(), await other.status.leader()),
  'status.peers': async ({ consul }) => assert.equal((await consul.status.peers()).length, 3),
  'transaction.create': async ({ consul, other, name }) => {
    const Value = Buffer.from('1').toString('base64')
    await consul.transaction.create([{ KV: { Verb: 'set', Key: name, Value } }] as never)
    assert.equal((await other.kv.get(name))?.Value, '1')
  },
  watch: async ({ consul, other, name }) => {
    const watch = consul.watch({ method: consul.kv.get, options: { key: name, wait: '30s' } as never })
    const seen: (string | undefined)[] = []
    try {
      await new Promise<void>((resolve, reject) => {
        watch.on('error', reject)
        watch.on('change', (pair?: { Value: string }) => {
          seen.push(pair?.Value)
          if (pair?.Value === '2') resolve()
          else void other.kv.set(name, pair === undefined ? '1' : '2').catch(reject)
        })
      })
    } finally {
      watch.end()
    }
    assert.deepEqual(seen, [undefined, '1', '2'])
  },
  destroy: async ({ host }) => {
    const own = new Consul({ host: host.address })
    await own.status.leader()
    own.destroy()
  },
}

/** The methods of an object of the library and of those below it. */
function methodsOf(part: object, path: string): string[] {
  const own = Object.getOwnPropertyNames(Object.getPrototypeOf(part)).filter((name) => name !== 'constructor')
  const below = Object.entries(part).filter(([, each]) => (each as { consul?: unknown } | null)?.consul !== undefined)
  return [
    ...own.filter((name) => !name.startsWith('_')).map((name) => path + name),
    ...below.flatMap(([name, each]) => methodsOf(each as object, `${path}${name}.`)),
  ]
}

describe('npm consul at three servers', () => {
  const cluster = new Cluster(3)
  const clients = cluster.hosts.map(({ address }) => new Consul({ host: address }))

  before(async () => {
    await cluster.begin()
    await until('all to be in the catalog', async () => {
      return ((await cluster.host(1).json('/v1/health/service/consul?passing')) as unknown[]).length === 3
    })
  })
  after(async () => {
    for (const client of clients) client.destroy()
    await cluster.end()
  })

  it('has no method that is not tried here', () => {
    assert.deepEqual(Object.keys(methods).sort(), methodsOf(clients[0]!, '').sort())
  })

  for (const [method, act] of Object.entries(methods)) {
    it(method, async () => {
      for (const [at, host] of cluster.hosts.entries()) {
        const name = `${method.replaceAll('.', '-')}-${at}`
        await act({ consul: clients[at]!, other: clients[(at + 1) % 3]!, host, name })
      }
    })
  }
})
