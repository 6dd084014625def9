/** Metrics and facts about the machine, in the formats that Consul's clients read, on the test's clock. */
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { Telemetry } from '../../src/agent/metrics/telemetry.ts'
import type { TelemetryConfig } from '../../src/config/agent-config.ts'
import { statsdLines, statsdPackets } from '../../src/daemon/statsd.ts'
import { isMetricAllowed, startTelemetry, telemetryDump } from '../../src/daemon/telemetry-sinks.ts'
import { RequestTimes } from '../../src/http/request-times.ts'
import { NameResolver } from '../../src/io/node-name-resolver.ts'
import { type Metric, Summary } from '../../src/lib/counters.ts'
import { Page } from '../prometheus.ts'
import { requestFor, SingleNode, settle } from './single-node.ts'

const start = Date.UTC(2026, 10, 22, 10, 5, 30)

/** A collector of metrics and a node that serves them, from the beginning of an interval on. */
function counting({ hostname }: { hostname?: string } = {}) {
  const time = { now: 0 }
  const clock = { now: () => time.now, wall: () => start + time.now }
  const telemetry = new Telemetry({ clock, prefix: 'consul', hostname })
  const counted = { leader: 0, applied: 7 }
  const summary = new Summary()
  telemetry.add((): Metric[] => [
    { type: 'gauge', name: 'raft.applied_index', value: counted.applied },
    { type: 'counter', name: 'raft.state.leader', total: counted.leader },
    { type: 'sample', name: 'raft.commitTime', summary },
    { type: 'sample', name: 'api.http', labels: { path: 'v1.kv._', method: 'GET' }, summary },
    { type: 'counter', name: 'process_cpu_seconds_total', ofProcess: true, total: 3 },
  ])
  const advance = (by: number) => {
    time.now += by
    telemetry.tick(time.now)
  }
  return { telemetry, counted, summary, advance, single: new SingleNode({ telemetry }) }
}

