/** What the parts of the failover share. */
import type { HostContext } from '../host/context.ts'
import type { Fences } from './fence.ts'
import type { OpenHeartbeatLink } from './heartbeats.ts'

/** For the process that sends the heartbeats. Nothing here blocks its thread on a disk. */
export interface FailoverContext extends HostContext {
  fences: Fences
  openHeartbeatLink: OpenHeartbeatLink
}
