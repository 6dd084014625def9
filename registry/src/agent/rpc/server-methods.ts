/**
 * The RPC methods that a server offers to other agents: forwarded writes, reads and session renewals; cluster formation; and
 * the log for observers. Each body is checked here before it is used.
 */
import { BadRequest, NotLeader } from '../../errors.ts'
import type { Io } from '../../io/io.ts'
import type { NodeId } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import type { Store } from '../../store/store.ts'
import type { AccessControl } from '../acl/access-control.ts'
import type { AclBootstrap, AclBootstrapRequest } from '../acl/acl-bootstrap.ts'
import type { AclReplication } from '../acl/replication.ts'
import type { Deadlines } from '../deadlines.ts'
import type { RenewReply, RenewRequest, Sessions } from '../leader/sessions.ts'
import type { BootstrapPromise, BootstrapRequest } from '../servers/bootstrap.ts'
import type { ClusterMerge } from '../servers/cluster-merge.ts'
import type { StatusReply } from '../servers/server-status.ts'
import type { Forward, ReadReply, ReadRequest, WriteReply, WriteRequest } from './forward.ts'
import type { FollowRequest } from './observer.ts'
import { parseFields } from './parse-fields.ts'
import type { Replication } from './replication.ts'
import { ReplicationFeed, type ReplicationFeedOptions } from './replication-feed.ts'
import type { RpcChannel } from './rpc-channel.ts'
import { registerStateTransfer } from './state-transfer.ts'

interface LeaveRequest {
  id: NodeId
}

export interface ServerMethodsOptions extends Pick<ReplicationFeedOptions, 'silentServers'> {
  io: Io
  self: NodeId
  /** Set while this server has no log in place of a damaged one: the cluster of that log, '' when it is not known. */
  lostLog: () => { cluster: string } | undefined
  deadlines: Deadlines
  rpc: RpcChannel
  replica: Replica
  replication: Replication
  store: Pick<Store, 'level' | 'snapshotWithoutSecrets'>
  forward: Forward
  sessions: Sessions
  aclBootstrap: AclBootstrap
  aclReplication: Pick<AclReplication, 'status' | 'catchUp'>
  promise: BootstrapPromise
  merge: Pick<ClusterMerge, 'isMergeable'>
  acl: Pick<AccessControl, 'enabled' | 'defaultPolicy'>
  /** A server that leaves asks the leader to remove it from the configuration. */
  onLeave: (id: NodeId) => Promise<void>
}

export function registerServerMethods(options: ServerMethodsOptions): void {
  const { io, rpc, replica, replication, forward, promise } = options
  rpc.register('write', async (body): Promise<WriteReply> => {
    const { cluster, data, tokenKey = '' } = parseFields<WriteRequest>(body, { cluster: 'string', data: 'object' })
    if (!(data instanceof Uint8Array)) throw new BadRequest('expected the command as bytes')
    if (typeof tokenKey !== 'string') throw new BadRequest('expected the token key as a string')
    forward.expectCluster(cluster)
    return forward.proposeForwarded({ data, tokenKey })
  })
  rpc.register('read', async (body): Promise<ReadReply> => {
    const { cluster, consistent } = parseFields<ReadRequest>(body, { cluster: 'string', consistent: 'boolean' })
    forward.expectCluster(cluster)
    return { index: await forward.readIndexAsLeader(consistent) }
  })
  rpc.register('renew', async (body): Promise<RenewReply> => {
    const { cluster, id } = parseFields<RenewRequest>(body, { cluster: 'string', id: 'string' })
    forward.expectCluster(cluster)
    return { session: (await options.sessions.renew(id)) ?? null }
  })
  rpc.register('acl.bootstrap', async (body) => {
    const { cluster, token } = parseFields<AclBootstrapRequest>(body, { cluster: 'string', token: 'object' })
    forward.expectCluster(cluster)
    await options.aclBootstrap.make(token)
    return true
  })
  const aclReplication = (body: unknown) => {
    forward.expectCluster(parseFields<{ cluster: string }>(body, { cluster: 'string' }).cluster)
    if (replica.status.role !== 'leader') throw new NotLeader()
    return options.aclReplication
  }
  rpc.register('acl.replication', (body) => aclReplication(body).status())
  rpc.register('acl.catchUp', (body) => aclReplication(body).catchUp())
  rpc.register('bootstrap', (body) => {
    const request = parseFields<BootstrapRequest>(body, { by: 'string' })
    return promise.answer(request, replica.status.hasState || options.lostLog() !== undefined, io.clock.now())
  })
  // Name the former cluster, so that the leader of another one does not add this server.
  const cluster = () => (replication.cluster === '' ? (options.lostLog()?.cluster ?? '') : replication.cluster)
  rpc.register('status', (): StatusReply => {
    const { isMergeable } = options.merge
    const { applied, leader } = replica.status
    const wall = Math.round(io.clock.wall())
    const status = { id: options.self, applied, cluster: cluster(), hasLeader: leader !== '', wall }
    return isMergeable ? { ...status, mergeable: true } : status
  })
  rpc.register('leave', async (body) => {
    await options.onLeave(parseFields<LeaveRequest>(body, { id: 'string' }).id)
    return true
  })
  const feed = new ReplicationFeed(options)
  rpc.register('follow', (body) =>
    feed.poll(
      parseFields<FollowRequest>(body, {
        cluster: 'string',
        index: 'number',
        term: 'number',
        leader: 'string',
        wait: 'number',
      }),
    ),
  )
  registerStateTransfer(options)
}
