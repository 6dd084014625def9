/** A registrator at the HTTP API of an agent, in one process: what `registry status` says about containers, and when it is silent. */
import assert from 'node:assert/strict'
import { Client } from 'registry/client'
import type { ClusterStatusShape } from '../../registry/src/api/shapes.ts'
import { autopilotDefault } from '../../registry/src/model.ts'
import { SingleNode, type SingleNodeOptions } from '../../registry/test/api/single-node.ts'
import { addToken } from '../../registry/test/api/token-with-rules.ts'
import { assertMentions, mentions } from '../../test/mentions.ts'
import { matchSnapshot } from '../../test/snapshot.ts'
import type { Container } from '../src/docker/container.ts'
import { explanation } from '../src/sync/explain.ts'
import { Bench } from './bench.ts'
import { container } from './compose-containers.ts'
import { usualRules } from './rules.ts'

class Host {
  readonly node: SingleNode
  bench: Bench
  token = ''
  #starts = 0

  constructor(options: SingleNodeOptions = {}) {
    this.node = new SingleNode(options)
    // With this the cluster has begun, and has a scheme of names.
    this.node.apply({ type: 'autopilot.set', configuration: autopilotDefault })
    this.bench = this.#newBench()
  }

  get engine() {
    return this.bench.engine
  }

  #newBench(): Bench {
    const fetch = (url: string, init: RequestInit) =>
      this.node.fetch(url, { ...init, headers: { 'X-Consul-Token': this.token } })
    return new Bench({ client: new Client({ base: 'http://agent:8500', fetch }), rules: { ip: '10.0.0.5' } })
  }

  /** @param meanwhile happens while no registrator runs */
  async restartRegistrator(meanwhile = () => {}): Promise<void> {
    await this.bench.registrator.stop({ deregister: false })
    meanwhile()
    const { containers } = this.engine
    this.bench = this.#newBench()
    this.engine.containers = containers
    await this.pass(2)
  }

  async start(id: string, more: Partial<Container> = {}): Promise<void> {
    this.engine.run(id, 10_000, { env: ['SERVICE_NAME=c1'], startedAt: `start ${++this.#starts}`, ...more })
    await this.bench.pass(50)
  }

  async pass(seconds: number): Promise<void> {
    await this.bench.pass(50)
    for (let left = seconds; left > 0; left--) {
      this.node.now += 1000
      this.bench.now += 900
      await this.bench.pass(100)
    }
  }

  async problems(token = this.token): Promise<ClusterStatusShape['Problems']> {
    const response = await this.node.request('GET', '/v1/rollcall/status', '', { 'X-Consul-Token': token })
    return (response.json() as ClusterStatusShape).Problems
  }

  /** The kind of each problem, which is the first part of its id, and its service or else its host. */
  async kinds(token?: string): Promise<string[]> {
    return (await this.problems(token)).map(({ ID, Service, Node }) => `${ID.split('/')[0]} ${Service || Node}`)
  }
}

const gone = ['crashed c1']

const wordsOf = ([problem]: ClusterStatusShape['Problems']) => [problem?.Title, problem?.Detail]

async function crashed(exitCode = 1, state: Partial<Container['state']> = {}): Promise<Host> {
  const host = new Host()
  await host.start('c1')
  host.engine.exit('c1', exitCode, state)
  await host.pass(9)
  return host
}

