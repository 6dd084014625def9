/**
 * Which tokens may write this node's rows of the catalog: for a service or check the one it was registered with, for the node the
 * agent's own. That one also removes whatever is gone here, and stands in for a token that has ended (`catalog-sync.ts`).
 */
import type { ServiceName } from '../../model.ts'
import type { AccessControl } from '../acl/access-control.ts'
import type { Registered } from './registration-notes.ts'

export interface RegisteredTokens {
  /** The key of the token that registered or removed it; '' for none. */
  tokenKeyOf(registered: Registered): string
  /** Whether the configuration defines it. */
  isConfigured(registered: Registered): boolean
}

/** The key of the token to try first; '' stands for the anonymous token. @param registered undefined: the node */
export function registrationKey(
  registered: Registered | undefined,
  local: RegisteredTokens,
  acl: Pick<AccessControl, 'ownKey'>,
): string {
  if (registered === undefined) return acl.ownKey('work')
  const ofFiles = local.isConfigured(registered) ? acl.ownKey('files') : ''
  return local.tokenKeyOf(registered) || ofFiles || acl.ownKey('default')
}

export const nodeRemedy = 'set acl.tokens.agent to a token that has a node identity for this node'

/** Advice on how to get the registration into the catalog. @param hasEnded its token does not exist */
export function registrationRemedy(registered: Registered, local: RegisteredTokens, hasEnded: boolean): string {
  const kind = 'service' in registered ? 'service' : 'check'
  if (local.tokenKeyOf(registered) !== '') {
    return hasEnded
      ? `the token for this ${kind} does not exist: register the ${kind} again with a valid token`
      : `the token that registered this ${kind} needs write permission for it`
  }
  return local.isConfigured(registered)
    ? 'add a token to the definition, or set acl.tokens.config_file_service_registration'
    : `register the ${kind} with a token, or set acl.tokens.default`
}

/** A write to the catalog that no token of this agent may do. Field names and values are the facts of a notice. */
export interface RefusedWrite {
  /** `service web1`, `check disk`, or `node` for the node itself and for removals from it. */
  subject: string
  /** The name of the service that it is about; '' for the node and its checks. */
  service: ServiceName
  /** Where a better token belongs: into the definition in a file, into the request that registers it, or to the agent. */
  origin: 'file' | 'request' | 'agent'
  /** `none`: only the anonymous or the default token was there, which stand for every client. */
  token: 'none' | 'ended' | 'denied'
  /** The accessor of the token, if it was denied. */
  accessor: string
}
