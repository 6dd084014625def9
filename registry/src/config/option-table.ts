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
        help: 'Name of this node, unique in the datacenter. Default: the host name.',
      },
      {
        key: 'node_id',
        flag: 'node-id',
        kind: 'text',
        help: 'UUID of this node. Default: made at the first start and kept.',
      },
      {
        key: 'node_meta',
        flag: 'node-meta',
        kind: 'map',
        value: 'key:value',
        help: 'Metadata of this node. May be repeated.',
      },
      { key: 'datacenter', flag: 'datacenter', kind: 'text', default: 'dc1', help: 'Datacenter of this agent.' },
      {
        key: 'data_dir',
        flag: 'data-dir',
        kind: 'text',
        help: 'Folder where the state is kept. Required unless -dev.',
      },
      { key: 'pid_file', flag: 'pid-file', kind: 'text', help: 'File that gets the process id while the agent runs.' },
    ],
  },
  {
    title: 'Addresses and ports',
    options: [
      {
        key: 'bind_addr',
        flag: 'bind',
        kind: 'text',
        default: '0.0.0.0',
        help: 'Address that the cluster ports listen on: an IP address or a template such as {{ GetPrivateIP }}.',
      },
      {
        key: 'advertise_addr',
        flag: 'advertise',
        kind: 'text',
        help: 'Address that others reach this agent at. Default: the bind address, or the private address of this host; with -bind=:: and no IPv4, its lasting IPv6 address.',
      },
      {
        key: 'advertise_addr_wan',
        flag: 'advertise-wan',
        kind: 'text',
        help: 'Address that agents of other datacenters reach this agent at. Default: -advertise.',
      },
      {
        key: 'client_addr',
        flag: 'client',
        kind: 'text',
        default: '127.0.0.1',
        help: 'Addresses, separated by spaces or commas, that HTTP, DNS and the command line port listen on.',
      },
      {
        key: 'addresses.http',
        kind: 'text',
        help: 'Addresses that HTTP listens on, in place of -client; also unix:///path, a socket instead of a port.',
      },
      {
        key: 'addresses.https',
        kind: 'text',
        help: 'Addresses that HTTPS listens on, in place of -client; also unix:///path, a socket instead of a port.',
      },
      {
        key: 'addresses.dns',
        flag: 'dns-bind',
        kind: 'text',
        help: 'Addresses that DNS listens on, in place of -client; also names of interfaces, such as docker0.',
      },
      { key: 'unix_sockets.user', kind: 'text', help: 'Owner of the Unix socket of HTTP: a name or a number.' },
      { key: 'unix_sockets.group', kind: 'text', help: 'Group of the Unix socket of HTTP: a name or a number.' },
      {
        key: 'unix_sockets.mode',
        kind: 'text',
        help: 'Permissions of the Unix socket of HTTP, in octal digits such as "0660".',
      },
      {
        key: 'serf_lan',
        flag: 'serf-lan-bind',
        kind: 'text',
        help: 'Address that gossip in the datacenter listens on. Default: -bind.',
      },
      {
        key: 'serf_wan',
        flag: 'serf-wan-bind',
        kind: 'text',
        help: 'Address that gossip between datacenters listens on. Default: -bind.',
      },
      {
        key: 'translate_wan_addrs',
        kind: 'boolean',
        default: false,
        help: 'Nodes and services of other datacenters are shown with their addresses tagged `wan`, over HTTP and DNS.',
        setting: 'translateWanAddresses',
        debug: 'TranslateWANAddrs',
      },
      { key: 'ports.http', flag: 'http-port', kind: 'port', default: 8500, help: 'Port of the HTTP API; -1 is off.' },
      {
        key: 'ports.https',
        flag: 'https-port',
        kind: 'port',
        default: -1,
        help: 'Port of the HTTP API over TLS, with `cert_file`; by convention 8501; -1 is off.',
      },
      { key: 'ports.dns', flag: 'dns-port', kind: 'port', default: 8600, help: 'Port of DNS, UDP and TCP; -1 is off.' },
      {
        key: 'ports.dns_default',
        kind: 'port',
        help: 'Port of DNS where `ports.dns` is not given, for images: an agent without the right to a port below 1024 takes 8600, with a warning.',
      },
      {
        key: 'ports.dns_network',
        flag: 'dns-network-port',
        kind: 'port',
        default: -1,
        help: 'Port of DNS for containers of the private network, which find services at their own addresses there; -1 is off.',
      },
      {
        key: 'ports.rpc',
        flag: 'rpc-port',
        kind: 'port',
        help: 'Second port of the HTTP API, for the command line; -1 is off. Default: 8400 as registry, off as consul.',
      },
      {
        key: 'ports.server',
        flag: 'server-port',
        kind: 'port',
        default: 8300,
        help: 'Port at which servers answer other agents, TCP.',
      },
      {
        key: 'ports.serf_lan',
        flag: 'serf-lan-port',
        kind: 'port',
        default: 8301,
        help: 'Port of gossip in the datacenter, TCP and UDP.',
      },
      {
        key: 'ports.serf_wan',
        flag: 'serf-wan-port',
        kind: 'port',
        default: 8302,
        help: 'Port of gossip between datacenters, TCP and UDP; servers only.',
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
        help: 'Agent to join at the start; a fresh agent that reaches none of them ends. May be repeated.',
      },
      {
        key: 'retry_join',
        flag: 'retry-join',
        kind: 'list',
        value: 'address',
        help: 'Agent to join at the start, tried again until one answers. May be repeated.',
      },
      {
        key: 'retry_interval',
        flag: 'retry-interval',
        kind: 'duration',
        default: '30s',
        help: 'Time between attempts of -retry-join; the first ones come sooner.',
        setting: 'retryInterval',
        least: 1,
        debug: 'RetryJoinIntervalLAN',
      },
      {
        key: 'retry_max',
        flag: 'retry-max',
        kind: 'number',
        default: 0,
        help: 'Attempts of -retry-join before giving up; 0 is for ever.',
        setting: 'retryMax',
        least: 0,
        debug: 'RetryJoinMaxAttemptsLAN',
      },
      {
        key: 'rejoin_after_leave',
        flag: 'rejoin',
        kind: 'boolean',
        default: false,
        help: 'Look for the members known before also after an explicit leave. An agent that did not leave always does.',
        setting: 'rejoinAfterLeave',
        debug: 'RejoinAfterLeave',
      },
      {
        key: 'start_join_wan',
        flag: 'join-wan',
        kind: 'list',
        value: 'address',
        help: 'Server of another datacenter to join. May be repeated.',
      },
      {
        key: 'retry_join_wan',
        flag: 'retry-join-wan',
        kind: 'list',
        value: 'address',
        help: 'Server of another datacenter to join, tried again until one answers. May be repeated.',
      },
      {
        key: 'retry_interval_wan',
        flag: 'retry-interval-wan',
        kind: 'duration',
        default: '30s',
        help: 'Time between attempts of -retry-join-wan; the first ones come sooner.',
        setting: 'retryIntervalWan',
        least: 1,
        debug: 'RetryJoinIntervalWAN',
      },
      {
        key: 'retry_max_wan',
        flag: 'retry-max-wan',
        kind: 'number',
        default: 0,
        help: 'Attempts of -retry-join-wan before giving up; 0 is for ever.',
        setting: 'retryMaxWan',
        least: 0,
        debug: 'RetryJoinMaxAttemptsWAN',
      },
      {
        key: 'leave_on_terminate',
        kind: 'boolean',
        help: 'Leave the cluster on SIGTERM. Default: true, but false for a server.',
      },
      {
        key: 'skip_leave_on_interrupt',
        kind: 'boolean',
        help: 'Do not leave the cluster on SIGINT. Default: false, but true for a server.',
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
        help: 'Run as a server: keep the log and vote.',
      },
      {
        key: 'bootstrap',
        flag: 'bootstrap',
        kind: 'boolean',
        default: false,
        help: 'Begin a cluster of this one server. Never give it to two servers.',
      },
      {
        key: 'bootstrap_expect',
        flag: 'bootstrap-expect',
        kind: 'number',
        default: 0,
        help: 'Begin the cluster once this many servers know each other. Never begins one beside a living cluster.',
      },
      {
        key: 'performance.leave_drain_time',
        kind: 'duration',
        default: '0s',
        help: 'Time for which a server that has left the cluster still answers requests.',
        setting: 'leaveDrain',
        debug: 'LeaveDrainTime',
      },
      {
        key: 'performance.raft_multiplier',
        kind: 'number',
        default: 1,
        help: 'Factor by which the election timeouts are longer, 1 to 10.',
      },
      {
        key: 'performance.rpc_hold_timeout',
        kind: 'duration',
        default: '7s',
        help: 'Longest time that a request waits for a leader.',
        setting: 'rpcHold',
        least: 1,
        debug: 'RPCHoldTimeout',
      },
      {
        key: 'autopilot.cleanup_dead_servers',
        kind: 'boolean',
        default: true,
        help: 'Remove failed servers, once a majority gets smaller by it or another server takes their place. The keys of `autopilot` count where the cluster has no such settings yet; "registry operator autopilot set-config" changes them.',
      },
      {
        key: 'autopilot.last_contact_threshold',
        kind: 'duration',
        default: '200ms',
        help: 'A server that has not answered the leader for longer than this is not healthy; at least three heartbeats.',
      },
      {
        key: 'autopilot.max_trailing_logs',
        kind: 'number',
        default: 250,
        help: "A server that lacks more than this many of the leader's last entries is not healthy.",
      },
      {
        key: 'autopilot.min_quorum',
        kind: 'number',
        default: 0,
        help: 'Remove no failed server when fewer voters than this would be left.',
      },
      {
        key: 'autopilot.server_stabilization_time',
        kind: 'duration',
        default: '10s',
        help: 'Time for which a new server must have been healthy before it votes; not in the first minute of a cluster.',
      },
      {
        key: 'autopilot.redundancy_zone_tag',
        kind: 'text',
        help: "Kept for Consul's users, and without effect.",
      },
      {
        key: 'autopilot.disable_upgrade_migration',
        kind: 'boolean',
        default: false,
        help: "Kept for Consul's users, and without effect.",
      },
      {
        key: 'autopilot.upgrade_version_tag',
        kind: 'text',
        help: "Kept for Consul's users, and without effect.",
      },
    ],
  },
  {
    title: 'Gossip',
    options: [
      {
        key: 'gossip_lan.gossip_interval',
        kind: 'duration',
        help: 'Time between two rounds of gossip in the datacenter; at least 100ms. Default: 200ms, with -dev 100ms.',
      },
      {
        key: 'gossip_lan.gossip_nodes',
        kind: 'number',
        help: 'Number of members that get news in a round of gossip in the datacenter. Default: 3.',
      },
      {
        key: 'gossip_lan.probe_interval',
        kind: 'duration',
        help: 'Time between two probes in the datacenter; at least 100ms. Default: 1s.',
      },
      {
        key: 'gossip_lan.probe_timeout',
        kind: 'duration',
        help: 'Time that a member of the datacenter has to answer a probe, before others are asked to probe it. Default: 500ms, with -dev 200ms.',
      },
      {
        key: 'gossip_lan.retransmit_mult',
        kind: 'number',
        help: 'News in the datacenter is sent this many times log10(members). Default: 4.',
      },
      {
        key: 'gossip_lan.suspicion_mult',
        kind: 'number',
        help: 'Time that a member of the datacenter has to refute a suspicion: this many times log10(members) probe intervals. Default: 4, with -dev 3.',
      },
      {
        key: 'gossip_wan.gossip_interval',
        kind: 'duration',
        help: 'Time between two rounds of gossip between datacenters; at least 100ms. Default: 500ms, with -dev 100ms.',
      },
      {
        key: 'gossip_wan.gossip_nodes',
        kind: 'number',
        help: 'Number of members that get news in a round of gossip between datacenters. Default: 3.',
      },
      {
        key: 'gossip_wan.probe_interval',
        kind: 'duration',
        help: 'Time between two probes between datacenters; at least 100ms. Default: 5s.',
      },
      {
        key: 'gossip_wan.probe_timeout',
        kind: 'duration',
        help: 'Time that a server of another datacenter has to answer a probe, before others are asked to probe it. Default: 3s, with -dev 200ms.',
      },
      {
        key: 'gossip_wan.retransmit_mult',
        kind: 'number',
        help: 'News between datacenters is sent this many times log10(members). Default: 4.',
      },
      {
        key: 'gossip_wan.suspicion_mult',
        kind: 'number',
        help: 'Time that a server of another datacenter has to refute a suspicion: this many times log10(members) probe intervals. Default: 6, with -dev 3.',
      },
      {
        key: 'reconnect_timeout',
        kind: 'duration',
        help: 'Time after which a failed member of the datacenter is forgotten. Default: 72h; better not below 8h.',
      },
      {
        key: 'advertise_reconnect_timeout',
        kind: 'duration',
        help: 'For agents that are no servers: time after which the others forget this one when it has failed. Default: their `reconnect_timeout`.',
      },
      {
        key: 'reconnect_timeout_wan',
        kind: 'duration',
        help: 'Time after which a failed server of another datacenter is forgotten. Default: 72h; better not below 8h.',
      },
    ],
  },
  {
    title: 'Services and checks',
    options: [
      {
        key: 'enable_script_checks',
        flag: 'enable-script-checks',
        kind: 'boolean',
        default: false,
        help: 'Let checks run programs on this host and in its Docker containers, also checks that are registered over HTTP: every client that may register one can then run any program here.',
      },
      {
        key: 'enable_local_script_checks',
        flag: 'enable-local-script-checks',
        kind: 'boolean',
        default: false,
        help: 'Let checks of configuration files run programs on this host and in its Docker containers; checks that are registered over HTTP may not.',
      },
      {
        key: 'disable_remote_exec',
        kind: 'boolean',
        default: true,
        help: 'Ignore commands of "registry exec". With false, every client that may write keys and fire events in this datacenter can run programs on this host.',
      },
      {
        key: 'check_update_interval',
        kind: 'duration',
        default: '5m',
        help: "Longest time after which a change of a check's output alone gets into the catalog.",
        setting: 'checkUpdateInterval',
        debug: 'CheckUpdateInterval',
      },
      {
        key: 'check_output_max_size',
        flag: 'check_output_max_size',
        kind: 'number',
        default: 4096,
        help: 'Most bytes that are kept of the output of a check; a check may ask for fewer.',
      },
      {
        key: 'discard_check_output',
        kind: 'boolean',
        default: false,
        help: 'Keep no output of checks: the catalog changes with their status only.',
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
        help: 'Time that a blocking query without `?wait` waits.',
      },
      {
        key: 'max_query_time',
        flag: 'max-query-time',
        kind: 'duration',
        default: '10m',
        help: 'Longest time that a blocking query may wait.',
      },
      {
        key: 'session_ttl_min',
        kind: 'duration',
        default: '10s',
        help: 'Shortest TTL of a session that is created at this agent.',
        setting: 'sessionTtlMin',
        least: 1,
      },
      {
        key: 'default_intention_policy',
        kind: 'text',
        help: '`allow` or `deny`: the answer of `intention check` where no intention counts. It stops no connection. Default: `acl.default_policy`.',
      },
      {
        key: 'http_config.response_headers',
        kind: 'map',
        help: 'Headers of every response of the HTTP API: names and values.',
      },
      {
        key: 'http_config.block_endpoints',
        kind: 'list',
        help: 'Beginnings of paths of the HTTP API that are answered with 403, such as `/v1/kv/`.',
      },
      {
        key: 'http_config.allow_write_http_from',
        flag: 'allow-write-http-from',
        value: 'network',
        kind: 'list',
        help: 'Networks such as `10.0.0.0/8` whose clients may change things over HTTP. Default: all.',
      },
      {
        key: 'http_config.max_header_bytes',
        kind: 'number',
        help: 'Bytes that the first line and the headers of a request may have; as in Consul, 4096 more are accepted. Default: 1 MiB.',
      },
      {
        key: 'http_config.use_cache',
        kind: 'boolean',
        default: true,
        help: "Answer requests with `?cached` from this agent's own store.",
      },
      {
        key: 'limits.http_max_conns_per_client',
        kind: 'number',
        default: 200,
        help: 'Most connections that one address may have to the HTTP ports; further ones are closed. 0 or less: no limit.',
      },
      {
        key: 'limits.request_limits.mode',
        kind: 'text',
        default: 'disabled',
        help: 'Limit the requests of each client of the HTTP API, by token or address: `disabled`, `permissive` (only logged) or `enforcing` (429).',
      },
      {
        key: 'limits.request_limits.read_rate',
        kind: 'number',
        default: -1,
        help: 'Most GET requests that a client may send in a second, with `limits.request_limits.mode`. Below 0: no limit.',
      },
      {
        key: 'limits.request_limits.write_rate',
        kind: 'number',
        default: -1,
        help: 'Most requests other than GET that a client may send in a second, with `limits.request_limits.mode`. Below 0: no limit.',
      },
      {
        key: 'limits.kv_max_value_size',
        kind: 'number',
        default: 524_288,
        help: 'Most bytes in the value of a key. 3145728 is the highest: an entry of the log holds no more.',
      },
      {
        key: 'limits.txn_max_req_len',
        kind: 'number',
        default: 524_288,
        help: 'Most bytes in the body of a transaction, which always has room for one value. 3145728 is the highest.',
      },
    ],
  },
  {
    title: 'Web page',
    options: [
      {
        key: 'ui',
        flag: 'ui',
        kind: 'boolean',
        default: true,
        help: 'Serve the web page; `-ui=false` turns it off.',
      },
      {
        key: 'ui_dir',
        flag: 'ui-dir',
        kind: 'text',
        value: 'path',
        help: 'Serve the files of this folder instead of the built-in web page.',
      },
      {
        key: 'ui_content_path',
        flag: 'ui-content-path',
        kind: 'text',
        value: 'path',
        default: '/ui/',
        help: 'Path of the web page.',
      },
      { key: 'ui_config.enabled', kind: 'boolean', help: 'Serve the web page. Newer spelling of `ui`.' },
      {
        key: 'ui_config.dir',
        kind: 'text',
        help: 'Serve the files of this folder instead of the built-in web page. Newer spelling of `ui_dir`.',
      },
      {
        key: 'ui_config.content_path',
        kind: 'text',
        help: 'Path of the web page. Newer spelling of `ui_content_path`.',
      },
      {
        key: 'ui_config.host_names',
        flag: 'ui-host-name',
        kind: 'list',
        value: 'name',
        help: "Name at which browsers may open the web page, besides IP addresses, `localhost` and this node's names. May be repeated.",
      },
      {
        key: 'ui_config.dashboard_url_templates',
        kind: 'map',
        help: 'Under the key `service`: a link on the web page of each service; `{{Service.Name}}` and `{{Datacenter}}` are replaced.',
      },
    ],
  },
  {
    title: 'DNS',
    options: [
      { key: 'domain', flag: 'domain', kind: 'text', default: 'consul.', help: 'Domain that DNS answers for.' },
      {
        key: 'alt_domain',
        flag: 'alt-domain',
        kind: 'text',
        help: 'A second domain that DNS answers for.',
      },
      {
        key: 'recursors',
        flag: 'recursor',
        kind: 'list',
        value: 'address',
        help: 'DNS server asked for names outside the domain. May be repeated.',
      },
      {
        key: 'dns_config.resolv_files',
        flag: 'resolv-file',
        kind: 'list',
        value: 'path',
        help: 'Without recursors, ask the name servers of this file, such as /etc/resolv.conf, and follow its changes. Of several files, the first one that names a server counts; flags come first.',
      },
      {
        key: 'dns_config.only_passing',
        kind: 'boolean',
        default: false,
        help: 'Leave instances with a warning out of DNS answers, like critical ones.',
      },
      { key: 'dns_config.node_ttl', kind: 'duration', default: '0s', help: 'TTL of DNS answers about nodes.' },
      { key: 'dns_config.service_ttl', kind: 'map', help: 'TTL of DNS answers about services, by name; `*` is any.' },
      {
        key: 'dns_config.udp_answer_limit',
        kind: 'number',
        default: 3,
        help: 'Most instances in a UDP answer to a question without EDNS; 0 is as many as fit.',
      },
      {
        key: 'dns_config.a_record_limit',
        kind: 'number',
        default: 0,
        help: 'Most A records in a DNS answer; 0 is no limit.',
      },
      {
        key: 'dns_config.enable_truncate',
        kind: 'boolean',
        default: false,
        help: 'Set TC in DNS answers from which records were left out.',
      },
      {
        key: 'dns_config.disable_compression',
        kind: 'boolean',
        default: false,
        help: 'Write every name in a DNS answer in full.',
      },
      {
        key: 'dns_config.enable_additional_node_meta_txt',
        kind: 'boolean',
        default: true,
        help: 'Put metadata of nodes, as TXT, beside DNS answers that were not asked for it.',
      },
      {
        key: 'dns_config.allow_stale',
        kind: 'boolean',
        default: true,
        help: 'Answer DNS from what this agent has. With false, the leader is asked each time.',
      },
      {
        key: 'dns_config.max_stale',
        kind: 'duration',
        default: '87600h',
        help: 'Longest time without news from the leader for which DNS answers from what this agent has. After it the leader is asked; without its answer: SERVFAIL.',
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
        help: 'Minimum TTL in the SOA record: seconds for which resolvers may remember that there is no such name.',
      },
      {
        key: 'dns_config.recursor_strategy',
        kind: 'text',
        default: 'sequential',
        help: 'Order in which recursors are asked: `sequential`, as they are listed, or `random`.',
      },
      {
        key: 'dns_config.recursor_timeout',
        kind: 'duration',
        default: '2s',
        help: 'Longest time that a recursor may take.',
      },
      {
        key: 'limits.dns_max_queries_per_client',
        kind: 'number',
        default: 0,
        help: 'Most questions in a second that one address may ask over UDP; for further ones it is sent to TCP. 0 or less: no limit.',
      },
    ],
  },
  {
    title: 'Encryption of gossip',
    options: [
      {
        key: 'encrypt',
        flag: 'encrypt',
        kind: 'text',
        value: 'key',
        isSecret: true,
        help: 'Key that encrypts gossip: base64 of 16, 24 or 32 bytes, made by "registry keygen". After the first start the keyring in the data directory counts instead.',
      },
      {
        key: 'encrypt_verify_incoming',
        kind: 'boolean',
        default: true,
        help: 'Drop gossip that is not encrypted, where there is a key (-encrypt).',
      },
      {
        key: 'encrypt_verify_outgoing',
        kind: 'boolean',
        default: true,
        help: 'Encrypt gossip that is sent, where there is a key (-encrypt). A running pool takes up encryption in steps: this and `encrypt_verify_incoming` false, then this true, then the other.',
      },
      {
        key: 'disable_keyring_file',
        flag: 'disable-keyring-file',
        kind: 'boolean',
        default: false,
        help: 'Keep no keyring in the data directory: -encrypt counts at every start, and changes of keys last until the next one.',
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
        help: 'Lowest level of log lines that are written: TRACE, DEBUG, INFO, WARN or ERR.',
      },
      { key: 'log_json', flag: 'log-json', kind: 'boolean', default: false, help: 'Write log lines as JSON.' },
      {
        key: 'log_file',
        flag: 'log-file',
        kind: 'text',
        value: 'path',
        help: 'Log to files, too: a folder with / at its end, or a name that the time is added to.',
      },
      {
        key: 'log_rotate_bytes',
        flag: 'log-rotate-bytes',
        kind: 'number',
        default: 0,
        help: 'Size in bytes at which a new log file begins, with -log-file; 0 is no limit.',
      },
      {
        key: 'log_rotate_duration',
        flag: 'log-rotate-duration',
        kind: 'duration',
        default: '24h',
        help: 'Time after which a new log file begins, with -log-file.',
      },
      {
        key: 'log_rotate_max_files',
        flag: 'log-rotate-max-files',
        kind: 'number',
        default: 0,
        help: 'Number of former log files that stay, with -log-file; 0 is all, -1 none.',
      },
      {
        key: 'enable_syslog',
        flag: 'syslog',
        kind: 'boolean',
        default: false,
        help: 'Log to syslog, too, through "logger" of util-linux.',
      },
      {
        key: 'syslog_facility',
        kind: 'text',
        default: 'LOCAL0',
        help: 'Facility of the log lines in syslog, with -syslog.',
      },
      {
        key: 'telemetry.prometheus_retention_time',
        kind: 'duration',
        default: '0s',
        help: "Above 0, names of gauges have this host's name in them unless telemetry.disable_hostname is set. `/v1/agent/metrics?format=prometheus` answers in any case, and nothing is forgotten.",
      },
      { key: 'telemetry.metrics_prefix', kind: 'text', default: 'consul', help: 'Beginning of the names of metrics.' },
      {
        key: 'telemetry.disable_hostname',
        kind: 'boolean',
        default: false,
        help: 'Leave the host name out of the names of gauges, where it stands once Prometheus, statsd or statsite are on.',
      },
      {
        key: 'telemetry.statsd_address',
        kind: 'text',
        help: 'Address of a statsd server, as host:port, which gets the metrics every 10 s over UDP.',
      },
      {
        key: 'telemetry.statsite_address',
        kind: 'text',
        help: 'Address of a statsite server, as host:port, which gets the metrics every 10 s over TCP.',
      },
      {
        key: 'telemetry.filter_default',
        kind: 'boolean',
        default: true,
        help: 'Keep metrics that `telemetry.prefix_filter` does not name.',
      },
      {
        key: 'telemetry.prefix_filter',
        kind: 'list',
        help: 'Beginnings of names of metrics with + or - before them: `+consul.raft` keeps, `-consul.http` drops; the longest counts.',
      },
    ],
  },
  { title: 'Messages about problems, and backups', options: [...notifyOptions, ...backupOptions] },
  { title: 'Former names', options: [...formerAclOptions] },
] as const satisfies readonly OptionGroup[]

