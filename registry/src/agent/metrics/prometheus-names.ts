/**
 * Our own metrics at `/metrics`: the same values as under Consul's names, by those names, with base units and an explanation, as
 * Prometheus recommends. Several may be one metric with different labels. Those of the process are there under Prometheus' own names.
 */
interface PrometheusName {
  /** The metric's name without the prefix `rollcall_`. */
  name: string
  help: string
  labels?: Readonly<Record<string, string>>
  /** The factor to the base unit. Default: 1; durations are converted from milliseconds. */
  factor?: number
}

const seconds = 0.001
const nanoseconds = 1e-9

const memberChanges = 'Changes of members that this agent has heard of.'
const roleChanges = 'How often this server became leader, candidate or follower.'
const diskWrites = 'Time until entries of the log were on the disk of this server.'
const writes = 'Time of writes on the leader, from the request until they were applied.'
const members = 'Living members of this datacenter.'
const dnsQueries = 'Time to answer DNS queries about our domain and about reverse names.'
const gossipBytes = 'Bytes of gossip.'

const write = (kind: string): PrometheusName => ({
  name: 'write_duration_seconds',
  help: writes,
  labels: { kind },
  factor: seconds,
})

export const prometheusNames: Readonly<Record<string, PrometheusName>> = {
  'acl.ResolveToken': {
    name: 'token_lookup_duration_seconds',
    help: 'Time to find out what a token may do.',
    factor: seconds,
  },
  'acl.apply': write('acl'),
  'agent.tls.cert.expiry': {
    name: 'certificate_remaining_seconds',
    help: 'Time until the first certificate of this agent ends.',
  },
  'api.http': {
    name: 'http_request_duration_seconds',
    help: 'Time of HTTP requests by endpoint, with the wait of blocking queries.',
    factor: seconds,
  },
  'autopilot.failure_tolerance': {
    name: 'servers_spare',
    help: 'How many more servers may fail before nothing can be written. Only the leader has it.',
  },
  'autopilot.healthy': { name: 'servers_healthy', help: '1 while all servers are healthy. Only the leader has it.' },
  'backup.age_seconds': { name: 'backup_age_seconds', help: 'Time since the last backup of this server.' },
  'backup.failing': { name: 'backup_failing', help: '1 while backups of this server fail.' },
  'catalog.deregister': write('catalog_deregister'),
  'catalog.register': write('catalog_register'),
  'client.rpc': { name: 'rpc_requests_sent_total', help: 'Requests that this agent sent to others.' },
  'client.rpc.failed': { name: 'rpc_requests_failed_total', help: 'Requests to other agents without an answer.' },
  'dns.answers': { name: 'dns_answers_total', help: 'Answers to DNS queries by response code.' },
  'dns.domain_query': {
    name: 'dns_query_duration_seconds',
    help: dnsQueries,
    labels: { kind: 'domain' },
    factor: seconds,
  },
  'dns.limited': { name: 'dns_queries_limited_total', help: 'DNS queries above the limit of a client.' },
  'dns.ptr_query': {
    name: 'dns_query_duration_seconds',
    help: dnsQueries,
    labels: { kind: 'reverse' },
    factor: seconds,
  },
  'dns.stale_queries': {
    name: 'dns_answers_stale_total',
    help: 'Answers to DNS queries while no leader had been heard for five seconds.',
  },
  'http.connections': { name: 'http_connections', help: 'Open HTTP connections.' },
  'kvs.apply': write('kv'),
  'leader.reapTombstones': write('tombstones'),
  'memberlist.health.score': {
    name: 'gossip_health_score',
    help: '0 while this agent answers probes in time; higher when it is slow itself.',
  },
  'memberlist.msg.suspect': { name: 'member_suspicions_total', help: 'Members that did not answer a probe.' },
  'memberlist.tcp.sent': {
    name: 'gossip_bytes_total',
    help: gossipBytes,
    labels: { direction: 'sent', protocol: 'tcp' },
  },
  'memberlist.udp.received': {
    name: 'gossip_bytes_total',
    help: gossipBytes,
    labels: { direction: 'received', protocol: 'udp' },
  },
  'memberlist.udp.sent': {
    name: 'gossip_bytes_total',
    help: gossipBytes,
    labels: { direction: 'sent', protocol: 'udp' },
  },
  'members.clients': { name: 'members', help: members, labels: { role: 'agent' } },
  'members.failed': { name: 'member_failed', help: '1 for each member that has failed and is not back.' },
  'members.servers': { name: 'members', help: members, labels: { role: 'server' } },
  'prepared-query.apply': write('prepared_query'),
  'raft.applied_index': { name: 'raft_applied_index', help: 'The last entry of the log that this server has applied.' },
  'raft.apply': { name: 'raft_proposals_total', help: 'Entries that this server, as the leader, added to the log.' },
  'raft.commitTime': {
    name: 'raft_commit_duration_seconds',
    help: 'Time until a majority had an entry on disk.',
    factor: seconds,
  },
  'raft.fsm.apply': {
    name: 'raft_apply_duration_seconds',
    help: 'Time to apply entries to the state.',
    factor: seconds,
  },
  'raft.last_index': { name: 'raft_last_index', help: 'The last entry in the log of this server.' },
  'raft.leader.dispatchLog': {
    name: 'raft_disk_write_duration_seconds',
    help: diskWrites,
    labels: { role: 'leader' },
    factor: seconds,
  },
  'raft.leader.lastContact': {
    name: 'raft_follower_silence_seconds',
    help: 'Time since the leader heard from a majority, when it looked.',
    factor: seconds,
  },
  'raft.peers': { name: 'raft_servers', help: 'Servers in the Raft configuration.' },
  'raft.rpc.appendEntries.storeLogs': {
    name: 'raft_disk_write_duration_seconds',
    help: diskWrites,
    labels: { role: 'follower' },
    factor: seconds,
  },
  'raft.snapshot.takeSnapshot': {
    name: 'raft_snapshot_duration_seconds',
    help: 'Time to take a snapshot of the state.',
    factor: seconds,
  },
  'raft.state.candidate': { name: 'raft_role_changes_total', help: roleChanges, labels: { role: 'candidate' } },
  'raft.state.follower': { name: 'raft_role_changes_total', help: roleChanges, labels: { role: 'follower' } },
  'raft.state.leader': { name: 'raft_role_changes_total', help: roleChanges, labels: { role: 'leader' } },
  'raft.transition.heartbeat_timeout': {
    name: 'raft_election_timeouts_total',
    help: 'How often this server heard no leader for too long.',
  },
  'raft.verify_leader': {
    name: 'raft_leader_confirmations_total',
    help: 'How often the leader asked a majority whether it still leads.',
  },
  'rpc.queries_blocking': { name: 'blocking_queries', help: 'Blocking queries that wait now.' },
  'rpc.query': { name: 'reads_total', help: 'Reads of the state at this agent.' },
  'rpc.request': { name: 'rpc_requests_received_total', help: 'Requests of other agents.' },
  'runtime.event_loop_delay': {
    name: 'event_loop_delay_seconds',
    help: 'How late work of this agent began: above 0.1, it lacks processor time.',
    factor: seconds,
  },
  'runtime.gc_pause_ns': { name: 'gc_pause_seconds', help: 'Pauses of garbage collection.', factor: nanoseconds },
  'serf.events': { name: 'user_events_total', help: 'User events that this agent received.' },
  'serf.member.failed': { name: 'member_changes_total', help: memberChanges, labels: { change: 'failed' } },
  'serf.member.flap': {
    name: 'member_flaps_total',
    help: 'Members that failed and were back within a minute.',
  },
  'serf.member.join': { name: 'member_changes_total', help: memberChanges, labels: { change: 'joined' } },
  'serf.member.left': { name: 'member_changes_total', help: memberChanges, labels: { change: 'left' } },
  'serf.member.update': { name: 'member_changes_total', help: memberChanges, labels: { change: 'updated' } },
  'server.isLeader': { name: 'is_leader', help: '1 on the leader, 0 on other servers.' },
  'session.apply': write('session'),
  'session_ttl.active': { name: 'sessions_with_ttl', help: 'Sessions with a TTL. Only the leader has it.' },
  'session_ttl.invalidate': write('session_expiry'),
  'state.checks': { name: 'checks', help: 'Health checks in the catalog by status.' },
  'state.kv_entries': { name: 'keys', help: 'Keys.' },
  'state.nodes': { name: 'nodes', help: 'Nodes in the catalog.' },
  'state.service_instances': { name: 'service_instances', help: 'Instances of services in the catalog.' },
  'state.services': { name: 'services', help: 'Services in the catalog.' },
  'txn.apply': write('transaction'),
}
