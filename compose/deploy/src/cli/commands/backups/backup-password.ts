/** `docker rollcall backup password`: shows or replaces the password. */
import { randomBytes } from 'node:crypto'
import { print } from 'registrator/print'
import { type BackupSettings, readableTargets } from 'rollcall-core/model/backups/recovery-plan'
import { messageOf, PluginError, Refusal } from 'rollcall-core/model/errors'
import { listOf } from 'rollcall-core/model/lists'
import { previousReleaseHosts } from '../../../engine/supported-release.ts'
import {
  reencryptOnHosts,
  requireRoomForCopies,
  switchPassword,
} from '../../../operations/backups/password-replacement.ts'
import { readSettings, settingsVersion } from '../../../resources/backups/backup-settings.ts'
import type { RecoveryHosts } from '../../../resources/backups/recovery-hosts.ts'
import type { Resources } from '../../../resources/resources.ts'
import { readUnfinishedHosts, unfinishedReplacementText } from '../../../store/password-replacement.ts'
import { parseOperands, UsageError } from '../../command-line.ts'
import { confirm } from '../../confirmation.ts'
import { table } from '../tables.ts'
import { backUpNow } from './backup-now.ts'
import { labelAdvice } from './backup-operands.ts'

export async function backupPassword(resources: Resources, recovery: RecoveryHosts, args: string[]): Promise<number> {
  const { operands, flags } = parseOperands('backup', args, ['all', 'replace', 'yes'])
  const replaces = flags.has('replace')
  if (operands.length > 0) throw new UsageError('backup password takes no arguments')
  if (replaces && flags.has('all')) throw new UsageError('--all cannot be combined with --replace')
  if (!replaces && flags.has('yes')) throw new UsageError('--yes applies only to --replace')
  const settings = await readSettings(recovery, await settingsVersion(resources, replaces ? 'consistent' : 'stale'))
  if (settings === undefined) throw new PluginError(404, `the cluster has no backup password yet. ${labelAdvice}`)
  if (replaces) return replacePassword(resources, recovery, settings, flags.has('yes'))
  if (flags.has('all')) {
    const rows = readableTargets(settings).map(({ url, password }) => [url, password])
    process.stdout.write(`${table([['STORED ON', 'PASSWORD'], ['the hosts', settings.password], ...rows])}\n`)
  } else {
    process.stdout.write(`${settings.password}\n`)
    warnOfOtherPasswords(resources, settings)
  }
  return 0
}

function warnOfOtherPasswords({ log }: Resources, settings: BackupSettings): void {
  for (const { url } of readableTargets(settings).filter(({ password }) => password !== settings.password))
    log(`Warning: the backups at ${url} keep another password, which "docker rollcall backup password --all" shows.`)
}

/** Exits with status 1 if a host is not done, or if a first backup fails. */
async function replacePassword(
  resources: Resources,
  recovery: RecoveryHosts,
  settings: BackupSettings,
  isConfirmed: boolean,
): Promise<number> {
  const { hosts, records, log } = resources
  const outdated = previousReleaseHosts(hosts)
  if (outdated.length > 0)
    throw new Refusal(
      `the password cannot be replaced before the upgrade of ${listOf(outdated)}. Run "docker rollcall host upgrade".`,
    )

  const continued = await continuedPassword(resources, settings)
  const mayBeKnown = continued !== undefined && settings.passwordKeyVersion !== settings.keyVersion
  const password = continued ?? (await confirmNewPassword(resources, recovery, settings, isConfirmed))
  await switchPassword(resources, recovery, password)
  const unfinished = await reencryptOnHosts(resources, recovery)

  let status = Number(unfinished.length > 0 || mayBeKnown)
  for (const [project, { backups }] of await records.projects()) {
    if (backups === undefined) continue
    status |= await backUpNow(resources, recovery, [project]).catch((error) => {
      log(`Error: cannot back up project ${project}: ${messageOf(error)}`)
      return 1
    })
  }
  if (unfinished.length > 0) log(`Error: ${unfinishedReplacementText(unfinished)}`)
  else if (mayBeKnown)
    log(
      'Error: this password was chosen before the last "docker rollcall access rotate", so a former host may have it. Run this command again for another password.',
    )
  else print('The backup password is replaced.')
  if (settings.targets.length > 0)
    log(
      `The earlier backups at ${listOf(settings.targets.map(({ url }) => url))} keep the earlier password, so keep that password too. To delete those backups now, use "docker rollcall backup rm".`,
    )
  return status
}

/** Shows the password of an unfinished replacement again. Undefined if there is no such replacement. */
async function continuedPassword(resources: Resources, settings: BackupSettings): Promise<string | undefined> {
  if (settings.nextPassword === undefined && !(await readUnfinishedHosts(resources, 'consistent'))) return undefined
  const password = settings.nextPassword ?? settings.password
  resources.log('Continuing the unfinished replacement. The new backup password is still:')
  process.stdout.write(`${password}\n`)
  return password
}

/** @returns a password that the user has seen @throws Refusal unless the user agrees */
async function confirmNewPassword(
  { hosts, log }: Resources,
  recovery: RecoveryHosts,
  { targets }: BackupSettings,
  isConfirmed: boolean,
): Promise<string> {
  // The next run would choose another password than the password that this run has shown.
  if (!isConfirmed && !process.stdin.isTTY)
    throw new Refusal('cannot ask for confirmation without a terminal. To confirm, add --yes, and save the output.')
  await requireRoomForCopies(recovery)
  for (const { name } of hosts.all.filter((host) => hosts.failureOf(host)))
    log(`Warning: ${name} is unreachable. When it is back, its backups fail until you run this command again.`)
  log('The hosts will copy their backups into repositories with the new password.')
  for (const { url } of targets) log(`All data will be uploaded again to new repositories at ${url}.`)
  const password = randomBytes(24).toString('hex')
  log(
    'Save the new backup password outside the cluster, and keep the present password too. After the loss of all hosts, no new backup can be read without the new password:',
  )
  process.stdout.write(`${password}\n`)
  await confirm('Have you saved the password, and do you want to replace the present password?', isConfirmed)
  return password
}
