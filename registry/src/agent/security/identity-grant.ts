/** The request with which a host asks a protected cluster for its certificate, and the grant that it gets. */
import type { NodeName } from '../../model.ts'
import type { SecurityStage } from '../../store/cluster-security.ts'
import type { HostTokens } from './host-tokens.ts'
import type { RotationStep } from './rotation-steps.ts'

/** Sent between agents: field names must stay. */
export interface IdentityRequest {
  node: NodeName
  role: 'server' | 'client'
  publicKey: string
  /** The addresses at which other agents reach the host. */
  addresses: string[]
  /** The host has no tokens yet, or lost ones. */
  withTokens: boolean
  /** The step of the host's present identity. The host also gets tokens if a rotation has replaced them since. */
  rotationStep?: RotationStep
  /** The server that has accepted the host's join token. Absent if the host asks for itself. */
  admittedBy?: NodeName
}

/** A non-server host's request to replace its expired certificate. Sent between agents: field names must stay. */
export interface SuccessorRequest extends Pick<IdentityRequest, 'publicKey' | 'addresses'> {
  /** Sign-in key of the token that the cluster gave to its agent. That token ends when the host is removed. */
  tokenKey: string
}

/** Sent between agents: field names must stay. */
export interface IdentityGrant {
  stage: SecurityStage
  /** The certificates of the trusted CAs: two during a rotation. */
  authority: string
  certificate: string
  /** The gossip keys, the primary one first. */
  gossipKeys: string[]
  /** The host's tokens; empty unless it needs new ones. */
  tokens: HostTokens
  /** The step that the host reaches with this grant; absent before the first rotation. */
  rotationStep?: RotationStep | undefined
}
