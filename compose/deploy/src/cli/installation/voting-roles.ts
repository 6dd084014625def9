/** Decides which new hosts vote, refuses a useless witness, and says what the voters mean for a cluster. Pure. */

import { votersMin } from 'rollcall-core/model/failover/failover-policy'
import type { HostFacts } from 'rollcall-installer/remote/facts'

type VotingHost = Pick<HostFacts, 'name' | 'cluster' | 'settings'> & {
  isWitness: boolean
  /** For a new host. Undefined if join.sh decides, which gives no vote to a host behind NAT. */
  votes?: boolean | undefined
}

const isVoter = ({ settings, votes }: VotingHost): boolean => votes ?? settings.READ_REPLICA !== 'yes'

/**
 * The new hosts that must vote, even behind NAT, for the cluster to have three voters. None if there are too few hosts, because two
 * voters fail more often than one.
 * @param hosts the hosts after the change, with those first that vote in any case
 */
export function neededVoters<Host extends VotingHost>(hosts: readonly Host[]): Host[] {
  const missing = votersMin - hosts.filter((host) => host.cluster && isVoter(host)).length
  const newHosts = hosts.filter(({ cluster }) => !cluster)
  return newHosts.length < missing ? [] : newHosts.slice(0, Math.max(0, missing))
}

/** @param hosts the hosts after the change */
export function witnessObstacle(witness: VotingHost, hosts: readonly VotingHost[]): string | undefined {
  const other = hosts.find((host) => host.isWitness && host !== witness)
  if (other)
    return `the cluster has the witness ${other.name} already; to exchange the witness, run "docker rollcall host replace ${other.name} USER@NEW"`
  const servers = hosts.filter((host) => !host.isWitness)
  if (servers.length < 2) return 'a witness needs two servers to vote with; list a second server'
  const nonVoting = servers.find((host) => !isVoter(host))
  if (nonVoting && servers.filter(isVoter).length < 2)
    return `a witness needs two servers that vote; run scripts/join.sh --vote in /opt/rollcall on ${nonVoting.name} first`
  return undefined
}

export function sizeNote(hosts: readonly VotingHost[]): string {
  const voters = hosts.filter(isVoter).length
  const witness = hosts.find(({ isWitness }) => isWitness)
  if (voters < Math.min(votersMin, hosts.length))
    return `Voters: ${voters} of ${hosts.length} hosts. The loss of a voter stops writes, and nothing fails over.`
  if (witness && hosts.length === 2)
    return `With one server and a witness, nothing fails over, and the loss of either stops writes. Add a server, or run "docker rollcall host remove ${witness.name}".`
  if (voters >= votersMin) return `With ${hosts.length} hosts, the cluster keeps working after the loss of any host.`
  if (voters === 2)
    return 'With two hosts, each can keep the backups of the other, but nothing fails over. After the loss of either, run "docker rollcall host remove --recover HOST". For failover, add a tiny third host with "docker rollcall host add --witness USER@HOST".'
  return 'With one host, the loss of that host stops everything. Send backups elsewhere with "docker rollcall backup target", or add hosts with "docker rollcall host add".'
}

export function witnessNotes(hosts: readonly VotingHost[]): string[] {
  const witness = hosts.find(({ isWitness, cluster }) => isWitness && !cluster)
  if (witness === undefined) return []
  const role = `The witness ${witness.name} only votes, and gets none of your containers, data or backups. It does hold the cluster's keys and tokens, so protect it like a server.`
  const backups =
    'While one of the two servers is down, no other host gets backups. Send backups elsewhere too, with "docker rollcall backup target".'
  return hosts.length === 3 ? [role, backups] : [role]
}
