/** The stages of another host's outage, as this host sees the outage. Pure. */
import type { Millis } from 'registry/model'

/**
 * - `suspected`: the agent suspects the host. New connections to interchangeable replicas are redirected.
 * - `silent`: the host does not answer in the tunnel either. New connections to other replicas are refused.
 * - `failed`: gossip has confirmed the failure. Connections that another container can serve are reset.
 * - `lost`: all connections are reset.
 * - `returned`: the host answers again, but its containers may not listen yet. New connections are still redirected.
 * - `recovering`: only the replicas that are not ready are still redirected.
 */
export type OutageStage = 'suspected' | 'silent' | 'failed' | 'lost' | 'returned' | 'recovering'

export type OutageStages = ReadonlyMap<string, OutageStage>

/** Durations are counted in steps and not by a clock, so that a stall of this process is not taken for silence of the other host. */
export interface Outage {
  stage: OutageStage
  /** The duration of the unanswered probes since the last answer. */
  silence: Millis
  /** The time since a failed host has answered again. */
  sinceReturn?: Millis
}

export interface OutageEvidence {
  isSuspected: boolean
  /** Neither gossip nor the tunnel hears the host. */
  isDown: boolean
  /** Whether the last probe was answered. */
  isAnswered: boolean
  /** False if a firewall drops the probes. Silence then proves nothing. */
  usuallyAnswers: boolean
}

export const outageStep: Millis = 500
const silenceUntil = { silent: 1_000, failed: 5_000, lost: 60_000 }
const recoveryUntil = { recovering: 10_000, over: 120_000 }

export const newOutage: Outage = { stage: 'suspected', silence: 0 }

export const hasFailed = (stage: OutageStage | undefined): boolean => stage === 'failed' || stage === 'lost'

/** The outage after one more step. Undefined if the outage is over. */
export function nextOutage(before: Outage, evidence: OutageEvidence): Outage | undefined {
  const { isSuspected, isDown, isAnswered, usuallyAnswers } = evidence
  const silence = isAnswered ? 0 : before.silence + outageStep
  if (isDown && silence >= silenceUntil.failed)
    return { stage: silence >= silenceUntil.lost ? 'lost' : 'failed', silence }
  const sinceReturn = hasFailed(before.stage) ? 0 : before.sinceReturn
  // The agent stops suspecting a failed member before the tunnel's slower probes have confirmed the failure.
  const isSilent = usuallyAnswers && silence >= silenceUntil.silent && silence < silenceUntil.lost
  if (isSilent) return { stage: 'silent', silence }
  if (sinceReturn === undefined) return isSuspected || isDown ? { stage: 'suspected', silence } : undefined
  // The host's agent may start long after its tunnel.
  if (isSuspected || isDown) return { stage: 'returned', silence, sinceReturn: 0 }
  if (sinceReturn >= recoveryUntil.over) return undefined
  const stage = sinceReturn < recoveryUntil.recovering ? 'returned' : 'recovering'
  return { stage, silence, sinceReturn: sinceReturn + outageStep }
}
