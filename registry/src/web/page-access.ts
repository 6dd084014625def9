/**
 * The rights of a request's browser: the agent as the token of its sign-in may use it. This is looked up for each
 * rendering, so a page that is left open follows the rights, and shows nothing more once the token is gone.
 */

import type { RequiredPermission } from '../acl/access.ts'
import { tokenRules } from '../acl/token-authorizer.ts'
import { authorizedApi } from '../agent/acl/authorized-api.ts'
import type { AgentApi, SelfApi, StateApi, TokenAccess } from '../agent/agent-api.ts'
import { AclNotFound, PermissionDenied } from '../errors.ts'
import type { Steps } from '../lib/steps.ts'

export interface PageAccess {
  /** All that pages may use of the agent. */
  api: AgentApi
  /** The token of the sign-in, else the agent's, else the anonymous one; undefined without access control. */
  token: TokenAccess | undefined
  /** `lost`: the token of the sign-in is gone. */
  signIn: 'none' | 'present' | 'lost'
  /** How much of the cluster there is to see. */
  extent: 'everything' | 'part' | 'nothing'
}

/** @param signInKey the browser's key; '' if nobody has signed in there */
export function pageAccess(agent: AgentApi, signInKey: string): PageAccess {
  if (!agent.acl.enabled) return { api: agent, token: undefined, signIn: 'none', extent: 'everything' }
  try {
    const token = tokenOf(agent, signInKey)
    const signIn = token.origin === 'request' ? 'present' : 'none'
    return { api: authorizedApi(agent, token), token, signIn, extent: extentOf(agent, token) }
  } catch (error) {
    if (!(error instanceof AclNotFound)) throw error
    const api = authorizedApi(agent, nobody)
    return { api, token: nobody, signIn: signInKey === '' ? 'none' : 'lost', extent: 'nothing' }
  }
}

/** Builds the authorizer that `pageAccess` needs. */
export function* authorizerSteps(agent: AgentApi, signInKey: string): Steps {
  try {
    if (agent.acl.enabled) yield* tokenOf(agent, signInKey).pendingSteps?.() ?? []
  } catch (error) {
    if (!(error instanceof AclNotFound)) throw error
  }
}

/** @throws AclNotFound */
const tokenOf = ({ acl }: AgentApi, signInKey: string): TokenAccess =>
  signInKey === '' ? acl.access('') : acl.signedInAccess(signInKey)

/** @throws PermissionDenied */
export function expectPermission({ token }: PageAccess, need: RequiredPermission): void {
  if (token?.authorizer.allows(need.resource, need.access, need.name) === false) {
    throw new PermissionDenied(undefined, need)
  }
}

/** Stands in for a token that is gone. */
const nobody: TokenAccess = {
  accessor: '',
  key: '',
  description: '',
  origin: 'anonymous',
  authorizer: {
    allows: () => false,
    allowsAllBelow: () => false,
    decision: () => ({ allowed: false, rule: undefined, source: undefined }),
  },
}

const shown = ['node', 'service', 'key', 'session'] as const

/** @throws AclNotFound */
function extentOf({ view, identity }: SelfApi & StateApi, { accessor, authorizer }: TokenAccess): PageAccess['extent'] {
  if (shown.every((resource) => authorizer.allowsAllBelow(resource, 'read', ''))) return 'everything'
  // Allowed by the default policy, or by the rules of a token that is not in the state.
  if (shown.some((resource) => authorizer.allows(resource, 'read', ''))) return 'part'
  const row = view.acl.token(accessor)
  const rules = row === undefined ? [] : tokenRules(row, view.acl, identity.datacenter)
  return rules.some(({ level }) => level !== 'deny') ? 'part' : 'nothing'
}
