/** The tokens that have a policy or a role. */
import type { AclToken } from '../../../acl/model.ts'
import { tokenAddress } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import { tokenName } from '../../parts/refusal.ts'

const usersMax = 200

export function tokenUsers(tokens: readonly AclToken[]): Html {
  if (tokens.length === 0) return html`<p>Not assigned directly to any token.</p>`
  const row = (token: AclToken) =>
    html`<li id="used-${token.accessor}"><a href="${tokenAddress(token.accessor)}">${tokenName(token)}</a> <span class="soft mono">${token.accessor}</span></li>`
  return html`<ul class="found">${tokens.slice(0, usersMax).map(row)}</ul>${tokens.length > usersMax && html`<p class="soft">Showing ${usersMax} of ${count(tokens.length, 'token')}.</p>`}`
}
