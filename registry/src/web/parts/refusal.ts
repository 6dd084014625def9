/** Why access control refused something: which token asked, what it lacks, and which rule said no. */
import type { RequiredPermission } from '../../acl/access.ts'
import { isNameSecret } from '../../acl/refusal-message.ts'
import { allowingRule, overridesAllowingRule } from '../../acl/rules.ts'
import type { TokenAccess } from '../../agent/agent-api.ts'
import { permissionPhrase } from '../../diagnosis/permission-text.ts'
import type { PermissionDenied } from '../../errors.ts'
import { type Content, type Html, html } from '../html.ts'
import type { Page } from '../page.ts'
import type { PageAccess } from '../page-access.ts'
import { copyButton } from './copy.ts'

/** The token's description, or else its public name. */
export const tokenName = (token: Pick<TokenAccess, 'accessor' | 'description'> & { name?: string }): string =>
  token.description || token.name || token.accessor

/** `“deploy” does not have permission to write the key app/a` */
function refusalHeadline(need: RequiredPermission, { token, signIn }: PageAccess): string {
  if (signIn !== 'present' || token === undefined) return `You must sign in to ${permissionPhrase(need)}`
  return `“${tokenName(token)}” does not have permission to ${permissionPhrase(need)}`
}

/** The rule that decided, in a sentence. */
function refusalReason(need: RequiredPermission, { token }: PageAccess): Content {
  if (token === undefined) return undefined
  const { rule, source } = token.authorizer.decision(need)
  if (rule === undefined) return 'No rule of the token matches, and access is denied by default.'
  return html`The matching rule is <code>${rule}</code> in ${source ?? ''}.`
}

/** How the reader can get the permission. */
function refusalRemedy(need: RequiredPermission, { signIn, token }: PageAccess): Html {
  const rule = copyButton(allowingRule(need))
  if (signIn !== 'present') return html`<p><a href="sign-in">Sign in</a> with a token that has this rule: ${rule}</p>`
  if (overridesAllowingRule(token?.authorizer.decision(need).rule ?? '', need))
    return html`<p>Ask an administrator to change that rule to <code>"${need.access}"</code>. It overrides an added rule.</p>`
  return html`<p>Ask an administrator to add this rule to one of the token's policies: ${rule}</p>`
}

/** A sentence in place of a button; undefined if the action is allowed. */
export function hindrance(need: RequiredPermission, access: PageAccess): string | undefined {
  const isAllowed = access.token?.authorizer.allows(need.resource, need.access, need.name) ?? true
  return isAllowed ? undefined : `${refusalHeadline(need, access)}.`
}

/** The missing permission; undefined also if it contains a name that the reader may not learn. */
function shownPermission({ need }: PermissionDenied, { token }: PageAccess): RequiredPermission | undefined {
  return need && token && isNameSecret(need, token.authorizer) ? undefined : need
}

/** The refusal as text, for a form that keeps its content. */
export function refusalText(error: PermissionDenied, access: PageAccess): Content {
  const need = shownPermission(error, access)
  if (need === undefined) return `${error.message}.`
  return [`${refusalHeadline(need, access)}. `, refusalReason(need, access), ' Your text is still here.']
}

/** The answer to a page request or a form that the token has no permission for. */
export function deniedPage(error: PermissionDenied, access: PageAccess): Page {
  const need = shownPermission(error, access)
  const title = need === undefined ? error.message : refusalHeadline(need, access)
  return {
    title: 'Permission denied',
    content: html`<h1>${title}</h1>${
      need !== undefined && html`<p class="sub">${refusalReason(need, access)}</p>${refusalRemedy(need, access)}`
    }`,
    topics: [],
    status: 403,
  }
}
