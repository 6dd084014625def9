/**
 * Test suites of Consul's clients and tools start an agent of their own: `consul` with a configuration they write, which they
 * then wait for and stop in their way. Each of these is what one suite writes and runs, with the addresses of this test.
 */
import assert from 'node:assert/strict'
import { mkdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { Cluster, type Ended, type Host, Process, program, run, until } from './cluster.ts'

interface Suite {
  who: string
  /** In a folder that the agent is started in; texts as they are, all else as JSON. */
  files: Record<string, unknown>
  words: string
  stops: NodeJS.Signals
}

const ports = { dns: 8600, http: 8500, serf_lan: 8301, serf_wan: 8302, server: 8300 }

/** `sdk/testutil` of Consul, which its own API's tests, consul-template's, Nomad's and Vault's use, too. */
const goServer = {
  node_name: 'node-1f5d5f0c-1a7b-4f3c-9d43-7a3f8a5f1d11',
  node_id: '1f5d5f0c-1a7b-4f3c-9d43-7a3f8a5f1d11',
  performance: { raft_multiplier: 1 },
  bootstrap: true,
  server: true,
  data_dir: 'FOLDER/data',
  segments: null,
  disable_update_check: true,
  log_level: 'debug',
  bind_addr: 'ADDRESS',
  addresses: {},
  acl: { tokens: {} },
  connect: { enabled: true, ca_config: { cluster_id: '11111111-2222-3333-4444-555555555555' } },
  skip_leave_on_interrupt: true,
}

const python = { ports: { ...ports, dns: -1 }, performance: { raft_multiplier: 1 }, enable_script_checks: true }

const suites: Suite[] = [
  {
    who: "Consul's Go API, today",
    files: {
      'config.json': {
        ...goServer,
        peering: { enabled: true },
        ports: { ...ports, https: 8501, grpc: 8502, grpc_tls: 8503 },
      },
    },
    words: '-config-file FOLDER/config.json -client ADDRESS',
    stops: 'SIGINT',
  },
  {
    who: "Consul's Go API of 2018, with ports of proxies and a raft protocol",
    files: {
      'config.json': {
        ...goServer,
        raft_protocol: 3,
        enable_debug: true,
        ports: { ...ports, https: -1, proxy_min_port: 20_000, proxy_max_port: 20_255 },
      },
    },
    words: '-config-file FOLDER/config.json -client ADDRESS',
    stops: 'SIGINT',
  },
  {
    who: 'python-consul and py-consul',
    files: { 'config.json': python },
    words: '-dev -bind=ADDRESS -config-dir=. -client=ADDRESS',
    stops: 'SIGTERM',
  },
  {
    who: 'python-consul, with the master token of ACLs that allow',
    files: {
      'config.json': { ...python, acl_datacenter: 'dc1', acl_master_token: 'b9a31ecf9ac94b8d9e1d21d5dd0ff5c7' },
    },
    words: '-dev -bind=ADDRESS -config-dir=. -client=ADDRESS',
    stops: 'SIGTERM',
  },
  {
    who: 'node-consul',
    files: { 'config.json': { primary_datacenter: 'dc1', acl: { enabled: false }, enable_script_checks: true } },
    words:
      '-node node1 -datacenter dc1 -bind ADDRESS -client ADDRESS -bootstrap -server -config-file FOLDER/config.json ' +
      '-data-dir FOLDER/node1/data -pid-file FOLDER/pid',
    stops: 'SIGKILL',
  },
  {
    who: 'embedded-consul, of Java',
    files: {
      'conf/basic_config.json': {
        ports: { dns: 8600, serf_lan: 8301, serf_wan: 8302, server: 8300 },
        disable_update_check: true,
        performance: { raft_multiplier: 1 },
      },
      'conf/extra_config.json': { datacenter: 'test-dc', log_level: 'INFO', node_meta: { team: 'a' } },
    },
    words:
      '-data-dir=FOLDER/data -dev -config-dir=FOLDER/conf -advertise=ADDRESS -client=ADDRESS -log-level=ERR ' +
      '-http-port=8500 -grpc-port=8502 -bind=ADDRESS -node-id=0bd25a32-0a1b-4f4e-ab10-2f0b2bd5b5c0 -node=node-0123456789',
    stops: 'SIGTERM',
  },
  {
    who: 'Consul.NET',
    files: {
      'test_config.json': {
        log_level: 'TRACE',
        bind_addr: 'ADDRESS',
        server: true,
        bootstrap: true,
        acl: { enabled: true, default_policy: 'allow', tokens: { master: 'c6402d2b-f081-45ef-a0f2-73a4a812e9b1' } },
        enable_script_checks: true,
        connect: { enabled: true },
        encrypt: 'd8wu8CSUrqgtjVsvcBPmhQ==',
        enable_central_service_config: true,
      },
    },
    words: '-config-file test_config.json -data-dir data -client ADDRESS',
    stops: 'SIGTERM',
  },
  {
    who: 'libkv and valkeyrie',
    files: { 'config.json': { session_ttl_min: '1s' } },
    words:
      '-server -bootstrap -advertise=ADDRESS -data-dir FOLDER/consul -config-file=./config.json -bind ADDRESS -client ADDRESS',
    stops: 'SIGTERM',
  },
  {
    who: "Terraform's provider, in HCL",
    files: {
      'consul_test.hcl': `ui = true

limits = {
    http_max_conns_per_client = -1
}

acl = {
    enabled = true
    default_policy = "allow"
    down_policy = "extend-cache"

    tokens = {
        master = "master-token"
    }
}
`,
    },
    words: '-dev -config-file consul_test.hcl -bind ADDRESS -client ADDRESS',
    stops: 'SIGTERM',
  },
]

describe('suites that start an agent of their own, under the name of consul', () => {
  const cluster = new Cluster(suites.length + 2)
  const consul = join(cluster.folder, 'consul')
  const processes: Process[] = []
  const ahead = 2
  const begin = (nth: number) => suites[nth] && start(cluster.hosts[nth]!, suites[nth])
  before(() => {
    symlinkSync(program, consul)
    // Each waits for its election most of the time: the next ones begin meanwhile.
    for (let nth = 0; nth < ahead; nth++) begin(nth)
  })
  after(async () => {
    await Promise.all(processes.map((process) => process.signal('SIGKILL')))
    await cluster.end()
  })

  /** Writes the files into the host's folder and starts the agent there. */
  function start({ address, dataDir: folder }: Host, { files, words }: Pick<Suite, 'files' | 'words'>): Process {
    const filled = (text: string) => text.replaceAll('ADDRESS', address).replaceAll('FOLDER', folder)
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(join(folder, name, '..'), { recursive: true })
      writeFileSync(join(folder, name), filled(typeof content === 'string' ? content : JSON.stringify(content)))
    }
    const process = new Process(['agent', ...filled(words).split(' ')], consul, {}, folder)
    processes.push(process)
    return process
  }

  for (const [nth, suite] of suites.entries()) {
    it(`${suite.who}: starts, is seen to be ready, and ends`, async () => {
      const host = cluster.hosts[nth]!
      const agent = processes[nth]!
      begin(nth + ahead)
      await until('a leader', async () => (await host.leader()) !== '').catch((error: Error) =>
        assert.fail(`${error.message}\n${agent.output}`),
      )
      await until('the node and its health', async () => {
        const nodes = await host.http('GET', '/v1/catalog/nodes')
        const [node] = (await nodes.json()) as { Node: string }[]
        const index = Number(nodes.headers.get('X-Consul-Index'))
        if (nodes.headers.get('X-Consul-KnownLeader') !== 'true' || index < 2 || node === undefined) return false
        const checks = await host.json<{ CheckID: string }[]>(`/v1/health/node/${node.Node}`)
        return checks.some(({ CheckID }) => CheckID === 'serfHealth')
      })
      const expected: Ended = suite.stops === 'SIGKILL' ? { code: null, signal: 'SIGKILL' } : { code: 0, signal: null }
      assert.deepEqual(await agent.signal(suite.stops), expected, agent.output)
    })
  }

  it('a socket in place of the HTTP port, as Go suites ask for it, also for the command line', async () => {
    const host = cluster.hosts[suites.length]!
    const path = join(host.dataDir, 'http.sock')
    const addresses = { http: 'unix://FOLDER/http.sock' }
    const files = { 'config.json': { ...goServer, ports, addresses, unix_sockets: { mode: '0640' } } }
    const words = '-config-file FOLDER/config.json -client ADDRESS'
    const ask = (socketPath: string) =>
      new Promise<string>((resolve, reject) => {
        const asking = request({ socketPath, path: '/v1/status/leader' }, (answer) => {
          answer.setEncoding('utf8').on('data', resolve)
        })
        asking.once('error', reject).end()
      })
    const first = start(host, { files, words })
    await until('a leader', async () => (await ask(path)) === `"${host.address}:8300"`)
    const { mode } = statSync(path)
    assert.equal(mode & 0o777, 0o640)
    const environment = { CONSUL_HTTP_ADDR: `unix://${path}` }
    assert.deepEqual(await run(['kv', 'put', 'a', 'b'], consul, environment), {
      code: 0,
      output: 'Success! Data written to: a\n',
    })
    assert.equal((await run(['kv', 'get', 'a'], consul, environment)).output, 'b\n')
    // Files that a killed agent leaves behind do not prevent a start.
    await first.signal('SIGKILL')
    const second = start(host, { files, words })
    await until('a leader again', async () => (await ask(path)) === `"${host.address}:8300"`)
    assert.deepEqual(await second.signal('SIGINT'), { code: 0, signal: null })
    const { code, output } = await run(['kv', 'get', 'a'], consul, environment)
    assert.equal(code, 1)
    assert.match(output, /http\.sock/)
  })

  it("Vault's agent, whose ACLs deny, starts, and does", async () => {
    const host = cluster.hosts[suites.length + 1]!
    const hcl = 'acl { enabled = true default_policy = "deny" }'
    const agent = new Process(['agent', '-dev', '-client', host.address, '-hcl', hcl], consul)
    processes.push(agent)
    await until('a leader', async () => (await host.leader()) !== '')
    await assert.rejects(host.put('a', 'x'), /403 Permission denied/)
    assert.deepEqual(await agent.signal('SIGINT'), { code: 0, signal: null })
  })
})
