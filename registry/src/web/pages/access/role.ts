/** A role: policies under one name, for several tokens. */

import { count } from '../../../lib/counts.ts'
import { html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { expectPermission } from '../../page-access.ts'
import { copyButton } from '../../parts/copy.ts'
import { readingAcls } from './access.ts'
import { grantLinks } from './grant-links.ts'
import { accessCrumb, missingEntry } from './missing-entry.ts'
import { tokenUsers } from './token-users.ts'

export const rolePage: PageDefinition = { path: 'roles/:name', section: 'Access', render: role }

function role(context: PageContext): Page {
  expectPermission(context.access, readingAcls)
  const { name, view } = context
  const { acl } = view
  const found = acl.roleByName(name) ?? acl.role(name)
  if (found === undefined) return missingEntry('role', name)
  const tokens = acl.tokens().filter(({ roles }) => roles.includes(found.id))
  return {
    title: found.name,
    content: html`${accessCrumb('Roles')}<h1>${found.name} is ${tokens.length === 0 ? 'not assigned to any token' : `assigned to ${count(tokens.length, 'token')}`}</h1>
<p class="sub">${found.description}</p><ul class="names"><li>${copyButton(found.id)}</li></ul>
<h2>Permissions</h2><p>Grants: ${grantLinks(found, acl)}.</p><h2>Used by</h2>${tokenUsers(tokens)}`,
    topics: [{ kind: 'acl' }],
  }
}
