/** Keys and folders in rows, each with the beginning of its value or the number of its keys. */

import { hostLink, keyAddress } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import type { KeyReads, SessionReads, StoreView } from '../../../store/view.ts'
import { type Html, html } from '../../html.ts'
import { valueAddress } from './addresses.ts'
import { countKeys } from './folder-listing.ts'
import { excerptOf } from './value-text.ts'

const excerptLength = 80
/** Limit for counting the keys of a folder. */
const countedMax = 100

interface Entry {
  /** The full key. */
  key: string
  isFolder: boolean
}

/** @param folder names are shown without it */
export function keyTable(view: StoreView, entries: readonly Entry[], folder: string): Html {
  const rows = entries.map(({ key, isFolder }) => (isFolder ? folderRow(view, key, folder) : keyRow(view, key, folder)))
  return html`<table><thead><tr><th scope="col">Name</th><th scope="col">Value</th><th scope="col" class="wide">Size</th></tr></thead>
<tbody>${rows}</tbody></table>`
}

const idOf = (entry: string) => `key-${encodeURIComponent(entry)}`

function folderRow(view: StoreView, entry: string, folder: string): Html {
  const { keys, isMore } = countKeys(view, entry, countedMax)
  return html`<tr id="${idOf(entry)}"><td><a class="mono" href="${keyAddress(entry)}">${entry.slice(folder.length)}</a></td>
<td class="soft">${isMore && 'more than '}${count(keys, 'key')}</td><td class="wide"></td></tr>`
}

function keyRow(view: KeyReads & SessionReads, key: string, folder: string): Html | undefined {
  const pair = view.kv(key).value
  if (pair === undefined) return undefined
  const { value, session } = pair
  const holder = session && view.session(session).value
  const excerpt = excerptOf(value, excerptLength)
  return html`<tr id="${idOf(key)}"><td><a class="mono" href="${valueAddress(key)}">${key === folder ? key : key.slice(folder.length)}</a>${
    key === folder && html`<small>key with the same name as the directory</small>`
  }${holder && html`<small>locked by ${hostLink(holder.node)}</small>`}</td>
<td>${
    value.length === 0
      ? html`<span class="soft">empty</span>`
      : excerpt === undefined
        ? html`<span class="soft">binary</span>`
        : html`<code>${excerpt}</code>`
  }</td><td class="wide soft">${count(value.length, 'byte')}</td></tr>`
}
