/** The options of `registrator network`. */
import { existsSync } from 'node:fs'
import { parseDuration } from 'registry/duration'
import { parseIp } from 'registry/ip'
import type { Millis } from 'registry/model'
import { isOutsideEndpoint } from 'registry/network-peers'
import { isProjectName } from 'registry/projects'
import { readFlags } from '../flags.ts'
import type { HostEntry } from './host-entries.ts'
import { defaultListenerPort } from './names/listener-protocol.ts'

export const networkUsage = `Usage: registrator network [options] consul://HOST:PORT
       registrator network remove|key|prepare|await-peers [options] consul://HOST:PORT

Connects the Docker network "rollcall" on this host to the same network on all other hosts, through WireGuard tunnels.
Run it in the host network, with the NET_ADMIN capability and access to the Docker socket.
"remove" deletes everything that this command has created. While other containers are running, it keeps the routes that block the network's addresses.
"key" prints this host's public key, and creates the key if needed.
"prepare" reads this host's name and first peers as JSON from standard input, creates the Docker network, and prints this host's tunnel address.
"await-peers" waits until a peer answers through the tunnel, and prints the tunnel addresses that answered.

Set NETWORK_TUNNEL=yes if this host's agent runs inside the tunnel. Then also set NETWORK_ENDPOINT=ADDRESS:PORT, unless the host is behind NAT.

  -port N               UDP port for WireGuard on this host; other hosts learn it automatically (default: 51820)
  -dns ADDRESS:PORT     DNS server for containers in the network (default: the host's resolver)
  -listener-port N      Port for the DNS queries that Rollcall redirects from containers (default: NETWORK_LISTENER_PORT, or ${defaultListenerPort})
  -mtu N                MTU of the tunnel; use the path MTU to the other hosts minus 80 (default: 1420)
  -token-file FILE      File with an ACL token that has service:write, and node:write for this host (default, or if the file is missing: CONSUL_HTTP_TOKEN)
  -projects NAMES       Compose projects to run across hosts; requires -dns and an ACL token (default: NETWORK_PROJECTS)
  -key FILE             File with this host's WireGuard private key (default: /data/network/private-key)
  -timeout DURATION     How long "await-peers" waits (default: 10s)
  -all                  Make "await-peers" wait for each peer that is not known to be down`

const flags = {
  port: 'N',
  dns: 'ADDRESS:PORT',
  'listener-port': 'N',
  mtu: 'N',
  'token-file': 'FILE',
  projects: 'NAMES',
  key: 'FILE',
  timeout: 'DURATION',
}
const flagTable = [
  { name: 'help' },
  { name: 'all' },
  ...Object.entries(flags).map(([name, value]) => ({ name, value })),
]

const actions = ['remove', 'key', 'prepare', 'await-peers'] as const

export interface NetworkOptions {
  action: 'run' | (typeof actions)[number]
  registry: string
  port: number
  listenerPort: number
  mtu: number
  dns: string | undefined
  key: string
  tokenFile: string | undefined
  projects: string[]
  /** Set if this host's agent runs inside the tunnel. */
  tunnel: HostEntry['tunnel']
  timeout: Millis
  needsAll: boolean
}

/** @throws Error that names what is wrong */
export function parseNetworkOptions(args: readonly string[], env: NodeJS.ProcessEnv = {}): NetworkOptions | 'help' {
  const { values, rest: positionals, errors } = readFlags(flagTable, args, { interspersed: true })
  if (errors.length > 0) throw new Error(errors.join('; '))
  if (values.has('help')) return 'help'
  const { port = '51820', mtu = '1420', dns, key = '/data/network/private-key' } = Object.fromEntries(values)
  const action = actions.find((each) => each === positionals[0]) ?? 'run'
  const [registry, ...rest] = positionals.slice(action === 'run' ? 0 : 1)
  if (registry === undefined || rest.length > 0) {
    throw new Error(
      `expected one agent address such as consul://127.0.0.1:8500, received ${positionals.length === 0 ? 'none' : positionals.join(' ')}`,
    )
  }
  const [, address = '', dnsPort] = /^(.*):(\d{1,5})$/.exec(dns ?? '') ?? []
  if (dns !== undefined && (parseIp(address)?.length !== 4 || Number(dnsPort) > 65535)) {
    throw new Error(`-dns: expected an IPv4 address and a port, such as 172.17.0.1:53, received "${dns}"`)
  }
  const listenerPort = values.get('listener-port') ?? (env.NETWORK_LISTENER_PORT || `${defaultListenerPort}`)
  const names = values.get('projects') ?? env.NETWORK_PROJECTS ?? ''
  const projects = [...new Set(names.toLowerCase().split(/[\s,]+/))].filter((name) => name !== '')
  const wrong = projects.find((name) => !isProjectName(name))
  if (wrong !== undefined)
    throw new Error(`-projects: expected project names as listed by "docker compose ls", received "${wrong}"`)
  if (projects.length > 0 && dns === undefined)
    throw new Error('-projects requires -dns, the address at which the agent serves DNS to containers')
  const misplaced = ['timeout', 'all'].find((name) => values.has(name) && action !== 'await-peers')
  if (misplaced !== undefined) throw new Error(`-${misplaced} applies only to "await-peers"; remove the option`)
  return {
    projects,
    action,
    registry,
    port: numberIn('-port', port, 1, 65535),
    listenerPort: numberIn('-listener-port', listenerPort, 1, 65535),
    // Docker needs 68 at least, and IPv4 promises containers 576.
    mtu: numberIn('-mtu', mtu, 576, 65535),
    dns,
    key,
    tokenFile: values.get('token-file'),
    tunnel: tunnelIn(env),
    timeout: timeoutIn(values.get('timeout') ?? '10s'),
    needsAll: values.get('all') === 'true',
  }
}

function tunnelIn({
  NETWORK_TUNNEL: mode = '',
  NETWORK_ENDPOINT: endpoint = '',
}: NodeJS.ProcessEnv): HostEntry['tunnel'] {
  if (!['', 'no', 'yes'].includes(mode)) throw new Error(`NETWORK_TUNNEL: expected "yes" or "no", received "${mode}"`)
  if (endpoint === '') return mode === 'yes' ? { endpoint: undefined } : undefined
  if (mode !== 'yes')
    throw new Error(
      `NETWORK_ENDPOINT=${endpoint} requires NETWORK_TUNNEL=yes; run "scripts/join.sh --tunnel", or remove the variable`,
    )
  if (!isOutsideEndpoint(endpoint))
    throw new Error(
      `NETWORK_ENDPOINT: expected the IP address and UDP port at which other hosts reach this host outside the tunnel, such as 203.0.113.10:51820, received "${endpoint}". Leave it empty on a host behind NAT`,
    )
  return { endpoint }
}

function timeoutIn(text: string): Millis {
  try {
    const timeout = parseDuration(text)
    if (timeout > 0) return timeout
  } catch {}
  throw new Error(`-timeout: expected a positive duration such as 10s, received "${text}"`)
}

function numberIn(name: string, text: string, least: number, most: number): number {
  const number = Number(text)
  if (/^\d+$/.test(text) && number >= least && number <= most) return number
  throw new Error(`${name}: expected a number from ${least} to ${most}, received "${text}"`)
}

export const hasToken = ({ tokenFile }: NetworkOptions): boolean => tokenFile !== undefined && existsSync(tokenFile)
