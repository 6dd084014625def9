/**
 * The configuration as `DebugConfig` in Consul's `GET /v1/agent/self`, which tools such as Nomad read. Features that are
 * missing here have the values of a Consul where they are off.
 */
import { formatDuration } from '../formats/duration.ts'
import { sorted } from '../formats/encode-json.ts'
import type { GossipConfig } from '../gossip/gossip.ts'
import type { AgentConfig } from './agent-config.ts'
import { debugSettings } from './table-settings.ts'

/** Leaves out the gossip key and the definitions of checks: any client may read this. */
export function debugConfig(config: AgentConfig, version: string): Record<string, unknown> {
  const { advertise, advertiseWan, bind, gossip, http, listen, ports, server } = config
  const tcp = (host: string, port: number) => `tcp://${host}:${port}`
  const heard = 1_000 * config.raftMultiplier
  return sorted({
    ...unsupportedFeatures,
    ...debugSettings(config),
    ...pool('LAN', gossip.lan),
    ...pool('WAN', gossip.wan),
    ...autopilotSettings(config),
    ...dnsSettings(config),
    ...tlsSettings(config),
    ...aclSettings(config),
    AdvertiseAddrLAN: advertise,
    AdvertiseAddrWAN: advertiseWan,
    ...(config.allowFrom && { AllowFrom: config.allowFrom }),
    AllowWriteHTTPFrom: http.writers,
    BindAddr: bind,
    Bootstrap: config.bootstrap || config.bootstrapExpect === 1,
    BootstrapExpect: config.bootstrapExpect === 1 ? 0 : config.bootstrapExpect,
    NonVotingServer: config.readReplica,
    ClientAddrs: config.clients,
    ConsulRaftElectionTimeout: formatDuration(heard),
    ConsulRaftHeartbeatTimeout: formatDuration(heard),
    ConsulRaftLeaderLeaseTimeout: formatDuration(heard / 2),
    DataDir: config.dataDir ?? '',
    Datacenter: config.datacenter,
    DevMode: config.dev,
    DisableKeyringFile: !config.encrypt.keepFile,
    DisableRemoteExec: !config.remoteExecution,
    EnableLocalScriptChecks: config.scripts.files,
    EnableRemoteScriptChecks: config.scripts.remote,
    EnableUI: config.web !== undefined,
    UIContentPath: config.web?.root ?? '/ui/',
    UIDir: config.web?.folder ?? '',
    EncryptVerifyIncoming: config.encrypt.verifyIncoming,
    EncryptVerifyOutgoing: config.encrypt.verifyOutgoing,
    HTTPAddrs: listen.http.map((host) => (host.startsWith('unix://') ? host : tcp(host, ports.http))),
    HTTPBlockEndpoints: http.blockEndpoints,
    HTTPMaxConnsPerClient: http.connectionsPerClient,
    HTTPPort: ports.http,
    HTTPResponseHeaders: sorted(http.responseHeaders),
    HTTPUseCache: http.useCache,
    KVMaxValueSize: http.bodies.value,
    LeaveOnTerm: config.leaveOnTerminate,
    Logging: sorted({ ...logging, LogJSON: config.logJson, LogLevel: config.logLevel }),
    // The agent replaces it with the id from its data directory.
    NodeID: config.nodeId ?? '',
    NodeMeta: sorted(config.nodeMeta),
    NodeName: config.nodeName,
    PidFile: config.pidFile ?? '',
    RPCAdvertiseAddr: tcp(advertise, ports.server),
    RPCBindAddr: tcp(bind, ports.server),
    RetryJoinLAN: config.retryJoin,
    RetryJoinWAN: config.retryJoinWan,
    SerfAdvertiseAddrLAN: tcp(advertise, ports.serfLan),
    SerfAdvertiseAddrWAN: tcp(advertiseWan, ports.serfWan),
    SerfBindAddrLAN: tcp(listen.serfLan, ports.serfLan),
    SerfBindAddrWAN: tcp(listen.serfWan, ports.serfWan),
    SerfPortLAN: ports.serfLan,
    SerfPortWAN: ports.serfWan,
    ServerMode: server,
    ServerPort: ports.server,
    // Consul shows the value of the file, and 0s for the default.
    SessionTTLMin: config.sessionTtlMin === 10_000 ? '0s' : formatDuration(config.sessionTtlMin),
    SkipLeaveOnInt: config.skipLeaveOnInterrupt,
    StartJoinAddrsLAN: config.join,
    StartJoinAddrsWAN: config.joinWan,
    TaggedAddresses: taggedAddresses(advertise, advertiseWan),
    Telemetry: telemetry(config.telemetry),
    TxnMaxReqLen: http.bodies.transaction,
    Version: version,
  })
}

