/** The interface to the replicated state. The replica does not know what the state means. */
import type { FormatVersion } from '../format-versions.ts'
import type { Index } from '../model.ts'

export interface StateMachine {
  /**
   * Applies a committed entry. Deterministic: the effect depends on the state, `index` and `data` only. An error halts
   * the node.
   * @param decoded the decoded command, if the proposer has it: saves decoding, and changes nothing else
   */
  apply(index: Index, data: Uint8Array, decoded?: unknown): unknown
  /** The level needed to understand this command (`levels.ts`). Called for each entry that is saved. Default: the first level. */
  formatOf?(data: Uint8Array): FormatVersion
  /** A log or a snapshot of a higher level is refused. Default: the highest that this build knows. */
  readonly formatMax?: FormatVersion
  /** The state at the time of the call, in small chunks; entries that are applied later do not change them. */
  snapshot(): Iterable<Uint8Array>
  /** Replaces the state. */
  restore(chunks: Iterable<Uint8Array>): void
  /**
   * Replaces the state in steps, for a state that is too large to be replaced at once. The present state stays in place
   * until `finish`, and the restore may be abandoned before that. Optional: without it, `restore` is used.
   */
  beginRestore?(): { add(chunk: Uint8Array): void; finish(): void }
}
