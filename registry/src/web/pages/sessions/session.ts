/** One session: its locks, when it ends, and a form that ends it, which says first what that releases. */
import { crc32 } from 'node:zlib'
import { hostLink, keyAddress } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import type { Session } from '../../../model.ts'
import { type Content, type Html, html } from '../../html.ts'
import type { FormRequest, FormResult, Page, PageContext, PageDefinition } from '../../page.ts'
import { agentUrl, curl } from '../../parts/commands.ts'
import { copyButton } from '../../parts/copy.ts'
import { hindrance } from '../../parts/refusal.ts'
import { endings } from './end-conditions.ts'

export const sessionPage: PageDefinition = { path: 'sessions/:name', section: 'Cluster', render: session, submit: end }

const crumb = html`<p class="crumb"><a href="cluster">Cluster</a> / <a href="sessions">Sessions</a></p>`

function session({ view, name, mayWrite, access, api }: PageContext, warning?: Html): Page {
  const { value: session } = view.session(name.toLowerCase())
  if (session === undefined) return ended(name)
  const keys = view.lockedKeys(session.id)
  const { id, node } = session
  const reason = mayWrite
    ? hindrance({ resource: 'session', access: 'write', name: node }, access)
    : html`Writes are not allowed from your IP address (<code>allow_write_http_from</code>).`
  return {
    title: session.name || id,
    content: html`${crumb}<h1>${session.name || 'This session'} holds ${keys.length === 0 ? 'no locks' : count(keys.length, 'lock')}</h1>
<p class="sub">The session belongs to ${hostLink(node)}. It ends ${endings(session).join(', or ')}.</p>
<ul class="names"><li>${copyButton(id)}</li></ul>
${keys.length > 0 && html`<section><h2>Locks</h2>${lockList(keys)}</section>`}
<h2>End this session</h2>${warning}<p class="text">${consequence(session, keys.length)}</p>${reason === undefined ? endForm(session, keys) : html`<p>${reason} To end the session, run this on the host: ${copyButton(`${curl(api)} -X PUT ${agentUrl(api)}/v1/session/destroy/${id}`)}</p>`}`,
    topics: [{ kind: 'sessions' }, { kind: 'prefix', prefix: '' }],
  }
}

function endForm({ behavior }: Session, keys: readonly string[]): Html {
  const effect = behavior === 'delete' ? `delete ${count(keys.length, 'key')}` : `release ${count(keys.length, 'lock')}`
  const label = keys.length === 0 ? 'End the session' : `End the session and ${effect}`
  return html`<form method="post"><input type="hidden" name="locks" value="${fingerprint(keys)}"><button class="danger">${label}</button></form>`
}

function ended(name: string): Page {
  return {
    title: 'Session',
    content: html`${crumb}<h1>Session not found</h1><p class="sub">${name} has ended or never existed. <a href="sessions">View all sessions</a></p>`,
    topics: [{ kind: 'sessions' }],
    status: 404,
  }
}

const keysMax = 200

function lockList(keys: readonly string[]): Content {
  return html`<ul class="found">${keys.slice(0, keysMax).map((key) => html`<li id="lock-${key}"><a href="${keyAddress(key)}" class="mono">${key}</a></li>`)}</ul>
${keys.length > keysMax && html`<p class="soft">Showing ${keysMax} of ${count(keys.length, 'lock')}.</p>`}`
}

function consequence({ node, behavior, lockDelay }: Session, locks: number): string {
  const program = `The application on ${node} will get no warning, and might keep running as if it still held ${locks === 1 ? 'the lock' : 'its locks'}.`
  if (locks === 0) return 'The session holds no locks, so ending it releases nothing.'
  const which = locks === 1 ? 'The key above' : `The ${locks} keys above`
  const outcome =
    behavior === 'delete'
      ? `will be deleted with ${locks === 1 ? 'its value' : 'their values'}`
      : `will be unlocked and keep ${locks === 1 ? 'its value' : 'their values'}`
  const seconds = Math.min(60, Math.ceil(lockDelay / 1e9))
  const delay =
    seconds > 0 ? ` Other sessions can lock ${locks === 1 ? 'it' : 'them'} ${count(seconds, 'second')} later.` : ''
  return `${which} ${outcome}.${delay} ${program}`
}

/** A fingerprint of the locks that the page listed. */
const fingerprint = (keys: readonly string[]) => `${keys.length}-${crc32(keys.join('\0')).toString(36)}`

async function end(request: FormRequest): Promise<FormResult> {
  const { api, view, name, form } = request
  const { value: found } = view.session(name.toLowerCase())
  if (found === undefined) return { location: 'sessions' }
  if (form.get('locks') !== fingerprint(view.lockedKeys(found.id)))
    return session(
      request,
      html`<p role="alert">The session was not ended, because its locks changed after you loaded the page. Review the current locks, and try again.</p>`,
    )
  await api.write({ type: 'session.destroy', id: found.id })
  return { location: 'sessions' }
}
