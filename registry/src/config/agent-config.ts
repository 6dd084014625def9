/** The checked configuration of an agent. */
import type { AgentTokenKind } from '../agent/acl/agent-tokens.ts'
import type { Definitions, ScriptRules } from '../agent/local/definitions.ts'
import type { WebhookFormat } from '../api/plugin/notify-settings.ts'
import type { DnsOptions } from '../dns/dns-options.ts'
import type { RequestRates } from '../http/request-limit.ts'
import type { RpcTlsSettings, TlsFiles, TlsSettings } from '../io/tls-settings.ts'
import type { Address, AutopilotConfiguration, Millis } from '../model.ts'
import type { TableSettings } from './table-settings.ts'
import type { PoolSettings } from './validation/validate-gossip.ts'
import type { WatchDefinition } from './watch-definitions.ts'

export interface WebConfig {
  /** The page's path, with a slash at both ends. */
  root: string
  /** A folder of files to serve instead of our own page. */
  folder: string | undefined
  /** Host names at which browsers may open the page, besides the agent's own. */
  hostNames: string[]
  /** Address of a dashboard, with placeholders. */
  dashboard: string | undefined
}

/** Messages about problems. */
export interface NotifyConfig {
  urlFile: string
  headersFile: string | undefined
  format: WebhookFormat
  pause: Millis
  /** Whether messages include the output of checks. */
  withOutput: boolean
}

/** Snapshots that this server makes by itself. */
export interface BackupConfig {
  every: Millis
  keep: number
  folder: string
}

export interface AgentConfig extends TableSettings {
  server: boolean
  bootstrap: boolean
  bootstrapExpect: number
  readReplica: boolean
  witness: boolean
  nodeName: string
  nodeId: string | undefined
  nodeMeta: Record<string, string>
  datacenter: string
  domain: string
  /** A second DNS domain; '' for none. */
  alternateDomain: string
  /** The data directory; undefined with -dev, where nothing is kept. */
  dataDir: string | undefined
  bind: string
  advertise: string
  advertiseWan: string
  /** The networks that may use this agent besides private addresses and members; undefined: every source may. */
  allowFrom: string[] | undefined
  /** This host has no address that others can reach, so a loopback or link-local one is advertised. */
  offline: boolean
  /** `-client`: where HTTP and DNS listen unless they have addresses of their own. */
  clients: string[]
  listen: {
    /** Where HTTP listens: IP addresses and `unix:///path`. */
    http: string[]
    https: string[]
    dns: string[]
    serfLan: string
    serfWan: string
  }
  /** Owner and mode of Unix sockets; undefined: the system's default. */
  sockets: { user: string | undefined; group: string | undefined; mode: number | undefined }
  /** Gossip encryption; `key` is undefined if none was given. */
  encrypt: { key: string | undefined; verifyIncoming: boolean; verifyOutgoing: boolean; keepFile: boolean }
  acl: {
    enabled: boolean
    defaultPolicy: 'allow' | 'deny'
    downPolicy: 'extend-cache' | 'async-cache' | 'allow' | 'deny'
    tokenTtl: Millis
    keyListPolicy: boolean
    tokenPersistence: boolean
    tokenReplication: boolean
    /** The secret of the initial management token; '' for none. */
    initialManagement: string
  }
  /** The agent's own tokens; '' for none. */
  tokens: Record<AgentTokenKind, string>
  /** The primary datacenter; '' if it is this one. */
  primaryDatacenter: string
  tls: {
    https: TlsSettings & TlsFiles
    /** TLS between agents. */
    rpc: RpcTlsSettings & TlsFiles
    /** TLS for health checks; undefined: they trust the authorities of the machine, and present no certificate. */
    checks: { serverName: string } | undefined
  }
  join: string[]
  joinWan: string[]
  retryJoin: string[]
  retryJoinWan: string[]
  /** The web page; undefined if it is off. */
  web: WebConfig | undefined
  recursors: string[]
  ports: {
    dns: number
    /** The DNS port for containers of the private network. */
    dnsNetwork: number
    http: number
    https: number
    rpc: number
    server: number
    serfLan: number
    serfWan: number
  }
  /** Ports that were given. A default port that is not available gets a warning instead of an error. */
  explicitPorts: { dns: boolean; https: boolean; rpc: boolean }
  logLevel: 'trace' | 'debug' | 'info' | 'warn' | 'error'
  logJson: boolean
  /** The log file; undefined if there is none. */
  logFile: { path: string; bytes: number; every: Millis; keep: number } | undefined
  /** The syslog facility; undefined if the log does not go there. */
  syslog: string | undefined
  pidFile: string | undefined
  leaveOnTerminate: boolean
  skipLeaveOnInterrupt: boolean
  /** Limits on the output of checks. */
  outputs: { max: number; discard: boolean }
  defaultIntentionPolicy?: 'allow' | 'deny'
  /** Wait times of blocking queries. */
  waits: { default: Millis; max: Millis }
  http: {
    responseHeaders: Record<string, string>
    blockEndpoints: string[]
    /** Networks whose clients may write; empty: all clients may. */
    writers: string[]
    useCache: boolean
    /** Size limit of the request line and headers; undefined: the listener's default. */
    headBytesMax: number | undefined
    /** Limit of HTTP connections per client; 0: no limit. */
    connectionsPerClient: number
    /** Rate limits; undefined: requests are not counted. */
    rates: RequestRates | undefined
    /** Size limits of a value and of a transaction, in bytes. */
    bodies: { value: number; transaction: number }
  }
  raftMultiplier: number
  gossip: PoolSettings
  /** The reconnect timeout that other agents use for this one; undefined: they decide. */
  advertiseReconnectTimeout: Millis | undefined
  autopilot: AutopilotConfiguration
  dns: {
    onlyPassing: boolean
    nodeTtl: Millis
    serviceTtl: Record<string, Millis>
    udpAnswerLimit: number
    aRecordLimit: number
    enableTruncate: boolean
    disableCompression: boolean
    nodeMetaTxt: boolean
    /** Whether DNS may answer from stale data; if not, every query asks the leader. */
    allowStale: boolean
    maxStale: Millis
    soa: DnsOptions['soa']
    resolvFiles: string[]
    recursorStrategy: DnsOptions['recursorStrategy']
    recursorTimeout: Millis
    /** Limit of a client's UDP queries per second; 0: no limit. */
    queriesPerClient: number
  }
  telemetry: TelemetryConfig
  notify: NotifyConfig | undefined
  backup: BackupConfig | undefined
  /** Services and checks of configuration files. */
  definitions: Definitions
  watches: WatchDefinition[]
  /** Whether this node runs the programs of `exec`. */
  remoteExecution: boolean
  /** Which checks may run programs. */
  scripts: ScriptRules
  dev: boolean
  warnings: string[]
  /** Messages that are logged at INFO: worth knowing, but mostly intended. */
  notes: string[]
}

export interface TelemetryConfig {
  /** Above 0: Prometheus scrapes several agents, so names need the host. */
  prometheusRetention: Millis
  prefix: string
  disableHostname: boolean
  statsd: Address | undefined
  statsite: Address | undefined
  /** Whether metrics without a matching rule are kept. */
  filterDefault: boolean
  /** `+` or `-` and a prefix; the longest match decides. */
  prefixFilter: string[]
}
