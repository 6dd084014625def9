/**
 * All options of the agent: flag, key in a configuration file, kind, default, help. Parsing uses this table, and
 * `scripts/reference/write-pages.ts` makes `docs/reference/options.md` from it. Each help text is complete without those around it: readers
 * find one by a search.
 */
import type { Flag } from '../formats/flags.ts'
import { aclOptions, formerAclOptions } from './acl-options.ts'
import { backupOptions, notifyOptions } from './notify-options.ts'
import { tlsOptions } from './tls-options.ts'

type OptionKind = 'boolean' | 'text' | 'number' | 'port' | 'duration' | 'list' | 'map'

export interface AgentOption {
  /** Path in a configuration file, with dots: `ports.dns`. */
  key: string
  flag?: string
  kind: OptionKind
  /** The default, as in a configuration file. Absent if there is none, or if it depends on other options. */
  default?: boolean | string | number
  help: string
  /** The help's placeholder for the value. */
  value?: string
  /** The value is never shown in messages. */
  isSecret?: boolean
  /**
   * The name of the value in the configuration, and in the options of the agent, of HTTP and of DNS (`table-settings.ts`). Not for
   * ports and maps, and a duration needs a default. Absent: a file of `validation/` reads the option.
   */
  setting?: string
  /** With `setting`: the lowest valid number, or duration in milliseconds. */
  least?: number
  /** With `setting`: the name in `DebugConfig` of `GET /v1/agent/self`. Absent: not shown there. */
  debug?: string
}

/** Options for one task. */
interface OptionGroup {
  title: string
  options: readonly AgentOption[]
}

