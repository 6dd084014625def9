/**
 * The recorded releases: one folder for each, named after the commit. Every release keeps its stored data. Only the previous release
 * also has its programs and their behaviour.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Release {
  commit: string
  /** The newest level of data formats that the release knows. */
  level: number
  version: string
}

export const recordedFile = (commit: string, name: string): string => join(import.meta.dirname, commit, name)

/** A recording, or undefined if the release has no such recording. */
export function recorded(commit: string, name: string): unknown {
  const path = recordedFile(commit, `${name}.json`)
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined
}

/** The oldest release first. */
export const releases: readonly Release[] = readdirSync(import.meta.dirname)
  .filter((name) => /^[\da-f]{7,}$/.test(name))
  .map((commit) => ({ commit, ...(recorded(commit, 'release') as Omit<Release, 'commit'>) }))
  .sort((one, other) => one.level - other.level || one.version.localeCompare(other.version, 'en', { numeric: true }))

/** The release from which hosts upgrade to this build, and to which they can roll back. */
export const previousRelease: Release = releases.at(-1)!
