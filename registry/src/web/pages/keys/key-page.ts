/** One key: its value as it is, and what else is known of it. */

import { address, hostLink, keyAddress } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import type { KvPair } from '../../../model.ts'
import type { SessionReads, StoreView } from '../../../store/view.ts'
import { type Content, type Html, html } from '../../html.ts'
import type { Page, PageContext } from '../../page.ts'
import { expectPermission } from '../../page-access.ts'
import { hindrance } from '../../parts/refusal.ts'
import { actionAddress, deletionAddress, nameOf, valueAddress } from './addresses.ts'
import { crumbs } from './crumbs.ts'
import { countKeys } from './folder-listing.ts'
import { hexDump } from './hex-dump.ts'
import { formattedJson } from './json-format.ts'
import { keyFacts, lockFacts } from './key-facts.ts'
import { linesIn } from './value-description.ts'
import { textOf, type ValueText } from './value-text.ts'

/** At most this many bytes of a binary value are shown. */
const dumpedBytesMax = 4096
/** The length up to which a value is shown in the headline. */
const headlineMax = 40

export function keyPage({ api, view, query, mayWrite, access }: PageContext, key: string): Page {
  const readOnlyReason = mayWrite
    ? hindrance({ resource: 'key', access: 'write', name: key }, access)
    : 'Keys are read-only from your IP address.'
  expectPermission(access, { resource: 'key', access: 'read', name: key })
  const pair = view.kv(key).value
  const topics: Page['topics'] = [{ kind: 'key', key }, { kind: 'sessions' }]
  const polled = view.lockDelays().some((each) => each.key === key)
  if (pair === undefined) return { title: key, content: missingKey(view, key), topics, status: 404 }
  const text = textOf(pair.value)
  const pretty = query.has('formatted') && text !== undefined ? formattedJson(text.text) : undefined
  return {
    title: key,
    content: html`${crumbs(key)}<h1>${headline(pair, text)}</h1>
<p class="sub">${summary(view, pair, text)}</p>
${tools(key, readOnlyReason)}
<div class="two"><section><h2>Value</h2>${valueBlock(pair, text, pretty)}</section>
<section>${lockFacts(view, pair)}${keyFacts(api, pair, text)}</section></div>`,
    topics,
    // The end of a lock-delay has no topic.
    polled,
  }
}

function tools(key: string, readOnlyReason: string | undefined): Html {
  return html`<div class="tools">${
    readOnlyReason === undefined && html`<a class="button" href="${actionAddress('edit', key)}">Edit</a>`
  }<a class="button" href="${actionAddress('file', key)}" download>Download</a>${
    readOnlyReason === undefined
      ? html`<a class="button" href="${deletionAddress(key)}">Delete…</a>`
      : html`<span class="soft">${readOnlyReason}</span>`
  }</div>`
}

function headline({ key, value }: KvPair, text: ValueText | undefined): Html {
  const name = nameOf(key)
  if (value.length === 0) return html`${name} is empty`
  if (text === undefined) return html`${name} contains ${count(value.length, 'byte')} of binary data`
  const line = text.text.trim()
  if (line !== '' && line.length <= headlineMax && !/[\r\n]|^[[{]/.test(line)) return html`${name} is ${line}`
  return html`${name} contains ${formattedJson(text.text) === undefined ? count(linesIn(text.text), 'line') : 'JSON'}`
}

function valueBlock({ key, value }: KvPair, text: ValueText | undefined, pretty: string | undefined): Content {
  if (value.length === 0) return html`<p class="soft">The value is empty.</p>`
  if (text === undefined) {
    const rest = value.length - dumpedBytesMax
    return html`<pre class="dump" tabindex="0">${hexDump(value.subarray(0, dumpedBytesMax))}</pre>${
      rest > 0 && html`<p class="soft">${count(rest, 'more byte')} not shown.</p>`
    }`
  }
  const views =
    formattedJson(text.text) === undefined
      ? undefined
      : html`<p>${
          pretty === undefined
            ? html`<a href="${address('keys/value', { key, formatted: 1 })}">Show formatted</a>`
            : html`Formatted for reading. <a href="${valueAddress(key)}">Show raw value</a>`
        }</p>`
  // The first line break in a <pre> is not part of it.
  return html`<pre>
${pretty ?? text.text}</pre>${views}`
}

function summary(view: SessionReads, { session, value }: KvPair, text: ValueText | undefined): Content {
  const holder = session && view.session(session).value
  if (holder) return html`Locked by ${hostLink(holder.node)}${holder.name !== '' && ` for “${holder.name}”`}.`
  if (value.length === 0) return 'Some applications only check whether a key exists.'
  return `${count(value.length, 'byte')}${text === undefined ? '' : ` in ${count(linesIn(text.text), 'line')}`}. Not locked.`
}

function missingKey(view: StoreView, key: string): Html {
  const below = countKeys(view, `${key}/`, 1).keys > 0
  return html`${crumbs(key)}<h1>There is no key named ${key}</h1>
<p class="sub">${
    below
      ? html`There is a directory with that name: <a href="${keyAddress(`${key}/`)}">${key}/</a>`
      : 'The key may have been deleted.'
  }</p>`
}
