/** Finds the file in which a user can add lines to a project, by Compose's rules for its files. */
import { existsSync, realpathSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { OverrideFile } from '../../model/sites/site-override.ts'
import { composeFileNames, type LocalProject, overrideFileNames } from '../commands/local-project.ts'

/** For a project whose files are listed. Compose would read a default name also in the commands that list no files. */
const listedName = 'compose.site.yaml'

export function overrideFileOf({ directory, listedFiles }: LocalProject): OverrideFile {
  // A project from Git or from a registry has no directory.
  const folder = existsSync(directory) ? realpathSync(directory) : process.cwd()
  const exists = (name: string): boolean => existsSync(join(folder, name))
  const fileNamed = (name: string): OverrideFile => ({
    path: relative(process.cwd(), join(folder, name)),
    exists: exists(name),
  })
  if (listedFiles) {
    const isListed = listedFiles.paths.includes(join(directory, listedName))
    return { ...fileNamed(listedName), missingFrom: isListed ? undefined : listedFiles.source }
  }
  const mainName = composeFileNames.find(exists) ?? 'compose.yaml'
  return fileNamed(overrideFileNames.find(exists) ?? mainName.replace('.', '.override.'))
}
