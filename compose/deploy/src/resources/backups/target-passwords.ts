/** Finds out which directories a further target has, and which password opens each of them. */
import type { Host } from 'rollcall-core/engine/hosts'
import type { BackupSettings, FurtherTarget } from 'rollcall-core/model/backups/recovery-plan'
import { directoryUrlOf, withNewDirectory } from 'rollcall-core/model/backups/target-directories'
import { union } from 'rollcall-core/model/lists'
import type { Cluster } from '../../engine/cluster.ts'
import { previousReleaseHosts } from '../../engine/supported-release.ts'
import { givenPassword } from './backup-settings.ts'
import type { RecoveryHosts } from './recovery-hosts.ts'

interface TargetSearch {
  access: Omit<FurtherTarget, 'password'>
  /** What the settings have said about the same URL. */
  former: FurtherTarget | undefined
  settings: BackupSettings
  isReadOnly: boolean
  tester: Host
}

/** Writes nothing to the target. If no known password opens the present directory, the result has the likeliest password. */
export async function withPasswords(
  { hosts, log }: Cluster,
  recovery: RecoveryHosts,
  { access, former, settings, isReadOnly, tester }: TargetSearch,
): Promise<FurtherTarget> {
  const { earlierPasswords = [], nextPassword } = settings
  const known = former ? [...(former.earlierDirectories ?? []), former].map(({ password }) => password) : []
  const likeliest = givenPassword() ?? former?.password ?? settings.password
  const candidates = union(
    [likeliest, settings.password, nextPassword, ...known].flatMap((each) => each ?? []),
    earlierPasswords,
  )
  // Release 0.9.0 knows only the first directory.
  const found = previousReleaseHosts(hosts).includes(tester.name)
    ? []
    : await recovery.call(tester, 'findTargetPasswords', { ...access, password: likeliest }, candidates, known.length)
  const passwords = Array.from({ length: Math.max(1, found.length, known.length) }, (_, position) =>
    found[position]?.exists ? found[position].password : known[position],
  )

  // A drill with only an earlier password can still read the earlier backups.
  const lastOpened = passwords.findLastIndex((password) => password !== undefined)
  const position = isReadOnly && lastOpened >= 0 ? lastOpened : passwords.length - 1
  for (const [at, { exists, password }] of lastOpened >= 0 ? found.entries() : [])
    if (exists && password === undefined && at !== position)
      log(
        `Warning: the ${at < position ? 'earlier' : 'newer'} backups at ${directoryUrlOf(access.url, at)} have another password. To use them too, set ROLLCALL_BACKUP_PASSWORD to that password, and run the command again.`,
      )

  const earlierDirectories = passwords.slice(0, position).map((password) => ({ password }))
  const password = found[position]?.password ?? likeliest
  const target = { ...access, password, ...(position > 0 && { earlierDirectories }) }
  // No new backup gets a password that was replaced, even if the target was not in use at that time.
  if (isReadOnly || !earlierPasswords.includes(password)) return target
  if (found[position]?.password !== undefined) return withNewDirectory(target, settings.password)
  return { ...target, password: settings.password }
}
