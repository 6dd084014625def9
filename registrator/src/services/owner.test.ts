import assert from 'node:assert/strict'
import { Client } from 'registry/client'
import { AgentDouble } from '../../../test/double/agent.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Bench, redis0 } from '../../test/bench.ts'
import { usualRules } from '../../test/rules.ts'
import { explanation } from '../sync/explain.ts'

describe('services of others', () => {
  it("leaves alone what others registered: by hand, another registrator's, another engine's", async () => {
    const bench = new Bench()
    const mark = (id: string, engine: string) => ({
      'registrator-id': id,
      'registrator-engine': engine,
      'registrator-container': 'gone',
    })
    const others = [
      { ID: 'by-hand', Name: 'web' },
      { ID: 'host1:ghost:80', Name: 'web' },
      { ID: 'host2:web:80', Name: 'web', Meta: mark('second', 'ENGINE') },
      { ID: 'host1:web:80', Name: 'web', Meta: mark('registrator', 'OTHER') },
    ]
    const client = new Client({ base: 'http://agent:8500', fetch: bench.agent.fetch })
    for (const service of others) await client.agent.registerService(service)
    await client.agent.registerService({ ID: 'host1:own:80', Name: 'web', Meta: mark('registrator', 'ENGINE') })
    await bench.pass(100)
    assert.deepEqual(Object.keys(bench.agent.services), ['by-hand', 'host1:ghost:80', 'host2:web:80', 'host1:web:80'])
  })

  it('an id somebody else has stays theirs; it says so once', async () => {
    const bench = new Bench()
    const client = new Client({ base: 'http://agent:8500', fetch: bench.agent.fetch })
    await client.agent.registerService({ ID: 'host1:redis.0:6379', Name: 'mine', Port: 1 })
    bench.engine.run('redis.0', 10_000)
    await bench.pass(10_000)
    assert.deepEqual(bench.registered, ['host1:redis.0:6379 mine :1'])
    assert.equal(bench.lines.filter((line) => line.startsWith('warn:')).length, 1)
    const lines = explanation('redis.0', bench.registrator.lastResult!, usualRules)
    matchSnapshot(lines?.at(-1))
    await client.agent.deregisterService('host1:redis.0:6379')
    await bench.pass(3100)
    assert.deepEqual(bench.registered, [redis0])
  })

  it('takes over what the original registrator left for this host, when told to', async () => {
    const bench = new Bench({ adopt: true })
    const client = new Client({ base: 'http://agent:8500', fetch: bench.agent.fetch })
    for (const id of ['host1:redis.0:6379', 'host1:gone:53:udp', 'host2:redis.0:6379', 'host1-by-hand', 'cache']) {
      await client.agent.registerService({ ID: id, Name: 'redis', Port: 1 })
    }
    bench.engine.run('redis.0', 10_000)
    bench.engine.run('redis.1', 10_001, { env: ['SERVICE_ID=cache'] })
    await bench.pass(100)
    const others = ['host1-by-hand redis :1', redis0, 'host2:redis.0:6379 redis :1']
    assert.deepEqual(bench.registered, ['cache redis 10.0.77.22:10001', ...others])
  })

  it('takes over what it left under the id of an engine that was installed anew, when told to', async () => {
    const agent = new AgentDouble()
    const first = new Bench({ agent })
    first.engine.id = 'FORMER'
    first.engine.run('redis.0', 9000)
    first.engine.run('gone', 9001)
    await first.pass(100)
    await first.registrator.stop({ deregister: false })
    for (const adopt of [false, true]) {
      const bench = new Bench({ agent, adopt })
      bench.engine.run('redis.0', 10_000)
      await bench.pass(100)
      await bench.registrator.stop({ deregister: false })
      const said = bench.lines.filter((line) => line.startsWith('warn')).join()
      if (adopt) assert.equal(said, '')
      else matchSnapshot(said)
      assert.equal(bench.registered.length, adopt ? 1 : 2)
      assert.equal(bench.registered.includes(redis0), adopt)
    }
    const other = new Bench({ agent, adopt: true, id: 'second' })
    await other.pass(100)
    assert.deepEqual(other.registered, [redis0], "another registrator's")
  })
})
