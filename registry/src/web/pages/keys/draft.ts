/**
 * A value that somebody is editing. All of it is in the form, so nothing is kept here between two requests, and it does not matter
 * which agent gets the next one.
 */
import type { Index, KvPair } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import { editableText, withLineFeeds } from './editable-text.ts'

export interface Draft {
  key: string
  /** Of a new key: the page shows it, and the person types the rest of the key. */
  folder?: string
  /** What the key was when editing began; undefined for a new key. */
  before: Uint8Array | undefined
  /** Its modifyIndex then; 0 for a new key. */
  index: Index
  flags: string
  /** As it is now, with LF. */
  text: string
}

export function draftOf({ key, value, modifyIndex, flags }: KvPair, text = editableText(value) ?? ''): Draft {
  return { key, before: value, index: modifyIndex, flags, text }
}

export function newDraft(folder: string, name = ''): Draft {
  return { key: folder + name, folder, before: undefined, index: 0, flags: '0', text: '' }
}

/** What is not in the fields that people see. */
export function hiddenFields({ folder, before, index, flags }: Draft): Html {
  return html`${folder !== undefined && html`<input type="hidden" name="folder" value="${folder}">`}${
    before !== undefined &&
    html`<input type="hidden" name="before" value="${Buffer.from(before).toString('base64url')}">`
  }<input type="hidden" name="index" value="${index}"><input type="hidden" name="flags" value="${flags}">`
}

/** @param key of the page's address; a new key has its name in the form */
export function sentDraft(form: URLSearchParams, key: string): Draft {
  const before = form.get('before')
  const folder = form.get('folder') ?? undefined
  return {
    key: folder === undefined ? key : folder + (form.get('name') ?? ''),
    ...(folder !== undefined && { folder }),
    before: before === null ? undefined : Buffer.from(before, 'base64url'),
    index: Number(form.get('index')),
    flags: form.get('flags') ?? '0',
    text: withLineFeeds(form.get('value') ?? ''),
  }
}
