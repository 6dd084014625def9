/** What the parts of the recovery process share. Tests replace the programs, the clock and the root directory. */

import type { Millis } from 'registry/model'
import type { Engine } from 'rollcall-core/engine/engine'
import type { Helper } from 'rollcall-core/protocol/helper-container'
import type { PeerNetwork } from '../peers/peer-connections.ts'
import type { StartRestServer } from '../restic/rest-server.ts'
import type { Restic } from '../restic/restic.ts'
import type { Tracker } from '../tracking/watch.ts'
import type { FailoverFiles } from './failover-files.ts'
import type { RecoveryFiles } from './recovery-files.ts'

export interface HostContext {
  /** The name of this host in the cluster. */
  host: string
  engine: Engine
  failoverFiles: FailoverFiles
  /** The wall clock. */
  now(): Millis
  /** A monotonic clock. */
  clock(): Millis
  log(level: 'info' | 'warn' | 'error', message: string): void
}

/** For the worker and the plugin's helper, which work with the host's data. */
export interface RecoveryContext extends HostContext {
  /** The address of this container in the private network. */
  address: string
  /** Where the host's root directory is mounted. */
  root: string
  files: RecoveryFiles
  restic: Restic
  startRestServer: StartRestServer
  mirrorNetwork: PeerNetwork
  historyNetwork: PeerNetwork
  /** Only the worker has a tracker. */
  tracker?: Tracker | undefined
  /** Starts `compose/image/thaw` outside this container. */
  startThawGuard(): Promise<Helper>
  /** The bytes that may still be written to the file system of a path in this container. */
  usableSpace(path: string): number
}
