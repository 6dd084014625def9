/** The tokens that asked for changes, by name for readers who may read ACLs. */

import { shortToken, type TokenLink } from '../../diagnosis/event-sentence.ts'
import { tokenAddress } from '../../diagnosis/links.ts'
import { link } from '../../diagnosis/phrase.ts'
import type { PageContext } from '../page.ts'
import { tokenName } from './refusal.ts'

export function tokenLinks({ access: { token }, view }: Pick<PageContext, 'access' | 'view'>): TokenLink {
  const readsAcls = token?.authorizer.allows('acl', 'read', '') ?? true
  return (accessor) => {
    const found = readsAcls ? view.acl.token(accessor) : undefined
    if (found === undefined) return shortToken(accessor)
    return link(tokenAddress(accessor), tokenName(found))
  }
}
