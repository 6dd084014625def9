/** Health, as a mark, a word and a colour: never by colour alone. */
import { type Health, type Tone, unchecked } from '../../diagnosis/health.ts'
import { type Html, html } from '../html.ts'

export const markSigns: Readonly<Record<Tone, string>> = { good: '✓', warn: '!', bad: '✕' }

/** Screen readers skip the mark: a word beside it has to say the same. */
export const mark = (tone: Tone): Html => html`<span class="mark ${tone}" aria-hidden="true">${markSigns[tone]}</span>`

/** Neither green nor a warning: nothing is known. */
export const uncheckedMark: Html = html`<span class="mark" aria-hidden="true">○</span>`

export const healthMark = (health: Health): Html => (health === unchecked ? uncheckedMark : mark(health.tone))
