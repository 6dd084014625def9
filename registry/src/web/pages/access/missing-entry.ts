/** The page for a token, policy or role that does not exist. */
import { type Html, html } from '../../html.ts'
import type { Page } from '../../page.ts'

const lists = { token: 'Tokens', policy: 'Policies', role: 'Roles' }

export const accessCrumb = (list: string): Html => html`<p class="crumb"><a href="access">Access</a> / ${list}</p>`

export function missingEntry(kind: 'token' | 'policy' | 'role', name: string): Page {
  return {
    title: name,
    content: html`${accessCrumb(lists[kind])}<h1>There is no ${kind} named ${name}</h1><p class="sub">It may have been deleted. <a href="access">View all tokens, policies and roles</a></p>`,
    topics: [{ kind: 'acl' }],
    status: 404,
  }
}