/** Secrets are hidden by `unsupportedFeatures`, whether there are any or not. */
function aclSettings({ acl, datacenter, primaryDatacenter }: AgentConfig): Record<string, unknown> {
  return {
    ACLDatacenter: primaryDatacenter || datacenter,
    ACLDefaultPolicy: acl.defaultPolicy,
    ACLDownPolicy: acl.downPolicy,
    ACLEnableKeyListPolicy: acl.keyListPolicy,
    ACLEnableTokenPersistence: acl.tokenPersistence,
    ACLTokenReplication: acl.tokenReplication,
    ACLTokenTTL: formatDuration(acl.tokenTtl),
    ACLsEnabled: acl.enabled,
    PrimaryDatacenter: primaryDatacenter || datacenter,
  }
}

function autopilotSettings({ autopilot }: AgentConfig): Record<string, unknown> {
  return {
    AutopilotCleanupDeadServers: autopilot.cleanupDeadServers,
    AutopilotDisableUpgradeMigration: autopilot.disableUpgradeMigration,
    AutopilotLastContactThreshold: formatDuration(autopilot.lastContactThreshold),
    AutopilotMaxTrailingLogs: autopilot.maxTrailingLogs,
    AutopilotMinQuorum: autopilot.minQuorum,
    AutopilotRedundancyZoneTag: autopilot.redundancyZoneTag,
    AutopilotServerStabilizationTime: formatDuration(autopilot.serverStabilizationTime),
    AutopilotUpgradeVersionTag: autopilot.upgradeVersionTag,
  }
}

/** The TLS settings, without the key. */
function tlsSettings({ listen, ports, tls }: AgentConfig): Record<string, unknown> {
  const { https, rpc, checks } = tls
  return {
    CAFile: rpc.caFile,
    CAPath: rpc.caPath,
    CertFile: rpc.certFile,
    EnableAgentTLSForChecks: checks !== undefined,
    HTTPSAddrs: listen.https.flatMap((host) =>
      host.startsWith('unix://') ? [host] : ports.https > 0 ? [`tcp://${host}:${ports.https}`] : [],
    ),
    HTTPSHandshakeTimeout: formatDuration(https.handshakeTimeout),
    HTTPSPort: ports.https,
    RPCHandshakeTimeout: formatDuration(rpc.handshakeTimeout),
    ServerName: checks?.serverName ?? '',
    TLSCipherSuites: rpc.ciphers === '' ? [] : rpc.ciphers.split(':'),
    TLSMinVersion: { TLSv1: 'tls10', 'TLSv1.1': 'tls11', 'TLSv1.2': 'tls12', 'TLSv1.3': 'tls13' }[rpc.minVersion],
    VerifyIncoming: https.verifyIncoming && rpc.verifyIncoming,
    VerifyIncomingHTTPS: https.verifyIncoming,
    VerifyIncomingRPC: rpc.verifyIncoming,
    VerifyOutgoing: rpc.verifyOutgoing,
    VerifyServerHostname: rpc.verifyServerHostname,
  }
}

