/** Decides whether this host votes, and waits for the votes. The cluster tolerates another failure only after the leader has promoted a new server. */
import { askCluster } from '../host/agent.ts'
import { commandFor } from '../host/host-commands.ts'
import type { Installation } from '../host/installation.ts'
import { patiently, print, say } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import type { Votes } from '../lib/questions.ts'
import type { Joining } from './state.ts'

/** @returns the value of READ_REPLICA */
export async function chooseVote({ host, agent, joinIp, hasData, options: { votes } }: Joining): Promise<string> {
  const saved = host.setting('READ_REPLICA')
  const value = votes === undefined ? saved : votes ? '' : 'yes'
  if (!/^(yes|no|)$/.test(value)) fail(`READ_REPLICA in compose/.env: expected yes or no, received "${value}"`)
  if (value !== 'yes') return value
  if (!joinIp && !hasData)
    fail(
      'the first host of a cluster must vote. Run this script with --vote, or pass the address of a member to join an existing cluster',
    )
  if (saved === 'yes' || !agent) return value
  const change = await askCluster(agent, 'demotion-risk', { host: host.name })
  if (change?.ok === false) fail(`--no-vote: ${change.obstacle}. Nothing was changed`)
  if (change?.effect) say(change.effect)
  return value
}

const hasNonVoters = ({ readReplica, options }: Joining): boolean =>
  readReplica === 'yes' || options.othersVote === false

export async function awaitVotes(run: Joining): Promise<Votes> {
  const names = [run.host, ...run.others].map(({ name }) => name)
  const [lack, change] = hasNonVoters(run)
    ? ['is not ready yet', 'update the list of servers']
    : ['has no vote yet', 'give the new servers a vote']
  if (!run.hasLeader)
    return { ok: false, obstacles: names.map((name) => `${name} ${lack}, because the cluster has not started`) }
  const answer = askCluster(run.agent, 'await-votes', { hosts: names, seconds: 60 })
  const silence = `cannot tell whether ${run.host.name} has a vote, because its agent is not responding`
  return (await patiently(`waiting for the leader to ${change}`, answer)) ?? { ok: false, obstacles: [silence] }
}

/** A `registry` command that works without the management token. */
export const withAgentToken = (host: Installation, words: string): string =>
  `${commandFor(host, 'registry')} ${words}${host.isSecure ? ' -token-file=/data/security/tokens/agent' : ''}`

export function sayVotes(run: Joining, votes: Votes): void {
  const { name } = run.host
  if (!votes.ok) {
    for (const obstacle of votes.obstacles) say(`warning: ${obstacle}`)
    if (hasNonVoters(run))
      say(
        'the leader updates the votes automatically. Before you stop any server, check the Voter column of this command:',
      )
    else
      say(
        'the leader grants the vote automatically. Before you stop any server, check that the Voter column of this command shows "true":',
      )
    print(`  ${withAgentToken(run.host, 'operator raft list-peers')}`)
    return
  }
  const { voters } = votes
  if (run.readReplica === 'yes')
    say(
      `${name} is a non-voting server: it stores all data, but writes do not depend on it. Voters in the cluster: ${voters}`,
    )
  else
    say(`${name} is a voter. Voters in the cluster: ${voters}${voters < 3 ? '; it needs 3 to tolerate a failure' : ''}`)
  if (run.options.othersVote === false) for (const other of run.others) say(`${other.name} is a non-voting server`)
  if (voters > 5)
    say(
      'five voters are enough for most clusters. To keep writes fast, run scripts/join.sh --no-vote on the additional hosts',
    )
}
