/** A policy with its rules, as they were written and in words. */
import { policyRules } from '../../../acl/policy-rules.ts'
import type { Rule } from '../../../acl/rules.ts'
import { roleLink } from '../../../diagnosis/links.ts'
import { listed } from '../../../lib/counts.ts'
import { html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { expectPermission } from '../../page-access.ts'
import { copyButton } from '../../parts/copy.ts'
import { ruleTable } from '../../parts/rule-table.ts'
import { readingAcls } from './access.ts'
import { accessCrumb, missingEntry } from './missing-entry.ts'
import { tokenUsers } from './token-users.ts'

export const policyPage: PageDefinition = { path: 'policies/:name', section: 'Access', render: policy }

function policy(context: PageContext): Page {
  expectPermission(context.access, readingAcls)
  const { name, view } = context
  const { acl } = view
  const found = acl.policyByName(name) ?? acl.policy(name)
  if (found === undefined) return missingEntry('policy', name)
  const rules = policyRules(found.rules, `policy ${found.name}`)
  const tokens = acl.tokens().filter(({ policies }) => policies.includes(found.id))
  const roles = acl.roles().filter(({ policies }) => policies.includes(found.id))
  return {
    title: found.name,
    content: html`${accessCrumb('Policies')}<h1>${headline(found.name, rules)}</h1>
<p class="sub">${found.description}${found.datacenters.length > 0 && ` The policy applies in ${listed(found.datacenters)} only.`}</p>
<ul class="names"><li>${copyButton(found.id)}</li></ul>
<div class="two"><section><h2>Permissions</h2>${ruleTable(rules)}</section>
<section><h2>Rules</h2><pre>
${found.rules}</pre></section></div>
<h2>Used by</h2>${tokenUsers(tokens)}${roles.length > 0 && html`<p>Roles: ${roles.map((each, at) => [at > 0 && ', ', roleLink(each.name)])}</p>`}`,
    topics: [{ kind: 'acl' }],
  }
}

function headline(name: string, rules: readonly Rule[]): string {
  if (rules.some(({ level }) => level === 'write')) return `${name} grants some write access`
  return rules.some(({ level }) => level !== 'deny') ? `${name} grants read-only access` : `${name} grants no access`
}
