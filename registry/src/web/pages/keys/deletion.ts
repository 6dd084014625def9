/**
 * Deletes a key, or all keys of a folder: exactly those that the page listed. The form has the index at which the list was made. A key
 * with a later index was changed or created since, so it stays and is named; the others are deleted by their own indexes, never by
 * their common beginning.
 */

import { address, hostLink, keyAddress } from '../../../diagnosis/links.ts'
import { LeadershipLost, NoLeader } from '../../../errors.ts'
import { count } from '../../../lib/counts.ts'
import type { Index } from '../../../model.ts'
import type { SessionReads } from '../../../store/view.ts'
import { type Content, type Html, html } from '../../html.ts'
import type { FormRequest, FormResult, Page, PageContext } from '../../page.ts'
import { expectPermission } from '../../page-access.ts'
import { mark } from '../../parts/marks.ts'
import { actionAddress, folderOf, valueAddress } from './addresses.ts'
import { crumbs } from './crumbs.ts'
import { countKeys } from './folder-listing.ts'

const rowsMax = 200

interface ListedKey {
  key: string
  modifyIndex: Index
}

/** `apps/` stands for all that begins with it, unless only the key of this name is meant. */
export function listedKeys({ view, query }: PageContext, key: string): ListedKey[] {
  if (key.endsWith('/') && !query.has('one'))
    return Array.from(view.keysSnapshot(key).value.pairs(), ({ key, modifyIndex }) => ({ key, modifyIndex }))
  const pair = view.kv(key).value
  return pair === undefined ? [] : [pair]
}

/** @param note what happened to an earlier attempt */
export function deletionPage(context: PageContext, key: string, note?: Content): Page {
  const { view, query } = context
  const keys = listedKeys(context, key)
  if (keys.length === 0) return nothingLeft(key, note)
  const isFolder = key.endsWith('/') && !query.has('one')
  const amount = keys.length === 1 ? 'this key' : `these ${count(keys.length, 'key')}`
  return {
    title: `Delete ${key}`,
    content: html`${crumbs(key)}<h1>${isFolder ? `Delete ${key} and its ${count(keys.length, 'key')}?` : `Delete ${key}?`}</h1>
<p class="sub">${note ?? 'The data will be permanently deleted from the whole cluster.'}</p>
${lockWarning(view, keys)}${isFolder && keyList(keys, key)}
<form method="post" class="tools"><input type="hidden" name="index" value="${view.index}"><button class="danger">Delete ${amount}</button><a class="button" href="${isFolder ? keyAddress(key) : valueAddress(key)}">Cancel</a></form>`,
    topics: [],
  }
}

function keyList(keys: readonly ListedKey[], folder: string): Html {
  const more = keys.length - rowsMax
  return html`<ul class="lines" tabindex="0" aria-label="Keys that will be deleted">${keys.slice(0, rowsMax).map(({ key }) => html`<li>${key}</li>`)}</ul>${
    more > 0 &&
    html`<p>${count(more, 'more key')} in ${folder}. <a href="${actionAddress('list', folder)}" download>Download the full list</a></p>`
  }`
}

function lockWarning(view: SessionReads, keys: readonly ListedKey[]): Html | undefined {
  const listed = new Set(keys.map(({ key }) => key))
  const holders = view.sessions().value.flatMap(({ id, node }) => {
    const locked = view.lockedKeys(id).filter((key) => listed.has(key))
    return locked.length === 0 ? [] : [{ node, locked }]
  })
  if (holders.length === 0) return undefined
  return html`<ul class="problems">${holders.map(
    ({ node, locked }) =>
      html`<li class="warn">${mark('warn')}<div><strong>${locked.length === 1 ? locked[0] : count(locked.length, 'key')} ${locked.length === 1 ? 'is' : 'are'} locked by ${hostLink(node)}</strong><p>The application on that host will lose the lock without warning.</p></div></li>`,
  )}</ul>`
}

function nothingLeft(key: string, note: Content): Page {
  return {
    title: `Delete ${key}`,
    content: html`${crumbs(key)}<h1>There is nothing to delete</h1><p class="sub">${note} No key ${key.endsWith('/') ? 'starts with' : 'is named'} ${key}.</p>`,
    topics: [],
  }
}

export async function submitDeletion(request: FormRequest, key: string): Promise<FormResult> {
  const { form, view } = request
  const index = Number(form.get('index'))
  const found = listedKeys(request, key)
  for (const each of found) expectPermission(request.access, { resource: 'key', access: 'write', name: each.key })
  const seen = found.filter(({ modifyIndex }) => modifyIndex <= index)
  const { deleted, changed, failure } = await deleteKeys(request, seen)
  if (failure !== undefined)
    return deletionPage(
      request,
      key,
      `${failure} ${deleted === 0 ? 'Nothing' : count(deleted, 'key')} ${deleted > 1 ? 'were' : 'was'} deleted. These keys remain:`,
    )
  const kept = [...found.filter(({ modifyIndex }) => modifyIndex > index), ...changed]
  if (kept.length > 0) return keptPage(key, deleted, kept)
  let folder = folderOf(key)
  while (folder !== '' && countKeys(view, folder, 1).keys === 0) folder = folderOf(folder)
  return { location: address('keys', { key: folder, deleted }) }
}

/** At most this many keys are deleted in one transaction. */
const deletedAtOnce = 500

interface Outcome {
  deleted: number
  /** Keys that were changed while the others were being deleted. */
  changed: ListedKey[]
  failure?: string
}

async function deleteKeys({ api }: FormRequest, keys: readonly ListedKey[]): Promise<Outcome> {
  const outcome: Outcome = { deleted: 0, changed: [] }
  const rest = [...keys]
  while (rest.length > 0) {
    const batch = rest.splice(0, deletedAtOnce)
    const operations = batch.map(({ key, modifyIndex }) => ({ type: 'kv.delete' as const, key, cas: modifyIndex }))
    try {
      const { value, errors = [] } = await api.write({ type: 'txn', operations })
      if (value) {
        outcome.deleted += batch.length
        continue
      }
      const refused = new Set(errors.map(({ operation }) => operation))
      outcome.changed.push(...batch.filter((_, at) => refused.has(at)))
      rest.unshift(...batch.filter((_, at) => !refused.has(at)))
    } catch (error) {
      if (error instanceof NoLeader) return { ...outcome, failure: 'The cluster has no leader.' }
      if (error instanceof LeadershipLost)
        return { ...outcome, failure: 'The cluster lost its leader during the deletion.' }
      throw error
    }
  }
  return outcome
}

function keptPage(key: string, deleted: number, kept: readonly ListedKey[]): Page {
  const one = kept.length === 1
  return {
    title: `Delete ${key}`,
    content: html`${crumbs(key)}<h1>${count(kept.length, 'key')} ${one ? 'was' : 'were'} not deleted</h1>
<p class="sub">${one ? 'It was' : 'They were'} changed or created after the list was loaded. ${deleted === 0 ? 'No other key' : count(deleted, 'other key')} ${deleted > 1 ? 'were' : 'was'} deleted.</p>
<ul class="lines">${kept.slice(0, rowsMax).map((each) => html`<li><a href="${valueAddress(each.key)}">${each.key}</a></li>`)}</ul>
<div class="tools"><a class="button" href="${actionAddress('delete', key)}">Review the remaining keys</a></div>`,
    topics: [],
  }
}
