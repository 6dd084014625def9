/**
 * What the browser of a request may see and do: the agent as the token of its sign-in may use it. This is looked up for each
 * rendering, so a page that is left open follows the rights, and shows nothing more once the token is gone.
 */

import type { Need } from '../acl/access.ts'
import { tokenRules } from '../acl/token-authorizer.ts'
import { restrictedSurface } from '../agent/acl/restricted-surface.ts'
import type { AgentSurface, SelfSurface, StateSurface, TokenAccess } from '../agent/surface.ts'
import { AclNotFound, PermissionDenied } from '../errors.ts'

export interface PageAccess {
  /** All that pages may use of the agent. */
  surface: AgentSurface
  /** Undefined: there is no access control. Without a sign-in that of the agent, else the anonymous one. */
  token: TokenAccess | undefined
  /** `lost`: the token of the sign-in is gone. */
  signIn: 'none' | 'present' | 'lost'
  /** How much of the cluster there is to see. */
  extent: 'everything' | 'part' | 'nothing'
}

/** @param signInKey of the browser; '': nobody has signed in there */
export function pageAccess(agent: AgentSurface, signInKey: string): PageAccess {
  const { acl } = agent
  if (!acl.enabled) return { surface: agent, token: undefined, signIn: 'none', extent: 'everything' }
  try {
    const token = signInKey === '' ? acl.access('') : acl.signedInAccess(signInKey)
    const signIn = token.origin === 'request' ? 'present' : 'none'
    return { surface: restrictedSurface(agent, token), token, signIn, extent: extentOf(agent, token) }
  } catch (error) {
    if (!(error instanceof AclNotFound)) throw error
    const surface = restrictedSurface(agent, nobody)
    return { surface, token: nobody, signIn: signInKey === '' ? 'none' : 'lost', extent: 'nothing' }
  }
}

/** @throws PermissionDenied */
export function expectPermission({ token }: PageAccess, need: Need): void {
  if (token?.authorizer.allows(need.resource, need.access, need.name) === false) {
    throw new PermissionDenied(undefined, need)
  }
}

/** In place of a token that is gone. */
const nobody: TokenAccess = {
  accessor: '',
  key: '',
  description: '',
  origin: 'anonymous',
  authorizer: {
    allows: () => false,
    allowsAllBelow: () => false,
    ruling: () => ({ allowed: false, rule: undefined, source: undefined }),
  },
}

const shown = ['node', 'service', 'key', 'session'] as const

/** @throws AclNotFound */
function extentOf(
  { view, identity }: SelfSurface & StateSurface,
  { accessor, authorizer }: TokenAccess,
): PageAccess['extent'] {
  if (shown.every((resource) => authorizer.allowsAllBelow(resource, 'read', ''))) return 'everything'
  // By the default policy, or the rules of a token that is not in the state.
  if (shown.some((resource) => authorizer.allows(resource, 'read', ''))) return 'part'
  const row = view.acl.token(accessor)
  const rules = row === undefined ? [] : tokenRules(row, view.acl, identity.datacenter)
  return rules.some(({ level }) => level !== 'deny') ? 'part' : 'nothing'
}
