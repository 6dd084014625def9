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
  /** The server's wall-clock time. */
  wall: Millis
}

/** The leader's duties wait this long for a server that does not answer. */
const statusTimeout: Millis = 1_000

type Server = Pick<ServerMember, 'id' | 'rpcAddress' | 'readReplica'>

/** Servers that the Raft configuration lacks, or has with another address or vote than they advertise in gossip. */
export function pendingServers(candidates: readonly Server[], { servers }: Configuration): Server[] {
  return candidates.filter(({ id, rpcAddress, readReplica }) => {
    const listed = servers.find((server) => server.id === id)
    return listed?.address !== addressText(rpcAddress) || listed.voter === readReplica
  })
}

/** The status of each pending server that answers with the expected id. */
export async function requestStatuses(
  rpc: Pick<RpcChannel, 'request'>,
  candidates: readonly Server[],
  configuration: Configuration,
): Promise<Map<NodeId, ServerStatus>> {
  const statuses = new Map<NodeId, ServerStatus>()
  await Promise.all(
    pendingServers(candidates, configuration).map(async ({ id, rpcAddress }) => {
      const reply = (await rpc.request(rpcAddress, 'status', null, statusTimeout).catch(() => undefined)) as
        | StatusReply
        | undefined
      if (reply?.id === id) statuses.set(id, reply)
    }),
  )
  return statuses
}
