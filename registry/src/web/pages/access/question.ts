/** "May this token do that, and why?": the form, and the answer for any token. */
import { type Access, type Decision, type RequiredPermission, type Resource, resources } from '../../../acl/access.ts'
import type { AclToken } from '../../../acl/model.ts'
import { isNameless } from '../../../acl/rules.ts'
import { tokenAuthorizer } from '../../../acl/token-authorizer.ts'
import { type Html, html } from '../../html.ts'
import type { PageContext } from '../../page.ts'
import { mark } from '../../parts/marks.ts'
import { sourceLink } from './grant-links.ts'

const verbs: Readonly<Record<Access, string>> = { read: 'read', list: 'list', write: 'write' }

const subjects: Readonly<Record<Resource, string>> = {
  key: 'the key',
  service: 'the service',
  node: 'the host',
  session: 'sessions on the host',
  query: 'the prepared query',
  event: 'the user event',
  agent: 'the agent',
  intention: 'intentions for the service',
  acl: 'tokens and policies',
  operator: 'the server configuration',
  keyring: 'gossip encryption keys',
  mesh: 'service mesh settings',
}

/** The permission that the query asks about, if any. */
export function checkedPermission(query: URLSearchParams): RequiredPermission | undefined {
  const resource = resources.find((each) => each === query.get('what')) ?? 'key'
  const access = (['list', 'write'] as const).find((each) => each === query.get('to')) ?? 'read'
  const name = query.get('on') ?? ''
  if (isNameless(resource))
    return query.has('what') ? { resource, access: access === 'list' ? 'read' : access, name: '' } : undefined
  return name === '' ? undefined : { resource, access: resource === 'key' || access !== 'list' ? access : 'read', name }
}

/** @param who `this token`, `any token` @param action the page that answers */
export function questionForm(query: URLSearchParams, who: string, action: string): Html {
  const options = (texts: Readonly<Record<string, string>>, chosen: string) =>
    Object.entries(texts).map(
      ([value, label]) => html`<option value="${value}" ${value === chosen && html`selected`}>${label}</option>`,
    )
  return html`<form class="filters question" data-live method="get" action="${action}"><span>Can ${who}</span>
<select name="to" aria-label="Action">${options(verbs, query.get('to') ?? 'read')}</select>
<select name="what" aria-label="Resource">${options(subjects, query.get('what') ?? 'key')}</select>
<input type="text" name="on" value="${query.get('on') ?? ''}" placeholder="Name" aria-label="Name" autocomplete="off" autocapitalize="off" spellcheck="false">
<noscript><button>Check</button></noscript></form>`
}

export function tokenDecision(
  token: AclToken,
  need: RequiredPermission,
  { api, view }: Pick<PageContext, 'api' | 'view'>,
): Decision {
  const { datacenter } = api.identity
  const allowsByDefault = api.acl.defaultPolicy === 'allow'
  return tokenAuthorizer(token, view.acl, { datacenter, allowsByDefault }).decision(need)
}

/** `✓ yes`, with the rule that decides. */
export function answer({ allowed, rule, source }: Decision): { word: Html; reason: Html } {
  return {
    word: html`${mark(allowed ? 'good' : 'bad')} ${allowed ? 'yes' : 'no'}`,
    reason:
      rule === undefined
        ? html`no rule matches, and the default policy is <code>${allowed ? 'allow' : 'deny'}</code>`
        : html`<code>${rule}</code> in ${sourceLink(source ?? '')}`,
  }
}
