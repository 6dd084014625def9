/**
 * A value that the user is editing. All of it is in the form, so nothing is kept here between two requests, and it does
 * not matter which agent gets the next one.
 */
import type { Index, KvPair } from '../../../model.ts'
import { type Html, html } from '../../html.ts'
import { editableText, withLineFeeds } from './editable-text.ts'

export interface Draft {
  key: string
  /** The folder of a new key; the user types the rest of the key. */
  folder?: string
  /** The value when editing began; undefined for a new key. */
  before: Uint8Array | undefined
  /** The key's modifyIndex when editing began; 0 for a new key. */
  index: Index
  flags: string
  /** The current text, with LF line breaks. */
  text: string
}

export function draftOf({ key, value, modifyIndex, flags }: KvPair, text = editableText(value) ?? ''): Draft {
  return { key, before: value, index: modifyIndex, flags, text }
}

export function newDraft(folder: string, name = ''): Draft {
  return { key: folder + name, folder, before: undefined, index: 0, flags: '0', text: '' }
}

/** The parts of the draft that have no visible field. */
export function hiddenFields({ folder, before, index, flags }: Draft): Html {
  return html`${folder !== undefined && html`<input type="hidden" name="folder" value="${folder}">`}${
    before !== undefined &&
    html`<input type="hidden" name="before" value="${Buffer.from(before).toString('base64url')}">`
  }<input type="hidden" name="index" value="${index}"><input type="hidden" name="flags" value="${flags}">`
}

/** @param key the key in the page's address; a new key has its name in the form */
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
