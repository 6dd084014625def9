/** The form for the value of an existing or a new key. */

import { keyAddress } from '../../../diagnosis/links.ts'
import { type Content, type Html, html } from '../../html.ts'
import type { Page } from '../../page.ts'
import { mark } from '../../parts/marks.ts'
import { nameOf, valueAddress } from './addresses.ts'
import { crumbs } from './crumbs.ts'
import { type Draft, hiddenFields } from './draft.ts'
import { linesIn } from './value-description.ts'

interface EditorNotes {
  /** Why the value was not saved. */
  problem?: Content
  /** Probable mistakes, which do not prevent saving. */
  warnings?: readonly string[]
}

const rows = { min: 6, max: 30 }

export function editorPage(draft: Draft, notes: EditorNotes = {}): Page {
  const { key, folder, text } = draft
  const isNew = folder !== undefined
  return {
    title: isNew ? 'New key' : `${key}: edit`,
    content: html`${crumbs(isNew ? `${folder}.` : key)}<h1>${isNew ? 'New key' : `Edit ${nameOf(key)}`}</h1>
<p class="sub">${isNew ? 'The key is available to applications as soon as you save it.' : 'Applications that watch the key get the new value as soon as you save it.'}</p>
${notesBlock(notes)}
<form method="post" class="editor">${hiddenFields(draft)}${isNew && nameField(folder, key.slice(folder.length))}
<label for="text">Value</label><textarea id="text" name="value" rows="${Math.min(rows.max, Math.max(rows.min, linesIn(text) + 2))}" spellcheck="false" autocapitalize="off" aria-keyshortcuts="Control+Enter" ${!isNew && html`autofocus`}>
${text}</textarea>
<div class="tools"><button class="main">Save</button>${
      notes.warnings && notes.warnings.length > 0 && html`<button name="insist" value="1">Save anyway</button>`
    }<a class="button" href="${isNew ? keyAddress(folder) : valueAddress(key)}">Cancel</a><span class="soft scripted wide"><kbd>Ctrl</kbd> <kbd>Enter</kbd> saves</span></div></form>`,
    // The form follows the key until the user begins to type.
    topics: isNew ? [] : [{ kind: 'key', key }],
  }
}

function notesBlock({ problem, warnings = [] }: EditorNotes): Html | undefined {
  if (problem === undefined && warnings.length === 0) return undefined
  return html`<div role="alert"><ul class="problems">${
    problem !== undefined &&
    html`<li class="bad">${mark('bad')}<div><strong>Not saved</strong><p>${problem}</p></div></li>`
  }${warnings.map((warning) => html`<li class="warn">${mark('warn')}<div><strong>Not saved yet</strong><p>${warning}</p></div></li>`)}</ul></div>`
}

function nameField(folder: string, name: string): Html {
  return html`<label for="name">Name</label><span class="path"><span class="mono">${folder}</span><input id="name" name="name" value="${name}" required autofocus autocomplete="off" autocapitalize="off" spellcheck="false" aria-describedby="name-hint"></span>
<p class="soft" id="name-hint">Use <code>/</code> to create a directory: <code>web/port</code> is the key <code>port</code> in the directory <code>web/</code>.</p>`
}
