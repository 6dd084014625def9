/** Examines paths of the host for the plugin. Touches only those network mounts without which no deployment works. */
import { existsSync, realpathSync } from 'node:fs'
import { examinePath } from 'rollcall-core/files/examine'
import { MountTable } from 'rollcall-core/files/mount-table'
import { projectsDirectory } from 'rollcall-core/model/host-paths'
import type { HostPath } from 'rollcall-core/protocol/file-sync'

/**
 * A path on any other network mount counts as data.
 * @param root where the host's root directory is mounted
 * @param projectDirectory may be on a share, such as a home directory, from which the plugin reads the project
 */
export function examineHostPaths(root: string, paths: readonly string[], projectDirectory?: string): HostPath[] {
  // The table of mounts has no symbolic links.
  const table = new MountTable(existsSync(root) ? realpathSync(root) : root)
  const directories = projectDirectory ? [projectsDirectory, projectDirectory] : [projectsDirectory]
  const neededPoints = directories.map((directory) => table.mountOf(table.resolve(directory)).point)
  return paths.map((path) => {
    const resolved = table.resolve(path)
    const mayHang = table.isOnNetwork(resolved) && !neededPoints.includes(table.mountOf(resolved).point)
    const facts = mayHang ? { exists: true, hasData: true } : examinePath(root, path)
    return { ...facts, network: { share: table.shareOf(resolved), innerPoints: table.networkPointsBelow(resolved) } }
  })
}
