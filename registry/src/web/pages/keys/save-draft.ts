/** Saves a value, unless the key was changed meanwhile. */

import { keyAddress } from '../../../diagnosis/links.ts'
import { BadRequest, Busy, LeadershipLost, NoLeader, PermissionDenied, Refused, TooLarge } from '../../../errors.ts'
import { count } from '../../../lib/counts.ts'
import type { FormRequest, FormResult } from '../../page.ts'
import { refusalText } from '../../parts/refusal.ts'
import { valueAddress } from './addresses.ts'
import { conflictPage } from './conflict-page.ts'
import type { Draft } from './draft.ts'
import { editorPage } from './editor.ts'

/** @param value the draft's value as it is stored. If it is not saved, the page that comes back has the typed text. */
export async function save(
  { api, services, access }: FormRequest,
  draft: Draft,
  value: Uint8Array,
): Promise<FormResult> {
  const { key, folder, flags, index } = draft
  const { valueBytesMax } = services
  if (value.length > valueBytesMax) {
    const size = `The value is ${count(value.length, 'byte')}, but this agent accepts at most ${valueBytesMax.toLocaleString('en-US')}`
    return editorPage(draft, { problem: `${size} (kv_max_value_size).` })
  }
  try {
    const { value: isSaved } = await api.write({ type: 'kv.set', key, value, flags, cas: index })
    const present = api.view.kv(key).value
    const isThere = present !== undefined && present.flags === flags && Buffer.compare(present.value, value) === 0
    if (!isSaved && !isThere) return conflictPage(draft, present)
    // A new key that ends in `/` is a folder.
    return { location: folder === undefined ? valueAddress(key) : keyAddress(key) }
  } catch (error) {
    const problem = error instanceof PermissionDenied ? refusalText(error, access) : failureText(error)
    if (problem === undefined) throw error
    return editorPage(draft, { problem })
  }
}

/** The failure and its remedy; undefined for errors that the user cannot act on. */
function failureText(error: unknown): string | undefined {
  if (error instanceof NoLeader)
    return 'The cluster has no leader, so writes fail. Your text is still here. Save it again when the cluster has a leader.'
  if (error instanceof LeadershipLost)
    return 'The cluster lost its leader during the write, so the value may or may not have been saved. It is safe to save again.'
  if (error instanceof Busy) return 'The cluster is too busy to accept the write. Try again in a moment.'
  if (error instanceof TooLarge || error instanceof Refused || error instanceof BadRequest) return `${error.message}.`
  return undefined
}
