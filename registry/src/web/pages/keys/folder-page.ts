/** One level of the keys, with a search in all that is below it. */

import { address } from '../../../diagnosis/links.ts'
import { count, listed } from '../../../lib/counts.ts'
import { type Html, html } from '../../html.ts'
import type { Page, PageContext } from '../../page.ts'
import { copyButton } from '../../parts/copy.ts'
import { mark } from '../../parts/marks.ts'
import { actionAddress } from './addresses.ts'
import { crumbs } from './crumbs.ts'
import { countKeys, entriesOf } from './folder-listing.ts'
import { findKeys } from './key-search.ts'
import { keyTable } from './key-table.ts'

const rowsMax = 200
/** Limit for counting keys, which takes some 10 ms: a headline needs no more. */
const countedMax = 100_000

export function folderPage(context: PageContext, folder: string): Page {
  const searchText = (context.query.get('q') ?? '').trim()
  const part = searchText === '' ? level(context, folder) : matches(context, folder, searchText)
  const deleted = Number(/^\d+$/.exec(context.query.get('deleted') ?? ''))
  const done =
    deleted > 0 &&
    html`<p class="done" role="status">${mark('good')} ${count(deleted, 'key was', 'keys were')} deleted.</p>`
  return {
    title: folder === '' ? 'Keys' : folder,
    content: html`${done}${folder !== '' && crumbs(folder)}${part.content}`,
    topics: [{ kind: 'prefix', prefix: folder }, { kind: 'sessions' }],
    ...(part.status && { status: part.status }),
  }
}

type Part = Pick<Page, 'content' | 'status'>

function level({ view, query, mayWrite, access }: PageContext, folder: string): Part {
  const from = query.get('from') ?? folder
  // The key that is called like the folder is its first row.
  const shown = from === folder && folder !== '' && view.kv(folder).value !== undefined ? [folder] : []
  let next: string | undefined
  for (const entry of entriesOf(view, folder, from)) {
    if (shown.length === rowsMax) {
      next = entry
      break
    }
    shown.push(entry)
  }
  if (shown.length === 0)
    return from === folder ? emptyFolder(folder, mayWrite, access.extent === 'everything') : endOfFolder(folder)
  const { keys, isMore } = countKeys(view, folder, countedMax)
  const all = `${isMore ? 'more than ' : ''}${count(keys, 'key')}`
  const isWhole = from === folder && next === undefined
  const amount = isWhole ? entriesText(shown, folder) : all
  const rows = shown.map((key) => ({ key, isFolder: isFolder(key, folder) }))
  return {
    content: html`<h1>${folder === '' ? capital(amount) : `${folder} has ${amount}`}</h1>
<p class="sub">${
      from !== folder
        ? `Showing keys from ${from} onwards.`
        : !isWhole
          ? `The first ${rowsMax} rows are shown.`
          : keys > shown.length
            ? `${capital(all)} in total, including subdirectories.`
            : 'The key/value store holds settings and locks that applications share. It is available on every agent.'
    }</p>
${tools(folder, mayWrite)}${keyTable(view, rows, folder)}${
  next !== undefined &&
  html`<p><a href="${address('keys', { key: folder, from: next })}">Show the next page</a>, or search for part of a name.</p>`
}`,
  }
}

const isFolder = (entry: string, folder: string) => entry.endsWith('/') && entry !== folder

const capital = (text: string) => text.charAt(0).toUpperCase() + text.slice(1)

/** `2 directories and 5 keys`. */
function entriesText(entries: readonly string[], folder: string): string {
  const folders = entries.filter((entry) => isFolder(entry, folder)).length
  const keys = entries.length - folders
  return listed([
    ...(folders > 0 ? [count(folders, 'directory', 'directories')] : []),
    ...(keys > 0 ? [count(keys, 'key')] : []),
  ])
}

function tools(folder: string, mayWrite: boolean, searchText = ''): Html {
  const where = folder === '' ? 'all keys' : folder
  return html`<div class="tools"><form data-live method="get" action="keys">${
    folder !== '' && html`<input type="hidden" name="key" value="${folder}">`
  }<input type="search" name="q" value="${searchText}" placeholder="Find in ${where}" aria-label="Find in ${where}" autocomplete="off" spellcheck="false"></form>${
    mayWrite
      ? html`<a class="button" href="${actionAddress('new', folder)}">New key</a>${
          folder !== '' && html`<a class="button" href="${actionAddress('delete', folder)}">Delete…</a>`
        }`
      : html`<span class="soft">Keys are read-only from your IP address.</span>`
  }</div>`
}

function matches({ view, query, mayWrite }: PageContext, folder: string, searchText: string): Part {
  const from = query.get('from') ?? folder
  const { keys, next } = findKeys(view, searchText, { folder, from, limit: rowsMax })
  const found = `${keys.length === 0 ? 'No key' : count(keys.length, 'key')}${next === undefined ? '' : ' so far'}`
  const where = folder === '' ? '' : html` in ${folder}`
  return {
    content: html`<h1>${found}${where} ${keys.length < 2 ? 'has' : 'have'} “${searchText}” in the name</h1>
<p class="sub">The search includes subdirectories.</p>
${tools(folder, mayWrite, searchText)}${
  keys.length > 0 &&
  keyTable(
    view,
    keys.map((key) => ({ key, isFolder: false })),
    folder,
  )
}${
  next !== undefined &&
  html`<p>There are too many keys for a single search. <a href="${address('keys', { key: folder, q: searchText, from: next })}">Continue searching from ${next}</a></p>`
}`,
  }
}

/** @param isSure no keys are hidden from the reader */
function emptyFolder(folder: string, mayWrite: boolean, isSure: boolean): Part {
  const create = mayWrite && html`<a class="button" href="${actionAddress('new', folder)}">New key</a>`
  if (folder !== '')
    return {
      content: html`<h1>There are no keys ${!isSure && 'that you can read '}in ${folder}</h1><p class="sub">A directory exists only while it contains at least one key.</p>
<div class="tools">${create}</div>`,
      status: 404,
    }
  return {
    content: html`<h1>${isSure ? 'There are no keys yet' : 'There are no keys that you can read'}</h1>
<p class="sub">The key/value store holds settings and locks that applications share. It is available on every agent.</p>
<div class="tools">${create}${copyButton('registry kv put apps/web/color blue')}</div>`,
  }
}

function endOfFolder(folder: string): Part {
  return {
    content: html`<h1>There are no more keys in ${folder === '' ? 'the list' : folder}</h1>
<p class="sub"><a href="${address('keys', { key: folder })}">Back to the first page</a></p>`,
  }
}
