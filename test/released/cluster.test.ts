/** Agents of the previous release and of today's in one cluster: whatever one writes or asks, the other reads and answers. */
import assert from 'node:assert/strict'
import { Resolver } from 'node:dns/promises'
import { Cluster, type Host, Process, program, until } from '../../registry/test/processes/cluster.ts'
import { previousAgent } from './program.ts'

const gossipKey = 'pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s='

async function ask(host: Host, method: string, path: string, body?: unknown): Promise<string> {
  const text = typeof body === 'string' || body === undefined ? body : JSON.stringify(body)
  return (await host.http(method, path, text)).text()
}

async function addressesOf(host: Host, name: string): Promise<string[]> {
  const resolver = new Resolver({ timeout: 10_000, tries: 2 })
  resolver.setServers([`${host.address}:8600`])
  return resolver.resolve4(name)
}

/** Everything that travels between agents, once from each of them. */
async function exerciseAll(near: Host[], far: Host, round: string): Promise<void> {
  for (const [nth, host] of near.entries()) {
    const name = `${round}-${host.name}`
    await keysAndSessions(host, near, name)
    await registration(host, near, name)
    await otherDatacenter(host, far, name)
    const archive = new Uint8Array(await (await host.http('GET', '/v1/snapshot')).arrayBuffer())
    const other = near[(nth + 1) % near.length]!
    const restored = await fetch(`http://${other.address}:8500/v1/snapshot`, { method: 'PUT', body: archive })
    assert.equal(restored.status, 200, await restored.text())
    await ask(host, 'PUT', `/v1/agent/service/deregister/${name}`)
    for (const each of near) {
      await until(`${name} gone at ${each.name}`, async () => {
        return (await each.json<unknown[]>(`/v1/health/service/${name}`)).length === 0
      })
    }
  }
}

async function keysAndSessions(host: Host, near: Host[], name: string): Promise<void> {
  await host.put(name, name)
  await ask(host, 'PUT', '/v1/txn', [{ KV: { Verb: 'set', Key: `txn-${name}`, Value: 'dGV4dA==' } }])
  const { ID } = JSON.parse(await ask(host, 'PUT', '/v1/session/create', { Name: name, TTL: '60s', LockDelay: '0s' }))
  assert.equal((await ask(host, 'PUT', `/v1/kv/lock-${name}?acquire=${ID}`, 'held')).trim(), 'true')
  await ask(host, 'PUT', `/v1/event/fire/${name}`, 'payload')
  for (const each of near) {
    assert.equal(await each.get(name), name)
    assert.equal(await each.get(`txn-${name}`), 'text')
    assert.equal(JSON.parse(await ask(each, 'PUT', `/v1/session/renew/${ID}`)).length, 1)
    assert.equal((await each.json<{ Session: string }[]>(`/v1/kv/lock-${name}`))[0]?.Session, ID)
    await until(`event ${name} at ${each.name}`, async () => {
      return (await each.json<unknown[]>(`/v1/event/list?name=${name}`)).length === 1
    })
  }
  await ask(host, 'PUT', `/v1/session/destroy/${ID}`)
  if (!host.words.includes('-server')) return
  const pools = await host.json<{ Keys: object; NumNodes: number }[]>('/v1/operator/keyring')
  assert.deepEqual(
    pools.map(({ Keys }) => Object.keys(Keys)),
    pools.map(() => [gossipKey]),
  )
}

async function registration(host: Host, near: Host[], name: string): Promise<void> {
  const check = { CheckID: `ttl-${name}`, TTL: '60s' }
  await ask(host, 'PUT', '/v1/agent/service/register', { Name: name, Port: 8080, Tags: ['a'], Check: check })
  await ask(host, 'PUT', `/v1/agent/check/pass/ttl-${name}`)
  const service = { Service: name, Failover: { Datacenters: ['dc2'] } }
  await ask(host, 'POST', '/v1/query', { Name: `query-${name}`, Service: service })
  for (const each of near) {
    await until(`${name} passing at ${each.name}`, async () => {
      return (await each.json<unknown[]>(`/v1/health/service/${name}?passing`)).length === 1
    })
    assert.deepEqual(await addressesOf(each, `${name}.service.consul`), [host.address])
    assert.equal((await each.json<{ Nodes: unknown[] }>(`/v1/query/query-${name}/execute`)).Nodes.length, 1)
  }
}

