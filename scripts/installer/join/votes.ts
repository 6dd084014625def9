/** Decides whether this host votes, and waits for the votes. The cluster tolerates another failure only after the leader has promoted a new server. */
import { askCluster } from '../host/agent.ts'
import { commandFor } from '../host/host-commands.ts'
import type { Installation } from '../host/installation.ts'
import { patiently, print, say } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import type { Votes } from '../lib/questions.ts'
import type { HostDescription, JoinPlan, JoinRequest } from './plan.ts'

/** @returns the value of READ_REPLICA */
export async function chooseVote(
  { host, options: { votes } }: JoinRequest,
  { joinIp, hasData }: HostDescription,
): Promise<string> {
  const saved = host.setting('READ_REPLICA')
  const value = votes === undefined ? saved : votes ? '' : 'yes'
  if (!/^(yes|no|)$/.test(value)) fail(`READ_REPLICA in compose/.env: expected yes or no, received "${value}"`)
  if (value !== 'yes') return value
  if (host.isWitness) fail(`${host.name} is a witness, and must vote; run this script with --vote`)
  if (!joinIp && !hasData)
    fail(
      'the first host of a cluster must vote. Run this script with --vote, or pass the address of a member to join an existing cluster',
    )
  if (saved === 'yes' || !host.agent) return value
  const change = await askCluster(host.agent, 'demotion-risk', { host: host.name })
  if (change?.ok === false) fail(`--no-vote: ${change.obstacle}. Nothing was changed`)
  if (change?.effect) say(change.effect)
  return value
}

const hasNonVoters = ({ readReplica, options }: JoinPlan): boolean =>
  readReplica === 'yes' || options.othersVote === false

export async function awaitVotes(plan: JoinPlan, hasLeader: boolean): Promise<Votes> {
  const names = [plan.host, ...plan.others].map(({ name }) => name)
  const [lack, change] = hasNonVoters(plan)
    ? ['is not ready yet', 'update the list of servers']
    : ['has no vote yet', 'give the new servers a vote']
  if (!hasLeader)
    return { ok: false, obstacles: names.map((name) => `${name} ${lack}, because the cluster has not started`) }
  const answer = askCluster(plan.host.agent, 'await-votes', { hosts: names, seconds: 60 })
  const silence = `cannot tell whether ${plan.host.name} has a vote, because its agent is not responding`
  return (await patiently(`waiting for the leader to ${change}`, answer)) ?? { ok: false, obstacles: [silence] }
}

/** A `registry` command that works without the management token. */
export const withAgentToken = (host: Installation, words: string): string =>
  `${commandFor(host, 'registry')} ${words}${host.isSecure ? ' -token-file=/data/security/tokens/agent' : ''}`

export function sayVotes(plan: JoinPlan, votes: Votes): void {
  const { name } = plan.host
  if (!votes.ok) {
    for (const obstacle of votes.obstacles) say(`warning: ${obstacle}`)
    if (hasNonVoters(plan))
      say(
        'the leader updates the votes automatically. Before you stop any server, check the Voter column of this command:',
      )
    else
      say(
        'the leader grants the vote automatically. Before you stop any server, check that the Voter column of this command shows "true":',
      )
    print(`  ${withAgentToken(plan.host, 'operator raft list-peers')}`)
    return
  }
  const { voters } = votes
  if (plan.readReplica === 'yes')
    say(
      `${name} is a non-voting server: it stores all data, but writes do not depend on it. Voters in the cluster: ${voters}`,
    )
  else
    say(`${name} is a voter. Voters in the cluster: ${voters}${voters < 3 ? '; it needs 3 to tolerate a failure' : ''}`)
  if (plan.options.othersVote === false) for (const other of plan.others) say(`${other.name} is a non-voting server`)
  if (voters > 5)
    say(
      'five voters are enough for most clusters. To keep writes fast, run scripts/join.sh --no-vote on the additional hosts',
    )
}
