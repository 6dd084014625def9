/** The page Access: tokens, policies and roles, and the answer for any key, service or host. */
import type { RequiredPermission } from '../../../acl/access.ts'
import { templateText } from '../../../acl/implied-policies.ts'
import {
  type AclPolicy,
  type AclRole,
  type AclToken,
  type AclView,
  anonymousAccessor,
  type Grants,
} from '../../../acl/model.ts'
import { tokenRules } from '../../../acl/token-authorizer.ts'
import { byName } from '../../../diagnosis/cluster-state.ts'
import { policyLink, roleLink, tokenAddress } from '../../../diagnosis/links.ts'
import { permissionPhrase } from '../../../diagnosis/permission-text.ts'
import { time } from '../../../diagnosis/phrase.ts'
import { accessProblems } from '../../../diagnosis/problems/access-problems.ts'
import { count, listed } from '../../../lib/counts.ts'
import { type Content, type Html, html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { expectPermission } from '../../page-access.ts'
import { problemList } from '../../parts/problem-list.ts'
import { tokenName } from '../../parts/refusal.ts'
import { grantLinks } from './grant-links.ts'
import { openAccess } from './open-access.ts'
import { answer, checkedPermission, questionForm, tokenDecision } from './question.ts'

export const accessPage: PageDefinition = { path: 'access', section: 'Access', render: access }

const rowsMax = 200

function access(context: PageContext): Page {
  const { api, view, query } = context
  if (!api.acl.enabled) return openAccess(api)
  expectPermission(context.access, readingAcls)
  const { acl } = view
  const tokens = acl.tokens().toSorted((one, other) => byName(tokenName(one), tokenName(other)))
  const need = checkedPermission(query)
  return {
    title: 'Access',
    content: html`<h1>${headline(context)}</h1>
<p class="sub">${listed([count(tokens.length, 'token'), count(acl.policies().length, 'policy', 'policies'), count(acl.roles().length, 'role')])}. Manage them with <code>registry acl</code>.</p>
${problemList(accessProblems(api))}
<h2>Check permissions</h2>${questionForm(query, 'any token', 'access')}
${need === undefined ? lists(tokens, acl, (query.get('q') ?? '').trim()) : answers(tokens, need, context)}`,
    topics: [{ kind: 'acl' }],
  }
}

export const readingAcls: RequiredPermission = { resource: 'acl', access: 'read', name: '' }

function headline({ api: { acl, identity }, view }: PageContext): string {
  if (acl.defaultPolicy === 'allow') return 'Requests are allowed unless a rule denies them'
  const anonymous = view.acl.token(anonymousAccessor)
  const rules = anonymous === undefined ? [] : tokenRules(anonymous, view.acl, identity.datacenter)
  if (rules.some(({ level }) => level === 'write')) return 'Requests without a token have some write access'
  return rules.some(({ level }) => level !== 'deny')
    ? 'Requests without a token have some read access'
    : 'Every request requires a token'
}

function answers(tokens: readonly AclToken[], need: RequiredPermission, context: PageContext): Html {
  const decisions = tokens.map((token) => ({ token, decision: tokenDecision(token, need, context) }))
  const allowed = decisions.filter(({ decision }) => decision.allowed).length
  const sorted = decisions.toSorted((one, other) => Number(other.decision.allowed) - Number(one.decision.allowed))
  const row = ({ token, decision }: (typeof decisions)[0]) => {
    const { word, reason } = answer(decision)
    return html`<tr id="may-${token.accessor}"><td>${tokenLink(token)}</td><td class="short">${word}</td><td>${reason}</td></tr>`
  }
  return html`<p>${allowed === 0 ? 'No token' : count(allowed, 'token')} can ${permissionPhrase(need)}. <a href="access">View all tokens</a></p>
<table><thead><tr><th scope="col">Token</th><th scope="col">Allowed</th><th scope="col">Reason</th></tr></thead><tbody>${sorted.slice(0, rowsMax).map(row)}</tbody></table>`
}

const tokenLink = (token: AclToken): Html => html`<a href="${tokenAddress(token.accessor)}">${tokenName(token)}</a>`

function lists(tokens: readonly AclToken[], acl: AclView, description: string): Html {
  const isFound = (...texts: string[]) => texts.some((text) => text.toLowerCase().includes(description.toLowerCase()))
  const found = tokens.filter((token) =>
    isFound(token.description, token.accessor, token.name ?? '', token.authMethod ?? '', ...namesOf(token, acl)),
  )
  const policies = acl.policies().filter(({ id, name, description, rules }) => isFound(id, name, description, rules))
  const roles = acl.roles().filter((role) => isFound(role.id, role.name, role.description, ...namesOf(role, acl)))
  return html`<form class="filters" data-live method="get" action="access"><input type="text" name="q" value="${description}" placeholder="Find tokens, policies and roles" aria-label="Find tokens, policies and roles" autocomplete="off" spellcheck="false"></form>
${description !== '' && found.length + policies.length + roles.length === 0 && html`<p>No token, policy or role matches “${description}”.</p>`}
${section('Tokens', ['Token', 'Permissions', 'Expires'], found, (token) => tokenRow(token, acl))}
${section('Policies', ['Policy', 'Description', 'Used by'], sorted(policies), (policy) => policyRow(policy, acl))}
${section('Roles', ['Role', 'Permissions', 'Used by'], sorted(roles), (role) => roleRow(role, acl))}`
}

const sorted = <Row extends { name: string }>(rows: readonly Row[]) =>
  rows.toSorted((one, other) => byName(one.name, other.name))

function namesOf(grants: Grants, acl: AclView): string[] {
  const { policies, serviceIdentities, nodeIdentities, templatedPolicies = [] } = grants
  return [
    ...policies.flatMap((id) => acl.policy(id)?.name ?? []),
    ...serviceIdentities.map(({ service }) => service),
    ...nodeIdentities.map(({ node }) => node),
    ...templatedPolicies.map(templateText),
  ]
}

function section<Row>(
  title: string,
  heads: readonly string[],
  rows: readonly Row[],
  row: (row: Row) => Content,
): Html | undefined {
  if (rows.length === 0) return undefined
  return html`<h2>${title}</h2><table class="access"><thead><tr>${heads.map((head, at) => html`<th scope="col" ${at === 2 && html`class="wide"`}>${head}</th>`)}</tr></thead><tbody>${rows.slice(0, rowsMax).map(row)}</tbody></table>
${rows.length > rowsMax && html`<p class="soft">Showing ${rowsMax} of ${count(rows.length, 'row')}. Search for part of a name to see others.</p>`}`
}

function tokenRow(token: AclToken, acl: AclView): Html {
  const note = token.accessor === anonymousAccessor ? 'used for requests without a token' : token.accessor
  return html`<tr id="token-${token.accessor}"><td>${tokenLink(token)}<small class="mono">${note}</small></td><td>${grantLinks(token, acl)}</td><td class="wide">${token.expires === 0 ? 'never' : time(token.expires)}</td></tr>`
}

function policyRow({ id, name, description }: AclPolicy, acl: AclView): Html {
  return html`<tr id="policy-${id}"><td>${policyLink(name)}</td><td>${description}</td><td class="wide">${usersText(id, 'policies', acl)}</td></tr>`
}

function roleRow(role: AclRole, acl: AclView): Html {
  return html`<tr id="role-${role.id}"><td>${roleLink(role.name)}<small>${role.description}</small></td><td>${grantLinks(role, acl)}</td><td class="wide">${usersText(role.id, 'roles', acl)}</td></tr>`
}

/** `2 tokens and 1 role` */
function usersText(id: string, kind: 'policies' | 'roles', acl: AclView): string {
  const tokens = acl.tokens().filter((token) => token[kind].includes(id)).length
  const roles = kind === 'roles' ? 0 : acl.roles().filter(({ policies }) => policies.includes(id)).length
  const parts = [...(tokens > 0 ? [count(tokens, 'token')] : []), ...(roles > 0 ? [count(roles, 'role')] : [])]
  return parts.length === 0 ? 'not used' : listed(parts)
}