/** Options grouped by purpose; those that most agents need stand first. */
export const optionGroups = [
  {
    title: 'Node and data',
    options: [
      {
        key: 'node_name',
        flag: 'node',
        kind: 'text',
        help: 'Name of this node. Must be unique in the datacenter. Default: the host name.',
      },
      {
        key: 'node_id',
        flag: 'node-id',
        kind: 'text',
        help: 'UUID of this node. Default: generated on first start and saved.',
      },
      {
        key: 'node_meta',
        flag: 'node-meta',
        kind: 'map',
        value: 'key:value',
        help: 'Metadata for this node. Can be repeated.',
      },
      {
        key: 'datacenter',
        flag: 'datacenter',
        kind: 'text',
        default: 'dc1',
        help: 'Datacenter that this agent belongs to.',
      },
      {
        key: 'data_dir',
        flag: 'data-dir',
        kind: 'text',
        help: 'Directory where the agent stores its state. Required unless you use -dev.',
      },
      {
        key: 'pid_file',
        flag: 'pid-file',
        kind: 'text',
        help: 'File to write the process ID to while the agent is running.',
      },
    ],
  },
  {
    title: 'Addresses and ports',
    options: [
      {
        key: 'bind_addr',
        flag: 'bind',
        kind: 'text',
        help: 'Address that the cluster ports listen on: an IP address or a template such as {{ GetPrivateIP }}. Default: the advertised address. If this host does not have that address, as behind NAT, and in the Docker image, the default is 0.0.0.0.',
      },
      {
        key: 'advertise_addr',
        flag: 'advertise',
        kind: 'text',
        help: "Address that other agents use to reach this agent. Default: the bind address, or the private address of this host. With -bind=:: on a host without IPv4, the default is the host's stable IPv6 address.",
      },
      {
        key: 'advertise_addr_wan',
        flag: 'advertise-wan',
        kind: 'text',
        help: 'Address that agents in other datacenters use to reach this agent. Default: the value of -advertise.',
      },
      {
        key: 'client_addr',
        flag: 'client',
        kind: 'text',
        default: '127.0.0.1',
        help: 'Addresses, separated by spaces or commas, that HTTP, DNS and the command line port listen on.',
      },
      {
        key: 'allow_from',
        flag: 'allow-from',
        kind: 'list',
        value: 'network',
        help: 'Refuse public addresses, except members and these addresses or networks, on the HTTP API, the web UI and unsecured cluster ports. Use `private` to allow no further address. Can be repeated. The environment variable ROLLCALL_ALLOW_FROM adds to the list. Default: no address is refused.',
      },
      {
        key: 'addresses.http',
        kind: 'text',
        help: 'Addresses that the HTTP API listens on. Overrides -client. Use unix:///path to listen on a Unix socket.',
      },
      {
        key: 'addresses.https',
        kind: 'text',
        help: 'Addresses that the HTTPS API listens on. Overrides -client. Use unix:///path to listen on a Unix socket.',
      },
      {
        key: 'addresses.dns',
        flag: 'dns-bind',
        kind: 'text',
        help: 'Addresses that the DNS server listens on. Overrides -client. Also accepts interface names, such as docker0.',
      },
      { key: 'unix_sockets.user', kind: 'text', help: "Owner of the HTTP API's Unix socket, as a user name or ID." },
      { key: 'unix_sockets.group', kind: 'text', help: "Group of the HTTP API's Unix socket, as a group name or ID." },
      {
        key: 'unix_sockets.mode',
        kind: 'text',
        help: `Permissions of the HTTP API's Unix socket in octal, such as "0660".`,
      },
      {
        key: 'serf_lan',
        flag: 'serf-lan-bind',
        kind: 'text',
        help: 'Address to listen on for gossip within the datacenter. Default: the value of -bind.',
      },
      {
        key: 'serf_wan',
        flag: 'serf-wan-bind',
        kind: 'text',
        help: 'Address to listen on for gossip between datacenters. Default: the value of -bind.',
      },
      {
        key: 'translate_wan_addrs',
        kind: 'boolean',
        default: false,
        help: 'Return the addresses tagged `wan` for nodes and services in other datacenters, in both HTTP and DNS responses.',
        setting: 'translateWanAddresses',
        debug: 'TranslateWANAddrs',
      },
      {
        key: 'ports.http',
        flag: 'http-port',
        kind: 'port',
        default: 8500,
        help: 'HTTP API port. Set to -1 to disable.',
      },
      {
        key: 'ports.https',
        flag: 'https-port',
        kind: 'port',
        default: -1,
        help: 'HTTPS API port, usually 8501. Uses the certificate in `cert_file`. Set to -1 to disable.',
      },
      {
        key: 'ports.dns',
        flag: 'dns-port',
        kind: 'port',
        default: 8600,
        help: 'DNS port (UDP and TCP). Set to -1 to disable.',
      },
      {
        key: 'ports.dns_default',
        kind: 'port',
        help: 'DNS port to use if `ports.dns` is not set. Intended for container images. If the agent lacks permission to bind a port below 1024, it logs a warning and uses 8600.',
      },
      {
        key: 'ports.dns_network',
        flag: 'dns-network-port',
        kind: 'port',
        default: -1,
        help: 'DNS port for containers on the private network. On this port, services resolve to their private network addresses. Set to -1 to disable.',
      },
      {
        key: 'ports.rpc',
        flag: 'rpc-port',
        kind: 'port',
        help: 'Additional HTTP API port for the command line. Set to -1 to disable. Default: 8400 when run as registry, disabled when run as consul.',
      },
      {
        key: 'ports.server',
        flag: 'server-port',
        kind: 'port',
        default: 8300,
        help: 'Port on which servers accept requests from other agents (TCP).',
      },
      {
        key: 'ports.serf_lan',
        flag: 'serf-lan-port',
        kind: 'port',
        default: 8301,
        help: 'Port for gossip within the datacenter (TCP and UDP).',
      },
      {
        key: 'ports.serf_wan',
        flag: 'serf-wan-port',
        kind: 'port',
        default: 8302,
        help: 'Port for gossip between datacenters (TCP and UDP). Used only by servers.',
      },
    ],
  },
  {
    title: 'Joining and leaving a cluster',
    options: [
      {
        key: 'start_join',
        flag: 'join',
        kind: 'list',
        value: 'address',
        help: 'Address of an agent to join at startup. A new agent exits if it cannot reach any of these addresses. Can be repeated.',
      },
      {
        key: 'retry_join',
        flag: 'retry-join',
        kind: 'list',
        value: 'address',
        help: 'Address of an agent to join at startup, retrying until a join succeeds. Can be repeated.',
      },
      {
        key: 'retry_interval',
        flag: 'retry-interval',
        kind: 'duration',
        default: '30s',
        help: 'Time between -retry-join attempts. The first few retries happen sooner.',
        setting: 'retryInterval',
        least: 1,
        debug: 'RetryJoinIntervalLAN',
      },
      {
        key: 'retry_max',
        flag: 'retry-max',
        kind: 'number',
        default: 0,
        help: 'Maximum number of -retry-join attempts. Set to 0 to retry indefinitely.',
        setting: 'retryMax',
        least: 0,
        debug: 'RetryJoinMaxAttemptsLAN',
      },
      {
        key: 'rejoin_after_leave',
        flag: 'rejoin',
        kind: 'boolean',
        default: false,
        help: 'Rejoin previously known members at startup, even after leaving the cluster explicitly. An agent that did not leave always rejoins.',
        setting: 'rejoinAfterLeave',
        debug: 'RejoinAfterLeave',
      },
      {
        key: 'start_join_wan',
        flag: 'join-wan',
        kind: 'list',
        value: 'address',
        help: 'Address of a server in another datacenter to join. Can be repeated.',
      },
      {
        key: 'retry_join_wan',
        flag: 'retry-join-wan',
        kind: 'list',
        value: 'address',
        help: 'Address of a server in another datacenter to join, retrying until a join succeeds. Can be repeated.',
      },
      {
        key: 'retry_interval_wan',
        flag: 'retry-interval-wan',
        kind: 'duration',
        default: '30s',
        help: 'Time between -retry-join-wan attempts. The first few retries happen sooner.',
        setting: 'retryIntervalWan',
        least: 1,
        debug: 'RetryJoinIntervalWAN',
      },
      {
        key: 'retry_max_wan',
        flag: 'retry-max-wan',
        kind: 'number',
        default: 0,
        help: 'Maximum number of -retry-join-wan attempts. Set to 0 to retry indefinitely.',
        setting: 'retryMaxWan',
        least: 0,
        debug: 'RetryJoinMaxAttemptsWAN',
      },
      {
        key: 'leave_on_terminate',
        kind: 'boolean',
        help: 'Leave the cluster on SIGTERM. Default: true for client agents, false for servers.',
      },
      {
        key: 'skip_leave_on_interrupt',
        kind: 'boolean',
        help: 'Do not leave the cluster on SIGINT. Default: false for client agents, true for servers.',
      },
    ],
  },
  {
    title: 'Servers and Raft',
    options: [
      {
        key: 'server',
        flag: 'server',
        kind: 'boolean',
        default: false,
        help: 'Run as a server. Servers store the Raft log and vote in leader elections.',
      },
      {
        key: 'bootstrap',
        flag: 'bootstrap',
        kind: 'boolean',
        default: false,
        help: 'Create a new cluster with this server as its only member. Never set this on more than one server.',
      },
      {
        key: 'bootstrap_expect',
        flag: 'bootstrap-expect',
        kind: 'number',
        default: 0,
        help: 'Create the cluster once this many servers have found each other. If they find an existing cluster, no new cluster is created.',
      },
      {
        key: 'read_replica',
        flag: 'read-replica',
        kind: 'boolean',
        default: false,
        help: 'Run as a non-voting server, which stores all data but does not count toward the quorum or -bootstrap-expect.',
      },
      {
        key: 'non_voting_server',
        flag: 'non-voting-server',
        kind: 'boolean',
        default: false,
        help: "Consul's older name for -read-replica.",
      },
      {
        key: 'witness',
        flag: 'witness',
        kind: 'boolean',
        default: false,
        help: 'Run as a server that only votes. It hands the leadership to another server, and "docker rollcall" puts nothing on its host.',
      },
      {
        key: 'performance.leave_drain_time',
        kind: 'duration',
        default: '0s',
        help: 'How long a server continues to handle requests after it leaves the cluster.',
        setting: 'leaveDrain',
        debug: 'LeaveDrainTime',
      },
      {
        key: 'performance.raft_multiplier',
        kind: 'number',
        default: 1,
        help: 'Multiplier for the Raft election timeouts, from 1 to 10. Use the same value on all servers.',
      },
      {
        key: 'performance.rpc_hold_timeout',
        kind: 'duration',
        default: '7s',
        help: 'Maximum time that a request waits for a leader.',
        setting: 'rpcHold',
        least: 1,
        debug: 'RPCHoldTimeout',
      },
      {
        key: 'autopilot.cleanup_dead_servers',
        kind: 'boolean',
        default: true,
        help: 'Remove a failed server automatically if that reduces the quorum size, or if another server replaces it. The `autopilot` keys only apply until the cluster has stored its autopilot settings. After that, use "registry operator autopilot set-config".',
      },
      {
        key: 'autopilot.last_contact_threshold',
        kind: 'duration',
        default: '200ms',
        help: 'Maximum time without a response to the leader before a server is considered unhealthy. The effective value is at least three heartbeat intervals.',
      },
      {
        key: 'autopilot.max_trailing_logs',
        kind: 'number',
        default: 250,
        help: 'Maximum number of log entries that a server can lag behind the leader before it is considered unhealthy.',
      },
      {
        key: 'autopilot.min_quorum',
        kind: 'number',
        default: 0,
        help: 'Do not remove a failed server if fewer than this many voters would remain.',
      },
      {
        key: 'autopilot.server_stabilization_time',
        kind: 'duration',
        default: '10s',
        help: 'How long a new server must be healthy before it becomes a voter. Does not apply during the first minute of a new cluster.',
      },
      {
        key: 'autopilot.redundancy_zone_tag',
        kind: 'text',
        help: 'Accepted for compatibility with Consul. Has no effect.',
      },
      {
        key: 'autopilot.disable_upgrade_migration',
        kind: 'boolean',
        default: false,
        help: 'Accepted for compatibility with Consul. Has no effect.',
      },
      {
        key: 'autopilot.upgrade_version_tag',
        kind: 'text',
        help: 'Accepted for compatibility with Consul. Has no effect.',
      },
    ],
  },
  {
    title: 'Gossip',
    options: [
      {
        key: 'gossip_lan.gossip_interval',
        kind: 'duration',
        help: 'Time between gossip rounds within the datacenter. Minimum: 100ms. Default: 200ms, or 100ms with -dev.',
      },
      {
        key: 'gossip_lan.gossip_nodes',
        kind: 'number',
        help: 'Number of members that receive updates in each gossip round within the datacenter. Default: 3.',
      },
      {
        key: 'gossip_lan.probe_interval',
        kind: 'duration',
        help: 'Time between failure detection probes within the datacenter. Minimum: 100ms. Default: 1s.',
      },
      {
        key: 'gossip_lan.probe_timeout',
        kind: 'duration',
        help: 'How long to wait for a member of the datacenter to respond to a probe before asking other members to probe it. Default: 500ms, or 200ms with -dev.',
      },
      {
        key: 'gossip_lan.retransmit_mult',
        kind: 'number',
        help: 'Multiplier for gossip retransmissions within the datacenter. The number of times each update is sent is this value multiplied by log10(members). Default: 4.',
      },
      {
        key: 'gossip_lan.suspicion_mult',
        kind: 'number',
        help: 'Multiplier for how long a suspected member of the datacenter has to prove that it is alive. The timeout is this value multiplied by log10(members) and the probe interval. Default: 4, or 3 with -dev.',
      },
      {
        key: 'gossip_wan.gossip_interval',
        kind: 'duration',
        help: 'Time between gossip rounds between datacenters. Minimum: 100ms. Default: 500ms, or 100ms with -dev.',
      },
      {
        key: 'gossip_wan.gossip_nodes',
        kind: 'number',
        help: 'Number of members that receive updates in each gossip round between datacenters. Default: 3.',
      },
      {
        key: 'gossip_wan.probe_interval',
        kind: 'duration',
        help: 'Time between failure detection probes of servers in other datacenters. Minimum: 100ms. Default: 5s.',
      },
      {
        key: 'gossip_wan.probe_timeout',
        kind: 'duration',
        help: 'How long to wait for a server in another datacenter to respond to a probe before asking other servers to probe it. Default: 3s, or 200ms with -dev.',
      },
      {
        key: 'gossip_wan.retransmit_mult',
        kind: 'number',
        help: 'Multiplier for gossip retransmissions between datacenters. The number of times each update is sent is this value multiplied by log10(members). Default: 4.',
      },
      {
        key: 'gossip_wan.suspicion_mult',
        kind: 'number',
        help: 'Multiplier for how long a suspected server in another datacenter has to prove that it is alive. The timeout is this value multiplied by log10(members) and the probe interval. Default: 6, or 3 with -dev.',
      },
      {
        key: 'reconnect_timeout',
        kind: 'duration',
        help: 'How long a failed member of the datacenter is kept before it is removed. Values below 8h are not recommended. Default: 72h.',
      },
      {
        key: 'advertise_reconnect_timeout',
        kind: 'duration',
        help: 'How long other agents keep this agent as a member after it fails. For client agents only. Default: the `reconnect_timeout` of the other agents.',
      },
      {
        key: 'reconnect_timeout_wan',
        kind: 'duration',
        help: 'How long a failed server in another datacenter is kept before it is removed. Values below 8h are not recommended. Default: 72h.',
      },
    ],
  },
  {
    title: 'Services and health checks',
    options: [
      {
        key: 'enable_script_checks',
        flag: 'enable-script-checks',
        kind: 'boolean',
        default: false,
        help: 'Allow health checks to run commands on this host and in its Docker containers, including checks registered over HTTP. Any client that can register a check can then run any command on this host.',
      },
      {
        key: 'enable_local_script_checks',
        flag: 'enable-local-script-checks',
        kind: 'boolean',
        default: false,
        help: 'Allow health checks defined in configuration files to run commands on this host and in its Docker containers. Does not apply to checks registered over HTTP.',
      },
      {
        key: 'disable_remote_exec',
        kind: 'boolean',
        default: true,
        help: 'Ignore commands sent with "registry exec". If false, any client that can write keys and fire events in this datacenter can run commands on this host.',
      },
      {
        key: 'check_update_interval',
        kind: 'duration',
        default: '5m',
        help: 'Maximum delay before the catalog is updated when the output of a health check changes but its status does not.',
        setting: 'checkUpdateInterval',
        debug: 'CheckUpdateInterval',
      },
      {
        key: 'check_output_max_size',
        flag: 'check_output_max_size',
        kind: 'number',
        default: 4096,
        help: 'Maximum size of stored health check output, in bytes. An individual check can set a lower limit.',
      },
      {
        key: 'discard_check_output',
        kind: 'boolean',
        default: false,
        help: 'Do not store health check output. The catalog is then updated only when the status of a check changes.',
      },
    ],
  },
  {
    title: 'HTTP API',
    options: [
      {
        key: 'default_query_time',
        flag: 'default-query-time',
        kind: 'duration',
        default: '5m',
        help: 'How long a blocking query waits if it does not specify `?wait`.',
      },
      {
        key: 'max_query_time',
        flag: 'max-query-time',
        kind: 'duration',
        default: '10m',
        help: 'Maximum time that a blocking query can wait.',
      },
      {
        key: 'session_ttl_min',
        kind: 'duration',
        default: '10s',
        help: 'Minimum TTL for sessions created through this agent.',
        setting: 'sessionTtlMin',
        least: 1,
      },
      {
        key: 'default_intention_policy',
        kind: 'text',
        help: 'Result of `intention check` when no intention matches: `allow` or `deny`. Does not block any connections. Default: the value of `acl.default_policy`.',
      },
      {
        key: 'http_config.response_headers',
        kind: 'map',
        help: 'Headers to add to every HTTP API response, as a map of names to values.',
      },
      {
        key: 'http_config.block_endpoints',
        kind: 'list',
        help: 'HTTP API path prefixes to block with status 403, such as `/v1/kv/`.',
      },
      {
        key: 'http_config.allow_write_http_from',
        flag: 'allow-write-http-from',
        value: 'network',
        kind: 'list',
        help: 'Networks from which clients can make HTTP write requests, such as `10.0.0.0/8`. Default: all networks.',
      },
      {
        key: 'http_config.max_header_bytes',
        kind: 'number',
        help: 'Maximum size of the request line and headers, in bytes. As in Consul, an extra 4096 bytes are allowed. Default: 1 MiB.',
      },
      {
        key: 'http_config.use_cache',
        kind: 'boolean',
        default: true,
        help: "Serve `?cached` requests from this agent's local copy of the data.",
      },
      {
        key: 'limits.http_max_conns_per_client',
        kind: 'number',
        default: 200,
        help: 'Maximum number of HTTP connections from one address. Additional connections are closed. Set to 0 or less for no limit.',
      },
      {
        key: 'limits.request_limits.mode',
        kind: 'text',
        default: 'disabled',
        help: 'Rate limiting mode for HTTP API clients, which are identified by token or address: `disabled`, `permissive` (only log excess requests) or `enforcing` (reject them with status 429).',
      },
      {
        key: 'limits.request_limits.read_rate',
        kind: 'number',
        default: -1,
        help: 'Maximum GET requests per second for each client. Requires `limits.request_limits.mode`. A negative value means no limit.',
      },
      {
        key: 'limits.request_limits.write_rate',
        kind: 'number',
        default: -1,
        help: 'Maximum non-GET requests per second for each client. Requires `limits.request_limits.mode`. A negative value means no limit.',
      },
      {
        key: 'limits.kv_max_value_size',
        kind: 'number',
        default: 524_288,
        help: 'Maximum size of a value in the key/value store, in bytes. Cannot exceed 3145728, the most that fits in a Raft log entry.',
      },
      {
        key: 'limits.txn_max_req_len',
        kind: 'number',
        default: 524_288,
        help: 'Maximum size of a transaction request body, in bytes. The effective limit is always large enough for one value. Cannot exceed 3145728.',
      },
    ],
  },
  {
    title: 'Web UI',
    options: [
      {
        key: 'ui',
        flag: 'ui',
        kind: 'boolean',
        default: true,
        help: 'Serve the web UI. Use `-ui=false` to disable it.',
      },
      {
        key: 'ui_dir',
        flag: 'ui-dir',
        kind: 'text',
        value: 'path',
        help: 'Serve the files in this directory instead of the built-in web UI.',
      },
      {
        key: 'ui_content_path',
        flag: 'ui-content-path',
        kind: 'text',
        value: 'path',
        default: '/ui/',
        help: 'URL path of the web UI.',
      },
      { key: 'ui_config.enabled', kind: 'boolean', help: 'Serve the web UI. Newer name for `ui`.' },
      {
        key: 'ui_config.dir',
        kind: 'text',
        help: 'Serve the files in this directory instead of the built-in web UI. Newer name for `ui_dir`.',
      },
      {
        key: 'ui_config.content_path',
        kind: 'text',
        help: 'URL path of the web UI. Newer name for `ui_content_path`.',
      },
      {
        key: 'ui_config.host_names',
        flag: 'ui-host-name',
        kind: 'list',
        value: 'name',
        help: "Additional host name that browsers can use to open the web UI. IP addresses, `localhost` and this node's names are always allowed. Can be repeated.",
      },
      {
        key: 'ui_config.dashboard_url_templates',
        kind: 'map',
        help: "Set the `service` key to a URL template to add a dashboard link to each service's page in the web UI. The template can contain `{{Service.Name}}` and `{{Datacenter}}`.",
      },
    ],
  },
  {
    title: 'DNS',
    options: [
      { key: 'domain', flag: 'domain', kind: 'text', default: 'consul.', help: 'DNS domain that the agent serves.' },
      {
        key: 'alt_domain',
        flag: 'alt-domain',
        kind: 'text',
        help: 'Additional DNS domain that the agent serves.',
      },
      {
        key: 'recursors',
        flag: 'recursor',
        kind: 'list',
        value: 'address',
        help: "Upstream DNS server that resolves names outside the agent's domain. Can be repeated.",
      },
      {
        key: 'dns_config.resolv_files',
        flag: 'resolv-file',
        kind: 'list',
        value: 'path',
        help: 'If no recursors are set, use the DNS servers listed in this file, such as /etc/resolv.conf. Changes to the file apply automatically. If you specify several files, the agent uses the first file that lists a server, starting with files given as flags.',
      },
      {
        key: 'dns_config.only_passing',
        kind: 'boolean',
        default: false,
        help: 'Exclude instances with warning status from DNS responses. Critical instances are always excluded.',
      },
      {
        key: 'dns_config.avoid_suspected_hosts',
        kind: 'boolean',
        default: true,
        help: 'Exclude instances on hosts that have stopped responding from DNS responses before these hosts are declared failed, as long as another healthy instance remains.',
        setting: 'avoidSuspectedHosts',
      },
      { key: 'dns_config.node_ttl', kind: 'duration', default: '0s', help: 'TTL of DNS records for nodes.' },
      {
        key: 'dns_config.service_ttl',
        kind: 'map',
        help: 'TTL of DNS records for services, by service name. `*` matches any service.',
      },
      {
        key: 'dns_config.udp_answer_limit',
        kind: 'number',
        default: 3,
        help: 'Maximum number of instances in a UDP response to a query without EDNS. Set to 0 to return as many as fit.',
      },
      {
        key: 'dns_config.a_record_limit',
        kind: 'number',
        default: 0,
        help: 'Maximum number of A records in a DNS response. Set to 0 for no limit.',
      },
      {
        key: 'dns_config.enable_truncate',
        kind: 'boolean',
        default: false,
        help: 'Set the truncated (TC) flag on DNS responses that omit records.',
      },
      {
        key: 'dns_config.disable_compression',
        kind: 'boolean',
        default: false,
        help: 'Disable name compression in DNS responses.',
      },
      {
        key: 'dns_config.enable_additional_node_meta_txt',
        kind: 'boolean',
        default: true,
        help: 'Add node metadata as TXT records to the additional section of DNS responses, even if the query did not request TXT records.',
      },
      {
        key: 'dns_config.allow_stale',
        kind: 'boolean',
        default: true,
        help: "Serve DNS from this agent's local copy of the data. If false, the agent contacts the leader for every query.",
      },
      {
        key: 'dns_config.max_stale',
        kind: 'duration',
        default: '87600h',
        help: 'How long the agent serves DNS from its local data after it last heard from the leader. After that, it contacts the leader for each query, and returns SERVFAIL if the leader does not respond.',
      },
      {
        key: 'dns_config.soa.refresh',
        kind: 'number',
        default: 3600,
        help: 'Refresh time in the SOA record, in seconds.',
      },
      { key: 'dns_config.soa.retry', kind: 'number', default: 600, help: 'Retry time in the SOA record, in seconds.' },
      {
        key: 'dns_config.soa.expire',
        kind: 'number',
        default: 86400,
        help: 'Expiry time in the SOA record, in seconds.',
      },
      {
        key: 'dns_config.soa.min_ttl',
        kind: 'number',
        default: 0,
        help: 'Minimum TTL in the SOA record, in seconds. Controls how long resolvers can cache negative responses.',
      },
      {
        key: 'dns_config.recursor_strategy',
        kind: 'text',
        default: 'sequential',
        help: 'Order in which to try recursors: `sequential` (as listed) or `random`.',
      },
      {
        key: 'dns_config.recursor_timeout',
        kind: 'duration',
        default: '2s',
        help: 'Timeout for a query to a recursor.',
      },
      {
        key: 'limits.dns_max_queries_per_client',
        kind: 'number',
        default: 0,
        help: 'Maximum UDP queries per second from one address. Above this rate, the client is told to retry over TCP. Set to 0 or less for no limit.',
      },
    ],
  },
  {
    title: 'Gossip encryption',
    options: [
      {
        key: 'encrypt',
        flag: 'encrypt',
        kind: 'text',
        value: 'key',
        isSecret: true,
        help: 'Gossip encryption key: 16, 24 or 32 bytes, base64-encoded. Generate a key with "registry keygen". After the first start, the agent uses the keyring in the data directory instead.',
      },
      {
        key: 'encrypt_verify_incoming',
        kind: 'boolean',
        default: true,
        help: 'Drop unencrypted incoming gossip if an encryption key is set (-encrypt).',
      },
      {
        key: 'encrypt_verify_outgoing',
        kind: 'boolean',
        default: true,
        help: 'Encrypt outgoing gossip if an encryption key is set (-encrypt). To enable encryption in an existing cluster, apply three steps to all agents in turn: set this option and `encrypt_verify_incoming` to false, then set this option to true, then set `encrypt_verify_incoming` to true.',
      },
      {
        key: 'disable_keyring_file',
        flag: 'disable-keyring-file',
        kind: 'boolean',
        default: false,
        help: 'Do not save the keyring in the data directory. The agent then uses -encrypt at every start, and key changes are lost on restart.',
      },
    ],
  },
  { title: 'TLS', options: [...tlsOptions] },
  { title: 'Access control', options: [...aclOptions] },
  {
    title: 'Logs and metrics',
    options: [
      {
        key: 'log_level',
        flag: 'log-level',
        kind: 'text',
        default: 'INFO',
        help: 'Minimum log level: TRACE, DEBUG, INFO, WARN or ERR.',
      },
      { key: 'log_json', flag: 'log-json', kind: 'boolean', default: false, help: 'Write log lines as JSON.' },
      {
        key: 'log_file',
        flag: 'log-file',
        kind: 'text',
        value: 'path',
        help: 'Also write logs to files. Specify a directory ending in /, or a file name, to which a timestamp is added.',
      },
      {
        key: 'log_rotate_bytes',
        flag: 'log-rotate-bytes',
        kind: 'number',
        default: 0,
        help: 'Rotate the log file (-log-file) when it reaches this size in bytes. Set to 0 for no limit.',
      },
      {
        key: 'log_rotate_duration',
        flag: 'log-rotate-duration',
        kind: 'duration',
        default: '24h',
        help: 'Rotate the log file (-log-file) after this much time.',
      },
      {
        key: 'log_rotate_max_files',
        flag: 'log-rotate-max-files',
        kind: 'number',
        default: 0,
        help: 'Number of old log files (-log-file) to keep. Set to 0 to keep all, or -1 to keep none.',
      },
      {
        key: 'enable_syslog',
        flag: 'syslog',
        kind: 'boolean',
        default: false,
        help: 'Also write logs to syslog, using the "logger" command from util-linux.',
      },
      {
        key: 'syslog_facility',
        kind: 'text',
        default: 'LOCAL0',
        help: 'Syslog facility to use with -syslog.',
      },
      {
        key: 'telemetry.prometheus_retention_time',
        kind: 'duration',
        default: '0s',
        help: 'If greater than 0, gauge names include the host name unless `telemetry.disable_hostname` is set. Regardless of this value, `/v1/agent/metrics?format=prometheus` is available and metrics do not expire.',
      },
      { key: 'telemetry.metrics_prefix', kind: 'text', default: 'consul', help: 'Prefix for metric names.' },
      {
        key: 'telemetry.disable_hostname',
        kind: 'boolean',
        default: false,
        help: 'Omit the host name from gauge names. Otherwise it is included when Prometheus, statsd or statsite is configured.',
      },
      {
        key: 'telemetry.statsd_address',
        kind: 'text',
        help: 'Address (host:port) of a statsd server. The agent sends metrics to it over UDP every 10 seconds.',
      },
      {
        key: 'telemetry.statsite_address',
        kind: 'text',
        help: 'Address (host:port) of a statsite server. The agent sends metrics to it over TCP every 10 seconds.',
      },
      {
        key: 'telemetry.filter_default',
        kind: 'boolean',
        default: true,
        help: 'Keep metrics that do not match any rule in `telemetry.prefix_filter`.',
      },
      {
        key: 'telemetry.prefix_filter',
        kind: 'list',
        help: 'Metric name prefixes to keep (+) or drop (-), such as `+consul.raft` or `-consul.http`. The longest matching prefix applies.',
      },
    ],
  },
  { title: 'Notifications and backups', options: [...notifyOptions, ...backupOptions] },
  { title: 'Legacy names', options: [...formerAclOptions] },
] as const satisfies readonly OptionGroup[]

