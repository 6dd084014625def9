/**
 * Operator requests: lists, checks and removes the servers of the Raft configuration, and transfers leadership. Any agent accepts
 * them and forwards them to the leader; a stale list comes from any server.
 */

import { BadRequest, NoLeader, NotLeader, Refused } from '../../errors.ts'
import { addressText } from '../../io/address.ts'
import type { Clock } from '../../io/io.ts'
import type { Millis, NodeId, NodeName } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import type { StoreView } from '../../store/view.ts'
import type { ClockDifference, HealthReport, OperatorApi, RaftServer } from '../agent-api.ts'
import type { LeaderLoop } from '../leader/leader-loop.ts'
import type { Pools } from '../members/pools.ts'
import { withoutStaleNames } from '../members/stale-names.ts'
import type { Forward } from '../rpc/forward.ts'
import type { ExpectServer } from '../rpc/frame-receiver.ts'
import type { Replication } from '../rpc/replication.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import { serverOf } from './bootstrap.ts'
import type { StatusReply } from './server-status.ts'

/** Requests between agents. */
interface ServersRequest {
  cluster: string
  stale: boolean
}
interface RemoveRequest {
  cluster: string
  id: NodeId
}
interface HealthRequest {
  cluster: string
}
interface TransferRequest {
  cluster: string
  /** The new leader; '': the most up-to-date voter. */
  to: NodeId
  /** The leader at the first attempt; '' if none was known. */
  from: NodeId
}

interface OperatorOptions {
  expectServer: ExpectServer
  forward: Forward
  replication: Replication
  rpc: RpcChannel
  pools: Pools
  view: StoreView
  datacenter: string
  /** Name of this agent. */
  self: NodeName
  clock: Pick<Clock, 'wall'>
  /** Undefined on agents that are not servers, like `leaderLoop`. */
  replica: Replica | undefined
  leaderLoop: LeaderLoop | undefined
}

const staleTimeout: Millis = 1_000
const clockTimeout: Millis = 1_000

export class Operator implements OperatorApi {
  readonly #options: OperatorOptions

  constructor(options: OperatorOptions) {
    this.#options = options
    if (options.replica !== undefined) this.#registerMethods(options.rpc)
  }

  async servers(stale: boolean): Promise<RaftServer[]> {
    const { forward, replication, rpc, pools, replica } = this.#options
    const { cluster } = replication
    if (stale && replica !== undefined && cluster !== '') return this.#known(replica)
    const request: ServersRequest = { cluster, stale }
    if (stale) {
      for (const { rpcAddress } of pools.servers()) {
        const reply = await rpc.request(rpcAddress, 'servers', request, staleTimeout).catch(() => undefined)
        if (reply !== undefined) return reply as RaftServer[]
      }
    }
    const lead = () => this.#lead((leader) => this.#known(leader))
    return (await forward.requestLeader('servers', { ...request, stale: false }, lead)) as RaftServer[]
  }