describe('metrics over HTTP', () => {
  it('come as a stream, a line for each finished interval', async () => {
    const { single, counted, advance } = counting()
    const response = await single.fetch('/v1/agent/metrics/stream', { headers: { 'Accept-Encoding': 'gzip' } })
    const reader = response.body!.getReader()
    for (const applied of [8, 9]) {
      const read = reader.read()
      await settle()
      counted.applied = applied
      advance(10_000)
      const line = Buffer.from((await read).value!).toString()
      assert.equal(line, `${(await single.request('GET', '/v1/agent/metrics')).text}\n`)
      assert.equal(JSON.parse(line).Gauges[0].Value, applied)
    }
    const last = reader.read()
    await reader.cancel()
    advance(10_000)
    assert.equal((await last).done, true)
  })

  it('show the last ten seconds in the shape that Consul was recorded to use', async () => {
    const { single, counted, summary, advance } = counting()
    counted.leader = 2
    summary.add(1)
    summary.add(3)
    advance(10_000)
    counted.leader = 3
    counted.applied = 9
    const { text } = await single.request('GET', '/v1/agent/metrics')
    const times = { Count: 2, Rate: 0.4, Sum: 4, Min: 1, Max: 3, Mean: 2, Stddev: Math.SQRT2 }
    assert.equal(
      text,
      JSON.stringify({
        Timestamp: '2026-11-22 10:05:30 +0000 UTC',
        Gauges: [{ Name: 'consul.raft.applied_index', Value: 7, Labels: {} }],
        Points: [],
        Counters: [
          {
            ...{ Name: 'consul.raft.state.leader', Count: 2, Rate: 0.2, Sum: 2, Min: 1, Max: 1, Mean: 1, Stddev: 0 },
            Labels: {},
          },
        ],
        Samples: [
          { Name: 'consul.api.http', ...times, Labels: { method: 'GET', path: 'v1.kv._' } },
          { Name: 'consul.raft.commitTime', ...times, Labels: {} },
        ],
      }),
    )
  })

  it('before the first interval is over show what there is of it, and idle ones without what did not happen', async () => {
    const { single, counted, summary, advance } = counting()
    counted.leader = 1
    summary.add(5)
    const names = async () => {
      const { Counters, Samples } = (await single.request('GET', '/v1/agent/metrics')).json()
      return [...Counters, ...Samples].map(({ Name }) => Name)
    }
    assert.deepEqual(await names(), ['consul.raft.state.leader', 'consul.api.http', 'consul.raft.commitTime'])
    assert.equal((await names()).length, 3)
    advance(10_000)
    advance(10_000)
    assert.deepEqual(await names(), [])
  })

  it('of an unknown format are JSON', async () => {
    const { headers } = await counting().single.request('GET', '/v1/agent/metrics?format=bogus')
    assert.equal(headers.get('Content-Type'), 'application/json')
  })

  it('for Prometheus go on from the start of the agent, with quantiles of what was lately', async () => {
    const { single, counted, summary, advance } = counting()
    const page = async () => new Page((await single.request('GET', '/v1/agent/metrics?format=prometheus')).text)
    for (const value of [1, 2, 100]) summary.add(value)
    counted.leader = 1
    advance(10_000)
    counted.leader = 4
    let now = await page()
    assert.equal(now.value('consul_raft_state_leader'), 4)
    assert.equal(now.value('consul_raft_applied_index'), 7)
    assert.equal(now.value('process_cpu_seconds_total'), 3)
    assert.deepEqual([now.value('consul_raft_commitTime_sum'), now.value('consul_raft_commitTime_count')], [103, 3])
    assert.equal(now.value('consul_api_http_count', { method: 'GET', path: 'v1.kv._' }), 3)
    assert.ok(Math.abs(now.value('consul_raft_commitTime', { quantile: '0.5' }) - 2) <= 0.125)
    advance(20_000)
    now = await page()
    assert.equal(now.find('consul_raft_commitTime', { quantile: '0.99' }), 'NaN')
    assert.equal(now.value('consul_raft_commitTime_count'), 3)
  })

  it('have the host name in those of gauges, and labels survive whatever is in them', async () => {
    const { single, telemetry } = counting({ hostname: 'moe-1.lan' })
    telemetry.add(() => [{ type: 'counter', name: 'odd', labels: { name: 'a"b\\c\nd' }, total: 2 }])
    const { text } = await single.request('GET', '/v1/agent/metrics?format=prometheus')
    const page = new Page(text)
    assert.equal(page.value('consul_moe_1_lan_raft_applied_index'), 7)
    assert.equal(page.value('consul_odd', { name: 'a"b\\c\nd' }), 2)
  })

  it('whose names become one for Prometheus are there once, in one place', async () => {
    const { single, telemetry } = counting()
    telemetry.add(() =>
      ['a b', 'a.a', 'a.b', 'a-b'].map((name, total) => ({ type: 'counter', name: `serf.events.${name}`, total })),
    )
    const { text } = await single.request('GET', '/v1/agent/metrics?format=prometheus')
    const lines = text.split('\n').filter((line) => line.includes('consul_serf_events_a_b'))
    assert.deepEqual(lines, [
      '# HELP consul_serf_events_a_b consul_serf_events_a_b',
      '# TYPE consul_serf_events_a_b counter',
      'consul_serf_events_a_b 0',
    ])
  })

  it('count requests by verb and endpoint, whichever way they came in, errors and unknown verbs too', async () => {
    const clock = { now: () => 0, wall: () => start }
    const telemetry = new Telemetry({ clock, prefix: 'consul', hostname: undefined })
    const requestTimes = new RequestTimes(clock)
    telemetry.add(() => requestTimes.metrics())
    const single = new SingleNode({ telemetry, requestTimes })
    await single.request('PUT', '/v1/kv/a', 'x')
    await single.request('GET', '/v1/kv/a')
    await single.request('GET', '/v1/kv/b?index=bogus')
    await single.dispatcher.dispatchHot(requestFor('GET', '/v1/kv/a'))
    await single.request('POST', '/v1/kv/a')
    await single.request('GET', '/v1/nowhere')
    const page = new Page((await single.request('GET', '/v1/agent/metrics?format=prometheus')).text)
    const count = (method: string) => page.value('consul_api_http_count', { method, path: 'v1.kv._' })
    assert.deepEqual([count('GET'), count('PUT'), count('POST')], [3, 1, 1])
    assert.equal(page.value('consul_http_GET_v1_kv___count'), 3)
  })
})