async function otherDatacenter(host: Host, far: Host, name: string): Promise<void> {
  assert.equal((await ask(host, 'PUT', `/v1/kv/far-${name}?dc=dc2`, name)).trim(), 'true')
  assert.equal(await far.get(`far-${name}`), name)
  assert.equal(await far.get(name, '&dc=dc1'), name)
  assert.deepEqual(await addressesOf(far, `${name}.service.dc1.consul`), [host.address])
  assert.deepEqual(await addressesOf(host, 'consul.service.dc2.consul'), [far.address])
  assert.equal((await far.json<{ Nodes: unknown[] }>(`/v1/query/query-${name}/execute?dc=dc1`)).Nodes.length, 1)
}

describe("a cluster of the previous release and today's build", () => {
  const cluster = new Cluster(6)
  after(() => cluster.end())
  const [one, two, three, observer, previousObserver, far] = cluster.hosts as [Host, Host, Host, Host, Host, Host]
  const near = [one, two, three, observer, previousObserver]
  const hasPreviousRelease = new Set([one, three, previousObserver, far])

  const start = (host: Host) => {
    const own = [`-node=${host.name}`, `-bind=${host.address}`, `-client=${host.address}`]
    const all = ['agent', ...own, `-data-dir=${host.dataDir}`, '-dns-port=8600', `-encrypt=${gossipKey}`, ...host.words]
    host.process = hasPreviousRelease.has(host)
      ? new Process([previousAgent(), ...all], process.execPath)
      : new Process(all, program)
  }

  const settled = async () => {
    await until('one leader', async () => {
      const leaders = await Promise.all(near.map((host) => host.leader().catch(() => '')))
      return leaders[0] !== '' && leaders.every((leader) => leader === leaders[0])
    })
    await until('three servers vote', async () => {
      const { Servers } = await one.json<{ Servers: { Voter: boolean }[] }>('/v1/operator/raft/configuration')
      return Servers.length === 3 && Servers.every(({ Voter }) => Voter)
    })
    for (const host of near) {
      await until(`all alive at ${host.name}`, async () => (await host.members()).length === near.length)
      await until(`dc2 reached from ${host.name}`, async () => {
        return (await host.get('settled', '&dc=dc2').catch(() => 'not yet')) === undefined
      })
    }
    await until('dc1 reached', async () => (await far.get('settled', '&dc=dc1').catch(() => 'not yet')) === undefined)
  }

  /** The catalog names for each server the version of Consul that the server names itself, whichever build leads. */
  const versionsAgree = async () => {
    type Row = { Node: string; NodeMeta: Record<string, string> | null; ServiceMeta: Record<string, string> }
    for (const host of [one, two, three]) {
      const { Version } = (await host.json<{ Config: { Version: string } }>('/v1/agent/self')).Config
      await until(`the version of ${host.name} in the catalog`, async () => {
        const row = (await one.json<Row[]>('/v1/catalog/service/consul')).find(({ Node }) => Node === host.name)
        return row?.ServiceMeta.version === Version && row.NodeMeta?.['consul-version'] === Version
      })
    }
  }

  it('does everything together, and again after every host took the other build on its data directory', async () => {
    one.words = ['-server', '-bootstrap-expect=3']
    two.words = [...one.words, `-retry-join=${one.address}`]
    three.words = two.words
    observer.words = [`-retry-join=${one.address}`]
    previousObserver.words = [`-retry-join=${two.address}`]
    far.words = ['-server', '-bootstrap', '-datacenter=dc2', `-retry-join-wan=${one.address}`]
    for (const host of cluster.hosts) start(host)
    await settled()
    await exerciseAll(near, far, 'first')
    await versionsAgree()

    for (const host of cluster.hosts) {
      await host.process?.signal('SIGTERM')
      if (!hasPreviousRelease.delete(host)) hasPreviousRelease.add(host)
      start(host)
      await settled()
    }
    for (const host of near) assert.equal(await host.get(`first-${host.name}`), `first-${host.name}`)
    await exerciseAll(near, far, 'second')
    await versionsAgree()
  })
})
