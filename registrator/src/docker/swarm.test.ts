import assert from 'node:assert/strict'
import { AgentDouble } from '../../../test/double/agent.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Bench, redis0 } from '../../test/bench.ts'

describe('services of a swarm', () => {
  it('what a swarm publishes is one instance for each node, as long as one of its tasks serves there', async () => {
    const bench = new Bench()
    const task = { labels: { 'com.docker.swarm.service.id': 's1' }, published: [], exposed: [] }
    const service = { id: 's1', name: 'web', labels: { SERVICE_NAME: 'shop' } }
    const ports = (port: number) => [
      { containerPort: 80, protocol: 'tcp' as const, bindings: [{ address: '', hostPort: port }] },
    ]
    bench.engine.services.set('s1', { ...service, published: ports(8080) })
    bench.engine.run('web.1.x', 0, task)
    bench.engine.run('web.2.y', 0, task)
    await bench.pass(100)
    assert.deepEqual(bench.registered, ['host1:web:80 shop 10.0.77.22:8080'])
    const written = bench.agent.writes.length
    bench.engine.end('web.1.x')
    await bench.pass(100)
    assert.equal(bench.agent.writes.length, written)
    bench.engine.services.set('s1', { ...service, published: ports(8081) })
    bench.engine.signal('s1', '')
    await bench.pass(100)
    assert.deepEqual(bench.registered, ['host1:web:80 shop 10.0.77.22:8081'])
    bench.engine.service = async () => 'gone'
    bench.engine.signal('s1', '')
    await bench.pass(100)
    assert.deepEqual(bench.registered, ['host1:web:80 shop 10.0.77.22:8081'], 'its last task still ends')
    assert.ok(!bench.lines.some((line) => line.startsWith('warn')), bench.lines.join('\n'))
    bench.engine.end('web.2.y')
    await bench.pass(100)
    assert.deepEqual(bench.registered, [])
  })

  it('a swarm without a leader takes away no service', async () => {
    const bench = new Bench()
    const published = [{ containerPort: 80, protocol: 'tcp' as const, bindings: [{ address: '', hostPort: 8080 }] }]
    bench.engine.services.set('s1', { id: 's1', name: 'web', labels: {}, published })
    bench.engine.run('web.1.x', 0, { labels: { 'com.docker.swarm.service.id': 's1' }, published: [], exposed: [] })
    await bench.pass(100)
    assert.deepEqual(bench.registered, ['host1:web:80 redis 10.0.77.22:8080'])
    bench.engine.failing.add('s1')
    bench.engine.signal('s1', '')
    bench.engine.run('redis.0', 10_000)
    await bench.pass(4000)
    assert.deepEqual(bench.registered, [redis0, 'host1:web:80 redis 10.0.77.22:8080'])
  })

  it('a task keeps the name its swarm service gave it while the swarm does not tell of that', async () => {
    const agent = new AgentDouble()
    const service = { id: 's1', name: 'web', labels: { SERVICE_NAME: 'shop' }, published: [] }
    const task = { labels: { 'com.docker.swarm.service.id': 's1' } }
    for (const untold of [false, true]) {
      const bench = new Bench({ agent })
      bench.engine.services.set('s1', service)
      if (untold) bench.engine.failing.add('s1')
      bench.engine.run('web.1.x', 8000, task)
      await bench.pass(4000)
      assert.deepEqual(bench.registered, ['host1:web.1.x:6379 shop 10.0.77.22:8000'])
      if (untold) bench.engine.end('web.1.x')
      await bench.pass(100)
      assert.equal(bench.registered.length, untold ? 0 : 1, 'what has ended is known')
      await bench.registrator.stop({ deregister: false })
    }
  })

  it('an engine that may not know its swarm says so once, and registers the rest', async () => {
    const bench = new Bench()
    bench.engine.run('web.1.x', 8000, { labels: { 'com.docker.swarm.service.id': 's1' } })
    await bench.pass(4000)
    assert.deepEqual(bench.registered, ['host1:web.1.x:6379 redis 10.0.77.22:8000'])
    const warnings = bench.lines.filter((line) => line.startsWith('warn'))
    assert.equal(warnings.length, 1)
    matchSnapshot(warnings[0])
  })
})
