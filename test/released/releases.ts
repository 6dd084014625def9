/** The recorded releases: one folder for each, named after the commit. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface Release {
  commit: string
  /** The newest level of data formats that the release knows. */
  level: number
  /** Absent before release 0.8.0. */
  version?: string
}

export const recordedFile = (commit: string, name: string): string => join(import.meta.dirname, commit, name)

/** A recording, or undefined if the release is older than this kind of recording. */
export function recorded(commit: string, name: string): unknown {
  const path = recordedFile(commit, `${name}.json`)
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined
}

/** The oldest release first. */
export const releases: readonly Release[] = readdirSync(import.meta.dirname)
  .filter((name) => /^[\da-f]{7,}$/.test(name))
  .map((commit) => ({ commit, level: 1, ...(recorded(commit, 'release') as Partial<Release> | undefined) }))
  .sort((one, other) => one.level - other.level || compareVersions(one.version, other.version))

function compareVersions(one = '', other = ''): number {
  return one.localeCompare(other, 'en', { numeric: true })
}
