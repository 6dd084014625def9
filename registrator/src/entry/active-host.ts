/**
 * Chooses the host that runs the entry hook. A host claims that role in the Meta of its instance, and the newest claim of a healthy host
 * wins. A returning host therefore does not take the address back. Pure.
 */
import type { ServiceEntryShape } from 'registry/client'
import { entryMeta } from 'registry/entry-point'

interface Role {
  /** The claim that this host must announce. */
  claim: string | undefined
  /** Whether the catalog has that claim already. */
  isActive: boolean
}

/** @param index of the catalog's response */
export function roleOf(host: string, instances: readonly ServiceEntryShape[], index: number): Role {
  const candidates = instances
    .filter(
      ({ Service, Checks }) => Service.Meta?.[entryMeta.hasHook] && Checks.every(({ Status }) => Status !== 'critical'),
    )
    .map(({ Node, Service }) => ({ name: Node.Node, since: Number(Service.Meta?.[entryMeta.activeSince]) || 0 }))
  const [first] = candidates.sort((one, other) => other.since - one.since || (one.name < other.name ? -1 : 1))
  if (first?.name !== host) return { claim: undefined, isActive: false }
  return { claim: `${first.since || index}`, isActive: first.since > 0 }
}
