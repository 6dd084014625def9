/** The pages with which keys are created and edited, and the forms that they send. */
import { type Html, html } from '../../html.ts'
import type { FormRequest, FormResult, Page, PageContext } from '../../page.ts'
import { copyButton } from '../../parts/copy.ts'
import { actionAddress, folderOf, nameOf } from './addresses.ts'
import { conflictPage, partsOf, type Resolution } from './conflict-page.ts'
import { crumbs } from './crumbs.ts'
import { type Draft, draftOf, newDraft, sentDraft } from './draft.ts'
import { warningsAbout } from './draft-warnings.ts'
import { editableText, editedValue } from './editable-text.ts'
import { editorPage } from './editor.ts'
import { writeCommand } from './key-commands.ts'
import { chosenText } from './line-merge.ts'
import { save } from './save-draft.ts'

export const newKeyPage = (folder: string): Page => editorPage(newDraft(folder))

export function editPage({ view }: PageContext, key: string): Page {
  const pair = view.kv(key).value
  if (pair === undefined) return editorPage(newDraft(folderOf(key), nameOf(key)))
  return editableText(pair.value) === undefined ? noTextPage(key) : editorPage(draftOf(pair))
}

/** The page for a value that a form would damage. */
function noTextPage(key: string): Page {
  const content: Html = html`${crumbs(key)}<h1>${nameOf(key)} cannot be edited here</h1>
<p class="sub">The value is not UTF-8 or UTF-16 text, or contains characters that a text field would lose.</p>
<p>Download the value, edit the file, and upload it with this command:</p>
<div class="tools"><a class="button" href="${actionAddress('file', key)}" download>Download</a>${copyButton(writeCommand(key, nameOf(key)))}</div>`
  return { title: key, content, topics: [] }
}

export async function submitEdit(request: FormRequest, address: string): Promise<FormResult> {
  const { form } = request
  const draft = sentDraft(form, address)
  const resolution = form.get('do') as Resolution | null
  if (resolution !== null) return resolve(request, draft, resolution)
  if (draft.key === draft.folder) return editorPage(draft, { problem: 'The key needs a name.' })
  const warnings = form.has('insist') ? [] : warningsAbout(draft)
  if (warnings.length > 0) return editorPage(draft, { warnings })
  return save(request, draft, editedValue(draft.text, draft.before))
}

/** Applies the user's decision after a conflicting change. */
async function resolve(request: FormRequest, draft: Draft, resolution: Resolution): Promise<FormResult> {
  const present = request.view.kv(draft.key).value
  if (resolution === 'rename') return editorPage({ ...draft, before: undefined, index: 0, flags: '0' })
  if ((present?.modifyIndex ?? 0) !== draft.index) return conflictPage(draft, present, 'The key has changed again.')
  if (resolution === 'mine' || present === undefined)
    return save(request, draft, editedValue(draft.text, present?.value ?? draft.before))
  const parts = partsOf(draft, present) ?? []
  const sections = parts.filter(({ kind }) => kind === 'collision').map((_, at) => request.form.get(`place-${at}`))
  const text = chosenText(parts, sections)
  if (text === undefined) return conflictPage(draft, present, 'Choose a version for every conflict.')
  const merged = draftOf(present, text)
  return resolution === 'edit' ? editorPage(merged) : save(request, merged, editedValue(text, present.value))
}
