/**
 * Decides when a node that is missing from gossip may be removed: a catalog node, or a server of the Raft configuration. The
 * timeout matters because a leader that was just started knows few members yet, while the others are alive. A member that was
 * reaped while this server was the leader expires at once.
 */
import type { Millis, NodeName } from '../../model.ts'

const absenceTimeout: Millis = 60_000
/** The timeout for servers is shorter: a dead voter is missing from every majority, and a live one is easily re-added. */
export const serverAbsenceTimeout: Millis = 20_000
/** How long a member from before this server's start has to answer. Gossip takes as long to find a failure. */
export const unheardTimeout: Millis = 5_000

export class AbsenceTimeouts {
  readonly #timeout: Millis
  readonly #since = new Map<NodeName, Millis>()

  constructor(timeout: Millis = absenceTimeout) {
    this.#timeout = timeout
  }

  /** @param known lower-case names, or ids, of members. @returns whether the node of a name, in any case, has expired */
  update(nodes: readonly NodeName[], known: ReadonlySet<string>, now: Millis): (name: NodeName) => boolean {
    const absent = new Set(nodes.map((name) => name.toLowerCase()).filter((name) => !known.has(name)))
    for (const name of [...this.#since.keys()]) if (!absent.has(name)) this.#since.delete(name)
    for (const name of absent) if (!this.#since.has(name)) this.#since.set(name, now)
    return (name) => now - (this.#since.get(name.toLowerCase()) ?? now) >= this.#timeout
  }

  /** Gossip has reaped this member. */
  expire(name: NodeName): void {
    this.#since.set(name.toLowerCase(), Number.NEGATIVE_INFINITY)
  }

  /** Starts over, in a new term. */
  reset(): void {
    this.#since.clear()
  }
}
