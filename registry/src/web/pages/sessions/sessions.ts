/** All sessions with the locks that they hold, those with locks first. */

import { hostLink, keyAddress, sessionAddress } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import type { Session } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import type { Page, PageContext, PageDefinition } from '../../page.ts'
import { endings } from './end-conditions.ts'

export const sessionsPage: PageDefinition = { path: 'sessions', section: 'Cluster', render: sessions }

const rowsMax = 200

interface Holder {
  session: Session
  keys: readonly string[]
}

function sessions({ view, query }: PageContext): Page {
  const all = view.sessions().value.map((session): Holder => ({ session, keys: view.lockedKeys(session.id) }))
  const locks = all.reduce((sum, { keys }) => sum + keys.length, 0)
  const wanted = (query.get('q') ?? '').trim().toLowerCase()
  const found = all
    .filter((holder) => wanted === '' || isWanted(holder, wanted))
    .sort((one, other) => Number(other.keys.length > 0) - Number(one.keys.length > 0))
  return {
    title: 'Sessions',
    content: html`<p class="crumb"><a href="cluster">Cluster</a> / Sessions</p>
<h1>${headline(all.length, locks)}</h1><p class="sub">A session holds locks on keys for an application. When the application, its host or one of the session's health checks fails, the session ends and other sessions can acquire the locks.</p>
${all.length === 0 ? howToLock : [filter(wanted), table(found, wanted)]}`,
    topics: [{ kind: 'sessions' }, { kind: 'prefix', prefix: '' }],
  }
}

function headline(sessions: number, locks: number): string {
  if (sessions === 0) return 'There are no sessions or locks'
  return `${count(sessions, 'session')} ${sessions === 1 ? 'holds' : 'hold'} ${locks === 0 ? 'no locks' : count(locks, 'lock')}`
}

const howToLock = html`<p>To run a command on only one host at a time, run it under a lock:</p><pre>registry lock jobs/backup ./backup.sh</pre><p>The command runs in the same place as <code>registry</code>. On a host set up with <code>scripts/join.sh</code>, that is inside the agent's container.</p>`

function isWanted({ session, keys }: Holder, wanted: string): boolean {
  return [session.id, session.name, session.node, ...keys].some((text) => text.toLowerCase().includes(wanted))
}

const filter = (wanted: string) =>
  html`<form data-live method="get" action="sessions" class="filters"><input type="text" name="q" value="${wanted}" placeholder="Name, host or key" aria-label="Search sessions by name, host or key" autocomplete="off" spellcheck="false"></form>`

function table(found: readonly Holder[], wanted: string): Html {
  if (found.length === 0) return html`<p>No session has “${wanted}” in its name, its host or its keys.</p>`
  return html`<table><thead><tr><th scope="col">Session</th><th scope="col">Host</th><th scope="col">Locks</th><th scope="col" class="wide">Ends</th></tr></thead>
<tbody>${found.slice(0, rowsMax).map(row)}</tbody></table>
${found.length > rowsMax && html`<p class="soft">Showing ${rowsMax} of ${count(found.length, 'session')}. Search for part of a name, a host or a key.</p>`}`
}

const keysShown = 3

function row({ session, keys }: Holder): Html {
  const { id, name, node } = session
  const more = keys.length - keysShown
  return html`<tr id="session-${id}"><td><a href="${sessionAddress(id)}">${name || `unnamed ${id.slice(0, 8)}`}</a> <small class="mono wide">${id}</small></td><td class="host-name">${hostLink(node)}</td>
<td>${keys.length === 0 ? 'none' : keys.slice(0, keysShown).map((key) => html`<div><a href="${keyAddress(key)}" class="mono">${key}</a></div>`)}${more > 0 && html`<small>and ${more.toLocaleString('en-US')} more</small>`}</td>
<td class="wide">${endings(session).join('; ')}</td></tr>`
}
