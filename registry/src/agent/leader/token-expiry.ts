/**
 * Decides on the leader when expired tokens are removed. An expired token is unusable, removed or not: `AccessControl`
 * looks at the time itself. Looks through the tokens only after they have changed.
 */
import type { AclView } from '../../acl/model.ts'
import type { Index, Millis } from '../../model.ts'

/** The delay before a retry: the command may get lost. */
const retryAfter: Millis = 5_000

export class TokenExpiry {
  /** The ACL index at which `#next` was computed. */
  #index: Index = 0
  /** When the first token expires, or is tried again. */
  #next: Millis = Number.POSITIVE_INFINITY

  /** Whether a token has expired that is still there. @param wall wall clock */
  isDue(wall: Millis, acl: Pick<AclView, 'index' | 'tokens'>): boolean {
    if (this.#index !== acl.index) {
      this.#index = acl.index
      this.#next = Number.POSITIVE_INFINITY
      for (const { expires } of acl.tokens()) if (expires !== 0) this.#next = Math.min(this.#next, expires)
    }
    if (wall < this.#next) return false
    this.#next = wall + retryAfter
    return true
  }
}
