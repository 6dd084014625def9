/**
 * The repository of a service that was renamed, removed or left without backups may have the history of data that still runs. Such a
 * repository stays on a host that receives backups of the project, and any other host passes it on like the project's other histories. Pure.
 */
import type { DataSet, HeldBackup, ReceivedBackup } from 'rollcall-core/model/backups/recovery-plan'

/** The parts of one host in the backups of all projects. */
export interface HostRoles {
  received: readonly ReceivedBackup[]
  /** Whether or not this host has their repositories. The host's own jobs come first. */
  held: readonly HeldBackup[]
  /** The services that have backups on any host, by project. */
  services: ReadonlyMap<string, readonly string[]>
}

/**
 * The current backups whose receiver is the home of this repository; without `receiver` if that is this host.
 * Undefined for the repository of a current service, and if this host has no part in the project's backups.
 */
export function companionOf({ project, service }: DataSet, roles: HostRoles): HeldBackup | undefined {
  const received = roles.received.filter((each) => each.project === project)
  const held = roles.held.filter((each) => each.project === project)
  const current = [...(roles.services.get(project) ?? []), ...[...received, ...held].map((each) => each.service)]
  if (current.includes(service)) return undefined
  return received[0] ?? held.find(({ receiver }) => receiver) ?? held[0]
}
