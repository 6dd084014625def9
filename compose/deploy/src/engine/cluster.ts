import type { Client } from 'registry/client'
import type { Hosts } from 'rollcall-core/engine/hosts'
import type { Clock } from './clock.ts'
import type { VisitorNetwork } from './visitor-network.ts'

/** Everything that the plugin talks to. `cli/access/open-cluster.ts` creates the value. */
export interface Cluster {
  /** All members of the cluster but the witnesses, including those that are down or to which the user has no access. */
  hosts: Hosts
  /** The hosts that only vote. Nothing that concerns projects may use them. */
  witnesses?: Hosts
  /** The agent of a reachable host. The token may read the catalog, create sessions, and write keys below `rollcall/deploy/`. */
  registry: Client
  /** Default: the system's clock. */
  clock?: Clock
  /** Without this network, `up` checks no site. */
  visitorNetwork?: VisitorNetwork
  /** Shows a line to the user. */
  log(line: string): void
  /** Shows a line about a success, which only the user of a command needs to see. */
  inform?(line: string): void
  close(): void
}

/** For the few commands that concern every member. */
export const hostsAndWitnesses = ({ hosts, witnesses }: Cluster): Hosts[] => (witnesses ? [hosts, witnesses] : [hosts])

export const isWitnessName = ({ witnesses }: Cluster, name: string): boolean =>
  witnesses?.all.some((host) => host.name === name) === true
