/**
 * npm `consul`, unmodified, over a real socket: failures, and changes that a client waits for. Each of its methods is tried
 * in `../processes/consul-client.test.ts`.
 */
import assert from 'node:assert/strict'
import Consul from 'consul'
import { type HttpListener, serve } from '../../src/http/server/listener.ts'
import { SingleNode } from './single-node.ts'

describe('npm consul', () => {
  let node: SingleNode
  let listening: HttpListener
  let consul: Consul

  before(async () => {
    node = new SingleNode()
    listening = await serve(node.dispatcher, { host: '127.0.0.1', port: 0 })
    consul = new Consul({ host: listening.host, port: listening.port })
  })
  after(() => listening.close())

  it('returns no true for a check-and-set that fails, and rejects a list of keys that is empty', async () => {
    await consul.kv.set('app/color', 'red')
    // The library turns false into undefined.
    assert.ok(!(await consul.kv.set({ key: 'app/color', value: 'green', cas: 1 })))
    await consul.kv.set('app/size', '9')
    const all = (await consul.kv.get({ key: 'app/', recurse: true })) as unknown as { Key: string; Value: string }[]
    assert.deepEqual(
      all.map(({ Key, Value }) => [Key, Value]),
      [
        ['app/color', 'red'],
        ['app/size', '9'],
      ],
    )
    await consul.kv.del({ key: 'app/', recurse: true })
    await assert.rejects(consul.kv.keys('app/'), /not found/i)
  })

  it('writes keys in one transaction, or none of them', async () => {
    const set = (Key: string) => ({ KV: { Verb: 'set', Key, Value: 'YQ==' } })
    const done = (await consul.transaction.create([set('t/a'), set('t/b')] as never)) as { Results: unknown[] }
    assert.equal(done.Results.length, 2)
    const absent = { KV: { Verb: 'check-not-exists', Key: 't/a' } }
    await assert.rejects(consul.transaction.create([set('t/c'), absent] as never), /conflict/i)
    assert.deepEqual(await consul.kv.keys('t/'), ['t/a', 't/b'])
  })

  it('reports why a session cannot be created, renewed or destroyed', async () => {
    const { ID: id } = await consul.session.create({ ttl: '30s', lockdelay: '5s' })
    assert.equal(((await consul.session.get(id)) as { LockDelay: number }).LockDelay, 5e9)
    await consul.session.destroy(id)
    await assert.rejects(consul.session.renew(id), /not found/i)
    await assert.rejects(consul.session.create({ ttl: '9s' }), /Invalid Session TTL '9000000000', must be between/)
    await assert.rejects(consul.session.create({ node: 'nowhere' }), /Missing node registration/)
    await assert.rejects(consul.session.renew('abc'), /not found/i)
  })

  it('takes a lock, waits for it to be let go, and takes it then', async () => {
    const session = async () => (await consul.session.create({ lockdelay: '0s' })).ID
    const [first, second] = [await session(), await session()]
    const acquire = (id: string, value: string) => consul.kv.set({ key: 'leader', value, acquire: id })
    assert.equal(await acquire(first, 'one'), true)
    assert.ok(!(await acquire(second, 'two')))
    const holders: (string | undefined)[] = []
    const watch = consul.watch({ method: consul.kv.get, options: { key: 'leader', wait: '30s' } as never })
    try {
      await new Promise<void>((resolve, reject) => {
        watch.on('error', reject)
        watch.on('change', (pair: { Session?: string; LockIndex: number }) => {
          holders.push(pair.Session)
          if (pair.Session === first) {
            // The lock is freed in either way: by a release, or with its session.
            void consul.kv.set({ key: 'leader', value: '', release: first }).catch(reject)
          } else if (pair.Session === undefined) {
            acquire(second, 'two').then((got) => (got ? undefined : reject(new Error('not acquired'))), reject)
          } else if (pair.LockIndex === 2) resolve()
        })
      })
    } finally {
      watch.end()
    }
    assert.deepEqual(holders, [first, undefined, second])
    await consul.session.destroy(second)
    const pair = (await consul.kv.get('leader')) as unknown as { Session?: string; Value: string; LockIndex: number }
    assert.deepEqual([pair.Session, pair.Value, pair.LockIndex], [undefined, 'two', 2])
    await consul.session.destroy(first)
  })

  it('finds a service among the healthy ones only while its check passes', async () => {
    await consul.agent.service.register({ name: 'web', id: 'web1', check: { name: 'alive', ttl: '15s' } as never })
    const healthy = async () => ((await consul.health.service({ service: 'web', passing: true })) as unknown[]).length
    await consul.agent.check.pass('service:web1')
    assert.equal(await healthy(), 1)
    await consul.agent.check.fail({ id: 'service:web1', note: 'broken' })
    assert.equal(await healthy(), 0)
    await consul.agent.service.deregister('web1')
    assert.deepEqual(await consul.health.service('web'), [])
  })

  it('rejects with Consul’s messages', async () => {
    await assert.rejects(consul.kv.get({ key: 'a', dc: 'nope' }), /No path to datacenter/)
    await assert.rejects(consul.kv.get({ key: 'a', index: '-1' } as never), /Invalid index/)
    await assert.rejects(consul.agent.service.register({ name: '' } as never), /Missing service name|name required/)
    await assert.rejects(consul.agent.check.pass('nope'), /CheckID "nope" does not have associated TTL/)
    await assert.rejects(
      consul.agent.check.register({ name: 'h', http: 'http://x' } as never),
      /Invalid check: Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or OSService checks|interval/i,
    )
    await assert.rejects(consul.query.execute('nope'), /not found/i)
  })

  it('stores the options of a prepared query, which the library sends in lower case', async () => {
    const service = { service: 'consul', onlypassing: true, tags: ['v1'] }
    const { ID: id } = (await consul.query.create({ name: 'find', service } as never)) as { ID: string }
    const { Service } = (await consul.query.get(id)) as { Service: { OnlyPassing: boolean; Tags: string[] } }
    assert.deepEqual([Service.OnlyPassing, Service.Tags], [true, ['v1']])
  })

  it('watches a service that is registered later', async () => {
    const services = consul.watch({ method: consul.health.service, options: { service: 'late', wait: '30s' } as never })
    const counts: number[] = []
    try {
      await new Promise<void>((resolve, reject) => {
        services.on('error', reject)
        services.on('change', (instances: unknown[]) => {
          counts.push(instances.length)
          if (instances.length > 0) resolve()
          else void consul.agent.service.register({ name: 'late' }).catch(reject)
        })
      })
    } finally {
      services.end()
    }
    assert.deepEqual(counts, [0, 1])
  })
})
