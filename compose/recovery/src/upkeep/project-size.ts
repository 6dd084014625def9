/** The space that the repositories of a project take on this host. */
import { dataSetsIn, repositoryNameOf } from 'rollcall-core/model/backups/recovery-plan'
import type { RecoveryContext } from '../host/context.ts'
import { directorySize, entriesOf } from './directory-size.ts'

export async function repositoryBytes({ files }: RecoveryContext, project: string): Promise<number> {
  let bytes = 0
  for (const set of dataSetsIn(project, entriesOf(files.repositories)))
    bytes += await directorySize(`${files.repositories}/${repositoryNameOf(set)}`)
  return bytes
}
