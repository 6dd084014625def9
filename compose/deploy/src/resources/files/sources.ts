/** Checks the sources of mounts on the user's machine, before anything is copied. */
import { posix } from 'node:path'
import type { ComposeProject } from 'rollcall-core/model/placement/compose-project'
import { projectMountsOf } from 'rollcall-core/model/placement/project-data'
import { localStats } from './checkout.ts'

const readableByOthers = 0o004n

/**
 * A fault for each missing source that Docker would not create, and a warning for each secret that works only with Docker Desktop.
 * @param existingData the keys of the data that a host has, which needs no source
 */
export function checkSources(
  project: ComposeProject,
  directory: string,
  name: string,
  existingData: readonly string[],
  system: NodeJS.Platform = process.platform,
): { faults: string[]; warnings: string[] } {
  const result = { faults: [] as string[], warnings: [] as string[] }
  for (const { path, isSecret } of projectMountsOf(project, directory, name)) {
    const file = posix.resolve(directory, path)
    const stats = localStats(file)
    const mustExist = project.services[name]?.volumes?.some(
      ({ source = '', bind }) => posix.resolve(directory, source) === file && bind?.create_host_path === false,
    )
    if (stats === undefined && (isSecret || (mustExist && !existingData.includes(`project:${path}`))))
      result.faults.push(
        `${name} needs ${file}, which does not exist on this machine. Restore the path. To use a file of the host instead, mount its absolute path under "volumes".`,
      )
    if (system === 'darwin' && isSecret && stats?.isFile() && !(stats.mode & readableByOthers))
      result.warnings.push(
        `Unlike Docker Desktop, the hosts let only root and user ${stats.uid} read ${file}. If ${name} runs as another user, make the file readable with chmod o+r.`,
      )
  }
  return result
}