export type OptionKey = (typeof optionGroups)[number]['options'][number]['key']

export const optionTable = optionGroups.flatMap(({ options }): readonly (AgentOption & { key: OptionKey })[] => options)

/** Flags without a key: they name files, or choose defaults. */
export const specialFlags: readonly Flag[] = [
  {
    name: 'config-file',
    takes: 'value',
    value: 'path',
    help: 'File with options, JSON or HCL. May be repeated; later wins.',
  },
  {
    name: 'config-dir',
    takes: 'value',
    value: 'path',
    help: 'Folder whose *.json and *.hcl files are read in name order. May be repeated.',
  },
  {
    name: 'config-format',
    takes: 'value',
    value: 'json|hcl',
    help: 'What files are, whatever their names. Default: HCL, but JSON for *.json.',
  },
  {
    name: 'hcl',
    takes: 'value',
    value: 'text',
    help: "Options as a file has them, such as 'limits { http_max_conns_per_client = 50 }'. May be repeated; wins over all.",
  },
  {
    name: 'dev',
    takes: 'nothing',
    help: 'A server of its own for trying things: on loopback, nothing kept, log level DEBUG.',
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
  { name: 'dc', takes: 'value', help: 'Former name of -datacenter.' },
  { name: 'atlas', takes: 'value', help: 'Ignored.' },
  { name: 'atlas-token', takes: 'value', help: 'Ignored.' },
  { name: 'atlas-endpoint', takes: 'value', help: 'Ignored.' },
  { name: 'atlas-join', takes: 'nothing', help: 'Ignored.' },
]
