/**
 * Decides whether a host may be added over SSH. join.sh and `docker rollcall` make the same checks, and each brings its own remedies.
 * Each function returns a sentence with the obstacle and its remedy, or `undefined`. Pure.
 */
import type { HostFacts } from '../remote/facts.ts'
import { isNodeName } from './addresses.ts'

/** What the user can do about each obstacle. */
export interface Remedies {
  /** A sentence of its own. */
  otherCluster: string
  invalidName: string
  sameAddress: string
  sameName: string
  /** A sentence of its own. */
  dockerError: string
  /** Describes the clone too, because join.sh expects an installation there, and the plugin does not. */
  clone: string
}

export interface NamedHost {
  name: string
  /** Empty if no address suits. */
  address: string
  machine: { label: string }
}

/** @param cluster the ID of the cluster that the host is to join; empty if that cluster does not exist yet */
export function otherClusterObstacle(
  host: Pick<HostFacts, 'cluster'>,
  cluster: string,
  remedies: Remedies,
): string | undefined {
  if (!host.cluster || host.cluster === cluster) return undefined
  return `the host belongs to another cluster. ${remedies.otherCluster}`
}

/** The name must be valid, and the name and the address must differ from those of the other hosts. */
export function identityObstacle(
  { name, address }: NamedHost,
  others: readonly NamedHost[],
  remedies: Remedies,
): string | undefined {
  if (!isNodeName(name))
    return `"${name}" is not a valid node name (use only letters, digits and dashes); ${remedies.invalidName}`
  for (const other of others) {
    if (address && other.address === address)
      return `the host has the same address as ${other.machine.label} (${address}); ${remedies.sameAddress}`
    if (other.name.toLowerCase() === name.toLowerCase())
      return `the host has the same name as ${other.machine.label} (${name}); ${remedies.sameName}`
  }
  return undefined
}

/** Docker must work if it is installed, and Rollcall's files must not overwrite a clone of the repository. */
export function installationObstacle(
  host: Pick<HostFacts, 'hasDocker' | 'dockerError' | 'isClone'>,
  remedies: Remedies,
): string | undefined {
  if (host.hasDocker && host.dockerError) return `cannot use Docker: ${host.dockerError}. ${remedies.dockerError}`
  return host.isClone ? remedies.clone : undefined
}
