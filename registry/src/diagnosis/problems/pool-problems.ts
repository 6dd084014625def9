/** Agents that do not reach each other, or do not let each other in, as this agent finds it. */

import type { PoolState } from '../../agent/agent-api.ts'
import { addressText, parseAddress } from '../../io/address.ts'
import { shortened } from '../../lib/counts.ts'
import { hasCode, type MessageCode } from '../../lib/message-codes.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { isReadReplica } from '../../model.ts'
import type { ClusterApi } from '../cluster-state.ts'
import type { Problem } from './problem.ts'

const seeHosts = { address: 'hosts', label: 'View hosts' }
const seeDatacenters = { address: 'cluster', label: 'View servers', command: 'registry members -wan' }

/** The given problems, plus those of the gossip pool, as the overview shows them. */
export function withPoolProblems(api: ClusterApi, others: readonly Problem[]): Problem[] {
  const problems = api.poolState()
  // The other hosts are silent to an agent that is kept out, and it has no leader, for that one reason.
  const isHidden = isKeptOut(api, problems)
  const shown = others.filter(({ topic }) => !isHidden || (topic !== 'leader' && topic !== 'members'))
  return [
    ...refusalProblems(api, problems),
    ...memberProblems(problems),
    ...datacenterProblems(problems),
    ...shown.map((problem) => withRefusalReason(problem, problems)),
  ]
}

/** Whether this agent is outside of its cluster because of a problem of this file. */
export function isKeptOut(api: ClusterApi, problems: PoolState = api.poolState()): boolean {
  const { name, datacenter } = api.identity
  const hasNamesake = api.peers().length === 0 && problems.namesakes.some(([{ tags }]) => tags.dc === datacenter)
  const channels = new Set(problems.refusals.map(({ channel }) => channel))
  // A server that gossip refuses may go on to receive the log.
  if (api.leader() !== '') {
    const isReplica = () => api.members('lan').some((each) => each.name === name && isReadReplica(each.tags))
    return channels.has('lan') && (api.peers().length > 1 || isReplica())
  }
  return (
    channels.has('lan') ||
    channels.has('rpc') ||
    hasNamesake ||
    problems.nameConflicts.some((each) => each.name === name)
  )
}

interface Remedy {
  /** The code of the refusal, or a pattern for the wording of Go or Consul. */
  reason: MessageCode | RegExp
  advice: string
  command: string
  /** The command must run on the host that refuses. */
  isThere?: true
}

const rejoinProtected =
  'In a cluster secured with "registry secure", run "registry secure join-token" on a server to let the host join again.'

/** Consul's messages for a missing or wrong gossip encryption key. */
const gossipKeyMismatch = /remote state is (not )?encrypted|No installed keys/i

/** Remedies for refusals; the first match counts. Reasons arrive as text. */
const remedies: readonly Remedy[] = [
  {
    reason: /^x509: /,
    advice:
      "This agent does not accept the server's certificate. The certificate must be currently valid, include the name server.DATACENTER.DOMAIN, " +
      "and be signed by a CA in this agent's ca_file. Fix the server's cert_file or this agent's ca_file, then reload the agent that you changed.",
    command: 'registry reload',
  },
  {
    reason: /tls: |\(verify_incoming\)/,
    advice:
      "Both agents must use TLS, and this agent needs a valid clientAuth certificate signed by a CA in the server's ca_file. Fix ca_file, " +
      `cert_file, key_file or verify_outgoing, then reload the agent that you changed. ${rejoinProtected}`,
    command: 'registry reload',
  },
  {
    reason: gossipKeyMismatch,
    advice:
      "On the host that does not have the cluster's gossip encryption key, stop the agent and delete serf/*.keyring in its data directory. " +
      `Then start the agent with -encrypt and the key that the other hosts list. ${rejoinProtected}`,
    command: 'registry keyring -list',
    isThere: true,
  },
  {
    reason: 'same-node-id',
    advice:
      'If only the address of this host changed, the problem clears automatically. If this host is a clone of another host, start its agent with a different -node name.',
    command: 'registry members',
    isThere: true,
  },
  {
    reason: 'duplicate-node-id',
    advice:
      'A cloned agent with no Raft log generates a new node ID within three minutes, unless -node-id is set. A clone of a server that ' +
      'was in a cluster does not: stop it, delete node.json and raft/ in its data directory, and start it with -retry-join.',
    command: 'registry members -detailed',
    isThere: true,
  },
  { reason: 'duplicate-datacenter', advice: '', command: 'registry members -wan', isThere: true },
]
/** The fallback for reasons that contain their own advice. */
const plainRemedy: Remedy = { reason: /(?:)/, advice: '', command: 'registry members', isThere: true }