export type OptionKey = (typeof optionGroups)[number]['options'][number]['key']

export const optionTable = optionGroups.flatMap(({ options }): readonly (AgentOption & { key: OptionKey })[] => options)

/** Flags without a key: they name files, or choose defaults. */
export const specialFlags: readonly Flag[] = [
  {
    name: 'config-file',
    takes: 'value',
    value: 'path',
    help: 'Configuration file in JSON or HCL. Can be repeated. Later files override earlier files.',
  },
  {
    name: 'config-dir',
    takes: 'value',
    value: 'path',
    help: 'Directory of *.json and *.hcl configuration files, which are loaded in alphabetical order. Can be repeated.',
  },
  {
    name: 'config-format',
    takes: 'value',
    value: 'json|hcl',
    help: 'Format of the configuration files, regardless of their extension. Default: JSON for *.json, otherwise HCL.',
  },
  {
    name: 'hcl',
    takes: 'value',
    value: 'text',
    help: "Inline HCL configuration, such as 'limits { http_max_conns_per_client = 50 }'. Can be repeated. Overrides all files and other flags.",
  },
  {
    name: 'dev',
    takes: 'nothing',
    help: 'Run a single development server that listens on loopback, saves no state and logs at DEBUG level.',
  },
]

/** Keys of Consul before 1.0, with their present names. */
export const formerKeys: Readonly<Record<string, OptionKey>> = {
  recursor: 'recursors',
  http_api_response_headers: 'http_config.response_headers',
  statsd_addr: 'telemetry.statsd_address',
  statsite_addr: 'telemetry.statsite_address',
  statsite_prefix: 'telemetry.metrics_prefix',
  'telemetry.statsite_prefix': 'telemetry.metrics_prefix',
}

/** Flags of older Consuls that wrappers still pass. Accepted with a warning. */
export const retiredFlags: readonly Flag[] = [
  { name: 'dc', takes: 'value', help: 'Use -datacenter instead.' },
  { name: 'atlas', takes: 'value', help: 'It is ignored.' },
  { name: 'atlas-token', takes: 'value', help: 'It is ignored.' },
  { name: 'atlas-endpoint', takes: 'value', help: 'It is ignored.' },
  { name: 'atlas-join', takes: 'nothing', help: 'It is ignored.' },
]
