/** Findings of the checks of `doctor`, and the facts that all checks share. */
import type { Client, ClusterStatusShape, SelfShape } from '../../client/client.ts'
import type { ConnectOptions, Environment } from '../../client/node/connect-options.ts'

export interface Finding {
  /** `skipped`: it could not be inspected, and the text says why; that alone is no fault. */
  status: 'ok' | 'skipped' | 'warning' | 'error'
  /** A sentence without a full stop. */
  text: string
  /** The remedy in words. */
  advice?: string
  /** The remedy to type, as it is: it must work on this host. */
  command?: string
}

/** The answer at the address where commands look for their agent. */
export type AgentAnswer =
  | {
      kind: 'agent'
      self: SelfShape
      /** The cluster's status; undefined for Consul, the first release, or if another token is needed. */
      status: ClusterStatusShape | undefined
    }
  /** An agent that answers only to a token that may read it. */
  | { kind: 'guarded'; reason: string }
  /** An agent that can check no token, since it has reached no server. */
  | { kind: 'unserved'; reason: string }
  /** Something answers, but not as an agent. */
  | { kind: 'stranger'; reason: string; requiresTls?: boolean }
  | { kind: 'silent'; reason: string }

export interface DoctorContext {
  /** Why the connection's options or variables are unusable; the other fields ignore them then. */
  connectionError?: string | undefined
  connection: ConnectOptions
  /** Whether the address comes from `-http-addr`. */
  hasAddressFlag?: boolean
  /** The value of `-config-dir`. */
  configDir?: string | undefined
  environment: Environment
  /** A client with a short timeout. */
  client: Client
  /** The agent's answer, asked once for all checks. Never rejects. */
  agent: Promise<AgentAnswer>
}

/** Whether the agent is ours and not Consul, which has other options and answers less. */
export const isRollcall = ({ Stats }: SelfShape): boolean => Stats.runtime?.version?.startsWith('node') === true

export interface DoctorCheck {
  name: string
  /** Gathers facts and judges them. Changes nothing. A rejection means that the check could not be made. */
  run(context: DoctorContext): Promise<Finding[]>
}

export const ok = (text: string): Finding => ({ status: 'ok', text })
export const skipped = (text: string): Finding => ({ status: 'skipped', text })
