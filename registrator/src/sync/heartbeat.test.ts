import assert from 'node:assert/strict'
import { AgentDouble } from '../../../test/double/agent.ts'
import { Bench } from '../../test/bench.ts'

describe('heartbeats', () => {
  it('with -ttl keeps a heartbeat going, and registers again what lost its check', async () => {
    const bench = new Bench({ ttl: 6000 })
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    const heartbeat = 'service:host1:redis.0:6379:heartbeat'
    bench.agent.checks[heartbeat]!.Status = 'critical'
    await bench.pass(2100)
    assert.equal(bench.agent.checks[heartbeat]?.Status, 'passing')
    delete bench.agent.checks[heartbeat]
    await bench.pass(3100)
    assert.equal(bench.agent.checks[heartbeat]?.Status, 'passing')
  })

  it('a service that the registry refuses costs no other its heartbeat', async () => {
    const bench = new Bench({ ttl: 6000 })
    bench.agent.rejects = (service) => service.ID === 'host1:redis.0:6379'
    bench.engine.run('redis.0', 10_000)
    bench.engine.run('redis.1', 10_001)
    await bench.pass(100)
    const heartbeat = () => bench.agent.checks['service:host1:redis.1:6379:heartbeat']!
    heartbeat().Status = 'critical'
    await bench.pass(2100)
    assert.equal(heartbeat().Status, 'passing')
    // Nor does it end because Docker does not tell of its container to the next registrator.
    await bench.registrator.stop({ deregister: false })
    const next = new Bench({ agent: bench.agent, ttl: 6000 })
    next.engine.failing.add('redis.1')
    next.engine.run('redis.1', 10_001)
    await next.pass(100)
    heartbeat().Status = 'critical'
    await next.pass(2100)
    assert.equal(heartbeat().Status, 'passing')
  })

  it('another -ttl is another heartbeat, which registrations get', async () => {
    const agent = new AgentDouble()
    for (const ttl of [6000, 60_000]) {
      const bench = new Bench({ agent, ttl })
      bench.engine.run('redis.0', 10_000)
      await bench.pass(100)
      await bench.registrator.stop({ deregister: false })
    }
    assert.equal(agent.writes.filter((line) => line === 'PUT /v1/agent/service/register').length, 2)
  })

  it('a heartbeat no longer wanted goes with the next registrator', async () => {
    const agent = new AgentDouble()
    const first = new Bench({ agent, ttl: 6000 })
    first.engine.run('redis.0', 10_000)
    await first.pass(100)
    await first.registrator.stop({ deregister: false })
    const second = new Bench({ agent })
    second.engine.run('redis.0', 10_000)
    await second.pass(100)
    assert.deepEqual(agent.checks, {})
  })
})
