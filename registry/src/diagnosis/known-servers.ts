/** The servers as an agent knows them by itself, for answers that do not wait for a leader. */
import type { KnownServersShape } from '../api/shapes.ts'
import { rfc3339Time } from '../formats/go-time.ts'
import type { Member } from '../model.ts'
import { folded } from '../store/table.ts'
import type { ClusterSurface } from './cluster-state.ts'
import { membersByRpcAddress, serverCounts } from './cluster-state.ts'

export function knownServers(surface: ClusterSurface): KnownServersShape {
  const members = membersByRpcAddress(surface.members('lan'))
  const { voters, answering, spare, away } = serverCounts(surface, surface.view)
  return {
    Agent: surface.identity.name,
    Leader: leaderShape(surface, members),
    Servers: { Voters: voters, Answering: answering, Spare: spare, Away: away },
  }
}

function leaderShape(surface: ClusterSurface, members: ReadonlyMap<string, Member>) {
  const address = surface.leader()
  if (address === '') return null
  const name = members.get(address)?.name ?? ''
  return { Node: name, Address: address, Term: surface.snapshots.term, Since: electionTime(surface, name) }
}

/** The time of the latest election; '' if another server won it, or the log of events does not go back that far. */
function electionTime({ view }: ClusterSurface, leader: string): string {
  for (const { kind, node, at } of view.clusterEvents().value) {
    if (kind === 'leader-elected') return folded(node) === folded(leader) ? rfc3339Time(at) : ''
  }
  return ''
}
