/**
 * Merges two clusters that meet in one gossip pool, where nothing is lost by it. They come about when the first host of an
 * installation loses its disk and begins a cluster while the others cannot reach it, or when two hosts began alone.
 *
 * A server that is alone in its cluster, and whose cluster holds nothing of a client, abandons that cluster: it sets its log aside
 * and starts again as a new server, which the other cluster takes in like any server with an empty disk. A cluster of several
 * servers is never abandoned, so a partition that heals loses no data. If both clusters could go, the one with the larger id does.
 *
 * Relies on nothing that another server promises: if both went all the same, because one of them lost its last key in that moment,
 * they would be two new servers that begin one cluster together.
 */
import { addressText } from '../../io/address.ts'
import type { Io } from '../../io/io.ts'
import { autopilotDefault, type Millis } from '../../model.ts'
import type { Replica } from '../../replica/replica.ts'
import type { StoreView } from '../../store/view.ts'
import type { AgentOptions } from '../agent-options.ts'
import type { ReadRequest } from '../rpc/forward.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import type { NodeFile } from '../storage/node-file.ts'
import type { ServerMember } from './bootstrap.ts'
import { clientContents } from './client-contents.ts'
import type { ServerStatus } from './server-changes.ts'
import { requestStatuses } from './server-status.ts'

interface ClusterMergeOptions {
  io: Pick<Io, 'log'>
  agent: Pick<AgentOptions, 'name' | 'bootstrap' | 'canRestart' | 'autopilot' | 'protection'>
  nodeFile: Pick<NodeFile, 'id' | 'isIdGiven' | 'abandonLog'>
  rpc: Pick<RpcChannel, 'request'>
  replica: Pick<Replica, 'status' | 'stop'>
  view: StoreView
  /** Live servers of this datacenter. */
  servers(): ServerMember[]
  /** Asks the process to restart. */
  restart(): void
}

interface ForeignServer extends ServerMember {
  status: ServerStatus
}

/** How long the leader of another cluster may take to show that it has a majority. */
const confirmationTimeout: Millis = 3_000

/** A blocker that passes within moments, and is therefore not logged. */
const writesInProgress = 'has writes in progress'

export class ClusterMerge {
  readonly #options: ClusterMergeOptions
  #loggedReason = ''

  constructor(options: ClusterMergeOptions) {
    this.#options = options
  }

  /** This server would abandon its cluster for a larger one. Other servers ask for it, to decide which of two goes. */
  get isMergeable(): boolean {
    return this.#isAlone && this.#blocker() === undefined
  }

  /** Looks for another cluster, and joins it if nothing is lost by that. Safe to call at any time. */
  async run(): Promise<void> {
    const { rpc, replica, servers } = this.#options
    const known = servers()
    if (!this.#isAlone || known.length < 2) return
    const { configuration } = replica.status
    const statuses = await requestStatuses(rpc, known, configuration)
    const foreign = known.flatMap((server): ForeignServer[] => {
      const status = statuses.get(server.id)
      return status === undefined || ['', configuration.cluster].includes(status.cluster) ? [] : [{ ...server, status }]
    })
    const staying = foreign.filter(({ status }) => status.mergeable !== true || status.cluster < configuration.cluster)
    const [other] = staying
    if (other === undefined) return
    const blocker = this.#blocker()
    if (blocker !== undefined) this.#logOnce(other, blocker)
    else if (await this.#hasLeader(staying)) await this.#abandon(other)
  }

  /** Whether this is the only server of its cluster. */
  get #isAlone(): boolean {
    const { replica, nodeFile } = this.#options
    const { role, configuration } = replica.status
    return role === 'leader' && configuration.servers.length === 1 && configuration.servers[0]?.id === nodeFile.id
  }

  /** Why this server stays in its cluster; undefined: nothing keeps it there. */
  #blocker(): string | undefined {
    const { agent, nodeFile, replica, view } = this.#options
    // An operator wanted this cluster, or this id.
    if (agent.bootstrap) return 'runs with -bootstrap'
    if (agent.protection?.identity !== undefined || agent.protection?.founding !== undefined) {
      return 'has the certificates of a secured cluster'
    }
    if (nodeFile.isIdGiven) return 'runs with -node-id'
    if (agent.canRestart !== true) return 'cannot restart automatically'
    const { applied, lastIndex, proposalsWaiting } = replica.status
    if (applied !== lastIndex || proposalsWaiting > 0) return writesInProgress
    const contents = clientContents(view, agent.name, agent.autopilot ?? autopilotDefault)
    return contents && `holds ${contents}`
  }

  /** Whether these servers have a leader: without one they could not add this server. One may have been elected since their status. */
  async #hasLeader(servers: readonly ForeignServer[]): Promise<boolean> {
    const { rpc } = this.#options
    if (servers.some(({ status }) => status.hasLeader)) return true
    const answers = servers.map(({ rpcAddress, status: { cluster } }) => {
      const request: ReadRequest = { cluster, consistent: true }
      return rpc.request(rpcAddress, 'read', request, confirmationTimeout)
    })
    return Promise.any(answers).then(
      () => true,
      () => false,
    )
  }

  async #abandon({ name, status }: ForeignServer): Promise<void> {
    const { io, nodeFile, replica, restart } = this.#options
    // A client may have written meanwhile. No write fits between this check and the stop: neither waits.
    if (!this.isMergeable) return
    const stopped = replica.stop()
    const { cluster } = replica.status.configuration
    io.log(
      'warn',
      'consul',
      `this server's cluster has no data and no other servers, so the server is restarting to join the cluster of ${name}`,
      { abandoned: cluster, joining: status.cluster },
    )
    await stopped
    // If that cannot be written, this server comes back with its cluster, and tries again.
    await nodeFile.abandonLog().finally(restart)
  }

  #logOnce({ name, rpcAddress, status }: ForeignServer, blocker: string): void {
    const reason = `${status.cluster} ${blocker}`
    if (reason === this.#loggedReason || blocker === writesInProgress) return
    this.#loggedReason = reason
    this.#options.io.log(
      'warn',
      'consul',
      `this server ${blocker}, so it remains in a separate cluster from ${name} (cluster ${status.cluster}). ` +
        `To join that cluster, save this server's keys with "registry kv export >keys-$(date +%s).json", stop the server, ` +
        `empty its data directory, start it with -retry-join=${addressText(rpcAddress).replace(/:\d+$/, '')}, ` +
        'and restore the keys with "registry kv import @FILE"',
    )
  }
}