describe('a service whose last container crashed', () => {
  it('is a problem with its cause until `docker start`', async () => {
    const host = await crashed(1, { finishedAt: '2026-01-31T03:00:00.123456789Z' })
    const [problem, ...others] = await host.problems()
    assert.deepEqual([await host.kinds(), problem?.Since, others], [gone, '2026-01-31T03:00:00Z', []])
    assertMentions(problem?.Detail, 'golden', 1, 'docker start c1', 'docker rm c1')
    matchSnapshot(wordsOf(await host.problems()))
    assert.deepEqual([problem?.Next.Command, problem?.Next.Node], ['docker logs --tail 20 c1', 'golden'])
    await host.start('c1')
    assert.deepEqual(await host.kinds(), [])
  })

  it('is one after `docker kill` and without memory, until `docker rm`', async () => {
    for (const outOfMemory of [false, true]) {
      const host = await crashed(137, { outOfMemory })
      assert.deepEqual(await host.kinds(), gone)
      matchSnapshot((await host.problems())[0]?.Detail)
      host.engine.remove('c1')
      await host.pass(2)
      assert.deepEqual(await host.kinds(), [])
    }
  })

  it('is none for a container that is starting or stopping in a replacement', async () => {
    for (const phase of ['starting', 'stopping'] as const) {
      const host = new Host()
      await host.start('c1', { phase })
      host.engine.exit('c1', 1)
      await host.pass(9)
      assert.deepEqual(await host.kinds(), [], phase)
    }
  })

  it('is one where the container ended too soon for a registration', async () => {
    const host = new Host()
    await host.pass(1)
    host.engine.run('c1', 10_000, { env: ['SERVICE_NAME=c1'] })
    host.engine.exit('c1', 1)
    await host.pass(9)
    assert.deepEqual(await host.kinds(), gone)
  })

  it('stays one after a restart of the registrator, and longer than the lease of a notice', async () => {
    const host = await crashed()
    await host.restartRegistrator()
    await host.pass(310)
    assert.deepEqual(await host.kinds(), gone)
    await host.restartRegistrator(() => host.engine.remove('c1'))
    assert.deepEqual(await host.kinds(), [])
  })

  it('is one if it crashed while no registrator ran, unless its exit may be that of a stop or a power cut', async () => {
    for (const [exitCode, kinds] of [
      [1, gone],
      [137, []],
      [255, []],
    ] as const) {
      const host = new Host()
      await host.start('c1')
      await host.restartRegistrator(() => host.engine.exit('c1', exitCode))
      await host.pass(9)
      assert.deepEqual(await host.kinds(), kinds)
    }
  })

  it('is none once another instance has taken its place, also when that one is stopped', async () => {
    const host = await crashed()
    await host.start('c2')
    assert.deepEqual(await host.kinds(), [])
    await host.pass(160)
    host.engine.stop('c2', 0)
    await host.pass(9)
    assert.deepEqual(await host.kinds(), [])
  })

  it('is none after an orderly end, whatever the exit code, nor for the next registrator', async () => {
    const ends: ((host: Host) => unknown)[] = [
      ({ engine }) => engine.exit('c1', 0),
      ({ engine }) => engine.exit('c1', 130),
      ({ engine }) => engine.stop('c1', 1),
      ({ engine }) => engine.stop('c1', 137, 'KILL'),
      // `docker rm -f`
      async (host) => {
        host.engine.exit('c1', 137)
        await host.pass(3)
        assert.deepEqual(await host.kinds(), [])
        host.engine.remove('c1')
      },
    ]
    for (const end of ends) {
      const host = new Host()
      await host.start('c1')
      await end(host)
      await host.pass(9)
      assert.deepEqual(await host.kinds(), [], String(end))
      await host.restartRegistrator()
      await host.pass(9)
      assert.deepEqual(await host.kinds(), [], String(end))
    }
  })

  it('is none for one-offs and jobs, but for their neighbours in the private network', async () => {
    const host = new Host()
    const inside = (place: string, labels = {}) => container(place, place, '80', { isPrivate: true, labels })
    const all = [
      container('shop/shell', 'x', '80', { labels: { 'com.docker.compose.oneoff': 'True' } }),
      inside('client'),
      inside('shop/migrate'),
      inside('shop/web', {
        'com.docker.compose.depends_on': 'db:service_started:false,migrate:service_completed_successfully:false',
      }),
    ]
    for (const each of all) await host.start(each.id, each)
    for (const { id } of all) {
      host.engine.exit(id, 1)
      host.engine.change(id, ({ networks }) => Object.assign(networks[0]!, { address: '' }))
    }
    await host.pass(9)
    assert.deepEqual(await host.kinds(), ['crashed shop-web'])
  })
})

