/**
 * Asks servers for their status before the leader adds them or replaces another server by them. Gossip may be outdated, most of
 * all on a server that was just started: the id may be gone, or another server may have the address now. So each reply names
 * the server's id, and replies of another server than expected are ignored.
 */
import { addressText } from '../../io/address.ts'
import type { Millis, NodeId } from '../../model.ts'
import type { Configuration } from '../../raft/message.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import type { ServerMember } from './bootstrap.ts'
import type { ServerStatus } from './server-changes.ts'

export interface StatusReply extends ServerStatus {
  id: NodeId
  /** The server's wall-clock time. Absent in replies of older builds. */
  wall?: Millis
}

/** The leader's duties wait this long for a server that does not answer. */
const statusTimeout: Millis = 1_000

type Server = Pick<ServerMember, 'id' | 'rpcAddress'>

/** Servers that do not vote yet, or that the Raft configuration has at another address than gossip. */
export function pendingVoters(candidates: readonly Server[], { servers }: Configuration): Server[] {
  const voting = new Map(servers.flatMap(({ id, address, voter }) => (voter ? [[id, address] as const] : [])))
  return candidates.filter(({ id, rpcAddress }) => voting.get(id) !== addressText(rpcAddress))
}

/** The status of each pending voter that answers with the expected id. */
export async function requestStatuses(
  rpc: Pick<RpcChannel, 'request'>,
  candidates: readonly Server[],
  configuration: Configuration,
): Promise<Map<NodeId, ServerStatus>> {
  const statuses = new Map<NodeId, ServerStatus>()
  await Promise.all(
    pendingVoters(candidates, configuration).map(async ({ id, rpcAddress }) => {
      const reply = (await rpc.request(rpcAddress, 'status', null, statusTimeout).catch(() => undefined)) as
        | StatusReply
        | undefined
      if (reply?.id === id) statuses.set(id, reply)
    }),
  )
  return statuses
}
