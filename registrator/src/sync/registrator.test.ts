import assert from 'node:assert/strict'
import { dockerCheckId, drainingOutput, startingOutput } from 'registry/container-marks'
import { generationLabel, type Phase } from 'registry/replacements'
import { AgentDouble } from '../../../test/double/agent.ts'
import { mentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { until } from '../../../test/until.ts'
import { Bench, redis0 } from '../../test/bench.ts'
import { signalNumber } from '../docker/signals.ts'
import { prometheusText } from '../metrics.ts'
import type { RegistratorOptions } from './registrator.ts'

describe('Registrator', () => {
  it("registers a container that starts, at the agent's address and the published port", async () => {
    const bench = new Bench()
    await bench.pass(100)
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    assert.deepEqual(bench.registered, [redis0])
    assert.deepEqual(bench.agent.services['host1:redis.0:6379']?.Meta, {
      'registrator-id': 'registrator',
      'registrator-engine': 'ENGINE',
      'registrator-container': 'redis.0',
      'registrator-image': 'library/redis:7',
      'registrator-application': 'redis port 6379',
    })
  })

  for (const [env, first, second] of [
    [[], 'host1:web:6379', 'host1:web~1:6379'],
    [['SERVICE_ID=site'], 'site', 'site~1'],
  ] as const)
    it(`registers the successor of ${first} once, and changes only the Docker checks in a replacement`, async () => {
      const bench = new Bench({ rules: { health: 'off', drain: 'deregister' } })
      const settings = { name: 'web', env: [...env, 'SERVICE_CHECK_TCP=true'] }
      async function outputsAfter(id: string, phase: Phase | undefined) {
        bench.engine.change(id, (container) => Object.assign(container, { phase }))
        await bench.pass(100)
        return [first, second].map((each) => bench.agent.checks[dockerCheckId(each)]?.Output)
      }
      bench.engine.run('old', 10_000, settings)
      bench.engine.run('new', 10_001, { ...settings, phase: 'starting', labels: { [generationLabel]: '1' } })
      assert.deepEqual(await outputsAfter('new', 'starting'), [undefined, startingOutput])
      assert.deepEqual(await outputsAfter('new', 'ready'), [undefined, undefined])
      assert.deepEqual(await outputsAfter('old', 'stopping'), [drainingOutput, undefined])
      bench.engine.remove('old')
      await outputsAfter('new', undefined)
      const writes = bench.lines.flatMap((line) => /^info: ((?:de)?register \S+)/.exec(line)?.[1] ?? [])
      assert.deepEqual(writes.sort(), [`deregister ${first}`, `register ${first}`, `register ${second}`])
    })

  it('drains all services before a shutdown, and restores them if the host keeps running', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.registrator.expectShutdown()
    await bench.pass(100)
    assert.equal(bench.condition, `critical: ${drainingOutput}`)
    await bench.pass(61_000)
    assert.deepEqual([bench.registered, Object.keys(bench.agent.checks)], [[redis0], []])
  })

  it('removes a container that ends, and one that is removed', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    bench.engine.run('redis.1', 10_001)
    await bench.pass(100)
    assert.equal(bench.registered.length, 2)
    bench.engine.end('redis.0', 137)
    bench.engine.remove('redis.1')
    await bench.pass(100)
    assert.deepEqual(bench.registered, [])
  })

  it('finds containers that ran before it, and removes what ended while nobody watched', async () => {
    const agent = new AgentDouble()
    const first = new Bench({ agent })
    first.engine.run('redis.0', 10_000)
    first.engine.run('redis.1', 10_001)
    await first.pass(100)
    await first.registrator.stop({ deregister: false })
    const second = new Bench({ agent })
    second.engine.run('redis.0', 10_000)
    second.engine.run('redis.2', 10_002)
    await second.pass(100)
    assert.deepEqual(second.registered, [redis0, 'host1:redis.2:6379 redis 10.0.77.22:10002'])
  })

  it('nothing stays behind under the former name of the host', async () => {
    const agent = new AgentDouble()
    for (const hostname of ['before', 'after']) {
      const bench = new Bench({ agent, hostname })
      bench.engine.run('redis.0', 10_000)
      await bench.pass(100)
      await bench.registrator.stop({ deregister: false })
    }
    assert.deepEqual(Object.keys(agent.services), ['after:redis.0:6379'])
  })

  it('follows the agent beside it to another address, which it may come to between two looks', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.agent.address = '10.0.99.1'
    await bench.pass(5000)
    assert.deepEqual(bench.registered, ['host1:redis.0:6379 redis 10.0.99.1:10000'])
  })

  it('says why, for the log of events', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.engine.run('redis.1', 10_001, { startedAt: 'later', image: 'redis:7' })
    await bench.pass(100)
    bench.engine.signal('redis.1', 'TERM')
    await bench.pass(100)
    bench.engine.die('redis.1', 137)
    await bench.pass(100)
    bench.engine.remove('redis.0')
    await bench.pass(100)
    assert.equal(bench.agent.reasons.length, 5)
    matchSnapshot(bench.agent.reasons)
  })

  it('writes nothing when everything is as it should be', async () => {
    const bench = new Bench({ resync: 1000 })
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    const writes = bench.agent.writes.length
    await bench.pass(20_000)
    assert.equal(bench.agent.writes.length, writes)
  })

  it('inspects only the container an event is about', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    bench.engine.run('redis.1', 10_001)
    await bench.pass(100)
    bench.engine.inspected = []
    bench.engine.end('redis.1')
    await bench.pass(10_000)
    assert.deepEqual(bench.engine.inspected, ['redis.1'])
  })

  it('a dry run says what it would do, and does nothing', async () => {
    const bench = new Bench({ dryRun: true })
    bench.engine.run('redis.0', 10_000)
    assert.equal(await bench.oneShot.run(), 1)
    assert.deepEqual([bench.registered, bench.agent.writes], [[], []])
    matchSnapshot(
      bench.lines.filter((line) => mentions(line, /^info: /, 'host1:redis.0:6379', '10.0.77.22:10000')).at(0),
    )
  })

  it('counts what it sees and does', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.engine.end('redis.0')
    await bench.pass(100)
    const text = prometheusText(bench.registrator.metrics.samples(bench.now, 'engine="host1"'))
    const value = (name: string) => new RegExp(`^${name}[ ,]?.*?\\} (\\S+)$`, 'm').exec(text)?.[1]
    assert.equal(value('registrator_events_total'), '1')
    assert.equal(value('registrator_services'), '0')
    assert.equal(value('registrator_registry_writes_total\\{engine="host1",operation="register",outcome="done"'), '1')
    assert.match(text, /^# TYPE registrator_events_total counter$/m)
  })

  it('a paused container is critical until it goes on', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.engine.change('redis.0', (container) => {
      container.state.paused = true
    })
    await bench.pass(100)
    assert.match(bench.condition ?? '', /^critical: /)
    matchSnapshot(bench.condition)
    bench.engine.change('redis.0', (container) => {
      container.state.paused = false
    })
    await bench.pass(100)
    assert.deepEqual([bench.registered, bench.condition], [[redis0], undefined])
  })

  it('with -paused=deregister it is out until it goes on', async () => {
    const bench = new Bench({ rules: { paused: 'deregister' } })
    bench.engine.run('redis.0', 10_000, { state: { running: true, paused: true, exitCode: 0 } })
    await bench.pass(100)
    assert.deepEqual(bench.registered, [])
    bench.engine.change('redis.0', (container) => {
      container.state.paused = false
    })
    await bench.pass(100)
    assert.deepEqual(bench.registered, [redis0])
  })

  it("Docker's HEALTHCHECK is the health of the service, from the first moment", async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000, { health: { status: 'starting', output: '' } })
    await bench.pass(100)
    assert.equal(bench.condition, `critical: ${startingOutput}`)
    const becomes = async (status: 'healthy' | 'unhealthy', output: string) => {
      bench.engine.change('redis.0', (container) => {
        container.health = { status, output }
      })
      await bench.pass(100)
      return bench.condition
    }
    assert.equal(await becomes('healthy', 'PONG'), 'passing: PONG')
    assert.equal(await becomes('unhealthy', 'no route'), 'critical: no route')
    const writes = bench.agent.writes.length
    assert.equal(
      await becomes('unhealthy', 'still no route'),
      'critical: no route',
      'words alone are not worth a write',
    )
    assert.equal(bench.agent.writes.length, writes)
  })

  it('a container that is told to stop is critical while it finishes, and gone when it has ended', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.engine.signal('redis.0', 'SIGHUP')
    await bench.pass(100)
    assert.equal(bench.condition, undefined, 'another signal than the one it stops with says nothing')
    bench.engine.signal('redis.0', 'SIGTERM')
    await bench.pass(100)
    assert.equal(bench.condition, `critical: ${drainingOutput}`)
    bench.engine.end('redis.0')
    await bench.pass(100)
    assert.deepEqual(bench.registered, [])
    bench.engine.change('redis.0', (container) => {
      container.state.running = true
      container.startedAt = 'again'
      container.published = [{ containerPort: 6379, protocol: 'tcp', bindings: [{ address: '', hostPort: 10_000 }] }]
    })
    await bench.pass(100)
    assert.deepEqual([bench.registered, bench.condition], [[redis0], undefined], 'another life of it')
  })

  it('knows the signal to stop however it is written, and the usual ones beside it', async () => {
    const table: [own: string, sent: string, isStop: boolean][] = [
      ['quit', 'SIGQUIT', true],
      ['SIGRTMIN+3', '37', true],
      ['IOT', '6', true],
      ['3', 'SIGQUIT', true],
      ['SIGQUIT', 'SIGINT', true],
      ['SIGUSR1', 'SIGTERM', true],
      ['SIGTERM', 'SIGQUIT', false],
      ['SIGTERM', 'SIGUSR1', false],
    ]
    for (const [own, sent, isStop] of table) {
      const bench = new Bench()
      const stop = { signal: signalNumber(own), timeout: 10_000 }
      bench.engine.run('redis.0', 10_000, { stop })
      await bench.pass(100)
      bench.engine.signal('redis.0', sent)
      await bench.pass(100)
      assert.equal(bench.condition !== undefined, isStop, `${own}, ${sent}`)
    }
  })

  it('one that stays in spite of the signal serves again when its time to stop is over', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.engine.signal('redis.0', 'SIGTERM')
    await bench.pass(11_000)
    assert.equal(bench.condition, `critical: ${drainingOutput}`)
    await bench.pass(2000)
    assert.equal(bench.condition, undefined)
  })

  it('registers a renamed container under its new id before the old one goes', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.agent.writes.length = 0
    bench.engine.change('redis.0', (container) => {
      container.name = 'cache'
    })
    await bench.pass(100)
    assert.deepEqual(bench.registered, ['host1:cache:6379 redis 10.0.77.22:10000'])
    assert.deepEqual(bench.agent.writes, [
      'PUT /v1/agent/service/register',
      'PUT /v1/agent/service/deregister/host1:redis.0:6379',
    ])
  })

  it('registers everything again at an agent that has forgotten it', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.agent.loseState()
    await bench.pass(3100)
    assert.deepEqual(bench.registered, [redis0])
  })

  it('waits for no tick: not when a container starts, nor when one starts while it looks', async () => {
    const bench = new Bench()
    await bench.pass(100)
    bench.engine.run('redis.0', 10_000)
    await new Promise<void>((resolve) => setImmediate(resolve))
    bench.engine.run('redis.1', 10_001)
    await until('both are registered', () => bench.registered.length === 2, 1_000)
  })

  it('who has ended is out at once, while the engine still clears up; who was started again is not', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.engine.held.set('redis.0', new Promise(() => {}))
    bench.engine.die('redis.0', 137)
    await until('it is gone', () => bench.registered.length === 0, 1_000)
    bench.engine.held.clear()
    bench.engine.change('redis.0', (container) => {
      container.startedAt = 'again'
    })
    await until('it is back', () => bench.registered.length === 1, 1_000)
  })

  it('under on-success a container that failed stays until it is removed', async () => {
    const rules = { deregister: 'on-success' } as RegistratorOptions['rules']
    const bench = new Bench({ rules })
    for (const [at, id] of ['ok', 'failed', 'stopped', 'status-255'].entries()) bench.engine.run(id, 10_000 + at)
    await bench.pass(100)
    bench.engine.end('ok', 0)
    bench.engine.end('failed', 1)
    bench.engine.end('stopped', 143)
    bench.engine.end('status-255', 255)
    await bench.pass(10_000)
    assert.deepEqual(Object.keys(bench.agent.services).sort(), ['host1:failed:6379', 'host1:status-255:6379'])
    bench.engine.remove('failed')
    bench.engine.run('status-255', 10_009)
    await bench.pass(100)
    assert.deepEqual(bench.registered, ['host1:status-255:6379 redis 10.0.77.22:10009'])
  })

  it('leaves its services when it stops, or takes them with it when told to', async () => {
    const agent = new AgentDouble()
    for (const deregister of [false, true]) {
      const bench = new Bench({ agent })
      bench.engine.run('redis.0', 10_000)
      await bench.pass(100)
      await bench.registrator.stop({ deregister })
      assert.deepEqual(bench.registered, deregister ? [] : [redis0])
    }
  })

  it('any order of events ends in the same registrations', async () => {
    let seed = 7
    const chance = (below: number) => {
      seed = (Math.imul(seed, 1_103_515_245) + 12_345) >>> 0
      return (seed >>> 8) % below
    }
    const bench = new Bench()
    await bench.pass(100)
    for (let step = 0; step < 300; step++) {
      const id = `c${chance(8)}`
      const running = bench.engine.containers.get(id)?.state.running === true
      switch (chance(6)) {
        case 0:
          if (running) bench.engine.end(id, chance(2))
          break
        case 1:
          if (!running) bench.engine.remove(id)
          break
        case 2:
          if (chance(10) === 0) {
            bench.engine.lose()
            bench.engine.down = false
          }
          break
        case 3:
          await bench.pass(50)
          break
        default:
          if (!running) bench.engine.run(id, 10_000 + step)
      }
    }
    await bench.pass(5000)
    const expected = [...bench.engine.containers.values()]
      .filter((container) => container.state.running)
      .map(({ name, published }) => `host1:${name}:6379 redis 10.0.77.22:${published[0]!.bindings[0]!.hostPort}`)
    assert.deepEqual(bench.registered, expected.sort())
  })
})
