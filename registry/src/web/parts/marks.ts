/** Health, as a mark, a word and a colour: never by colour alone. */
import type { Tone } from '../../diagnosis/health.ts'
import { type Html, html } from '../html.ts'

const marks: Readonly<Record<Tone, string>> = { good: '✓', warn: '!', bad: '✕' }

/** For screen readers the mark is silent: a word beside it has to say the same. */
export const mark = (tone: Tone): Html => html`<span class="mark ${tone}" aria-hidden="true">${marks[tone]}</span>`
