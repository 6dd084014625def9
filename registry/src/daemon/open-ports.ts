/** Logs at the start which ports are open, and to whom; warns of HTTP that is open to all. */
import type { DefaultPolicy } from '../agent/acl/access-control.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import { isLoopback, isWildcard } from '../lib/ip.ts'
import type { ListeningPorts } from './listeners.ts'

/** The agent's current security requirements, apart from its configuration. */
interface Demands {
  /** The default policy of access control; undefined: there is none. */
  policy: DefaultPolicy | undefined
  /** Requests without a token get that of `acl.tokens.default`. */
  hasDefaultToken: boolean
  /** Whether gossip is encrypted. */
  encrypted: boolean
}

type ListeningConfig = Pick<AgentConfig, 'listen' | 'http' | 'tls' | 'server' | 'allowFrom'> & {
  bind: string
  ports: Pick<AgentConfig['ports'], 'server' | 'serfLan' | 'serfWan'>
}

export function openPorts(
  config: ListeningConfig,
  ports: ListeningPorts,
  demands: Demands,
): { lines: string[]; warning: string | undefined } {
  const { listen, tls } = config
  const web = (name: string, hosts: readonly string[], port: number, condition = '') =>
    port < 0 ? [] : [`${name} ${accessOf(hosts, port, admitted(config))}${condition}: ${permissions(config, demands)}`]
  const certificate = tls.https.verifyIncoming ? ', client certificate required' : ''
  const lines = [
    ...web('HTTP', listen.http, ports.http),
    ...web('HTTPS', listen.https, ports.https, certificate),
    ...(ports.dns < 0 ? [] : [`DNS ${accessOf(listen.dns, ports.dns)}`]),
    `Cluster ports ${agentAccessText(config, demands)}`,
  ]
  return { lines, warning: config.allowFrom === undefined ? openHttp(listen.http, ports.http, demands) : undefined }
}

/** Undefined if HTTP is off, for some clients only, or needs a token. */
function openHttp(hosts: readonly string[], port: number, { policy }: Pick<Demands, 'policy'>): string | undefined {
  if (policy !== undefined || port < 0 || !hosts.some(isWildcard)) return undefined
  return (
    `anyone who can reach this host can read and change all cluster data over HTTP on port ${port}; run ` +
    '"registry secure" to secure the running cluster, or use -client=127.0.0.1 to accept only local connections'
  )
}

const isLocal = (host: string) => isLoopback(host) || host.startsWith('unix://')

/** Undefined if the agent checks no source. */
function admitted({ allowFrom }: ListeningConfig): string | undefined {
  return allowFrom && ['private addresses', 'members', ...allowFrom].join(', ')
}

function accessOf(hosts: readonly string[], port: number, sources?: string): string {
  const where = hosts.map((host) => (host.startsWith('unix://') ? host : at(host, port))).join(', ')
  if (hosts.every(isLocal)) return `listening on ${where} (local connections only)`
  const anyone = hosts.some(isWildcard) ? 'anyone who can reach this host' : 'anyone who can reach that address'
  return `listening on ${where} (open to ${sources ?? anyone})`
}

function permissions({ http: { writers } }: ListeningConfig, { policy, hasDefaultToken }: Demands): string {
  const without = hasDefaultToken ? '; requests without a token use acl.tokens.default' : ''
  if (policy === 'deny') return `requests need an ACL token${without}`
  if (policy === 'allow') return `requests are allowed unless their token's rules deny them${without}`
  if (writers.length === 0) return 'clients can read and change all data'
  return `clients can read all data, and can change it only from ${writers.join(', ')}`
}

function agentAccessText(config: ListeningConfig, { encrypted }: Demands): string {
  const { server, bind, ports, tls } = config
  const numbers = server ? [ports.server, ports.serfLan, ports.serfWan] : [ports.serfLan]
  const asked = [
    encrypted ? 'the gossip encryption key' : '',
    server && tls.rpc.verifyIncoming ? "a certificate from the cluster's CA" : '',
  ].filter((each) => each !== '')
  const need = asked.length === 0 ? 'authentication is disabled' : `other agents need ${asked.join(' and ')}`
  const sources = asked.length < (server ? 2 : 1) ? admitted(config) : undefined
  return `listening on ${at(bind, numbers.join(', '))}${sources ? ` (open to ${sources})` : ''}: ${need}`
}

const at = (host: string, port: number | string) => `${host.includes(':') ? `[${host}]` : host}:${port}`
