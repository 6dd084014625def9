/** Phrases that the reasons, conflicts and warnings of a placement share. */
import type { Mount } from './project-data.ts'

export function describeData({ kind, name }: Pick<Mount, 'kind' | 'name'>): string {
  if (kind === 'volume') return `the volume ${name}`
  if (kind === 'path') return `the path ${name}`
  return name === '.' ? 'the project directory' : `the path ./${name}`
}

export const readOnlyAdvice = (mount: Mount): string =>
  `If no container writes to ${describeData(mount)}, mount it with :ro.`

export const abandonAdvice = (host: string): string =>
  `If ${host} has failed permanently, run "docker rollcall abandon ${host}".`

export const pruneAdvice = (project: string, host: string): string =>
  `When you no longer need the previous data on ${host}, run "docker rollcall prune ${project}".`
