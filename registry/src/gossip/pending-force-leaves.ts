/**
 * Forced leaves of members that still counted as alive. If such a member turns out to be dead it counts as left, not as
 * failed. If it answers a ping that was sent after the request, it is alive and stays.
 */
import type { Member } from '../model.ts'

interface ForceLeave {
  /** The sequence number of the last ping before the request. */
  after: number
  prune: boolean
}

export class PendingForceLeaves {
  readonly #pending = new Map<string, ForceLeave>()

  add(name: string, dismissal: ForceLeave): void {
    this.#pending.set(name, dismissal)
  }

  /** Returns true when this ack ends a forced leave: the member is alive. */
  onAck(name: string, sequence: number): boolean {
    const dismissal = this.#pending.get(name)
    return dismissal !== undefined && isLater(sequence, dismissal.after) && this.#pending.delete(name)
  }

  /** Removes and returns the forced leaves of members that no longer count as alive. */
  takeDue(member: (name: string) => Pick<Member, 'status'> | undefined): { name: string; prune: boolean }[] {
    if (this.#pending.size === 0) return []
    const due = [...this.#pending].filter(([name]) => member(name)?.status !== 'alive')
    for (const [name] of due) this.#pending.delete(name)
    return due.map(([name, { prune }]) => ({ name, prune }))
  }
}

/** Sequence numbers of pings have 32 bits and wrap around. */
export function isLater(one: number, other: number): boolean {
  const steps = (one - other) >>> 0
  return steps > 0 && steps < 2 ** 31
}
