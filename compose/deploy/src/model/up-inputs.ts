/** The inputs of `pendingWork`. */
import type { HostContainer } from 'rollcall-core/model/observed-record'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'

/** What the user asks for. */
export interface UpRequest {
  project: ComposeProject
  /** The selected services. */
  services: readonly string[]
  /** Covers the resolved project, the variables, the checkout, and the versions of Compose and of the plugin. */
  definition: string
  /** Covers the mounts and their local files. Undefined if a change could go unnoticed. */
  files: string | undefined
  asksForBackups: boolean
  asksForFailover: boolean
  /** The long names of the command's options. */
  options: readonly string[]
}

/** The state of one project in the cluster. The values of type `unknown` are only compared. */
export interface ProjectSnapshot {
  containers: HostContainer[]
  /** Whether all hosts have responded. */
  isComplete: boolean
  isLocked: boolean
  /** The hosts with their marks, labels and releases, and the project's networks and volumes. */
  surroundings: unknown
  images: unknown
  /** Covers the mounted paths, by host. Undefined if the host cannot tell. */
  files: Record<string, string | undefined>
  /** The scheduled jobs for which a host may lack something. */
  incompleteJobs: string[]
  /** Changes with each write of the project's record or of its revisions. */
  recordVersion: string
  /** Undefined for a project without backups and failover. */
  recovery: unknown
  /** The text of each unit's key. */
  ownerships: string[]
}
