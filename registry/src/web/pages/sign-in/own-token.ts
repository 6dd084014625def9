/** The token of the sign-in: its public names, and what it may do. Never its secret. */
import { tokenRules } from '../../../acl/token-authorizer.ts'
import type { TokenAccess } from '../../../agent/agent-api.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { html } from '../../html.ts'
import type { Page, PageContext } from '../../page.ts'
import { copyButton } from '../../parts/copy.ts'
import { tokenName } from '../../parts/refusal.ts'
import { ruleTable } from '../../parts/rule-table.ts'

export function ownToken(token: TokenAccess, { view, api }: PageContext): Page {
  const row = view.acl.token(token.accessor)
  const rules = row === undefined ? [] : tokenRules(row, view.acl, api.identity.datacenter)
  const isUseless = row !== undefined && rules.length === 0
  return {
    title: 'Your token',
    content: html`<h1>Signed in as “${tokenName(token)}”</h1>
<p class="sub">${isUseless ? 'This token has no permissions. Attach a policy to it, or sign in with another token.' : 'The rules of this token determine what you can see and change.'}${
      row !== undefined && row.expires !== 0 && html` The token expires at ${time(row.expires)}.`
    }</p>
<ul class="names"><li>${copyButton(token.accessor)}</li></ul>
<form method="post" action="sign-in" id="sign-out" class="tools"><button name="sign-out" value="1">Sign out</button></form>
${rules.length > 0 && [html`<h2>Permissions</h2>`, ruleTable(rules)]}`,
    topics: [],
  }
}
