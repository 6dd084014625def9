/** One token: what it may do in words, from which policies, and the answer for any name. Its secret is not shown. */
import { type AclToken, anonymousAccessor, managementPolicyId } from '../../../acl/model.ts'
import type { Rule } from '../../../acl/rules.ts'
import { tokenRules } from '../../../acl/token-authorizer.ts'
import { tokenAddress } from '../../../diagnosis/links.ts'
import { permissionPhrase } from '../../../diagnosis/permission-text.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { expectPermission } from '../../page-access.ts'
import { copyButton } from '../../parts/copy.ts'
import { mark } from '../../parts/marks.ts'
import { tokenName } from '../../parts/refusal.ts'
import { ruleTable } from '../../parts/rule-table.ts'
import { readingAcls } from './access.ts'
import { grantLinks, sourceLink } from './grant-links.ts'
import { accessCrumb, missingEntry } from './missing-entry.ts'
import { answer, checkedPermission, questionForm, tokenDecision } from './question.ts'

export const tokenPage: PageDefinition = { path: 'tokens/:name', section: 'Access', render: token }

function token(context: PageContext): Page {
  expectPermission(context.access, readingAcls)
  const { view, name, query, api } = context
  const found = view.acl.token(name.toLowerCase())
  if (found === undefined) return missingEntry('token', name)
  const rules = tokenRules(found, view.acl, api.identity.datacenter)
  const need = checkedPermission(query)
  return {
    title: tokenName(found),
    content: html`${accessCrumb('Tokens')}
<h1>${headline(found, rules)}</h1><p class="sub">${summary(found)}</p>
<ul class="names"><li>${copyButton(found.accessor)}</li></ul>
${questionForm(query, 'this token', tokenAddress(found.accessor))}
${need && decision(need, found, context)}
<h2>Permissions</h2><p>Grants: ${grantLinks(found, view.acl)}.</p>${rules.length > 0 && ruleTable(rules, sourceLink)}`,
    topics: [{ kind: 'acl' }],
  }
}

function decision(need: NonNullable<ReturnType<typeof checkedPermission>>, token: AclToken, context: PageContext) {
  const accessDecision = tokenDecision(token, need, context)
  const { allowed } = accessDecision
  return html`<p class="answer" role="status">${mark(allowed ? 'good' : 'bad')} <strong>This token ${allowed ? 'can' : 'cannot'} ${permissionPhrase(need)}</strong>: ${answer(accessDecision).reason}.</p>`
}

function headline(token: AclToken, rules: readonly Rule[]): string {
  const name = tokenName(token)
  if (token.policies.includes(managementPolicyId)) return `${name} has full access`
  if (rules.some(({ level }) => level === 'write')) return `${name} has some write access`
  return rules.some(({ level }) => level !== 'deny') ? `${name} has read-only access` : `${name} has no permissions`
}

function summary({ accessor, created, expires, local, name, authMethod }: AclToken) {
  if (accessor === anonymousAccessor)
    return 'This token is used for requests without a token, unless the agent has a default token.'
  return html`${name !== undefined && html`Name: “${name}”. `}Created ${time(created, 'ago')}${authMethod !== undefined && ` by a login with auth method ${authMethod}`}. ${expires === 0 ? 'The token never expires' : html`The token expires at ${time(expires)}`}${local && ', and is valid in this datacenter only'}.`
}
