/** Turns conditions into notices after a grace period, so that a short failure during a start or an upgrade is not reported. */
import type { Millis } from '../model.ts'
import type { Notice } from './notices.ts'

/** A notice without its start time. `kind` and `subject` identify the condition. */
export interface Condition extends Pick<Notice, 'kind'>, Partial<Omit<Notice, 'kind' | 'since'>> {
  /** Overrides the debouncer's grace period. */
  gracePeriod?: Millis
}

export class NoticeDebouncer {
  readonly #gracePeriod: Millis
  #conditions = new Map<string, { notice: Notice; dueAt: Millis }>()

  constructor(gracePeriod: Millis) {
    this.#gracePeriod = gracePeriod
  }

  /**
   * Replaces the current conditions. A condition that is missing from one call starts a new grace period.
   * @param now a monotonic time
   * @param wall the wall-clock time, which becomes `since` of new conditions
   * @returns the notices whose grace period has ended
   */
  update(conditions: readonly Condition[], now: Millis, wall: Millis): Notice[] {
    const previous = this.#conditions
    this.#conditions = new Map()
    for (const { gracePeriod = this.#gracePeriod, ...fields } of conditions) {
      const key = `${fields.kind}/${fields.subject ?? ''}`
      const known = previous.get(key)
      const notice = { subject: '', service: '', reason: '', facts: {}, ...fields, since: known?.notice.since ?? wall }
      this.#conditions.set(key, { notice, dueAt: known?.dueAt ?? now + gracePeriod })
    }
    return [...this.#conditions.values()].filter(({ dueAt }) => now >= dueAt).map(({ notice }) => notice)
  }
}
