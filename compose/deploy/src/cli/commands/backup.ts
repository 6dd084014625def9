/** `docker rollcall backup`: chooses the subcommand. */
import type { Cluster } from '../../engine/cluster.ts'
import { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import { resourcesOf } from '../../resources/resources.ts'
import { backupTest } from '../clones/backup-test.ts'
import { UsageError } from '../command-line.ts'
import { backupTarget } from './backup-target.ts'
import { list } from './backups/backup-ls.ts'
import { backUpNow } from './backups/backup-now.ts'
import { requireProject } from './backups/backup-operands.ts'
import { backupPassword } from './backups/backup-password.ts'
import { removeBackups } from './backups/backup-remove.ts'

export { requireProject }

export async function backup(
  cluster: Cluster,
  [action = '', ...args]: string[],
  resources = resourcesOf(cluster),
): Promise<number> {
  const actions = {
    now: backUpNow,
    ls: list,
    list,
    rm: removeBackups,
    remove: removeBackups,
    test: backupTest,
    password: backupPassword,
    target: backupTarget,
  }
  if (!Object.hasOwn(actions, action))
    throw new UsageError(
      `backup requires now, ls, rm, test, password or target${action && `, and received "${action}"`}`,
    )
  await using recovery = new RecoveryHosts(resources)
  return await actions[action as keyof typeof actions](resources, recovery, args)
}
