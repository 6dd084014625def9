/** The labels by which Compose and the plugin recognize their containers. */
import * as z from 'zod/mini'
import type { Labels } from './docker-shapes.ts'
import type { ProjectMount } from './placement/project-data.ts'
import { jsonLabel } from './stored-json.ts'

export const projectLabel = 'com.docker.compose.project'
/** JSON: the `ProjectMount`s of a container. The plugin sets both labels on each container that it creates for a project. */
export const mountsLabel = 'rollcall.deploy.mounts'
/** JSON: the keys of the container's data paths. */
export const pathsLabel = 'rollcall.deploy.paths'

/** Marks a successor that shares data with its predecessor. */
export const sharesDataLabel = 'rollcall.deploy.shares-data'

/** Marks a container that a standby has created. */
export const takeoverLabel = 'rollcall.deploy.takeover'

/** Has the generated host name that a container has kept from its predecessor. */
export const hostnameLabel = 'rollcall.deploy.hostname'

/** Whether Compose has created the container from one of Rollcall's own images. */
export const isRollcallService = (labels: Labels): boolean =>
  composeIdentity(labels) !== undefined &&
  /^rollcall\/(registr|network)/.test(labels['org.opencontainers.image.title'] ?? '')

export interface ComposeIdentity {
  project: string
  service: string
  number: number
  isOneOff: boolean
  /** The project directory and the Compose files on the machine that created the container. */
  directory: string
  files: string[]
  environmentFiles: string[]
}

/** Undefined if Compose did not create the container. Project and service alone prove nothing: containers inherit them from built images. */
export function composeIdentity(labels: Labels | null): ComposeIdentity | undefined {
  const label = (name: string): string => labels?.[`com.docker.compose.${name}`] ?? ''
  const list = (name: string): string[] => label(name).split(',').filter(Boolean)
  // Compose gives the container of a hook no directory. The plugin adds that label.
  const isHook = label('hook') !== '' && label('project.working_dir') !== ''
  if (!label('project') || !label('service') || !(label('oneoff') || isHook)) return undefined
  return {
    project: label('project'),
    service: label('service'),
    number: Number(label('container-number')) || 1,
    isOneOff: isHook || label('oneoff').toLowerCase() === 'true',
    directory: label('project.working_dir'),
    files: list('project.config_files'),
    environmentFiles: list('project.environment_file'),
  }
}

const mountsSchema = z.array(z.object({ path: z.string(), isData: z.boolean(), isSecret: z.optional(z.boolean()) }))

export const mountsInLabels = (labels: Labels | null): ProjectMount[] =>
  jsonLabel<ProjectMount[]>(labels, mountsLabel, mountsSchema) ?? []
