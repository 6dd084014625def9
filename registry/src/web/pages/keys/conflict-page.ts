/**
 * The page for a key that was changed, deleted or created during an edit: the original, theirs and mine, side by side. The
 * form keeps the version that the person began with and the one that is shown here, so a third change is noticed, too.
 */

import { keyAddress } from '../../../diagnosis/links.ts'
import { count } from '../../../lib/counts.ts'
import type { KvPair } from '../../../model.ts'
import { type Content, type Html, html } from '../../html.ts'
import type { Page } from '../../page.ts'
import { folderOf, nameOf, valueAddress } from './addresses.ts'
import { crumbs } from './crumbs.ts'
import { type Draft, hiddenFields } from './draft.ts'
import { editableText } from './editable-text.ts'
import { type MergePart, mergeLines } from './line-merge.ts'

/** Buttons of the form. */
export type Resolution = 'merge' | 'edit' | 'mine' | 'rename'

/** @param present undefined if the key was deleted */
export function conflictPage(draft: Draft, present: KvPair | undefined, note?: string): Page {
  const { key } = draft
  const parts = present && partsOf(draft, present)
  const fields = html`${hiddenFields({ ...draft, index: present?.modifyIndex ?? 0, flags: present?.flags ?? draft.flags })}<input type="hidden" name="value" value="${draft.text}">${
    draft.folder !== undefined && html`<input type="hidden" name="name" value="${key.slice(draft.folder.length)}">`
  }`
  return {
    title: `${key}: edit conflict`,
    content: html`${crumbs(key)}<h1>${headline(draft, present)}</h1>
<p class="sub">${note} Your changes are kept below, but have not been saved yet. ${parts && advice(parts)}</p>
<form method="post" class="merge">${fields}${parts === undefined ? wholeChoice(draft, present) : placeChoices(draft, parts)}</form>`,
    topics: [],
  }
}

/** The parts of the merge; undefined if the current value is not text. */
export function partsOf({ before, text }: Draft, present: KvPair): MergePart[] | undefined {
  const theirs = editableText(present.value)
  return theirs === undefined ? undefined : mergeLines({ before: before && editableText(before), theirs, mine: text })
}

function headline({ key, before }: Draft, present: KvPair | undefined): string {
  if (present === undefined) return `${nameOf(key)} was deleted while you were editing it`
  return before === undefined ? `The key ${key} already exists` : `${nameOf(key)} was changed while you were editing it`
}

const collisionsIn = (parts: readonly MergePart[]) => parts.filter(({ kind }) => kind === 'collision').length

function advice(parts: readonly MergePart[]): string {
  const collisions = collisionsIn(parts)
  return collisions === 0
    ? 'The changes affect different lines, so they can be merged.'
    : `Choose which version to keep${collisions === 1 ? '' : ` for each of the ${collisions} conflicts`}.`
}

const button = (resolution: Resolution, label: string, attributes: Content = '') =>
  html`<button name="do" value="${resolution}" ${attributes}>${label}</button>`

/** The choice between whole versions, where there is nothing to compare. */
function wholeChoice({ key, text }: Draft, present: KvPair | undefined): Html {
  return html`<h2>Your version</h2><pre>
${text}</pre><div class="tools">${button('mine', present === undefined ? 'Recreate the key with your text' : 'Overwrite with your version')}<a class="button" href="${
    present === undefined ? keyAddress(folderOf(key)) : valueAddress(key)
  }">${present === undefined ? 'Leave it deleted' : 'Keep their version (binary)'}</a></div>`
}

function placeChoices({ key, folder }: Draft, parts: readonly MergePart[]): Html {
  let collisions = 0
  let line = 1
  const sections = parts.map((part) => {
    const shown = part.kind === 'collision' ? collision(part, line, collisions++) : settled(part, line)
    line += theirLines(part)
    return shown
  })
  // These buttons take one version as a whole, whatever is chosen above.
  const whole = html`formnovalidate`
  return html`${sections}
<div class="tools"><button class="main" name="do" value="merge">${collisions === 0 ? 'Save both changes' : 'Save selected changes'}</button>${button('edit', 'Edit before saving')}</div>
<div class="tools"><span class="soft">Or use one version in full:</span> <a class="button" href="${valueAddress(key)}">Keep their version</a>${button('mine', 'Overwrite with your version', whole)}${
    folder !== undefined && button('rename', 'Choose another name', whole)
  }</div>`
}

function theirLines(part: MergePart): number {
  if (part.kind === 'collision') return part.theirs.length
  return part.kind === 'settled' && part.by === 'mine' ? part.before.length : part.lines.length
}

const contextLines = 2

function settled(part: Exclude<MergePart, { kind: 'collision' }>, line: number): Html {
  if (part.kind === 'same') {
    const { lines } = part
    const hidden = lines.length - 2 * contextLines
    if (hidden < 2) return html`<div class="lines">${textOfLines(lines)}</div>`
    return html`<div class="lines">${textOfLines(lines.slice(0, contextLines))}<span class="soft">${count(hidden, 'unchanged line')}</span>
${textOfLines(lines.slice(-contextLines))}</div>`
  }
  const by = { theirs: 'Someone else changed', mine: 'You changed', both: 'Both of you changed' }[part.by]
  return html`<section class="place"><h2>${by} line ${line}</h2><div class="lines">${
    part.before.length > 0 && html`<del>${textOfLines(part.before)}</del>`
  }${part.lines.length > 0 && html`<ins>${textOfLines(part.lines)}</ins>`}</div></section>`
}

function collision(
  { before, theirs, mine }: Extract<MergePart, { kind: 'collision' }>,
  line: number,
  at: number,
): Html {
  const option = (value: 'theirs' | 'mine', label: string, lines: readonly string[]) =>
    html`<label><span><input type="radio" name="place-${at}" value="${value}" required> ${label}</span><span class="lines">${
      lines.length === 0 ? html`<span class="soft">no lines</span>` : textOfLines(lines)
    }</span></label>`
  return html`<fieldset class="place"><legend>Conflict at line ${line}</legend>${
    before.length > 0 &&
    html`<div><span class="soft">Original</span><span class="lines">${textOfLines(before)}</span></div>`
  }${option('theirs', 'Their version', theirs)}${option('mine', 'Your version', mine)}</fieldset>`
}

/** Each line ends in a line break, so that an empty one is seen. */
const textOfLines = (lines: readonly string[]) => lines.map((line) => `${line}\n`).join('')
