/**
 * The user's machine, as `init` and `host` see it. All their I/O goes through this interface and through `HostMachine`, except for the
 * terminal and the plugin's settings. `ssh/system-laptop.ts` is the implementation.
 */
import type { Clock } from '../../engine/clock.ts'
import type { Cluster } from '../../engine/cluster.ts'
import type { VisitorNetwork } from '../../engine/visitor-network.ts'
import type { Resources } from '../../resources/resources.ts'
import type { KnownHost } from '../access/settings.ts'
import type { Server, ServerAddress } from './host-machine.ts'

export interface Laptop {
  readonly clock: Clock
  readonly network: VisitorNetwork
  /** Undefined without a terminal. */
  readonly askSecret: ((prompt: string) => Promise<string>) | undefined

  /** Logs in, and examines the hosts. Fails with the obstacles of all hosts. */
  examineServers(addresses: readonly ServerAddress[], options?: ExaminationOptions): Promise<Server[]>
  /** The name or address that ssh connects to. Undefined behind a jump host. */
  destinationOf(url: string): Promise<string | undefined>

  /** Saves the settings for the cluster of these hosts. @param managementToken empty to keep the saved token */
  connect(hosts: readonly KnownHost[], managementToken: string): Promise<void>
  /** Opens the cluster of the saved settings, whose hosts may have changed since the last call. */
  withCluster<T>(work: (cluster: Resources) => Promise<T>, options?: ClusterOptions): Promise<T>
  /** For a part of the hosts of an open cluster. */
  readonly resourcesOf: (cluster: Cluster) => Resources

  /** The release of this plugin, or of an archive. Fails if the release is incomplete. */
  findRelease(archive: string | undefined): Release
  /** Gives new hosts the files of a member. */
  copyFiles(member: Server, hosts: readonly Server[]): Promise<void>
  /** Gives hosts the images that the members run. A member keeps the images that it has. */
  shareImages(request: ImageSharing): Promise<void>
  /** During the work, a port on the loopback of `host` leads to the same port of `member`. */
  forwardPort(host: Server, member: Server, port: number, work: () => Promise<void>): Promise<void>
  /** Deletes the backup settings that a remaining host has too. @returns the paths of the other settings */
  deleteBackupSettings(leaving: Server, remaining: readonly Server[]): Promise<string[]>
  /**
   * Deletes what leave.sh has kept of the secrets. Fails unless the first remaining host confirms the removal.
   * @returns the paths of the entry point's secrets that no remaining host has
   */
  deleteKeptSecrets(removed: Server, remaining: readonly Server[]): Promise<string[]>
}

export interface ExaminationOptions {
  /** What requires root, if anything does. */
  rootOption?: string
  /** Throws a `Failure` for a host that is not ready. */
  check?(server: Server): Promise<unknown>
}

export interface ClusterOptions {
  /** Counts as unreachable, because a wiped machine may respond at its address. */
  lostHost?: string
  keepsAbandoned?: boolean
  /** Replaces the saved token and the token of the environment, unless empty. */
  token?: string
}

export interface Release {
  installFiles(hosts: readonly Server[]): Promise<void>
  /** Replaces images that were built from other sources. With `fetchesUpdates`, also those that lack security updates. */
  installImages(
    hosts: readonly Server[],
    names: readonly string[],
    options?: { fetchesUpdates: boolean },
  ): Promise<void>
  /** Installs the files, pulls Traefik, and replaces the containers as soon as the cluster can spare the agent. Requires the images. */
  upgrade(host: Server): Promise<void>
}

export interface ImageSharing {
  members: readonly Server[]
  hosts: readonly Server[]
  names: readonly string[]
  /** The source of the images that no member has. Default: the release of this plugin. */
  archive: string | undefined
}
