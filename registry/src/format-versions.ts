/**
 * One number, the level, for the formats in which agents store data and send it to each other: commands of the log, snapshots,
 * the write-ahead log and requests between agents.
 *
 * Agents of different builds share a cluster while its hosts are upgraded. So the cluster has a level, which is part of the
 * replicated state. It rises when every agent that applies the log knows the next one (`agent/format-versions/`). Until then all agents
 * write and send what the older builds understand; reading older formats goes on for good.
 *
 *  1  release 0.1.0, whose agents do not tell their level
 *  2  values of keys are bytes instead of base64
 *  3  the log of cluster events: commands say when and why they were written, and snapshots have the events
 *  4  access control: tokens, policies and roles
 *  5  how the cluster names the services of containers
 *  6  notices of hosts, and whether ports of containers get a check by default
 *  7  what programs of newer Consuls store: logins, templated policies, configuration entries, more fields of services and checks;
 *     events that tell the start of a container from a failure
 *
 * A new format gets the next number here, and a line. The code that writes it asks for the cluster's level (`StoreView.level`).
 */
export type Level = number

export const firstLevel: Level = 1
export const newerApiLevel: Level = 7
/** The highest level that this build knows. */
export const newestLevel: Level = 7
