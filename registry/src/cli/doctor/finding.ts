/** Findings of the checks of `doctor`, and the facts that all checks share. */
import type { Client, ClusterStatusShape, SelfShape } from '../../client/client.ts'
import type { Environment } from '../agent-connection.ts'

export interface Finding {
  /** `skipped`: it could not be looked at, and the text says why; that alone is no fault. */
  status: 'ok' | 'skipped' | 'warning' | 'error'
  /** A sentence without a full stop. */
  text: string
  /** The remedy in words. */
  advice?: string
  /** The remedy to type, as it is: it must work on this host. */
  command?: string
}

/** The answer where commands find their agent. */
export type AgentAnswer =
  | {
      kind: 'agent'
      self: SelfShape
      /** Undefined: it is Consul, a first release, or needs another token. */
      status: ClusterStatusShape | undefined
    }
  /** An agent that does not tell without a token that may read it. */
  | { kind: 'guarded'; reason: string }
  /** An agent that can check no token, since it has reached no server. */
  | { kind: 'unserved'; reason: string }
  /** Something answers, and not as an agent. */
  | { kind: 'stranger'; reason: string }
  | { kind: 'silent'; reason: string }

export interface DoctorContext {
  /** Why the options or variables for the connection cannot be used. The others here are without them then. */
  connectionMistake?: string | undefined
  given: ReadonlyMap<string, string>
  environment: Environment
  /** Its time-out is short. */
  client: Client
  /** Asked once for all checks. Never rejects. */
  agent: Promise<AgentAnswer>
}

/** Not Consul, which has other options and answers less. */
export const isRollcall = ({ Stats }: SelfShape): boolean => Stats.runtime?.version?.startsWith('node') === true

export interface DoctorCheck {
  name: string
  /** Gathers facts and judges them. Changes nothing. A rejection means that the check could not be made. */
  run(context: DoctorContext): Promise<Finding[]>
}

export const ok = (text: string): Finding => ({ status: 'ok', text })
export const skipped = (text: string): Finding => ({ status: 'skipped', text })
