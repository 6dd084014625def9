/** The status of the cluster's level, and an operator's request to raise it, which any agent forwards to the leader. */
import { Refused } from '../../errors.ts'
import type { FormatVersion } from '../../format-versions.ts'
import type { Member } from '../../model.ts'
import type { FormatStatus, FormatVersionsApi, OperatorApi } from '../agent-api.ts'
import type { LeaderLoop } from '../leader/leader-loop.ts'
import type { Forward } from '../rpc/forward.ts'
import type { ExpectServer } from '../rpc/frame-receiver.ts'
import { parseFields } from '../rpc/parse-fields.ts'
import type { Replication } from '../rpc/replication.ts'
import type { RpcChannel } from '../rpc/rpc-channel.ts'
import { agentFormats, blocker, commonFormat } from './agent-formats.ts'

/** A request between agents. */
interface RaiseRequest {
  cluster: string
}

interface FormatVersionsOptions {
  forward: Forward
  replication: Replication
  rpc: RpcChannel
  operator: Pick<OperatorApi, 'servers'>
  members: () => readonly Member[]
  level: () => FormatVersion
  expectServer: ExpectServer
  /** Undefined on agents that are not servers. */
  leaderLoop: LeaderLoop | undefined
}

export class FormatVersions implements FormatVersionsApi {
  readonly #options: FormatVersionsOptions

  constructor(options: FormatVersionsOptions) {
    this.#options = options
    const { rpc, forward } = options
    if (options.leaderLoop === undefined) return
    rpc.register('raiseLevel', async (body, proof) => {
      options.expectServer(proof)
      forward.expectCluster(parseFields<RaiseRequest>(body, { cluster: 'string' }).cluster)
      await this.#raiseAsLeader()
      return true
    })
  }

  async status(stale: boolean): Promise<FormatStatus> {
    const { forward, members, operator, level } = this.#options
    // An agent that lags behind must not say that there is a way back to the previous build.
    if (!stale) await forward.waitUntilFresh(false)
    const servers = await operator.servers(true).catch(() => [])
    const agents = agentFormats(members(), { servers })
    const newest = Math.max(level(), ...agents.map((agent) => agent.level))
    return {
      level: level(),
      newest,
      agents,
      obstacles: newest === level() ? [] : agents.flatMap((agent) => blocker(agent, newest) ?? []),
    }
  }

  async raise(): Promise<FormatVersion> {
    const { forward, replication, level } = this.#options
    const { agents, newest, obstacles } = await this.status(false)
    const next = commonFormat(agents)
    if (newest === level()) return newest
    if (next <= level() || agents.some((agent) => blocker(agent, next) !== undefined)) {
      throw new Refused(`the cluster remains at data format level ${level()}: ${obstacles.join('; ')}`)
    }
    const request: RaiseRequest = { cluster: replication.cluster }
    await forward.requestLeader('raiseLevel', request, () => this.#raiseAsLeader())
    await forward.waitUntilFresh(false)
    return level()
  }

  async #raiseAsLeader(): Promise<void> {
    const { forward, leaderLoop } = this.#options
    await forward.readIndexAsLeader(false)
    await leaderLoop?.raiseLevel()
  }
}