function dnsSettings(config: AgentConfig): Record<string, unknown> {
  const { dns, listen, ports } = config
  return {
    DNSARecordLimit: dns.aRecordLimit,
    DNSAddrs: listen.dns.flatMap((host) => [`tcp://${host}:${ports.dns}`, `udp://${host}:${ports.dns}`]),
    DNSAllowStale: dns.allowStale,
    DNSAltDomain: config.alternateDomain,
    DNSDisableCompression: dns.disableCompression,
    // Consul shows its default with a dot, and any other domain as given.
    DNSDomain: config.domain === 'consul' ? 'consul.' : config.domain,
    DNSEnableTruncate: dns.enableTruncate,
    DNSMaxStale: formatDuration(dns.maxStale),
    DNSNodeMetaTXT: dns.nodeMetaTxt,
    DNSNodeTTL: formatDuration(dns.nodeTtl),
    DNSOnlyPassing: dns.onlyPassing,
    DNSPort: ports.dns,
    DNSRecursorTimeout: formatDuration(dns.recursorTimeout),
    DNSRecursors: config.recursors,
    // Consul has no such key.
    ...(dns.resolvFiles.length > 0 && { DNSResolvFiles: dns.resolvFiles }),
    DNSSOA: {
      Expire: dns.soa.expire,
      Minttl: dns.soa.minttl,
      Refresh: dns.soa.refresh,
      Retry: dns.soa.retry,
    },
    DNSServiceTTL: sorted(
      Object.fromEntries(Object.entries(dns.serviceTtl).map(([name, ttl]) => [name, formatDuration(ttl)])),
    ),
    DNSUDPAnswerLimit: dns.udpAnswerLimit,
  }
}

function pool(name: 'LAN' | 'WAN', config: GossipConfig): Record<string, unknown> {
  return {
    [`Gossip${name}GossipInterval`]: formatDuration(config.gossipInterval),
    [`Gossip${name}GossipNodes`]: config.gossipNodes,
    [`Gossip${name}ProbeInterval`]: formatDuration(config.probeInterval),
    [`Gossip${name}ProbeTimeout`]: formatDuration(config.probeTimeout),
    [`Gossip${name}RetransmitMult`]: config.retransmitMult,
    [`Gossip${name}SuspicionMult`]: config.suspicionMult,
  }
}

function taggedAddresses(lan: string, wan: string): Record<string, string> {
  const family = (address: string) => (address.includes(':') ? 'ipv6' : 'ipv4')
  return sorted({ lan, [`lan_${family(lan)}`]: lan, wan, [`wan_${family(wan)}`]: wan })
}

function telemetry(config: AgentConfig['telemetry']): Record<string, unknown> {
  const rules = (sign: string) => config.prefixFilter.filter((rule) => rule[0] === sign).map((rule) => rule.slice(1))
  const address = (sink: { host: string; port: number } | undefined) => (sink ? `${sink.host}:${sink.port}` : '')
  return sorted({
    ...noTelemetry,
    AllowedPrefixes: rules('+'),
    BlockedPrefixes: rules('-'),
    DisableHostname: config.disableHostname,
    FilterDefault: config.filterDefault,
    MetricsPrefix: config.prefix,
    PrometheusRetentionTime: formatDuration(config.prometheusRetention),
    StatsdAddr: address(config.statsd),
    StatsiteAddr: address(config.statsite),
  })
}

const logging = {
  EnableSyslog: false,
  LogFilePath: '',
  LogRotateBytes: 0,
  LogRotateDuration: '0s',
  LogRotateMaxFiles: 0,
  Name: '',
  SyslogFacility: 'LOCAL0',
}

const noTelemetry = {
  CirconusAPIApp: '',
  CirconusAPIToken: 'hidden',
  CirconusAPIURL: '',
  CirconusBrokerID: '',
  CirconusBrokerSelectTag: '',
  CirconusCheckDisplayName: '',
  CirconusCheckForceMetricActivation: '',
  CirconusCheckID: '',
  CirconusCheckInstanceID: '',
  CirconusCheckSearchTag: '',
  CirconusCheckTags: '',
  CirconusSubmissionInterval: '',
  CirconusSubmissionURL: '',
  Disable: false,
  DogstatsdAddr: '',
  DogstatsdTags: [],
}

