/** Agents that do not reach each other, or do not let each other in, as this agent finds it. */
import type { PoolState } from '../../agent/agent-api.ts'
import { addressText, parseAddress } from '../../io/address.ts'
import { shortened } from '../../lib/counts.ts'
import { hasCode, type MessageCode } from '../../lib/message-codes.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { ClusterApi } from '../cluster-state.ts'
import type { Problem } from './problem.ts'

const seeHosts = { address: 'hosts', label: 'See the hosts' }
const seeDatacenters = { address: 'cluster', label: 'See the servers', command: 'registry members -wan' }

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
  if (api.leader() !== '') return channels.has('lan') && api.peers().length > 1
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
  'In a cluster that protects itself, "registry secure join-token" on a server lets a host join again.'

/** Consul's messages for a missing or wrong gossip encryption key. */
const gossipKeyMismatch = /remote state is (not )?encrypted|No installed keys/i

/** Remedies for refusals; the first match counts. Reasons arrive as text, also from older builds. */
const remedies: readonly Remedy[] = [
  {
    reason: /^x509: /,
    advice:
      'This agent does not accept the certificate of that server. It has to be valid now, name server.DATACENTER.DOMAIN, and be signed by ' +
      'an authority of ca_file here. Correct cert_file there or ca_file here, and reload that agent.',
    command: 'registry reload',
  },
  {
    reason: /tls: |\(verify_incoming\)/,
    advice:
      'Both need TLS, and this agent a valid certificate for clientAuth that an authority of ca_file there has signed. Correct ca_file, ' +
      `cert_file, key_file or verify_outgoing, and reload that agent. ${rejoinProtected}`,
    command: 'registry reload',
  },
  {
    reason: gossipKeyMismatch,
    advice:
      'On the host that lacks the gossip key of the cluster: stop the agent, delete serf/*.keyring in its data directory, and start it ' +
      `with -encrypt and the key that the others list. ${rejoinProtected}`,
    command: 'registry keyring -list',
    isThere: true,
  },
  {
    reason: 'same-node-id',
    advice:
      'If this host only got another address, that ends by itself. A copy needs a name of its own: start it with -node.',
    command: 'registry members',
    isThere: true,
  },
  {
    reason: 'duplicate-node-id',
    advice:
      'A copy without a log takes a new id by itself within three minutes, unless -node-id gives it. A copy of a server that had a ' +
      'cluster does not: stop it, delete node.json and raft/ in its data directory, and start it with -retry-join.',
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
        ? `${name} is not let in by the agent at ${address}`
        : `${name} has no TLS connection to the server at ${address}`,
      detail: [
        `${isTheirs ? 'It says' : 'The reason'}: ${sentence(reason)}`,
        others.length > 0 && ` Also at ${shortened(others)}.`,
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
    title: `${refused.name} runs, but is not let in`,
    detail: [
      gossipKeyMismatch.test(refused.reason)
        ? 'It has other gossip keys than this host. '
        : `The reason: ${sentence(refused.reason)} `,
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
        title: `Two agents are called ${name}`,
        detail: `The one at ${owner} has the name, and the one at ${other} does not get in: start that with another -node.`,
        next,
      }),
    ),
    ...withoutDatagrams.map(
      ({ name, address }): Problem => ({
        id: `datagrams-${name}`,
        topic: 'members',
        host: name,
        tone: 'warn',
        title: `${name} is reached over TCP, but not over UDP`,
        detail:
          'Failures are then noticed late. After a restart of Docker, a stale entry of connection tracking does this, and it ends by ' +
          `itself. Otherwise firewalls and published ports have to let UDP port ${address.port} through, both ways.`,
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
        title: `Two clusters are called ${dc}`,
        detail: `${one} and ${other} are not of one cluster, and requests of other datacenters for ${dc} go to either. Start the agents of one with another -datacenter.`,
        next: seeDatacenters,
      }
    }),
    ...lostDatacenters.map(({ name, servers }): Problem => {
      const names = servers.map((server) => server.name)
      return {
        id: `datacenter-${name}`,
        topic: 'members',
        tone: 'bad',
        title: `The datacenter ${name} cannot be reached`,
        detail:
          `None of its servers answers: ${shortened(names)}. Requests and names for it fail. Servers have to reach each other at ports ` +
          `8300 and 8302. If it is gone for good, "registry force-leave ${shellWord(names[0] ?? '')}" removes a server.`,
        next: seeDatacenters,
      }
    }),
  ]
}
