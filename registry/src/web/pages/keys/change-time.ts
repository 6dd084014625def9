/**
 * Estimates the time of a log index. Keys have no times, but cluster events have both an index and a time: the last
 * event before the index and the first one after it are the bounds.
 */

import { time } from '../../../diagnosis/phrase.ts'
import type { Index } from '../../../model.ts'
import type { EventReads } from '../../../store/view.ts'
import { type Content, html } from '../../html.ts'

/** `between … and …`, `at …`, `after …` or `before …`; undefined when no event says anything. */
export function timeAt(view: EventReads, index: Index): Content {
  let after: number | undefined
  let before: number | undefined
  for (const event of view.clusterEvents().value) {
    if (event.index <= index) {
      after = event.at
      break
    }
    before = event.at
  }
  if (after === undefined) return before === undefined ? undefined : html`before ${time(before)}`
  if (before === undefined) return html`after ${time(after)}`
  return before - after < 1_000 ? html`at ${time(after)}` : html`between ${time(after)} and ${time(before)}`
}
