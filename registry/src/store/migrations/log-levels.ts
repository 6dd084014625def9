/**
 * The levels below `minimumFormat`, for replaying a Raft log. No agent writes at these levels, but a log keeps its entries until
 * a snapshot replaces them, which takes years in a quiet cluster. An entry must have the same effect on every replica, whether the
 * replica applied it when it was written or replays it today.
 *
 * So every comparison with these constants is frozen: never change or remove one. Only the code that applies commands may use them.
 * Level 2, which writes values as bytes, needs no comparison (`base64-values.ts`).
 */
import { type FormatVersion, firstFormat } from '../../format-versions.ts'

/** Commands say when and why they were written, and events are derived from them. */
export const eventsFormat: FormatVersion = 3
/** Access control. Events name the token that requested the change. */
export const aclFormat: FormatVersion = 4
/** A new cluster names containers after their projects. */
export const namingFormat: FormatVersion = 5
/** Notices of hosts. A new cluster has default checks. */
export const noticesFormat: FormatVersion = 6
/**
 * Logins, configuration entries, the built-in read-only policy, and the fields of `format-fields.ts`. Events distinguish the start of
 * a container from a failure.
 */
export const newerApiFormat: FormatVersion = 7
/** The containers of multi-host projects, and their events. */
export const containerReportsFormat: FormatVersion = 8
/** The table of the private network's peers, and their events. */
export const networkPeersFormat: FormatVersion = 9

/** The level of a replacement state in a cluster of this level. */
export function formatOfReplacement(level: FormatVersion): FormatVersion {
  return level < aclFormat ? firstFormat : level
}
