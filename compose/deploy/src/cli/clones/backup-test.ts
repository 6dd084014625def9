/** `docker rollcall backup test PROJECT`: shows that the newest backup starts. */

import { print } from 'registrator/print'
import { checksText } from 'registry/backup-tests'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { readableTargets } from 'rollcall-core/model/backups/recovery-plan'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import { listOf } from 'rollcall-core/model/lists'
import { backupObstacle } from '../../model/clones/clone-refusals.ts'
import { testBackup } from '../../operations/clones/backup-test.ts'
import { listBackups } from '../../resources/backups/backup-list.ts'
import { readSettings, settingsVersion } from '../../resources/backups/backup-settings.ts'
import type { RecoveryHosts } from '../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../resources/resources.ts'
import { parseOperands, UsageError } from '../command-line.ts'
import { requireProject } from '../commands/backups/backup-operands.ts'
import { hostNamed } from '../commands/hosts.ts'
import { requireProjectName } from './clone.ts'

/** Exits with status 1 if the test fails. */
export async function backupTest(resources: Resources, recovery: RecoveryHosts, args: string[]): Promise<number> {
  const { operands, values } = parseOperands('backup', args, [], ['from', 'host'])
  if (operands.length !== 1) throw new UsageError('backup test requires one project')
  const project = requireProjectName(operands[0] as string)
  const host = values.host === undefined ? undefined : hostNamed(resources, values.host)
  // A new cluster has no record, and a mistyped name must not get a result.
  const record = await requireProject(resources, project).catch(async (error) => {
    if ((await listBackups(resources, recovery, { project, record: undefined })).backups.length === 0) throw error
  })
  if (record?.clone?.isIsolated) throw new Refusal(backupObstacle(project, record.clone))
  const settings = await readSettings(recovery, await settingsVersion(resources, 'stale'))
  await recovery.close()
  const targets = readableTargets(settings).map(({ url }) => url)
  const from = values.from === undefined ? '' : targetNamed(targets, values.from)
  const { result, report } = await testBackup(resources, { project, from, host, targets })
  const backup = `backup of ${project}${result.backupAt ? ` from ${timeText(result.backupAt)}` : ''}${from && ` at ${from}`}`
  if (report !== '') throw new PluginError(500, `the ${backup} has failed its test: ${report}`)
  print(`The ${backup} has passed its test in ${Math.round(result.duration / 1000)} s: ${checksText(result)}.`)
  return 0
}

function targetNamed(urls: readonly string[], wanted: string): string {
  const withoutSlash = (url: string): string => url.replace(/\/+$/, '')
  const url = urls.find((each) => withoutSlash(each) === withoutSlash(wanted))
  if (url !== undefined) return url
  throw new PluginError(
    404,
    `there is no further target ${JSON.stringify(wanted)}. ${urls.length > 0 ? `The targets: ${listOf(urls)}.` : 'To test the backup on the hosts, leave out --from.'}`,
  )
}
