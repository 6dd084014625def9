/** The Stats of `GET /v1/agent/self` and of the command `info`: Consul's groups and names, with all values as strings. */
import type { Gossip } from '../../gossip/gossip.ts'
import { addressText } from '../../io/address.ts'
import type { Replica } from '../../replica/replica.ts'
import type { LocalApi } from '../agent-api.ts'
import type { Replication } from '../rpc/replication.ts'

interface Pool {
  gossip: Gossip
}

type Encrypted = { keyring: unknown } | undefined

type Group = Record<string, string>

interface StatisticsSources {
  options: { server: boolean; bootstrap: boolean; bootstrapExpect: number; version: string; runtime?: Group }
  local: LocalApi
  replication: Replication
  replica: Replica | undefined
  lan: Pool
  wan: Pool | undefined
  channels: { lan: Encrypted; wan: Encrypted }
  datacenters: number
}

export function statistics(parts: StatisticsSources): Record<string, Group> {
  const { options, local, replication, replica, lan, wan, channels } = parts
  const checks = local.checks()
  const ttls = checks.filter(({ definition }) => definition.how.type === 'ttl').length
  const { leaderAddress } = replication
  return {
    agent: {
      check_monitors: String(checks.length - ttls),
      check_ttls: String(ttls),
      checks: String(checks.length),
      services: String(local.services().length),
    },
    build: { prerelease: '', revision: '', version: options.version },
    consul: options.server
      ? {
          acl: 'disabled',
          bootstrap: String(options.bootstrap || options.bootstrapExpect === 1),
          known_datacenters: String(parts.datacenters),
          leader: String(replication.isLeader),
          leader_addr: leaderAddress === undefined ? '' : addressText(leaderAddress),
          server: 'true',
        }
      : { acl: 'disabled', known_servers: String(replication.peers.length), server: 'false' },
    ...(replica === undefined ? {} : { raft: raft(replica, replication) }),
    ...(options.runtime === undefined ? {} : { runtime: options.runtime }),
    serf_lan: serf(lan, channels.lan),
    ...(wan === undefined ? {} : { serf_wan: serf(wan, channels.wan) }),
  }
}

function raft({ status }: Replica, replication: Replication): Group {
  const servers = status.configuration.servers.map(
    ({ id, address, voter }) => `{Suffrage:${voter ? 'Voter' : 'Nonvoter'} ID:${id} Address:${address}}`,
  )
  const states = { leader: 'Leader', follower: 'Follower', candidate: 'Candidate', preCandidate: 'Candidate' }
  return {
    applied_index: String(status.applied),
    commit_index: String(status.commit),
    fsm_pending: String(status.commit - status.applied),
    last_contact: replication.isLeader
      ? '0'
      : replication.leader === ''
        ? 'never'
        : `${Math.round(status.lastContact)}ms`,
    last_log_index: String(status.lastIndex),
    last_log_term: String(status.lastTerm),
    last_snapshot_index: String(status.snapshotIndex),
    last_snapshot_term: String(status.snapshotTerm),
    latest_configuration: `[${servers.join(' ')}]`,
    // As Consul 1.8 shows it, whatever the index is.
    latest_configuration_index: '0',
    num_peers: String(Math.max(0, status.configuration.servers.length - 1)),
    protocol_version: '3',
    protocol_version_max: '3',
    protocol_version_min: '0',
    snapshot_version_max: '1',
    snapshot_version_min: '0',
    state: states[status.role],
    term: String(status.term),
  }
}

/** There are no Serf queries here, and coordinates are never reset, so those values are constant. */
function serf({ gossip }: Pool, channel: Encrypted): Group {
  const all = gossip.members()
  return {
    coordinate_resets: '0',
    encrypted: String(channel?.keyring !== undefined),
    event_queue: String(gossip.queuedUserEvents),
    event_time: String(gossip.eventClock),
    failed: String(all.filter(({ status }) => status === 'failed').length),
    health_score: String(gossip.health),
    intent_queue: String(gossip.queuedBroadcasts - gossip.queuedUserEvents),
    left: String(all.filter(({ status }) => status === 'left').length),
    member_time: String(gossip.self.incarnation),
    members: String(all.length),
    query_queue: '0',
    query_time: '1',
  }
}
