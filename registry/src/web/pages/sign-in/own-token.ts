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
    title: 'Your sign-in',
    content: html`<h1>You are “${tokenName(token)}”</h1>
<p class="sub">${isUseless ? 'No rule says what this token may do. Give it a policy, or sign in with another one.' : 'What you see and change here is what the rules of this token allow.'}${
      row !== undefined && row.expires !== 0 && html` It expires ${time(row.expires)}.`
    }</p>
<ul class="names"><li>${copyButton(token.accessor)}</li></ul>
<form method="post" action="sign-in" id="sign-out" class="tools"><button name="sign-out" value="1">Sign out</button></form>
${rules.length > 0 && [html`<h2>What it may do</h2>`, ruleTable(rules)]}`,
    topics: [],
  }
}