const unsupportedFeatures = {
  ACLAgentMasterToken: 'hidden',
  ACLAgentToken: 'hidden',
  ACLDisabledTTL: '2m0s',
  ACLMasterToken: 'hidden',
  ACLPolicyTTL: '30s',
  ACLReplicationToken: 'hidden',
  ACLRoleTTL: '0s',
  ACLToken: 'hidden',
  AEInterval: '1m0s',
  AutoConfig: {
    Authorizer: {
      AllowReuse: false,
      AuthMethod: {
        ACLAuthMethodEnterpriseFields: {},
        Config: {
          BoundAudiences: null,
          BoundIssuer: '',
          ClaimMappings: null,
          ClockSkewLeeway: 0,
          ExpirationLeeway: 0,
          JWKSCACert: '',
          JWKSURL: '',
          JWTSupportedAlgs: null,
          JWTValidationPubKeys: null,
          ListClaimMappings: null,
          NotBeforeLeeway: 0,
          OIDCDiscoveryCACert: '',
          OIDCDiscoveryURL: '',
        },
        Description: '',
        DisplayName: '',
        EnterpriseMeta: {},
        MaxTokenTTL: '0s',
        Name: 'Auto Config Authorizer',
        RaftIndex: {
          CreateIndex: 0,
          ModifyIndex: 0,
        },
        TokenLocality: '',
        Type: 'jwt',
      },
      ClaimAssertions: [],
      Enabled: false,
    },
    DNSSANs: [],
    Enabled: false,
    IPSANs: [],
    IntroToken: 'hidden',
    IntroTokenFile: '',
    ServerAddresses: [],
  },
  AutoEncryptAllowTLS: false,
  AutoEncryptDNSSAN: [],
  AutoEncryptIPSAN: [],
  AutoEncryptTLS: false,
  Cache: {
    EntryFetchMaxBurst: 2,
    EntryFetchRate: 1.7976931348623157e308,
  },
  CheckDeregisterIntervalMin: '1m0s',
  CheckOutputMaxSize: 4096,
  CheckReapInterval: '30s',
  Checks: [],
  ConfigEntryBootstrap: [],
  ConnectCAConfig: {},
  ConnectCAProvider: '',
  ConnectEnabled: false,
  ConnectMeshGatewayWANFederationEnabled: false,
  ConnectSidecarMaxPort: 21255,
  ConnectSidecarMinPort: 21000,
  ConnectTestCALeafRootChangeSpread: '0s',
  ConsulCoordinateUpdateBatchSize: 128,
  ConsulCoordinateUpdateMaxBatches: 5,
  ConsulCoordinateUpdatePeriod: '5s',
  ConsulServerHealthInterval: '2s',
  DNSCacheMaxAge: '0s',
  DNSUseCache: false,
  DefaultQueryTime: '5m0s',
  DisableAnonymousSignature: false,
  DisableCoordinates: false,
  DisableHTTPUnprintableCharFilter: false,
  DisableHostNodeID: true,
  DisableUpdateCheck: false,
  DiscardCheckOutput: false,
  DiscoveryMaxStale: '0s',
  EnableCentralServiceConfig: false,
  EnableDebug: false,
  EncryptKey: 'hidden',
  EnterpriseRuntimeConfig: {},
  ExposeMaxPort: 21755,
  ExposeMinPort: 21500,
  GRPCAddrs: [],
  GRPCPort: -1,
  // Nomad expects it of Consul from 1.14 on, when it asks over HTTPS.
  GRPCTLSPort: -1,
  KeyFile: 'hidden',
  MaxQueryTime: '10m0s',
  PrimaryGateways: [],
  PrimaryGatewaysInterval: '30s',
  RPCMaxBurst: 1000,
  RPCMaxConnsPerClient: 100,
  RPCProtocol: 2,
  RPCRateLimit: -1,
  RaftProtocol: 0,
  RaftSnapshotInterval: '0s',
  RaftSnapshotThreshold: 0,
  RaftTrailingLogs: 0,
  ReconnectTimeoutLAN: '0s',
  ReconnectTimeoutWAN: '0s',
  Revision: '',
  SegmentLimit: 64,
  SegmentName: '',
  SegmentNameLimit: 64,
  Segments: [],
  SerfAllowedCIDRsLAN: [],
  SerfAllowedCIDRsWAN: [],
  Services: [],
  SyncCoordinateIntervalMin: '15s',
  SyncCoordinateRateTarget: 64,
  TLSPreferServerCipherSuites: false,
  UnixSocketGroup: '',
  UnixSocketMode: '',
  UnixSocketUser: '',
  VersionPrerelease: '',
  Watches: [],
}
