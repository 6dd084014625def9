/** Counts are right after operations whose number is known: a real agent, read as Prometheus reads it. */
import assert from 'node:assert/strict'
import { Resolver } from 'node:dns/promises'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { newestFormat } from '../../src/format-versions.ts'
import { Page } from '../prometheus.ts'
import { Cluster, until } from './cluster.ts'

describe('metrics of an agent', () => {
  const cluster = new Cluster(1)
  const host = cluster.host(1)
  const page = async () => new Page(await (await host.http('GET', '/v1/agent/metrics?format=prometheus')).text())

  before(async () => {
    const file = join(cluster.folder, 'telemetry.json')
    const telemetry = { prometheus_retention_time: '1m', disable_hostname: true }
    writeFileSync(file, JSON.stringify({ telemetry, disable_coordinates: true }))
    host.start('-server', '-bootstrap', `-config-file=${file}`)
    await until('a leader', async () => (await host.leader().catch(() => '')) !== '')
  })
  after(() => cluster.end())

  it('count keys, requests, reads, sessions, services and questions', async () => {
    await host.process?.shows(/Synced node info/)
    // The writes of a new leader count, too, so they must be over.
    await until('the newest level', async () => {
      return (await host.json<{ Level: number }>('/v1/rollcall/levels')).Level === newestFormat
    })
    await until('the server in the catalog', async () => {
      return (await host.json<unknown[]>('/v1/health/service/consul?passing&consistent')).length === 1
    })
    const resolver = new Resolver()
    resolver.setServers([`${host.address}:8600`])
    const before = await page()
    for (const key of ['a', 'b', 'c']) await host.put(key, 'x')
    for (const key of ['a', 'b']) await host.get(key)
    await host.http('DELETE', '/v1/kv/c')
    await host.http('PUT', '/v1/txn', JSON.stringify([{ KV: { Verb: 'set', Key: 't', Value: '' } }]))
    await host.http('PUT', '/v1/session/create', JSON.stringify({ TTL: '60s' }))
    await host.http(
      'PUT',
      '/v1/catalog/register',
      JSON.stringify({ Node: 'n', Address: '1.1.1.1', Service: { Service: 'web' } }),
    )
    assert.deepEqual(await resolver.resolve4('web.service.consul'), ['1.1.1.1'])
    await assert.rejects(resolver.resolve4('none.service.consul'))
    const after = await page()
    const more = (name: string, labels?: Record<string, string>) =>
      after.value(name, labels) - before.value(name, labels)
    assert.deepEqual(
      {
        puts: more('consul_http_PUT_v1_kv___count'),
        gets: more('consul_http_GET_v1_kv___count'),
        deletions: more('consul_http_DELETE_v1_kv___count'),
        putsByLabel: more('consul_api_http_count', { method: 'PUT', path: 'v1.kv._' }),
        keys: more('consul_kvs_apply_count'),
        transactions: more('consul_txn_apply_count'),
        sessions: more('consul_session_apply_count'),
        registrations: more('consul_catalog_register_count'),
        entries: more('consul_raft_apply'),
        commits: more('consul_raft_commitTime_count'),
        reads: more('consul_rpc_query'),
        questions: more('consul_dns_domain_query_count', { node: 'host1' }),
        found: more('consul_dns_answers', { rcode: 'NOERROR' }),
        unknown: more('consul_dns_answers', { rcode: 'NXDOMAIN' }),
      },
      {
        puts: 3,
        gets: 2,
        deletions: 1,
        putsByLabel: 3,
        keys: 4,
        transactions: 1,
        sessions: 1,
        registrations: 1,
        entries: 7,
        commits: 7,
        reads: 2,
        questions: 2,
        found: 1,
        unknown: 1,
      },
    )
    assert.equal(after.value('consul_state_kv_entries'), 3)
    assert.equal(after.value('consul_state_nodes'), 2)
    assert.equal(after.value('consul_raft_state_leader'), 1)
    await until('a healthy cluster', async () => (await page()).value('consul_autopilot_healthy') === 1)
    await until('a session with a TTL', async () => (await page()).value('consul_session_ttl_active') === 1)
  })

  it('count who waits, for as long as it waits', async () => {
    const leaving = new AbortController()
    const index = (await host.http('GET', '/v1/kv/a')).headers.get('X-Consul-Index')
    const waiting = fetch(`http://${host.address}:8500/v1/kv/a?index=${index}`, { signal: leaving.signal })
    await until('a parked query', async () => (await page()).value('consul_rpc_queries_blocking') === 1)
    leaving.abort()
    await assert.rejects(waiting)
    await until('nobody parked', async () => (await page()).value('consul_rpc_queries_blocking') === 0)
  })

  it('have what monitoring made for Consul cannot do without: the process, gossip, and how the agent is', async () => {
    const found = await page()
    for (const name of ['process_cpu_seconds_total', 'process_resident_memory_bytes', 'consul_runtime_alloc_bytes']) {
      assert.ok(found.value(name) > 0, name)
    }
    if (process.platform === 'linux') {
      assert.ok(found.value('process_virtual_memory_bytes') > found.value('process_resident_memory_bytes'))
      assert.ok(found.value('process_max_fds') > found.value('process_open_fds'))
    }
    assert.equal(found.value('consul_memberlist_health_score'), 0)
    assert.equal(found.value('consul_serf_member_join'), 2)
    assert.equal(found.find('consul_memberlist_udp_sent'), '0')
  })

  it('have every name that the alerts look for', async () => {
    const rules = readFileSync(new URL('../../../compose/alerts.yml', import.meta.url), 'utf8')
    const names = new Set(rules.match(/\bconsul_\w+/g))
    assert.ok(names.size > 8)
    const found = await page()
    assert.deepEqual(
      [...names].filter((name) => found.find(name) === undefined),
      [],
    )
  })

  it('are written out at SIGUSR1, in the form of Consul', async () => {
    host.process?.child.kill('SIGUSR1')
    await host.process?.shows(
      /^\[\d{4}-\d\d-\d\d \d\d:\d\d:\d0 \+0000 UTC\]\[G\] 'consul\.raft\.last_index': \d+\.000$/m,
    )
    await host.process?.shows(/\[S\] 'consul\.runtime\.event_loop_delay': Count: \d+ (Min: .* )?Sum: \d+\.\d{3}$/m)
  })
})
