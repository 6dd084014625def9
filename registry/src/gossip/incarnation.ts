/**
 * Incarnation numbers order the news about one member. They wrap around (RFC 1982 serial numbers): with a highest
 * number, a single forged packet could make a claim that the member can never refute. A number is newer if it is less
 * than half the range ahead.
 */

/** The exclusive upper limit of incarnation numbers. */
export const incarnations = 2 ** 48
const half = incarnations / 2

export function isNewer(one: number, other: number): boolean {
  const steps = ahead(one, other)
  return steps > 0 && steps < half
}

/**
 * The incarnation with which a member at `own` refutes a claim at `claimed`; undefined when `own` is newer already.
 * Never more than half the range ahead, because members that know it at `own` would take that for old. The next
 * refutation then gets there.
 */
export function overruling(own: number, claimed: number): number | undefined {
  const steps = ahead(claimed, own)
  return steps > half ? undefined : (own + Math.min(steps + 1, half - 1)) % incarnations
}

/** How many steps `one` is ahead of `other`. */
function ahead(one: number, other: number): number {
  return (one - other + incarnations) % incarnations
}
