/** Logs at the start which ports are open, and to whom; warns of HTTP that is open to all. */
import type { DefaultPolicy } from '../agent/acl/access-control.ts'
import type { AgentConfig } from '../config/agent-config.ts'
import { isWildcard } from '../lib/ip.ts'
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

type ListeningConfig = Pick<AgentConfig, 'listen' | 'http' | 'tls' | 'server'> & {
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
    port < 0 ? [] : [`${name} ${accessOf(hosts, port)}${condition}: ${permissions(config, demands)}`]
  const certificate = tls.https.verifyIncoming ? ' with a certificate' : ''
  const lines = [
    ...web('HTTP', listen.http, ports.http),
    ...web('HTTPS', listen.https, ports.https, certificate),
    ...(ports.dns < 0 ? [] : [`DNS ${accessOf(listen.dns, ports.dns)}`]),
    `other agents ${agentAccessText(config, demands)}`,
  ]
  return { lines, warning: openHttp(listen.http, ports.http, demands) }
}

/** Undefined if HTTP is off, for some clients only, or needs a token. */
function openHttp(hosts: readonly string[], port: number, { policy }: Pick<Demands, 'policy'>): string | undefined {
  if (policy !== undefined || port < 0 || !hosts.some(isWildcard)) return undefined
  return `everybody who reaches this host may read and change everything, over HTTP at port ${port}: "registry secure" protects the cluster while it works, -client=127.0.0.1 leaves HTTP to this host alone`
}

const isLoopback = (host: string) => host.startsWith('127.') || host === '::1' || host.startsWith('unix://')

function accessOf(hosts: readonly string[], port: number): string {
  const where = hosts.map((host) => (host.startsWith('unix://') ? host : at(host, port))).join(', ')
  if (hosts.every(isLoopback)) return `at ${where} is for programs on this host`
  return `at ${where} is for ${hosts.some(isWildcard) ? 'everybody who reaches this host' : 'everybody who reaches that address'}`
}

function permissions({ http: { writers } }: ListeningConfig, { policy, hasDefaultToken }: Demands): string {
  const without = hasDefaultToken ? '; without one they have that of acl.tokens.default' : ''
  if (policy === 'deny') return `they need a token${without}`
  if (policy === 'allow') return `they may do what the rules of their token do not forbid${without}`
  if (writers.length === 0) return 'they may read and change everything'
  return `they may read everything, and change it from ${writers.join(', ')}`
}

function agentAccessText({ server, bind, ports, tls }: ListeningConfig, { encrypted }: Demands): string {
  const numbers = server ? [ports.server, ports.serfLan, ports.serfWan] : [ports.serfLan]
  const asked = [
    encrypted ? 'the gossip key' : '',
    server && tls.rpc.verifyIncoming ? "a certificate of the cluster's authority" : '',
  ].filter((each) => each !== '')
  const need = asked.length === 0 ? 'nothing is asked of them' : `they need ${asked.join(' and ')}`
  return `come in at ${at(bind, numbers.join(', '))}: ${need}`
}

const at = (host: string, port: number | string) => `${host.includes(':') ? `[${host}]` : host}:${port}`
