/**
 * This host's identity in a protected cluster: its certificate and key, the cluster's authority, its agent's token, and
 * how far it has followed the cluster (`store/cluster-security.ts`). A file of the data directory, so that an agent
 * speaks TLS from its first connection on; `registry secure join` writes it before the first start.
 */
import type { Disk } from '../../io/io.ts'
import type { TlsIdentity } from '../../io/tls-settings.ts'
import { type SecurityStage, securityStages } from '../../store/cluster-security.ts'
import { loadWithSecret, saveJson } from '../storage/json-file.ts'
import type { RotationStep } from './rotation-steps.ts'

export interface HostIdentity {
  stage: SecurityStage
  tls: TlsIdentity
  /** Secret of the token with which the agent writes its node and services to the catalog; '' until it has one. */
  agentToken: string
  /** How far the host has followed the rotations of the cluster's secrets; absent before the first one. */
  rotationStep?: RotationStep | undefined
}

type StoredIdentity = Pick<HostIdentity, 'stage' | 'rotationStep'> & Omit<TlsIdentity, 'key'>

const file = 'security/identity.json'

/** Returns undefined if the cluster does not protect itself. @throws Corrupt, TooNew */
export async function loadIdentity(disk: Pick<Disk, 'read'>): Promise<HostIdentity | undefined> {
  const { document, secret } = await loadWithSecret(disk, file)
  if (document === undefined) return undefined
  const { stage, authorities, certificate, rotationStep } = document as StoredIdentity
  const { key, agentToken } = JSON.parse(secret) as { key: string; agentToken: string }
  return { stage, tls: { authorities, certificate, key }, agentToken, ...(rotationStep && { rotationStep }) }
}

export function saveIdentity(disk: Disk, { stage, tls, agentToken, rotationStep }: HostIdentity): Promise<void> {
  const { key, ...open } = tls
  return saveJson(disk, file, { stage, ...open, rotationStep }, JSON.stringify({ key, agentToken }))
}

/** The TLS configuration of an agent's connections. */
export interface ClusterTls {
  identity: TlsIdentity
  verifyIncoming: boolean
  verifyOutgoing: boolean
}

export function clusterTls({ stage, tls }: Pick<HostIdentity, 'stage' | 'tls'>): ClusterTls {
  // A new host finds the authority in the chain, and compares it with the fingerprint in its join token.
  const certificate = `${tls.certificate}${tls.authorities}`
  return { identity: { ...tls, certificate }, ...connectionRules(stage) }
}

/** The TLS and gossip rules of a stage. */
export function connectionRules(stage: SecurityStage): { verifyIncoming: boolean; verifyOutgoing: boolean } {
  return { verifyOutgoing: stage >= securityStages.outgoing, verifyIncoming: stage >= securityStages.incoming }
}