describe('metrics elsewhere', () => {
  it('at SIGUSR1 are a line each, as Consul writes them', () => {
    const { telemetry, counted, summary, advance } = counting()
    counted.leader = 2
    for (const value of [1, 2, 3]) summary.add(value)
    advance(10_000)
    assert.deepEqual(telemetryDump(telemetry.latest), [
      "[2026-11-22 10:05:30 +0000 UTC][G] 'consul.raft.applied_index': 7.000",
      "[2026-11-22 10:05:30 +0000 UTC][C] 'consul.raft.state.leader': Count: 2 Sum: 2.000",
      "[2026-11-22 10:05:30 +0000 UTC][S] 'consul.api.http.v1.kv._.GET': Count: 3 Min: 1.000 Mean: 2.000 Max: 3.000 Stddev: 1.000 Sum: 6.000",
      "[2026-11-22 10:05:30 +0000 UTC][S] 'consul.raft.commitTime': Count: 3 Min: 1.000 Mean: 2.000 Max: 3.000 Stddev: 1.000 Sum: 6.000",
    ])
  })

  it('for statsd are what came in the interval, many of one size as a share; a packet takes what fits', () => {
    const { telemetry, counted, summary, advance } = counting()
    counted.leader = 2
    summary.add(5, 4)
    advance(10_000)
    assert.deepEqual(statsdLines(telemetry.latest), [
      'consul.raft.applied_index:7|g',
      'consul.raft.state.leader:2|c',
      'consul.api.http.v1.kv._.GET:5|ms|@0.25',
      'consul.raft.commitTime:5|ms|@0.25',
    ])
    const lines = Array.from({ length: 100 }, (_, at) => `consul.some.name.${at}:${at}|c`)
    const sent = statsdPackets(lines)
    assert.ok(sent.length > 1 && sent.every(({ length }) => length <= 1400))
    assert.equal(sent.join(''), `${lines.join('\n')}\n`)
  })

  it('are sent to statsd and statsite when an interval is over', async () => {
    const udp = createSocket('udp4').bind(0, '127.0.0.1')
    await once(udp, 'listening')
    const tcp = createServer().listen(0, '127.0.0.1')
    await once(tcp, 'listening')
    const place = ({ port }: { port: number }) => ({ host: '127.0.0.1', port })
    let now = 0
    const { telemetry, close } = startTelemetry(
      {
        ...nothing,
        statsd: place(udp.address()),
        statsite: place(tcp.address() as { port: number }),
        prefixFilter: ['-consul.moe.b'],
      },
      {
        clock: { now: () => now, wall: () => start + now },
        log: () => {},
        hostname: 'moe',
        lookup: new NameResolver().lookup,
      },
    )
    telemetry.add(() => ['a', 'b'].map((name) => ({ type: 'gauge', name, value: 1 })))
    const packet = once(udp, 'message')
    const connection = once(tcp, 'connection')
    now = 10_000
    telemetry.tick(now)
    assert.equal(String((await packet)[0]), 'consul.moe.a:1|g\n')
    assert.equal(await text((await connection)[0]), 'consul.moe.a:1|g\n')
    close()
    udp.close()
    tcp.close()
  })

  it('are filtered by the longest beginning', () => {
    const rules = {
      filterDefault: true,
      prefixFilter: ['-consul.raft', '+consul.raft.state', '-consul.raft.state.leader'],
    }
    const names = ['consul.kvs.apply', 'consul.raft.apply', 'consul.raft.state.candidate', 'consul.raft.state.leader']
    assert.deepEqual(
      names.filter((name) => isMetricAllowed(name, rules)),
      [names[0], names[2]],
    )
    assert.deepEqual(
      names.filter((name) => isMetricAllowed(name, { ...rules, filterDefault: false })),
      [names[2]],
    )
  })
})

const nothing: TelemetryConfig = {
  prometheusRetention: 0,
  prefix: 'consul',
  disableHostname: false,
  statsd: undefined,
  statsite: undefined,
  filterDefault: true,
  prefixFilter: [],
}
