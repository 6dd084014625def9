/** The metrics of an agent as Prometheus gets them, and the example that watches a cluster with it. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { prometheusNames } from '../../registry/src/agent/metrics/prometheus-names.ts'
import { Cluster, Process } from '../../registry/test/processes/cluster.ts'
import { Page } from '../../registry/test/prometheus.ts'
import { root } from '../architecture/source.ts'
import { until } from '../until.ts'

const folder = join(root, 'compose/examples/prometheus')
const example = (name: string) => readFileSync(join(root, 'compose/examples', name), 'utf8')
const hasPromtool = spawnSync('promtool', ['--version']).status === 0

function passes(ruleTests: string): void {
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', ruleTests], { encoding: 'utf8' })
  assert.equal(status, 0, stdout + stderr)
}

/** Debian's build of Prometheus has no `consul_sd_configs`, and neither has its `promtool`. */
const withoutConsul = (text: string) => text.slice(0, text.indexOf('  - job_name: containers'))

/** Memory and garbage collection of the process, verbs and paths in names instead of labels, and sums of others. */
const elsewhere =
  /^(runtime_(alloc_bytes|sys_bytes|total_gc_\w+)|http_[A-Z]+_\w+|serf_events_\w+|memberlist_msg_(alive|dead))$/

describe('Prometheus', () => {
  const cluster = new Cluster(1)
  const host = cluster.host(1)
  const page = async (path = '/metrics') => (await host.http('GET', path)).text()

  before(async () => {
    await cluster.begin()
    await host.put('a', 'x')
    await host.json('/v1/catalog/nodes')
  })
  after(() => cluster.end())

  it('finds nothing to complain of in our own metrics', async function () {
    if (!hasPromtool) return this.skip()
    const { status, stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], {
      input: await page(),
      encoding: 'utf8',
    })
    assert.deepEqual({ status, stdout, stderr }, { status: 0, stdout: '', stderr: '' })
  })

  it('gets everything that is there under the names of Consul', async () => {
    const text = await page('/v1/agent/metrics?format=prometheus')
    const counted = [...text.matchAll(/^# TYPE consul_(\w+)/gm)].map(([, name = '']) => name)
    assert.ok(counted.length > 60)
    const own = new Page(await page())
    const known = new Map(Object.entries(prometheusNames).map(([name, own]) => [name.replace(/\W/g, '_'), own]))
    const missing = counted.filter((name) => {
      const { name: ownName, labels } = known.get(name) ?? {}
      if (ownName === undefined) return !elsewhere.test(name)
      return ['', '_count'].every((end) => own.find(`rollcall_${ownName}${end}`, labels) === undefined)
    })
    assert.deepEqual(missing, [])
    assert.equal(own.value('rollcall_keys'), 1)
  })

  it('has every metric that the alerts and the dashboard ask for', async () => {
    const found = new Page(await page())
    const asked = new Set(
      `${example('prometheus/alerts.yml')}${example('grafana/rollcall.json')}`.match(/\b(rollcall|process)_\w+/g),
    )
    assert.ok(asked.size > 20)
    // Metrics of events that have not happened yet in a cluster of one server without certificates and backups.
    const later = ['certificate_remaining_seconds', 'backup_failing', 'dns_answers_total', 'member_failed'].map(
      (name) => `rollcall_${name}`,
    )
    assert.deepEqual(
      [...asked].filter((name) => found.find(name) === undefined && !later.includes(name)),
      [],
    )
  })

  it('raises the alerts of the example when they are due', function () {
    if (!hasPromtool) return this.skip()
    passes(join(folder, 'alerts.test.yml'))
  })

  it('evaluates the alerts as often as their tests assume', () => {
    const interval = (name: string) => /^ *evaluation_interval: (.+)$/m.exec(example(`prometheus/${name}`))?.[1] ?? '1m'
    assert.equal(interval('prometheus.yml'), interval('alerts.test.yml'))
  })

  it("raises the alert about a spare server under Consul's names, too, when one of three is dead", function () {
    if (!hasPromtool) return this.skip()
    const series = { consul_autopilot_failure_tolerance: 0, consul_members_servers: 2, consul_raft_voters: 3 }
    const alerts = readFileSync(join(root, 'compose/alerts.yml'), 'utf8')
    const summary = /alert: NoSpareServer\n.*?summary: (.*?)\n/s.exec(alerts)?.[1]
    const test = {
      input_series: Object.entries(series).map(([series, value]) => ({ series, values: `${value}x11` })),
      alert_rule_test: [
        { eval_time: '11m', alertname: 'NoSpareServer', exp_alerts: [{ exp_annotations: { summary } }] },
      ],
    }
    const file = join(cluster.folder, 'consul-names.test.yml')
    writeFileSync(
      file,
      JSON.stringify({ rule_files: [join(root, 'compose/alerts.yml')], tests: [{ interval: '1m', ...test }] }),
    )
    passes(file)
  })

  it('watches the agents with the configuration of the example', async function () {
    if (!hasPromtool) return this.skip()
    const text = withoutConsul(example('prometheus/prometheus.yml'))
      .replace('alerts.yml', join(folder, 'alerts.yml'))
      .replace('scrape_interval: 15s', 'scrape_interval: 1s')
      // The names of the example are found through the host's resolver.
      .replace(/dns_sd_configs:[\s\S]*?port: 8500/, `static_configs:\n      - targets: ['${host.address}:8500']`)
    const file = join(cluster.folder, 'prometheus.yml')
    writeFileSync(file, text)
    const address = `${host.address}:9090`
    const words = [
      `--config.file=${file}`,
      `--storage.tsdb.path=${cluster.folder}/tsdb`,
      `--web.listen-address=${address}`,
    ]
    const server = new Process(words, 'prometheus')
    try {
      await until('the agent among the targets', async () => {
        const response = await fetch(`http://${address}/api/v1/query?query=rollcall_is_leader`).catch(() => undefined)
        const found = (await response?.json()) as { data?: { result: { value: [number, string] }[] } } | undefined
        return found?.data?.result[0]?.value[1] === '1'
      })
    } finally {
      await server.signal('SIGTERM')
    }
  })

  it('finds the containers with its label: by the requests of its source, and the rules of the example', async () => {
    const server = createServer((request, response) => response.end(request.url))
    await new Promise<void>((resolve) => server.listen(0, host.address, resolve))
    const { port: Port } = server.address() as AddressInfo
    const register = (ID: string, Meta: Record<string, string>, port = Port) =>
      host.http(
        'PUT',
        '/v1/agent/service/register',
        JSON.stringify({ ID, Name: ID, Address: host.address, Port: port, Meta }),
      )
    await register('app', { prometheus_io_scrape: 'true', prometheus_io_path: '/stats' })
    await register('plain', { prometheus_io_scrape: 'true' })
    await register('other', {})
    const published_address = `${host.address}:${Port}`
    await register('site', { prometheus_io_scrape: 'true', prometheus_io_path: '/site', published_address }, 1)
    const addresses = await until('the three services', async () => {
      const found = await scrapedAddresses(`http://${host.address}:8500`, example('prometheus/prometheus.yml'))
      return found.length === 3 ? found : undefined
    })
    const answers = await Promise.all(addresses.map(async (address) => (await fetch(address)).text()))
    assert.deepEqual(answers.sort(), ['/metrics', '/site', '/stats'])
    server.close()
  })
})

describe('Prometheus, when hosts die', () => {
  const cluster = new Cluster(3)
  after(() => cluster.end())

  it('learns their names from a server that lives, until they are made to leave', async () => {
    const [first, server, agent] = [cluster.host(1), cluster.host(2), cluster.host(3)]
    const failed = async () => {
      const text = await (await first.http('GET', '/metrics')).text()
      return (text.match(/^rollcall_member_failed.*/gm) ?? []).sort()
    }
    await first.start('-server', '-bootstrap').shows(/Log data will now stream/)
    server.start('-server', `-join=${first.address}`)
    agent.start(`-join=${first.address}`)
    await until('two voters and three members', async () => {
      return (await first.json<string[]>('/v1/status/peers')).length === 2 && (await first.members()).length === 3
    })
    assert.deepEqual(await failed(), [])
    await Promise.all([server, agent].map(({ process }) => process?.signal('SIGKILL')))
    await until('two failed members', async () => (await first.members(4)).length === 2)
    const lines = [server, agent].map(
      ({ name, address }) => `rollcall_member_failed{host="${name}",address="${address}"} 1`,
    )
    assert.deepEqual(await failed(), lines)
    await first.http('PUT', `/v1/agent/force-leave/${agent.name}`)
    await until('the server alone', async () => (await failed()).join() === lines[0])
  })
})

interface Entry {
  Node: { Node: string; Address: string }
  Service: { Service: string; Address: string; Port: number; Meta: Record<string, string> }
}

/** As `discovery/consul` and `relabel` of Prometheus have it, for the actions that the example uses. */
async function scrapedAddresses(agent: string, configuration: string): Promise<string[]> {
  const get = async <Answer>(path: string) => (await (await fetch(`${agent}${path}`)).json()) as Answer
  assert.equal(typeof (await get<{ Config: { Datacenter: string } }>('/v1/agent/self')).Config.Datacenter, 'string')
  const services = Object.keys(await get<object>('/v1/catalog/services?stale=&wait=120000ms'))
  const entries = await Promise.all(
    services.map((name) => get<Entry[]>(`/v1/health/service/${name}?stale=&wait=120000ms`)),
  )
  const rules = [
    ...configuration.matchAll(
      /- source_labels: \[(\w+)\]\n(?: +regex: (.+)\n)?(?: +action: (\w+)\n)?(?: +target_label: (\w+))?/g,
    ),
  ]
  assert.equal(rules.length, 6)
  return entries.flat().flatMap(({ Node, Service }) => {
    const labels: Record<string, string> = {
      __address__: `${Service.Address || Node.Address}:${Service.Port}`,
      __metrics_path__: '/metrics',
      __scheme__: 'http',
      __meta_consul_service: Service.Service,
      __meta_consul_node: Node.Node,
    }
    for (const [name, value] of Object.entries(Service.Meta)) labels[`__meta_consul_service_metadata_${name}`] = value
    for (const [, source = '', regex = '(.*)', action = 'replace', target = ''] of rules) {
      const value = labels[source] ?? ''
      const isMatch = new RegExp(`^(?:${regex.replaceAll('"', '')})$`).test(value)
      if (action === 'keep' && !isMatch) return []
      if (action === 'replace' && isMatch) labels[target] = value
    }
    assert.deepEqual([labels.service, labels.host], [Service.Service, Node.Node])
    return `${labels.__scheme__}://${labels.__address__}${labels.__metrics_path__}`
  })
}
