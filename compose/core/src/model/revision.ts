/**
 * A revision is the desired state of a project. Hosts store a `ServiceRevision` for each service, including secrets. The registry stores a
 * `RevisionList`, which has only numbers, hashes, Git commits and the names of hosts. Field names are stored; never rename them. Pure.
 */

import { hasJobLabel } from 'registry/container-reports'
import type { ContainerRequest, Labels } from './docker-shapes.ts'
import { projectsDirectory } from './host-paths.ts'
import { hasSchedule } from './jobs/job-labels.ts'
import type { ComposeIdentity } from './labels.ts'
import { composeIdentity } from './labels.ts'
import type { ComposeService } from './placement/compose-project.ts'
import type { ProjectMount } from './placement/project-data.ts'

export const revisionsDirectory = `${projectsDirectory}/.revisions`
export const keptRevisionsMax = 5
/** In bytes. A revision leaves out the files of a larger mount. */
export const keptMountSizeMax = 100e6

/** All that is needed to create a container on any host. */
export interface ContainerSpecification {
  name: string
  /** As Compose asked for the container: with the user's paths and image names. The labels include the placement rules. */
  request: ContainerRequest
  projectMounts: ProjectMount[]
  images: KeptImage[]
  injectedFiles: InjectedFile[]
}

export interface KeptImage {
  /** The path of an image volume, or '' for the container's own image. */
  target: string
  name: string
  /** The digests by which hosts know this version. */
  version: string[]
  /** The references by which a host can pull this version. */
  digests: string[]
}

/** A secret or config that Compose has written into the container's own file system. */
export interface InjectedFile {
  path: string
  /** Docker's tar archive of the file, in Base64. */
  archive: string
}

export interface KeptFile {
  type: 'file' | 'directory' | 'link'
  /** The SHA-256 of a file in Base64, or the target of a link. */
  content: string
  size: number
  mode: number
  uid: number
  gid: number
  /** In seconds. */
  modifiedAt: number
  /** Whether the file was committed to Git. */
  isTracked?: boolean | undefined
}

export interface KeptMount extends ProjectMount {
  /** The path is '' for the mount itself, or else starts with a slash. Undefined if the mount is too large. */
  files?: [path: string, file: KeptFile][] | undefined
}

export interface ServiceRevision {
  project: string
  service: string
  /** Prevents guessing a password from the hash in the registry. */
  salt: string
  containers: ContainerSpecification[]
  /** The read-only mounts of the project's files. */
  mounts: KeptMount[]
  /** Undefined if the containers are older than the project's revisions. */
  definition?: ServiceDefinition | undefined
  /** `x-rollcall.rolling` or ROLLCALL_ROLLING asked for rolling updates. */
  isRolling?: boolean | undefined
}

/** The keys of a service in the Compose file for which Compose recreates containers. */
export type ServiceDefinition = Pick<ComposeService, 'deploy'> & {
  environment?: Record<string, string | null>
  [key: string]: unknown
}

export interface ServiceEntry {
  /** The SHA-256 of the file with the `ServiceRevision`. */
  hash: string
  /** Equal as long as the service has the same containers, or copies of them. */
  fingerprint: string
  /** The hosts that have the file. */
  hosts: string[]
  /** The hashes in the tags that keep the images. */
  images: string[]
  isRunning: boolean
}

export interface Revision {
  number: number
  /** `USER@MACHINE`. Empty for the revision of containers that were deployed without a revision. */
  by: string
  at: string
  /** The hash and the subject of the checkout's Git commit. */
  commit?: string | undefined
  /** The revision to which a rollback has returned. */
  restores?: number | undefined
  services: Record<string, ServiceEntry>
}

export interface RevisionList {
  /** Oldest first. */
  revisions: Revision[]
  /** The hosts that may have files or tags of the project's revisions. */
  hosts: string[]
}

/** The size of each distinct content, by its hash. */
export type Contents = [hash: string, size: number][]

export function contentsOf({ mounts }: ServiceRevision): Contents {
  const files = mounts.flatMap(({ files = [] }) => files).filter(([, { type }]) => type === 'file')
  return [...new Map(files.map(([, { content, size }]) => [content, size]))]
}

export const identityOfSpecification = ({ request }: ContainerSpecification): ComposeIdentity =>
  composeIdentity(request.Labels) as ComposeIdentity

const configHashLabel = 'com.docker.compose.config-hash'
const editMark = '+edited'

/** Of the definition from which the container was made, even if the container was edited. */
export const configHashOf = (labels: Labels): string => (labels[configHashLabel] ?? '').replace(editMark, '')

export const isEdited = (labels: Labels): boolean => labels[configHashLabel]?.endsWith(editMark) === true

/** Makes the next `up` recreate a container that differs from its definition. The container still matches its revision. */
export function markAsEdited(labels: Labels): void {
  labels[configHashLabel] = configHashOf(labels) + editMark
}

/** Such as "revision 3 (ann@laptop, 2030-01-02T03:04:05Z)". */
export const describeRevision = ({ number, by, at }: Revision): string =>
  `revision ${number} (${by ? `deployed by ${by}` : 'found running'} at ${at})`

/** @param labels those of all containers of the project */
export function isJob(service: string, labels: readonly Labels[]): boolean {
  return labels.some(
    (each) =>
      (composeIdentity(each)?.service === service && hasJobLabel(each)) ||
      `,${each['com.docker.compose.depends_on']}`.includes(`,${service}:service_completed_successfully`),
  )
}

/** Whether the service is a job that `up` runs, such as a migration. A rollback leaves such a job alone. */
export const isDeploymentJob = (service: string, labels: readonly Labels[]): boolean =>
  isJob(service, labels) && !labels.some((each) => composeIdentity(each)?.service === service && hasSchedule(each))
