/**
 * The format version numbers the formats in which agents store data and send it to each other: commands of the log, snapshots,
 * the write-ahead log and requests between agents. Commands, messages and stored fields call it the *level*.
 *
 * Agents of different builds share a cluster during an upgrade, so the cluster's version is part of the replicated state. It
 * rises when every agent supports the next version (`agent/format-versions/`). Until then, all agents write and send what every
 * agent understands. Data of lower levels is read by `store/migrations/`.
 *
 * Give a new format the next number. Code that writes a format above `minimumFormat` must check `StoreView.level` first.
 */
export type FormatVersion = number

/** The level of an empty state, and of a log until a command raises it. */
export const firstFormat: FormatVersion = 1
/** The lowest level at which agents write. The leader raises a new or stored cluster to this level before any other write. */
export const minimumFormat: FormatVersion = 9
/** The highest version that this build supports. */
export const newestFormat: FormatVersion = 10
