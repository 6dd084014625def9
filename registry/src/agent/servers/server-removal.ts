/**
 * Removes servers from the Raft configuration. There are three ways:
 *  - The server leaves: before its process ends it asks the leader to be removed (`requestRemoval`). It has to answer until
 *    then, because the last of two servers has no majority without the other.
 *  - An operator removes it by `DELETE /v1/operator/raft/peer` (`operator.ts`).
 *  - The leader finds that it left or is dead, or that another server has taken its place (`server-changes.ts`).
 */
import { Busy, MajorityUnheard } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import { codeText } from '../../lib/message-codes.ts'
import type { Millis, NodeId } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import type { Deadlines } from '../deadlines.ts'
import type { Replication } from '../rpc/replication.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'

interface RemovalRequestOptions {
  io: Pick<Io, 'clock' | 'log'>
  self: NodeId
  deadlines: Pick<Deadlines, 'until' | 'stopped'>
  rpc: Pick<RpcChannel, 'request'>
  replication: Replication
}

/** The timeout of a removal: enough for an election and its first entry, but short, as the process is to end. */
const requestTimeout: Millis = 3_000
const requestPause: Millis = 50
const retryPause: Millis = 100

/**
 * As a server that leaves: asks the leader to remove it. Retries while no leader is known, for example after this server has
 * transferred its leadership. Resolves when it is removed, or after the timeout, which is logged.
 * @returns whether another server has confirmed the removal. As the leader, that server has all committed entries, and it
 * removes a server only while a majority of the remaining voters answers
 */
export async function requestRemoval({
  io,
  self,
  deadlines,
  rpc,
  replication,
}: RemovalRequestOptions): Promise<boolean> {
  // Without a cluster, or as its only server, there is nothing to change.
  if (replication.cluster === '' || (replication.isLeader && replication.peers.length <= 1)) return false
  const until = io.clock.now() + requestTimeout
  let reason = 'no known leader'
  for (;;) {
    const { leaderAddress, isLeader } = replication
    const left = until - io.clock.now()
    if (left <= 0 || deadlines.stopped) break
    if (isLeader) reason = 'no other server took over as leader'
    else if (leaderAddress !== undefined) {
      try {
        await rpc.request(leaderAddress, 'leave', { id: self }, left)
        return true
      } catch (error) {
        reason = (error as Error).message
      }
    }
    await deadlines.until(io.clock.now() + requestPause)
  }
  io.log(
    'warn',
    'consul',
    `the leader did not confirm the removal of this server: ${reason} ${codeText('leave-incomplete')}`,
  )
  return false
}

interface RemovalOptions {
  io: Pick<Io, 'clock'>
  deadlines: Pick<Deadlines, 'until' | 'stopped'>
  replica: Pick<Replica, 'status' | 'changeServers'>
  /** Also retry while a majority of the remaining voters does not answer. */
  waitForMajority?: boolean
  /** Ends the attempts. */
  isCancelled?: () => boolean
}

/** As the leader: removes a server. Retries while another change is under way, which may be this very removal. */
export async function removeServer(id: NodeId, options: RemovalOptions): Promise<void> {
  const { io, deadlines, replica, waitForMajority = false, isCancelled = () => false } = options
  while (replica.status.configuration.servers.some((server) => server.id === id) && !isCancelled()) {
    try {
      await replica.changeServers({ type: 'remove', id })
    } catch (error) {
      const isTransient = error instanceof Busy || (waitForMajority && error instanceof MajorityUnheard)
      if (!isTransient || deadlines.stopped) throw error
      await deadlines.until(io.clock.now() + retryPause)
    }
  }
}
