/** Decides which backups read all data instead of trusting stamps, so that at most about a day lies between two such backups. */
import type { Millis } from 'registry/model'

const day: Millis = 86_400_000

/**
 * Whether the next backup would be too late. With rare backups, a backup on request is still no check within half a day of the last check.
 * @param age the time since the last check; negative if the clock was set back
 */
export const isCheckDue = (age: Millis, interval: Millis): boolean => age < 0 || age + Math.min(interval, day / 2) > day

/** For one kept copy. Expects the next backup after the same interval as this backup. */
export class CheckSchedule {
  #times: { checkedAt: Millis; usedAt: Millis } | undefined

  /** A new copy needs no check, because its first backup reads all data anyway. @returns whether this backup checks the copy */
  beginBackup(now: Millis): boolean {
    const { checkedAt, usedAt } = this.#times ?? { checkedAt: now, usedAt: now }
    const isDue = isCheckDue(now - checkedAt, now - usedAt)
    this.#times = { checkedAt: isDue ? now : checkedAt, usedAt: now }
    return isDue
  }
}
