/** The checked configuration of an agent. */
import type { AgentTokenKind } from '../../agent/acl/agent-tokens.ts'
import type { Definitions, ScriptRules } from '../../agent/local/definitions.ts'
import type { DnsOptions } from '../../dns/dns-options.ts'
import type { RequestRates } from '../../http/request-limit.ts'
import type { RpcTlsSettings, TlsFiles, TlsSettings } from '../../io/tls-settings.ts'
import type { AutopilotConfiguration, Millis } from '../../model.ts'
import type { WebhookFormat } from '../../notifications/webhook-formats.ts'
import type { TelemetryConfig } from '../agent-process/telemetry-sinks.ts'
import type { TableSettings } from './table-settings.ts'
import type { PoolSettings } from './validation/validate-gossip.ts'
import type { WatchDefinition } from './watch-definitions.ts'

/** The web page. */
export interface WebConfig {
  /** Between slashes. */
  root: string
  /** Of files that are served instead; undefined: our own page. */
  folder: string | undefined
  /** Names at which browsers may open it, besides its own. */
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
  /** What checks say is in them. */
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
  nodeName: string
  nodeId: string | undefined
  nodeMeta: Record<string, string>
  datacenter: string
  domain: string
  /** '': none. */
  alternateDomain: string
  /** Undefined with -dev: nothing is kept. */
  dataDir: string | undefined
  bind: string
  advertise: string
  advertiseWan: string
  /** This host has no address that others can reach, so a loopback or link-local one is advertised. */
  offline: boolean
  /** `-client`: where HTTP and DNS listen unless they have addresses of their own. */
  clients: string[]
  listen: {
    /** IP addresses and `unix:///path`. */
    http: string[]
    https: string[]
    dns: string[]
    serfLan: string
    serfWan: string
  }
  /** Owner and mode of Unix sockets; undefined: the system's default. */
  sockets: { user: string | undefined; group: string | undefined; mode: number | undefined }
  /** `key` undefined: none was given. */
  encrypt: { key: string | undefined; verifyIncoming: boolean; verifyOutgoing: boolean; keepFile: boolean }
  acl: {
    enabled: boolean
    defaultPolicy: 'allow' | 'deny'
    downPolicy: 'extend-cache' | 'async-cache' | 'allow' | 'deny'
    tokenTtl: Millis
    keyListPolicy: boolean
    tokenPersistence: boolean
    tokenReplication: boolean
    /** Secret; '' for none. */
    initialManagement: string
  }
  /** The agent's own tokens; '' for none. */
  tokens: Record<AgentTokenKind, string>
  /** '' for this one. */
  primaryDatacenter: string
  tls: {
    https: TlsSettings & TlsFiles
    /** Between agents. */
    rpc: RpcTlsSettings & TlsFiles
    /** Undefined: checks trust the authorities of the machine, and present no certificate. */
    checks: { serverName: string } | undefined
  }
  join: string[]
  joinWan: string[]
  retryJoin: string[]
  retryJoinWan: string[]
  /** Undefined: no web page. */
  web: WebConfig | undefined
  recursors: string[]
  ports: {
    dns: number
    /** For containers of the private network. */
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
  /** Undefined: on standard output only. */
  logFile: { path: string; bytes: number; every: Millis; keep: number } | undefined
  /** The facility; undefined: not to syslog. */
  syslog: string | undefined
  pidFile: string | undefined
  leaveOnTerminate: boolean
  skipLeaveOnInterrupt: boolean
  /** The output of checks. */
  outputs: { max: number; discard: boolean }
  defaultIntentionPolicy?: 'allow' | 'deny'
  /** Of blocking queries. */
  waits: { default: Millis; max: Millis }
  http: {
    responseHeaders: Record<string, string>
    blockEndpoints: string[]
    /** Networks; none: all clients may write. */
    writers: string[]
    useCache: boolean
    /** Of the first line and the headers of a request. Undefined: the listener's default. */
    headBytesMax: number | undefined
    /** 0: no limit. */
    connectionsPerClient: number
    /** Undefined: requests are not counted. */
    rates: RequestRates | undefined
    /** Bytes of a value and of a transaction. */
    bodies: { value: number; transaction: number }
  }
  raftMultiplier: number
  gossip: PoolSettings
  /** Undefined: the other agents decide. */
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
    /** False: every query asks the leader. */
    allowStale: boolean
    maxStale: Millis
    soa: DnsOptions['soa']
    resolvFiles: string[]
    recursorStrategy: DnsOptions['recursorStrategy']
    recursorTimeout: Millis
    /** A second, over UDP; 0: no limit. */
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
  /** Logged at INFO: worth knowing, but mostly intended. */
  notes: string[]
}
