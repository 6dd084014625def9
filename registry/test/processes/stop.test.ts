import assert from 'node:assert/strict'
import { createServer } from 'node:net'
import { Cluster, type Ended, type Host, Process, until } from './cluster.ts'

/** Two seconds are allowed; a machine that is busy with other tests gets some more. */
const patience = 6_000

async function stops(host: Host, signal: NodeJS.Signals = 'SIGTERM'): Promise<Ended> {
  const late = new Promise<never>((_, reject) => {
    setTimeout(() => reject(new Error(`${host.name} has not ended:\n${host.process?.output}`)), patience).unref()
  })
  return Promise.race([host.process?.signal(signal) as Promise<Ended>, late])
}
const stopped: Ended = { code: 0, signal: null }

describe('an agent stops promptly, whatever it is doing', () => {
  let cluster: Cluster
  beforeEach(() => {
    cluster = new Cluster(4)
  })
  afterEach(() => cluster.end())

  it('waiting for other servers, with a read and a write held', async () => {
    const [host] = cluster.hosts as [Host]
    await host.start('-server', '-bootstrap-expect=3').shows(/Log data will now stream/)
    const held = [host.put('color', 'red'), host.get('color')].map((each) => each.catch(() => 'failed'))
    await until('both held', async () => (await host.leader()) === '')
    assert.deepEqual(await stops(host), stopped)
    assert.deepEqual(await Promise.all(held), ['failed', 'failed'])
  })

  it('joining somebody who does not answer', async () => {
    const [host, silent] = cluster.hosts as [Host, Host]
    const hole = createServer(() => {})
    await new Promise<void>((resolve) => hole.listen(8301, silent.address, resolve))
    await host.start('-server', `-join=${silent.address}`).shows(/Joining cluster/)
    await until('its faces', () => host.leader().then(() => true))
    assert.deepEqual(await stops(host), stopped)
    hole.close()
  })

  it('its leader lost, while it is held by anti-entropy, reads, writes and long polls', async () => {
    const [first, , , client] = cluster.hosts as [Host, Host, Host, Host]
    await cluster.begin(cluster.hosts.slice(0, 3))
    const leader = await cluster.settled()
    client.start(`-join=${first.address}`)
    await until('the client knows a leader', async () => (await client.leader()) !== '')
    const [survivor, other] = cluster.hosts.slice(0, 3).filter((host) => host !== leader) as [Host, Host]
    await Promise.all([leader.process?.signal('SIGKILL'), other.process?.signal('SIGKILL')])
    const held: Promise<unknown>[] = []
    for (const host of [survivor, client]) {
      await host.http('PUT', '/v1/agent/service/register', '{"Name":"web","Port":80}')
      held.push(host.put('color', 'red'), host.get('color'), host.json('/v1/kv/color?index=1000&wait=60s&stale'))
    }
    const ended = held.map((each) => each.catch(() => undefined))
    await until('no leader', async () => (await survivor.leader()) === '')
    assert.deepEqual(await Promise.all([stops(survivor), stops(client)]), [stopped, stopped])
    await Promise.all(ended)
  })
})

describe('an agent that stops', () => {
  let cluster: Cluster
  beforeEach(() => {
    cluster = new Cluster(3)
  })
  afterEach(() => cluster.end())

  it('answers blocking queries with what there is', async () => {
    const [host] = cluster.hosts as [Host]
    host.start('-server', '-bootstrap')
    await until('a leader', async () => (await host.leader()) !== '')
    await host.put('color', 'red')
    const index = (await host.http('GET', '/v1/kv/color')).headers.get('X-Consul-Index')
    const waiting = host.http('GET', `/v1/kv/color?raw&index=${index}&wait=60s`)
    const events = (await host.http('GET', '/v1/event/list')).headers.get('X-Consul-Index')
    const forEvent = host.json(`/v1/event/list?index=${events}&wait=60s`)
    await until('the key is waited for', async () => {
      const { Gauges } = await host.json<{ Gauges: { Name: string; Value: number }[] }>('/v1/agent/metrics')
      return Gauges.some(({ Name, Value }) => Name.endsWith('rpc.queries_blocking') && Value > 0)
    })
    assert.deepEqual(await stops(host), stopped)
    const color = await waiting
    assert.deepEqual(await forEvent, [])
    assert.equal(await color.text(), 'red')
    assert.equal(color.headers.get('X-Consul-Index'), index)
  })

  it('leads two servers: the other one has taken over when it ends', async () => {
    const [one, other] = cluster.hosts as [Host, Host]
    await cluster.begin([one, other])
    const leader = await cluster.settled()
    await leader.put('color', 'red')
    assert.deepEqual(await stops(leader), stopped)
    const successor = leader === one ? other : one
    await successor.process?.shows(/Election won/)
    assert.equal(await successor.get('color', '&stale'), 'red')
  })

  it('leads, and its followers are gone: it does not wait for them', async () => {
    await cluster.begin()
    const leader = await cluster.settled()
    const followers = cluster.hosts.filter((host) => host !== leader)
    await Promise.all(followers.map(({ process }) => process?.signal('SIGKILL')))
    assert.deepEqual(await stops(leader), stopped)
  })

  it('ends at once at a second signal', async () => {
    await cluster.begin()
    const leader = await cluster.settled()
    // They answer nothing, and seem to be there for a while.
    const followers = cluster.hosts.filter((host) => host !== leader)
    for (const { process } of followers) process?.child.kill('SIGSTOP')
    leader.process?.child.kill('SIGTERM')
    await leader.process?.shows(/Caught signal: terminated/)
    assert.deepEqual(await stops(leader), { code: 1, signal: null })
  })
})

describe('a reader that goes away', () => {
  const cluster = new Cluster(1)
  after(() => cluster.end())

  it('of its log does not end an agent; of its output ends a command without a word', async () => {
    const [host] = cluster.hosts as [Host]
    const agent = host.start('-server', '-bootstrap')
    await agent.shows(/Starting Consul agent/)
    agent.child.stdout?.destroy()
    agent.child.stderr?.destroy()
    await until('a leader', async () => (await host.leader()) !== '')
    for (let at = 0; at < 20; at++) await host.put(`wide/${at}`, 'x'.repeat(100_000))
    const words = ['kv', 'get', `-http-addr=${host.address}:8500`, '-recurse', 'wide/']
    const command = new Process(words)
    const errors: Buffer[] = []
    command.child.stderr?.on('data', (bytes: Buffer) => errors.push(bytes))
    command.child.stdout?.once('data', () => command.child.stdout?.destroy())
    await command.ended
    assert.equal(Buffer.concat(errors).toString(), '')
    assert.deepEqual(await stops(host), stopped)
  })
})
