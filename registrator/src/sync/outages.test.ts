import assert from 'node:assert/strict'
import { unconfirmedOutput } from 'registry/container-marks'
import { AgentDouble } from '../../../test/double/agent.ts'
import { assertMentions } from '../../../test/mentions.ts'
import { matchSnapshot } from '../../../test/snapshot.ts'
import { Bench, redis0 } from '../../test/bench.ts'

describe('Registrator when others do not answer', () => {
  it('waits for an agent that is away, says so once, and goes on when it is back', async () => {
    const bench = new Bench()
    bench.agent.down = true
    bench.engine.run('redis.0', 10_000)
    await bench.pass(30_000)
    assert.equal(bench.lines.filter((line) => line.includes('ECONNREFUSED')).length, 1)
    bench.agent.down = false
    await bench.pass(3100)
    assert.deepEqual(bench.registered, [redis0])
    assert.match(bench.lines.at(-1) ?? '', /^info: /)
    matchSnapshot(bench.lines)
  })

  it('says what to do about a registry that demands a token, and removes nothing', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.agent.deniesWrites = true
    bench.engine.run('redis.1', 10_001)
    bench.engine.end('redis.0')
    await bench.pass(10_000)
    assert.deepEqual(bench.registered, [redis0])
    const errors = bench.lines.filter((line) => line.startsWith('error'))
    assert.equal(errors.length, 1, errors.join('\n'))
    assertMentions(errors, 'host1:redis.1:6379', 403, 'CONSUL_HTTP_TOKEN')
    matchSnapshot(errors[0])
    bench.agent.deniesWrites = false
    await bench.pass(3100)
    assert.deepEqual(bench.registered, ['host1:redis.1:6379 redis 10.0.77.22:10001'])
  })

  it('removes nothing when Docker is lost, and looks at everything when it is back', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    bench.engine.run('redis.1', 10_001)
    await bench.pass(100)
    bench.engine.lose()
    await bench.pass(10_000)
    assert.equal(bench.registered.length, 2)
    bench.engine.containers.delete('redis.1')
    bench.engine.run('redis.2', 10_002)
    bench.engine.down = false
    await bench.pass(3100)
    assert.deepEqual(bench.registered, [redis0, 'host1:redis.2:6379 redis 10.0.77.22:10002'])
    assert.equal(bench.engine.subscriptions, 2)
  })

  it('marks its services as unconfirmed when Docker stops its containers, until it has seen them again', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.engine.lose()
    await bench.pass(5000)
    assert.deepEqual([bench.registered, bench.condition], [[redis0], `critical: ${unconfirmedOutput}`])
    bench.engine.down = false
    await bench.pass(1100)
    assert.deepEqual([bench.registered, bench.condition], [[redis0], undefined])
  })

  it('tells the agent that it has seen the containers, once their services are registered and while Docker answers', async () => {
    const agent = new AgentDouble()
    const { fetch } = agent
    const reported: number[] = []
    Object.assign(agent, {
      fetch: (...[url, init]: Parameters<typeof fetch>) => {
        if (String(url).includes('seen=1')) reported.push(Object.keys(agent.services).length)
        return fetch(url, init)
      },
    })
    const bench = new Bench({ agent })
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    assert.deepEqual(new Set(reported), new Set([1]))
    reported.length = 0
    bench.engine.lose()
    await bench.pass(5000)
    assert.deepEqual(reported, [])
    bench.engine.down = false
    await bench.pass(1100)
    assert.deepEqual(new Set(reported), new Set([1]))
  })

  it('marks its services, too, when it is stopped together with Docker, and not when it is stopped alone', async () => {
    for (const withDocker of [false, true]) {
      const bench = new Bench()
      bench.engine.run('redis.0', 10_000)
      await bench.pass(100)
      const stopped = bench.registrator.stop({ deregister: false, lastEvents: bench.pass(100) })
      if (withDocker) bench.engine.signal('redis.0', 'TERM')
      await stopped
      assert.equal(bench.condition, withDocker ? `critical: ${unconfirmedOutput}` : undefined)
    }
  })

  it('does so at once when the events end, though the next request waits for the next Docker, as with systemd', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.engine.subscribe = () => new Promise(() => {})
    bench.engine.lose()
    await bench.pass(100)
    assert.equal(bench.condition, `critical: ${unconfirmedOutput}`)
  })

  it("leaves the agent's mark on a service while it cannot look at the container", async () => {
    const bench = new Bench()
    bench.engine.keepsContainers = true
    bench.engine.run('redis.0', 10_000, { health: { status: 'healthy', output: 'fine' } })
    await bench.pass(100)
    bench.engine.lose()
    await bench.pass(5000)
    assert.equal(bench.condition, 'passing: fine', 'with live-restore the containers go on')
    Object.assign(bench.agent.checks['service:host1:redis.0:6379:docker']!, {
      Status: 'critical',
      Output: unconfirmedOutput,
    })
    await bench.pass(5000)
    assert.equal(bench.condition, `critical: ${unconfirmedOutput}`)
    bench.engine.down = false
    await bench.pass(1100)
    assert.equal(bench.condition, 'passing: fine')
  })

  it('keeps the agent right with what it knew while Docker is away', async () => {
    const bench = new Bench()
    bench.engine.keepsContainers = true
    bench.engine.run('redis.0', 10_000)
    await bench.pass(100)
    bench.engine.lose()
    bench.agent.loseState()
    await bench.pass(5000)
    assert.deepEqual(bench.registered, [redis0])
  })

  it('finds out with the next look what no event told, and at a resync what does not even look different', async () => {
    const bench = new Bench({ resync: 9000 })
    bench.engine.run('redis.0', 10_000)
    bench.engine.run('redis.1', 10_001)
    await bench.pass(100)
    bench.engine.goSilent()
    bench.engine.end('redis.1')
    bench.engine.change('redis.0', (container) => {
      container.env = ['SERVICE_NAME=cache']
    })
    await bench.pass(3100)
    assert.deepEqual(bench.registered, [redis0])
    await bench.pass(6000)
    assert.deepEqual(bench.registered, ['host1:redis.0:6379 cache 10.0.77.22:10000'])
  })

  it('lists the containers of a quiet engine less often, and is idle until the next event', async () => {
    let activities = 0
    const bench = new Bench({ onActivity: () => activities++ })
    await bench.pass(18_000)
    assert.equal(bench.engine.lists >= 6, true, 'an engine that never sent an event is not trusted')
    bench.engine.run('redis.0', 10_000)
    await bench.pass(9_000)
    assert.equal(bench.registrator.isIdle, false)
    await bench.pass(3_000)
    const { lists } = bench.engine
    await bench.pass(120_000)
    assert.deepEqual([bench.registrator.isIdle, bench.engine.lists - lists], [true, 2])
    bench.agent.loseState()
    await bench.pass(3_100)
    assert.deepEqual(bench.registered, [redis0])
    activities = 0
    bench.engine.run('redis.1', 10_001)
    assert.deepEqual([bench.registrator.isIdle, activities], [false, 1])
    await bench.pass(12_000)
    bench.engine.goSilent()
    bench.engine.end('redis.1')
    await bench.pass(60_100)
    assert.deepEqual(bench.registered, [redis0])
    bench.engine.down = true
    await bench.pass(9_100)
    assertMentions(bench.lines.at(-1), /^error: /, 'docker.sock')
  })

  it('lists often again when the event stream has missed a change', async () => {
    const bench = new Bench()
    await bench.pass(1_000)
    bench.engine.run('redis.0', 10_000)
    await bench.pass(12_000)
    bench.engine.goSilent()
    bench.engine.run('redis.1', 10_001)
    await bench.pass(80_000)
    assert.equal(bench.registered.length, 2)
    bench.engine.end('redis.1')
    await bench.pass(3_100)
    assert.deepEqual(bench.registered, [redis0])
  })

  it('a container of which Docker does not tell keeps what it has, and holds up nobody; it is said, with its name', async () => {
    const agent = new AgentDouble()
    const first = new Bench({ agent })
    first.engine.run('redis.0', 10_000)
    await first.pass(100)
    await first.registrator.stop({ deregister: false })
    const bench = new Bench({ agent })
    bench.engine.failing.add('redis.0')
    bench.engine.run('redis.0', 10_000)
    bench.engine.run('redis.1', 10_001)
    await bench.pass(10_000)
    assert.deepEqual(bench.registered, [redis0, 'host1:redis.1:6379 redis 10.0.77.22:10001'])
    const warnings = bench.lines.filter((line) => line.startsWith('warn'))
    assert.equal(warnings.length, 1)
    assertMentions(warnings, 'docker inspect redis.0', 'no space left on device')
    matchSnapshot(warnings[0])
    bench.engine.failing.clear()
    bench.engine.end('redis.0')
    await bench.pass(100)
    assert.deepEqual(bench.registered, ['host1:redis.1:6379 redis 10.0.77.22:10001'])
  })

  it('who lives in the network of one that Docker does not tell of yet keeps what it has as well', async () => {
    const agent = new AgentDouble()
    const guest = { networkMode: 'container:pod', networks: [], published: [] }
    const first = new Bench({ agent })
    first.engine.run('pod', 10_000)
    first.engine.run('redis.0', 0, guest)
    await first.pass(100)
    const both = first.registered
    assert.equal(both.length, 2)
    await first.registrator.stop({ deregister: false })
    const bench = new Bench({ agent })
    const busy = Promise.withResolvers<void>()
    bench.engine.held.set('pod', busy.promise)
    bench.engine.run('pod', 10_000)
    bench.engine.run('redis.0', 0, guest)
    const writes = agent.writes.length
    await bench.pass(4000)
    assert.deepEqual([bench.registered, agent.writes.length], [both, writes])
    busy.resolve()
    await bench.pass(100)
    assert.deepEqual([bench.registered, agent.writes.length], [both, writes])
    bench.engine.end('pod')
    await bench.pass(100)
    assert.deepEqual(bench.registered, [])
  })

  it('one that Docker is busy with is waited for by nobody else', async () => {
    const bench = new Bench()
    await bench.pass(100)
    const busy = Promise.withResolvers<void>()
    for (let at = 0; at < 10; at++) {
      bench.engine.held.set(`slow.${at}`, busy.promise)
      bench.engine.run(`slow.${at}`, 10_010 + at)
    }
    bench.engine.run('redis.0', 10_000)
    await bench.pass(700)
    assert.deepEqual(bench.registered, [redis0])
    bench.engine.run('redis.1', 10_001)
    await bench.pass(100)
    assert.equal(bench.registered.length, 2)
    busy.resolve()
    await bench.pass(100)
    assert.equal(bench.registered.length, 12)
  })

  it('an engine that does not say who it is, is asked again', async () => {
    const bench = new Bench()
    bench.engine.run('redis.0', 10_000)
    const { identity } = bench.engine
    bench.engine.identity = async () => {
      throw new Error('timeout')
    }
    await bench.pass(1000)
    assertMentions(bench.lines.at(-1), /^error: /, 'timeout')
    matchSnapshot(bench.lines.at(-1))
    bench.engine.identity = identity
    await bench.pass(3100)
    assert.deepEqual(bench.registered, [redis0])
  })

  it('one look waits for the pages that tags ask for, also for those that a page leads to', async () => {
    const tags = '{{httpGet (httpGet "http://first")}}'
    const pages: Record<string, string> = { 'http://first': 'http://second', 'http://second': 'r7' }
    const fetchPage = async (url: string) => pages[url] ?? assert.fail(url)
    const bench = new Bench({ rules: { tags }, fetchPage })
    bench.engine.run('redis.0', 10_000, { inspected: {} })
    await bench.oneShot.run()
    assert.deepEqual(bench.agent.services['host1:redis.0:6379']?.Tags, ['r7'])
    assert.ok(!bench.lines.some((line) => line.startsWith('warn')), bench.lines.join('\n'))
  })

  it("says whose address it registers when the agent seems to be another host's", async () => {
    const warnings = async (node: string, options: ConstructorParameters<typeof Bench>[0] = {}, inside = false) => {
      const bench = new Bench(options)
      bench.agent.node = node
      if (inside) bench.engine.run('agent', 8500, { hostname: node })
      bench.engine.run('redis.0', 10_000)
      await bench.pass(5000)
      return bench.lines.filter((line) => line.startsWith('warn'))
    }
    const [warning, ...more] = await warnings('host2')
    assertMentions(warning, 'host1', 'host2', '10.0.77.22', '-ip')
    matchSnapshot(warning)
    assert.deepEqual(more, [])
    assert.deepEqual(await warnings('HOST1.example.com'), [])
    assert.deepEqual(await warnings('host2', { rules: { ip: '10.0.77.17' } }), [])
    assert.deepEqual(await warnings('host2', { isAgentLocal: true }), [])
    assert.deepEqual(await warnings('node1', {}, true), [])
  })

  it('one look ends, and is right, while containers change', async () => {
    const bench = new Bench()
    for (const id of ['redis.0', 'redis.1']) bench.engine.run(id, 10_000)
    const { inspect } = bench.engine
    bench.engine.inspect = async (id) => {
      const container = await inspect.call(bench.engine, id)
      // Several in a row, as with each start of a container.
      for (let turn = 0; turn < 3; turn++) {
        bench.engine.change('redis.1', ({ state }) => {
          state.paused = !state.paused
        })
        await new Promise<void>((resolve) => setImmediate(resolve))
      }
      return container
    }
    assert.equal(await bench.oneShot.run(), 2)
    assert.equal(bench.registered.length, 2)
    assert.equal(bench.engine.subscriptions, 0)
  })

  it('a page that tags ask for is waited for by nobody else', async () => {
    const page = Promise.withResolvers<string>()
    const tags = '{{if eq .Name "/redis.0"}}{{httpGet "http://rack"}}{{end}}'
    const bench = new Bench({ rules: { tags }, fetchPage: () => page.promise })
    const inspected = (id: string) => ({ inspected: { Name: `/${id}` } })
    bench.engine.run('redis.0', 10_000, inspected('redis.0'))
    bench.engine.run('redis.1', 10_001, inspected('redis.1'))
    await bench.pass(100)
    assert.deepEqual(bench.registered, ['host1:redis.1:6379 redis 10.0.77.22:10001'])
    page.resolve('r7')
    await bench.pass(100)
    assert.deepEqual(bench.agent.services['host1:redis.0:6379']?.Tags, ['r7'])
  })

  it('one registration that is refused does not hold up the others, and is tried again', async () => {
    const bench = new Bench()
    bench.agent.rejects = (service) => service.ID === 'host1:redis.0:6379'
    bench.engine.run('redis.0', 10_000)
    bench.engine.run('redis.1', 10_001)
    await bench.pass(100)
    assert.deepEqual(bench.registered, ['host1:redis.1:6379 redis 10.0.77.22:10001'])
    assert.ok(bench.lines.some((line) => line.includes('host1:redis.0:6379') && line.includes('Invalid service')))
    await bench.pass(3000)
    bench.engine.run('redis.2', 10_002)
    await bench.pass(100)
    assert.equal(bench.registered.length, 2)
    const { answeredAt = 0, inSyncAt } = bench.registrator.metrics
    assert.ok(inSyncAt === undefined && answeredAt > 3000, 'both are there, if not content')
    bench.engine.lose()
    await bench.pass(5000)
    assertMentions(bench.lines.at(-1), /^error: /, 'docker.sock')
    assert.ok((bench.registrator.metrics.answeredAt ?? 0) < answeredAt + 1000)
    bench.engine.down = false
    bench.agent.rejects = () => false
    await bench.pass(3100)
    assert.equal(bench.registered.length, 3)
  })

  it('what is refused is said once, in whatever order the registry answers', async () => {
    const agent = new AgentDouble()
    const { fetch } = agent
    let asked = 0
    const inTurns: typeof fetch = async (url, init) => {
      // Every other time the first of the two is answered last.
      if (init.method === 'PUT' && asked++ % 4 === 0) await new Promise<void>((resolve) => setImmediate(resolve))
      return fetch(url, init)
    }
    Object.assign(agent, { fetch: inTurns })
    const bench = new Bench({ agent })
    agent.rejects = () => true
    bench.engine.run('redis.0', 10_000)
    bench.engine.run('redis.1', 10_001)
    await bench.pass(20_000)
    assert.equal(bench.lines.filter((line) => line.startsWith('error')).length, 1, bench.lines.join('\n'))
  })
})
