/**
 * Decides when the leader of a cluster that becomes protected begins the next stage: when every agent has said that it has arrived
 * at the present one. Agents say so again every few seconds, so a new leader learns it soon.
 */
import type { Member, NodeName } from '../../model.ts'
import { type ClusterSecurity, type SecurityStage, securityStages } from '../../store/cluster-security.ts'
import type { TokenlessClient } from './tokenless-clients.ts'

/** Sent between agents: field names must stay. */
export interface Arrival {
  node: NodeName
  stage: SecurityStage
  /** The agent's clients without a token; absent before the stage that introduces tokens. */
  tokenless?: TokenlessClient[]
}

export class StageProgress {
  readonly #arrived = new Map<NodeName, Arrival>()

  /** Starts over, in a new term. */
  reset(): void {
    this.#arrived.clear()
  }

  onArrival(arrival: Arrival): void {
    this.#arrived.set(arrival.node, arrival)
  }

  /** The clients of all agents that send requests without a token. */
  tokenless(): (TokenlessClient & { node: NodeName })[] {
    return [...this.#arrived.values()].flatMap(({ node, tokenless = [] }) =>
      tokenless.map((client) => ({ node, ...client })),
    )
  }

  /** The obstacles to the next stage: a sentence for each agent. */
  obstacles({ stage, target }: ClusterSecurity, members: readonly Member[]): string[] {
    return members.flatMap(({ name, status }) => {
      if (status === 'left') return []
      // After the last stage nothing waits for an absent agent: it follows when it is back.
      if (status !== 'alive')
        return stage >= target ? [] : [`${name} is marked as ${status}: start it, or remove it with "force-leave"`]
      return (this.#arrived.get(name)?.stage ?? 0) >= stage ? [] : [`${name} has not completed this stage yet`]
    })
  }

  next(security: ClusterSecurity, members: readonly Member[]): SecurityStage | undefined {
    const { stage, target } = security
    if (stage >= target || this.obstacles(security, members).length > 0) return undefined
    return Object.values(securityStages).find((each) => each === stage + 1)
  }
}
