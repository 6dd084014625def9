/**
 * Decides when the leader raises the level of the cluster. A new cluster begins at the highest level that its agents know. One
 * that was upgraded stays where it is for a day in which all agents are well, so that there is a way back to the previous build;
 * an operator may end that time earlier.
 *
 * A cluster below `minimumFormat` cannot write, so it rises to that level at once. Only a running server without that level prevents
 * this: the cluster may need its vote.
 */
import { type FormatVersion, minimumFormat } from '../../format-versions.ts'
import type { Millis } from '../../model.ts'
import type { AgentFormat } from '../agent-api.ts'
import { blocker, commonFormat, outdatedServers } from './agent-formats.ts'

const trialPeriod: Millis = 24 * 60 * 60 * 1000

interface FormatSituation {
  now: Millis
  /** The level of the cluster. */
  level: FormatVersion
  agents: readonly AgentFormat[]
  /** No leader has done its duties in this cluster yet. */
  isNew: boolean
  /** Every server is healthy. */
  isHealthy: boolean
  /** The leader still sends its log to a removed server, which may not support the next level. */
  hasRemovedFollowers: boolean
}

export class FormatUpgrade {
  #wellSince: { level: FormatVersion; at: Millis } | undefined
  #requested = false

  /** An operator wants the cluster to rise as soon as it can. */
  request(): void {
    this.#requested = true
  }

  /** Starts over, in a new term. */
  reset(): void {
    this.#wellSince = undefined
    this.#requested = false
  }

  /** The level to raise the cluster to now. Call it often: healthy time is counted between the calls. */
  due(situation: FormatSituation): FormatVersion | undefined {
    const next = this.#commonLevelIfDue(situation)
    if (situation.level >= minimumFormat) return next
    return outdatedServers(situation.agents).length > 0 ? undefined : Math.max(minimumFormat, next ?? minimumFormat)
  }

  #commonLevelIfDue({
    now,
    level,
    agents,
    isNew,
    isHealthy,
    hasRemovedFollowers,
  }: FormatSituation): FormatVersion | undefined {
    if (hasRemovedFollowers) return undefined
    const next = commonFormat(agents)
    if (next <= level || agents.some((agent) => blocker(agent, next) !== undefined)) {
      this.reset()
      return undefined
    }
    if (isNew || this.#requested) return next
    if (!isHealthy) this.#wellSince = undefined
    else if (this.#wellSince?.level !== next) this.#wellSince = { level: next, at: now }
    return this.#wellSince !== undefined && now - this.#wellSince.at >= trialPeriod ? next : undefined
  }
}
