/** `operator raft list-peers`: the servers of the Raft configuration. */
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { columns, defineCommand } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { rollcallAgents } from './shared/rollcall-agents.ts'

export const listPeers = defineCommand({
  usage: 'operator raft list-peers [options]',
  takesNoArguments: true,
  help: `If the cluster has no leader, use -stale to show the agent's local copy of the Raft configuration.

    $ registry operator raft list-peers
    $ registry operator raft list-peers -stale`,
  errorPrefix: 'Error getting peers: Failed to retrieve raft configuration',
  flags: [datacenterFlag, staleFlag, formatFlag],
  async run(call) {
    const { client, calledAs, out, err, style } = call
    const isLeaderless = calledAs === 'registry' && (await client.status.leader()).value === ''
    const { value } = await client.operator.raftConfiguration(isLeaderless ? { stale: true } : {})
    if (isLeaderless)
      err(`The cluster has no leader, so this list is the agent's local copy. Run "registry status" to find the cause.`)
    if (printedAsJson(call, value)) return 0
    const titles = ['Node', 'ID', 'Address', 'State', 'Voter', 'RaftProtocol']
    const rows = value.Servers.map(({ ID, Node, Address, Leader, Voter, ProtocolVersion }) => [
      Node,
      ID,
      Address,
      Leader ? 'leader' : 'follower',
      String(Voter),
      ProtocolVersion,
    ])
    const agents = calledAs === 'registry' ? await rollcallAgents(client) : new Map<string, never>()
    if (agents.size > 0) {
      // Scripts count the columns, so each keeps its place.
      titles.push('Rollcall', 'Health')
      for (const row of rows) {
        const { Build = '', Status = 'unknown' } = agents.get(row[0] ?? '') ?? agents.get(row[2] ?? '') ?? {}
        row.push(Build || '-', style.out.health(Status === 'alive' ? 'good' : 'bad', Status))
      }
    }
    titles.push('Commit Index', 'Trails Leader By')
    const leaderIndex = value.Servers.find(({ Leader }) => Leader)?.LastIndex
    for (const [at, { Leader, LastIndex }] of value.Servers.entries()) {
      rows[at]?.push(
        String(LastIndex || '-'),
        Leader || !LastIndex || !leaderIndex ? '-' : commits(leaderIndex - LastIndex),
      )
    }
    for (const line of columns([titles, ...rows])) out(line)
    return 0
  },
})

const commits = (number: number) => `${number} ${number === 1 ? 'commit' : 'commits'}`