  async removeServer(which: { id: NodeId } | { address: string }): Promise<void> {
    const { forward, replication } = this.#options
    const servers = await this.servers(false)
    const found = servers.find((server) => ('id' in which ? server.id === which.id : server.address === which.address))
    if (found === undefined) {
      const selector = 'id' in which ? `id ${JSON.stringify(which.id)}` : `address ${JSON.stringify(which.address)}`
      throw new Refused(`${selector} was not found in the Raft configuration`)
    }
    const request: RemoveRequest = { cluster: replication.cluster, id: found.id }
    await forward.requestLeader('removeServer', request, () => this.#remove(found.id))
  }

  async health(): Promise<HealthReport> {
    const { forward, replication } = this.#options
    const request: HealthRequest = { cluster: replication.cluster }
    return (await forward.requestLeader('health', request, () => this.#health())) as HealthReport
  }

  async clocks(): Promise<ClockDifference[]> {
    const { rpc, pools, clock, self } = this.#options
    const differences = pools.servers().map(async ({ id, name, rpcAddress }): Promise<ClockDifference[]> => {
      if (name === self) return []
      const sent = clock.wall()
      const reply = await rpc.request(rpcAddress, 'status', null, clockTimeout).catch(() => undefined)
      const { id: answered, wall } = (reply ?? {}) as Partial<StatusReply>
      // The reply was made between question and answer: half of the round trip is the best guess.
      return answered !== id || wall === undefined
        ? []
        : [{ name, ahead: Math.round(wall - (sent + clock.wall()) / 2) }]
    })
    return (await Promise.all(differences)).flat()
  }

  async transferLeadership(to: NodeId = ''): Promise<void> {
    const { forward, replication } = this.#options
    if (replication.leader === '') await forward.waitUntilFresh(false)
    const request: TransferRequest = { cluster: replication.cluster, to, from: replication.leader }
    await forward.requestLeader('transferLeadership', request, () => this.#transfer(request))
  }

  #registerMethods(rpc: RpcChannel): void {
    const { forward, replication, replica, expectServer } = this.#options
    const expectCluster = <T extends { cluster: string }>(body: unknown): T => {
      const request = body as T
      if (typeof request?.cluster !== 'string') throw new BadRequest('expected a request with a cluster ID')
      forward.expectCluster(request.cluster)
      return request
    }
    rpc.register('servers', async (body) => {
      const { stale } = expectCluster<ServersRequest>(body)
      if (!stale) return this.#lead((leader) => this.#known(leader))
      if (replication.cluster === '' || replica === undefined) throw new NoLeader()
      return this.#known(replica)
    })
    rpc.register('removeServer', async (body, proof) => {
      expectServer(proof)
      const { id } = expectCluster<RemoveRequest>(body)
      if (typeof id !== 'string') throw new BadRequest('expected a server ID')
      await this.#remove(id)
      return true
    })
    rpc.register('health', (body) => {
      expectCluster<HealthRequest>(body)
      return this.#health()
    })
    rpc.register('transferLeadership', async (body, proof) => {
      expectServer(proof)
      const request = expectCluster<TransferRequest>(body)
      if (typeof request.to !== 'string') throw new BadRequest('expected a server ID or an empty string')
      await this.#transfer(request)
      return true
    })
  }

  #known(replica: Replica): RaftServer[] {
    const { pools, datacenter, self } = this.#options
    const { configuration, leader, lastIndex } = replica.status
    const lastIndexes = new Map(replica.servers().map((server) => [server.id, server.lastIndex]))
    const names = new Map(
      withoutStaleNames(pools.members('lan')).flatMap((member) => {
        const server = serverOf(member, datacenter)
        return server === undefined ? [] : [[addressText(server.rpcAddress), member.name] as const]
      }),
    )
    return configuration.servers.map(({ id, address, voter }) => ({
      id,
      name: names.get(address) ?? '',
      address,
      leader: id === leader,
      voter,
      lastIndex: names.get(address) === self ? lastIndex : (lastIndexes.get(id) ?? 0),
    }))
  }

  async #remove(id: NodeId): Promise<void> {
    await this.#lead(() => this.#options.leaderLoop?.remove(id))
  }

  async #transfer({ to, from }: TransferRequest): Promise<void> {
    await this.#lead(async (replica) => {
      // The sender repeats the request when a reply is lost, and when it sees the leader change.
      const { leader } = replica.status
      const isDone = to === '' ? from !== '' && from !== leader : to === leader
      if (isDone) return
      if (await (to === '' ? replica.transferLeadership() : replica.transferLeadership(to))) return
      const { servers } = replica.status.configuration
      const known = to === '' || servers.some(({ id, voter }) => id === to && voter)
      throw new Refused(
        known
          ? 'leadership was not transferred, because no other voter took over in time; check operator/autopilot/health'
          : `cannot find peer: no voter has the ID ${JSON.stringify(to)}; see operator/raft/configuration`,
      )
    })
  }

  async #health(): Promise<HealthReport> {
    const { leaderLoop, view } = this.#options
    const report = await this.#lead(() => leaderLoop?.health() as HealthReport)
    const servers = report.servers.map((server) => ({ ...server, meta: view.nodeById(server.id)?.meta ?? null }))
    return { ...report, servers }
  }

  /** Calls `act` once it is certain that this server is the leader. @throws NotLeader */
  async #lead<T>(act: (replica: Replica) => T): Promise<Awaited<T>> {
    const { forward, replica } = this.#options
    await forward.readIndexAsLeader(false)
    if (replica === undefined) throw new NotLeader()
    return await act(replica)
  }
}
