/** Where the hosts keep the files of projects. Pure. */
import { posix } from 'node:path'
import { PluginError } from './errors.ts'
import type { ProjectMount } from './placement/project-data.ts'

export const projectsDirectory = '/var/lib/rollcall-projects'

export interface ProjectPlace {
  project: string
  /** The host's directory in which an adopted project has its data mounts. Without it, the data is below Rollcall's directory. */
  adoptedDirectory: string | undefined
}

/** The path on the host that a container mounts instead of the user's path. */
export function pathOnHost({ project, adoptedDirectory }: ProjectPlace, mount: ProjectMount): string {
  if (mount.isData && adoptedDirectory) return posix.resolve(adoptedDirectory, mount.path)
  const { levels, rest } = splitParents(mount.path)
  return posix.resolve(directoryOf(project), levels === 0 ? 'files' : `parent-${levels}`, ...rest)
}

/** Separates the leading `..` from the other parts. */
export function splitParents(path: string): { levels: number; rest: string[] } {
  const parts = posix.normalize(path).split('/')
  const rest = parts.filter((part) => !['', '.', '..'].includes(part))
  return { levels: parts.filter((part) => part === '..').length, rest }
}

export const isProjectName = (name: string): boolean => /^\w[\w.-]*$/.test(name)

export function directoryOf(project: string): string {
  if (isProjectName(project)) return `${projectsDirectory}/${project}`
  throw new PluginError(400, `invalid project name "${project}": use only letters, digits, hyphens and underscores`)
}
