/** Tells the user what a synchronization does, by the names of the files and never by their content. Pure. */
import { posix } from 'node:path'
import { oneLine } from 'registry/one-line'
import type { Report } from 'rollcall-core/protocol/file-sync'
import type { FileSet } from './project-files.ts'

/** Mounts, and therefore secrets, are always listed. */
const shownPathsMax = 20

export function describeReport(
  host: string,
  { directory, mounts }: Pick<FileSet, 'directory' | 'mounts'>,
  report: Report,
): string[] {
  const list = (paths: string[]): string => {
    const names = paths.map((path) => posix.relative(directory, path) || '.').sort()
    const shown = names.filter((name, at) => at < shownPathsMax || mounts.some(({ path }) => path === name))
    return (
      shown.map(oneLine).join(', ') + (names.length > shown.length ? ` and ${names.length - shown.length} more` : '')
    )
  }
  const line = (paths: string[] | undefined, sentence: (names: string) => string): string[] =>
    paths?.length ? [sentence(list(paths))] : []
  return [
    ...line(report.added, (names) => `Files added on ${host}: ${names}`),
    ...line(report.updated, (names) => `Files changed on ${host}: ${names}`),
    ...line(report.removed, (names) => `Files removed on ${host}: ${names}`),
    ...line(report.missing, (names) => `Warning: ${host} keeps its copy of ${names}, which this checkout lacks.`),
    ...line(
      report.kept,
      (names) =>
        `Warning: ${host} keeps ${names}, which this checkout lacks. Someone else may have deployed these files. If no service needs them, remove them with ROLLCALL_REMOVE_FILES=1.`,
    ),
    ...line(
      report.keptData,
      (names) =>
        `Warning: ${host} keeps ${names}, which this checkout lacks, because the mount is writable. Until a container writes to the mount, ROLLCALL_REMOVE_FILES=1 removes such files. Otherwise, run: docker rollcall compose exec SERVICE rm PATH`,
    ),
    ...line(
      report.skipped,
      (names) =>
        `Warning: ${host} keeps its own version of ${names}, which containers there have changed or may still need. To overwrite a file with your local version, use docker rollcall compose cp`,
    ),
  ]
}