const remedyFor = (reason: string): Remedy =>
  remedies.find((each) =>
    typeof each.reason === 'string' ? hasCode(reason, each.reason) : each.reason.test(reason),
  ) ?? plainRemedy
const sentence = (reason: string): string => (/[.?]$/.test(reason) ? reason : `${reason}.`)

/** One problem for all agents that refuse for the same kind of reason. */
function refusalProblems({ identity: { name } }: ClusterApi, { refusals }: PoolState): Problem[] {
  const sorted = refusals.toSorted((one, other) => (one.address < other.address ? -1 : 1))
  return [...Map.groupBy(sorted, ({ reason }) => remedyFor(reason))].map(([{ advice, command, isThere }, group]) => {
    const { address, reason } = group[0] as PoolState['refusals'][number]
    const others = group.slice(1).map((each) => each.address)
    const isTheirs = isThere === true
    return {
      id: `refused-${address}`,
      topic: 'members',
      host: name,
      tone: 'bad',
      title: isTheirs
        ? `${name} is rejected by the agent at ${address}`
        : `${name} cannot establish a TLS connection to the server at ${address}`,
      detail: [
        `Reason: ${sentence(reason)}`,
        others.length > 0 && ` The same applies to ${shortened(others)}.`,
        advice !== '' && ` ${advice}`,
      ],
      next: { ...seeHosts, command, ...(isTheirs && { on: parseAddress(address).host }) },
    }
  })
}

/** A failed member whose agent runs, and is refused, is not silent. */
export function withRefusalReason(problem: Problem, { refusedMembers }: PoolState): Problem {
  const refused = problem.id.startsWith('silent/') && refusedMembers.find(({ name }) => name === problem.host)
  if (!refused) return problem
  return {
    ...problem,
    title: `${refused.name} is running, but is not allowed to join`,
    detail: [
      gossipKeyMismatch.test(refused.reason)
        ? 'Its gossip encryption keys do not match the keys on this host. '
        : `Reason: ${sentence(refused.reason)} `,
      problem.detail,
    ],
    next: { ...problem.next, command: 'registry status', on: refused.name },
  }
}

function memberProblems({ nameConflicts, withoutDatagrams }: PoolState): Problem[] {
  const next = { ...seeHosts, command: 'registry members -health' }
  return [
    ...nameConflicts.map(
      ({ name, owner, other }): Problem => ({
        id: `name-${other}`,
        topic: 'members',
        host: name,
        tone: 'bad',
        title: `Two agents are named ${name}`,
        detail: `The agent at ${owner} already has this name, so the agent at ${other} cannot join. Start the second agent with a different -node name.`,
        next,
      }),
    ),
    ...withoutDatagrams.map(
      ({ name, address }): Problem => ({
        id: `datagrams-${name}`,
        topic: 'members',
        host: name,
        tone: 'warn',
        title: `${name} is reachable over TCP, but not over UDP`,
        detail:
          'Failure detection is slower without UDP. After a Docker restart, a stale connection tracking entry can cause this, and the problem ' +
          `clears automatically. Otherwise, make sure that firewalls and published ports allow UDP port ${address.port} in both directions.`,
        next,
      }),
    ),
  ]
}

function datacenterProblems({ namesakes, lostDatacenters }: PoolState): Problem[] {
  return [
    ...namesakes.map((servers): Problem => {
      const [one, other] = servers.map(({ name, address }) => `${name} at ${addressText(address)}`).sort()
      const { dc } = servers[0].tags
      return {
        id: `namesakes-${dc}`,
        topic: 'members',
        tone: 'bad',
        title: `Two clusters use the datacenter name ${dc}`,
        detail: `${one} and ${other} belong to different clusters, so requests from other datacenters for ${dc} can go to either cluster. Start the agents of one cluster with a different -datacenter.`,
        next: seeDatacenters,
      }
    }),
    ...lostDatacenters.map(({ name, servers }): Problem => {
      const names = servers.map((server) => server.name)
      return {
        id: `datacenter-${name}`,
        topic: 'members',
        tone: 'bad',
        title: `Datacenter ${name} is unreachable`,
        detail:
          `None of its servers responds: ${shortened(names)}. Requests and DNS queries for this datacenter fail. Servers must be able to reach each other on ports ` +
          `8300 and 8302. If the datacenter was shut down permanently, remove each of its servers, for example with "registry force-leave ${shellWord(names[0] ?? '')}" on any host.`,
        next: seeDatacenters,
      }
    }),
  ]
}
