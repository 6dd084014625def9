/** Facts about a key besides its value: its lock, when it changed, and how programs read it. */
import type { AgentApi } from '../../../agent/agent-api.ts'
import { hostLink, keyAddress, sessionAddress } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import type { KvPair, Session } from '../../../model.ts'
import type { StoreView } from '../../../store/view.ts'
import { type Content, type Html, html } from '../../html.ts'
import { copyButton } from '../../parts/copy.ts'
import { endings } from '../sessions/end-conditions.ts'
import { timeAt } from './change-time.ts'
import { countKeys } from './folder-listing.ts'
import { readCall, readCommand } from './key-commands.ts'
import { formatOf } from './value-description.ts'
import type { ValueText } from './value-text.ts'

type KeyFactsApi = Pick<AgentApi, 'acl' | 'configuration' | 'view'>

export function keyFacts(api: KeyFactsApi, pair: KvPair, text: ValueText | undefined): Html {
  const { key, value, flags, createIndex, modifyIndex } = pair
  const { view } = api
  const call = readCall(api, key)
  const changedAt = timeAt(view, modifyIndex)
  const indexes = createIndex === modifyIndex ? '' : `, created at index ${createIndex}`
  const hasFolder = !key.endsWith('/') && countKeys(view, `${key}/`, 0).isMore
  return html`<h2>Details</h2><dl>
<dt>Key</dt><dd>${copyButton(key)}</dd>
<dt>Size</dt><dd>${count(value.length, 'byte')}${text !== undefined && value.length > 0 && small(formatOf(text))}</dd>
<dt>Modified</dt><dd>${changedAt === undefined ? `at index ${modifyIndex}${indexes}` : [changedAt, small(`index ${modifyIndex}${indexes}`)]}</dd>
${flags !== '0' && html`<dt>Flags</dt><dd>${flags}</dd>`}
${hasFolder && html`<dt>Directory</dt><dd><a href="${keyAddress(`${key}/`)}">${key}/</a> has the same name</dd>`}
<dt>Read with</dt><dd>${copyButton(readCommand(key))}${call !== undefined && [' ', copyButton(call)]}</dd></dl>`
}

const small = (text: string) => html`<br><span class="soft">${text}</span>`

/** The key's lock; undefined if no session holds it and any may. */
export function lockFacts(view: StoreView, { key, session }: KvPair): Content {
  const holder = session && view.session(session).value
  if (holder) return html`<h2>Lock</h2><p>${lockText(view, holder)}</p>`
  const delay = view.lockDelays().find((each) => each.key === key)
  if (delay === undefined) return undefined
  const seconds = count(Math.ceil(delay.lasts / 1e9), 'second')
  return html`<h2>Lock</h2><p>The session that held the lock was invalidated. Because of the lock delay, the lock cannot be acquired for up to ${seconds}.</p>`
}

function lockText(view: StoreView, { id, node, name, createIndex, ...session }: Session): Html {
  const since = timeAt(view, createIndex)
  return html`Held by ${hostLink(node)}${name !== '' && ` for “${name}”`}. The session was created ${since ?? `at index ${createIndex}`}, and ends ${endings({ id, node, name, createIndex, ...session }).join(', or ')}. Until then, no other session can acquire the lock, but the value can still be changed. <a href="${sessionAddress(id)}">Release the lock</a>`
}
