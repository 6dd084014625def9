/** How a host asks a protected cluster for its certificate, and what it gets. */
import type { NodeName } from '../../model.ts'
import type { SecurityStage } from '../../store/cluster-security.ts'
import type { HostTokens } from './host-tokens.ts'

/** Sent between agents: field names must stay. */
export interface IdentityRequest {
  node: NodeName
  role: 'server' | 'client'
  publicKey: string
  /** At which others reach the host. */
  addresses: string[]
  /** The host has no tokens yet, or lost ones. */
  withTokens: boolean
}

/** Of a host without a server whose certificate has ended. Sent between agents: field names must stay. */
export interface SuccessorRequest extends Pick<IdentityRequest, 'publicKey' | 'addresses'> {
  /** Sign-in key of the token that the cluster gave to its agent. That token ends when the host is removed. */
  tokenKey: string
}

/** Sent between agents: field names must stay. */
export interface IdentityGrant {
  stage: SecurityStage
  authority: string
  certificate: string
  /** The primary one first. */
  gossipKeys: string[]
  /** None if none were asked for. */
  tokens: HostTokens
}
