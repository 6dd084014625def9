/** Decides whether this host votes, and waits for the votes. The cluster tolerates another failure only after the leader has promoted a new server. */
import { askCluster } from '../host/agent.ts'
import { commandFor } from '../host/host-commands.ts'
import type { Installation } from '../host/installation.ts'
import { patiently, print, say } from '../host/terminal.ts'
import { fail } from '../lib/errors.ts'
import type { Answer } from '../lib/programs.ts'
import { linesOf } from '../lib/text.ts'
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
  const { no, text } = await askCluster(agent, ['demotion-risk', host.name])
  if (no) fail(`--no-vote: ${text}. Nothing was changed`)
  if (text) say(text)
  return value
}

const hasNonVoters = ({ readReplica, options }: Joining): boolean =>
  readReplica === 'yes' || options.othersVote === false

/** @returns the number of voters, or else a line for each host that is not ready */
export async function awaitVotes(run: Joining): Promise<Answer> {
  const names = [run.host, ...run.others].map(({ name }) => name)
  const [lack, change] = hasNonVoters(run)
    ? ['is not ready yet', 'update the list of servers']
    : ['has no vote yet', 'give the new servers a vote']
  if (run.hasLeader)
    return patiently(`waiting for the leader to ${change}`, askCluster(run.agent, ['await-votes', 60, ...names]))
  return {
    yes: false,
    no: true,
    text: names.map((name) => `${name} ${lack}, because the cluster has not started`).join('\n'),
  }
}

/** A `registry` command that works without the management token. */
export const withAgentToken = (host: Installation, words: string): string =>
  `${commandFor(host, 'registry')} ${words}${host.isSecure ? ' -token-file=/data/security/tokens/agent' : ''}`

export function sayVotes(run: Joining, { yes, text }: Answer): void {
  const { name } = run.host
  const voters = Number(text)
  if (!yes) {
    for (const line of linesOf(text || `cannot tell whether ${name} has a vote, because its agent is not responding`))
      say(`warning: ${line}`)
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