describe('a container that its restart policy starts again', () => {
  async function crashAndRestart(host: Host, runTime: number): Promise<string[]> {
    host.engine.exit('c1', 1, { restarting: true })
    await host.pass(0)
    await host.start('c1')
    await host.pass(runTime)
    return host.kinds()
  }

  it('is no problem while it waits some seconds for its database', async () => {
    const host = new Host()
    await host.start('c1')
    for (let crash = 0; crash < 6; crash++) assert.deepEqual(await crashAndRestart(host, 3), [])
    await host.pass(61)
    assert.deepEqual(await crashAndRestart(host, 3), [])
  })

  it('is one problem for as long as it keeps crashing, until it has run for a minute or is stopped', async () => {
    const looping = ['crashing c1']
    for (const cure of [(host: Host) => host.pass(50), (host: Host) => host.engine.stop('c1', 1)]) {
      const host = new Host()
      await host.start('c1')
      const seen = []
      for (let crash = 0; crash < 4; crash++) seen.push(await crashAndRestart(host, 16))
      assert.deepEqual(seen, [[], [], looping, looping])
      matchSnapshot((await host.problems())[0]?.Title)
      await host.restartRegistrator()
      assert.deepEqual(await crashAndRestart(host, 16), looping)
      await cure(host)
      await host.pass(2)
      assert.deepEqual(await host.kinds(), [])
    }
  })
})

describe('a registration that the agent refuses', () => {
  it('is a problem with the reason until the container is mended or gone', async () => {
    for (const cure of [(host: Host) => host.start('c1'), (host: Host) => host.engine.remove('c1')]) {
      const host = new Host({ remoteScripts: false })
      await host.start('c1', { env: ['SERVICE_NAME=c1', 'SERVICE_CHECK_SCRIPT=true'] })
      await host.pass(9)
      assert.deepEqual(await host.kinds(), ['unregistered c1'])
      assertMentions((await host.problems())[0]?.Detail, 'c1', 'Scripts are disabled')
      matchSnapshot(wordsOf(await host.problems()))
      await cure(host)
      await host.pass(2)
      assert.deepEqual(await host.kinds(), [])
    }
  })

  it('is a problem of the token until the registrator has the right one, and none in the first seconds', async () => {
    for (const token of ['unknown', 'reader']) {
      const host = new Host({ acl: { enabled: true, defaultPolicy: 'deny' } })
      const reads = 'node_prefix "" { policy = "read" } agent_prefix "" { policy = "read" }'
      addToken(host.node, 'reader', `${reads} service_prefix "" { policy = "read" }`)
      addToken(host.node, 'writer', `${reads} service_prefix "" { policy = "write" }`)
      host.token = token
      await host.start('c1')
      await host.pass(10)
      assert.deepEqual(await host.kinds('reader'), [])
      await host.pass(10)
      assert.deepEqual(await host.kinds('reader'), ['registrator-token golden'])
      matchSnapshot(wordsOf(await host.problems('reader')))
      host.token = 'writer'
      await host.pass(20)
      assert.deepEqual(await host.kinds(), [])
    }
  })
})

describe('the default check', () => {
  const checks = async ({ node }: Host) => Object.keys((await node.request('GET', '/v1/agent/checks')).json()).sort()
  const enable = async (host: Host, isOn: boolean) => {
    await host.node.request('PUT', `/v1/rollcall/default-checks?enable=${isOn}`)
    await host.pass(4)
  }

  it("follows the cluster's setting, leaves maintenance alone, and is shown by `explain`", async () => {
    const host = new Host()
    await enable(host, false)
    await host.start('c1')
    await host.node.request('PUT', '/v1/agent/service/maintenance/host1:c1:6379?enable=true')
    const maintenance = '_service_maintenance:host1:c1:6379'
    assert.deepEqual(await checks(host), [maintenance])
    const logged = host.bench.lines.length
    await enable(host, true)
    await host.pass(9)
    assert.deepEqual(await checks(host), [maintenance, 'service:host1:c1:6379:port'])
    assert.equal(host.bench.lines.length, logged + 1)
    matchSnapshot(host.bench.lines.at(-1))
    const lines = explanation('c1', host.bench.registrator.lastResult!, usualRules) ?? []
    const at = lines.findIndex((line) => mentions(line, '10.0.0.5:10000', '30s', 'SERVICE_CHECK_TCP=false'))
    matchSnapshot(lines[at])
    assertMentions(lines[at + 1], 'passing')
    await enable(host, false)
    assert.deepEqual(await checks(host), [maintenance])
  })

  it('is registered anew after a start of the container that the registrator has missed', async () => {
    const host = new Host()
    await enable(host, true)
    await host.start('c1')
    await host.restartRegistrator(() => host.engine.run('c1', 10_000, { env: ['SERVICE_NAME=c1'], startedAt: 'later' }))
    assert.match((await host.node.request('GET', '/v1/agent/checks')).text, /\blater\b/)
  })
})
