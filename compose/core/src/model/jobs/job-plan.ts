/** What the plugin stores on each host of a scheduled job. Only root can read the file. Field names are stored; never rename them. Pure. */
import type { JobName } from 'registry/scheduled-jobs'
import type { ContainerRequest } from '../docker-shapes.ts'
import type { ProjectMount } from '../placement/project-data.ts'
import type { InjectedFile } from '../revision.ts'

export interface JobPlan extends JobName {
  id: string
  schedule: string
  timezone: string
  /** Only the owner of this unit of failover may run the job. */
  unit?: string | undefined
  /** The container of each run on this host. */
  request: ContainerRequest
  injectedFiles: InjectedFile[]
  /** Set if Compose has created the job's container, and will write the secrets only at its start. */
  lacksSecrets?: boolean
}

export const jobPlaceholderPrefix = 'rollcall-job-'

/** The name of the container that keeps a job's images and networks on a host. */
export const jobPlaceholderOf = ({ project, service }: JobName): string =>
  `${jobPlaceholderPrefix}${project}.${service}`

/** A job in the record of its project. */
export interface JobAssignment {
  /** The hosts that may have a plan. */
  hosts: string[]
  /** Of all that the plans follow from; '' if the plans are incomplete. */
  hash: string
  /** The files that these hosts must keep. */
  mounts: ProjectMount[]
}
