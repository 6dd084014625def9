/** Starts agents with the configurations of the recorded ones, each a process with its own loopback address. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { until } from '../../../test/until.ts'
import type { Address } from '../../src/model.ts'
import { Process, program } from '../processes/cluster.ts'
import type { DnsProfile } from './dns-recordings.ts'
import { sendRecorded } from './http-client.ts'
import type { Profile } from './recordings.ts'
import { type Recursor, recursor } from './recursor.ts'

/** The ports of the recorded agents, as some replies name them. */
const ports = { http: 18500, dns: 18600, server: 18300, serf_lan: 18301, serf_wan: 18302, grpc: -1 }
const alone = {
  server: true,
  bootstrap_expect: 1,
  // `leave_drain_time` is Consul's default; ours is 0.
  performance: { raft_multiplier: 1, leave_drain_time: '5s' },
  ports,
  ui: true,
  log_level: 'info',
}

const guarded = {
  ...alone,
  node_name: 'golden',
  encrypt: '3lAJz1YZVJh+6xBh3qF2hoJrwIhdhYk+XMVrnBMqdKA=',
  acl: { enabled: true, default_policy: 'deny', down_policy: 'extend-cache', enable_token_persistence: true },
  telemetry: { prometheus_retention_time: '60s' },
}

/** The configuration file of each agent of a profile; requests go to the first. */
const configurations: Readonly<Record<Profile | DnsProfile, readonly Record<string, unknown>[]>> = {
  default: [{ ...alone, node_name: 'golden', enable_script_checks: true }],
  noleader: [{ ...alone, node_name: 'golden', bootstrap_expect: 3 }],
  httpcfg: [
    {
      ...alone,
      node_name: 'golden',
      http_config: {
        response_headers: { 'Access-Control-Allow-Origin': '*', 'X-Foo': 'bar' },
        block_endpoints: ['/v1/agent/self', '/v1/event'],
        allow_write_http_from: ['10.0.0.0/8'],
      },
    },
  ],
  acl: [guarded],
  acl2: [{ ...guarded, node_name: 's1' }],
  'dns-custom': [
    {
      ...alone,
      node_name: 'custom',
      ports: { http: 19500, dns: 19600, server: 19300, serf_lan: 19301, serf_wan: 19302, grpc: -1 },
      domain: 'corp.example.',
      alt_domain: 'alt',
      dns_config: {
        allow_stale: true,
        max_stale: '5s',
        node_ttl: '30s',
        service_ttl: { '*': '5s', 'g-web': '60s', 'g-we*': '20s' },
        only_passing: true,
        enable_truncate: true,
        udp_answer_limit: 5,
        // Recorded with 1s, but a busy machine stalls the recursor for longer. The agent closes idle TCP connections after 10s.
        recursor_timeout: '8s',
        disable_compression: true,
        enable_additional_node_meta_txt: false,
        soa: { refresh: 7200, retry: 300, expire: 3600, min_ttl: 60 },
      },
    },
  ],
  wan: [
    { ...alone, node_name: 'golden', datacenter: 'dc1', ports: { grpc: -1 } },
    { ...alone, node_name: 'golden2', datacenter: 'dc2', ports: { grpc: -1 } },
  ],
}

const addresses = { next: 1 }

function ownAddress(): string {
  const run = process.pid % 30_000
  return `127.${130 + (run % 120)}.${Math.floor(run / 120)}.${addresses.next++}`
}

export class Agents {
  readonly #folder = mkdtempSync(join(tmpdir(), 'rollcall-conformance-'))
  readonly #processes: Process[] = []
  /** HTTP address of the first agent: `http://127.140.3.1:18500`. */
  url = ''
  /** DNS address of the first agent. */
  dns: Address = { host: '', port: 0 }
  #recursor: Recursor | undefined

  /** @param command ours, or a real Consul */
  static async start(profile: Profile | DnsProfile, command = program): Promise<Agents> {
    const agents = new Agents()
    try {
      await agents.#start(profile, command)
    } catch (error) {
      const said = agents.#processes.map(({ output }) => output).join('\n')
      await agents.stop()
      throw new Error(`${(error as Error).message}; the agents say:\n${said}`)
    }
    return agents
  }

  async #start(profile: Profile | DnsProfile, command: string): Promise<void> {
    const urls: string[] = []
    const hosts: string[] = []
    for (const [at, own] of configurations[profile].entries()) {
      const host = ownAddress()
      const folder = join(this.#folder, String(at))
      mkdirSync(folder)
      const file = join(this.#folder, `${at}.json`)
      const recursors = profile === 'dns-custom' ? { recursors: [await this.#recursorAddress()] } : {}
      const wan = hosts.length === 0 ? {} : { retry_join_wan: hosts, retry_interval_wan: '1s' }
      writeFileSync(
        file,
        JSON.stringify({ ...own, ...wan, ...recursors, bind_addr: host, client_addr: host, data_dir: folder }),
      )
      hosts.push(host)
      const { http = 8500, dns = 8600 } = own.ports as { http?: number; dns?: number }
      urls.push(`http://${host}:${http}`)
      if (this.dns.port === 0) this.dns = { host, port: dns }
      this.#processes.push(new Process(['agent', `-config-file=${file}`], command))
    }
    this.url = urls[0]!
    const says = (url: string, path: string, pattern: RegExp) =>
      until(`${path} of ${url}`, async () => pattern.test((await sendRecorded(url, { method: 'GET', path })).text))
    if (profile === 'acl' || profile === 'acl2') await says(this.url, '/v1/status/leader', /:18300/)
    else if (profile === 'noleader') await says(this.url, '/v1/agent/members', /golden/)
    else {
      for (const url of urls) await says(url, '/v1/health/state/passing', /serfHealth/)
      // The agent has registered itself.
      for (const url of urls) await says(url, '/v1/catalog/nodes', /"lan"/)
    }
    if (profile === 'wan') for (const url of urls) await says(url, '/v1/coordinate/datacenters', /"Vec".*"Vec"/s)
  }

  async #recursorAddress(): Promise<string> {
    const address = { host: ownAddress(), port: 18653 }
    this.#recursor = await recursor(address)
    return `${address.host}:${address.port}`
  }

  async stop(): Promise<void> {
    await this.#recursor?.stop()
    await Promise.all(this.#processes.map((process) => process.signal('SIGKILL')))
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
